//! The keys and values of state entries. The state root covers their encodings, so these never
//! change meaning.
//!
//! Numbers such as R46b are rules in `docs/internals/protocol.md`.

use super::account::{Account, Organisation};
use super::asset::{Asset, Holding};
use super::tree::{KeyHash, ValueHash};
use crate::codec::{Bytes, List, Text};
use crate::contracts::{CODE_BYTES_MAX, ContractsEntry};
use crate::crypto::{Domain, hash};
use crate::ids::{
    AccountId, Address, AssetId, BlockHash, CollectionId, Commitment, Digest, Epoch, Height, OrganisationId,
    PublicKey, TimestampMs, Word,
};
use crate::limits::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX};
use crate::parameters::Parameters;
use crate::private::{CollectionEntry, CollectionHead, RecordEntry, VaultsEntry};
use crate::validator::{ADDRESS_BYTES_MAX, ValidatorSet};
use borsh::{BorshDeserialize, BorshSerialize};

/// Maximum number of chain admins that [`StateKey::Admins`] records. The chain can have more admins.
pub const ADMINS_MAX: usize = 8;

/// The key of a state entry, consisting of the entry's kind and its identifier.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum StateKey {
    /// The key of the chain parameters.
    Parameters = 1,
    /// The key of the validator set that certifies the next block.
    Validators = 2,
    /// The key of the record that a consensus key is or was in the validator set, which prevents its reuse.
    // Protocol rule R46b.
    Seated(PublicKey) = 3,
    /// The key of a validator's network address and the times of its admission and last key change, by its
    /// permanent identity key. The entry is absent if the validator is unchanged since genesis.
    Seat(PublicKey) = 4,
    /// The key of the chain's protocol version. If the entry is absent, the version is 1.
    Rules = 5,
    /// The key of the list of known chain admins, which is used to prevent the last one from resigning.
    Admins = 6,
    /// The key of the contract settings. If the entry is absent, contracts are off.
    Contracts = 7,
    /// The key of an organisation.
    Organisation(OrganisationId) = 16,
    /// The key of an account.
    Account(AccountId) = 17,
    /// The key of an account's [`MembershipFlags`], the flags that limit its organisation's power over it. The entry
    /// is absent if it has the default value.
    Standing(AccountId) = 18,
    /// The key of the number of transactions that debited an account and that another account sent, counted
    /// from protocol version 3. The entry is absent while the number is 0.
    DebitsByOthers(AccountId) = 19,
    /// The key of an account's balance of an asset other than the native one.
    Balance(AccountId, AssetId) = 32,
    /// The key of an asset's definition.
    Asset(AssetId) = 33,
    /// The key of the [`HoldingNote`] for an account and an asset, which records who pays for storing that
    /// balance.
    HoldingNote(AccountId, AssetId) = 34,
    /// The key of a data entry, by namespace and key.
    Data(AccountId, Bytes<DATA_KEY_BYTES_MAX>) = 48,
    /// The key of a document hash that an account has recorded (anchored), by account and hash.
    Document(AccountId, Digest) = 49,
    /// The key of a data entry's separately stored value, by namespace and key. From protocol version 2,
    /// values above 1 KiB are stored this way.
    DataValue(AccountId, Bytes<DATA_KEY_BYTES_MAX>) = 51,
    /// The key of a contract's code hash. An address is a contract if it has this entry.
    Contract(Address) = 64,
    /// The key of contract code, by its Keccak-256 hash. Code that exceeds one entry has a derived key for each part instead,
    /// so read it with [`ContractReader::code`](super::ContractReader::code).
    Code(Word) = 65,
    /// The key of a contract's storage slot. The entry is absent if the slot is zero.
    Slot(Address, Word) = 66,
    /// The key of the account or asset that owns a reserved Ethereum address. The entry is absent until the
    /// address is linked to that owner.
    Link(Address) = 67,
    /// The key of a recent block's hash, by the low byte of its EVM block number.
    RecentBlock(u8) = 68,
    /// The key of an organisation's vault descriptor, which lists its private data stores.
    Vaults(OrganisationId) = 80,
    /// The key of a private data collection's terms (its members and rules).
    Collection(CollectionId) = 81,
    /// The key of the end of a private data collection's list of records.
    CollectionHead(CollectionId) = 82,
    /// The key of the public facts about a private record.
    PrivateRecord(CollectionId, Commitment) = 83,
}

impl StateKey {
    /// Returns the key's hash, which determines the entry's position in the state's Merkle tree.
    #[must_use]
    pub fn hash(&self) -> KeyHash {
        KeyHash(hash(Domain::StateKey, self))
    }
}

/// The value of a state entry. The variant always corresponds to the kind of the [`StateKey`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum StateValue {
    /// The chain parameters, stored under [`StateKey::Parameters`].
    Parameters(Parameters) = 1,
    /// The next block's epoch and validator set, stored under [`StateKey::Validators`].
    Validators(Epoch, ValidatorSet) = 2,
    /// The first epoch in which a consensus key could vote, stored under [`StateKey::Seated`].
    Seated(Epoch) = 3,
    /// A validator's network address and the times of its admission and last key change, stored under
    /// [`StateKey::Seat`].
    Seat(ValidatorEntry) = 4,
    /// The protocol version, stored under [`StateKey::Rules`].
    Rules(RulesEntry) = 5,
    /// The known chain admins, stored under [`StateKey::Admins`].
    Admins(List<AccountId, 0, ADMINS_MAX>) = 6,
    /// The contract settings, stored under [`StateKey::Contracts`].
    Contracts(ContractsEntry) = 7,
    /// An organisation, stored under [`StateKey::Organisation`].
    Organisation(Organisation) = 16,
    /// An account, stored under [`StateKey::Account`].
    Account(Account) = 17,
    /// The flags that limit an organisation's power over one of its accounts, stored under
    /// [`StateKey::Standing`].
    Standing(MembershipFlags) = 18,
    /// The number of transactions from other senders that debited an account, stored under
    /// [`StateKey::DebitsByOthers`].
    DebitsByOthers(u64) = 19,
    /// An account's balance of an asset, stored under [`StateKey::Balance`].
    Balance(Holding) = 32,
    /// An asset's definition, stored under [`StateKey::Asset`].
    Asset(Asset) = 33,
    /// The payer of a balance's storage, and whether a holder without a balance is frozen, stored under
    /// [`StateKey::HoldingNote`].
    HoldingNote(HoldingNote) = 34,
    /// A data entry including its value, stored under [`StateKey::Data`].
    Data(DataEntry) = 48,
    /// The record of a document's hash (an anchored document), stored under [`StateKey::Document`].
    Document(Document) = 49,
    /// A data entry without its value, stored under [`StateKey::Data`] if the value is stored separately.
    DataHead(DataHead) = 50,
    /// A data entry's value, stored under [`StateKey::DataValue`].
    DataValue(Bytes<DATA_VALUE_BYTES_MAX>) = 51,
    /// The Keccak-256 hash of a contract's code, stored under [`StateKey::Contract`].
    Contract(Word) = 64,
    /// Contract code or one part of it, stored under [`StateKey::Code`].
    Code(Bytes<CODE_BYTES_MAX>) = 65,
    /// A contract storage slot's non-zero value and the account whose quota pays for it, stored under
    /// [`StateKey::Slot`].
    Slot(Word, AccountId) = 66,
    /// The id of the account or asset that owns a reserved Ethereum address, stored under [`StateKey::Link`].
    Link(Digest) = 67,
    /// A block's EVM block number and hash, stored under [`StateKey::RecentBlock`].
    RecentBlock(u64, BlockHash) = 68,
    /// An organisation's list of private data stores (its vault descriptor), stored under
    /// [`StateKey::Vaults`].
    Vaults(Box<VaultsEntry>) = 80,
    /// A private data collection's terms (its members and rules), stored under [`StateKey::Collection`].
    Collection(Box<CollectionEntry>) = 81,
    /// The end of a private data collection's list of records, stored under [`StateKey::CollectionHead`].
    CollectionHead(CollectionHead) = 82,
    /// The public facts about a private record, stored under [`StateKey::PrivateRecord`].
    PrivateRecord(Box<RecordEntry>) = 83,
}

/// Computes the hash that the Merkle tree stores for an entry. It covers both the key and the value.
#[must_use]
pub fn value_hash(key: &StateKey, value: &StateValue) -> ValueHash {
    ValueHash(hash(Domain::StateValue, &(key, value)))
}

/// A value that an account has stored on the ledger, with its ownership.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DataEntry {
    /// The account that can overwrite, delete or transfer the entry.
    pub owner: AccountId,
    /// The account whose storage quota is charged, which is the one that last wrote the entry.
    pub payer: AccountId,
    /// The stored bytes.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// The height at which the entry was last written.
    pub height: Height,
}

/// The metadata of a data entry whose value is stored separately, so that a change of owner does not rewrite
/// the value.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DataHead {
    /// The account that can overwrite, delete or transfer the entry.
    pub owner: AccountId,
    /// The account whose storage quota is charged.
    pub payer: AccountId,
    /// The height at which the entry was last written.
    pub height: Height,
    /// The BLAKE3 hash of the value.
    pub digest: Digest,
    /// The value's length in bytes.
    pub length: u32,
}

/// The state entry that records the chain's protocol version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RulesEntry {
    /// The protocol version of the next block.
    pub version: u16,
    /// The time of the last block that set the parameters or the contract settings, or appointed an admin.
    /// Until then, it is the genesis time, or 0 if the chain started with protocol version 1. Earlier
    /// approvals of such proposals are no longer valid.
    // Protocol rule R53.
    pub decided: TimestampMs,
}

/// The information about a validator that is not part of the validator set.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ValidatorEntry {
    /// The address at which the validator's node accepts peers, as `host:port`.
    pub address: Text<ADDRESS_BYTES_MAX>,
    /// The time of the block that added the validator, or 0 for a genesis validator.
    pub taken_ms: TimestampMs,
    /// The time of the block that registered the validator's current keys.
    pub changed_ms: TimestampMs,
}

/// The flags that limit an organisation's power over one of its accounts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct MembershipFlags {
    /// Whether the account agreed to be managed by its organisation before it sent its first transaction.
    pub agreed: bool,
    /// Whether a chain admin froze the account, in which case the organisation's admins cannot unfreeze it.
    pub frozen_by_chain: bool,
}

/// Additional information about an account's balance of an asset. It exists if another account pays for the
/// balance entry, or if the holder is frozen without a balance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct HoldingNote {
    /// The account whose storage quota is charged for this note and the balance entry.
    pub payer: AccountId,
    /// Whether the holder is frozen while it has no balance.
    pub frozen: bool,
}

/// The record that an account knew a document at a certain time.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Document {
    /// The document's length in bytes, as the account declared it.
    pub size: u64,
    /// The metadata that the account supplied.
    pub metadata: Bytes<METADATA_BYTES_MAX>,
    /// The height of the block that recorded the document's hash.
    pub height: Height,
    /// The time of the block that recorded the document's hash.
    pub timestamp_ms: TimestampMs,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::encode;
    use crate::ids::Amount;

    #[test]
    fn golden_entry_bytes() {
        let key = StateKey::Balance(AccountId([1; 32]), AssetId([2; 32]));
        assert_eq!(encode(&key), [&[32][..], &[1; 32], &[2; 32]].concat());
        assert_eq!(encode(&StateKey::Account(AccountId([3; 32]))), [&[17][..], &[3; 32]].concat());
        assert_eq!(encode(&StateKey::Seated(PublicKey([4; 32]))), [&[3][..], &[4; 32]].concat());
        assert_eq!(encode(&StateKey::Seat(PublicKey([4; 32]))), [&[4][..], &[4; 32]].concat());
        assert_eq!(encode(&StateKey::Asset(AssetId([5; 32]))), [&[33][..], &[5; 32]].concat());
        let document = StateKey::Document(AccountId([6; 32]), Digest([7; 32]));
        assert_eq!(encode(&document), [&[49][..], &[6; 32], &[7; 32]].concat());
        assert_eq!(encode(&StateValue::Seated(Epoch(5))), [&[3][..], &5u64.to_le_bytes()].concat());
        let taken_ms = TimestampMs(6);
        let changed_ms = TimestampMs(7);
        let entry = ValidatorEntry { address: Text::new("a:1").unwrap(), taken_ms, changed_ms };
        let expected = [&[4, 3, 0, 0, 0][..], b"a:1", &6u64.to_le_bytes(), &7u64.to_le_bytes()].concat();
        assert_eq!(encode(&StateValue::Seat(entry)), expected);
        let holding = Holding { amount: Amount(7), frozen: true };
        assert_eq!(encode(&StateValue::Balance(holding)), [&[32][..], &7u128.to_le_bytes(), &[1]].concat());
        let document = Document {
            size: 5,
            metadata: Bytes::new(vec![9]).unwrap(),
            height: Height(6),
            timestamp_ms: TimestampMs(7),
        };
        let expected =
            [&[49][..], &5u64.to_le_bytes(), &[1, 0, 0, 0, 9], &6u64.to_le_bytes(), &7u64.to_le_bytes()];
        assert_eq!(encode(&StateValue::Document(document)), expected.concat());
    }
}
