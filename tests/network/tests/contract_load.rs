//! Expensive contract calls neither keep payments out of blocks nor cause view changes (C26, C31).

use crate::chain::Chain;
use crate::devnet::Devnet;
use crate::evm::{COUNTER, EthereumWallet, gas_used, metric};
use crate::load::Load;
use crate::program::{program, wait_until};
use quorate_types::contracts::{GAS_PER_WORK, TRANSACTION_GAS_MAX};
use quorate_types::ids::Address;
use quorate_types::{Transaction, View};
use serde_json::{Value, json};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Instant;

/// Two gas limits that together leave less than a thousandth of a block's default limit on execution work.
const FULL_BLOCK: [u64; 2] = [TRANSACTION_GAS_MAX, 249_900 * GAS_PER_WORK - TRANSACTION_GAS_MAX];

/// A contract that spends nearly all of its gas on one operation, and the input with which it is called.
struct Burner {
    name: &'static str,
    code: String,
    input: Vec<u8>,
}

impl Burner {
    /// Copies the input to memory, and repeats `body` while more than 300,000 gas remain.
    fn of(name: &'static str, body: &str, input: &str) -> Self {
        // CALLDATASIZE PUSH0 PUSH0 CALLDATACOPY  JUMPDEST body  PUSH3 300000 GAS GT PUSH1 4 JUMPI
        Self { name, code: format!("365f5f375b{body}620493e05a11600457"), input: hex::decode(input).unwrap() }
    }

    /// Calls a precompile, and halts if that rejects the input.
    fn precompile(name: &'static str, address: u16, input: &str) -> Self {
        // PUSH0 PUSH0 CALLDATASIZE PUSH0 PUSH2 address GAS STATICCALL  PUSH1 18 JUMPI INVALID JUMPDEST
        Self::of(name, &format!("5f5f365f61{address:04x}5afa601257fe5b"), input)
    }

    fn logs() -> Self {
        // PUSH2 32768 PUSH0 LOG0
        Self::of("logs", "6180005fa0", "")
    }

    fn ecrecover() -> Self {
        Self::precompile(
            "ecrecover",
            1,
            &format!("{}{:064x}{:064x}{}", "11".repeat(32), 27, 1, "22".repeat(32)),
        )
    }

    fn all() -> Vec<Self> {
        let modexp = format!(
            "{0:064x}{0:064x}{0:064x}{1}{2}{3}",
            32,
            "ab".repeat(32),
            "ff".repeat(32),
            "cd".repeat(32)
        );
        // The commitment is the generator, so the polynomial is the constant 1 and the proof is the point at infinity.
        let commitment = "97f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb";
        let hash = "01cf478a431837728dcec3461f4f53b8749cdc4e03496dcaed459dea82b82eb8";
        let kzg = format!("{hash}{}{:064x}{commitment}c0{}", "33".repeat(32), 1, "00".repeat(47));
        vec![
            Self::logs(),
            // GAS DUP1 SSTORE
            Self::of("new slots", "5a8055", ""),
            // GAS SLOAD POP
            Self::of("cold reads", "5a5450", ""),
            Self::ecrecover(),
            Self::precompile("modexp", 5, &modexp),
            Self::precompile("bn254 mul", 7, &format!("{:064x}{:064x}{}", 1, 2, "2f".repeat(32))),
            Self::precompile("blake2f", 9, &format!("{:08x}{}01", 100_000, "44".repeat(208))),
            Self::precompile("kzg", 10, &kzg),
            Self::precompile("bls map to g2", 17, &format!("{:0128x}{:0128x}", 5, 7)),
        ]
    }
}

/// Sends `eth_call` with the highest gas limit. Returns whether the node ran it to the end, rather than rejecting it as too much.
fn heavy_call(url: &str, contract: Address, input: &[u8]) -> bool {
    let call = json!({ "to": contract, "gas": format!("{TRANSACTION_GAS_MAX:#x}"), "input": format!("0x{}", hex::encode(input)) });
    let request = json!({ "jsonrpc": "2.0", "id": 1, "method": "eth_call", "params": [call, "latest"] });
    let request = ureq::post(url).content_type("application/json").send(request.to_string());
    let body = match request {
        // An overloaded node may reject the call or give up on it.
        Err(ureq::Error::StatusCode(429 | 503 | 504)) => return false,
        response => response.unwrap().into_body().read_to_string().unwrap(),
    };
    let response: Value = serde_json::from_str(&body).unwrap();
    response["result"] == "0x"
}

/// Submits all transactions at once, and returns the gas that they used.
fn commit_all(chain: &Chain, transactions: &[Transaction]) -> u64 {
    for transaction in transactions {
        // A node that is executing an expensive block may be too busy to check a transaction in time.
        wait_until("the node takes the transaction", || {
            match chain.nodes[1].broadcast_tx_sync(transaction) {
                Err(error) if error.is_transient() => false,
                verdict => verdict.map(|_| true).unwrap(),
            }
        });
    }
    transactions.iter().map(|transaction| gas_used(&chain.commit(1, transaction))).sum()
}

/// Returns the highest view that a backlog can have led to. The first term ends after 11 s and each later one after 8 s (R41).
fn last_view(first: View, began: Instant) -> u64 {
    first.0 + began.elapsed().as_secs().saturating_sub(3) / 8
}

/// Checks that payments continue under expensive calls. One account fills `blocks` blocks with each
/// gas-burning contract and calls it on every node without a pause, while four others pay.
fn withstand(burners: &[Burner], blocks: usize) {
    let devnet = Devnet::start_with(program(), 4, "--ethereum-port PORT");
    let chain = devnet.chain();
    let mut sender = EthereumWallet::funded(&devnet, 0);
    let urls: Vec<_> = devnet.manifest().validators.into_iter().map(|seat| seat.ethereum.unwrap()).collect();
    let mut load = Load::fund(&chain, &mut devnet.wallets());
    for Burner { name, code, input } in burners {
        let contract = sender.deploy(&chain, code);
        let limits = FULL_BLOCK.into_iter().cycle().take(2 * blocks);
        let heavy: Vec<_> = limits.map(|gas| sender.sign(Some(contract), gas, input)).collect();
        let view = chain.status(0).view;
        let is_over = AtomicBool::new(false);
        let calls = AtomicUsize::new(0);
        let began = Instant::now();
        let latencies = load.during(&chain, |wait_for_payments| {
            std::thread::scope(|scope| {
                scope.spawn(|| {
                    for url in urls.iter().cycle().take_while(|_| !is_over.load(Ordering::Acquire)) {
                        calls.fetch_add(heavy_call(url, contract, input).into(), Ordering::Relaxed);
                    }
                });
                let sent = catch_unwind(AssertUnwindSafe(|| {
                    assert!(
                        commit_all(&chain, &heavy) > 16_000_000 * blocks as u64,
                        "{name} leaves gas unused"
                    );
                    wait_for_payments(1);
                }));
                is_over.store(true, Ordering::Release);
                sent.unwrap_or_else(|panic| resume_unwind(panic));
            });
        });
        let count = latencies.len();
        let median = latencies[latencies.len() / 2];
        let slowest = latencies[latencies.len() - 1];
        println!(
            "{name}: {blocks} full blocks and {calls:?} calls in {:.1?}; {count} payments, median {median:.0?}, slowest {slowest:.0?}",
            began.elapsed()
        );
        assert!(chain.status(0).view.0 <= last_view(view, began), "{name} caused a view change");
    }
    assert!(metric(&chain, 1, "quorate_contract_gas_used_total") > 19e6 * (blocks * burners.len()) as f64);
    assert!(metric(&chain, 1, "quorate_contract_engine_faults_total") == 0.0);
}

#[test]
fn payments_commit_in_the_same_view_while_blocks_are_full_of_gas() {
    withstand(&[Burner::logs(), Burner::ecrecover()], 1);
}

#[test]
#[ignore = "manual: needs an optimised binary and two minutes, so `tests/run heavy-contracts` runs it"]
fn payments_commit_in_the_same_view_under_every_kind_of_expensive_block() {
    withstand(&Burner::all(), 4);
}

/// Checks that calls with high gas limits cause no view change. Three such calls reserve a whole block, so
/// the others wait through many blocks that are nearly empty in bytes (R38).
#[test]
fn generous_gas_limits_are_served_in_turn_and_cause_no_view_change() {
    let devnet = Devnet::start(4);
    let chain = devnet.chain();
    let mut wallets: Vec<_> = (0..20).map(|index| EthereumWallet::funded(&devnet, index)).collect();
    let counter = wallets[0].deploy(&chain, COUNTER);
    let calls = |wallet: &mut EthereumWallet| [(); 6].map(|()| wallet.sign(Some(counter), 9_000_000, &[]));
    let calls: Vec<_> = wallets.iter_mut().flat_map(calls).collect();
    let view = chain.status(0).view;
    let began = Instant::now();
    commit_all(&chain, &calls);
    println!("{} calls with a limit of 6 million gas took {:.1?}", calls.len(), began.elapsed());
    assert_eq!(wallets[0].count(&chain, 1, counter)[0], calls.len() as u64 + 1);
    assert!(chain.status(0).view.0 <= last_view(view, began));
    assert!(metric(&chain, 1, "quorate_contract_steps_total{outcome=\"Succeeded\"}") >= calls.len() as f64);
}

/// Checks that small calls cannot starve a large one. They could use up the gradually refilling allowance for
/// written bytes as soon as it covers one of them, long before it covers the large call.
#[test]
fn a_stream_of_logs_does_not_starve_a_call_with_a_high_gas_limit() {
    let devnet = Devnet::start(1);
    let chain = devnet.chain();
    let [mut writer, mut caller] = [0, 1].map(|index| EthereumWallet::funded(&devnet, index));
    let logger = writer.deploy(&chain, &Burner::logs().code);
    let counter = caller.deploy(&chain, COUNTER);
    // Each writes 96 KiB, so together they take more than half a minute.
    let stream: Vec<_> = (0..400).map(|_| writer.sign(Some(logger), 1_000_000, &[])).collect();
    for transaction in &stream {
        chain.nodes[0].broadcast_tx_sync(transaction).unwrap();
    }
    chain.commit(0, &stream[50]);
    gas_used(&chain.commit(0, &caller.sign(Some(counter), TRANSACTION_GAS_MAX, &[])));
    assert!(chain.nodes[0].tx(stream[399].id()).is_err(), "the call waited for the end of the stream");
}
