//! Turns the changes of a relay (the process that serves a shared folder as local files) into transactions with
//! consecutive nonces, and determines the outcome of each.

use super::{Chain, Node};
use crate::error::{FileError, Result};
use crate::store::{Change, Step};
use parking_lot::Mutex;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::folder::{Key, digest};
use quorate_sdk::delivery::Nonces;
use quorate_types::codec::{DecodeError, List};
use quorate_types::crypto::SecretKey;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, Height, Nonce, TimestampMs, Transaction, TransactionBody};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The maximum number of transactions in flight, each of up to 60 kB. They delay other clients' transactions, so the
/// smaller `WINDOW_SHARED` applies for the time `SHARED_FOR` after another client was seen.
const WINDOW_ALONE: usize = 48;
const WINDOW_SHARED: usize = 3;
const SHARED_FOR: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(super) struct Sender {
    /// Only the holder of this lock may send transactions.
    state: Mutex<SenderState>,
    /// When another client's transaction was last seen in a block.
    others_seen: Mutex<Option<Instant>>,
}

#[derive(Debug, Default)]
struct SenderState {
    /// The sending account and its nonces, if its last transaction was committed.
    next: Option<(AccountId, Arc<Nonces>)>,
    /// The latest folder changes whose outcome is unknown, with their transactions.
    unsettled: Option<(Vec<Change>, Vec<Transaction>)>,
}

/// The proven result of a transaction that is in a block.
#[derive(Clone)]
struct Executed {
    height: Height,
    time: TimestampMs,
    error: Option<ExecutionError>,
}

impl Sender {
    pub(super) fn window(&self) -> usize {
        let is_shared = self.others_seen.lock().is_some_and(|at| at.elapsed() < SHARED_FOR);
        if is_shared { WINDOW_SHARED } else { WINDOW_ALONE }
    }
}

pub(super) fn unsendable(error: DecodeError) -> FileError {
    FileError::Node(format!("the change to the folder exceeds the limits of a transaction: {error}"))
}

impl Chain {
    /// Sends the folder's changes together and returns the outcome of each, or one error for all of them.
    pub(super) fn send(&self, changes: &[Change]) -> Result<Vec<Result<()>>> {
        let deadline = Instant::now() + self.nodes.patience;
        let mut state = self.sender.state.lock();
        // `floor` is the highest height for which a proof was received, so new transactions are committed above it.
        let before = self.cache.lock().floor;
        while Instant::now() < deadline && !changes.is_empty() {
            let known = state.next.take();
            let mut reserved = Vec::new();
            let (transactions, sender) = match state.unsettled.take_if(|(sent, _)| sent == changes) {
                Some((_, transactions)) => (transactions, None),
                None => {
                    let keys = self.signing_keys()?;
                    let (account, nonces) = self.sending_account(known, &keys)?;
                    reserved.extend(changes.iter().map(|_| nonces.reserve()));
                    let signed = reserved.iter().zip(changes);
                    let signed = signed.map(|(one, change)| self.sign(account, one.nonce, change, &keys));
                    (signed.collect::<Result<_, _>>().map_err(unsendable)?, Some((account, nonces)))
                }
            };
            transactions.iter().for_each(|one| self.cache.lock().sending(one.id()));
            let executed = match self.settle(changes, &transactions, deadline, sender.is_none()) {
                Ok(executed) => executed,
                Err(error) => {
                    self.cache.lock().forget_own_changes(&changes.concat());
                    if matches!(error, FileError::Unknown(_)) {
                        state.unsettled = Some((changes.to_vec(), transactions));
                    }
                    return Err(error);
                }
            };
            if executed.iter().all(Option::is_none) {
                std::thread::sleep(Duration::from_micros(rand::random_range(0..10_000)));
                continue;
            }
            if let (Some(Some(_)), Some(last)) = (executed.last(), reserved.pop()) {
                last.committed(Some(Duration::ZERO));
                state.next = sender;
            }
            let outcomes = changes.iter().zip(&transactions).zip(executed);
            let outcomes =
                outcomes.map(|((change, sent), executed)| self.record(change, sent, executed)).collect();
            if changes.len() >= WINDOW_SHARED {
                self.detect_other_writers(before, changes.len());
            }
            return Ok(outcomes);
        }
        Err(FileError::Waiting)
    }

    /// Returns the result of each transaction, or `None` if another transaction took its nonce. It submits them all,
    /// waits for the last, and then works backwards. `may_exist` says whether they were submitted before.
    fn settle(
        &self,
        changes: &[Change],
        transactions: &[Transaction],
        deadline: Instant,
        may_exist: bool,
    ) -> Result<Vec<Option<Executed>>> {
        let mut all = Vec::<Option<Executed>>::new();
        let mut required = BTreeSet::new();
        let mut later_success = None;
        for (place, change) in changes.iter().enumerate().rev() {
            // Each transaction of an upload increments a counter in the upload's tracking entry (`Key::Loose`), and the
            // next one requires that value. So the success of a later one proves that of this one, which needs no proof
            // of its own.
            let is_implied = !is_marked(change)
                && change.iter().any(|step| {
                    matches!(step, Step::Put(slot @ Key::Loose(_), value) if required.contains(&(*slot, digest(value))))
                });
            let executed = if is_implied {
                later_success.clone()
            } else {
                let found = if all.is_empty() {
                    self.nodes.deliver(transactions, deadline, may_exist)?
                } else {
                    self.nodes.find(&transactions[place], deadline)?
                };
                found.map(|found| Executed {
                    height: found.committed.height,
                    time: found.timestamp_ms,
                    error: found.committed.receipt.error,
                })
            };
            if executed.as_ref().is_some_and(|executed| executed.error.is_none()) {
                later_success.clone_from(&executed);
                required.extend(change.iter().filter_map(|step| match step {
                    Step::Require(slot @ Key::Loose(_), Some(value)) => Some((*slot, *value)),
                    _ => None,
                }));
            }
            all.push(executed);
        }
        all.reverse();
        Ok(all)
    }

    /// Updates the cache with the result of a change, and returns its outcome.
    fn record(&self, change: &Change, sent: &Transaction, executed: Option<Executed>) -> Result<()> {
        let Executed { height, time, error } = executed.ok_or(FileError::Stale)?;
        let mut cache = self.cache.lock();
        cache.committed(height, time, change, error.is_none());
        if error.is_none() && is_marked(change) {
            cache.last_own = Some(sent.id());
        }
        error.map_or(Ok(()), |error| Err(failure(error)))
    }

    /// Records that other clients are active if the blocks above a height have more than this file relay's
    /// `own` transactions. The node's response is not verified.
    fn detect_other_writers(&self, above: Height, own: usize) {
        let blocks = self.nodes.once(|node| node.client.outcomes(above.next(), Duration::ZERO));
        if blocks.iter().flatten().map(|block| block.transactions.len()).sum::<usize>() > own {
            *self.sender.others_seen.lock() = Some(Instant::now());
        }
    }

    fn signing_keys(&self) -> Result<Vec<&SecretKey>> {
        let signers = self.limits.lock().signers.clone()?;
        Ok(self.keys.iter().filter(|key| signers.contains(&key.public())).collect())
    }

    /// Returns the `known` sending account if `keys` can still sign for it, or else asks a node.
    fn sending_account(
        &self,
        known: Option<(AccountId, Arc<Nonces>)>,
        keys: &[&SecretKey],
    ) -> Result<(AccountId, Arc<Nonces>)> {
        let is_own =
            |account| account == self.folder || keys.iter().any(|key| account == key.public().into());
        if let Some(known) = known.filter(|(account, _)| is_own(*account)) {
            return Ok(known);
        }
        let (account, nonce) = self.nodes.ask(|node| self.account_to_send(node, keys))?;
        // Pending transactions of others do not count, because the relay could not fill the gap if one were dropped.
        Ok((account, Nonces::starting_at(nonce)))
    }

    /// Chooses the sending account and returns its next nonce. It prefers a writer's own account, because all
    /// writers would compete for the nonces of the folder's account.
    fn account_to_send(&self, node: &Node, keys: &[&SecretKey]) -> Result<(AccountId, Nonce), ClientError> {
        for key in keys {
            match node.client.account(key.public().into()) {
                Ok(own)
                    if own.keys.is_empty() && own.status == AccountStatus::Active && own.roles.transact() =>
                {
                    return Ok((own.address, own.nonce));
                }
                Err(error) if error.reason() != Some("not_found") => return Err(error),
                _ => {}
            }
        }
        Ok((self.folder, node.client.account(self.folder)?.nonce))
    }

    fn sign(
        &self,
        account: AccountId,
        nonce: Nonce,
        change: &Change,
        keys: &[&SecretKey],
    ) -> Result<Transaction, DecodeError> {
        let actor = Some(self.folder).filter(|folder| *folder != account);
        let step =
            |step| Ok(quorate_types::Step { actor, instruction: Step::instruction(step, self.folder)? });
        let instructions = List::new(change.iter().map(step).collect::<Result<_, DecodeError>>()?)?;
        let chain = self.nodes.chain();
        let body = TransactionBody {
            chain: chain.into(),
            account,
            nonce,
            valid_until: Height::ZERO,
            sponsor: None,
            instructions,
        };
        Transaction::sign(body, chain, keys)
    }
}

/// Checks whether a change rewrites the folder's marker entry, which causes the event that other file relays
/// watch for.
fn is_marked(change: &Change) -> bool {
    change.iter().any(|step| matches!(step, Step::Put(Key::Mark, _)))
}

fn failure(error: ExecutionError) -> FileError {
    match error {
        ExecutionError::ConditionData | ExecutionError::UnknownData => FileError::Stale,
        ExecutionError::StateQuota => FileError::Quota,
        ExecutionError::NotDataOwner | ExecutionError::Unauthorised | ExecutionError::NotPermitted => {
            FileError::NotWriter
        }
        error => FileError::Node(format!("the transaction that changes the folder failed: {error}")),
    }
}
