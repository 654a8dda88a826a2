//! The trait, options and response type that all state queries share.

use crate::call::{At, Call};
use crate::error::RpcError;
use crate::health_status::HealthStatus;
use quorate_types::block::Header;
use quorate_types::proof::{Proof, ProofError, ProvenState};
use quorate_types::state::{Holdings, StateError};
use quorate_types::{Height, TimestampMs};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The code of the error `stale`.
const STALE_CODE: i32 = 1013;

/// The options that every state query accepts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadOptions {
    /// The block whose resulting state is read. A node keeps only the most recent states, unless it has
    /// `history` turned on.
    pub height: At,
    /// Whether to include a proof in the response.
    pub prove: bool,
    /// The height that the node must have committed before it responds.
    pub min_height: Option<Height>,
    /// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
    pub max_age_ms: Option<u64>,
}

impl ReadOptions {
    /// Checks the field `stale` of a response, which a node sets if it may be behind the chain. A query with `max_age_ms`
    /// has its own limit, and ignores the field.
    ///
    /// # Errors
    /// Fails with the reason `stale` if the field is set.
    pub fn check_current(&self, stale: Option<HealthStatus>) -> Result<(), RpcError> {
        let Some(health) = stale.filter(|_| self.max_age_ms.is_none()) else { return Ok(()) };
        let message = format!(
            "the node's latest state may be out of date, because its health is {}. Use another node, or allow a stale state",
            health.name()
        );
        let data = serde_json::json!({ "reason": "stale", "stale": health, "retry_after": 1 });
        Err(RpcError { code: STALE_CODE, message, data })
    }
}

/// The block whose resulting state a query reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct After {
    /// The height of the block.
    pub height: Height,
    /// The timestamp of the block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
}

impl From<&Header> for After {
    fn from(header: &Header) -> Self {
        Self { height: header.height, timestamp_ms: header.timestamp_ms }
    }
}

/// A method that reads the chain's state and supports proofs.
pub trait StateCall: Call<Answer = StateAnswer<Self::Value>> {
    /// The data that the method returns, without the height, timestamp and proof.
    type Value: Serialize + DeserializeOwned + PartialEq;

    /// Returns the options that this request sets.
    fn options(&self) -> ReadOptions;

    /// Returns this request with `prove` set, so that the response includes a proof.
    #[must_use]
    fn proven(self) -> Self;

    /// Returns the request to send instead if the chain has protocol version 4, or `None` if this one suits every version.
    #[must_use]
    fn for_version_4(&self) -> Option<Self> {
        None
    }

    /// Describes the requested item for a `not_found` message. The text follows the words "there is no".
    fn name(&self) -> String;

    /// Runs the query on `state`, which is the state after the block `after`. Returns `None` if the item does not
    /// exist.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if it comes from a proof that lacks a required entry.
    fn read<S: Holdings>(&self, state: &S, after: After) -> Result<Option<Self::Value>, StateError>;

    /// Derives the query's result from a proof, which the caller must verify first. Returns `None` if the item is
    /// proven not to exist.
    ///
    /// # Errors
    /// Fails if the proof is for another height or lacks a required entry.
    fn replay(&self, proof: &Proof) -> Result<Option<Self::Value>, ProofError> {
        self.read(&state_at(self.options().height, proof)?, (&proof.block.header).into()).map_err(incomplete)
    }
}

// These two functions are not generic or inlined, so the WebAssembly verifier contains them only once.
#[inline(never)]
fn state_at(at: At, proof: &Proof) -> Result<ProvenState<'_>, ProofError> {
    at.check(proof)?;
    ProvenState::of(proof)
}

#[inline(never)]
fn incomplete(error: StateError) -> ProofError {
    ProofError::Incomplete(error.to_string())
}

/// The response to a state query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Answer"))]
pub struct StateAnswer<T> {
    /// The requested data.
    #[serde(flatten)]
    pub value: T,
    /// The height of the block whose resulting state was read.
    pub height: Height,
    /// The timestamp of the block whose resulting state was read, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The age of the block in milliseconds, by the node's clock. The proof does not cover this value, so compare
    /// `timestamp_ms` with your own clock if you do not trust the node.
    pub age_ms: u64,
    /// The node's health, if its latest state may be out of date because it is catching up, reaches no quorum or has halted.
    /// The field is omitted otherwise, and if the request named a height.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stale: Option<HealthStatus>,
    /// The proof of the data. It is present only if the request set `prove`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

/// Defines a state query as `call!` does, and appends the parameters that all state queries share.
///
/// The clauses `named` and `read` are the bodies of [`StateCall::name`] and [`StateCall::read`]. The optional clause `flag`
/// adds a Boolean parameter, which [`StateCall::for_version_4`] sets if the condition holds.
macro_rules! state_call {
    ($(#[$doc:meta])* $name:ident = $method:literal -> $value:ty {
        $($(#[$field_doc:meta])* $field:ident: $kind:ty $(= $default:tt)?,)*
     }
     named |$this:ident| $text:expr;
     read |$call:pat_param, $state:pat_param, $after:pat_param| $read:expr
     $(; $(#[$flag_doc:meta])* flag $flag:ident if $needs_flag:expr)?) => {
        $crate::call::call! {
            $(#[$doc])*
            $name = $method -> $crate::state::StateAnswer<$value> {
                $($(#[$field_doc])* $field: $kind $(= $default)?,)*
                /// The height of the block whose resulting state is read. The default is the latest block. A node keeps
                /// only the most recent states, unless it has `history` turned on.
                #[serde(default)]
                height: $crate::At,
                /// Whether to include a proof in the response.
                prove: bool = false,
                /// The height that the node must have committed before it responds. If it does not get there in time,
                /// the query fails with `behind`.
                min_height: Option<quorate_types::Height> = None,
                /// The maximum age of the block in milliseconds. If the block is older, the query fails with `stale`.
                max_age_ms: Option<u64> = None,
                $($(#[$flag_doc])* $flag: bool = false,)?
            }
        }

        impl $name {
            /// Creates a request for the latest state, without a proof.
            #[must_use]
            #[allow(clippy::new_without_default, reason = "with parameters there is no default")]
            pub fn new($($field: $kind),*) -> Self {
                Self {
                    $($field,)*
                    height: $crate::At::Latest,
                    prove: false,
                    min_height: None,
                    max_age_ms: None,
                    $($flag: false,)?
                }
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

            $(
                fn for_version_4(&self) -> Option<Self> {
                    let $this = self;
                    (!self.$flag && $needs_flag).then(|| Self { $flag: true, ..self.clone() })
                }
            )?

            fn name(&self) -> String {
                let $this = self;
                $text
            }

            fn read<S: quorate_types::state::Holdings>(
                &self,
                $state: &S,
                $after: $crate::state::After,
            ) -> Result<Option<$value>, quorate_types::state::StateError> {
                let $call = self;
                $read
            }
        }
    };
}
pub(crate) use state_call;
