//! The instructions that a transaction can contain.
//!
//! A transaction is a list of steps that take effect together or not at all. Each [`Step`] is one
//! [`Instruction`] and acts for one account, called its *actor*. The actor is the transaction's sender unless
//! the step names another account, which must then sign the transaction too. Several parties can therefore
//! act atomically.

pub use crate::limits::{
    DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, DECIMALS_MAX, INSTRUCTIONS_MAX, MEMO_BYTES_MAX,
    METADATA_BYTES_MAX, SYMBOL_BYTES_MAX,
};

use crate::codec::{Bytes, List, Text};
use crate::contracts::{ContractSettings, INPUT_BYTES_MAX, LinkKind};
use crate::decision::{Approvals, GovernanceProposal};
use crate::ids::{
    AccountId, Address, Amount, AssetId, CollectionId, Commitment, Digest, Height, OrganisationId, PublicKey,
    Signature, TimestampMs,
};
use crate::parameters::Parameters;
use crate::private::{Terms, TermsSignatures, VaultDescriptor, VaultSignatures};
use crate::state::{ACCOUNT_KEYS_MAX, AccountKey, AccountStatus, AssetRules, Roles};
use crate::validator::{Card, NAME_BYTES_MAX, Presence, ValidatorSetChange};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// A step of a transaction, which is an instruction and the account for which it acts.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Step {
    /// The account for which the step acts, and which must sign the transaction. If it is absent, the step
    /// acts for the transaction's sender.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<AccountId>,
    /// The instruction to execute.
    #[serde(flatten)]
    pub instruction: Instruction,
}

impl From<Instruction> for Step {
    /// Creates a step that acts for the transaction's sender.
    fn from(instruction: Instruction) -> Self {
        Self { actor: None, instruction }
    }
}

impl Instruction {
    /// Converts the instruction into a step that acts for `actor`.
    #[must_use]
    pub const fn by(self, actor: AccountId) -> Step {
        Step { actor: Some(actor), instruction: self }
    }
}

/// An operation on the ledger. The actor is the account for which the instruction's step acts.
// The discriminants are part of the signed bytes and never change meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(tag = "type", rename_all = "snake_case")]
#[repr(u8)]
pub enum Instruction {
    /// Creates an organisation. The actor must be a chain admin.
    RegisterOrganisation {
        /// The new organisation's id, which is its public identity key.
        organisation: OrganisationId,
        /// The organisation's display name.
        name: Text<NAME_BYTES_MAX>,
    } = 8,
    /// Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation
    /// cannot send transactions. The actor must be a chain admin.
    SetOrganisationStatus {
        /// The organisation to change.
        organisation: OrganisationId,
        /// The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it
        /// stays closed.
        status: AccountStatus,
    } = 9,
    /// Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On
    /// an open chain, any account can create a `member` account without an organisation.
    RegisterAccount {
        /// The new account's address, which is its first public key.
        account: AccountId,
        /// The organisation to which the new account belongs, if any.
        organisation: Option<OrganisationId>,
        /// The new account's roles. Only a chain admin can grant `issuer` or `deployer`.
        roles: Roles,
    } = 16,
    /// Replaces an account's keys and threshold. The actor must be the account itself or an admin that
    /// manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys.
    SetAccountKeys {
        /// The account whose keys are replaced.
        account: AccountId,
        /// The complete list of new keys with their weights, in ascending order of key. An empty list
        /// restores the key in the account's address.
        keys: List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
        /// The total weight that the signatures of a transaction must reach.
        threshold: u16,
    } = 17,
    /// Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin
    /// can grant or revoke `issuer` or `deployer`.
    SetAccountRoles {
        /// The account whose roles are replaced.
        account: AccountId,
        /// The complete set of new roles.
        roles: Roles,
    } = 18,
    /// Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an
    /// account can also close itself. Closing is permanent and requires that the account holds no assets.
    SetAccountStatus {
        /// The account to change.
        account: AccountId,
        /// The account's new status.
        status: AccountStatus,
    } = 19,
    /// Assigns an account without an organisation to one. The actor must be a chain admin. If the account has
    /// already sent a transaction, it must sign too. This instruction requires protocol version 2.
    SetAccountOrganisation {
        /// The account to assign.
        account: AccountId,
        /// The organisation to which the account will belong permanently.
        organisation: OrganisationId,
    } = 20,
    /// Transfers an amount of an asset from the actor to another account.
    Transfer {
        /// The recipient. On an open chain, the transfer creates this account if it does not exist.
        to: AccountId,
        /// The asset to transfer.
        asset: AssetId,
        /// The amount in the asset's smallest unit. It must not be zero.
        amount: Amount,
        /// Arbitrary data for the recipient, of at most 256 bytes.
        memo: Bytes<MEMO_BYTES_MAX>,
    } = 32,
    /// Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the
    /// symbol. The actor must have the `issuer` role.
    CreateAsset {
        /// The asset's symbol, such as `EUR`. It must be unique among the issuer's assets.
        symbol: Text<SYMBOL_BYTES_MAX>,
        /// The number of decimals with which amounts are displayed, at most 38.
        decimals: u8,
        /// Whether the asset is mintable, burnable and freezable.
        rules: AssetRules,
        /// The maximum supply in the asset's smallest unit, if there is a limit.
        supply_max: Option<Amount>,
        /// The initial supply in the asset's smallest unit, which the issuer receives. It can be zero.
        supply: Amount,
    } = 33,
    /// Increases the supply of a mintable asset. The actor must be the asset's issuer.
    Mint {
        /// The asset to mint.
        asset: AssetId,
        /// The account that receives the minted amount.
        to: AccountId,
        /// The amount in the asset's smallest unit. It must not be zero.
        amount: Amount,
    } = 34,
    /// Destroys an amount of a burnable asset from the actor's balance.
    Burn {
        /// The asset to burn.
        asset: AssetId,
        /// The amount in the asset's smallest unit. It must not be zero.
        amount: Amount,
    } = 35,
    /// Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive
    /// that asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also
    /// unfreeze a holder.
    FreezeHolder {
        /// The asset to which the freeze applies.
        asset: AssetId,
        /// The account to freeze or unfreeze.
        holder: AccountId,
        /// `true` to freeze the holder, or `false` to unfreeze it.
        frozen: bool,
    } = 36,
    /// Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is
    /// new. From protocol version 2, the namespace's account can also overwrite an entry whose owner is
    /// closed.
    PutData {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace, of at most 128 bytes.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// The new value, of at most 16 KiB.
        value: Bytes<DATA_VALUE_BYTES_MAX>,
    } = 48,
    /// Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's
    /// account or the owner's admins can also delete an entry whose owner is closed.
    DeleteData {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 49,
    /// Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current
    /// owner.
    TransferData {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// The entry's new owner.
        to: AccountId,
    } = 50,
    /// Permanently records a document's hash, to prove that the actor knew the document at the time of the
    /// block.
    AnchorDocument {
        /// The document's 32-byte hash. The application chooses the hash function.
        digest: Digest,
        /// The document's length in bytes.
        size: u64,
        /// Arbitrary data of at most 1 KiB, such as the document's name, type or hash function.
        metadata: Bytes<METADATA_BYTES_MAX>,
    } = 51,
    /// Fails the transaction unless an account holds at least the given amount of an asset.
    RequireBalance {
        /// The account whose balance is checked.
        account: AccountId,
        /// The asset whose balance is checked.
        asset: AssetId,
        /// The minimum balance, in the asset's smallest unit.
        at_least: Amount,
    } = 64,
    /// Fails the transaction unless a data entry has the expected value, or is absent as expected.
    RequireData {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist.
        digest: Option<Digest>,
    } = 65,
    /// Fails the transaction unless its block is below the given height.
    RequireHeightBelow {
        /// The lowest height at which the transaction fails.
        height: Height,
    } = 66,
    /// Fails the transaction unless a private record is current, which means not replaced, erased or expired.
    RequirePrivate {
        /// The record's collection.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
    } = 67,
    /// Fails the transaction unless the time of its block is earlier than the given time.
    RequireTimeBefore {
        /// The earliest block time at which the transaction fails, in Unix milliseconds.
        time_ms: TimestampMs,
    } = 68,
    /// Fails the transaction if the time of its block is earlier than the given time.
    RequireTimeFrom {
        /// The earliest block time at which the transaction succeeds, in Unix milliseconds.
        time_ms: TimestampMs,
    } = 69,
    /// Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key
    /// rotation needs the approval of that validator, and any other change needs a quorum. The instruction
    /// must be alone in its block.
    ChangeSeat {
        /// The identity key of the validator to remove or replace, if any. In a key rotation, it equals the
        /// identity key in `card`.
        leaves: Option<PublicKey>,
        /// The validator descriptor of the validator to add, or with the new keys, if any.
        card: Option<Box<Card>>,
        /// The validators' approvals, in ascending order of validator index.
        approvals: Approvals,
        /// A recent signature on the change by the new consensus key. It is required if `card` is given, and
        /// must be absent otherwise.
        presence: Option<Presence>,
    } = 80,
    /// Sets the chain parameters and the protocol version, with effect from the next block. The instruction
    /// needs approvals from a quorum of the validators and must be alone in its block.
    SetParameters {
        /// The complete set of new chain parameters.
        parameters: Box<Parameters>,
        /// The protocol version, which must not be lower than the current one.
        rules: u16,
        /// The validators' approvals, in ascending order of validator index.
        approvals: Approvals,
    } = 81,
    /// Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and
    /// must be alone in its block.
    NameAdmin {
        /// The account to appoint, which must not belong to an organisation. It is created if it does not
        /// exist, and unfrozen if it is frozen.
        account: AccountId,
        /// The validators' approvals, in ascending order of validator index.
        approvals: Approvals,
    } = 82,
    /// Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs
    /// approvals from a quorum of the validators and must be alone in its block.
    SetContracts {
        /// The new contract mode and EVM chain id.
        settings: ContractSettings,
        /// The validators' approvals, in ascending order of validator index.
        approvals: Approvals,
    } = 83,
    /// Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node
    /// creates for `eth_sendRawTransaction`.
    Ethereum {
        /// The gas limit, which must equal that of the Ethereum transaction.
        gas: u64,
        /// The Ethereum transaction, of type 0, 1 or 2.
        raw: Bytes<INPUT_BYTES_MAX>,
    } = 96,
    /// Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory.
    CallContract {
        /// The address to call.
        address: Address,
        /// The amount of the native asset to send with the call. One unit is one wei.
        value: Amount,
        /// The gas limit, including the base cost of 21,000.
        gas: u64,
        /// The call data, which is usually a function selector and ABI-encoded arguments.
        input: Bytes<INPUT_BYTES_MAX>,
    } = 97,
    /// Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can
    /// use that address. Any actor can link an account, but only its issuer can link an asset.
    LinkAddress {
        /// Whether `id` names an account or an asset.
        kind: LinkKind,
        /// The id of the account or asset, in hexadecimal.
        id: Digest,
    } = 98,
    /// Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any
    /// actor can send the signed descriptor.
    SetVaults {
        /// The organisation's new vault descriptor.
        descriptor: VaultDescriptor,
        /// The signature of the organisation's identity key on the descriptor.
        signature: Signature,
    } = 112,
    /// Creates a collection of private records, or replaces its terms. Any actor can send the signed terms.
    SetCollection {
        /// The collection's id, which is the hash of its version 1 terms.
        collection: CollectionId,
        /// The next version of the terms.
        terms: Terms,
        /// The signatures of all new members and more than half of the previous ones, in ascending order of
        /// organisation.
        signatures: TermsSignatures,
    } = 113,
    /// Commits a private record that enough members have stored. A vault creates this step for `private_put`, and
    /// only the actor that the storage receipts name can use it.
    PutPrivate {
        /// The record's collection.
        collection: CollectionId,
        /// The organisation that wrote the record.
        // Borsh's generated code needs the name `writer` for itself.
        #[serde(rename = "writer")]
        written_by: OrganisationId,
        /// The salted digest of the record's fields.
        digest: Digest,
        /// The current record that this one replaces, if any.
        replaces: Option<Commitment>,
        /// The latest block time at which the storage receipts can be used, in Unix milliseconds.
        until_ms: TimestampMs,
        /// The members' storage receipts, in ascending order of organisation.
        receipts: VaultSignatures,
    } = 114,
    /// Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this
    /// step for `private_erase`, and any actor can send it.
    ErasePrivate {
        /// The record's collection.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
        /// The signatures of the members' vaults, in ascending order of organisation.
        signatures: VaultSignatures,
    } = 115,
}

impl Instruction {
    /// Returns the instruction's governance proposal and approvals, or `None` if it is not a governance
    /// instruction.
    #[must_use]
    pub fn decision(&self) -> Option<(GovernanceProposal<'_>, &Approvals)> {
        match self {
            Self::SetParameters { parameters, rules, approvals } => {
                Some((GovernanceProposal::Parameters(parameters, *rules), approvals))
            }
            Self::NameAdmin { account, approvals } => Some((GovernanceProposal::Admin(*account), approvals)),
            Self::ChangeSeat { leaves, card, approvals, .. } => Some((
                GovernanceProposal::Seat(ValidatorSetChange { leaves: *leaves, card: card.as_deref() }),
                approvals,
            )),
            Self::SetContracts { settings, approvals } => {
                Some((GovernanceProposal::Contracts(*settings), approvals))
            }
            _ => None,
        }
    }

    /// Returns the gas limit of an instruction that runs the EVM, or `None` for any other instruction.
    #[must_use]
    pub const fn gas_limit(&self) -> Option<u64> {
        match self {
            Self::Ethereum { gas, .. } | Self::CallContract { gas, .. } => Some(*gas),
            _ => None,
        }
    }

    /// Returns the address that an instruction calls, or `None` if it creates a contract or does not run the EVM.
    #[must_use]
    pub fn called_address(&self) -> Option<crate::ids::Address> {
        match self {
            Self::Ethereum { raw, .. } => crate::contracts::EthereumTransaction::decode(raw).ok()?.to,
            Self::CallContract { address, .. } => Some(*address),
            _ => None,
        }
    }

    /// Returns the number of signatures by organisations and their vaults (private data stores) that an
    /// instruction for private data carries.
    #[must_use]
    pub fn private_signatures(&self) -> usize {
        match self {
            Self::SetVaults { .. } => 1,
            Self::SetCollection { signatures, .. } => signatures.len(),
            Self::PutPrivate { receipts: signatures, .. } | Self::ErasePrivate { signatures, .. } => {
                signatures.len()
            }
            _ => 0,
        }
    }

    /// Returns the lowest protocol version whose blocks can contain the instruction.
    #[must_use]
    pub const fn protocol_version(&self) -> u16 {
        match self {
            Self::SetAccountOrganisation { .. } => 2,
            Self::RegisterAccount { roles, .. } | Self::SetAccountRoles { roles, .. }
                if roles.has(Roles::DEPLOYER) =>
            {
                3
            }
            Self::RequireTimeBefore { .. }
            | Self::RequireTimeFrom { .. }
            | Self::SetContracts { .. }
            | Self::Ethereum { .. }
            | Self::CallContract { .. }
            | Self::LinkAddress { .. }
            | Self::RequirePrivate { .. }
            | Self::SetVaults { .. }
            | Self::SetCollection { .. }
            | Self::PutPrivate { .. }
            | Self::ErasePrivate { .. } => 3,
            // The other governance proposals are valid in every version, because they lead from one to the next.
            _ => 1,
        }
    }

    /// Returns the oldest generation of releases that can decode the instruction: 1 for all
    /// releases, 2 and 3 for 0.4.0 and later, 4 for 0.5.0 and later, and 5 for 0.6.0 and later. Older releases treat it as
    /// damaged data. This number counts format generations, so do not compare it with a protocol
    /// version.
    #[must_use]
    pub const fn readable_since(&self) -> u16 {
        match self {
            _ if self.protocol_version() >= 3 => 4,
            Self::SetParameters { rules: 4.., .. } => 5,
            Self::SetParameters { rules: 3, .. } => 4,
            Self::ChangeSeat { .. } => 3,
            Self::SetAccountOrganisation { .. } | Self::SetParameters { .. } | Self::NameAdmin { .. } => 2,
            _ => 1,
        }
    }
}

pub mod fixture;
