use super::*;
use crate::test_support::CHAIN;
use quorate_mempool::{Limits, Mempool};
use quorate_types::codec::Bytes;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, Roles};
use quorate_types::{
    AccountId, Amount, AssetId, Instruction, Nonce, OrganisationId, PublicKey, Signature, TimestampMs,
    Transaction, TransactionBody,
};
use std::ops::Range;

const WAIT: Duration = Duration::from_millis(750);
/// The organisation whose transactions each take much of a block, unless their sender is number 0.
const COSTLY: u8 = 9;
const SECOND: Duration = Duration::from_secs(1);

fn payment(organisation: u8, sender: u32, nonce: u64) -> (Transaction, Claim) {
    let mut account = AccountId([organisation; 32]);
    account.0[..4].copy_from_slice(&sender.to_be_bytes());
    let asset = AssetId::NATIVE;
    let amount = Amount(1);
    let memo = Bytes::default();
    let steps = vec![Instruction::Transfer { to: account, asset, amount, memo }];
    let body = TransactionBody::new(CHAIN, account, Nonce(nonce), steps).unwrap();
    let transaction =
        Transaction::with_signatures(body, vec![(PublicKey(account.0), Signature([0; 64]))]).unwrap();
    let payer = Account::new((organisation > 0).then_some(OrganisationId([organisation; 32])), Roles::MEMBER);
    let work = if organisation == COSTLY && sender > 0 { 16_000 } else { 36 };
    let claim = Claim::new(&transaction, &payer, work, &Parameters::default());
    (transaction, claim)
}

/// Returns the backlog in which each of an organisation's senders has a number of payments. Organisation 0 means none.
pub(crate) fn backlog(senders: &[(u8, Range<u32>, u64)]) -> Backlog {
    let mut mempool = Mempool::new(Limits::default());
    for (organisation, senders, count) in senders {
        for (sender, nonce) in
            senders.clone().flat_map(|sender| (0..*count).map(move |nonce| (sender, nonce)))
        {
            let (transaction, claim) = payment(*organisation, sender, nonce);
            mempool.insert(transaction, Some(claim), Nonce::ZERO, TimestampMs(0)).unwrap();
        }
    }
    mempool.backlog()
}

pub(crate) fn unlimited() -> Overload {
    Overload::new(watch::Sender::default().subscribe(), Duration::ZERO)
}

pub(in crate::mempool) fn without_room(backlog: Backlog) -> Limit<'static> {
    Limit { backlog, gaps: Box::leak(Box::default()), room: 0, now: Instant::now() }
}

/// A mempool's reports, and the node that watches them.
struct Watched {
    progress: watch::Sender<Progress>,
    overload: Overload,
    now: Instant,
}

impl Watched {
    fn new(allowed_wait: Duration, waiting: u32) -> Self {
        let progress =
            watch::Sender::new(Progress { backlog: backlog(&[(0, 0..waiting, 1)]), ..Progress::default() });
        Self { overload: Overload::new(progress.subscribe(), allowed_wait), progress, now: Instant::now() }
    }

    /// Commits a block after `time`, and returns the room that is left then.
    fn commit(&mut self, time: Duration, transactions: u64) -> Option<usize> {
        self.now += time;
        self.progress.send_modify(|progress| progress.committed_transactions += transactions);
        self.room(0, Duration::ZERO)
    }

    fn room(&mut self, unverified: usize, in_transit: Duration) -> Option<usize> {
        self.overload.limit(unverified, in_transit, self.now).map(|limit| limit.room)
    }
}

#[test]
fn the_backlog_may_hold_what_is_committed_in_the_allowed_wait() {
    let mut node = Watched::new(WAIT, 1_000);
    assert_eq!([(); 3].map(|()| node.commit(SECOND / 2, 4_000)), [None, None, Some(5_000)]);
    assert_eq!(node.room(0, SECOND / 4), Some(7_000), "between distant validators");
    assert_eq!(
        [300, 1_000_000].map(|unverified| node.room(unverified, Duration::ZERO)),
        [Some(4_700), Some(4_000)]
    );
    assert_eq!(node.commit(SECOND, 4_000), Some(3_500), "a slower second counts half");
}

#[test]
fn r76_the_backlog_may_grow_for_a_block_interval_and_can_always_fill_a_block() {
    let mut node = Watched::new(WAIT, 1_000);
    assert_eq!([(); 2].map(|()| node.commit(SECOND, 4_000)), [None, Some(2_000)]);
    node.progress.send_modify(|progress| progress.pacing.interval_ms = 1_000);
    assert_eq!(node.room(0, Duration::ZERO), Some(6_000));
    node.progress.send_modify(|progress| progress.pacing.block_transactions = 8_000);
    assert_eq!(node.room(0, Duration::ZERO), Some(9_000));
}

#[test]
fn a_slow_network_still_takes_a_modest_burst() {
    let mut node = Watched::new(WAIT, 1_000);
    node.commit(SECOND, 1);
    assert_eq!(node.commit(SECOND, 1), Some(ALWAYS_ALLOWED - 1_000));
}

#[test]
fn nothing_is_limited_at_a_light_load_during_an_outage_or_if_the_operator_says_so() {
    for (allowed_wait, waiting) in [(WAIT, SATURATED_BACKLOG_MIN as u32 - 1), (Duration::ZERO, 3_000)] {
        let mut node = Watched::new(allowed_wait, waiting);
        assert_eq!([(); 3].map(|()| node.commit(SECOND, 100)), [None; 3]);
    }
    let mut node = Watched::new(WAIT, 3_000);
    assert_eq!([(); 2].map(|()| node.commit(SECOND, 100)), [None, Some(0)]);
    assert_eq!(node.commit(REMEMBERED_FOR, 0), None);
}

#[test]
fn the_gaps_of_senders_that_never_return_are_dropped_after_an_overload() {
    let mut node = Watched::new(WAIT, 3_000);
    let sender = sender_of(&payment(1, 0, 0).0);
    let opened = node.now;
    let has_gap = |node: &Watched| node.overload.gaps.precedes(sender, Nonce::ZERO, Nonce(1), opened);
    node.commit(SECOND, 100);
    node.overload.gaps.open(sender, Nonce::ZERO, opened);
    node.commit(SECOND, 100);
    assert!(has_gap(&node));
    node.commit(REMEMBERED_FOR, 0);
    assert!(!has_gap(&node));
}

#[test]
fn r75_a_flood_shuts_out_only_those_who_would_wait_behind_it() {
    let passes = |limit: &Limit<'_>, organisation, earlier| {
        limit.would_overtake(&payment(organisation, 0, 0).1, earlier)
    };
    let many_accounts = without_room(backlog(&[(1, 0..3_000, 1), (2, 0..100, 1)]));
    assert_eq!(
        [1, 2, 3, 0].map(|organisation| passes(&many_accounts, organisation, 0)),
        [false, true, true, true]
    );

    let few_accounts = without_room(backlog(&[(1, 0..3, 1_000)]));
    assert_eq!([0, 10, 1_000].map(|earlier| passes(&few_accounts, 1, earlier)), [true, true, false]);

    let costly = without_room(backlog(&[(COSTLY, 1..3_000, 1)]));
    assert!(passes(&costly, COSTLY, 0) && !costly.would_overtake(&payment(COSTLY, 1, 0).1, 0));
}

#[test]
fn r75_no_transaction_is_accepted_behind_a_rejected_nonce() {
    let accepts = |limit: &mut Limit<'_>, nonce| {
        let (transaction, claim) = payment(1, 0, nonce);
        limit.accepts(&transaction, Nonce::ZERO, || Ok(Some(claim))).unwrap()
    };
    let mut limit = without_room(backlog(&[(1, 0..3_000, 1)]));
    assert!(!accepts(&mut limit, 0));
    limit.room = 100;
    assert_eq!([1, 0, 2, 1].map(|nonce| accepts(&mut limit, nonce)), [false, true, false, true]);
    limit.accepted_by_peer(&payment(1, 0, 2).0);
    assert!(accepts(&mut limit, 4), "nonce 3 was never rejected, and may be on its way");
    assert_eq!(limit.room, 97);
}

#[test]
fn a_steady_sender_within_its_fair_share_leaves_its_gap_although_another_flood_goes_on() {
    let mut limit = without_room(backlog(&[(1, 0..3_000, 1)]));
    let began = limit.now;
    let accepts = |limit: &mut Limit<'_>, after, nonce| {
        let (transaction, claim) = payment(1, 0, nonce);
        limit.now = began + after;
        limit.accepts(&transaction, Nonce::ZERO, || Ok(Some(claim))).unwrap()
    };
    assert!(!accepts(&mut limit, Duration::ZERO, 0));
    limit.backlog = backlog(&[(2, 0..3_000, 1)]);
    assert!(!accepts(&mut limit, SECOND, 1));
    assert!(accepts(&mut limit, nonce_gaps::KEPT_FOR, 2));
}
