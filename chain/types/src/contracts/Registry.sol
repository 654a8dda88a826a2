// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

address constant REGISTRY = address(bytes20(hex"51756f7261746500000000000000000000000001"));

/// @title Membership and settings in protocol version 4 (V5 to V10)
/// @notice The node implements this interface natively. Only a transaction can call it, and a contract cannot. Accounts and
/// organisations are given by their 32-byte ids.
interface Registry {
    event SettingChanged(bytes32 indexed name, uint256 value);
    event Admitted(address indexed wallet, bytes32 indexed organisation);
    event Consented(bytes32 indexed account, bytes32 indexed organisation);
    event Moved(bytes32 indexed account, bytes32 indexed from, bytes32 indexed to);
    event AssetControlled(address indexed token, address indexed office, uint8 powers);

    error InvalidCall();
    error InvalidApprovals();
    error WrongOrganisation();
    error AgreementMissing();
    error ContractsDisabled();
    error AlreadyControlled();
    error SupplyNotHeld();

    /// Changes a setting from the next block, with the approvals of a quorum of the validators.
    function setSetting(bytes32 name, uint256 value, bytes calldata approvals) external;

    /// Registers a wallet as a member of the calling admin's organisation.
    function admit(address wallet) external;

    /// Lets the caller's organisation manage the caller's account.
    function consent(bytes32 organisation) external;

    /// Moves an account to an organisation, or to none if that is 0. All parties make this call in one transaction.
    function move(bytes32 account, bytes32 organisation) external;

    /// Removes an account that has not consented from its organisation.
    function dismiss(bytes32 account) external;

    /// Turns the caller's asset into a `ControlledToken` with these powers.
    function controlAsset(address token, uint8 powers) external;
}
