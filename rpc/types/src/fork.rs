//! Evidence of a fork in a file. The genesis document is all that is needed beside it, and the pin if its maker began at one.

use crate::error::Unproven;
use crate::json;
use crate::saved::{SavedProof, parse, unsound};
use quorate_types::proof::{Fork, Forked, LightClient, Pin, ProofError};
use quorate_types::text::shown;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The only form of the file so far.
const FORMAT: u32 = 1;

/// What is in the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedFork {
    /// The form of the file.
    quorate_fork: u32,
    /// A [`Forked`], for people who read the file.
    finding: Value,
    /// What proves it.
    fork: Fork,
}

impl SavedFork {
    /// Of what this light client has refused with [`ProofError::Fork`].
    ///
    /// # Errors
    /// When it proves nothing to that client.
    pub fn new(fork: Fork, trusted: &LightClient) -> Result<Self, ProofError> {
        let finding = json!(trusted.clone().verify_fork(&fork)?);
        Ok(Self { quorate_fork: FORMAT, finding, fork })
    }

    /// Where its chain of sets says that it begins. Unless that is genesis, whoever checks it has to know that set or a later.
    #[must_use]
    pub fn begins_at(&self) -> Pin {
        Pin { epoch: self.fork.first_epoch(), set: self.fork.validators.hash() }
    }

    /// What it proves.
    ///
    /// # Errors
    /// [`Unproven::Proof`] when it does not hold, or names others than have signed; [`Unproven::Saved`] when it is of another form.
    pub fn verify(&self, trusted: LightClient) -> Result<Forked, Unproven> {
        if self.quorate_fork != FORMAT {
            return Err(Unproven::Saved(format!("form {}, this program knows {FORMAT}", self.quorate_fork)));
        }
        let forked = trusted.verify_fork(&self.fork)?;
        if json!(forked) == self.finding {
            Ok(forked)
        } else {
            Err(ProofError::Other("another finding than the file says".to_owned()).into())
        }
    }
}

/// What was signed and by whom, in sentences.
#[must_use]
pub fn fork_in_words(forked: &Forked) -> String {
    let mut text = format!(
        "Keys of epoch {} have certified {}. Both sides are signed by",
        forked.epoch, forked.conflict
    );
    for (place, seat) in forked.signed_both.iter().enumerate() {
        text += if place == 0 { " " } else { ", " };
        text += &shown(&seat.name);
    }
    text + if forked.equivocated {
        ", in one view and at one height: each of these keys was misused."
    } else {
        ". More keys were misused than the chain survives; which of these, the two signatures alone do not prove."
    }
}

/// A file that somebody brings to be verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Saved {
    /// An answer with its proof.
    Proof(Box<SavedProof>),
    /// Evidence of a fork.
    Fork(Box<SavedFork>),
}

impl Saved {
    /// Reads a file. Nothing is verified yet.
    ///
    /// # Errors
    /// [`Unproven::Saved`] when it is too long, or of neither form.
    pub fn from_json(text: &str) -> Result<Self, Unproven> {
        let json = parse(text)?;
        let read = match json.get("quorate_fork") {
            Some(_) => json::read(&json).map(Self::Fork),
            None => json::read(&json).map(Self::Proof),
        };
        read.map_err(unsound)
    }
}
