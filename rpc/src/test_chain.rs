//! A real ledger behind an [`Api`], without sockets, for unit tests. It works with Tokio's paused clock.

use crate::config::ServerConfig;
use crate::handlers::Api;
use crate::view::{MoreMetrics, NodeStatus, NodeView, Recoveries};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger};
use quorate_types::crypto::SecretKey;
use quorate_types::ids::Signature;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, StateKey, StateValue};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    ChainId, Epoch, Height, Instruction, Nonce, PublicKey, TimestampMs, Transaction, TransactionBody,
};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use tempfile::TempDir;
use tokio::sync::{mpsc, watch};

const CHAIN: ChainId = ChainId([7; 32]);

/// A chain with four validators and one account.
pub(crate) struct TestChain {
    pub(crate) api: Api,
    pub(crate) config: ServerConfig,
    ledger: Ledger,
    sender: PublicKey,
    nonce: u64,
    committed: watch::Sender<Height>,
    _status: watch::Sender<NodeStatus>,
    _stopping: watch::Sender<bool>,
    _directory: TempDir,
}

impl TestChain {
    /// Creates a chain without blocks.
    pub(crate) fn new() -> Self {
        let sender = SecretKey::from_seed(&[1; 32]).public();
        let entries = BTreeMap::from([
            (StateKey::Parameters, StateValue::Parameters(Parameters::default())),
            (StateKey::Validators, StateValue::Validators(Epoch(0), validator_set(4))),
            (StateKey::Account(sender.into()), StateValue::Account(Account::default())),
        ]);
        let genesis = GenesisState {
            chain: CHAIN,
            timestamp_ms: TimestampMs(1),
            validators: validator_set(4),
            entries,
        };
        let directory = tempfile::tempdir().unwrap();
        let opened = Ledger::open(directory.path(), &genesis).unwrap();
        let committed = watch::Sender::new(Height::ZERO);
        let status = watch::Sender::new(NodeStatus::default());
        let stopping = watch::Sender::new(false);
        let view = NodeView {
            reader: opened.reader,
            committed: committed.subscribe(),
            status: status.subscribe(),
            submit: mpsc::channel(1).0,
            ask: mpsc::channel(1).0,
            genesis_json: "{}".into(),
            name: "test".into(),
            version: "0.0.0",
            build: "test",
            metrics: MoreMetrics::default(),
        };
        let config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
        let api =
            Api::new(&config, view, watch::channel(Recoveries::default()).1, stopping.subscribe()).unwrap();
        Self {
            api,
            config,
            ledger: opened.ledger,
            sender,
            nonce: 0,
            committed,
            _status: status,
            _stopping: stopping,
            _directory: directory,
        }
    }

    /// Commits a block with `count` successful transactions.
    pub(crate) fn commit(&mut self, count: usize) {
        self.commit_signed_by(count, &[0, 1, 2]);
    }

    /// Commits a block with `count` successful transactions and a certificate from the given validators.
    pub(crate) fn commit_signed_by(&mut self, count: usize, validators: &[u16]) {
        let transactions = (0..count).map(|_| self.next_transaction()).collect();
        let block = next_block(&self.ledger, transactions);
        commit(&mut self.ledger, &block, validators).unwrap();
        self.committed.send_replace(block.header.height);
    }

    /// Builds a cheap transaction. Its signature is a placeholder, because the ledger does not verify signatures.
    fn next_transaction(&mut self) -> Transaction {
        let instruction = Instruction::RequireHeightBelow { height: Height(u64::MAX) };
        let body =
            TransactionBody::new(CHAIN, self.sender.into(), Nonce(self.nonce), vec![instruction]).unwrap();
        self.nonce += 1;
        Transaction::with_signatures(body, vec![(self.sender, Signature([0; 64]))]).unwrap()
    }
}
