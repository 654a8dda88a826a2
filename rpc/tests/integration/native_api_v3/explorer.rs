//! The explorer shows contract calls, and finds Ethereum addresses and hashes.

use crate::native_api_v3::chain::{CHAIN, Chain, call, id, key, pay, payments};
use quorate_types::codec::{List, Text};
use quorate_types::contracts::account_address;
use quorate_types::state::{AssetRules, asset_id};
use quorate_types::{Address, Amount, Instruction, Transaction, Word};

#[track_caller]
pub(crate) fn assert_has(page: &str, parts: &[&str]) {
    for part in parts {
        assert!(page.contains(part), "{part} is missing from {page}");
    }
}

#[test]
fn the_search_finds_addresses_and_hashes() {
    let (mut chain, payer) = Chain::with_payer();
    let sent = chain.ethereum(Some(payer), 0, b"<b>");
    let hash = Word::keccak(sent.ethereum_raw().unwrap()).to_string();
    chain.commit(sent.clone());
    for path in [format!("search?q={hash}"), format!("transactions/{hash}"), format!("tx/{hash}")] {
        let parts = [
            &*sent.id().to_string(),
            &hash,
            "the contract reverted",
            "Revert data",
            "0x3c623e",
            "(Ethereum key)",
        ];
        assert_has(&chain.page(&format!("/explorer/{path}")), &parts);
    }
    assert_has(&chain.page(&format!("/explorer/search?q={}", payer.checksummed())), &["<h1>Contract</h1>"]);
    assert_has(
        &chain.page(&format!("/explorer/accounts/{payer}")),
        &["this is a contract", "/explorer/contracts/"],
    );
    assert_has(&chain.page(&format!("/explorer/accounts/{}", id(0))), &[">not linked<"]);
    chain.send(0, call(payer, 0, &[]));
    let page = chain.page(&format!("/explorer/search?q={}", account_address(id(0))));
    assert_has(&page, &[&id(0).bech32m(), ">linked<"]);
    assert_has(&chain.page("/explorer/parameters"), &["<strong>open</strong>", "<strong>1337</strong>"]);
}

#[test]
fn a_long_call_is_shown_in_part() {
    let (mut chain, payer) = Chain::with_payer();
    let payees: Vec<_> = (1..=53).map(|number| (Address([number; 20]), 1)).collect();
    let sent = chain.send(0, call(payer, 1, &payments(&payees))).transaction;
    let page = chain.page(&format!("/explorer/transactions/{sent}"));
    assert_has(
        &page,
        &["Amounts moved", ">Contract call<", "Log of", "and 2368 more bytes", "5 more balance changes"],
    );
    assert!(!page.contains("Minted") && !page.contains("Burned"));
}

#[test]
fn a_symbol_that_looks_like_another_of_its_issuer_is_marked() {
    let (mut chain, _) = Chain::with_payer();
    let mut create = |symbol: &str| {
        let symbol = Text::new(symbol).unwrap();
        let asset = asset_id(id(0), &symbol);
        chain.send(
            0,
            Instruction::CreateAsset {
                symbol,
                decimals: 2,
                rules: AssetRules::default(),
                supply_max: None,
                supply: Amount(5),
            },
        );
        chain.page(&format!("/explorer/assets/{asset}"))
    };
    assert!(!create("EURO").contains("look-alike"));
    assert_has(&create("EUR0"), &["EUR0 (not the look-alike EURO)"]);
    assert_has(&create("UNIT"), &["UNIT (not the native asset)"]);
    assert_has(&create("\u{415}URO"), &[r"(look-alike, spelt &quot;\u{415}URO&quot;)"]);
}

#[test]
fn a_list_is_sorted_by_balance_up_to_a_thousand_items() {
    let (mut chain, _) = Chain::with_payer();
    let account = |number: u128| Address::from_word(Word::from((1 << 64) + number)).account();
    let known = chain.page("/explorer/accounts").matches("data-column=\"Account\"").count() as u128;
    let numbers: Vec<_> = (known..1_000).collect();
    for part in numbers.chunks(50) {
        let mut body = chain.body(id(1), pay(id(0), 1));
        body.instructions =
            List::new(part.iter().map(|number| pay(account(*number), 1).into()).collect()).unwrap();
        chain.commit(Transaction::sign(body, CHAIN, &[&key(1)]).unwrap());
    }
    assert_has(&chain.page("/explorer/accounts"), &["At least 100 accounts"]);
    assert_has(&chain.page("/explorer/accounts?sort=balance"), &["Page 1 of 40", "1000 accounts in total"]);
    chain.send(0, pay(account(1_000), 1));
    assert_has(&chain.page("/explorer/accounts?sort=balance"), &["too long for that order"]);
}
