//! The methods for a chain's replicated service, and the replies in a receipt. The service is an application's own state
//! machine, which every node runs.

use crate::call::{At, call};
use quorate_types::codec::{Bytes, encode};
use quorate_types::contracts::{INPUT_BYTES_MAX, OUTPUT_BOUND, SERVICE};
use quorate_types::proof::SignedAttestation;
use quorate_types::receipt::Event;
use quorate_types::service::{Error, ServiceId};
use quorate_types::{Digest, Height, TimestampMs};
use serde::{Deserialize, Serialize};

/// The first bytes of every challenge with which a validator signs a query's result (rule S9 in
/// `docs/internals/services.md`). The signature is an ordinary attestation, whose challenge is a hash of the query and the
/// result.
const RESULT_PREFIX: &[u8; 8] = b"\0quorate";
/// The tag of the hash in such a challenge.
const RESULT_TAG: &[u8] = b"quorate/service-query/1\0";

call! {
    /// Returns the services that this node's program can run. `registry_settings` names the one that the chain runs.
    #[derive(Default)]
    #[non_exhaustive]
    AvailableServices = "available_services" -> AvailableServicesView {}
}

call! {
    /// Runs a read-only query of the chain's service. No proof covers the result, so compare the attested results of a quorum.
    #[non_exhaustive]
    ServiceQuery = "service_query" -> ServiceQueryView {
        /// The query in the service's own format, in hexadecimal.
        query: Bytes<INPUT_BYTES_MAX>,
        /// The height of the block whose resulting state is read. The default is the latest block. A node keeps only the most
        /// recent states.
        #[serde(default)]
        height: At,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
        /// 32 random bytes in hexadecimal, which ask a validator to sign its result. Without `height`, it first waits until the
        /// blocks that it is voting on are committed.
        challenge: Option<Digest> = None,
    }
}

/// The services of a node's program, as returned by `available_services`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AvailableServicesView {
    /// The names and versions, in ascending order.
    pub services: Vec<ServiceId>,
}

/// The result of a read-only query, as returned by `service_query`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ServiceQueryView {
    /// The service's reply in hexadecimal. It is empty if the query has failed.
    pub reply: Bytes<OUTPUT_BOUND>,
    /// The reason why the query has failed, or `null` if it has succeeded.
    pub error: Option<String>,
    /// The height of the block whose resulting state was read.
    pub height: Height,
    /// The timestamp of that block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The validator's signature, or `null` if the request had no challenge. Its challenge is a hash of the request and the result.
    pub attestation: Option<SignedAttestation>,
}

impl ServiceQuery {
    /// Creates a request for the latest state, without a challenge.
    #[must_use]
    pub const fn new(query: Bytes<INPUT_BYTES_MAX>) -> Self {
        Self { query, height: At::Latest, min_height: None, challenge: None }
    }

    /// Returns the challenge that a validator signs to confirm this result of the request.
    #[must_use]
    pub fn result_challenge(&self, result: &ServiceQueryView) -> Digest {
        let request = encode(&(self.challenge, &self.query, self.height.height()));
        let result = encode(&(result.height, result.timestamp_ms, &result.reply, &result.error));
        let mut challenge = Digest(blake3::hash(&[RESULT_TAG, &request, &result].concat()).into());
        challenge.0[..RESULT_PREFIX.len()].copy_from_slice(RESULT_PREFIX);
        challenge
    }

    /// Returns whether a challenge has the form of [`Self::result_challenge`]. The method `attest` must refuse those,
    /// because a client could otherwise have a validator sign a false result.
    #[must_use]
    pub fn is_result_challenge(challenge: Digest) -> bool {
        challenge.0.starts_with(RESULT_PREFIX)
    }
}

impl ServiceQueryView {
    /// Creates the result of a query on the state after this block, without an attestation.
    #[must_use]
    pub fn new(result: Result<Vec<u8>, Error>, height: Height, timestamp_ms: TimestampMs) -> Self {
        let error = result.as_ref().err().map(Error::to_string);
        // The gas limit of a query keeps its reply far below the bound.
        let reply = Bytes::new(result.unwrap_or_default()).unwrap_or_default();
        Self { reply, error, height, timestamp_ms, attestation: None }
    }
}

/// Returns the reply in the event of a successful operation, or `None` for any other event.
#[must_use]
pub fn reply(event: &Event) -> Option<&[u8]> {
    event.logs().iter().find(|log| log.address == SERVICE).map(|log| &log.data[..])
}

/// Returns the replies to a successful transaction's operations, in order.
pub fn replies(events: &[Event]) -> impl Iterator<Item = &[u8]> {
    events.iter().filter_map(reply)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn s9_a_result_challenge_covers_the_request_and_the_result() {
        let request =
            ServiceQuery { challenge: Some(Digest([1; 32])), ..ServiceQuery::new(Bytes::default()) };
        let result = ServiceQueryView::new(Ok(Vec::new()), Height(5), TimestampMs(7));
        let one_byte = || vec![0];
        let requests = [
            ServiceQuery { challenge: Some(Digest([2; 32])), ..request.clone() },
            ServiceQuery { query: Bytes::new(one_byte()).unwrap(), ..request.clone() },
            ServiceQuery { height: At::Height(Height(5)), ..request.clone() },
        ];
        let results = [
            ServiceQueryView::new(Ok(one_byte()), Height(5), TimestampMs(7)),
            ServiceQueryView::new(Err("".into()), Height(5), TimestampMs(7)),
            ServiceQueryView::new(Ok(Vec::new()), Height(6), TimestampMs(7)),
            ServiceQueryView::new(Ok(Vec::new()), Height(5), TimestampMs(8)),
        ];
        let challenge = request.result_challenge(&result);
        assert!(ServiceQuery::is_result_challenge(challenge));
        assert!(requests.iter().all(|other| other.result_challenge(&result) != challenge));
        assert!(results.iter().all(|other| request.result_challenge(other) != challenge));
    }
}
