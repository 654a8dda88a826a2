//! Signs native and Ethereum transactions, and sends them until they are committed.

use crate::Result;
use crate::checks::observations::saw_commit;
use crate::operators::procedure::persist;
use crate::plan::{ARCHIVE, Choose};
use crate::workloads::contracts::call_ethereum;
use crate::world::World;
use crate::world::genesis::{address, key};
use crate::world::node::{Node, REQUEST_TIMEOUT};
use crate::world::timeline::fail;
use quorate_kernel::Random;
use quorate_rpc_types::block::{CommittedView, Outcome};
use quorate_rpc_types::contracts::ContractSettingsOf;
use quorate_types::codec::List;
use quorate_types::contracts::sign_ethereum_transaction;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::transaction::KeyWitness;
use quorate_types::{
    AccountId, ChainId, Height, Instruction, Nonce, Step, TimestampMs, Transaction, TransactionBody,
};
use serde_json::json;
use std::collections::BTreeMap;

/// Returns the key of an account whose name says that it is an Ethereum wallet.
pub(super) fn wallet(name: &str) -> Option<Secp256k1Key> {
    Secp256k1Key::from_bytes(&key(name).seed()).filter(|_| name.starts_with("wallet-"))
}

/// Returns the address of a native account or a wallet.
pub(super) fn account(name: &str) -> AccountId {
    wallet(name).map_or_else(|| address(name), |wallet| wallet.address().account())
}

fn witness(name: &str, message: &[u8]) -> KeyWitness {
    let key = key(name);
    match wallet(name) {
        Some(wallet) => KeyWitness::sign_secp256k1(&wallet, message),
        None => KeyWitness::Ed25519 { key: key.public(), signature: key.sign_bytes(message) },
    }
}

/// The outcome of a transaction, and the time of its block.
pub(super) struct Receipt {
    pub(super) committed: CommittedView,
    pub(super) time: TimestampMs,
}

/// The only sender of its accounts' transactions. Each transaction that it signs must be committed.
pub(super) struct Sender<'a> {
    world: &'a World,
    random: Random,
    chain: ChainId,
    evm_chain_id: u64,
    nonces: BTreeMap<AccountId, Nonce>,
    /// The time of the latest block with one of the transactions.
    pub(super) block_time: TimestampMs,
}

impl<'a> Sender<'a> {
    pub(super) fn new(world: &'a World) -> Self {
        let (chain, evm_chain_id) = persist(world, "reading the chain ids", || {
            let client = &world.node(ARCHIVE)?.client;
            match client.ask(&ContractSettingsOf::new())?.value.evm_chain_id {
                0 => Err("the archive node lacks the vote for contracts".into()),
                evm_chain_id => Ok((client.status()?.chain_id, evm_chain_id)),
            }
        });
        let random = world.random("the nodes for version 4");
        Self { world, random, chain, evm_chain_id, nonces: BTreeMap::new(), block_time: TimestampMs(0) }
    }

    fn take_nonce(&mut self, name: &str) -> Nonce {
        let next = self.nonces.entry(account(name)).or_insert(Nonce::ZERO);
        std::mem::replace(next, next.next())
    }

    /// Signs a native transaction that the first signer sends.
    pub(super) fn sign(&mut self, signers: &[&str], steps: Vec<impl Into<Step>>) -> Result<Transaction> {
        let body = TransactionBody {
            chain: self.chain.into(),
            account: account(signers[0]),
            nonce: self.take_nonce(signers[0]),
            valid_until: Height::ZERO,
            sponsor: None,
            instructions: List::new(steps.into_iter().map(Into::into).collect())?,
        };
        let message = signed_bytes(Domain::Transaction, self.chain, &body);
        Ok(Transaction::with_witnesses(body, signers.iter().map(|name| witness(name, &message)).collect())?)
    }

    /// Signs a call as a wallet's Ethereum transaction.
    pub(super) fn sign_ethereum(&mut self, name: &str, call: &Instruction) -> Result<Transaction> {
        let (Some(wallet), Instruction::CallContract { address, value, gas, input }) = (wallet(name), call)
        else {
            return Err(format!("{name} cannot send {call:?} as an Ethereum transaction").into());
        };
        let nonce = self.take_nonce(name).0;
        let raw = sign_ethereum_transaction(
            &wallet,
            self.evm_chain_id,
            nonce,
            *gas,
            Some(*address),
            value.0,
            input,
        );
        Ok(Transaction::wrap_ethereum(self.chain, wallet.address(), &raw)?)
    }

    /// Gives the transactions to one node at once, so that the chain chooses their order. It stops at the first failure.
    pub(super) fn broadcast(&mut self, transactions: &[Transaction]) {
        let node = self.random.pick(&self.world.nodes());
        let _ = transactions.iter().try_for_each(|transaction| {
            match &transaction.body().instructions[0].instruction {
                Instruction::Ethereum { raw, .. } => {
                    let raw = format!("0x{}", hex::encode(&raw[..]));
                    call_ethereum(node, "eth_sendRawTransaction", &json!([raw])).map(drop)
                }
                _ => Ok(node.client.broadcast_tx_sync(transaction).map(drop)?),
            }
        });
    }

    /// Submits a transaction to one node after another, until it is committed.
    pub(super) fn commit(&mut self, transaction: &Transaction) -> Receipt {
        let receipt = persist(self.world, "a transaction of version 4", || {
            let mut result = Err("no node is in service".into());
            for node in self.random.shuffled(self.world.nodes_in_service()) {
                result = result.or_else(|_| deliver(node, transaction));
            }
            result
        });
        saw_commit("version4", &receipt.committed);
        self.block_time = self.block_time.max(receipt.time);
        receipt
    }

    /// Commits a native transaction that must succeed.
    pub(super) fn require(&mut self, signers: &[&str], steps: Vec<Instruction>) -> Result {
        let transaction = self.sign(signers, steps)?;
        let committed = self.commit(&transaction).committed;
        if committed.receipt.status != Outcome::Success {
            fail("wrong-execution", format_args!("the setup for version 4 has failed: {committed:?}"));
        }
        Ok(())
    }
}

/// Returns the receipt of a transaction, even if it has failed. The SDK would refuse to send a claim that must fail.
fn deliver(node: &Node, transaction: &Transaction) -> Result<Receipt> {
    let committed = node.client.deliver(transaction, true, REQUEST_TIMEOUT)?.ok_or("there is no receipt")?;
    let time = node.client.block(Some(committed.height))?.block.header.timestamp_ms;
    Ok(Receipt { committed, time })
}
