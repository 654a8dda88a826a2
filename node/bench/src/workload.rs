//! Builds and signs the transactions before a run starts, because signing costs more than the rest of the load generator.

use crate::accounts::{Account, Accounts};
use crate::erc20::Token;
use crate::error::BenchError;
use crate::options::{Kind, Options};
use crate::schedule::Schedule;
use crate::setup::check_running;
use quorate_rpc_client::types::operations::Operation;
use quorate_types::codec::{Bytes, DecodeError, List};
use quorate_types::instruction::{Instruction, Step};
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Nonce, Transaction, TransactionBody, TransactionId,
};
use quorate_types::{Height, transaction::ChainTag};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};

/// The maximum number of transactions in a run. Each takes about 230 bytes of memory, plus its payload.
pub(crate) const SIGNED_AHEAD_MAX: usize = 25_000_000;
/// The bytes of the length prefix before each transaction.
const LENGTH_BYTES: usize = size_of::<u32>();
/// The number of data entries that each account overwrites in turn, so that the state does not grow during a
/// run.
const DATA_KEYS: u64 = 16;
/// The number of transactions that are signed between two checks of the stop signal.
const POLL_INTERVAL: usize = 256;

/// The signed transactions of one sending connection. They are stored back to back with length prefixes, so
/// that any run of them can be copied into a request as it is.
#[derive(Debug, Default)]
pub(crate) struct LaneWork {
    bytes: Vec<u8>,
    /// The end offset of each transaction in the buffer.
    ends: Vec<usize>,
}

impl LaneWork {
    /// Returns the transactions at these positions, encoded as a Borsh list without its leading count.
    pub(crate) fn encoded_range(&self, places: std::ops::Range<usize>) -> &[u8] {
        let end =
            |place: usize| place.checked_sub(1).and_then(|last| self.ends.get(last)).copied().unwrap_or(0);
        self.bytes.get(end(places.start)..end(places.end)).unwrap_or_default()
    }

    /// Appends the bytes of one transaction.
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        const _: () = assert!(TRANSACTION_BYTES_MAX <= u32::MAX as usize);
        self.bytes.extend((bytes.len() as u32).to_le_bytes());
        self.bytes.extend(bytes);
        self.ends.push(self.bytes.len());
    }
}

/// The first 96 bits of a transaction's id, which are enough to tell the transactions of a run apart.
type ShortId = [u8; 12];

fn short(id: &TransactionId) -> ShortId {
    std::array::from_fn(|index| id.0[index])
}

/// All signed transactions of a run.
#[derive(Debug)]
pub(crate) struct Workload {
    /// The transactions of each sending connection (lane).
    pub(crate) lanes: Vec<LaneWork>,
    /// The mapping from transaction ids to their numbers in the run.
    numbers: HashMap<ShortId, u32>,
}

impl Workload {
    /// Returns the number of a transaction, or `None` if it does not belong to the run.
    pub(crate) fn number_of(&self, id: &TransactionId) -> Option<usize> {
        self.numbers.get(&short(id)).map(|number| *number as usize)
    }

    /// Returns the mean size of a transaction in bytes.
    pub(crate) fn mean_bytes(&self) -> f64 {
        let count: usize = self.lanes.iter().map(|lane| lane.ends.len()).sum();
        let bytes: usize = self.lanes.iter().map(|lane| lane.bytes.len()).sum();
        (bytes - count * LENGTH_BYTES) as f64 / count.max(1) as f64
    }
}

/// The settings from which all transactions of a run are built.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WorkloadSettings<'a> {
    /// The id of the chain for which the transactions are signed.
    pub(crate) chain: ChainId,
    /// The options, which give the kinds of transaction and their contents.
    pub(crate) options: &'a Options,
    /// The token contract of the `erc20` workload.
    pub(crate) token: Option<Token>,
    /// The issued asset of each kind of transaction that has one. The other kinds move the native asset.
    pub(crate) assets: &'a [(Kind, AssetId)],
}

/// Signs all transactions of the schedule, on one thread per core, but at most one per connection.
///
/// # Errors
/// Fails if there are too many transactions, or if the run is stopped.
pub(crate) fn sign(
    settings: WorkloadSettings<'_>,
    accounts: &Accounts,
    schedule: Schedule,
    stop: &AtomicBool,
) -> Result<Workload, BenchError> {
    let count = schedule.count;
    let lanes = schedule.lanes;
    if count > SIGNED_AHEAD_MAX {
        return Err(BenchError::Invalid(format!(
            "--rate multiplied by --duration is {count} transactions, but the benchmark can sign at most \
             {SIGNED_AHEAD_MAX} in advance. Lower one of the two options"
        )));
    }
    let workers = std::thread::available_parallelism().map_or(1, usize::from).min(lanes);
    let sign_lane = |lane| sign_lane(settings, &accounts.0, schedule, lane, stop);
    let mut signed: Vec<_> = std::thread::scope(|scope| {
        let share =
            |worker| (worker..lanes).step_by(workers).map(|lane| (lane, sign_lane(lane))).collect::<Vec<_>>();
        let working: Vec<_> = (0..workers).map(|worker| scope.spawn(move || share(worker))).collect();
        working.into_iter().filter_map(|worker| worker.join().ok()).flatten().collect()
    });
    check_running(stop)?;
    signed.sort_unstable_by_key(|(lane, _)| *lane);
    let mut work = Workload { lanes: Vec::with_capacity(lanes), numbers: HashMap::with_capacity(count) };
    for (lane, done) in signed {
        let (transactions, ids) = done.map_err(|error| {
            BenchError::Invalid(format!("cannot build the benchmark's transactions: {}", error.0))
        })?;
        let numbered = ids.into_iter().enumerate();
        // A number fits into 32 bits, because it is below `SIGNED_AHEAD_MAX`.
        work.numbers.extend(numbered.map(|(place, id)| (id, schedule.number(lane, place) as u32)));
        work.lanes.push(transactions);
    }
    Ok(work)
}

fn sign_lane(
    settings: WorkloadSettings<'_>,
    accounts: &[Account],
    schedule: Schedule,
    lane: usize,
    stop: &AtomicBool,
) -> Result<(LaneWork, Vec<ShortId>), DecodeError> {
    let count = schedule.of_lane(lane);
    let mut work = LaneWork::default();
    let mut ids = Vec::new();
    for place in 0..count {
        if place % POLL_INTERVAL == 0 && stop.load(Ordering::Relaxed) {
            break;
        }
        if place == POLL_INTERVAL {
            // A buffer of gigabytes that grows by doubling would need twice its size while it is copied.
            let expected = (work.bytes.len() / place + 1) * (count - place);
            work.bytes.try_reserve_exact(expected).map_err(|_| too_large(expected * schedule.lanes))?;
            work.ends.reserve_exact(count - place);
            ids.reserve_exact(count - place);
        }
        let number = schedule.number(lane, place);
        let transaction = make(settings, accounts, schedule.lanes, number)?;
        ids.push(short(&transaction.id()));
        work.push(transaction.bytes());
    }
    Ok((work, ids))
}

fn too_large(bytes: usize) -> DecodeError {
    let mib = bytes >> 20;
    DecodeError(format!("they need {mib} MiB of memory. Lower --rate, --duration or --payload"))
}

/// Returns a value that differs for each account and nonce and cannot be compressed, so that a node which compresses or
/// deduplicates its data gains nothing that real data would not give it.
fn random_value(account: AccountId, nonce: Nonce, bytes: usize) -> Vec<u8> {
    let mut value = vec![0; bytes];
    blake3::Hasher::new().update(&account.0).update(&nonce.0.to_le_bytes()).finalize_xof().fill(&mut value);
    value
}

/// Builds transaction `number`. Its receiver is the next account that uses the same connection, so that each
/// account receives funds as fast as it spends them.
fn make(
    settings: WorkloadSettings<'_>,
    accounts: &[Account],
    lanes: usize,
    number: usize,
) -> Result<Transaction, DecodeError> {
    let Options { mix, payload, operation, gas, .. } = settings.options;
    let at = number % accounts.len();
    let round = number / accounts.len();
    let own = &accounts[at];
    let next = &accounts[(at + lanes) % accounts.len()];
    let nonce = Nonce(own.nonce.0 + round as u64);
    let kind = mix.get((number + round) % mix.len().max(1)).copied().unwrap_or(Kind::Transfer);
    let text = vec![b'x'; *payload];
    let asset =
        settings.assets.iter().find(|(of, _)| *of == kind).map_or(AssetId::NATIVE, |(_, asset)| *asset);
    let pay = |to: AccountId, memo| Instruction::Transfer { to, asset, amount: Amount(1), memo };
    let (steps, keys): (Vec<Step>, Vec<_>) = match kind {
        Kind::Transfer | Kind::Asset | Kind::Controlled => {
            (vec![pay(next.address, Bytes::new(text)?).into()], vec![&own.key])
        }
        Kind::Erc20 => {
            let token = settings.token.ok_or_else(|| DecodeError("the token is not deployed".into()))?;
            return token.transfer(own, nonce, next.address, 1);
        }
        Kind::Data => {
            let key = Bytes::new(format!("bench-{}", nonce.0 % DATA_KEYS).into_bytes())?;
            let value = Bytes::new(random_value(own.address, nonce, *payload))?;
            let put = Instruction::PutData { namespace: own.address, key, value };
            (vec![put.into()], vec![&own.key])
        }
        Kind::Service => {
            let operation = operation.as_deref().unwrap_or_default().replace("{account}", &at.to_string());
            let operation = Bytes::new(format!("{operation:0$}", *payload).into_bytes())?;
            let call = Operation::CallService { operation }.instruction_with_gas(*gas);
            (vec![call.into()], vec![&own.key])
        }
        Kind::Atomic => {
            let there = pay(next.address, Bytes::new(text)?).into();
            // The only account of a connection pays itself.
            let back = pay(own.address, Bytes::default());
            let is_same_account = own.address == next.address;
            let keys = if is_same_account { vec![&own.key] } else { vec![&own.key, &next.key] };
            (vec![there, if is_same_account { back.into() } else { back.by(next.address) }], keys)
        }
    };
    let body = TransactionBody {
        chain: ChainTag::from(settings.chain),
        account: own.address,
        nonce,
        valid_until: Height::ZERO,
        sponsor: None,
        instructions: List::new(steps)?,
    };
    Transaction::sign(body, settings.chain, &keys)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::decode;
    use quorate_types::crypto::SecretKey;
    use std::collections::BTreeMap;
    use std::time::Duration;

    const CHAIN: ChainId = ChainId([7; 32]);
    type Many = List<Transaction, 0, 1_000>;

    fn accounts(count: u8) -> Accounts {
        let account = |seed| {
            let key = SecretKey::from_seed(&[seed; 32]);
            Account { address: key.public().into(), key, wallet: None, nonce: Nonce(5), balance: 0 }
        };
        Accounts((1..=count).map(account).collect())
    }

    fn work(rate: u32, lanes: usize, accounts: &Accounts, mix: &[Kind]) -> (Schedule, Workload) {
        let schedule = Schedule::new(rate, Duration::from_secs(1), lanes);
        let settings = WorkloadSettings {
            chain: CHAIN,
            options: &Options { mix: mix.to_vec(), payload: 9, ..Options::default() },
            token: None,
            assets: &[],
        };
        (schedule, sign(settings, accounts, schedule, &AtomicBool::new(false)).unwrap())
    }

    #[test]
    fn every_transaction_is_authentic_and_each_accounts_nonces_follow_one_another() {
        let accounts = accounts(6);
        for mix in [&[Kind::Transfer][..], &[Kind::Transfer, Kind::Data, Kind::Atomic]] {
            let (schedule, work) = work(20, 3, &accounts, mix);
            assert_eq!(work.numbers.len(), 20);
            let mut next: BTreeMap<AccountId, (usize, Nonce)> = BTreeMap::new();
            for (lane, transactions) in work.lanes.iter().enumerate() {
                let count = schedule.of_lane(lane);
                let list = [&(count as u32).to_le_bytes(), transactions.encoded_range(0..count)].concat();
                for (place, transaction) in decode::<Many>(&list).unwrap().iter().enumerate() {
                    assert!(transaction.verify_signatures(CHAIN));
                    let number = schedule.number(lane, place);
                    assert_eq!(work.number_of(&transaction.id()), Some(number));
                    let body = transaction.body();
                    let (of, nonce) = next.entry(body.account).or_insert((lane, Nonce(5)));
                    assert_eq!((*of, *nonce), (lane, body.nonce), "one lane, in order");
                    *nonce = nonce.next();
                }
            }
            assert_eq!(next.len(), 6);
        }
    }

    #[test]
    fn any_stretch_is_the_inside_of_a_request() {
        let (_, work) = work(10, 1, &accounts(2), &[Kind::Transfer]);
        let list = [&3_u32.to_le_bytes(), work.lanes[0].encoded_range(4..7)].concat();
        let numbers: Vec<_> =
            decode::<Many>(&list).unwrap().iter().map(|t| work.number_of(&t.id()).unwrap()).collect();
        assert_eq!(numbers, [4, 5, 6]);
        assert!(work.lanes[0].encoded_range(4..4).is_empty());
    }

    #[test]
    fn the_mean_size_excludes_the_length_prefixes() {
        let (_, work) = work(2 * POLL_INTERVAL as u32, 1, &accounts(2), &[Kind::Transfer]);
        let first = make(
            WorkloadSettings {
                chain: CHAIN,
                options: &Options { payload: 9, ..Options::default() },
                token: None,
                assets: &[],
            },
            &accounts(2).0,
            1,
            0,
        );
        assert!((work.mean_bytes() - first.unwrap().bytes().len() as f64).abs() < 1e-9);
    }

    #[test]
    fn data_values_are_distinct_and_use_all_bytes() {
        let value = |account, nonce| random_value(AccountId([account; 32]), Nonce(nonce), 16_384);
        assert!(value(1, 0) != value(1, 1) && value(1, 0) != value(2, 0));
        assert_eq!(value(1, 0).into_iter().collect::<std::collections::BTreeSet<_>>().len(), 256);
    }

    #[test]
    fn so_many_are_signed_ahead_and_more_are_refused_with_what_to_do() {
        let schedule = Schedule::new(1, Duration::from_secs(SIGNED_AHEAD_MAX as u64), 1);
        assert_eq!(schedule.count, SIGNED_AHEAD_MAX);
        let settings = WorkloadSettings {
            chain: CHAIN,
            options: &Options { mix: vec![Kind::Data], ..Options::default() },
            token: None,
            assets: &[],
        };
        let stop = AtomicBool::new(true);
        let told = |count: u64| {
            let schedule = Schedule::new(1, Duration::from_secs(count), 1);
            sign(settings, &accounts(1), schedule, &stop).unwrap_err().to_string()
        };
        assert!(told(SIGNED_AHEAD_MAX as u64).contains("stopped"), "it had begun");
        assert!(told(SIGNED_AHEAD_MAX as u64 + 1).contains("Lower one"));
    }
}
