//! A payment request together with its *review*, which is the SDK's description of its payments, approvals and state.

use quorate_sdk::requests::{PaymentRequest, PaymentState, RequestReview};
use quorate_types::Digest;
use std::path::PathBuf;

/// The number of hex digits in a short id. An author would need about 2^64 hashes to give two requests the same one.
pub(super) const SHORT_ID_DIGITS: usize = 32;

/// A payment request with its description and its state on the chain.
#[derive(Clone, Debug)]
pub struct Reviewed {
    /// The request with all known signatures.
    pub request: PaymentRequest,
    /// The description of `request`.
    pub review: RequestReview,
    /// The user's file of the request, which receives new signatures.
    pub file: Option<PathBuf>,
}

impl Reviewed {
    /// Returns the short id by which users name the request.
    pub fn short_id(&self) -> String {
        short_id(self.review.id)
    }
}

/// Returns the short form of a request's id.
pub(super) fn short_id(id: Digest) -> String {
    id.to_string()[..SHORT_ID_DIGITS].to_owned()
}

/// Checks whether a request can have no further effect. Even if it is no longer open, a fully approved copy may still make a
/// payment, which is then `Waiting`.
pub(super) fn is_finished(review: &RequestReview) -> bool {
    !review.state.is_open() && review.payments.iter().all(|payment| payment.state != PaymentState::Waiting)
}
