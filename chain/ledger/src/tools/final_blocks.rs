//! Computes the end of a chain that has lost its quorum, for disaster recovery (rule R49 in `docs/internals/protocol.md`).
//! It executes the last blocks, which have no certificates, and returns the resulting state.

use super::error::ToolError;
use super::history::PastBlock;
use super::pages::Pages;
use super::{Progress, Stage, report_progress};
use crate::error::LedgerError;
use crate::state_and_index_updates::decoded;
use crate::store::Table;
use crate::writer::Ledger;
use quorate_types::Block;
use quorate_types::state::{StateKey, StateValue};
use std::collections::BTreeMap;

/// The last blocks and the final state that a chain leaves to its successor, the new chain that disaster
/// recovery creates.
#[derive(Debug)]
pub struct End {
    /// The blocks above the ledger's tip, ascending.
    pub blocks: Vec<PastBlock>,
    /// The whole state after these blocks. The caller must compare it with the state root.
    pub entries: BTreeMap<StateKey, StateValue>,
}

/// Executes the blocks in `last` on top of the tip, and returns the whole resulting state. Nothing is
/// committed.
///
/// # Errors
/// Fails if a block does not match its predecessor's hash or result, or if the ledger fails.
pub fn end<'a>(
    ledger: &mut Ledger,
    last: impl IntoIterator<Item = &'a Block>,
    progress: &mut dyn Progress,
) -> Result<End, ToolError> {
    ledger.checkpoint()?;
    let mut stored: Vec<(StateKey, StateValue)> = Vec::new();
    for pair in Pages::new(ledger.shared.store.as_ref(), Table::State) {
        report_progress(progress, Stage::Store, stored.len() as u64, 0)?;
        let entry =
            pair.and_then(|(hash, entry)| decoded::<(StateKey, StateValue)>(Some(entry), "state", &hash));
        stored.extend(entry.map_err(LedgerError::from)?);
    }
    let mut end = End { blocks: Vec::new(), entries: stored.into_iter().collect() };
    let mut parent = ledger.tip().block;
    let mut own = ledger.tip().result.hash();
    for block in last {
        let header = &block.header;
        if header.parent != parent {
            return Err(LedgerError::NotExecuted(header.parent).into());
        }
        if header.parent_result != own {
            let height = header.height.previous();
            let certified = header.parent_result;
            return Err(LedgerError::Diverged { height, own, certified }.into());
        }
        let result = ledger.execute(block)?.result;
        (parent, own) = (block.hash(), result.hash());
        let overlay = ledger.overlays.get(&parent).ok_or(LedgerError::NotExecuted(parent))?;
        for change in overlay.version.changes().iter() {
            match &change.value {
                Some(value) => end.entries.insert(change.key.clone(), value.clone()),
                None => end.entries.remove(&change.key),
            };
        }
        end.blocks.push(PastBlock { block: block.clone(), result, receipts: overlay.receipts.clone() });
    }
    Ok(end)
}
