//! Tests the commands that list ledger entries, query earlier states and print account statements.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::evm::EthereumWallet;
use crate::program::{assert_says, fail, program, run, succeed, wait_until};
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_types::Height;
use quorate_types::crypto::SecretKey;
use serde_json::{Value, json};
use std::fs;
use std::time::Duration;

const GENESIS: &str = "--genesis @net/genesis.json";

/// A devnet with one validator, whose first demo account has paid the second one three times in EUR.
struct Books {
    devnet: Devnet,
    payer: String,
    payee: String,
}

impl Books {
    fn start() -> Self {
        let devnet = Devnet::start(1);
        let accounts = devnet.manifest().accounts;
        let books =
            Self { devnet, payer: accounts[0].address.bech32m(), payee: accounts[1].address.bech32m() };
        books.send(1, "create-asset --symbol EUR --decimals 2 --supply 1000.00");
        for (units, memo) in [(1250, "=1+1"), (5, "invoice-1042"), (10_000, "Zürich")] {
            let asset = books.json("query assets --symbol eur")["items"][0]["id"].take();
            let transfer = format!("transfer --to {} --amount {units}units --memo {memo}", books.payee);
            books.send(1, &format!("{transfer} --asset {}", asset.as_str().unwrap()));
        }
        books
    }

    fn online(&self, line: &str) -> Vec<String> {
        command_line(&self.devnet, &format!("{line} {}", rpc(&self.devnet, 0)))
    }

    fn run(&self, line: &str) -> String {
        succeed(&self.online(line))
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.run(&format!("{line} --json"))).unwrap()
    }

    fn send(&self, account: u8, line: &str) {
        self.run(&format!("tx {line} --key @net/accounts/demo-{account}.json --wait"));
    }

    fn verify(&self, file: &str, options: &str) -> Vec<String> {
        command_line(&self.devnet, &format!("proof verify @{file} {GENESIS} {options}"))
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.devnet.beside(file)).unwrap()
    }

    /// Returns the height and the time of each payment to the payee, oldest first.
    fn payments(&self) -> Vec<(u64, u64)> {
        let page = self.json(&format!("query transactions --receiver {} --order asc", self.payee));
        let position = |row: &Value| (row["height"].as_u64().unwrap(), row["timestamp_ms"].as_u64().unwrap());
        page["items"].as_array().unwrap().iter().map(position).collect()
    }
}

#[test]
fn lists_have_pages_and_filters_and_earlier_states_are_verified() {
    let books = Books::start();
    let Books { payer, payee, .. } = &books;
    for key in ["orders/1", "orders/2", "other"] {
        books.send(1, &format!("put --data-key {key} --value 1"));
    }
    assert_says(&books.run("query assets"), &["1000.00 EUR", payer, "the genesis document"]);
    assert_says(&books.run("query holders EUR"), &["887.45 EUR", "112.55 EUR", "no more results"]);
    assert_says(&books.run("query accounts"), &[payer, payee]);
    let organisation = SecretKey::from_seed(&[7; 32]).public().to_string();
    books.send(1, &format!("register-organisation --organisation {organisation} --name Nordhafen"));
    assert_says(&books.run("query organisations"), &[&organisation, "Nordhafen"]);
    assert_says(&books.run(&format!("query accounts --organisation {organisation}")), &["no results"]);
    let entries = books.run(&format!("query entries {payer} --prefix orders/"));
    assert!(entries.contains("orders/2") && !entries.contains("other"), "{entries}");
    let found = books.run("query transactions --memo INVOICE");
    assert!(found.contains("0.05 EUR") && !found.contains("Zürich"), "{found}");
    let id = books.json("query transactions --memo Zürich")["items"][0]["id"].take();
    let query = format!("query tx {}", id.as_str().unwrap());
    assert_says(&books.run(&query), &["Zürich"]);
    assert!(!books.json(&query).to_string().contains("Zürich"));

    let first = books.json("query blocks --order asc --limit 2");
    let second =
        books.json(&format!("query blocks --order asc --cursor {}", first["next"].as_str().unwrap()));
    assert_eq!((&first["items"][1]["height"], &second["items"][0]["height"]), (&json!(2), &json!(3)));
    let all = books.run("query transactions --asset EUR --limit 1 --all");
    assert_eq!(all.matches("memo ").count(), 3, "{all}");

    let (height, time) = books.payments()[1];
    for moment in [format!("--height {height}"), format!("--at {time}")] {
        assert_says(&books.run(&format!("query account {payee} {moment} {GENESIS}")), &["12.55 EUR"]);
    }
    let before = books.run(&format!("query account {payee} --at {} {GENESIS}", time - 1));
    assert_says(&before, &["12.50 EUR", "is proven to be the last one"]);
    assert_says(
        &fail(&books.online(&format!("query account {payee} --height 0 {GENESIS}"))),
        &["has no proof"],
    );
    assert_says(
        &books.run(&format!("query asset eur --at {time} {GENESIS}")),
        &["1000.00 EUR", payer, "proven"],
    );
    assert_says(&fail(&books.online("query asset USD")), &["no asset has the symbol"]);
    assert_says(&fail(&books.online("query holders USD")), &["no asset has the symbol"]);
    assert_says(&fail(&books.online("query blocks --cursor x")), &["cursor"]);
    assert_says(
        &fail(&books.online(&format!("query account {payee} --at 2001"))),
        &["before the chain began"],
    );
}

#[test]
fn an_issued_asset_with_the_native_symbol_is_marked() {
    let books = Books::start();
    books.send(1, "create-asset --symbol UNIT --decimals 2 --supply 1.00 --yes");
    let assets = books.json("query assets --symbol UNIT")["items"].take();
    assert_eq!(assets.as_array().unwrap().len(), 2);
    for asset in assets.as_array().unwrap() {
        let text = books.run(&format!("query asset {}", asset["id"].as_str().unwrap()));
        assert_eq!(text.contains("UNIT (not the native asset)"), !asset["issuer"].is_null(), "{text}");
    }
}

#[test]
fn a_statement_is_the_same_in_every_format_and_a_changed_proof_is_rejected() {
    let books = Books::start();
    let payments = books.payments();
    let period =
        format!("statement {} --asset EUR --from {} --to {}", books.payee, payments[1].1, payments[2].1);
    assert_says(&books.run(&period), &["12.50", "+0.05", "12.55", "invoice-1042", "Not verified"]);
    let part = books.json(&format!("{period} {GENESIS}"));
    assert_eq!((&part["verified"], &part["period_ended"]), (&json!(true), &json!(true)));
    assert_eq!(part["unproven"].as_array().map(Vec::len), Some(0));
    assert_eq!(part["movements"], books.json(&period)["movements"]);

    let whole = format!("statement {} --asset EUR", books.payee);
    let warns = |options: &str| {
        String::from_utf8_lossy(&run(&books.online(&format!("{whole} {options}"))).stderr)
            .contains("has not begun")
    };
    assert!(warns("--from 9000") && !warns("") && !warns(&format!("--from {}", payments[2].1)));
    books.run(&format!("{whole} --out @streamed.csv --decimal-comma"));
    assert_says(
        &books.read("streamed.csv"),
        &[r#";"'=1+1";"12,50";"12,50";"#, "closing balance (provisional)"],
    );
    assert_says(&fail(&books.online(&format!("{whole} --out @streamed.csv"))), &["exists"]);
    assert_says(&fail(&books.online(&format!("{whole} --out @all.xlsx"))), &["Use .csv"]);
    assert_says(&fail(&books.online(&format!("{whole} --out @all --proof @all"))), &["the same file"]);
    books.run(&format!("{whole} --out @all.json"));
    assert_says(&fail(&books.verify("all.json", "")), &["has no proofs"]);
    books.run(&format!("{whole} --proof @all.proof"));
    let report = succeed(&books.verify("all.proof", "--out @proven.csv --decimal-comma"));
    assert_says(&report, &["3 movements", "provisional"]);
    assert_eq!(books.read("proven.csv"), books.read("streamed.csv"));

    let saved: Value = serde_json::from_str(&books.read("all.proof")).unwrap();
    let rejection = |change: &dyn Fn(&mut Value)| {
        let mut changed = saved.clone();
        change(&mut changed["result"]);
        fs::write(books.devnet.beside("changed.proof"), changed.to_string()).unwrap();
        fail(&books.verify("changed.proof", ""))
    };
    let remove = |list: &mut Value| drop(list.as_array_mut().unwrap().remove(1));
    let repeat = |list: &mut Value| {
        let copy = list[1].clone();
        list.as_array_mut().unwrap().insert(1, copy);
    };
    let edited = rejection(&|result| result["movements"][0]["amount"] = json!("1251"));
    assert_says(&edited, &["changed.proof", "the statement differs from its proofs"]);
    rejection(&|result| remove(&mut result["movements"]));
    assert_says(&rejection(&|result| result["decimals"] = Value::Null), &["result.decimals at line 1"]);
    assert_says(&rejection(&|result| remove(&mut result["evidence"]["blocks"])), &["omitted"]);
    assert_says(&rejection(&|result| repeat(&mut result["evidence"]["blocks"])), &["repeated"]);
}

#[test]
fn a_statement_that_is_too_large_for_one_proof_is_proven_in_parts() {
    let devnet = Devnet::start_with(program(), 1, "--ethereum-port PORT");
    let chain = devnet.chain();
    let mut wallet = EthereumWallet::funded(&devnet, 0);
    let payer = devnet.manifest().accounts[0].address.bech32m();
    let books = Books { devnet, payer, payee: wallet.account().bech32m() };
    // PUSH3 1,200,000 PUSH0 LOG0. A proof holds the receipts of eight calls.
    let logger = wallet.deploy(&chain, "62124f805fa0");
    for call in 0..9 {
        if call % 3 == 0 {
            books.send(1, &format!("transfer --to {} --amount 1", books.payee));
        }
        chain.commit(0, &wallet.sign(Some(logger), 16_000_000, &[]));
    }

    let statement = format!("statement {}", books.payee);
    let proven = books.json(&format!("{statement} {GENESIS} --proof @all.proof"));
    assert_eq!(proven["verified"], true);
    let limits = &proven["unproven"];
    assert_eq!(limits.as_array().unwrap().len(), 2);
    assert_says(&limits.to_string(), &["provisional", "A contract call"]);
    // The closing block differs, because the chain keeps committing empty blocks.
    let content = |statement: &Value| {
        json!([
            statement["opening"],
            statement["movements"],
            statement["closing"]["balance"],
            statement["period_ended"]
        ])
    };
    assert_eq!(content(&proven), content(&books.json(&statement)));

    let first_part = succeed(&books.verify("all.proof.part1", ""));
    assert!(first_part.contains("Verified against") && !first_part.contains("provisional"), "{first_part}");
    let exists = |file| books.devnet.beside(file).exists();
    assert_eq!(["all.proof", "all.proof.part2", "all.proof.part3"].map(exists), [false, true, false]);
    fs::write(books.devnet.beside("stale.proof"), books.read("all.proof.part1")).unwrap();
    assert_says(&fail(&books.online(&format!("{statement} --proof @stale.proof"))), &["could be mistaken"]);

    let saved = books.json(&format!("proof save statement address={} --out @saved.proof", books.payee));
    assert_eq!(saved["files"].as_array().unwrap().len(), 2);
    assert_says(&succeed(&books.verify("saved.proof.part2", "")), &["Verified against the genesis document"]);

    let mut call = StatementOf::default();
    call.address = books.payee.parse().unwrap();
    let sdk = quorate_sdk::Client::builder([books.devnet.manifest().validators.remove(0).rpc]);
    let sdk = sdk
        .genesis_file(books.devnet.beside("net/genesis.json"))
        .request_timeout(Duration::from_secs(60))
        .build()
        .unwrap();
    let whole = tokio::runtime::Runtime::new().unwrap().block_on(sdk.statement(call)).unwrap();
    assert_eq!((whole.verified, &json!(whole.unproven)), (true, limits));
    assert_eq!(content(&json!(whole)), content(&proven));
}

#[test]
fn pruned_or_missing_history_is_reported_and_leaves_no_file() {
    let mut books = Books::start();
    let payee = books.payee.clone();
    let first_payment = books.payments()[0];
    let original = fs::read_to_string(books.devnet.home(0).join("config.toml")).unwrap();
    let restart_with = |books: &mut Books, settings: &str| {
        books.devnet.stop();
        let file = books.devnet.home(0).join("config.toml");
        fs::write(&file, original.replace("history = true", settings)).unwrap();
        books.devnet.start_again();
    };
    // Only an explicit setting deletes the history.
    restart_with(&mut books, "");
    wait_until("the history is served", || {
        run(&books.online(&format!("statement {payee}"))).status.success()
    });

    restart_with(&mut books, "history = false");
    // The ledger keeps the states of its 32 latest blocks.
    (0..40).for_each(|_| books.devnet.pay());
    let old_state = format!("query account {payee} --height {}", first_payment.0);
    assert_says(&fail(&books.online(&old_state)), &["does not index history", "history = true"]);
    assert_says(&fail(&books.online(&format!("{old_state} --json"))), &["pruned", "history = true"]);

    restart_with(&mut books, "history = true\nretain_blocks = 1\nbase_distance_bytes = 10000");
    (0..40).for_each(|_| books.devnet.pay());
    wait_until("blocks are pruned", || {
        books.devnet.node(0).ask(&SyncOf {}).unwrap().first_block > Height(10)
    });
    for line in [
        format!("statement {payee} --out @old.csv"),
        format!("statement {payee} --from {} --proof @old.proof", first_payment.1),
        old_state.clone(),
        format!("query transactions --to {}", first_payment.1),
    ] {
        assert_says(&fail(&books.online(&line)), &["only for heights", "archive node"]);
    }
    assert!(!books.devnet.beside("old.csv").exists() && !books.devnet.beside("old.proof").exists());
    wait_until("the suggested start of the period works", || {
        let error = fail(&books.online(&format!("statement {payee}")));
        let start = error.split_whitespace().find_map(|word| word.strip_suffix("Z.")).unwrap();
        run(&books.online(&format!("statement {payee} --from {start} {GENESIS}"))).status.success()
    });
    assert_says(&books.run("query transactions --all"), &["The list is incomplete"]);
    assert_says(&books.run("query holders EUR"), &["112.55 EUR"]);

    restart_with(&mut books, "history = false");
    assert_says(&fail(&books.online(&format!("statement {payee}"))), &["history = true"]);
    assert_says(&fail(&books.online(&old_state)), &["only for heights", "archive node"]);
    assert_says(&books.run("query holders EUR"), &["112.55 EUR"]);
}
