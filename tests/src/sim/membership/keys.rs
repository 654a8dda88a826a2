//! Selects a node's voting key and erases its old keys (R46, R47), mirroring
//! `node/engine/src/consensus/driver/consensus_key_rotation.rs`.

use crate::sim::chart::Mark;
use crate::sim::checker::Violation;
use crate::sim::clients::CHAIN;
use crate::sim::node::{SimNode, Standing};
use crate::sim::roster::public_key;
use crate::sim::world::World;
use quorate_consensus::{EpochContext, Input};
use quorate_ledger::{LedgerError, Tip};
use quorate_types::Epoch;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::validator::VALIDATORS_MAX;
use std::sync::Arc;

impl World {
    /// Returns the epoch context for a ledger's next block. The first node to enter an epoch defines where it
    /// starts, and all other nodes must agree.
    pub(in super::super) fn context_at(&mut self, tip: &Tip) -> Result<EpochContext, Violation> {
        let epoch = tip.epoch;
        let set = &tip.validators;
        if tip.ends_epoch && epoch == self.roster.last().next() {
            if !self.members.order.take().is_some_and(|order| self.roster.enter(order.change, set)) {
                return Err(Violation(format!("S7: epoch {epoch} begins by a change that nobody wants")));
            }
            self.checker.enter(set);
            self.members.links.ended.push(tip.timestamp_ms);
            let start_height = tip.height;
            let start_block = tip.block;
            let start_result = tip.result.hash();
            self.contexts.push(EpochContext {
                chain: CHAIN,
                epoch,
                set: Arc::clone(set),
                start_height,
                start_block,
                start_result,
            });
        }
        let agrees = |known: &&EpochContext| {
            known.set == *set
                && (!tip.ends_epoch
                    || (known.start_block, known.start_result) == (tip.block, tip.result.hash()))
        };
        let known = self.contexts.get(epoch.0 as usize).filter(agrees).cloned();
        known.ok_or_else(|| Violation(format!("S2: epoch {epoch} starts elsewhere, or with another set")))
    }

    /// Returns the input that starts an epoch on a node's core. It gives the node's validator index, if any,
    /// and the new key's vote log if the key has changed.
    pub(in super::super) fn enter(
        &mut self,
        node: usize,
        context: EpochContext,
    ) -> Result<Input, LedgerError> {
        let seated = self.nodes[node].seated(&context.set);
        let (Some((me, key)), SimNode { process: Some(process), storage, .. }) =
            (seated, &mut self.nodes[node])
        else {
            self.ask_for_blocks(node);
            return Ok(Input::EpochStarted { context, me: None });
        };
        let votes = &mut process.votes;
        if votes.journal.as_ref().is_some_and(|journal| journal.key == key) {
            return Ok(Input::EpochStarted { context, me: Some(me) });
        }
        // The queued records belong to the old key.
        let waiting = std::mem::take(&mut votes.waiting);
        if let Some(old) = &mut votes.journal {
            waiting.into_iter().try_for_each(|(_, record)| old.append(record))?;
            old.sync()?;
        }
        let record = Box::new(votes.journal.insert(storage.open_votes(key)?).recall(None));
        Ok(Input::KeyChanged { context, me, record })
    }

    /// Erases the keys that the node's consensus core reports as retired (R46).
    pub(in super::super) fn erase_old_keys(&mut self, node: usize) {
        let SimNode { process: Some(process), storage, .. } = &mut self.nodes[node] else { return };
        let is_retired = |key: &u16| {
            let seated_in = match process.executor.reader().get(&StateKey::Seated(public_key(*key))) {
                Ok(Some(StateValue::Seated(epoch))) => Some(epoch),
                _ => None,
            };
            process.replica.is_retired(public_key(*key), seated_in)
        };
        let retired: Vec<_> = storage.keys.keys().copied().filter(is_retired).collect();
        process.votes.journal.take_if(|journal| retired.contains(&journal.key));
        for key in retired {
            self.nodes[node].storage.erase(key);
            self.note(Mark::At(node), || format!("erases key {key}"));
        }
    }

    /// Allocates a key number that no node has used before.
    pub(super) const fn unused_key(&mut self) -> u16 {
        self.members.keys_made += 1;
        VALIDATORS_MAX as u16 + self.members.keys_made
    }

    /// Creates a new key on the disk of a node and of its twin, and returns the node and the key number.
    pub(super) fn make_key(&mut self, node: usize) -> (usize, u16) {
        let key = self.unused_key();
        let twin = self.twins.iter().find(|(first, _)| *first == node).map(|(_, second)| *second);
        for node in twin.into_iter().chain([node]) {
            self.nodes[node].storage.keys.insert(key, 0);
        }
        (node, key)
    }

    /// Returns whether a node is honest and its key for this epoch is neither stolen nor restored from a
    /// backup.
    pub(in super::super) fn is_honest(&self, node: usize, epoch: Epoch) -> bool {
        let is_spent = |(_, key)| self.members.spent.contains(&key);
        self.nodes[node].standing == Standing::Honest && !self.roster.seat(epoch, node).is_some_and(is_spent)
    }
}
