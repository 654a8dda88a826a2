//! The differences between protocol versions. Most tests run one scenario under both versions and compare the outcomes.

mod accounts;
mod assets_and_data;
mod lost_authority;
mod quotas;
mod upgrades;

use super::*;
use ExecutionError as E;
use quorate_types::codec::Text;
use quorate_types::decision::{Approval, GovernanceProposal, ProposalError};
use quorate_types::state::{ADMINS_MAX, Asset, DataEntry, Holding};
use quorate_types::validator::fixture::identity_key;

/// A test chain that starts with a given protocol version and executes one block at a time.
struct Chain {
    state: Memory,
    parameters: Parameters,
    time: u64,
}

impl Chain {
    fn new(version: u16) -> Self {
        Self {
            state: with_protocol_version(version, state()),
            parameters: Parameters::default(),
            time: 1_000,
        }
    }

    /// Switches a chain that started with protocol version 1 to version 2.
    fn upgrade(&mut self) {
        self.state = with_protocol_version(2, self.state.clone());
    }

    fn block(&mut self, transactions: Vec<Transaction>) -> Block {
        self.time += 1_000;
        versioned(&self.state, block_at(self.time, transactions))
    }

    fn commit(&mut self, transactions: Vec<Transaction>) -> Vec<Receipt> {
        let block = self.block(transactions);
        execute_with(&mut self.state, &self.parameters, &block)
    }

    fn refused(&mut self, transaction: Transaction) -> InvalidTransaction {
        let block = self.block(vec![transaction]);
        match validate_with(&self.state, &self.parameters, &block) {
            Err(BlockError::Transaction { error, .. }) => error,
            other => panic!("not refused for the transaction: {other:?}"),
        }
    }

    /// Creates a transaction from the account `from`, signed with the keys of `signers`.
    fn made(&self, from: u8, steps: Vec<Step>, signers: &[u8]) -> Transaction {
        let plain = vec![pay(1, 1)];
        let body = TransactionBody {
            instructions: List::new(steps).unwrap(),
            ..body(from, nonce(&self.state, from), plain)
        };
        sign(body, signers)
    }

    fn signed_by(&mut self, from: u8, step: Instruction, signers: &[u8]) -> Result<(), E> {
        let transaction = self.made(from, vec![step.into()], signers);
        outcome(&self.commit(vec![transaction])[0])
    }

    fn act(&mut self, from: u8, step: Instruction) -> Result<(), E> {
        self.signed_by(from, step, &[from])
    }

    fn bytes(&self, i: u8) -> u64 {
        account(&self.state, i).quota.state_bytes
    }
}

/// Runs a scenario on a version 1 chain and on a version 2 chain, and returns both outcomes.
fn both<T>(story: impl Fn(&mut Chain) -> T) -> [T; 2] {
    [1, 2].map(|version| story(&mut Chain::new(version)))
}

fn register(i: u8, of: Option<u8>, roles: Roles) -> Instruction {
    Instruction::RegisterAccount { account: id(i), organisation: of.map(organisation), roles }
}

fn member(i: u8) -> Instruction {
    register(i, Some(20), Roles::MEMBER)
}

/// Creates an instruction that lets the key of account `by` sign for account `i`.
fn take_over(i: u8, by: u8) -> Instruction {
    let keys = List::new(vec![AccountKey { key: key(by).public(), weight: 1 }]).unwrap();
    Instruction::SetAccountKeys { account: id(i), keys, threshold: 1 }
}

fn status(i: u8, status: AccountStatus) -> Instruction {
    Instruction::SetAccountStatus { account: id(i), status }
}

fn bank(status: AccountStatus) -> Instruction {
    Instruction::SetOrganisationStatus { organisation: organisation(20), status }
}

fn join(i: u8) -> Instruction {
    Instruction::SetAccountOrganisation { account: id(i), organisation: organisation(20) }
}

fn create(symbol: &str, supply: u128) -> Instruction {
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    let symbol = Text::new(symbol).unwrap();
    Instruction::CreateAsset { symbol, decimals: 0, rules, supply_max: None, supply: Amount(supply) }
}

fn coin() -> AssetId {
    asset_id(id(ISSUER), &Text::new("A").unwrap())
}

fn freeze(holder: u8, frozen: bool) -> Instruction {
    Instruction::FreezeHolder { asset: coin(), holder: id(holder), frozen }
}

fn name() -> Bytes<128> {
    Bytes::new(b"deed".to_vec()).unwrap()
}

fn put(namespace: u8, bytes: usize) -> Instruction {
    let value = Bytes::new(vec![7; bytes]).unwrap();
    Instruction::PutData { namespace: id(namespace), key: name(), value }
}

fn delete(namespace: u8) -> Instruction {
    Instruction::DeleteData { namespace: id(namespace), key: name() }
}

fn give(namespace: u8, to: u8) -> Instruction {
    Instruction::TransferData { namespace: id(namespace), key: name(), to: id(to) }
}

const BOB: u8 = 50;

fn approvals(
    decision: &GovernanceProposal<'_>,
    seats: std::ops::Range<u16>,
    at: u64,
) -> List<Approval, 1, 128> {
    let approve = |validator| {
        decision.approve(CHAIN, ValidatorIndex(validator), TimestampMs(at), &identity_key(validator))
    };
    List::new(seats.map(approve).collect()).unwrap()
}
