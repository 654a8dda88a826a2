//! Tests the commands of protocol version 4 that the tutorials do not run, and the causes that their failures name.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::files::proxy;
use crate::program::{assert_says, program, run, text, wait_for, wait_until};
use quorate_sdk::abi::Abi;
use quorate_sdk::api::At;
use quorate_sdk::api::contracts::{ContractCode, ContractStorage, ContractStorageView};
use quorate_sdk::api::state::StateCall;
use quorate_sdk::api::submit::SimulateTx;
use quorate_sdk::steps::Operation;
use quorate_sdk::{
    Client, ClientBuilder, Contract, ReadContractOptions, SendOptions, Sending, TransactionFile, sign_file,
    signer_from_file,
};
use quorate_types::codec::List;
use quorate_types::contracts::{ASSET_CODE, AssetSlot, ESCROW, account_address, asset_address};
use quorate_types::crypto::SecretKey;
use quorate_types::proof::Content;
use quorate_types::state::StateKey;
use quorate_types::{Address, Nonce, Step, TransactionBody, Word};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Output;
use std::sync::LazyLock;
use tokio::runtime::Runtime;

/// A devnet whose chain admin and issuer has the key file `@root`.
struct Shell(Devnet);

impl Shell {
    fn start(options: &str) -> Self {
        let devnet = Devnet::start_with(program(), 1, options);
        fs::copy(&devnet.manifest().accounts[0].key_file, devnet.beside("root")).unwrap();
        fs::copy(devnet.dir().join("genesis.json"), devnet.beside("genesis")).unwrap();
        Self(devnet)
    }

    /// Runs a command, and repeats it while a new account's quota is empty.
    fn run(&self, line: &str) -> Output {
        let is_offline = line.starts_with("keys") || line.starts_with("proof verify");
        let node = if is_offline { String::new() } else { rpc(&self.0, 0) };
        let arguments = command_line(&self.0, &format!("{line} {node}"));
        wait_for("the quota has refilled", || {
            Some(run(&arguments)).filter(|output| !text(output).contains("quota_spent"))
        })
    }

    fn succeed(&self, line: &str) -> Output {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {}", text(&output));
        output
    }

    fn shows(&self, line: &str, words: &[&str]) {
        assert_says(&text(&self.succeed(line)), words);
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_slice(&self.succeed(&format!("{line} --json")).stdout).unwrap()
    }

    fn tx(&self, key: &str, line: &str) -> String {
        text(&self.succeed(&format!("tx {line} --key @{key} --wait")))
    }

    fn fails(&self, key: &str, line: &str, cause: &str) {
        let output = self.run(&format!("tx {line} --key @{key} --wait"));
        assert!(!output.status.success(), "{line}: {}", text(&output));
        assert_says(&text(&output), &[cause]);
    }

    /// Creates the key file `@NAME`, and registers its account.
    fn register(&self, name: &str, options: &str) -> String {
        let address =
            self.json(&format!("keys account --out @{name}"))["address"].as_str().unwrap().to_owned();
        self.tx("root", &format!("register-account --address {address} {options}"));
        address
    }

    fn hold(&self, terms: &str) -> String {
        self.json(&format!("tx create-hold {terms} --key @root --wait"))["holds"][0]
            .as_str()
            .unwrap()
            .to_owned()
    }

    fn token(&self, symbol: &str) -> Address {
        asset_address(self.json(&format!("query asset {symbol}"))["id"].as_str().unwrap().parse().unwrap())
    }

    fn sdk(&self) -> ClientBuilder {
        Client::builder([&self.0.manifest().validators[0].rpc]).genesis_file(self.0.beside("genesis"))
    }

    fn proves(&self, method: &str, params: &str, words: &[&str]) {
        self.succeed(&format!("proof save {method} {params} --out @proof"));
        self.shows("proof verify @proof --genesis @genesis", words);
        fs::remove_file(self.0.beside("proof")).unwrap();
    }
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().unwrap());
    RUNTIME.block_on(Box::pin(future))
}

#[test]
fn accounts_consent_move_and_leave() {
    let shell = Shell::start("--protocol-version 4");
    let old = shell.0.chain().genesis.members()[0].validator.organisation;
    let new = SecretKey::from_seed(&[1; 32]).public().to_string();
    shell.tx("root", &format!("register-organisation --organisation {new} --name New"));
    let old_admin = shell.register("old", &format!("--organisation {old} --role admin"));
    shell.register("new", &format!("--organisation {new} --role admin"));
    let [alice, bob] = ["alice", "bob"].map(|name| shell.register(name, &format!("--organisation {old}")));
    let organisation_of =
        |account: &str| shell.json(&format!("query account {account}"))["organisation"].clone();
    shell.shows("query settings --genesis @genesis", &["explicit consent  yes"]);
    shell.proves("registry_settings", "", &["explicit consent  yes"]);

    shell.shows(&format!("query account {alice} --genesis @genesis"), &["not given"]);
    shell.fails("alice", &format!("consent --organisation {new}"), "does not fit");
    assert_says(&shell.tx("alice", &format!("consent --organisation {old}")), &["Consented("]);
    shell.proves("membership", &format!("address={alice}"), &["can manage the account"]);

    let move_alice = format!("move-account --address {alice} --organisation {new} --key @new");
    shell.fails("alice", &move_alice, "has not agreed");
    shell.fails("alice", &move_alice, "an admin of each organisation");
    shell.fails("alice", &format!("admit-wallet --address {}", Address([7; 20])), "not an admin");
    shell.tx("alice", &format!("{move_alice} --key @old"));
    assert_eq!(organisation_of(&alice), new);
    shell.fails("new", &format!("dismiss-account --address {bob}"), "A chain admin can dismiss");
    shell.tx("old", &format!("dismiss-account --address {bob}"));
    assert_eq!(organisation_of(&bob), Value::Null);

    shell
        .succeed(&format!("tx move-account --organisation {old} --admin {old_admin} --key @bob --out @move"));
    shell.succeed("tx sign @move --online --key @old");
    shell.shows("tx submit @move --wait", &["Moved("]);
    assert_says(&shell.tx("old", "move-account --leave"), &["takes the role admin"]);
}

#[test]
fn powers_are_delegated_handed_over_and_renounced() {
    let shell = Shell::start("--protocol-version 4");
    let agent = shell.register("agent", "");
    let heir = shell.register("heir", "--role member,issuer");
    shell.tx("root", "create-asset --symbol BOND --supply 100 --mintable --freezable");
    shell.fails("root", "pause --asset BOND", "has no controls");
    shell.fails("root", &format!("pause --asset {}", "7".repeat(64)), "there is no");
    shell.shows(
        "tx control-asset --asset BOND --powers pause --key @root --out @few",
        &["omits them: mint, freeze"],
    );
    shell.tx("root", "control-asset --asset BOND --powers pause,force,mint,freeze");

    // A symbol selects only the sender's own asset.
    let bond = shell.token("BOND");
    let delegate = format!("delegate --asset BOND --to {agent}");
    let mint = format!("mint --asset {bond} --to {agent} --amount 3");
    shell.fails("root", &format!("{delegate} --powers mint"), "--mint-limit");
    let grant = format!("{delegate} --powers mint,freeze --mint-limit 5 --idempotency-key grant");
    shell.tx("root", &grant);
    shell.fails("agent", "pause --asset BOND", "must be named by its id");
    shell.tx("agent", &mint);
    assert_says(&shell.tx("root", &grant), &["was made before"]);
    shell.fails("agent", &mint, "may mint only 2 more");
    shell.tx("agent", &format!("freeze-holder --asset {bond} --holder {heir}"));
    shell.tx("root", &format!("{delegate} --revoke"));
    shell.fails("agent", &mint, "lacks the power mint");

    let hold = shell.hold(&format!("--to {agent} --amount 10BOND --new-secret @secret --expires-in 1day"));
    shell.tx(
        "root",
        &format!("force-transfer --asset BOND --hold {hold} --to {agent} --amount 3 --reason order"),
    );
    a_reason_is_escaped(&shell, &hold, &agent);
    let claim = format!("claim-hold {hold} --preimage-file @secret");
    shell.fails("agent", &claim, "left only 6 of the hold's 10 units");
    shell.tx("agent", &format!("{claim} --allow-seized"));

    let offer = format!("offer-office --asset BOND --to {heir}");
    shell.tx("root", &offer);
    shell.tx("root", "offer-office --asset BOND --withdraw");
    shell.fails("heir", &format!("accept-office --asset {bond}"), "lacks this power");
    shell.tx("root", &offer);
    shell.tx("heir", &format!("accept-office --asset {bond}"));
    shell.tx("heir", &mint);
    shell.fails("heir", "set-status --status closed", "offer-office");
    shell.tx("heir", &format!("pause --asset {bond}"));
    shell.fails("heir", &mint, "The asset is paused");
    shell.fails("agent", &format!("pay-hold {hold}"), "the asset is paused");
    shell.tx("heir", &format!("renounce --asset {bond} --powers mint,pause"));
    shell.fails("heir", &mint, "given up the power mint");
    shell.tx("root", &format!("set-roles --address {heir} --role member"));
    shell.fails("heir", &format!("freeze-holder --asset {bond} --holder {agent}"), "suspended");
    shell.shows("query asset BOND --genesis @genesis", &["force, freeze", "suspended"]);
}

#[test]
fn no_step_calls_an_unlinked_asset_unnoticed() {
    let shell = Shell::start("--protocol-version 4");
    for symbol in ["BOND", "OTHER"] {
        shell.tx("root", &format!("create-asset --symbol {symbol} --supply 100 --freezable"));
    }
    shell.tx("root", "control-asset --asset BOND --powers pause,freeze");
    let id = |symbol| shell.json(&format!("query asset {symbol}"))["id"].take();
    let pause = |symbol| json!({ "type": "pause_asset", "asset": id(symbol), "paused": true });
    let mut steps = json!([pause("BOND"), pause("OTHER")]);
    fs::write(shell.0.beside("steps"), steps.to_string()).unwrap();
    shell.fails("root", "steps @steps", "no linked asset");

    // With a gas limit, the author may send the call, but a review warns the other signers.
    steps[1]["gas"] = json!(100_000);
    fs::write(shell.0.beside("steps"), steps.to_string()).unwrap();
    shell.succeed("tx steps @steps --key @root --out @prepared");
    let file = TransactionFile::from_json(&fs::read_to_string(shell.0.beside("prepared")).unwrap()).unwrap();
    let warnings = block_on(async { shell.sdk().build()?.describe(&file).await }).unwrap().warnings;
    let refusals: Vec<_> = warnings.iter().filter(|warning| warning.starts_with("Do not sign")).collect();
    assert_eq!(refusals.len(), 1, "{warnings:?}");
    assert_says(refusals[0], &[&shell.token("OTHER").checksummed()]);
}

/// Takes one bond from a hold with a direct call, because `force-transfer` rejects control characters.
fn a_reason_is_escaped(shell: &Shell, hold: &str, to: &str) {
    let token = shell.token("BOND");
    let call = format!(
        "contract call {token} forcedTransferFromHold {hold} {to} 1 wipe\u{1b}[2J --key @root --wait"
    );
    let receipt = text(&shell.succeed(&call));
    let list = wait_for("the forced transfer is listed", || {
        let list =
            text(&shell.succeed(&format!("query transactions --hold {hold} --action forced_transfer")));
        list.contains("wipe").then_some(list)
    });
    for output in [receipt, list] {
        assert!(output.contains("wipe") && !output.contains('\u{1b}'), "{output}");
    }
}

#[test]
fn holds_are_created_decided_and_paid() {
    let shell = Shell::start("--protocol-version 4");
    let [bob, carol] = ["bob", "carol"].map(|name| shell.register(name, ""));
    shell.tx("root", "create-asset --symbol EUR --decimals 2 --supply 100.00");
    let terms = format!("--to {bob} --amount 2.50EUR --arbiter {carol} --deadline 2999-01-01");
    shell.shows(&format!("tx create-hold {terms} --key @root --out @far"), &["over a year away"]);
    let prepared = shell.json(&format!("tx create-hold {terms} --key @root --out @hold"));
    let hold = shell.hold(&terms);
    assert_eq!(prepared["holds"][0], hold);
    shell.fails("root", &format!("create-hold {terms}"), "another salt");
    shell.shows(&format!("query account {bob}"), &["holds      1"]);
    shell.shows(&format!("query holds {bob} --genesis @genesis"), &[&hold, "2.50 EUR", "1 of 1 holds"]);
    shell.proves("holds", &format!("address={bob} offset=1"), &["0 of 1 holds"]);
    shell.fails("bob", "set-status --status closed", "query holds");
    shell.fails("bob", &format!("release-hold {hold}"), "Only the arbiter");
    shell.fails("root", &format!("refund-hold {hold}"), "has not come yet");
    assert_says(&shell.tx("carol", &format!("release-hold {hold}")), &[&format!("pay-hold {hold}")]);
    shell.tx("bob", &format!("pay-hold {hold}"));
    shell.shows(&format!("query account {bob}"), &["holds      0", "2.50 EUR"]);
    shell.fails("root", &format!("transfer --to {ESCROW} --amount 1EUR"), "create-hold");
    let lost =
        shell.run(&format!("contract call {} transfer {ESCROW} 1 --key @root --wait", shell.token("EUR")));
    assert_says(&text(&lost), &["cannot transfer to the escrow"]);
    secrets_are_kept(&shell, &bob);
    an_expired_hold_is_refunded_and_forgotten(&shell, &bob);
}

fn secrets_are_kept(shell: &Shell, bob: &str) {
    let terms = format!("--to {bob} --amount 5 --new-secret @secret --expires-in 9min");
    let file = shell.0.beside("secret");
    shell.fails("root", &format!("create-hold {terms}"), "--allow-short-deadline");
    assert!(!file.exists());
    let hold = shell.hold(&format!("{terms} --allow-short-deadline"));
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    shell.fails("root", &format!("create-hold {terms} --allow-short-deadline"), "already exists");

    for (content, cause) in
        [("12".repeat(32), "does not match the hold's digest"), ("12".to_owned(), "64 hex digits")]
    {
        fs::write(shell.0.beside("wrong"), content).unwrap();
        shell.fails("bob", &format!("claim-hold {hold} --preimage-file @wrong"), cause);
    }
    let claim = format!("claim-hold {hold} --preimage-file @secret");
    shell.fails("bob", &format!("{claim} --idempotency-key claim"), "cannot be used with");
    shell.fails("bob", &claim, "--allow-short-deadline");
    shell.shows(
        &format!("tx {claim} --allow-short-deadline --key @bob --out @claim"),
        &["shows the preimage"],
    );
    assert_says(&text(&shell.run("tx submit @claim")), &["--allow-short-deadline"]);
    shell.shows("tx submit @claim --allow-short-deadline --wait", &["must still be paid"]);
    let secret = fs::read_to_string(file).unwrap();
    shell.proves("hold", &format!("id={hold}"), &["claimed, but not paid yet", secret.trim()]);
}

fn an_expired_hold_is_refunded_and_forgotten(shell: &Shell, bob: &str) {
    // A slow machine can miss a deadline, so each attempt allows a second more.
    let attempt = |seconds| {
        let terms = format!("--to {bob} --amount 5 --arbiter {bob} --expires-in {seconds}s");
        let output = shell.run(&format!("tx create-hold {terms} --key @root --wait --json"));
        serde_json::from_slice::<Value>(&output.stdout).ok()?["holds"][0].as_str().map(str::to_owned)
    };
    let hold = (1..30).find_map(attempt).unwrap();
    wait_until("the hold has expired", || {
        shell.run(&format!("tx refund-hold {hold} --key @carol --wait")).status.success()
    });
    shell.fails("root", &format!("forget-hold {hold}"), "not paid yet");
    shell.tx("carol", &format!("pay-hold {hold}"));
    shell.tx("root", &format!("forget-hold {hold}"));
    shell.proves("hold", &format!("id={hold}"), &["does not exist"]);
}

/// Creates a hold of 10 controlled bonds for `to`, and returns its id and the preimage in the file `@secret`.
fn hash_lock(shell: &Shell, to: &str) -> (String, String) {
    shell.tx("root", "create-asset --symbol BOND --supply 100 --freezable");
    shell.tx("root", "control-asset --asset BOND --powers force,freeze");
    let hold = shell.hold(&format!("--to {to} --amount 10BOND --new-secret @secret --expires-in 1day"));
    (hold, fs::read_to_string(shell.0.beside("secret")).unwrap().trim().to_owned())
}

#[test]
fn every_command_refuses_an_unsafe_claim() {
    let shell = Shell::start("--protocol-version 4");
    let bob = shell.register("bob", "");
    let (hold, secret) = hash_lock(&shell, &bob);
    let claim = json!({ "type": "claim_hold", "hold": hold, "preimage": secret, "gas": 200_000 });
    let refuses = |steps: Value, cause: &str| {
        fs::write(shell.0.beside("steps"), steps.to_string()).unwrap();
        for end in ["--wait", "--out @refused"] {
            let output = shell.run(&format!("tx steps @steps --allow-short-deadline --key @root {end}"));
            assert!(!output.status.success(), "{}", text(&output));
            assert_says(&text(&output), &["nothing was sent", cause]);
        }
    };
    let mut guess = claim.clone();
    guess["preimage"] = json!(Word::ZERO);
    refuses(json!([guess]), "does not match");
    refuses(json!([claim, { "type": "pay_hold", "hold": hold }]), "Send the claim alone");
    fs::write(shell.0.beside("claim"), json!([claim]).to_string()).unwrap();
    shell.fails("root", "steps @claim --idempotency-key claim", "Send the claim alone");
    shell.fails("root", "steps @claim --require-time-before 2999-01-01", "Send the claim alone");

    shell.shows("tx steps @claim --key @bob --out @signed", &["shows the preimage"]);
    shell.tx(
        "root",
        &format!("force-transfer --asset BOND --hold {hold} --to {bob} --amount 3 --reason order"),
    );
    refuses(json!([claim]), "--allow-seized");
    shell.shows("tx sign @signed --online", &["Do not sign", "left only 7"]);
    for line in [
        "tx submit @signed".to_owned(),
        format!("contract call {ESCROW} claim {hold} {secret} --key @root"),
        format!("contract read {ESCROW} claim {hold} {secret}"),
    ] {
        assert_says(&text(&shell.run(&line)), &["nothing was sent", "--allow-seized"]);
    }
    shell.shows("tx steps @claim --allow-seized --key @root --out @allowed", &["shows the preimage"]);

    shell.succeed("tx submit @signed --allow-seized --wait");
    refuses(json!([guess]), "already decided");
}

#[test]
fn every_method_of_the_sdk_refuses_an_unsafe_claim() {
    let shell = Shell::start("--protocol-version 4");
    let bob = shell.register("bob", "");
    let (hold, secret) = hash_lock(&shell, &bob);
    shell.tx(
        "root",
        &format!("force-transfer --asset BOND --hold {hold} --to {bob} --amount 3 --reason order"),
    );
    block_on(claim_a_seized_hold(&shell, hold.parse().unwrap(), secret.parse().unwrap())).unwrap();
}

async fn claim_a_seized_hold(shell: &Shell, hold: Word, preimage: Word) -> Result<(), quorate_sdk::Error> {
    let key = signer_from_file(shell.0.beside("root"))?;
    let client = shell.sdk().allow_short_deadlines().build()?;
    let content = shell.sdk().allow_seized_holds().build()?;
    let (me, options) = (client.account(key.clone()), SendOptions::default);
    let claim = vec![Step::from(Operation::ClaimHold { hold, preimage })];
    let file = content.account(key.clone()).prepare(claim.clone(), options()).await?;
    let transaction = file.transaction().unwrap();
    let escrow = Contract::new(ESCROW, Abi::built_in(ESCROW).unwrap().clone());
    let arguments = [json!(hold), json!(preimage)];
    let refusals = [
        me.send(claim.clone(), options()).await.err(),
        me.send_many(vec![(file.body.instructions[..1].to_vec(), options())]).await.err(),
        me.prepare(claim, options()).await.err(),
        client.submit(&file).await.err(),
        client.send_signed(&transaction, Sending::default()).await.err(),
        client.ask(&SimulateTx { tx: hex::encode(transaction.bytes()) }).await.err(),
        client.read_contract(&escrow, "claim", &arguments, ReadContractOptions::default()).await.err(),
    ];
    assert_eq!(refusals.each_ref().map(|error| error.as_ref()?.reason()), [Some("seized_hold"); 7]);

    let steps = [Operation::ClaimHold { hold, preimage }, Operation::PayHold { hold }];
    let calls = steps.iter().map(Operation::instruction).collect();
    let mut shared =
        TransactionFile::new(file.chain, TransactionBody::new(file.chain, me.address(), Nonce(0), calls)?);
    assert_says(&sign_file(&mut shared, &*key).await.unwrap_err().to_string(), &["Send the claim alone"]);
    fs::write(shell.0.beside("shared"), shared.to_json()).unwrap();
    assert_says(&text(&shell.run("tx sign @shared --key @root")), &["nothing was signed"]);

    assert_eq!(content.submit(&file).await?.actions()[0].preimage, Some(preimage));
    Ok(())
}

#[test]
fn a_controlled_asset_has_its_real_code_unless_the_request_is_that_of_release_0_5() {
    let shell = Shell::start("--protocol-version 4");
    shell.tx("root", "create-asset --symbol BOND --freezable");
    shell.tx("root", "control-asset --asset BOND --powers freeze");
    let token = shell.token("BOND");
    let client = shell.sdk().build().unwrap();
    let real = block_on(client.state(ContractCode::new(token))).unwrap().value.unwrap();
    assert_eq!(real.code[..], include_bytes!("../../../chain/types/src/contracts/controlled_token.bin")[..]);
    let hash = Word::keccak(&real.code).to_string();
    assert_eq!(block_on(client.prove_code(token, At::Latest)).unwrap().params["version_4"], true);
    shell.shows(&format!("contract prove {token} --code --genesis @genesis --out @code"), &[&hash]);
    shell.shows("proof verify @code --genesis @genesis", &[&hash]);

    shell.proves("contract_code", &format!("address={token} version_4=true"), &[&hash]);
    a_node_cannot_hide_the_version(&shell, token);

    let fetch = |version_4: bool| -> Value {
        let params = json!({ "address": token, "prove": true, "version_4": version_4 });
        let response: Value = shell.0.node(0).call("contract_code", &params).unwrap();
        fs::write(shell.0.beside("response"), response.to_string()).unwrap();
        response
    };
    fetch(true);
    shell.shows("proof verify @response --genesis @genesis", &[&hash]);
    let released = fetch(false);
    assert_eq!(released["code"], hex::encode(ASSET_CODE));
    assert_eq!(released.get("version_4"), None, "release 0.5.0 would reject the proof file");
}

fn a_node_cannot_hide_the_version(shell: &Shell, token: Address) {
    let liar = proxy(shell.0.spare_port(0), &shell.0.manifest().validators[0].rpc, |request, ask| {
        if request["method"] != "rules" || request["params"]["prove"] != true {
            return ask(&request);
        }
        let error = json!({ "code": 1014, "message": "no block yet", "data": { "reason": "not_provable" } });
        json!({ "jsonrpc": "2.0", "id": request["id"], "error": error }).to_string().into_bytes()
    });
    let client = || Client::builder([&liar]).genesis_file(shell.0.beside("genesis")).build().unwrap();
    let [reader, prover] = [client(), client()];
    let read = || block_on(reader.state(ContractCode::new(token)));
    for error in [read().unwrap_err(), block_on(prover.prove_code(token, At::Latest)).unwrap_err()] {
        assert_says(&error.to_string(), &["reported an earlier one"]);
    }
    assert_ne!(read().unwrap().value.unwrap().code[..], ASSET_CODE[..]);
}

/// Freezes an organisation with a member that has not consented, and returns the request for that member's status and roles.
fn slots_of_a_frozen_member(shell: &Shell) -> ContractStorage {
    let organisation = SecretKey::from_seed(&[1; 32]).public();
    shell.tx("root", &format!("register-organisation --organisation {organisation} --name Frozen"));
    let member = shell.register("member", &format!("--organisation {organisation} --role member,issuer"));
    shell.tx("root", &format!("link-address --address {member}"));
    shell.tx("root", &format!("set-organisation-status --organisation {organisation} --status frozen"));
    shell.tx("root", "create-asset --symbol BOND");
    shell.tx("root", "link-address --asset BOND");
    let member = account_address(member.parse().unwrap());
    let slots = vec![AssetSlot::Status(member).word(), AssetSlot::Roles(member).word()];
    ContractStorage::new(shell.token("BOND"), List::new(slots).unwrap())
}

#[test]
fn the_status_slot_of_a_frozen_member_verifies_with_and_without_release_0_5() {
    const CANNOT_SEND: u128 = 2;
    const ISSUER: u128 = 1;
    let values = |view: ContractStorageView| {
        view.slots.iter().map(|one| one.value.to_u128().unwrap()).collect::<Vec<_>>()
    };
    for (options, expected) in [("", [CANNOT_SEND, 0]), ("--protocol-version 4", [0, ISSUER])] {
        let shell = Shell::start(options);
        let call = slots_of_a_frozen_member(&shell);
        let verified = block_on(shell.sdk().build().unwrap().state(call.clone())).unwrap().value.unwrap();
        assert_eq!(verified.version_4, !options.is_empty());
        assert_eq!(values(verified), expected);

        // Release 0.5.0 proves and reads no slot of the registry, and takes the role slot for an ordinary one.
        let answer = shell.0.node(0).ask(&call.clone().proven()).unwrap();
        let Content::State(entries) = &answer.proof.as_ref().unwrap().content else { panic!("{answer:?}") };
        let keys = entries.iter().map(|entry| &entry.key.0);
        let slots: Vec<_> = keys.filter(|key| matches!(key, StateKey::Slot(..))).collect();
        assert_eq!(slots, [&StateKey::Slot(call.address, call.slots[1])]);
        assert_eq!(values(answer.value), [CANNOT_SEND, 0]);
    }
}

#[test]
fn an_earlier_version_refuses_the_commands_and_shows_no_new_rows() {
    let shell = Shell::start("");
    let root = shell.0.wallets()[0].address();
    shell.tx("root", "create-asset --symbol BOND --freezable");
    for line in [
        "move-account --leave",
        "control-asset --asset BOND --powers freeze",
        "pause --asset BOND",
        &format!("pay-hold {}", Word::ZERO),
        &format!("create-hold --to {root} --amount 5 --new-secret @secret --expires-in 1day"),
    ] {
        shell.fails("root", line, "protocol version 4");
    }
    assert!(!text(&shell.succeed(&format!("query account {root}"))).contains("holds"));
    assert!(!text(&shell.succeed("query asset BOND")).contains("controls"));
}

#[test]
fn a_hold_waits_for_the_first_block_of_version_4() {
    let shell = Shell::start("--max-idle-ms 0");
    let bob = shell.register("bob", "");
    shell.succeed("validator approve --home @net/validator-0 --protocol-version 4 --out @vote");
    shell.succeed("validator apply @vote --key @root");
    let terms = format!("--to {bob} --amount 5 --arbiter {bob} --expires-in 1day");
    shell.fails("root", &format!("create-hold {terms}"), "the block after the vote");
    shell.register("carol", "");
    shell.hold(&terms);
}
