//! Fetches the proof of an account statement, in several parts if it is too large for one.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::block::HeaderAt;
use quorate_rpc_types::statement::{STATEMENT_PAGE_MAX, StatementAnswer, StatementOf};
use quorate_rpc_types::{At, Call, RpcError, SavedProof, Time};
use quorate_types::{Height, TimestampMs};
use serde_json::json;

impl Client {
    /// Fetches proofs of statements for consecutive periods that together make up the period of `call`, oldest first.
    /// There is only one unless it would be too large. The fields `cursor`, `limit` and `prove` are ignored.
    ///
    /// The proofs are not verified yet. Check each with [`SavedProof::verify`], and check that its opening block is the
    /// closing block of the previous one.
    ///
    /// An item is an error in the same cases as [`Self::save_proof`], or if the account's transactions in a single block
    /// are too large for a proof. An error ends the iteration.
    pub fn statement_proofs(
        &self,
        call: &StatementOf,
    ) -> impl Iterator<Item = Result<SavedProof, ClientError>> + use<'_> {
        let mut whole = call.clone();
        (whole.cursor, whole.limit, whole.prove) = (None, None, false);
        // The earliest period is the last item.
        let mut remaining = vec![whole];
        std::iter::from_fn(move || {
            let period = remaining.pop()?;
            Some(self.prove_start(period, &mut remaining).inspect_err(|_| remaining.clear()))
        })
    }

    /// Shortens a period until it can be proven, and adds the periods that were cut off to `remaining`.
    fn prove_start(
        &self,
        mut period: StatementOf,
        remaining: &mut Vec<StatementOf>,
    ) -> Result<SavedProof, ClientError> {
        loop {
            let error = match self.save_proof(StatementOf::METHOD, json!(period)) {
                Err(ClientError::Rpc(error)) if is_too_large(&error) => error,
                result => return result,
            };
            let time = self.split_time(&period, error)?;
            let is_inside = period.from.is_none_or(|from| from.start() < time)
                && period.to.is_none_or(|to| time < to.end());
            if !is_inside {
                return Err(self.not_a_node(200, "the statement has a block outside its period".to_owned()));
            }
            let mut rest = period.clone();
            rest.from = Some(Time::from(time));
            period.to = rest.from;
            remaining.push(rest);
        }
    }

    /// Returns the time of a block at which to split a period, so that both parts have blocks. If the period has only
    /// one block, it returns `too_large` with a message that says so.
    fn split_time(&self, period: &StatementOf, mut too_large: RpcError) -> Result<TimestampMs, ClientError> {
        let mut first_page = period.clone();
        first_page.limit = Some(STATEMENT_PAGE_MAX);
        let StatementAnswer { statement, next, .. } = self.ask(&first_page)?;
        let mut times: Vec<_> = statement.movements.iter().map(|movement| movement.timestamp_ms).collect();
        times.dedup();
        if times.len() > 1 {
            // A page is a fraction of what a proof holds, so a long statement is split at the end of the page.
            return Ok(times[if next.is_some() { times.len() - 1 } else { times.len() / 2 }]);
        }

        // The proof also has the account's transactions that are not movements, and those can be in any block.
        let (opening, closing) = (statement.opening.height, statement.closing.height);
        let blocks = closing.0.saturating_sub(opening.0);
        if blocks < 2 {
            too_large.message = format!(
                "the account's transactions in block {closing} are too large for one proof, and a block cannot be split. \
                 Prove the periods before and after that block, and its transactions one by one"
            );
            return Err(too_large.into());
        }
        let middle = Height(opening.0 + blocks / 2 + 1);
        Ok(self.ask(&HeaderAt { height: At::Height(middle), prove: false })?.value.header.timestamp_ms)
    }
}

/// Returns whether the node rejected a proof for its size. Nodes have no separate reason for this.
fn is_too_large(error: &RpcError) -> bool {
    match error.reason() {
        "bad_parameters" => error.message.contains("too large to be proven"),
        reason => reason == "response_too_large",
    }
}
