//! Tests of the explorer's pages.

use crate::http::client::{Answer, get, result};
use crate::http::node::{
    CHAIN, LAST_OF_EPOCH, NAUGHTY, Node, alice, bob, body, key, payment, transfer, validators,
};
use quorate_rpc::PAGE_TIME_MAX;
use quorate_rpc_client::SavedProof;
use quorate_rpc_types::search::Cursor;
use quorate_types::codec::Bytes;
use quorate_types::instruction::Instruction;
use quorate_types::proof::LightClient;
use quorate_types::{Height, Nonce, Transaction, TransactionBody};
use serde_json::json;

pub(crate) fn page(node: &Node, path: &str, status: u16) -> String {
    let answer: Answer = get(node, path);
    assert_eq!(
        (answer.status, answer.header("content-type")),
        (status, "text/html; charset=utf-8"),
        "{path}"
    );
    assert!(answer.header("content-security-policy").starts_with("default-src 'none'"), "{path}");
    let foreign = answer.text.replace("<script src=\"/explorer/assets/", "");
    assert!(!foreign.contains("<script"), "{path} has an unescaped script");
    assert!(answer.text.starts_with("<!DOCTYPE html>"), "{path}");
    answer.text
}

fn commit(node: &Node, transaction: &Transaction) {
    result(node, "broadcast_tx_commit", &json!([hex::encode(transaction.bytes())]));
}

pub(crate) fn contains(html: &str, parts: &[&str]) {
    for part in parts {
        assert!(html.contains(part), "{part} is missing in {html}");
    }
}

#[test]
fn the_overview_shows_the_chain() {
    let node = Node::start();
    contains(&page(&node, "/explorer", 200), &["No block has been committed yet", "node &lt;b&gt;one"]);
    for nonce in 0..75 {
        commit(&node, &payment(nonce, 1));
    }
    let html = page(&node, "/explorer", 200);
    contains(&html, &["signed 50 of the last 50 blocks", "signed 0 of the last 50 blocks"]);
    let latest = html.split_once("Latest transactions").unwrap().1;
    assert_eq!(latest.matches("/explorer/transactions/").count(), 10);
    let chain = CHAIN.to_string();
    contains(&html, &[&chain, "&lt;script&gt;alert(1)&lt;/script&gt;", "validator-3", "/explorer/blocks/75"]);
    contains(&html, &["2025-06-01 12:01:15", "consensus is running with 4 of 4 validators"]);
    assert!(
        html.contains("/explorer/blocks/67\"") && !html.contains("/explorer/blocks/66\""),
        "the latest 10"
    );
    assert!(NAUGHTY.starts_with("<script"));
    let (_, style) = html.split_once("rel=\"stylesheet\" href=\"").unwrap();
    let style = get(&node, style.split_once('"').unwrap().0);
    assert_eq!((style.status, style.header("content-type")), (200, "text/css; charset=utf-8"));
    contains(&style.text, &["prefers-color-scheme: dark"]);
    assert!(!style.text.contains("http"), "no outside asset");
    assert_eq!(get(&node, "/").header("location"), "/explorer");
}

#[test]
fn a_block_shows_who_signed() {
    let node = Node::start();
    commit(&node, &payment(0, 5));
    commit(&node, &payment(1, 5000));
    let html = page(&node, "/explorer/blocks/2", 200);
    let block = result(&node, "block", &json!([2]));
    contains(&html, &[block["hash"].as_str().unwrap(), block["result"]["state_root"].as_str().unwrap()]);
    contains(&html, &["validator-1 signed", "validator-3 signed", "validator-2 is not among the signers"]);
    contains(&html, &["&lt;script&gt;alert(1)&lt;/script&gt; signed", "3 signatures", "/explorer/blocks/1"]);
    contains(&html, &["failed: the balance is insufficient", &payment(1, 5000).id().to_string()]);
    let main = |html: &str| html.split_once("<main").unwrap().1.to_owned();
    assert_eq!(main(&html), main(&page(&node, "/explorer/blocks/latest", 200)));
    contains(&page(&node, "/explorer/blocks/3", 404), &["block at height 3"]);
    page(&node, "/explorer/blocks/x%3Cscript%3E", 400);
}

#[test]
fn a_page_shows_so_many_transactions_and_says_where_the_others_are() {
    for (count, told) in [(500, false), (501, true)] {
        let node = Node::with_block(|_| {}, (0..count).map(|nonce| payment(nonce, 1)).collect());
        let html = page(&node, "/explorer/blocks/1", 200);
        assert_eq!(html.matches("/explorer/transactions/").count(), 500);
        contains(&html, &[&payment(499, 1).id().to_string(), &format!("{count} transactions")]);
        assert_eq!(html.contains("Only the first 500 transactions are shown"), told, "{count}");
        let block = result(&node, "block", &json!([1]));
        assert_eq!(block["transactions"].as_array().unwrap().len() as u64, count);
    }
}

#[test]
fn a_transaction_says_what_it_did() {
    let node = Node::start();
    let memo = transfer(bob(), 5, b"<script>alert('memo')</script>");
    let sign = |nonce, step| Transaction::sign(body(alice(), nonce, step), CHAIN, &[&key(1)]).unwrap();
    let paid = sign(0, memo);
    let put = sign(
        1,
        Instruction::PutData {
            namespace: alice(),
            key: Bytes::new(b"<script>".to_vec()).unwrap(),
            value: Bytes::new(vec![0, 1, 0xff]).unwrap(),
        },
    );
    for transaction in [&paid, &put, &payment(2, 5000)] {
        commit(&node, transaction);
    }
    let html = page(&node, &format!("/explorer/transactions/{}", paid.id()), 200);
    let names = [alice().to_string(), bob().to_string(), paid.id().to_string()];
    contains(&html, &[&names[0], &names[1], &names[2], "Transfer <strong>5</strong> UNIT", "Success"]);
    contains(&html, &["&lt;script&gt;alert('memo')&lt;/script&gt;", "/explorer/blocks/1"]);
    let html = page(&node, &format!("/explorer/transactions/{}", put.id()), 200);
    contains(&html, &["Write 3 bytes to", "&lt;script&gt;", "0x0001ff", "was written"]);
    let html = page(&node, &format!("/explorer/transactions/{}", payment(2, 5000).id()), 200);
    contains(&html, &["Failed at instruction 0", "the balance is insufficient", "emitted no events"]);
    page(&node, &format!("/explorer/transactions/{}", "ee".repeat(32)), 404);
}

#[test]
fn an_account_shows_what_it_holds() {
    let node = Node::start();
    contains(
        &page(&node, &format!("/explorer/accounts/{}", alice()), 200),
        &["1<span class=\"group\">000</span>", "native", "genesis"],
    );
    commit(&node, &payment(0, 5));
    contains(
        &page(&node, &format!("/explorer/accounts/{}", bob()), 200),
        &["5", "native", "/explorer/blocks/1"],
    );
    page(&node, &format!("/explorer/accounts/{}", "ee".repeat(32)), 404);
    page(&node, "/explorer/nothing", 404);
}

#[test]
fn a_list_shows_four_movements_of_a_transaction_and_links_to_the_rest() {
    let node = Node::start();
    for (nonce, count) in [(0, 4), (1, 5)] {
        let steps = (0..count).map(|_| transfer(bob(), 7, NAUGHTY.as_bytes())).collect();
        let body = TransactionBody::new(CHAIN, alice(), Nonce(nonce), steps).unwrap();
        let transaction = Transaction::sign(body, CHAIN, &[&key(1)]).unwrap();
        commit(&node, &transaction);
        let memos = |html: &str| html.matches("\"memo\">&lt;script&gt;alert(1)").count();
        let block = page(&node, "/explorer/blocks/latest", 200);
        assert_eq!((memos(&block), block.contains("1 more movement")), (4, count == 5));
        assert_eq!(memos(&page(&node, &format!("/explorer/transactions/{}", transaction.id()), 200)), count);
    }
    contains(&page(&node, &format!("/explorer/accounts/{}", alice()), 200), &[">Out<", "−7"]);
    contains(&page(&node, &format!("/explorer/accounts/{}", bob()), 200), &[">In<", "+7"]);
}

#[test]
fn a_server_without_an_index_says_what_it_cannot_show() {
    let node = Node::start();
    commit(&node, &payment(0, 5));
    let account = format!("/explorer/accounts/{}", bob());
    contains(&page(&node, &account, 200), &["Cannot draw the balance over time", "+5"]);
    contains(&page(&node, &format!("{account}/statement"), 501), &["history = true"]);
    contains(&page(&node, "/explorer/assets", 501), &["has no index"]);
    contains(&page(&node, "/explorer/search?q=EUR", 404), &["Cannot search all assets"]);
    contains(&page(&node, "/explorer/blocks?from=2025-06-01", 200), &["/explorer/blocks/1\""]);
}

#[test]
fn the_search_finds_heights_hashes_and_addresses() {
    let node = Node::start();
    commit(&node, &payment(0, 5));
    let hash = node.reader.tip().block.to_string();
    let id = payment(0, 5).id().to_string();
    let upper = hash.to_uppercase();
    let address = bob().to_string();
    for (text, place) in [
        ("1", "/explorer/blocks/1".to_owned()),
        ("+1%20", "/explorer/blocks/1".to_owned()),
        (&hash, "/explorer/blocks/1".to_owned()),
        (&upper, "/explorer/blocks/1".to_owned()),
        (&id, format!("/explorer/transactions/{id}")),
        (&address, format!("/explorer/accounts/{address}")),
    ] {
        let answer = get(&node, &format!("/explorer/search?q={text}"));
        assert_eq!((answer.status, answer.header("location")), (303, place.as_str()), "{text}");
    }
    let seat = get(&node, "/explorer/search?q=%3Cscript%3Ealert(1)%3C/script%3E");
    assert_eq!((seat.status, seat.header("location")), (303, "/explorer/validators"), "a validator's name");
    let nothing = page(&node, "/explorer/search?q=%3Cscript%3Ealert(2)%3C/script%3E", 404);
    contains(&nothing, &["&lt;script&gt;alert(2)"]);
    let long = page(&node, &format!("/explorer/search?q={}", "z".repeat(300)), 404);
    assert!(long.contains(&"z".repeat(128)) && !long.contains(&"z".repeat(129)), "the first 128");
    page(&node, "/explorer/search?q=2", 404);
    page(&node, &format!("/explorer/search?q={}", "ee".repeat(32)), 404);
    page(&node, "/explorer/search", 404);
}

#[test]
fn the_calls_can_be_looked_through() {
    let node = Node::start();
    let html = page(&node, "/explorer/api", 200);
    contains(
        &html,
        &["broadcast_tx_commit", "/v1/accounts/{address}", "the bech32m form", "AccountViewAnswer"],
    );
    assert!(!html.contains("http://") && !html.contains("https://json-schema"), "nothing from outside");
}

#[test]
fn every_page_says_what_there_is_and_what_there_is_not() {
    let node = Node::start();
    for path in ["transactions", "validators", "consensus", "mempool", "network", "parameters", "verify"] {
        page(&node, &format!("/explorer/{path}"), 200);
    }
    for nonce in 0..30 {
        commit(&node, &payment(nonce, 1));
    }
    let history = page(&node, &format!("/explorer/accounts/{}", alice()), 200);
    let (_, next) = history.split_once("rel=\"next\" href=\"").unwrap();
    let older = page(&node, &next.split_once('"').unwrap().0.replace("&amp;", "&"), 200);
    contains(&older, &[&format!("rel=\"prev\" href=\"/explorer/accounts/{}\"", alice()), "Page 2"]);
    assert!(
        older.contains("/explorer/blocks/5\"") && !older.contains("/explorer/blocks/6\""),
        "25 on a page"
    );
    contains(
        &page(&node, "/explorer/transactions?query=type%20%3D%20%27minted%27", 200),
        &["No transactions found."],
    );
    contains(
        &page(&node, "/explorer/transactions?query=colour%20%3D%20%27red%27", 400),
        &["unknown condition colour"],
    );
    contains(
        &page(&node, "/explorer/parameters", 200),
        &["block_bytes_max", "Maximum total size of a block"],
    );
    contains(&page(&node, "/explorer/send", 404), &["no demo accounts"]);
    for path in ["assets", "organisations"] {
        page(&node, &format!("/explorer/{path}/{}", "ee".repeat(32)), 404);
    }
    contains(
        &page(&node, &format!("/explorer/data/{}/ab", alice()), 200),
        &["This key currently has no value"],
    );
    page(&node, &format!("/explorer/data/{}/xy", alice()), 400);
}

#[test]
fn a_proof_can_be_kept() {
    let node = Node::start();
    for nonce in 0..LAST_OF_EPOCH + 1 {
        commit(&node, &payment(nonce, 1));
    }
    let trusted = LightClient::new(CHAIN, validators());
    let id = payment(LAST_OF_EPOCH, 1).id();
    let nobody = "ee".repeat(32);
    for question in
        [format!("tx?id={id}"), format!("account?address={}", alice()), format!("account?address={nobody}")]
    {
        let answer = get(&node, &format!("/explorer/proofs/{question}"));
        assert!(answer.header("content-disposition").starts_with("attachment"), "{question}");
        let verified = SavedProof::from_json(&answer.text).unwrap().verify(trusted.clone()).unwrap();
        assert_eq!(verified.height.0, LAST_OF_EPOCH + 2, "{question}");
        assert_eq!(verified.value.is_null(), question.ends_with(&nobody));
    }
    page(&node, "/explorer/proofs/status", 400);
    page(&node, "/explorer/proofs/nothing", 404);
    page(&node, &format!("/explorer/proofs/tx?id={nobody}"), 404);
}

#[test]
fn the_first_page_of_a_list_stops_searching_early_and_links_to_the_rest() {
    // Each transaction takes one millisecond, and the last tick only detects the deadline.
    let examined = u64::try_from(PAGE_TIME_MAX.as_millis()).unwrap() - 1;
    let node = Node::with_ticking_searches((0..examined + 100).map(|nonce| payment(nonce, 1)).collect());
    let path = "/explorer/transactions?query=status%3D%27failed%27";
    let stop = Cursor { height: Height(1), index: Some(100) };
    let before = serde_urlencoded::to_string([("before", stop.to_string())]).unwrap();

    let first = page(&node, path, 200);
    assert!(first.contains("in the blocks searched so far."), "{first}");
    assert!(
        first.contains(&format!("{before}&amp;page=2&amp;query=status%3D%27failed%27\">Search older blocks")),
        "{first}"
    );

    let second = page(&node, &format!("{path}&{before}"), 200);
    assert!(
        second.contains("<p>No transactions found.</p>"),
        "later pages get the full search time: {second}"
    );
}
