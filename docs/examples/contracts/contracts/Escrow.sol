// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

/// @notice Holds a buyer's payment until an inspector releases it to the seller, or until a deadline passes.
/// @dev The token must transfer exact amounts, without fees or rebasing.
contract Escrow {
    using SafeERC20 for IERC20;

    struct Deal {
        address buyer;
        address seller;
        address inspector;
        /// Unix time in seconds. Block numbers cannot measure time, because Quorate has no fixed block interval.
        uint64 deadline;
        bool isOpen;
        uint256 amount;
    }

    IERC20 public immutable token;
    uint256 public dealCount;
    mapping(uint256 id => Deal) public deals;

    event Opened(uint256 indexed id, address indexed buyer, address indexed seller, uint256 amount, uint64 deadline);
    event Released(uint256 indexed id);
    event Refunded(uint256 indexed id);

    error ZeroAddress();
    error NotOpen(uint256 id);
    error NotInspector(address inspector);
    error DeadlinePassed(uint64 deadline);
    error DeadlineNotReached(uint64 deadline);

    constructor(IERC20 token_) {
        token = token_;
    }

    /// @notice Takes `amount` from the caller, who must have approved it, and opens a deal.
    function open(address seller, address inspector, uint256 amount, uint64 deadline) external returns (uint256 id) {
        require(seller != address(0) && inspector != address(0), ZeroAddress());
        require(block.timestamp < deadline, DeadlinePassed(deadline));
        id = ++dealCount;
        deals[id] = Deal(msg.sender, seller, inspector, deadline, true, amount);
        emit Opened(id, msg.sender, seller, amount, deadline);
        token.safeTransferFrom(msg.sender, address(this), amount);
    }

    /// @notice Pays the seller. Only the inspector may call this, and only before the deadline.
    function release(uint256 id) external {
        Deal storage deal = _close(id);
        require(msg.sender == deal.inspector, NotInspector(deal.inspector));
        require(block.timestamp < deal.deadline, DeadlinePassed(deal.deadline));
        emit Released(id);
        token.safeTransfer(deal.seller, deal.amount);
    }

    /// @notice Returns the payment to the buyer. Anybody may call this from the deadline on.
    function refund(uint256 id) external {
        Deal storage deal = _close(id);
        require(block.timestamp >= deal.deadline, DeadlineNotReached(deal.deadline));
        emit Refunded(id);
        token.safeTransfer(deal.buyer, deal.amount);
    }

    /// @dev Closes a deal before its tokens move, so that it cannot pay twice.
    function _close(uint256 id) private returns (Deal storage deal) {
        deal = deals[id];
        require(deal.isOpen, NotOpen(id));
        deal.isOpen = false;
    }
}
