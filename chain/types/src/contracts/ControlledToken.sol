// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AssetToken} from "./AssetToken.sol";
import {ESCROW, Escrow} from "./Escrow.sol";
import {REGISTRY} from "./Registry.sol";

/// @title The code of every controlled asset (V10, V11)
/// @notice Its compiled form, `controlled_token.bin`, is a constant of protocol version 4. The registry fills its first slots,
/// and native instructions read its storage through `controls.rs`.
contract ControlledToken is AssetToken {
    // Followed by an address, this slot has the two bits below.
    uint256 private constant ROLES = uint256(bytes32("quorate/rol/"));
    uint256 private constant ISSUER = 1;
    uint256 private constant CHAIN_ADMIN = 2;

    // The bits of a set of powers. Only a native instruction uses the bit 16, which freezes holders.
    uint8 private constant APPROVE = 1;
    uint8 private constant PAUSE = 2;
    uint8 private constant FORCE = 4;
    uint8 private constant MINT = 8;

    uint256 private constant DELEGATES_MAX = 32;
    uint256 private constant REASON_BYTES_MAX = 256;
    uint256 private constant STATUS_GAS = 6000;
    // Half the order of secp256k1.
    uint256 private constant S_MAX = 0x7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0;

    struct Grant {
        uint128 mintLimit;
        uint8 powers;
    }

    address public office;
    uint8 public powers;
    bool public paused;
    bool public burnable;
    uint256 public cap;
    /// The account to which the office is offered, or 0.
    address public successor;
    mapping(address holder => bool) public approvedHolder;
    mapping(address delegate => Grant) public grants;
    address[] private delegateList;
    mapping(address owner => uint256) public nonces;

    event HolderApproved(address indexed holder, bool approved);
    event Paused(address account);
    event Unpaused(address account);
    event ForcedTransfer(address indexed from, address indexed to, uint256 amount);
    /// Follows each `ForcedTransfer`, which ERC-7943 defines without a reason. The hold is 0 unless `from` is the escrow.
    event ForcedTransferReason(
        address indexed from, address indexed to, bytes32 indexed hold, uint256 amount, address by, string reason
    );
    event DelegateSet(address indexed delegate, uint8 powers, uint128 mintLimit);
    event PowersRenounced(uint8 powers);
    event OfficeOffered(address indexed office, address indexed successor);
    event OfficeChanged(address indexed previous, address indexed office);

    error EnforcedPause();
    error ERC7943CannotReceive(address account);
    error ERC20ExceededCap(uint256 increasedSupply, uint256 cap);
    error ERC2612ExpiredSignature(uint256 deadline);
    error ERC2612InvalidSigner(address signer, address owner);
    error PowerMissing(address caller);
    error NotAnActiveIssuer(address account);
    error MintLimitExceeded(address delegate, uint256 limit, uint256 needed);
    error NotBurnable();
    error InvalidReason();
    error HoldNotNamed();
    error InvalidDelegate(address delegate);
    error TooManyDelegates();

    // Holders

    /// The escrow only takes from its own caller, so an account needs no allowance. A contract does, because it may forward a
    /// stranger's call to any address except this token's.
    function transferFrom(address from, address to, uint256 value) public override returns (bool) {
        if (msg.sender != ESCROW || from != tx.origin) return super.transferFrom(from, to, value);
        move(from, to, value);
        return true;
    }

    function burn(uint256 value) external {
        require(burnable, NotBurnable());
        require(!paused, EnforcedPause());
        require(msg.sender != address(0), ERC20InvalidSender(msg.sender));
        update(msg.sender, address(0), value);
        checkSender(msg.sender);
    }

    function permit(address owner, address spender, uint256 value, uint256 deadline, uint8 v, bytes32 r, bytes32 s) external {
        require(block.timestamp <= deadline, ERC2612ExpiredSignature(deadline));
        bytes32 kind = keccak256("Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)");
        bytes32 message = keccak256(abi.encode(kind, owner, spender, value, nonces[owner]++, deadline));
        address signer = ecrecover(keccak256(abi.encodePacked(hex"1901", DOMAIN_SEPARATOR(), message)), v, r, s);
        // No key acts for a reserved address (C4). Such an address starts with 31 ones.
        bool isWallet = signer != address(0) && uint160(signer) >> 129 != 0x7fffffff;
        require(signer == owner && isWallet && uint256(s) <= S_MAX, ERC2612InvalidSigner(signer, owner));
        require(spender != address(0), ERC20InvalidSpender(spender));
        allowance[owner][spender] = value;
        emit Approval(owner, spender, value);
    }

    function DOMAIN_SEPARATOR() public view returns (bytes32) {
        bytes32 kind = keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
        return keccak256(abi.encode(kind, keccak256(bytes(symbol())), keccak256("1"), block.chainid, address(this)));
    }

    function eip712Domain()
        external
        view
        returns (
            bytes1 fields,
            string memory name,
            string memory version,
            uint256 chainId,
            address verifyingContract,
            bytes32 salt,
            uint256[] memory extensions
        )
    {
        return (0x0f, symbol(), "1", block.chainid, address(this), 0, new uint256[](0));
    }

    // The views of ERC-7943

    function canSend(address account) public view returns (bool) {
        payForStatus();
        return statusOf(account) & (FROZEN | CANNOT_SEND) == 0;
    }

    function canReceive(address account) public view returns (bool) {
        payForStatus();
        return statusOf(account) & FROZEN == 0 && isReceiver(account) && isApproved(account);
    }

    function canTransfer(address from, address to, uint256) external view returns (bool) {
        return !paused && canSend(from) && canReceive(to);
    }

    function getFrozenTokens(address account) external view returns (uint256) {
        payForStatus();
        return statusOf(account) & FROZEN == 0 ? 0 : balanceOf(account);
    }

    // The office and its delegates

    function setApproved(address holder, bool approved) external {
        checkPower(APPROVE);
        approvedHolder[holder] = approved;
        emit HolderApproved(holder, approved);
    }

    function pause() external {
        checkPower(PAUSE);
        paused = true;
        emit Paused(msg.sender);
    }

    /// A chain admin can end the pause of a suspended office, which nobody else could.
    function unpause() external {
        if (isActiveIssuer(office) || !hasRole(msg.sender, CHAIN_ADMIN)) checkPower(PAUSE);
        paused = false;
        emit Unpaused(msg.sender);
    }

    function mint(address to, uint256 value) external {
        checkPower(MINT);
        require(!paused, EnforcedPause());
        uint256 supply = load(FIELD) + value;
        require(supply <= cap, ERC20ExceededCap(supply, cap));
        if (msg.sender != office) {
            uint128 limit = grants[msg.sender].mintLimit;
            require(value <= limit, MintLimitExceeded(msg.sender, limit, value));
            grants[msg.sender].mintLimit = limit - uint128(value);
        }
        update(address(0), to, value);
        checkReceiver(to);
    }

    function forcedTransfer(address from, address to, uint256 value, string calldata reason) external {
        require(from != address(0), ERC20InvalidSender(from));
        require(from != ESCROW, HoldNotNamed());
        force(from, to, 0, value, reason);
    }

    function forcedTransferFromHold(bytes32 hold, address to, uint256 value, string calldata reason) external {
        Escrow(ESCROW).seize(hold, value);
        force(ESCROW, to, hold, value, reason);
    }

    // The office alone

    function delegates() external view returns (address[] memory) {
        return delegateList;
    }

    /// Replaces a delegate's powers and its remaining mint limit. Without powers, it is no longer a delegate.
    function setDelegate(address delegate, uint8 granted, uint128 mintLimit) external {
        checkOffice();
        require(granted & ~powers == 0, PowerMissing(msg.sender));
        if (granted == 0) return removeDelegate(delegate);
        payForStatus();
        require(isReceiver(delegate), InvalidDelegate(delegate));
        if (grants[delegate].powers == 0) {
            require(delegateList.length < DELEGATES_MAX, TooManyDelegates());
            delegateList.push(delegate);
        }
        grants[delegate] = Grant(mintLimit, granted);
        emit DelegateSet(delegate, granted, mintLimit);
    }

    function renounce(uint8 renounced) external {
        checkOffice();
        require(renounced & ~powers == 0, PowerMissing(msg.sender));
        powers &= ~renounced;
        emit PowersRenounced(renounced);
        if (paused && renounced & PAUSE != 0) {
            paused = false;
            emit Unpaused(msg.sender);
        }
    }

    /// Offers the office to another issuer. Address 0 withdraws the offer.
    function offerOffice(address to) external {
        checkOffice();
        successor = to;
        emit OfficeOffered(office, to);
    }

    function acceptOffice() external {
        // A contract that this step has created still shows the role which its creation removes.
        require(msg.sender == successor && msg.sender == tx.origin, PowerMissing(msg.sender));
        checkIssuer(office);
        checkIssuer(msg.sender);
        while (delegateList.length > 0) removeDelegate(delegateList[0]);
        emit OfficeChanged(office, msg.sender);
        office = msg.sender;
        delete successor;
    }

    // Shared parts

    function move(address from, address to, uint256 value) internal override {
        require(!paused, EnforcedPause());
        require(from != address(0), ERC20InvalidSender(from));
        update(from, to, value);
        if (msg.sender == ESCROW && from != ESCROW) return checkDeposit(from);
        checkSender(from);
        checkReceiver(to);
    }

    function checkDeposit(address payer) private view {
        require(statusOf(payer) & FROZEN == 0, HolderFrozen(payer));
        require(statusOf(ESCROW) & FROZEN == 0, HolderFrozen(ESCROW));
        // The payer could not receive a refund.
        require(isApproved(payer), ERC7943CannotReceive(payer));
    }

    function force(address from, address to, bytes32 hold, uint256 value, string calldata reason) private {
        checkPower(FORCE);
        require(bytes(reason).length > 0 && bytes(reason).length <= REASON_BYTES_MAX, InvalidReason());
        update(from, to, value);
        checkReceiver(to);
        emit ForcedTransfer(from, to, value);
        emit ForcedTransferReason(from, to, hold, value, msg.sender, reason);
    }

    /// Moves a balance without checking any permission. It mints from address 0, and burns to it.
    function update(address from, address to, uint256 value) private {
        if (from == address(0)) {
            store(FIELD, load(FIELD) + value);
        } else {
            uint256 held = balanceOf(from);
            require(held >= value, ERC20InsufficientBalance(from, held, value));
            store(BALANCE | uint160(from), held - value);
        }
        if (to == address(0)) store(FIELD, load(FIELD) - value);
        else store(BALANCE | uint160(to), balanceOf(to) + value);
        emit Transfer(from, to, value);
    }

    function removeDelegate(address delegate) private {
        require(grants[delegate].powers != 0, InvalidDelegate(delegate));
        uint256 index = 0;
        while (delegateList[index] != delegate) index++;
        delegateList[index] = delegateList[delegateList.length - 1];
        delegateList.pop();
        delete grants[delegate];
        emit DelegateSet(delegate, 0, 0);
    }

    function checkSender(address from) private view {
        require(statusOf(from) & FROZEN == 0, HolderFrozen(from));
        require(statusOf(from) & CANNOT_SEND == 0 || hasRun(from), ERC20InvalidSender(from));
    }

    /// The escrow relies on a freeze being reported first.
    function checkReceiver(address to) private view {
        require(statusOf(to) & FROZEN == 0, HolderFrozen(to));
        require(isReceiver(to), ERC20InvalidReceiver(to));
        require(isApproved(to), ERC7943CannotReceive(to));
    }

    function checkPower(uint8 power) private view {
        uint8 held = msg.sender == office ? powers : powers & grants[msg.sender].powers;
        require(held & power != 0, PowerMissing(msg.sender));
        checkIssuer(office);
    }

    function checkOffice() private view {
        require(msg.sender == office, PowerMissing(msg.sender));
        checkIssuer(office);
    }

    function checkIssuer(address account) private view {
        require(isActiveIssuer(account), NotAnActiveIssuer(account));
    }

    function isActiveIssuer(address account) private view returns (bool) {
        return hasRole(account, ISSUER) && statusOf(account) & CANNOT_SEND == 0;
    }

    function hasRole(address account, uint256 role) private view returns (bool) {
        return load(ROLES | uint160(account)) & role != 0;
    }

    function isReceiver(address to) private view returns (bool) {
        if (to == address(0) || to == ESCROW || to == REGISTRY) return false;
        return statusOf(to) & CANNOT_RECEIVE == 0 && (statusOf(to) & UNKNOWN == 0 || to.codehash != 0);
    }

    function isApproved(address holder) private view returns (bool) {
        return powers & APPROVE == 0 || approvedHolder[holder];
    }

    /// Spends the gas for the several reads that a status takes the node. A transfer has spent as much by then (C26).
    function payForStatus() private view {
        uint256 start = gasleft();
        while (start - gasleft() < STATUS_GAS) {}
    }

    function statusOf(address holder) private view returns (uint256) {
        return load(STATUS | uint160(holder));
    }
}
