//! Extracts from a transaction and its receipt the data from which its [`Movement`]s are derived. A *step* is one
//! instruction, and a payment's *reference* is its idempotency key.

use super::{Action, ActionKind, CallTransfer, Movement, Owners, call_movements, net_changes};
use crate::idempotency::keyed_payments;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::contracts::{
    Arguments, ESCROW, EthereumTransaction, Log, REGISTRY, SERVICE, TRANSFER_TOPIC, account_address,
};
use quorate_types::receipt::Event;
use quorate_types::{AccountId, Address, Amount, Instruction, Step, TransactionBody, Word};

/// The facts from which a transaction's movements are derived. The history index stores them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// The transfers, mints and burns, and the net balance changes of contract calls. A call's changes are paired
    /// arbitrarily, and the two parties of such an item may not have paid each other, so never show these to a user.
    pub net: Vec<Movement>,
    /// The steps that moved an amount, in order. It may be empty if none has a reference or is a contract call.
    pub steps: Vec<StepEffects>,
}

/// The facts about one step that moved an amount.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct StepEffects {
    /// The position of the step's event in the receipt.
    pub event_index: u32,
    /// The number of consecutive items of [`Effects::net`] that the step caused.
    pub net_count: u32,
    /// The payer and the reference of the payment to which the step belongs. Anybody can attach an idempotency key to
    /// another account's step, so the reference applies only to amounts that left this payer or were minted.
    pub reference: Option<(AccountId, String)>,
    /// The recorded transfers of a contract call in order, or `None` for another step. A native amount that a contract pays
    /// is not recorded, so they need not add up to the net changes.
    pub transfers: Option<Vec<CallTransfer>>,
}

impl Effects {
    /// Reads a committed transaction and the events in its receipt.
    #[must_use]
    pub fn of(body: &TransactionBody, events: &[Event]) -> Self {
        let payments = keyed_payments(body);
        let mut effects = Self::default();
        let mut next_step = 0;
        for (event, event_index) in events.iter().zip(0..) {
            let mut net = net_of(event);
            let mut found =
                StepEffects { event_index, net_count: net.len() as u32, reference: None, transfers: None };
            let mut steps = body.instructions.iter().enumerate().skip(next_step);
            if let Some((position, step)) = steps.find(|(_, step)| causes(step, event)) {
                next_step = position + 1;
                let actor = body.actor(step);
                found.transfers = call_transfers(actor, &step.instruction, event);
                let mints_in_call = found.transfers.iter().flatten().any(|transfer| transfer.from.is_none());
                let is_mint = mints_in_call || matches!(event, Event::Minted { .. });
                let payment = payments.iter().find(|payment| payment.steps.contains(&position));
                let payment = payment.filter(|payment| !is_mint || payment.payer == actor);
                found.reference = payment.map(|payment| (payment.payer, payment.key.to_string()));
                if let (Instruction::Transfer { memo, .. }, [transfer]) = (&step.instruction, &mut net[..]) {
                    transfer.memo = memo.clone();
                }
            }
            if !net.is_empty() || found.transfers.as_ref().is_some_and(|all| !all.is_empty()) {
                effects.steps.push(found);
            }
            effects.net.append(&mut net);
        }
        effects
    }

    /// Returns the movements of a transaction that `sender` has sent.
    #[must_use]
    pub fn movements(&self, sender: AccountId) -> Vec<Movement> {
        if self.is_plain() {
            return self.net.clone();
        }
        self.by_step(sender).into_iter().flat_map(|(_, movements)| movements).collect()
    }

    /// Returns whether no step has a reference or is a contract call, so that `net` has the movements.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        self.steps.iter().all(|step| step.reference.is_none() && step.transfers.is_none())
    }

    /// Returns each step with its movements.
    #[must_use]
    pub fn by_step(&self, sender: AccountId) -> Vec<(&StepEffects, Vec<Movement>)> {
        let mut owners = None;
        let mut rest = &self.net[..];
        let mut found = Vec::new();
        for step in &self.steps {
            let Some((net, later)) = rest.split_at_checked(step.net_count as usize) else { break };
            rest = later;
            let mut movements = match &step.transfers {
                Some(transfers) => {
                    call_movements::of(transfers, net, owners.get_or_insert_with(|| self.owners(sender)))
                }
                None => net.to_vec(),
            };
            if let Some((payer, reference)) = &step.reference {
                for movement in &mut movements {
                    let is_paid = movement.from.map_or(!movement.remainder, |from| from == *payer);
                    movement.reference = is_paid.then(|| reference.clone());
                }
            }
            found.push((step, movements));
        }
        found
    }

    /// Returns the accounts and assets that the transaction itself names, with which the Ethereum addresses in logs are
    /// resolved. They include the payers of references, so a node cannot hide a reference by not resolving its payer.
    fn owners(&self, sender: AccountId) -> Owners {
        let mut owners = Owners::of(&self.net);
        owners.add_account(sender);
        for (payer, _) in self.steps.iter().filter_map(|step| step.reference.as_ref()) {
            owners.add_account(*payer);
        }
        owners
    }
}

/// Returns the transfer, mint or burn that an event reports, or the net changes of a call.
fn net_of(event: &Event) -> Vec<Movement> {
    let (from, to, asset, amount) = match *event {
        Event::Transferred { from, to, asset, amount } => (Some(from), Some(to), asset, amount),
        Event::Minted { asset, to, amount } => (None, Some(to), asset, amount),
        Event::Burned { asset, from, amount } => (Some(from), None, asset, amount),
        Event::ContractRan { ref balances, .. } => return net_changes::of_call(balances),
        _ => return Vec::new(),
    };
    vec![Movement { from, to, asset, amount, ..Movement::default() }]
}

/// Returns whether a step moves an amount with this event. Each such step causes exactly one, in the order of the steps.
const fn causes(step: &Step, event: &Event) -> bool {
    matches!(
        (&step.instruction, event),
        (Instruction::Transfer { .. }, Event::Transferred { .. })
            | (
                Instruction::Mint { .. } | Instruction::CreateAsset { supply: Amount(1..), .. },
                Event::Minted { .. }
            )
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
    // Of these built-in contracts, the escrow reports the amount in a log, and the other two accept no value.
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
