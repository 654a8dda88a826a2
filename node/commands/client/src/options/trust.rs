//! The options `--genesis` and `--trust`, which make a command verify proofs.

use crate::error::Error;
use crate::trust::Trust;
use clap::Args;
use std::path::{Path, PathBuf};

/// The options that decide whether a node's responses are trusted or verified with proofs.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct TrustArgs {
    /// Verify the node's responses as a light client, with proofs that lead back to this genesis document.
    #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    anchors: TrustAnchors,
}

impl TrustArgs {
    /// Returns what responses are verified against, or `None` if the node is trusted.
    pub(crate) fn get(&self) -> Result<Option<Trust>, Error> {
        self.genesis().map(|genesis| self.anchors.with(genesis)).transpose()
    }

    /// Returns the path of the trusted genesis document, if one was given.
    pub(crate) fn genesis(&self) -> Option<&Path> {
        self.genesis.as_deref()
    }
}

/// The trusted checkpoint and trust file that supplement the genesis document.
#[derive(Clone, Debug, Default, Args)]
pub struct TrustAnchors {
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

impl TrustAnchors {
    /// Combines the options with a genesis document.
    pub fn with(&self, genesis: &Path) -> Result<Trust, Error> {
        Trust::with_anchors(genesis, &self.trust)
    }
}
