//! Differences between protocol versions 1 and 2 for an account that acts in or pays for a transaction, and
//! loses its authority within a block.

use super::*;

#[test]
fn a_sponsor_frozen_in_the_block_pays_nothing() {
    let paid = both(|chain| {
        let freezes = chain.made(ADMIN, vec![status(2, AccountStatus::Frozen).into()], &[ADMIN]);
        let sponsored = TransactionBody { sponsor: Some(id(2)), ..body(1, 0, vec![pay(TELLER, 1)]) };
        let receipts = chain.commit(vec![freezes, sign(sponsored, &[1, 2])]);
        (
            outcome(&receipts[1]),
            account(&chain.state, 2).quota.spent > 0,
            account(&chain.state, 1).quota.spent > 0,
        )
    });
    assert_eq!(paid, [(Ok(()), true, false), (Err(E::Unauthorised), false, true)]);
}

#[test]
fn the_receipt_blames_the_step_whose_actor_was_frozen() {
    let blamed = both(|chain| {
        let freezes = chain.made(ADMIN, vec![status(2, AccountStatus::Frozen).into()], &[ADMIN]);
        let steps = vec![pay(TELLER, 1).into(), pay(TELLER, 1).into(), pay(TELLER, 1).by(id(2))];
        let parties = chain.made(1, steps, &[1, 2]);
        chain.commit(vec![freezes, parties])[1].status
    });
    let failed = |instruction| ReceiptStatus::Failed { instruction, error: E::Unauthorised };
    assert_eq!(blamed, [failed(0), failed(2)]);
}

#[test]
fn who_has_closed_itself_does_nothing_more() {
    let outcomes = both(|chain| {
        let steps = vec![status(TELLER, AccountStatus::Closed).into(), put(TELLER, 1).into()];
        let after_all = chain.made(TELLER, steps, &[TELLER]);
        chain.commit(vec![after_all])[0].status
    });
    let failed = ReceiptStatus::Failed { instruction: 1, error: E::Unauthorised };
    assert_eq!(outcomes, [ReceiptStatus::Success, failed]);
    // A change of keys does not fail the remaining steps of the transaction that made it.
    let mut chain = Chain::new(2);
    let rotated = chain.made(1, vec![take_over(1, 60).into(), pay(2, 1).into()], &[1]);
    assert_eq!(outcome(&chain.commit(vec![rotated])[0]), Ok(()));
}
