//! Fork evidence files, which prove that validators have signed two conflicting blocks. Verifying one needs only the
//! genesis document, and the trusted checkpoint (an epoch and its validator set hash) if the file's creator started from
//! one.

use crate::error::Unproven;
use crate::json;
use crate::saved::{SavedProof, check_format, malformed_file, parse};
use quorate_types::proof::{Fork, Forked, LightClient, ProofError, TrustedCheckpoint};
use quorate_types::text::shown;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The format version of fork evidence files, of which there is only one.
const FORMAT: u32 = 1;

/// A fork evidence file, which proves that validators signed two conflicting blocks. Serialise it as JSON to save it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedFork {
    /// The format version. The field's name also identifies the file as fork evidence.
    quorate_fork: u32,
    /// A [`Forked`] as JSON, which summarises the fork for people who read the file.
    finding: Value,
    /// The conflicting certified blocks and the validator set that prove the fork.
    fork: Fork,
}

impl SavedFork {
    /// Creates the evidence file for a fork that the light client `trusted` reported with [`ProofError::Fork`].
    ///
    /// # Errors
    /// Fails if `trusted` cannot verify the fork.
    pub fn new(fork: Fork, trusted: &LightClient) -> Result<Self, ProofError> {
        let finding = json!(trusted.clone().verify_fork(&fork)?);
        Ok(Self { quorate_fork: FORMAT, finding, fork })
    }

    /// Returns the epoch and validator set hash from which the evidence starts. The value is unverified.
    ///
    /// Unless this is the genesis validator set, a verifier must already trust this set or a later one.
    #[must_use]
    pub fn begins_at(&self) -> TrustedCheckpoint {
        TrustedCheckpoint { epoch: self.fork.first_epoch(), set: self.fork.validators.hash() }
    }

    /// Verifies the evidence, and returns the conflict and the validators that signed both blocks.
    ///
    /// # Errors
    /// Returns [`Unproven::Proof`] if the evidence is invalid or the finding stated in the file does not follow from
    /// it. Returns [`Unproven::Saved`] if the file has an unsupported format version.
    pub fn verify(&self, trusted: LightClient) -> Result<Forked, Unproven> {
        check_format(self.quorate_fork, FORMAT)?;
        let forked = trusted.verify_fork(&self.fork)?;
        if json!(forked) == self.finding {
            Ok(forked)
        } else {
            Err(ProofError::Other("a different fork than the file's `finding` field describes".to_owned())
                .into())
        }
    }
}

/// Describes a verified fork in English, including the conflict and the validators that signed both blocks.
#[must_use]
pub fn fork_in_words(forked: &Forked) -> String {
    let mut text = format!(
        "The validator keys of epoch {} have signed conflicting blocks: {}. Both blocks are signed by",
        forked.epoch, forked.conflict
    );
    for (place, seat) in forked.signed_both.iter().enumerate() {
        text += if place == 0 { " " } else { ", " };
        text += &shown(&seat.name);
    }
    text + if forked.equivocated {
        " in the same view and at the same height, so each of these keys was misused."
    } else {
        ". More keys were misused than the chain tolerates, but the two certificates do not prove which of \
         these keys."
    }
}

/// A file to verify, which is either a proof file or a fork evidence file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Saved {
    /// A proof file, which contains a response and its proof.
    Proof(Box<SavedProof>),
    /// A fork evidence file.
    Fork(Box<SavedFork>),
}

impl Saved {
    /// Parses the contents of a file of either kind, without verifying them.
    ///
    /// # Errors
    /// Returns [`Unproven::Saved`] if the text is too large or is neither a proof file nor a fork evidence file.
    pub fn from_json(text: &str) -> Result<Self, Unproven> {
        let json = parse(text)?;
        let read = match json.get("quorate_fork") {
            Some(_) => json::read(&json).map(Self::Fork),
            None => json::read(&json).map(Self::Proof),
        };
        read.map_err(malformed_file)
    }
}
