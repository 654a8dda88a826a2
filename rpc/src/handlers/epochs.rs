//! Lists the validator set changes. A page reads one validator set and one small block per epoch on it,
//! regardless of the total number of epochs.

use super::Api;
use crate::errors::ApiError;
use quorate_ledger::Reader;
use quorate_rpc_types::epochs::{ChangeView, EpochView, Epochs, EpochsView};
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::validator::Validator;
use quorate_types::{Epoch, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};

/// Validator sets by epoch. A validator index identifies a validator only within its epoch.
pub type ValidatorSets = BTreeMap<Epoch, ValidatorSet>;

impl Api {
    /// Returns one page of the validator set changes.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read.
    pub async fn epochs(self, call: Epochs) -> Result<EpochsView, ApiError> {
        self.reads.run(move |reader| page(reader, &call)).await
    }

    /// Returns the validator sets of the given epochs, omitting epochs that have not begun.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read.
    pub async fn validator_sets(&self, epochs: BTreeSet<Epoch>) -> Result<ValidatorSets, ApiError> {
        let tip = self.view.reader.tip();
        if epochs.iter().all(|epoch| *epoch == tip.epoch) {
            return Ok(ValidatorSets::from([(tip.epoch, (*tip.validators).clone())]));
        }
        self.reads.run(move |reader| sets(reader, epochs)).await
    }
}

fn sets(reader: &Reader, epochs: impl IntoIterator<Item = Epoch>) -> Result<ValidatorSets, ApiError> {
    let mut sets = ValidatorSets::new();
    for epoch in epochs {
        sets.extend(reader.validators_of(epoch)?.map(|set| (epoch, set)));
    }
    Ok(sets)
}

fn page(reader: &Reader, call: &Epochs) -> Result<EpochsView, ApiError> {
    let above = reader.tip().epoch.next();
    let above = call.before.map_or(above, |before| before.min(above));
    let lowest = Epoch(above.0.saturating_sub(call.per_page.clamp(1, PER_PAGE_MAX).into()));
    let sets = sets(reader, (lowest.previous().0..above.0).map(Epoch))?;
    let mut epochs = Vec::new();
    for (&epoch, set) in sets.range(lowest..).rev() {
        let change = match sets.range(..epoch).next_back() {
            Some((&before, old)) => reader.end_of(before)?.map(|end| ChangeView {
                height: end.last.header.height,
                timestamp_ms: end.last.header.timestamp_ms,
                left: only_in(old, set),
                joined: only_in(set, old),
            }),
            None => None,
        };
        let names = set.validators().iter().map(|validator| validator.name.to_string()).collect();
        let quorum = u32::try_from(set.quorum().q()).unwrap_or(u32::MAX);
        epochs.push(EpochView { epoch, set_hash: set.hash(), quorum, names, change });
    }
    Ok(EpochsView { epochs, next: (lowest > Epoch::ZERO).then_some(lowest), trust: Trust::Node })
}

/// Returns the validator of `set` whose consensus key is not in `other`. A change affects one validator, and
/// any key that it introduces was never used before.
fn only_in(set: &ValidatorSet, other: &ValidatorSet) -> Option<Validator> {
    set.validators().iter().find(|validator| other.index_of(validator.consensus).is_none()).cloned()
}
