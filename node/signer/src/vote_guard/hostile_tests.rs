//! Tests the guard against a node that sends arbitrary records and signing requests.

use super::*;
use borsh::BorshSerialize;
use quorate_consensus::message::{CommitClaim, KeyCertificate, PrepareClaim, Signed};
use quorate_consensus::vote_log::ViewChangeRecord;
use quorate_journal::{MemDisk, Owner, PowerLoss};
use quorate_types::certificate::ValidatorSignature;
use quorate_types::codec::{List, encode};
use quorate_types::{BlockHash, PreparedCertificate, ResultHash, ValidatorIndex};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeSet;
use std::path::Path;

pub(super) const CHAIN: ChainId = ChainId([7; 32]);
pub(super) const SIGNATURE: Signature = Signature([1; 64]);
const KINDS: [Domain; 5] =
    [Domain::Proposal, Domain::Prepare, Domain::Commit, Domain::ViewChange, Domain::NewView];

/// Cuts the disk's power, and opens the guard from what has survived.
pub(super) fn restart(disk: &MemDisk) -> VoteGuard {
    disk.power_loss(PowerLoss::Drop);
    let journal = VoteJournal::open_on(Arc::new(disk.clone()), Path::new("votes"), Owner::Votes([7; 16]));
    VoteGuard::new(journal.unwrap(), CHAIN)
}

fn signable(domain: Domain, payload: &impl BorshSerialize) -> Signable {
    decode(&encode(&(domain.tag(), encode(payload)))).unwrap()
}

fn vote(epoch: u64, view: u64, height: u64, block: u8) -> PrepareVote {
    PrepareVote {
        epoch: Epoch(epoch),
        view: View(view),
        height: Height(height),
        block: BlockHash([block; 32]),
    }
}

/// Returns a signing request of one kind whose slot and content follow from `vote`, and the record that would cover it.
fn request(kind: Domain, vote: PrepareVote) -> (Signable, Record) {
    let PrepareVote { epoch, view, height, block } = vote;
    let signer = ValidatorIndex(0);
    let result = ResultHash(block.0);
    let committed = CommitClaim { view: None, height: Height::ZERO, block, result };
    let prepared = Some(PrepareClaim { view: View::ZERO, height, block });
    let claims = ViewChangeClaims { epoch, target: view, committed, prepared };
    match kind {
        Domain::Proposal => (
            signable(kind, &ProposalClaim { epoch, view, height, block }),
            Record::Lease(epoch, view, height),
        ),
        Domain::Prepare => (signable(kind, &vote), Record::Prepare(vote)),
        Domain::Commit => {
            let commit = CommitVote { epoch, view, height, block: BlockHash([0; 32]), result };
            let signatures = List::new(vec![ValidatorSignature { validator: signer, signature: SIGNATURE }]);
            let certificate = PreparedCertificate { vote, signatures: signatures.unwrap() };
            (signable(kind, &commit), Record::Commit(commit, certificate))
        }
        Domain::ViewChange => {
            let record = ViewChangeRecord { claims, committed: None, prepared: None };
            (signable(kind, &claims), Record::ViewChange(record))
        }
        _ => {
            let view_changes =
                List::new(vec![Signed { payload: claims, signer, signature: SIGNATURE }]).unwrap();
            let key = KeyCertificate::EpochStart;
            let contents = NewViewContents { epoch, view, view_changes, key, committed: None };
            (signable(kind, &contents), Record::Entered(Arc::new(NewView { contents, signature: SIGNATURE })))
        }
    }
}

/// Writes the record of a message and requests its signature. Returns whether it is signed.
fn obtains(guard: &mut VoteGuard, kind: Domain, vote: PrepareVote) -> bool {
    let (what, record) = request(kind, vote);
    guard.write(vec![record]).unwrap();
    guard.sign(&what, |_| Ok(SIGNATURE)).is_ok()
}

/// Chooses among few slots near the log's present one, so that conflicts are frequent.
fn any_vote(random: &mut StdRng, log: &DurableState) -> PrepareVote {
    let epoch = log.epoch.0.saturating_sub(random.random_bool(0.2).into());
    let view = of_epoch(log, Epoch(epoch)).map_or(0, |state| state.view.0);
    let view = match random.random_range(0..12_u8) {
        0 => view + 1,
        1 => view.saturating_sub(1),
        _ => view,
    };
    vote(epoch, view, [1, 2, 3, 150, 300][random.random_range(0..5_usize)], random.random_range(0..2_u8))
}

#[test]
fn r37_no_sequence_of_records_requests_and_restarts_yields_two_signatures_for_a_slot() {
    let mut signed_kinds = BTreeSet::new();
    let mut refused_kinds = BTreeSet::new();
    for seed in 0..8 {
        let mut random = StdRng::seed_from_u64(seed);
        let disk = MemDisk::new(seed);
        let mut guard = restart(&disk);
        let mut slots: BTreeMap<_, Signable> = BTreeMap::new();
        for _ in 0..2_000 {
            let log = guard.journal.remembered();
            let vote = any_vote(&mut random, log);
            let next_epoch = log.epoch.next();
            let index = random.random_range(0..KINDS.len());
            let (what, record) = request(KINDS[index], vote);
            match random.random_range(0..100_u8) {
                0 => guard.write(vec![Record::Epoch(next_epoch)]).unwrap(),
                1 => guard.write(vec![Record::Released, Record::Epoch(vote.epoch)]).unwrap(),
                2 => guard.write(vec![Record::Snapshot(Box::default())]).unwrap(),
                3..=4 => guard = restart(&disk),
                5..=9 => guard.write(vec![Record::Lease(vote.epoch, vote.view, Height::ZERO)]).unwrap(),
                10..=30 => {}
                _ => guard.write(vec![record]).unwrap(),
            }
            let has_height = !matches!(KINDS[index], Domain::ViewChange | Domain::NewView);
            let slot = (index, vote.epoch, vote.view, has_height.then_some(vote.height));
            if guard.sign(&what, |_| Ok(SIGNATURE)).is_ok() {
                assert_eq!(*slots.entry(slot).or_insert_with(|| what.clone()), what, "seed {seed}: {slot:?}");
                signed_kinds.insert(index);
            } else if slots.get(&slot).is_some_and(|first| *first != what) {
                refused_kinds.insert(index);
            }
        }
    }
    assert_eq!((signed_kinds.len(), refused_kinds.len()), (KINDS.len(), KINDS.len()));
}

#[test]
fn r17_of_old_heights_only_those_of_a_prepared_anchor_can_be_signed_again() {
    let disk = MemDisk::new(1);
    let mut guard = restart(&disk);
    assert!(obtains(&mut guard, Domain::NewView, vote(0, 1, 5, 1)));
    for height in [5, 6, 1_000] {
        assert!(obtains(&mut guard, Domain::Prepare, vote(0, 1, height, 1)));
        assert!(obtains(&mut guard, Domain::Commit, vote(0, 1, height, 1)));
    }
    guard = restart(&disk);
    assert_eq!(guard.state().prepares.len(), 1, "the node gets no old votes");
    for kind in [Domain::Prepare, Domain::Commit] {
        assert!(!obtains(&mut guard, kind, vote(0, 1, 5, 2)) && !obtains(&mut guard, kind, vote(0, 1, 6, 2)));
        assert!(obtains(&mut guard, kind, vote(0, 1, 5, 1)));
    }
}

#[test]
fn r13_r47_r49_nothing_is_signed_in_a_left_view_after_a_loss_or_as_a_final_statement() {
    let mut guard = restart(&MemDisk::new(1));
    assert!(obtains(&mut guard, Domain::Prepare, vote(0, 0, 1, 1)));
    assert!(obtains(&mut guard, Domain::ViewChange, vote(0, 1, 1, 1)));
    for kind in [Domain::Proposal, Domain::Prepare, Domain::Commit] {
        assert!(!obtains(&mut guard, kind, vote(0, 0, 1, 1)));
    }
    assert!(!obtains(&mut guard, Domain::ViewChange, vote(0, SEAL_VIEW.0, 1, 1)));
    assert!(guard.sign(&signable(Domain::Prepare, &0_u8), |_| Ok(SIGNATURE)).is_err());
    guard.write(vec![Record::Epoch(Epoch(1)), Record::Lost]).unwrap();
    assert!(!obtains(&mut guard, Domain::Prepare, vote(1, 0, 2, 1)));
}

#[test]
fn a_flood_of_votes_leaves_a_small_state() {
    let disk = MemDisk::new(1);
    let mut guard = restart(&disk);
    guard.write(vec![Record::Epoch(Epoch(1))]).unwrap();
    for (epoch, kind) in [(0, Domain::Prepare), (1, Domain::Commit), (1, Domain::Prepare)] {
        guard.write((1..=1_000).map(|height| request(kind, vote(epoch, 0, height, 1)).1).collect()).unwrap();
    }
    let state = restart(&disk).journal.remembered().clone();
    let votes: Vec<_> = epochs(&state).map(|state| (state.prepares.len(), state.commits.len())).collect();
    assert_eq!(votes, [(128, 0), (128, 0)]);
}
