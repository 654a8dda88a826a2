//! Runs the file relay of `quorate files mount`, which presents a folder on the ledger as local files,
//! without a chain, and syncs each change to one local file. `tests/files/measure.py` uses it as the baseline
//! for the real relay. Its state is lost when it exits.
//!
//! Usage: `unreplicated DIRECTORY LOG`. It exits when its standard input is closed.

use quorate_files::{Folder, Plain, Relay, Store, fuse};
use std::sync::Arc;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, place, log] = &std::env::args().collect::<Vec<_>>()[..] else {
        return Err("unreplicated DIRECTORY LOG".into());
    };
    let store = Plain::syncing(std::fs::File::create_new(log)?);
    store.commit(&mut std::iter::once(Folder::first_change()))?;
    let mounted = fuse::mount(Relay::new(Folder::new(Arc::new(store), None)), place.as_ref())?;
    println!("ready");
    std::io::copy(&mut std::io::stdin(), &mut std::io::sink())?;
    Ok(mounted.unmount()?)
}
