//! Keeps the secrets of hash locks, checks a claim before its secret leaves this machine, and finds the holds in steps.

use super::builder::StepBuilder;
use super::control_failures::transfer_obstacle;
use crate::error::Error;
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use crate::system_state::party_name;
use quorate_abi::Abi;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{folder_of, read_as, sync_name, unnamed_in};
use quorate_rpc_client::types::operations::{HashLock, Operation, hold_id};
use quorate_rpc_client::types::system_state::HoldOf;
use quorate_types::contracts::ESCROW;
use quorate_types::state::{Hold, HoldState};
use quorate_types::{Instruction, Step, TransactionBody, Word};
use std::io::{self, Write};
use std::path::Path;

/// The 32 bytes that claim a hash-locked hold. Its file has them in hex.
pub struct Secret(Word);

impl Secret {
    /// Creates a random secret.
    pub fn generate() -> Result<Self, Error> {
        let mut bytes = [0; 32];
        getrandom::fill(&mut bytes)
            .map_err(|error| Error::system("cannot get random numbers")(error.into()))?;
        Ok(Self(Word(bytes)))
    }

    /// Reads a secret. No error quotes the file's content.
    pub fn read(path: &Path) -> Result<Self, Error> {
        let text = read_as(path, FileKind::SECRET)?;
        parse_word(text.trim())
            .map(Self)
            .map_err(|cause| Error::in_file(path, format!("not a preimage: {cause}")))
    }

    /// Returns the SHA-256 digest of the secret's bytes.
    pub fn digest(&self) -> Word {
        Hold::digest_of(self.0)
    }

    /// Returns the operation that claims a hold with the secret.
    pub const fn claim(&self, hold: Word) -> Operation {
        Operation::ClaimHold { hold, preimage: self.0 }
    }

    /// Writes the secret durably to a new file that only its owner can read.
    pub fn save(&self, path: &Path) -> Result<(), Error> {
        let write = || -> io::Result<()> {
            let mut file = unnamed_in(folder_of(path), 0o600)?;
            writeln!(file, "{}", self.0)?;
            file.as_file().sync_all()?;
            file.persist_noclobber(path)?;
            sync_name(path)
        };
        write().map_err(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => Error::in_file(
                path,
                "the file already exists, and may have the secret of an earlier hold. Look for that hold with `quorate \
                 query holds ADDRESS`, and choose another file for a new one",
            ),
            _ => Error::file("write", path)(error),
        })
    }
}

/// Parses a digest or a preimage. `0x` is optional, because `sha256sum` and `openssl rand` omit it.
pub fn parse_word(text: &str) -> Result<Word, &'static str> {
    let digits = text.strip_prefix("0x").unwrap_or(text);
    format!("0x{digits}").parse().map_err(|_| "expected 32 bytes as 64 hex digits")
}

/// Runs the SDK's checks of holds, and asks before a claim that an arbiter or the issuer's controls can thwart.
pub(super) fn check_holds(session: &Session, body: &TransactionBody) -> Result<(), Error> {
    run(session.sdk()?.check_holds(body)).map_err(explain_refusal)?;
    let Some(id) = claimed_hold(body) else { return Ok(()) };
    let Some(hold) = session.find(HoldOf::new(id))?.filter(|hold| hold.state == HoldState::Open) else {
        return Ok(());
    };
    let arbiter = hold.arbiter.filter(|arbiter| *arbiter != hold.beneficiary).map(party_name);
    let contested = arbiter
        .map(|arbiter| format!("the arbiter {arbiter} can refund the hold before this claim is committed"));
    let delayed = transfer_obstacle(&session.node, hold.asset, hold.beneficiary.account)
        .map(|obstacle| format!("the hold cannot be paid at present. {obstacle}"));
    for warning in contested.into_iter().chain(delayed) {
        session.user.confirm_risk(&warning, "Publish the preimage anyway?")?;
    }
    Ok(())
}

impl StepBuilder<'_> {
    /// Refuses a hash-locked hold that the sender would refuse later.
    pub fn check_holds(&self, steps: &[Step]) -> Result<(), Error> {
        check_holds(self.session, &self.draft(steps.to_vec())?)
    }
}

/// Returns the id of the hold whose preimage is in a transaction.
pub(super) fn claimed_hold(body: &TransactionBody) -> Option<Word> {
    body.instructions.iter().find_map(|step| match HashLock::of(&step.instruction)? {
        HashLock::Claim { hold, .. } => Some(hold),
        _ => None,
    })
}

/// Returns the ids of the holds that a transaction's steps create if they succeed.
pub(super) fn created_holds(body: &TransactionBody) -> Vec<Word> {
    body.instructions.iter().filter_map(|step| hold_id(step, body.account)).collect()
}

/// Returns the rows that name each hold which a transaction creates, or which it decides without paying it.
pub(super) fn hold_rows(body: &TransactionBody) -> Vec<(&'static str, String)> {
    let holds_of = |functions: &[&str]| -> Vec<Word> {
        body.instructions.iter().filter_map(|step| called_hold(step, functions)).collect()
    };
    let paid = holds_of(&["pay"]);
    let unpaid = holds_of(&["claim", "release", "refund"]).into_iter().filter(|id| !paid.contains(id));
    let reminder = |id| format!("a decided hold must still be paid: quorate tx pay-hold {id} --key FILE");
    let created = created_holds(body).into_iter().map(|id| ("hold", id.to_string()));
    created.chain(unpaid.map(|id| ("next", reminder(id)))).collect()
}

/// Returns the first argument of a step that calls one of these functions of the escrow.
fn called_hold(step: &Step, functions: &[&str]) -> Option<Word> {
    let Instruction::CallContract { address: ESCROW, input, .. } = &step.instruction else { return None };
    let call = Abi::built_in(ESCROW)?.decode_call(input)?;
    functions.contains(&call.name.as_str()).then_some(Word(*input.get(4..)?.first_chunk()?))
}
