//! The SQLite database that holds the source chain's state during an import.
//!
//! Changes become durable only at [`Work::save`], together with the position from which the import resumes.

use crate::error::{ImportError, Result, invalid};
use alloy_primitives::U256;
use quorate_types::{Address, Word};
use rusqlite::{Connection, ErrorCode, OptionalExtension, Row, params};
use std::fs::File;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// Marks a database as a work file of this format. The bytes are `QIM1`.
const APPLICATION_ID: i32 = 0x5149_4d31;

/// A dump can name an account after its slots, so slots refer to the account's row. They are only appended, because sorting
/// them once is much faster than keeping an index.
///
/// `besu_nonces` has a genesis file's nonces as Besu reads them, which is in hex even without `0x`. They wait there until the
/// file has shown which client it is for.
const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS positions (name TEXT PRIMARY KEY, value TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS accounts (
        id INTEGER PRIMARY KEY, hash BLOB UNIQUE, address BLOB, nonce BLOB, balance BLOB, code_hash BLOB,
        claimed_root BLOB, storage_root BLOB
    );
    CREATE TABLE IF NOT EXISTS codes (hash BLOB PRIMARY KEY, code BLOB);
    CREATE TABLE IF NOT EXISTS slots (account INTEGER, hash BLOB, key BLOB, value BLOB);
    CREATE TABLE IF NOT EXISTS traced_keys (address BLOB, key BLOB, PRIMARY KEY (address, key)) WITHOUT ROWID;
    CREATE TEMP TABLE besu_nonces (id INTEGER PRIMARY KEY, nonce BLOB);";

/// The row of an account in the work file.
pub(crate) type AccountRow = i64;

/// An account of the source chain, without its storage.
#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    pub(crate) address: Address,
    pub(crate) nonce: u64,
    pub(crate) balance: U256,
    /// The hash of the code, or `None` if the account has none.
    pub(crate) code_hash: Option<Word>,
    /// The storage root that the source states. It only serves to locate a difference.
    pub(crate) claimed_root: Option<Word>,
    /// The storage root that the import has computed, or `None` if the account has no slots.
    pub(crate) storage_root: Option<Word>,
}

/// A storage slot.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    pub(crate) address: Address,
    pub(crate) key: Word,
    pub(crate) value: Word,
}

pub(crate) struct Work {
    pub(crate) database: Connection,
}

impl Work {
    /// Opens a database that SQLite deletes when it is closed.
    pub(crate) fn temporary() -> Result<Self> {
        Self::prepare(Connection::open("")?, "OFF")
    }

    /// Opens or creates a work file, and locks it.
    pub(crate) fn open(path: &Path) -> Result<Self> {
        // A relative path could be one of SQLite's special names.
        let path = &std::path::absolute(path).map_err(|error| ImportError::file(path, error))?;
        let is_new = !path.metadata().is_ok_and(|file| file.len() > 0);
        // SQLite would create a file that every user can read. It reports the cause if this fails.
        let _ = File::options().write(true).create_new(true).mode(0o600).open(path);
        let database = Connection::open(path)?;
        let id = database.pragma_query_value(None, "application_id", |row| row.get::<_, i32>(0));
        match id {
            Err(error) if error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy) => {
                Err(ImportError::file(path, "another import is using this work file"))
            }
            id if is_new || id == Ok(APPLICATION_ID) => Self::prepare(database, "WAL"),
            _ => Err(ImportError::file(path, "this is not an intact work file. Name a new file with --work")),
        }
    }

    fn prepare(database: Connection, journal_mode: &str) -> Result<Self> {
        database.pragma_update(None, "locking_mode", "EXCLUSIVE")?;
        database.pragma_update(None, "application_id", APPLICATION_ID)?;
        database.pragma_update(None, "journal_mode", journal_mode)?;
        database.pragma_update(None, "synchronous", "NORMAL")?;
        // A negative size is in KiB, so this is 128 MiB. SQLite uses the same amount again for sorting.
        database.pragma_update(None, "cache_size", -128 * 1024)?;
        database.execute_batch(SCHEMA)?;
        database.execute_batch("BEGIN")?;
        Ok(Self { database })
    }

    pub(crate) fn position(&self, name: &str) -> Result<Option<String>> {
        let query = "SELECT value FROM positions WHERE name = ?";
        Ok(self.database.query_row(query, [name], |row| row.get(0)).optional()?)
    }

    /// Records a position, and commits all changes so far.
    pub(crate) fn save(&self, name: &str, position: &str) -> Result<()> {
        self.database.execute("REPLACE INTO positions VALUES (?, ?)", [name, position])?;
        Ok(self.database.execute_batch("COMMIT; BEGIN")?)
    }

    /// Deletes the stored state, unless an earlier run read it under this `label`, which names the block and the
    /// method. The keys that tracing has found stay, because they are valid for every block.
    pub(crate) fn keep_only(&self, label: &str) -> Result<()> {
        if self.position("label")?.as_deref() != Some(label) {
            self.database.execute_batch(
                "DELETE FROM accounts; DELETE FROM codes; DELETE FROM slots;
                 DELETE FROM positions WHERE name != 'traced'",
            )?;
        }
        self.save("label", label)
    }

    /// Returns the row that the next [`Self::add_account`] creates.
    pub(crate) fn next_row(&self) -> Result<AccountRow> {
        let mut query = self.database.prepare_cached("SELECT ifnull(max(id), 0) + 1 FROM accounts")?;
        Ok(query.query_row([], |row| row.get(0))?)
    }

    pub(crate) fn row_of(&self, address: Address) -> Result<Option<AccountRow>> {
        let mut query = self.database.prepare_cached("SELECT id FROM accounts WHERE hash = ?")?;
        Ok(query.query_row([Word::keccak(&address.0).0], |row| row.get(0)).optional()?)
    }

    /// Adds an account with this code, whatever its `code_hash` is.
    pub(crate) fn add_account(&self, account: &Account, code: &[u8]) -> Result<()> {
        let code_hash = (!code.is_empty()).then(|| Word::keccak(code).0);
        if let Some(hash) = code_hash {
            let mut insert = self.database.prepare_cached("INSERT OR IGNORE INTO codes VALUES (?, ?)")?;
            insert.execute(params![hash, code])?;
        }
        let insert = "INSERT OR IGNORE INTO accounts VALUES (NULL, ?, ?, ?, ?, ?, ?, NULL)";
        let added = self.database.prepare_cached(insert)?.execute(params![
            Word::keccak(&account.address.0).0,
            account.address.0,
            account.nonce.to_be_bytes(),
            account.balance.to_be_bytes::<32>(),
            code_hash,
            account.claimed_root.map(|root| root.0),
        ])?;
        if added == 0 { invalid(format!("the account {} occurs twice", account.address)) } else { Ok(()) }
    }

    pub(crate) fn add_slot(&self, account: AccountRow, key: Word, value: Word) -> Result<()> {
        let mut insert = self.database.prepare_cached("INSERT INTO slots VALUES (?, ?, ?, ?)")?;
        Ok(insert.execute(params![account, Word::keccak(&key.0).0, key.0, value.0]).map(drop)?)
    }

    pub(crate) fn set_storage_root(&self, address: Address, root: Word) -> Result<()> {
        let mut update =
            self.database.prepare_cached("UPDATE accounts SET storage_root = ? WHERE hash = ?")?;
        Ok(update.execute([root.0, Word::keccak(&address.0).0]).map(drop)?)
    }

    pub(crate) fn code(&self, hash: Word) -> Result<Vec<u8>> {
        let mut query = self.database.prepare_cached("SELECT code FROM codes WHERE hash = ?")?;
        let code: Vec<u8> = query.query_row([hash.0], |row| row.get(0))?;
        if Word::keccak(&code) == hash { Ok(code) } else { Err(ImportError::Work("code is damaged".into())) }
    }

    /// Visits the accounts in ascending order of their addresses' hashes.
    pub(crate) fn accounts(&self, mut visit: impl FnMut(Account) -> Result<()>) -> Result<()> {
        let query = "SELECT address, nonce, balance, code_hash, claimed_root, storage_root FROM accounts ORDER BY hash";
        self.each(query, |row| {
            let word = |column| row.get::<_, Option<[u8; 32]>>(column).map(|bytes| bytes.map(Word));
            visit(Account {
                address: Address(row.get(0_usize)?),
                nonce: u64::from_be_bytes(row.get(1_usize)?),
                balance: U256::from_be_bytes::<32>(row.get(2_usize)?),
                code_hash: word(3_usize)?,
                claimed_root: word(4)?,
                storage_root: word(5)?,
            })
        })
    }

    /// Visits the slots that are not zero, in any order.
    pub(crate) fn slots(&self, visit: impl FnMut(Slot) -> Result<()>) -> Result<()> {
        self.slots_by("WHERE value != zeroblob(32)", visit)
    }

    /// Visits all slots of one account after another, in ascending order of their keys' hashes. This includes any zeros that the
    /// source has listed.
    pub(crate) fn sorted_slots(&self, visit: impl FnMut(Slot) -> Result<()>) -> Result<()> {
        self.slots_by("ORDER BY account, slots.hash", visit)
    }

    fn slots_by(&self, clause: &str, mut visit: impl FnMut(Slot) -> Result<()>) -> Result<()> {
        let query =
            format!("SELECT address, key, value FROM slots CROSS JOIN accounts ON id = account {clause}");
        self.each(&query, |row| {
            visit(Slot { address: Address(row.get(0)?), key: Word(row.get(1)?), value: Word(row.get(2)?) })
        })
    }

    pub(crate) fn each(&self, query: &str, mut visit: impl FnMut(&Row<'_>) -> Result<()>) -> Result<()> {
        let mut query = self.database.prepare(query)?;
        let mut rows = query.query([])?;
        while let Some(row) = rows.next()? {
            visit(row)?;
        }
        Ok(())
    }
}
