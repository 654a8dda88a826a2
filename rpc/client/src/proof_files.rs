//! Fetches proof files, which can be verified offline.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::block::{EPOCH_ENDS_MAX, HeaderAt, Light, Tx};
use quorate_rpc_types::folder::FileView;
use quorate_rpc_types::{At, SAVED_BYTES_MAX, SavedProof};
use quorate_types::proof::{EpochEnd, Proof, ProofError};
use quorate_types::{AccountId, Epoch};
use serde_json::{Value, json};

impl Client {
    /// Calls a method with `prove` set, and collects everything that is needed to verify the response offline.
    ///
    /// The result is not verified yet. Serialise it as JSON to save it, and check it with [`SavedProof::verify`].
    ///
    /// # Errors
    /// Fails in the same cases as [`Client::call`], except that a `not_found` error with a proof of absence is a valid
    /// result. Also fails if the proof would be too large, or if the node cannot supply the transaction that wrote a
    /// requested file. A statement that reveals payments between other accounts needs the parameter `allow_other_payments`.
    pub fn save_proof(&self, method: &str, params: Value) -> Result<SavedProof, ClientError> {
        let request = SavedProof::request(method, &params);
        let answer = match self.call::<Value>(method, &request) {
            Ok(result) => Ok(result),
            Err(ClientError::Rpc(error)) if error.proof().is_some() => Err(error),
            Err(error) => return Err(error),
        };
        let mut saved = SavedProof::new(method, request, answer);
        saved.check_other_payments(&params).map_err(ClientError::Saved)?;
        if let Some((folder, file)) = saved.file() {
            saved.add_writer(self.writer_of(folder, &file)?);
        }
        // These changes are not verified yet, so a malicious node could send them without end.
        let mut bytes = 0;
        while let Some(from) = saved.lacks_end_of() {
            let ends = self.ends_from(from)?;
            if ends.is_empty() {
                break;
            }
            bytes += json!(ends).to_string().len();
            if bytes > SAVED_BYTES_MAX {
                return Err(ClientError::Saved(format!(
                    "the validator set changes that it needs take more than {SAVED_BYTES_MAX} bytes"
                )));
            }
            saved.add_ends(ends);
        }
        Ok(saved)
    }

    /// Fetches the proof of the transaction that wrote a file in a shared folder (a file tree on the chain).
    fn writer_of(&self, folder: AccountId, file: &FileView) -> Result<Proof, ClientError> {
        // This fails with `pruned` if the block is gone, whereas the search would just find nothing.
        self.ask(&HeaderAt { height: At::Height(file.written), prove: false })?;
        let found = self.ask(&file.search())?;
        let proof = match file.written_by(folder, &found.transactions) {
            Some(id) => self.ask(&Tx { id, prove: true })?.proof,
            None => None,
        };
        let missing = || {
            ProofError::Incomplete(format!(
                "the node did not return the transaction in block {} that wrote the file",
                file.written
            ))
        };
        Ok(*proof.ok_or_else(missing)?)
    }

    /// Fetches one page of validator set changes, starting at epoch `from`. They are not verified.
    pub(crate) fn ends_from(&self, from: Epoch) -> Result<Vec<EpochEnd>, ClientError> {
        let ends = self.ask(&Light { from })?.ends;
        let in_order = (from.0..=u64::MAX).zip(&ends).all(|(epoch, end)| end.last.header.epoch.0 == epoch);
        if ends.len() > EPOCH_ENDS_MAX || !in_order {
            return Err(self.not_a_node(
                200,
                "the validator set changes in the response are not those that were requested".to_owned(),
            ));
        }
        Ok(ends)
    }
}
