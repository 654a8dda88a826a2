//! The files and the checkpoint against which a node's responses are verified, and the evidence of a fork.

use crate::error::{Error, reject};
use quorate_genesis::Genesis;
use quorate_platform::ErrorContext;
use quorate_platform::files::write_output;
use quorate_platform::output::Output;
use quorate_rpc_client::types::fork_in_words;
use quorate_rpc_client::{ClientError, Saved, SavedFork, TrustFile};
use quorate_sdk::Settings;
use quorate_types::proof::{Fork, LightClient, ProofError, TrustedCheckpoint};
use std::io::IsTerminal;
use std::path::{Path, PathBuf};

/// The sources of the validator sets that a light client trusts.
#[derive(Clone, Debug)]
pub struct Trust {
    /// The chain's genesis document.
    pub genesis: PathBuf,
    /// A trusted checkpoint, which protects against stolen keys of earlier epochs.
    pub checkpoint: Option<TrustedCheckpoint>,
    /// The trust file, in which verified validator set changes are saved.
    pub file: Option<PathBuf>,
}

impl Trust {
    /// Names the sources without reading them.
    pub const fn new(genesis: PathBuf, checkpoint: Option<TrustedCheckpoint>, file: Option<PathBuf>) -> Self {
        Self { genesis, checkpoint, file }
    }

    /// Works like [`Self::new`] for the values of `--trust`, each of which is a checkpoint (`EPOCH:HASH`) or a trust file.
    pub fn with_anchors(genesis: &Path, anchors: &[PathBuf]) -> Result<Self, Error> {
        let mut checkpoint = None;
        let mut file = None;
        for given in anchors {
            let text = given.to_string_lossy();
            let twice = match text.parse::<TrustedCheckpoint>() {
                Ok(read) => checkpoint.replace(read).is_some(),
                // A mistyped checkpoint must not be taken for the name of a new trust file, which would
                // protect against nothing.
                Err(error) if resembles_checkpoint(&text) && !given.exists() => {
                    return reject(format!(
                        "--trust {text}: {error}. If you meant a file, put ./ before its name"
                    ));
                }
                Err(_) => file.replace(given.clone()).is_some(),
            };
            if twice {
                return reject("--trust accepts at most one EPOCH:HASH and one FILE");
            }
        }
        Ok(Self::new(genesis.to_owned(), checkpoint, file))
    }

    /// Fails if the trust file does not exist, unless there is a checkpoint. For an offline command, a missing file would
    /// protect against nothing, and its name may be mistyped.
    pub fn require_file(self) -> Result<Self, Error> {
        if let (None, Some(path)) = (self.checkpoint, &self.file) {
            path.metadata().map_err(Error::file("read", path))?;
        }
        Ok(self)
    }

    /// Reads the files, and returns the light client with its trust file.
    pub fn load(&self) -> Result<(LightClient, Option<TrustFile>), Error> {
        self.load_with(&Genesis::load(&self.genesis)?)
    }

    /// Reads the files, and returns the settings of an SDK client that verifies responses against them.
    pub(crate) fn sdk_settings(&self) -> Result<Settings, Error> {
        let genesis = Genesis::load(&self.genesis)?;
        let (trusted, file) = self.load_with(&genesis)?;
        let mut settings = Settings::new(Vec::new());
        settings.light_client = Some(trusted);
        settings.genesis_rules = genesis.rules();
        settings.trust_file = file.map(Into::into);
        // Without a trust file, a command learns the end of an epoch from the same node that supplies the blocks. A node with
        // stolen keys could forge both, so the headers between them would prove nothing.
        settings.allow_retired_keys = self.file.is_none();
        settings.on_headers_left = Some(report_headers_left);
        // The call may yet succeed at another node, or fail for another reason.
        settings.on_fork =
            Some(|found| drop(save_evidence(&found.fork, &found.trusted, found.trust_file.as_deref())));
        Ok(settings)
    }

    /// Works like [`Self::load`], with the genesis document already read.
    fn load_with(&self, document: &Genesis) -> Result<(LightClient, Option<TrustFile>), Error> {
        let genesis = &self.genesis;
        let path = self.file.as_ref();
        let first = document.to_light_client();
        let file = path.map(|path| TrustFile::new(path, first.clone()));
        let mut trusted = file.as_ref().map_or(Ok(first), TrustFile::load)?;
        if let Some(pin) = self.checkpoint {
            let source = path.filter(|_| pin.epoch.0 > 0).unwrap_or(genesis).display();
            trusted = trusted.pinned(pin).map_err(|error| {
                Error::Usage(format!("the checkpoint given with --trust conflicts with {source}: {error}"))
            })?;
        }
        Ok((trusted, file))
    }

    /// Converts a failed verification into an error. Evidence of a fork is saved next to the trust file,
    /// or else in the working directory.
    pub fn refusal(&self, error: ClientError, trusted: &LightClient) -> Error {
        match error {
            ClientError::Proof(ProofError::Fork(fork)) => save_evidence(&fork, trusted, self.file.as_deref()),
            ClientError::Rpc(refusal) => Error::Refused(refusal),
            error => error.into(),
        }
    }
}

/// Shows a line on the terminal for every 10,000 block headers that remain to be verified. It is called once per page of 100.
fn report_headers_left(left: u64) {
    if left >= 10_000 && left % 10_000 < 100 && std::io::stderr().is_terminal() {
        Output::new(false).progress(&format!(
            "verifying the headers from a block to the end of its epoch: {left} remaining"
        ));
    }
}

/// Saves the evidence of a fork next to the trust file, or else in the working directory, and returns the error to report.
pub(crate) fn save_evidence(fork: &Fork, trusted: &LightClient, trust_file: Option<&Path>) -> Error {
    write_evidence(fork, trusted, trust_file).unwrap_or_else(Error::from)
}

fn write_evidence(
    fork: &Fork,
    trusted: &LightClient,
    trust_file: Option<&Path>,
) -> Result<Error, ClientError> {
    let sides = [&fork.one, &fork.other].map(|side| hex::encode(&side.commit.block_hash.0[..4]));
    let name = format!("fork-{}-{}.json", fork.one.header.epoch, sides.concat());
    let path = trust_file.map_or_else(|| PathBuf::from(&name), |file| file.with_file_name(&name));
    let saved = SavedFork::new(fork.clone(), trusted)?;
    let finding = fork_in_words(&saved.verify(trusted.clone())?);
    let text = format!("{:#}\n", serde_json::json!(saved));
    let is_older = |there: &str| matches!(Saved::from_json(there), Ok(Saved::Fork(_)));
    let pin = Some(saved.begins_at())
        .filter(|pin| pin.epoch.0 > 0)
        .map_or_else(String::new, |pin| format!(" --trust {pin}"));
    let written = write_output(&path, text.as_bytes(), is_older);
    let next = match &written {
        Ok(()) => format!(
            "Send the evidence to the members. They can verify it with: quorate proof verify {} \
             --genesis genesis.json{pin}",
            path.display()
        ),
        Err(error) => format!("The evidence could not be saved: {error}"),
    };
    Ok(Error::Fork { message: format!("{finding}\n{next}"), evidence: written.ok().map(|()| path) })
}

/// Checks whether a text looks like a mistyped trusted checkpoint (`EPOCH:HASH`), such as a bare epoch, a
/// bare hash, or both with a typo.
fn resembles_checkpoint(text: &str) -> bool {
    let is_path = text.contains('/') || text.ends_with(".json");
    let digits = text.chars().filter(char::is_ascii_hexdigit).count();
    !is_path && (text.contains(':') || digits >= 48 || text.parse::<u64>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_in_a_pin_is_not_taken_for_a_file() {
        let given = |all: &[&str]| {
            Trust::with_anchors(Path::new("genesis.json"), &all.iter().map(PathBuf::from).collect::<Vec<_>>())
        };
        let pin = format!("7:{}", "ab".repeat(32));
        for file in ["known", "12:30.json", "./7:ab"] {
            let trust = given(&[file, &pin]).unwrap();
            assert_eq!((trust.checkpoint, trust.file), (pin.parse().ok(), Some(file.into())));
        }
        for slip in [&pin[..65], &pin[2..], "7", &pin.replace(':', ";"), &format!("{pin}.")] {
            assert!(given(&[slip]).unwrap_err().to_string().contains("EPOCH:HASH"), "{slip}");
        }
        assert!(given(&[&pin, &pin]).is_err() && given(&["a", "b"]).is_err());
    }
}
