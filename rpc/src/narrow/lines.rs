//! Decides which movements (transfers, mints and burns), actions (such as holds and forced transfers) and logs a
//! credential sees that is limited to some accounts. Receipts, events, lists and searches all use these functions.

use super::viewer::Viewer;
use quorate_access::AccountLimit;
use quorate_rpc_types::movements::{Action, Movement};
use quorate_types::contracts::Log;
use quorate_types::state::{StateError, StateReader};
use quorate_types::{AccountId, Address, Word};

/// Returns for each log of a call whether a credential with this limit may see it.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn visible_logs(
    limit: &AccountLimit,
    state: &dyn StateReader,
    logs: &[Log],
) -> Result<Vec<bool>, StateError> {
    Viewer::read(limit, state, |viewer| viewer.sees_logs(logs))
}

impl Viewer<'_> {
    /// Returns whether the credential may see a movement. A signer knows the payments in its steps, but not those that a
    /// contract makes during its call.
    pub(super) fn sees_movement(&self, movement: &Movement, has_signed: bool) -> bool {
        (has_signed && !movement.contract)
            || movement.from.into_iter().chain(movement.to).any(|party| self.owns(party))
    }

    /// Returns whether the credential may see an action.
    pub(super) fn sees_action(&self, action: &Action) -> bool {
        action.parties().any(|party| self.owns_party(party))
    }

    /// Returns for each log of a call whether the credential may see it. Clients decode actions from logs, so a visible action
    /// needs all of its logs, also those whose topics name only other accounts.
    pub(super) fn sees_logs(&self, logs: &[Log]) -> Vec<bool> {
        let mut seen: Vec<_> =
            logs.iter().map(|log| log.topics.iter().any(|topic| self.owns_topic(*topic))).collect();
        for (action, sources) in Action::with_sources(logs) {
            if self.sees_action(&action) {
                sources.into_iter().for_each(|index| seen[index] = true);
            }
        }
        seen
    }

    /// Returns whether a topic is the Ethereum address or the id of one of the credential's accounts.
    fn owns_topic(&self, topic: Word) -> bool {
        let address = Address::from_word(topic);
        if Word::from(address) == topic { self.owns_address(address) } else { self.owns(AccountId(topic.0)) }
    }
}
