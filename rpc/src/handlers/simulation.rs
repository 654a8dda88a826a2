//! Transactions that are only tried out.

use super::submission::from_hex;
use super::{Api, now};
use crate::errors::ApiError;
use quorate_ledger::{LedgerError, ParentState, Reader, StateAt};
use quorate_rpc_types::submit::{CheckTx, CheckedView, SimulateTx, SimulatedView};
use quorate_types::block::{Block, transactions_root};
use quorate_types::codec::List;
use quorate_types::execution::{Admission, InvalidTransaction, Rules, check_form, check_policy};
use quorate_types::rejection::Rejection;
use quorate_types::state::StateReader;
use quorate_types::{Header, TimestampMs, Transaction};

impl Api {
    pub(crate) async fn check_tx(self, call: CheckTx) -> Result<CheckedView, ApiError> {
        let transaction = from_hex(&call.tx)?;
        match self.check_like_a_submission(&transaction).await {
            Err(error) => Err(self.explain(&transaction, error).await),
            checked => checked,
        }
    }

    /// Runs the checks against the state, which can be expensive, before it takes up the mempool's time.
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
        let transaction = from_hex(&call.tx)?;
        let read = move |reader: &Reader| {
            let state = reader.latest()?;
            let account = transaction.body().account;
            if state.account_entry(account).map_err(LedgerError::from)?.is_none() {
                return Err(Rejection::UnknownAccount(account).into());
            }
            simulate(reader, &state, transaction.clone())
        };
        self.reads.run(read).await
    }
}

fn check(reader: &Reader, transaction: &Transaction) -> Result<CheckedView, ApiError> {
    let (state, body) = (reader.latest()?, transaction.body());
    let refuse = |error: InvalidTransaction| ApiError::from(Rejection::from(error));
    check_form(transaction, reader.chain(), state.height().next()).map_err(refuse)?;
    let parameters = state.parameters().map_err(LedgerError::from)?;
    let mut admission = Admission::new(&state, &parameters, now()).on(reader.chain());
    let expected = admission.check(transaction).map_err(refuse)?;
    if body.nonce < expected {
        return Err(refuse(InvalidTransaction::Nonce { expected, found: body.nonce }));
    }
    if !transaction.verify_signatures(reader.chain()) {
        return Err(refuse(InvalidTransaction::Signature));
    }
    check_policy(transaction, &parameters).map_err(refuse)?;
    Ok(CheckedView {
        id: transaction.id(),
        next_nonce: expected,
        work: admission.work_of(transaction).map_err(refuse)?,
        payer: body.sponsor.unwrap_or(body.account),
    })
}

/// Executes it alone in a block that nobody ever sees.
fn simulate(reader: &Reader, state: &StateAt, transaction: Transaction) -> Result<SimulatedView, ApiError> {
    let (tip, id) = (state.tip(), transaction.id());
    let rules = Rules::after(state).map_err(LedgerError::from)?;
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
    let parameters = state.parameters().map_err(LedgerError::from)?;
    let parent = ParentState::new(state, &parameters, reader.chain());
    let executed = reader.executor().execute(&parent, &Block { header, transactions });
    let executed = executed.map_err(LedgerError::from)?;
    let receipt = executed.receipts.first().ok_or(ApiError::Internal)?;
    Ok(SimulatedView { id, height: tip.height, receipt: receipt.into(), work })
}
