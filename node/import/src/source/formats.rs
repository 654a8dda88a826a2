//! Streams the accounts of a genesis file or a state dump into the work file.
//!
//! All formats describe an account with the same fields, and differ in where the accounts are:
//!
//! - The genesis files of Besu, geth and GoQuorum have them in `alloc`.
//! - `geth dump --iterative=false`, `debug_dumpBlock`, `debug_accountRange` and anvil have them in `accounts`.
//! - `geth dump` writes one account after another, each with its `address`.

use super::node::message_of;
use crate::error::{ImportError, Result};
use crate::progress::Progress;
use crate::values::{self, Count, HexBytes, HexWord, Quantity};
use crate::work::{Account, AccountRow, Work};
use quorate_input::FileKind;
use quorate_types::text::shown;
use quorate_types::{Address, Word};
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::Value;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

const NO_ADDRESS: &str = "an account has no valid address. If this is a dump, its node has recorded only the hashes of some keys, \
                          so use a node that has always run with --cache.preimages, or use --trace-from";

/// The content of a genesis file or a dump, apart from its accounts.
#[derive(Debug, Default)]
pub(super) struct Document {
    pub(super) is_genesis: bool,
    /// The `config` of a genesis file.
    pub(super) config: Value,
    /// The time of a genesis block.
    pub(super) timestamp: u64,
    /// The position of the next page of a dump.
    pub(super) next: Option<String>,
    /// The message of a JSON-RPC error.
    pub(super) error: Option<String>,
    has_state: bool,
}

impl Document {
    /// Returns a field of `config`. Besu ignores the case of their names.
    pub(super) fn setting(&self, name: &str) -> Option<&Value> {
        let mut fields = self.config.as_object()?.iter();
        fields.find(|(field, _)| field.eq_ignore_ascii_case(name)).map(|(_, value)| value)
    }

    pub(super) fn chain_id(&self) -> Option<u64> {
        self.setting("chainId")?.as_u64()
    }
}

pub(super) fn read_file(path: &Path, work: &Work, progress: &Progress<'_>) -> Result<Document> {
    let unreadable = |error: io::Error| ImportError::file(path, error);
    let file = File::open(path).map_err(unreadable)?;
    let mut input = BufReader::new(file);
    progress.show(&format!("reading {}", path.display()));
    let document = match input.fill_buf().map_err(unreadable)? {
        // Windows tools add a byte order mark or write UTF-16, which is decoded in memory.
        [0xef | 0xfe | 0xff | 0, ..] | [_, 0, ..] => {
            let text = quorate_types::text::read_from(input, FileKind::GENESIS.bytes_max());
            let text =
                text.map_err(|error| ImportError::file(path, format!("{error}. Save it as plain UTF-8")))?;
            read(text.as_bytes(), work, progress)
        }
        _ => read(input, work, progress),
    };
    match document.map_err(|error| ImportError::file(path, shown(&error.to_string())))? {
        Document { error: Some(message), .. } => Err(ImportError::file(
            path,
            format!("the file holds the node's error instead of a state: {message}"),
        )),
        Document { next: Some(next), .. } if !next.is_empty() => Err(ImportError::file(
            path,
            "the dump has only the first page of accounts. Use `geth dump`, or omit --state",
        )),
        Document { has_state: false, .. } => {
            Err(ImportError::file(path, "this is neither a genesis file with `alloc` nor a state dump"))
        }
        document => Ok(document),
    }
}

/// Reads a sequence of JSON objects.
pub(super) fn read(input: impl Read, work: &Work, progress: &Progress<'_>) -> serde_json::Result<Document> {
    let mut reader = Reader { work, progress, document: Document::default(), slots: 0 };
    let mut json = serde_json::Deserializer::from_reader(BufReader::new(input));
    // `end` only looks ahead, and fails while there is more.
    while json.end().is_err() {
        Object { reader: &mut reader, kind: Kind::Top }.deserialize(&mut json)?;
    }
    Ok(reader.document)
}

struct Reader<'a> {
    work: &'a Work,
    progress: &'a Progress<'a>,
    document: Document,
    slots: u64,
}

/// The meaning of a JSON object.
enum Kind {
    /// A whole document, or one line of `geth dump`.
    Top,
    /// Accounts by their addresses.
    Accounts,
    /// The account with this name in [`Self::Accounts`].
    Account(String),
    /// The slots of an account.
    Storage(AccountRow),
}

struct Object<'r, 'a> {
    reader: &'r mut Reader<'a>,
    kind: Kind,
}

impl<'de> DeserializeSeed<'de> for Object<'_, '_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Object<'_, '_> {
    type Value = ();

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("an object")
    }

    /// Go writes an empty map as `null`.
    fn visit_unit<E: de::Error>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_map<M: MapAccess<'de>>(self, mut map: M) -> Result<(), M::Error> {
        let Self { reader, kind } = self;
        match kind {
            Kind::Top => reader.fields(map, None),
            Kind::Account(name) => reader.fields(map, Some(name)),
            Kind::Accounts => {
                reader.document.has_state = true;
                while let Some(name) = map.next_key()? {
                    map.next_value_seed(Object { reader, kind: Kind::Account(name) })?;
                }
                Ok(())
            }
            Kind::Storage(row) => {
                while let Some((HexWord(key), HexWord(value))) = map.next_entry()? {
                    reader.work.add_slot(row, key, value).map_err(de::Error::custom)?;
                    reader.slots += 1;
                    reader.report(row);
                }
                Ok(())
            }
        }
    }
}

impl Reader<'_> {
    fn report(&self, accounts: AccountRow) {
        self.progress.update(|| format!("reading the state: {accounts} accounts, {} slots", self.slots));
    }

    /// Reads the fields of the account with this name, or else those of a top-level object, which may be an account too.
    fn fields<'de, M: MapAccess<'de>>(
        &mut self,
        mut map: M,
        mut name: Option<String>,
    ) -> Result<(), M::Error> {
        let row = self.work.next_row().map_err(de::Error::custom)?;
        let is_top = name.is_none();
        let mut is_account = !is_top;
        let mut account = Account::default();
        let mut code = HexBytes::default();
        let mut address_hash = None;
        while let Some(field) = map.next_key::<String>()? {
            // Besu ignores the case of field names.
            let field = field.to_ascii_lowercase();
            is_account |= matches!(&*field, "balance" | "storage");
            match &*field {
                "balance" => account.balance = map.next_value::<Quantity>()?.0,
                "nonce" => account.nonce = map.next_value::<Option<Count>>()?.unwrap_or_default().0,
                "code" => code = map.next_value::<Option<HexBytes>>()?.unwrap_or_default(),
                "root" => account.claimed_root = Some(map.next_value::<HexWord>()?.0),
                "storage" => map.next_value_seed(Object { reader: self, kind: Kind::Storage(row) })?,
                "address" if is_top => name = map.next_value()?,
                "key" if is_top => address_hash = Some(map.next_value::<HexWord>()?.0),
                _ if is_top => self.document_field(&field, &mut map)?,
                _ => map.next_value::<IgnoredAny>().map(drop)?,
            }
        }
        if !is_account {
            return Ok(());
        }
        // Another account in between would have taken this one's slots.
        if self.work.next_row().map_err(de::Error::custom)? != row {
            return Err(de::Error::custom("an account contains other accounts"));
        }
        // GoQuorum and older releases of geth omit the address 0 from its line.
        let zero = || {
            Some(Address([0; 20]))
                .filter(|zero| address_hash.is_none_or(|hash| hash == Word::keccak(&zero.0)))
        };
        let address = name.as_deref().map_or_else(zero, values::address);
        account.address = address.ok_or_else(|| de::Error::custom(NO_ADDRESS))?;
        self.document.has_state = true;
        self.report(row);
        self.work.add_account(&account, &code.0).map_err(de::Error::custom)
    }

    fn document_field<'de, M: MapAccess<'de>>(&mut self, field: &str, map: &mut M) -> Result<(), M::Error> {
        self.document.is_genesis |= field == "alloc";
        match field {
            "alloc" | "accounts" => map.next_value_seed(Object { reader: self, kind: Kind::Accounts })?,
            "result" => map.next_value_seed(Object { reader: self, kind: Kind::Top })?,
            "config" => self.document.config = map.next_value()?,
            "timestamp" => self.document.timestamp = map.next_value::<Option<Count>>()?.unwrap_or_default().0,
            "next" => self.document.next = map.next_value()?,
            "error" => self.document.error = map.next_value::<Option<Value>>()?.as_ref().map(message_of),
            _ => map.next_value::<IgnoredAny>().map(drop)?,
        }
        Ok(())
    }
}
