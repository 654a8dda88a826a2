//! A one-validator ledger with organisations, collections and private records, behind an API server.
//!
//! The tests sign the storage receipts and erasures themselves, so no vault (store of private records) runs.

use crate::native_api_v3::chain::{id, key};
use crate::native_api_v3::scripted_reports::ScriptedReports;
use quorate_access::ServerConfig;
use quorate_genesis::{Genesis, GenesisAccount, Inheritance, Predecessor};
use quorate_history::{Follower, Options};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader, Upkeep, UpkeepOptions, journal};
use quorate_rpc::{MoreMetrics, NodeStatus, NodeView, Server, Sources};
use quorate_rpc_client::Client;
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::parameters::Parameters;
use quorate_types::private::{
    ErasureConsent, Member, StorageClaim, Terms, VaultAddress, VaultDescriptor, VaultSignatures,
    VaultStatement, commitment,
};
use quorate_types::receipt::{Receipt, ReceiptStatus};
use quorate_types::state::Roles;
use quorate_types::validator::fixture::card;
use quorate_types::{
    Amount, CollectionId, Commitment, Digest, Height, Instruction, Nonce, OrganisationId, TimestampMs,
    Transaction, TransactionBody,
};
use serde_json::Value;
use std::fs::File;
use std::net::Ipv4Addr;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tokio::sync::{mpsc, watch};

/// 2026-01-01 00:00:00 UTC. Each block is one second after its parent.
pub(crate) const START_MS: u64 = 1_767_225_600_000;
/// The deadline of all collection terms and storage receipts in these tests, which is 2026-01-02 00:00:00
/// UTC.
const UNTIL: TimestampMs = TimestampMs(START_MS + 86_400_000);
/// The names of the organisations 0 to 2, which have private data vaults, and of 3, which has none.
const NAMES: [&str; 4] = ["Seller", "<b>Buyer", "Auditor", "Outsider"];

pub(crate) fn organisation(number: u8) -> OrganisationId {
    OrganisationId(key(10 + number).public().0)
}

pub(crate) fn descriptor(number: u8) -> VaultDescriptor {
    let address = Text::new(format!("<i>vault-{number}.example:26700")).unwrap();
    let vaults = List::new(vec![VaultAddress { key: key(20 + number).public(), address }]).unwrap();
    VaultDescriptor { organisation: organisation(number), serial: 1, vaults }
}

/// Returns the organisations with these numbers in the order of their ids.
fn sorted(numbers: &[u8]) -> impl Iterator<Item = u8> {
    let mut numbers = numbers.to_vec();
    numbers.sort_by_key(|number| organisation(*number));
    numbers.into_iter()
}

/// Returns version 1 of a private data collection's terms (members and rules), in which the organisations 0
/// and 1 write, and any others only read.
pub(crate) fn terms(name: &str, members: &[u8]) -> Terms {
    let member = |number| Member {
        organisation: organisation(number),
        writes: number < 2,
        since_ms: TimestampMs::ZERO,
    };
    Terms {
        name: Text::new(name).unwrap(),
        version: 1,
        members: List::new(sorted(members).map(member).collect()).unwrap(),
        copies: 2,
        erasers: 1,
        lifetime_ms: 0,
        until_ms: UNTIL,
    }
}

pub(crate) struct Network {
    pub(crate) client: Client,
    pub(crate) url: String,
    committed: watch::Sender<Height>,
    /// The server and the history index.
    running: Option<(Runtime, Follower)>,
    ledger: Ledger,
    pub(crate) reader: Reader,
    genesis: Genesis,
    initial: GenesisState,
    nonce: u64,
    records: u8,
    pub(crate) directory: TempDir,
}

impl Network {
    /// Starts a chain with protocol version 3 and four organisations, whose node indexes the history.
    pub(crate) fn new() -> Self {
        let admin = GenesisAccount { roles: Roles::ALL, ..GenesisAccount::member(id(0), Amount(1_000)) };
        let cards = vec![card(0, 0)];
        let time = TimestampMs(START_MS);
        let genesis = Genesis::merge(cards, vec![admin], Parameters::default(), "trade", time)
            .unwrap()
            .with_protocol_version(3);
        let mut network = Self::open(genesis.unwrap(), tempfile::tempdir().unwrap());
        let register = |(number, name)| Instruction::RegisterOrganisation {
            organisation: organisation(number),
            name: Text::new(name).unwrap(),
        };
        let publish = |number| Instruction::SetVaults {
            descriptor: descriptor(number),
            signature: descriptor(number).sign(network.genesis.chain_id(), &key(10 + number)),
        };
        let steps = (0..).zip(NAMES).map(register).chain((0..3).map(publish)).collect();
        network.send(steps);
        network
    }

    fn open(genesis: Genesis, directory: TempDir) -> Self {
        let path = directory.path().join("genesis.json");
        std::fs::write(&path, genesis.to_json().unwrap()).unwrap();
        let initial = genesis.load_state(&path).unwrap();
        let segments = journal::Options { segment_bytes: 32 * 1024, record_bytes_max: 31 * 1024 };
        let options = LedgerOptions { segments, ..LedgerOptions::default() };
        let data = directory.path().join("data");
        std::fs::create_dir(&data).unwrap();
        let opened = options.open(&data, &initial).unwrap();
        let mut network = Self {
            client: Client::new("http://127.0.0.1:1").unwrap(),
            url: String::new(),
            committed: watch::channel(Height::ZERO).0,
            running: None,
            ledger: opened.ledger,
            reader: opened.reader,
            genesis,
            initial,
            nonce: 0,
            records: 0,
            directory,
        };
        network.restart(true, None);
        network
    }

    /// Starts a new server, and builds its index from nothing.
    pub(crate) fn restart(&mut self, history: bool, vault: Option<ScriptedReports>) {
        self.running = None;
        let directory = self.directory.path().join("history");
        let initial = self.initial.clone();
        if directory.exists() {
            std::fs::remove_dir_all(&directory).unwrap();
        }
        let mut options = Options::new(directory, move || Ok(initial.clone()));
        options.history = history;
        let index = Follower::start(self.reader.clone(), options).unwrap();
        let view = NodeView {
            reader: self.reader.clone(),
            committed: self.committed.subscribe(),
            status: watch::channel(NodeStatus::default()).1,
            submit: mpsc::channel(1).0,
            ask: mpsc::channel(1).0,
            genesis_json: self.genesis.to_json().unwrap().into(),
            name: "node".into(),
            version: "0.5.0",
            build: "abcdef0",
            metrics: MoreMetrics::default(),
        };
        let runtime = Runtime::new().unwrap();
        let vault = vault.map(|vault| Box::new(vault) as _);
        let sources = Sources { history: Some(index.history()), vault, ..Sources::default() };
        let config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
        let server = runtime
            .block_on(Server::bind(config, view, sources, Arc::new(quorate_explorer::Pages::default())))
            .unwrap();
        self.url = format!("http://{}", server.local_addr());
        self.client = Client::new(&self.url).unwrap();
        runtime.spawn(server.run(std::future::pending()));
        self.running = Some((runtime, index));
        self.wait_for_index();
    }

    fn wait_for_index(&self) {
        let history = self.running.as_ref().unwrap().1.history();
        for _ in 0..24_000 {
            if history.height() == Some(self.reader.tip().height) {
                return;
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        panic!("the history index has stopped");
    }

    pub(crate) fn genesis_path(&self) -> PathBuf {
        self.directory.path().join("genesis.json")
    }

    fn append(&mut self, steps: Vec<Instruction>) -> Receipt {
        let chain = self.genesis.chain_id();
        let body = TransactionBody::new(chain, id(0), Nonce(self.nonce), steps).unwrap();
        self.nonce += 1;
        let mut block = next_block(&self.ledger, vec![Transaction::sign(body, chain, &[&key(0)]).unwrap()]);
        block.header.timestamp_ms = TimestampMs(START_MS + 1_000 * block.header.height.0);
        let receipt = commit(&mut self.ledger, &block, &[0]).unwrap().receipts[0].clone();
        self.ledger.sync().unwrap();
        self.committed.send_replace(block.header.height);
        receipt
    }

    /// Commits a block with one transaction, which may fail, and waits until the history index has it.
    pub(crate) fn try_send(&mut self, steps: Vec<Instruction>) -> Receipt {
        let receipt = self.append(steps);
        self.wait_for_index();
        receipt
    }

    /// Commits a transaction that must succeed, and returns its id.
    pub(crate) fn send(&mut self, steps: Vec<Instruction>) -> String {
        let receipt = self.try_send(steps);
        assert_eq!(receipt.status, ReceiptStatus::Success);
        receipt.transaction.to_string()
    }

    pub(crate) fn set_terms(&self, collection: CollectionId, terms: Terms, signers: &[u8]) -> Instruction {
        let sign = |number| terms.sign(self.genesis.chain_id(), collection, &key(10 + number));
        let signatures = List::new(sorted(signers).map(sign).collect()).unwrap();
        Instruction::SetCollection { collection, terms, signatures }
    }

    /// Creates a private data collection with the [`terms`] of these members.
    pub(crate) fn create(&mut self, name: &str, members: &[u8]) -> CollectionId {
        let terms = terms(name, members);
        let collection = terms.id();
        self.send(vec![self.set_terms(collection, terms, members)]);
        collection
    }

    fn signatures(&self, statement: &impl VaultStatement, signers: &[u8]) -> VaultSignatures {
        let sign = |number| statement.sign(self.genesis.chain_id(), &descriptor(number), &key(20 + number));
        List::new(sorted(signers).filter_map(sign).collect()).unwrap()
    }

    /// Returns a new private record of the organisation 0 and the instruction that commits it. The
    /// instruction has storage receipts of the organisations 0 and 1 for this version of the collection's
    /// terms.
    pub(crate) fn put(
        &mut self,
        collection: CollectionId,
        version: u32,
        replaces: Option<Commitment>,
    ) -> (Commitment, Instruction) {
        self.records += 1;
        let written_by = organisation(0);
        let digest = Digest([self.records; 32]);
        let commitment = commitment(collection, written_by, digest);
        let claim = StorageClaim { collection, version, commitment, actor: id(0), replaces, until_ms: UNTIL };
        let receipts = self.signatures(&claim, &[0, 1]);
        (
            commitment,
            Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms: UNTIL, receipts },
        )
    }

    /// Returns the instruction with which the organisation 1 erases a private record.
    pub(crate) fn erase(
        &self,
        collection: CollectionId,
        version: u32,
        commitment: Commitment,
    ) -> Instruction {
        let signatures = self.signatures(&ErasureConsent { collection, version, commitment }, &[1]);
        Instruction::ErasePrivate { collection, commitment, signatures }
    }

    /// Adds blocks until all earlier ones are pruned, and restarts with an index that is built from a state snapshot.
    pub(crate) fn prune(&mut self, history: bool) {
        self.running = None;
        let mut options = UpkeepOptions::default();
        options.retain_blocks = Some(2);
        options.distance_bytes = 16 * 1024;
        let mut upkeep = Upkeep::new(&self.ledger, Arc::new(self.initial.clone()), options);
        let last = self.reader.tip().height;
        while self.reader.first_block() <= last {
            assert!(self.reader.tip().height.0 < 1_000, "the ledger is not pruned");
            let filler = Bytes::new(vec![self.nonce as u8; 4_000]).unwrap();
            self.append(vec![Instruction::PutData {
                namespace: id(0),
                key: Bytes::default(),
                value: filler,
            }]);
            self.ledger.checkpoint().unwrap();
            while upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
        }
        self.restart(history, None);
    }

    /// Starts the chain that succeeds this one after a disaster recovery. It has no blocks.
    pub(crate) fn successor(&self) -> Self {
        let tip = self.reader.tip();
        let mut entries = self.initial.entries.clone();
        for height in 1..=tip.height.0 {
            for change in self.reader.block_with_changes(Height(height)).unwrap().unwrap().changes.iter() {
                match change.value.clone() {
                    Some(value) => entries.insert(change.key.clone(), value),
                    None => entries.remove(&change.key),
                };
            }
        }
        let old = Predecessor {
            chain: self.genesis.chain_id(),
            name: Text::new("trade").unwrap(),
            height: tip.height,
            block: tip.block,
            result: tip.result,
            entries: entries.len() as u64,
            rules: 3,
            sealed_by: List::default(),
            seals_needed: 1,
            liars: 0,
        };
        let directory = tempfile::tempdir().unwrap();
        let file = File::create(directory.path().join("genesis.state")).unwrap();
        Inheritance::new(&old, entries).unwrap().write(file).unwrap();
        let genesis = Genesis::succeed(
            vec![card(0, 1)],
            old,
            Parameters::default(),
            "trade-2",
            tip.timestamp_ms.next(),
        );
        Self::open(genesis.unwrap(), directory)
    }

    pub(crate) fn ask(&self, method: &str, params: &Value) -> Value {
        self.client.call(method, params).unwrap()
    }

    /// Returns the reason of a call that must fail.
    pub(crate) fn refusal(&self, method: &str, params: &Value) -> String {
        self.client.call::<Value>(method, params).unwrap_err().reason().unwrap().to_owned()
    }

    /// Returns the body at a path after following redirects, and checks its status and that names are escaped.
    #[track_caller]
    pub(crate) fn get(&self, path: &str, status: u16) -> String {
        let request = ureq::get(format!("{}{path}", self.url)).config().http_status_as_error(false).build();
        let mut response = request.call().unwrap();
        let body = response.body_mut().read_to_string().unwrap();
        assert_eq!(response.status(), status, "{path}: {body}");
        let is_safe = ["<b>", "<i>", "<script>", "\u{202e}"].iter().all(|raw| !body.contains(raw));
        assert!(is_safe || body.starts_with('{'), "{path} has unescaped text: {body}");
        body
    }

    /// Returns a page of the explorer, given its path below `/explorer/`.
    #[track_caller]
    pub(crate) fn page(&self, path: &str) -> String {
        self.get(&format!("/explorer/{path}"), 200)
    }
}

/// A private data collection with a record in every state (current, replaced, erased and expired).
pub(crate) struct Scene {
    pub(crate) network: Network,
    pub(crate) collection: CollectionId,
    /// A replaced private record, its replacement, an erased record and an expired one, with the numbers 1 to
    /// 4.
    pub(crate) records: [Commitment; 4],
    /// The transactions of the blocks 3 to 7, as [`Self::new`] describes them.
    pub(crate) transactions: [String; 5],
}

impl Scene {
    /// Creates a private data collection of the organisations 0, 1 and 2 in block 2. Block 3 commits the
    /// first record, block 4 the next two, and block 5 erases the third. Block 6 removes the organisation 2,
    /// sets a lifetime of one second and commits the fourth. Block 7 requires the second record to be
    /// current.
    pub(crate) fn new() -> Self {
        let mut network = Network::new();
        let name = "<script>invoices\u{202e}";
        let collection = network.create(name, &[0, 1, 2]);
        let (replaced, first) = network.put(collection, 1, None);
        let (current, second) = network.put(collection, 1, Some(replaced));
        let (erased, third) = network.put(collection, 1, None);
        let (expired, fourth) = network.put(collection, 2, None);
        let next = Terms { version: 2, lifetime_ms: 1_000, ..terms(name, &[0, 1]) };
        let blocks = [
            vec![first],
            vec![second, third],
            vec![network.erase(collection, 1, erased)],
            vec![network.set_terms(collection, next, &[0, 1]), fourth],
            vec![Instruction::RequirePrivate { collection, commitment: current }],
        ];
        let transactions = blocks.map(|steps| network.send(steps));
        Self { network, collection, records: [replaced, current, erased, expired], transactions }
    }
}
