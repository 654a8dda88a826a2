//! Which of the own keys votes: the one that has a seat in the core's epoch, by its own record (R46, R47).

use super::{Core, Signer};
use crate::run::votes::{VoteJob, VoteJournal};
use quorate_consensus::Input;
use quorate_consensus::message::EpochContext;
use quorate_genesis::OwnKeys;
use quorate_types::ValidatorSet;
use quorate_types::state::StateKey;

impl Core {
    fn own_keys(&self) -> Option<OwnKeys> {
        let keys = OwnKeys::load(&self.home);
        keys.inspect_err(
            |error| tracing::error!(%error, "this node cannot vote: its keys are not as they were"),
        )
        .ok()
    }

    /// An epoch begins: tells the core whether this node has a seat in it, and if another key has that, what it has signed.
    pub(super) fn enter(&mut self, context: EpochContext) -> Input {
        let Some(keys) = self.own_keys() else { return Input::EpochStarted { context, me: None } };
        self.change_network_key(&keys, &context.set);
        let Some((me, seated)) = keys.seated(&context.set) else {
            if self.signer.borrow().is_some() && self.replica.seat().is_some() {
                tracing::warn!("this node has no seat any more: it follows, and its key is erased soon");
            }
            return Input::EpochStarted { context, me: None };
        };
        let key = seated.consensus().secret().clone();
        if self.signer.borrow().as_ref().is_some_and(|signer| signer.key.public() == key.public()) {
            return Input::EpochStarted { context, me: Some(me) };
        }
        match VoteJournal::of(seated, context.chain, false) {
            Ok(votes) => {
                tracing::info!(seat = me.0, key = %key.public(), "this node votes with a new key");
                let record = Box::new(votes.state());
                drop(self.votes.send(VoteJob::Journal(votes)));
                self.signer.send_replace(Some(Signer { chain: context.chain, key }));
                Input::KeyChanged { context, me, record }
            }
            Err(error) => {
                tracing::error!(%error, "this node has a seat, and cannot vote");
                Input::EpochStarted { context, me: None }
            }
        }
    }

    /// Peers know this node by the network key that the set names.
    fn change_network_key(&self, keys: &OwnKeys, set: &ValidatorSet) {
        let (key, network) = (keys.network(set), self.outlet.network.clone());
        if key.public().0 == network.local_key().0 {
            return;
        }
        let seed = *key.secret().seed();
        tokio::spawn(async move {
            if let Err(error) = network.change_key(seed).await {
                tracing::error!(%error, "the new network key is not in use: start the node again");
            }
        });
    }

    /// R46: keys that had a seat and have none now are erased with their records; never those whose seat is yet to come.
    pub(super) fn erase_old_keys(&self) {
        let Some(keys) = self.own_keys() else { return };
        let set = &self.reader.tip().validators;
        for old in keys.hot().iter().filter(|keys| set.index_of(keys.consensus().public()).is_none()) {
            let key = StateKey::Seated(old.consensus().public());
            if matches!(self.reader.get(&key), Ok(Some(_))) {
                drop(self.votes.send(VoteJob::Erase(old.clone())));
            }
        }
    }
}
