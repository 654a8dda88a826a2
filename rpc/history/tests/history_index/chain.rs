//! A ledger with an index, and a record of every state and transaction that does not depend on the index.

use quorate_history::{Follower, History, Options, Query};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader, Upkeep, UpkeepOptions, journal};
use quorate_rpc_types::lists::Page;
use quorate_rpc_types::movements::TransactionRow;
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Step;
use quorate_types::parameters::Parameters;
use quorate_types::proof::LightClient;
use quorate_types::state::{Account, AssetRules, Organisation, Roles, StateKey, StateValue, asset_id};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Digest, Height, Instruction, Nonce, OrganisationId, TimestampMs,
    Transaction, TransactionBody,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};
use tempfile::TempDir;

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
/// The time at which the test chain starts, 2026-01-01 00:00:00 UTC, in Unix milliseconds.
pub(crate) const START_MS: u64 = 1_767_225_600_000;
/// The time between two blocks, which is six hours.
pub(crate) const BLOCK_MS: u64 = 21_600_000;
pub(crate) const ACCOUNTS: u8 = 8;
pub(crate) const MEMOS: [&str; 5] = ["", "Invoice 7", "invoice 8, März", "=1+1", "rent MÄRZ 7"];

pub(crate) type State = BTreeMap<StateKey, StateValue>;

fn key(number: u8) -> &'static SecretKey {
    static KEYS: LazyLock<Vec<SecretKey>> =
        LazyLock::new(|| (1..=40).map(|seed| SecretKey::from_seed(&[seed; 32])).collect());
    &KEYS[usize::from(number)]
}

pub(crate) fn id(number: u8) -> AccountId {
    key(number).public().into()
}

pub(crate) fn organisation(number: u8) -> OrganisationId {
    OrganisationId(id(30 + number).0)
}

/// Returns the asset that account 0 or 1 creates in the first random block.
pub(crate) fn euro(issuer: u8) -> AssetId {
    asset_id(id(issuer), &Text::new("EUR").unwrap())
}

pub(crate) fn pay(to: u8, asset: AssetId, amount: u128, memo: &str) -> Instruction {
    let memo = Bytes::new(memo.as_bytes().to_vec()).unwrap();
    Instruction::Transfer { to: id(to), asset, amount: Amount(amount), memo }
}

pub(crate) fn put(namespace: u8, key: &[u8], value: &[u8]) -> Instruction {
    let key = Bytes::new(key.to_vec()).unwrap();
    let value = Bytes::new(value.to_vec()).unwrap();
    Instruction::PutData { namespace: id(namespace), key, value }
}

pub(crate) fn create(symbol: &str, supply: u128) -> Instruction {
    Instruction::CreateAsset {
        symbol: Text::new(symbol).unwrap(),
        decimals: 2,
        rules: AssetRules { mint: true, burn: true, freeze: true },
        supply_max: None,
        supply: Amount(supply),
    }
}

fn genesis() -> GenesisState {
    let mut entries = State::new();
    for number in 0..2 {
        let entry = Organisation::new(Text::new(format!("Bank {number}")).unwrap());
        entries.insert(StateKey::Organisation(organisation(number)), StateValue::Organisation(entry));
    }
    for number in 0..ACCOUNTS {
        let organisation = (number < 6).then(|| organisation(number % 2));
        let account = Account { balance: Amount(100_000), ..Account::new(organisation, Roles::ALL) };
        entries.insert(StateKey::Account(id(number)), StateValue::Account(account));
    }
    GenesisState::new(CHAIN, TimestampMs(START_MS), validator_set(4), Parameters::default(), entries)
}

pub(crate) fn trusted() -> LightClient {
    LightClient::new(CHAIN, validator_set(4))
}

/// Waits until a condition holds. The limit only ends a test that would otherwise hang.
pub(crate) fn until(what: &str, mut condition: impl FnMut() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < Duration::from_secs(120), "timed out waiting until {what}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Follows the cursors of a list to its end.
pub(crate) fn all<T>(mut page: impl FnMut(Option<String>) -> Page<T>) -> Vec<T> {
    let mut items = Vec::new();
    let mut cursor = None;
    loop {
        let page = page(cursor);
        items.extend(page.items);
        cursor = page.next;
        if cursor.is_none() {
            return items;
        }
    }
}

pub(crate) struct Chain {
    index: Option<(History, Follower)>,
    upkeep: Option<Upkeep>,
    ledger: Ledger,
    pub(crate) reader: Reader,
    /// The state at each height.
    pub(crate) states: Vec<State>,
    pub(crate) rows: Vec<TransactionRow>,
    pub(crate) random: StdRng,
    /// The memory of the index. The default is so small that every few blocks are flushed to a new file.
    pub(crate) memory_bytes: usize,
    /// The free disk space that the index leaves to the ledger.
    pub(crate) reserve_bytes: u64,
    pub(crate) deletes_history: bool,
    /// The number of blocks after which the index is saved, or 0.
    pub(crate) save_blocks: u32,
    pending: Vec<Transaction>,
    nonces: BTreeMap<u8, u64>,
    directory: TempDir,
}

impl Chain {
    pub(crate) fn new(seed: u64) -> Self {
        Self::with(seed, LedgerOptions::default())
    }

    /// Creates a chain that keeps about 30 blocks.
    pub(crate) fn pruning(seed: u64) -> Self {
        let segments = journal::Options { segment_bytes: 32 * 1024, record_bytes_max: 31 * 1024 };
        let mut chain = Self::with(seed, LedgerOptions { segments, ..LedgerOptions::default() });
        let mut options = UpkeepOptions::default();
        options.retain_blocks = Some(30);
        options.distance_bytes = 16 * 1024;
        chain.upkeep = Some(Upkeep::new(&chain.ledger, Arc::new(genesis()), options));
        chain
    }

    fn with(seed: u64, options: LedgerOptions) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let opened = options.open(directory.path(), &genesis()).unwrap();
        Self {
            index: None,
            upkeep: None,
            ledger: opened.ledger,
            reader: opened.reader,
            states: vec![genesis().entries],
            rows: Vec::new(),
            random: StdRng::seed_from_u64(seed),
            memory_bytes: 24 * 1024,
            reserve_bytes: 0,
            deletes_history: true,
            save_blocks: 0,
            pending: Vec::new(),
            nonces: BTreeMap::new(),
            directory,
        }
    }

    /// Leaves the ledger as after a state sync: without the blocks below its snapshots, which it is about to fetch.
    pub(crate) fn lose_old_blocks(&mut self) {
        self.upkeep = None;
        let mut options = UpkeepOptions::default();
        options.retain_blocks = Some(1);
        let mut upkeep = Upkeep::new(&self.ledger, Arc::new(genesis()), options);
        upkeep.step(&mut || ControlFlow::Continue(())).unwrap();
        let mut options = UpkeepOptions::default();
        options.retain_blocks = Some(u64::MAX);
        quorate_ledger::Backfill::start(&self.reader, options).unwrap().unwrap();
    }

    pub(crate) fn index_directory(&self) -> PathBuf {
        self.directory.path().join("history")
    }

    pub(crate) fn stop_index(&mut self) {
        self.index = None;
    }

    pub(crate) fn start_index(&mut self, history: bool) {
        self.stop_index();
        let mut options = Options::new(self.index_directory(), || Ok(genesis()));
        options.history = history;
        options.deletes_history = self.deletes_history;
        options.memory_bytes = self.memory_bytes;
        options.reserve_bytes = self.reserve_bytes;
        options.save_blocks = self.save_blocks;
        options.scrub_interval = Duration::from_secs(1);
        let follower = Follower::start(self.reader.clone(), options).unwrap();
        self.index = Some((follower.history(), follower));
    }

    /// Returns a handle that stays at its height when the index stops.
    pub(crate) fn history(&self) -> History {
        self.index.as_ref().unwrap().0.clone()
    }

    pub(crate) fn tip(&self) -> Height {
        self.reader.tip().height
    }

    /// Returns a query at the tip, once the index has reached it.
    pub(crate) fn query(&self) -> Query<'_> {
        let history = self.index.as_ref().map(|(history, _)| history);
        until("the index has caught up", || history.is_none_or(|index| index.height() == Some(self.tip())));
        Query::new(&self.reader, history, self.tip(), TimestampMs(START_MS))
    }

    /// Adds a transaction to the next block. Each instruction has the number of the account that it acts for.
    pub(crate) fn send_for(&mut self, sender: u8, steps: Vec<(u8, Instruction)>) {
        let nonce = self.nonces.entry(sender).or_default();
        let mut body =
            TransactionBody::new(CHAIN, id(sender), Nonce(*nonce), vec![steps[0].1.clone()]).unwrap();
        *nonce += 1;
        let mut signers = vec![sender];
        let mut step = |(actor, instruction): (u8, Instruction)| {
            signers.extend((!signers.contains(&actor)).then_some(actor));
            Step { actor: (actor != sender).then(|| id(actor)), instruction }
        };
        body.instructions = List::new(steps.into_iter().map(&mut step).collect()).unwrap();
        let keys: Vec<_> = signers.into_iter().map(key).collect();
        self.pending.push(Transaction::sign(body, CHAIN, &keys).unwrap());
    }

    pub(crate) fn send(&mut self, sender: u8, instructions: Vec<Instruction>) {
        self.send_for(sender, instructions.into_iter().map(|one| (sender, one)).collect());
    }

    pub(crate) fn commit(&mut self) {
        let mut block = next_block(&self.ledger, std::mem::take(&mut self.pending));
        block.header.timestamp_ms = TimestampMs(START_MS + block.header.height.0 * BLOCK_MS);
        let committed = commit(&mut self.ledger, &block, &[0, 1, 2]).unwrap();
        self.ledger.sync().unwrap();
        let mut state = self.states.last().unwrap().clone();
        for change in self.reader.block_with_changes(self.tip()).unwrap().unwrap().changes.iter() {
            match &change.value {
                Some(value) => state.insert(change.key.clone(), value.clone()),
                None => state.remove(&change.key),
            };
        }
        self.states.push(state);
        for ((transaction, receipt), index) in block.transactions.iter().zip(&committed.receipts).zip(0..) {
            self.rows.push(TransactionRow::new(&block.header, index, transaction, receipt));
        }
        if let Some(upkeep) = &mut self.upkeep {
            self.ledger.checkpoint().unwrap();
            while upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
        }
    }

    fn random_instruction(&mut self, actor: u8) -> Instruction {
        let random = &mut self.random;
        let asset = [AssetId::NATIVE, euro(0), euro(1)][random.random_range(0..3)];
        let other = random.random_range(0..ACCOUNTS);
        let amount = random.random_range(1..4);
        let key = [b"a/1", b"a/2", b"b/1", b"a\xff\xff"][random.random_range(0..4)];
        match random.random_range(0..12) {
            0 | 1 => Instruction::Mint { asset: euro(actor % 2), to: id(other), amount: Amount(amount) },
            2 => Instruction::Burn { asset, amount: Amount(amount) },
            3 => put(actor, key, &[other; 3]),
            4 => Instruction::DeleteData { namespace: id(actor), key: Bytes::new(key.to_vec()).unwrap() },
            5 => Instruction::AnchorDocument {
                digest: Digest([other; 32]),
                size: 1,
                metadata: Bytes::default(),
            },
            6 => pay(random.random_range(ACCOUNTS..30), asset, amount, ""),
            _ => pay(other, asset, amount, MEMOS[random.random_range(0..MEMOS.len())]),
        }
    }

    /// Commits random blocks, with failed and co-signed transactions and empty blocks among them.
    pub(crate) fn grow(&mut self, blocks: usize) {
        if self.tip() == Height::ZERO {
            (0..2).for_each(|issuer| self.send(issuer, vec![create("EUR", 500)]));
        }
        for _ in 0..blocks {
            for _ in 0..self.random.random_range(0..8) {
                let sender = self.random.random_range(0..ACCOUNTS);
                let mut steps = vec![(sender, self.random_instruction(sender))];
                while steps.len() < 3 && self.random.random_bool(0.3) {
                    let actor = self.random.random_range(0..ACCOUNTS);
                    steps.push((actor, self.random_instruction(actor)));
                }
                self.send_for(sender, steps);
            }
            self.commit();
        }
    }

    /// Returns a balance according to the recorded states.
    pub(crate) fn balance(&self, height: Height, account: AccountId, asset: AssetId) -> Amount {
        let key = if asset == AssetId::NATIVE {
            StateKey::Account(account)
        } else {
            StateKey::Balance(account, asset)
        };
        match self.states[height.0 as usize].get(&key) {
            Some(StateValue::Account(account)) => account.balance,
            Some(StateValue::Balance(holding)) => holding.amount,
            _ => Amount(0),
        }
    }
}
