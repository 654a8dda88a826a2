//! A ledger with an EVM, a history index and an API server. Tests commit its blocks themselves.

use crate::native_api_v3::scripted_traces::ScriptedTraces;
use quorate_access::ServerConfig;
use quorate_evm::EvmExecutor;
use quorate_history::{Follower, Options};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions};
use quorate_rpc::{MoreMetrics, NodeStatus, NodeView, Server, Sources};
use quorate_rpc_client::Client;
use quorate_rpc_types::SavedProof;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{ContractMode, ContractSettings, sign_ethereum_transaction};
use quorate_types::crypto::SecretKey;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::decision::{Approvals, GovernanceProposal};
use quorate_types::parameters::Parameters;
use quorate_types::proof::LightClient;
use quorate_types::receipt::{Receipt, ReceiptStatus};
use quorate_types::state::{Account, Roles, RulesEntry, StateKey, StateReader, StateValue};
use quorate_types::validator::fixture::{identity_key, validator_set};
use quorate_types::{
    AccountId, Address, Amount, AssetId, ChainId, Height, Instruction, Nonce, Step, TimestampMs, Transaction,
    TransactionBody, ValidatorIndex, Word,
};
use serde_json::{Value, json};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Runtime;
use tokio::sync::{mpsc, watch};

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
const START_MS: u64 = 1_767_225_600_000;

/// The init code of a contract that logs its input, stores the input's length in slot 0, and pays each pair of address
/// and amount in the input. It reverts with its input if that is not a whole number of pairs.
pub(crate) const PAYER: &str = "60348060095f395ff3\
    365f5f376040360615600f57365ffd5b365fa0365f555f5b803611601f57005b5f5f5f5f846020013585355af150604001601756";
/// Init code that destroys the new contract together with its balance.
pub(crate) const BURNER: &str = "30ff";

pub(crate) fn key(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number + 1; 32])
}

/// Returns one of the four native accounts, each of which starts with 1,000 units.
pub(crate) fn id(number: u8) -> AccountId {
    key(number).public().into()
}

/// Returns the key of a wallet account that starts with 1,000 units.
pub(crate) fn wallet() -> Secp256k1Key {
    Secp256k1Key::from_bytes(&[9; 32]).unwrap()
}

pub(crate) fn pay(to: AccountId, amount: u128) -> Instruction {
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(amount), memo: Bytes::default() }
}

pub(crate) fn call(address: Address, value: u128, input: &[u8]) -> Instruction {
    let input = Bytes::new(input.to_vec()).unwrap();
    Instruction::CallContract { address, value: Amount(value), gas: 5_000_000, input }
}

/// Returns the input with which [`PAYER`] makes these payments.
pub(crate) fn payments(all: &[(Address, u128)]) -> Vec<u8> {
    all.iter().flat_map(|(to, amount)| [Word::from(*to).0, Word::from(*amount).0].concat()).collect()
}

/// Returns the time of the block at a height.
pub(crate) fn time(height: Height) -> String {
    (START_MS + 1_000 * height.0).to_string()
}

pub(crate) fn verify(method: &str, params: &Value, answer: &Value) -> Result<Value, String> {
    verify_saved(&SavedProof::new(method, params.clone(), Ok(answer.clone())))
}

pub(crate) fn verify_saved(saved: &SavedProof) -> Result<Value, String> {
    let saved = SavedProof::from_json(&json!(saved).to_string()).unwrap();
    let verified = saved.verify(LightClient::new(CHAIN, validator_set(4)));
    verified.map(|proven| proven.value).map_err(|error| error.to_string())
}

fn genesis() -> GenesisState {
    let rich = StateValue::Account(Account { balance: Amount(1_000), ..Account::new(None, Roles::ALL) });
    let accounts = (0..4).map(id).chain([wallet().address().account()]);
    let rules = StateValue::Rules(RulesEntry { version: 2, decided: TimestampMs::ZERO });
    let entries = accounts.map(|id| (StateKey::Account(id), rich.clone())).chain([(StateKey::Rules, rules)]);
    GenesisState::new(
        CHAIN,
        TimestampMs(START_MS),
        validator_set(4),
        Parameters::default(),
        entries.collect(),
    )
}

pub(crate) struct Chain {
    pub(crate) client: Client,
    pub(crate) scripted: ScriptedTraces,
    pub(crate) url: String,
    committed: watch::Sender<Height>,
    _runtime: Runtime,
    index: Follower,
    ledger: Ledger,
    _directory: tempfile::TempDir,
}

impl Chain {
    /// Starts a chain with protocol version 2.
    pub(crate) fn old() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
        let opened = options.open(directory.path(), &genesis()).unwrap();
        let (committed, seen) = watch::channel(Height::ZERO);
        let view = NodeView {
            reader: opened.reader.clone(),
            committed: seen,
            status: watch::channel(NodeStatus::default()).1,
            submit: mpsc::channel(1).0,
            ask: mpsc::channel(1).0,
            genesis_json: "{}".into(),
            name: "node".into(),
            version: "0.5.0",
            build: "abcdef0",
            metrics: MoreMetrics::default(),
        };
        let mut options = Options::new(directory.path().join("history"), || Ok(genesis()));
        options.history = true;
        let index = Follower::start(opened.reader, options).unwrap();
        let runtime = Runtime::new().unwrap();
        let scripted = ScriptedTraces::default();
        let mut sources = Sources { history: Some(index.history()), ..Sources::default() };
        sources.traces = Some(Box::new(scripted.clone()));
        let config = ServerConfig::new((Ipv4Addr::LOCALHOST, 0).into());
        let server = runtime
            .block_on(Server::bind(config, view, sources, Arc::new(quorate_explorer::Pages::default())))
            .unwrap();
        let url = format!("http://{}", server.local_addr());
        runtime.spawn(server.run(std::future::pending()));
        let client = Client::new(&url).unwrap();
        Self {
            client,
            scripted,
            url,
            committed,
            _runtime: runtime,
            index,
            ledger: opened.ledger,
            _directory: directory,
        }
    }

    /// Starts a chain with contracts, and returns it with the address of a [`PAYER`] that holds 100 units.
    pub(crate) fn with_payer() -> (Self, Address) {
        let mut chain = Self::old();
        chain.upgrade();
        chain.enable_contracts();
        let receipt = chain.commit(chain.ethereum(None, 100, &hex::decode(PAYER).unwrap()));
        (chain, receipt.events[0].new_contracts()[0])
    }

    fn approvals(&self, decision: GovernanceProposal<'_>) -> Approvals {
        let now = self.ledger.tip().timestamp_ms.next();
        let approve = |seat| decision.approve(CHAIN, ValidatorIndex(seat), now, &identity_key(seat));
        List::new((0..3).map(approve).collect()).unwrap()
    }

    pub(crate) fn upgrade(&mut self) {
        self.upgrade_to(3);
    }

    pub(crate) fn upgrade_to(&mut self, rules: u16) {
        let parameters = Parameters::default();
        let approvals = self.approvals(GovernanceProposal::Parameters(&parameters, rules));
        self.send(3, Instruction::SetParameters { parameters: Box::new(parameters), rules, approvals });
    }

    pub(crate) fn enable_contracts(&mut self) {
        let settings = ContractSettings::new(ContractMode::Open, 1_337);
        self.send(
            3,
            Instruction::SetContracts {
                settings,
                approvals: self.approvals(GovernanceProposal::Contracts(settings)),
            },
        );
    }

    pub(crate) fn height(&self) -> Height {
        self.ledger.tip().height
    }

    fn nonce(&self, account: AccountId) -> Nonce {
        let state = self.ledger.reader_at(self.ledger.tip().block).unwrap();
        state.account_entry(account).unwrap().unwrap().nonce
    }

    pub(crate) fn body(&self, sender: AccountId, instruction: Instruction) -> TransactionBody {
        TransactionBody::new(CHAIN, sender, self.nonce(sender), vec![instruction]).unwrap()
    }

    /// Signs a transaction of [`wallet`].
    pub(crate) fn ethereum(&self, to: Option<Address>, value: u128, input: &[u8]) -> Transaction {
        self.later_ethereum(0, to, value, input)
    }

    /// Signs a transaction of [`wallet`] that follows `earlier` others which are not committed yet.
    pub(crate) fn later_ethereum(
        &self,
        earlier: u64,
        to: Option<Address>,
        value: u128,
        input: &[u8],
    ) -> Transaction {
        let nonce = self.nonce(wallet().address().account()).0 + earlier;
        let raw = sign_ethereum_transaction(&wallet(), 1_337, nonce, 16_000_000, to, value, input);
        Transaction::wrap_ethereum(CHAIN, wallet().address(), &raw).unwrap()
    }

    /// Commits a transaction of `sender` whose only instruction acts for the account `actor` and must
    /// succeed.
    pub(crate) fn send_for(&mut self, sender: u8, actor: u8, instruction: Instruction) -> Receipt {
        let mut body = self.body(id(sender), instruction.clone());
        body.instructions =
            List::new(vec![Step { actor: (actor != sender).then(|| id(actor)), instruction }]).unwrap();
        let keys = [&key(sender), &key(actor)];
        let receipt =
            self.commit(Transaction::sign(body, CHAIN, &keys[usize::from(actor == sender)..]).unwrap());
        assert_eq!(receipt.status, ReceiptStatus::Success);
        receipt
    }

    pub(crate) fn send(&mut self, sender: u8, instruction: Instruction) -> Receipt {
        self.send_for(sender, sender, instruction)
    }

    /// Commits a block with one transaction, and waits until the history index has it.
    pub(crate) fn commit(&mut self, transaction: Transaction) -> Receipt {
        self.commit_all(vec![transaction])
    }

    /// Commits a block as [`Self::commit`] does, and returns its first receipt.
    pub(crate) fn commit_all(&mut self, transactions: Vec<Transaction>) -> Receipt {
        let mut block = next_block(&self.ledger, transactions);
        block.header.timestamp_ms = TimestampMs(START_MS + 1_000 * block.header.height.0);
        let receipt = commit(&mut self.ledger, &block, &[0, 1, 2]).unwrap().receipts[0].clone();
        self.ledger.sync().unwrap();
        self.committed.send_replace(self.height());
        for _ in 0..24_000 {
            if self.index.history().height() == Some(self.height()) {
                return receipt;
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        panic!("the history index has stopped");
    }

    pub(crate) fn ask(&self, method: &str, params: &Value) -> Value {
        self.client.call(method, params).unwrap()
    }

    /// Returns the reason of a call that must fail.
    pub(crate) fn refusal(&self, method: &str, params: &Value) -> String {
        self.client.call::<Value>(method, params).unwrap_err().reason().unwrap().to_owned()
    }

    /// Saves the proof of a call, verifies it and returns the proven value.
    pub(crate) fn proven(&self, method: &str, params: Value) -> Value {
        verify_saved(&self.client.save_proof(method, params).unwrap()).unwrap()
    }

    /// Returns the body of a page, after following redirects.
    pub(crate) fn page(&self, path: &str) -> String {
        ureq::get(format!("{}{path}", self.url)).call().unwrap().body_mut().read_to_string().unwrap()
    }
}
