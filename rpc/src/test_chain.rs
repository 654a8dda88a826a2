//! A real ledger behind an [`Api`], without sockets, for unit tests. It works with Tokio's paused clock.

use crate::handlers::Api;
use crate::sources::Sources;
use crate::view::{MoreMetrics, NodeStatus, NodeView};
use quorate_access::ServerConfig;
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::journal::Options;
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Upkeep, UpkeepOptions};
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
use std::ops::ControlFlow;
use std::sync::Arc;
use tempfile::TempDir;
use tokio::sync::{mpsc, watch};

const CHAIN: ChainId = ChainId([7; 32]);

/// A chain with four validators and one account.
pub(crate) struct TestChain {
    pub(crate) api: Api,
    pub(crate) config: ServerConfig,
    pub(crate) ledger: Ledger,
    genesis: Arc<GenesisState>,
    sender: PublicKey,
    nonce: u64,
    committed: watch::Sender<Height>,
    _status: watch::Sender<NodeStatus>,
    _stopping: watch::Sender<bool>,
    pub(crate) directory: TempDir,
}

impl TestChain {
    /// Creates a chain without blocks.
    pub(crate) fn new() -> Self {
        Self::with(LedgerOptions::default())
    }

    /// Creates a chain whose first blocks are pruned.
    pub(crate) fn pruned() -> Self {
        let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 7 * 1024 };
        let mut chain = Self::with(LedgerOptions { segments, background: false, ..LedgerOptions::default() });
        let mut options = UpkeepOptions::default();
        options.retain_blocks = Some(1);
        options.distance_bytes = 8 * 1024;
        let mut upkeep = Upkeep::new(&chain.ledger, Arc::clone(&chain.genesis), options);
        for _ in 0..40 {
            chain.commit(5);
            chain.ledger.checkpoint().unwrap();
            while upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
        }
        assert!(chain.api.view.reader.first_block() > Height(1));
        chain
    }

    /// Creates a chain without blocks, with the given settings of its ledger.
    pub(crate) fn with(options: LedgerOptions) -> Self {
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
        let opened = options.open(directory.path(), &genesis).unwrap();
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
        let api = Api::new(&config, view, Sources::default(), stopping.subscribe()).unwrap();
        Self {
            api,
            config,
            ledger: opened.ledger,
            genesis: Arc::new(genesis),
            sender,
            nonce: 0,
            committed,
            _status: status,
            _stopping: stopping,
            directory,
        }
    }

    /// Commits a block with `count` successful transactions.
    pub(crate) fn commit(&mut self, count: usize) {
        self.commit_signed_by(count, &[0, 1, 2]);
    }

    /// Commits a block with `count` successful transactions and a certificate from the given validators.
    pub(crate) fn commit_signed_by(&mut self, count: usize, validators: &[u16]) {
        let transactions = (0..count).map(|_| self.next_transaction()).collect();
        self.commit_transactions(transactions, validators);
    }

    /// Commits a block with these transactions and a certificate from the given validators.
    pub(crate) fn commit_transactions(&mut self, transactions: Vec<Transaction>, validators: &[u16]) {
        let block = next_block(&self.ledger, transactions);
        commit(&mut self.ledger, &block, validators).unwrap();
        self.committed.send_replace(block.header.height);
    }

    /// Commits empty blocks until no block with transactions is in memory.
    pub(crate) fn evict_recent_blocks(&mut self) {
        let last = self.ledger.tip().height;
        while self.api.view.reader.recent_block(last).is_some() {
            self.commit(0);
        }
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
