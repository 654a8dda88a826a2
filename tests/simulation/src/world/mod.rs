//! The simulated network, as the steps and the checks see it.

pub mod conditions;
pub mod files;
pub mod genesis;
pub(crate) mod log;
pub mod node;
pub mod programs;
pub mod second_chain;
pub mod service;
mod spares;
pub mod suffering;
pub mod timeline;
pub mod tokens;
pub mod validators;
pub mod vaults;

use crate::plan::{ARCHIVE, Choose, LENGTH_MS, NodePlan, Plan};
use crate::{Result, lock};
use node::Node;
use quorate_kernel::Random;
use quorate_sdk::ClientBuilder;
use serde_json::json;
use std::net::Ipv4Addr;
use std::sync::Mutex;
use std::time::Duration;
use suffering::Fault;

/// The plan and the nodes. Clients run on the kernel's first host, and each node has a host of its own.
pub struct World {
    /// The plan that is being carried out.
    pub plan: Plan,
    nodes: Mutex<Vec<&'static Node>>,
}

impl World {
    /// Creates the plan's nodes with their keys. The validators admit the observers.
    pub(crate) fn create(plan: Plan) -> Result<Self> {
        if plan.requires_tokens {
            tokens::create()?;
        }
        let world = Self { plan, nodes: Mutex::default() };
        let mut observers = Vec::new();
        for planned in &world.plan.nodes {
            let node = world.add_node(planned, None)?;
            if planned.is_validator {
                node.create_validator_keys()?;
            } else {
                observers.push(node.run("keys new --home . --observer")?["network"].take());
            }
        }
        for name in world.plan.validators() {
            world.node(&name)?.set("peers", json!(observers))?;
        }
        Ok(world)
    }

    /// Adds a host with a stopped node, whose directory contains only its settings. By default, the host gets
    /// an address of its own. If it shares one, its API gets another port.
    pub fn add_node(&self, planned: &NodePlan, address: Option<Ipv4Addr>) -> Result<&'static Node> {
        let mut nodes = lock(&self.nodes);
        let api_port = if address.is_some() { 26610 } else { 26600 };
        let address = address.unwrap_or(Ipv4Addr::new(127, 1, 0, 10 + u8::try_from(nodes.len())?));
        let mut settings = self.plan.settings.clone();
        settings.extend(planned.settings.clone());
        let node = Node::create(&planned.name, address, api_port, settings)?;
        nodes.push(node);
        Ok(node)
    }

    /// Returns all nodes, including stopped ones.
    pub fn nodes(&self) -> Vec<&'static Node> {
        lock(&self.nodes).clone()
    }

    /// Returns the nodes that should be running. After the last step, the others count as gone for good.
    pub fn nodes_in_service(&self) -> Vec<&'static Node> {
        self.nodes().into_iter().filter(|node| node.is_in_service()).collect()
    }

    /// Returns the node with this name.
    pub fn node(&self, name: &str) -> Result<&'static Node> {
        Ok(self
            .nodes()
            .into_iter()
            .find(|node| node.name == name)
            .ok_or(format!("there is no node {name}"))?)
    }

    /// Returns the node that keeps every block. That is an observer only in a plan that prunes its single validator.
    pub fn archive(&self) -> Result<&'static Node> {
        Ok(self.nodes().into_iter().find(|node| !node.prunes()).ok_or("no node keeps all blocks")?)
    }

    /// Checks whether any node has ever suffered one of the faults.
    pub fn has_ever_suffered(&self, faults: &[Fault]) -> bool {
        self.nodes().iter().any(|node| node.has_ever_suffered(faults))
    }

    /// Waits briefly until the archive node has every block that another node reports, so that the others may lose
    /// theirs. Returns `false` if it does not get there.
    pub fn is_archive_complete(&self) -> bool {
        let height = |node: &Node| node.client.status().ok().map(|status| status.height);
        let Some(highest) = self.nodes_in_service().into_iter().filter_map(height).max() else {
            return false;
        };
        timeline::wait_until(Duration::from_secs(2), || {
            self.node(ARCHIVE).ok().and_then(height) >= Some(highest)
        })
    }

    /// Checks whether the workloads should end.
    pub fn is_over(&self) -> bool {
        timeline::plan_time() >= Duration::from_millis(LENGTH_MS)
    }

    /// Sleeps for some milliseconds, or until the workloads should end. Returns whether they should go on.
    pub fn pause(&self, milliseconds: u64) -> bool {
        std::thread::sleep(self.shorten(milliseconds));
        !self.is_over()
    }

    /// Shortens a pause of some milliseconds, so that it does not outlast the workloads.
    pub fn shorten(&self, milliseconds: u64) -> Duration {
        let left = Duration::from_millis(LENGTH_MS).saturating_sub(timeline::plan_time());
        left.min(Duration::from_millis(milliseconds))
    }

    /// Returns the generator for a step's own choices.
    pub fn random(&self, purpose: &str) -> Random {
        Random::new(self.plan.seed, purpose)
    }

    /// Prepares an SDK client that fails over between all nodes, in a random order. Use it within [`block_on`].
    pub fn sdk(&self, random: &mut Random) -> ClientBuilder {
        let urls = random.shuffled(self.nodes().iter().map(|node| node.url()).collect());
        tokens::sdk(urls).timeout(Duration::from_secs(20)).request_timeout(node::REQUEST_TIMEOUT)
    }
}

/// Runs asynchronous code, such as calls of the SDK, on the calling thread.
pub fn block_on<T>(work: impl Future<Output = Result<T>>) -> Result<T> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(work)
}
