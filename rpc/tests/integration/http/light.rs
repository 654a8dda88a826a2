//! Tests of a light client against attackers who have stolen all keys of past epochs.

use crate::http::history::Step::{self, Empty, Join, Late, Pay, Renew, Replace};
use crate::http::history::after;
use crate::http::node::{CHAIN, NAUGHTY, Node, alice, payment, validators};
use crate::http::proofs::liar;
use quorate_rpc_client::{Client, ClientError, SavedFork, TrustFile, VerifyingClient};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{HeaderAt, Tx};
use quorate_rpc_types::state::Account;
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::proof::{Fork, LightClient, ProofError, TrustedCheckpoint};
use quorate_types::{ChainId, Epoch, Height, View};
use serde_json::{Value, json};
use std::os::unix::fs::{MetadataExt, chown};
use std::sync::{Arc, Mutex};
use tempfile::TempDir;

/// The honest chain, whose epochs 0 and 1 end at heights 1 and 4.
const TRUTH: [Step; 5] = [Renew(3, 13), Pay(5), Empty, Replace(1, 5), Empty];

fn genesis() -> LightClient {
    LightClient::new(CHAIN, validators())
}

fn client(node: &Node, trusted: LightClient) -> VerifyingClient {
    VerifyingClient::new(Client::new(&node.url("")).unwrap(), trusted)
}

fn file(folder: &TempDir) -> TrustFile {
    TrustFile::new(folder.path().join("known.json"), genesis())
}

/// Returns a verifying client that starts from the trust file (its saved validator sets) in `folder`, like a
/// new run of a program.
fn run(node: &Node, folder: &TempDir) -> VerifyingClient {
    client(node, file(folder).load().unwrap()).keeping(file(folder))
}

fn having_seen(node: &Node) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    balance(run(node, &folder)).unwrap();
    folder
}

fn balance(mut client: VerifyingClient) -> Result<u128, ProofError> {
    match client.possibly_stale(Account::new(alice())) {
        Ok(found) => Ok(found.value.unwrap().balances[0].amount.0),
        Err(ClientError::Proof(error)) => Err(error),
        Err(error) => panic!("{error}"),
    }
}

fn fork(client: VerifyingClient) -> Fork {
    match balance(client) {
        Err(ProofError::Fork(fork)) => *fork,
        other => panic!("no fork: {other:?}"),
    }
}

fn pin(node: &Node, epoch: u64) -> TrustedCheckpoint {
    TrustedCheckpoint {
        epoch: Epoch(epoch),
        set: node.reader.validators_of(Epoch(epoch)).unwrap().unwrap().hash(),
    }
}

#[test]
fn stolen_keys_fool_a_newcomer_and_give_evidence_to_whoever_has_seen_their_end() {
    let folder = having_seen(&after(&TRUTH));
    let known = file(&folder).load().unwrap();
    for (more, conflict, equivocated) in [
        (&[Empty, Empty][..], "different blocks", true),
        (&[Empty; 5], "no say any more", false),
        (&[Empty, Join(7), Empty], "different blocks", true),
        (&[Join(7), Join(8), Join(9), Empty], "different blocks", false),
    ] {
        let thief = after(&[&[Renew(3, 13), Pay(900)], more].concat());
        assert_eq!(balance(client(&thief, genesis())), Ok(100));
        let forked = genesis().verify_fork(&fork(run(&thief, &folder))).unwrap();
        let names: Vec<_> = forked.signed_both.iter().map(|seat| &*seat.name).collect();
        assert_eq!((forked.epoch, names), (Epoch(1), vec![NAUGHTY, "validator-1", "validator-3"]));
        assert!(forked.conflict.contains(conflict) && forked.equivocated == equivocated, "{forked:?}");
        assert_eq!(file(&folder).load().unwrap(), known);
    }
    let dated_today = fork(run(&after(&[Renew(3, 13), Late]), &folder));
    assert!(genesis().verify_fork(&dated_today).unwrap().conflict.contains("a later time"));
}

#[test]
fn a_block_forged_into_an_ended_epoch_is_neither_the_latest_nor_history() {
    let honest = after(&[&[Pay(5)][..], &[Empty; 120], &[Join(4), Empty]].concat());
    let thief = after(&[Pay(900)]);
    let folder = having_seen(&honest);
    assert_eq!(balance(run(&thief, &folder)), Err(ProofError::Outdated { epoch: Epoch(0), known: Epoch(1) }));
    let latest =
        client(&thief, file(&folder).load().unwrap()).block(HeaderAt { height: At::Latest, prove: true });
    assert!(matches!(latest, Err(ClientError::Proof(ProofError::Outdated { .. }))));
    let paid = |amount| Tx { id: payment(0, amount).id(), prove: true };
    assert_eq!(run(&honest, &folder).block(paid(5)).unwrap().height, Height(1));
    // The attacker serves no headers, its own headers, or the true ones.
    let forged = crate::http::client::call(&thief, "tx", &json!(paid(900)));
    let lie = move |method: &str, answer: &mut Value| {
        if method == "tx" {
            *answer = forged.clone()
        }
    };
    let longer = after(&[&[Pay(900)][..], &[Empty; 121]].concat());
    for url in [thief.url(""), longer.url(""), liar(&honest, Arc::new(Mutex::new(Box::new(lie))))] {
        let mut client = VerifyingClient::new(Client::new(&url).unwrap(), file(&folder).load().unwrap());
        let error = client.block(paid(900)).unwrap_err().to_string();
        assert!(error.contains("the verified last block of its epoch"), "{error}");
        assert!(client.allow_retired_keys().block(paid(900)).is_ok());
    }
    // The true headers are refused too if they come one at a time.
    let shorten = |method: &str, answer: &mut Value| {
        if method == "blockchain" {
            answer["result"]["blocks"].as_array_mut().unwrap().truncate(1);
        }
    };
    let slow = Client::new(&liar(&honest, Arc::new(Mutex::new(Box::new(shorten))))).unwrap();
    assert!(VerifyingClient::new(slow, file(&folder).load().unwrap()).block(paid(5)).is_err());
}

#[test]
fn the_genesis_document_of_another_chain_is_named_as_a_cause() {
    let node = after(&[Pay(5)]);
    let mut client = client(&node, LightClient::new(ChainId([1; 32]), validators()));
    let error = client.possibly_stale(Account::new(alice())).unwrap_err().to_string();
    assert!(error.ends_with("Check that the genesis document is this chain's"), "{error}");
}

#[test]
fn the_last_block_of_an_epoch_is_the_latest_until_the_next_one_opens() {
    let node = after(&TRUTH[..4]);
    let folder = having_seen(&after(&TRUTH));
    assert_eq!(balance(run(&node, &folder)), Ok(995));
}

#[test]
#[ignore = "needs root, to give a file to another user"]
fn a_trust_file_that_root_extends_keeps_its_owner() {
    let folder = having_seen(&after(&TRUTH[..2]));
    let path = folder.path().join("known.json");
    chown(&path, Some(5), Some(6)).expect("skipped: only root can give a file to another user");
    balance(run(&after(&TRUTH), &folder)).unwrap();
    assert_eq!(file(&folder).load().unwrap().epoch(), Epoch(2));
    assert_eq!(path.metadata().map(|file| (file.uid(), file.gid())).unwrap(), (5, 6));
}

#[test]
fn r50_a_pin_admits_one_set_and_no_keys_from_before_it() {
    let honest = after(&TRUTH);
    let other = after(&[Renew(3, 13), Pay(900), Join(7), Empty]);
    let short = after(&[Renew(3, 13), Pay(900)]);
    // From genesis, the client skips to the trusted checkpoint. From epoch 1, it follows the changes.
    for (folder, first) in [(tempfile::tempdir().unwrap(), 2), (having_seen(&short), 0)] {
        let known = file(&folder).load().unwrap();
        let pinned = known.clone().pinned(pin(&honest, 2)).unwrap();
        let ask = |node| balance(client(node, pinned.clone()).keeping(file(&folder)));
        assert!(matches!(ask(&other), Err(ProofError::NotPinned { .. })));
        assert!(matches!(ask(&short), Err(ProofError::BeforePin { .. })));
        assert_eq!(file(&folder).load().unwrap(), known, "nothing is kept of them");
        assert_eq!(ask(&honest), Ok(995));
        let known = file(&folder).load().unwrap();
        assert_eq!((known.first_epoch(), known.epoch()), (Epoch(first), Epoch(2)));
        assert!(balance(run(&other, &folder)).is_err() && balance(run(&short, &folder)).is_err());
        assert!(matches!(known.pinned(pin(&other, 2)), Err(ProofError::NotPinned { .. })));
        for (node, holds) in [(&honest, true), (&other, false), (&short, false)] {
            let saved = Client::new(&node.url("")).unwrap().save_proof("header", json!({})).unwrap();
            assert_eq!(saved.verify(pinned.clone()).is_ok(), holds);
        }
    }
}

#[test]
fn evidence_accuses_only_who_signed_a_contradiction() {
    let honest = after(&TRUTH);
    let thief = after(&[Empty]);
    let fork = fork(run(&thief, &having_seen(&honest)));
    let resigned = |mut block: quorate_types::CertifiedHeader, view, signers: &[u16]| {
        block.commit.view = View(view);
        block.commit = commit_certificate(CHAIN, block.commit.vote(), signers);
        genesis().verify_fork(&Fork { other: block, ..fork.clone() })
    };
    let forked = resigned(fork.other.clone(), 1, &[1, 2, 3]).unwrap();
    let names: Vec<_> = forked.signed_both.iter().map(|seat| &*seat.name).collect();
    assert_eq!((names, forked.equivocated), (vec!["validator-1", "validator-3"], false));
    assert!(resigned(fork.other.clone(), 0, &[1, 2]).is_err(), "no quorum");
    assert!(resigned(fork.one.clone(), 1, &[1, 2, 3]).is_err(), "one block, certified twice");
    let known = file(&having_seen(&honest)).load().unwrap();
    let blocks: Vec<_> =
        (1..=5).map(|height| honest.reader.block(Height(height)).unwrap().unwrap().certified()).collect();
    assert!(blocks.iter().all(|one| blocks.iter().all(|other| known.compare(one, other).is_ok())));

    let mut saved = json!(SavedFork::new(fork, &known).unwrap());
    let holds =
        |saved: &Value| serde_json::from_value::<SavedFork>(saved.clone()).unwrap().verify(genesis()).is_ok();
    assert!(holds(&saved));
    saved["finding"]["signed_both"][1]["name"] = json!("validator-2");
    assert!(!holds(&saved));
}

#[test]
fn evidence_of_whoever_began_at_a_pin_is_checked_by_that_pin() {
    let honest = after(&TRUTH);
    let pinned = genesis().pinned(pin(&honest, 1)).unwrap();
    let mut follower = client(&honest, pinned.clone());
    follower.learn_all().unwrap();
    let fork = fork(client(&after(&[Renew(3, 13), Join(7), Empty]), follower.trusted().clone()));
    assert_eq!(genesis().verify_fork(&fork), Err(ProofError::UnknownEpoch(Epoch(1))));
    assert_eq!(pinned.verify_fork(&fork).unwrap().epoch, Epoch(1));
}

#[test]
fn an_end_with_the_same_height_and_next_set_but_another_block_conflicts() {
    let folder = having_seen(&after(&[Pay(5), Join(4), Empty]));
    let forged = file(&having_seen(&after(&[Pay(900), Join(4), Empty]))).load().unwrap();
    let known = file(&folder).load().unwrap();
    assert_eq!(forged.validators(Epoch(1)), known.validators(Epoch(1)));
    assert_eq!(forged.end_of(Epoch(0)), known.end_of(Epoch(0)));
    assert!(!forged.continues(&known) && file(&folder).keep(&forged).is_err());
}

#[test]
fn the_file_only_grows_and_nothing_else_is_written_over() {
    let [old, new, other] = [&TRUTH[..2], &TRUTH, &[Join(7), Join(8), Join(9), Empty]]
        .map(|steps| file(&having_seen(&after(steps))).load().unwrap());
    let folder = tempfile::tempdir().unwrap();
    std::thread::scope(|scope| {
        for known in [&old, &old, &new, &old, &old] {
            scope.spawn(|| file(&folder).keep(known).unwrap());
        }
    });
    file(&folder).keep(&old).unwrap();
    assert!(file(&folder).keep(&other).is_err());
    assert_eq!((file(&folder).load().unwrap(), folder.path().read_dir().unwrap().count()), (new.clone(), 1));
    let path = folder.path().join("known.json");
    for foreign in
        ["a secret".to_owned(), json!(LightClient::new(ChainId([1; 32]), validators())).to_string()]
    {
        std::fs::write(&path, &foreign).unwrap();
        assert!(file(&folder).load().is_err() && file(&folder).keep(&new).is_err());
        assert_eq!(std::fs::read_to_string(&path).unwrap(), foreign);
    }
    // This is the format that released versions write.
    std::fs::write(&path, json!({ "chain": CHAIN, "sets": json!(old)["sets"], "ends": [1] }).to_string())
        .unwrap();
    assert_eq!(balance(run(&after(&TRUTH), &folder)), Ok(995));
    assert!(matches!(balance(run(&after(&[Empty; 3]), &folder)), Err(ProofError::SetChange { .. })));
}
