//! Decodes actions from the logs of the built-in contracts: the tokens of assets with issuer's controls, the escrow that
//! keeps holds (amounts locked for a conditional payment), and the registry of organisations' members.
//!
//! Only the protocol's own code runs at those addresses, and it never delegates a call. No other contract can therefore forge
//! an action, and no block before protocol version 4 has one.

use super::Owners;
use super::actions::{Action, ActionKind};
use crate::system_state::{PartyView, deadline_time};
use quorate_types::contracts::{Arguments, ESCROW, Log, REGISTRY, TRANSFER_TOPIC, account_address};
use quorate_types::receipt::Event;
use quorate_types::state::HoldState;
use quorate_types::{AccountId, Address, Amount, Word};

// The Solidity signatures of the events. Their indexed arguments are in the topics, and the others in the data.
const FORCED: &str = "ForcedTransferReason(address,address,bytes32,uint256,address,string)";
const CREATED: &str = "HoldCreated(bytes32,address,address,address,uint256,uint64,bytes32,address)";
const DECIDED: &str = "HoldDecided(bytes32,address,address,uint8,bytes32,address,address)";
const PAID: &str = "HoldPaid(bytes32,address,address,address,uint256)";
const SEIZED: &str = "HoldSeized(bytes32,address,address,uint256)";
const MOVED: &str = "Moved(bytes32,bytes32,bytes32)";

impl Action {
    /// Returns the actions of a committed transaction, given its sender and the events in its receipt. A native account's id is
    /// known only if it is the sender or a call changed its balance.
    #[must_use]
    pub fn all_of(sender: AccountId, events: &[Event]) -> Vec<Self> {
        let mut actions = Vec::new();
        for event in events {
            actions.append(&mut Self::of_logs(event.logs()));
        }
        if actions.is_empty() {
            return actions;
        }
        let mut owners = Owners::default();
        owners.add_account(sender);
        for change in events.iter().flat_map(Event::balance_changes) {
            owners.add_account(change.account);
            owners.add_asset(change.asset);
        }
        for action in &mut actions {
            action.identify(&mut |address| owners.get(address));
        }
        actions
    }

    /// Returns the actions that logs report, in order. Logs name Ethereum addresses, so add the ids with [`Self::identify`].
    #[must_use]
    pub fn of_logs(logs: &[Log]) -> Vec<Self> {
        Self::with_sources(logs).map(|(action, _)| action).collect()
    }

    /// Returns the actions of [`Self::of_logs`], each with the positions of the logs from which it is decoded. Both
    /// positions are the same, except for a forced transfer out of a hold, which takes two logs.
    pub fn with_sources(logs: &[Log]) -> impl Iterator<Item = (Self, [usize; 2])> {
        // The escrow names the parties of a hold before the token reports a forced transfer out of it.
        let mut seized = None;
        logs.iter().enumerate().filter_map(move |(index, log)| {
            let action = match (log.address, &log.topics[..]) {
                (ESCROW, &[topic, _, payer, beneficiary]) if is(topic, SEIZED) => {
                    seized = Some((index, (payer, beneficiary)));
                    None
                }
                (ESCROW, _) => of_escrow(log),
                (REGISTRY, &[topic, account, _, Word::ZERO]) if is(topic, MOVED) => Some(departure(account)),
                (token, _) if token.is_asset() => of_token(log, seized.map(|(_, parties)| parties)),
                _ => None,
            }?;
            let is_seizure = action.kind == ActionKind::ForcedTransfer && action.hold.is_some();
            let first = seized.filter(|_| is_seizure).map_or(index, |(index, _)| index);
            Some((action, [first, index]))
        })
    }
}

fn is(topic: Word, signature: &str) -> bool {
    topic == Word::keccak(signature.as_bytes())
}

fn unless_zero(word: Word) -> Option<Word> {
    (word != Word::ZERO).then_some(word)
}

#[inline(never)]
fn party(word: Word) -> Option<PartyView> {
    let address = Address::from_word(unless_zero(word)?);
    Some(PartyView {
        ethereum_address: address,
        account: (!address.is_reserved()).then(|| address.account()),
    })
}

fn departure(account: Word) -> Action {
    let account = AccountId(account.0);
    let from = PartyView { ethereum_address: account_address(account), account: Some(account) };
    Action { kind: ActionKind::AccountLeft, from: Some(from), ..Action::default() }
}

/// Decodes a log of an asset's token. `seized` has the payer and the beneficiary from the latest `HoldSeized` log.
fn of_token(log: &Log, seized: Option<(Word, Word)>) -> Option<Action> {
    let (kind, from, to, hold) = match log.topics[..] {
        [TRANSFER_TOPIC, Word::ZERO, to] => (ActionKind::TokenMinted, Word::ZERO, to, None),
        [TRANSFER_TOPIC, from, Word::ZERO] => (ActionKind::TokenBurned, from, Word::ZERO, None),
        [topic, from, to, hold] if is(topic, FORCED) => {
            (ActionKind::ForcedTransfer, from, to, unless_zero(hold))
        }
        _ => return None,
    };
    let (from, beneficiary) = if hold.is_some() { seized? } else { (from, Word::ZERO) };
    let mut data = Arguments::new(&log.data);
    Some(Action {
        kind,
        token: Some(log.address),
        from: party(from),
        to: party(to),
        beneficiary: party(beneficiary),
        hold,
        amount: data.number().map(Amount),
        by: data.word().and_then(party),
        reason: data.tail().map(reason_text),
        ..Action::default()
    })
}

/// Converts a reason to text. Solidity accepts any bytes as a string, and PostgreSQL cannot store a zero byte.
fn reason_text(bytes: &[u8]) -> String {
    let text = str::from_utf8(bytes).ok().filter(|_| !bytes.contains(&0));
    text.map_or_else(|| hex::encode_prefixed(bytes), str::to_owned)
}

fn of_escrow(log: &Log) -> Option<Action> {
    let [topic, hold, payer, to] = log.topics[..] else { return None };
    let mut action = Action { hold: Some(hold), from: party(payer), to: party(to), ..Action::default() };
    let mut data = Arguments::new(&log.data);
    if is(topic, DECIDED) {
        action.kind = match HoldState::from_number(data.number()?)? {
            HoldState::Claimed => ActionKind::HoldClaimed,
            HoldState::Released => ActionKind::HoldReleased,
            HoldState::Refunded => ActionKind::HoldRefunded,
            _ => return None,
        };
        action.preimage = data.word().filter(|_| action.kind == ActionKind::HoldClaimed);
        action.token = data.word().map(Address::from_word);
        action.arbiter = data.word().and_then(party);
        return Some(action);
    }
    action.token = data.word().map(Address::from_word);
    action.amount = data.number().map(Amount);
    if is(topic, PAID) {
        action.kind = ActionKind::HoldPaid;
        return Some(action);
    }
    action.kind = ActionKind::HoldCreated;
    action.deadline_ms = data.number().map(deadline_time);
    action.digest = data.word().and_then(unless_zero);
    action.arbiter = data.word().and_then(party);
    is(topic, CREATED).then_some(action)
}
