//! Tests API tokens that are limited to some accounts or to an organisation.
//!
//! The first test takes its routes from the server's own tables. It fails for a new route until one of the lists named `CLASSES`
//! has it.

mod calls;
mod ethereum;
mod native;
mod pages;
mod probes;
mod secrets;
mod world;

use crate::program::{assert_says, text};
use crate::version4_shell::block_on;
use quorate_sdk::api::statement::StatementOf;
use quorate_sdk::{Client, SendOptions, signer_from_file, steps};
use quorate_types::Amount;
use world::World;

#[test]
fn no_route_shows_other_accounts_to_a_narrow_token() {
    let world = World::start();
    let rest_paths = native::try_calls(&world);
    native::try_streams(&world);
    native::try_indirect_questions(&world);
    pages::try_routes(&world, &rest_paths);
    ethereum::try_methods(&world);
    ethereum::try_a_payment_and_subscriptions(&world);
    world.secrets.assert_all_were_found();
}

#[test]
fn a_narrow_token_sees_exactly_its_part_of_contract_calls() {
    let world = World::start();
    calls::try_gas(&world);
    calls::try_a_shop(&world);
    calls::try_actions(&world);
}

#[test]
fn a_customer_uses_the_commands_and_the_sdk_with_a_narrow_token() {
    let world = World::start();
    let own = world.own.account;
    let other = world.other.account;
    let token = &world.narrow[0];
    let run = |line: &str| {
        let output = world.shell.run(&format!("{line} --token {token}"));
        world.secrets.assert_absent(line, text(&output).as_bytes());
        (output.status.success(), text(&output))
    };
    let pay = format!("tx transfer --to {} --amount 70EUR --idempotency-key rent", other.bech32m());
    for (line, words) in [
        (format!("query account {own}"), "5270 EUR"),
        (format!("statement {own} --asset EUR"), "+5000"),
        (format!("{pay} --key @customer"), "success"),
        (format!("{pay} --key @customer"), "was made before"),
        (format!("query account {own}"), "5200 EUR"),
        (format!("query tx {}", world.payroll_id()), "5000 EUR"),
        ("events follow type=transferred --since 0 --limit 1".to_owned(), "5000 EUR"),
    ] {
        let (is_success, said) = run(&line);
        assert!(is_success && said.contains(words) && !said.contains("is limited"), "{line}: {said}");
    }
    for (line, words) in [
        (format!("query account {other}"), "does not cover the account"),
        (format!("tx transfer --to {own} --amount 1 --key @root"), "does not cover the account"),
        (format!("query account {own} --genesis @genesis"), "cannot get a proof of the state"),
        ("query block".to_owned(), "reveals other accounts"),
    ] {
        let (is_success, said) = run(&line);
        assert!(!is_success, "{line}: {said}");
        assert_says(&said, &[words]);
    }

    let payments = world.shell.0.beside("payments.csv");
    std::fs::write(&payments, format!("to,amount,asset,reference\n{},1,EUR,first\n", other.bech32m()))
        .unwrap();
    let check = format!("pay {} --key @customer --check", payments.display());
    // This refusal repeats the file's address, which `run` would take for a leak.
    let refused = world.shell.run(&format!("{check} --token {token}"));
    assert!(!refused.status.success());
    assert_says(&text(&refused), &["pass --allow-new-accounts"]);
    let (is_success, said) = run(&format!("{check} --allow-new-accounts"));
    assert!(is_success && said.contains("cannot read 1 of the payees' accounts"), "{said}");

    let client = Client::builder([&world.url]).token(token).build().unwrap();
    let customer = client.account(signer_from_file(world.shell.0.beside("customer")).unwrap());
    let euro = block_on(client.asset("EUR", world.bank)).unwrap();
    let step =
        steps::transfer(client.payee(&world.bank.bech32m()).unwrap(), &euro.units(Amount(200)), "").unwrap();
    let pay =
        || block_on(customer.send(vec![step.clone()], SendOptions::idempotent("fee").unwrap())).unwrap();
    assert_eq!([pay().repeated, pay().repeated], [false, true]);
    assert_eq!(block_on(client.balance(own, &euro)).unwrap().units, Amount(5_000));
    assert_eq!(block_on(client.balance(other, &euro)).unwrap_err().reason(), Some("forbidden"));
    let mut call = StatementOf::default();
    (call.address, call.asset) = (own, Some(world.asset));
    assert_eq!(block_on(client.statement(call)).unwrap().statement.closing.balance, Amount(5_000));
}
