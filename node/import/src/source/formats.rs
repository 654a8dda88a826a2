//! Streams the accounts of a genesis file or a state dump into the work file, the import's SQLite database.
//!
//! All formats describe an account with the same fields, and differ in where the accounts are:
//!
//! - The genesis files of Besu, geth and GoQuorum have them in `alloc`.
//! - `geth dump --iterative=false`, `debug_dumpBlock`, `debug_accountRange` and anvil have them in `accounts`.
//! - `geth dump` writes one account after another, each with its `address`. GoQuorum's has them in `accounts`.

use super::besu_nonces;
use super::bounded::Piece;
use super::node::message_of;
use crate::error::{ImportError, Result};
use crate::progress::Progress;
use crate::values::{self, Count, HexWord, Literal};
use crate::work::{Account, AccountRow, Work};
use quorate_input::FileKind;
use quorate_types::text::shown;
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::Value;
use serde_json::value::RawValue;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

/// Maximum size of the fields `config` and `error`, which are kept in memory whole, in bytes.
const KEPT_BYTES_MAX: usize = 1024 * 1024;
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
    /// The gas limit of a genesis block.
    pub(super) gas_limit: u64,
    /// The extra data of a genesis block.
    pub(super) extra_data: Vec<u8>,
    /// The position of the next page of a dump.
    pub(super) next: Option<String>,
    /// The message of a JSON-RPC error.
    pub(super) error: Option<String>,
    has_state: bool,
}

impl Document {
    /// Returns a field of `config`. Besu ignores the case of their names.
    pub(super) fn setting(&self, name: &str) -> Option<&Value> {
        field(&self.config, name)
    }

    /// Checks whether the document has a setting that only Besu knows.
    fn is_for_besu(&self) -> bool {
        let has = |name| self.setting(name).is_some();
        let has_within = |group, name| self.setting(group).and_then(|group| field(group, name)).is_some();
        ["ibft2", "contractSizeLimit", "zeroBaseFee"].into_iter().any(has)
            || (has("qbft") && !has("isQuorum"))
            || has_within("clique", "blockPeriodSeconds")
            || has_within("ethash", "fixedDifficulty")
    }

    pub(super) fn chain_id(&self) -> Option<u64> {
        Count::deserialize(self.setting("chainId")?).ok().map(|id| id.0)
    }
}

/// Returns the field of a JSON object whose name is this one in any case.
pub(super) fn field<'a>(object: &'a Value, name: &str) -> Option<&'a Value> {
    let mut fields = object.as_object()?.iter();
    fields.find(|(field, _)| field.eq_ignore_ascii_case(name)).map(|(_, value)| value)
}

pub(super) fn read_file(path: &Path, work: &Work, progress: &Progress<'_>) -> Result<Document> {
    let unreadable = |error: io::Error| ImportError::file(path, error);
    let file = File::open(path).map_err(unreadable)?;
    let mut input = BufReader::new(file);
    progress.show(&format!("reading {}", path.display()));
    let document = match input.fill_buf().map_err(unreadable)? {
        // A byte order mark starts with one of the first three values, and UTF-16 has zero bytes. Windows tools write
        // such files, which are decoded in memory.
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
    let piece = &Piece::default();
    let mut reader = Reader { work, progress, piece, document: Document::default(), slots: 0 };
    let mut json = serde_json::Deserializer::from_reader(BufReader::new(piece.limit(input)));
    // `end` only looks ahead, and fails while there is more.
    while json.end().is_err() {
        Object { reader: &mut reader, kind: Kind::Top }.deserialize(&mut json)?;
    }
    if reader.document.is_for_besu() {
        besu_nonces::apply(work).map_err(de::Error::custom)?;
    }
    Ok(reader.document)
}

/// Converts the text of a field, or fails with a description of the `expected` text.
fn parsed<T, E: de::Error>(value: Option<T>, expected: &str) -> Result<T, E> {
    value.ok_or_else(|| E::custom(format_args!("expected {expected}")))
}

/// Reads the value of a field that is kept whole.
fn read_whole_value<'de, M: MapAccess<'de>>(map: &mut M) -> Result<Value, M::Error> {
    let json: Box<RawValue> = map.next_value()?;
    if json.get().len() > KEPT_BYTES_MAX {
        return Err(de::Error::custom(format_args!(
            "`config` or `error` has more than {KEPT_BYTES_MAX} bytes"
        )));
    }
    serde_json::from_str(json.get()).map_err(de::Error::custom)
}

struct Reader<'a> {
    work: &'a Work,
    progress: &'a Progress<'a>,
    /// Limits the bytes of input between two accounts or slots, because they are held in memory.
    piece: &'a Piece,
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

    /// GoQuorum's `geth dump` prints `false` before the state.
    fn visit_bool<E: de::Error>(self, value: bool) -> Result<(), E> {
        match self.kind {
            Kind::Top => Ok(()),
            _ => Err(E::invalid_type(de::Unexpected::Bool(value), &self)),
        }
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
                while let Some((HexWord(key), Literal(value))) = map.next_entry()? {
                    let value = parsed(values::word(&value), "at most 64 hex digits")?;
                    reader.work.add_slot(row, key, value).map_err(de::Error::custom)?;
                    reader.slots += 1;
                    reader.advance(row);
                }
                Ok(())
            }
        }
    }
}

impl Reader<'_> {
    /// Records that an account or a slot is complete.
    fn advance(&self, accounts: AccountRow) {
        self.piece.next();
        self.progress.update(|| format!("reading the state: {accounts} accounts, {} slots", self.slots));
    }

    /// Reads a nonce as geth does. In a genesis file, it also records Besu's reading.
    fn nonce<E: de::Error>(&self, text: &Literal, row: AccountRow) -> Result<u64, E> {
        let as_hex = text.hex_count().filter(|_| self.document.is_genesis);
        if let Some(nonce) = as_hex {
            besu_nonces::record(self.work, row, nonce).map_err(E::custom)?;
        }
        parsed(text.count().or(as_hex), "a nonce of at most 64 bits")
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
        let mut code = Vec::new();
        let mut nonce = None;
        let mut address_hash = None;
        while let Some(field) = map.next_key::<String>()? {
            // Besu ignores the case of field names.
            let field = field.to_ascii_lowercase();
            is_account |= matches!(&*field, "balance" | "storage");
            match &*field {
                "balance" => {
                    let balance = map.next_value::<Literal>()?.quantity();
                    account.balance = parsed(balance, "a whole number of at most 256 bits")?;
                }
                "nonce" => nonce = map.next_value::<Option<Literal>>()?,
                "code" => {
                    let text = map.next_value::<Option<Literal>>()?;
                    code = text.map_or(Ok(Vec::new()), |text| parsed(text.bytes(), "code in hex"))?;
                }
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
        account.nonce = nonce.map_or(Ok(0), |text| self.nonce(&text, row))?;
        // GoQuorum and older releases of geth omit the address 0 from its line.
        let zero = || {
            Some(Address([0; 20]))
                .filter(|zero| address_hash.is_none_or(|hash| hash == Word::keccak(&zero.0)))
        };
        let address = name.as_deref().map_or_else(zero, values::address);
        account.address = address.ok_or_else(|| de::Error::custom(NO_ADDRESS))?;
        self.document.has_state = true;
        self.advance(row);
        self.work.add_account(&account, &code).map_err(de::Error::custom)
    }

    fn document_field<'de, M: MapAccess<'de>>(&mut self, field: &str, map: &mut M) -> Result<(), M::Error> {
        self.document.is_genesis |= field == "alloc";
        match field {
            "alloc" | "accounts" => map.next_value_seed(Object { reader: self, kind: Kind::Accounts })?,
            "result" => map.next_value_seed(Object { reader: self, kind: Kind::Top })?,
            "config" => self.document.config = read_whole_value(map)?,
            "timestamp" => {
                let text = map.next_value::<Option<Literal>>()?;
                self.document.timestamp =
                    text.map_or(Ok(0), |text| parsed(text.count(), "a time of at most 64 bits"))?;
            }
            // These two only serve as hints, so they may have any form.
            "gaslimit" => self.document.gas_limit = map.next_value::<Literal>()?.count().unwrap_or_default(),
            "extradata" => {
                self.document.extra_data = map.next_value::<Literal>()?.bytes().unwrap_or_default()
            }
            "next" => self.document.next = map.next_value()?,
            "error" => {
                self.document.error =
                    Some(read_whole_value(map)?).filter(|error| !error.is_null()).as_ref().map(message_of)
            }
            _ => map.next_value::<IgnoredAny>().map(drop)?,
        }
        Ok(())
    }
}
