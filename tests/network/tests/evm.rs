//! Ethereum wallets and handwritten contracts for the tests.

use crate::chain::Chain;
use crate::devnet::Devnet;
use quorate_rpc_client::types::block::CommittedView;
use quorate_types::contracts::sign_ethereum_transaction;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::ids::{Address, Word};
use quorate_types::receipt::Event;
use quorate_types::{AccountId, ChainId, Transaction};

/// A contract that counts its calls in slot 0, stores the block number in the slot of that count, and logs both as topics.
///
/// `PUSH0 SLOAD PUSH1 1 ADD DUP1 PUSH0 SSTORE  NUMBER DUP2 SSTORE  NUMBER SWAP1 PUSH0 PUSH0 LOG2`
pub(crate) const COUNTER: &str = "5f54600101805f5543815543905f5fa2";

/// An Ethereum account, with the nonce of its next transaction.
pub(crate) struct EthereumWallet {
    key: Secp256k1Key,
    pub(crate) chain: ChainId,
    pub(crate) evm_chain_id: u64,
    pub(crate) nonce: u64,
}

/// Returns the init code that deploys the given code, which is in hexadecimal.
pub(crate) fn init_code(code: &str) -> Vec<u8> {
    // PUSH2 length DUP1 PUSH1 10 PUSH0 CODECOPY PUSH0 RETURN
    hex::decode(format!("61{:04x}80600a5f395ff3{code}", code.len() / 2)).unwrap()
}

impl EthereumWallet {
    pub(crate) fn new(secret: [u8; 32], chain: &Chain, evm_chain_id: u64) -> Self {
        let key = Secp256k1Key::from_bytes(&secret).unwrap();
        Self { key, chain: chain.genesis.chain_id(), evm_chain_id, nonce: 0 }
    }

    /// Returns one of the wallets that `devnet.json` lists.
    pub(crate) fn funded(devnet: &Devnet, index: usize) -> Self {
        let listed = devnet.manifest().ethereum.unwrap();
        let secret: Word = listed["accounts"][index]["private_key"].as_str().unwrap().parse().unwrap();
        Self::new(secret.0, &devnet.chain(), listed["chain_id"].as_u64().unwrap())
    }

    pub(crate) fn account(&self) -> AccountId {
        self.key.address().account()
    }

    /// Signs a transaction with the next nonce, which stays the next one.
    pub(crate) fn draft(&self, to: Option<Address>, gas: u64, input: &[u8]) -> Transaction {
        let raw = sign_ethereum_transaction(&self.key, self.evm_chain_id, self.nonce, gas, to, 0, input);
        Transaction::wrap_ethereum(self.chain, self.key.address(), &raw).unwrap()
    }

    /// Signs a transaction, and uses up its nonce.
    pub(crate) fn sign(&mut self, to: Option<Address>, gas: u64, input: &[u8]) -> Transaction {
        let transaction = self.draft(to, gas, input);
        self.nonce += 1;
        transaction
    }

    pub(crate) fn deploy(&mut self, chain: &Chain, code: &str) -> Address {
        let committed = chain.commit(0, &self.sign(None, 500_000, &init_code(code)));
        chain.wait_for_height(committed.height);
        match committed.receipt.events[..] {
            [Event::ContractRan { created: Some(address), .. }] => address,
            _ => panic!("no contract was created: {committed:?}"),
        }
    }

    /// Calls a [`COUNTER`] through a node. Returns its count, the block number that it saw, and the block's height.
    pub(crate) fn count(&mut self, chain: &Chain, node: usize, counter: Address) -> [u64; 3] {
        let committed = chain.commit(node, &self.sign(Some(counter), 100_000, &[]));
        let [Event::ContractRan { logs, .. }] = &committed.receipt.events[..] else {
            panic!("{committed:?}")
        };
        let topic = |index: usize| u64::try_from(logs[0].topics[index].to_u128().unwrap()).unwrap();
        [topic(0), topic(1), committed.height.0]
    }
}

/// Returns the gas that a successful contract call used.
pub(crate) fn gas_used(committed: &CommittedView) -> u64 {
    match committed.receipt.events[..] {
        [Event::ContractRan { gas_used, .. }] => gas_used,
        _ => panic!("the call failed: {:?}", committed.receipt.error),
    }
}

/// Returns the value of a metric, which is given with its labels.
pub(crate) fn metric(chain: &Chain, node: usize, name: &str) -> f64 {
    let text = chain.nodes[node].metrics().unwrap();
    let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    value.unwrap_or_else(|| panic!("there is no metric {name}")).parse().unwrap()
}
