//! Runs the file relay of `quorate files mount`, which presents a folder on the ledger as local files,
//! without a chain, and syncs each change to one local file. `tests/files/measure.py` uses it as the baseline
//! for the real relay. Its state is lost when it exits.
//!
//! It exits when its standard input is closed.

use crate::Outcome;
use quorate_files::{Folder, Plain, Relay, Store, fuse};
use std::path::PathBuf;
use std::sync::Arc;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Directory on which to mount the folder.
    place: PathBuf,
    /// New file to which the changes are appended.
    log: PathBuf,
}

pub(crate) fn run(Arguments { place, log }: &Arguments) -> Outcome<()> {
    let store = Plain::syncing(std::fs::File::create_new(log)?);
    store.commit(Folder::first_change())?;
    let mounted = fuse::mount(Relay::new(Folder::new(Arc::new(store), None)), place)?;
    println!("ready");
    std::io::copy(&mut std::io::stdin(), &mut std::io::sink())?;
    Ok(mounted.unmount()?)
}
