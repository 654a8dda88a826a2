//! Tests that no command and no method of the SDK reveals a preimage in a claim that may fail.

use crate::program::{assert_says, text};
use crate::version4_shell::{Shell, block_on};
use quorate_sdk::abi::Abi;
use quorate_sdk::api::submit::SimulateTx;
use quorate_sdk::steps::Operation;
use quorate_sdk::{
    Contract, ReadContractOptions, SendOptions, Sending, TransactionFile, sign_file, signer_from_file,
};
use quorate_types::contracts::ESCROW;
use quorate_types::{Nonce, Step, TransactionBody, Word};
use serde_json::{Value, json};
use std::fs;

/// Creates a hold of 10 controlled bonds for `to`, and returns its id and the preimage in the file `@secret`.
fn hash_lock(shell: &Shell, to: &str) -> (String, String) {
    shell.tx("root", "create-asset --symbol BOND --supply 100 --freezable");
    shell.tx("root", "control-asset --asset BOND --powers force,freeze");
    let hold = shell.hold(&format!("--to {to} --amount 10BOND --new-secret @secret --expires-in 1day"));
    (hold, fs::read_to_string(shell.0.beside("secret")).unwrap().trim().to_owned())
}

#[test]
fn every_command_refuses_an_unsafe_claim() {
    let shell = Shell::start("");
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
    let shell = Shell::start("");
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
    let me = client.account(key.clone());
    let options = SendOptions::default;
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
