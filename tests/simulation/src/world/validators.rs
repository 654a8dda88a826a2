//! The validator set as it changes during a run, and the keys that its members' operators hold.

use super::World;
use super::genesis::key_file;
use super::node::Node;
use super::suffering::Fault;
use super::timeline::now;
use crate::plan::ARCHIVE;
use crate::{Result, lock};
use quorate_rpc_types::epochs::{EpochView, Epochs};
use quorate_types::validator::Validator;
use std::fs;
use std::time::Duration;

/// The operators' offline storage for identity keys, which no fault reaches.
const IDENTITIES: &str = "/tmp/identities";

/// The history of a validator's consensus and network keys.
#[derive(Default)]
pub(super) struct Keys {
    first_network_key: String,
    is_rotation_claimed: bool,
    /// The time at which new keys made earlier damage to the vote log irrelevant.
    replaced: Duration,
}

/// Returns the name of the account that submits the transactions of a genesis validator's operator.
pub fn operator(validator: &str) -> String {
    format!("operator-{validator}")
}

impl World {
    /// Returns all epochs that the archive node knows, newest first.
    pub fn epochs(&self) -> Result<Vec<EpochView>> {
        Ok(self.node(ARCHIVE)?.client.ask(&Epochs { before: None, per_page: 100 })?.epochs)
    }

    /// Returns the nodes of the current validators, whether or not they are in service.
    pub fn validators(&self) -> Result<Vec<&'static Node>> {
        let current = self.epochs()?.into_iter().next().ok_or("there is no epoch")?;
        current.names.iter().map(|name| self.node(name)).collect()
    }
}

impl Node {
    /// Creates the keys and the descriptor of a validator, and moves the identity key to offline storage.
    pub fn create_validator_keys(&self) -> Result {
        let mut created =
            self.run(&format!("keys new --home . --name {} --address {}", self.name, self.p2p_address()))?;
        lock(&self.keys).first_network_key = serde_json::from_value(created["network"].take())?;
        let in_home = self.home.join("keys/identity.json");
        fs::create_dir_all(IDENTITIES)?;
        fs::copy(&in_home, self.identity_file())?;
        Ok(fs::remove_file(in_home)?)
    }

    /// Returns the public network key with which the validator was created.
    pub fn first_network_key(&self) -> String {
        lock(&self.keys).first_network_key.clone()
    }

    /// Returns the path of the validator's identity key, for the option `--identity`.
    pub fn identity_file(&self) -> String {
        format!("{IDENTITIES}/{}.json", self.name)
    }

    /// Returns the options with which the operator of a genesis validator signs and submits a key rotation.
    pub fn rotation_options(&self) -> String {
        format!("--identity {} --key {}", self.identity_file(), key_file(&operator(&self.name)))
    }

    /// Claims the validator's only key rotation, because a second one would have to wait for ten minutes.
    /// Returns `false` if another step has claimed it.
    pub fn claim_rotation(&self) -> bool {
        !std::mem::replace(&mut lock(&self.keys).is_rotation_claimed, true)
    }

    /// Checks whether the node is in the current validator set.
    pub fn is_validator(&self, world: &World) -> Result<bool> {
        Ok(world.validators()?.iter().any(|validator| validator.name == self.name))
    }

    /// Returns the validator's new keys, if the chain has committed their rotation.
    pub fn rotated_keys(&self, world: &World) -> Result<Option<Validator>> {
        let changes = world.epochs()?.into_iter().filter_map(|epoch| epoch.change);
        let mut rotations = changes.filter_map(|change| {
            let left = change.left?;
            change.joined.filter(|joined| joined.identity == left.identity)
        });
        Ok(rotations.find(|validator| *validator.name == *self.name))
    }

    /// Records that the node gets new keys with an empty vote log.
    pub fn forget_old_votes(&self) {
        lock(&self.keys).replaced = now();
    }

    /// Checks whether a key file was damaged since the node got its current keys.
    pub fn has_damaged_keys(&self) -> bool {
        let replaced = lock(&self.keys).replaced;
        self.has_suffered(&[Fault::KeyDamage], replaced)
    }

    /// Checks whether the vote log of the node's current keys may lack votes, or the keys themselves may be lost.
    pub fn may_have_lost_votes(&self) -> bool {
        let replaced = lock(&self.keys).replaced;
        self.has_suffered(&[Fault::VoteLogDamage, Fault::KeyDamage, Fault::Cloned], replaced)
    }
}
