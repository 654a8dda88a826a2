//! Verifies the state changes that the journal records for each block, as part of the audit of stored data (rule R54 in
//! `docs/internals/protocol.md`).
//!
//! No certificate covers these records, but state snapshots, a rebuilt store and the block stream are made from them. The
//! audit applies them to a Merkle tree of hashes, block by block, and compares each root with the block's certified one.

use super::Reader;
use crate::error::{LedgerError, damaged, missing_block};
use crate::journal_records::{LongCommit, read_long_commit};
use crate::snapshot::{Snapshot, Throttle, pause_or_cancel};
use quorate_types::Height;
use quorate_types::genesis::GenesisState;
use quorate_types::state::tree::{self, KeyHash, LeafSource, Pair, Prefix, Tree, ValueHash};
use quorate_types::state::{Changes, StateError, StateKey, value_hash};
use std::collections::BTreeMap;

/// The approximate memory that one state entry takes in a tree whose leaves are all loaded, in bytes.
const ENTRY_BYTES: u64 = 96;

type Hashes = BTreeMap<KeyHash, Option<ValueHash>>;

/// The placeholder source of leaves for a Merkle tree that never evicts a leaf.
struct AllLoaded;

impl LeafSource for AllLoaded {
    fn leaf(&self, _: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        Ok(Vec::new())
    }
}

fn update(tree: &Tree, hashes: &Hashes) -> Result<Tree, LedgerError> {
    Ok(tree.update(&AllLoaded, hashes).map_err(StateError::from)?)
}

impl Reader {
    /// Verifies the journal's state changes against the state root of each block, and returns whether it reached the tip.
    /// [`Self::audit`] proves those roots. `pace` is called for each block, and may rest or end the audit.
    ///
    /// The audit starts at genesis, or at the oldest intact state snapshot of a pruned ledger. It logs the reason and returns
    /// `false` if there is no such snapshot, or if the state's hashes need more memory than the ledger's `cache_bytes`.
    ///
    /// # Errors
    /// Returns [`LedgerError::Damaged`] for the first block with false changes, and otherwise fails as [`Self::audit`].
    pub fn audit_changes(&self, genesis: &GenesisState, pace: Throttle<'_>) -> Result<bool, LedgerError> {
        let tip = self.tip().height;
        // If pruning removes a block before the audit reaches it, the audit starts again from a later snapshot.
        'start: loop {
            let Some((start, mut tree)) = self.oldest_state(genesis, pace)? else {
                tracing::warn!(
                    "the journal's state changes are not verified, because no state snapshot is intact"
                );
                return Ok(false);
            };
            for height in (start.0 + 1..=tip.0).map(Height) {
                pause_or_cancel(pace)?;
                if self.is_too_large(&tree) {
                    tracing::warn!(
                        from = height.0,
                        "the journal's state changes are not verified, because the state's hashes do not fit into \
                         memory. Raise memory_bytes to 200 bytes for each state entry plus 256 MiB, or cache_bytes to \
                         100 bytes for each entry if you have set it"
                    );
                    return Ok(false);
                }
                match self.shared.read_block(height, |place| self.read_changes(height, place.commit))? {
                    Some((root, hashes)) => {
                        tree = update(&tree, &hashes)?;
                        if tree.root() != root {
                            return Err(damaged(
                                height,
                                "the state changes in the journal do not produce the certified state root",
                            ));
                        }
                    }
                    None if height < self.first_block() => continue 'start,
                    None => return Err(missing_block(height)),
                }
            }
            return Ok(true);
        }
    }

    fn is_too_large(&self, tree: &Tree) -> bool {
        tree.len().saturating_mul(ENTRY_BYTES) > self.shared.options.cache_bytes
    }

    /// Returns the oldest state from which all later blocks are kept.
    fn oldest_state(
        &self,
        genesis: &GenesisState,
        pace: Throttle<'_>,
    ) -> Result<Option<(Height, Tree)>, LedgerError> {
        if !self.snapshot_catalog().is_pruned() {
            let hashes =
                genesis.entries.iter().map(|(key, value)| (key.hash(), Some(value_hash(key, value))));
            return Ok(Some((Height::ZERO, update(&Tree::EMPTY, &hashes.collect())?)));
        }
        for snapshot in self
            .snapshot_catalog()
            .intact()
            .iter()
            .filter(|snapshot| snapshot.id.height.next() >= self.first_block())
        {
            match self.snapshot_tree(snapshot, pace) {
                // The scrub repairs a damaged snapshot, and a removed one has a successor.
                Err(LedgerError::Damaged { .. }) => {}
                tree => return Ok(Some((snapshot.id.height, tree?))),
            }
        }
        Ok(None)
    }

    /// Reads a state snapshot's hashes into a Merkle tree, and stops early if they need too much memory.
    fn snapshot_tree(&self, snapshot: &Snapshot, pace: Throttle<'_>) -> Result<Tree, LedgerError> {
        let file = self.snapshot_catalog().file(snapshot)?;
        let mut tree = Tree::EMPTY;
        for row in file.table()? {
            if self.is_too_large(&tree) {
                break;
            }
            let hashes = file.items(&row)?.into_iter().map(|item| (item.pair.0, Some(item.pair.1)));
            tree = update(&tree, &hashes.collect())?;
            pause_or_cancel(pace)?;
        }
        Ok(tree)
    }

    /// Returns the state root of a commit and the hashes of all its changes.
    fn read_changes(
        &self,
        height: Height,
        position: quorate_journal::Position,
    ) -> Result<(tree::Digest, Hashes), LedgerError> {
        let found: LongCommit = read_long_commit(&self.shared.journal, position)?;
        let mut hashes = Hashes::new();
        // No key may occur twice, because readers apply the records in different orders. The keys up to `Validators`, such as
        // the parameters, must be in the commit record itself, because readers look for them only there.
        let mut add = |changes: &Changes, is_commit: bool| {
            for entry in changes.iter() {
                let value = entry.value.as_ref().map(|value| value_hash(&entry.key, value));
                let is_repeated = hashes.insert(entry.key.hash(), value).is_some();
                if is_repeated || !is_commit && entry.key <= StateKey::Validators {
                    return Err(damaged(
                        height,
                        "the journal contains a state change twice, or in the wrong record",
                    ));
                }
            }
            Ok(())
        };
        add(&found.commit.changes, true)?;
        for changes in found.others(&self.shared.journal) {
            add(&changes?, false)?;
        }
        Ok((found.commit.result.state_root.0, hashes))
    }
}
