//! Reads the values of the keys that tracing has found, with the methods that every Ethereum node has.

use super::block::Block;
use super::node::{Node, Reply, decode};
use crate::error::Result;
use crate::progress::Progress;
use crate::state_root::account_leaf;
use crate::values::{Count, HexBytes, HexWord, Quantity};
use crate::work::{Account, Work};
use alloy_primitives::Bytes;
use alloy_trie::proof::verify_proof;
use alloy_trie::{EMPTY_ROOT_HASH, Nibbles};
use quorate_types::{Address, Word};
use rusqlite::params;
use serde::Deserialize;
use serde_json::{Value, json};

/// The name of the position in the work file. Its value is the last address that was read and its key, in hex.
const POSITION: &str = "values";
/// An address takes two calls, and geth accepts 1,000 in a batch.
const KEYS_PER_BATCH: u32 = 400;
const ADVICE: &str = "Use a node that still has this block's state";

/// A storage slot, or an account itself if there is no `slot`.
#[derive(Clone, Copy)]
struct Key {
    address: Address,
    slot: Option<Word>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Proof {
    nonce: Count,
    balance: Quantity,
    storage_hash: HexWord,
    account_proof: Vec<HexBytes>,
}

/// Returns the keys that follow a position, which is an address and a slot's key in one byte string.
fn keys_after(work: &Work, position: &[u8]) -> Result<Vec<Key>> {
    let (address, key) = position.split_at(position.len().min(size_of::<Address>()));
    let query =
        "SELECT address, key FROM traced_keys WHERE (address, key) > (?, ?) ORDER BY address, key LIMIT ?";
    let mut query = work.database.prepare_cached(query)?;
    let keys = query.query_map(params![address, key, KEYS_PER_BATCH], |row| {
        Ok(Key { address: Address(row.get(0)?), slot: row.get::<_, Vec<u8>>(1)?.try_into().ok().map(Word) })
    })?;
    Ok(keys.collect::<Result<_, _>>()?)
}

fn calls(Key { address, slot }: Key, block: &Block) -> Vec<(&'static str, Value)> {
    match slot {
        Some(slot) => vec![("eth_getStorageAt", json!([address, slot, block.tag()]))],
        None => vec![
            ("eth_getProof", json!([address, [], block.tag()])),
            ("eth_getCode", json!([address, block.tag()])),
        ],
    }
}

fn add_account(work: &Work, block: &Block, address: Address, proof: Reply, code: Reply) -> Result<()> {
    // Older releases of Besu report an absent account as an error.
    if proof.as_ref().is_err_and(|message| message.eq_ignore_ascii_case("account not found")) {
        return Ok(());
    }
    let proof: Proof = decode(proof, "eth_getProof", ADVICE)?;
    let code: HexBytes = decode(code, "eth_getCode", ADVICE)?;
    let claimed_root =
        Some(proof.storage_hash.0).filter(|root| ![[0; 32], EMPTY_ROOT_HASH.0].contains(&root.0));
    let account = Account {
        address,
        nonce: proof.nonce.0,
        balance: proof.balance.0,
        claimed_root,
        ..Account::default()
    };
    if account.nonce == 0 && account.balance.is_zero() && code.0.is_empty() && claimed_root.is_none() {
        // Only the proof tells an empty account from an absent one.
        let nodes: Vec<Bytes> = proof.account_proof.into_iter().map(|node| node.0.into()).collect();
        let key = Nibbles::unpack(Word::keccak(&address.0).0);
        if verify_proof(block.state_root.0.0.into(), key, Some(account_leaf(&account)), &nodes).is_err() {
            return Ok(());
        }
    }
    work.add_account(&account, &code.0)
}

pub(super) fn read(node: &Node, block: &Block, work: &Work, progress: &Progress<'_>) -> Result<()> {
    let mut position = work.position(POSITION)?.and_then(|saved| hex::decode(saved).ok()).unwrap_or_default();
    progress.show(if position.is_empty() { "reading the state" } else { "continuing to read the state" });
    let mut count = 0;
    loop {
        let keys = keys_after(work, &position)?;
        let Some(last) = keys.last() else { return Ok(()) };
        let calls: Vec<_> = keys.iter().flat_map(|key| calls(*key, block)).collect();
        let mut replies = node.batch::<Value>(&calls)?.into_iter();
        let mut reply = || replies.next().unwrap_or(Ok(Value::Null));
        for &Key { address, slot } in &keys {
            let Some(slot) = slot else {
                add_account(work, block, address, reply(), reply())?;
                continue;
            };
            let HexWord(value) = decode(reply(), "eth_getStorageAt", ADVICE)?;
            // An account sorts before its slots, and one that has destroyed itself has none.
            work.row_of(address)?
                .filter(|_| value != Word::ZERO)
                .map_or(Ok(()), |row| work.add_slot(row, slot, value))?;
        }
        position = last.address.0.into_iter().chain(last.slot.into_iter().flat_map(|slot| slot.0)).collect();
        work.save(POSITION, &hex::encode(&position))?;
        count += keys.len();
        progress.update(|| format!("reading the state: {count} accounts and slots, up to {}", last.address));
    }
}
