//! Tests the proofs of code and slots whose values depend on protocol version 4.

use crate::files::proxy;
use crate::program::assert_says;
use crate::version4_shell::{Shell, block_on};
use quorate_sdk::Client;
use quorate_sdk::api::At;
use quorate_sdk::api::contracts::{ContractStorage, ContractStorageView, FullContractCode};
use quorate_sdk::api::state::StateCall;
use quorate_types::codec::List;
use quorate_types::contracts::{ASSET_CODE, AssetSlot, account_address};
use quorate_types::crypto::SecretKey;
use quorate_types::proof::Content;
use quorate_types::registry::RegistryCall;
use quorate_types::state::StateKey;
use quorate_types::{Address, Nonce, TransactionBody, Word};
use serde_json::{Value, json};
use std::fs;

#[test]
fn a_controlled_asset_has_its_real_code_if_the_request_asks_for_version_4() {
    // A node can try to hide only a version that the genesis document does not name.
    let shell = Shell::start("--protocol-version 3");
    shell.succeed("validator upgrade --home @net/validator-0 --out @vote --key @root");
    shell.tx("root", "create-asset --symbol BOND --freezable");
    shell.tx("root", "control-asset --asset BOND --powers freeze");
    let token = shell.token("BOND");
    let client = shell.sdk().build().unwrap();
    let real = block_on(client.state(FullContractCode::new(token))).unwrap().value.unwrap();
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
    assert_eq!(released.get("version_4"), None, "the field appears only if the request asks for it");
}

#[test]
fn a_verifying_client_knows_version_4_before_the_first_block() {
    let shell = Shell::start("--max-idle-ms 0");
    let root = shell.0.wallets().remove(0);
    let admit = RegistryCall::Admit(Address([1; 20])).instruction();
    let body = TransactionBody::new(root.chain, root.address(), Nonce(0), vec![admit]).unwrap();
    block_on(shell.sdk().build().unwrap().check_version(&body, Vec::new())).unwrap();
    assert_eq!(shell.0.chain().status(0).height.0, 0);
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
    let read = || block_on(reader.state(FullContractCode::new(token)));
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
fn the_status_slot_of_a_frozen_member_verifies_with_and_without_version_4() {
    const CANNOT_SEND: u128 = 2;
    const ISSUER: u128 = 1;
    let values = |view: ContractStorageView| {
        view.slots.iter().map(|one| one.value.to_u128().unwrap()).collect::<Vec<_>>()
    };
    for (options, expected) in [("--protocol-version 3", [CANNOT_SEND, 0]), ("", [0, ISSUER])] {
        let shell = Shell::start(options);
        let call = slots_of_a_frozen_member(&shell);
        let verified = block_on(shell.sdk().build().unwrap().state(call.clone())).unwrap().value.unwrap();
        assert_eq!(verified.version_4, options.is_empty());
        assert_eq!(values(verified), expected);

        // Without `version_4`, the proof has no slot of the registry, and the role slot counts as an ordinary one.
        let answer = shell.0.node(0).ask(&call.clone().proven()).unwrap();
        let Content::State(entries) = &answer.proof.as_ref().unwrap().content else { panic!("{answer:?}") };
        let keys = entries.iter().map(|entry| &entry.key.0);
        let slots: Vec<_> = keys.filter(|key| matches!(key, StateKey::Slot(..))).collect();
        assert_eq!(slots, [&StateKey::Slot(call.address, call.slots[1])]);
        assert_eq!(values(answer.value), [CANNOT_SEND, 0]);
    }
}
