//! What all reads of the state share.

use crate::call::{At, Call, Provable};
use quorate_types::block::Header;
use quorate_types::proof::{Proof, ProofError, ProvenState};
use quorate_types::state::{Holdings, StateError};
use quorate_types::{Height, TimestampMs};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// How a read of the state is to be made.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadOptions {
    /// The state after this block; nodes keep the last ones.
    pub height: At,
    /// Whether the answer is to carry its proof.
    pub prove: bool,
    /// Wait until the node has committed this height.
    pub min_height: Option<Height>,
    /// Refuse when the last block is older, milliseconds.
    pub max_age_ms: Option<u64>,
}

/// The block after which a state was so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct After {
    /// Its height.
    pub height: Height,
    /// Its time.
    pub timestamp_ms: TimestampMs,
}

impl From<&Header> for After {
    fn from(header: &Header) -> Self {
        Self { height: header.height, timestamp_ms: header.timestamp_ms }
    }
}

/// A read of the state.
pub trait StateCall: Call<Answer = StateAnswer<Self::Value>> {
    /// What is read.
    type Value: Serialize + DeserializeOwned + PartialEq;

    /// How it is to be read.
    fn options(&self) -> ReadOptions;

    /// The same, proven.
    #[must_use]
    fn proven(self) -> Self;

    /// What is asked for, in words that fit after "there is no".
    fn name(&self) -> String;

    /// What the state says; `None`: there is no such thing.
    ///
    /// # Errors
    /// When the state cannot be read, or lacks an entry because it is a proof's.
    fn read<S: Holdings>(&self, state: &S, after: After) -> Result<Option<Self::Value>, StateError>;

    /// What follows from a proof, once that has been verified.
    ///
    /// # Errors
    /// When it is no proof of what this call asks for.
    fn replay(&self, proof: &Proof) -> Result<Option<Self::Value>, ProofError> {
        self.read(&state_at(self.options().height, proof)?, (&proof.block.header).into()).map_err(incomplete)
    }
}

// These two are the same for all calls, and browsers load them once.
#[inline(never)]
fn state_at(at: At, proof: &Proof) -> Result<ProvenState<'_>, ProofError> {
    at.check(proof)?;
    ProvenState::of(proof)
}

#[inline(never)]
fn incomplete(error: StateError) -> ProofError {
    ProofError::Incomplete(error.to_string())
}

/// What a read of the state answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Answer"))]
pub struct StateAnswer<T> {
    /// What was asked for.
    #[serde(flatten)]
    pub value: T,
    /// The height after which it was so.
    pub height: Height,
    /// That block's time.
    pub timestamp_ms: TimestampMs,
    /// How long ago that was, by the node's clock. Nothing proves it: a client has a clock of its own.
    pub age_ms: u64,
    /// What proves it, if that was asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

impl<T: PartialEq> Provable for StateAnswer<T> {
    type Value = T;

    fn split(self) -> (T, Option<Box<Proof>>) {
        (self.value, self.proof)
    }
}

/// A call that reads the state, with what it is called, and the parameters that all of these take.
macro_rules! state_call {
    ($(#[$doc:meta])* $name:ident = $method:literal -> $value:ty { $($(#[$field_doc:meta])* $field:ident: $kind:ty,)* }
     named |$this:ident| $text:expr;
     read $read:expr) => {
        $crate::call::call! {
            $(#[$doc])*
            $name = $method -> $crate::state::StateAnswer<$value> {
                $($(#[$field_doc])* $field: $kind,)*
                /// The state after this block; nodes keep the last ones.
                #[serde(default)]
                height: $crate::At,
                /// Whether the answer is to carry its proof.
                #[serde(default, skip_serializing_if = "crate::call::is_false")]
                prove: bool,
                /// Wait until the node has committed this height.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                min_height: Option<quorate_types::Height>,
                /// Refuse when the last block is older, milliseconds.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                max_age_ms: Option<u64>,
            }
        }

        impl $name {
            /// Reads the latest state, without proof.
            #[must_use]
            #[allow(clippy::new_without_default, reason = "with parameters there is no default")]
            pub fn new($($field: $kind),*) -> Self {
                Self { $($field,)* height: $crate::At::Latest, prove: false, min_height: None, max_age_ms: None }
            }
        }

        impl $crate::state::StateCall for $name {
            type Value = $value;

            fn options(&self) -> $crate::state::ReadOptions {
                let Self { height, prove, min_height, max_age_ms, .. } = self;
                $crate::state::ReadOptions { height: *height, prove: *prove, min_height: *min_height, max_age_ms: *max_age_ms }
            }

            fn proven(self) -> Self {
                Self { prove: true, ..self }
            }

            fn name(&self) -> String {
                let $this = self;
                $text
            }

            fn read<S: quorate_types::state::Holdings>(&self, state: &S, after: After) -> Result<Option<$value>, StateError> {
                $read(self, state, after)
            }
        }
    };
}
pub(crate) use state_call;
