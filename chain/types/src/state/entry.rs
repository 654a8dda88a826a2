//! Kinds of state entries. Their bytes are under the state root and never change meaning.

use super::account::{Account, Organisation};
use super::asset::{Asset, Holding};
use super::tree::{KeyHash, ValueHash};
use crate::codec::{Bytes, List, Text};
use crate::crypto::{Domain, hash};
use crate::ids::{AccountId, AssetId, Digest, Epoch, Height, OrganisationId, PublicKey, TimestampMs};
use crate::limits::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX};
use crate::parameters::Parameters;
use crate::validator::{ADDRESS_BYTES_MAX, ValidatorSet};
use borsh::{BorshDeserialize, BorshSerialize};

/// Most of the chain's admins that the state lists.
pub const ADMINS_MAX: usize = 8;

/// Where an entry is: its kind and its name within the kind.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum StateKey {
    /// The chain's parameters.
    Parameters = 1,
    /// The validators of the next block.
    Validators = 2,
    /// A consensus key that is or was a validator's (R46b).
    Seated(PublicKey) = 3,
    /// What is to be known of a member's seat, by its identity key. Without this entry it has the seat since genesis.
    Seat(PublicKey) = 4,
    /// The version of the chain's rules. Without this entry it is 1.
    Rules = 5,
    /// Some admins of the chain.
    Admins = 6,
    /// An organisation.
    Organisation(OrganisationId) = 16,
    /// An account.
    Account(AccountId) = 17,
    /// What its organisation may do with an account, if that is not plain.
    Standing(AccountId) = 18,
    /// What an account holds of an asset that is not the native one.
    Balance(AccountId, AssetId) = 32,
    /// An asset.
    Asset(AssetId) = 33,
    /// What is to be known of a holding beside the balance.
    HoldingNote(AccountId, AssetId) = 34,
    /// A data entry: namespace and key.
    Data(AccountId, Bytes<DATA_KEY_BYTES_MAX>) = 48,
    /// A document: who anchored it, and its digest.
    Document(AccountId, Digest) = 49,
    /// The value of a data entry that is long.
    DataValue(AccountId, Bytes<DATA_KEY_BYTES_MAX>) = 51,
}

impl StateKey {
    /// Its place in the partition tree.
    #[must_use]
    pub fn hash(&self) -> KeyHash {
        KeyHash(hash(Domain::StateKey, self))
    }
}

/// What an entry holds; the variant always fits the key's kind.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum StateValue {
    /// Of [`StateKey::Parameters`].
    Parameters(Parameters) = 1,
    /// Of [`StateKey::Validators`]: the epoch and its set.
    Validators(Epoch, ValidatorSet) = 2,
    /// Of [`StateKey::Seated`]: the first epoch in which the key votes.
    Seated(Epoch) = 3,
    /// Of [`StateKey::Seat`].
    Seat(SeatEntry) = 4,
    /// Of [`StateKey::Rules`].
    Rules(RulesEntry) = 5,
    /// Of [`StateKey::Admins`].
    Admins(List<AccountId, 0, ADMINS_MAX>) = 6,
    /// Of [`StateKey::Organisation`].
    Organisation(Organisation) = 16,
    /// Of [`StateKey::Account`].
    Account(Account) = 17,
    /// Of [`StateKey::Standing`].
    Standing(Standing) = 18,
    /// Of [`StateKey::Balance`].
    Balance(Holding) = 32,
    /// Of [`StateKey::Asset`].
    Asset(Asset) = 33,
    /// Of [`StateKey::HoldingNote`].
    HoldingNote(HoldingNote) = 34,
    /// Of [`StateKey::Data`].
    Data(DataEntry) = 48,
    /// Of [`StateKey::Document`].
    Document(Document) = 49,
    /// Of [`StateKey::Data`], where the value is apart.
    DataHead(DataHead) = 50,
    /// Of [`StateKey::DataValue`].
    DataValue(Bytes<DATA_VALUE_BYTES_MAX>) = 51,
}

/// What the tree's leaf holds of an entry: BLAKE3 over tag ‖ borsh(key, value).
#[must_use]
pub fn value_hash(key: &StateKey, value: &StateValue) -> ValueHash {
    ValueHash(hash(Domain::StateValue, &(key, value)))
}

/// A data entry.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DataEntry {
    /// Who may change it.
    pub owner: AccountId,
    /// Whose quota its bytes are charged to: who wrote it last.
    pub payer: AccountId,
    /// Its bytes.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// The height at which it was last written.
    pub height: Height,
}

/// A data entry without its value: who owns it can change without writing that again.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct DataHead {
    /// Who may change it.
    pub owner: AccountId,
    /// Whose quota its bytes are charged to.
    pub payer: AccountId,
    /// The height at which it was last written.
    pub height: Height,
    /// BLAKE3 of the value.
    pub digest: Digest,
    /// The value's length, bytes.
    pub length: u32,
}

/// Which rules a chain goes by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RulesEntry {
    /// The version: that of the next block's header.
    pub version: u16,
    /// The time of the block with the last decision of the validators: earlier approvals count no more (R53).
    pub decided: TimestampMs,
}

/// A member's seat, beside what the set says of it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct SeatEntry {
    /// Where its node listens for peers, `host:port`.
    pub address: Text<ADDRESS_BYTES_MAX>,
    /// The time of the block that gave it the seat; 0 is genesis.
    pub taken_ms: TimestampMs,
    /// The time of the block that gave it its keys.
    pub changed_ms: TimestampMs,
}

/// What an account's own entry has no place for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Standing {
    /// Whether it agreed to its organisation before its first transaction.
    pub agreed: bool,
    /// Whether an admin of the chain froze it: then its organisation's admins do not thaw it.
    pub frozen_by_chain: bool,
}

/// What a balance has no place for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct HoldingNote {
    /// Whose quota this entry and the balance are charged to.
    pub payer: AccountId,
    /// Whether it is frozen though it holds nothing.
    pub frozen: bool,
}

/// That somebody knew a document.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Document {
    /// Its length, bytes, as they said.
    pub size: u64,
    /// What they said of it.
    pub metadata: Bytes<METADATA_BYTES_MAX>,
    /// The height at which it was anchored.
    pub height: Height,
    /// The time of that block.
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
        let (taken_ms, changed_ms) = (TimestampMs(6), TimestampMs(7));
        let seat = SeatEntry { address: Text::new("a:1").unwrap(), taken_ms, changed_ms };
        let expected = [&[4, 3, 0, 0, 0][..], b"a:1", &6u64.to_le_bytes(), &7u64.to_le_bytes()].concat();
        assert_eq!(encode(&StateValue::Seat(seat)), expected);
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
