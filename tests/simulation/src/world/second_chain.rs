//! A second network with a chain of its own.
//!
//! Its nodes are not among [`World::nodes`], so other steps and the final checks ignore them. Their logs and exits are judged.

use super::World;
use super::genesis::{BALANCE, PARAMETERS, address};
use super::node::Node;
use super::validators::operator;
use crate::Result;
use crate::plan::ARCHIVE;
use quorate_kernel::control::{Request, request};
use std::fs;
use std::net::Ipv4Addr;

/// The path of the second chain's genesis document.
pub const SECOND_GENESIS: &str = "/tmp/second-genesis.json";

/// Starts as many validators as the plan has, with its parameters and shared settings. The chain has these accounts of the
/// first one, and the one that submits governance proposals. It starts with protocol version 3.
pub fn start(world: &World, accounts: &[String]) -> Result<Vec<&'static Node>> {
    let mut line = format!(
        "genesis merge --name second --protocol-version 3 --parameters {PARAMETERS} --out {SECOND_GENESIS}"
    );
    let mut nodes = Vec::new();
    for (name, number) in world.plan.validators().iter().zip(10..) {
        let host = Ipv4Addr::new(127, 1, 1, number);
        let node = Node::create(&format!("second-{name}"), host, 26600, world.plan.settings.clone())?;
        node.create_validator_keys()?;
        line += &format!(" {}/card.json", node.home.display());
        nodes.push(node);
    }
    for name in accounts.iter().chain([&operator(ARCHIVE)]) {
        line += &format!(" --account {}={BALANCE}", address(name));
    }
    nodes[0].run(&line)?;
    for node in &nodes {
        fs::copy(SECOND_GENESIS, node.home.join("genesis.json"))?;
        request(&node.name, &Request::Sync)?;
        node.start();
    }
    Ok(nodes)
}
