use super::*;
use crate::idempotency::IdempotencyKey;
use crate::query_language::Filter;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{ESCROW, Log, TRANSFER_TOPIC, account_address, asset_address};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::{Address, Amount, AssetId, ChainId, Nonce, PublicKey, Signature, Step, Word};

const A: AccountId = AccountId([1; 32]);
const B: AccountId = AccountId([2; 32]);
const C: AccountId = AccountId([3; 32]);
const EURO: AssetId = AssetId([7; 32]);
const CONTRACT: Address = Address([9; 20]);

type Summary = (Option<AccountId>, Option<AccountId>, u128);

fn summary(movements: &[Movement]) -> Vec<Summary> {
    movements.iter().map(|one| (one.from, one.to, one.amount.0)).collect()
}

/// Returns the movements of a call that `A` sends.
fn call(asset: AssetId, net: &[Summary], transfers: &[(Address, Address, u128)]) -> Vec<Movement> {
    let change = |&(from, to, units): &Summary| Movement {
        from,
        to,
        asset,
        amount: Amount(units),
        contract: true,
        ..Movement::default()
    };
    let transfer = |&(from, to, units): &(Address, Address, u128)| CallTransfer {
        token: Action::token_of(asset),
        from: Some(from),
        to: Some(to),
        amount: Amount(units),
    };
    let transfers = Some(transfers.iter().map(transfer).collect());
    let step = StepEffects { event_index: 0, net_count: net.len() as u32, reference: None, transfers };
    Effects { net: net.iter().map(change).collect(), steps: vec![step] }.movements(A)
}

#[test]
fn a_relayed_payment_names_its_real_payer() {
    let [a, b, c] = [A, B, C].map(account_address);
    let mut movements = call(EURO, &[(Some(A), Some(C), 9)], &[(a, b, 9), (b, c, 9)]);
    assert_eq!(summary(&movements), [(Some(A), Some(b.account()), 9), (Some(b.account()), Some(C), 9)]);
    movements.iter_mut().for_each(|one| one.identify(&|address| (address == b).then_some(B.0)));
    assert_eq!(summary(&movements), [(Some(A), Some(B), 9), (Some(B), Some(C), 9)]);
}

#[test]
fn a_cycle_lacks_the_id_of_its_asset_until_it_is_identified() {
    let a = account_address(A);
    let mut movements = call(EURO, &[], &[(a, a, 9)]);
    assert_eq!(movements[0].unidentified().collect::<Vec<_>>(), [asset_address(EURO)]);
    movements[0].identify(&|_| Some(EURO.0));
    assert_eq!((movements.len(), movements[0].asset), (1, EURO));
}

#[test]
fn a_refunded_value_is_a_transfer_and_two_remainders() {
    let contract = Some(CONTRACT.account());
    let movements = call(AssetId::NATIVE, &[], &[(account_address(A), CONTRACT, 5)]);
    assert_eq!(summary(&movements), [(Some(A), contract, 5), (contract, None, 5), (None, Some(A), 5)]);
    assert_eq!(movements.iter().map(|one| one.remainder).collect::<Vec<_>>(), [false, true, true]);
}

#[test]
fn an_unrecorded_credit_precedes_the_hold_that_it_funds() {
    let contract = Some(CONTRACT.account());
    let escrow = Some(ESCROW.account());
    let movements = call(AssetId::NATIVE, &[(Some(B), escrow, 9)], &[(CONTRACT, ESCROW, 9)]);
    assert_eq!(summary(&movements), [(None, contract, 9), (contract, escrow, 9), (Some(B), None, 9)]);
}

/// Returns the reference of a step of `A` that `C` carries inside a guard of `guarded_by`.
fn reference(instruction: &Instruction, event: &Event, guarded_by: AccountId) -> Option<String> {
    let key: IdempotencyKey = "INV-7".parse().unwrap();
    let with_actor = |step: Step| step.instruction.by(step.actor.unwrap_or(guarded_by));
    let steps = key.guard(guarded_by, &[instruction.clone().by(A)]).into_iter().map(with_actor).collect();
    let body = TransactionBody::new(ChainId([2; 32]), C, Nonce(0), vec![instruction.clone()]).unwrap();
    let body = TransactionBody { instructions: List::new(steps).unwrap(), ..body };
    Movement::all_of(&body, std::slice::from_ref(event)).remove(0).reference
}

/// Returns a call that logs these transfers of `EURO`, and its event without the changes of balances.
fn token_call(transfers: &[(Address, Address)]) -> (Instruction, Event) {
    let token = asset_address(EURO);
    let log = |&(from, to): &(Address, Address)| Log {
        address: token,
        topics: List::new(vec![TRANSFER_TOPIC, from.into(), to.into()]).unwrap(),
        data: Bytes::new(Word::from(5_u128).0.to_vec()).unwrap(),
    };
    let logs = List::new(transfers.iter().map(log).collect()).unwrap();
    let ran = Event::ContractRan {
        gas_used: 1,
        created: None,
        contracts: List::default(),
        logs,
        balances: List::default(),
    };
    (Instruction::CallContract { address: token, value: Amount(0), gas: 1, input: Bytes::default() }, ran)
}

#[test]
fn a_query_finds_an_account_whose_balance_a_call_leaves_unchanged() {
    let [b, c] = [B, C].map(account_address);
    let (call, event) = token_call(&[(b, c), (c, b)]);
    let body = TransactionBody::new(ChainId([2; 32]), A, Nonce(0), vec![call]).unwrap();
    let transaction = Transaction::with_signatures(body, vec![(PublicKey(A.0), Signature([0; 64]))]).unwrap();
    let events = List::new(vec![event]).unwrap();
    let receipt = Receipt { transaction: transaction.id(), status: ReceiptStatus::Success, events };
    let matches = |query: String| query.parse::<Filter>().unwrap().matches(&transaction, &receipt);
    for condition in ["", &format!(" AND asset = {EURO}"), " AND type = transferred"] {
        assert!(matches(format!("account = {B}{condition}")), "{condition}");
        assert!(!matches(format!("account = {}{condition}", AccountId([4; 32]))), "{condition}");
    }
    assert!(!matches(format!("account = {B} AND type = minted")));
}

#[test]
fn a_reference_belongs_only_to_the_transfers_and_mints_of_its_owner() {
    let asset = EURO;
    let amount = Amount(5);
    let transfer = Instruction::Transfer { to: B, asset, amount, memo: Bytes::default() };
    for (instruction, event) in [
        token_call(&[(Address::default(), account_address(B))]),
        (transfer, Event::Transferred { from: A, to: B, asset, amount }),
        (Instruction::Mint { asset, to: B, amount }, Event::Minted { asset, to: B, amount }),
    ] {
        assert_eq!(reference(&instruction, &event, A).as_deref(), Some("INV-7"));
        assert_eq!(reference(&instruction, &event, C), None);
    }
}
