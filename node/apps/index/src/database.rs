//! Migrates a database and writes batches to it, each exactly once.

use crate::batch::{Batch, BlockHashes, Rows};
use crate::error::{IndexError, Result};
use crate::location::Location;
use crate::store::{Store, parsed};
use crate::tables::CHAIN;
use crate::tables::Value::{self, Id, Null};
use crate::writer::write;
use crate::{backfill, genesis};
use quorate_genesis::Genesis;
use quorate_types::genesis::GenesisState;
use quorate_types::{ChainId, Height};
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

/// How long an indexer waits for another one to disconnect. PostgreSQL notices a killed client only after its statement.
const CLAIM_WAIT: Duration = Duration::from_secs(3);

/// The chain and the last block of an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Position {
    pub(crate) chain: ChainId,
    pub(crate) last: BlockHashes,
}

/// Returns the database's schema version. Fails if a newer release has migrated it.
fn schema_version(store: &mut dyn Store) -> Result<u64> {
    let found = parsed(store.first_row("SELECT coalesce(max(version), 0) FROM quorate_migrations")?.first())?;
    let supported = store.migrations().len() as u64;
    if found > supported { Err(IndexError::NewerSchema { found, supported }) } else { Ok(found) }
}

/// A connection to a database with the current schema. After an error it must be dropped.
pub(crate) struct Database<'a> {
    store: Box<dyn Store + 'a>,
}

impl<'a> Database<'a> {
    /// Connects as the only indexer, and applies the migrations that the database lacks in one transaction.
    pub(crate) fn open(location: &Location, stop: &'a AtomicBool) -> Result<Self> {
        let mut store = location.open(stop)?;
        let started = Instant::now();
        while !store.claim()? {
            if started.elapsed() >= CLAIM_WAIT {
                return Err(IndexError::InUse(location.to_string()));
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        store.begin()?;
        store.execute("CREATE TABLE IF NOT EXISTS quorate_migrations (version INTEGER PRIMARY KEY)")?;
        let applied = schema_version(&mut *store)?;
        for (version, sql) in (1..).zip(store.migrations()).filter(|(version, _)| *version > applied) {
            store.execute(sql)?;
            store.execute(&format!("INSERT INTO quorate_migrations VALUES ({version})"))?;
        }
        backfill::run(&mut *store, applied)?;
        store.execute("COMMIT")?;
        Ok(Self { store })
    }

    /// Fails if an SQLite database was deleted, moved or replaced since it was opened. For PostgreSQL, it
    /// checks nothing.
    pub(crate) fn check_in_place(&mut self) -> Result<()> {
        self.store.check_in_place()
    }

    /// Returns how far the index has come, or `None` if it is empty.
    pub(crate) fn position(&mut self) -> Result<Option<Position>> {
        // A newer release may have migrated the database since it was opened.
        schema_version(&mut *self.store)?;
        let row = self.store.first_row(
            "SELECT id, height, coalesce((SELECT hash FROM blocks WHERE height = chain.height), ''), \
             coalesce((SELECT result_hash FROM blocks WHERE height = chain.height), '') FROM chain",
        )?;
        if row.is_empty() {
            return Ok(None);
        }
        let last = BlockHashes {
            height: Height(parsed(row.get(1))?),
            block: parsed(row.get(2))?,
            result: parsed(row.get(3))?,
        };
        Ok(Some(Position { chain: parsed(row.first())?, last }))
    }

    /// Writes the state at height 0, unless another indexer has already done so.
    pub(crate) fn initialise(
        &mut self,
        document: &Genesis,
        state: &GenesisState,
        node_height: Height,
    ) -> Result<()> {
        self.store.begin()?;
        if self.position()?.is_none() {
            genesis::write_rows(document, state, |rows| write(&mut *self.store, rows))?;
            let mut rows = Rows::default();
            rows.changes.update(
                &CHAIN,
                vec![Id(state.chain.0)],
                &[("node_height", Value::height(node_height))],
            );
            write(&mut *self.store, rows)?;
        }
        self.store.execute("COMMIT")
    }

    /// Writes a batch and records the node's height. Returns `false` and writes nothing if the batch does not continue the
    /// index, because another indexer was faster or the database has lost its last commits.
    pub(crate) fn commit(
        &mut self,
        chain: ChainId,
        mut batch: Batch,
        verified: bool,
        node_height: Height,
    ) -> Result<bool> {
        self.check_in_place()?;
        self.store.begin()?;
        let continues = self.position()? == Some(Position { chain, last: batch.parent });
        if continues {
            let height = Value::height(batch.last.height);
            let verified = verified && batch.last != batch.parent;
            let columns = [
                ("verified_height", if verified { height.clone() } else { Null }),
                ("height", height),
                ("node_height", Value::height(node_height)),
                ("checked_ms", Value::integer(quorate_system::now().0)),
            ];
            batch.rows.changes.update(&CHAIN, vec![Id(chain.0)], &columns);
            write(&mut *self.store, batch.rows)?;
        }
        self.store.execute("COMMIT").map(|()| continues)
    }
}
