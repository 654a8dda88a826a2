//! Tests of finding a transaction by account and nonce.

use super::*;

/// Returns the height and block index of the transaction with which an account used a nonce.
fn place(reader: &Reader, account: AccountId, nonce: u64) -> Option<(u64, u32)> {
    let found = reader.sent(account, Nonce(nonce)).unwrap()?;
    assert_eq!((found.transaction.body().account, found.transaction.body().nonce), (account, Nonce(nonce)));
    Some((found.height.0, found.index))
}

#[test]
fn each_is_found_by_account_and_nonce() {
    let mut opened = memory(&MemDisk::new(60), &MemoryStore::default()).unwrap();
    for _ in 0..30 {
        commit_next(&mut opened.ledger).unwrap();
    }
    for (account, index) in [(1, 0), (2, 1), (3, 2)] {
        for nonce in 0..30 {
            assert_eq!(place(&opened.reader, id(account), nonce), Some((nonce + 1, index)));
        }
        assert_eq!(place(&opened.reader, id(account), 30), None, "not used yet");
    }
    assert_eq!(place(&opened.reader, id(101), 0), None, "it was only paid");
    assert_eq!(place(&opened.reader, id(99), 0), None, "it is not there");
}

#[test]
fn what_thousands_of_others_have_hidden_is_not_looked_for_for_ever() {
    let mut opened = memory(&MemDisk::new(61), &MemoryStore::default()).unwrap();
    commit_next(&mut opened.ledger).unwrap();
    assert_eq!(place(&opened.reader, id(2), 0), Some((1, 1)));
    let mut found = 0;
    for paid in 0..1_030u64 {
        let tip = opened.ledger.tip().clone();
        let mut next = block(tip.height.0 + 1, tip.block, &tip.result);
        let only = vec![transfer(u8::try_from(4 + paid % 30).unwrap(), paid / 30, 2)];
        (next.header.transaction_count, next.header.transactions_root) = (1, transactions_root(&only));
        next.transactions = List::new(only).unwrap();
        let result = opened.ledger.execute(&next).unwrap().result;
        opened.ledger.commit(next.hash(), List::default(), certify(&next, &result)).unwrap();
        found += u32::from(tip.height.0 > 1_020 && place(&opened.reader, id(2), 0).is_some());
    }
    assert_eq!(found, 4, "up to the block that is the 1,025th of others");
}
