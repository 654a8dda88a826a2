//! Tests disaster recovery, which starts a new chain from the survivors' data (R49), after every step of a
//! run with the most blocks in flight, slow machines and view changes. Some validators are destroyed, and the
//! tests check which blocks the successor chain keeps. Each survivor has either everything that it wrote or,
//! after a power loss, only what it synced.
//!
//! ```text
//! QUORATE_FIRE_SEEDS=200 cargo test -p quorate-tests --test integration fire:: -- --nocapture
//! ```

mod world;

use quorate_consensus::CommittedTip;
use quorate_consensus::disaster_recovery::{FinalBlocks, Survivors};
use quorate_tests::sim::Random;
use quorate_types::BlockHash;
use world::{Disk, SEATS, World};

const STEPS: u64 = 2_000;

/// Calls `look` twice after each step of a simulated network: with the written disk contents, and with `true`
/// and only the durable contents.
fn at_every_step(mut look: impl FnMut(&World, &[Disk], bool)) {
    let seeds = std::env::var("QUORATE_FIRE_SEEDS").map_or(5, |text| text.parse().unwrap());
    let mut blocks = 0;
    let mut later_views = 0;
    for seed in 0..seeds {
        let mut world = World::new(1);
        let mut random = Random::new(seed);
        for step in 1..=STEPS {
            if step % 600 == 200 {
                world.slow = SEATS.get(((seed + step / 600) % 5) as usize).copied();
            }
            world.step(&mut random);
            look(&world, &world.written, false);
            look(&world, &world.durable, true);
        }
        blocks += told(&world).height.0;
        later_views += u64::from(world.commits.keys().any(|vote| vote.view.0 > 0));
    }
    println!("{seeds} runs of {STEPS} steps, {blocks} blocks, {later_views} runs with a view change");
    assert!(blocks > seeds && later_views > 0);
}

/// Returns the highest block that any node has reported to its clients as committed.
fn told(world: &World) -> &CommittedTip {
    world.written.iter().map(|disk| &disk.tip).max_by_key(|tip| tip.height).unwrap()
}

/// Returns the highest block for which a quorum that includes `seats` has sent Commits, so that its
/// certificate may exist.
fn certified_with(world: &World, seats: &[u16]) -> BlockHash {
    let votes =
        world.commits.iter().filter(|(_, by)| by.len() >= 3 && seats.iter().all(|seat| by.contains(seat)));
    votes
        .map(|(vote, _)| (vote.height, vote.block))
        .max()
        .map_or(world.context.start_block, |(_, block)| block)
}

fn survivors(world: &World, disks: &[Disk], seats: &[u16], ledger: &CommittedTip) -> Survivors {
    let mut survivors = Survivors::new(world.context.clone(), ledger);
    for seat in seats {
        survivors.add(&world.seal(*seat, &disks[usize::from(*seat)]), |_, _, _| true).unwrap();
    }
    assert_eq!(survivors.counts(None, 0)[0].is_enough(), seats.len() >= 2);
    survivors
}

fn last(ending: &FinalBlocks, ledger: &CommittedTip) -> BlockHash {
    ending.blocks.last().map_or(ledger.block, |block| block.hash())
}

#[test]
fn r49_two_of_four_burn_and_nothing_is_lost() {
    let mut fires = 0;
    let mut by_seals = 0;
    at_every_step(|world, disks, _| {
        for pair in [[0, 1], [0, 2], [0, 3], [1, 2], [1, 3], [2, 3]] {
            let ledger =
                pair.iter().map(|seat| &disks[usize::from(*seat)].tip).max_by_key(|tip| tip.height).unwrap();
            let last = last(&survivors(world, disks, &pair, ledger).ending().unwrap(), ledger);
            assert!(
                world.has(last, told(world).block) && world.has(last, certified_with(world, &[])),
                "fire {fires}"
            );
            fires += 1;
            by_seals += u64::from(ledger.height < told(world).height);
        }
    });
    println!("two burn: {fires} fires, none loses a payment; in {by_seals} a payment was in neither ledger");
    assert!(by_seals > 0);
}

#[test]
fn r49_three_of_four_burn_and_what_the_survivor_voted_for_is_kept() {
    let mut fires = 0;
    let mut losses = 0;
    let mut bodiless = 0;
    at_every_step(|world, disks, power_lost| {
        for seat in SEATS {
            let ledger = &disks[usize::from(seat)].tip;
            let ending = survivors(world, disks, &[seat], ledger).salvage().unwrap();
            let end = last(&ending, ledger);
            if !world.has(end, certified_with(world, &[seat])) {
                // The newest prepared certificate became durable before its body and replaced the previous
                // one. Recovery reports that.
                assert!(power_lost && ending.given_up.is_some(), "fire {fires}");
                bodiless += 1;
            }
            fires += 1;
            losses += u64::from(!world.has(end, told(world).block));
            // Adding the ledger of the observer that reported the block must keep it, despite the survivor's
            // final statement.
            let observed = survivors(world, disks, &[seat], told(world)).salvage().unwrap();
            assert!(world.has(last(&observed, told(world)), told(world).block), "fire {fires}");
        }
    });
    println!(
        "three burn: {fires} fires, {losses} lose a payment; {bodiless} lose a block that the survivor voted for"
    );
    assert!(0 < losses && losses < fires);
}

/// Checks that in disaster recovery, one surviving validator cannot recover what the other three committed as
/// a quorum. Two runs with different payments leave it the same disk, so no rule could derive the right new
/// chain for both.
#[test]
fn r49_one_survivor_cannot_know_what_three_have_committed() {
    let [one, other] = [1, 1_000].map(|amount| {
        let mut world = World::new(amount);
        let mut random = Random::new(1);
        world.slow = Some(3);
        (0..STEPS).for_each(|_| world.step(&mut random));
        world
    });
    let paid = |world: &World| world.blocks[&told(world).block].block().transactions[0].id();
    assert_ne!(paid(&one), paid(&other));
    assert_eq!(one.written[3], other.written[3]);
    let ledger = &one.written[3].tip;
    let ending = survivors(&one, &one.written, &[3], ledger).salvage().unwrap();
    assert!(!one.has(last(&ending, ledger), told(&one).block));
}

#[test]
fn r22_r49_a_ledger_that_lacks_the_block_of_its_certificate_still_has_a_successor() {
    let mut world = World::new(1);
    let mut random = Random::new(1);
    let [below, above] = [(); 2].map(|()| {
        (0..500).for_each(|_| world.step(&mut random));
        told(&world).clone()
    });
    let ledger = CommittedTip { certificate: above.certificate, ..below };
    let certified = (ledger.height, ledger.result);
    let given_up = Some(above.height);
    assert_eq!(
        survivors(&world, &[], &[], &ledger).salvage(),
        Ok(FinalBlocks { blocks: Vec::new(), certified, given_up })
    );
}
