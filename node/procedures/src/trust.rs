//! The files and the checkpoint against which a node's responses are verified, and the evidence of a fork.

use crate::error::Error;
use quorate_genesis::Genesis;
use quorate_platform::files::write_out;
use quorate_rpc_client::types::fork_in_words;
use quorate_rpc_client::{ClientError, Saved, SavedFork, TrustFile};
use quorate_types::proof::{Fork, LightClient, Pin, ProofError};
use std::path::PathBuf;

/// The sources of the validator sets that a light client trusts.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Trust {
    /// The chain's genesis document.
    pub genesis: PathBuf,
    /// A trusted checkpoint, which protects against stolen keys of earlier epochs.
    pub checkpoint: Option<Pin>,
    /// The trust file, in which verified validator set changes are saved.
    pub file: Option<PathBuf>,
}

impl Trust {
    /// Names the sources without reading them.
    pub const fn new(genesis: PathBuf, checkpoint: Option<Pin>, file: Option<PathBuf>) -> Self {
        Self { genesis, checkpoint, file }
    }

    /// Reads the files, and returns the light client with its trust file.
    pub fn load(&self) -> Result<(LightClient, Option<TrustFile>), Error> {
        let (genesis, path) = (&self.genesis, self.file.as_ref());
        let first = Genesis::load(genesis)?.to_light_client();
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
            ClientError::Proof(ProofError::Fork(fork)) => {
                self.keep_evidence(*fork, trusted).unwrap_or_else(Error::from)
            }
            error => Error::unproven(error),
        }
    }

    fn keep_evidence(&self, fork: Fork, trusted: &LightClient) -> Result<Error, ClientError> {
        let sides = [&fork.one, &fork.other].map(|side| hex::encode(&side.commit.block_hash.0[..4]));
        let name = format!("fork-{}-{}.json", fork.one.header.epoch, sides.concat());
        let path = self.file.as_ref().map_or_else(|| PathBuf::from(&name), |file| file.with_file_name(&name));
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
        Ok(Error::Fork { message: format!("{finding}\n{next}"), evidence: written.ok().map(|()| path) })
    }
}
