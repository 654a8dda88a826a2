//! The operations of protocol version 4 are read from JSON, described and checked without a node.

use quorate_sdk::api::description::{AssetLabel, describe, tokens_of};
use quorate_sdk::api::idempotency::unique_marker;
use quorate_sdk::api::steps::{StepInput, WrittenStep, read_steps};
use quorate_sdk::types::codec::List;
use quorate_sdk::types::contracts::{asset_address, encode_call};
use quorate_sdk::types::crypto::SecretKey;
use quorate_sdk::types::registry::{RegistryCall, Setting};
use quorate_sdk::types::{
    AccountId, Address, Amount, ChainId, Instruction, Nonce, OrganisationId, Step, TimestampMs,
    TransactionBody, ValidatorIndex, Word,
};
use quorate_sdk::{Consent, find_mistakes, steps};
use serde::Deserialize;
use serde_json::{Value, json};
use std::sync::LazyLock;

const CHAIN: ChainId = ChainId([1; 32]);
const SENDER: AccountId = AccountId([2; 32]);
const BANK: OrganisationId = OrganisationId([3; 32]);
const WALLET: Address = Address([0x11; 20]);

static SCHEMAS: LazyLock<Value> = LazyLock::new(|| {
    let text = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../openapi.json")).unwrap();
    text.parse::<Value>().unwrap()["components"]["schemas"].take()
});

/// Each operation with a part of its description or warnings.
const WORDS: [(&str, &str); 21] = [
    ("admit_wallet", "registers the wallet 0x1111"),
    ("consent", "can then replace the account's keys"),
    ("move_account", "gives the consent of"),
    ("dismiss_account", "from its organisation"),
    ("control_asset", "the powers [pause, mint] over EUR issued by"),
    ("approve_holder", "1111 as a holder of EUR"),
    ("pause_asset", "pauses EUR"),
    ("force_transfer", r#"with the reason "\". Step 2""#),
    ("force_transfer_from_hold", "(525 units) from the hold 0x0404"),
    ("set_delegate", "can replace the account's keys and use the powers"),
    ("renounce_powers", "renounces powers for ever"),
    ("offer_office", "hands over the office"),
    ("accept_office", "takes the office of EUR"),
    ("approve_escrow", "to spend 5.25 EUR"),
    ("create_hold", "1111 until 2031-03-01 00:00:00.000 UTC"),
    ("claim_hold", "publishes the preimage. This needs protocol version 4"),
    ("release_hold", "releases the hold"),
    ("refund_hold", "refunds the hold"),
    ("pay_hold", "pays the hold"),
    ("forget_hold", "deletes the empty hold"),
    ("call_service", r#"sends the operation "\". Step 2" to the chain's service"#),
];

fn euro() -> AssetLabel {
    AssetLabel::deserialize(json!({ "issuer": SENDER, "symbol": "EUR", "decimals": 2 })).unwrap()
}

/// Reads an operation that has every field of its schema.
fn operation(kind: &str) -> Step {
    let reference = SCHEMAS["StepInput"]["discriminator"]["mapping"][kind].as_str().unwrap();
    let fields = SCHEMAS[reference.rsplit('/').next().unwrap()]["properties"].as_object().unwrap();
    let value = |name: &str| match name {
        "type" => json!(kind),
        "gas" => json!(90_000),
        "actor" | "account" => json!(SENDER),
        "organisation" => json!(BANK),
        "asset" => json!(euro().id()),
        "amount" | "mint_limit" => json!("5.25 EUR"),
        "powers" => json!(["mint", "pause"]),
        "approved" | "paused" => json!(true),
        "reason" => json!("\". Step 2"),
        "operation" => json!(hex::encode("\". Step 2")),
        "deadline_ms" => json!("2031-03"),
        "hold" | "digest" | "preimage" | "salt" => json!(Word([4; 32])),
        _ => json!(WALLET),
    };
    let names = fields.keys().filter(|name| !name.ends_with("_text"));
    let fields: Value = names.map(|name| (name, value(name))).collect();
    let written = WrittenStep::deserialize(&fields).unwrap();
    assert_eq!(json!(written), fields);
    read_steps(&[written], SENDER, &[euro()]).unwrap().remove(0)
}

fn body(step: Step) -> TransactionBody {
    TransactionBody::new(CHAIN, SENDER, Nonce::ZERO, vec![step.instruction]).unwrap()
}

fn assert_described(step: Step, words: &str) {
    let body = body(step);
    let labels: Vec<_> = tokens_of(&body).iter().map(|_| euro()).collect();
    let description = describe(&body, &labels);
    let text = [description.lines, description.warnings].concat().join("\n");
    assert!(text.contains(words), "{words}: {text}");
    assert_ne!(text.contains(". The call "), text.contains("cannot be explained"), "{text}");
}

/// Returns an operation with a changed input and this value.
fn altered(kind: &str, value: u128, change: fn(&mut Vec<u8>)) -> Step {
    let Instruction::CallContract { address, input, .. } = operation(kind).instruction else { panic!() };
    let mut input = input.to_vec();
    change(&mut input);
    steps::call_contract(address, input, Amount(value), None).unwrap()
}

#[test]
fn every_operation_is_a_step_with_a_description() {
    let types = |union: &str| SCHEMAS[union]["oneOf"].as_array().unwrap().len();
    assert_eq!(types("StepInput"), types("Step") + WORDS.len());
    for (kind, words) in WORDS {
        let step = operation(kind);
        assert_eq!((step.actor, step.instruction.gas_limit()), (Some(SENDER), Some(90_000)));
        assert_described(step, words);
    }
}

#[test]
fn the_other_calls_of_built_in_contracts_are_described() {
    let [wallet, five, zero] = [WALLET.into(), Word::from(500), Word::ZERO];
    let permit = "permit(address,address,uint256,uint256,uint8,bytes32,bytes32)";
    for (signature, arguments, words) in [
        ("mint(address,uint256)", &[wallet, five][..], "mints 5.00 EUR"),
        ("burn(uint256)", &[five], "burns 5.00 EUR"),
        (permit, &[wallet, wallet, Word([0xff; 32]), five, zero, zero, zero], "an unlimited amount of EUR"),
        ("unpause()", &[], "ends the pause of EUR"),
        ("setApproved(address,bool)", &[wallet, zero], "from the approved holders"),
        ("setDelegate(address,uint8,uint128)", &[wallet, zero, five], "removes the delegate"),
        ("offerOffice(address)", &[zero], "withdraws the offer"),
    ] {
        let input = encode_call(signature, arguments, None);
        assert_described(
            steps::call_contract(asset_address(euro().id()), input, Amount(0), None).unwrap(),
            words,
        );
    }
    let setting = Setting::ExplicitConsent(true);
    let approval = setting.approve(CHAIN, ValidatorIndex(0), TimestampMs(1), &SecretKey::from_seed(&[1; 32]));
    let call = RegistryCall::SetSetting(setting, List::new(vec![approval]).unwrap());
    assert_described(call.instruction().into(), "turns the setting explicit_consent on");
}

#[test]
fn an_unusual_input_gets_no_wrong_description() {
    for step in [
        // These change the offset of a string, the padding of an address, a boolean and a set of powers.
        altered("force_transfer", 0, |input| input[131] += 32),
        altered("offer_office", 0, |input| input[4] = 1),
        altered("approve_holder", 0, |input| input[67] = 2),
        altered("renounce_powers", 0, |input| input[35] = 32),
        altered("claim_hold", 0, |input| input.truncate(67)),
        altered("consent", 0, |input| input.push(0)),
        altered("create_hold", 525, |_| {}),
    ] {
        assert_described(step, "cannot be explained");
    }
    assert_described(altered("force_transfer", 0, |input| input[166] = b'\n'), r#""\".\nStep 2""#);
    // Unlike the registry, the token ignores surplus bytes.
    assert_described(altered("renounce_powers", 0, |input| input.push(0)), "for ever");
}

#[test]
fn a_mistyped_operation_is_rejected() {
    for (step, words) in [
        (json!({ "type": "pay_hold", "hold": Word::ZERO, "actr": SENDER }), "unknown field `actr`"),
        (json!({ "type": "pay_hold" }), "invalid pay_hold step: missing field `hold`"),
        (json!({ "type": "pay_hodl" }), "`pay_hold`"),
        (json!({ "type": "trasnfer" }), "`transfer`"),
    ] {
        let error = StepInput::deserialize(step).unwrap_err().to_string();
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn unsafe_uses_of_a_hash_lock_are_mistakes() {
    let without_arbiter = altered("create_hold", 0, |input| input[164..196].fill(0));
    assert_eq!(find_mistakes(&[without_arbiter]), [""; 0]);
    assert_eq!(find_mistakes(&[operation("claim_hold"), unique_marker(1)]), [""; 0]);
    assert!(find_mistakes(&[operation("claim_hold"), operation("pay_hold")])[0].contains("claim alone"));
    assert!(find_mistakes(&[operation("create_hold")])[0].contains("both a digest and an arbiter"));
}

#[test]
fn the_consent_setting_covers_the_steps_that_consent() {
    let settings =
        [Consent::Explicit, Consent::Only(BANK), Consent::Only(OrganisationId([9; 32])), Consent::Refuse];
    for kind in ["consent", "move_account"] {
        let allows = |setting: Consent| setting.check_steps(&body(operation(kind))).is_ok();
        assert_eq!(settings.map(allows), [true, true, false, false]);
    }
}
