//! Tests of the results of verifying honest disclosure files, which prove chosen fields of private records.

use crate::disclosures::chain::{
    BUYER, Chain, GENESIS_MS, Record, SELLER, TIP, actor, descriptor, disclosure, invoices, members,
    organisation, quotes,
};
use quorate_rpc_types::fetched_response::to_saved;
use quorate_rpc_types::private::{
    COLLECTION_PAGE_MAX, ChosenFields, CollectionOf, CollectionRecord, CollectionRecords,
    DISCLOSURE_BYTES_MAX, OPEN_RECORDS_MAX, PrivateOpen, VaultsOf,
};
use quorate_rpc_types::state::QueryState;
use quorate_rpc_types::{SAVED_BYTES_MAX, SavedProof};
use quorate_types::proof::HexEncoded;
use quorate_types::state::StateKey;
use quorate_types::{CollectionId, Commitment};
use serde_json::{Value, json};

fn proven(chain: &Chain, file: &Value) -> Value {
    let mut response = chain.verify(file);
    assert_eq!(response["valid"], true, "{response}");
    response["value"].take()
}

fn column(records: &Value, pointer: &str) -> Value {
    records.as_array().unwrap().iter().map(|record| record.pointer(pointer).unwrap().clone()).collect()
}

#[test]
fn the_public_state_is_proven_and_so_is_its_absence() {
    let chain = Chain::new();
    let id = invoices().id();
    let commitment = |index: usize| chain.records[index].commitment;
    let files = [
        chain.file(VaultsOf::new(organisation(BUYER)), TIP, None),
        chain.file(CollectionOf::new(id), TIP, None),
        chain.file(CollectionRecord::new(id, commitment(0)), TIP, None),
        chain.file(CollectionRecords::new(id, Some(commitment(3)), Some(3)), TIP, None),
        chain.file(CollectionRecords::new(id, None, None), 1, None),
        chain.file(QueryState::new(HexEncoded(StateKey::CollectionHead(id))), TIP, None),
    ];
    let [vaults, collection, record, page, empty, head] = files.each_ref().map(|file| proven(&chain, file));
    assert_eq!(vaults["descriptor"], json!(descriptor(BUYER)));
    assert_eq!([&collection["terms"], &collection["count"]], [&json!(invoices()), &json!(5)]);
    assert_eq!([&record["replaced_by"], &record["current"]], [&json!(commitment(2)), &json!(false)]);
    assert_eq!(
        [&column(&page["records"], "/number"), &page["next"]],
        [&json!([4, 3, 2]), &json!(commitment(0))]
    );
    assert_eq!(empty, json!({ "collection": id, "count": 0, "records": [], "next": null }));
    assert_eq!(head["value"], format!("520500000000000000{}", commitment(4)));

    for file in &files {
        let mut derived = json!(to_saved(&file["result"]).unwrap());
        derived["light"] = file["light"].clone();
        assert_eq!(proven(&chain, &derived), proven(&chain, file), "a bare response of {}", file["method"]);
    }
    let unknown = CollectionId([9; 32]);
    for absent in [
        chain.file(VaultsOf::new(organisation(3)), TIP, None),
        chain.file(CollectionOf::new(unknown), TIP, None),
        chain.file(CollectionRecord::new(id, commitment(5)), TIP, None),
        chain.file(CollectionRecords::new(unknown, None, None), TIP, None),
        chain.file(CollectionRecords::new(id, Some(Commitment([9; 32])), None), TIP, None),
    ] {
        assert_eq!(proven(&chain, &absent), Value::Null);
    }
}

#[test]
fn a_disclosure_shows_the_chosen_fields_and_contains_nothing_of_the_others() {
    let chain = Chain::new();
    let file = chain.invoice_with_receipts();
    let value = proven(&chain, &file);
    let record = &value["disclosure"]["records"][0];
    let fields =
        json!([{ "name": "amount", "value": "1200.00" }, { "name": "scan", "value": { "base64": "AJ//" } }]);
    assert_eq!([&record["fields"], &record["hidden"]], [&fields, &json!(3)]);
    assert_eq!(record["entry"]["writer"], json!(organisation(SELLER)));
    assert_eq!([&record["entry"]["time_ms"], &record["height"]], [&json!(GENESIS_MS + 2), &json!(TIP)]);
    let signers: Vec<_> = members().into_iter().map(organisation).collect();
    let transaction = &record["transaction"];
    assert_eq!([&transaction["receipts"], &transaction["actor"]], [&json!(signers), &json!(actor())]);
    assert_eq!([&transaction["height"], &transaction["ended"]], [&json!(2), &json!(0)]);
    assert_eq!(value["disclosure"]["complete"], false);

    let text = file.to_string();
    let seed = "65".repeat(32);
    for secret in ["margin", "concealed", "Müller", &seed] {
        assert!(!text.contains(secret), "{secret}");
    }
    let printed = format!("{:?}", SavedProof::from_json(&text).unwrap());
    assert!(!printed.contains("1200.00") && !printed.contains("scan"));
}

#[test]
fn a_record_is_current_until_it_is_replaced_erased_or_expired() {
    let chain = Chain::new();
    for (index, name, last_current, flag) in
        [(0, "amount", 2, "replaced_by"), (1, "approved", 3, "erased"), (5, "amount", 3, "expired")]
    {
        for height in [last_current, last_current + 1] {
            let value = proven(&chain, &chain.of_record(index, height, chain.records[index].open(&[name])));
            let entry = &value["disclosure"]["records"][0]["entry"];
            assert_eq!(entry["current"], height == last_current, "{flag} at {height}");
            assert_eq!(entry[flag].is_null() || entry[flag] == false, height == last_current);
        }
    }
}

#[test]
fn a_collection_is_listed_completely_across_heights_and_epochs() {
    let chain = Chain::new();
    let value = proven(&chain, &chain.all_invoices());
    let records = &value["disclosure"]["records"];
    assert_eq!(value["disclosure"]["complete"], true);
    assert_eq!(column(records, "/entry/number"), json!([4, 3, 2, 1]));
    assert_eq!(column(records, "/height"), json!([4, 4, TIP, TIP]));
    assert_eq!(column(records, "/hidden"), json!([null, 3, null, 4]));
    assert_eq!(column(records, "/entry/current"), json!([true, true, false, false]));
    let empty = proven(&chain, &chain.of_invoices(1, Vec::new(), Vec::new()));
    assert_eq!(empty["disclosure"], json!({ "complete": true, "records": [] }));
}

#[test]
fn requests_beyond_their_limits_are_rejected_without_repeating_a_name() {
    let id = invoices().id();
    let page =
        |limit: u32| serde_json::from_value::<CollectionRecords>(json!({ "collection": id, "limit": limit }));
    assert_eq!(
        [0, 1, COLLECTION_PAGE_MAX, COLLECTION_PAGE_MAX + 1].map(|limit| page(limit).is_ok()),
        [false, true, true, false]
    );
    let open = |count| {
        let call =
            json!({ "collection": id, "commitments": vec![Commitment([1; 32]); count], "fields": "all" });
        serde_json::from_value::<PrivateOpen>(call).is_ok()
    };
    assert_eq!([0, OPEN_RECORDS_MAX, OPEN_RECORDS_MAX + 1].map(open), [false, true, false]);
    for fields in
        [json!("secret"), json!([]), json!([["secret"]]), json!({ "secret": 1 }), json!(vec!["secret"; 257])]
    {
        let error = serde_json::from_value::<ChosenFields>(fields).unwrap_err().to_string();
        assert!(error.contains("`fields` must be") && !error.contains("secret"), "{error}");
    }
}

#[test]
fn a_disclosure_may_be_larger_than_other_proofs_up_to_its_own_limit() {
    // An early syntax error shows that the size was accepted, and saves parsing the padding.
    let error = |start: &str, bytes: usize| {
        SavedProof::from_json(&(start.to_owned() + &" ".repeat(bytes - start.len()))).unwrap_err().to_string()
    };
    assert!(error("{\"disclosure\":]", DISCLOSURE_BYTES_MAX).contains("expected value"));
    assert!(error("{\"disclosure\":]", DISCLOSURE_BYTES_MAX + 1).contains(&DISCLOSURE_BYTES_MAX.to_string()));
    const { assert!(DISCLOSURE_BYTES_MAX > SAVED_BYTES_MAX) };
}

#[test]
#[ignore = "manual: commits 40,000 records, which takes minutes"]
fn a_collection_of_40_000_records_fits_into_one_file() {
    let mut chain = Chain::new();
    let id = quotes().id();
    let record = |number: u32| {
        let mut seed = [0; 32];
        seed[..4].copy_from_slice(&number.to_le_bytes());
        Record::new(id, SELLER, seed, &[("amount", b"1200.00"), ("buyer", b"Bank B"), ("margin", b"3")])
    };
    let records: Vec<_> = (0..40_000).map(record).collect();
    for block in records.chunks(1_000) {
        let steps =
            block.chunks(50).map(|steps| steps.iter().map(|record| chain.put(record, None)).collect());
        assert_eq!(chain.block_after(1_000, steps.collect()), 0);
    }
    let height = chain.reader.tip().height.0;
    let first = CollectionRecords::new(id, None, None);
    let mut next = chain.read(&first, height).0.unwrap().next;
    let mut pages = Vec::new();
    while next.is_some() {
        let (page, proof) = chain.read(&CollectionRecords::new(id, next, Some(COLLECTION_PAGE_MAX)), height);
        next = page.unwrap().next;
        pages.push(proof);
    }
    let opened = records.iter().rev().map(|record| record.open(&["amount"])).collect();
    let file = chain.file(first, height, Some(disclosure(pages, opened)));
    println!("the file has {} bytes", file.to_string().len());
    assert_eq!(proven(&chain, &file)["disclosure"]["records"].as_array().unwrap().len(), 40_001);
}
