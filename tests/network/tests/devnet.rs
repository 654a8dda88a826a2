//! A devnet in a temporary directory, and the test of its restart on protocol version 4.

use crate::chain::{Chain, client};
use crate::evm::metric;
use crate::program::{command_of, is_alive, program, send, show_log, signal_node, wait_for, wait_until};
use crate::wallet::Wallet;
use quorate_genesis::Genesis;
use quorate_types::{AccountId, ChainId};
use rustix::process::Signal;
use serde::Deserialize;
use std::fs::{self, File};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The ports that devnets use. The scripts in `tests/` use ports from 20,000, and the system assigns those from 32,768.
/// `QUORATE_PORTS=FIRST-LAST` selects other ones.
const PORTS: std::ops::Range<u16> = 12_000..20_000;
/// Number of ports that belong to one devnet, including its observers.
const PORTS_EACH: u16 = 20;

/// Allows one devnet at a time in this process.
static TURN: Mutex<()> = Mutex::new(());

/// The contents of `devnet.json`. Parsing is strict, so an added or removed field fails the tests.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Manifest {
    pub(crate) chain_id: ChainId,
    pub(crate) validators: Vec<Seat>,
    pub(crate) accounts: Vec<Account>,
    pub(crate) ethereum: Option<serde_json::Value>,
    pub(crate) private: Option<serde_json::Value>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Seat {
    pub(crate) index: usize,
    pub(crate) name: String,
    pub(crate) pid: u32,
    pub(crate) rpc: String,
    pub(crate) p2p: String,
    pub(crate) home: PathBuf,
    pub(crate) ethereum: Option<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Account {
    pub(crate) name: String,
    pub(crate) address: AccountId,
    pub(crate) key_file: PathBuf,
}

/// A devnet and its directory. Dropping it stops all its processes and removes its files.
pub(crate) struct Devnet {
    folder: tempfile::TempDir,
    pub(crate) base_port: u16,
    validators: u16,
    program: PathBuf,
    options: Vec<String>,
    running: Option<Child>,
    /// Keeps other test processes out of this devnet's ports, even while its nodes are stopped.
    _reservation: TcpListener,
    _turn: MutexGuard<'static, ()>,
}

impl Devnet {
    /// Starts a devnet and waits until every validator votes.
    pub(crate) fn start(validators: u16) -> Self {
        Self::start_with(program(), validators, "")
    }

    /// Starts a devnet with the given binary and more options. In them, `PORT` stands for the first of four unused ports.
    pub(crate) fn start_with(program: &Path, validators: u16, options: &str) -> Self {
        let turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
        let folder = tempfile::tempdir().unwrap();
        let (base_port, reservation) = reserve_ports();
        let options = options.replace("PORT", &(base_port + PORTS_EACH - 4).to_string());
        let program = program.to_owned();
        let options = options.split_whitespace().map(str::to_owned).collect();
        let mut devnet = Self {
            folder,
            base_port,
            validators,
            program,
            options,
            running: None,
            _reservation: reservation,
            _turn: turn,
        };
        devnet.start_again();
        devnet
    }

    /// Restarts the devnet on its existing directory, after it was stopped or killed.
    pub(crate) fn start_again(&mut self) {
        assert!(self.running.is_none());
        let output = File::create(self.output_path()).unwrap();
        let mut command = command_of(&self.program);
        command.arg("devnet").arg("--dir").arg(self.dir());
        command.args(["--base-port", &self.base_port.to_string()]);
        command.args(["--validators", &self.validators.to_string()]).args(&self.options);
        command.stdout(output.try_clone().unwrap()).stderr(output);
        let child = self.running.insert(command.spawn().unwrap());
        let path = self.folder.path().join("output");
        wait_until("the devnet is ready", || {
            let output = fs::read_to_string(&path).unwrap();
            let ended = child.try_wait().unwrap();
            assert!(ended.is_none(), "the devnet ended ({ended:?}):\n{output}");
            output.lines().last().is_some_and(|line| line.starts_with("ready"))
        });
        self.chain().wait_until_voting();
    }

    /// Returns the devnet's directory, with all symbolic links resolved.
    pub(crate) fn dir(&self) -> PathBuf {
        self.folder.path().canonicalize().unwrap().join("net")
    }

    /// Returns the path of a scratch file next to the devnet's directory.
    pub(crate) fn beside(&self, name: &str) -> PathBuf {
        self.folder.path().canonicalize().unwrap().join(name)
    }

    fn output_path(&self) -> PathBuf {
        self.folder.path().join("output")
    }

    /// Returns the output of the `quorate devnet` command so far.
    pub(crate) fn output(&self) -> String {
        fs::read_to_string(self.output_path()).unwrap()
    }

    /// A port of this devnet's range that no validator has.
    pub(crate) fn spare_port(&self, number: u16) -> u16 {
        let first = 2 * self.validators;
        assert!(first + number < PORTS_EACH);
        self.base_port + first + number
    }

    pub(crate) fn home(&self, index: usize) -> PathBuf {
        self.dir().join(format!("validator-{index}"))
    }

    pub(crate) fn manifest(&self) -> Manifest {
        serde_json::from_str(&fs::read_to_string(self.dir().join("devnet.json")).unwrap()).unwrap()
    }

    /// Returns the genesis document and a client for each validator.
    pub(crate) fn chain(&self) -> Chain {
        let ports = (0..self.validators).map(|index| self.base_port + 2 * index);
        let genesis = Genesis::load(&self.dir().join("genesis.json")).unwrap();
        Chain { genesis, nodes: ports.map(client).collect() }
    }

    /// Returns wallets for the demo accounts that the devnet funds at genesis.
    pub(crate) fn wallets(&self) -> Vec<Wallet> {
        let manifest = self.manifest();
        let wallet = |account: &Account| Wallet::load(&account.key_file, manifest.chain_id);
        manifest.accounts.iter().map(wallet).collect()
    }

    /// Sends a validator's process a signal.
    pub(crate) fn signal(&self, index: usize, signal: Signal) {
        let Seat { pid, home, .. } = &self.manifest().validators[index];
        signal_node(*pid, home, signal);
    }

    /// Kills one validator's process and waits for its end.
    pub(crate) fn kill(&self, index: usize) {
        self.signal(index, Signal::KILL);
        let pid = self.manifest().validators[index].pid;
        wait_until("the validator is dead", || !is_alive(pid));
    }

    /// Kills all validators at once, and then the devnet's own process. In the opposite order, they would
    /// shut down cleanly.
    pub(crate) fn kill_all(&mut self) {
        let seats = self.manifest().validators;
        for seat in &seats {
            signal_node(seat.pid, &seat.home, Signal::KILL);
        }
        if let Some(mut child) = self.running.take() {
            child.kill().unwrap();
            child.wait().unwrap();
        }
        for seat in &seats {
            wait_until("the validator is dead", || !is_alive(seat.pid));
        }
    }

    /// Stops the devnet as Ctrl-C does.
    pub(crate) fn stop(&mut self) {
        let Some(mut child) = self.running.take() else { return };
        send(child.id(), Signal::TERM);
        let status = wait_for("the devnet stops", || child.try_wait().unwrap());
        assert!(status.success(), "{status}:\n{}", self.output());
        assert!(self.manifest().validators.iter().all(|seat| !is_alive(seat.pid)));
    }
}

impl Drop for Devnet {
    fn drop(&mut self) {
        if std::thread::panicking() {
            show_log(&self.output_path());
            (0..self.validators.into()).for_each(|index| show_log(&self.home(index).join("node.log")));
        }
        if let Some(mut child) = self.running.take() {
            // No unwrap: a second panic would hide the first.
            let text = fs::read_to_string(self.dir().join("devnet.json")).unwrap_or_default();
            if let Ok(manifest) = serde_json::from_str::<Manifest>(&text) {
                manifest.validators.iter().for_each(|seat| signal_node(seat.pid, &seat.home, Signal::KILL));
                wait_until_reaped(&manifest.validators);
            }
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Gives the devnet a second to collect its killed validators, so that their files and ports are closed and their CPU
/// time counts for this test.
fn wait_until_reaped(validators: &[Seat]) {
    let deadline = Instant::now() + Duration::from_secs(1);
    let exists = |seat: &Seat| Path::new(&format!("/proc/{}", seat.pid)).exists();
    while validators.iter().any(exists) && Instant::now() < deadline {
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// Finds [`PORTS_EACH`] free ports in a row. Returns the first one, and a listener on the port after the last one, which
/// reserves the range among all test processes on this machine.
pub(crate) fn reserve_ports() -> (u16, TcpListener) {
    static TRIED: AtomicU16 = AtomicU16::new(0);
    let ports = std::env::var("QUORATE_PORTS").map_or(PORTS, |text| {
        let (first, last) = text.split_once('-').unwrap();
        first.parse().unwrap()..last.parse().unwrap()
    });
    let ranges = (ports.end - ports.start) / (PORTS_EACH + 1);
    let start = u16::try_from(std::process::id() % u32::from(ranges)).unwrap();
    let bind = |port| TcpListener::bind(("127.0.0.1", port)).ok();
    wait_for("free ports", || {
        let range = (start + TRIED.fetch_add(1, Ordering::Relaxed) % ranges) % ranges;
        let first = ports.start + range * (PORTS_EACH + 1);
        let reservation = bind(first + PORTS_EACH)?;
        (first..first + PORTS_EACH).all(|port| bind(port).is_some()).then_some((first, reservation))
    })
}

#[test]
fn a_devnet_completes_an_interrupted_vote_for_version_4_and_never_repeats_it() {
    let settings = |devnet: &Devnet| {
        let chain = devnet.chain();
        chain.wait_for_agreement();
        ["quorate_protocol_version", "quorate_explicit_consent"].map(|name| metric(&chain, 0, name))
    };
    let mut devnet = Devnet::start_with(program(), 4, "--protocol-version 3");
    assert_eq!(settings(&devnet), [3.0, 0.0]);
    // A start that is interrupted between its two proposals leaves this chain and its approval files.
    devnet.decide(&["--protocol-version", "4"]);
    devnet.stop();
    fs::create_dir(devnet.dir().join("approvals")).unwrap();
    fs::write(devnet.dir().join("approvals/validator-1.yes"), "{").unwrap();

    devnet.options = ["--protocol-version", "4"].map(str::to_owned).to_vec();
    devnet.start_again();
    assert_eq!(settings(&devnet), [4.0, 1.0]);

    devnet.decide(&["--explicit-consent", "false"]);
    devnet.stop();
    devnet.start_again();
    assert_eq!(settings(&devnet), [4.0, 0.0]);
}
