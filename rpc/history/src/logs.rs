//! The logs of a transaction as Ethereum tools see them (rule C34 in `docs/internals/contracts.md`).
//!
//! They are the logs that contracts emitted, and an ERC-20 `Transfer` log for each native transfer, mint or burn of an
//! asset other than the native unit.

use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{Log, TRANSFER_TOPIC, account_address, asset_address};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{AccountId, Address, Amount, AssetId, Transaction, Word};
use std::borrow::Cow;

/// Returns the logs of a receipt in order.
pub fn of_receipt(receipt: &Receipt) -> impl Iterator<Item = Cow<'_, Log>> {
    receipt.events.iter().flat_map(of_event)
}

/// Returns the logs of a contract call, or the `Transfer` log of a native transfer, mint or burn.
pub fn of_event(event: &Event) -> impl Iterator<Item = Cow<'_, Log>> {
    event.logs().iter().map(Cow::Borrowed).chain(movement(event).and_then(transfer_log).map(Cow::Owned))
}

/// Returns the number of items in [`of_event`], without building them.
#[must_use]
pub fn count(event: &Event) -> usize {
    event.logs().len() + usize::from(movement(event).is_some())
}

/// Returns whether Ethereum tools see a transaction. They see every Ethereum transaction, and the native ones that have a
/// contract call or a log.
#[must_use]
pub fn is_shown(transaction: &Transaction, receipt: &Receipt) -> bool {
    transaction.body().instructions.iter().any(|step| step.instruction.gas_limit().is_some())
        || receipt.events.iter().any(|event| count(event) > 0)
}

/// A native transfer, mint or burn.
struct Movement {
    asset: AssetId,
    from: Option<AccountId>,
    to: Option<AccountId>,
    amount: Amount,
}

/// Returns the transfer, mint or burn that an event reports. Returns `None` for the chain's native unit,
/// which has no ERC-20 address.
fn movement(event: &Event) -> Option<Movement> {
    let movement = match *event {
        Event::Transferred { from, to, asset, amount } => {
            Movement { asset, from: Some(from), to: Some(to), amount }
        }
        Event::Minted { asset, to, amount } => Movement { asset, from: None, to: Some(to), amount },
        Event::Burned { asset, from, amount } => Movement { asset, from: Some(from), to: None, amount },
        _ => return None,
    };
    (movement.asset != AssetId::NATIVE).then_some(movement)
}

fn transfer_log(Movement { asset, from, to, amount }: Movement) -> Option<Log> {
    let topic =
        |account: Option<AccountId>| Word::from(account.map_or_else(Address::default, account_address));
    let topics = List::new(vec![TRANSFER_TOPIC, topic(from), topic(to)]).ok()?;
    Some(Log::new(asset_address(asset), topics, Bytes::new(Word::from(amount.0).0.to_vec()).ok()?))
}
