//! Verifies the state and the indexes in the store against the journal.

use super::findings::{Findings, Part};
use super::index_runs::RunCheck;
use super::pages::Pages;
use super::{Progress, Stage, ToolError, report_progress};
use crate::error::StoreError;
use crate::journal_records::CommitRecord;
use crate::state_and_index_updates::{Commit, EpochStart, index_entries, state_value_hash};
use crate::store::{Store, StoreCheckpoint, Table, drop_guarded, guarded};
use quorate_journal::Position;
use quorate_types::block::Block;
use quorate_types::codec::decode;
use quorate_types::ids::{Epoch, Height, StateRoot};
use quorate_types::state::tree::{KeyHash, Pair, Tree, ValueHash};
use quorate_types::state::{Changes, Entry, StateKey, StateValue, value_hash};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Entries between two reports of progress.
const PROGRESS_ENTRIES: u64 = 4_096;

/// The result of checking the state and the indexes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StateVerdict {
    /// The state has the certified root.
    Whole {
        /// Number of entries in the state.
        entries: u64,
        /// The height of the store's last checkpoint. The changes of later blocks were taken from the
        /// journal.
        applied: Height,
    },
    /// The state or the indexes are wrong, or cannot be read.
    Damaged,
    /// The state was not checked, for the given reason.
    NotChecked(String),
}

/// Compares a store with the blocks that went into it.
pub(super) struct StoreCheck {
    /// The store and its last checkpoint, or `None` if they cannot be read.
    store: Option<(Box<dyn Store>, StoreCheckpoint)>,
    runs: Option<RunCheck>,
    /// The state changes of the blocks above the store's last checkpoint. The store may hold any part of
    /// them.
    later: BTreeMap<KeyHash, Option<ValueHash>>,
    /// The number of entries that each index table must have up to the store's last checkpoint.
    expected: BTreeMap<Table, u64>,
    /// The lowest height that is kept. The block index may still have entries for earlier, pruned blocks.
    first: Height,
}

impl StoreCheck {
    pub(super) fn new(
        store: Result<Box<dyn Store>, String>,
        first: Height,
        epoch: Epoch,
        findings: &mut Findings,
    ) -> Self {
        let store = store.and_then(|store| {
            let applied = store
                .applied()
                .ok_or("the state store has no valid record of the last block that was applied to it")?;
            Ok((store, applied))
        });
        let store = store.map_err(|what: String| findings.add(Part::Store, None, what)).ok();
        let runs = store.as_ref().map(|(store, applied)| RunCheck::new(store.as_ref(), *applied, findings));
        // The epochs up to and including that of the first kept block started earlier, but still have
        // entries.
        Self {
            store,
            runs,
            later: BTreeMap::new(),
            expected: BTreeMap::from([(Table::Epochs, epoch.next().0)]),
            first,
        }
    }

    /// Records all or part of a block's state changes, if the block is above the store's last checkpoint.
    pub(super) fn changes(&mut self, height: Height, changes: &Changes) {
        let Some((_, applied)) = &self.store else { return };
        if height > applied.state_height() {
            let hashed = |Entry { key, value }: &Entry| {
                (key.hash(), value.as_ref().map(|value| value_hash(key, value)))
            };
            self.later.extend(changes.iter().map(hashed));
        }
    }

    /// Checks the index entries of a block whose commit record is at `position`.
    pub(super) fn block(
        &mut self,
        commit: &CommitRecord,
        position: Position,
        block: &Block,
        findings: &mut Findings,
    ) {
        self.changes(commit.height, &commit.changes);
        let Some((store, applied)) = &self.store else { return };
        if commit.height > applied.height {
            return;
        }
        let height = commit.height;
        let store = store.as_ref();
        let commit = Commit { record: commit.as_ref(), position, block };
        if let Some(runs) = &mut self.runs {
            runs.block(height, commit.run_entries(applied.index));
        }
        for ((table, key), value) in index_entries(&commit) {
            *self.expected.entry(table).or_default() += 1;
            let what = match guarded::<_, StoreError>(|| Ok(store.get(table, &key)? == value)) {
                Ok(true) => continue,
                Ok(false) => format!("the {} index has a missing or wrong entry", table.name()),
                Err(error) => error.to_string(),
            };
            findings.add(Part::Store, Some(height), format!("block {height}: {what}"));
        }
    }

    /// Compares the state with its root, and looks for index entries that no block created.
    pub(super) fn finish(
        self,
        root: StateRoot,
        findings: &mut Findings,
        progress: &mut dyn Progress,
    ) -> Result<StateVerdict, ToolError> {
        let Self { store, runs, later, expected, first } = self;
        let Some((store, applied)) = store else { return Ok(StateVerdict::Damaged) };
        let before = findings.count();
        let journal_is_whole = findings.in_journal() == 0;
        let mut walk = Walk { store: store.as_ref(), findings, progress, done: 0, holdings: 0 };
        let tree = walk.tree(&later)?;
        // Compare entry counts only with intact sources, because the indexes may still have what those have
        // lost.
        let holdings = (tree.is_some() && later.is_empty()).then_some(walk.holdings);
        let expected = journal_is_whole.then_some(&expected);
        walk.extra(expected, first..=applied.height, holdings)?;
        if let Some(runs) = runs {
            runs.finish(walk.store, walk.findings, || count_entry(&mut walk.done, walk.progress))?;
        }
        report_progress(walk.progress, Stage::Store, walk.done, walk.done)?;
        if let Err(error) = drop_guarded(store) {
            findings.add(Part::Store, None, error.to_string());
        }
        let Some(tree) = tree else { return Ok(StateVerdict::Damaged) };
        Ok(if !journal_is_whole && tree.root() != root.0 {
            StateVerdict::NotChecked("the missing journal records may have changed the state".into())
        } else if findings.count() != before {
            StateVerdict::Damaged
        } else if tree.root() != root.0 {
            let what = "the stored state does not match the certified state root of the latest block";
            findings.add(Part::Store, None, what.into());
            StateVerdict::Damaged
        } else {
            StateVerdict::Whole { entries: tree.len(), applied: applied.state_height() }
        })
    }
}

/// A scan that verifies all tables of a state store.
struct Walk<'a> {
    store: &'a dyn Store,
    findings: &'a mut Findings,
    progress: &'a mut dyn Progress,
    done: u64,
    /// Number of balances found in the state.
    holdings: u64,
}

impl Walk<'_> {
    fn damaged(&mut self, what: String) {
        self.findings.add(Part::Store, None, what);
    }

    /// Builds the Merkle tree of the stored state with the later blocks' changes applied. Returns `None` if
    /// entries are damaged.
    fn tree(&mut self, later: &BTreeMap<KeyHash, Option<ValueHash>>) -> Result<Option<Tree>, ToolError> {
        let mut stored = Pages::new(self.store, Table::State).peekable();
        let mut later = later.iter().peekable();
        let mut stopped = None;
        let mut whole = true;
        // Both sequences ascend by key hash. Merge them, and let a later change replace the stored entry.
        let pairs = std::iter::from_fn(|| {
            loop {
                let key = match stored.peek() {
                    Some(Ok((key, _))) => key_hash(key),
                    Some(Err(_)) => None,
                    None => Some(KeyHash([0xff; 32])),
                };
                let is_store_done = stored.peek().is_none();
                if let Some((changed, value)) = later.peek().copied()
                    && key.is_some_and(|key| *changed <= key || is_store_done)
                {
                    later.next();
                    if key == Some(*changed) && !is_store_done {
                        stored.next();
                    }
                    if let Some(value) = value {
                        return Some(Ok((*changed, *value)));
                    }
                    continue;
                }
                let next = stored.next()?;
                if let Err(error) = count_entry(&mut self.done, self.progress) {
                    stopped = Some(error);
                    return None;
                }
                match next.map_err(|error| error.to_string()).and_then(|pair| self.entry(&pair)) {
                    Ok(pair) => return Some(Ok(pair)),
                    Err(what) => {
                        whole = false;
                        self.damaged(what);
                    }
                }
            }
        });
        let built = Tree::try_build(pairs);
        if let Some(error) = stopped {
            return Err(error);
        }
        match built {
            Ok(tree) => Ok(whole.then_some(tree)),
            Err(error) => {
                self.damaged(error.to_string());
                Ok(None)
            }
        }
    }

    /// Checks a stored state entry, and returns its key hash and value hash.
    fn entry(&mut self, (key, entry): &(Vec<u8>, Vec<u8>)) -> Result<Pair, String> {
        let place = || format!("the stored state entry {}", hex::encode(key));
        let hash = key_hash(key).ok_or_else(|| format!("{} has an invalid key", place()))?;
        let (state_key, _) = decode::<(StateKey, StateValue)>(entry)
            .map_err(|error| format!("{} cannot be decoded: {error}", place()))?;
        if state_key.hash() != hash {
            return Err(format!("{} is stored under the wrong key", place()));
        }
        if let StateKey::Balance(account, asset) = state_key {
            self.holdings += 1;
            let holding = [account.0, asset.0].concat();
            let listed = guarded(|| self.store.get(Table::Holdings, &holding));
            if !matches!(listed, Ok(Some(_))) {
                return Err(format!("{} is a balance that is missing from the holdings index", place()));
            }
        }
        Ok((hash, state_value_hash(entry)))
    }

    /// Reads the index tables, and reports any that has more entries than expected. Entries of blocks above
    /// the checkpoint are not counted, and an expected value of `None` skips that comparison.
    fn extra(
        &mut self,
        expected: Option<&BTreeMap<Table, u64>>,
        applied: RangeInclusive<Height>,
        holdings: Option<u64>,
    ) -> Result<(), ToolError> {
        for table in [Table::Holdings, Table::Blocks, Table::Epochs] {
            let mut found = 0;
            for pair in Pages::new(self.store, table) {
                count_entry(&mut self.done, self.progress)?;
                match pair {
                    Ok((key, value)) => found += u64::from(is_applied(table, &key, &value, &applied)),
                    Err(error) => self.damaged(error.to_string()),
                }
            }
            let expected = match table {
                Table::Holdings => holdings,
                _ => expected.map(|expected| expected.get(&table).copied().unwrap_or_default()),
            };
            if let Some(expected) = expected.filter(|expected| found > *expected) {
                let name = table.name();
                self.damaged(format!("the {name} index has {found} entries instead of {expected}"));
            }
        }
        Ok(())
    }
}

/// Adds one checked entry to `done`, and reports progress periodically.
fn count_entry(done: &mut u64, progress: &mut dyn Progress) -> Result<(), ToolError> {
    *done += 1;
    if done.is_multiple_of(PROGRESS_ENTRIES) {
        report_progress(progress, Stage::Store, *done, 0)?;
    }
    Ok(())
}

/// Converts a key of the state table into a key hash, or returns `None` if it has the wrong length.
fn key_hash(key: &[u8]) -> Option<KeyHash> {
    key.try_into().ok().map(KeyHash)
}

/// Returns whether an index entry belongs to the blocks that the store has `applied`, from the first kept one to its last
/// checkpoint. The entries of earlier epochs count too, and so does an entry that cannot be decoded.
fn is_applied(table: Table, key: &[u8], value: &[u8], applied: &RangeInclusive<Height>) -> bool {
    let height = match table {
        Table::Blocks => key.try_into().ok().map(|key| Height(u64::from_be_bytes(key))),
        Table::Epochs => decode::<EpochStart>(value).ok().map(|start| start.first.previous()),
        Table::State | Table::Holdings | Table::Runs => None,
    };
    height.is_none_or(|height| {
        height <= *applied.end() && (height >= *applied.start() || table != Table::Blocks)
    })
}
