//! The final signed statement, with which a surviving validator contributes to a disaster recovery.

use crate::error::{Error, reject};
use quorate_consensus::seal::Seal;
use quorate_governance::disaster_recovery::{Inputs, OldChain, destroy_sealed_keys, kept_seal, seal_keys};
use quorate_ledger::Tip;
use quorate_platform::files::{check_out, write_out};
use quorate_platform::ownership::OwnerGuard;
use quorate_signer::SecretSource;
use std::ops::ControlFlow::Continue;
use std::path::Path;

/// The result of replacing a validator's consensus keys with a final signed statement.
pub struct Sealed {
    /// The final signed statement.
    pub seal: Seal,
    /// The tip of the validator's ledger.
    pub tip: Tip,
    /// The reason for each key that could not sign.
    pub not_sealed: Vec<String>,
    /// The reason for each key that has signed and still exists in a token or behind a command.
    pub not_destroyed: Vec<String>,
}

/// Irreversibly replaces the consensus keys in `keys` with a final signed statement on the ledger in `home`, and writes it to
/// `out`. Keys that Quorate has generated in a PKCS#11 token are destroyed there.
pub fn seal(home: &Path, keys: &Path, out: &Path) -> Result<Sealed, Error> {
    let _owners = [home.join("data"), keys.join("data"), keys.join("keys")].map(OwnerGuard::new);
    let old = OldChain::open(home, &Inputs::default(), &mut |_, _, _| Continue(()), &|_| ())?;
    let chain = old.genesis.chain_id();
    if !kept_seal(keys, chain)?.is_some_and(|seal| holds(out, &seal)) {
        check_out(out, |_| false)?;
    }
    let left = seal_keys(&old, keys)?;
    let not_destroyed = destroy_sealed_keys(keys, &SecretSource::default())?;
    let Some(seal) = kept_seal(keys, chain)? else {
        let none = || {
            format!(
                "there is no consensus key in {}. If a remote signer holds it, pass the signer's directory \
                 with --keys",
                keys.display()
            )
        };
        let why = if left.is_empty() { none() } else { left.join("; ") };
        return reject(format!(
            "{why}. No final signed statement was written. You can still pass this node's directory to \
             `quorate genesis succeed` as a source of blocks"
        ));
    };
    if !holds(out, &seal) {
        write_out(out, &seal.to_bytes(), |_| false).map_err(|error| {
            Error::Usage(format!(
                "{error}. The consensus key is already erased, but its statement is stored in the key's \
                 place. Run the command again with another --out"
            ))
        })?;
    }
    Ok(Sealed { seal, tip: old.opened.ledger.tip().clone(), not_sealed: left, not_destroyed })
}

/// Checks whether the file already holds this final signed statement (a validator's report of its last
/// blocks, for disaster recovery) from an earlier run.
fn holds(path: &Path, seal: &Seal) -> bool {
    let bytes = seal.to_bytes();
    path.metadata().is_ok_and(|file| file.len() == bytes.len() as u64)
        && std::fs::read(path).is_ok_and(|found| found == bytes)
}
