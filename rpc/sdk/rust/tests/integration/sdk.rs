//! The golden vectors through the builders, altered proofs, and the limits of the Tokio host.

use quorate_genesis::Genesis;
use quorate_sdk::api::SavedProof;
use quorate_sdk::api::node::StatusOf;
use quorate_sdk::api::steps::StepInput;
use quorate_sdk::types::codec::{decode, encode};
use quorate_sdk::types::contracts::LinkKind;
use quorate_sdk::types::{AccountId, AssetId, ChainId, Instruction as I, Step, Transaction};
use quorate_sdk::{Asset, Client, Error, ErrorKind, RESPONSE_BYTES_MAX, TransactionFile, steps};
use serde::Deserialize;
use serde_json::Value;
use std::io::{Read, Write};

fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn bytes(digits: &Value) -> Vec<u8> {
    hex::decode(digits.as_str().unwrap()).unwrap()
}

/// Makes an instruction again with its builder.
fn build(instruction: I) -> Result<Step, Error> {
    let asset = |id| {
        let mut asset = Asset::native();
        asset.id = id;
        asset
    };
    Ok(match instruction {
        I::Transfer { to, asset: id, amount, memo } => {
            steps::transfer(to, &asset(id).units(amount), str::from_utf8(&memo).unwrap())?
        }
        I::CreateAsset { symbol, decimals, rules, supply_max, supply } => {
            steps::create_asset(&symbol, decimals, rules, supply, supply_max)?
        }
        I::Mint { asset: id, to, amount } => steps::mint(to, &asset(id).units(amount)),
        I::Burn { asset: id, amount } => steps::burn(&asset(id).units(amount)),
        I::FreezeHolder { asset: id, holder, frozen } => steps::freeze_holder(&asset(id), holder, frozen),
        I::RegisterOrganisation { organisation, name } => steps::register_organisation(organisation, &name)?,
        I::SetOrganisationStatus { organisation, status } => {
            steps::set_organisation_status(organisation, status)
        }
        I::RegisterAccount { account, organisation, roles } => {
            steps::register_account(account, organisation, roles)
        }
        I::SetAccountKeys { account, keys, threshold } => {
            steps::set_account_keys(account, keys.iter().rev().copied().collect(), threshold)?
        }
        I::SetAccountRoles { account, roles } => steps::set_account_roles(account, roles),
        I::SetAccountStatus { account, status } => steps::set_account_status(account, status),
        I::SetAccountOrganisation { account, organisation } => {
            steps::set_account_organisation(account, organisation)
        }
        I::PutData { namespace, key, value } => steps::put_data(namespace, &key[..], &value[..])?,
        I::DeleteData { namespace, key } => steps::delete_data(namespace, &key[..])?,
        I::TransferData { namespace, key, to } => steps::transfer_data(namespace, &key[..], to)?,
        I::AnchorDocument { digest, size, metadata } => steps::anchor_document(digest, size, &metadata[..])?,
        I::RequireBalance { account, asset: id, at_least } => {
            steps::require_balance(account, &asset(id).units(at_least))
        }
        I::RequireData { namespace, key, digest } => steps::require_data(namespace, &key[..], digest)?,
        I::RequireHeightBelow { height } => steps::require_height_below(height),
        I::RequireTimeBefore { time_ms } => steps::require_time_before(time_ms),
        I::RequireTimeFrom { time_ms } => steps::require_time_from(time_ms),
        I::CallContract { address, value, gas, input } => {
            steps::call_contract(address, &input[..], value, Some(gas))?
        }
        I::LinkAddress { kind: LinkKind::Asset, id } => steps::link_asset(&asset(AssetId(id.0))),
        I::LinkAddress { id, .. } => steps::link_account(AccountId(id.0)),
        I::RequirePrivate { collection, commitment } => steps::require_private(collection, commitment),
        I::SetCollection { collection, terms, signatures } => {
            steps::set_collection(collection, terms, signatures.iter().rev().copied().collect())?
        }
        other @ (I::ChangeSeat { .. }
        | I::SetVaults { .. }
        | I::PutPrivate { .. }
        | I::ErasePrivate { .. }
        | I::SetParameters { .. }
        | I::NameAdmin { .. }
        | I::SetContracts { .. }
        | I::Ethereum { .. }) => other.into(),
    })
}

#[test]
fn the_builders_of_version_3_agree_with_the_json_form() {
    let id = "ab".repeat(32);
    let address = format!("0x{}", "cd".repeat(20));
    for written in [
        serde_json::json!({ "type": "require_time_before", "time_ms": "2027-03" }),
        serde_json::json!({ "type": "require_time_from", "time_ms": 5 }),
        serde_json::json!({ "type": "call_contract", "address": address, "value": "5", "gas": 30_000, "input": "0x01" }),
        serde_json::json!({ "type": "link_address", "kind": "account", "id": id }),
        serde_json::json!({ "type": "link_address", "kind": "asset", "id": id }),
    ] {
        let StepInput(step) = StepInput::deserialize(&written).unwrap();
        assert_eq!(build(step.instruction.clone()).unwrap(), step, "{written}");
    }
}

#[test]
fn builders_and_transaction_files_give_the_golden_bytes() {
    let vectors: Value = serde_json::from_str(&read("tests/vectors/transactions.json")).unwrap();
    let chain = ChainId::deserialize(&vectors["chain"]).unwrap();
    for vector in vectors["instructions"].as_array().unwrap() {
        let StepInput(Step { actor, instruction }) = StepInput::deserialize(&vector["step"]).unwrap();
        let step = actor.into_iter().fold(build(instruction).unwrap(), |step, actor| steps::by(actor, step));
        assert_eq!(encode(&step), bytes(&vector["bytes"]), "{}", vector["step"]);
    }
    for vector in vectors["transactions"].as_array().unwrap() {
        let mut file = TransactionFile::new(chain, decode(&bytes(&vector["body_bytes"])).unwrap());
        assert_eq!(file.signing_bytes(), bytes(&vector["signed_bytes"]));
        for witness in vector["witnesses"].as_array().unwrap() {
            file.add(quorate_sdk::types::transaction::KeyWitness::Ed25519 {
                key: Deserialize::deserialize(&witness["key"]).unwrap(),
                signature: Deserialize::deserialize(&witness["signature"]).unwrap(),
            });
        }
        assert_eq!(
            (file.check_signatures(), file.transaction().unwrap().bytes()),
            (Ok(()), &bytes(&vector["bytes"])[..])
        );
    }
    for vector in vectors["refused"].as_array().unwrap() {
        assert!(
            !Transaction::from_bytes(&bytes(&vector["bytes"])).is_ok_and(|one| one.verify_signatures(chain)),
            "{}",
            vector["name"]
        );
    }
}

/// Checks that changing a byte of a proof makes it invalid or leaves its meaning intact.
/// `QUORATE_BYTE_CHANGES` sets the number of changes.
#[test]
fn a_changed_byte_is_rejected_or_changes_no_meaning() {
    let changes: usize = std::env::var("QUORATE_BYTE_CHANGES").map_or(500, |text| text.parse().unwrap());
    let trusted =
        Genesis::from_json(&read("rpc/verifier/samples/rules-2/genesis.json")).unwrap().to_light_client();
    let meaning = |content: &[u8]| {
        SavedProof::from_json(str::from_utf8(content).ok()?).ok()?.verify(trusted.clone()).ok()
    };
    let mut state = 1_usize;
    let mut draw = |below: usize| {
        state = state * 48_271 % 2_147_483_647;
        state % below
    };
    for name in ["account.proof", "tx.proof"] {
        let original = read(&format!("rpc/verifier/samples/rules-2/{name}")).into_bytes();
        let expected = meaning(&original).unwrap();
        let mut rejected = 0;
        for _ in 0..changes / 2 {
            let mut changed = original.clone();
            changed[draw(original.len())] =
                if draw(10) < 7 { b"0123456789abcdef"[draw(16)] } else { draw(256) as u8 };
            match meaning(&changed) {
                Some(found) => assert_eq!(found, expected),
                None => rejected += 1,
            }
        }
        assert!(rejected > changes / 4, "{name}");
    }
}

#[tokio::test]
async fn a_response_beyond_the_limit_is_not_read() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let client = Client::builder([format!("http://{}", listener.local_addr().unwrap())]).build().unwrap();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let _ = stream.read(&mut [0; 4096]);
            let _ = write!(stream, "HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n", RESPONSE_BYTES_MAX + 1);
            let _ = stream.write_all(&vec![b' '; RESPONSE_BYTES_MAX + 1]);
            let _ = stream.read_to_end(&mut Vec::new());
        }
    });
    let error = client.ask(&StatusOf {}).await.unwrap_err();
    assert!(error.kind() == ErrorKind::Unavailable && error.to_string().contains("length limit"), "{error}");
}
