//! How much a transaction makes every node write.
//!
//! Instructions are short and entries may be long: 70 bytes give away an entry of 16 KiB, which then goes into journal
//! and store once more. Such a transaction is as good as any other, and what it costs is a matter of the rules. But who
//! makes a block need not take many of them at once, and who votes need not prepare a fresh block that is full of them.
//! [`excess`] tells them which these are.
//!
//! Counted is what a transaction may change at most, by the state that its block starts from. What was sent in the same
//! block is paid for by its own bytes, and an entry is written once a block however often it changes.

#[cfg(feature = "v0_5")]
use crate::codec::encode;
#[cfg(feature = "v0_5")]
use crate::contracts::{BASE_GAS, GAS_PER_BYTE};
use crate::ids::{AccountId, AssetId};
use crate::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, Instruction};
use crate::state::{ACCOUNT_KEYS_MAX, StateError, StateKey, StateReader, StateValue};
use crate::transaction::Transaction;
use crate::validator::{NAME_BYTES_MAX, VALIDATORS_MAX};
use std::collections::BTreeSet;

/// The normal allowance of bytes that a node writes to its journal and state store for each byte of a
/// transaction.
pub const WRITTEN_PER_BYTE: u64 = 20;
/// Maximum total [`excess`] of the transactions in a block from an honest primary, in bytes. It fits two of
/// the most expensive transactions, so no transaction is excluded for ever.
pub const EXCESS_MAX: u64 = 4 * 1024 * 1024;

/// What a step adds to receipts, at most: making an asset has two events.
const EVENT: u64 = 146;
/// Receipt and index entry of a transaction beside its events, and its length in the block.
const TRANSACTION: u64 = 85;
/// An entry in the index of an account's transactions.
const HISTORY: u64 = 44;
/// An account without keys of its own: key and value.
const PLAIN_ACCOUNT: u64 = 33 + 95;
/// A key of an account, with its weight.
const ACCOUNT_KEY: u64 = 34;
/// An organisation: key and value without its name.
const NAMELESS: u64 = 33 + 30;
const ORGANISATION: u64 = entry(NAMELESS + 64);
const ASSET: u64 = entry(33 + 89);
/// What an account holds of an asset, who pays for that, and that it does.
const HOLDING: u64 = entry(65 + 18) + entry(65 + 34) + 72;
/// What an organisation may do with an account.
const STANDING: u64 = entry(33 + 3);
/// A document without its metadata.
const DOCUMENT: u64 = 65 + 29;
/// All seats of the validators, as many as can be, and what is noted of one.
const SEATS: u64 =
    entry(14 + VALIDATORS_MAX as u64 * (4 + NAME_BYTES_MAX as u64 + 129)) + entry(340) + entry(42);
/// The link of a reserved address.
#[cfg(feature = "v0_5")]
const LINK: u64 = entry(21 + 33);
/// A collection's head, and a private record's entry.
#[cfg(feature = "v0_5")]
const HEAD: u64 = entry(33 + 41);
#[cfg(feature = "v0_5")]
const RECORD: u64 = entry(65 + 122);
/// A data entry without name and value.
const DATA: u64 = 37 + 77;

/// Bytes by which an entry of so many is written: into the journal, and with a hash and a checksum into the store.
const fn entry(bytes: u64) -> u64 {
    2 * bytes + 41
}

const fn account(keys: usize) -> u64 {
    entry(PLAIN_ACCOUNT + ACCOUNT_KEY * keys as u64) + HISTORY
}

/// Estimates how many bytes a transaction makes a node write beyond its allowance of [`WRITTEN_PER_BYTE`]
/// times its own size.
///
/// The result is an upper bound, and is 0 for nearly all transactions. To save time, counting stops once the
/// result exceeds `enough`.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn excess<R: StateReader>(state: &R, transaction: &Transaction, enough: u64) -> Result<u64, StateError> {
    let free = WRITTEN_PER_BYTE * transaction.bytes().len() as u64;
    // Most write little whatever the state holds: it is not read for them.
    if written(&mut Largest { own: None }, transaction, free)? <= free {
        return Ok(0);
    }
    let mut held = Held { state, seen: BTreeSet::new() };
    Ok(written(&mut held, transaction, free.saturating_add(enough))?.saturating_sub(free))
}

/// The same without a bound, its own bytes included: what a test compares with what is written.
#[cfg(test)]
pub(super) fn written_at_most<R: StateReader>(state: &R, transaction: &Transaction) -> u64 {
    written(&mut Held { state, seen: BTreeSet::new() }, transaction, u64::MAX).unwrap()
}

/// What entries take that a transaction changes without bringing them along, in bytes that are written.
trait Entries {
    /// An account.
    fn account(&mut self, id: AccountId) -> Result<u64, StateError>;

    /// An account that pays, and its organisation.
    fn payer(&mut self, id: AccountId) -> Result<u64, StateError>;

    /// A data entry that is the actor's: it, or who paid for it. What is another's is left alone.
    fn data(&mut self, actor: AccountId, key: StateKey, what: Of) -> Result<u64, StateError>;
}

/// What of a data entry is written.
#[derive(Clone, Copy)]
enum Of {
    /// The entry.
    Itself,
    /// Who paid for it, and gets the bytes back.
    Payer,
}

/// As large as entries may be.
struct Largest {
    /// The first account that was asked for: the transaction's own, which most steps change again.
    own: Option<AccountId>,
}

impl Entries for Largest {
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

    fn data(&mut self, _: AccountId, _: StateKey, what: Of) -> Result<u64, StateError> {
        Ok(match what {
            Of::Itself => entry(DATA + (DATA_KEY_BYTES_MAX + DATA_VALUE_BYTES_MAX) as u64),
            Of::Payer => account(ACCOUNT_KEYS_MAX) + ORGANISATION,
        })
    }
}

/// As they are, each once.
struct Held<'a, R> {
    state: &'a R,
    seen: BTreeSet<StateKey>,
}

impl<R: StateReader> Entries for Held<'_, R> {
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

    fn data(&mut self, actor: AccountId, key: StateKey, what: Of) -> Result<u64, StateError> {
        let (payer, rewritten) = match self.state.get(&key)? {
            Some(StateValue::Data(found)) if found.owner == actor => (found.payer, found.value.len()),
            Some(StateValue::DataHead(found)) if found.owner == actor => (found.payer, 0),
            _ => return Ok(0),
        };
        let StateKey::Data(_, name) = &key else { return Ok(0) };
        match what {
            Of::Itself => Ok(entry(DATA + (name.len() + rewritten) as u64) + entry(DATA + name.len() as u64)),
            Of::Payer => self.payer(payer),
        }
    }
}

/// Bytes that a transaction makes a node write, its own included. Not counted further than where there are `enough`.
fn written<E: Entries>(entries: &mut E, transaction: &Transaction, enough: u64) -> Result<u64, StateError> {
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

/// The entries that a step changes: what it brings along, and what was there.
#[allow(clippy::too_many_lines, reason = "one short arm for each instruction")]
fn by_step<E: Entries>(
    entries: &mut E,
    actor: AccountId,
    instruction: &Instruction,
) -> Result<u64, StateError> {
    let data = |namespace: &AccountId, key: &_| StateKey::Data(*namespace, Clone::clone(key));
    Ok(match instruction {
        Instruction::RegisterOrganisation { name, .. } => entry(NAMELESS + name.len() as u64),
        Instruction::SetOrganisationStatus { .. } => ORGANISATION,
        Instruction::RegisterAccount { .. } => account(0) + entries.payer(actor)?,
        Instruction::SetAccountKeys { keys, .. } => account(keys.len()) + ORGANISATION,
        Instruction::SetAccountRoles { account, .. } | Instruction::SetAccountStatus { account, .. } => {
            entries.account(*account)? + STANDING
        }
        Instruction::SetAccountOrganisation { account, .. } => {
            entries.account(*account)? + ORGANISATION + STANDING
        }
        Instruction::SetParameters { .. } => entry(200),
        Instruction::ChangeSeat { .. } => SEATS,
        Instruction::NameAdmin { account, .. } => entries.account(*account)? + entry(300),
        Instruction::Transfer { to, asset, .. } => {
            let holdings = if *asset == AssetId::NATIVE { 0 } else { 2 * HOLDING };
            holdings + entries.payer(actor)? + entries.account(*to)?
        }
        Instruction::CreateAsset { .. } => ASSET + HOLDING + entries.payer(actor)?,
        Instruction::Mint { to, .. } => ASSET + HOLDING + entries.payer(actor)? + entries.account(*to)?,
        Instruction::Burn { .. } => ASSET + HOLDING + entries.payer(actor)?,
        Instruction::FreezeHolder { holder, .. } => {
            HOLDING + entries.payer(actor)? + entries.account(*holder)?
        }
        Instruction::PutData { namespace, key, value } => {
            let new = entry(DATA + (key.len() + value.len()) as u64) + key.len() as u64 + HISTORY;
            new + entries.payer(actor)? + entries.data(actor, data(namespace, key), Of::Payer)?
        }
        Instruction::DeleteData { namespace, key } => {
            let gone = 3 * (DATA + key.len() as u64) + HISTORY;
            gone + entries.payer(actor)? + entries.data(actor, data(namespace, key), Of::Payer)?
        }
        Instruction::TransferData { namespace, key, .. } => {
            let told = key.len() as u64 + 3 * HISTORY;
            told + entries.data(actor, data(namespace, key), Of::Itself)?
        }
        Instruction::AnchorDocument { metadata, .. } => {
            entry(DOCUMENT + metadata.len() as u64) + entries.payer(actor)?
        }
        Instruction::RequireBalance { .. }
        | Instruction::RequireData { .. }
        | Instruction::RequireHeightBelow { .. } => 0,
        #[cfg(feature = "v0_5")]
        Instruction::RequireTimeBefore { .. } | Instruction::RequireTimeFrom { .. } => 0,
        #[cfg(feature = "v0_5")]
        Instruction::SetContracts { .. } => entry(5_000),
        #[cfg(feature = "v0_5")]
        Instruction::RequirePrivate { .. } => 0,
        #[cfg(feature = "v0_5")]
        Instruction::SetVaults { .. } => entry(33 + encode(instruction).len() as u64),
        #[cfg(feature = "v0_5")]
        Instruction::SetCollection { .. } => {
            let previous_payer = account(ACCOUNT_KEYS_MAX) + ORGANISATION;
            entry(33 + encode(instruction).len() as u64) + HEAD + previous_payer + entries.payer(actor)?
        }
        #[cfg(feature = "v0_5")]
        Instruction::PutPrivate { .. } => 2 * RECORD + HEAD + entries.payer(actor)?,
        #[cfg(feature = "v0_5")]
        Instruction::ErasePrivate { .. } => RECORD,
        #[cfg(feature = "v0_5")]
        Instruction::LinkAddress { .. } => LINK + entries.payer(actor)?,
        #[cfg(feature = "v0_5")]
        Instruction::Ethereum { gas, .. } | Instruction::CallContract { gas, .. } => {
            // The base gas pays for the recipient's account.
            gas.saturating_sub(BASE_GAS) / GAS_PER_BYTE + account(0) + LINK + entries.payer(actor)?
        }
    })
}
