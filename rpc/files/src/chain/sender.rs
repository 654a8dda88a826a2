//! Changes as transactions. The same bytes are sent again and again until a proof says what became of them, or their nonce
//! has gone to another; every change has its conditions, so none takes effect twice whatever a node denies.

use super::nodes::{Nodes, PAUSE};
use super::{Chain, Node};
use crate::error::{FileError, Result};
use crate::lock;
use crate::store::{Change, Step};
use crate::threads::apart;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::block::{TransactionAnswer, Tx};
use quorate_types::codec::{DecodeError, List, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::proof::ProofError;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, Height, Nonce, Transaction, TransactionBody};
use std::sync::{Mutex, mpsc};
use std::time::{Duration, Instant};

/// Transactions of 29 KB that are sent before their block is waited for: other clients may find them before their own. So
/// there are few for a while after any other client was seen.
const WINDOW_ALONE: usize = 24;
const WINDOW_SHARED: usize = 3;
const GIVE_WAY_FOR: Duration = Duration::from_secs(1);
/// After so long the log says that a write waits.
const TELL_AFTER: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Sender {
    /// Whose transactions these are, and its next nonce, as far as that is known. Who holds it may send.
    next: Mutex<Option<(AccountId, Nonce)>>,
    others_seen: Mutex<Option<Instant>>,
}

/// What became of a transaction.
pub(super) enum Fate {
    /// By a proof.
    Committed(Box<TransactionAnswer>),
    /// It will be in no block: its nonce is another's.
    Overtaken,
    /// No node has taken it.
    Refused(FileError),
}

pub(super) fn unsendable(error: DecodeError) -> FileError {
    FileError::Node(format!("the change to the folder exceeds the limits of a transaction: {error}"))
}

impl Chain {
    pub(super) fn send_all(&self, changes: &mut dyn Iterator<Item = Change>) -> Result<()> {
        loop {
            let is_shared = lock(&self.sender.others_seen).is_some_and(|at| at.elapsed() < GIVE_WAY_FOR);
            let window: Vec<_> = changes.take(if is_shared { WINDOW_SHARED } else { WINDOW_ALONE }).collect();
            let Some(last) = window.last() else { return Ok(()) };
            let before = lock(&self.cache).floor();
            self.send(&window, last)?;
            if window.len() >= WINDOW_SHARED {
                self.look_for_others(before, window.len());
            }
        }
    }

    /// Notes whether the blocks above a height have more than the own transactions, by a node's word.
    fn look_for_others(&self, above: Height, own: usize) {
        let blocks = self.nodes.once(|node| node.client.outcomes(above.next(), Duration::ZERO));
        if blocks.iter().flatten().map(|block| block.transactions.len()).sum::<usize>() > own {
            *lock(&self.sender.others_seen) = Some(Instant::now());
        }
    }

    fn send(&self, window: &[Change], last: &Change) -> Result<()> {
        let deadline = Instant::now() + self.nodes.patience;
        let mut next = lock(&self.sender.next);
        while Instant::now() < deadline {
            let signers = lock(&self.standing).signers.clone()?;
            let keys: Vec<_> = self.keys.iter().filter(|key| signers.contains(&key.public())).collect();
            let known = next.take().filter(|(account, _)| {
                *account == self.folder || signers.iter().any(|key| key.0 == account.0)
            });
            let (account, nonce) =
                known.map_or_else(|| self.nodes.ask(|node| self.account_to_send(node, &keys)), Ok)?;
            let signed = (nonce.0..)
                .zip(window)
                .map(|(nonce, change)| self.sign(account, Nonce(nonce), change, &keys));
            let transactions = signed.collect::<Result<Vec<_>, _>>().map_err(unsendable)?;
            transactions.last().inspect(|last| lock(&self.cache).sending(last.id()));
            match self.nodes.deliver(&transactions, deadline) {
                Ok(Fate::Committed(found)) => {
                    *next = Some((account, found.transaction.nonce.next()));
                    let TransactionAnswer { committed, timestamp_ms, .. } = *found;
                    let error = committed.receipt.error;
                    lock(&self.cache).committed(committed.height, timestamp_ms, last, error.is_none());
                    return error.map_or(Ok(()), |error| {
                        Err(failure(self.first_error(&transactions).unwrap_or(error)))
                    });
                }
                // Some of the others may be committed.
                Ok(Fate::Overtaken) if window.len() > 1 => return Err(FileError::Stale),
                Ok(Fate::Overtaken) => {
                    std::thread::sleep(Duration::from_micros(rand::random_range(0..10_000)))
                }
                Ok(Fate::Refused(error)) | Err(error) => {
                    lock(&self.cache).disown(last);
                    return Err(error);
                }
            }
        }
        Err(FileError::Waiting)
    }

    /// A writer's own account has its nonces to itself; all share the folder's.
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

    /// The last has failed because one before it has; why, by a node's word.
    fn first_error(&self, transactions: &[Transaction]) -> Option<ExecutionError> {
        let (_, before) = transactions.split_last()?;
        let error_of = |one: &Transaction| {
            self.nodes.once(|node| node.client.tx(one.id())).ok()?.committed.receipt.error
        };
        before.iter().find_map(error_of)
    }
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

/// What a refusal says for good. Once another node may have the transaction, only that the chain has passed its nonce does.
fn verdict(error: &ClientError, may_be_out: bool) -> Option<Fate> {
    let ClientError::Rpc(said) = error else { return None };
    let is_passed =
        said.reason() == "wrong_nonce" && said.data["expected"].as_u64() > said.data["found"].as_u64();
    if is_passed || error.known() == Some("never") {
        return Some(Fate::Overtaken);
    }
    match said.reason() {
        _ if may_be_out => None,
        "nonce_taken" | "wrong_nonce" => Some(Fate::Overtaken),
        "unauthorised" | "no_role" | "unknown_account" => Some(Fate::Refused(FileError::NotWriter)),
        "account_frozen" => Some(Fate::Refused(FileError::Frozen)),
        _ => None,
    }
}

impl Nodes {
    /// Hands over transactions of consecutive nonces, and waits for the last.
    pub(super) fn deliver(&self, transactions: &[Transaction], deadline: Instant) -> Result<Fate> {
        let Some((last, before)) = transactions.split_last() else { return Ok(Fate::Overtaken) };
        let _waiting = tell_later(last);
        let mut may_be_out = false;
        loop {
            let mut may_pass = false;
            let round = self.round(|node| {
                let error = match self.hand_over(node, before, last, &mut may_be_out) {
                    Ok(found) => return Ok(Fate::Committed(found)),
                    Err(error) => error,
                };
                may_be_out |= error.may_be_done();
                may_pass |= error.reason() == Some("quota_spent");
                verdict(&error, may_be_out).ok_or(error)
            });
            match round {
                Ok(fate) => return Ok(fate),
                Err(failures)
                    if Instant::now() < deadline && (may_be_out || may_pass || failures.may_pass()) =>
                {
                    std::thread::sleep(PAUSE);
                }
                Err(_) if may_be_out => return Err(FileError::Unknown(last.id())),
                Err(failures) => return Ok(Fate::Refused(failures.into())),
            }
        }
    }

    fn hand_over(
        &self,
        node: &Node,
        before: &[Transaction],
        last: &Transaction,
        may_be_out: &mut bool,
    ) -> Result<Box<TransactionAnswer>, ClientError> {
        if !before.is_empty() {
            // Whoever has these nonces, the last one follows them; its conditions tell whether they were ours.
            let is_filled = |reason: &str| {
                ["duplicate", "already_committed", "nonce_taken", "wrong_nonce"].contains(&reason)
            };
            let refused = node.for_commits.broadcast_many(&encode(before))?.refused;
            refused
                .into_iter()
                .find(|one| !is_filled(one.error.reason()))
                .map_or(Ok(()), |one| Err(one.error))?;
        }
        let id = node.for_commits.broadcast_tx_commit(last)?.id;
        *may_be_out = true;
        let found = self.verifying(node, |client| client.block(Tx { id, prove: true }))?.value;
        let (theirs, own) = (&found.transaction, last.body());
        if (theirs.account, theirs.nonce) != (own.account, own.nonce)
            || theirs.instructions != *own.instructions
        {
            return Err(ProofError::Other("a different transaction from the one submitted".to_owned()).into());
        }
        Ok(Box::new(found))
    }
}

/// Says that it waits, unless what is given is dropped before.
fn tell_later(transaction: &Transaction) -> mpsc::Sender<()> {
    let ((done, waits), id) = (mpsc::channel::<()>(), transaction.id());
    apart(move || {
        if waits.recv_timeout(TELL_AFTER) == Err(mpsc::RecvTimeoutError::Timeout) {
            tracing::warn!(
                transaction = %id,
                "a write is still waiting to be committed. Run `quorate why` to check that the chain is \
                 committing blocks"
            );
        }
    });
    done
}
