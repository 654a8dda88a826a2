// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The ERC-20 code of every linked native asset (C21)
/// @notice The node presents the asset's native state as this contract's storage. Its compiled form, `asset_token.bin`, is a
/// constant of protocol version 3. `tests/ethereum/system-contracts.test.js` has the compiler settings and checks that both agree.
contract AssetToken {
    // Each prefix is followed by a holder's address, or by the number of a field.
    uint256 internal constant BALANCE = uint256(bytes32("quorate/bal/"));
    uint256 internal constant STATUS = uint256(bytes32("quorate/sts/"));
    uint256 internal constant FIELD = uint256(bytes32("quorate/ast/"));

    // The bits of a status, which describes the holder as it was before the step.
    uint256 internal constant FROZEN = 1;
    uint256 internal constant CANNOT_SEND = 2;
    uint256 internal constant CANNOT_RECEIVE = 4;
    uint256 internal constant UNKNOWN = 8;

    mapping(address owner => mapping(address spender => uint256)) public allowance;

    event Transfer(address indexed from, address indexed to, uint256 value);
    event Approval(address indexed owner, address indexed spender, uint256 value);

    // The errors of ERC-6093.
    error ERC20InsufficientBalance(address sender, uint256 balance, uint256 needed);
    error ERC20InvalidSender(address sender);
    error ERC20InvalidReceiver(address receiver);
    error ERC20InsufficientAllowance(address spender, uint256 allowance, uint256 needed);
    error ERC20InvalidApprover(address approver);
    error ERC20InvalidSpender(address spender);
    /// The issuer has frozen this holder.
    error HolderFrozen(address holder);

    function name() external view returns (string memory) {
        return symbol();
    }

    /// The slot holds the text from its first byte, and the length in its last byte.
    function symbol() public view returns (string memory text) {
        uint256 word = load(FIELD | 1);
        text = new string(word & 0xff);
        assembly ("memory-safe") {
            if word { mstore(add(text, 32), and(word, not(0xff))) }
        }
    }

    function decimals() external view returns (uint8) {
        return uint8(load(FIELD | 2));
    }

    function totalSupply() external view returns (uint256) {
        return load(FIELD);
    }

    function balanceOf(address holder) public view returns (uint256) {
        return load(BALANCE | uint160(holder));
    }

    function transfer(address to, uint256 value) external returns (bool) {
        move(msg.sender, to, value);
        return true;
    }

    function approve(address spender, uint256 value) external returns (bool) {
        require(msg.sender != address(0), ERC20InvalidApprover(msg.sender));
        require(spender != address(0), ERC20InvalidSpender(spender));
        allowance[msg.sender][spender] = value;
        // Remembers that the owner is a contract, because it has no code yet if its constructor is running.
        assembly ("memory-safe") {
            tstore(caller(), xor(caller(), origin()))
        }
        emit Approval(msg.sender, spender, value);
        return true;
    }

    function transferFrom(address from, address to, uint256 value) public virtual returns (bool) {
        uint256 allowed = allowance[from][msg.sender];
        if (allowed != type(uint256).max) {
            require(allowed >= value, ERC20InsufficientAllowance(msg.sender, allowed, value));
            require(from != address(0), ERC20InvalidApprover(from));
            unchecked {
                allowance[from][msg.sender] = allowed - value;
            }
        }
        move(from, to, value);
        return true;
    }

    /// The statuses are read last. Each takes the node several reads, which the gas for the other steps pays for (C26).
    function move(address from, address to, uint256 value) internal virtual {
        require(from != address(0), ERC20InvalidSender(from));
        require(to != address(0), ERC20InvalidReceiver(to));
        uint256 held = balanceOf(from);
        require(held >= value, ERC20InsufficientBalance(from, held, value));
        // The balances add up to the supply, which has 128 bits.
        unchecked {
            store(BALANCE | uint160(from), held - value);
            store(BALANCE | uint160(to), balanceOf(to) + value);
        }
        emit Transfer(from, to, value);

        uint256 status = load(STATUS | uint160(from));
        require(status & FROZEN == 0, HolderFrozen(from));
        require(status & CANNOT_SEND == 0 || hasRun(from), ERC20InvalidSender(from));
        status = load(STATUS | uint160(to));
        require(status & FROZEN == 0, HolderFrozen(to));
        require(status & CANNOT_RECEIVE == 0 && (status & UNKNOWN == 0 || to.codehash != 0), ERC20InvalidReceiver(to));
    }

    /// Whether the owner has called this contract as a contract during this step. A frozen contract cannot, because its calls
    /// are static. So this is an active contract, or one that the step has created.
    function hasRun(address owner) internal view returns (bool approved) {
        assembly ("memory-safe") {
            approved := gt(tload(owner), 0)
        }
        return approved || (owner == msg.sender && owner != tx.origin);
    }

    function load(uint256 slot) internal view returns (uint256 value) {
        assembly ("memory-safe") {
            value := sload(slot)
        }
    }

    function store(uint256 slot, uint256 value) internal {
        assembly ("memory-safe") {
            sstore(slot, value)
        }
    }
}
