//! Cuts a committed transaction down to the parts that a narrow credential (an API token or login that is limited to
//! some accounts) may see.
//!
//! A signer already knows all steps, and a recipient sees only the payments to itself. Nobody sees the balances of other
//! accounts, which the receipt of a contract call lists.

use super::steps::{is_deadline, signers};
use super::viewer::Viewer;
use crate::errors::ApiError;
use quorate_rpc_types::block::{ReceiptView, TransactionAnswer, TransactionView};
use quorate_rpc_types::idempotency::{GUARD_STEPS, keyed_payments, unique_marker};
use quorate_rpc_types::movements::{Effects, Movement, TransactionRow};
use quorate_rpc_types::query_language::Filter;
use quorate_types::codec::List;
use quorate_types::proof::{Content, Proof};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{Address, Header, Instruction, PublicKey, Signature, Step, Transaction, TransactionBody};
use std::collections::BTreeSet;

/// The steps and events of a transaction that a credential may see.
struct Excerpt {
    steps: Vec<Step>,
    events: Vec<Event>,
    /// The visible movements (transfers, mints and burns), derived from the whole transaction. If they were derived
    /// from `steps` and `events`, they could lack a payer or be unbalanced.
    movements: Vec<Movement>,
}

impl Excerpt {
    /// Returns `None` if the transaction concerns none of the credential's accounts.
    fn of(viewer: &Viewer<'_>, body: &TransactionBody, events: &[Event]) -> Option<Self> {
        let has_signed = signers(body).any(|signer| viewer.owns(signer));
        let mut movements = Vec::new();
        let mut with_movements = BTreeSet::new();
        for (step, mut moved) in Effects::of(body, events).by_step(body.account) {
            viewer.identify(&mut moved);
            moved.retain(|movement| viewer.sees_movement(movement, has_signed));
            with_movements.extend((!moved.is_empty()).then_some(step.event_index));
            movements.append(&mut moved);
        }
        let part = |(event, index)| visible_part(viewer, event, has_signed, with_movements.contains(&index));
        let parts: Vec<_> = events.iter().zip(0..).map(part).collect();
        if !has_signed && parts.iter().all(Option::is_none) {
            return None;
        }
        let steps = if has_signed { body.instructions.to_vec() } else { received_steps(viewer, body) };
        let or_reference = |(part, event): (Option<Event>, &Event)| {
            part.or_else(|| steps.iter().any(|step| is_written_by(event, step)).then(|| event.clone()))
        };
        let events = parts.into_iter().zip(events).filter_map(or_reference).collect();
        Some(Self { steps, events, movements })
    }

    fn replace(self, transaction: &mut TransactionView, receipt: &mut ReceiptView) {
        if self.steps != transaction.instructions {
            // The sponsor and the signers can be other parties, whom the credential must not see.
            transaction.sponsor = None;
            transaction.signers.clear();
        }
        transaction.instructions = self.steps;
        receipt.events = self.events;
        receipt.movements = None;
        if receipt.movements_of(transaction) != self.movements {
            receipt.movements = Some(self.movements);
        }
    }
}

/// Returns the steps that pay the credential's accounts, and the deadlines. The steps that record a payment's reference
/// (its idempotency key) are kept only if the payment pays nobody else, because they include a hash from which the
/// other amounts could be guessed.
fn received_steps(viewer: &Viewer<'_>, body: &TransactionBody) -> Vec<Step> {
    let steps = &body.instructions[..];
    let is_received = |step: &Step| match &step.instruction {
        Instruction::Transfer { to, .. } | Instruction::Mint { to, .. } => viewer.owns(*to),
        _ => false,
    };
    let is_kept = |step: &Step| is_received(step) || (step.actor.is_none() && is_deadline(&step.instruction));
    let mut kept: Vec<_> = steps.iter().map(is_kept).collect();
    for payment in keyed_payments(body) {
        let own = &steps[payment.steps.clone()];
        let pays_nobody_else = own.iter().all(|step| is_received(step) || is_deadline(&step.instruction));
        if pays_nobody_else && own.iter().any(is_received) {
            kept[payment.steps.start.saturating_sub(GUARD_STEPS)..payment.steps.end].fill(true);
        }
    }
    steps.iter().zip(kept).filter(|(_, is_kept)| *is_kept).map(|(step, _)| step.clone()).collect()
}

/// Returns whether an event reports the data entry that a step writes.
fn is_written_by(event: &Event, step: &Step) -> bool {
    match (event, &step.instruction) {
        (Event::DataPut { namespace, key }, Instruction::PutData { namespace: owner, key: written, .. }) => {
            namespace == owner && key == written
        }
        _ => false,
    }
}

/// Returns the part of an event that the credential may see. `has_movement` is whether it sees one of the event's movements,
/// which need not show in a call's logs or balances: an account can pass on all that it has received.
fn visible_part(viewer: &Viewer<'_>, event: &Event, has_signed: bool, has_movement: bool) -> Option<Event> {
    if let Event::ContractRan { gas_used, created, contracts, logs, balances } = event {
        let seen = logs.iter().zip(viewer.sees_logs(logs));
        let logs: Vec<_> = seen.filter(|(_, is_seen)| *is_seen).map(|(log, _)| log.clone()).collect();
        let balances: Vec<_> =
            balances.iter().filter(|change| viewer.owns(change.account)).copied().collect();
        let sees_contract = |contract: &Address| has_signed || viewer.owns_address(*contract);
        let contracts: Vec<_> = contracts.iter().copied().filter(sees_contract).collect();
        let is_named = !logs.is_empty() || !balances.is_empty() || !contracts.is_empty();
        return (has_signed || has_movement || is_named).then(|| Event::ContractRan {
            gas_used: *gas_used,
            created: created.filter(sees_contract),
            contracts: List::new(contracts).unwrap_or_default(),
            logs: List::new(logs).unwrap_or_default(),
            balances: List::new(balances).unwrap_or_default(),
        });
    }
    (has_signed || event.accounts().into_iter().any(|account| viewer.owns(account))).then(|| event.clone())
}

/// Removes everything from a transaction and its events that the credential may not see. Returns `false` if it may not see
/// the transaction at all, and the caller must then drop it.
#[must_use]
pub(super) fn cut(viewer: &Viewer<'_>, transaction: &mut TransactionView, receipt: &mut ReceiptView) -> bool {
    let body = transaction.body_without_chain();
    let Some(excerpt) = body.and_then(|body| Excerpt::of(viewer, &body, &receipt.events)) else {
        return false;
    };
    excerpt.replace(transaction, receipt);
    true
}

/// Returns whether a proof contains nothing that the credential may not see. The path to a transaction has only hashes that cover
/// signatures, whereas the path to a state entry has hashes from which its neighbours' balances can be guessed.
pub(super) fn may_see_proof(viewer: &Viewer<'_>, proof: &Proof) -> bool {
    let Content::Transaction(proven) = &proof.content else { return false };
    let body = proven.transaction.0.body();
    let events = &proven.receipt.0.events[..];
    Excerpt::of(viewer, body, events)
        .is_some_and(|excerpt| excerpt.steps[..] == body.instructions[..] && excerpt.events[..] == *events)
}

/// Returns the visible part of a block's transaction if that part matches a query. Matching the whole transaction would let a
/// query test for its hidden parts.
pub(crate) fn matching(
    viewer: &Viewer<'_>,
    filter: &Filter,
    header: &Header,
    index: u32,
    (transaction, receipt): (&Transaction, &Receipt),
) -> Result<Option<TransactionAnswer>, ApiError> {
    let body = transaction.body();
    let Some(excerpt) = Excerpt::of(viewer, body, &receipt.events) else { return Ok(None) };
    let events = List::new(excerpt.events.clone()).map_err(|_| ApiError::Internal)?;
    let visible = if excerpt.steps[..] == body.instructions[..] {
        transaction.clone()
    } else {
        transaction_with_steps(body, &excerpt.steps).ok_or(ApiError::Internal)?
    };
    if !filter.matches_excerpt(&visible, &Receipt { events, ..*receipt }, Some(&excerpt.movements)) {
        return Ok(None);
    }
    let mut answer = TransactionAnswer::new(header, index, transaction, receipt);
    excerpt.replace(&mut answer.transaction, &mut answer.committed.receipt);
    Ok(Some(answer))
}

/// Builds an unsigned transaction with only these steps, against which a query can be matched.
fn transaction_with_steps(body: &TransactionBody, steps: &[Step]) -> Option<Transaction> {
    // A transaction needs a step.
    let steps = if steps.is_empty() { vec![unique_marker(0)] } else { steps.to_vec() };
    let body = TransactionBody { sponsor: None, instructions: List::new(steps).ok()?, ..*body };
    let placeholder = (PublicKey(body.account.0), Signature([0; 64]));
    Transaction::with_signatures(body, vec![placeholder]).ok()
}

/// Checks that the first account in a query is the credential's. A search follows that account's index, so its cursors would
/// reveal the positions of another account's transactions.
pub(crate) fn check_query(viewer: &Viewer<'_>, filter: &Filter) -> Result<(), ApiError> {
    filter.accounts.first().map_or(Ok(()), |account| viewer.require(*account))
}

/// Removes everything from the row of a list that the credential may not see.
pub(crate) fn cut_row(viewer: &Viewer<'_>, row: &mut TransactionRow) {
    let has_sent = viewer.owns(row.sender);
    row.movements.retain(|movement| viewer.sees_movement(movement, has_sent));
    row.actions.retain(|action| viewer.sees_action(action));
    if !has_sent {
        row.documents.clear();
        // The number of steps would reveal the number of other recipients.
        row.instructions.retain(|kind| !kind.starts_with("require_") && kind != "put_data");
        row.instructions.sort_unstable();
        row.instructions.dedup();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::narrow::viewer::tests::State;
    use quorate_access::AccountLimit;
    use quorate_rpc_types::block::Outcome;
    use quorate_rpc_types::idempotency::IdempotencyKey;
    use quorate_types::codec::Bytes;
    use quorate_types::contracts::BalanceChange;
    use quorate_types::receipt::ReceiptStatus;
    use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce};

    const PAYER: AccountId = AccountId([1; 32]);
    const OWN: AccountId = AccountId([2; 32]);
    const OTHER: AccountId = AccountId([3; 32]);

    /// Returns the steps of a payment with a reference.
    fn payment(reference: &str, recipients: &[AccountId]) -> Vec<Step> {
        let pay = |to: &AccountId| {
            Step::from(Instruction::Transfer {
                to: *to,
                asset: AssetId::NATIVE,
                amount: Amount(5),
                memo: Bytes::default(),
            })
        };
        let steps: Vec<_> = recipients.iter().map(pay).collect();
        reference.parse::<IdempotencyKey>().unwrap().guard(PAYER, &steps)
    }

    fn events_of(steps: &[Step]) -> Vec<Event> {
        let event = |step: &Step| match step.instruction.clone() {
            Instruction::Transfer { to, asset, amount, .. } => {
                Some(Event::Transferred { from: PAYER, to, asset, amount })
            }
            Instruction::PutData { namespace, key, .. } => Some(Event::DataPut { namespace, key }),
            _ => None,
        };
        steps.iter().filter_map(event).collect()
    }

    /// Returns the steps that an account sees, after checking that it sees exactly their events.
    fn seen_by(account: AccountId, steps: &[Step]) -> Option<Vec<Step>> {
        let instructions = List::new(steps.to_vec()).unwrap();
        let any = TransactionBody::new(ChainId([7; 32]), PAYER, Nonce(0), vec![unique_marker(0).instruction]);
        let body = TransactionBody { instructions, ..any.unwrap() };
        let limit = AccountLimit::Accounts([account].into());
        let state = State::default();
        let excerpt =
            Viewer::with(&limit, &state, |viewer| Ok(Excerpt::of(viewer, &body, &events_of(steps))));
        let excerpt = excerpt.unwrap()?;
        assert_eq!(excerpt.events, events_of(&excerpt.steps));
        Some(excerpt.steps)
    }

    #[test]
    fn a_wallet_sees_the_payer_of_a_call_whose_step_is_hidden() {
        let wallet = Address([5; 20]);
        check_call_to(wallet, wallet.account());
    }

    #[test]
    fn a_contract_sees_a_payment_that_it_has_passed_on_but_not_its_receiver() {
        check_call_to(Address([5; 20]), OTHER);
    }

    /// Checks the view of `wallet` of a call that pays it, after which `holder` has the amount.
    fn check_call_to(wallet: Address, holder: AccountId) {
        let call =
            Instruction::CallContract { address: wallet, value: Amount(5), gas: 1, input: Bytes::default() };
        let body = TransactionBody::new(ChainId([7; 32]), PAYER, Nonce(0), vec![call]).unwrap();
        let change = |account, before, after| BalanceChange {
            account,
            asset: AssetId::NATIVE,
            before: Amount(before),
            after: Amount(after),
        };
        let balances = List::new(vec![change(PAYER, 9, 4), change(holder, 0, 5)]).unwrap();
        let ran = Event::ContractRan {
            gas_used: 1,
            created: None,
            contracts: List::default(),
            logs: List::default(),
            balances,
        };
        let mut transaction =
            TransactionView::from(&transaction_with_steps(&body, &body.instructions).unwrap());
        let mut receipt = ReceiptView {
            status: Outcome::Success,
            error: None,
            instruction: None,
            events: vec![ran],
            movements: None,
        };
        let limit = AccountLimit::Accounts([wallet.account()].into());
        let state = State::default();
        assert!(
            Viewer::with(&limit, &state, |viewer| Ok(cut(viewer, &mut transaction, &mut receipt))).unwrap()
        );
        let seen: Vec<_> = receipt.movements_of(&transaction).iter().map(|one| (one.from, one.to)).collect();
        let mut expected = vec![(Some(PAYER), Some(wallet.account()))];
        expected.extend((holder != wallet.account()).then_some((Some(wallet.account()), None)));
        assert_eq!((transaction.instructions, seen), (vec![], expected));

        let visible = transaction_with_steps(&body, &[]).unwrap();
        let events = List::new(receipt.events).unwrap();
        let excerpt = Receipt { transaction: visible.id(), status: ReceiptStatus::Success, events };
        let matches = |query: &str| {
            query.parse::<Filter>().unwrap().matches_excerpt(&visible, &excerpt, receipt.movements.as_deref())
        };
        assert!(matches("type = transferred") && !matches("type = minted"));
    }

    #[test]
    fn a_recipient_sees_only_its_own_payment_and_a_reference_that_nobody_shares() {
        let own = payment("salary 1", &[OWN]);
        let batch = [payment("salary 2", &[OTHER]), own.clone()].concat();
        assert_eq!(seen_by(OWN, &own), Some(own.clone()));
        assert_eq!(seen_by(OWN, &batch), Some(own.clone()));
        assert_eq!(seen_by(PAYER, &batch), Some(batch));
        assert_eq!(seen_by(OWN, &payment("both", &[OTHER, OWN])), Some(own[GUARD_STEPS..].to_vec()));
        assert_eq!(seen_by(OTHER, &own), None);
    }
}
