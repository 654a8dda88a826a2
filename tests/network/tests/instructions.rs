//! Tests assets, exchanges and multi-party signing through the command line, on a network of one validator.

use crate::command_checks::command_line;
use crate::program::{assert_says, succeed, text};
use crate::version4_shell::Shell;
use quorate_types::{AccountId, AssetId};
use serde_json::json;
use std::fs;

/// Returns the addresses of the first two demo accounts. The first one has the key `@root`.
fn accounts(shell: &Shell) -> [AccountId; 2] {
    [0, 1].map(|index| shell.0.manifest().accounts[index].address)
}

/// Returns an account's balances, starting with the native asset.
fn held(shell: &Shell, account: AccountId) -> Vec<String> {
    let account = shell.json(&format!("query account {account}"));
    let balances = account["balances"].as_array().unwrap();
    balances.iter().map(|balance| balance["amount"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn an_asset_is_exchanged_by_two_who_both_sign() {
    let shell = Shell::start("");
    let [first, second] = accounts(&shell);
    shell.tx("root", "create-asset --symbol EUR --decimals 2 --supply 1000units");
    let asset = shell.json("query asset EUR")["id"].take();
    let write_steps = |price: &str| {
        let steps = json!([
            { "type": "transfer", "to": second, "asset": asset, "amount": "400 units", "memo": "" },
            { "type": "transfer", "actor": second, "to": first, "asset": AssetId::NATIVE, "amount": price, "memo": "" },
        ]);
        fs::write(shell.0.beside("steps.json"), steps.to_string()).unwrap();
    };
    let balances = || [held(&shell, first), held(&shell, second)];
    write_steps("7");
    // An account that has not signed cannot be debited.
    shell.fails("root", "steps @steps.json", "unauthorised");
    shell.tx("root", &format!("steps @steps.json --account {first} --key @net/accounts/demo-2.json"));
    assert_eq!(balances(), [["1000007", "600"], ["999993", "400"]]);
    // If the second step fails, the first is undone too.
    write_steps("9999999");
    shell.fails("net/accounts/demo-2.json", "steps @steps.json --key @root", "insufficient_balance");
    assert_eq!(balances(), [["1000007", "600"], ["999993", "400"]]);
}

#[test]
fn two_of_three_keys_sign_one_after_the_other() {
    let shell = Shell::start("");
    let [first, second] = accounts(&shell);
    let [ann, ben, eve] = ["ann", "ben", "eve"].map(|name| {
        shell.json(&format!("keys account --out @{name}"))["address"].as_str().unwrap().to_owned()
    });
    shell.tx("root", &format!("set-keys --with {ann} --with {ben} --with {eve} --threshold 2"));
    let payment = format!("transfer --to {second} --amount 5");
    // The account's original key can no longer sign for it.
    shell.fails("root", &payment, "unauthorised");
    shell.succeed(&format!("tx {payment} --account {first} --key @ann --out @payment"));
    let too_few = shell.run("tx submit @payment --wait");
    assert!(!too_few.status.success());
    assert_says(&text(&too_few), &["unauthorised"]);
    let offline = |line| succeed(&command_line(&shell.0, line));
    let shown = offline("tx sign @payment");
    assert!(shown.contains(&ann) && !shown.contains(&ben) && shown.contains("pays 5 UNIT"), "{shown}");
    offline("tx sign @payment --key @eve");
    shell.succeed("tx submit @payment --wait");
    assert_eq!(held(&shell, second), ["1000005"]);
}
