//! Differences between protocol versions 1 and 2 in frozen holders and data entries.

use super::*;

#[test]
fn what_a_closed_account_owned_can_be_removed_and_its_name_is_free_again() {
    let outcomes = both(|chain| {
        // The teller owns one entry in its own namespace, and one in that of account 1.
        chain.act(TELLER, put(TELLER, 9)).unwrap();
        chain.act(1, put(1, 9)).unwrap();
        chain.act(1, give(1, TELLER)).unwrap();
        chain.act(TELLER, status(TELLER, AccountStatus::Closed)).unwrap();
        let stranger = chain.act(2, delete(TELLER));
        (stranger, chain.act(BANK_ADMIN, delete(TELLER)), chain.act(1, put(1, 8)))
    });
    let not = Err(E::NotDataOwner);
    assert_eq!(outcomes, [(not, not, not), (not, Ok(()), Ok(()))]);
}

#[test]
fn who_holds_nothing_can_be_closed_though_an_issuer_has_frozen_it() {
    let story = |chain: &mut Chain| {
        chain.act(ISSUER, create("A", 9)).unwrap();
        chain.act(ISSUER, freeze(2, true)).unwrap();
        let received = chain.act(ISSUER, pay_in(coin(), 2, 1));
        chain.act(2, pay(1, 100)).unwrap();
        (received, chain.act(2, status(2, AccountStatus::Closed)))
    };
    let frozen = Err(E::HolderFrozen);
    assert_eq!(both(story), [(frozen, Err(E::HoldsAssets)), (frozen, Ok(()))]);
    // If version 1 left such a holding, the issuer or a chain admin can remove it by unfreezing it.
    let mut chain = Chain::new(1);
    assert_eq!(story(&mut chain).1, Err(E::HoldsAssets));
    chain.upgrade();
    assert_eq!(chain.act(2, status(2, AccountStatus::Closed)), Err(E::HoldsAssets));
    chain.act(ADMIN, freeze(2, false)).unwrap();
    assert_eq!(account(&chain.state, 2).holdings, 0);
    assert_eq!(chain.act(2, status(2, AccountStatus::Closed)), Ok(()));
}

#[test]
fn a_closed_issuer_s_frozen_holders_can_be_thawed() {
    let outcomes = both(|chain| {
        chain.act(ISSUER, create("A", 9)).unwrap();
        chain.act(ISSUER, pay_in(coin(), 2, 9)).unwrap();
        chain.act(ISSUER, freeze(2, true)).unwrap();
        chain.act(ISSUER, status(ISSUER, AccountStatus::Closed)).unwrap();
        assert_eq!(chain.act(ADMIN, freeze(2, true)), Err(E::NotPermitted), "nobody else freezes");
        let thawed = chain.act(ADMIN, freeze(2, false));
        (thawed, chain.act(2, pay_in(coin(), 1, 9)))
    });
    assert_eq!(outcomes, [(Err(E::NotPermitted), Err(E::HolderFrozen)), (Ok(()), Ok(()))]);
}

#[test]
fn long_values_are_given_away_without_being_written_again() {
    let written = both(|chain| {
        chain.act(1, put(1, 16_000)).unwrap();
        let given = chain.made(1, vec![give(1, 2).into()], &[1]);
        let block = chain.block(vec![given]);
        let executed = execute_block(&chain.state, &chain.parameters, &block).unwrap();
        let bytes = executed
            .changes
            .iter()
            .map(|entry| quorate_types::codec::encode(&entry.value).len())
            .sum::<usize>();
        chain.state.0.extend(executed.changes);
        let DataEntry { owner, value, .. } = chain.state.data_entry(id(1), &name()).unwrap().unwrap();
        assert_eq!((owner, value.len()), (id(2), 16_000));
        let digest = Some(Digest(*blake3::hash(&value).as_bytes()));
        let has = Instruction::RequireData { namespace: id(1), key: name(), digest };
        assert_eq!(chain.act(2, has), Ok(()));
        // When the new owner deletes the entry, the account that wrote it is refunded.
        let charged = chain.bytes(1);
        assert_eq!(chain.act(2, delete(1)), Ok(()));
        assert_eq!((charged > 16_000, chain.bytes(1)), (true, 0));
        bytes
    });
    assert!(written[0] > 16_000 && written[1] < 500, "{written:?}");
    // Transferring an entry that version 1 stored splits off its value, and reads still return it.
    let mut chain = Chain::new(1);
    chain.act(1, put(1, 16_000)).unwrap();
    chain.upgrade();
    chain.act(1, give(1, 2)).unwrap();
    assert_eq!(chain.state.data_entry(id(1), &name()).unwrap().map(|entry| entry.owner), Some(id(2)));
    assert!(matches!(chain.state.get(&StateKey::Data(id(1), name())), Ok(Some(StateValue::DataHead(_)))));
}

#[test]
fn an_asset_s_issuer_pays_for_freezing_whoever_holds_nothing() {
    let mut chain = Chain::new(2);
    chain.act(ISSUER, create("A", 9)).unwrap();
    let before = chain.bytes(ISSUER);
    chain.act(ISSUER, freeze(2, true)).unwrap();
    assert!(chain.bytes(ISSUER) > before);
    chain.act(ADMIN, freeze(2, false)).unwrap();
    assert_eq!(chain.bytes(ISSUER), before, "whoever thaws");
    let entry = chain.state.get(&StateKey::Balance(id(2), coin())).unwrap();
    assert_eq!(entry, None::<StateValue>);
    let asset = chain.state.get(&StateKey::Asset(coin())).unwrap();
    assert!(matches!(asset, Some(StateValue::Asset(Asset { supply: Amount(9), .. }))));
    assert_eq!(holding(&chain.state, ISSUER, coin()), Holding { amount: Amount(9), frozen: false }.amount.0);
}
