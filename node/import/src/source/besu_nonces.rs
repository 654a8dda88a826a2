//! Besu reads the nonces of a genesis file as hex even without `0x`, and geth reads them as decimal.
//!
//! Only the file's `config` shows which client it is for, and that can follow the accounts. Each account is therefore stored with
//! geth's nonce, and Besu's waits in a temporary table.

use crate::error::Result;
use crate::work::{AccountRow, Work};
use rusqlite::params;

/// Records the nonce that Besu gives an account.
pub(super) fn record(work: &Work, account: AccountRow, nonce: u64) -> Result<()> {
    let mut insert = work.database.prepare_cached("REPLACE INTO besu_nonces VALUES (?, ?)")?;
    Ok(insert.execute(params![account, nonce.to_be_bytes()]).map(drop)?)
}

/// Gives the accounts their recorded nonces.
pub(super) fn apply(work: &Work) -> Result<()> {
    let update =
        "UPDATE accounts SET nonce = besu.nonce FROM besu_nonces AS besu WHERE besu.id = accounts.id";
    Ok(work.database.execute(update, []).map(drop)?)
}
