//! Tests of which transactions a full mempool accepts, and which it evicts.

use super::super::block_selection::{AGAIN_MAX, Eligibility, PASSED_MAX};
use super::super::eviction_order::{Amount, Share};
use super::super::round_robin::Place;
use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use quorate_types::instruction::DATA_VALUE_BYTES_MAX;
use std::sync::LazyLock;

const ANY: Height = Height(1);

/// Returns the number and size of the evictable transactions, summed over all eviction ranks.
fn evictable(share: &Share) -> Amount {
    share.behind + share.deferred + share.gapped
}

fn key(from: u32) -> SecretKey {
    let mut seed = [7; 32];
    seed[..4].copy_from_slice(&from.to_be_bytes());
    SecretKey::from_seed(&seed)
}

fn account(from: u32) -> AccountId {
    key(from).public().into()
}

/// Builds a payment of about 200 bytes, or a data transaction of about `bytes` bytes.
fn sized(from: u32, nonce: u64, bytes: usize) -> Transaction {
    let key = key(from);
    let memo = Bytes::default();
    let own: AccountId = key.public().into();
    let steps = if bytes == 0 {
        vec![Instruction::Transfer {
            to: own,
            asset: AssetId::NATIVE,
            amount: quorate_types::ids::Amount(1),
            memo,
        }]
    } else {
        let put = |name: u8, bytes: usize| Instruction::PutData {
            namespace: own,
            key: Bytes::new(vec![name]).unwrap(),
            value: Bytes::new(vec![0; bytes]).unwrap(),
        };
        let first = bytes.min(DATA_VALUE_BYTES_MAX);
        let more = (bytes > first).then(|| put(2, bytes - first));
        [put(1, first)].into_iter().chain(more).collect()
    };
    let chain = ChainId([1; 32]);
    let body = TransactionBody::new(chain, own, Nonce(nonce), steps).unwrap();
    Transaction::sign(body, chain, &[&key]).unwrap()
}

fn ids(transactions: &[Transaction]) -> Vec<TransactionId> {
    transactions.iter().map(Transaction::id).collect()
}

fn eligibility(may: bool) -> Eligibility {
    if may { Eligibility::Due } else { Eligibility::None }
}

fn put(mempool: &mut Mempool, from: u32, nonce: u64, bytes: usize) -> Result<Vec<Transaction>, Refused> {
    mempool.insert(sized(from, nonce, bytes), None, Nonce(0), NOW)
}

#[test]
fn bytes_behind_a_gap_are_bounded_and_who_has_most_of_them_gives_way() {
    let limits = Limits { bytes_max: 8 * 64 * 1024, ..Limits::default() };
    assert_eq!(limits.account_bytes_max(), 65_536);
    let mut mempool = Mempool::new(limits);
    for nonce in [1, 2, 3] {
        put(&mut mempool, 1, nonce, 20_000).unwrap();
    }
    let refused = Refused::Gapped { missing: Nonce(0), found: Nonce(4) };
    assert_eq!(put(&mut mempool, 1, 4, 20_000), Err(refused), "it has too much itself");
    let left = put(&mut mempool, 2, 1, 10_000).unwrap();
    assert_eq!(ids(&left), [sized(1, 3, 20_000).id()], "the last of who has most");
    let refused = Refused::Gapped { missing: Nonce(0), found: Nonce(2) };
    assert_eq!(put(&mut mempool, 2, 2, 28_000), Err(refused), "then it would have most");
    assert_eq!(mempool.displaced(), 1);
    // The missing nonce is accepted, however many transactions wait behind it.
    put(&mut mempool, 1, 3, 10_000).unwrap();
    assert_eq!(put(&mut mempool, 1, 0, 0), Ok(Vec::new()));
    assert_eq!(mempool.gapped(), 1);
}

#[test]
fn what_one_account_may_have_is_bounded_and_its_next_comes_in_all_the_same() {
    let limits = Limits { bytes_max: 8 * 64 * 1024, ..Limits::default() };
    let mut mempool = Mempool::new(limits);
    for nonce in [0, 1, 2] {
        put(&mut mempool, 1, nonce, 20_000).unwrap();
    }
    assert_eq!(put(&mut mempool, 1, 3, 20_000), Err(Refused::Full));
    put(&mut mempool, 1, 3, 0).unwrap();
    for nonce in [1, 2, 3] {
        put(&mut mempool, 2, nonce, 20_000).unwrap();
    }
    assert_eq!(ids(&put(&mut mempool, 2, 0, 20_000).unwrap()), [sized(2, 3, 20_000).id()], "its own last");
}

/// In a full mempool, an account's next transaction evicts those furthest from inclusion first, and never
/// evicts another account's next transaction.
#[test]
fn what_is_furthest_from_a_block_goes_first() {
    let mut mempool = Mempool::new(Limits { transactions_max: 8, ..Limits::default() });
    for (from, nonce) in [(1, 0), (1, 1), (1, 2), (2, 0), (2, 1), (3, 0), (4, 0), (5, 1)] {
        put(&mut mempool, from, nonce, 0).unwrap();
    }
    mempool.defer(&[account(3)]);
    let went = |mempool: &mut Mempool, from| ids(&put(mempool, from, 0, 0).unwrap());
    let gone = [(5, 1), (3, 0), (1, 2)].map(|(from, nonce)| [sized(from, nonce, 0).id()]);
    assert_eq!([6, 7, 8].map(|from| went(&mut mempool, from)), gone);
    // A sender can only evict from an account that would still hold more than the sender.
    assert_eq!(put(&mut mempool, 6, 1, 0), Err(Refused::Full));
    let rest = [(1, 1), (2, 1)].map(|(from, nonce)| sized(from, nonce, 0).id());
    let mut last = [went(&mut mempool, 9), went(&mut mempool, 10)].concat();
    last.sort_by_key(|id| *id != rest[0]);
    assert_eq!(last, rest);
    assert_eq!(put(&mut mempool, 11, 0, 0), Err(Refused::Full), "all of it comes next");
    let next = mempool.batch(ANY, 9, 1 << 20, |_| Some(Nonce(0)), |_| true);
    assert_eq!(
        next.iter().map(|one| one.body().account).collect::<Vec<_>>(),
        [1, 2, 4, 6, 7, 8, 9, 10].map(account)
    );
}

/// Many accounts fill the mempool with long next transactions, and a payment is still accepted.
#[test]
fn a_quarter_of_the_pool_is_for_short_ones() {
    const ALL: usize = 256 * 1024;
    let mut mempool = Mempool::new(Limits { bytes_max: ALL, ..Limits::default() });
    let long = (0..20).take_while(|from| put(&mut mempool, *from, 0, 28_000).is_ok()).count();
    assert_eq!(long, 9);
    let short = SHORT_BYTES_MAX - (sized(99, 0, 500).bytes().len() - 500);
    assert_eq!(sized(99, 0, short).bytes().len(), SHORT_BYTES_MAX);
    let mut others = 100..;
    while mempool.bytes() + SHORT_BYTES_MAX <= ALL {
        put(&mut mempool, others.next().unwrap(), 0, short).unwrap();
    }
    assert_eq!(put(&mut mempool, 99, 0, short + 1), Err(Refused::Full));
    let mut left = Vec::new();
    while let Ok(some) = put(&mut mempool, others.next().unwrap(), 0, short) {
        left.extend(some.iter().map(|one| one.body().account));
    }
    assert_eq!(left, [8, 7, 6].map(account), "the last to come went first");
    assert!(mempool.round_robin.long_bytes() <= ALL / 4 * 3 && mempool.bytes() + SHORT_BYTES_MAX > ALL);
    let oldest = mempool.upcoming(ANY, |_| Some(Nonce(0)), |_| Eligibility::Due).oldest;
    assert_eq!(oldest.unwrap().body().account, account(0));
}

#[test]
fn who_can_t_be_in_a_block_now_stands_aside_and_is_looked_at_again() {
    let mut mempool = Mempool::new(Limits::default());
    let count = AGAIN_MAX as u32 + 2;
    for from in 0..count {
        put(&mut mempool, from, 0, 0).unwrap();
    }
    let look = |mempool: &mut Mempool, may: Option<u32>| {
        let mut looks = 0;
        let found = mempool.upcoming(
            ANY,
            |_| Some(Nonce(0)),
            |one| {
                looks += 1;
                eligibility(may.is_some_and(|from| one.body().account == account(from)))
            },
        );
        assert_eq!(found.any, found.oldest.is_some());
        (found.oldest.map(|one| one.body().account), looks)
    };
    assert_eq!(look(&mut mempool, None), (None, count as usize));
    assert!(!mempool.fills(1, 1), "nothing of it fills a block");
    assert_eq!(look(&mut mempool, Some(count - 1)), (None, AGAIN_MAX), "not its turn yet");
    assert_eq!(look(&mut mempool, Some(count - 1)), (Some(account(count - 1)), AGAIN_MAX + 1));
    assert!(matches!(mempool.accounts[&account(count - 1)].place, Some(Place::Line(_))));
    put(&mut mempool, 1_000, 0, 0).unwrap();
    assert_eq!(look(&mut mempool, Some(1_000)), (Some(account(1_000)), AGAIN_MAX + 2));
    mempool.committed(ANY, &[sized(1_000, 0, 0)], |_| None);
    assert!(matches!(mempool.accounts[&account(0)].place, Some(Place::Deferred(_))));
}

/// A transaction that is temporarily exempt from censorship detection delays no other account, and is not
/// examined on every call.
#[test]
fn whose_next_one_is_excused_goes_to_the_end_of_the_line() {
    let mut mempool = Mempool::new(Limits::default());
    let count = AGAIN_MAX as u32 + 2;
    for from in 0..=count {
        put(&mut mempool, from, 0, 0).unwrap();
    }
    let mut look = || {
        let mut looks = 0;
        let excused = |one: &Transaction| {
            looks += 1;
            if one.body().account == account(count) { Eligibility::Due } else { Eligibility::Excused }
        };
        let found = mempool.upcoming(ANY, |_| Some(Nonce(0)), excused);
        (found.any, found.oldest.map(|one| one.body().account), looks)
    };
    assert_eq!(look(), (true, None, AGAIN_MAX));
    assert_eq!(look(), (true, Some(account(count)), 3));
    assert_eq!(look(), (true, Some(account(count)), 1));
}

#[test]
fn a_block_is_not_sought_in_all_of_the_pool() {
    let mut mempool = Mempool::new(Limits::default());
    for from in 0..PASSED_MAX as u32 + 2 {
        put(&mut mempool, from, 0, 0).unwrap();
    }
    let batch = |mempool: &Mempool, may: usize| {
        let may = account(may as u32);
        mempool.batch(ANY, 9, 1 << 20, |_| Some(Nonce(0)), |one| one.body().account == may).len()
    };
    assert_eq!([PASSED_MAX - 1, PASSED_MAX].map(|may| batch(&mempool, may)), [1, 0]);
}

#[test]
fn so_many_are_given_up_at_once() {
    let mut mempool = Mempool::new(Limits { age_max_ms: 10, ..Limits::default() });
    for nonce in 0..GIVEN_UP_MAX as u64 {
        put(&mut mempool, 1, nonce, 0).unwrap();
    }
    put(&mut mempool, 2, 0, 0).unwrap();
    let later = TimestampMs(NOW.0 + 10);
    assert_eq!([(); 3].map(|()| mempool.expire(later).len()), [GIVEN_UP_MAX, 1, 0]);
}

/// Each page of the mempool's listing equals the corresponding part of the whole list, wherever it starts.
#[test]
fn pages_are_those_of_the_whole_list() {
    let mut mempool = Mempool::new(Limits::default());
    // Every third account has a nonce gap, and some transactions have left the mempool.
    for from in 0..1_500 {
        for nonce in 0..2 {
            put(&mut mempool, from, nonce + u64::from(from % 3 == 0), 0).unwrap();
        }
    }
    for from in (0..1_500).filter(|from| from % 7 == 1) {
        mempool.remove(sized(from, 0, 0).id());
    }
    let all: Vec<_> = mempool.oldest().map(|(_, one)| one.id()).collect();
    assert_eq!(all.len(), mempool.len() - mempool.gapped());
    for skip in (0..all.len() + 50).step_by(97).chain([all.len() - 1, all.len()]) {
        let page: Vec<_> = mempool.oldest().skip(skip).take(10).map(|(_, one)| one.id()).collect();
        assert_eq!(page[..], all[skip.min(all.len())..(skip + 10).min(all.len())]);
    }
    let whole: Vec<_> = mempool.page(0, usize::MAX).map(Transaction::id).collect();
    assert_eq!((&whole[..all.len()], whole.len()), (&all[..], mempool.len()));
    for skip in (0..whole.len() + 50).step_by(97).chain([all.len() - 5, all.len(), whole.len() - 1]) {
        let page: Vec<_> = mempool.page(skip, 10).map(Transaction::id).collect();
        assert_eq!(page[..], whole[skip.min(whole.len())..(skip + 10).min(whole.len())]);
    }
}

/// The model's honest accounts. `FLOOD` has those of the attacker who floods the mempool.
const HONEST: std::ops::Range<u32> = 0..3;
const FLOOD: std::ops::Range<u32> = 10..58;
const LIMITS: Limits =
    Limits { transactions_max: 60, bytes_max: 1 << 20, per_account_max: 8, gapped_max: 12, age_max_ms: 300 };
/// Maps each account id to its number in the model.
static ACCOUNTS: LazyLock<HashMap<AccountId, u32>> =
    LazyLock::new(|| HONEST.chain(FLOOD).map(|from| (account(from), from)).collect());
/// The block size in bytes. It fits at least three long transactions, so every account is served within
/// `TURNS` blocks.
const BLOCK_BYTES: usize = 100 * 1024;
const TURNS: usize = (FLOOD.end - FLOOD.start + HONEST.end) as usize / 3;

struct Model {
    pool: Mempool,
    next: [u64; FLOOD.end as usize],
    /// For each honest account, the number of pending transactions and the number of blocks for which the
    /// first has waited.
    honest: [(u64, usize); HONEST.end as usize],
    /// Flooding accounts whose number modulo 4 is below this value cannot have transactions included at
    /// present.
    stuck: u32,
    now: TimestampMs,
}

impl Model {
    fn insert(&mut self, from: u32, ahead: u64, bytes: usize) -> Result<Vec<Transaction>, Refused> {
        let next = self.next[from as usize];
        self.pool.insert(sized(from, next + ahead, bytes), None, Nonce(next), self.now)
    }

    /// Submits a payment from an honest account, and asserts that it is accepted if it has the account's next
    /// nonce.
    fn pay(&mut self, from: u32) {
        let waiting = self.honest[from as usize].0;
        let taken = self.insert(from, waiting, 0);
        assert!(taken.is_ok() || waiting > 0, "{taken:?}");
        self.honest[from as usize].0 += u64::from(taken.is_ok());
    }

    fn commit(&mut self) {
        let next = self.next;
        let stuck = self.stuck;
        let from = |id| ACCOUNTS[&id];
        let nonce = |id| Some(Nonce(next[from(id) as usize]));
        let may = |one: &Transaction| {
            let from = from(one.body().account);
            HONEST.contains(&from) || from % 4 >= stuck
        };
        let found = self.pool.upcoming(ANY, nonce, |one| eligibility(may(one)));
        let batch = self.pool.batch(ANY, 6, BLOCK_BYTES, nonce, may);
        assert_eq!(found.any, !batch.is_empty());
        assert!(found.oldest.is_none_or(|oldest| batch.contains(&oldest)), "who has waited longest is in it");
        self.pool.committed(ANY, &batch, |_| None);
        for (waiting, blocks) in &mut self.honest {
            *blocks = if *waiting > 0 { *blocks + 1 } else { 0 };
        }
        for one in &batch {
            let from = from(one.body().account) as usize;
            self.next[from] += 1;
            if let Some((waiting, blocks)) = self.honest.get_mut(from) {
                (*waiting, *blocks) = (*waiting - 1, 0);
            }
        }
    }

    /// Recounts the honest accounts' pending transactions after eviction or expiry.
    fn recount(&mut self) {
        for (id, from) in ACCOUNTS.iter().filter(|(_, from)| HONEST.contains(from)) {
            let next = self.next[*from as usize];
            let queue = self.pool.accounts.get(id);
            let waits = |nonce: &u64| queue.is_some_and(|queue| queue.get(Nonce(*nonce)).is_some());
            self.honest[*from as usize].0 = (next..).take_while(waits).count() as u64;
        }
    }

    fn check(&mut self) {
        let mempool = &self.pool;
        let mut bytes = 0;
        let mut all = 0;
        let mut beside = Amount::default();
        let mut gapped = Amount::default();
        for queue in mempool.accounts.values() {
            assert!(!queue.is_empty() && queue.bytes() <= LIMITS.account_bytes_max());
            (bytes, beside, gapped) =
                (bytes + queue.bytes(), beside + evictable(&queue.share()), gapped + queue.share().gapped);
            all += queue.between(Nonce(0), Nonce(u64::MAX)).count();
        }
        assert_eq!((bytes, all), (mempool.bytes(), mempool.len()));
        assert_eq!((beside, gapped), (evictable(mempool.shares.total()), mempool.shares.total().gapped));
        assert!(bytes <= LIMITS.bytes_max && all <= LIMITS.transactions_max);
        assert_eq!(mempool.oldest().count(), all - gapped.transactions);
        assert_eq!(mempool.round_robin.order().count(), all - beside.transactions);
        let firsts = self.honest.map(|(waiting, blocks)| (waiting > 0, blocks));
        self.recount();
        for ((waited, blocks), (waiting, _)) in firsts.into_iter().zip(self.honest) {
            assert!(!waited || waiting > 0, "what comes next never leaves");
            assert!(blocks <= TURNS, "nobody waits for so many blocks");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, rng_seed: RngSeed::Fixed(38), ..ProptestConfig::default() })]

    /// An attacker with many accounts sends gapped, long or unincludable transactions. The mempool's limits
    /// still hold, and an honest account's next transaction is accepted, kept and included in turn.
    #[test]
    fn no_flood_keeps_others_out(
        steps in prop::collection::vec((0u8..16, FLOOD, 0u64..4, any::<bool>()), 100..400),
    ) {
        let mut model = Model {
            pool: Mempool::new(LIMITS),
            next: [0; FLOOD.end as usize],
            honest: [(0, 0); HONEST.end as usize],
            stuck: 0,
            now: NOW,
        };
        for (what, from, ahead, long) in steps {
            match what {
                0..10 => drop(model.insert(from, ahead, if long { 28_000 } else { 0 })),
                10..12 => model.pay(from % HONEST.end),
                12..14 => model.commit(),
                14 => model.stuck = from % 4,
                _ => {
                    model.now.0 += 20;
                    model.pool.expire(model.now);
                    model.recount();
                }
            }
            model.check();
        }
    }
}
