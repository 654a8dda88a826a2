use super::files::{CheckpointFile, write_checkpoint_file};
use super::*;
use crate::options::IndexLevel;
use crate::tests::copy_directory;
use quorate_journal::Position;
use quorate_types::Height;
use tempfile::TempDir;

const TABLE: Table = Table::Blocks;

fn opened(directory: &TempDir) -> SledStore {
    SledStore::open(directory.path(), 1 << 20).unwrap()
}

fn applied(height: u64) -> StoreCheckpoint {
    StoreCheckpoint {
        height: Height(height),
        scan_from: Position::default(),
        index: IndexLevel::None,
        state_lag: 0,
    }
}

/// Writes keys without updating the floor (the recorded durable position of sled's log), as an older release
/// would.
fn write(database: &sled::Db, keys: std::ops::Range<u16>) {
    let tree = database.open_tree(TABLE.name()).unwrap();
    for key in keys.map(u16::to_be_bytes) {
        tree.insert(key, seal(TABLE, &key, &[7; 1_000])).unwrap();
    }
    database.flush().unwrap();
}

fn keys(store: &SledStore) -> usize {
    store.range(TABLE, &[], &[u8::MAX; 2], usize::MAX).unwrap().len()
}

/// Returns a copy of the store's directory as `kill -9` would leave it.
fn killed(directory: &TempDir) -> TempDir {
    let image = TempDir::new().unwrap();
    copy_directory(directory.path(), image.path());
    image
}

#[test]
fn opening_takes_what_lies_above_the_floor_and_nothing_else() {
    let directory = TempDir::new().unwrap();
    let store = opened(&directory);
    write(store.database().unwrap(), 0..700);
    store.checkpoint(applied(1), &Manifest::default()).unwrap();
    write(store.database().unwrap(), 700..710);
    assert_eq!(keys(&opened(&killed(&directory))), 700);
    drop(store);
    assert_eq!(keys(&opened(&directory)), 710, "closing raises it");
}

#[test]
fn a_floor_that_the_log_has_left_behind_is_not_gone_back_to() {
    let directory = TempDir::new().unwrap();
    let store = opened(&directory);
    for from in (0..3_000).step_by(100) {
        write(store.database().unwrap(), from..from + 100);
    }
    assert_eq!(keys(&opened(&killed(&directory))), 3_000);
}

#[test]
fn what_a_program_without_a_floor_has_built_on_stays() {
    for by_a_checkpoint in [true, false] {
        let directory = TempDir::new().unwrap();
        opened(&directory).checkpoint(applied(1), &Manifest::default()).unwrap();
        // The snapshot is at the end of the log now, so the next opening writes none.
        drop(opened(&directory));
        let path = directory.path().join("sled");
        let older = || {
            files::check_unlocked(&path).unwrap();
            sled::Config::new().path(&path).flush_every_ms(None).open().unwrap()
        };
        write(&older(), 0..10);
        if by_a_checkpoint {
            let checkpoint = Some((applied(2), Manifest::default()));
            write_checkpoint_file(
                directory.path(),
                &CheckpointFile { checkpoint, ..CheckpointFile::default() },
            )
            .unwrap();
        } else {
            drop(older());
        }
        assert_eq!(keys(&opened(&directory)), 10, "by a checkpoint: {by_a_checkpoint}");
    }
}
