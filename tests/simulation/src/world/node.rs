//! A node with its host, its directory and its settings.
//!
//! `service.rs` starts and stops the node, `log.rs` reads its log, and `suffering.rs` records its faults.

use super::service::Service;
use super::suffering::Episode;
use super::timeline::{count, note, retry};
use super::validators::Keys;
use super::{files, log, programs, tokens};
use crate::plan::{RETENTION, Settings, settings};
use crate::{Result, lock};
use quorate_kernel::control::{Request, disk_of, request};
use quorate_rpc_client::Client;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Condvar, Mutex, MutexGuard};
use std::time::Duration;

/// The time limit of a client's request.
pub const REQUEST_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The time in which a full disk has room again.
pub const SPACE_LIMIT: Duration = Duration::from_secs(20);
/// The settings that are passed in the environment. List a new one here, which the previous release would reject in its file.
const IN_ENVIRONMENT: [&str; 3] = ["journal_segment_bytes", "checkpoint_blocks", "relaying"];
/// The name of the file with a node's settings.
pub const SETTINGS: &str = "config.toml";
/// The port on which nodes listen for their peers.
pub const P2P_PORT: u16 = 26601;

/// A node and its host.
pub struct Node {
    /// The name of the node and of its host.
    pub name: String,
    /// The address of the host.
    pub address: Ipv4Addr,
    /// The node directory, which is the working directory of the node and of its commands.
    pub home: PathBuf,
    /// A client of the node's API, which keeps its connections open.
    pub client: Client,
    url: String,
    settings: Mutex<Settings>,
    reservation: Mutex<()>,
    pub(super) service: Mutex<Service>,
    pub(super) service_changed: Condvar,
    pub(super) episodes: Mutex<Vec<Episode>>,
    pub(super) spares: Mutex<BTreeMap<PathBuf, Vec<u8>>>,
    pub(super) keys: Mutex<Keys>,
    pub(super) log: Mutex<Vec<(Duration, String)>>,
}

impl Node {
    pub(super) fn create(
        name: &str,
        address: Ipv4Addr,
        api_port: u16,
        own_settings: Settings,
    ) -> Result<&'static Self> {
        request(name, &Request::Create { address, cores: 2 })?;
        let url = format!("http://{address}:{api_port}");
        let node: &Self = Box::leak(Box::new(Self {
            name: name.to_owned(),
            address,
            home: disk_of(name).join("node"),
            client: tokens::client(&url)?,
            url,
            settings: Mutex::default(),
            reservation: Mutex::default(),
            service: Mutex::default(),
            service_changed: Condvar::new(),
            episodes: Mutex::default(),
            spares: Mutex::default(),
            keys: Mutex::default(),
            log: Mutex::default(),
        }));
        let mut all = settings([
            ("name", json!(name)),
            ("rpc_listen", json!(format!("{address}:{api_port}"))),
            ("p2p_listen", json!(node.p2p_address())),
            ("workers", json!(1)),
            ("memory_bytes", json!(256 << 20)),
            ("disk_reserve_bytes", json!(1 << 20)),
        ]);
        all.extend(own_settings);
        *lock(&node.settings) = all;
        fs::create_dir(&node.home)?;
        node.write_settings()?;
        tokens::install(node)?;
        let output = log::follow(node)?;
        std::thread::spawn(move || node.manage(&output));
        Ok(node)
    }

    /// Returns the URL of the node's API.
    pub fn url(&self) -> String {
        self.url.clone()
    }

    /// Returns the address at which the node's peers reach it.
    pub fn p2p_address(&self) -> String {
        format!("{}:{P2P_PORT}", self.address)
    }

    /// Returns the value of a setting, or `null` if the node uses the default.
    pub fn setting(&self, name: &str) -> Value {
        lock(&self.settings).get(name).cloned().unwrap_or_default()
    }

    /// Checks whether a text contains the name of one of the node's settings.
    pub fn is_setting_named_in(&self, text: &str) -> bool {
        lock(&self.settings).keys().any(|name| name.split('.').any(|part| text.contains(part)))
    }

    /// Checks whether the node's settings enable pruning.
    pub fn prunes(&self) -> bool {
        RETENTION.iter().any(|name| !self.setting(name).is_null())
    }

    /// Changes a setting in `config.toml`. The value `null` removes it. It waits while the disk is full.
    pub fn set(&self, name: &str, value: Value) -> Result {
        lock(&self.settings).insert(name.to_owned(), value);
        retry(SPACE_LIMIT, || self.write_settings())
    }

    fn write_settings(&self) -> Result {
        let settings = lock(&self.settings).clone();
        let in_file =
            settings.iter().filter(|(name, value)| !value.is_null() && !IN_ENVIRONMENT.contains(&&***name));
        self.write_file(
            SETTINGS,
            &in_file.map(|(name, value)| format!("{name} = {value}\n")).collect::<String>(),
        )
    }

    /// Replaces a file in the node directory, atomically and durably. Only a full disk makes it fail.
    pub fn write_file(&self, name: &str, contents: &str) -> Result {
        Ok(files::replace(&self.home.join(name), contents)?)
    }

    /// Returns a path as it is named within the node directory.
    pub fn relative(&self, path: &Path) -> String {
        path.strip_prefix(&self.home).unwrap_or(path).display().to_string()
    }

    /// Prepares a process of the node's program in the node directory. `arguments` is split into words.
    pub fn command(&self, arguments: &str) -> Command {
        let mut command = programs::command(self.launch().program, &self.home, arguments);
        for name in IN_ENVIRONMENT {
            if let value @ (Value::Number(_) | Value::Bool(_)) = self.setting(name) {
                command.env(format!("QUORATE_{}", name.to_uppercase()), value.to_string());
            }
        }
        // The default is to listen on all interfaces, which the simulated kernel cannot list.
        if lock(&self.spares).contains_key(&self.home.join(SETTINGS)) {
            command.env("QUORATE_P2P_LISTEN", self.p2p_address());
        }
        command
    }

    /// Runs a command such as `ledger verify --home .` on the node's host, as [`programs::run`] does.
    pub fn run(&self, arguments: &str) -> Result<Value> {
        programs::run(&self.name, self.command(arguments))
    }

    /// Reserves the right to stop and start the node. Returns `None` if another step has it, or if the node is out
    /// of service. Faults of the network, the disk and the host still reach a reserved node.
    pub fn reserve(&self) -> Option<MutexGuard<'_, ()>> {
        self.reserve_within(Duration::ZERO)
    }

    /// Reserves the node as [`Self::reserve`] does, but waits for another step to release it.
    pub fn reserve_within(&self, limit: Duration) -> Option<MutexGuard<'_, ()>> {
        let reservation = retry(limit, || self.reservation.try_lock()).ok().filter(|_| self.is_in_service());
        if reservation.is_none() {
            note(format_args!("a step leaves {} out, which is reserved or out of service", self.name));
            count("step: node not available");
        }
        reservation
    }

    /// Waits until no step has reserved the node, and then takes it out of service for good.
    pub fn retire(&self) {
        let _reservation = lock(&self.reservation);
        self.stop();
    }
}
