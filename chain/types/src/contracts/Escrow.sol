// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AssetToken} from "./AssetToken.sol";
import {REGISTRY} from "./Registry.sol";

address constant ESCROW = address(bytes20(hex"51756f7261746500000000000000000000000002"));

/// @title Holds of the native unit and of linked assets (V13, V14)
/// @notice Its compiled form, `escrow.bin`, is a constant of protocol version 4. The node reads its storage in `holds.rs`.
contract Escrow {
    enum State {
        Unknown,
        Open,
        Claimed,
        Released,
        Refunded
    }

    struct Hold {
        address payer;
        uint64 deadline;
        State state;
        bool paid;
        address beneficiary;
        // The hold's positions in the two parties' lists.
        uint48 payerIndex;
        uint48 beneficiaryIndex;
        // Address 0 stands for the native unit.
        address token;
        address arbiter;
        uint128 amount;
        // The part of the amount that forced transfers have taken.
        uint128 seized;
        // The digest, or its preimage once the hold is claimed.
        bytes32 lock;
    }

    mapping(bytes32 id => Hold) private holds;
    /// The holds that may still pay an account, or that it has funded and that are not empty.
    mapping(address party => bytes32[]) public holdsOf;

    event HoldCreated(
        bytes32 indexed id,
        address indexed payer,
        address indexed beneficiary,
        address token,
        uint256 amount,
        uint64 deadline,
        bytes32 digest,
        address arbiter
    );
    event HoldDecided(
        bytes32 indexed id,
        address indexed payer,
        address indexed beneficiary,
        State state,
        bytes32 preimage,
        address token,
        address arbiter
    );
    event HoldPaid(bytes32 indexed id, address indexed payer, address indexed to, address token, uint256 amount);
    event HoldSeized(bytes32 indexed id, address indexed payer, address indexed beneficiary, uint256 amount);

    error InvalidAsset(address token);
    error InvalidAmount();
    error InvalidBeneficiary(address beneficiary);
    error ConditionMissing();
    error DeadlinePassed();
    error DeadlineNotReached();
    error HoldExists();
    error UnknownHold();
    error HoldEmpty();
    error HoldNotEmpty();
    error AlreadyDecided();
    error NotDecided();
    error WrongPreimage();
    error WrongCaller(address caller);
    error PaymentRefused(address receiver);
    error TrialSucceeded();

    function getHold(bytes32 id) external view returns (Hold memory) {
        return holds[id];
    }

    function holdCount(address party) external view returns (uint256) {
        return holdsOf[party].length;
    }

    /// Takes an amount from the caller. The digest or the arbiter may be 0. The salt tells holds with equal terms apart.
    function createHold(
        address token,
        uint128 amount,
        address beneficiary,
        uint64 deadline,
        bytes32 digest,
        address arbiter,
        bytes32 salt
    ) external payable returns (bytes32 id) {
        bool isNative = token == address(0);
        require(isNative || (bytes4(bytes20(token)) == 0xffffffff && token.codehash != keccak256("")), InvalidAsset(token));
        require(amount > 0 && msg.value == (isNative ? amount : 0), InvalidAmount());
        bool isNobody = beneficiary == address(0) || beneficiary == ESCROW || beneficiary == REGISTRY;
        require(!isNobody && beneficiary != msg.sender, InvalidBeneficiary(beneficiary));
        require(digest != 0 || arbiter != address(0), ConditionMissing());
        require(block.timestamp < deadline, DeadlinePassed());

        id = keccak256(abi.encode(msg.sender, token, amount, beneficiary, deadline, digest, arbiter, salt));
        Hold storage hold = holds[id];
        require(hold.state == State.Unknown, HoldExists());
        hold.payer = msg.sender;
        hold.deadline = deadline;
        hold.state = State.Open;
        hold.beneficiary = beneficiary;
        hold.payerIndex = list(msg.sender, id);
        hold.beneficiaryIndex = list(beneficiary, id);
        hold.token = token;
        hold.arbiter = arbiter;
        hold.amount = amount;
        hold.lock = digest;
        emit HoldCreated(id, msg.sender, beneficiary, token, amount, deadline, digest, arbiter);

        // A contract that refuses the native unit could not receive a refund.
        if (!isNative) AssetToken(token).transferFrom(msg.sender, address(this), amount);
        else if (msg.sender != tx.origin) requirePayable(token, msg.sender);
        requirePayable(token, beneficiary);
    }

    /// Decides for the beneficiary. Even a claim that fails makes the preimage public.
    function claim(bytes32 id, bytes32 preimage) external {
        Hold storage hold = decide(id, State.Claimed, preimage);
        require(block.timestamp < hold.deadline, DeadlinePassed());
        require(sha256(abi.encode(preimage)) == hold.lock, WrongPreimage());
        hold.lock = preimage;
    }

    /// Decides for the beneficiary, as the arbiter.
    function release(bytes32 id) external {
        Hold storage hold = decide(id, State.Released, 0);
        require(block.timestamp < hold.deadline, DeadlinePassed());
        require(msg.sender == hold.arbiter, WrongCaller(msg.sender));
    }

    /// Decides for the payer. Before the deadline, only the beneficiary and the arbiter can.
    function refund(bytes32 id) external {
        Hold storage hold = decide(id, State.Refunded, 0);
        bool mayWaive = msg.sender == hold.beneficiary || msg.sender == hold.arbiter;
        require(mayWaive || block.timestamp >= hold.deadline, DeadlineNotReached());
        unlist(hold.beneficiary, hold.beneficiaryIndex);
    }

    /// Pays a decided hold. If that reverts, anybody can try again later.
    function pay(bytes32 id) external {
        Hold storage hold = funded(id);
        require(hold.state != State.Open, NotDecided());
        address to = hold.state == State.Refunded ? hold.payer : hold.beneficiary;
        if (hold.token != address(0) && to != hold.payer) {
            // Only the error of a transfer shows that a holder of an `AssetToken` is frozen. No data means no gas.
            bytes memory result = tryPayment(hold.token, hold.payer, 0);
            if (result.length == 0 || bytes4(result) == AssetToken.HolderFrozen.selector) revertWith(result);
        }
        uint256 amount = remaining(hold);
        hold.paid = true;
        unlistParties(hold);
        emit HoldPaid(id, hold.payer, to, hold.token, amount);
        send(hold.token, to, amount);
    }

    /// Frees the storage of an empty hold. Its deadline has passed, so its id cannot be used again.
    function forget(bytes32 id) external {
        Hold storage hold = holds[id];
        require(hold.state != State.Unknown, UnknownHold());
        require(msg.sender == hold.payer, WrongCaller(msg.sender));
        require(remaining(hold) == 0, HoldNotEmpty());
        require(block.timestamp >= hold.deadline, DeadlineNotReached());
        delete holds[id];
    }

    /// Lowers a hold for a forced transfer. Only the hold's token calls this, and moves the balance itself.
    function seize(bytes32 id, uint256 amount) external {
        Hold storage hold = funded(id);
        require(msg.sender == hold.token, InvalidAsset(msg.sender));
        require(amount <= remaining(hold), InvalidAmount());
        hold.seized += uint128(amount);
        if (remaining(hold) == 0) unlistParties(hold);
        emit HoldSeized(id, hold.payer, hold.beneficiary, amount);
    }

    /// Makes a payment and always reverts. Only the escrow calls this.
    function trial(address token, address to, uint256 amount) external {
        require(msg.sender == address(this), WrongCaller(msg.sender));
        send(token, to, amount);
        revert TrialSucceeded();
    }

    /// Reverts unless an address could receive the amount of the hold that is being created.
    function requirePayable(address token, address to) private {
        bytes memory result = tryPayment(token, to, msg.value);
        if (bytes4(result) != TrialSucceeded.selector) revertWith(result);
    }

    /// Returns the error with which a payment would fail, or `TrialSucceeded`.
    function tryPayment(address token, address to, uint256 amount) private returns (bytes memory result) {
        (, result) = address(this).call(abi.encodeCall(this.trial, (token, to, amount)));
    }

    function send(address token, address to, uint256 amount) private {
        if (token == address(0)) {
            (bool accepted,) = to.call{value: amount}("");
            require(accepted, PaymentRefused(to));
        } else {
            AssetToken(token).transfer(to, amount);
        }
    }

    function decide(bytes32 id, State state, bytes32 preimage) private returns (Hold storage hold) {
        require(holds[id].state <= State.Open, AlreadyDecided());
        hold = funded(id);
        hold.state = state;
        emit HoldDecided(id, hold.payer, hold.beneficiary, state, preimage, hold.token, hold.arbiter);
    }

    function funded(bytes32 id) private view returns (Hold storage hold) {
        hold = holds[id];
        require(hold.state != State.Unknown, UnknownHold());
        require(remaining(hold) > 0, HoldEmpty());
    }

    function remaining(Hold storage hold) private view returns (uint256) {
        return hold.paid ? 0 : hold.amount - hold.seized;
    }

    function list(address party, bytes32 id) private returns (uint48 index) {
        index = uint48(holdsOf[party].length);
        holdsOf[party].push(id);
    }

    function unlistParties(Hold storage hold) private {
        unlist(hold.payer, hold.payerIndex);
        if (hold.state != State.Refunded) unlist(hold.beneficiary, hold.beneficiaryIndex);
    }

    /// Replaces an entry of a party's list with the last one.
    function unlist(address party, uint48 index) private {
        bytes32[] storage ids = holdsOf[party];
        bytes32 last = ids[ids.length - 1];
        if (holds[last].payer == party) holds[last].payerIndex = index;
        else holds[last].beneficiaryIndex = index;
        ids[index] = last;
        ids.pop();
    }

    function revertWith(bytes memory data) private pure {
        assembly ("memory-safe") {
            revert(add(data, 32), mload(data))
        }
    }
}
