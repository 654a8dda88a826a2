//! The PostgreSQL store. It appends rows with a binary `COPY`, and sends each kind of change as one statement.

use crate::error::IndexError;
use crate::store::{Change, Store};
use crate::tables::{Row, Table, Value, joined};
use postgres::types::Type;
use postgres::{Client, Config, SimpleQueryMessage};
use std::error::Error;
use std::io::Write;
use tokio_postgres_rustls::MakeRustlsConnect;

const MIGRATIONS: [&str; 4] = [
    include_str!("../migrations/postgres/0001_tables.sql"),
    include_str!("../migrations/0002_postings.sql"),
    include_str!("../migrations/postgres/0003_contracts.sql"),
    include_str!("../migrations/postgres/0004_private_data.sql"),
];
/// The statements that start a write transaction. The advisory lock's key is "quorate" in ASCII. The timeouts
/// keep a hanging indexer from blocking another one for ever.
const BEGIN: &str = "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL idle_in_transaction_session_timeout = '60s'; \
    SET LOCAL lock_timeout = '10s'; SET LOCAL jit = off; SELECT pg_advisory_xact_lock(31935793889113189)";
/// Takes a lock for the session, whose key is "quor" in ASCII and the schema. The keep-alive settings make the server
/// release it within a minute if the indexer's host fails.
const CLAIM: &str = "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3; \
    SELECT pg_try_advisory_lock(1903521650, hashtext(coalesce(current_schema(), '')))";
/// The signature, flags and extension length that start a binary `COPY`.
const COPY_HEADER: &[u8] = b"PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0";
/// Rows are sent in pieces, so that the server inserts one piece while the next is encoded.
const ROWS_PER_PIECE: usize = 256;
/// Prefixes of the SQLSTATE codes for lost connections, conflicts, exhausted resources, shutdowns, timeouts and standbys.
const TRANSIENT_STATES: [&str; 7] = ["08", "40", "53", "57", "55P03", "25P03", "25006"];

pub(crate) struct Postgres {
    client: Client,
    description: String,
}

fn failure(database: &str, error: &postgres::Error) -> IndexError {
    let (cause, transient) = match error.as_db_error() {
        Some(error) => {
            let state = error.code().code();
            let advice = match state {
                "28P01" | "28000" => ". Check the user, the password and sslmode",
                "3D000" => ". Create it with `createdb`",
                "42501" | "3F000" => {
                    ". The user must be able to create tables, for example as the database's owner"
                }
                "42P07" => ". Give the index a database or a schema of its own",
                _ => "",
            };
            (
                format!("{}{advice}", error.message()),
                TRANSIENT_STATES.iter().any(|prefix| state.starts_with(prefix)),
            )
        }
        None if error.source().is_some_and(|source| source.to_string() == "password missing") => {
            ("the server requires a password. Set PGPASSWORD to the user's password".to_owned(), false)
        }
        None => {
            let cause =
                error.source().map_or_else(|| error.to_string(), |source| format!("{error}: {source}"));
            let advice =
                "Check that the server is running, and check the URL's host, port, password and TLS options";
            (format!("{cause}. {advice}"), true)
        }
    };
    IndexError::Database { database: database.to_owned(), cause, transient }
}

fn push_field(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend((bytes.len() as u32).to_be_bytes());
    out.extend_from_slice(bytes);
}

/// Appends a `NUMERIC`: the number of digits, the first digit's weight, the sign, the scale, and the digits in base 10,000.
fn push_numeric(out: &mut Vec<u8>, mut number: u128) {
    let mut digits = [0_u16; 10];
    let mut count = 0_u16;
    while number > 0 {
        digits[usize::from(count)] = (number % 10_000) as u16;
        number /= 10_000;
        count += 1;
    }
    out.extend((8 + 2 * u32::from(count)).to_be_bytes());
    let head = [count, count.saturating_sub(1), 0, 0];
    for word in head.iter().chain(digits[..usize::from(count)].iter().rev()) {
        out.extend(word.to_be_bytes());
    }
}

fn push_row(out: &mut Vec<u8>, row: &Row) {
    out.extend((row.len() as u16).to_be_bytes());
    for value in row {
        match value {
            Value::Null => out.extend((-1_i32).to_be_bytes()),
            Value::Bool(value) => push_field(out, &[u8::from(*value)]),
            Value::Integer(value) => push_field(out, &value.to_be_bytes()),
            Value::Number(value) => push_numeric(out, *value),
            Value::Id(id) => push_field(out, hex::Buffer::<32>::new().format(id).as_bytes()),
            Value::Word(text) => push_field(out, text.as_bytes()),
            Value::Text(text) | Value::Json(text) => push_field(out, text.as_bytes()),
            Value::Bytes(bytes) => push_field(out, bytes),
        }
    }
}

/// Encodes rows as the argument of `json_populate_recordset`, which reads a missing field as null.
fn records(table: &Table, rows: &[Row]) -> String {
    let field = |(column, value): (&&str, &Value)| {
        let json = match value {
            Value::Null => return None,
            Value::Bool(value) => value.to_string(),
            Value::Integer(value) => value.to_string(),
            Value::Number(value) => format!("\"{value}\""),
            Value::Id(id) => format!("\"{}\"", hex::encode(id)),
            Value::Word(text) => serde_json::json!(text).to_string(),
            Value::Text(text) => serde_json::json!(text).to_string(),
            Value::Json(json) => json.clone(),
            Value::Bytes(bytes) => format!("\"\\\\x{}\"", hex::encode(bytes)),
        };
        Some(format!("\"{column}\":{json}"))
    };
    let record = |row: &Row| table.columns.iter().zip(row).filter_map(field).collect::<Vec<_>>().join(",");
    format!("[{}]", rows.iter().map(|row| format!("{{{}}}", record(row))).collect::<Vec<_>>().join(","))
}

/// Returns the SQL for a table expression that yields the rows which the statement's first parameter holds as
/// JSON.
fn given(table: &Table) -> String {
    format!("json_populate_recordset(NULL::{}, $1::json) AS given", table.name)
}

fn key_condition(table: &Table) -> String {
    joined(table.keys(), " AND ", |key| format!("stored.{key} = given.{key}"))
}

impl Postgres {
    pub(crate) fn open(
        config: &Config,
        tls: MakeRustlsConnect,
        description: String,
    ) -> Result<Self, IndexError> {
        let client = config.connect(tls).map_err(|error| failure(&description, &error))?;
        let mut store = Self { client, description };
        let encoding = store.first_row("SHOW server_encoding")?.concat();
        if encoding != "UTF8" {
            let cause = format!(
                "its encoding is {encoding}, which cannot hold every memo. Create a database with \
                 `createdb --encoding UTF8 --template template0`"
            );
            return Err(IndexError::Database { database: store.description, cause, transient: false });
        }
        Ok(store)
    }

    fn with<T>(
        &mut self,
        work: impl FnOnce(&mut Client) -> Result<T, postgres::Error>,
    ) -> Result<T, IndexError> {
        work(&mut self.client).map_err(|error| failure(&self.description, &error))
    }
}

impl Store for Postgres {
    fn migrations(&self) -> &'static [&'static str] {
        &MIGRATIONS
    }

    fn claim(&mut self) -> Result<bool, IndexError> {
        Ok(self.first_row(CLAIM)? == ["t"])
    }

    fn begin(&mut self) -> Result<(), IndexError> {
        self.execute(BEGIN)
    }

    fn execute(&mut self, sql: &str) -> Result<(), IndexError> {
        self.with(|client| client.batch_execute(sql))
    }

    fn first_row(&mut self, sql: &str) -> Result<Vec<String>, IndexError> {
        let texts = |message: &SimpleQueryMessage| match message {
            SimpleQueryMessage::Row(row) => {
                Some((0..row.len()).map(|index| row.get(index).unwrap_or_default().to_owned()).collect())
            }
            _ => None,
        };
        Ok(self.with(|client| client.simple_query(sql))?.iter().find_map(texts).unwrap_or_default())
    }

    fn append(&mut self, table: &Table, rows: &[Row]) -> Result<(), IndexError> {
        let sql = format!("COPY {} ({}) FROM STDIN (FORMAT binary)", table.name, table.columns.join(", "));
        let database = &self.description;
        let mut writer = self.client.copy_in(&sql).map_err(|error| failure(database, &error))?;
        let mut piece = COPY_HEADER.to_vec();
        let sent = rows.chunks(ROWS_PER_PIECE).try_for_each(|rows| {
            rows.iter().for_each(|row| push_row(&mut piece, row));
            writer.write_all(&piece).map(|()| piece.clear())
        });
        let sent = sent.and_then(|()| writer.write_all(&(-1_i16).to_be_bytes()));
        // The server's error is more specific than that of a failed write.
        writer.finish().map_err(|error| failure(database, &error))?;
        sent.map_err(|error| IndexError::Database {
            database: database.clone(),
            cause: error.to_string(),
            transient: true,
        })
    }

    fn change(&mut self, table: &Table, change: Change, rows: &[Row]) -> Result<usize, IndexError> {
        let (name, others, given) = (table.name, table.other_columns(), given(table));
        let sql = match change {
            Change::Put => {
                let (columns, keys) = (table.columns.join(", "), table.keys().join(", "));
                let set = joined(others, ", ", |column| format!("{column} = excluded.{column}"));
                format!(
                    "INSERT INTO {name} ({columns}) SELECT {columns} FROM {given} ON CONFLICT ({keys}) DO UPDATE SET {set}"
                )
            }
            Change::Update => {
                let set = joined(others, ", ", |column| {
                    format!("{column} = coalesce(given.{column}, stored.{column})")
                });
                format!("UPDATE {name} AS stored SET {set} FROM {given} WHERE {}", key_condition(table))
            }
            Change::Delete => {
                format!("DELETE FROM {name} AS stored USING {given} WHERE {}", key_condition(table))
            }
        };
        let records = records(table, rows);
        Ok(self.with(|client| client.execute_typed(&sql, &[(&records, Type::TEXT)]))? as usize)
    }

    fn look_up(
        &mut self,
        table: &Table,
        column: &str,
        keys: &[Row],
    ) -> Result<Vec<Option<String>>, IndexError> {
        let sql = format!(
            "SELECT (SELECT stored.{column}::text FROM {name} AS stored WHERE {}) \
             FROM json_populate_recordset(NULL::{name}, $1::json) WITH ORDINALITY AS given ORDER BY given.ordinality",
            key_condition(table),
            name = table.name,
        );
        let records = records(table, keys);
        self.with(|client| {
            client.query_typed(&sql, &[(&records, Type::TEXT)])?.iter().map(|row| row.try_get(0)).collect()
        })
    }
}
