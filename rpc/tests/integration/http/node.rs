//! A single-threaded test node behind a real API server.

use crate::http::ticking_searches::TickingSearches;
use quorate_access::ServerConfig;
use quorate_access::sso::Sso;
use quorate_chain::Admission;
use quorate_history::{Follower, Options};
use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader};
use quorate_rpc::{
    ExplorerPages, MoreMetrics, NodeQuery, NodeStatus, NodeView, Presence, Server, Sources, Submission,
};
use quorate_types::codec::{Bytes, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::execution::InvalidTransaction;
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::rules::check_form;
use quorate_types::state::{Account, AccountStatus, StateKey, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::fixture::{card, validator_set};
use quorate_types::{
    AccountId, Amount, AssetId, Block, ChainId, Epoch, Height, Nonce, Rejection, TimestampMs, Transaction,
    TransactionId, ValidatorSet,
};
use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tokio::sync::{mpsc, oneshot, watch};

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
pub(crate) const NAUGHTY: &str = "<script>alert(1)</script>";
pub(crate) const GENESIS: &str = "{\n  \"name\": \"test chain\", \"big\": 18446744073709551615\n}";
/// The capacity of the node's queue of submissions.
pub(crate) const QUEUE_MAX: usize = 4;
/// 2025-06-01 12:00:00 UTC.
const START_MS: u64 = 1_748_779_200_000;

/// The test node's behaviour towards submitted transactions.
#[derive(Clone, Debug, Default)]
pub(crate) enum Conduct {
    /// Checks each transaction and commits it in a block of its own.
    #[default]
    Commit,
    /// Checks each transaction but never commits it.
    Hold,
    /// Checks the submitted transaction, but commits the given one instead.
    Displace(Transaction),
    /// Rejects each transaction with the given reason.
    Refuse(Rejection),
    /// Stops reading submissions until another behaviour is set.
    Stall,
    /// Stops the node's thread.
    Quit,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Clients,
    /// The public API with an explorer whose searches take one millisecond for each transaction.
    TickingSearches,
    Operator,
    Indexed {
        history: bool,
    },
}

impl Kind {
    async fn bind(self, config: ServerConfig, view: NodeView, sources: Sources) -> Server {
        let explorer: Arc<dyn ExplorerPages> = match self {
            Self::Operator => return Server::bind_admin(config, view).await.unwrap(),
            Self::TickingSearches => Arc::new(TickingSearches::default()),
            Self::Clients | Self::Indexed { .. } => Arc::new(quorate_explorer::Pages::default()),
        };
        Server::bind(config, view, sources, explorer).await.unwrap()
    }
}

/// A test server with the node and ledger behind it. All of them stop when it is dropped.
pub(crate) struct Node {
    pub(crate) address: SocketAddr,
    pub(crate) reader: Reader,
    pub(crate) status: watch::Sender<NodeStatus>,
    conduct: Arc<Mutex<Conduct>>,
    stop: Option<oneshot::Sender<()>>,
    server: Option<tokio::task::JoinHandle<()>>,
    runtime: Runtime,
    index: Option<Follower>,
    _folder: TempDir,
}

pub(crate) fn key(seed: u8) -> SecretKey {
    SecretKey::from_seed(&[seed; 32])
}

/// Returns Alice's account, which has funds. In these tests, Bob receives payments and Carol is frozen.
pub(crate) fn alice() -> AccountId {
    key(1).public().into()
}
pub(crate) fn bob() -> AccountId {
    key(2).public().into()
}
pub(crate) fn carol() -> AccountId {
    key(3).public().into()
}

/// Returns the status of a voting node that can reach all validators.
pub(crate) fn healthy() -> NodeStatus {
    let validators = vec![Presence { present: true, last_heard: None, elsewhere: None }; 4];
    NodeStatus { voting: true, validators, ..NodeStatus::default() }
}

/// The seed of the key whose account sends validator set changes.
pub(crate) const CLERK: u8 = 99;

/// The height at which validator 2 rotates its keys, in a block of its own. Epoch 1 begins after it.
pub(crate) const LAST_OF_EPOCH: u64 = 20;

pub(crate) fn next_validators() -> ValidatorSet {
    let mut seats = validators().validators().to_vec();
    seats[2] = card(2, 9).validator;
    ValidatorSet::new(seats).unwrap()
}

pub(crate) fn validators() -> ValidatorSet {
    let mut seats = validator_set(4).validators().to_vec();
    seats[0].name = Text::new(NAUGHTY).unwrap();
    ValidatorSet::new(seats).unwrap()
}

fn genesis() -> GenesisState {
    let rich = Account { balance: Amount(1000), ..Account::default() };
    let frozen = Account { status: AccountStatus::Frozen, ..Account::default() };
    let entries = BTreeMap::from([
        (StateKey::Parameters, StateValue::Parameters(Parameters::default())),
        (StateKey::Validators, StateValue::Validators(Epoch(0), validators())),
        (StateKey::Account(alice()), StateValue::Account(rich)),
        (StateKey::Account(carol()), StateValue::Account(frozen)),
        (StateKey::Account(key(CLERK).public().into()), StateValue::Account(Account::default())),
    ]);
    GenesisState { chain: CHAIN, timestamp_ms: TimestampMs(START_MS), validators: validators(), entries }
}

pub(crate) fn transfer(to: AccountId, amount: u128, memo: &[u8]) -> Instruction {
    let memo = Bytes::new(memo.to_vec()).unwrap();
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(amount), memo }
}

pub(crate) fn body(account: AccountId, nonce: u64, instruction: Instruction) -> TransactionBody {
    TransactionBody::new(CHAIN, account, Nonce(nonce), vec![instruction]).unwrap()
}

/// Returns a signed transfer from Alice to Bob.
pub(crate) fn payment(nonce: u64, amount: u128) -> Transaction {
    Transaction::sign(body(alice(), nonce, transfer(bob(), amount, b"")), CHAIN, &[&key(1)]).unwrap()
}

impl Node {
    pub(crate) fn start() -> Self {
        Self::with(|_| {})
    }

    pub(crate) fn with(change: impl FnOnce(&mut ServerConfig)) -> Self {
        Self::with_block(change, Vec::new())
    }

    /// Starts a node whose first block has these transactions. With an empty list, it has no block.
    pub(crate) fn with_block(change: impl FnOnce(&mut ServerConfig), first: Vec<Transaction>) -> Self {
        Self::serving(Kind::Clients, change, |worker| {
            if !first.is_empty() {
                worker.commit(first);
            }
        })
    }

    /// Starts a node with this first block, whose explorer takes one millisecond to search each transaction.
    pub(crate) fn with_ticking_searches(first: Vec<Transaction>) -> Self {
        Self::serving(Kind::TickingSearches, |_| {}, |worker| worker.commit(first))
    }

    /// Starts a node on a ledger that `past` has filled with blocks.
    pub(crate) fn after(past: impl FnOnce(&mut Ledger)) -> Self {
        let node = Self::serving(
            Kind::Clients,
            |_| {},
            |worker| {
                past(&mut worker.ledger);
                worker.committed.send_replace(worker.ledger.tip().height);
            },
        );
        node.status.send_modify(|status| status.epoch = node.reader.tip().epoch);
        node
    }

    /// Starts a node with past blocks and an index, and waits until the index has them.
    pub(crate) fn indexed(
        history: bool,
        change: impl FnOnce(&mut ServerConfig),
        past: impl FnOnce(&mut Ledger),
    ) -> Self {
        let node = Self::serving(Kind::Indexed { history }, change, |worker| {
            past(&mut worker.ledger);
            worker.committed.send_replace(worker.ledger.tip().height);
        });
        while node.index.as_ref().unwrap().history().height() != Some(node.reader.tip().height) {
            std::thread::sleep(Duration::from_millis(5));
        }
        node
    }

    /// Starts a node that serves the admin API instead of the public one.
    pub(crate) fn for_operator(change: impl FnOnce(&mut ServerConfig)) -> Self {
        Self::serving(Kind::Operator, change, |_| {})
    }

    /// Starts a node whose public API, or else whose admin API, has single sign-on.
    pub(crate) fn with_sso(is_admin: bool, sso: &Sso, change: impl FnOnce(&mut ServerConfig)) -> Self {
        let kind = if is_admin { Kind::Operator } else { Kind::Clients };
        let change = |config: &mut ServerConfig| {
            config.sso = Some(sso.clone());
            change(config);
        };
        Self::serving(kind, change, |_| {})
    }

    fn serving(kind: Kind, change: impl FnOnce(&mut ServerConfig), past: impl FnOnce(&mut Worker)) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut genesis = genesis();
        if matches!(kind, Kind::Indexed { .. }) {
            // A statement needs the entry of the native asset, which this adds.
            genesis = GenesisState::new(
                CHAIN,
                genesis.timestamp_ms,
                validators(),
                Parameters::default(),
                genesis.entries,
            );
        }
        let opened = LedgerOptions::default().open(folder.path(), &genesis).unwrap();
        let mut config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
        change(&mut config);
        let (submit, submissions) = mpsc::channel(QUEUE_MAX);
        let (ask, questions) = mpsc::channel(QUEUE_MAX);
        std::thread::spawn(move || answer(questions));
        let (status, status_seen) = watch::channel(healthy());
        let (committed, committed_seen) = watch::channel(Height::ZERO);
        let conduct = Arc::new(Mutex::new(Conduct::default()));
        let view = NodeView {
            reader: opened.reader.clone(),
            committed: committed_seen,
            status: status_seen,
            submit,
            ask,
            genesis_json: GENESIS.into(),
            name: "node <b>one</b>".into(),
            version: "0.1.0",
            metrics: MoreMetrics::default(),
            build: "abcdef0",
        };
        let mut sources = Sources::default();
        let mut index = None;
        if let Kind::Indexed { history } = kind {
            let mut options = Options::new(folder.path().join("history"), move || Ok(genesis.clone()));
            options.history = history;
            let follower = index.insert(Follower::start(opened.reader.clone(), options).unwrap());
            sources.history = Some(follower.history());
        }
        let runtime = Runtime::new().unwrap();
        let server = runtime.block_on(kind.bind(config, view, sources));
        let address = server.local_addr();
        let (stop, stopped) = oneshot::channel();
        let server = runtime.spawn(server.run(async move {
            let _ = stopped.await;
        }));
        let mut worker =
            Worker { ledger: opened.ledger, committed, conduct: Arc::clone(&conduct), seen: Vec::new() };
        past(&mut worker);
        std::thread::spawn(move || worker.run(submissions));
        Self {
            address,
            reader: opened.reader,
            status,
            conduct,
            stop: Some(stop),
            server: Some(server),
            runtime,
            index,
            _folder: folder,
        }
    }

    pub(crate) fn conduct(&self, conduct: Conduct) {
        *self.conduct.lock().unwrap() = conduct;
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Stops the server and waits until it has shut down.
    pub(crate) fn stop(&mut self) {
        self.stop.take().unwrap().send(()).unwrap();
        self.runtime.block_on(self.server.take().unwrap()).unwrap();
    }
}

struct Worker {
    ledger: Ledger,
    committed: watch::Sender<Height>,
    conduct: Arc<Mutex<Conduct>>,
    /// The ids of the transactions that are held in the mempool.
    seen: Vec<TransactionId>,
}

impl Worker {
    fn run(mut self, mut submissions: mpsc::Receiver<Submission>) {
        while let Some(submission) = submissions.blocking_recv() {
            let conduct = self.awake();
            let answer = match &conduct {
                Conduct::Refuse(rejection) => Err(rejection.clone()),
                Conduct::Stall | Conduct::Quit => return,
                Conduct::Commit | Conduct::Hold => self.check(&submission.transaction),
                Conduct::Displace(other) => {
                    self.check(&submission.transaction).map(|()| self.commit(vec![other.clone()]))
                }
            };
            let taken = answer.is_ok();
            let _ = submission.answer.send(answer);
            if taken && matches!(conduct, Conduct::Commit) {
                self.commit(vec![submission.transaction]);
            }
        }
    }

    fn awake(&self) -> Conduct {
        loop {
            let conduct = self.conduct.lock().unwrap().clone();
            if !matches!(conduct, Conduct::Stall) {
                return conduct;
            }
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    fn check(&mut self, transaction: &Transaction) -> Result<(), Rejection> {
        let tip = self.ledger.tip();
        let height = tip.height.next();
        let block = tip.block;
        check_form(transaction, CHAIN, height)?;
        if !transaction.verify_signatures(CHAIN) {
            return Err(InvalidTransaction::Signature.into());
        }
        let state = self.ledger.reader_at(block).unwrap();
        let mut admission = Admission::new(&state, self.ledger.parameters(), tip.timestamp_ms);
        let expected = admission.check(transaction)?;
        let found = transaction.body().nonce;
        if found != expected {
            return Err(Rejection::WrongNonce { expected, found });
        }
        if self.seen.contains(&transaction.id()) {
            return Err(Rejection::Duplicate);
        }
        self.seen.push(transaction.id());
        Ok(())
    }

    fn commit(&mut self, transactions: Vec<Transaction>) {
        let tip = self.ledger.tip();
        if tip.height.next() == Height(LAST_OF_EPOCH) {
            let change = change_seat(CHAIN, &tip.validators, Some(2), Some((2, 9)), tip.timestamp_ms.next());
            self.commit_block(block_by(&self.ledger, &key(CLERK), change));
        }
        self.commit_block(next_block(&self.ledger, transactions));
    }

    fn commit_block(&mut self, mut block: Block) {
        block.header.timestamp_ms.0 += 999;
        // Validator 2 does not sign.
        commit(&mut self.ledger, &block, &[0, 1, 3]).unwrap();
        self.committed.send_replace(block.header.height);
    }
}

/// Replies to the server's queries with stubs. Tests with whole nodes cover the real replies.
fn answer(mut questions: mpsc::Receiver<NodeQuery>) {
    while let Some(question) = questions.blocking_recv() {
        match question {
            NodeQuery::Waiting { answer, .. } => drop(answer.send(Vec::new())),
            NodeQuery::Attest { answer, .. } => drop(answer.send(None)),
            NodeQuery::Evidence { answer, .. } => drop(answer.send(Err("none".to_owned()))),
            NodeQuery::Convictions { answer } => drop(answer.send(Vec::new())),
            NodeQuery::InFlight { answer } => drop(answer.send(Vec::new())),
            NodeQuery::Dump { answer } => drop(answer.send("everything".to_owned())),
            NodeQuery::Log { answer, .. } => drop(answer.send(Ok(()))),
        }
    }
}
