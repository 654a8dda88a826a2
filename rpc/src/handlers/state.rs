//! Serves all calls that read the ledger's state through one generic code path.

use super::{Api, now};
use crate::errors::ApiError;
use crate::narrow::rules::STATE_PROOF;
use quorate_history::Query;
use quorate_ledger::{LedgerError, Reader, StateAt};
use quorate_rpc_types::node::HealthStatus;
use quorate_rpc_types::state::{Account, After, DataMany, DataManyView, ReadOptions, StateAnswer, StateCall};
use quorate_rpc_types::{At, Call};
use quorate_types::Height;
use quorate_types::proof::Proof;

/// The number of entries that can be read in less time than it takes to wake another thread.
const FEW_KEYS: usize = 2;

/// A value read from the state at one height, with its proof if one was requested.
struct Read<T> {
    after: After,
    value: Option<T>,
    proof: Option<Box<Proof>>,
}

impl Api {
    /// Reads an account.
    ///
    /// # Errors
    /// Fails as [`Self::state`] does, or if the credential is limited to other accounts.
    pub async fn account(&self, call: Account) -> Result<<Account as Call>::Answer, ApiError> {
        self.check_limit(|viewer| viewer.require(call.address))?;
        self.clone().state(call).await
    }

    /// Serves a call that reads a few state entries. It runs on the current thread, because waking another would take
    /// longer than the read. It does not check the credential's account limit.
    ///
    /// # Errors
    /// Fails if the entry does not exist, or if the node lacks the state at that height.
    pub async fn state<C: StateCall<Value: Send> + Send + 'static>(
        self,
        call: C,
    ) -> Result<StateAnswer<C::Value>, ApiError> {
        let options = self.wait_for_min_height(call.options()).await?;
        let stale = self.staleness(options);
        match answer(&self.view.reader, &call, options) {
            Err(ApiError::Pruned { .. }) if self.has_history() => self.past_state(call, options).await,
            answer => with_staleness(answer, stale),
        }
    }

    /// Serves a call that may read hundreds of state entries, on a blocking thread.
    pub(crate) async fn large_state<C: StateCall<Value: Send> + Send + 'static>(
        self,
        call: C,
    ) -> Result<StateAnswer<C::Value>, ApiError> {
        let options = self.wait_for_min_height(call.options()).await?;
        let stale = self.staleness(options);
        let (answer, call) = self.reads.run(move |reader| Ok((answer(reader, &call, options), call))).await?;
        match answer {
            Err(ApiError::Pruned { .. }) if self.has_history() => self.past_state(call, options).await,
            answer => with_staleness(answer, stale),
        }
    }

    /// Reads a state that the ledger no longer keeps from the history index.
    async fn past_state<C: StateCall<Value: Send> + Send + 'static>(
        self,
        call: C,
        options: ReadOptions,
    ) -> Result<StateAnswer<C::Value>, ApiError> {
        let height = options.height.height().unwrap_or_else(|| self.view.reader.tip().height);
        let read = move |query: &Query<'_>| {
            let state = query.state_at(height)?;
            let value = call.read(&state, state.after)?;
            let proof = if options.prove { state.prove()?.map(Box::new) } else { None };
            Ok(respond(&call, options, Read { after: state.after, value, proof }))
        };
        self.indexed_at(height, true, read).await?
    }

    /// Returns the node's health if a read of its latest state may be out of date. Call it before the read, because the
    /// node may have caught up afterwards.
    pub(super) fn staleness(&self, options: ReadOptions) -> Option<HealthStatus> {
        // A full health report takes longer than most reads.
        let is_split = self.sources.diagnosis.as_ref().is_some_and(|diagnosis| diagnosis.borrow().is_split);
        if options.height != At::Latest || (self.view.follows_a_quorum() && !is_split) {
            return None;
        }
        Some(self.health().status).filter(|status| status.is_stale())
    }

    /// Checks the options of a read, waits until the node has reached their `min_height`, and returns them.
    async fn wait_for_min_height(&self, options: ReadOptions) -> Result<ReadOptions, ApiError> {
        if options.prove {
            self.refuse_narrow(STATE_PROOF)?;
        }
        if let Some(height) = options.min_height {
            self.wait_for_height(height).await?;
        }
        Ok(options)
    }

    pub(crate) async fn data_many(self, call: DataMany) -> Result<StateAnswer<DataManyView>, ApiError> {
        if call.keys.len() <= FEW_KEYS { self.state(call).await } else { self.large_state(call).await }
    }
}

fn with_staleness<T>(
    mut answer: Result<StateAnswer<T>, ApiError>,
    health: Option<HealthStatus>,
) -> Result<StateAnswer<T>, ApiError> {
    if let Ok(StateAnswer { stale, .. }) | Err(ApiError::NotFound { stale, .. }) = &mut answer {
        *stale = health;
    }
    answer
}

pub(super) fn answer<C: StateCall>(
    reader: &Reader,
    call: &C,
    options: ReadOptions,
) -> Result<StateAnswer<C::Value>, ApiError> {
    let read = |state: &StateAt| read(reader, state, call, options.prove);
    let found = match options.height {
        At::Latest => reader.at_tip(read)?,
        At::Height(wanted) => {
            let height = reader.tip().height;
            if wanted > height {
                return Err(ApiError::Behind { wanted, height });
            }
            read(&reader.at(wanted)?)?
        }
    };
    respond(call, options, found)
}

fn respond<C: StateCall>(
    call: &C,
    options: ReadOptions,
    found: Read<C::Value>,
) -> Result<StateAnswer<C::Value>, ApiError> {
    let Read { after, value, proof } = found;
    if options.prove && proof.is_none() {
        return Err(ApiError::NotProvable);
    }
    let age_ms = now().0.saturating_sub(after.timestamp_ms.0);
    if let Some(max) = options.max_age_ms.filter(|max| age_ms > *max) {
        return Err(ApiError::Stale { age_ms, max });
    }
    match value {
        Some(value) => {
            let After { height, timestamp_ms } = after;
            Ok(StateAnswer { value, height, timestamp_ms, age_ms, stale: None, proof })
        }
        None => Err(ApiError::NotFound { what: call.name(), height: after.height, proof, stale: None }),
    }
}

fn read<C: StateCall>(
    reader: &Reader,
    state: &StateAt,
    call: &C,
    prove: bool,
) -> Result<Read<C::Value>, LedgerError> {
    let after = After { height: state.height(), timestamp_ms: state.tip().timestamp_ms };
    if !prove {
        let value = state.convert_read(call.read(state, after))?;
        return Ok(Read { after, value, proof: None });
    }
    // The genesis state has no commit certificate, so it cannot be proven.
    if after.height == Height::ZERO {
        return Ok(Read { after, value: None, proof: None });
    }
    // A recent state can stay in memory after its block has been pruned.
    let pruned = || LedgerError::Pruned { first: reader.first_block(), last: reader.tip().height };
    let block = reader.certified(after.height)?.ok_or_else(pruned)?;
    let (value, content) = state.prove_read(|recorded| call.read(recorded, after))?;
    let proof = Some(Box::new(Proof { block, content }));
    Ok(Read { after, value, proof })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;
    use quorate_rpc_types::state::Account;
    use quorate_types::AccountId;

    #[tokio::test]
    async fn a_proof_of_a_state_that_has_outlived_its_block_fails_as_pruned() {
        let chain = TestChain::pruned();
        let reader = &chain.api.view.reader;
        let first = reader.first_block();
        let last = reader.tip().height;
        let has_only_state =
            |height: &Height| reader.at(*height).is_ok() && reader.certified(*height).unwrap().is_none();
        let height = (1..first.0).map(Height).find(has_only_state).unwrap();
        let call = Account { height: At::Height(height), prove: true, ..Account::new(AccountId([1; 32])) };
        assert_eq!(chain.api.clone().state(call).await.map(drop), Err(ApiError::Pruned { first, last }));
    }
}
