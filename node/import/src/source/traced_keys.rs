//! Finds a chain's addresses and storage keys in its genesis file and in the traces of all its blocks.
//!
//! Ethereum's trie has only the hashes of the keys, and Besu does not store the keys themselves. An unnecessary key is
//! harmless, because its value is read afterwards. A missing one makes the state root differ.

use super::block::Block;
use super::formats::{self, Document};
use super::node::{Node, accept};
use crate::error::{ImportError, Result};
use crate::progress::Progress;
use crate::values::{self, HexBytes, HexWord};
use crate::work::Work;
use quorate_types::{Address, Word};
use rusqlite::params;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

/// The name of the position in the work file, the SQLite database from which an interrupted import resumes. Its value is the
/// number and the hash of the last block that was traced.
const POSITION: &str = "traced";
/// The number of blocks that are fetched at once. Most blocks of a permissioned chain are empty.
const BLOCKS_PER_BATCH: u64 = 500;
const TRACES_PER_BATCH: usize = 20;
const ADVICE: &str = "Use an archive node, and enable Besu's `TRACE` API or geth's `debug` API";

/// The bytes before the signers in the extra data of Clique's genesis block (EIP-225).
const CLIQUE_VANITY_BYTES: usize = 32;

/// The contracts of EIP-4788, EIP-2935, EIP-7002 and EIP-7251, with the number of slots that the client writes outside transactions.
const SYSTEM_SLOTS: [(&str, u128); 4] = [
    ("000f3df6d732807ef1319fb7b8bb8522d0beac02", 16_382),
    ("0000f90827f1c53a10cb7a02335b175320002935", 8_191),
    ("00000961ef480eb55e80d19ad83579a64c007002", 4),
    ("0000bbddc7ce488642fb579f8b00f3a590007251", 4),
];

/// The accounts that a transaction has changed, by their addresses.
type Changes = BTreeMap<String, Changed>;

#[derive(Deserialize)]
struct Changed {
    storage: Option<BTreeMap<HexWord, IgnoredAny>>,
}

#[derive(Deserialize)]
struct Prestate {
    pre: Changes,
    post: Changes,
}

/// The trace of one transaction, which has the field of its [`Tracer`] unless tracing has failed.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Trace {
    state_diff: Option<Changes>,
    result: Option<Prestate>,
}

#[derive(Clone, Copy)]
enum Tracer {
    /// The method of Besu, Nethermind and Erigon.
    StateDiff,
    /// The method of geth.
    Prestate,
}

impl Tracer {
    fn call(self, block: &Block) -> (&'static str, Value) {
        match self {
            Self::StateDiff => ("trace_replayBlockTransactions", json!([block.tag(), ["stateDiff"]])),
            Self::Prestate => {
                let options = json!({ "tracer": "prestateTracer", "tracerConfig": { "diffMode": true }, "timeout": "10m" });
                ("debug_traceBlockByNumber", json!([block.tag(), options]))
            }
        }
    }

    /// Returns the changes of each transaction in these blocks.
    fn trace(self, node: &Node, blocks: &[&Block]) -> Result<Vec<Changes>> {
        let calls: Vec<_> = blocks.iter().map(|block| self.call(block)).collect();
        let mut all = Vec::new();
        let replies = node.batch::<Option<Vec<Trace>>>(&calls)?;
        for ((reply, &(method, _)), block) in replies.into_iter().zip(&calls).zip(blocks) {
            let mut traces = accept(reply, method, ADVICE)?.unwrap_or_default();
            traces.retain(|trace| trace.state_diff.is_some() || trace.result.is_some());
            // Besu returns nothing for a block whose state it no longer has.
            if traces.len() < block.transactions.len() {
                let message = format!("transactions of block {} are missing", block.number.0);
                return Err(ImportError::Refused { method, message, advice: ADVICE });
            }
            for Trace { state_diff, result } in traces {
                all.extend(state_diff);
                all.extend(result.into_iter().flat_map(|Prestate { pre, post }| [pre, post]));
            }
        }
        Ok(all)
    }

    /// Returns the method with which the node can trace this block.
    fn of(node: &Node, block: &Block) -> Result<Self> {
        let Err(ImportError::Refused { method, message, .. }) = Self::StateDiff.trace(node, &[block]) else {
            return Ok(Self::StateDiff);
        };
        match Self::Prestate.trace(node, &[block]) {
            Err(ImportError::Refused { method: other, message: cause, advice }) => {
                Err(ImportError::Refused {
                    method,
                    message: format!("{message}, and {other}: {cause}"),
                    advice,
                })
            }
            traced => traced.map(|_| Self::Prestate),
        }
    }
}

/// Records an address, and one of its slots unless `key` is empty.
fn add(work: &Work, address: Address, key: &[u8]) -> Result<()> {
    let mut insert = work.database.prepare_cached("INSERT OR IGNORE INTO traced_keys VALUES (?, ?)")?;
    Ok(insert.execute(params![address.0, key]).map(drop)?)
}

fn add_changes(work: &Work, changes: &Changes) -> Result<()> {
    for (name, changed) in changes {
        let Some(address) = values::address(name) else { continue };
        add(work, address, &[])?;
        for HexWord(key) in changed.storage.iter().flat_map(BTreeMap::keys) {
            add(work, address, &key.0)?;
        }
    }
    Ok(())
}

/// Records every string in a JSON value that is an address.
fn add_all(work: &Work, value: &Value) -> Result<()> {
    match value {
        Value::String(text) => values::address(text).map_or(Ok(()), |address| add(work, address, &[])),
        Value::Array(items) => items.iter().try_for_each(|item| add_all(work, item)),
        Value::Object(fields) => fields.values().try_for_each(|field| add_all(work, field)),
        _ => Ok(()),
    }
}

fn add_genesis(path: &Path, work: &Work, progress: &Progress<'_>) -> Result<Document> {
    let state = Work::temporary()?;
    let document = formats::read_file(path, &state, progress)?;
    state.accounts(|account| add(work, account.address, &[]))?;
    state.slots(|slot| add(work, slot.address, &slot.key.0))?;
    // The configuration can name a receiver of block rewards.
    add_all(work, &document.config)?;
    // Clique pays fees to a block's signer, whom Besu's traces omit. The first signers are listed here, and each later one is the
    // `miner` of the blocks that vote for it.
    let (signers, _) = document.extra_data.get(CLIQUE_VANITY_BYTES..).unwrap_or_default().as_chunks();
    if document.setting("clique").is_some() {
        signers.iter().try_for_each(|signer| add(work, Address(*signer), &[]))?;
    }
    Ok(document)
}

fn add_system_slots(node: &Node, block: &Block, work: &Work) -> Result<()> {
    for (address, slots) in
        SYSTEM_SLOTS.iter().filter_map(|(text, slots)| Some((values::address(text)?, *slots)))
    {
        if !node.call::<HexBytes>("eth_getCode", json!([address, block.tag()]), ADVICE)?.0.is_empty() {
            add(work, address, &[])?;
            (0..slots).try_for_each(|slot| add(work, address, &Word::from(slot).0))?;
        }
    }
    Ok(())
}

/// Returns the last block that an earlier run has traced, if the node's chain has it.
fn last_traced(node: &Node, work: &Work) -> Result<Option<u64>> {
    let saved = work.position(POSITION)?.unwrap_or_default();
    let Some((Ok(number), hash)) = saved.split_once(' ').map(|(number, hash)| (number.parse(), hash)) else {
        return Ok(None);
    };
    match Block::fetch(node, number) {
        Err(ImportError::Invalid(_)) => Ok(None),
        block => Ok((block?.hash.0.to_string() == hash).then_some(number)),
    }
}

/// Records all keys up to the `last` block in the work file, and returns the content of the genesis file.
pub(super) fn find(
    node: &Node,
    last: &Block,
    genesis: &Path,
    work: &Work,
    progress: &Progress<'_>,
) -> Result<Document> {
    let document = add_genesis(genesis, work, progress)?;
    add_system_slots(node, last, work)?;
    let last = last.number.0;
    let mut traced = last_traced(node, work)?.unwrap_or(0);
    progress.show(&format!("tracing {} blocks, up to block {last}", last.saturating_sub(traced)));
    let mut known_tracer = None;
    while traced < last {
        let blocks = Block::fetch_all(node, traced + 1..=last.min(traced.saturating_add(BLOCKS_PER_BATCH)))?;
        let used: Vec<_> = blocks.iter().filter(|block| !block.transactions.is_empty()).collect();
        for some in used.chunks(TRACES_PER_BATCH) {
            let tracer = known_tracer.map_or_else(|| Tracer::of(node, some[0]), Ok)?;
            known_tracer = Some(tracer);
            tracer.trace(node, some)?.iter().try_for_each(|changes| add_changes(work, changes))?;
            progress.update(|| format!("tracing: block {} of {last}", some[0].number.0));
        }
        for block in &blocks {
            add_all(work, &block.miner)?;
            add_all(work, &block.withdrawals)?;
        }
        let Some(newest) = blocks.last() else { break };
        traced = newest.number.0;
        work.save(POSITION, &format!("{traced} {}", newest.hash.0))?;
        progress.update(|| format!("tracing: block {traced} of {last}"));
    }
    Ok(document)
}
