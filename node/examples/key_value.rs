//! A replicated key-value store with compare-and-swap. Keys and values are words, and any member can change any key.
//!
//! Start four validators with `cargo run --example key_value -- devnet`.

use quorate::service::{Error, Operation, Service, Store};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

/// A parsed operation or query.
enum Request<'a> {
    Get { key: &'a str },
    Put { key: &'a str, value: &'a str },
    Delete { key: &'a str },
    Swap { key: &'a str, old: &'a str, new: &'a str },
}

fn parse(bytes: &[u8]) -> Result<Request<'_>, &'static str> {
    let text = str::from_utf8(bytes).map_err(|_| "a request must be UTF-8 text")?;
    match text.split_ascii_whitespace().collect::<Vec<_>>()[..] {
        ["get", key] => Ok(Request::Get { key }),
        ["put", key, value] => Ok(Request::Put { key, value }),
        ["delete", key] => Ok(Request::Delete { key }),
        ["cas", key, old, new] => Ok(Request::Swap { key, old, new }),
        _ => Err("expected get KEY, put KEY VALUE, delete KEY or cas KEY OLD NEW"),
    }
}

pub(crate) struct KeyValue;

impl Service for KeyValue {
    fn name(&self) -> &str {
        "kv"
    }

    fn check(&self, operation: &Operation<'_>) -> Result<(), &'static str> {
        parse(operation.bytes).map(drop)
    }

    /// Replies with the key's previous value, which is empty if it had none. A swap has succeeded if that is `OLD`.
    fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error> {
        let request = parse(operation.bytes)?;
        let (Request::Get { key }
        | Request::Put { key, .. }
        | Request::Delete { key }
        | Request::Swap { key, .. }) = request;
        let previous = store.get(key)?.unwrap_or_default();
        match request {
            Request::Put { value, .. } => store.put(key, value)?,
            Request::Delete { .. } => store.delete(key)?,
            Request::Swap { old, new, .. } if previous == old.as_bytes() => store.put(key, new)?,
            Request::Swap { .. } | Request::Get { .. } => {}
        }
        Ok(previous)
    }

    fn query(&self, query: &[u8], store: &Store<'_>) -> Result<Vec<u8>, Error> {
        match parse(query)? {
            Request::Get { key } => Ok(store.get(key)?.unwrap_or_default()),
            _ => Err("only get is read-only".into()),
        }
    }
}

fn main() -> ExitCode {
    quorate::run_with(KeyValue)
}
