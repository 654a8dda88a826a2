//! Tests of backups beside a running ledger.

use super::*;
use crate::tools::create_backup;
use std::io::{self, Write};
use std::ops::ControlFlow;

/// A sink that runs `stall` before it accepts its first bytes.
struct SlowSink<F> {
    stall: Option<F>,
    bytes: Vec<u8>,
}

impl<F: FnOnce()> Write for SlowSink<F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if let Some(stall) = self.stall.take() {
            stall();
        }
        self.bytes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn a_slow_backup_survives_the_pruning_of_its_snapshot_and_blocks() {
    let data = tempfile::tempdir().unwrap();
    let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 7 * 1024 };
    let mut opened = LedgerOptions { segments, ..manual() }.open(data.path(), &genesis()).unwrap();
    // The first block's body lies many segments before its commit.
    let early = fixture::next_block(&opened.ledger, transfers(1, 0));
    opened.ledger.append_body(&early).unwrap();
    (0..8).for_each(|_| opened.ledger.journal.start_segment().unwrap());
    fixture::commit(&mut opened.ledger, &early, &[0, 1, 2]).unwrap();
    let options =
        UpkeepOptions { retain_blocks: Some(1), distance_bytes: 8 * 1024, ..UpkeepOptions::default() };
    let mut upkeep = Upkeep::new(&opened.ledger, Arc::new(genesis()), options);
    let reader = opened.reader.clone();
    let mut grow = || {
        commit_next(&mut opened.ledger).unwrap();
        opened.ledger.checkpoint().unwrap();
        while upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
    };
    let go_on = &mut |_, _, _| ControlFlow::Continue(());
    for (blocks, has_snapshot) in [(2, false), (3, true)] {
        (0..blocks).for_each(|_| grow());
        let tip = reader.tip().height;
        let stall = || {
            while reader.first_block().0 < tip.0 + 10 {
                grow();
            }
        };
        let mut sink = SlowSink { stall: Some(stall), bytes: Vec::new() };
        let backup = create_backup(data.path(), &genesis(), &mut sink, go_on).unwrap();
        assert_eq!((backup.tip, backup.base.is_some()), (tip, has_snapshot));
        let restored = tempfile::tempdir().unwrap();
        assert_eq!(restore(restored.path(), &sink.bytes[..]).unwrap(), backup);
    }
}

#[test]
fn a_backup_keeps_the_records_of_required_credentials() {
    let data = tempfile::tempdir().unwrap();
    drop(manual().open(data.path(), &genesis()).unwrap());
    let [required, other, ..] = crate::tools::REQUIREMENT_FILES;
    std::fs::write(data.path().join(required), "").unwrap();
    let mut backup = Vec::new();
    create_backup(data.path(), &genesis(), &mut backup, &mut |_, _, _| ControlFlow::Continue(())).unwrap();
    assert_eq!(&backup[40..61], b"\x11\0\0\0\0requires-tokens\n");

    let restored = tempfile::tempdir().unwrap();
    restore(restored.path(), &backup).unwrap();
    assert!(restored.path().join(required).exists() && !restored.path().join(other).exists());
    backup[50] ^= 1;
    assert!(matches!(restore(&restored.path().join("damaged"), &backup), Err(BackupError::Refused(_))));
}
