use super::*;

fn by_address(accounts: Vec<Value>) -> Value {
    accounts.into_iter().map(|account| (account["address"].as_str().unwrap().to_owned(), account)).collect()
}

fn lines(accounts: &[Value]) -> String {
    accounts.iter().map(|account| format!("{account}\n")).collect()
}

#[test]
fn every_format_gives_the_state_root_of_geth() {
    let collected = json!({ "root": &ROOT[2..], "accounts": by_address(dumped()) });
    let response = json!({ "jsonrpc": "2.0", "id": 1, "result": collected });
    let utf16 = format!("\u{feff}{DUMP}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let goquorum = format!("false {collected:#}\n").into_bytes();
    let texts = [GENESIS, DUMP, &collected.to_string(), &response.to_string(), &format!("\u{feff}{DUMP}")]
        .map(Vec::from);
    for state in texts.into_iter().chain([utf16, goquorum]) {
        let snapshot = read(state, true).unwrap();
        assert_eq!((snapshot.state_root.to_string(), snapshot.block), (ROOT.to_owned(), 9));
    }
}

#[test]
fn only_a_genesis_file_needs_no_block() {
    let snapshot = read(GENESIS, false).unwrap();
    assert_eq!((snapshot.block, snapshot.block_hash, snapshot.evm_chain_id), (0, None, 4242));
    assert_eq!(snapshot.genesis_time().0, (0x58ee_40ba + 1) * 1_000);
    assert!(failure(read(DUMP, false)).contains("--header"));
}

#[test]
fn a_genesis_file_is_read_as_its_own_client_reads_it() {
    let root = |account: &str, config: &str| {
        let genesis =
            format!(r#"{{"alloc": {{"{BANK}": {account}}}, "config": {{"chainId": "7", {config}}}}}"#);
        read(genesis, false).unwrap().state_root
    };
    let geth = r#""clique": {"period": 5}"#;
    let [ten, sixteen] = [r#"{"nonce": "0xa"}"#, r#"{"nonce": "0x10"}"#].map(|account| root(account, geth));
    for account in [r#"{"nonce": "10"}"#, r#"{"nonce": 10}"#] {
        for besu in [r#""qbft": {}"#, r#""ibft2": {}"#, r#""clique": {"blockperiodseconds": 5}"#] {
            assert_eq!(root(account, besu), sixteen, "{besu}");
        }
        assert_eq!([geth, r#""qbft": {}, "isQuorum": true"#].map(|config| root(account, config)), [ten; 2]);
    }
    let loose = r#"{"nonce": "ff", "balance": 100000000000000000000, "code": "0x100", "storage": {"1": 10}}"#;
    let strict = r#"{"nonce": "0xff", "balance": "0x56bc75e2d63100000", "code": "0x0100", "storage": {"0x01": "0x10"}}"#;
    assert_eq!(root(loose, r#""qbft": {}"#), root(strict, geth));
}

#[test]
fn a_gas_limit_that_no_transaction_can_have_is_noticed() {
    let is_noticed = |limit: &str| {
        let snapshot = read(GENESIS.replace("0x1fffffffffffff", limit), false).unwrap();
        let survey = snapshot.survey(&mut crate::Choices::default()).unwrap();
        survey.notices.iter().any(|notice| notice.text.contains("estimate gas"))
    };
    assert_eq!(["0x1000000", "0x1ffffffffffffe"].map(is_noticed), [false, true]);
}

#[test]
fn a_line_without_an_address_is_the_account_of_address_0() {
    let zero = Address([0; 20]);
    let genesis = json!({ "config": { "chainId": 1 }, "alloc": { zero.to_string(): { "balance": "1" } } });
    let root = read(genesis.to_string(), false).unwrap().state_root;
    for line in
        [json!({ "balance": "1" }), json!({ "balance": "1", "key": quorate_types::Word::keccak(&zero.0) })]
    {
        let message = failure(read(line.to_string(), true));
        assert!(message.contains(&format!("was read has the state root {root}")), "{message}");
    }
}

#[test]
fn a_changed_missing_or_added_slot_is_found_in_its_contract() {
    let first = format!("{:#066x}", 0);
    let edits: [&dyn Fn(&mut Value); 3] = [
        &|storage| storage[&first] = json!("2b"),
        &|storage| drop(storage.as_object_mut().unwrap().remove(&first)),
        &|storage| storage["0x07"] = json!("01"),
    ];
    for edit in edits {
        let mut accounts = dumped();
        edit(&mut accounts[2]["storage"]);
        let message = failure(read(lines(&accounts), true));
        assert!(message.contains("state root") && message.contains(&CONTRACT.to_string()), "{message}");
    }
}

#[test]
fn any_other_difference_changes_the_state_root() {
    let edits: [fn(&mut Vec<Value>); 5] = [
        |accounts| accounts[0]["balance"] = json!("1"),
        |accounts| accounts[0]["nonce"] = json!(6),
        |accounts| accounts[2]["code"] = json!("0x00"),
        |accounts| drop(accounts.remove(1)),
        |accounts| accounts.push(json!({ "address": Address([1; 20]), "balance": "0" })),
    ];
    for edit in edits {
        let mut accounts = dumped();
        edit(&mut accounts);
        assert!(failure(read(lines(&accounts), true)).contains("but the source block has"));
    }
}

#[test]
fn a_wrong_file_gets_a_clear_error() {
    let account = |fields: Value| json!({ "alloc": { BANK.to_string(): fields } }).to_string();
    let cases = [
        (String::new(), "neither a genesis file"),
        (header(9).to_string(), "neither a genesis file"),
        (DUMP[..DUMP.len() - 9].to_owned(), "EOF"),
        (json!({ "accounts": {}, "next": ROOT }).to_string(), "only the first page"),
        (DUMP.repeat(2), "occurs twice"),
        (DUMP.replace("\"address\"", "\"other\""), "--cache.preimages"),
        (json!({ "error": { "message": "missing trie node" } }).to_string(), "missing trie node"),
        (account(json!({ "balance": 1e30 })), "a whole number"),
        (account(json!(false)), "expected an object"),
        (json!({ "config": "a".repeat(1024 * 1024) }).to_string(), "more than 1048576 bytes"),
        (account(json!({ "storage": { "0x1": "0x1", "0x01": "0x2" } })), "occurs twice"),
    ];
    for (state, expected) in cases {
        let message = failure(read(state, true));
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn a_damaged_dump_is_rejected_or_has_the_same_state() {
    let mut seed = 72_u64;
    let mut random = |below: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % below
    };
    let slots = |snapshot: &Snapshot| {
        let mut slots = Vec::new();
        let collect = |slot: crate::work::Slot| {
            slots.push((slot.address, slot.key, slot.value));
            Ok(())
        };
        snapshot.work.slots(collect).unwrap();
        slots
    };
    let expected = slots(&read(DUMP, true).unwrap());
    let mut rejected = 0;
    let runs = std::env::var("QUORATE_FUZZ_RUNS").map_or(300, |runs| runs.parse().unwrap());
    for _ in 0..runs {
        let mut dump = Vec::from(DUMP);
        let alphabet = b"{}[]\":,0123456789abcdefx \n\0\xff";
        dump[random(DUMP.len())] = alphabet[random(alphabet.len())];
        match read(dump, true) {
            Ok(snapshot) => assert_eq!(slots(&snapshot), expected),
            Err(_) => rejected += 1,
        }
    }
    assert!(rejected > runs / 3, "{rejected}");
}
