//! The validators' directories and processes.

use crate::{Arguments, Failure};
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_rpc_client::Client;
use quorate_types::parameters::Parameters;
use quorate_types::{AccountId, Amount, TimestampMs};
use std::fs::{self, OpenOptions};
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Initial balance of each client's account.
const FUNDS: Amount = Amount(1_000_000_000_000);
/// Time limit for a response. It is longer than a node waits for a commit.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// The range searched for free ports. It lies below the system's ephemeral ports.
const PORTS: std::ops::Range<u16> = 12_000..20_000;

/// The validator processes, which stop on drop. They also stop if this process is killed, because their
/// standard input closes.
pub(crate) struct Net {
    program: PathBuf,
    dir: PathBuf,
    pub(crate) genesis: Genesis,
    urls: Vec<String>,
    running: Vec<Option<Child>>,
    /// The temporary directory, if one is used, which is removed on drop.
    _temporary: Option<tempfile::TempDir>,
}

impl Net {
    /// Creates keys, a genesis document and directories, and starts the validators.
    pub(crate) fn start(arguments: &Arguments, accounts: &[AccountId]) -> Result<Self, Failure> {
        let program = arguments.program.clone().map_or_else(build, Ok)?;
        let temporary = tempfile::tempdir()?;
        let (dir, temporary) = match &arguments.dir {
            Some(dir) => (dir.clone(), None),
            None => (temporary.path().to_owned(), Some(temporary)),
        };
        let first = free_ports(2 * arguments.validators)?;
        let (mut cards, mut urls) = (Vec::new(), Vec::new());
        for index in 0..arguments.validators {
            let home = home(&dir, index.into());
            let [rpc, p2p] = [0, 1].map(|offset| format!("127.0.0.1:{}", first + 2 * index + offset));
            cards.push(member::create(&home, &format!("validator-{index}"), &p2p, None)?);
            let config = format!("rpc_listen = \"{rpc}\"\np2p_listen = \"{p2p}\"\n");
            fs::write(home.join("config.toml"), config)?;
            urls.push(format!("http://{rpc}"));
        }
        let account = |address: &AccountId| GenesisAccount::member(*address, FUNDS);
        let accounts = accounts.iter().map(account).collect();
        let now = u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?;
        let genesis = Genesis::merge(cards, accounts, Parameters::default(), "kills", TimestampMs(now))?;
        let running = urls.iter().map(|_| None).collect();
        let mut net = Self { program, dir, genesis, urls, running, _temporary: temporary };
        for index in 0..net.urls.len() {
            fs::write(home(&net.dir, index).join("genesis.json"), net.genesis.to_json()?)?;
            net.start_one(index)?;
        }
        Ok(net)
    }

    fn start_one(&mut self, index: usize) -> Result<(), Failure> {
        let home = home(&self.dir, index);
        let log = OpenOptions::new().create(true).append(true).open(home.join("node.log"))?;
        let mut command = Command::new(&self.program);
        for (name, _) in std::env::vars_os() {
            // Keep the user's log level. The other variables are meant for a single node.
            if name.to_string_lossy().starts_with("QUORATE_") && name != "QUORATE_LOG" {
                command.env_remove(name);
            }
        }
        command.arg("node").arg("--home").arg(&home).arg("--stop-on-stdin-eof");
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log);
        // Ctrl-C goes to the terminal's whole group; this process alone decides when its validators stop.
        command.process_group(0);
        self.running[index] = Some(command.spawn()?);
        Ok(())
    }

    /// Sends SIGKILL to a validator, without waiting for it to exit.
    pub(crate) fn kill(&mut self, index: usize) -> Result<(), Failure> {
        Ok(self.running[index].as_mut().ok_or("the validator does not run")?.kill()?)
    }

    /// Restarts a validator that was killed.
    pub(crate) fn start_again(&mut self, index: usize) -> Result<(), Failure> {
        if let Some(mut child) = self.running[index].take() {
            child.wait()?;
        }
        self.start_one(index)
    }

    /// # Errors
    /// Fails if a validator has exited unexpectedly.
    pub(crate) fn check_running(&mut self) -> Result<(), Failure> {
        for (index, child) in self.running.iter_mut().enumerate() {
            if let Some(status) = child.as_mut().and_then(|child| child.try_wait().transpose()) {
                let log = home(&self.dir, index).join("node.log");
                return Err(format!("validator {index} ended ({}); see {}", status?, log.display()).into());
            }
        }
        Ok(())
    }

    pub(crate) fn kill_all(&mut self) {
        let mut children: Vec<_> = self.running.iter_mut().filter_map(Option::take).collect();
        for child in &mut children {
            let _ = child.kill();
        }
        for mut child in children {
            let _ = child.wait();
        }
    }

    /// Returns a client for each validator, each with its own connection.
    pub(crate) fn clients(&self) -> Result<Vec<Client>, Failure> {
        let client = |url: &String| Client::with_timeout(url, ANSWER_TIMEOUT);
        Ok(self.urls.iter().map(client).collect::<Result<_, _>>()?)
    }
}

impl Drop for Net {
    fn drop(&mut self) {
        self.kill_all();
    }
}

fn home(dir: &Path, index: usize) -> PathBuf {
    dir.join(format!("validator-{index}"))
}

/// Builds the node binary in the same profile as this program, and returns its path.
fn build() -> Result<PathBuf, Failure> {
    Ok(quorate_tests::artifacts::build("quorate")?.join("quorate"))
}

/// Finds `count` consecutive free ports and returns the first. Concurrent runs start their search at
/// different ports.
fn free_ports(count: u16) -> Result<u16, Failure> {
    let places = (PORTS.end - PORTS.start) / count;
    let start = u16::try_from(std::process::id() % u32::from(places))?;
    let is_free = |port| TcpListener::bind(("127.0.0.1", port)).is_ok();
    let firsts = (0..places).map(|place| PORTS.start + (start + place) % places * count);
    let mut free = firsts.filter(|first| (*first..*first + count).all(is_free));
    Ok(free.next().ok_or("no free ports")?)
}
