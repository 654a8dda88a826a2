//! [`Ledger`], the single writer, which stores, executes and commits blocks.
//!
//! | file | content |
//! | --- | --- |
//! | `speculative_execution.rs` | executes uncommitted blocks on their parents' states |
//! | `block_state.rs` | the state after a block, for other threads |
//! | `journal_sync.rs` | makes bodies and commits durable |
//! | `journal_loss.rs` | keeps the ledger able to open again if the journal's directory is deleted |
//! | `commit.rs` | commits an executed block |
//! | `compaction.rs` | stores long values only once, and compresses closed segments |
//! | `threads.rs` | the background threads that write the store and run the scrub |
//! | `open.rs` | opens the journal and the store |
//! | `repair.rs` | opens a ledger whose journal is damaged, and prepares segments for their repair |

mod block_state;
mod commit;
mod compaction;
#[cfg(debug_assertions)]
mod injected_bugs;
mod journal_loss;
mod journal_sync;
mod open;
mod repair;
mod speculative_execution;
mod threads;

pub use block_state::BlockState;
pub use journal_sync::JournalSync;
pub(super) use open::open_watched;
pub use open::{OpenReport, Opened};
pub use speculative_execution::{ExecutedBlock, OVERLAYS_MAX};

use crate::consumers::CloseOnDrop;
use crate::error::LedgerError;
use crate::journal_records;
use crate::reader::Reader;
use crate::scrub::Scrub;
use crate::shared::Shared;
use crate::store::cause;
use crate::tip::Tip;
use crate::workers::Workers;
use crate::write_behind::WriteBehind;
use quorate_journal::{Journal, Position};
use quorate_types::block::Block;
use quorate_types::codec::encode;
use quorate_types::ids::{BlockHash, ChainId, Height, StateRoot};
use quorate_types::parameters::{Parameters, WINDOW_MAX};
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::{StateError, Version};
use speculative_execution::{Context, Overlays};
use std::collections::BTreeMap;
use std::sync::Arc;
use threads::Threads;

/// Maximum number of uncommitted bodies that opening a ledger loads into [`Opened::uncommitted`]. The journal keeps any
/// number of them (rule R43 in `docs/internals/protocol.md`), and [`Ledger::body`] reads each one.
pub const BODIES_MAX: usize = 1_024;
const _: () =
    assert!(BODIES_MAX >= 4 * WINDOW_MAX as usize, "failed views add bodies to a full consensus window");

/// The writer of the ledger, which stores, executes and commits blocks. A single thread owns it.
#[derive(derive_more::Debug)]
#[debug("Ledger {{ chain: {chain:?}, tip: {:?} }}", tip.height)]
pub struct Ledger {
    /// The background threads. They are declared first, so that they end before the journal's lock is
    /// released.
    threads: Threads,
    /// The compression thread. It is declared before the journal, so that it ends before the journal's lock
    /// is released.
    compaction: compaction::Compaction,
    /// The guard that saves the block stream consumers' positions. It is declared before the journal, so that
    /// they are saved while its lock is still held.
    _consumers: CloseOnDrop,
    pub(super) chain: ChainId,
    /// The parameters, protocol version and validators that apply to the tip's children.
    pub(super) context: Context,
    pub(super) journal: Journal,
    pub(super) shared: Arc<Shared>,
    pub(super) write_behind: Arc<WriteBehind>,
    pub(super) scrub: Arc<Scrub>,
    reader: Reader,
    tip: Tip,
    /// The state after the tip.
    pub(super) version: Version,
    /// The outcomes of the blocks that are executed but not committed.
    pub(super) overlays: Overlays,
    /// Number of calls to `execute`, which serves as the clock for evicting the least recently used state of
    /// an executed but uncommitted block.
    executions: u64,
    /// Estimated bytes that the last commit writes to disk.
    written: u64,
    /// Bytes committed to the journal since it was opened.
    journal_bytes: u64,
    /// The value of `journal_bytes` when a commit last found all earlier commits durable.
    synced_bytes: u64,
    workers: Workers,
    /// Whether a test has injected the bug that makes the state root ignore changes to a quarter of the keys.
    #[cfg(debug_assertions)]
    skips_bucket: bool,
    /// The journal positions of the block bodies above the tip. An outage adds about 100 bytes here for each
    /// failed view.
    pub(super) bodies: BTreeMap<BlockHash, (Height, Position)>,
}

impl Ledger {
    /// The committed tip.
    #[must_use]
    pub const fn tip(&self) -> &Tip {
        &self.tip
    }

    /// The parameters in the tip's state; for other parents see [`Self::parameters_at`].
    #[must_use]
    pub fn parameters(&self) -> &Parameters {
        &self.context.parameters
    }

    /// Returns the protocol rules for the next block. For other parents, see [`Self::version_at`].
    ///
    /// # Errors
    /// Returns [`StateError::Rules`] if this release does not support the protocol version, so the node must
    /// be upgraded. Also fails if the executor lacks the chain's service.
    pub fn rules(&self) -> Result<&'static ProtocolVersion, StateError> {
        // From protocol version 4 on, a chain can name a service (custom logic), which the executor must have.
        if self.context.rules >= 4 {
            self.reader.executor().services().of_chain(&self.reader)?;
        }
        ProtocolVersion::known(self.context.rules)
    }

    /// Returns a reader that other threads can use.
    #[must_use]
    pub fn reader(&self) -> Reader {
        self.reader.clone()
    }

    /// Appends a block's body; durable after [`Self::sync`]. Does nothing if the body is already stored, or
    /// if its height is at or below the tip's.
    ///
    /// # Errors
    /// Fails if the journal cannot be written.
    pub fn append_body(&mut self, block: &Block) -> Result<(), LedgerError> {
        let hash = block.hash();
        if block.header.height <= self.tip.height || self.bodies.contains_key(&hash) {
            return Ok(());
        }
        self.write_body(hash, block).map(|_| ())
    }

    /// Returns the journal position of a block's body, and appends the body first if it is not stored yet.
    pub(super) fn write_body(&mut self, hash: BlockHash, block: &Block) -> Result<Position, LedgerError> {
        if let Some((_, position)) = self.bodies.get(&hash) {
            return Ok(*position);
        }
        let position = self.journal.append(journal_records::BODY, &encode(block))?;
        self.bodies.insert(hash, (block.header.height, position));
        Ok(position)
    }

    /// Checks that the ledger still has the body of a block that the vote log names (R43). If a body above the tip is gone,
    /// [`Reader::journal_damage`] reports a loss until the next block is committed.
    pub fn expect_body(&self, height: Height, hash: BlockHash) {
        if height > self.tip.height && !self.bodies.contains_key(&hash) {
            // The block itself may never be committed, so its height might not be reached on an idle chain.
            let mut status = self.shared.repair.lock();
            status.stored_up_to = status.stored_up_to.max(self.tip.height.next());
        }
    }

    /// Returns the block with this hash, if it is committed or its body is stored above the tip.
    ///
    /// # Errors
    /// Fails if the journal is damaged.
    pub fn body(&self, hash: BlockHash) -> Result<Option<Block>, LedgerError> {
        match self.bodies.get(&hash) {
            Some((_, position)) => {
                Ok(Some(journal_records::read_body_of(&self.shared.journal, hash, *position)?))
            }
            None => Ok(self.reader.block_by_hash(hash)?.map(|committed| committed.block.clone())),
        }
    }

    /// Returns the bodies from the tip's child up to `hash` in ascending order, or `None` if one of them is not stored.
    ///
    /// # Errors
    /// Fails if the journal is damaged.
    pub fn uncommitted_path(&self, mut hash: BlockHash) -> Result<Option<Vec<Block>>, LedgerError> {
        let mut path = Vec::new();
        while hash != self.tip.block {
            let Some((_, position)) = self.bodies.get(&hash) else { return Ok(None) };
            let block = journal_records::read_body_of(&self.shared.journal, hash, *position)?;
            hash = block.header.parent;
            path.push(block);
        }
        path.reverse();
        Ok(Some(path))
    }

    /// Root of the committed state.
    #[must_use]
    pub fn root(&self) -> StateRoot {
        self.version.root()
    }

    /// Returns the operating system's error that is behind an error of this ledger, if another thread received one.
    #[must_use]
    pub fn cause(&self, error: LedgerError) -> LedgerError {
        match (&error, self.journal.prepare_sync().failure()) {
            (LedgerError::Journal(quorate_journal::Error::Poisoned), Some(failure)) => failure.into(),
            _ => cause(self.shared.store.as_ref(), error),
        }
    }
}
