//! Tests that account statements add up, and that their verification detects altered, added and omitted
//! movements.

use crate::chain::{ACCOUNTS, Chain, euro, id, pay, trusted};
use crate::model::{request, time};
use quorate_history::{HistoryError, Query};
use quorate_rpc_types::SavedProof;
use quorate_rpc_types::statement::{Statement, StatementOf};
use quorate_types::{AssetId, Height};
use rand::RngExt;
use serde_json::{Value, json};

/// Reads all pages of a statement.
pub(crate) fn paged(query: &Query<'_>, parameters: &Value, limit: u32) -> Statement {
    let mut call: StatementOf = request(parameters.clone());
    call.limit = Some(limit);
    let mut answer = query.statement(&call).unwrap();
    let mut statement = answer.statement.clone();
    while answer.next.is_some() {
        call.cursor = answer.next;
        answer = query.statement(&call).unwrap();
        statement.movements.extend(answer.statement.movements.clone());
    }
    statement
}

/// Returns the parameters and the response of a request with a proof.
fn proven(query: &Query<'_>, mut parameters: Value) -> (Value, Value) {
    parameters["prove"] = json!(true);
    let answer = query.statement(&request(parameters.clone())).unwrap();
    (parameters, json!(answer))
}

fn verify(parameters: &Value, answer: &Value) -> Result<Value, String> {
    let saved = SavedProof::new("statement", parameters.clone(), Ok(answer.clone()));
    let saved = SavedProof::from_json(&serde_json::to_string(&saved).unwrap()).unwrap();
    saved.verify(trusted()).map(|proven| proven.value).map_err(|error| error.to_string())
}

/// Compares the statements of random periods that start at `first` or later with the model, and verifies them.
pub(crate) fn check_statements(chain: &mut Chain, first: u64) {
    for number in 0..12 {
        let account = id(number % ACCOUNTS);
        let asset = [AssetId::NATIVE, euro(0), euro(1)][number as usize % 3];
        let tip = chain.tip().0;
        let start = if number == 0 { first } else { chain.random.random_range(first..tip) };
        let end = chain.random.random_range(start + 1..tip + 4);
        let parameters =
            json!({ "address": account, "asset": asset, "from": time(start, 0), "to": time(end, 0) });
        let query = chain.query();
        let statement = paged(&query, &parameters, 2);
        let heights = (Height(start - 1), Height(tip.min(end - 1)));
        assert_eq!((statement.opening.height, statement.closing.height), heights);
        assert_eq!(statement.period_ended, end <= tip);
        assert_eq!(statement.opening.balance, chain.balance(heights.0, account, asset));
        assert_eq!(statement.closing.balance, chain.balance(heights.1, account, asset));
        let mut expected = Vec::new();
        for row in chain.rows.iter().filter(|row| (start..end).contains(&row.height.0)) {
            for one in row.movements.iter().filter(|one| one.asset == asset) {
                let sides =
                    [(false, one.from), (true, one.to)].into_iter().filter(|side| side.1 == Some(account));
                expected.extend(sides.map(|(credit, _)| (row.id, credit, one.amount, &one.memo)));
            }
        }
        let lines =
            statement.movements.iter().map(|line| (line.transaction, line.credit, line.amount, &line.memo));
        assert_eq!(lines.collect::<Vec<_>>(), expected);

        let (parameters, answer) = proven(&query, parameters);
        let mut verified = verify(&parameters, &answer).unwrap();
        assert_eq!(
            verified.as_object_mut().unwrap().remove("unproven").unwrap(),
            json!(statement.unproven())
        );
        assert_eq!(verified, json!(statement));
    }
}

#[test]
fn statements_of_random_periods_match_the_model_and_verify() {
    for seed in 0..2 {
        let mut chain = Chain::new(10 + seed);
        chain.start_index(true);
        chain.grow(50);
        check_statements(&mut chain, 1);
    }
}

/// Returns the request and the proven response of a statement in which account 0 receives 5, sends 5,
/// receives 7 and co-signs a debit of 7, in blocks 2 to 5 of 7.
fn four_movements() -> (Value, Value) {
    let mut chain = Chain::new(0);
    chain.start_index(true);
    let steps =
        [(1, 1, 0, 9), (1, 1, 0, 5), (0, 0, 2, 5), (1, 1, 0, 7), (3, 0, 3, 7), (1, 1, 0, 2), (1, 1, 2, 1)];
    for (sender, actor, to, amount) in steps {
        chain.send_for(sender, vec![(actor, pay(to, AssetId::NATIVE, amount, "Invoice 7"))]);
        chain.commit();
    }
    proven(&chain.query(), json!({ "address": id(0), "from": time(2, 0), "to": time(6, 0) }))
}

/// Removes debits or credits with their proofs from an account statement, and corrects the running balances
/// as a forger would.
fn omit(answer: &Value, positions: &[usize]) -> Value {
    let mut answer = answer.clone();
    for position in positions.iter().rev() {
        answer["movements"].as_array_mut().unwrap().remove(*position);
        answer["evidence"]["blocks"].as_array_mut().unwrap().remove(*position);
    }
    let number = |text: &Value| text.as_str().unwrap().parse::<i64>().unwrap();
    let mut balance = number(&answer["opening"]["balance"]);
    for line in answer["movements"].as_array_mut().unwrap() {
        balance += number(&line["amount"]) * if line["credit"] == true { 1 } else { -1 };
        line["balance"] = json!(balance.to_string());
    }
    answer
}

#[test]
fn omitted_movements_are_detected_except_in_the_case_that_is_reported_as_unproven() {
    let (parameters, answer) = four_movements();
    assert_eq!(verify(&parameters, &answer).unwrap()["movements"].as_array().unwrap().len(), 4);
    for subset in 1..16_usize {
        let positions: Vec<_> = (0..4).filter(|bit| subset >> bit & 1 == 1).collect();
        match verify(&parameters, &omit(&answer, &positions)) {
            Ok(verified) => {
                assert_eq!(positions, [2, 3]);
                assert!(verified["unproven"][0].as_str().unwrap().contains("co-signed"));
            }
            Err(error) => assert!(error.contains("omitted"), "{positions:?}: {error}"),
        }
    }
}

/// Returns the JSON pointer of every string, number and Boolean.
fn leaves(value: &Value, path: String) -> Vec<String> {
    match value {
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, one)| leaves(one, format!("{path}/{name}"))).collect()
        }
        Value::Array(items) => {
            items.iter().zip(0..).flat_map(|(one, at)| leaves(one, format!("{path}/{at}"))).collect()
        }
        Value::Null => Vec::new(),
        _ => vec![path],
    }
}

#[test]
fn every_altered_value_is_detected() {
    let (parameters, answer) = four_movements();
    let paths = leaves(&answer, String::new());
    assert!(paths.len() > 150);
    // Only verifiers of release 0.6.0 read this flag.
    for path in paths.into_iter().filter(|path| path != "/evidence/gross") {
        let mut altered = answer.clone();
        let value = altered.pointer_mut(&path).unwrap();
        *value = match &*value {
            Value::Bool(flag) => json!(!flag),
            Value::String(text) if text.ends_with('1') => json!(format!("{}0", &text[..text.len() - 1])),
            Value::String(text) => json!(format!("{}1", &text[..text.len().saturating_sub(1)])),
            number => json!(number.as_u64().unwrap() + 1),
        };
        assert!(verify(&parameters, &altered).is_err(), "{path}");
    }
}

#[test]
fn added_movements_and_other_periods_or_accounts_are_detected() {
    let (parameters, answer) = four_movements();
    let repeat = |answer: &mut Value, list: &str| {
        let items = answer.pointer_mut(list).unwrap().as_array_mut().unwrap();
        items.extend_from_within(2..);
    };
    let mut added = answer.clone();
    repeat(&mut added, "/movements");
    assert!(verify(&parameters, &added).is_err());
    repeat(&mut added, "/evidence/blocks");
    assert!(verify(&parameters, &added).unwrap_err().contains("repeated"));

    // The forger also changes the response's own description of the period.
    for (name, field, time) in
        [("from", "from_ms", time(1, 0)), ("from", "from_ms", time(2, 1)), ("to", "to_ms", time(5, 0))]
    {
        let mut parameters = parameters.clone();
        let mut answer = answer.clone();
        (parameters[name], answer[field]) = (json!(time), json!(time.start()));
        assert!(verify(&parameters, &answer).is_err(), "{name} {time}");
    }
    let mut longer = parameters.clone();
    let mut answer = answer;
    (longer["to"], answer["to_ms"]) = (json!(time(6, 1)), json!(time(6, 1).start()));
    assert!(verify(&longer, &answer).is_err());
    answer["period_ended"] = json!(false);
    assert!(verify(&longer, &answer).unwrap()["unproven"][1].as_str().unwrap().contains("provisional"));
    (longer["address"], answer["account"]) = (json!(id(1)), json!(id(1)));
    assert!(verify(&longer, &answer).is_err());
}

#[test]
fn the_pages_of_a_statement_end_at_the_same_block_while_the_chain_grows() {
    let mut chain = Chain::new(12);
    chain.start_index(true);
    chain.grow(30);
    let whole = paged(&chain.query(), &json!({ "address": id(0) }), 1_000);
    let mut call: StatementOf = request(json!({ "address": id(0), "limit": 1 }));
    let first = chain.query().statement(&call).unwrap();
    chain.grow(30);
    (call.cursor, call.limit) = (first.next, None);
    let rest = chain.query().statement(&call).unwrap().statement;
    assert_eq!([first.statement.movements, rest.movements].concat(), whole.movements);
    assert_eq!(rest.closing, whole.closing);
    call.address = id(1);
    assert!(matches!(chain.query().statement(&call), Err(HistoryError::Invalid(_))));
}

#[test]
fn an_old_balance_is_not_accepted_as_the_opening_balance_of_a_later_period() {
    let mut chain = Chain::new(13);
    chain.start_index(true);
    chain.grow(5);
    let query = chain.query();
    let mut parameters = json!({ "address": id(0), "from": time(2, 1), "to": time(2, 2) });
    let (_, mut answer) = proven(&query, parameters.clone());
    (parameters["from"], parameters["to"], parameters["prove"]) =
        (json!(time(5, 0)), json!(null), json!(true));
    (answer["from_ms"], answer["to_ms"]) = (json!(time(5, 0).start()), json!(null));
    answer["period_ended"] = json!(false);
    assert!(verify(&parameters, &answer).unwrap_err().contains("start of the period"));
    (answer["evidence"]["opening"]["next"], answer["evidence"]["closing"]["next"]) =
        (json!(null), json!(null));
    answer["proof"]["block"] = answer["evidence"]["closing"]["block"].clone();
    assert!(verify(&parameters, &answer).unwrap_err().contains("start of the period"));

    // An honest node cannot prove a period after its last block either.
    parameters["from"] = json!(time(5, 1));
    let refused = query.statement(&request(parameters)).unwrap_err();
    assert!(refused.to_string().contains("no block at or after the start"), "{refused}");
}

#[test]
fn a_period_before_genesis_is_reported_and_on_a_successor_chain_refused() {
    let mut chain = Chain::new(14);
    chain.start_index(true);
    chain.grow(5);
    let (parameters, answer) = proven(&chain.query(), json!({ "address": id(0), "from": "2025" }));
    assert!(verify(&parameters, &answer).unwrap()["unproven"].to_string().contains("disaster recovery"));
    let mut query = chain.query();
    query.has_predecessor = true;
    let refused = query.statement(&request(parameters)).unwrap_err();
    assert!(refused.to_string().contains("2026-01-01 00:00:00"), "{refused}");
    query.list_transactions(&request(json!({ "from": "2025" }))).unwrap_err();
    query.statement(&request(json!({ "address": id(0), "from": "2026" }))).unwrap();
}

#[test]
fn transactions_at_every_position_of_a_block_are_proven() {
    let mut chain = Chain::new(0);
    chain.start_index(true);
    for count in [1, 2, 3, 5, 8, 13] {
        (0..count).for_each(|_| chain.send(0, vec![pay(1, AssetId::NATIVE, 1, "")]));
        chain.commit();
    }
    let (parameters, answer) = proven(&chain.query(), json!({ "address": id(1) }));
    assert_eq!(verify(&parameters, &answer).unwrap()["movements"].as_array().unwrap().len(), 32);
}
