//! `quorate validator seal`, which writes the *final signed statement* (seal) with which a surviving validator contributes to a
//! disaster recovery. It reports the validator's last blocks. The consensus key is then erased, so that it can never vote for
//! more.

use crate::error::{Error, reject};
use clap::Args;
use quorate_consensus::disaster_recovery::FinalStatement;
use quorate_governance::disaster_recovery::{Inputs, OldChain, destroy_sealed_keys, kept_seal, seal_keys};
use quorate_ledger::Tip;
use quorate_platform::files::{check_output_path, write_output};
use quorate_platform::output::{Output, quoted, table};
use quorate_platform::ownership::OwnerGuard;
use quorate_signer::SecretSource;
use serde_json::json;
use std::ops::ControlFlow::Continue;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub struct SealArgs {
    /// The validator's node directory. The node must be stopped.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// The remote signer's directory, if that holds the consensus key and the vote log [default: HOME].
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
    /// The file for the final signed statement. It contains no secrets, and all members need it.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

pub(super) fn seal(SealArgs { home, keys, out }: &SealArgs, output: Output) -> Result<(), Error> {
    let keys = keys.as_ref().unwrap_or(home);
    let _owners = [home.join("data"), keys.join("data"), keys.join("keys")].map(OwnerGuard::new);
    let old = OldChain::open(home, &Inputs::default(), &mut |_, _, _| Continue(()), &|_| ())?;
    let chain = old.genesis.chain_id();
    if !kept_seal(keys, chain)?.is_some_and(|seal| contains_seal(out, &seal)) {
        check_output_path(out, |_| false)?;
    }
    let unsealed = seal_keys(&old, keys)?;
    let not_destroyed = destroy_sealed_keys(keys, &SecretSource::default())?;
    let Some(seal) = kept_seal(keys, chain)? else {
        let none = || {
            format!(
                "there is no consensus key in {}. If a remote signer holds it, pass the signer's directory \
                 with --keys",
                keys.display()
            )
        };
        let why = if unsealed.is_empty() { none() } else { unsealed.join("; ") };
        return reject(format!(
            "{why}. No final signed statement was written. You can still pass this node's directory to \
             `quorate genesis succeed` as a source of blocks"
        ));
    };
    if !contains_seal(out, &seal) {
        write_output(out, &seal.to_bytes(), |_| false).map_err(|error| {
            Error::Usage(format!(
                "{error}. The consensus key is already erased, but its statement is stored in the key's \
                 place. Run the command again with another --out"
            ))
        })?;
    }
    let tip = old.opened.ledger.tip();
    for why in &unsealed {
        output.progress(&format!("warning: one consensus key could not sign a statement: {why}"));
    }
    not_destroyed.iter().for_each(|why| output.progress(&format!("warning: {why}")));
    print_seal(&seal, tip, &unsealed, &not_destroyed, out, output)
}

fn print_seal(
    seal: &FinalStatement,
    tip: &Tip,
    unsealed: &[String],
    not_destroyed: &[String],
    out: &Path,
    output: Output,
) -> Result<(), Error> {
    let set = &tip.validators;
    let quorum = tip.validators.quorum();
    // The statement has one entry in `words` for each consensus key that has signed.
    let keys: Vec<_> = seal.words.iter().map(|word| word.key).collect();
    let validator = set.validators().iter().find(|validator| keys.contains(&validator.consensus));
    let prepared =
        seal.words.iter().filter_map(|word| Some(word.view_change.claims.payload.prepared?.height)).max();
    // Any set of this many validators shares a member with every quorum.
    let needed = quorum.n() - quorum.q() + 1;
    let name = validator.map_or("NAME", |validator| &*validator.name);
    let organisation =
        validator.map(|validator| format!(" --organisation {}", validator.organisation)).unwrap_or_default();
    let signer = validator.map_or("a key that is not in the validator set", |_| name);
    let highest = prepared.unwrap_or_default().max(tip.height);
    let next = format!(
        "destroy every copy of that key, keep this directory, and create keys for the new \
         chain:\n  \
         quorate keys new --home NEW --name {} --address HOST:PORT{organisation}\n\
         send this file and the new descriptor to all members. With at least {needed} statements, \
         one member runs:\n  \
         quorate genesis succeed *.seal *.card.json --old HOME --out genesis.json",
        quoted(name)
    );
    let rows = [
        ("signer", format!("{signer} in epoch {} of chain {}", tip.epoch, seal.chain)),
        ("height", format!("{} committed, {highest} prepared", tip.height)),
        ("erased", keys.iter().map(|key| format!("consensus key {key}")).collect::<Vec<_>>().join("\n")),
        ("file", out.display().to_string()),
        ("next", next),
    ];
    let json = json!({
        "chain_id": seal.chain, "epoch": tip.epoch, "name": validator.map(|validator| &validator.name), "height": tip.height,
        "prepared_height": prepared, "erased": keys, "not_sealed": unsealed, "seals_needed": needed, "seal": out,
        "not_destroyed": not_destroyed,
    });
    Ok(output.answer(&table(&rows), &json)?)
}

/// Checks whether the file already holds this statement from an earlier run.
fn contains_seal(path: &Path, seal: &FinalStatement) -> bool {
    let bytes = seal.to_bytes();
    path.metadata().is_ok_and(|file| file.len() == bytes.len() as u64)
        && std::fs::read(path).is_ok_and(|found| found == bytes)
}
