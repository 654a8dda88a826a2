//! Separates the steps that a transaction's author asked for from the internal ones that tools add around them.
//!
//! A step is an instruction with the account for which it runs. There are three kinds of internal steps:
//!
//! - An idempotency guard is two steps before a payment. They require that no data entry exists for the payment's
//!   reference, and then write one, so the reference is paid only once. Pages show the reference instead.
//! - A uniqueness marker is a condition without an effect, which keeps two equal payments apart.
//! - The deadline of a payment request. The payer approves such a request, and another account, its carrier, sends it.

use crate::components::formatting::{count, reference};
use crate::components::instructions_and_events::{CONDITION, instruction, kind};
use crate::components::labels::Labels;
use maud::{Html, html};
use quorate_rpc_types::idempotency::{
    GUARD_STEPS, IdempotencyKey, KeyedPayment, is_unique_marker, keyed_payments,
};
use quorate_types::contracts::EthereumTransaction;
use quorate_types::receipt::Event;
use quorate_types::{AccountId, Address, Instruction, Step, TransactionBody};

/// Steps with their positions in the transaction.
type NumberedSteps<'a> = Vec<(usize, &'a Step)>;

/// The steps of one transaction.
pub(crate) struct Steps<'a> {
    body: &'a TransactionBody,
    payments: Vec<KeyedPayment>,
    /// The payer of a payment request, if the sender only carries that request.
    pub(crate) payment_request_sponsor: Option<AccountId>,
}

impl<'a> Steps<'a> {
    pub(crate) fn of(body: &'a TransactionBody) -> Self {
        let mut payments = keyed_payments(body);
        // A guard that protects nothing only uses up its reference, which must stay visible.
        payments.retain(|payment| !body.instructions[payment.steps.clone()].iter().all(is_unique_marker));
        Self { body, payments, payment_request_sponsor: payment_request_sponsor(body) }
    }

    /// Returns the account that pages present as the transaction's origin: the payer of a payment request, or the
    /// sender.
    pub(crate) fn owner(&self) -> AccountId {
        self.payment_request_sponsor.unwrap_or(self.body.account)
    }

    /// Returns the payment to whose guard the step at a position belongs.
    pub(crate) fn guarded_by(&self, position: usize) -> Option<&KeyedPayment> {
        self.payments.iter().find(|one| (one.steps.start - GUARD_STEPS..one.steps.start).contains(&position))
    }

    /// Returns the steps that readers see, and then the internal ones. The first list is never empty.
    fn split(&self) -> (NumberedSteps<'a>, NumberedSteps<'a>) {
        let is_own = |(position, step): &(usize, &Step)| {
            let is_deadline = *position == 0 && self.payment_request_sponsor.is_some();
            !is_deadline && !is_unique_marker(step) && self.guarded_by(*position).is_none()
        };
        let all = self.body.instructions.iter().enumerate();
        let (own, internal): (Vec<_>, Vec<_>) = all.clone().partition(is_own);
        if own.is_empty() { (all.collect(), Vec::new()) } else { (own, internal) }
    }

    /// Returns the type of each step that is not internal.
    pub(crate) fn kinds(&self) -> Vec<String> {
        self.split().0.iter().map(|(_, step)| kind(&step.instruction)).collect()
    }

    /// Returns the first step that is neither internal nor a condition.
    pub(crate) fn first_effect(&self) -> Option<&'a Step> {
        self.split().0.into_iter().map(|(_, step)| step).find(|step| kind(&step.instruction) != CONDITION)
    }

    /// Returns whether an event only reports that a guard recorded its reference.
    pub(crate) fn is_internal(&self, event: &Event) -> bool {
        let Event::DataPut { namespace, key } = event else { return false };
        self.payments.iter().any(|payment| payment.payer == *namespace && payment.key.entry_key() == *key)
    }

    /// Returns the first reference that the transaction's owner uses.
    pub(crate) fn first_reference(&self) -> Option<IdempotencyKey> {
        self.payments.iter().find(|payment| payment.payer == self.owner()).map(|payment| payment.key.clone())
    }

    /// Returns the rows of a details table that name the sender, or else the payer, and all references.
    pub(crate) fn sender_rows(&self, labels: &Labels<'_>) -> Vec<(&'static str, Html)> {
        let mut rows = match self.payment_request_sponsor {
            Some(payer) => vec![("Payer", labels.account(payer))],
            None => {
                vec![("Sender", labels.account(self.body.account)), ("Nonce", html! { (self.body.nonce) })]
            }
        };
        let list = html! {
            @for payment in &self.payments { div {
                (reference(&payment.key))
                @if payment.payer != self.owner() { " of " (labels.account(payment.payer)) }
            } }
        };
        rows.extend((!self.payments.is_empty()).then_some(("Reference", list)));
        rows
    }

    /// Lists the steps that are not internal, under their numbers in the transaction.
    pub(crate) fn list(&self, labels: &Labels<'_>) -> Html {
        self.numbered(labels, &self.split().0)
    }

    /// Shows the internal steps in a closed section, followed by `more`. The section is open if the step at `failed` is in it.
    pub(crate) fn folded(&self, labels: &Labels<'_>, failed: Option<usize>, more: &Html) -> Html {
        let (_, internal) = self.split();
        html! {
            @if !internal.is_empty() {
                details #internal open[internal.iter().any(|(position, _)| Some(*position) == failed)] {
                    summary { (count(internal.len(), "internal step")) }
                    p.note {
                        "Tools add these steps to pay a reference only once, to keep equal payments apart, to replace a "
                        "pending transaction, or to let a payment request expire."
                    }
                    (self.numbered(labels, &internal))
                    @if self.payment_request_sponsor.is_some() {
                        p {
                            "The carrier " (labels.account(self.body.account)) " sent this transaction for the payer, with its "
                            "own nonce " (self.body.nonce) "."
                        }
                    }
                    (more)
                }
            }
        }
    }

    fn numbered(&self, labels: &Labels<'_>, steps: &[(usize, &Step)]) -> Html {
        html! {
            ol.steps {
                @for (position, step) in steps {
                    li value=(position) { (instruction(labels, self.body.actor(step), &step.instruction)) }
                }
            }
        }
    }
}

/// Returns the contract address that a step calls, and the input.
pub(crate) fn call_of(step: &Step) -> Option<(Address, &[u8])> {
    match &step.instruction {
        Instruction::Ethereum { raw, .. } => {
            let inner = EthereumTransaction::decode(raw).ok()?;
            Some((inner.to?, inner.input))
        }
        Instruction::CallContract { address, input, .. } => Some((*address, input)),
        _ => None,
    }
}

/// Returns the sponsor of a transaction that has the form of a payment request: a deadline, and then only steps of that sponsor.
fn payment_request_sponsor(body: &TransactionBody) -> Option<AccountId> {
    let payer = body.sponsor.filter(|payer| *payer != body.account)?;
    let (first, rest) = body.instructions.split_first()?;
    let has_deadline = matches!(first.instruction, Instruction::RequireTimeBefore { .. });
    let is_request = has_deadline && !rest.is_empty() && rest.iter().all(|step| step.actor == Some(payer));
    is_request.then_some(payer)
}
