//! The reference chain of the state snapshot simulation, whose state grows and shrinks, and whose validators
//! change.

use crate::sim::Random;
use quorate_journal::MemDisk;
use quorate_ledger::fixture::{block_by, commit};
use quorate_ledger::{CommittedBlock, GenesisState, Ledger, LedgerOptions, MemoryStore, Reader};
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::state::{Account, Holding, StateKey, StateValue};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{AccountId, Amount, AssetId, ChainId, Height, Instruction, TimestampMs};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

const CHAIN: ChainId = ChainId([7; 32]);

/// The reference chain that every simulated machine must agree with.
#[derive(Debug)]
pub struct Chain {
    /// The genesis state, which does not depend on the seed.
    pub genesis: Arc<GenesisState>,
    /// Reads the reference ledger, which keeps every block and every past state.
    pub reader: Reader,
    blocks: Vec<Arc<CommittedBlock>>,
}

fn sender() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

fn genesis() -> GenesisState {
    let account = |balance| StateValue::Account(Account { balance: Amount(balance), ..Account::default() });
    let mut entries: BTreeMap<_, _> =
        (0..40).map(|id| (StateKey::Account(AccountId([id; 32])), account(5))).collect();
    entries.insert(StateKey::Account(sender().public().into()), account(1_000_000));
    let held = StateValue::Balance(Holding { amount: Amount(9), frozen: false });
    entries.insert(StateKey::Balance(AccountId([255; 32]), AssetId([3; 32])), held);
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries)
}

fn instruction(ledger: &Ledger, random: &mut Random, changes_seats: bool) -> Instruction {
    let tip = ledger.tip();
    let namespace = sender().public().into();
    let seats = tip.validators.quorum().n() as u16;
    let key = Bytes::new(vec![random.below(6) as u8]).unwrap();
    match random.below(30) {
        0 if changes_seats && seats < 8 => {
            change_seat(CHAIN, &tip.validators, None, Some((seats, seats)), tip.timestamp_ms)
        }
        0..10 => Instruction::PutData {
            namespace,
            key,
            value: Bytes::new(vec![7; random.below(900) as usize]).unwrap(),
        },
        10..15 => Instruction::DeleteData { namespace, key },
        _ => {
            let to = AccountId([random.below(120) as u8; 32]);
            Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() }
        }
    }
}

impl Chain {
    /// Number of blocks in the chain.
    pub const HEIGHT: u64 = 120;

    /// Builds the chain for a seed. If `changes_seats` is false, the validator set never changes, so the
    /// genesis keys alone can sign the whole chain.
    #[must_use]
    pub fn new(seed: u64, changes_seats: bool) -> Self {
        let genesis = Arc::new(genesis());
        let mut random = Random::new(seed);
        let options = LedgerOptions { background: false, retain_states: 1_000, ..LedgerOptions::default() };
        let opened = options.open_with(
            Arc::new(MemDisk::new(0)),
            Path::new("chain"),
            Box::new(MemoryStore::default()),
            &genesis,
        );
        let mut ledger = opened.unwrap().ledger;
        let blocks = (0..Self::HEIGHT).map(|_| {
            let block = block_by(&ledger, &sender(), instruction(&ledger, &mut random, changes_seats));
            let signers: Vec<_> = (0..ledger.tip().validators.quorum().q() as u16).collect();
            commit(&mut ledger, &block, &signers).unwrap()
        });
        Self { blocks: blocks.collect(), genesis, reader: ledger.reader() }
    }

    /// Returns the block at `height`, which must be at least 1.
    #[must_use]
    pub fn block(&self, height: u64) -> &Arc<CommittedBlock> {
        &self.blocks[height as usize - 1]
    }

    /// Returns the trusted checkpoint (epoch and validator set hash) that a validator's operator would
    /// publish for the epoch of the block at `height`.
    #[must_use]
    pub fn pin(&self, height: u64) -> TrustedCheckpoint {
        let (epoch, set) = self.reader.validators_at(Height(height)).unwrap().unwrap();
        TrustedCheckpoint { epoch, set: set.hash() }
    }
}
