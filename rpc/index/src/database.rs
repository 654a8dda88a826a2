//! Migrates a database and writes batches to it, each exactly once.

use crate::batch::{Batch, Changes, Link, Movement, Rows};
use crate::error::IndexError;
use crate::location::Location;
use crate::private_data::{PrivateChange, PrivateChangeKind, collection_row, record_row};
use crate::store::{Change, Store};
use crate::tables::Value::{self, Bool, Id, Null, Number};
use crate::tables::{
    ASSETS, BALANCES, BLOCKS, CHAIN, COLLECTIONS, EVENTS, MOVEMENTS, PRIVATE_RECORDS, Row, TRANSACTIONS,
    Table,
};
use crate::{genesis, implicit_accounts};
use quorate_genesis::Genesis;
use quorate_types::genesis::GenesisState;
use quorate_types::private::RecordEntry;
use quorate_types::{AccountId, AssetId, ChainId, CollectionId, Commitment, Height, TimestampMs};
use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;
use std::str::FromStr;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// How long an indexer waits for another one to disconnect. PostgreSQL notices a killed client only after its statement.
const CLAIM_WAIT: Duration = Duration::from_secs(3);

/// The chain and the last block of an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Position {
    pub(crate) chain: ChainId,
    pub(crate) last: Link,
}

/// A connection to a database with the current schema. After an error it must be dropped.
pub(crate) struct Database<'a> {
    store: Box<dyn Store + 'a>,
}

fn parsed<T: FromStr>(text: Option<&String>) -> Result<T, IndexError> {
    let value = text.and_then(|text| text.parse().ok());
    value.ok_or_else(|| IndexError::Inconsistent("a stored number or hash is missing or invalid".to_owned()))
}

impl<'a> Database<'a> {
    /// Connects as the only indexer, and applies the migrations that the database lacks in one transaction.
    pub(crate) fn open(location: &Location, stop: &'a AtomicBool) -> Result<Self, IndexError> {
        let mut database = Self { store: location.open(stop)? };
        let started = Instant::now();
        while !database.store.claim()? {
            if started.elapsed() >= CLAIM_WAIT {
                return Err(IndexError::InUse(location.to_string()));
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        database.store.begin()?;
        database
            .store
            .execute("CREATE TABLE IF NOT EXISTS quorate_migrations (version INTEGER PRIMARY KEY)")?;
        let applied = database.schema_version()?;
        for (version, sql) in (1..).zip(database.store.migrations()).filter(|(version, _)| *version > applied)
        {
            database.store.execute(sql)?;
            database.store.execute(&format!("INSERT INTO quorate_migrations VALUES ({version})"))?;
        }
        database.store.execute("COMMIT")?;
        Ok(database)
    }

    fn schema_version(&mut self) -> Result<u64, IndexError> {
        let found = parsed(
            self.store.first_row("SELECT coalesce(max(version), 0) FROM quorate_migrations")?.first(),
        )?;
        let supported = self.store.migrations().len() as u64;
        if found > supported { Err(IndexError::NewerSchema { found, supported }) } else { Ok(found) }
    }

    /// Fails if an SQLite database was deleted, moved or replaced since it was opened. For PostgreSQL, it
    /// checks nothing.
    pub(crate) fn check_in_place(&mut self) -> Result<(), IndexError> {
        self.store.check_in_place()
    }

    /// Returns how far the index has come, or `None` if it is empty.
    pub(crate) fn position(&mut self) -> Result<Option<Position>, IndexError> {
        // A newer release may have migrated the database since it was opened.
        self.schema_version()?;
        let row = self.store.first_row(
            "SELECT id, height, coalesce((SELECT hash FROM blocks WHERE height = chain.height), ''), \
             coalesce((SELECT result_hash FROM blocks WHERE height = chain.height), '') FROM chain",
        )?;
        if row.is_empty() {
            return Ok(None);
        }
        let last = Link {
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
    ) -> Result<(), IndexError> {
        self.store.begin()?;
        if self.position()?.is_none() {
            genesis::write_rows(document, state, |rows| self.write(rows))?;
            let mut rows = Rows::default();
            rows.changes.update(
                &CHAIN,
                vec![Id(state.chain.0)],
                &[("node_height", Value::height(node_height))],
            );
            self.write(rows)?;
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
    ) -> Result<bool, IndexError> {
        self.check_in_place()?;
        self.store.begin()?;
        let continues = self.position()? == Some(Position { chain, last: batch.parent });
        if continues {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
            let height = Value::height(batch.last.height);
            let verified = verified && batch.last != batch.parent;
            let columns = [
                ("verified_height", if verified { height.clone() } else { Null }),
                ("height", height),
                ("node_height", Value::height(node_height)),
                ("checked_ms", Value::integer(now.as_millis())),
            ];
            batch.rows.changes.update(&CHAIN, vec![Id(chain.0)], &columns);
            self.write(batch.rows)?;
        }
        self.store.execute("COMMIT").map(|()| continues)
    }

    fn write(&mut self, rows: Rows) -> Result<(), IndexError> {
        let Rows { blocks, transactions, events, movements, mut changes, implicit, private } = rows;
        implicit_accounts::write(&mut *self.store, &implicit)?;
        let movements = self.settle(movements, &mut changes)?;
        self.add_private_rows(&private, &mut changes)?;
        for (table, rows) in
            [(&BLOCKS, blocks), (&TRANSACTIONS, transactions), (&EVENTS, events), (&MOVEMENTS, movements)]
        {
            if !rows.is_empty() {
                self.store.append(table, &rows)?;
            }
        }
        for ((table, change), rows) in changes.into_groups() {
            if self.store.change(table, change, &rows)? != rows.len() && change == Change::Update {
                return Err(IndexError::Inconsistent(format!(
                    "a row of the table {} is missing",
                    table.name
                )));
            }
        }
        Ok(())
    }

    /// Reads the stored amounts for the given keys. A missing row counts as zero.
    fn amounts<K: Copy + Eq + Hash + Ord>(
        &mut self,
        (table, column): (&Table, &str),
        keys: impl Iterator<Item = K>,
        key_row: impl Fn(K) -> Row,
    ) -> Result<HashMap<K, u128>, IndexError> {
        let mut amounts: HashMap<K, u128> = keys.map(|key| (key, 0)).collect();
        let sorted: BTreeMap<K, Row> = amounts.keys().map(|key| (*key, key_row(*key))).collect();
        let (keys, rows): (Vec<K>, Vec<Row>) = sorted.into_iter().unzip();
        if !keys.is_empty() {
            for (key, stored) in keys.into_iter().zip(self.store.look_up(table, column, &rows)?) {
                if stored.is_some() {
                    amounts.insert(key, parsed(stored.as_ref())?);
                }
            }
        }
        Ok(amounts)
    }

    /// Adds the rows of private data collections and private records to `changes`. It numbers new records and
    /// sets their expiry times.
    fn add_private_rows(&mut self, all: &[PrivateChange], changes: &mut Changes) -> Result<(), IndexError> {
        let ids = || all.iter().map(|change| change.collection);
        let key = |id: CollectionId| vec![Id(id.0)];
        let mut counts = self.amounts((&COLLECTIONS, "records"), ids(), key)?;
        let mut lifetimes = self.amounts((&COLLECTIONS, "lifetime_ms"), ids(), key)?;
        let narrow = |number: u128| u64::try_from(number).unwrap_or(u64::MAX);
        for &PrivateChange { collection, height, ref kind } in all {
            let count = counts.entry(collection).or_default();
            let lifetime_ms = lifetimes.entry(collection).or_default();
            let record_key = |commitment: Commitment| vec![Id(collection.0), Id(commitment.0)];
            match *kind {
                PrivateChangeKind::Terms(ref terms) => {
                    *lifetime_ms = terms.lifetime_ms.into();
                    changes.put(&COLLECTIONS, collection_row(collection, terms, narrow(*count), height));
                }
                PrivateChangeKind::Put { commitment, writer, time_ms, replaces } => {
                    *count += 1;
                    let expiry_ms = if *lifetime_ms == 0 { 0 } else { u128::from(time_ms.0) + *lifetime_ms };
                    let record = RecordEntry {
                        number: narrow(*count),
                        previous: Commitment::NONE,
                        writer,
                        time_ms,
                        expiry_ms: TimestampMs(narrow(expiry_ms)),
                        replaced_by: Commitment::NONE,
                        erased: false,
                    };
                    changes.put(&PRIVATE_RECORDS, record_row(collection, commitment, &record, height));
                    changes.update(&COLLECTIONS, key(collection), &[("records", Value::integer(*count))]);
                    if let Some(replaced) = replaces {
                        let columns = [("replaced_by", Id(commitment.0))];
                        changes.update(&PRIVATE_RECORDS, record_key(replaced), &columns);
                    }
                }
                PrivateChangeKind::Erased(commitment) => {
                    changes.update(&PRIVATE_RECORDS, record_key(commitment), &[("erased", Bool(true))]);
                }
            }
        }
        Ok(())
    }

    /// Returns the rows of the transfers, mints and burns with their running balances, and adds the new
    /// balances and supplies to `changes`.
    fn settle(&mut self, movements: Vec<Movement>, changes: &mut Changes) -> Result<Vec<Row>, IndexError> {
        if movements.is_empty() {
            return Ok(Vec::new());
        }
        let balance_key = |(account, asset): (AccountId, AssetId)| vec![Id(account.0), Id(asset.0)];
        let holders = movements.iter().flat_map(|one| {
            [one.sender, one.recipient].into_iter().flatten().map(|account| (account, one.asset))
        });
        let mut balances = self.amounts((&BALANCES, "amount"), holders, balance_key)?;
        let issued = movements.iter().filter(|one| one.sender.is_none() || one.recipient.is_none());
        let mut supplies =
            self.amounts((&ASSETS, "supply"), issued.map(|one| one.asset), |asset| vec![Id(asset.0)])?;
        let last_id: u64 =
            parsed(self.store.first_row("SELECT coalesce(max(id), 0) FROM movements")?.first())?;
        let mut rows = Vec::with_capacity(movements.len());
        for (id, movement) in (last_id + 1..).zip(movements) {
            let Movement { height, asset, sender, recipient, amount, .. } = movement;
            let apply = |total: &mut u128, operation: fn(u128, u128) -> Option<u128>| {
                let impossible =
                    || format!("block {height} moves more of asset {asset} than the stored amounts allow");
                *total = operation(*total, amount).ok_or_else(|| IndexError::Inconsistent(impossible()))?;
                Ok::<_, IndexError>(Number(*total))
            };
            let sender_balance = match sender {
                Some(sender) => apply(balances.entry((sender, asset)).or_default(), u128::checked_sub)?,
                None => apply(supplies.entry(asset).or_default(), u128::checked_add).map(|_| Null)?,
            };
            let recipient_balance = match recipient {
                Some(recipient) => apply(balances.entry((recipient, asset)).or_default(), u128::checked_add)?,
                None => apply(supplies.entry(asset).or_default(), u128::checked_sub).map(|_| Null)?,
            };
            rows.push(movement_row(id, movement, sender_balance, recipient_balance));
        }
        for ((account, asset), amount) in balances {
            match amount {
                0 => changes.delete(&BALANCES, balance_key((account, asset))),
                _ => changes.put(&BALANCES, vec![Id(account.0), Id(asset.0), Number(amount)]),
            }
        }
        for (asset, supply) in supplies {
            changes.update(&ASSETS, vec![Id(asset.0)], &[("supply", Number(supply))]);
        }
        Ok(rows)
    }
}

fn movement_row(id: u64, movement: Movement, sender_balance: Value, recipient_balance: Value) -> Row {
    let memo_text = movement.memo.as_deref().map_or(Null, Value::text_of);
    vec![
        Value::integer(id),
        Value::height(movement.height),
        movement.place.map_or(Null, |(transaction, _)| Value::integer(transaction)),
        movement.place.map_or(Null, |(_, event)| Value::integer(event)),
        Value::Word(movement.kind),
        Id(movement.asset.0),
        Value::optional_id(movement.sender.map(|account| account.0)),
        Value::optional_id(movement.recipient.map(|account| account.0)),
        Number(movement.amount),
        sender_balance,
        recipient_balance,
        movement.memo.map_or(Null, Value::Bytes),
        memo_text,
    ]
}
