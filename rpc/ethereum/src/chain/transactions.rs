//! Selects the transactions and logs that the Ethereum API shows (C34).

use quorate_ledger::CommittedBlock;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{Log, account_address, asset_address};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{AccountId, Address, Amount, AssetId, Transaction, Word};
use std::borrow::Cow;
use std::sync::LazyLock;

static TRANSFER_TOPIC: LazyLock<Word> = LazyLock::new(|| Word::keccak(b"Transfer(address,address,uint256)"));

/// A committed transaction that the API shows. All indexes count only shown transactions and their logs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shown<'a> {
    pub(crate) transaction: &'a Transaction,
    pub(crate) receipt: &'a Receipt,
    /// The position among all transactions of the block.
    pub(crate) position: usize,
    pub(crate) index: usize,
    pub(crate) first_log_index: usize,
    pub(crate) log_count: usize,
    pub(crate) gas_used: u64,
    pub(crate) cumulative_gas_used: u64,
}

impl<'a> Shown<'a> {
    pub(crate) fn logs(&self) -> impl Iterator<Item = Cow<'a, Log>> + use<'a> {
        self.receipt.events.iter().flat_map(|event| {
            let derived = movement(event).and_then(transfer_log).map(Cow::Owned);
            emitted(event).iter().map(Cow::Borrowed).chain(derived)
        })
    }
}

/// Returns the Keccak-256 hash of an Ethereum transaction, or the id of a native one.
pub(crate) fn hash_of(transaction: &Transaction) -> Word {
    transaction.ethereum_raw().map_or_else(|| Word(transaction.id().0), Word::keccak)
}

/// Returns the Ethereum transactions of a block, and the native ones that have a contract call or a log.
pub(crate) fn shown(block: &CommittedBlock) -> impl Iterator<Item = Shown<'_>> {
    let (mut count, mut logs, mut gas) = (0, 0, 0);
    let all = block.block.transactions.iter().zip(&block.receipts).enumerate();
    all.filter_map(move |(position, (transaction, receipt))| {
        let events = || receipt.events.iter();
        let log_count =
            events().map(|event| emitted(event).len() + usize::from(movement(event).is_some())).sum();
        let steps = &transaction.body().instructions;
        if log_count == 0 && steps.iter().all(|step| step.instruction.gas_limit().is_none()) {
            return None;
        }
        let (index, first_log_index, gas_used) = (count, logs, events().map(gas_used).sum());
        count += 1;
        logs += log_count;
        gas += gas_used;
        let cumulative_gas_used = gas;
        Some(Shown {
            transaction,
            receipt,
            position,
            index,
            first_log_index,
            log_count,
            gas_used,
            cumulative_gas_used,
        })
    })
}

const fn gas_used(event: &Event) -> u64 {
    match event {
        Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. } => *gas_used,
        _ => 0,
    }
}

fn emitted(event: &Event) -> &[Log] {
    if let Event::ContractRan { logs, .. } = event { logs } else { &[] }
}

/// A native transfer, mint or burn.
struct Movement {
    asset: AssetId,
    from: Option<AccountId>,
    to: Option<AccountId>,
    amount: Amount,
}

/// Returns the movement of an asset other than the native unit, which has no ERC-20 address.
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
    let topics = List::new(vec![*TRANSFER_TOPIC, topic(from), topic(to)]).ok()?;
    Some(Log::new(asset_address(asset), topics, Bytes::new(Word::from(amount.0).0.to_vec()).ok()?))
}
