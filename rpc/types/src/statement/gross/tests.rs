use super::*;
use crate::idempotency::IdempotencyKey;
use crate::movements::Movement;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::ESCROW;
use quorate_types::receipt::Event;
use quorate_types::{ChainId, Instruction, Nonce, Step, TransactionBody};

const PAYER: AccountId = AccountId([1; 32]);
const PAYEE: AccountId = AccountId([2; 32]);
const CARRIER: AccountId = AccountId([3; 32]);

fn lines(account: AccountId, movements: &[Movement], steps: &[GrossStep], opening: u128) -> Vec<Line> {
    let row = TransactionRow { movements: movements.to_vec(), ..TransactionRow::default() };
    let mut statement = Statement { account, asset: AssetId::NATIVE, ..Statement::default() };
    statement.start_gross();
    statement.append_gross(&row, steps, Amount(opening), &mut |_| None).unwrap();
    statement.movements
}

fn call(from: Address, to: Address, amount: u128) -> [GrossStep; 1] {
    let transfer =
        CallTransfer { token: Address::default(), from: Some(from), to: Some(to), amount: Amount(amount) };
    [GrossStep { event_index: 0, net_movements: 0, reference: None, transfers: Some(vec![transfer]) }]
}

#[test]
fn remainders_keep_the_balance_within_its_range() {
    let own = account_address(PAYER);
    let summary = |steps: &[GrossStep], opening| -> Vec<_> {
        lines(PAYER, &[], steps, opening).iter().map(|line| (line.remainder, line.balance.0)).collect()
    };
    assert_eq!(summary(&call(own, ESCROW, 9), 2), [(true, 9), (false, 0), (true, 2)]);
    let top = u128::MAX;
    assert_eq!(summary(&call(ESCROW, own, 9), top), [(true, top - 9), (false, top)]);
}

#[test]
fn a_withheld_owner_leaves_only_the_ethereum_address() {
    let other = account_address(PAYER);
    let line = &lines(PAYEE, &[], &call(other, account_address(PAYEE), 9), 0)[0];
    assert_eq!((line.counterparty, &line.counterparty_address), (None, &Some(other.checksummed())));
}

#[test]
fn a_reference_belongs_only_to_the_amounts_of_its_payer() {
    let (asset, amount) = (AssetId::NATIVE, Amount(5));
    let transfer = Instruction::Transfer { to: PAYEE, asset, amount, memo: Bytes::default() };
    let own = [transfer.clone().by(PAYER)];
    let key: IdempotencyKey = "INV-7".parse().unwrap();
    for (guarded_by, expected) in [(PAYER, Some("INV-7")), (CARRIER, None)] {
        let with_actor = |step: Step| step.instruction.by(step.actor.unwrap_or(guarded_by));
        let steps = key.guard(guarded_by, &own).into_iter().map(with_actor).collect();
        let body = TransactionBody::new(ChainId([2; 32]), CARRIER, Nonce(0), vec![transfer.clone()]).unwrap();
        let body = TransactionBody { instructions: List::new(steps).unwrap(), ..body };
        let events = [Event::Transferred { from: PAYER, to: PAYEE, asset, amount }];
        let (net, gross) = (Movement::all_of(&body.instructions, &events), GrossStep::all_of(&body, &events));
        assert_eq!(gross[0].reference, Some((guarded_by, "INV-7".to_owned())));
        for (account, counterparty) in [(PAYER, PAYEE), (PAYEE, PAYER)] {
            let line = &lines(account, &net, &gross, 5)[0];
            assert_eq!((line.counterparty, line.reference.as_deref()), (Some(counterparty), expected));
        }
    }
}
