//! Executes the instructions for accounts' key-value data entries, and for recording (anchoring) document
//! hashes.
//!
//! Numbers such as S4 are rules in `docs/internals/services.md`.

use super::permission::{
    Action, PermissionQuery, Relationship, acting, membership_flags_for, open_account, permitted,
};
use super::wallets::is_system;
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::codec::Bytes;
use quorate_types::contracts::SERVICE;
use quorate_types::ids::{AccountId, Digest};
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::service::invocation::Writes;
use quorate_types::state::{AccountStatus, DataEntry, DataHead, Document, StateKey, StateReader, StateValue};

type Key = Bytes<DATA_KEY_BYTES_MAX>;
type Value = Bytes<DATA_VALUE_BYTES_MAX>;

/// Maximum size in bytes of a data value that is stored together with its metadata. From protocol
/// version 2, longer values get a separate entry. Shorter ones stay readable for releases that know
/// only version 1.
pub(super) const INLINE_BYTES_MAX: usize = 1_024;

/// A data entry as it is stored under its key: either complete, or without its separately stored value.
enum StoredEntry {
    Whole(DataEntry),
    Head(DataHead),
}

impl StoredEntry {
    fn owner(&self) -> AccountId {
        match self {
            Self::Whole(entry) => entry.owner,
            Self::Head(head) => head.owner,
        }
    }

    fn payer(&self) -> AccountId {
        match self {
            Self::Whole(entry) => entry.payer,
            Self::Head(head) => head.payer,
        }
    }
}

fn entry(draft: &Draft<'_>, namespace: AccountId, key: &Key) -> Outcome<Option<StoredEntry>> {
    match draft.get(&StateKey::Data(namespace, key.clone()))? {
        Some(StateValue::Data(entry)) => Ok(Some(StoredEntry::Whole(entry))),
        Some(StateValue::DataHead(head)) => Ok(Some(StoredEntry::Head(head))),
        _ => Ok(None),
    }
}

/// Fails unless the actor may perform this operation on a data entry with the given owner.
fn may(draft: &Draft<'_>, act: Action, actor: AccountId, namespace: AccountId, owner: AccountId) -> Outcome {
    // Only the chain's service (an application that is compiled into the node) changes its own entries (S4).
    ensure(!is_system(draft.rules, namespace), ExecutionError::NotDataOwner)?;
    if actor == owner {
        return Ok(());
    }
    let reclaimable = draft.rules.reclaim_data_of_closed_accounts;
    let closed = match draft.account_entry(owner)? {
        Some(account) if reclaimable && account.status == AccountStatus::Closed => account,
        _ => return Err(ExecutionError::NotDataOwner.into()),
    };
    let actor_entry = acting(draft, actor)?;
    let case = PermissionQuery {
        actor: &actor_entry,
        itself: false,
        account: &closed,
        membership_flags: membership_flags_for(draft, act, owner, &closed)?,
    };
    let is = |who| match who {
        Relationship::NamespaceOfClosed => actor == namespace,
        Relationship::AdminOfClosed => {
            case.is(Relationship::OrganisationAdmin) || case.is(Relationship::ChainAdmin)
        }
        _ => false,
    };
    ensure(permitted(act, is), ExecutionError::NotDataOwner)
}

pub(super) fn put(
    draft: &mut Draft<'_>,
    actor: AccountId,
    namespace: AccountId,
    key: &Key,
    value: &Value,
) -> Outcome {
    let before = entry(draft, namespace, key)?;
    may(draft, Action::PutData, actor, namespace, before.as_ref().map_or(namespace, StoredEntry::owner))?;
    let entry = DataEntry { owner: actor, payer: actor, value: value.clone(), height: draft.height };
    store(draft, namespace, key, before, Some(entry))?;
    draft.emit(Event::DataPut { namespace, key: key.clone() });
    Ok(())
}

/// Stores the writes of a call to the chain's service, at the expense of its caller's storage quota. Deletions come
/// first, so that their refunds count (S4).
pub(super) fn put_for_service(draft: &mut Draft<'_>, payer: AccountId, writes: Writes) -> Outcome {
    let owner = SERVICE.account();
    let (deletions, values): (Vec<_>, Vec<_>) = writes.into_iter().partition(|(_, value)| value.is_none());
    for (key, value) in deletions.into_iter().chain(values) {
        let before = entry(draft, owner, &key)?;
        if before.is_some() || value.is_some() {
            let entry = value.map(|value| DataEntry { owner, payer, value, height: draft.height });
            store(draft, owner, &key, before, entry)?;
        }
    }
    Ok(())
}

/// Replaces or deletes a data entry. The new entry's payer is charged, and the old entry's payer is refunded.
fn store(
    draft: &mut Draft<'_>,
    namespace: AccountId,
    key: &Key,
    before: Option<StoredEntry>,
    entry: Option<DataEntry>,
) -> Outcome {
    let place = StateKey::Data(namespace, key.clone());
    let value_key = StateKey::DataValue(namespace, key.clone());
    let paid = before.as_ref().map(StoredEntry::payer);
    let payer = entry.as_ref().map(|entry| entry.payer).or(paid).unwrap_or(namespace);
    let mut value = None;
    let was_separate = matches!(before, Some(StoredEntry::Head(_)));
    let entry = entry.map(|entry| {
        if !draft.rules.store_long_values_separately || entry.value.len() <= INLINE_BYTES_MAX {
            return StateValue::Data(entry);
        }
        let DataEntry { owner, payer, value: bytes, height } = entry;
        let digest = Digest(*blake3::hash(&bytes).as_bytes());
        let length = bytes.len() as u32;
        value = Some(StateValue::DataValue(bytes));
        StateValue::DataHead(DataHead { owner, payer, height, digest, length })
    });
    draft.put_paid(place, entry, payer, paid)?;
    if was_separate || value.is_some() {
        draft.put_paid(value_key, value, payer, paid.filter(|_| was_separate))?;
    }
    Ok(())
}

pub(super) fn delete(draft: &mut Draft<'_>, actor: AccountId, namespace: AccountId, key: &Key) -> Outcome {
    let found = entry(draft, namespace, key)?.ok_or(ExecutionError::UnknownData)?;
    may(draft, Action::DeleteData, actor, namespace, found.owner())?;
    store(draft, namespace, key, Some(found), None)?;
    draft.emit(Event::DataDeleted { namespace, key: key.clone() });
    Ok(())
}

pub(super) fn transfer(
    draft: &mut Draft<'_>,
    actor: AccountId,
    namespace: AccountId,
    key: &Key,
    to: AccountId,
) -> Outcome {
    let found = entry(draft, namespace, key)?.ok_or(ExecutionError::UnknownData)?;
    may(draft, Action::TransferData, actor, namespace, found.owner())?;
    open_account(draft, to)?;
    // The payer stays the same until the new owner writes the entry, so that nobody can fill
    // another account's quota.
    let place = StateKey::Data(namespace, key.clone());
    match found {
        StoredEntry::Head(head) => {
            draft.put(place, Some(StateValue::DataHead(DataHead { owner: to, ..head })))?
        }
        StoredEntry::Whole(entry) => {
            let entry = DataEntry { owner: to, ..entry };
            if draft.rules.store_long_values_separately && entry.value.len() > INLINE_BYTES_MAX {
                // Version 1 wrote this entry. Storing its value separately makes later transfers cheaper.
                store(draft, namespace, key, Some(StoredEntry::Whole(entry.clone())), Some(entry))?;
            } else {
                draft.put(place, Some(StateValue::Data(entry)))?;
            }
        }
    }
    draft.emit(Event::DataTransferred { namespace, key: key.clone(), from: actor, to });
    Ok(())
}

pub(super) fn anchor(
    draft: &mut Draft<'_>,
    actor: AccountId,
    digest: Digest,
    size: u64,
    metadata: &Bytes<METADATA_BYTES_MAX>,
) -> Outcome {
    let place = StateKey::Document(actor, digest);
    ensure(draft.get(&place)?.is_none(), ExecutionError::DocumentExists)?;
    let document =
        Document { size, metadata: metadata.clone(), height: draft.height, timestamp_ms: draft.timestamp_ms };
    draft.put_paid(place, Some(StateValue::Document(document)), actor, None)?;
    draft.emit(Event::DocumentAnchored { account: actor, digest });
    Ok(())
}

pub(super) fn require(draft: &Draft<'_>, namespace: AccountId, key: &Key, digest: Option<Digest>) -> Outcome {
    let found = entry(draft, namespace, key)?.map(|found| match found {
        StoredEntry::Whole(entry) => Digest(*blake3::hash(&entry.value).as_bytes()),
        StoredEntry::Head(head) => head.digest,
    });
    ensure(found == digest, ExecutionError::ConditionData)
}
