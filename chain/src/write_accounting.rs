//! Estimates how many bytes a transaction makes every node write to disk.
//!
//! A short instruction can rewrite a long entry. For example, 70 bytes transfer a data entry of 16
//! KiB, which is then written to the journal and the store again. Such a transaction is valid, and
//! the protocol version sets its cost. However, a primary can limit how many of them it puts into a
//! block, and a validator can refuse to prepare a new block that is full of them. [`excess`]
//! identifies these transactions.
//!
//! The estimate is the most that a transaction can change, based on the state at the start of its
//! block. Data that was sent in the same block is covered by its own transaction's size, and an
//! entry is written once per block however often it changes.

use quorate_types::codec::encode;
use quorate_types::contracts::{BASE_GAS, GAS_PER_BYTE};
use quorate_types::ids::{AccountId, AssetId};
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, Instruction};
use quorate_types::state::{ACCOUNT_KEYS_MAX, StateError, StateKey, StateReader, StateValue};
use quorate_types::transaction::Transaction;
use quorate_types::validator::{NAME_BYTES_MAX, VALIDATORS_MAX};
use std::collections::BTreeSet;

/// The normal allowance of bytes that a node writes to its journal and state store for each byte of a
/// transaction.
pub const WRITTEN_PER_BYTE: u64 = 20;
/// Maximum total [`excess`] (disk writes beyond the normal allowance) of the transactions in a block from an
/// honest primary, in bytes. It fits two of the most expensive transactions, so no transaction is excluded
/// for ever.
pub const EXCESS_MAX: u64 = 4 * 1024 * 1024;

// The sizes below are those of the canonical encodings, mostly written as the bytes of the key plus those of the value.
// A property test compares the resulting estimates with the real writes.

/// Maximum bytes that one instruction adds to a receipt. The largest case is creating an asset, with two
/// events.
const EVENT: u64 = 146;
/// The bytes written for each transaction: its receipt without events, its index entry and its length prefix in the
/// block.
const TRANSACTION: u64 = 85;
/// The size in bytes of one entry in the index of an account's transactions.
const HISTORY: u64 = 44;
/// The size in bytes of the state key and value of an account with an empty key list.
const PLAIN_ACCOUNT: u64 = 33 + 95;
/// The size in bytes of one account key with its weight.
const ACCOUNT_KEY: u64 = 34;
/// The size in bytes of an organisation's state key and value, excluding its name.
const ORGANISATION_WITHOUT_NAME: u64 = 33 + 30;
const ORGANISATION: u64 = entry(ORGANISATION_WITHOUT_NAME + 64);
const ASSET: u64 = entry(33 + 89);
/// The bytes written to disk for an asset balance: its entry, the note that names its payer, and its entry in
/// the index of holdings.
const HOLDING: u64 = entry(65 + 18) + entry(65 + 34) + 72;
/// The bytes written to disk for an account's `MembershipFlags` entry, the flags that limit its organisation's power
/// over it.
const MEMBERSHIP_FLAGS: u64 = entry(33 + 3);
/// The size in bytes of the state entry that records (anchors) a document's hash, excluding its metadata.
const DOCUMENT: u64 = 65 + 29;
/// The bytes written for a validator set change: the largest possible set, and the entries for the
/// changed validator.
const VALIDATOR_SET_CHANGE: u64 =
    entry(14 + VALIDATORS_MAX as u64 * (4 + NAME_BYTES_MAX as u64 + 129)) + entry(340) + entry(42);
/// The bytes written to disk for the state entry that links a reserved Ethereum address to its account or
/// asset.
const LINK: u64 = entry(21 + 33);
/// The bytes written to disk for a contract's storage slot.
const SLOT: u64 = entry(53 + 65);
/// The bytes written to disk for the state entry that marks the end of a private data collection's list of
/// records.
const HEAD: u64 = entry(33 + 41);
const RECORD: u64 = entry(65 + 122);
/// The size in bytes of a data entry, excluding its name and value.
const DATA: u64 = 37 + 77;

/// Returns the bytes written for a state entry of the given size. It goes to the journal, and to the store with a hash
/// and a checksum, which add 41 bytes.
const fn entry(bytes: u64) -> u64 {
    2 * bytes + 41
}

/// Returns the bytes written for an account with this many keys, and for its entry in the transaction index.
const fn account(keys: usize) -> u64 {
    entry(PLAIN_ACCOUNT + ACCOUNT_KEY * keys as u64) + HISTORY
}

/// Estimates how many bytes a transaction makes a node write beyond its allowance of [`WRITTEN_PER_BYTE`]
/// times its own size.
///
/// The result is 0 for nearly all transactions. It is an upper bound, except that it omits the data entries of
/// closed owners. To save time, counting stops once the result exceeds `enough`.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn excess<R: StateReader>(state: &R, transaction: &Transaction, enough: u64) -> Result<u64, StateError> {
    let free = WRITTEN_PER_BYTE * transaction.bytes().len() as u64;
    // Most transactions stay within their allowance in any state, so the state is not read for them.
    if written(&mut WorstCaseSizes { own: None }, transaction, free)? <= free {
        return Ok(0);
    }
    let mut held = ActualSizes { state, seen: BTreeSet::new() };
    Ok(written(&mut held, transaction, free.saturating_add(enough))?.saturating_sub(free))
}

/// Returns an upper bound on all bytes written for a transaction, including its own. Tests compare
/// it with the actual writes.
#[cfg(test)]
pub(super) fn written_at_most<R: StateReader>(state: &R, transaction: &Transaction) -> u64 {
    written(&mut ActualSizes { state, seen: BTreeSet::new() }, transaction, u64::MAX).unwrap()
}

/// An estimator of the bytes written to disk for existing state entries that a transaction changes but does
/// not contain.
trait EntrySizes {
    /// Returns the bytes written when an account changes.
    fn account(&mut self, id: AccountId) -> Result<u64, StateError>;

    /// Returns the bytes written when an account's quota is charged, which also changes its organisation.
    fn payer(&mut self, id: AccountId) -> Result<u64, StateError>;

    /// Returns the bytes written for a data entry or for the account that pays for its storage, as `what`
    /// selects. An entry that the acting account does not own is not counted, although the step can overwrite
    /// or delete it if its owner is closed.
    fn data(&mut self, actor: AccountId, key: StateKey, what: ChangedEntry) -> Result<u64, StateError>;
}

/// The state entry whose disk writes are to be counted when a data entry changes.
#[derive(Clone, Copy)]
enum ChangedEntry {
    /// The data entry itself.
    Itself,
    /// The account that paid for the entry, and whose quota is refunded.
    Payer,
}

/// An estimator of disk writes that assumes the maximum size for every entry, and so does not read the state.
struct WorstCaseSizes {
    /// The first account that was counted. It is the sender, which most steps change again, so it
    /// is counted only once.
    own: Option<AccountId>,
}

impl EntrySizes for WorstCaseSizes {
    fn account(&mut self, id: AccountId) -> Result<u64, StateError> {
        if self.own == Some(id) {
            return Ok(0);
        }
        self.own.get_or_insert(id);
        Ok(account(ACCOUNT_KEYS_MAX))
    }

    fn payer(&mut self, id: AccountId) -> Result<u64, StateError> {
        let bytes = self.account(id)?;
        Ok(if bytes == 0 { 0 } else { bytes + ORGANISATION })
    }

    fn data(&mut self, _: AccountId, _: StateKey, what: ChangedEntry) -> Result<u64, StateError> {
        Ok(match what {
            ChangedEntry::Itself => entry(DATA + (DATA_KEY_BYTES_MAX + DATA_VALUE_BYTES_MAX) as u64),
            ChangedEntry::Payer => account(ACCOUNT_KEYS_MAX) + ORGANISATION,
        })
    }
}

/// An estimator of disk writes that reads the actual sizes from the state, and counts each entry once.
struct ActualSizes<'a, R> {
    state: &'a R,
    seen: BTreeSet<StateKey>,
}

impl<R: StateReader> EntrySizes for ActualSizes<'_, R> {
    fn account(&mut self, id: AccountId) -> Result<u64, StateError> {
        if !self.seen.insert(StateKey::Account(id)) {
            return Ok(0);
        }
        Ok(account(self.state.account_entry(id)?.map_or(0, |found| found.keys.len())))
    }

    fn payer(&mut self, id: AccountId) -> Result<u64, StateError> {
        let organisation = self.state.account_entry(id)?.and_then(|found| found.organisation);
        let first = organisation.is_some_and(|id| self.seen.insert(StateKey::Organisation(id)));
        Ok(self.account(id)? + if first { ORGANISATION } else { 0 })
    }

    fn data(&mut self, actor: AccountId, key: StateKey, what: ChangedEntry) -> Result<u64, StateError> {
        let (payer, rewritten) = match self.state.get(&key)? {
            Some(StateValue::Data(found)) if found.owner == actor => (found.payer, found.value.len()),
            Some(StateValue::DataHead(found)) if found.owner == actor => (found.payer, 0),
            _ => return Ok(0),
        };
        let StateKey::Data(_, name) = &key else { return Ok(0) };
        match what {
            ChangedEntry::Itself => {
                Ok(entry(DATA + (name.len() + rewritten) as u64) + entry(DATA + name.len() as u64))
            }
            ChangedEntry::Payer => self.payer(payer),
        }
    }
}

/// Returns the bytes that a transaction makes a node write, including its own. Counting stops once
/// the sum exceeds `enough`.
fn written<E: EntrySizes>(
    entries: &mut E,
    transaction: &Transaction,
    enough: u64,
) -> Result<u64, StateError> {
    let body = transaction.body();
    let mut written = transaction.bytes().len() as u64 + TRANSACTION + entries.payer(body.account)?;
    if let Some(sponsor) = body.sponsor {
        written += entries.payer(sponsor)?;
    }
    for step in body.instructions.iter() {
        if written > enough {
            break;
        }
        written += EVENT + by_step(entries, body.actor(step), &step.instruction)?;
    }
    Ok(written)
}

/// Returns the bytes written to disk for the state entries that one instruction changes, including both new
/// and existing data.
#[allow(clippy::too_many_lines, reason = "one short arm for each instruction")]
fn by_step<E: EntrySizes>(
    entries: &mut E,
    actor: AccountId,
    instruction: &Instruction,
) -> Result<u64, StateError> {
    let data = |namespace: &AccountId, key: &_| StateKey::Data(*namespace, Clone::clone(key));
    Ok(match instruction {
        Instruction::RegisterOrganisation { name, .. } => {
            entry(ORGANISATION_WITHOUT_NAME + name.len() as u64)
        }
        Instruction::SetOrganisationStatus { .. } => ORGANISATION,
        Instruction::RegisterAccount { .. } => account(0) + entries.payer(actor)?,
        Instruction::SetAccountKeys { keys, .. } => account(keys.len()) + ORGANISATION,
        Instruction::SetAccountRoles { account, .. } | Instruction::SetAccountStatus { account, .. } => {
            entries.account(*account)? + MEMBERSHIP_FLAGS
        }
        Instruction::SetAccountOrganisation { account, .. } => {
            entries.account(*account)? + ORGANISATION + MEMBERSHIP_FLAGS
        }
        // The round numbers are upper bounds on the entries that a governance proposal writes.
        Instruction::SetParameters { .. } => entry(200),
        Instruction::ChangeSeat { .. } => VALIDATOR_SET_CHANGE,
        Instruction::NameAdmin { account, .. } => entries.account(*account)? + entry(300),
        Instruction::Transfer { to, asset, .. } => {
            let holdings = if *asset == AssetId::NATIVE { 0 } else { 2 * HOLDING };
            holdings + entries.payer(actor)? + entries.account(*to)?
        }
        Instruction::CreateAsset { .. } => ASSET + HOLDING + entries.payer(actor)?,
        // An asset with issuer's controls also links the receiver's Ethereum address, and lowers the minter's limit in
        // a slot. `Transfer` needs no `LINK`, because its two `HOLDING`s overestimate by more.
        Instruction::Mint { to, .. } => {
            ASSET + HOLDING + LINK + SLOT + entries.payer(actor)? + entries.account(*to)?
        }
        Instruction::Burn { .. } => ASSET + HOLDING + entries.payer(actor)?,
        Instruction::FreezeHolder { holder, .. } => {
            HOLDING + entries.payer(actor)? + entries.account(*holder)?
        }
        Instruction::PutData { namespace, key, value } => {
            let new = entry(DATA + (key.len() + value.len()) as u64) + key.len() as u64 + HISTORY;
            new + entries.payer(actor)? + entries.data(actor, data(namespace, key), ChangedEntry::Payer)?
        }
        Instruction::DeleteData { namespace, key } => {
            let removal_bytes = 3 * (DATA + key.len() as u64) + HISTORY;
            removal_bytes
                + entries.payer(actor)?
                + entries.data(actor, data(namespace, key), ChangedEntry::Payer)?
        }
        Instruction::TransferData { namespace, key, .. } => {
            let history_bytes = key.len() as u64 + 3 * HISTORY;
            history_bytes + entries.data(actor, data(namespace, key), ChangedEntry::Itself)?
        }
        Instruction::AnchorDocument { metadata, .. } => {
            entry(DOCUMENT + metadata.len() as u64) + entries.payer(actor)?
        }
        Instruction::RequireBalance { .. }
        | Instruction::RequireData { .. }
        | Instruction::RequireHeightBelow { .. }
        | Instruction::RequireTimeBefore { .. }
        | Instruction::RequireTimeFrom { .. }
        | Instruction::RequirePrivate { .. } => 0,
        Instruction::SetContracts { .. } => entry(5_000),
        Instruction::SetVaults { .. } => entry(33 + encode(instruction).len() as u64),
        Instruction::SetCollection { .. } => {
            let previous_payer = account(ACCOUNT_KEYS_MAX) + ORGANISATION;
            entry(33 + encode(instruction).len() as u64) + HEAD + previous_payer + entries.payer(actor)?
        }
        Instruction::PutPrivate { .. } => 2 * RECORD + HEAD + entries.payer(actor)?,
        Instruction::ErasePrivate { .. } => RECORD,
        Instruction::LinkAddress { .. } => LINK + entries.payer(actor)?,
        Instruction::Ethereum { gas, .. } | Instruction::CallContract { gas, .. } => {
            // The base gas pays for the recipient's account.
            gas.saturating_sub(BASE_GAS) / GAS_PER_BYTE + account(0) + LINK + entries.payer(actor)?
        }
    })
}
