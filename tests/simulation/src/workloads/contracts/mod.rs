//! Writes and reads a contract's storage, through the native API and the Ethereum API.

mod contract;
mod precompiles;

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::history::{Needs, ask, may_fail_internally};
use crate::checks::observations::saw_commit;
use crate::plan::{Choose, Plan};
use crate::world::genesis::{Genesis, key};
use crate::world::node::Node;
use crate::world::timeline::{count, fail, note, now};
use crate::world::tokens;
use crate::world::{World, block_on};
use contract::{INIT_CODE, SLOTS, Storage, Write};
use precompiles::{Example, IDENTITY};
use quorate_kernel::Random;
use quorate_rpc_client::ClientError;
use quorate_sdk::{Account, ErrorKind, SendOptions, steps};
use quorate_types::contracts::sign_ethereum_transaction;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::{Amount, Height, Step, Word};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;

const ACCOUNT: &str = "contract-user";
const EVM_CHAIN_ID: u64 = 4711;
const ETHEREUM_PORT: u16 = 8545;
const GAS: u64 = 300_000;

/// Deploys the contract, and then writes a slot and reads one after each pause.
#[derive(Serialize, Deserialize)]
pub(super) struct Contracts {
    longest_pause_ms: u64,
}

#[derive(Default)]
pub(super) struct Record {
    writes: Vec<Write>,
    reads: Vec<Read>,
}

#[derive(Debug)]
struct Read {
    /// The node and the method.
    source: String,
    height: Height,
    slot: usize,
    value: Value,
}

impl Activity for Contracts {
    const NAME: &str = "contracts";
    const SHARE: f64 = 0.4;
    type Record = Record;

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { longest_pause_ms: random.between(900, 1_600) });
    }

    fn prepare(&self, world: &World, genesis: &mut Genesis) -> Result {
        genesis.add_account(ACCOUNT, "member");
        genesis.options.insert("--contracts", "open".to_owned());
        genesis.options.insert("--evm-chain-id", EVM_CHAIN_ID.to_string());
        serve_ethereum(world)
    }

    fn run(&self, world: &World) -> Result<Record> {
        let random = &mut world.random(Self::NAME);
        let examples = precompiles::examples()?;
        let mut record = Record::default();
        block_on(async {
            let client = world.sdk(random).build()?;
            let account = client.account(Arc::new(key(ACCOUNT)));
            let deployment = vec![
                steps::deploy_contract(INIT_CODE, Word::ZERO, Amount(0), Some(GAS))?,
                steps::transfer(
                    client.payee(&wallet()?.address().checksummed())?,
                    &client.native().units(Amount(1)),
                    "",
                )?,
            ];
            let Some(deployed) = send(&account, deployment).await else { return Ok(record) };
            let mut latest = deployed;
            while !world.is_over() {
                let write = choose(random, &examples);
                if random.chance(0.6) {
                    let call =
                        steps::call_contract(contract::address(), write.input(), Amount(0), Some(GAS))?;
                    latest = latest.max(send(&account, vec![call]).await.unwrap_or_default());
                } else if send_from_wallet(random.pick(&world.nodes()), &write).is_ok() {
                    count("contract: sent from a wallet");
                }
                record.writes.push(write);
                tokio::time::sleep(world.shorten(random.below(self.longest_pause_ms))).await;
                let height =
                    if random.chance(0.5) { latest } else { Height(random.between(deployed.0, latest.0)) };
                let node = random.pick(&world.nodes());
                let slot = random.index(SLOTS);
                record.reads.extend(read(random, node, height, slot));
            }
            Ok(record)
        })
    }

    fn check(&self, Record { writes, mut reads }: Record, world: &World, chain: &Chain) -> Result {
        let random = &mut world.random("the last reads of the contract");
        for node in world.nodes_in_service().into_iter().filter(|_| !writes.is_empty()) {
            reads.extend((0..SLOTS).flat_map(|slot| read(random, node, chain.height(), slot)));
        }
        let storage = Storage::of(chain, &writes);
        for Read { source, height, slot, value } in reads {
            let expected = storage.value(height, slot).map(|word| hex::encode(word.0));
            if value.as_str().map(|text| text.trim_start_matches("0x")) != expected.as_deref() {
                let answer = format!("{source} gave {value} for slot {slot} at height {height}");
                fail("wrong-answer", format_args!("{answer}, but the model has {expected:?}"));
            }
        }
        Ok(())
    }
}

fn choose(random: &mut Random, examples: &[Example]) -> Write {
    let input = random.bytes(8);
    let identity = Example { address: IDENTITY, output: input.clone(), input };
    let call = if random.chance(0.2) { identity } else { random.pick(examples) };
    Write { slot: random.index(SLOTS), call, reverts: random.chance(0.2) }
}

/// Sends a native transaction, and returns its height if it is known to be committed.
async fn send(account: &Account, steps: Vec<Step>) -> Option<Height> {
    let sent = account.send(steps, SendOptions::default()).await;
    let receipt = match &sent {
        Ok(receipt) => receipt,
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unverified) => {
            fail("sdk-error", error)
        }
        Err(error) => error.receipt().or_else(|| {
            note(format_args!("contract call: {error}"));
            None
        })?,
    };
    saw_commit(ACCOUNT, &receipt.committed);
    Some(receipt.committed.height)
}

fn wallet() -> Result<Secp256k1Key> {
    Ok(Secp256k1Key::from_bytes(&key("wallet").seed()).ok_or("the wallet's key is invalid")?)
}

fn send_from_wallet(node: &Node, write: &Write) -> Result {
    let wallet = wallet()?;
    let nonce = call_ethereum(node, "eth_getTransactionCount", &json!([wallet.address(), "pending"]))?;
    let nonce = u64::from_str_radix(nonce.as_str().unwrap_or_default().trim_start_matches("0x"), 16)?;
    let to = Some(contract::address());
    let raw = sign_ethereum_transaction(&wallet, EVM_CHAIN_ID, nonce, GAS, to, 0, &write.input());
    call_ethereum(node, "eth_sendRawTransaction", &json!([format!("0x{}", hex::encode(raw))]))?;
    Ok(())
}

/// Reads a slot with a random method.
fn read(random: &mut Random, node: &Node, height: Height, slot: usize) -> Result<Read> {
    let address = contract::address();
    let word = Word::from(slot as u128);
    let number = format!("{:#x}", height.0);
    let native = |method, params| ask::<Value>(node, method, &params, Needs::States(height));
    let method = random.pick(&["contract_storage", "contract_read", "eth_getStorageAt", "eth_call"]);
    let value = match method {
        "contract_storage" => {
            let params =
                json!({ "address": address, "slots": [word], "height": height, "prove": random.chance(0.5) });
            native(method, params)?["slots"][0]["value"].take()
        }
        "contract_read" => {
            let params = json!({ "address": address, "input": hex::encode(word.0), "height": height });
            native(method, params)?["output"].take()
        }
        "eth_getStorageAt" => call_ethereum(node, method, &json!([address, word, number]))?,
        _ => call_ethereum(node, method, &json!([{ "to": address, "input": word }, number]))?,
    };
    count(format_args!("read: {method}"));
    Ok(Read { source: format!("{method} on {}", node.name), height, slot, value })
}

/// Turns on the Ethereum API of the nodes, which have not started yet.
pub(super) fn serve_ethereum(world: &World) -> Result {
    let listen =
        |node: &Node| node.set("ethereum_listen", json!(format!("{}:{ETHEREUM_PORT}", node.address)));
    world.nodes().into_iter().try_for_each(listen)
}

pub(super) fn call_ethereum(node: &Node, method: &str, params: &Value) -> Result<Value> {
    let client = tokens::client(&format!("http://{}:{ETHEREUM_PORT}", node.address))?;
    let asked = now();
    // The codes stand for a revert, an unknown method, an invalid parameter and an internal error.
    let is_wrong =
        |code| [3, -32601, -32602].contains(&code) || (code == -32603 && !may_fail_internally(node, asked));
    match client.call(method, params) {
        Err(ClientError::Rpc(error)) if is_wrong(error.code) => {
            fail("wrong-error", format_args!("{} refuses {method} {params}: {error}", node.name))
        }
        answer => Ok(answer?),
    }
}
