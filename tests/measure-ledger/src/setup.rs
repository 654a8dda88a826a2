//! Builds the chain that the benchmarks measure: accounts with balances, and transfers between them.

use quorate_ledger::GenesisState;
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, StateKey, StateValue};
use quorate_types::transaction::{TransactionBody, Witness};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce, Signature, TimestampMs, Transaction};
use std::collections::BTreeMap;

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);

/// A pseudorandom number generator (splitmix64) that gives the same sequence in every run.
pub(crate) struct Numbers(pub(crate) u64);

impl Numbers {
    pub(crate) fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    pub(crate) fn below(&mut self, bound: usize) -> usize {
        usize::try_from(self.next() % bound as u64).unwrap()
    }
}

/// Returns the id of account number `i`. It is a hash instead of a key, so that ten million can be
/// created quickly.
pub(crate) fn id(i: usize) -> AccountId {
    AccountId(*blake3::hash(&i.to_le_bytes()).as_bytes())
}

/// Returns validly signed transfers, each from a different account, for measuring signature verification.
pub(crate) fn signed(count: usize) -> Vec<Transaction> {
    let transfer = |i| {
        let key = SecretKey::from_seed(&id(i).0);
        Transaction::sign(body(key.public().into(), 0, id(i)), CHAIN, &[&key]).unwrap()
    };
    (0..count).map(transfer).collect()
}

/// A generator of transfers between random accounts.
pub(crate) struct Traffic {
    numbers: Numbers,
    /// The next nonce of each account that takes part in transfers.
    nonces: Vec<u64>,
}

impl Traffic {
    pub(crate) fn new(accounts: usize) -> Self {
        Self { numbers: Numbers(5), nonces: vec![0; accounts] }
    }

    /// Returns the next `count` transfers. Their signatures are invalid, which execution and commit
    /// do not check.
    pub(crate) fn next(&mut self, count: usize) -> Vec<Transaction> {
        let mut transfer = || {
            let accounts = self.nonces.len();
            let from = self.numbers.below(accounts);
            let to = self.numbers.below(accounts);
            let nonce = self.nonces[from];
            self.nonces[from] += 1;
            unsigned(id(from), nonce, id(to))
        };
        (0..count).map(|_| transfer()).collect()
    }
}

fn body(account: AccountId, nonce: u64, to: AccountId) -> TransactionBody {
    let transfer =
        Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() };
    TransactionBody::new(CHAIN, account, Nonce(nonce), vec![transfer]).unwrap()
}

fn unsigned(account: AccountId, nonce: u64, to: AccountId) -> Transaction {
    unsigned_body(&body(account, nonce, to))
}

/// Returns a transaction with these steps (instructions) and an invalid signature.
pub(crate) fn unsigned_steps(account: AccountId, nonce: u64, steps: Vec<Instruction>) -> Transaction {
    unsigned_body(&TransactionBody::new(CHAIN, account, Nonce(nonce), steps).unwrap())
}

fn unsigned_body(body: &TransactionBody) -> Transaction {
    let witness = Witness { key: None, signature: Signature([0; 64]) };
    let witnesses = List::<Witness, 1, 16>::new(vec![witness]).unwrap();
    let bytes = [encode(body), encode(&witnesses)].concat();
    Transaction::from_bytes(&bytes).unwrap()
}

/// Returns a genesis state in which each of these accounts has a balance.
pub(crate) fn genesis(accounts: impl Iterator<Item = AccountId>) -> GenesisState {
    let mut entries = BTreeMap::new();
    for account in accounts {
        let entry = Account { balance: Amount(1_000_000), ..Account::default() };
        entries.insert(StateKey::Account(account), StateValue::Account(entry));
    }
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries)
}
