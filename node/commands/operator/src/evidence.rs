//! `quorate evidence`, which lists and acknowledges the files in which a node has recorded validators' double signing.

use crate::error::Error;
use clap::Subcommand;
use quorate_config::load_genesis;
use quorate_governance::evidence_files::{ACKNOWLEDGED, DIRECTORY, EvidenceFile};
use quorate_platform::output::Output;
use quorate_platform::ownership::OwnerGuard;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum EvidenceCommand {
    /// List a node's evidence of double signing.
    List {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
    /// Acknowledge all evidence, so that the node stops reporting it.
    ///
    /// The files are kept. A running node clears its health note and its metric within seconds. It reports evidence of
    /// another epoch, validator or kind of message again.
    #[command(visible_alias = "ack")]
    Acknowledge {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
}

pub(crate) fn run(command: &EvidenceCommand, output: Output) -> Result<(), Error> {
    let (EvidenceCommand::List { home } | EvidenceCommand::Acknowledge { home }) = command;
    // A mistyped directory would otherwise appear to have no evidence.
    load_genesis(home)?;
    let directory = home.join(DIRECTORY);
    let mut found = Vec::new();
    if matches!(command, EvidenceCommand::Acknowledge { .. }) {
        let _owner = OwnerGuard::new(directory.clone());
        for file in EvidenceFile::list(&directory)? {
            found.push((file.acknowledge(&directory)?, true, file));
        }
        return print(&found, "There is no evidence to acknowledge.", output);
    }
    for (directory, is_acknowledged) in [(directory.join(ACKNOWLEDGED), true), (directory, false)] {
        let files = EvidenceFile::list(&directory)?.into_iter();
        found.extend(files.map(|file| (file.path(&directory), is_acknowledged, file)));
    }
    print(&found, "This node has no evidence of double signing.", output)
}

/// Prints files, each with its path and whether it is acknowledged.
fn print(found: &[(PathBuf, bool, EvidenceFile)], if_none: &str, output: Output) -> Result<(), Error> {
    let mut lines = Vec::new();
    let mut objects = Vec::new();
    for (path, is_acknowledged, EvidenceFile { epoch, validator, kind, .. }) in found {
        let state = if *is_acknowledged { "acknowledged" } else { "new" };
        let path = path.display();
        lines.push(format!(
            "{state:12}  validator {validator} of epoch {epoch} signed conflicting {kind} messages: {path}"
        ));
        objects.push(json!({
            "epoch": epoch, "validator": validator, "kind": kind, "acknowledged": is_acknowledged, "file": path.to_string(),
        }));
    }
    let text = if lines.is_empty() { if_none.to_owned() } else { lines.join("\n") };
    Ok(output.answer(&text, &json!({ "evidence": objects }))?)
}
