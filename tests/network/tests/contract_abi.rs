//! Tests `quorate contract` and the Rust SDK with a contract that solc has compiled, including the Merkle
//! proofs that they verify for it (C38).

use crate::devnet::Devnet;
use crate::program::{assert_says, fail, in_repository, program, run, succeed, text, wait_for};
use crate::seats::path;
use quorate_abi::Artifact;
use quorate_abi::storage::Layout;
use quorate_sdk::api::At;
use quorate_sdk::{Client, ErrorKind, ReadContractOptions, SendOptions, signer_from_file};
use quorate_types::contracts::{ASSET_CODE, account_address, asset_address};
use quorate_types::{AccountId, Address, Word};
use serde_json::{Value, json};
use std::fs;

const REGISTRY: &str = "rpc/abi/tests/fixtures/Registry.json";

struct Session {
    devnet: Devnet,
    url: String,
    key: String,
    genesis: String,
    account: AccountId,
    contract: String,
}

impl Session {
    fn start() -> Self {
        let devnet = Devnet::start_with(program(), 1, "");
        let url = devnet.manifest().validators[0].rpc.clone();
        let [key, genesis] =
            ["accounts/demo-1.json", "genesis.json"].map(|name| path(devnet.dir().join(name)));
        let account = signer_from_file(&key).unwrap().public_key().into();
        let mut session = Self { devnet, url, key, genesis, account, contract: String::new() };
        let deployed = session.json(&format!("contract deploy REGISTRY {account} 500 SIGNED"));
        deployed["contracts"][0].as_str().unwrap().clone_into(&mut session.contract);
        session
    }

    /// Splits a command at spaces, and expands its placeholders. `@name` is a file beside the devnet.
    fn arguments(&self, line: &str) -> Vec<String> {
        let expand = |word: &str| match word {
            "REGISTRY" => vec![in_repository(REGISTRY)],
            "CONTRACT" => vec![self.contract.clone()],
            "GENESIS" => vec!["--genesis".to_owned(), self.genesis.clone()],
            "SIGNED" => vec!["--key".to_owned(), self.key.clone(), "--wait".to_owned()],
            _ => vec![
                word.strip_prefix('@').map_or_else(|| word.to_owned(), |name| path(self.devnet.beside(name))),
            ],
        };
        let is_offline = ["proof verify", "keys", "tx sign"].iter().any(|start| line.starts_with(start));
        let node = ["--rpc".to_owned(), self.url.clone()].into_iter().filter(|_| !is_offline);
        line.split(' ').flat_map(expand).chain(node).collect()
    }

    /// Runs a command, and repeats it while the account's quota or the node's queue is full.
    fn text(&self, line: &str) -> String {
        wait_for("the node accepts the command", || {
            let output = run(&self.arguments(line));
            let is_early = ["quota_spent", "busy"].iter().any(|reason| text(&output).contains(reason));
            assert!(output.status.success() || is_early, "{line}: {}", text(&output));
            output.status.success().then(|| String::from_utf8(output.stdout).unwrap())
        })
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.text(&format!("{line} --json"))).unwrap()
    }

    fn fails(&self, line: &str, words: &[&str]) {
        assert_says(&fail(&self.arguments(line)), words);
    }

    fn edit(&self, name: &str, change: impl FnOnce(&mut Value)) {
        let mut proof = serde_json::from_str(&fs::read_to_string(self.devnet.beside(name)).unwrap()).unwrap();
        change(&mut proof);
        fs::write(self.devnet.beside("edited"), proof.to_string()).unwrap();
    }
}

/// Runs all checks of contract calls and proofs on one devnet, because starting it takes longer than they do.
#[test]
fn contracts_are_called_and_proven_with_an_abi_and_a_layout() {
    let session = Session::start();
    let transaction = calls_are_decoded(&session);
    every_kind_of_variable_has_the_value_that_solidity_stored(&session);
    edited_proofs_are_rejected(&session);
    logs_and_code_are_proven(&session, &transaction);
    a_linked_asset_needs_no_abi_or_layout(&session);
    a_multisig_account_calls_through_a_file(&session);
    a_signer_sees_what_is_deployed(&session);
    tokio::runtime::Runtime::new().unwrap().block_on(Box::pin(the_sdk_does_the_same(&session)));
}

fn calls_are_decoded(session: &Session) -> String {
    let deal = |amount: u32| {
        format!("({},{amount},1,-3,{},[5,6,7,8,9,10,11,12,13])", session.account, "m".repeat(40))
    };
    let added = session.json(&format!("contract call CONTRACT add {} tag --abi REGISTRY SIGNED", deal(70)));
    assert_eq!(added["result"]["arguments"][0], json!({ "name": "id", "type": "uint256", "value": "0" }));
    assert_eq!(added["logs"][0]["event"]["arguments"][2]["value"]["margin"], "-3");
    let id = added["id"].as_str().unwrap();
    let trace = session.text(&format!("contract trace {id} --abi REGISTRY"));
    assert_says(
        &trace,
        &[
            "step 1, from ",
            "\n  CALL ",
            "\n    STATICCALL ",
            " count() ",
            "\n      returned 1\n    emit Added(id: 0",
            "succeeded",
        ],
    );
    let too_much = format!("contract call CONTRACT add {} tag --abi REGISTRY SIGNED", deal(501));
    session.fails(&too_much, &["was not sent", "TooMuch(amount: 501, limit: 500)"]);
    session.fails(&format!("{too_much} --gas 200000"), &["TooMuch(amount: 501, limit: 500)"]);
    session.fails(
        &format!("contract deploy REGISTRY {} 0 SIGNED", session.account),
        &["TooMuch(amount: 1, limit: 0)"],
    );
    session.fails("contract call CONTRACT count --abi REGISTRY SIGNED", &["quorate contract read"]);
    session.fails(
        "contract call CONTRACT set 1 --value 1 --abi REGISTRY SIGNED",
        &["set(uint256) is not payable"],
    );
    session.fails("contract read CONTRACT count", &["--abi"]);
    session.fails("contract read CONTRACT set 1 --abi REGISTRY", &["not the owner"]);
    session.fails("contract read CONTRACT dealAt 1 --abi REGISTRY", &["out of bounds"]);
    session.fails(&format!("contract read {} count --abi REGISTRY", Address([7; 20])), &["no contract"]);
    assert_eq!(session.text("contract read CONTRACT bySigned(int32)(uint256) -5"), "7\n");
    let caller =
        session.json(&format!("contract read CONTRACT caller --abi REGISTRY --from {}", session.account));
    assert_eq!(caller["value"], account_address(session.account).checksummed());
    let before = added["height"].as_u64().unwrap() - 1;
    assert_eq!(
        session.text(&format!("contract read CONTRACT count --abi REGISTRY --height {before}")),
        "0\n"
    );
    session.fails(
        &format!("contract prove CONTRACT deals[0] --layout REGISTRY --height {before}"),
        &["length is 0"],
    );
    id.to_owned()
}

fn every_kind_of_variable_has_the_value_that_solidity_stored(session: &Session) {
    let me = session.account;
    let [one, two] = [1, 2].map(|number| Address::from_word(Word::from(number)));
    let proven = |path: &str| {
        let proof = session.json(&format!("contract prove CONTRACT {path} --layout REGISTRY GENESIS"));
        assert_eq!(proof["verified"], true);
        proof["variable"]["value"].clone()
    };
    let read =
        |call: &str| session.json(&format!("contract read CONTRACT {call} --abi REGISTRY"))["value"].clone();
    for name in ["owner", "paused", "tick", "currency", "title", "terms", "blob"] {
        assert_eq!(proven(name), read(name), "{name}");
    }
    assert_eq!(proven("deals[0]"), read("dealAt 0"));
    assert_eq!(proven(&format!("balances[{me}]")), read(&format!("balances {me}")));
    for (path, value) in [
        ("shadowed@0", json!("11")),
        ("shadowed@1", json!("22")),
        ("price", json!("0x0000000000000201")),
        ("terms.length", json!("69")),
        ("packed[10]", json!("11")),
        ("grid", json!([[], ["-1", "2", "-128"]])),
        ("pairs[1]", json!(["3", "4"])),
        ("deals.length", json!("1")),
        ("deals[0].parts[8]", json!("13")),
        ("book", json!({ "count": "1", "seen": null })),
        ("book.seen[7]", json!(true)),
        (&format!("balances[{one}]"), json!("0")),
        (&format!("allowance[{me}][{one}]"), json!("3")),
        (r#"byText["a]\"b"]"#, json!("4")),
        ("byBytes[0xc0ffee]", json!("5")),
        ("bySelector[0xa9059cbb]", json!("6")),
        ("bySigned[-5]", json!("7")),
        ("byFlag[true]", json!("8")),
        ("byStage[2]", json!("9")),
        (&format!("byContract[{two}]"), json!("10")),
        (&format!("byPrice[{}]", Word::from(513)), json!("11")),
    ] {
        assert_eq!(proven(path), value, "{path}");
    }
}

fn edited_proofs_are_rejected(session: &Session) {
    session.text("contract prove CONTRACT bySigned[-5] --layout REGISTRY --out @entry");
    let verify = |name: &str| format!("proof verify @{name} GENESIS --layout REGISTRY");
    assert_says(
        &session.text(&verify("entry")),
        &["bySigned[-5]\n", "value      7\n", "your layout", "proven for height"],
    );
    let without_layout = session.text("proof verify @entry GENESIS");
    assert!(
        without_layout.contains("not checked") && !without_layout.contains("bySigned"),
        "{without_layout}"
    );
    session.fails(&format!("{} --variable limit", verify("entry")), &["does not cover"]);
    session.edit("entry", |proof| proof["variable"] = json!("bySigned[5]"));
    session.fails(&verify("edited"), &["does not cover"]);
    session.edit("entry", |proof| proof["result"]["slots"][0]["value"] = json!(Word::from(8)));
    session.fails(&verify("edited"), &["different data"]);
    for (field, value) in [("address", json!(Address([7; 20]))), ("slots", json!([Word::from(1)]))] {
        session.edit("entry", |proof| proof["params"][field] = value);
        session.fails(&verify("edited"), &["cannot verify"]);
    }
    session.text("contract prove CONTRACT --slot 1 --slot 99 --out @slots");
    let slots = session.json("proof verify @slots GENESIS");
    assert_eq!(
        [0, 1].map(|at| slots["value"]["slots"][at]["value"].clone()),
        [22, 0].map(|value| json!(Word::from(value)))
    );
    assert_eq!(
        session.json(&format!("{} --variable shadowed@1", verify("slots")))["variable"]["value"],
        "22"
    );
}

fn logs_and_code_are_proven(session: &Session, transaction: &str) {
    session.text(&format!("contract logs {transaction} --out @logs"));
    assert_says(
        &session.text("proof verify @logs GENESIS --abi REGISTRY"),
        &["Added(id: 0, tag: hash 0x", "your ABI"],
    );
    session.text("contract prove CONTRACT --code --out @code");
    let code = session.json("proof verify @code GENESIS")["value"]["code"].as_str().unwrap().to_owned();
    assert!(code.len() > 1_000 && fs::read_to_string(in_repository(REGISTRY)).unwrap().contains(&code));
    assert_says(
        &session.text(&format!("contract prove {} --code GENESIS", Address([7; 20]))),
        &["not a contract"],
    );
}

fn a_linked_asset_needs_no_abi_or_layout(session: &Session) {
    let created = session.json("tx create-asset --symbol BOND --decimals 2 --supply 1000units SIGNED");
    let mut events = created["receipt"]["events"].as_array().unwrap().iter();
    let asset = events.find_map(|event| event["asset"].as_str()).unwrap();
    let token = asset_address(asset.parse().unwrap());
    let me = session.account;
    let holder = Address([9; 20]);
    session.fails(
        &format!("contract prove {token} totalSupply"),
        &["no contract or linked asset", "tx link-address"],
    );
    session.fails(&format!("contract read {token} totalSupply"), &["issuer must first link"]);
    session.fails(&format!("contract call {token} transfer {holder} 1 SIGNED"), &["issuer must first link"]);
    session.text(&format!("tx link-address --asset {asset} SIGNED"));
    mistakes_with_an_asset_are_explained(session, asset, token);
    let paid = session.text(&format!("contract call {token} transfer {holder} 0.30BOND SIGNED"));
    assert_says(&paid, &["Transfer(from: ", "value: 30)", "result    true"]);
    assert_says(&session.text(&format!("query holders {token}")), &[&holder.checksummed()]);
    session.text(&format!(
        "contract call {token} approve {holder} 4units --key {} --out @approval",
        session.key
    ));
    assert_says(&session.text("tx submit @approval --wait"), &["Approval(owner: ", "result    true"]);
    session.fails(
        &format!("contract call {token} transfer {holder} 1e9 SIGNED"),
        &["ERC20InsufficientBalance("],
    );
    for (path, value) in [
        (&*format!("balanceOf[{me}]"), "970"),
        (&format!("balances[{holder}]"), "30"),
        (&format!("balances[{}]", Address([8; 20])), "0"),
        (&format!("allowance[{me}][{holder}]"), "4"),
        (&format!("status[{me}]"), "0"),
        ("totalSupply", "1000"),
        ("symbol", "BOND"),
        ("decimals", "2"),
    ] {
        session.text(&format!("contract prove {token} {path} --out @{path}"));
        assert_eq!(
            session.json(&format!("proof verify @{path} GENESIS"))["variable"]["value"],
            value,
            "{path}"
        );
    }
    assert_eq!(
        session.json(&format!("contract prove {token} --code GENESIS"))["value"]["code"],
        hex::encode(ASSET_CODE)
    );
    let statuses =
        (0..200).map(|number| format!("--slot 0x{}fffffffe{number:032x}", hex::encode("quorate/sts/")));
    let most =
        session.json(&format!("contract prove {token} GENESIS {}", statuses.collect::<Vec<_>>().join(" ")));
    assert_eq!(most["value"]["slots"][199]["value"], json!(Word::from(6)));
}

fn mistakes_with_an_asset_are_explained(session: &Session, asset: &str, token: Address) {
    let advice = ["is an asset's id", &token.checksummed()];
    session.fails(&format!("contract deploy REGISTRY {asset} 1 SIGNED"), &advice);
    session.fails(&format!("contract read CONTRACT balances {asset} --abi REGISTRY"), &advice);
    assert_says(
        &session.text(&format!("query asset {token}")),
        &["not mintable, not burnable, not freezable"],
    );
    let me = session.account;
    assert_says(&session.text(&format!("query account {}", account_address(me))), &[&me.bech32m()]);
    session.fails(&format!("contract call {token} transfer {me} 12.50 SIGNED"), &["needs the symbol"]);
    session.fails(&format!("contract call {token} mint() SIGNED"), &["may not exist"]);
    let transfer = run(&session.arguments(&format!("tx transfer --to {token} --amount 1 SIGNED")));
    assert_says(&text(&transfer), &["error: ", "not an account"]);

    let other = session.json("keys account --out @other")["bech32m"].as_str().unwrap().to_owned();
    session.fails(
        &format!("contract call {token} transfer {other} 1units SIGNED"),
        &["ERC20InvalidReceiver", "tx link-address --address"],
    );
    let balance = run(&session.arguments(&format!("contract read {token} balanceOf {other}")));
    assert_says(&text(&balance), &["is not linked"]);
    for name in ["BOND", asset] {
        session.fails(&format!("tx link-address --asset {name} --key @other"), &["only an asset's issuer"]);
    }
    let freeze = format!("tx freeze-holder --asset BOND --holder {other} --account {me} --out @freeze");
    assert_says(&session.text(&freeze), &["BOND issued by"]);
}

fn a_signer_sees_what_is_deployed(session: &Session) {
    let me = session.account;
    session.text(&format!("contract deploy REGISTRY {me} 77 --account {me} --out @deployment"));
    let review = |abi: &str| text(&run(&session.arguments(&format!("tx sign @deployment --abi {abi}"))));
    let shown = review("REGISTRY");
    assert_says(&shown, &["deploys a contract at 0x", "matches your artifact", "most: 77)"]);
    assert!(!shown.contains("not described here"), "{shown}");
    fs::write(session.devnet.beside("another"), r#"{"abi": [], "bytecode": "0x00"}"#).unwrap();
    assert_says(&review("@another"), &["does NOT match"]);
    let call = run(&session.arguments("tx sign @call --abi @another"));
    assert_says(&text(&call), &["matches no function of your ABI"]);
}

fn a_multisig_account_calls_through_a_file(session: &Session) {
    let [first, second] = ["first", "second"].map(|name| {
        session.json(&format!("keys account --out @{name}"))["address"].as_str().unwrap().to_owned()
    });
    session.text(&format!("tx register-account --address {first} --role member SIGNED"));
    session.text(&format!("tx set-keys --with {first} --with {second} --threshold 2 --key @first --wait"));
    session.text(&format!("contract call CONTRACT set false --abi REGISTRY --account {first} --out @call"));
    let signed = run(&session.arguments("tx sign @call --abi REGISTRY --key @first --key @second"));
    assert_says(&text(&signed), &["is set(flag: false)"]);
    session.text("tx submit @call --abi REGISTRY --wait");
    assert_eq!(session.text("contract read CONTRACT paused --abi REGISTRY"), "false\n");
}

async fn the_sdk_does_the_same(session: &Session) {
    let client = Client::builder([&session.url]).genesis_file(&session.genesis).build().unwrap();
    let me = client.account(signer_from_file(&session.key).unwrap());
    let source = fs::read_to_string(in_repository(REGISTRY)).unwrap();
    let artifact = Artifact::parse(&source).unwrap();
    let layout = Layout::parse(&source).unwrap();
    let owner = json!(me.address());
    let options = SendOptions::default;
    let (registry, _) =
        me.deploy(&artifact, &[owner.clone(), json!(9)], Word::ZERO, options()).await.unwrap();
    let deal = |amount: u32| [json!([owner, amount, 0, 0, "memo", [1]]), json!("tag")];
    let receipt = me.call(&registry, "add", &deal(9), options()).await.unwrap();
    assert_eq!(registry.logs(&receipt)[0].value()["deal"]["amount"], "9");
    let error = me.call(&registry, "add", &deal(10), options()).await.unwrap_err();
    assert_says(&error.to_string(), &["TooMuch(amount: 10, limit: 9)"]);
    let error =
        client.read_contract(&registry, "add", &deal(11), ReadContractOptions::default()).await.unwrap_err();
    assert_eq!(
        (error.reason(), &registry.revert(&error).unwrap().value()["amount"]),
        (Some("reverted"), &json!("11"))
    );
    let read =
        client.read_contract(&registry, "dealAt", &[json!(0)], ReadContractOptions::default()).await.unwrap();
    let address = registry.address;
    let layout = Some(&layout);
    let deals = client.contract_variable(address, layout, "deals", At::Latest).await.unwrap().value;
    assert_eq!((&deals.value[0], &deals.value_types[0]["memo"]), (&read.value(), &json!("string")));
    let error = client.prove_variable(address, layout, "deals[1]", At::Latest).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::InvalidInput, "{error}");
    for (proof, options, words) in [
        (
            client.prove_variable(address, layout, "terms", At::Latest).await,
            " --layout REGISTRY",
            "two slots",
        ),
        (client.prove_code(address, At::Latest).await, "", "bytes, which --json prints"),
        (client.prove_logs(receipt.committed.id).await, " --abi REGISTRY", "Added(id: 0"),
    ] {
        fs::write(session.devnet.beside("sdk"), json!(proof.unwrap()).to_string()).unwrap();
        assert_says(&succeed(&session.arguments(&format!("proof verify @sdk GENESIS{options}"))), &[words]);
    }
}
