//! Reads a saved proof or the evidence of a fork, and verifies it without a node.
//!
//! The code that verifies is kept small for browsers, so its errors name no field and no line. The file's format is
//! therefore checked here first.

use crate::error::{Error, reject};
use crate::trust::Trust;
use quorate_input::json::parse_extensible;
use quorate_input::{FileKind, Invalid};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_rpc_client::types::block::LightView;
use quorate_rpc_client::types::folder::Kind;
use quorate_rpc_client::types::private::{DISCLOSURE_BYTES_MAX, resembles_disclosure};
use quorate_rpc_client::types::proven::differs;
use quorate_rpc_client::types::statement::{Boundary, Evidence, Statement, StatementOf};
use quorate_rpc_client::types::{Call, Time, fetched_response as response, fork_in_words, json as strict};
use quorate_rpc_client::{ClientError, Saved, SavedFork, SavedProof, TrustFile, Unproven, Verified};
use quorate_types::Epoch;
use quorate_types::proof::{Forked, LightClient, Proof, ProofError};
use quorate_types::text::shown;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const DISCLOSURE: FileKind = FileKind::binary("a disclosure", DISCLOSURE_BYTES_MAX);

const EDITED_STATEMENT: &str = "the statement differs from its proofs, so it was edited or the node reported it falsely. \
                                Do not rely on it, and get a new one with `quorate statement --proof FILE`";

/// A light client that checks the file at one path, and learns the validator set changes in it.
pub(super) struct Verifier<'a> {
    path: &'a Path,
    trust: Trust,
    trusted: LightClient,
    file: Option<TrustFile>,
}

impl<'a> Verifier<'a> {
    /// Reads the trusted files. `path` names the checked file in errors.
    pub(super) fn new(path: &'a Path, trust: Trust) -> Result<Self, Error> {
        let (trusted, file) = trust.load()?;
        Ok(Self { path, trust, trusted, file })
    }

    fn refusal(&self, path: &Path, error: Unproven) -> Error {
        match error {
            Unproven::Saved(_) => Error::in_file(path, ClientError::from(error)),
            _ => self.trust.refusal(error.into(), &self.trusted),
        }
    }

    /// Parses the text that [`read_file`] returns. `light` names the responses of `/v1/light` that an API response needs.
    pub(super) fn parse(&self, text: &str, light: &[PathBuf]) -> Result<Saved, Error> {
        match as_response(self.path, text, light, &self.trusted)? {
            Some(saved) => Ok(Saved::Proof(Box::new(saved))),
            None => Saved::from_json(text).map_err(|error| self.refusal(self.path, error)),
        }
    }

    /// Verifies a proof. `against` names a second proof, and a conflict between the two is saved as evidence of a fork.
    pub(super) fn verify(
        &mut self,
        saved: &SavedProof,
        against: Option<&Path>,
    ) -> Result<Verified<Value>, Error> {
        let is_statement = saved.method == StatementOf::METHOD;
        let verified = saved.verify_learning(&mut self.trusted).map_err(|error| match error {
            Unproven::Proof(error) if is_statement && error == differs() => {
                Error::in_file(self.path, EDITED_STATEMENT)
            }
            error => self.refusal(self.path, error),
        })?;
        let block = saved.proof()?.block;
        if let Some(path) = against {
            let compared = SavedProof::from_json(&read_file(path)?).and_then(|other| {
                other.verify_learning(&mut self.trusted)?;
                // The other one may have shown the end of this one's epoch.
                self.trusted.verify(&block)?;
                Ok(self.trusted.compare(&block, &other.proof()?.block)?)
            });
            compared.map_err(|error| self.refusal(path, error))?;
        }
        Ok(verified)
    }

    /// Saves the verified validator set changes in the trust file, if there is one.
    pub(super) fn keep(&self) -> Result<(), ClientError> {
        self.file.iter().try_for_each(|file| file.keep(&self.trusted))
    }

    /// Returns the earliest epoch whose signatures a verified proof relies on, if that epoch has ended. An
    /// account statement starts with its opening balance, which can be much older than its latest block.
    pub(super) fn ended_epoch(&self, saved: &SavedProof) -> Option<Epoch> {
        let earliest = if saved.method == StatementOf::METHOD {
            let opening = Boundary::deserialize(&saved.result()["evidence"]["opening"]).ok()?;
            opening.block.or(opening.next)?
        } else {
            saved.proof().ok()?.block
        };
        Some(earliest.header.epoch).filter(|epoch| *epoch < self.trusted.epoch())
    }

    /// Verifies the evidence of a fork, and returns the finding with its description.
    pub(super) fn verify_fork(&self, fork: &SavedFork) -> Result<(Forked, String), Error> {
        let trusted = &self.trusted;
        let start = fork.begins_at().epoch;
        let forked = fork.verify(trusted.clone()).map_err(|error| match error {
            Unproven::Proof(ProofError::UnknownEpoch(_)) if start > trusted.epoch() => Error::Usage(format!(
                "this evidence starts at epoch {start}, not at genesis, so it needs a trusted checkpoint. Ask a \
                 member for the hash of that epoch's validator set, which is on the explorer's Validators \
                 page, and pass --trust {start}:HASH"
            )),
            error => self.refusal(self.path, error),
        })?;
        let mut lines = vec![format!("The evidence is valid. {}", fork_in_words(&forked))];
        for seat in &forked.signed_both {
            lines.push(format!("  {}  consensus key {}", shown(&seat.name), seat.consensus));
        }
        if forked.epoch > trusted.epoch() && trusted.pin_ahead().is_none_or(|pin| pin.epoch != forked.epoch) {
            lines.push(format!(
                "These names come from validator set changes in the file itself, which an attacker with older \
                 keys could forge. Before you accuse anyone, get a trusted checkpoint from a member and verify \
                 again with --trust {}:HASH.",
                forked.epoch
            ));
        }
        Ok((forked, lines.join("\n")))
    }
}

/// Checks that the local file `copy` matches a proof of a file in a shared folder. The proof must already be
/// verified.
pub(super) fn check_copy(copy: &Path, saved: &SavedProof) -> Result<(), Error> {
    let Some((_, file)) = saved.file().filter(|(_, file)| file.kind != Kind::Directory) else {
        return reject(
            "--file needs a proof of an existing file in a shared folder, as written by `quorate files \
             evidence`",
        );
    };
    let mut hasher = blake3::Hasher::new();
    std::fs::File::open(copy)
        .and_then(|copy| hasher.update_reader(copy).map(drop))
        .map_err(Error::file("read", copy))?;
    if *hasher.finalize().as_bytes() == file.digest.0 {
        return Ok(());
    }
    let hint = if file.encrypted {
        ". The stored file is encrypted, so compare the encrypted download from the explorer instead"
    } else {
        ""
    };
    Err(Error::in_file(
        copy,
        format!(
            "this file does not match the proof, which describes a file of {} bytes with the BLAKE3 hash \
             {}{hint}",
            file.size, file.digest
        ),
    ))
}

/// The parts of a file that show whether it is a saved proof, and the proof inside its answer.
#[derive(Serialize, Deserialize)]
struct Outline {
    #[serde(skip_serializing)]
    quorate_proof: Option<IgnoredAny>,
    result: Option<Answer>,
}

#[derive(Serialize, Deserialize)]
struct Answer {
    proof: Option<Proof>,
    evidence: Option<Evidence>,
}

/// The request and the readable response in the saved proof of an account statement.
#[derive(Serialize, Deserialize)]
struct SavedStatement {
    params: StatementOf,
    result: Option<Statement>,
}

/// Returns the text of a proof file after checking its format. No proof is verified, and the format of a
/// disclosure of private records is not checked either.
pub(super) fn read_file(path: &Path) -> Result<String, Error> {
    if path.metadata().is_ok_and(|file| file.len() > FileKind::PROOF.bytes_max() as u64)
        && let Some(text) = read_as(path, DISCLOSURE).ok().filter(|text| resembles_disclosure(text))
    {
        return Ok(text);
    }
    let text = read_as(path, FileKind::PROOF)?;
    // The check's messages quote the file, and so could quote a private field.
    if !resembles_disclosure(&text) {
        check(&text).map_err(|error| Error::in_file(path, format_args!("not a saved proof: {error}")))?;
    }
    Ok(text)
}

/// Converts the file's text into a saved proof if it is an API response. `light` names responses of the method `light`.
fn as_response(
    path: &Path,
    text: &str,
    light: &[PathBuf],
    trusted: &LightClient,
) -> Result<Option<SavedProof>, Error> {
    let is_own_format = |json: &Value| json.get("quorate_proof").or(json.get("quorate_fork")).is_some();
    let Some(json) = strict::parse(text).ok().filter(|json| !is_own_format(json)) else { return Ok(None) };
    if response::body(&json).get("movements").is_some() && response::body(&json).get("evidence").is_none() {
        let cause =
            "this statement has no proofs. Save it with `quorate statement --proof FILE`, or with prove=true";
        return Err(Error::in_file(path, cause));
    }
    let mut saved = as_statement(response::body(&json))
        .map_or_else(|| response::to_saved(&json), Ok)
        .map_err(|why| Error::in_file(path, format_args!("not a saved proof: {why}")))?;
    for path in light {
        let page = strict::parse(&read_as(path, FileKind::PROOF)?)
            .and_then(|page| LightView::deserialize(response::body(&page)));
        saved.add_ends(
            page.map_err(|error| Error::in_file(path, format_args!("not a response of /v1/light: {error}")))?
                .ends,
        );
    }
    let epoch = saved.proof().map(|proof| proof.block.header.epoch).unwrap_or_default();
    match saved.missing_epoch_end() {
        Some(from) if trusted.epoch() < epoch => Err(Error::in_file(
            path,
            format_args!(
                "the validator set has changed since genesis. Fetch /v1/light/{from} from a node, and pass it with --light"
            ),
        )),
        _ => Ok(Some(saved)),
    }
}

/// Converts a response of the API method `statement` (an account statement) into a saved proof. The request
/// is derived from it, and the verifier checks both.
fn as_statement(result: &Value) -> Option<SavedProof> {
    result.get("evidence")?;
    let statement = Statement::deserialize(result).ok()?;
    let mut call = StatementOf::default();
    call.address = statement.account;
    call.asset = Some(statement.asset);
    call.from = statement.from_ms.map(Time::from);
    call.to = statement.to_ms.map(Time::from);
    Some(SavedProof::new(StatementOf::METHOD, json!(call), Ok(result.clone())))
}

fn check(text: &str) -> Result<(), Invalid> {
    if parse_extensible::<Outline>(text, FileKind::PROOF)?.quorate_proof.is_some()
        && parse_extensible::<SavedProof>(text, FileKind::PROOF)?.method == StatementOf::METHOD
    {
        parse_extensible::<SavedStatement>(text, FileKind::PROOF)?;
    }
    Ok(())
}
