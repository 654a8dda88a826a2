// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

/// @notice Locks one token under SHA-256 digests, as the other side of a swap with a Quorate hold.
/// @dev This example is not audited. The token must not charge fees or rebase.
contract HashLock {
    using SafeERC20 for IERC20;

    struct Lock {
        address beneficiary;
        uint256 amount;
        /// Unix time in seconds.
        uint64 deadline;
        bool isOpen;
    }

    IERC20 public immutable token;
    /// The payer is part of the key, so that a stranger cannot occupy a digest.
    mapping(address payer => mapping(bytes32 digest => Lock)) public locks;
    mapping(bytes32 digest => bytes32) public preimages;

    event Locked(address indexed payer, bytes32 indexed digest, address beneficiary, uint256 amount, uint64 deadline);
    event Claimed(address indexed payer, bytes32 indexed digest, bytes32 preimage);
    event Refunded(address indexed payer, bytes32 indexed digest);

    error DigestUsed();
    error NotOpen();
    error DeadlinePassed();
    error DeadlineNotReached();

    constructor(IERC20 token_) {
        token = token_;
    }

    /// @notice Takes tokens from the caller, who must have approved them.
    function lock(bytes32 digest, address beneficiary, uint256 amount, uint64 deadline) external {
        require(locks[msg.sender][digest].deadline == 0, DigestUsed());
        require(block.timestamp < deadline, DeadlinePassed());
        locks[msg.sender][digest] = Lock(beneficiary, amount, deadline, true);
        emit Locked(msg.sender, digest, beneficiary, amount, deadline);
        token.safeTransferFrom(msg.sender, address(this), amount);
    }

    /// @notice Pays the beneficiary and publishes the preimage. As on Quorate, a preimage has exactly 32 bytes.
    function claim(address payer, bytes32 preimage) external {
        bytes32 digest = sha256(abi.encode(preimage));
        Lock storage closed = _close(payer, digest);
        require(block.timestamp < closed.deadline, DeadlinePassed());
        preimages[digest] = preimage;
        emit Claimed(payer, digest, preimage);
        token.safeTransfer(closed.beneficiary, closed.amount);
    }

    /// @notice Returns the tokens to the payer. Anybody may call this from the deadline on.
    function refund(address payer, bytes32 digest) external {
        Lock storage closed = _close(payer, digest);
        require(block.timestamp >= closed.deadline, DeadlineNotReached());
        emit Refunded(payer, digest);
        token.safeTransfer(payer, closed.amount);
    }

    /// @dev Closes a lock before its tokens move, so that it cannot pay twice.
    function _close(address payer, bytes32 digest) private returns (Lock storage closed) {
        closed = locks[payer][digest];
        require(closed.isOpen, NotOpen());
        closed.isOpen = false;
    }
}
