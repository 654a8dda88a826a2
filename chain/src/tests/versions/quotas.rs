//! Differences between protocol versions 1 and 2 in what transactions and stored entries cost against quotas.

use super::*;

#[test]
fn a_full_block_is_done_within_the_longest_time_out() {
    let of = |timeout_max_ms, block_work_max| {
        let timeout_base_ms = 50;
        Parameters { timeout_base_ms, timeout_max_ms, block_work_max, ..Parameters::default() }
    };
    assert_eq!(check_parameters(2, &of(2_000, 500_000)), Ok(()));
    assert_eq!(check_parameters(2, &of(50, 16_000)), Ok(()), "there is always room for any transaction");
    let refused = check_parameters(2, &of(2_000, 500_001)).map_err(|error| (error.name, error.value));
    assert_eq!(refused, Err(("block_work_max", 500_001)));
    assert_eq!(check_parameters(1, &of(2_000, 500_001)), Ok(()));
}

#[test]
fn state_is_charged_as_long_as_it_is_stored() {
    let charged = both(|chain| {
        chain.act(ISSUER, create("A", 9)).unwrap();
        let before = chain.bytes(ISSUER);
        let steps = vec![pay_in(coin(), ISSUER, 9).into(); 8];
        let to_itself = chain.made(ISSUER, steps, &[ISSUER]);
        assert_eq!(outcome(&chain.commit(vec![to_itself])[0]), Ok(()));
        let around = chain.bytes(ISSUER) - before;
        // The sender pays for a recipient's balance entry only while that entry exists.
        chain.act(ISSUER, pay_in(coin(), 2, 4)).unwrap();
        let given = chain.bytes(ISSUER) - before - around;
        chain.act(2, pay_in(coin(), ISSUER, 4)).unwrap();
        (around, given, chain.bytes(ISSUER) - before - around)
    });
    let balance = (65 + 18) as u64;
    let note = 65 + 34;
    assert_eq!(charged, [(8 * balance, balance, balance), (0, balance + note, 0)]);
    let keys = both(|chain| {
        let keys = (60..76).map(|i| AccountKey { key: key(i).public(), weight: 1 });
        let mut keys: Vec<_> = keys.collect();
        keys.sort_unstable_by_key(|key| key.key);
        let many = List::new(keys).unwrap();
        chain.act(1, Instruction::SetAccountKeys { account: id(1), keys: many, threshold: 1 }).unwrap();
        let with = chain.bytes(1);
        let one = Instruction::SetAccountKeys { account: id(1), keys: List::default(), threshold: 1 };
        chain.signed_by(1, one, &[60]).unwrap();
        (with, chain.bytes(1))
    });
    assert_eq!(keys, [(0, 0), (16 * 34, 0)]);
}

#[test]
fn a_new_account_brings_no_full_bucket() {
    let left = both(|chain| {
        chain.act(1, pay(BOB, 1)).unwrap();
        work_left(&chain.parameters, &account(&chain.state, BOB), None, TimestampMs(chain.time))
    });
    assert_eq!(left, [Parameters::default().account_work_max, 0]);
    // A new account's quota refills at the normal rate.
    let mut chain = Chain::new(2);
    chain.act(1, pay(BOB, 1)).unwrap();
    assert_eq!(chain.act(BOB, pay(1, 1)), Ok(()));
}

#[test]
fn what_a_transaction_costs_follows_from_what_it_makes_nodes_do() {
    let chain = Chain::new(2);
    let cost = |steps: Vec<Step>, signers: &[u8]| {
        let transaction = chain.made(1, steps, signers);
        ProtocolVersion::after(&chain.state).unwrap().work(&transaction)
    };
    let plain = cost(vec![pay(2, 1).into()], &[1]);
    assert_eq!(plain, 5 + 15 + 16);
    assert_eq!(cost(vec![pay(1, 1).by(id(2))], &[1, 2]), plain + 15 + 7, "another acts");
    let transaction = chain.made(1, vec![pay(2, 1).into()], &[1]);
    assert_eq!(ProtocolVersion::of(1).unwrap().work(&transaction), 5 + 15 + 5);
}
