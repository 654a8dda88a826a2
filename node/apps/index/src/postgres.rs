//! The PostgreSQL store. It appends rows with a binary `COPY`, and sends each kind of change as one statement.

use crate::error::{IndexError, Result};
use crate::libpq::{Server, Session};
use crate::store::{Change, Store};
use crate::tables::{Row, Table, Value, joined};
use bytes::Bytes;
use futures::SinkExt;
use std::pin::pin;
use std::sync::atomic::AtomicBool;
use tokio_postgres::SimpleQueryMessage;
use tokio_postgres::types::Type;

const MIGRATIONS: [&str; 7] = [
    include_str!("../migrations/postgres/0001_tables.sql"),
    include_str!("../migrations/0002_postings.sql"),
    include_str!("../migrations/postgres/0003_contracts.sql"),
    include_str!("../migrations/postgres/0004_private_data.sql"),
    include_str!("../migrations/postgres/0005_actions.sql"),
    include_str!("../migrations/postgres/0006_books.sql"),
    concat!(
        include_str!("../migrations/0007_movements.sql"),
        "CREATE OR REPLACE VIEW ",
        include_str!("../migrations/0007_postings.sql")
    ),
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
/// The field count of -1 that ends a binary `COPY`.
const COPY_TRAILER: &[u8] = b"\xff\xff";
/// Rows are sent in pieces, so that the server inserts one piece while the next is encoded.
const ROWS_PER_PIECE: usize = 256;

pub(crate) struct Postgres<'a>(Session<'a>);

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

impl<'a> Postgres<'a> {
    pub(crate) fn open(server: &Server, stop: &'a AtomicBool) -> Result<Self> {
        let mut store = Self(Session::open(server, stop)?);
        let encoding = store.first_row("SHOW server_encoding")?.concat();
        if encoding != "UTF8" {
            let cause = format!(
                "its encoding is {encoding}, which cannot hold every memo. Create a database with \
                 `createdb --encoding UTF8 --template template0`"
            );
            return Err(IndexError::Database { database: server.to_string(), cause, transient: false });
        }
        Ok(store)
    }
}

impl Store for Postgres<'_> {
    fn migrations(&self) -> &'static [&'static str] {
        &MIGRATIONS
    }

    fn dependants_query(&self) -> &'static str {
        "SELECT 'the trigger ' || tgname FROM pg_trigger \
         WHERE NOT tgisinternal AND tgrelid IN ('movements'::regclass, 'balances'::regclass) \
         UNION SELECT 'a foreign key of ' || conrelid::regclass::text FROM pg_constraint \
         WHERE confrelid IN ('movements'::regclass, 'balances'::regclass)"
    }

    fn claim(&mut self) -> Result<bool> {
        Ok(self.first_row(CLAIM)? == ["t"])
    }

    fn begin(&mut self) -> Result<()> {
        self.execute(BEGIN)
    }

    fn execute(&mut self, sql: &str) -> Result<()> {
        self.0.run(async |client| client.batch_execute(sql).await)
    }

    fn rows(&mut self, sql: &str) -> Result<Vec<Vec<String>>> {
        let texts = |message: &SimpleQueryMessage| match message {
            SimpleQueryMessage::Row(row) => {
                Some((0..row.len()).map(|index| row.get(index).unwrap_or_default().to_owned()).collect())
            }
            _ => None,
        };
        let messages = self.0.run(async |client| client.simple_query(sql).await)?;
        Ok(messages.iter().filter_map(texts).collect())
    }

    fn append(&mut self, table: &Table, rows: &[Row]) -> Result<()> {
        let sql = format!("COPY {} ({}) FROM STDIN (FORMAT binary)", table.name, table.columns.join(", "));
        self.0.run(async |client| {
            let mut sink = pin!(client.copy_in(&sql).await?);
            sink.feed(Bytes::from_static(COPY_HEADER)).await?;
            for rows in rows.chunks(ROWS_PER_PIECE) {
                let mut piece = Vec::new();
                rows.iter().for_each(|row| push_row(&mut piece, row));
                sink.send(piece.into()).await?;
            }
            sink.feed(Bytes::from_static(COPY_TRAILER)).await?;
            sink.finish().await.map(drop)
        })
    }

    fn change(&mut self, table: &Table, change: Change, rows: &[Row]) -> Result<usize> {
        let name = table.name;
        let others = table.other_columns();
        let given = given(table);
        let sql = match change {
            Change::Put => {
                let columns = table.columns.join(", ");
                let keys = table.keys().join(", ");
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
        Ok(self.0.run(async |client| client.execute_typed(&sql, &[(&records, Type::TEXT)]).await)? as usize)
    }

    fn look_up(&mut self, table: &Table, column: &str, keys: &[Row]) -> Result<Vec<Option<String>>> {
        let sql = format!(
            "SELECT (SELECT stored.{column}::text FROM {name} AS stored WHERE {}) \
             FROM json_populate_recordset(NULL::{name}, $1::json) WITH ORDINALITY AS given ORDER BY given.ordinality",
            key_condition(table),
            name = table.name,
        );
        let records = records(table, keys);
        self.0.run(async |client| {
            let rows = client.query_typed(&sql, &[(&records, Type::TEXT)]).await?;
            rows.iter().map(|row| row.try_get(0)).collect()
        })
    }
}
