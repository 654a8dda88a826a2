//! Decides which damage the network can survive, and which files an operator has a copy of.

use super::copies::Copies;
use crate::world::files::walk;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, now};
use std::path::Path;

/// The limits of one step's damage. The default lets a node's ledger be damaged anywhere.
#[derive(Default)]
pub(super) struct Limits {
    pub(super) copies: Copies,
    /// The validator that can get new keys, because the others can commit without it.
    pub(super) replaceable: Option<String>,
    /// Whether no other step can end a reserved node's process, before it has written its vote log again.
    pub(super) has_clean_exits: bool,
}

impl Limits {
    /// Returns whether a file or directory may be damaged. If so, the blocks in it no longer count as copies.
    pub(super) fn admit(&mut self, node: &Node, path: &Path) -> bool {
        let is_admitted = |file: &Path| match Fault::damage_to(file) {
            Fault::FileDamage | Fault::StoreDamage => true,
            // The previous release lacks the repairs and the records that the checks rely on.
            _ if node.is_previous() => false,
            // A key rotation creates and erases such files.
            Fault::KeyDamage | Fault::VoteLogDamage if node.has_suffered(&[Fault::Reconfigured], now()) => {
                false
            }
            Fault::VoteLogDamage if self.is_replaceable(node) => true,
            Fault::VoteLogDamage if node.is_in_service() => self.has_clean_exits,
            // Only a directory that was unmounted can return. Otherwise the chain might need a disaster recovery.
            Fault::VoteLogDamage => path.is_dir(),
            _ => true,
        };
        if !walk(path).iter().all(|file| is_admitted(file)) {
            count("damage: spared a file");
            return false;
        }
        self.copies.give_up(path)
    }

    /// Returns the fault that damage to a file is. It gives the operator a copy of the file if that is the remedy.
    pub(super) fn prepare(&self, node: &Node, file: &Path) -> Fault {
        let fault = match Fault::damage_to(file) {
            Fault::VoteLogDamage if node.is_in_service() => Fault::OpenVoteLogDamage,
            Fault::VoteLogDamage | Fault::KeyDamage if !self.is_replaceable(node) => Fault::SetupDamage,
            // A supervisor replaces the keys instead.
            Fault::VoteLogDamage if file.ends_with("CHAIN") && node.launch().supervisor.is_none() => {
                Fault::MarkerDamage
            }
            fault => fault,
        };
        if fault == Fault::SetupDamage && file.is_file() {
            node.keep_spare(file);
        }
        fault
    }

    pub(super) fn is_replaceable(&self, node: &Node) -> bool {
        self.replaceable.as_ref() == Some(&node.name)
    }
}
