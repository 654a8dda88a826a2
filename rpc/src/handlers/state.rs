//! Reads of the state: one function for all of them.

use super::{Api, now};
use crate::errors::ApiError;
use quorate_ledger::{LedgerError, Reader, StateAt};
use quorate_rpc_types::At;
use quorate_rpc_types::state::{After, DataMany, DataManyView, ReadOptions, StateAnswer, StateCall};
use quorate_types::TimestampMs;
use quorate_types::proof::Proof;

/// So many entries are read in less time than another thread takes to wake.
const FEW_KEYS: usize = 2;

/// What was read at one height, and what proves it.
struct Read<T> {
    after: After,
    value: Option<T>,
    proof: Option<Box<Proof>>,
}

impl Api {
    /// Reads the state as a call wants it.
    pub(crate) async fn state<C: StateCall<Value: Send> + Send + 'static>(
        self,
        call: C,
    ) -> Result<StateAnswer<C::Value>, ApiError> {
        let options = self.when_reached(call.options()).await?;
        self.reads.now(|reader| answer(reader, &call, options))
    }

    /// The same for a call that may read hundreds of entries.
    pub(crate) async fn much_state<C: StateCall<Value: Send> + Send + 'static>(
        self,
        call: C,
    ) -> Result<StateAnswer<C::Value>, ApiError> {
        let options = self.when_reached(call.options()).await?;
        self.reads.run(move |reader| answer(reader, &call, options)).await
    }

    /// Gives the options back once the node is as far as they want.
    async fn when_reached(&self, options: ReadOptions) -> Result<ReadOptions, ApiError> {
        if let Some(height) = options.min_height {
            self.reach(height).await?;
        }
        Ok(options)
    }

    pub(crate) async fn data_many(self, call: DataMany) -> Result<StateAnswer<DataManyView>, ApiError> {
        if call.keys.len() <= FEW_KEYS { self.state(call).await } else { self.much_state(call).await }
    }
}

pub(super) fn answer<C: StateCall>(
    reader: &Reader,
    call: &C,
    options: ReadOptions,
) -> Result<StateAnswer<C::Value>, ApiError> {
    let read = |state: &StateAt| read(reader, state, call, options.prove);
    let Read { after, value, proof } = match options.height {
        At::Latest => reader.at_tip(read)?,
        At::Height(wanted) if wanted > reader.tip().height => {
            return Err(ApiError::Behind { wanted, height: reader.tip().height });
        }
        At::Height(height) => read(&reader.at(height)?)?,
    };
    if options.prove && proof.is_none() {
        return Err(ApiError::NotProvable);
    }
    let age_ms = age(after.timestamp_ms);
    if let Some(max) = options.max_age_ms.filter(|max| age_ms > *max) {
        return Err(ApiError::Stale { age_ms, max });
    }
    match value {
        Some(value) => {
            let After { height, timestamp_ms } = after;
            Ok(StateAnswer { value, height, timestamp_ms, age_ms, proof })
        }
        None => Err(ApiError::NotFound { what: call.name(), height: after.height, proof }),
    }
}

fn age(of: TimestampMs) -> u64 {
    now().0.saturating_sub(of.0)
}

fn read<C: StateCall>(
    reader: &Reader,
    state: &StateAt,
    call: &C,
    prove: bool,
) -> Result<Read<C::Value>, LedgerError> {
    let after = After { height: state.height(), timestamp_ms: state.tip().timestamp_ms };
    if !prove {
        let value = state.judge(call.read(state, after))?;
        return Ok(Read { after, value, proof: None });
    }
    // What genesis laid down has no certificate.
    let Some(block) = reader.certified(after.height)? else {
        return Ok(Read { after, value: None, proof: None });
    };
    let (value, content) = state.prove_read(|recorded| call.read(recorded, after))?;
    let proof = Some(Box::new(Proof { block, content }));
    Ok(Read { after, value, proof })
}
