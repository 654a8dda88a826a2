//! `genesis.json` is written as Besu's manual shows it, with a `number` that Besu ignores. `dump.jsonl` is what geth 1.17 dumps after
//! `geth init` with that state.

mod conversion;
mod files;
mod nodes;

use crate::error::Result;
use crate::{Snapshot, Source};
use quorate_types::Address;
use serde_json::{Value, json};
use std::path::PathBuf;
use tempfile::TempDir;

const GENESIS: &str = include_str!("genesis.json");
const DUMP: &str = include_str!("dump.jsonl");
const ROOT: &str = "0x2b03a8550e55ac324c91ebaf84815acdf658c490bb7c2ca98b004375f96ba394";
const BANK: Address = Address([0xaa; 20]);
const CUSTOMER: Address = Address([0xbb; 20]);
const CONTRACT: Address = Address([0xcc; 20]);

fn save(directory: &TempDir, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
    let path = directory.path().join(name);
    std::fs::write(&path, content).unwrap();
    path
}

fn header(number: u64) -> Value {
    json!({ "number": format!("{number:#x}"), "hash": format!("{:#066x}", number + 1), "stateRoot": ROOT, "timestamp": "0x64" })
}

/// Returns the accounts of the dump.
fn dumped() -> Vec<Value> {
    DUMP.lines().skip(1).map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Reads a state file, and verifies it against block 9 if `has_header` is set.
fn read(state: impl AsRef<[u8]>, has_header: bool) -> Result<Snapshot> {
    let directory = TempDir::new().unwrap();
    let source = Source {
        state: Some(save(&directory, "state", state)),
        header: has_header.then(|| save(&directory, "header", json!({ "result": header(9) }).to_string())),
        evm_chain_id: has_header.then_some(4242),
        ..Source::default()
    };
    source.read(&|_| {})
}

fn failure<T>(result: Result<T>) -> String {
    result.err().expect("the import must fail").to_string()
}
