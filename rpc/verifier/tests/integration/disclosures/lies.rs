//! Tests with dishonest disclosures of private records. The files are either assembled from true parts or
//! changed in one place.

use crate::disclosures::chain::{Chain, TIP, disclosure, invoices, organisation};
use quorate_rpc_types::private::{CollectionOf, CollectionRecord, CollectionRecords, OpenedRecord};
use quorate_types::codec::List;
use quorate_types::proof::{Content, Proof};
use serde_json::{Value, json};

/// A dishonest file with its description, and a part of the reason for which it must be rejected.
pub(crate) type Lie = (&'static str, &'static str, Value);

const FIELDS: &str = "other fields than the file gives";
const TRANSACTION: &str = "did not commit the record";
const PAGE: &str = "does not continue the list";
const RECORDS: &str = "other records than the file discloses";

pub(crate) fn about_fields(chain: &Chain) -> Vec<Lie> {
    let open = |index: usize| json!(chain.records[index].open(&["amount", "buyer"]));
    let changed = |change: &dyn Fn(&mut Value)| {
        let mut opened = open(0);
        change(&mut opened);
        chain.of_record(0, 2, serde_json::from_value(opened).unwrap())
    };
    let relabelled = |opened: &mut Value| {
        *opened = open(2);
        opened["commitment"] = json!(chain.records[0].commitment);
    };
    vec![
        ("a changed field", FIELDS, changed(&|opened| opened["fields"][0]["value"] = json!("1.00"))),
        ("a renamed field", FIELDS, changed(&|opened| opened["fields"][0]["name"] = json!("advance"))),
        (
            "a field from another record",
            FIELDS,
            changed(&|opened| opened["fields"][0] = open(2)["fields"][0].take()),
        ),
        ("the opening of another record under this commitment", FIELDS, changed(&relabelled)),
        ("the opening of another record", RECORDS, changed(&|opened| *opened = open(2))),
        ("a repeated field", FIELDS, changed(&|opened| opened["fields"][1] = opened["fields"][0].clone())),
        (
            "fields out of order",
            FIELDS,
            changed(&|opened| opened["fields"].as_array_mut().unwrap().reverse()),
        ),
        // The paths of the first fields have the same shape in lists of five and six.
        ("a wrong number of fields", FIELDS, changed(&|opened| opened["count"] = json!(6))),
    ]
}

pub(crate) fn about_transactions(chain: &Chain) -> Vec<Lie> {
    let with = |proof: Box<Proof>| {
        let mut opened = chain.records[0].open(&["amount"]);
        opened.transaction = Some(proof);
        chain.of_record(0, 3, opened)
    };
    let header = Proof { content: Content::Header, ..*chain.transaction(2, 0) };
    vec![
        ("the transaction of another record", TRANSACTION, with(chain.transaction(2, 1))),
        ("a failed transaction for the same record", TRANSACTION, with(chain.transaction(2, 2))),
        (
            "the transaction of the same contents in another collection",
            TRANSACTION,
            with(chain.transaction(2, 3)),
        ),
        ("the transaction that replaced the record", TRANSACTION, with(chain.transaction(3, 0))),
        ("a header in place of the transaction", TRANSACTION, with(header.into())),
    ]
}

pub(crate) fn about_lists(chain: &Chain) -> Vec<Lie> {
    let list = |pages| chain.of_invoices(4, pages, Vec::new());
    let mut gap = chain.page(2, 3, 4);
    let Content::State(entries) = &gap.content else { panic!("a page proves state entries") };
    let omitted = chain.records[1].commitment.to_string();
    let kept = entries.iter().filter(|entry| !json!(entry.key).as_str().unwrap().ends_with(&omitted));
    gap.content = Content::State(List::new(kept.cloned().collect()).unwrap());
    let from_second = CollectionRecords::new(invoices().id(), Some(chain.records[2].commitment), None);
    vec![
        ("a list that omits a record", PAGE, list(vec![gap])),
        ("a list that omits a page", PAGE, list(vec![chain.page(1, 2, 4)])),
        (
            "a list that omits the oldest record",
            "lists 3 of the collection's 4",
            list(vec![chain.page(2, 2, 4)]),
        ),
        (
            "a list that omits the newest record",
            "lists 3 of the collection's 4",
            chain.file(from_second, 4, Some(disclosure(vec![], vec![]))),
        ),
        (
            "a page from before an erasure",
            "older than the collection's head",
            list(vec![chain.page(2, 3, 3)]),
        ),
    ]
}

fn about_structure(chain: &Chain) -> Vec<Lie> {
    let id = invoices().id();
    let first = chain.records[0].commitment;
    let open = |index: usize| chain.records[index].open(&["amount"]);
    let list = |records: Vec<OpenedRecord>| chain.of_invoices(4, vec![chain.page(2, 3, 4)], records);
    let single = |pages, records, height| {
        chain.file(CollectionRecord::new(id, first), height, Some(disclosure(pages, records)))
    };
    let pages = |pages| chain.of_invoices(4, pages, Vec::new());
    let mut without_light = chain.all_invoices();
    without_light["light"] = json!([]);
    let mut another_writer = chain.invoice_with_receipts();
    another_writer["result"]["writer"] = json!(organisation(3));
    let mut planted = chain.file(CollectionRecord::new(id, first), TIP, None);
    planted["result"]["disclosure"] =
        chain.verify(&chain.invoice_with_receipts())["value"]["disclosure"].take();
    let mut statement = chain.invoice_with_receipts();
    statement["method"] = json!("statement");
    vec![
        ("a record opened twice", RECORDS, list(vec![open(0), open(0)])),
        ("records out of order", RECORDS, list(vec![open(0), open(2)])),
        ("a record that is newer than the head", RECORDS, list(vec![open(4)])),
        ("a record of another collection", RECORDS, list(vec![open(5)])),
        ("a repeated page", PAGE, pages(vec![chain.page(2, 3, 4), chain.page(2, 3, 4)])),
        ("a page of another collection", PAGE, pages(vec![chain.page(5, 1, 4)])),
        ("a transaction in place of a page", PAGE, pages(vec![*chain.transaction(4, 0)])),
        ("a page of an unknown epoch", "epoch 1 is unknown", without_light),
        ("a record that is not committed yet", "does not exist", single(vec![], vec![open(0)], 1)),
        ("one record without fields", "one record", single(vec![], vec![], 4)),
        ("one record with a second one", "one record", single(vec![], vec![open(0), open(2)], 4)),
        ("one record with a page", "one record", single(vec![chain.page(2, 3, 4)], vec![open(0)], 4)),
        (
            "fields in another kind of proof",
            "only a proof of private records",
            chain.file(CollectionOf::new(id), 4, Some(disclosure(vec![], vec![open(0)]))),
        ),
        ("fields in a statement", "only a proof of private records", statement),
        ("another writer in the readable part", "different data", another_writer),
        ("a verified result in the readable part", "different data", planted),
    ]
}

#[test]
fn lies_made_of_true_parts_are_rejected_for_the_right_reason() {
    let chain = Chain::new();
    for (name, reason, file) in
        [about_fields, about_transactions, about_lists, about_structure].iter().flat_map(|lies| lies(&chain))
    {
        let response = chain.verify(&file);
        assert_eq!([&response["valid"], &response["value"]], [&json!(false), &Value::Null], "{name}");
        let found = response["reason"].as_str().unwrap();
        assert!(found.contains(reason), "{name}: {found}");
        assert!(!found.contains("amount") && !found.contains("1200"), "{name}: {found}");
    }
}

/// Collects the JSON pointers of a value and of all its parts.
fn pointers(value: &Value, path: String, found: &mut Vec<String>) {
    match value {
        Value::Object(members) => {
            members.iter().for_each(|(name, part)| pointers(part, format!("{path}/{name}"), found))
        }
        Value::Array(items) => {
            (0..).zip(items).for_each(|(index, part)| pointers(part, format!("{path}/{index}"), found))
        }
        _ => {}
    }
    found.push(path);
}

/// Returns small changes of a value that keep its type.
fn changes(value: &Value) -> Vec<Value> {
    match value {
        Value::Null => vec![json!(1), json!("11".repeat(32))],
        Value::Bool(flag) => vec![json!(!flag)],
        Value::Number(number) => vec![json!(number.as_u64().unwrap() + 1)],
        Value::String(text) => {
            let mut letters: Vec<char> = text.chars().collect();
            let middle = letters.len() / 2;
            letters[middle] = if letters[middle] == '0' { '1' } else { '0' };
            vec![json!(letters.into_iter().collect::<String>())]
        }
        Value::Array(items) if items.is_empty() => Vec::new(),
        Value::Array(items) => vec![json!(items[1..]), json!([&items[..], &items[..1]].concat())],
        Value::Object(members) => {
            let mut members = members.clone();
            members.insert("approved".to_owned(), json!(true));
            vec![Value::Object(members)]
        }
    }
}

#[test]
fn a_change_to_any_part_is_rejected_or_proves_nothing_new() {
    let chain = Chain::new();
    for file in [chain.invoice_with_receipts(), chain.all_invoices()] {
        let truth = chain.verify(&file);
        let mut places = Vec::new();
        let mut rejected = 0;
        assert_eq!(truth["valid"], true, "{truth}");
        pointers(&file, String::new(), &mut places);
        // The tests of other proofs cover the validator set changes.
        for place in places.iter().filter(|place| !place.starts_with("/light/")) {
            for change in changes(file.pointer(place).unwrap()) {
                let mut changed = file.clone();
                *changed.pointer_mut(place).unwrap() = change;
                let response = chain.verify(&changed);
                // The sender is free to disclose fewer fields or records.
                let withholds = place.starts_with("/disclosure/records")
                    && (place.ends_with("/fields") || place.ends_with("/records"))
                    && changed.to_string().len() < file.to_string().len();
                if response["valid"] == false {
                    rejected += 1;
                } else {
                    let is_same =
                        ["value", "height", "timestamp_ms"].iter().all(|name| response[name] == truth[name]);
                    assert!(withholds || is_same, "{place}");
                }
            }
        }
        assert!(rejected > 100, "{rejected}");
    }
}
