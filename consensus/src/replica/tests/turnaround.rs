//! Tests of detecting a primary that proposes transactions late (R60).

use super::fixture::*;
use crate::replica::turnaround::{PROBES_MAX, SAMPLES};
use crate::{Hint, Input, Pending, SealedBlock};
use quorate_types::block::transactions_root;
use quorate_types::codec::List;
use quorate_types::{Block, Header};

/// The time that a primary may take to propose a probe (a transaction that a backup times) if voting is
/// instantaneous, in milliseconds.
const ALLOWED_MS: u64 = 3 * TIMEOUT_MS / 8;
const MAJORITY: usize = SAMPLES as usize / 2 + 1;

/// A backup whose primary proposes one probe (a transaction that the backup times to measure the primary's
/// speed) in each block.
struct Backup {
    rig: Rig,
    tip: Option<SealedBlock>,
    voting_ms: u64,
}

impl Backup {
    fn new(voting_ms: u64) -> Self {
        Self { rig: Rig::new(1, 1), tip: None, voting_ms }
    }

    /// Lets the backup time one transaction (a probe), which the primary proposes after `turnaround_ms`.
    /// Returns whether the primary is suspected afterwards.
    fn probe(&mut self, turnaround_ms: u64, meanwhile: impl Fn(&mut Rig)) -> bool {
        let rig = &mut self.rig;
        rig.now.time = rig.now.time + TIMEOUT_MS;
        assert!(rig.replica.probe(rig.now, transaction().id()));
        meanwhile(rig);
        rig.now.time = rig.now.time + turnaround_ms;
        let empty = self.tip.as_ref().map_or_else(|| first(0, 1), |tip| child(tip, 0, tip.height().0 + 1));
        let header = Header {
            transactions_root: transactions_root(&[transaction()]),
            transaction_count: 1,
            ..empty.header().clone()
        };
        let block = SealedBlock::new(Block { header, transactions: List::new(vec![transaction()]).unwrap() })
            .unwrap();
        rig.accept(&block);
        rig.now.time = rig.now.time + self.voting_ms;
        rig.commit(&block, &c(0, &block));
        rig.step(Input::Pending(Pending::Nothing));
        self.tip = Some(block);
        rig.replica.view.own_suspect.is_some()
    }

    /// Returns the number of timed transactions (probes) after which the primary is suspected of being slow.
    fn suspects_after(
        &mut self,
        turnaround_ms: impl Fn(usize) -> u64,
        meanwhile: impl Fn(&mut Rig),
    ) -> Option<usize> {
        (1..=3 * MAJORITY).find(|count| self.probe(turnaround_ms(*count), &meanwhile))
    }
}

#[test]
fn r60_a_primary_is_suspected_once_most_probes_are_slow() {
    assert_eq!(Backup::new(0).suspects_after(|_| ALLOWED_MS + 1, |_| {}), Some(MAJORITY));
    assert_eq!(Backup::new(0).suspects_after(|_| ALLOWED_MS, |_| {}), None);
    assert_eq!(
        Backup::new(0).suspects_after(|count| count as u64 % 2 * 900, |_| {}),
        None,
        "half is not most"
    );
}

#[test]
fn r60_the_allowance_follows_the_voting_time_and_grows_after_f_plus_1_suspicions() {
    assert_eq!(Backup::new(200).suspects_after(|_| 600, |_| {}), None);
    let mut backup = Backup::new(200);
    assert_eq!(backup.suspects_after(|_| 601, |_| {}), Some(MAJORITY));
    let mut anew = |turnaround_ms| {
        (backup.rig.replica.view.own_suspect, backup.rig.replica.view.probes) = Default::default();
        backup.suspects_after(|_| turnaround_ms, |_| {})
    };
    assert_eq!([anew(601), anew(1_200), anew(1_201)], [Some(MAJORITY), None, Some(MAJORITY)]);
}

#[test]
fn r76_a_probe_may_take_one_block_interval_longer() {
    let paced = |rig: &mut Rig| rig.hint(Hint::BlockIntervalMs(5_000));
    assert_eq!(Backup::new(0).suspects_after(|_| ALLOWED_MS + 5_000, paced), None);
    assert_eq!(Backup::new(0).suspects_after(|_| ALLOWED_MS + 5_001, paced), Some(MAJORITY));
}

#[test]
fn r60_a_withdrawn_probe_and_one_behind_full_blocks_do_not_count() {
    assert_eq!(
        Backup::new(0).suspects_after(|_| 900, |rig| rig.replica.withdraw_probe(transaction().id())),
        None
    );
    let full = |rig: &mut Rig| drop(rig.step(Input::Pending(Pending::Some { oldest: None, full: true })));
    assert_eq!(Backup::new(0).suspects_after(|_| 900, full), None);
}

#[test]
fn r60_probes_are_bounded_in_rate_and_number_and_the_primary_takes_none() {
    let mut primary = Rig::new(0, 1);
    let mut rig = Rig::new(1, 1);
    assert!(!primary.replica.probe(primary.now, WAITING));
    for _ in 0..2 * PROBES_MAX {
        assert!(rig.replica.probe(rig.now, WAITING) && !rig.replica.probe(rig.now, WAITING));
        rig.now.time = rig.now.time + TIMEOUT_MS / 10;
    }
    assert_eq!(rig.replica.view.probes.waiting.len(), PROBES_MAX);
}
