//! Tests state snapshots, pruning, state transfer and repair on simulated disks. `QUORATE_BASE_SEEDS` sets
//! the number of seeds for a longer campaign, and `QUORATE_BASE_FROM` skips its first seeds.

use quorate_journal::PowerLoss;
use quorate_ledger::state_sync::{SnapshotRequest, SyncReason, Transfer, choose};
use quorate_ledger::{IndexLevel, LedgerError, ResourceShortage, Table};
use quorate_tests::bases::{Chain, Lie, Machine, Source, Tally, go_on, run, transfer};
use quorate_types::codec::decode;
use quorate_types::injected_bugs::{InjectedBug, inject};
use quorate_types::{Epoch, Height};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// Number of consecutive seeds that share one generated chain.
const SEEDS_A_CHAIN: u64 = 10;

static CHAIN: LazyLock<Chain> = LazyLock::new(|| Chain::new(1, true));

fn at(height: u64, retain_blocks: Option<u64>) -> Machine<'static> {
    let mut machine = Machine::new(&CHAIN, retain_blocks);
    machine.advance(height).unwrap();
    machine
}

fn heights(machine: &Machine<'_>) -> Vec<u64> {
    machine.snapshot_catalog().status().bases.iter().map(|(id, _)| id.height.0).collect()
}

fn leap(machine: &Machine<'_>, sources: &mut [Source<'_>]) -> Result<Option<(bool, u64)>, LedgerError> {
    let reader = machine.reader().unwrap();
    transfer(reader.snapshot_catalog(), SyncReason::Stuck(reader.tip().height), None, sources)
}

/// Runs a range of seeds, and returns the first that fails with its failure message.
fn play(seeds: Range<u64>, tally: &mut Tally) -> Option<(u64, String)> {
    (seeds.start - seeds.start % SEEDS_A_CHAIN..seeds.end).step_by(SEEDS_A_CHAIN as usize).find_map(|first| {
        let chain = Chain::new(first, true);
        let forged = Chain::new(!first, false);
        let mut thief = Machine::new(&forged, None);
        thief.advance(40 + first % 70).unwrap();
        (first.max(seeds.start)..seeds.end.min(first + SEEDS_A_CHAIN)).find_map(|seed| {
            let failed =
                catch_unwind(AssertUnwindSafe(|| run(&chain, &thief.reader().unwrap(), seed, tally)))
                    .err()?;
            let said = failed.downcast_ref::<&str>().map(|said| (*said).to_owned());
            Some((seed, said.or_else(|| failed.downcast_ref::<String>().cloned()).unwrap_or_default()))
        })
    })
}

#[test]
fn r56_r57_machines_come_back_from_whatever_a_seed_does() {
    let setting = |name, default| std::env::var(name).map_or(default, |number| number.parse().unwrap());
    let seeds = setting("QUORATE_BASE_FROM", 0)..setting("QUORATE_BASE_SEEDS", 40);
    let mut tally = Tally::new();
    assert_eq!(play(seeds.clone(), &mut tally), None);
    println!("seeds {seeds:?}: {tally:#?}");
    assert_eq!(tally.len(), 14, "something never happened");
}

#[test]
fn planted_mistakes_are_found() {
    for (mistake, shows) in [
        (InjectedBug::PruneBeforeReadBack, "a base counts that was never whole"),
        (InjectedBug::PruneKeptBodies, "Pruned"),
        (InjectedBug::RangeWithoutProof, "does not match the certified state root"),
        (InjectedBug::VoteBeforeRootFits, "it would vote on another state"),
        (InjectedBug::RootBeforeSet, "the tip is of another chain"),
    ] {
        inject(Some(mistake));
        let (seed, said) =
            play(0..40, &mut Tally::new()).unwrap_or_else(|| panic!("{mistake:?} is not found"));
        println!("{mistake:?}: seed {seed}: {}", said.lines().next().unwrap());
        assert!(said.contains(shows), "{mistake:?}");
    }
}

/// Cuts the power at each write of `work` in turn, and checks that the same work then completes.
fn at_each_write(
    before: impl Fn() -> Machine<'static>,
    work: impl Fn(&mut Machine<'_>) -> Result<(), LedgerError>,
) {
    for write in 0.. {
        for loss in [PowerLoss::Drop, PowerLoss::Tear { seed: write }] {
            let mut machine = before();
            machine.disk.cut_power_after(Some(write));
            if work(&mut machine).is_ok() {
                println!("{write} writes");
                return assert!(write > 20);
            }
            machine.stop(loss);
            assert!(!machine.snapshot_catalog().cannot_rebuild_state());
            work(&mut machine).unwrap();
            machine.stop(PowerLoss::Drop);
            machine.start().unwrap();
            machine.verify();
        }
    }
}

#[test]
fn power_is_lost_at_each_write_of_base_and_pruning() {
    let before = || {
        let mut machine = at(45, Some(1));
        machine.commit_up_to(58).unwrap();
        machine
    };
    let segments = before().files(".journal").len();
    at_each_write(before, |machine| {
        machine.advance(58)?;
        assert!(machine.files(".journal").len() < segments);
        Ok(())
    });
}

#[test]
fn power_is_lost_at_each_write_of_transfer_and_rebuild() {
    let source = at(100, Some(1));
    let base = heights(&source)[1];
    at_each_write(
        || at(8, Some(1)),
        |machine| {
            machine.start()?;
            leap(machine, &mut [source.source()])?;
            assert_eq!(machine.snapshot_catalog().first().0, base + 1);
            Ok(())
        },
    );
    let without_store = || {
        let mut machine = at(35, Some(1));
        machine.damage_store(false);
        machine
    };
    at_each_write(without_store, |machine| machine.start());
}

/// Checks recovery from a crash after a downloaded snapshot became valid but before the ledger switched to
/// it.
#[test]
fn a_ledger_with_nothing_else_goes_on_from_a_base_above_its_journal() {
    let source = at(100, Some(1));
    let mut machine = at(40, Some(1));
    machine.damage_store(false);
    machine.files(".base").iter().for_each(|base| machine.rot(base, 100));
    let taken = transfer(
        &machine.snapshot_catalog(),
        SyncReason::Repair(Some(Height(100))),
        None,
        &mut [source.source()],
    )
    .unwrap();
    assert!(taken.is_some_and(|(leaps, _)| !leaps));
    machine.start().unwrap();
    assert_eq!(machine.height(), heights(&source)[1]);
}

#[test]
fn all_have_the_same_files_however_they_came_by_them() {
    let late = at(110, None);
    let mut steady = at(0, Some(1));
    let mut new = at(0, Some(1));
    steady.upkeep.sort_bytes = 1 << 20;
    for height in 1..=110 {
        steady.stop(PowerLoss::Keep);
        steady.advance(height).unwrap();
    }
    leap(&new, &mut [at(50, None).source()]).unwrap().unwrap();
    new.stop(PowerLoss::Drop);
    new.advance(110).unwrap();
    let files = |machine: &Machine<'_>| -> Vec<_> {
        machine.files(".base").iter().map(|path| machine.disk.contents(path).unwrap()).collect()
    };
    assert!(files(&late).len() == 2 && files(&late) == files(&steady) && files(&late) == files(&new));
    // The stored format must never change.
    assert_eq!(
        (heights(&late), &blake3::hash(&files(&late)[1]).to_hex()[..16]),
        (vec![95, 104], "e3cf7ca0f0453e58")
    );
}

#[test]
fn r56_blocks_and_what_leads_to_them_go_as_far_as_the_operator_says() {
    let kept = |blocks, ms: Option<u64>| {
        let mut machine = Machine::new(&CHAIN, blocks);
        machine.upkeep.retain_time = ms.map(Duration::from_millis);
        (1..=120).for_each(|height| machine.advance(height).unwrap());
        machine.check();
        machine.reader().unwrap().audit(&mut |_| go_on()).unwrap();
        (121 - machine.snapshot_catalog().first().0, machine)
    };
    let (all, archive) = kept(None, None);
    let (fewest, pruned) = kept(Some(1), None);
    assert_eq!((all, fewest), (120, 121 - heights(&pruned)[0]));
    assert!(2 * pruned.files(".journal").len() < archive.files(".journal").len());
    assert!(pruned.stored(Table::Blocks) as u64 <= fewest && pruned.indexed() < archive.indexed());
    // There is one block per millisecond, and the setting that keeps more blocks applies.
    for (blocks, ms) in [(Some(70), None), (None, Some(70)), (Some(70), Some(5)), (Some(5), Some(70))] {
        assert!((70..85).contains(&kept(blocks, ms).0), "{blocks:?} {ms:?}");
    }
}

#[test]
fn a_pruned_ledger_gets_indexes_that_it_did_not_have() {
    let mut machine = at(60, Some(1));
    machine.stop(PowerLoss::Keep);
    machine.reindex(IndexLevel::None);
    machine.advance(80).unwrap();
    machine.verify();
}

#[test]
fn short_of_space_the_older_base_goes_first_and_never_the_last() {
    let before = heights(&at(50, None));
    let after = heights(&at(59, None));
    let mut outcomes = Vec::new();
    for free in (0..50_000).step_by(2_000) {
        let mut machine = at(50, None);
        let mut fewest = 2;
        machine.commit_up_to(59).unwrap();
        machine.fill_disk(free);
        let reader = machine.reader().unwrap();
        let kept = machine.keep_up(&mut || {
            fewest = reader.snapshot_catalog().status().bases.len().min(fewest);
            go_on()
        });
        outcomes.push((kept.err().and_then(|error| error.resource_shortage()), fewest, heights(&machine)));
    }
    outcomes.dedup();
    assert_eq!(
        outcomes,
        [(Some(ResourceShortage::Space), 2, before), (None, 1, after.clone()), (None, 2, after)]
    );
}

#[test]
fn r57_a_liar_among_three_is_named_and_nobody_waits_for_it() {
    let source = at(110, Some(1));
    let (_, without) = leap(&at(0, None), &mut [source.source(), source.source()]).unwrap().unwrap();
    for lie in Lie::ALL {
        let mut new = at(0, None);
        let (_, ms) = leap(&new, &mut [lie.told_by(source.source()), source.source(), source.source()])
            .unwrap()
            .unwrap();
        assert_eq!(
            Vec::from_iter(new.reader().unwrap().snapshot_catalog().status().blamed.keys()),
            ["0"],
            "{lie:?}"
        );
        assert!(ms <= without + 500, "{lie:?}: {ms} simulated ms, {without} without it");
        new.stop(PowerLoss::Drop);
        new.advance(110).unwrap();
    }
}

#[test]
fn only_what_is_missing_or_damaged_comes_from_peers() {
    let source = at(110, Some(1));
    let ranges = &Cell::new(0);
    let sending = |most| -> [Source<'_>; 1] {
        let mut honest = source.source();
        ranges.set(0);
        [Box::new(move |ask| {
            ranges.set(ranges.get() + u32::from(matches!(ask, SnapshotRequest::Range(..))));
            honest(ask).filter(|_| ranges.get() <= most)
        })]
    };
    let mut new = at(0, None);
    assert_eq!(leap(&new, &mut sending(5)).unwrap(), None);
    new.stop(PowerLoss::Keep);
    new.start().unwrap();
    leap(&new, &mut sending(99)).unwrap().unwrap();
    assert_eq!(ranges.get(), new.snapshot_catalog().status().bases[0].0.ranges - 5);
    new.stop(PowerLoss::Drop);
    new.rot(&new.files(".base")[0], 2_000);
    assert!(new.start().unwrap_err().to_string().contains("no state snapshot is intact"));
    let served = (0..16).filter(|row| {
        !new.source()(SnapshotRequest::Range(Height(heights(&new)[0]), *row)).unwrap().is_empty()
    });
    assert_eq!(served.count(), 15, "all but the damaged one");
    transfer(&new.snapshot_catalog(), SyncReason::Repair(None), None, &mut sending(99)).unwrap().unwrap();
    assert_eq!(ranges.get(), 1);
    new.advance(110).unwrap();
}

#[test]
fn without_peers_a_damaged_base_is_made_again_from_the_one_before() {
    let mut machine = at(110, Some(1));
    let newer = machine.files(".base").remove(1);
    let whole = machine.disk.contents(&newer).unwrap();
    machine.rot(&newer, 2_000);
    assert!(!machine.scrub());
    machine.keep_up(&mut go_on).unwrap();
    assert!(machine.scrub() && machine.disk.contents(&newer).unwrap() == whole);
}

#[test]
fn r57_stolen_keys_of_an_old_epoch_invent_no_state() {
    let forged = Chain::new(2, false);
    let pin = CHAIN.pin(110);
    assert!(pin.epoch > Epoch::ZERO);
    for (chain, is_taken) in [(&forged, false), (&*CHAIN, true)] {
        let mut old = Machine::new(chain, None);
        old.advance(15).unwrap();
        let mut own = old.source();
        let catalog = at(0, None).snapshot_catalog();
        let source = |ask| {
            if matches!(ask, SnapshotRequest::Opening(_) | SnapshotRequest::Headers(_)) {
                Some(CHAIN.reader.answer(ask))
            } else {
                own(ask)
            }
        };
        let taken =
            transfer(&catalog, SyncReason::Stuck(Height(0)), Some(pin), &mut [Box::new(source)]).unwrap();
        assert_eq!(taken.is_some(), is_taken);
        assert!(is_taken || catalog.status().blamed["0"].contains("not an ancestor"));
    }
}

#[test]
fn neither_one_peer_nor_a_short_way_makes_a_node_give_up_its_blocks() {
    let source = at(110, None);
    let leaps = |height, sources: &mut [Source<'_>]| {
        transfer(&at(height, None).snapshot_catalog(), SyncReason::Behind(Height(height)), None, sources)
            .unwrap()
            .is_some()
    };
    assert!(leaps(20, &mut [source.source(), source.source()]));
    assert!(!leaps(20, &mut [source.source()]) && !leaps(80, &mut [source.source(), source.source()]));
}

#[test]
fn so_many_asks_are_under_way_however_many_offer() {
    let catalog = at(0, None).snapshot_catalog();
    let offer = at(20, None).source()(SnapshotRequest::Offer).unwrap();
    let offers = (0..40).map(|peer| (peer, decode(&offer).unwrap())).collect();
    let mut transfer = Transfer::new(
        &catalog,
        choose(&catalog, SyncReason::Stuck(Height(0)), &offers, 2, |_| true).remove(0),
        None,
        0,
    );
    assert_eq!(
        (0..40).filter_map(|hour| transfer.next(Instant::now() + Duration::from_hours(hour))).count(),
        32
    );
}

#[test]
fn the_parts_of_a_proof_are_requested_together_and_verified_in_order() {
    let machine = at(110, Some(1));
    for (mut source, is_honest) in [(machine.source(), true), (Lie::Table.told_by(machine.source()), false)] {
        let catalog = at(0, None).snapshot_catalog();
        let now = Instant::now();
        let offers = BTreeMap::from([(0_usize, decode(&source(SnapshotRequest::Offer).unwrap()).unwrap())]);
        let choice = choose(&catalog, SyncReason::Stuck(Height(0)), &offers, 2, |_| true).remove(0);
        let height = choice.id.height;
        let mut transfer = Transfer::new(&catalog, choice, None, 0);
        let asks: Vec<_> = std::iter::from_fn(|| transfer.next(now)).map(|(_, ask)| ask).collect();
        assert_eq!(
            asks,
            [
                SnapshotRequest::Ends(Epoch::ZERO),
                SnapshotRequest::Note(height),
                SnapshotRequest::Table(height, 0)
            ]
        );
        for ask in &asks {
            transfer.answered((0, *ask), None, now, &mut go_on).unwrap();
        }
        assert_eq!(std::iter::from_fn(|| transfer.next(now)).count(), 3, "one failed round is forgiven");
        for ask in asks.into_iter().rev() {
            assert_eq!(transfer.next(now), None, "no part is requested twice");
            assert_eq!(transfer.received_bytes(), 0, "an unverified part is no progress");
            transfer.answered((0, ask), source(ask).as_deref(), now, &mut go_on).unwrap();
        }
        assert_eq!(transfer.next(now), is_honest.then_some((0, SnapshotRequest::Range(height, 0))));
        assert_eq!(catalog.status().blamed.is_empty(), is_honest);
    }
}
