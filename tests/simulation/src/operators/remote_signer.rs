//! A validator whose keys move to a remote signer for a while, as in `docs/operating/remote-signer.md`.

use super::procedure::{Interruption, persist};
use super::rotation::lasting;
use crate::Result;
use crate::activity::Activity;
use crate::faults::any_crash;
use crate::plan::{Choose, Plan};
use crate::world::genesis::GENESIS;
use crate::world::node::{Node, SPACE_LIMIT};
use crate::world::programs::{self, CURRENT, LOGS, find_panic};
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, retry, sleep_ms, wait_until};
use crate::world::{World, files};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Request, disk_of, on_host, request};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::time::Duration;

const HOST: &str = "signer";
const ADDRESS: Ipv4Addr = Ipv4Addr::new(127, 1, 0, 200);
const SETTINGS: [&str; 3] = ["signer", "signer_identity", "signer_ca"];
/// The time for which the node votes between two failures.
const VOTING_MS: u64 = 600;

/// Moves the keys and the vote log to another host, lets the two hosts fail, and moves both back.
#[derive(Serialize, Deserialize)]
pub(super) struct RemoteSigner {
    node: String,
    failures: Vec<Failure>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Failure {
    Signer(Interruption),
    Node(Crash),
    /// The node gets SIGTERM while it waits for its signer.
    StopWithoutSigner,
}

/// A process of `quorate signer`.
struct Signer(Child);

impl Activity for RemoteSigner {
    const NAME: &str = "remote_signer";
    const SHARE: f64 = 0.06;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut names = lasting(plan);
        // A rotation would write its keys to the node's directory.
        names.retain(|name| {
            !plan.steps.iter().any(|step| step.run == "rotation" && step.with["node"] == **name)
        });
        let interruption =
            Interruption { crash: any_crash(random), at_operation: random.between(1, 8) as u32 };
        let mut failures = vec![Failure::Signer(interruption)];
        failures.extend(random.pick(&[
            None,
            Some(Failure::Node(interruption.crash)),
            Some(Failure::StopWithoutSigner),
        ]));
        let step = Self { node: random.pick(&names), failures: random.shuffled(failures) };
        // An earlier start would keep more faults away from the reserved node.
        plan.add(random.between(5_000, 7_000), step);
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let is_supported = || node.launch().supervisor.is_none();
        let Some(_reservation) = node.reserve().filter(|_| is_supported()) else { return Ok(()) };
        let _restarting = (node.suffer(Fault::Exit), node.suffer(Fault::RemoteSigner));
        node.stop();
        set_up(node)?;
        let mut signer = Signer::start()?;
        node.start();
        let mut connections = await_connection(world, node, 0);
        for failure in &self.failures {
            signer = failure.inflict(node, signer)?;
            connections = await_connection(world, node, connections);
            count("signer: connected again");
        }
        node.stop();
        signer.crash(Crash::Kill, 0)?;
        move_keys(&home(), &node.home)?;
        SETTINGS.iter().try_for_each(|name| node.set(name, Value::Null))?;
        request(&node.name, &Request::Sync)?;
        node.start();
        Ok(())
    }
}

impl Failure {
    /// Returns the signer's process, once both programs have been started again.
    fn inflict(self, node: &Node, signer: Signer) -> Result<Signer> {
        match self {
            Self::Signer(Interruption { crash, at_operation }) => signer.crash(crash, at_operation)?,
            Self::Node(crash) => {
                node.crash(crash, 0)?;
                node.start();
                return Ok(signer);
            }
            Self::StopWithoutSigner => {
                signer.crash(Crash::Kill, 0)?;
                sleep_ms(2_000);
                node.stop();
                node.start();
            }
        }
        Signer::start()
    }
}

impl Signer {
    fn start() -> Result<Self> {
        let files = "--signer-identity identity.pem --signer-ca ca.pem";
        let mut command =
            programs::command(CURRENT, &home(), &format!("signer --home . --listen {} {files}", url()));
        let log = File::options().create(true).append(true).open(log_path())?;
        command.stdout(log.try_clone()?).stderr(log);
        Ok(Self(on_host(HOST, || command.spawn())??))
    }

    /// Crashes the host at the given disk operation from now, or at once for 0. The process must have lasted until then.
    fn crash(mut self, crash: Crash, operations: u32) -> Result {
        let log = fs::read_to_string(log_path())?;
        if self.0.try_wait()?.is_some() || find_panic(&log).is_some() {
            fail("exit", format_args!("the signer has failed: {log}"));
        }
        if log.contains("may be compromised") {
            fail("signer-refusal", format_args!("the signer has rejected an honest node: {log}"));
        }
        request(HOST, &Request::Crash(crash, operations))?;
        wait_until(Duration::from_secs(1), || !matches!(self.0.try_wait(), Ok(None)));
        request(HOST, &Request::Crash(crash, 0))?;
        self.0.wait()?;
        Ok(())
    }
}

fn home() -> PathBuf {
    disk_of(HOST).join("signer")
}

fn url() -> String {
    format!("tls://{ADDRESS}:26603")
}

fn log_path() -> String {
    format!("{LOGS}/{HOST}.log")
}

/// Creates the signer's host with the keys of a stopped node. Each side trusts only the other's certificate.
fn set_up(node: &Node) -> Result {
    request(HOST, &Request::Create { address: ADDRESS, cores: 2 })?;
    move_keys(&node.home, &home())?;
    fs::copy(GENESIS, home().join("genesis.json"))?;
    for (address, own, other) in [(ADDRESS, &home(), &node.home), (node.address, &node.home, &home())] {
        let made = rcgen::generate_simple_self_signed([address.to_string()])?;
        let identity = made.cert.pem() + &made.signing_key.serialize_pem();
        retry(SPACE_LIMIT, || files::replace(&own.join("identity.pem"), &identity))?;
        retry(SPACE_LIMIT, || files::replace(&other.join("ca.pem"), made.cert.pem()))?;
    }
    for (name, value) in SETTINGS.into_iter().zip([&*url(), "identity.pem", "ca.pem"]) {
        node.set(name, json!(value))?;
    }
    request(HOST, &Request::Sync)?;
    request(&node.name, &Request::Sync)?;
    Ok(())
}

/// Moves the keys and the vote log from one directory to another, and keeps no copy.
fn move_keys(from: &Path, to: &Path) -> Result {
    let mut paths = files::list(&from.join("data/journal"));
    paths.retain(|path| Fault::damage_to(path) == Fault::VoteLogDamage);
    for path in paths.into_iter().chain([from.join("keys")]) {
        let target = to.join(path.strip_prefix(from)?);
        if path.is_dir() {
            retry(SPACE_LIMIT, || files::copy(&path, &target))?;
            fs::remove_dir_all(path)?;
        } else {
            retry(SPACE_LIMIT, || fs::copy(&path, &target))?;
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Waits until the node has connected more than `before` times and runs with all its votes. Returns the new number.
fn await_connection(world: &World, node: &Node, before: usize) -> usize {
    let connections =
        || fs::read_to_string(log_path()).unwrap_or_default().matches("a node connected").count();
    let status = persist(world, &format!("connecting {} to its signer", node.name), || {
        if connections() > before { Ok(node.client.status()?) } else { Err("it has not connected".into()) }
    });
    if let Some(lost) = status.record_lost {
        fail("lost-votes", format_args!("the signer of {} has lost votes: {lost:?}", node.name));
    }
    sleep_ms(VOTING_MS);
    connections()
}
