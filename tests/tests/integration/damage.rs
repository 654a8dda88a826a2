//! Runs a small sample of the `quorate_tests::damage` campaigns in every test run.

use quorate_journal::CompressionBug;
use quorate_ledger::StoreBug;
use quorate_tests::damage::{Images, Tally};

/// Distance between the numbers of the sampled crash images (simulated power losses). It is prime, so that
/// they vary in both the test chain and the write at which the power fails.
const STRIDE: u64 = 37;
const IMAGES: u64 = 300;
/// Number of corruptions that are tested on a node's data directory.
const PLACES: &str = "200";

#[test]
fn crash_images_open_as_what_was_acknowledged_or_later() {
    let images = Images::new().unwrap();
    let mut all = Tally::default();
    for number in (0..IMAGES).map(|place| place * STRIDE) {
        let tally = images.run(number, false).unwrap_or_else(|what| panic!("{what}"));
        all = all.and(tally);
    }
    assert!(
        all.in_recovery > 0 && all.torn_tails > 0 && all.replays > 0 && all.kept_trees > 0 && all.ahead > 0,
        "{all:?}"
    );
    assert!(all.compressed > 0, "{all:?}");
}

#[test]
fn r67_a_segment_that_is_replaced_before_its_copy_is_durable_is_found() {
    let images = Images::new().unwrap().with_bug(CompressionBug::NoSync);
    let found = (0..IMAGES).map(|place| place * STRIDE).find_map(|number| images.run(number, false).err());
    let found = found.unwrap_or_else(|| panic!("{IMAGES} images did not show it"));
    assert!(found.contains(".journal is corrupt"), "{found}");
}

/// Checks that simulated power losses detect an injected bug: the state store records a checkpoint before its
/// data is durable.
#[test]
fn a_checkpoint_that_is_noted_before_it_is_durable_is_found() {
    let images = Images::new().unwrap();
    let found = (0..IMAGES).map(|place| place * STRIDE).find_map(|number| images.run(number, true).err());
    let found = found.unwrap_or_else(|| panic!("{IMAGES} images did not show it"));
    // The bug shows at opening, or at the first read that depends on the lost data.
    assert!(found.contains("made again") || found.contains("refused"), "{found}");
}

#[test]
fn r64_a_run_that_is_not_synced_or_is_removed_too_early_is_found() {
    let images = Images::new().unwrap();
    for bug in [StoreBug::RunNotSynced, StoreBug::RunRemovedBeforeCheckpoint] {
        StoreBug::inject(Some(bug));
        let found = (0..IMAGES).find_map(|place| Some((place, images.run(place * STRIDE, false).err()?)));
        let (place, found) = found.unwrap_or_else(|| panic!("{IMAGES} images did not show {bug:?}"));
        assert!(found.contains("made again") || found.contains("index for heights"), "{found}");
        println!("{bug:?} was found by {} images", place + 1);
    }
}

/// Runs a short corruption campaign in worker processes, as the full campaign does.
#[test]
fn rot_in_any_file_is_noticed_before_its_value_is_used() {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_damage"));
    let done = command.args(["rot", "--flips", PLACES]).output().unwrap();
    assert!(done.status.success(), "{}{}", text(&done.stdout), text(&done.stderr));
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
