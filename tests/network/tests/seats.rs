//! Tests validator set changes on a running chain, through the commands that the validators' operators use.

use crate::chain::client;
use crate::command_checks::command_line;
use crate::devnet::Devnet;
use crate::files::proxy;
use crate::nodes::Node;
use crate::program::{assert_says, fail, succeed, wait_until};
use quorate_genesis::HotKeys;
use quorate_rpc_client::Client;
use quorate_types::Epoch;
use rustix::process::Signal;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

pub(crate) fn path(path: impl AsRef<Path>) -> String {
    path.as_ref().to_str().unwrap().to_owned()
}

impl Devnet {
    /// Returns a client for the validator with this index, or for a new node on the ports of that index.
    pub(crate) fn node(&self, index: u16) -> Client {
        client(self.base_port + 2 * index)
    }

    /// Returns the arguments of a `quorate validator` command that connects to the node `asked`.
    fn validator(&self, asked: u16, words: &[&str]) -> Vec<String> {
        let rpc = format!("http://127.0.0.1:{}", self.base_port + 2 * asked);
        [&["validator"], words, &["--rpc", &rpc]].concat().into_iter().map(str::to_owned).collect()
    }

    /// Returns the arguments of a `quorate validator` command that sends a transaction, including the paying
    /// account's key.
    pub(crate) fn change(&self, asked: u16, words: &[&str]) -> Vec<String> {
        self.validator(asked, &[words, &["--key", &path(&self.manifest().accounts[1].key_file)]].concat())
    }

    /// Has a validator's organisation (member) approve a governance proposal, and returns the path of its
    /// approval file.
    pub(crate) fn approve(&self, member: u16, name: &str, what: &[&str]) -> String {
        let home = path(self.home(member.into()));
        let out = path(self.beside(&format!("{name}-{member}.yes")));
        succeed(&self.validator(member, &[&["approve", "--home", &home, "--out", &out], what].concat()));
        out
    }

    /// Has three validators' organisations (members) approve a governance proposal, applies it, and waits
    /// until all validators have its block.
    pub(crate) fn decide(&self, options: &[&str]) {
        let first = self.approve(0, "proposal", options);
        let [second, third] = [1, 2].map(|member| self.approve(member, "proposal", &[&first]));
        succeed(&self.change(0, &["apply", &first, &second, &third]));
        self.chain().wait_for_height(self.node(0).status().unwrap().height);
    }

    pub(crate) fn ask(&self, words: &[&str]) -> String {
        succeed(&[&["devnet", "--dir", &path(self.dir())], words].concat())
    }

    /// Commits a payment through validator 0.
    pub(crate) fn pay(&self) {
        let chain = self.chain();
        let mut wallets = self.wallets();
        let to = wallets[1].address();
        wallets[0].ask_nonce(&chain.nodes[0]);
        chain.transfer(0, &mut wallets[0], to, 1);
    }

    pub(crate) fn wait_until_it_votes(&self, index: u16, epoch: u64) {
        wait_until(&format!("node {index} votes in epoch {epoch}"), || {
            self.node(index).status().is_ok_and(|status| status.voting && status.epoch == Epoch(epoch))
        });
    }

    /// Writes the genesis document and a configuration into `home`, for a node on the ports of this index.
    pub(crate) fn furnish(&self, home: &Path, index: u16, more: &str) {
        let rpc = self.base_port + 2 * index;
        let p2p = self.base_port + 2 * index + 1;
        fs::create_dir_all(home).unwrap();
        fs::copy(self.dir().join("genesis.json"), home.join("genesis.json")).unwrap();
        let config = format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n{more}\n");
        fs::write(home.join("config.toml"), config).unwrap();
    }
}

/// Returns a node's secret consensus key in the form in which its key file stores it.
pub(crate) fn secret(home: &Path) -> String {
    let secret = hex::encode(*HotKeys::all(home).unwrap()[0].consensus().secret().seed());
    assert!(is_in(&home.join("keys"), &secret));
    secret
}

fn is_in(keys: &Path, secret: &str) -> bool {
    let has = |file: fs::DirEntry| fs::read_to_string(file.path()).is_ok_and(|text| text.contains(secret));
    fs::read_dir(keys).unwrap().flatten().any(has)
}

#[test]
fn r46_a_fifth_joins_two_leave_and_their_keys_are_erased() {
    let mut devnet = Devnet::start(4);
    let said = devnet.ask(&["--join"]);
    assert_says(&said, &["$ quorate keys new", "$ quorate validator approve", "$ quorate validator join"]);
    assert_says(&said, &["3 of 4", "4 of 5", "validator-4 has joined the validator set and is voting"]);
    (0..5).for_each(|index| devnet.wait_until_it_votes(index, 1));
    let old = secret(&devnet.home(1));
    let [first, second] = ["validator-1", "validator-2"]
        .map(|name| [0, 2, 3, 4].map(|member| devnet.approve(member, name, &["--remove", name])));
    let all: Vec<_> = first.iter().chain(&second).map(String::as_str).collect();
    let remove = |name, files: &[&str]| devnet.change(0, &[&["remove", name], files].concat());
    assert_says(
        &fail(&remove("validator-1", &all[1..])),
        &["1 more of validator-0, validator-1", "approves a different proposal"],
    );
    assert_says(&succeed(&remove("validator-1", &all)), &["can now be shut down", "3 of 4"]);
    wait_until("the leaver's key is erased", || !is_in(&devnet.home(1).join("keys"), &old));
    devnet.kill(1);
    // These approvals were signed before the validators were renumbered. Without validator 2, the new one's
    // vote is needed.
    devnet.kill(2);
    succeed(&remove("validator-2", &all));
    devnet.stop();
    let _nodes = [0, 4].map(|index| Node::start(&devnet.home(index)));
    devnet.wait_until_it_votes(0, 3);
    devnet.pay();
}

/// Checks a key rotation while another validator is down (R46). The epoch's first certificate then needs the
/// new key's vote, over a new connection.
#[test]
fn r46_keys_are_renewed_while_another_validator_is_silent() {
    let devnet = Devnet::start(4);
    let home = devnet.home(3);
    let old = secret(&devnet.home(3));
    devnet.kill(2);
    let elsewhere = devnet.beside("elsewhere");
    devnet.furnish(&elsewhere, 4, "");
    wait_until("it is missed", || devnet.node(0).health().unwrap().present == 3);
    let identity = path(home.join("keys/identity.json"));
    let said = fail(&devnet.change(0, &["renew", "--home", &path(&elsewhere), "--identity", &identity]));
    assert_says(&said, &["after the change, 3 of 4", "validator-2 is unreachable"]);
    assert!(!elsewhere.join("keys").exists(), "no keys are left lying about");
    let mixed_up = devnet.change(0, &["renew", "--home", &path(devnet.home(0)), "--identity", &identity]);
    assert_says(&fail(&mixed_up), &["is the directory of validator-0"]);
    let renew = devnet.change(3, &["renew", "--home", &path(&home)]);
    assert_says(&succeed(&renew), &["has erased the old ones"]);
    wait_until("the old key is erased", || !is_in(&home.join("keys"), &old));
    devnet.pay();
    assert_says(&fail(&renew), &["ten minutes"]);
    // The absent validator returns to changed keys, and the rotated one restarts from its new vote log.
    devnet.kill(3);
    devnet.ask(&["--restart", "2"]);
    devnet.ask(&["--restart", "3"]);
    devnet.kill(1);
    devnet.pay();
}

/// Returns the arguments that rotate the keys of validator 0 through the node at `url`.
fn renew_through(devnet: &Devnet, url: &str) -> Vec<String> {
    let line = format!("validator renew --home @net/validator-0 --key @net/accounts/demo-1.json --rpc {url}");
    command_line(devnet, &line)
}

#[test]
fn a_rotation_that_commits_between_two_queries_is_completed() {
    let devnet = Devnet::start(4);
    let first_set = OnceLock::<Value>::new();
    let was_replayed = Arc::new(AtomicBool::new(false));
    let replayed = Arc::clone(&was_replayed);
    // The first query after the commit still gets the old validator set, as if it had come just before.
    let url = proxy(devnet.spare_port(0), &devnet.manifest().validators[0].rpc, move |request, ask| {
        let mut response: Value = serde_json::from_slice(&ask(&request)).unwrap();
        if request["method"] == "validators" {
            let old = first_set.get_or_init(|| response["result"].clone());
            let has_changed = old["set_hash"] != response["result"]["set_hash"];
            if has_changed && !replayed.swap(true, Ordering::Relaxed) {
                response["result"] = old.clone();
            }
        }
        response.to_string().into_bytes()
    });
    assert_says(&succeed(&renew_through(&devnet, &url)), &["has erased the old ones"]);
    assert!(was_replayed.load(Ordering::Relaxed));
}

#[test]
fn a_rotation_through_an_isolated_node_is_not_taken_for_a_new_validator() {
    let devnet = Devnet::start(1);
    let url = proxy(devnet.spare_port(0), &devnet.manifest().validators[0].rpc, |request, ask| {
        let mut response: Value = serde_json::from_slice(&ask(&request)).unwrap();
        if request["method"] == "status" {
            response["result"]["voting"] = Value::Bool(false);
        }
        response.to_string().into_bytes()
    });
    let error = fail(&renew_through(&devnet, &url));
    assert_says(&error, &["has no peers", "disaster-recovery.md"]);
    assert!(!error.contains("validator approve"), "{error}");
}

#[test]
fn r47_a_wiped_validator_comes_back_with_new_keys() {
    let devnet = Devnet::start(4);
    devnet.pay();
    for (epoch, index, lost) in [(1, 3, ""), (2, 2, "data")] {
        let home = devnet.home(index.into());
        let old = secret(&home);
        devnet.kill(index.into());
        fs::remove_dir_all(home.join(lost)).unwrap();
        assert_says(
            &devnet.ask(&["--restart", &index.to_string()]),
            &["$ quorate validator renew", "--trust"],
        );
        devnet.wait_until_it_votes(index, epoch);
        assert!(!is_in(&home.join("keys"), &old));
    }
    devnet.kill(1);
    devnet.pay();
}

/// Checks that a validator that missed two epochs, including its own key rotation, is still admitted with its
/// old network key (R50).
#[test]
fn r50_who_was_behind_at_its_own_renewal_is_still_let_in() {
    let devnet = Devnet::start(4);
    devnet.kill(3);
    succeed(&devnet.change(0, &["renew", "--home", &path(devnet.home(3))]));
    succeed(&devnet.change(0, &["renew", "--home", &path(devnet.home(2))]));
    devnet.ask(&["--restart", "3"]);
    devnet.wait_until_it_votes(3, 2);
    devnet.signal(1, Signal::KILL);
    devnet.pay();
    wait_until("one key is left", || HotKeys::found(&devnet.home(3)).unwrap().len() == 1);
}

#[test]
fn r46b_a_newcomer_must_be_heard_and_refuses_another_chain_than_it_was_told() {
    let devnet = Devnet::start(4);
    let home = devnet.beside("bank-e");
    let address = format!("127.0.0.1:{}", devnet.spare_port(1));
    succeed(&["keys", "new", "--home", &path(&home), "--name", "bank-e", "--address", &address]);
    succeed(&devnet.change(0, &["renew", "--home", &path(devnet.home(0))]));
    let first = devnet.approve(0, "e", &[&path(home.join("card.json")), "--for", "validator-1"]);
    let [second, third] = [1, 2].map(|member| devnet.approve(member, "e", &[&first]));

    devnet.furnish(&home, 4, "");
    let wrong = ["node", "--home", &path(&home), "--trust", &format!("1:{}", "ab".repeat(32))];
    assert_says(&fail(&wrong), &["the node stopped", "--trust is 1:abab"]);
    assert_says(&fail(&wrong), &["--trust is 1:abab"]);
    let status: Value = serde_json::from_str(&succeed(&devnet.validator(0, &["status", "--json"]))).unwrap();
    devnet.furnish(&home, 4, &format!("trust = {}", status["trust"]));
    // It starts with a network key that nobody admits, like a node that missed its rotation, and then tries
    // its other key.
    HotKeys::make(&home).unwrap();
    let _node = Node::start(&home);
    wait_until("three admit it", || {
        devnet.node(4).status().is_ok_and(|status| status.peers == 3 && status.epoch.0 == 1)
    });

    let join = ["join", &first, &second, &third, "--home", &path(&home)];
    assert_says(&fail(&devnet.change(0, &join)), &["needs the node of bank-e"]);
    assert_says(&fail(&devnet.change(4, &join)), &["not connected to validator-3", "--without validator-3"]);
    let join = devnet.change(4, &[&join[..], &["--without", "validator-3"]].concat());
    assert_says(&succeed(&join), &["validator-1 can now be shut down"]);
    assert_says(&succeed(&join), &["bank-e has joined the validator set"]);
    devnet.kill(1);
    devnet.kill(2);
    devnet.pay();
}
