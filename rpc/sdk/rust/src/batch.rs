//! Sends many transactions of one account with few requests.
//!
//! A batch is submitted at once, and its receipts are read block by block. Any transaction whose receipt is not found that
//! way is then delivered by itself, with the same signed bytes, so the guarantees are those of [`Account::send`].

use crate::account::{Account, Plan, SendOptions};
use crate::client::Client;
use crate::delivery::{Delivery, Status, Wait, is_nonce_conflict, may_be_done, status};
use crate::error::{Error, ErrorKind};
use crate::host::Request;
use crate::receipt::Receipt;
use crate::sending::{Sent, origin_of};
use quorate_rpc_types::block::{BlockResults, CommittedView, TransactionAnswer};
use quorate_rpc_types::contract_calls::GasEstimate;
use quorate_rpc_types::state::{DATA_KEYS_MAX, DataMany};
use quorate_rpc_types::{At, RpcError};
use quorate_types::codec::{List, encode};
use quorate_types::{Height, Step, TimestampMs, Transaction, TransactionId};
use serde::Deserialize;
use std::collections::HashMap;
use std::time::Duration;

/// The number of transactions in one request, which is the node's limit.
pub(crate) const BATCH_TRANSACTIONS: usize = quorate_rpc_types::submit::MANY_MAX;
/// The maximum size of the transaction bodies in one request, in bytes. It is half of the node's default
/// limit of 1 MiB, which leaves room for a few signatures per transaction.
pub(crate) const BATCH_BYTES: usize = 512 * 1024;
/// How long the status request that follows a batch's submission waits for the batch's last transaction to commit.
const PATIENCE: Duration = Duration::from_secs(5);
/// How often the rest of a batch is submitted again after a node has failed.
const RESUBMISSIONS: usize = 3;
/// The number of remaining transactions from which a second submission is faster than finishing each by itself.
const WORTH_RESUBMITTING: usize = 16;

/// The result of each payment of a `send_many` call, or `None` while its outcome is undecided.
type Results = Vec<Option<Result<Receipt, Error>>>;

/// A node's response to one transaction of a batch. The variants are ordered by how possible it remains that the
/// transaction is committed, so the maximum combines two responses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Offered {
    Refused,
    /// The node has refused the transaction for its nonce, so only its status can decide.
    NonceRefused,
    MayBeAccepted,
}

impl Offered {
    fn after(error: &RpcError) -> Self {
        match error.reason() {
            "nonce_taken" | "wrong_nonce" => Self::NonceRefused,
            _ if may_be_done(error) || is_nonce_conflict(error) => Self::MayBeAccepted,
            _ => Self::Refused,
        }
    }
}

#[derive(Deserialize)]
struct BatchView {
    refused: Vec<Refused>,
}

#[derive(Deserialize)]
struct Refused {
    index: usize,
    error: RpcError,
}

impl Account {
    /// Sends many transactions, and returns the result of each in the same order. It is much faster than [`Self::send`].
    ///
    /// The transactions usually execute in the given order, but one comes later if it must be signed again,
    /// needs a gas estimate, has co-signers or is very large.
    ///
    /// # Errors
    /// Fails as a whole only before anything is sent, for example if a transaction has too many steps.
    pub async fn send_many(
        &self,
        transactions: Vec<(Vec<Step>, SendOptions)>,
    ) -> Result<Vec<Result<Receipt, Error>>, Error> {
        let mut plans = Vec::new();
        for (steps, options) in transactions {
            let plan = self.plan_without_payees(steps, options).await?;
            self.client.check_holds(&plan.body).await?;
            plans.push(plan);
        }
        self.client
            .check_payees(&Vec::from_iter(plans.iter().flat_map(|plan| plan.body.instructions.iter())))
            .await?;
        let mut results: Results = plans.iter().map(|_| None).collect();
        let mut stopped = None;
        for batch in batches(&plans, &self.recorded(&plans).await) {
            stopped = self.send_batch(&plans, &batch, &mut results).await.err();
            if stopped.is_some() {
                break;
            }
        }
        let mut all = Vec::new();
        for (plan, result) in plans.iter().zip(results) {
            let result = match (result, &stopped) {
                (Some(result), _) => result,
                (None, Some(cause)) => Err(not_sent(cause)),
                (None, None) => self.send_plan(plan).await,
            };
            stopped = stopped.or_else(|| result.as_ref().err().filter(|error| error.is_temporary()).cloned());
            all.push(result);
        }
        Ok(all)
    }

    /// Finds the payments whose idempotency keys are already recorded. This only avoids failed transactions, so it needs no
    /// proof and ignores errors.
    async fn recorded(&self, plans: &[Plan]) -> Vec<bool> {
        let key_of =
            |(index, plan): (usize, &Plan)| Some((index, plan.options.idempotency_key.as_ref()?.entry_key()));
        let keys: Vec<_> = plans.iter().enumerate().filter_map(key_of).collect();
        let mut recorded = vec![false; plans.len()];
        for chunk in keys.chunks(DATA_KEYS_MAX) {
            let Ok(list) = List::new(chunk.iter().map(|(_, key)| key.clone()).collect()) else { break };
            let Ok(found) = self.client.ask(&DataMany::new(self.address(), list)).await else { break };
            chunk
                .iter()
                .zip(found.value.entries)
                .for_each(|((index, _), entry)| recorded[*index] = entry.is_some());
        }
        recorded
    }

    /// Sends the prepared transactions (plans) at the given positions, and records their results. An error
    /// means that no further batch should be tried. A plan without a result has not been executed and never
    /// will be.
    async fn send_batch(&self, plans: &[Plan], batch: &[usize], results: &mut Results) -> Result<(), Error> {
        let client = &self.client;
        let before = self.pending_nonces().await?.height;
        let reserved: Vec<_> = batch.iter().map(|_| self.nonces.reserve()).collect();
        let bodies: Vec<_> =
            batch.iter().zip(&reserved).map(|(index, one)| plans[*index].with_nonce(one.nonce)).collect();
        let keys = self.public_keys(&[]);
        for body in &bodies {
            client.check_consent(body, &keys).await?;
        }
        let signed_at = TimestampMs(client.0.host.unix_ms());
        let transactions = self.sign(bodies, &[]).await?;
        let node = client.preferred_node();
        let mut offered = client.submit_batch(node, &transactions).await;
        let mut answers = HashMap::new();
        let mut resubmissions = 0;
        if !offered.contains(&Offered::Refused) {
            let _ = client.collect_receipts(node, before, &transactions, &mut answers).await;
            resubmissions = RESUBMISSIONS;
        }
        let mut stopped = None;
        for (position, (index, reserved)) in batch.iter().zip(reserved).enumerate() {
            let transaction = &transactions[position];
            let rest = &transactions[position + 1..];
            let is_idempotent = plans[*index].options.idempotency_key.is_some();
            results[*index] = match (answers.remove(&transaction.id()), &stopped) {
                (Some(answer), _) => {
                    reserved.committed(Some(client.0.host.elapsed()));
                    Some(client.conclude(transaction.body(), answer).await)
                }
                // Even a refused transaction has left this process, so it must not be reported as unsent.
                (None, Some(cause)) => {
                    Some(Err(Error::outcome_unknown(transaction, is_idempotent, Error::clone(cause))))
                }
                (None, None) => {
                    let delivery =
                        Delivery::new(origin_of(transaction.body()), Wait::InTurn, client.0.settings.timeout)
                            .may_exist(offered[position] != Offered::Refused)
                            .may_be_accepted(offered[position] == Offered::MayBeAccepted)
                            .signed_at(signed_at);
                    let sent = self.deliver(reserved, transaction, delivery).await;
                    // This delivery has worked, so a node is reachable. A restart may have emptied its mempool, so the rest
                    // of the batch is submitted again in one request.
                    if sent.is_ok() && resubmissions > 0 && rest.len() >= WORTH_RESUBMITTING {
                        resubmissions -= 1;
                        answers.extend(client.resubmit(before, rest, &mut offered[position + 1..]).await);
                    }
                    sent.transpose().map(|sent| sent.and_then(Sent::receipt))
                }
            };
            let error = results[*index].as_ref().and_then(|result| result.as_ref().err());
            stopped = stopped.or_else(|| error.filter(|error| error.is_temporary()).cloned());
        }
        stopped.map_or(Ok(()), Err)
    }
}

fn not_sent(cause: &Error) -> Error {
    match cause.kind() {
        ErrorKind::OutcomeUnknown | ErrorKind::Rejected => Error::new(
            ErrorKind::Unavailable,
            "this transaction was not sent, because an earlier one of the call did not get through",
        ),
        _ => cause.clone(),
    }
}

/// Groups the positions of the prepared transactions that can be sent in batches.
fn batches(plans: &[Plan], recorded: &[bool]) -> Vec<Vec<usize>> {
    let mut batches: Vec<Vec<usize>> = Vec::new();
    let mut bytes = 0;
    for (index, plan) in plans.iter().enumerate() {
        let size = encode(&plan.body).len();
        // A transaction that may be too large with 2 KiB of signatures is sent alone, so that it cannot fail the batch. A
        // gas estimate needs the effects of earlier transactions.
        if recorded[index]
            || !plan.options.co_signers.is_empty()
            || size > quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3 - 2_048
            || GasEstimate::new(&plan.body).is_some()
        {
            continue;
        }
        match batches
            .last_mut()
            .filter(|batch| batch.len() < BATCH_TRANSACTIONS && bytes + size <= BATCH_BYTES)
        {
            Some(batch) => {
                batch.push(index);
                bytes += size;
            }
            None => {
                batches.push(vec![index]);
                bytes = size;
            }
        }
    }
    batches
}

impl Client {
    /// Submits transactions in one request, and returns the node's response to each.
    pub(crate) async fn submit_batch(&self, node: usize, transactions: &[Transaction]) -> Vec<Offered> {
        let path = "/v1/transactions/batch";
        let content_type = "application/octet-stream";
        let request = Request {
            node,
            path,
            content_type,
            body: encode(&transactions.to_vec()),
            timeout: self.0.settings.request_timeout,
        };
        let view = self.post(request).await.and_then(|response| self.decode::<BatchView>(node, &response));
        let mut offered = vec![Offered::MayBeAccepted; transactions.len()];
        for Refused { index, error } in view.map(|view| view.refused).unwrap_or_default() {
            if let Some(one) = offered.get_mut(index) {
                *one = Offered::after(&error);
            }
        }
        offered
    }

    /// Submits transactions that a node may already have, and returns their receipts from the blocks after `before`. It
    /// merges the node's responses into `offered`, which has those of the earlier submissions.
    async fn resubmit(
        &self,
        before: Height,
        transactions: &[Transaction],
        offered: &mut [Offered],
    ) -> HashMap<TransactionId, TransactionAnswer> {
        let node = self.preferred_node();
        let mut answers = HashMap::new();
        let again = self.submit_batch(node, transactions).await;
        for (earlier, later) in offered.iter_mut().zip(&again) {
            *earlier = (*earlier).max(*later);
        }
        if !again.contains(&Offered::Refused) {
            let _ = self.collect_receipts(node, before, transactions, &mut answers).await;
        }
        answers
    }

    /// Waits for the last transaction, and reads the receipts of all from the blocks after `before`.
    async fn collect_receipts(
        &self,
        node: usize,
        before: Height,
        transactions: &[Transaction],
        answers: &mut HashMap<TransactionId, TransactionAnswer>,
    ) -> Result<(), Error> {
        let Some(last) = transactions.iter().max_by_key(|one| one.body().nonce) else { return Ok(()) };
        let Status::Committed(end) = status(&mut self.route(None), node, last, PATIENCE).await? else {
            return Ok(());
        };
        let wanted: HashMap<_, _> = transactions.iter().map(|one| (one.id(), one)).collect();
        // Reading more blocks than there are transactions would be slower than asking for each.
        for height in (before.next().0..=end.committed.height.0).rev().take(transactions.len()).map(Height) {
            if answers.len() == wanted.len() {
                break;
            }
            let block =
                self.block_at_node(node, &BlockResults { height: At::Height(height), prove: true }).await?;
            for (result, index) in block.value.receipts.into_iter().zip(0..) {
                let Some(transaction) = wanted.get(&result.id) else { continue };
                let committed = CommittedView { id: result.id, height, index, receipt: result.receipt };
                answers.insert(
                    result.id,
                    TransactionAnswer {
                        committed,
                        timestamp_ms: block.timestamp_ms,
                        transaction: (*transaction).into(),
                    },
                );
            }
        }
        Ok(())
    }
}
