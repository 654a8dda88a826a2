//! Runs the example `rogue_vault`, a malicious peer that has the key of a private data vault but violates the
//! protocol between vaults.

use super::member::Member;
use crate::artifacts;
use crate::program::wait_for;
use quorate_types::crypto::SecretKey;
use quorate_types::{CollectionId, Commitment};
use std::fs;
use std::io::Write;
use std::process::{Child, Command, Stdio};
use tempfile::NamedTempFile;

/// The process of a malicious private data peer (`rogue_vault`), which ends when this is dropped.
pub(super) struct Rogue {
    child: Child,
    output: NamedTempFile,
}

impl Rogue {
    /// Starts a malicious peer that listens at `listen`, and connects to the private data vault of the
    /// organisation `target`.
    pub(super) fn start(key: &SecretKey, listen: &str, target: &Member) -> Self {
        let program = artifacts::profile_directory().unwrap().join("examples/rogue_vault");
        assert!(program.exists(), "build it first: cargo build --workspace --example rogue_vault");
        let output = NamedTempFile::new().unwrap();
        let mut command = Command::new(program);
        command.args([&target.wallet.chain.to_string(), &hex::encode(*key.seed()), listen]);
        command.arg(format!("{}@{}", target.vault_key.public(), target.address));
        Self {
            child: command.stdin(Stdio::piped()).stdout(output.reopen().unwrap()).spawn().unwrap(),
            output,
        }
    }

    fn count(&self, line: &str) -> usize {
        fs::read_to_string(&self.output).unwrap().lines().filter(|printed| *printed == line).count()
    }

    /// Returns the number of private data records for which the malicious peer has sent wrong contents.
    pub(super) fn lies(&self) -> usize {
        self.count("lied")
    }

    /// Requests a private data record as the malicious peer, and returns whether the honest organisation's
    /// vault sent it.
    pub(super) fn receives(&mut self, collection: CollectionId, record: Commitment) -> bool {
        let received = self.count("received");
        let denied = self.count("denied");
        writeln!(self.child.stdin.as_mut().unwrap(), "{collection} {record}").unwrap();
        wait_for("the peer reports the result", || {
            (self.count("received") > received)
                .then_some(true)
                .or((self.count("denied") > denied).then_some(false))
        })
    }
}

impl Drop for Rogue {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
