//! Tests that blocks and the mempool's room are shared among organisations, and then among payers.

use super::super::block_selection::{OLDEST_FIRST_EVERY, PASSED_MAX};
use super::*;
use proptest::prelude::*;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, AccountStatus, Roles};
use quorate_types::{OrganisationId, PublicKey, Signature};
use std::ops::Range;

/// The work of a block, a payment, half a block's worth of gas, and the highest gas limit.
const BLOCK: u64 = 250_000;
const PAYMENT: u64 = 145;
const HALF: u64 = 124_900;
const LARGEST: u64 = 209_600;
/// The accounts of a flood.
const FLOOD: Range<u32> = 1_000..4_000;

fn account(number: u32) -> AccountId {
    let mut id = [1; 32];
    id[..4].copy_from_slice(&number.to_be_bytes());
    AccountId(id)
}

/// A kind of transaction. Organisation 0 means none.
#[derive(Clone, Copy)]
struct Kind {
    organisation: u8,
    work: u64,
    sponsor: Option<u32>,
    is_freeze: bool,
}

const fn kind(organisation: u8, work: u64) -> Kind {
    Kind { organisation, work, sponsor: None, is_freeze: false }
}

/// Returns the work of a test transaction, which is encoded in its expiry.
fn work_of(transaction: &Transaction) -> u64 {
    u64::MAX - transaction.body().valid_until.0
}

/// A primary that keeps `window` blocks in flight.
struct Primary {
    pool: Mempool,
    window: usize,
    /// The work that a block takes.
    room: u64,
    in_flight: VecDeque<Vec<Transaction>>,
    height: Height,
    /// The next nonces after the committed blocks, and after all proposed ones.
    committed: HashMap<AccountId, Nonce>,
    proposed: HashMap<AccountId, Nonce>,
    /// The proposed work of each sender.
    work: HashMap<AccountId, u64>,
    /// The number of transactions that the last selection examined.
    examined: usize,
}

impl Primary {
    fn new(window: usize) -> Self {
        Self::with(window, Limits::default())
    }

    fn with(window: usize, limits: Limits) -> Self {
        let (in_flight, committed, proposed, work) = Default::default();
        let pool = Mempool::new(limits);
        Self {
            pool,
            window,
            room: BLOCK,
            in_flight,
            height: Height::ZERO,
            committed,
            proposed,
            work,
            examined: 0,
        }
    }

    /// Submits a transaction with the sender's first unused nonce, and returns those that it evicted.
    fn send(&mut self, from: u32, kind: Kind) -> Result<Vec<Transaction>, Refused> {
        let id = account(from);
        let next = self.committed.get(&id).copied().unwrap_or_default();
        let nonce = self.pool.accounts.get(&id).map_or(next, Queue::end);
        let status = if kind.is_freeze { AccountStatus::Frozen } else { AccountStatus::Active };
        let step = Instruction::SetAccountStatus { account: id, status };
        let body = TransactionBody::new(ChainId([1; 32]), id, nonce, vec![step]).unwrap();
        let valid_until = Height(u64::MAX - kind.work);
        let sponsor = kind.sponsor.map(account);
        let signatures = vec![(PublicKey(id.0), Signature([3; 64]))];
        let transaction =
            Transaction::with_signatures(TransactionBody { valid_until, sponsor, ..body }, signatures)
                .unwrap();
        let organisation = (kind.organisation > 0).then_some(OrganisationId([kind.organisation; 32]));
        let payer = Account::new(organisation, Roles::ADMIN);
        let claim = Claim::new(&transaction, &payer, kind.work, &Parameters::default());
        let foreseen = self.pool.check(&transaction, Some(claim), next);
        let verdict = self.pool.insert(transaction, Some(claim), next, NOW);
        assert_eq!(foreseen.err(), verdict.as_ref().err().copied());
        verdict
    }

    /// Submits transactions until each of the accounts has `count` pending, or the mempool rejects one.
    fn fill(&mut self, accounts: Range<u32>, count: usize, kind: Kind) {
        for from in accounts {
            let missing = count.saturating_sub(self.pending(from));
            (0..missing).all(|_| self.send(from, kind).is_ok());
        }
    }

    fn pending(&self, from: u32) -> usize {
        self.pool.of_account(account(from)).count()
    }

    /// Proposes a block, and commits the oldest one if the window is full. Asserts that a backup would not
    /// find room in the block for the transaction that has waited longest (R38).
    fn propose(&mut self) -> Vec<Transaction> {
        self.height = self.height.next();
        let mut left = self.room;
        let mut examined = 0;
        let admit = |transaction: &Transaction| {
            examined += 1;
            left.checked_sub(work_of(transaction)).map(|rest| left = rest).is_some()
        };
        let nonce = |id| Some(self.proposed.get(&id).copied().unwrap_or_default());
        let block = self.pool.batch(self.height, 10_000, 2 << 20, nonce, admit);
        self.examined = examined;
        for transaction in &block {
            let body = transaction.body();
            assert_eq!(self.proposed.insert(body.account, body.nonce.next()).unwrap_or_default(), body.nonce);
            *self.work.entry(body.account).or_default() += work_of(transaction);
        }
        let nonce = |id| Some(self.proposed.get(&id).copied().unwrap_or_default());
        let oldest = self.pool.includable(self.height, nonce, |_| true).next();
        assert!(oldest.is_none_or(|oldest| work_of(oldest) > left));
        self.in_flight.push_back(block.clone());
        if self.in_flight.len() == self.window {
            let oldest = self.in_flight.pop_front().unwrap();
            self.committed.extend(oldest.iter().map(|one| (one.body().account, one.body().nonce.next())));
            self.pool.committed(Height(1), &oldest, |_| None);
        }
        block
    }

    fn next_block_has(&mut self, from: u32) -> bool {
        self.propose().iter().any(|transaction| transaction.body().account == account(from))
    }

    /// Returns the fraction of all proposed work that these senders have received.
    fn share(&self, accounts: Range<u32>) -> f64 {
        let own: u64 = accounts.filter_map(|from| self.work.get(&account(from))).sum();
        own as f64 / self.work.values().sum::<u64>() as f64
    }
}

#[test]
fn beside_a_flood_a_payment_is_in_the_next_block_and_a_third_organisation_gets_its_share() {
    for (window, flood, third) in
        [(1, HALF, LARGEST), (1, LARGEST, HALF), (8, HALF, 1_000), (8, LARGEST, 1_000)]
    {
        let mut primary = Primary::new(window);
        primary.fill(FLOOD, 1, kind(1, flood));
        for block in 0..60 {
            primary.fill(3..4, 10 * (BLOCK / third) as usize, kind(3, third));
            let pays = block % 10 == 5;
            if pays {
                primary.send(2, kind(2, PAYMENT)).unwrap();
            }
            assert_eq!(primary.next_block_has(2), pays);
            assert!(primary.examined <= 4 * PASSED_MAX);
        }
        let shares = [primary.share(3..4), primary.share(FLOOD)];
        assert!(shares.iter().all(|share| *share >= 0.4), "{shares:?} for {window}, {flood}, {third}");
    }
}

#[test]
fn the_payers_of_a_group_get_equal_work_whatever_their_transactions_cost() {
    for window in [1, 8] {
        let mut primary = Primary::new(window);
        for _ in 0..80 {
            primary.fill(1..2, 20, kind(0, HALF));
            primary.fill(2..3, 2_000, kind(0, 1_000));
            primary.fill(3..4, 200, kind(0, 10_000));
            primary.fill(100..200, 2, Kind { sponsor: Some(4), ..kind(0, 20_000) });
            primary.propose();
        }
        let shares = [1..2, 2..3, 3..4, 100..200].map(|accounts| primary.share(accounts));
        assert!(shares.iter().all(|share| *share >= 0.2), "{shares:?} for {window}");
    }
}

#[test]
fn cheap_transactions_keep_a_part_of_the_share_of_a_flooded_group() {
    for window in [1, 8] {
        let mut primary = Primary::new(window);
        primary.fill(FLOOD, 1, kind(0, BLOCK / 100));
        for _ in 0..20 {
            primary.fill(1..2, 500, kind(0, 1_000));
            assert!(primary.next_block_has(1));
        }
        assert!((0.1..0.13).contains(&primary.share(1..2)), "{} for {window}", primary.share(1..2));
    }
}

#[test]
fn one_freeze_per_block_overtakes_all_groups() {
    let mut primary = Primary::new(1);
    primary.fill(FLOOD, 1, kind(1, 100));
    primary.fill(2..3, 1_000, kind(2, 100));
    primary.fill(1..2, 100, Kind { is_freeze: true, ..kind(1, 1_000) });
    let senders: Vec<_> = primary.propose().iter().map(|transaction| transaction.body().account).collect();
    assert_eq!(senders[..3], [1, 2, 2].map(account));
}

#[test]
fn r38_the_longest_waiting_transaction_gets_a_block_whatever_its_share() {
    let mut primary = Primary::new(1);
    primary.send(1, kind(0, BLOCK)).unwrap();
    for height in 1..=OLDEST_FIRST_EVERY {
        primary.fill(100..200, 4, kind(0, 1_000));
        assert_eq!(primary.next_block_has(1), height == OLDEST_FIRST_EVERY);
    }
}

#[test]
fn a_trickle_of_payments_does_not_keep_out_a_call_that_needs_a_whole_block() {
    let mut primary = Primary::new(1);
    primary.send(1, kind(1, BLOCK)).unwrap();
    primary.send(2, kind(2, PAYMENT)).unwrap();
    assert!(!primary.next_block_has(1));
    primary.send(2, kind(2, PAYMENT)).unwrap();
    assert!(primary.next_block_has(1));
}

/// The write throttle can limit blocks to one call, which leaves them mostly empty.
#[test]
fn blocks_that_are_limited_by_something_other_than_work_are_shared_too() {
    let mut primary = Primary::new(1);
    primary.room = BLOCK / 10;
    primary.fill(1_000..1_100, 1, kind(1, BLOCK / 10));
    primary.fill(3..4, 40, kind(3, BLOCK / 10));
    (0..40).for_each(|_| drop(primary.propose()));
    assert!(primary.share(3..4) >= 0.45, "{}", primary.share(3..4));
}

#[test]
fn organisations_share_the_room_of_a_full_mempool() {
    for each in [1, 10] {
        let mut primary = Primary::with(1, Limits { transactions_max: 300, ..Limits::default() });
        let flood = 1_000..1_300;
        primary.fill(flood.clone(), each, kind(1, HALF));
        for _ in 0..2 {
            primary.fill(2..3, 300, kind(2, PAYMENT));
            primary.fill(3..4, 300, kind(0, HALF));
            primary.fill(flood.clone(), each, kind(1, HALF));
        }
        assert_eq!(primary.pool.len(), 300);
        let held = [primary.pending(2), primary.pending(3)];
        assert!(held.iter().all(|held| (98..=102).contains(held)), "{held:?}");
        assert!(primary.pending(flood.start) > 0, "the oldest stays");
    }
}

#[test]
fn in_a_full_group_a_cheap_transaction_evicts_a_costly_one_and_a_freeze_evicts_any() {
    let mut primary = Primary::with(1, Limits { transactions_max: 3, ..Limits::default() });
    primary.fill(1..4, 1, kind(0, HALF));
    let mut evicted = |from, kind| primary.send(from, kind).map(|evicted| evicted[0].body().account);
    assert_eq!(evicted(4, kind(0, HALF)), Err(Refused::Full));
    assert_eq!(
        [5, 6, 7].map(|from| evicted(from, kind(0, PAYMENT))),
        [3, 2, 1].map(|from| Ok(account(from)))
    );
    assert_eq!(evicted(8, kind(0, PAYMENT)), Err(Refused::Full));
    assert_eq!(evicted(9, Kind { is_freeze: true, ..kind(0, PAYMENT) }), Ok(account(7)));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// Senders change sponsors and groups, are deferred and are evicted. The limit holds, blocks keep the
    /// order of nonces and leave no room for the oldest transaction, and nothing remains in the end.
    #[test]
    fn any_mix_of_claims_is_committed_and_leaves_nothing_behind(
        window in 1usize..4,
        steps in prop::collection::vec((0u8..12, 0u32..12, 0u8..4, 0usize..4), 50..300),
    ) {
        let mut primary = Primary::with(window, Limits { transactions_max: 24, ..Limits::default() });
        for (what, from, organisation, size) in steps {
            let kind = kind(organisation, [PAYMENT, 20_000, HALF, BLOCK][size]);
            match what {
                0 => drop(primary.propose()),
                1 => primary.pool.defer(&[account(from)]),
                2 => drop(primary.pool.upcoming(Height(1), |id| primary.committed.get(&id).copied(), |_| Eligibility::Excused)),
                3 => drop(primary.send(from, Kind { is_freeze: true, ..kind })),
                4 => drop(primary.send(from, Kind { sponsor: Some(99), ..kind })),
                _ => drop(primary.send(from, kind)),
            }
            prop_assert!(primary.pool.len() <= 24);
        }
        (0..24 + window).for_each(|_| drop(primary.propose()));
        prop_assert!(primary.pool.is_empty() && primary.pool.fair.groups.is_empty());
        prop_assert_eq!(primary.pool.shares.fuller_than(Some(OrganisationId([9; 32])), 0), None);
    }
}
