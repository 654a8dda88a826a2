// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

/// @notice Holds a seller's bonds until the buyer pays for them, or until a deadline passes.
/// @dev Nothing here is specific to Quorate. A linked native asset is an ordinary ERC-20 token.
contract BondEscrow {
    using SafeERC20 for IERC20;

    struct Trade {
        address seller;
        address buyer;
        /// Unix time in seconds.
        uint64 deadline;
        bool isOpen;
        uint256 quantity;
        /// The total price, in the smallest unit of the cash token.
        uint256 price;
    }

    IERC20 public immutable bond;
    IERC20 public immutable cash;
    uint256 public tradeCount;
    mapping(uint256 id => Trade) public trades;

    event Offered(uint256 indexed id, address indexed buyer, uint256 quantity, uint256 price, uint64 deadline);
    event Settled(uint256 indexed id);
    event Refunded(uint256 indexed id);

    error NotOpen(uint256 id);
    error NotBuyer(address buyer);
    error DeadlinePassed(uint64 deadline);
    error DeadlineNotReached(uint64 deadline);

    constructor(IERC20 bond_, IERC20 cash_) {
        bond = bond_;
        cash = cash_;
    }

    /// @notice Takes bonds from the caller, who must have approved them, and offers them to one buyer.
    function offer(address buyer, uint256 quantity, uint256 price, uint32 validSeconds) external returns (uint256 id) {
        uint64 deadline = uint64(block.timestamp) + validSeconds;
        id = ++tradeCount;
        trades[id] = Trade(msg.sender, buyer, deadline, true, quantity, price);
        emit Offered(id, buyer, quantity, price, deadline);
        bond.safeTransferFrom(msg.sender, address(this), quantity);
    }

    /// @notice Pays the seller and delivers the bonds. Only the buyer may call this, and only before the deadline.
    function settle(uint256 id) external {
        Trade storage trade = _close(id);
        require(msg.sender == trade.buyer, NotBuyer(trade.buyer));
        require(block.timestamp < trade.deadline, DeadlinePassed(trade.deadline));
        emit Settled(id);
        cash.safeTransferFrom(trade.buyer, trade.seller, trade.price);
        bond.safeTransfer(trade.buyer, trade.quantity);
    }

    /// @notice Returns the bonds to the seller. Anybody may call this from the deadline on.
    function refund(uint256 id) external {
        Trade storage trade = _close(id);
        require(block.timestamp >= trade.deadline, DeadlineNotReached(trade.deadline));
        emit Refunded(id);
        bond.safeTransfer(trade.seller, trade.quantity);
    }

    /// @dev Closes a trade before its tokens move, so that it cannot be settled or refunded twice.
    function _close(uint256 id) private returns (Trade storage trade) {
        trade = trades[id];
        require(trade.isOpen, NotOpen(id));
        trade.isOpen = false;
    }
}
