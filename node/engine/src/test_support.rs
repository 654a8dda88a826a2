//! Fixtures for the engine's tests: a chain without consensus, transactions, and connected networks.

use crate::messages::CoreStatus;
use crate::network::peer_status::PeerStatuses;
use crate::network::transaction_broadcast::{Readers, TransactionSender};
use crate::network::wire_format::{Request, StatusResponse};
use quorate_consensus::{EpochContext, Message, SealedBlock, Unsigned};
use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader};
use quorate_p2p::{Event, Network, NetworkKey, PeerAddress, start};
use quorate_types::block::transactions_root;
use quorate_types::codec::{Bytes, List, Text, decode, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, StateKey, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::fixture::{consensus_key, validator_set};
use quorate_types::{
    Block, ChainId, Epoch, Header, Height, Nonce, ResultHash, TimestampMs, Transaction, ValidatorIndex, View,
};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use tokio::sync::{mpsc, watch};

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
/// The timeout for expected events in tests, which is longer than any of them takes.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

fn key() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

/// Returns a transaction in which the fixture's client writes a value of `value_bytes` bytes.
pub(crate) fn transaction(nonce: u64, value_bytes: usize) -> Transaction {
    let namespace = key().public().into();
    let put = Instruction::PutData {
        namespace,
        key: Bytes::new(vec![1]).unwrap(),
        value: Bytes::new(vec![2; value_bytes]).unwrap(),
    };
    let body = TransactionBody::new(CHAIN, namespace, Nonce(nonce), vec![put]).unwrap();
    Transaction::sign(body, CHAIN, &[&key()]).unwrap()
}

/// Returns the key of the only Ethereum wallet.
pub(crate) fn wallet() -> quorate_types::crypto::ecdsa::Secp256k1Key {
    quorate_types::crypto::ecdsa::Secp256k1Key::from_bytes(&[1; 32]).unwrap()
}

/// Returns an Ethereum transaction from [`wallet`] to itself, for the EVM chain id 1.
pub(crate) fn ethereum(nonce: u64, gas: u64) -> Transaction {
    let key = wallet();
    let address = wallet().address();
    let raw = quorate_types::contracts::sign_ethereum_transaction(&key, 1, nonce, gas, Some(address), 0, &[]);
    Transaction::wrap_ethereum(CHAIN, address, &raw).unwrap()
}

/// Returns a transaction that carries the signature of a different transaction.
pub(crate) fn forged(nonce: u64) -> Transaction {
    let body = transaction(nonce, 1).body().clone();
    let other = transaction(nonce, 2);
    let signatures = other.signed_messages(&[]).map(|one| (one.key, one.signature)).collect();
    Transaction::with_signatures(body, signatures).unwrap()
}

/// Returns one transaction of `bytes` bytes for each nonce.
pub(crate) fn transactions(nonces: std::ops::Range<u64>, bytes: usize) -> Vec<Transaction> {
    let rest = transaction(0, 0).bytes().len();
    nonces.map(|nonce| transaction(nonce, bytes - rest)).collect()
}

/// Epoch 0 of the chain.
pub(crate) fn context() -> EpochContext {
    EpochContext {
        chain: CHAIN,
        epoch: Epoch(0),
        set: Arc::new(validator_set(4)),
        start_height: Height::ZERO,
        start_block: CHAIN.genesis_block(),
        start_result: ResultHash([0; 32]),
    }
}

/// Returns a genesis state with four validators and the only client.
pub(crate) fn genesis() -> GenesisState {
    let validators = validator_set(4);
    let entries = BTreeMap::from([
        (StateKey::Parameters, StateValue::Parameters(Parameters::default())),
        (StateKey::Validators, StateValue::Validators(Epoch(0), validators.clone())),
        (StateKey::Account(key().public().into()), StateValue::Account(Account::default())),
    ]);
    GenesisState { chain: CHAIN, timestamp_ms: TimestampMs(1), validators, entries }
}

/// A test ledger in its own temporary directory.
pub(crate) struct Chain {
    pub(crate) ledger: Ledger,
    pub(crate) reader: Reader,
    _folder: TempDir,
}

impl Chain {
    pub(crate) fn open() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let opened = LedgerOptions::default().open(directory.path(), &genesis()).unwrap();
        Self { ledger: opened.ledger, reader: opened.reader, _folder: directory }
    }

    /// Commits a block that changes the test chain's validator set; see [`change_seat`].
    pub(crate) fn change_seat(&mut self, leaves: Option<u16>, joins: Option<(u16, u16)>) {
        let tip = self.ledger.tip();
        let change = change_seat(CHAIN, &tip.validators, leaves, joins, tip.timestamp_ms.next());
        let block = block_by(&self.ledger, &key(), change);
        commit(&mut self.ledger, &block, &[0, 1, 2]).unwrap();
    }

    /// Commits a block with these transactions.
    pub(crate) fn commit(&mut self, transactions: Vec<Transaction>) {
        let block = next_block(&self.ledger, transactions);
        commit(&mut self.ledger, &block, &[0, 1, 2]).unwrap();
    }
}

/// Builds a block proposal with these transactions, signed by the test chain's first primary.
pub(crate) fn proposal(transactions: Vec<Transaction>) -> (Message, Block) {
    proposal_at(Height(1), transactions)
}

pub(crate) fn proposal_at(height: Height, transactions: Vec<Transaction>) -> (Message, Block) {
    let header = Header {
        version: 1,
        height,
        epoch: Epoch(0),
        parent: CHAIN.genesis_block(),
        timestamp_ms: TimestampMs(2),
        transactions_root: transactions_root(&transactions),
        transaction_count: u32::try_from(transactions.len()).unwrap(),
        parent_result: ResultHash([0; 32]),
        proposer: ValidatorIndex(0),
    };
    let block = Block { header, transactions: List::new(transactions).unwrap() };
    let sealed = SealedBlock::new(block.clone()).unwrap();
    let unsigned = Unsigned::Proposal(Epoch(0), View(0), sealed);
    (unsigned.sign(CHAIN, ValidatorIndex(0), &consensus_key(0)), block)
}

/// Returns a tracker of which transactions peers can decode, to which no peer has reported its version.
pub(crate) fn readers() -> Readers {
    Readers(watch::channel(PeerStatuses::new()).1)
}

/// Returns the handle through which a node sends transactions on this network.
pub(crate) fn broadcaster(network: &Network) -> TransactionSender {
    TransactionSender { network: network.clone(), readers: readers() }
}

/// Returns the status of a voting validator's consensus core, in a view whose primary has this key.
pub(crate) fn primary(key: NetworkKey) -> CoreStatus {
    CoreStatus {
        epoch: Epoch(0),
        validators: [key].into_iter().collect(),
        me: Some(ValidatorIndex(0)),
        view: View(0),
        primary: ValidatorIndex(0),
        voting: true,
        cannot_sign: false,
        is_confirmed: true,
        halted: None,
        record_lost: None,
    }
}

/// A node's network handle and its channel of incoming events.
pub(crate) type Wire = (Network, mpsc::Receiver<Event>);

async fn wire(seed: u8) -> Wire {
    let listen = (Ipv4Addr::LOCALHOST, 0).into();
    let config = quorate_p2p::Config {
        network_secret: [seed; 32],
        chain: CHAIN.to_string(),
        listen,
        peers: Vec::new(),
    };
    start(config).await.unwrap()
}

/// Starts a network without any peers.
pub(crate) async fn lone() -> Wire {
    wire(1).await
}

/// Starts a node's network and `others` peers, which are connected to that node but not to each other.
pub(crate) async fn star(others: u8) -> (Wire, Vec<Wire>) {
    let centre = wire(1).await;
    let mut all = Vec::new();
    for seed in 2..others + 2 {
        all.push(wire(seed).await);
    }
    let address = |network: &Network| PeerAddress {
        key: network.local_key(),
        address: Some(network.local_address().to_string()),
    };
    centre.0.set_peers(all.iter().map(|(network, _)| address(network)).collect());
    for (network, _) in &all {
        network.set_peers(vec![address(&centre.0)]);
    }
    until("connected", || centre.0.connected().len() == all.len()).await;
    for (network, _) in &all {
        until("connected", || network.connected().len() == 1).await;
    }
    (centre, all)
}

/// Starts two networks that are connected to each other.
pub(crate) async fn pair() -> [Wire; 2] {
    let (one, mut others) = star(1).await;
    [one, others.remove(0)]
}

/// Responds to every status request with `height`. Aborting the task disconnects the peer.
pub(crate) async fn hello((_network, mut events): Wire, height: Height) {
    while let Some(event) = events.recv().await {
        if let Event::Request { request, responder, .. } = event
            && decode(&request) == Ok(Request::Hello)
        {
            let said = StatusResponse {
                clock: crate::runtime::clock::now(),
                height,
                version: Text::new("1").unwrap(),
            };
            responder.respond(encode(&said).into());
        }
    }
}

/// Waits for the next request that a peer sends to this test network handle.
pub(crate) async fn request(
    events: &mut mpsc::Receiver<Event>,
) -> (quorate_p2p::NetworkKey, bytes::Bytes, quorate_p2p::Responder) {
    loop {
        let event = tokio::time::timeout(PATIENCE, events.recv()).await.unwrap().unwrap();
        if let Event::Request { from, request, responder } = event {
            return (from, request, responder);
        }
    }
}

/// Polls until a condition holds, for conditions that have no notification.
pub(crate) async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < PATIENCE, "never: {what}");
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}
