//! Tests that a damaged index run is rebuilt alone, beside merges and across power losses.

use super::*;
use crate::error::StoreError;
use crate::store::Run;

impl Rig {
    fn oldest_transactions(&self) -> Run {
        *self.manifest().retained(Index::Transactions).next().unwrap()
    }

    fn damage(&self, run: &Run, page: u64) {
        let path = RunDirectory::of(&self.store).unwrap().path_of(run);
        self.store.disk.damage(&path, page * page::PAGE_BYTES as u64 + 40, &[0xa5; 8]).unwrap();
    }

    fn marked(&self) -> Vec<Run> {
        self.writer.runs().damaged().map(|(run, _)| run).collect()
    }

    /// Reads all files, and returns the damaged runs.
    fn scrub(&self) -> Vec<Run> {
        self.writer.runs().files.values().for_each(|file| drop(file.walk(&mut |_, _| Ok(()))));
        self.marked()
    }

    fn rebuild(&mut self, run: Run) -> Result<(), StoreError> {
        let mut rebuild = self.writer.begin_rebuild(run);
        loop {
            if let Some(height) = rebuild.wanted(Height(self.first)) {
                let entries = entered(self.seed, height.0);
                let own = entries.iter().filter(|((index, _), _)| *index == run.index);
                rebuild.add_block(own.map(|((_, key), value)| (key.as_slice(), value.as_slice())));
            } else if let Some(built) = rebuild.work(100, Height(self.first))? {
                return self.writer.finish_rebuild(run, built);
            }
        }
    }
}

#[test]
fn a_rebuild_survives_a_power_loss_at_every_operation() {
    let mut rig = several();
    let run = rig.oldest_transactions();
    let path = RunDirectory::of(&rig.store).unwrap().path_of(&run);
    let intact = rig.store.disk.contents(&path).unwrap();
    for operation in 1.. {
        rig.damage(&run, 0);
        assert_eq!(rig.scrub(), [run]);
        rig.store.disk.cut_power_after(Some(operation));
        let is_done = rig.rebuild(run).is_ok();
        rig.store.tear(operation);
        rig.writer = Writer::new(&rig.store, rig.store.manifest(), IndexLevel::Full).unwrap();
        if !rig.scrub().is_empty() {
            assert!(!is_done, "a finished rebuild is durable");
            rig.rebuild(run).unwrap();
        }
        assert!(rig.store.disk.contents(&path).unwrap() == intact && rig.has_only_listed_files());
        if is_done {
            assert!(operation > 40, "{operation}");
            break;
        }
    }
    rig.check();
}

#[test]
fn merges_go_on_beside_a_damaged_run_and_include_it_after_its_rebuild() {
    for page in [0, 4] {
        let mut rig = Rig::new(6);
        rig.batch(30);
        let run = rig.oldest_transactions();
        rig.damage(&run, page);
        for _ in 0..40 {
            rig.batch(1);
            rig.work(usize::MAX);
        }
        assert_eq!(rig.marked(), [run], "a merge has met the damage");
        assert_eq!([0, 1].map(|level| rig.transaction_runs(level)), [1, 5]);
        rig.rebuild(run).unwrap();
        (0..16).for_each(|_| rig.batch(1));
        rig.settle();
        assert_eq!([0, 1, 2].map(|level| rig.transaction_runs(level)), [0, 0, 1]);
        assert!(rig.has_only_listed_files());
        rig.check();
    }
}

#[test]
fn a_rebuild_leaves_out_pruned_blocks_and_ends_the_merge_of_older_runs() {
    let mut rig = Rig::new(6);
    (0..9).for_each(|_| rig.batch(12));
    rig.checkpoint();
    let run = *rig.manifest().of(Index::Transactions).next_back().unwrap();
    rig.damage(&run, 0);
    assert_eq!(rig.scrub(), [run]);
    rig.first = 100;
    rig.rebuild(run).unwrap();
    rig.settle();
    assert_eq!((rig.oldest_transactions().first, rig.marked()), (Height(100), vec![]));
    rig.crash(0, 0);
}
