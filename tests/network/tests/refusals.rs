//! Tests that a node refuses to start on a directory that is in use or belongs to another chain or key.

use crate::devnet::Devnet;
use crate::program::{assert_says, fail};
use quorate_genesis::Genesis;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// Starts a node that must refuse to run, and returns its error. It uses other ports than the running node.
fn refused(home: &Path) -> String {
    let home = home.to_str().unwrap();
    fail(&["node", "--home", home, "--rpc-listen", "127.0.0.1:0", "--p2p-listen", "127.0.0.1:0"])
}

#[test]
fn a_second_process_on_a_folder_and_a_folder_of_another_chain_are_refused() {
    let mut devnet = Devnet::start(4);
    let chain = devnet.chain();
    let mut wallets = devnet.wallets();
    let receiver = wallets[1].address();
    chain.transfer(0, &mut wallets[0], receiver, 1);

    let home = devnet.home(0);
    assert_says(&refused(&home), &["in use by another process", home.to_str().unwrap()]);
    let dir = devnet.dir();
    assert_says(&fail(&["devnet", "--dir", dir.to_str().unwrap()]), &["a devnet is running"]);
    // The running node is unaffected.
    chain.transfer(0, &mut wallets[0], receiver, 1);
    devnet.stop();

    // The same members, another chain.
    let path = home.join("genesis.json");
    let ours = fs::read_to_string(&path).unwrap();
    let genesis = Genesis::from_json(&ours).unwrap();
    let cards = genesis.members().to_vec();
    let accounts = genesis.accounts()[..2].to_vec();
    let other =
        Genesis::merge(cards, accounts, genesis.parameters().clone(), "other", genesis.timestamp_ms());
    let other = other.unwrap();
    fs::write(&path, other.to_json().unwrap()).unwrap();
    let found = genesis.chain_id().to_string();
    let expected = other.chain_id().to_string();
    assert_says(&refused(&home), &["holds the chain", &found, &expected]);
    fs::write(&path, ours).unwrap();

    for name in ["consensus", "network"] {
        let key = home.join(format!("keys/{name}.json"));
        fs::set_permissions(&key, Permissions::from_mode(0o644)).unwrap();
        assert_says(&refused(&home), &["can be read by others", "644", key.to_str().unwrap()]);
        fs::set_permissions(&key, Permissions::from_mode(0o600)).unwrap();
    }

    let record = home.join("data/journal/votes/RECORD");
    let away = devnet.beside("RECORD");
    fs::rename(&record, &away).unwrap();
    assert_says(&refused(&home), &["vote log", "is missing", "must not vote"]);
    // The vote log of another key is rejected.
    fs::copy(devnet.home(1).join("data/journal/votes/RECORD"), &record).unwrap();
    assert_says(&refused(&home), &["does not belong to this consensus key"]);
    fs::rename(&away, &record).unwrap();

    // So is a journal of another kind, or with another node's votes.
    let segment = |node, kind| devnet.home(node).join(format!("data/journal/{kind}/0000000001.journal"));
    let blocks = segment(0, "chain");
    let votes = segment(0, "votes");
    let swap = |one: &Path, other: &Path| {
        fs::rename(one, &away).unwrap();
        fs::rename(other, one).unwrap();
        fs::rename(&away, other).unwrap();
    };
    swap(&blocks, &votes);
    assert_says(&refused(&home), &[blocks.to_str().unwrap(), "belongs to the vote log"]);
    swap(&blocks, &votes);
    swap(&votes, &segment(1, "votes"));
    assert_says(&refused(&home), &[votes.to_str().unwrap(), "this directory is for the vote log"]);
    swap(&votes, &segment(1, "votes"));

    // Nothing was harmed.
    devnet.start_again();
    chain.transfer(0, &mut wallets[0], receiver, 1);
    chain.check_all_blocks();
    devnet.stop();
}
