//! The SQLite store.

use crate::error::{IndexError, Result};
use crate::store::{Change, Store};
use crate::tables::{Row, Table, Value, joined};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, ErrorCode, Statement};
use std::fs::{File, TryLockError};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const MIGRATIONS: [&str; 7] = [
    include_str!("../migrations/sqlite/0001_tables.sql"),
    include_str!("../migrations/0002_postings.sql"),
    include_str!("../migrations/sqlite/0003_contracts.sql"),
    include_str!("../migrations/sqlite/0004_private_data.sql"),
    include_str!("../migrations/sqlite/0005_actions.sql"),
    include_str!("../migrations/sqlite/0006_books.sql"),
    concat!(
        include_str!("../migrations/0007_movements.sql"),
        include_str!("../migrations/sqlite/0007_amounts.sql"),
        "DROP VIEW postings; CREATE VIEW ",
        include_str!("../migrations/0007_postings.sql")
    ),
];
/// How long a statement waits for another writer before it fails and the indexer retries.
const LOCK_WAIT: Duration = Duration::from_secs(10);
/// The SQLite settings. The write-ahead log lets reports read while the indexer writes. A power loss can undo
/// the last commits, but only whole ones, and the indexer then repeats them.
const SETTINGS: &str = "PRAGMA page_size = 8192; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; \
    PRAGMA cache_size = -131072; PRAGMA wal_autocheckpoint = 16384; PRAGMA journal_size_limit = 268435456";

pub(crate) struct Sqlite {
    connection: Connection,
    description: String,
    path: PathBuf,
    /// The locked file beside the database, once this indexer has claimed it.
    lock: Option<File>,
    /// The database file and its write-ahead log, with their identities at the time at which this indexer
    /// locked the database.
    files: Vec<(PathBuf, Option<FileIdentity>)>,
}

/// A file's device and inode numbers.
type FileIdentity = (u64, u64);

fn identity(path: &Path) -> Option<FileIdentity> {
    path.metadata().ok().map(|file| (file.dev(), file.ino()))
}

/// Returns the path of a file that accompanies the database, such as `-wal`. SQLite resolves symbolic links in the same way.
fn companion(database: &Path, suffix: &str) -> std::io::Result<PathBuf> {
    let mut name = database.canonicalize()?.into_os_string();
    name.push(suffix);
    Ok(name.into())
}

fn failure(database: &str, error: &rusqlite::Error) -> IndexError {
    let code = error.sqlite_error_code();
    let advice = match code {
        Some(ErrorCode::CannotOpen | ErrorCode::ReadOnly) => {
            ". Check that its directory exists and is writable"
        }
        Some(ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt) => ". Give --database another file",
        Some(ErrorCode::DatabaseBusy) => ". Another program is writing to it",
        _ => "",
    };
    let cause = match error {
        // The whole error would repeat the statement.
        rusqlite::Error::SqlInputError { msg, .. } => msg.clone(),
        error => format!("{error}{advice}"),
    };
    let transient = matches!(code, Some(ErrorCode::DatabaseBusy | ErrorCode::DiskFull));
    IndexError::Database { database: database.to_owned(), cause, transient }
}

fn bind(statement: &mut Statement<'_>, values: &[Value]) -> rusqlite::Result<()> {
    for (number, value) in (1_usize..).zip(values) {
        match value {
            Value::Null => statement.raw_bind_parameter(number, rusqlite::types::Null),
            Value::Bool(value) => statement.raw_bind_parameter(number, value),
            Value::Integer(value) => statement.raw_bind_parameter(number, value),
            Value::Number(value) => match i64::try_from(*value) {
                Ok(small) => statement.raw_bind_parameter(number, small),
                // SQLite would round text to a float, so store a blob of 39 digits, which fits any `u128`. Blobs sort
                // after every integer, and blobs of equal length sort by their value.
                Err(_) => statement.raw_bind_parameter(number, format!("{value:039}").into_bytes()),
            },
            Value::Id(id) => statement.raw_bind_parameter(number, &*hex::Buffer::<32>::new().format(id)),
            Value::Word(text) => statement.raw_bind_parameter(number, text),
            Value::Text(text) | Value::Json(text) => statement.raw_bind_parameter(number, text),
            Value::Bytes(bytes) => statement.raw_bind_parameter(number, bytes),
        }?;
    }
    Ok(())
}

/// Returns the parameter that holds a column's value.
fn parameter(table: &Table, column: &str) -> String {
    format!("?{}", 1 + table.columns.iter().take_while(|other| **other != column).count())
}

fn key_condition(table: &Table) -> String {
    joined(table.keys(), " AND ", |key| format!("{key} = {}", parameter(table, key)))
}

/// Builds the `INSERT` statement for a table. `OR FAIL` spares SQLite a journal for each statement. The
/// caller rolls back the transaction after any error.
fn insert(table: &Table, on_conflict: &str) -> String {
    let values = joined(table.columns, ", ", |column| parameter(table, column));
    format!(
        "INSERT OR FAIL INTO {} ({}) VALUES ({values}) {on_conflict}",
        table.name,
        table.columns.join(", ")
    )
}

impl Sqlite {
    pub(crate) fn open(path: &Path, description: String) -> Result<Self> {
        // A new database is for its owner alone, and SQLite gives its `-wal` and `-shm` files the same permissions. If the file
        // cannot be created, SQLite reports the cause.
        let _ = File::options().write(true).create_new(true).mode(0o600).open(path);
        // Without the leading directory, SQLite gives names such as `:memory:` a special meaning.
        let located = Path::new(".").join(path);
        let connection = Connection::open(&located).map_err(|error| failure(&description, &error))?;
        // A migration needs temporary files, and a container may have no other writable directory. If this one is not writable
        // either, the next statement reports that.
        if std::env::var_os("SQLITE_TMPDIR").is_none()
            && let Some(directory) = located.parent().and_then(Path::to_str)
        {
            let _ = connection.pragma_update(None, "temp_store_directory", directory);
        }
        let mut store =
            Self { connection, description, path: path.to_owned(), lock: None, files: Vec::new() };
        store.with(|connection| connection.busy_timeout(LOCK_WAIT))?;
        // SQLite does not wait for locks while it switches a new file to the write-ahead log.
        let started = Instant::now();
        loop {
            match store.execute(SETTINGS) {
                Err(error) if error.is_transient() && started.elapsed() < LOCK_WAIT => {
                    std::thread::sleep(Duration::from_millis(20));
                }
                done => return done.map(|()| store),
            }
        }
    }

    fn with<T>(&self, work: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T> {
        work(&self.connection).map_err(|error| failure(&self.description, &error))
    }

    fn for_each_row(&self, sql: &str, rows: &[Row]) -> Result<usize> {
        self.with(|connection| {
            let mut statement = connection.prepare_cached(sql)?;
            let count = statement.parameter_count();
            rows.iter().try_fold(0, |changed, row| {
                bind(&mut statement, &row[..count])?;
                Ok(changed + statement.raw_execute()?)
            })
        })
    }
}

impl Store for Sqlite {
    fn migrations(&self) -> &'static [&'static str] {
        &MIGRATIONS
    }

    fn dependants_query(&self) -> &'static str {
        "SELECT 'the trigger ' || name FROM sqlite_schema WHERE type = 'trigger' AND lower(tbl_name) IN ('movements', 'balances') \
         UNION SELECT 'a foreign key of ' || name FROM sqlite_schema, pragma_foreign_key_list(name) AS link \
         WHERE type = 'table' AND lower(link.\"table\") IN ('movements', 'balances')"
    }

    fn claim(&mut self) -> Result<bool> {
        // The lock needs its own file, because closing a second handle of the database would release SQLite's locks.
        let locked = companion(&self.path, "-lock").and_then(|name| {
            let file = File::options().create(true).append(true).open(name)?;
            match file.try_lock() {
                Ok(()) => Ok(Some(file)),
                Err(TryLockError::WouldBlock) => Ok(None),
                Err(TryLockError::Error(error)) => Err(error),
            }
        });
        self.lock = locked.map_err(|error| IndexError::Database {
            database: self.description.clone(),
            cause: format!(
                "cannot lock its -lock file: {error}. Check that its directory is local and writable"
            ),
            transient: false,
        })?;
        if self.lock.is_some() {
            // The first read opens the write-ahead log, which then stays in place for as long as this connection.
            self.first_row("SELECT count(*) FROM sqlite_schema")?;
            let paths = [self.path.clone()].into_iter().chain(companion(&self.path, "-wal"));
            self.files = paths.map(|path| (path.clone(), identity(&path))).collect();
        }
        Ok(self.lock.is_some())
    }

    fn check_in_place(&mut self) -> Result<()> {
        let Some((path, _)) = self.files.iter().find(|(path, claimed)| identity(path) != *claimed) else {
            return Ok(());
        };
        let cause = format!(
            "{} was deleted, moved or replaced while the indexer was running. Start the indexer again, and stop it \
             before you change its files",
            path.display()
        );
        // SQLite would apply the remaining log to a replacement file and corrupt it, so empty the log into the old file.
        let cause = match self.first_row("PRAGMA wal_checkpoint(TRUNCATE)") {
            Ok(row) if row.first().is_some_and(|busy| busy == "0") => cause,
            _ => format!(
                "{cause}. First close all programs that read the database, and delete its -wal and -shm files"
            ),
        };
        Err(IndexError::Database { database: self.description.clone(), cause, transient: false })
    }

    fn begin(&mut self) -> Result<()> {
        self.execute("BEGIN IMMEDIATE")
    }

    fn execute(&mut self, sql: &str) -> Result<()> {
        self.with(|connection| connection.execute_batch(sql))
    }

    fn rows(&mut self, sql: &str) -> Result<Vec<Vec<String>>> {
        let text = |row: &rusqlite::Row<'_>, index: usize| match row.get_ref(index)? {
            ValueRef::Integer(number) => Ok(number.to_string()),
            ValueRef::Blob(digits) => Ok(String::from_utf8_lossy(digits).into_owned()),
            _ => row.get(index),
        };
        self.with(|connection| {
            let mut statement = connection.prepare_cached(sql)?;
            let columns = 0..statement.column_count();
            statement.query_map([], |row| columns.clone().map(|index| text(row, index)).collect())?.collect()
        })
    }

    fn append(&mut self, table: &Table, rows: &[Row]) -> Result<()> {
        self.for_each_row(&insert(table, ""), rows).map(drop)
    }

    fn change(&mut self, table: &Table, change: Change, rows: &[Row]) -> Result<usize> {
        let name = table.name;
        let others = table.other_columns();
        let sql = match change {
            Change::Put => {
                let set = joined(others, ", ", |column| format!("{column} = excluded.{column}"));
                insert(table, &format!("ON CONFLICT DO UPDATE SET {set}"))
            }
            Change::Update => {
                let set =
                    |column: &str| format!("{column} = coalesce({}, {column})", parameter(table, column));
                format!("UPDATE {name} SET {} WHERE {}", joined(others, ", ", set), key_condition(table))
            }
            Change::Delete => format!("DELETE FROM {name} WHERE {}", key_condition(table)),
        };
        self.for_each_row(&sql, rows)
    }

    fn look_up(&mut self, table: &Table, column: &str, keys: &[Row]) -> Result<Vec<Option<String>>> {
        let sql = format!("SELECT CAST({column} AS TEXT) FROM {} WHERE {}", table.name, key_condition(table));
        self.with(|connection| {
            let mut statement = connection.prepare_cached(&sql)?;
            let one = |key: &Row| {
                bind(&mut statement, key)?;
                statement.raw_query().next()?.map(|row| row.get(0)).transpose()
            };
            keys.iter().map(one).collect()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_its_owner_can_read_a_new_database_and_its_log() {
        let directory = tempfile::tempdir().unwrap();
        let mut store = Sqlite::open(&directory.path().join("index"), "index".to_owned()).unwrap();
        assert!(store.claim().unwrap());
        for name in ["index", "index-wal", "index-shm"] {
            assert_eq!(directory.path().join(name).metadata().unwrap().mode() & 0o777, 0o600, "{name}");
        }
    }
}
