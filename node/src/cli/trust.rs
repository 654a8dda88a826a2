//! The options `--genesis` and `--trust`, which make a command verify proofs.

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_procedures::Session;
use quorate_types::proof::Pin;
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
    /// Returns what responses are verified against, or `None` if the node is trusted.
    pub(crate) fn get(&self) -> Result<Option<quorate_procedures::Trust>, CliError> {
        self.genesis().map(|genesis| self.anchors.with(genesis)).transpose()
    }

    /// Returns a session with a node that prints nothing. It reads no file and sends no request yet.
    pub(crate) fn session(&self, node: &NodeAddress) -> Result<Session, CliError> {
        Ok(Session::new(node.client()?, self.get()?))
    }

    /// Returns the path of the trusted genesis document, if one was given.
    pub(crate) fn genesis(&self) -> Option<&Path> {
        self.genesis.as_deref()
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
    pub(crate) fn with(&self, genesis: &Path) -> Result<quorate_procedures::Trust, CliError> {
        let (checkpoint, file) = self.sorted()?;
        Ok(quorate_procedures::Trust::new(genesis.to_owned(), checkpoint, file.map(Path::to_owned)))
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
