//! The client of an inbox server, whose board stores payment requests while they await approval.

use crate::board::{BoardSection, Listed, Listing};
use crate::error::BoardError;
use crate::limits::BOARD_REQUESTS_MAX;
use quorate_rpc_client::{Access, Client, ClientError, RpcError};
use quorate_sdk::requests::PaymentRequest;
use quorate_sdk::types::Digest;
use quorate_system::http::rejected_certificate;
use serde::Deserialize;

/// The maximum number of requests that are read from a server's list. Concurrent posts can overfill a board a little.
const LISTED_MAX: usize = 2 * BOARD_REQUESTS_MAX;

/// The board of a server that `quorate inbox serve` runs.
#[derive(Clone, Debug)]
pub struct RemoteBoard {
    client: Client,
}

#[derive(Deserialize)]
struct Failed {
    error: RpcError,
}

impl RemoteBoard {
    /// Creates a client, which connects on its first call.
    ///
    /// # Errors
    /// Fails if the URL or a certificate is invalid.
    pub fn new(url: &str, access: Access) -> Result<Self, BoardError> {
        // The link that approvers get for their browser has the token in its fragment, which must not be printed.
        let url = url.split('#').next().unwrap_or(url);
        let invalid =
            |error: ClientError| BoardError::Server { url: url.to_owned(), cause: error.to_string() };
        Ok(Self { client: Client::with_access(url, access).map_err(invalid)? })
    }

    /// Lists the requests, starting with the one that changed last.
    ///
    /// # Errors
    /// Fails if the server cannot be reached, or rejects the token.
    pub fn list(&self, section: BoardSection) -> Result<Vec<Listed>, BoardError> {
        let path = if section == BoardSection::Finished { "/board?finished=true" } else { "/board" };
        let body = self.body(self.client.get(path), None)?;
        parse_listing(&body).ok_or_else(|| self.not_an_inbox())
    }

    /// Returns a request, after verifying its signatures and its id.
    ///
    /// # Errors
    /// Fails as [`Self::list`] does, and if the server has no valid copy.
    pub fn get(&self, id: Digest) -> Result<PaymentRequest, BoardError> {
        let body = self.body(self.client.get(&format!("/board/{id}")), Some(id))?;
        let damaged =
            |cause: &str| BoardError::Damaged(format!("the server's copy of {id} was ignored: {cause}"));
        let request = PaymentRequest::from_json(&body).map_err(|error| damaged(&error.to_string()))?;
        if request.id() == id { Ok(request) } else { Err(damaged("it is another request")) }
    }

    /// Adds a request to the board, or adds its signatures to those that the board has.
    ///
    /// # Errors
    /// Fails as [`Self::list`] does, and if the request is new and the board is full.
    pub fn post(&self, request: &PaymentRequest) -> Result<(), BoardError> {
        self.body(self.client.post("/board", "application/json", request.to_json().as_bytes()), None)
            .map(drop)
    }

    /// Returns the body of a successful response. `id` is the request that was asked for.
    fn body(
        &self,
        response: Result<(u16, Vec<u8>), ClientError>,
        id: Option<Digest>,
    ) -> Result<Vec<u8>, BoardError> {
        let (status, body) = response.map_err(|error| match error {
            ClientError::Unreachable { source, .. } if let Some(rejected) = rejected_certificate(&source) => {
                self.failure(rejected.with_remedy("--board-tls-ca"))
            }
            ClientError::Unreachable { source, .. } => {
                self.failure(format!("{source}. Check that `quorate inbox serve` is running there"))
            }
            _ => self.not_an_inbox(),
        })?;
        if status == 200 {
            return Ok(body);
        }
        let Failed { error } = serde_json::from_slice(&body).map_err(|_| self.not_an_inbox())?;
        Err(match (error.reason(), id) {
            ("not_found", Some(id)) => BoardError::NotFound(id),
            ("damaged", _) => BoardError::Damaged(error.message),
            ("unauthenticated", _) => {
                self.failure("the token is missing or wrong. Set --board-token or QUORATE_BOARD_TOKEN")
            }
            _ => self.failure(error.message),
        })
    }

    fn failure(&self, cause: impl Into<String>) -> BoardError {
        BoardError::Server { url: self.client.url().to_owned(), cause: cause.into() }
    }

    fn not_an_inbox(&self) -> BoardError {
        self.failure("the response is not that of `quorate inbox serve`. Check --board, and any proxy")
    }
}

fn parse_listing(body: &[u8]) -> Option<Vec<Listed>> {
    let mut listing: Listing = serde_json::from_slice(body).ok()?;
    listing.requests.truncate(LISTED_MAX);
    Some(listing.requests)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_overlong_list_is_cut() {
        let requests = vec![Listed::from(Digest([1; 32])); LISTED_MAX + 1];
        let body = serde_json::to_vec(&Listing { requests }).unwrap();
        assert_eq!(parse_listing(&body).unwrap().len(), LISTED_MAX);
    }
}
