//! Finds the request that a command names, and submits it once it has enough approvals.

use super::handle::Inbox;
use super::reading::RequestName;
use super::reviewed::Reviewed;
use super::text::print_request;
use crate::error::{Error, reject};
use quorate_platform::output::Output;
use quorate_sdk::requests::RequestState;

/// The advice for a command that needs a board (the place where requests wait for approvals) and has none.
pub(super) const NO_BOARD: &str = "no board was given. Pass --board with a shared directory or the URL of an inbox server, or set \
                        QUORATE_BOARD";

/// Returns a payment request that must exist.
pub(super) fn find(inbox: &Inbox, wanted: &RequestName) -> Result<Reviewed, Error> {
    inbox.find(wanted)?.map_or_else(|| not_found(inbox, wanted), Ok)
}

pub(super) fn not_found<T>(inbox: &Inbox, wanted: &RequestName) -> Result<T, Error> {
    match wanted {
        RequestName::Id(id) if inbox.has_board() => reject(format!(
            "the board has no payment request {id}. Check the id and --board with `quorate inbox list --all`"
        )),
        _ => reject(NO_BOARD),
    }
}

/// Prints a request that has just been signed. If it has enough approvals and `submit` is set, it is submitted first.
pub(super) fn submit_and_print(
    inbox: &Inbox,
    reviewed: Reviewed,
    submit: bool,
    output: Output,
) -> Result<(), Error> {
    if !submit || reviewed.review.state != RequestState::Approved {
        return print_request(&reviewed, output);
    }
    match inbox.submit(reviewed.clone()) {
        Ok(submitted) => print_request(&submitted, output).and_then(|()| submitted.check_done()),
        // The output shows that the approval was saved, and how to submit the request later.
        Err(error) => print_request(&reviewed, output).and(Err(error)),
    }
}
