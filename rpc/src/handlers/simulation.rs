//! Checks and simulates transactions without submitting them.

use super::submission::hex_bytes;
use super::{Api, now};
use crate::errors::ApiError;
use crate::narrow::steps::{check_simulation, check_submission};
use quorate_chain::{Admission, check_policy};
use quorate_ledger::{LedgerError, ParentState, Reader, StateAt};
use quorate_rpc_types::submit::{CheckTx, CheckedView, SimulateTx, SimulatedView};
use quorate_types::block::{Block, transactions_root};
use quorate_types::codec::{List, decode};
use quorate_types::contracts::ContractRejection;
use quorate_types::execution::InvalidTransaction;
use quorate_types::rejection::Rejection;
use quorate_types::rules::{ProtocolVersion, check_form};
use quorate_types::state::{ContractReader, StateReader};
use quorate_types::{Header, PublicKey, Signature, TimestampMs, Transaction, TransactionBody};
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The maximum number of simulations with contract calls that wait for their turn.
const SIMULATIONS_WAITING_MAX: usize = 64;

/// Lets one simulation with contract calls, or one query of the service, run at a time. Each can take long, so more would take processor
/// cores from consensus and ledger reads.
#[derive(Debug)]
pub(crate) struct Queue {
    waiting: Semaphore,
    running: Arc<Semaphore>,
}

impl Default for Queue {
    fn default() -> Self {
        Self { waiting: Semaphore::new(SIMULATIONS_WAITING_MAX), running: Arc::new(Semaphore::new(1)) }
    }
}

impl Queue {
    pub(super) async fn permit(&self) -> Result<OwnedSemaphorePermit, ApiError> {
        let _waiting = self.waiting.try_acquire().map_err(|_| Rejection::Busy)?;
        Arc::clone(&self.running).acquire_owned().await.map_err(|_| ApiError::Stopping)
    }
}

impl Api {
    pub(crate) async fn check_tx(self, call: CheckTx) -> Result<CheckedView, ApiError> {
        let transaction = self.decode_hex(&call.tx)?;
        self.check_limit(|viewer| check_submission(viewer, transaction.body()))?;
        match self.check_like_a_submission(&transaction).await {
            Err(error) => Err(self.explain(&transaction, error).await),
            checked => checked,
        }
    }

    /// Runs a transaction's admission checks without submitting it. The checks against the state can be
    /// expensive, so they run here before the mempool is asked.
    async fn check_like_a_submission(&self, transaction: &Transaction) -> Result<CheckedView, ApiError> {
        let copy = transaction.clone();
        let checked = self.reads.run(move |reader| check(reader, &copy)).await;
        // Only the mempool knows from when on it accepts a transaction that waits for its quota.
        if matches!(checked, Ok(_) | Err(ApiError::Rejected(Rejection::QuotaSpent { .. }))) {
            self.ask_mempool(|mempool| mempool.check(transaction.clone())).await?.transpose()?;
        }
        checked
    }

    pub(crate) async fn simulate_tx(self, call: SimulateTx) -> Result<SimulatedView, ApiError> {
        self.check_size_for_chain(call.tx.len() / 2)?;
        let transaction = signed_or_unsigned(&hex_bytes("tx", &call.tx)?)?;
        self.check_limit(|viewer| check_simulation(viewer, transaction.body()))?;
        let calls_contracts = transaction.gas_limit() > 0;
        let permit = if calls_contracts { Some(self.simulations.permit().await?) } else { None };
        let read = move |reader: &Reader| {
            // The permit is held until the simulation ends, even if the client has disconnected.
            let _permit = permit;
            let state = reader.latest()?;
            let account = transaction.body().account;
            if state.account_entry(account)?.is_none() {
                return Err(Rejection::UnknownAccount(account).into());
            }
            check_runnable(&state, &transaction)?;
            simulate(reader, &state, transaction)
        };
        self.reads.run(read).await
    }
}

/// Decodes a transaction, or a body to which it adds a placeholder signature.
fn signed_or_unsigned(bytes: &[u8]) -> Result<Transaction, Rejection> {
    let Ok(body) = decode::<TransactionBody>(bytes) else { return Ok(Transaction::from_bytes(bytes)?) };
    let placeholder = (PublicKey(body.account.0), Signature([0; 64]));
    Ok(Transaction::with_signatures(body, vec![placeholder])?)
}

/// Rejects a transaction that no block could contain because of the protocol version or the contract mode
/// (whether contracts run, and who may create them). Its simulated receipt would be misleading.
fn check_runnable(state: &StateAt, transaction: &Transaction) -> Result<(), ApiError> {
    let rules = ProtocolVersion::after(state)?;
    // A transaction for protocol version 1 or 2 is simulated on every chain.
    if transaction.protocol_version() > rules.version.max(2) {
        return Err(Rejection::NotYet { rules: rules.version }.into());
    }
    if rules.needs_contracts(transaction) && !state.contracts_entry()?.settings.is_enabled() {
        return Err(Rejection::Contract(ContractRejection::Disabled).into());
    }
    Ok(())
}

fn check(reader: &Reader, transaction: &Transaction) -> Result<CheckedView, ApiError> {
    let state = reader.latest()?;
    let body = transaction.body();
    let refuse = |error: InvalidTransaction| ApiError::from(Rejection::from(error));
    check_form(transaction, reader.chain(), state.height().next()).map_err(refuse)?;
    let parameters = state.parameters()?;
    let mut admission = Admission::new(&state, &parameters, now()).on(reader.chain());
    let expected = admission.check(transaction).map_err(refuse)?;
    if body.nonce < expected {
        return Err(refuse(InvalidTransaction::Nonce { expected, found: body.nonce }));
    }
    if !transaction.verify_signatures(reader.chain()) {
        return Err(refuse(InvalidTransaction::Signature));
    }
    check_policy(&state, transaction, &parameters).map_err(refuse)?;
    Ok(CheckedView {
        id: transaction.id(),
        next_nonce: expected,
        work: admission.work_of(transaction).map_err(refuse)?,
        payer: body.sponsor.unwrap_or(body.account),
    })
}

/// Executes a transaction alone in a temporary block on top of `state`, and discards the changes.
fn simulate(reader: &Reader, state: &StateAt, transaction: Transaction) -> Result<SimulatedView, ApiError> {
    let tip = state.tip();
    let id = transaction.id();
    let rules = ProtocolVersion::after(state)?;
    let work = rules.work(&transaction);
    let transactions = vec![transaction];
    let header = Header {
        version: rules.version,
        height: tip.height.next(),
        epoch: tip.epoch,
        parent: tip.block,
        timestamp_ms: now().max(TimestampMs(tip.timestamp_ms.0 + 1)),
        transactions_root: transactions_root(&transactions),
        transaction_count: 1,
        parent_result: tip.result.hash(),
        proposer: quorate_types::ValidatorIndex(0),
    };
    let transactions = List::new(transactions).map_err(|_| ApiError::Internal)?;
    let parameters = state.parameters()?;
    let parent = ParentState::new(state, &parameters, reader.chain());
    let executed = reader.executor().execute(&parent, &Block { header, transactions });
    let executed = executed.map_err(LedgerError::from)?;
    let receipt = executed.receipts.first().ok_or(ApiError::Internal)?;
    Ok(SimulatedView { id, height: tip.height, receipt: receipt.into(), work })
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[test]
    fn one_simulation_runs_and_a_full_queue_is_busy() {
        let queue = Queue::default();
        let running = queue.permit().now_or_never().unwrap().unwrap();
        let mut waiting: Vec<_> = (0..SIMULATIONS_WAITING_MAX).map(|_| Box::pin(queue.permit())).collect();
        assert!(waiting.iter_mut().all(|permit| permit.now_or_never().is_none()));
        assert_eq!(queue.permit().now_or_never().unwrap().unwrap_err(), Rejection::Busy.into());
        drop(running);
        assert!(waiting.remove(0).now_or_never().unwrap().is_ok());
    }
}
