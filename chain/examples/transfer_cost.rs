//! Executes one block of 1,000 transfers between distinct accounts, so that Callgrind can count its instructions.
//!
//! ```sh
//! cargo build --release -p quorate-chain --example transfer_cost
//! valgrind --tool=callgrind --toggle-collect='*measured*' target/release/examples/transfer_cost VERSION [issued] [organisation]
//! ```
//!
//! `issued` moves an issued asset instead of the native one, and `organisation` puts the accounts into one. The chain is open,
//! and has `explicit_consent` in version 4.

#![allow(clippy::unwrap_used, reason = "a benchmark")]

use hashbrown::HashMap;
use quorate_chain::execute_block;
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::execution::Executed;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::*;
use quorate_types::*;

const TRANSFERS: u32 = 1_000;
const CHAIN: ChainId = ChainId([1; 32]);

#[derive(Default)]
struct Memory(HashMap<StateKey, StateValue>);

impl StateReader for Memory {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.get(key).cloned())
    }
}

impl Memory {
    fn add_holder(&mut self, number: u32, asset: AssetId, organisation: Option<OrganisationId>) -> SecretKey {
        let key = SecretKey::from_seed(blake3::hash(&number.to_le_bytes()).as_bytes());
        let id = key.public().into();
        let account =
            Account { nonce: Nonce(1), balance: Amount(9), ..Account::new(organisation, Roles::MEMBER) };
        self.0.insert(StateKey::Account(id), StateValue::Account(account));
        self.0.insert(
            StateKey::Balance(id, asset),
            StateValue::Balance(Holding { amount: Amount(9), frozen: false }),
        );
        key
    }

    fn add_registry(&mut self) {
        let registry: Address = "0x51756f7261746500000000000000000000000001".parse().unwrap();
        let mut name = Word::ZERO;
        name.0[..16].copy_from_slice(b"explicit_consent");
        self.0.insert(StateKey::Contract(registry), StateValue::Contract(Word::ZERO));
        self.0.insert(StateKey::Slot(registry, name), StateValue::Slot(1.into(), registry.account()));
    }
}

#[inline(never)]
fn measured(state: &Memory, block: &Block) -> Executed {
    execute_block(state, &Parameters::default(), block).unwrap()
}

fn main() {
    let version = std::env::args().nth(1).unwrap().parse().unwrap();
    let is_given = |word| std::env::args().any(|argument| argument == word);
    let asset = if is_given("issued") { AssetId([2; 32]) } else { AssetId::NATIVE };
    let organisation = is_given("organisation").then_some(OrganisationId([3; 32]));
    let mut state = Memory::default();
    if let Some(id) = organisation {
        let entry = Organisation::new(Text::new("bank").unwrap());
        state.0.insert(StateKey::Organisation(id), StateValue::Organisation(entry));
    }
    if version >= 4 {
        state.add_registry();
    }
    let transfer = |number| {
        let payer = state.add_holder(2 * number, asset, organisation);
        let to = state.add_holder(2 * number + 1, asset, organisation).public().into();
        let step = Instruction::Transfer { to, asset, amount: Amount(1), memo: Bytes::default() };
        let body = TransactionBody::new(CHAIN, payer.public().into(), Nonce(1), vec![step]).unwrap();
        Transaction::sign(body, CHAIN, &[&payer]).unwrap()
    };
    let transactions: Vec<_> = (0..TRANSFERS).map(transfer).collect();
    let header = Header {
        version,
        height: Height(1),
        epoch: Epoch(0),
        parent: CHAIN.genesis_block(),
        timestamp_ms: TimestampMs(1),
        transactions_root: block::transactions_root(&transactions),
        transaction_count: TRANSFERS,
        parent_result: ResultHash([0; 32]),
        proposer: ValidatorIndex(0),
    };
    let executed = measured(&state, &Block { header, transactions: List::new(transactions).unwrap() });
    assert!(executed.receipts.iter().all(|receipt| receipt.status == ReceiptStatus::Success));
}
