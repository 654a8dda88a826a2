//! The SQLite store.

use crate::error::IndexError;
use crate::store::{Change, Store};
use crate::tables::{Row, Table, Value, joined};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, ErrorCode, OptionalExtension, Statement};
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const MIGRATIONS: [&str; 2] =
    [include_str!("../migrations/sqlite/0001_tables.sql"), include_str!("../migrations/0002_postings.sql")];
/// How long a statement waits for another writer before it fails and the indexer retries.
const LOCK_WAIT: Duration = Duration::from_secs(10);
/// The write-ahead log lets reports read while the indexer writes. A power loss can undo the last commits, but only whole
/// ones, and the indexer then repeats them.
const SETTINGS: &str = "PRAGMA page_size = 8192; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; \
    PRAGMA cache_size = -131072; PRAGMA wal_autocheckpoint = 16384; PRAGMA journal_size_limit = 268435456";

pub(crate) struct Sqlite {
    connection: Connection,
    description: String,
    path: PathBuf,
    /// The locked file beside the database, once this indexer has claimed it.
    lock: Option<File>,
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
            Value::Number(value) => statement.raw_bind_parameter(number, value.to_string()),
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

/// `OR FAIL` spares SQLite a journal for each statement. The caller rolls back the transaction after any error.
fn insert(table: &Table, on_conflict: &str) -> String {
    let values = joined(table.columns, ", ", |column| parameter(table, column));
    format!(
        "INSERT OR FAIL INTO {} ({}) VALUES ({values}) {on_conflict}",
        table.name,
        table.columns.join(", ")
    )
}

impl Sqlite {
    pub(crate) fn open(path: &Path, description: String) -> Result<Self, IndexError> {
        // Without the leading directory, SQLite gives names such as `:memory:` a special meaning.
        let connection =
            Connection::open(Path::new(".").join(path)).map_err(|error| failure(&description, &error))?;
        let mut store = Self { connection, description, path: path.to_owned(), lock: None };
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

    fn with<T>(&self, work: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Result<T, IndexError> {
        work(&self.connection).map_err(|error| failure(&self.description, &error))
    }

    fn for_each_row(&self, sql: &str, rows: &[Row]) -> Result<usize, IndexError> {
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

    fn claim(&mut self) -> Result<bool, IndexError> {
        // The lock needs its own file, because closing a second handle of the database would release SQLite's locks.
        let locked = self.path.canonicalize().and_then(|path| {
            let mut name = path.into_os_string();
            name.push("-lock");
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
        Ok(self.lock.is_some())
    }

    fn begin(&mut self) -> Result<(), IndexError> {
        self.execute("BEGIN IMMEDIATE")
    }

    fn execute(&mut self, sql: &str) -> Result<(), IndexError> {
        self.with(|connection| connection.execute_batch(sql))
    }

    fn first_row(&mut self, sql: &str) -> Result<Vec<String>, IndexError> {
        let text = |row: &rusqlite::Row<'_>, index: usize| match row.get_ref(index)? {
            ValueRef::Integer(number) => Ok(number.to_string()),
            _ => row.get(index),
        };
        self.with(|connection| {
            let mut statement = connection.prepare_cached(sql)?;
            let columns = 0..statement.column_count();
            let row = statement.query_row([], |row| columns.map(|index| text(row, index)).collect());
            Ok(row.optional()?.unwrap_or_default())
        })
    }

    fn append(&mut self, table: &Table, rows: &[Row]) -> Result<(), IndexError> {
        self.for_each_row(&insert(table, ""), rows).map(drop)
    }

    fn change(&mut self, table: &Table, change: Change, rows: &[Row]) -> Result<usize, IndexError> {
        let (name, others) = (table.name, table.other_columns());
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

    fn look_up(
        &mut self,
        table: &Table,
        column: &str,
        keys: &[Row],
    ) -> Result<Vec<Option<String>>, IndexError> {
        let sql = format!("SELECT {column} FROM {} WHERE {}", table.name, key_condition(table));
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
