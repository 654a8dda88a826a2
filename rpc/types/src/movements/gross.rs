//! The real transfers and the reference of each step, which the net movements of a transaction lack.

use super::{Action, ActionKind, Movement};
use crate::idempotency::keyed_payments;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::contracts::{
    Arguments, ESCROW, EthereumTransaction, Log, REGISTRY, SERVICE, TRANSFER_TOPIC, account_address,
};
use quorate_types::receipt::Event;
use quorate_types::{AccountId, Address, Amount, Instruction, Step, TransactionBody, Word};

/// The details of a step that moved an amount. They complement the step's [`Movement`]s.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct GrossStep {
    /// The position of the step's event in the receipt.
    pub event_index: u32,
    /// The number of consecutive items of [`Movement::all_of`] that the step caused.
    pub net_movements: u32,
    /// The payer and the reference of the payment to which the step belongs. Anybody can put a guard around another
    /// account's step, so the reference applies only to amounts that left this payer.
    pub reference: Option<(AccountId, String)>,
    /// The recorded transfers of a contract call in order, or `None` for another step. A native amount that a contract pays
    /// is not recorded, so they need not add up to the net movements.
    pub transfers: Option<Vec<CallTransfer>>,
}

/// An amount of a native asset that moved during a contract call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CallTransfer {
    /// The asset's Ethereum address, which is zero for the native asset.
    pub token: Address,
    /// The payer's Ethereum address, or `None` if the amount was minted.
    pub from: Option<Address>,
    /// The payee's Ethereum address, or `None` if the amount was burned.
    pub to: Option<Address>,
    /// The amount in the asset's smallest unit. It is never zero.
    pub amount: Amount,
}

impl GrossStep {
    /// Returns the steps of a committed transaction that moved an amount, given the events in its receipt. The list is empty
    /// if the transaction has neither a reference nor a contract call, because its movements are then complete.
    #[must_use]
    pub fn all_of(body: &TransactionBody, events: &[Event]) -> Vec<Self> {
        let payments = keyed_payments(body);
        let mut found = Vec::new();
        if payments.is_empty() && !events.iter().any(|event| matches!(event, Event::ContractRan { .. })) {
            return found;
        }
        let mut next_step = 0;
        for (event, event_index) in events.iter().zip(0..) {
            let mut gross = Self {
                event_index,
                net_movements: Movement::of_event(event).len() as u32,
                reference: None,
                transfers: None,
            };
            let mut steps = body.instructions.iter().enumerate().skip(next_step);
            if let Some((position, step)) = steps.find(|(_, step)| causes(step, event)) {
                next_step = position + 1;
                let payment = payments.iter().find(|payment| payment.steps.contains(&position));
                gross.reference = payment.map(|payment| (payment.payer, payment.key.to_string()));
                gross.transfers = call_transfers(body.actor(step), &step.instruction, event);
            }
            if gross.net_movements > 0 || gross.transfers.as_ref().is_some_and(|all| !all.is_empty()) {
                found.push(gross);
            }
        }
        found
    }
}

/// Returns whether a step can debit an account with this event. Each such step causes exactly one, in the order of the steps.
const fn causes(step: &Step, event: &Event) -> bool {
    matches!(
        (&step.instruction, event),
        (Instruction::Transfer { .. }, Event::Transferred { .. })
            | (Instruction::Burn { .. }, Event::Burned { .. })
            | (Instruction::CallContract { .. } | Instruction::Ethereum { .. }, Event::ContractRan { .. })
    )
}

/// Returns the transfers of a successful call. Its receipt has no logs of frames that reverted.
fn call_transfers(caller: AccountId, call: &Instruction, event: &Event) -> Option<Vec<CallTransfer>> {
    let Event::ContractRan { created, logs, .. } = event else { return None };
    let mut transfers = Vec::new();
    transfers.extend(of_value(caller, call, *created));
    for log in logs.iter() {
        transfers.extend(if log.address == ESCROW { of_escrow(log) } else { of_token(log) });
    }
    transfers.retain(|transfer| transfer.amount.0 > 0);
    Some(transfers)
}

/// Returns the native amount that the caller sent with the call.
fn of_value(caller: AccountId, call: &Instruction, created: Option<Address>) -> Option<CallTransfer> {
    let (to, amount) = match call {
        Instruction::CallContract { address, value, .. } => (*address, *value),
        Instruction::Ethereum { raw, .. } => {
            let signed = EthereumTransaction::decode(raw).ok()?;
            (signed.to.or(created)?, Amount(signed.value.to_u128()?))
        }
        _ => return None,
    };
    // The escrow logs the amount itself, and the other two are not contracts that receive a value.
    let is_system = matches!(to, ESCROW | REGISTRY | SERVICE);
    let from = Some(account_address(caller));
    (!is_system).then_some(CallTransfer { token: Address::default(), from, to: Some(to), amount })
}

/// Reads a `Transfer` log of a linked asset. Only the protocol's own code runs at an asset's address, so no contract can forge one.
fn of_token(log: &Log) -> Option<CallTransfer> {
    let [TRANSFER_TOPIC, from, to] = log.topics[..] else { return None };
    let party = |word: Word| (word != Word::ZERO).then(|| Address::from_word(word));
    let amount = Amount(Arguments::new(&log.data).number()?);
    log.address.is_asset().then(|| CallTransfer {
        token: log.address,
        from: party(from),
        to: party(to),
        amount,
    })
}

/// Reads the funding or payment of a hold in the native asset. Every other asset logs its own transfers.
fn of_escrow(log: &Log) -> Option<CallTransfer> {
    let action = Action::of_logs(std::slice::from_ref(log)).pop()?;
    let (from, to) = match action.kind {
        ActionKind::HoldCreated => (action.from?.ethereum_address, ESCROW),
        ActionKind::HoldPaid => (ESCROW, action.to?.ethereum_address),
        _ => return None,
    };
    let token = action.token.filter(|token| !token.is_asset())?;
    Some(CallTransfer { token, from: Some(from), to: Some(to), amount: action.amount? })
}
