//! Fills new tables and columns from the rows that an earlier release has written.

mod actions;
mod movements;
mod names;
mod stored;

use crate::error::Result;
use crate::store::Store;

/// Writes the rows that a database of schema version `applied` lacks. All migrations must have run. Version 0 is a new
/// database, which lacks none.
pub(crate) fn run(store: &mut dyn Store, applied: u64) -> Result<()> {
    if (1..actions::SCHEMA_VERSION).contains(&applied) {
        actions::run(store)?;
    }
    if (1..names::SCHEMA_VERSION).contains(&applied) {
        names::run(store)?;
    }
    if (1..movements::SCHEMA_VERSION).contains(&applied) {
        movements::run(store)?;
    }
    Ok(())
}
