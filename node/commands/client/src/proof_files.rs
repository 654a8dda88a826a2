//! Writes a proof to its file, or the parts of a large statement's proof to numbered files.

use crate::error::Error;
use crate::sdk::run;
use crate::session::Session;
use quorate_platform::{ErrorContext, files};
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::types::{Call, SAVED_BYTES_MAX};
use serde_json::Value;
use std::path::{Path, PathBuf};

/// Fetches the proofs of a statement's consecutive parts, without verifying them. An error ends the iteration.
///
/// The node proves the next part while the caller verifies and saves the present one.
pub(crate) fn statement_parts(
    session: &Session,
    params: Value,
) -> impl Iterator<Item = Result<SavedProof, Error>> + use<> {
    let session = Session::new(session.node.clone(), None).accepting(session.risks);
    let (sender, parts) = std::sync::mpsc::sync_channel(0);
    let fetch = move || {
        let mut rest = Some(params);
        while let Some(period) = rest.take() {
            let part = session.sdk().and_then(|sdk| run(sdk.statement_part(period)));
            let saved = part.map(|(saved, later)| {
                rest = later;
                saved
            });
            if sender.send(saved).is_err() {
                break;
            }
        }
    };
    let mut fetcher = Some(std::thread::spawn(fetch));
    std::iter::from_fn(move || match parts.recv() {
        Ok(part) => Some(part),
        // A panic must not pass for the end of the statement.
        Err(_) => fetcher.take()?.join().err().map(|panic| std::panic::resume_unwind(panic)),
    })
}

/// Writes one part of the proof of a query with `params`, counted from 1. The only part of a proof goes to `path` itself.
pub(crate) fn save_part(
    path: &Path,
    params: &Value,
    number: usize,
    saved: &SavedProof,
) -> Result<(PathBuf, String), Error> {
    let is_only_part = number == 1 && saved.params["to"] == params["to"];
    let path = if is_only_part { path.to_owned() } else { new_part_path(path, number)? };
    save_to(&path, saved).map(|message| (path, message))
}

/// Returns the file for one part of a proof. It fails if a file of an earlier run could be mistaken for this proof or
/// for one of its parts.
fn new_part_path(path: &Path, number: usize) -> Result<PathBuf, Error> {
    let part = |number: usize| {
        let mut name = path.as_os_str().to_owned();
        name.push(format!(".part{number}"));
        PathBuf::from(name)
    };
    match [path.to_owned(), part(number), part(number + 1)]
        .iter()
        .find(|file| file.symlink_metadata().is_ok())
    {
        Some(file) => Err(Error::in_file(
            file,
            "the proof needs several files, and this earlier file could be mistaken for one of them. Move it, or \
             choose another name for the proof",
        )),
        None => Ok(part(number)),
    }
}

/// Writes a proof file, and returns a message that explains how to verify it. It replaces only an earlier proof of the
/// same query.
pub(crate) fn save_to(path: &Path, saved: &SavedProof) -> Result<String, Error> {
    let mut text = serde_json::to_string_pretty(saved).map_err(Error::other)?;
    // Indentation could take a long statement over the size limit of proof files.
    if saved.method == StatementOf::METHOD && text.len() > SAVED_BYTES_MAX {
        text = serde_json::to_string(saved).map_err(Error::other)?;
    }
    files::write_output(path, text.as_bytes(), |there| asks_for(there, &saved.method, &saved.params))?;
    let path = path.display();
    Ok(format!("Saved to {path}. Verify it with: quorate proof verify {path} --genesis genesis.json"))
}

/// Checks whether a file's text is a proof of this query.
pub(crate) fn asks_for(text: &str, method: &str, params: &Value) -> bool {
    let asked = |params| SavedProof::request(method, params);
    let Ok(kept) = SavedProof::from_json(text) else { return false };
    kept.disclosure().is_none() && kept.method == method && asked(&kept.params) == asked(params)
}
