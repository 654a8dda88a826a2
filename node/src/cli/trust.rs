//! The options `--genesis` and `--trust`, which make a command verify proofs. It also saves evidence of a fork.

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_genesis::Genesis;
use quorate_platform::ErrorContext;
use quorate_platform::files::write_out;
use quorate_rpc_client::types::fork_in_words;
use quorate_rpc_client::{Client, ClientError, Saved, SavedFork, TrustFile, VerifyingClient};
use quorate_types::proof::{Fork, LightClient, Pin, ProofError};
use std::path::{Path, PathBuf};

/// The options that decide whether a node's responses are trusted or verified with proofs.
#[derive(Debug, Default, Args)]
pub(crate) struct Trust {
    /// Verify the node's responses as a light client, with proofs that lead back to this genesis document.
    #[arg(long, value_name = "FILE")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    anchors: Anchors,
}

impl Trust {
    /// Returns a client that verifies every response, or `None` if the node is trusted. With a trust file
    /// (the light client's saved epochs), it first catches up on validator set changes.
    pub(crate) fn client(&self, node: &NodeAddress) -> Result<Option<VerifyingClient>, CliError> {
        if self.genesis.is_none() { Ok(None) } else { self.verifying(node.client()?) }
    }

    /// Returns the path of the trusted genesis document, if one was given.
    pub(crate) fn genesis(&self) -> Option<&Path> {
        self.genesis.as_deref()
    }

    /// Works like [`Self::client`], but for an existing client of any node.
    pub(crate) fn verifying(&self, node: Client) -> Result<Option<VerifyingClient>, CliError> {
        let Some(genesis) = &self.genesis else { return Ok(None) };
        let (trusted, file) = self.anchors.load(genesis)?;
        let mut client = VerifyingClient::new(node, trusted);
        if let Some(file) = file {
            client = client.keeping(file);
            self.ask(&mut client, VerifyingClient::learn_all)?;
        }
        Ok(Some(client))
    }

    /// Makes a call through a verifying client, and saves the evidence if the call reveals a fork.
    pub(super) fn ask<T>(
        &self,
        client: &mut VerifyingClient,
        call: impl FnOnce(&mut VerifyingClient) -> Result<T, ClientError>,
    ) -> Result<T, CliError> {
        call(client).map_err(|error| self.anchors.refusal(error, client.trusted()))
    }
}

/// The trusted checkpoint and trust file that supplement the genesis document.
#[derive(Debug, Default, Args)]
pub(crate) struct Anchors {
    /// A trusted checkpoint or a trust file, to protect against stolen validator keys of past epochs. You can
    /// give one of each.
    ///
    /// EPOCH:HASH is a checkpoint from a member who runs `quorate validator status`. Any other validator set
    /// for that epoch is rejected, and so is everything signed in earlier epochs.
    ///
    /// FILE stores the verified validator set changes, and later commands continue from them. `quorate query`
    /// creates the file if it does not exist.
    #[arg(long, value_name = "EPOCH:HASH|FILE", requires = "genesis")]
    trust: Vec<PathBuf>,
}

impl Anchors {
    /// Creates a light client from the genesis document and `--trust`. Also returns the trust file in which
    /// verified validator set changes are saved, if there is one.
    pub(crate) fn load(&self, genesis: &Path) -> Result<(LightClient, Option<TrustFile>), CliError> {
        let (pin, path) = self.sorted()?;
        let first = Genesis::load(genesis)?.to_light_client();
        let file = path.map(|path| TrustFile::new(path, first.clone()));
        let mut trusted = file.as_ref().map_or(Ok(first), TrustFile::load)?;
        if let Some(pin) = pin {
            let source = path.filter(|_| pin.epoch.0 > 0).unwrap_or(genesis).display();
            trusted = trusted.pinned(pin).map_err(|error| {
                CliError::Usage(format!("the checkpoint given with --trust conflicts with {source}: {error}"))
            })?;
        }
        Ok((trusted, file))
    }

    /// Fails if `--trust` names a trust file (the light client's saved epochs) that does not exist, unless it
    /// also gives a checkpoint. For an offline command, a missing file would protect against nothing, and its
    /// name may be mistyped.
    pub(crate) fn check_kept(&self) -> Result<(), CliError> {
        let (None, Some(path)) = self.sorted()? else { return Ok(()) };
        path.metadata().map(drop).map_err(CliError::file("read", path))
    }

    fn sorted(&self) -> Result<(Option<Pin>, Option<&Path>), CliError> {
        let (mut pin, mut file) = (None, None);
        for given in &self.trust {
            let text = given.to_string_lossy();
            let twice = match text.parse::<Pin>() {
                Ok(read) => pin.replace(read).is_some(),
                // A mistyped checkpoint must not be taken for the name of a new trust file, which would
                // protect against nothing.
                Err(error) if resembles_pin(&text) && !given.exists() => {
                    return Err(CliError::Usage(format!(
                        "--trust {text}: {error}. If you meant a file, put ./ before its name"
                    )));
                }
                Err(_) => file.replace(given.as_path()).is_some(),
            };
            if twice {
                return Err(CliError::Usage(
                    "--trust accepts at most one EPOCH:HASH and one FILE".to_owned(),
                ));
            }
        }
        Ok((pin, file))
    }

    /// Converts a failed verification into an error. Evidence of a fork is saved next to the file of
    /// `--trust`, or else in the working directory.
    pub(crate) fn refusal(&self, error: ClientError, trusted: &LightClient) -> CliError {
        match error {
            ClientError::Proof(ProofError::Fork(fork)) => {
                self.keep_evidence(*fork, trusted).unwrap_or_else(CliError::from)
            }
            error => CliError::unproven(error),
        }
    }

    fn keep_evidence(&self, fork: Fork, trusted: &LightClient) -> Result<CliError, ClientError> {
        let sides = [&fork.one, &fork.other].map(|side| hex::encode(&side.commit.block_hash.0[..4]));
        let name = format!("fork-{}-{}.json", fork.one.header.epoch, sides.concat());
        let beside = self.sorted().ok().and_then(|(_, file)| file);
        let path = beside.map_or_else(|| PathBuf::from(&name), |file| file.with_file_name(&name));
        let saved = SavedFork::new(fork, trusted)?;
        let finding = fork_in_words(&saved.verify(trusted.clone())?);
        let text = format!("{:#}\n", serde_json::json!(saved));
        let is_older = |there: &str| matches!(Saved::from_json(there), Ok(Saved::Fork(_)));
        let pin = Some(saved.begins_at())
            .filter(|pin| pin.epoch.0 > 0)
            .map_or_else(String::new, |pin| format!(" --trust {pin}"));
        let written = write_out(&path, text.as_bytes(), is_older);
        let next = match &written {
            Ok(()) => format!(
                "Send the evidence to the members. They can verify it with: quorate proof verify {} \
                 --genesis genesis.json{pin}",
                path.display()
            ),
            Err(error) => format!("The evidence could not be saved: {error}"),
        };
        Ok(CliError::Fork { message: format!("{finding}\n{next}"), evidence: written.ok().map(|()| path) })
    }
}

/// Checks whether a text looks like a mistyped trusted checkpoint (`EPOCH:HASH`), such as a bare epoch, a
/// bare hash, or both with a typo.
fn resembles_pin(text: &str) -> bool {
    let is_path = text.contains('/') || text.ends_with(".json");
    let digits = text.chars().filter(char::is_ascii_hexdigit).count();
    !is_path && (text.contains(':') || digits >= 48 || text.parse::<u64>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_in_a_pin_is_not_taken_for_a_file() {
        let given = |all: &[&str]| Anchors { trust: all.iter().map(PathBuf::from).collect() };
        let pin = format!("7:{}", "ab".repeat(32));
        for file in ["known", "12:30.json", "./7:ab"] {
            assert_eq!(given(&[file, &pin]).sorted().unwrap(), (pin.parse().ok(), Some(Path::new(file))));
        }
        for slip in [&pin[..65], &pin[2..], "7", &pin.replace(':', ";"), &format!("{pin}.")] {
            assert!(given(&[slip]).sorted().unwrap_err().to_string().contains("EPOCH:HASH"), "{slip}");
        }
        assert!(given(&[&pin, &pin]).sorted().is_err() && given(&["a", "b"]).sorted().is_err());
    }
}
