//! The explorer's contract pages, logs, token holders and internal calls, also with hostile contracts.

use crate::native_api_v3::chain::{CHAIN, Chain, call, id, key, wallet};
use crate::native_api_v3::explorer::assert_has;
use quorate_rpc_types::traces::{Frame, StepTrace, TraceView};
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{LinkKind, asset_address};
use quorate_types::state::{AccountStatus, AssetRules, asset_id};
use quorate_types::{Address, Amount, Digest, Instruction, Transaction, TransactionId, Word};
use serde_json::json;
use std::net::Ipv4Addr;

/// The code of a contract whose input is a count, three topics and data. It emits that many logs, and adds a different
/// number below the count to the last topic of each.
pub(crate) const EMITTER: &str = "366080900380\
    60805f375f355b80601257005b600190038060603501604035602035845fa3600c56";
const HOLDER: Address = Address([0x11; 20]);

/// Deploys a contract from the wallet, after running `setup`.
pub(crate) fn deploy(chain: &mut Chain, setup: &str, code: &[u8]) -> Address {
    let start = setup.len() / 2 + 10;
    let init = hex::decode(format!("{setup}61{:04x}8060{start:02x}5f395ff3", code.len())).unwrap();
    chain.commit(chain.ethereum(None, 0, &[&init, code].concat())).events[0].new_contracts()[0]
}

pub(crate) fn word(number: u128) -> [u8; 32] {
    Word::from(number).0
}

/// Returns the input with which [`EMITTER`] emits `count` logs of an event with two indexed addresses.
pub(crate) fn emit(count: u128, event: &str, parties: [Address; 2], data: &[u8]) -> Vec<u8> {
    let [from, to] = parties.map(|address| Word::from(address).0);
    [&word(count)[..], &Word::keccak(event.as_bytes()).0, &from, &to, data].concat()
}

/// Commits a call from the wallet, which may fail, and returns the transaction's page.
pub(crate) fn page_of_call(chain: &mut Chain, to: Address, input: &[u8]) -> String {
    let sent = chain.commit(chain.ethereum(Some(to), 0, input)).transaction;
    chain.page(&format!("/explorer/transactions/{sent}?calls=show"))
}

fn transfers(count: u128, from: Address, to: Address, amount: [u8; 32]) -> Vec<u8> {
    emit(count, "Transfer(address,address,uint256)", [from, to], &amount)
}

fn with_emitter() -> (Chain, Address) {
    let (mut chain, _) = Chain::with_payer();
    let token = deploy(&mut chain, "", &hex::decode(EMITTER).unwrap());
    (chain, token)
}

#[test]
fn a_contract_page_has_its_creator_code_assets_and_status() {
    let (mut chain, payer) = Chain::with_payer();
    let symbol = Text::new("EUR").unwrap();
    let asset = asset_id(id(0), &symbol);
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    chain.send(
        0,
        Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply: Amount(0) },
    );
    chain.send(0, Instruction::Mint { asset, to: payer.account(), amount: Amount(525) });
    assert_has(&chain.page(&format!("/explorer/assets/{asset}")), &["none until the issuer runs"]);
    chain.send(0, Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) });
    let called = chain.send(1, call(payer, 0, &[])).transaction;
    chain.send(0, Instruction::SetAccountStatus { account: payer.account(), status: AccountStatus::Frozen });

    let path = format!("/explorer/contracts/{}", payer.checksummed());
    let creator = wallet().address().checksummed();
    let parts = [
        &creator,
        "Code (52 bytes)",
        "5.25",
        "has frozen this contract",
        "Not published",
        &called.to_string(),
    ];
    assert_has(&chain.page(&path), &parts);
    let token = asset_address(asset).checksummed();
    assert_has(&chain.page(&format!("/explorer/assets/{asset}")), &[&token]);
    assert_has(&chain.page(&format!("/explorer/assets/{asset}/holders")), &[&format!("href=\"{path}\"")]);
    assert_has(&chain.page(&format!("/explorer/contracts/{token}")), &["<h1>Asset"]);
    let input = [&[0xa9, 0x05, 0x9c, 0xbb][..], &Word::from(HOLDER).0, &word(7)].concat();
    let page = page_of_call(&mut chain, asset_address(asset), &input);
    assert_has(&page, &["<strong>transfer</strong>", "<strong>ERC20InsufficientBalance</strong>"]);
}

#[test]
fn holders_follow_from_transfer_logs_with_all_256_bits() {
    let (mut chain, token) = with_emitter();
    let nobody = Address::default();
    let other = Address([0x22; 20]);
    let mut two_to_the_128 = [0; 32];
    two_to_the_128[15] = 1;
    page_of_call(&mut chain, token, &transfers(1, nobody, HOLDER, two_to_the_128));
    let page = page_of_call(&mut chain, token, &transfers(1, HOLDER, other, word(56)));
    assert_has(&page, &["Token transfers", "<strong>56</strong> base units", "standard signature"]);
    page_of_call(&mut chain, token, &transfers(1, other, nobody, word(6)));

    let holders = |chain: &Chain| {
        let page = chain.page(&format!("/explorer/contracts/{token}/holders"));
        page.replace("<span class=\"group\">", "").replace("</span>", "")
    };
    let page = holders(&chain);
    assert_has(
        &page,
        &["2 holders", ">340282366920938463463374607431768211400<", ">50<", "from 3 transfers"],
    );
    assert!(!page.contains("Unreliable") && !page.contains("Incomplete"));
    assert_has(&chain.page(&format!("/explorer/contracts/{token}/transfers")), &["Minted", "Burned", ">56<"]);
    page_of_call(&mut chain, token, &transfers(1, other, HOLDER, word(51)));
    assert_has(&holders(&chain), &["Unreliable"]);
}

#[test]
fn lists_of_logs_transfers_and_holders_are_bounded() {
    let (mut chain, token) = with_emitter();
    let page = page_of_call(&mut chain, token, &transfers(120, Address::default(), HOLDER, word(1)));
    assert_has(&page, &["70 more transfers", "70 more logs"]);
    let tab = |name: &str| chain.page(&format!("/explorer/contracts/{token}/{name}"));
    assert_has(&tab("logs"), &["110 more logs", "<strong>Transfer</strong>"]);
    assert_has(&tab("transfers"), &["110 more transfers"]);
    assert_has(&tab("holders"), &["120 holders", "Only the 100 largest"]);
    assert_eq!(tab("holders").matches("data-column=\"Holder\"").count(), 100);
}

#[test]
fn holders_of_a_long_history_are_marked_as_incomplete() {
    let (mut chain, token) = with_emitter();
    let input = Bytes::new(transfers(1, Address::default(), HOLDER, word(1))).unwrap();
    let mint = Instruction::CallContract { address: token, value: Amount(0), gas: 30_000, input };
    for _ in 0..5 {
        let sign = |number| {
            let mut body = chain.body(id(1), mint.clone());
            body.nonce.0 += number;
            Transaction::sign(body, CHAIN, &[&key(1)]).unwrap()
        };
        chain.commit_all((0..401).map(sign).collect());
    }
    let page = chain.page(&format!("/explorer/contracts/{token}/holders"));
    let read = page.split("its first ").nth(1).unwrap().split(' ').next().unwrap();
    // An overloaded machine can stop even earlier.
    assert!(page.contains("Incomplete") && read.parse::<u32>().unwrap() <= 2_000, "{page}");
    assert_has(
        &chain.page(&format!("/explorer/accounts/{HOLDER}/tokens")),
        &["only a part of the address's transfers"],
    );
}

#[test]
fn an_address_shows_twenty_tokens_and_marks_further_ones() {
    let (mut chain, _) = Chain::with_payer();
    let path = format!("/explorer/accounts/{HOLDER}/tokens");
    for count in 1..=21 {
        let token = deploy(&mut chain, "", &hex::decode(EMITTER).unwrap());
        chain.commit(chain.ethereum(Some(token), 0, &transfers(1, Address::default(), HOLDER, word(56))));
        if count >= 20 {
            let page = chain.page(&path);
            assert_has(&page, &[&token.checksummed(), "not reported", "<strong>56</strong> base units"]);
            assert_eq!(page.matches("data-column=\"Token\"").count(), 20);
            assert_eq!(page.contains("Incomplete"), count == 21);
        }
    }
}

#[test]
fn a_list_of_logs_stops_early_in_heavy_blocks_and_continues() {
    let (mut chain, token) = with_emitter();
    let input = emit(60, "Bulk()", [HOLDER; 2], &[0; 30_000]);
    let sent: Vec<_> =
        (0..21).map(|_| chain.commit(chain.ethereum(Some(token), 0, &input)).transaction).collect();
    let mut path = Some(format!("/explorer/contracts/{token}/logs"));
    let mut listed: Vec<&TransactionId> = Vec::new();
    while let Some(page) = path.map(|path| chain.page(&path)) {
        let here: Vec<_> = sent.iter().rev().filter(|id| page.contains(&id.to_string())).collect();
        assert!(
            here.len() < 21 && page.len() < 1 << 20,
            "{} transactions in {} bytes",
            here.len(),
            page.len()
        );
        listed.extend(here);
        path = page
            .split("rel=\"next\" href=\"")
            .nth(1)
            .map(|rest| rest.split('"').next().unwrap().replace("&amp;", "&"));
    }
    assert_eq!(listed, sent.iter().rev().collect::<Vec<_>>());
}

fn trace_of(id: TransactionId, depths: impl Iterator<Item = u32>) -> TraceView {
    let frame = |depth| {
        let mut frame = Frame::default();
        frame.depth = depth;
        frame.to = Some(HOLDER);
        frame.input = Bytes::new(vec![1; 5_000]).unwrap();
        frame
    };
    let mut step = StepTrace::default();
    step.frames = depths.map(frame).collect();
    let mut trace = TraceView::default();
    trace.id = id;
    trace.steps = vec![step];
    trace
}

#[test]
fn internal_calls_are_a_bounded_tree() {
    let (mut chain, token) = with_emitter();
    let cheap = chain.send(0, call(token, 0, &emit(0, "", [HOLDER; 2], &[]))).transaction;
    let costly = chain.send(0, call(token, 0, &emit(2_000, "", [HOLDER; 2], &[]))).transaction;
    let page = |id: TransactionId| chain.page(&format!("/explorer/transactions/{id}"));
    assert_has(&page(cheap), &["no longer has the state before this block"]);

    chain.scripted.0.set(trace_of(cheap, [0, 1, 2].into_iter().chain(1..=300))).unwrap();
    let tree = page(cheap);
    assert_has(&tree, &["first 200 of 303 calls", ", depth 9<", ", depth 197<", "4900 more bytes"]);
    assert_eq!(tree.matches("<ul class=\"calls\">").count(), 10);
    assert!(!tree.contains("depth 198") && tree.len() < 200_000, "{}", tree.len());
    assert_has(&page(costly), &["Show the internal calls"]);
    assert_has(
        &chain.page(&format!("/explorer/transactions/{costly}?calls=show")),
        &["first 200 of 303 calls"],
    );
}

#[test]
fn each_client_and_the_explorer_have_their_own_share_of_the_tracer() {
    let (mut chain, payer) = Chain::with_payer();
    let sent = chain.send(0, call(payer, 0, &[])).transaction;
    chain.scripted.0.set(trace_of(sent, 0..1)).unwrap();
    chain.page(&format!("/v1/transactions/{sent}/trace"));
    for (method, params) in
        [("trace_tx", json!([sent])), ("contract_read", json!({ "address": payer, "input": "" }))]
    {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        ureq::post(&chain.url).content_type("application/json").send(request.to_string()).unwrap();
    }
    chain.page(&format!("/explorer/transactions/{sent}"));
    let visitor = Ipv4Addr::LOCALHOST;
    assert_eq!(*chain.scripted.1.lock().unwrap(), [visitor, visitor, visitor, Ipv4Addr::UNSPECIFIED]);
}
