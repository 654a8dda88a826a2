//! The `validator` and `genesis` commands reject an operator's mistakes or warn of them, and survive a node's restart.

use crate::chain::Chain;
use crate::devnet::Devnet;
use crate::health_reports::{metric, validator_series, wait_for_report};
use crate::nodes::Node;
use crate::program::{assert_says, command, fail, run, succeed, text, wait_for, wait_until};
use crate::seats::path;
use quorate_genesis::Genesis;
use quorate_types::AccountId;
use quorate_types::crypto::SecretKey;
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command};

/// Chain parameters under which an account's spent quota of execution work never refills, so that no account
/// might be able to submit the next parameter change.
const NO_REFILL: &str = r#"{"account_work_per_second": 0}"#;
/// The error message expected for [`NO_REFILL`].
const NO_REFILL_ERROR: &str = "invalid chain parameter account_work_per_second = 0";
/// Chain parameters whose maximum view timeout may be too short for a real network.
const SHORT_TIMEOUT: &str = r#"{"timeout_max_ms": 20000}"#;
/// The error message expected for [`SHORT_TIMEOUT`].
const SHORT_TIMEOUT_ERROR: &str = "invalid chain parameter timeout_max_ms = 20000";

/// Splits a command line into arguments. `@NAME` stands for a file beside the devnet, whose own directory is `@net`.
pub(crate) fn command_line(devnet: &Devnet, line: &str) -> Vec<String> {
    let argument =
        |word: &str| word.strip_prefix('@').map_or_else(|| word.to_owned(), |file| path(devnet.beside(file)));
    line.split_whitespace().map(argument).collect()
}

/// Returns the `--rpc` option for the node on the ports of this index.
pub(crate) fn rpc(devnet: &Devnet, node: u16) -> String {
    format!("--rpc http://127.0.0.1:{}", devnet.base_port + 2 * node)
}

/// A command that runs in the background. It is killed when this is dropped. Runs of the same subcommand share a log.
pub(crate) struct Background {
    child: Child,
    log: PathBuf,
}

impl Background {
    pub(crate) fn start(devnet: &Devnet, line: &str) -> Self {
        let log = devnet.beside(&format!("{}.log", line.split_once(' ').unwrap().0));
        let output = File::options().create(true).append(true).open(&log).unwrap();
        let mut command = command();
        command.args(command_line(devnet, line)).stdout(output.try_clone().unwrap()).stderr(output);
        Self { child: command.spawn().unwrap(), log }
    }

    pub(crate) fn output(&self) -> String {
        fs::read_to_string(&self.log).unwrap_or_default()
    }

    /// Waits until the command has printed the phrase, and checks that it keeps running until then.
    fn wait_for_output(&mut self, phrase: &str) {
        wait_until(phrase, || {
            assert_eq!(self.child.try_wait().unwrap(), None, "the command has exited");
            self.output().contains(phrase)
        });
    }

    /// Waits until the command has succeeded, and returns its output.
    fn finish(mut self) -> String {
        let status = wait_for("the command exits", || self.child.try_wait().unwrap());
        assert!(status.success(), "{status}");
        self.output()
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            eprintln!("--- {}:\n{}", self.log.display(), self.output());
        }
    }
}

fn write_parameters(devnet: &Devnet, parameters: &str) {
    fs::write(devnet.beside("parameters.json"), parameters).unwrap();
}

#[test]
fn proposals_and_new_chains_are_checked_and_a_successor_gets_other_parameters() {
    let mut devnet = Devnet::start(1);
    devnet.pay();
    check_approvals(&devnet);
    check_first_genesis(&devnet);
    devnet.stop();
    check_successor(&devnet);
}

fn check_approvals(devnet: &Devnet) {
    let approve = |proposal: &str| {
        let options = format!("--home @net/validator-0 --out @approval.yes {}", rpc(devnet, 0));
        command_line(devnet, &format!("validator approve {proposal} {options}"))
    };
    assert_says(&fail(&approve("--rules 999")), &["does not know protocol version 999"]);
    assert_says(&fail(&approve("--rules 1")), &["cannot go back to version 1"]);
    for (parameters, error) in [(NO_REFILL, NO_REFILL_ERROR), (SHORT_TIMEOUT, SHORT_TIMEOUT_ERROR)] {
        write_parameters(devnet, parameters);
        assert_says(&fail(&approve("--parameters @parameters.json")), &[error]);
    }
    let approval = devnet.beside("approval.yes");
    assert!(!approval.exists(), "a rejected proposal was signed");

    write_parameters(devnet, r#"{"timeout_base_ms": 60}"#);
    let unknown = AccountId::from(SecretKey::from_seed(&[7; 32]).public());
    for (proposal, warning) in [
        ("--parameters @parameters.json".to_owned(), "may not execute within the timeout of 60 ms"),
        (format!("--admin {unknown}"), "there is no account"),
    ] {
        let output = run(&approve(&proposal));
        assert!(output.status.success(), "{}", text(&output));
        assert_says(&text(&output), &["warning: ", warning]);
        // A warning does not prevent the approval.
        fs::remove_file(&approval).unwrap();
    }
}

/// Checks the creation of a first genesis document. The validator has a public address, because a chain on
/// loopback addresses may have any timeouts.
fn check_first_genesis(devnet: &Devnet) {
    succeed(&command_line(devnet, "keys new --home @bank --name bank --address bank.example:26601"));
    let merge = "genesis merge @bank/card.json --parameters @parameters.json --out @bank/genesis.json";
    for (parameters, error) in [(NO_REFILL, NO_REFILL_ERROR), (SHORT_TIMEOUT, SHORT_TIMEOUT_ERROR)] {
        write_parameters(devnet, parameters);
        assert_says(&fail(&command_line(devnet, merge)), &[error]);
    }
    assert!(!devnet.beside("bank/genesis.json").exists());
}

/// Replaces the stopped devnet with a successor chain (a new chain that disaster recovery starts from the old
/// state), whose only validator uses the same ports.
fn check_successor(devnet: &Devnet) {
    let home = devnet.beside("next");
    let api = devnet.base_port;
    let p2p = devnet.base_port + 1;
    succeed(&command_line(devnet, "validator seal --home @net/validator-0 --out @old.seal"));
    succeed(&command_line(devnet, &format!("keys new --home @next --name next --address 127.0.0.1:{p2p}")));
    let create = "genesis succeed @old.seal @next/card.json --old @net/validator-0 \
                  --parameters @parameters.json --out @next/genesis.json";
    write_parameters(devnet, NO_REFILL);
    assert_says(
        &fail(&command_line(devnet, create)),
        &[NO_REFILL_ERROR, "Set a safe value for the new chain"],
    );
    for file in ["genesis.json", "genesis.state", "genesis.history"] {
        assert!(!home.join(file).exists(), "{file}");
    }

    write_parameters(devnet, r#"{"window": 4}"#);
    assert_says(&succeed(&command_line(devnet, create)), &["window was 8, and is now 4"]);
    // The other members see the change when they check the document.
    let check = "genesis check @next/genesis.json @old.seal --old @net/validator-0 --json";
    let checked: Value = serde_json::from_str(&succeed(&command_line(devnet, check))).unwrap();
    assert_eq!(checked["changed_parameters"], json!({ "window": [8, 4] }));

    let config = format!("rpc_listen = '127.0.0.1:{api}'\np2p_listen = '127.0.0.1:{p2p}'\n");
    fs::write(home.join("config.toml"), config).unwrap();
    let _node = Node::start(&home);
    let chain = Chain { genesis: Genesis::load(&home.join("genesis.json")).unwrap(), ..devnet.chain() };
    chain.wait_until_voting();
    let mut wallets = devnet.wallets();
    let receiver = wallets[1].address();
    wallets[0].chain = chain.genesis.chain_id();
    wallets[0].ask_nonce(&chain.nodes[0]);
    chain.transfer(0, &mut wallets[0], receiver, 1);
    let parameters: Value = chain.nodes[0].call("consensus_params", &json!({})).unwrap();
    assert_eq!(parameters["window"], 4);
}

#[test]
fn renew_survives_a_restart_of_the_node_and_an_undialable_address_is_reported() {
    let devnet = Devnet::start(4);
    let address = format!("127.0.0.1:{}", devnet.spare_port(1));
    // The command cannot finish while validator 3 is suspended, because that node must switch to the new keys.
    devnet.signal(3, Signal::STOP);
    let options = format!("--address {address} --key @net/accounts/demo-2.json {}", rpc(&devnet, 0));
    let mut renew = Background::start(&devnet, &format!("validator renew --home @net/validator-3 {options}"));
    renew.wait_for_output("waiting for the node to switch to the new keys");
    devnet.kill(0);
    devnet.signal(3, Signal::CONT);
    renew.wait_for_output("waiting for the node to respond again");
    devnet.ask(&["--restart", "0"]);
    let warning = format!("warning: {address} cannot be reached from this machine");
    assert_says(&renew.finish(), &[&warning, "validator-3 has new keys", "has erased the old ones"]);

    let undialable = validator_series("undialable", 3);
    for (node, whose) in [(1, "validator 3 (validator-3)"), (3, "this validator")] {
        let phrase = format!("The address of {whose} cannot be dialled ({address}");
        wait_for_report(&devnet, node, (&undialable, 1), &[&phrase]);
    }
}

#[test]
fn join_waits_for_a_node_that_is_restarting_when_it_begins() {
    let devnet = Devnet::start(4);
    devnet.kill(3);
    // The command needs no approvals for a validator that is already in the set.
    let options = format!("--key @net/accounts/demo-2.json {}", rpc(&devnet, 3));
    let mut join = Background::start(&devnet, &format!("validator join --home @net/validator-3 {options}"));
    join.wait_for_output("waiting for the node to respond again");
    devnet.ask(&["--restart", "3"]);
    assert_says(&join.finish(), &["validator-3 has joined the validator set"]);
}

/// Writes a self-signed certificate for the loopback address to `NAME.crt`, and together with its key to `NAME.pem`.
fn create_certificate(devnet: &Devnet, name: &str, days: u64) {
    let request = format!(
        "req -x509 -newkey ed25519 -nodes -days {days} -subj /CN={name} -keyout @{name}.key -out @{name}.crt \
         -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1"
    );
    let output = Command::new("openssl").args(command_line(devnet, &request)).output().unwrap();
    assert!(output.status.success(), "{}", text(&output));
    let read = |extension: &str| fs::read(devnet.beside(&format!("{name}.{extension}"))).unwrap();
    fs::write(devnet.beside(&format!("{name}.pem")), [read("crt"), read("key")].concat()).unwrap();
}

/// Moves the keys of the stopped validator 0 to a remote signer, and starts both. The signer's certificate is valid for
/// 2 days, and the node's for 102 days.
fn start_with_remote_signer(devnet: &Devnet) -> (Background, Node) {
    let home = devnet.home(0);
    let signer = devnet.beside("signer");
    fs::create_dir_all(signer.join("data/journal")).unwrap();
    fs::copy(home.join("genesis.json"), signer.join("genesis.json")).unwrap();
    for part in ["keys", "data/journal/votes"] {
        fs::rename(home.join(part), signer.join(part)).unwrap();
    }
    create_certificate(devnet, "signer", 2);
    create_certificate(devnet, "node", 102);
    let address = format!("tls://127.0.0.1:{}", devnet.spare_port(0));
    let files = "signer_identity = '../../node.pem'\nsigner_ca = '../../signer.crt'";
    devnet.furnish(&home, 0, &format!("signer = '{address}'\n{files}"));
    let line = format!(
        "signer --home @signer --listen {address} --signer-identity @signer.pem --signer-ca @node.crt"
    );
    (Background::start(devnet, &line), Node::start(&home))
}

#[test]
#[ignore = "needs openssl, to create certificates that expire soon"]
fn renew_refuses_the_directory_of_a_node_with_a_signer_and_expiring_certificates_are_reported() {
    let mut devnet = Devnet::start(1);
    devnet.stop();
    let _processes = start_with_remote_signer(&devnet);
    devnet.wait_until_it_votes(0, 0);

    let series =
        |setting: &str| format!("quorate_certificate_expiry_timestamp_seconds{{setting=\"{setting}\"}}");
    let expiry = |setting: &str| wait_for(setting, || metric(&devnet, 0, &series(setting)));
    let soon = expiry("signer");
    let later = expiry("signer_identity");
    assert_eq!((later - soon) / 86_400, 100);
    let notes =
        ["The certificate of the remote signer expires in", "The certificate in `signer_ca` expires in"];
    let report = wait_for_report(&devnet, 0, (&series("signer_ca"), soon), &notes);
    assert!(!report.contains("signer_identity"), "{report}");

    let home = devnet.home(0);
    let identity = path(devnet.beside("signer/keys/identity.json"));
    let renew = devnet.change(0, &["renew", "--home", &path(&home), "--identity", &identity]);
    let refusal = "is the directory of a node that uses a remote signer";
    assert_says(&fail(&renew), &[refusal]);
    // A node that was started with --signer has no such setting in its configuration file.
    devnet.furnish(&home, 0, "");
    assert_says(&fail(&renew), &[refusal]);
    assert!(!home.join("keys").exists());
    devnet.pay();
    assert_eq!(metric(&devnet, 0, "quorate_epoch"), Some(0));
}
