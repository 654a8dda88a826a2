//! A network of the previous release is upgraded one validator at a time while payments continue, and one validator then returns
//! to that release. The commands are those of `docs/operating/upgrades.md`.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::load::Load;
use crate::nodes::Node;
use crate::program::{command_of, succeed, text, wait_until};
use crate::services::tool;
use crate::stored_releases::replay;
use quorate_types::Height;
use serde_json::Value;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// The validator that returns to the previous release.
const RETURNING: usize = 3;
const BACKUP: &str = "backup create --home @net/validator-3 --to @before-upgrade.backup";
const EXPORT: &str = "ledger export --home @net/validator-3 --from 1 --to @chain.archive";
const IMPORT: &str = "ledger import --home @net/validator-3 --from @chain.archive";
const MOVE_LEDGER: &str = "cd data && mkdir old && mv chain state old/ && mv journal/chain old/journal";
const RESTORE: &str = "backup restore --home @net/validator-3 --from @before-upgrade.backup";

/// Four validators, each in a process that the test can replace.
struct Network {
    nodes: Vec<Node>,
    /// The program of the previous release.
    previous: PathBuf,
    devnet: Devnet,
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so `tests/run upgrade` runs it"]
fn a_network_is_upgraded_under_load_and_one_validator_returns() {
    let mut network = Network::start();
    let chain = network.devnet.chain();
    let mut wallets = network.devnet.wallets();
    wallets.iter_mut().for_each(|wallet| wallet.ask_nonce(&chain.nodes[0]));
    let mut load = Load::fund(&chain, &mut wallets);
    let senders = load.addresses();
    let funds = chain.sum_of_balances(0, &senders[..1]);
    let payments = load.during(&chain, |wait_for_payments| {
        wait_for_payments(40);
        network.previous_command(BACKUP);
        for index in 0..4 {
            network.nodes[index].stop();
            // A quorum now needs all three others, so both releases must vote together.
            network.pay_through((index + 1) % 4);
            network.start_current(index);
            network.pay_through(index);
            wait_for_payments(20);
        }
    });
    println!("{} payments were committed during the upgrade", payments.len());

    let height = chain.check_all_blocks().len() as u64;
    // Each acknowledged payment has used one nonce, and has moved one unit to the first sender.
    let sent: Vec<_> =
        senders.iter().map(|sender| chain.nodes[3].account(*sender).unwrap().nonce.0).collect();
    assert_eq!(sent.iter().sum::<u64>(), payments.len() as u64);
    assert_eq!(chain.sum_of_balances(3, &senders[..1]), funds + u128::from(sent[1..].iter().sum::<u64>()));

    for way_back in [Network::return_from_an_archive, Network::return_from_the_backup] {
        load.during(&chain, |_| way_back(&mut network));
        network.nodes[RETURNING].stop();
        network.start_current(RETURNING);
    }
    network.return_by_state_sync();

    network.nodes.iter_mut().for_each(Node::stop);
    for index in 0..4 {
        assert!(replay(&network.devnet.home(index))["height"].as_u64() > Some(height));
    }
}

impl Network {
    fn start() -> Self {
        let previous = std::env::var_os("QUORATE_PREVIOUS_PROGRAM").map(fs::canonicalize);
        let Some(Ok(previous)) = previous else {
            panic!("set QUORATE_PREVIOUS_PROGRAM to the path of the previous release's binary")
        };
        let mut devnet = Devnet::start_with(&previous, 4, "--protocol-version 4");
        // The backup and state sync need state snapshots.
        devnet.configure("base_distance_bytes = 10000\n");
        let nodes = (0..4).map(|index| Node::start_release(&previous, &devnet.home(index))).collect();
        devnet.chain().wait_until_voting();
        Self { nodes, previous, devnet }
    }

    /// Runs a command of the previous release, which must succeed, and returns its standard output.
    fn previous_command(&self, line: &str) -> Vec<u8> {
        let output = command_of(&self.previous).args(command_line(&self.devnet, line)).output().unwrap();
        assert!(output.status.success(), "{line}: {}", text(&output));
        output.stdout
    }

    /// Makes a payment with the previous release's command line, which verifies the receipt.
    fn pay_through(&self, index: usize) {
        let to = self.devnet.manifest().accounts[1].address;
        let node = rpc(&self.devnet, index.try_into().unwrap());
        self.previous_command(&format!(
            "tx transfer --to {to} --amount 1 --key @net/accounts/demo-1.json --genesis @net/genesis.json --wait {node}"
        ));
    }

    fn start_current(&mut self, index: usize) {
        self.nodes[index] = Node::start(&self.devnet.home(index));
        self.wait_until_nothing_is_missing(index);
    }

    fn wait_until_nothing_is_missing(&self, index: usize) {
        self.devnet.chain().wait_until_voting();
        let why = format!("why {}", rpc(&self.devnet, index.try_into().unwrap()));
        wait_until("`quorate why` finds nothing", || {
            tool(&self.previous, &self.devnet, &why).1.contains("Nothing is missing")
        });
    }

    fn return_from_an_archive(&mut self) {
        self.nodes[RETURNING].stop();
        succeed(&command_line(&self.devnet, EXPORT));
        self.move_ledger_aside();
        self.previous_command(IMPORT);
        self.finish_return(Vec::new());
        assert_eq!(self.devnet.sync(3).first_block, Height(1));
        let account = self.devnet.manifest().accounts[0].address;
        let statement = format!("statement {account} --genesis @net/genesis.json {}", rpc(&self.devnet, 3));
        wait_until("the whole history is indexed", || tool(&self.previous, &self.devnet, &statement).0);
    }

    fn return_from_the_backup(&mut self) {
        self.move_ledger_aside();
        self.previous_command(RESTORE);
        self.finish_return(Vec::new());
    }

    fn return_by_state_sync(&mut self) {
        self.move_ledger_aside();
        let status = self.previous_command(&format!("validator status --json {}", rpc(&self.devnet, 0)));
        let mut status: Value = serde_json::from_slice(&status).unwrap();
        let mut options: Vec<String> = serde_json::from_value(status["start_with"].take()).unwrap();
        options.push("--state-transfer".to_owned());
        self.finish_return(options);
        assert!(self.devnet.sync(3).first_block > Height(1), "the node has fetched all blocks instead");
    }

    fn move_ledger_aside(&mut self) {
        self.nodes[RETURNING].stop();
        let home = self.devnet.home(RETURNING);
        assert!(Command::new("sh").args(["-c", MOVE_LEDGER]).current_dir(home).status().unwrap().success());
    }

    /// Starts the previous release, and checks that it votes with the keys and the vote log that the validator had.
    fn finish_return(&mut self, options: Vec<String>) {
        let home = self.devnet.home(RETURNING);
        self.nodes[RETURNING] = Node::start_with(&self.previous, &home, options);
        // A node that has fetched a state snapshot restarts, and has this height only afterwards.
        let chain = self.devnet.chain();
        chain.wait_for_height(chain.status(0).height);
        self.wait_until_nothing_is_missing(RETURNING);
        fs::remove_dir_all(home.join("data/old")).unwrap();

        // Without validator 2, a block commits only with the returned validator's vote.
        self.nodes[2].stop();
        self.pay_through(RETURNING);
        self.start_current(2);
    }
}
