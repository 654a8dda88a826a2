//! The node directories that each release has written open whole, and their chains continue. `tests/releases/data/README.md`
//! describes them.

use crate::chain::{Chain, block, client};
use crate::devnet::reserve_ports;
use crate::nodes::Node;
use crate::program::{in_repository, program, show_log, succeed, wait_until};
use crate::seats::path;
use crate::wallet::Wallet;
use quorate_genesis::Genesis;
use quorate_types::{AccountId, Height};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const DATA: &str = "tests/releases/data";

/// The end of a stored chain.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Expected {
    height: Height,
    block_hash: String,
    state_root: String,
    /// The balances of some accounts, in the form of the API.
    balances: BTreeMap<AccountId, Value>,
}

#[test]
fn release_0_1_0_opens_whole_and_continues() {
    check("0.1.0");
}

#[test]
fn release_0_4_0_opens_whole_and_continues() {
    check("0.4.0");
}

#[test]
fn release_0_5_0_opens_whole_and_continues() {
    check("0.5.0");
}

#[test]
fn release_0_6_0_opens_whole_and_continues() {
    check("0.6.0");
}

fn check(release: &str) {
    let expected: Expected =
        serde_json::from_slice(&fs::read(in_repository(&format!("{DATA}/{release}.json"))).unwrap()).unwrap();
    let stored = Stored::unpack(release);
    let ledgers: Vec<_> = stored.homes().filter(|home| home.join("data/chain").exists()).collect();
    assert!(!ledgers.is_empty());
    for home in &ledgers {
        assert_eq!(replay(home)["height"], expected.height.0);
    }

    let (first_port, _reservation) = reserve_ports();
    let (chain, mut nodes) = stored.start(first_port);
    chain.wait_until_voting();
    chain.wait_for_height(expected.height);
    for node in &chain.nodes {
        let last = block(node, expected.height.0);
        assert_eq!(last["hash"], expected.block_hash);
        assert_eq!(last["result"]["state_root"], expected.state_root);
        for (address, balances) in &expected.balances {
            let account: Value = node.call("account", &json!({ "address": address })).unwrap();
            assert_eq!(&account["balances"], balances, "{address}");
        }
    }

    // The nodes are only just a quorum, so each one must vote with its stored keys and vote log.
    let mut payer = Wallet::load(&stored.0.path().join("accounts/demo-1.json"), chain.genesis.chain_id());
    payer.ask_nonce(&chain.nodes[0]);
    let paid = chain.transfer(0, &mut payer, *expected.balances.keys().next().unwrap(), 1);
    chain.wait_for_height(paid.height);
    for (home, node) in stored.homes().zip(&chain.nodes) {
        if home.join("data/history").exists() {
            wait_until("the index is complete", || node.call::<Value>("list_accounts", &json!({})).is_ok());
        }
    }

    nodes.iter_mut().for_each(Node::stop);
    for home in &ledgers {
        assert!(replay(home)["height"].as_u64() >= Some(paid.height.0));
        assert!(!home.join("data/state.damaged-1").exists(), "the store was rebuilt instead of migrated");
    }
}

/// Verifies the ledger of a stopped node and executes its blocks again. Returns the report.
pub(crate) fn replay(home: &Path) -> Value {
    let report = succeed(&["ledger", "verify", "--execute", "--json", "--home", &path(home)]);
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!((&report["whole"], &report["executed_to"]), (&json!(true), &report["height"]), "{report}");
    report
}

/// An unpacked devnet.
struct Stored(tempfile::TempDir);

impl Stored {
    /// The first port in the stored configuration files. Validator `i` has the API at `2 * i` after it, and then the peer port.
    const FIRST_PORT: u16 = 27_100;

    fn unpack(release: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        // The tests need Python anyway, whereas `tar` would also need the program `xz`.
        let mut tar = Command::new("python3");
        let archive = in_repository(&format!("{DATA}/{release}.tar.xz"));
        tar.args(["-m", "tarfile", "--extract", &archive]).current_dir(&directory);
        assert!(tar.status().unwrap().success());
        Self(directory)
    }

    fn home(&self, index: u16) -> PathBuf {
        self.0.path().join(format!("validator-{index}"))
    }

    /// Returns the indexes of the validators that can start.
    fn indexes(&self) -> impl Iterator<Item = u16> {
        (0..4).filter(|index| self.home(*index).join("data").exists())
    }

    fn homes(&self) -> impl Iterator<Item = PathBuf> {
        self.indexes().map(|index| self.home(index))
    }

    /// Starts the validators on other ports than those that their files and their chain name.
    fn start(&self, first_port: u16) -> (Chain, Vec<Node>) {
        let network_keys = fs::read_to_string(self.0.path().join("network-keys")).unwrap();
        let start = |index: u16| {
            let file = self.home(index).join("config.toml");
            let mut config = fs::read_to_string(&file).unwrap();
            for offset in 0..10 {
                let stored = format!(":{}\"", Self::FIRST_PORT + offset);
                config = config.replace(&stored, &format!(":{}\"", first_port + offset));
            }
            fs::write(file, config).unwrap();
            let others = (0..).zip(network_keys.lines()).filter(|(other, _)| *other != index);
            let peers =
                others.map(|(other, key)| format!("--peer={key}@127.0.0.1:{}", first_port + 2 * other + 1));
            Node::start_with(program(), &self.home(index), peers.collect())
        };
        let genesis = Genesis::load(&self.homes().next().unwrap().join("genesis.json")).unwrap();
        let clients = self.indexes().map(|index| client(first_port + 2 * index)).collect();
        (Chain { genesis, nodes: clients }, self.indexes().map(start).collect())
    }
}

impl Drop for Stored {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.homes().for_each(|home| show_log(&home.join("node.log")));
        }
    }
}
