//! Tests every API method and REST route over real sockets, on a network of four validators.

use crate::api_cases::{Case, cases, fill, of_version_4};
use crate::chain::{Chain, client};
use crate::devnet::Devnet;
use crate::program::{run, succeed, text, wait_until};
use quorate_rpc_client::types::node::HealthStatus;
use quorate_rpc_client::types::system_state::{HoldOf, RegistrySettings};
use quorate_rpc_client::{Client, ClientError, VerifyingClient};
use quorate_sdk::steps::{self, Operation};
use quorate_sdk::{SendOptions, signer_from_file};
use quorate_types::codec::{Text, encode};
use quorate_types::proof::{LightClient, SignedAttestation};
use quorate_types::state::{AssetRules, Hold, Power, asset_id};
use quorate_types::{Amount, AssetId, ChainId, Digest, Step, TimestampMs, Word};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

/// Returns evidence of a double signature: two Prepares of one validator for one view and height.
fn evidence(devnet: &Devnet, chain: ChainId) -> String {
    use quorate_consensus::Evidence;
    use quorate_consensus::message::Signed;
    use quorate_genesis::{KeyFile, KeyKind};
    use quorate_types::certificate::PrepareVote;
    use quorate_types::crypto::Domain;
    use quorate_types::{BlockHash, Epoch, Height, ValidatorIndex, View};
    let home = devnet.dir().join("validator-3");
    let key = KeyFile::load(&KeyKind::Consensus.path(&home), KeyKind::Consensus).unwrap().into_secret();
    let vote = |block| {
        let payload = PrepareVote { epoch: Epoch(0), view: View(77), height: Height(9), block };
        Signed { signature: key.sign(Domain::Prepare, chain, &payload), payload, signer: ValidatorIndex(3) }
    };
    let evidence = Evidence::Prepares(vote(BlockHash([1; 32])), vote(BlockHash([2; 32])));
    hex::encode(encode(&evidence))
}

/// Makes a call through its REST route in the OpenAPI document. Returns the result or the error's reason.
pub(crate) fn by_rest(url: &str, api: &Value, method: &str, params: &Value) -> Result<Value, String> {
    let paths = api["paths"].as_object().unwrap().iter();
    let operations = paths.flat_map(|(path, verbs)| {
        verbs.as_object().unwrap().iter().map(move |(verb, operation)| (path, verb, operation))
    });
    let found = operations.into_iter().find(|(.., operation)| operation["operationId"] == method);
    let (path, verb, _) = found.unwrap_or_else(|| panic!("{method} has no route"));
    let mut path = path.clone();
    let mut query = Vec::new();
    for (name, value) in params.as_object().unwrap() {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let place = format!("{{{name}}}");
        if path.contains(&place) {
            path = path.replace(&place, &text);
        } else {
            query.push((name.clone(), text));
        }
    }
    // A height that is left out is the latest.
    let url = format!("{url}{}", path.replace("{height}", "latest"));
    let config = ureq::Agent::config_builder().http_status_as_error(false).build();
    let agent = ureq::Agent::from(config);
    let answer = match verb.as_str() {
        "post" => agent.post(&url).send_json(params),
        _ => agent.get(&url).query_pairs(query).call(),
    };
    let mut answer = answer.unwrap();
    let status = answer.status();
    let body: Value = answer.body_mut().read_json().unwrap();
    if status == 200 { Ok(body) } else { Err(body["error"]["data"]["reason"].as_str().unwrap().to_owned()) }
}

fn openapi(url: &str) -> Value {
    ureq::get(&format!("{url}/v1/openapi.json")).call().unwrap().body_mut().read_json().unwrap()
}

/// Runs test cases through JSON-RPC and REST.
pub(crate) fn check_cases(node: &Client, url: &str, cases: &BTreeMap<&'static str, Case>) {
    let api = openapi(url);
    for (method, Case { good, bad, reason }) in cases {
        let answer = node.call::<Value>(method, good).unwrap_or_else(|error| panic!("{method}: {error}"));
        assert!(!answer.is_null(), "{method}");
        let refused = node.call::<Value>(method, bad).unwrap_err();
        assert_eq!(refused.reason(), Some(*reason), "{method}: {refused}");
        // A transaction that was submitted before is reported as a duplicate.
        match by_rest(url, &api, method, good) {
            Ok(answer) => assert!(!answer.is_null(), "{method}"),
            Err(reason) => assert!(method.starts_with("broadcast_tx"), "{method}: {reason}"),
        }
        assert_eq!(by_rest(url, &api, method, bad), Err((*reason).to_owned()), "{method}");
    }
}

#[test]
fn the_rust_sdk_claims_a_hold_and_the_methods_of_version_4_answer_and_refuse() {
    let devnet = Devnet::start(1);
    let url = devnet.manifest().validators[0].rpc.clone();
    let cases = tokio::runtime::Runtime::new().unwrap().block_on(Box::pin(claim_a_hold(&devnet, &url)));
    check_cases(&devnet.chain().nodes[0], &url, &cases.unwrap());
}

/// Creates and claims a hold of a controlled asset, and returns the test cases that read them.
async fn claim_a_hold(
    devnet: &Devnet,
    url: &str,
) -> Result<BTreeMap<&'static str, Case>, quorate_sdk::Error> {
    let builder = || quorate_sdk::Client::builder([url]).genesis_file(devnet.dir().join("genesis.json"));
    let key = signer_from_file(devnet.dir().join("accounts/demo-1.json"))?;
    let sdk = builder().build()?;
    let me = sdk.account(key.clone());
    let hasty = builder().allow_short_deadlines().build()?.account(key);
    let send = |steps| me.send(steps, SendOptions::default());
    let beneficiary = devnet.wallets()[1].address();
    let rules = AssetRules { freeze: true, ..AssetRules::default() };
    send(vec![steps::create_asset("BOND", 0, rules, Amount(9), None)?, steps::link_account(beneficiary)])
        .await?;
    let asset = asset_id(me.address(), &Text::new("BOND")?);
    let control = Operation::ControlAsset { asset, powers: vec![Power::Force].into() };
    send(vec![steps::link_asset(&sdk.asset_by_id(asset).await?), control.into()]).await?;

    let preimage = Word([7; 32]);
    let now = sdk.state(RegistrySettings::new()).await?.timestamp_ms;
    let create = Step::from(Operation::CreateHold {
        asset,
        amount: Amount(5),
        beneficiary,
        deadline_ms: TimestampMs(now.0 + 3_600_000),
        digest: Some(Hold::digest_of(preimage)),
        arbiter: None,
        salt: None,
    });
    let hold = steps::hold_id(&create, me.address()).unwrap();
    assert_eq!(send(vec![create.clone()]).await.unwrap_err().reason(), Some("short_deadline"));
    hasty.send(vec![create], SendOptions::default()).await?;
    let early = send(vec![Operation::PayHold { hold }.into()]).await.unwrap_err();
    assert!(early.to_string().ends_with("the hold is not decided yet"), "{early}");
    send(vec![Operation::ClaimHold { hold, preimage }.into()]).await?;
    assert_eq!(sdk.state(HoldOf::new(hold)).await?.value.unwrap().preimage, Some(preimage));
    Ok(of_version_4(me.address(), asset, hold))
}

#[test]
fn every_method_and_every_route_answers_and_refuses() {
    let mut devnet = Devnet::start(4);
    let chain = devnet.chain();
    chain.wait_until_voting();
    let node = &chain.nodes[0];
    let url = devnet.manifest().validators[0].rpc.clone();
    let id = chain.genesis.chain_id();
    let mut wallet = devnet.wallets().remove(0);
    let sent = fill(node, &mut wallet);
    let cases = cases(node, &mut wallet, &sent, &evidence(&devnet, id));

    let described: Value = node.call("rpc.discover", &json!({})).unwrap();
    let methods: BTreeSet<_> =
        described["methods"].as_array().unwrap().iter().map(|one| one["name"].as_str().unwrap()).collect();
    // These need a vault and a token, which `private_api.rs` has. Here, they must be refused.
    let (private, methods): (BTreeSet<_>, BTreeSet<_>) =
        methods.into_iter().partition(|method| method.starts_with("private_"));
    // These need a collection, which `disclosures.rs` has.
    let of_collections = BTreeSet::from(["vaults", "collection", "collection_record", "collection_records"]);
    let methods = &methods ^ &of_collections;
    // This needs an organisation's admin, which `tests/books/names.py` has.
    let methods = &methods ^ &BTreeSet::from(["account_name"]);
    // These need a service, which `services.rs` has.
    let methods = &methods ^ &BTreeSet::from(["available_services", "service_query"]);
    let methods =
        &methods ^ &of_version_4(wallet.address(), AssetId::NATIVE, Word::ZERO).into_keys().collect();
    assert_eq!(methods, cases.keys().copied().collect(), "each method has a case");
    let api = openapi(&url);
    assert!(private.contains("private_put"));
    for method in private {
        assert_eq!(
            node.call::<Value>(method, &json!({})).unwrap_err().reason(),
            Some("unauthenticated"),
            "{method}"
        );
        assert_eq!(by_rest(&url, &api, method, &json!({})), Err("unauthenticated".to_owned()), "{method}");
    }

    check_cases(node, &url, &cases);
    for (path, part) in [
        ("/livez", "ok"),
        ("/readyz?min_peers=3&max_behind=2", "ok"),
        ("/metrics", "quorate_height"),
        ("/explorer", "<html"),
        ("/v1/events?since=0&query=type%3Dblock", ""),
    ] {
        let mut answer = ureq::get(&format!("{url}{path}")).call().unwrap();
        assert_eq!(answer.status(), 200, "{path}");
        if !part.is_empty() {
            assert!(answer.body_mut().read_to_string().unwrap().contains(part), "{path}");
        }
    }
    attestations(&chain);
    devnet.stop();
}

/// Checks that each validator signs an attestation of its position in the chain for the requesting client.
fn attestations(chain: &Chain) {
    let genesis = chain.genesis.to_state();
    for (index, node) in chain.nodes.iter().enumerate() {
        let challenge = Digest([index as u8 + 1; 32]);
        let signed: SignedAttestation = node.call("attest", &json!({ "challenge": challenge })).unwrap();
        assert_eq!(signed.verify(challenge, &genesis.validators, genesis.chain), Ok(()));
        assert_eq!(usize::from(signed.validator.0), index);
        assert!(signed.attestation.height.0 > 0);
    }
}

#[test]
fn two_of_four_stop_and_health_names_them() {
    let mut devnet = Devnet::start(4);
    let chain = devnet.chain();
    chain.wait_until_voting();
    let healthy = || chain.nodes[0].health().is_ok_and(|health| health.status == HealthStatus::Ok);
    wait_until("all validators are heard", healthy);
    let stopped = &devnet.manifest().validators[2..];
    let signal = |signal| {
        for validator in stopped {
            kill_process(Pid::from_raw(i32::try_from(validator.pid).unwrap()).unwrap(), signal).unwrap();
        }
    };
    signal(Signal::STOP);
    let began = Instant::now();
    let mut reason = String::new();
    wait_until("health says why", || {
        let health = chain.nodes[0].health().unwrap();
        reason = health.reason.unwrap_or_default();
        health.status == HealthStatus::NoQuorum && health.absent.len() == 2
    });
    println!("health named both after {:?}", began.elapsed());
    for part in ["validator 2 (validator-2)", "validator 3 (validator-3)", "3 are needed", "Start 1 of them"]
    {
        assert!(reason.contains(part), "{part}: {reason}");
    }
    let url = &devnet.manifest().validators[0].rpc;
    let why = run(&["why", "--rpc", url]);
    assert_eq!(why.status.code(), Some(1));
    assert!(text(&why).contains("No block can be committed"));
    signal(Signal::CONT);
    wait_until("all validators are heard again", healthy);
    devnet.stop();
}

#[test]
fn a_verifying_client_believes_the_genesis_document_alone() {
    let mut devnet = Devnet::start(1);
    let url = devnet.manifest().validators[0].rpc.clone();
    let node = client(url.rsplit(':').next().unwrap().parse().unwrap());
    let mut wallet = devnet.wallets().remove(0);
    fill(&node, &mut wallet);
    let genesis = devnet.chain().genesis.to_state();
    let mut verifying =
        VerifyingClient::new(node.clone(), LightClient::new(genesis.chain, genesis.validators.clone()));
    let call = || quorate_rpc_client::types::state::Account::new(wallet.address());
    assert_eq!(verifying.state(call()).unwrap().value.unwrap().nonce, wallet.nonce);
    let other = LightClient::new(ChainId([1; 32]), genesis.validators);
    let mut doubting = VerifyingClient::new(node, other);
    assert!(matches!(doubting.state(call()), Err(ClientError::Proof(_))));
    let file = devnet.beside("proof.json");
    let file = file.to_str().unwrap();
    let genesis = devnet.dir().join("validator-0/genesis.json");
    let address = format!("address={}", wallet.address());
    succeed(&["proof", "save", "account", &address, "--out", file, "--rpc", &url]);
    devnet.stop();
    let verified = succeed(&["proof", "verify", file, "--genesis", genesis.to_str().unwrap()]);
    assert!(verified.starts_with("proven for height 1"), "{verified}");
}
