//! `quorate private disclose`, `export` and `import`, which write records to files and read them back.

use super::arguments::{CollectionArgs, VaultArgs};
use crate::error::{CliError, reject};
use clap::{ArgGroup, Args};
use quorate_platform::output::{Output, quoted, table};
use quorate_platform::{ErrorContext, interruption};
use quorate_procedures::private::backup::{self, Exported, Exports, Import};
use quorate_procedures::private::disclose::{self, Draft};
use quorate_procedures::private::vault::find_collection;
use quorate_rpc_client::types::private::{ChosenFields, ImportOutcome, PrivateDisclose};
use quorate_types::Commitment;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Each outcome of importing a private record, with its name in JSON, its description, and whether it makes
/// the command fail.
const OUTCOMES: [(ImportOutcome, &str, &str, bool); 8] = [
    (ImportOutcome::Stored, "stored", "stored", false),
    (ImportOutcome::AlreadyStored, "already_stored", "already stored", false),
    (ImportOutcome::Erased, "erased", "skipped, erased", false),
    (ImportOutcome::Expired, "expired", "skipped, expired", false),
    (ImportOutcome::Unknown, "unknown", "not on this chain", true),
    (ImportOutcome::Behind, "behind", "newer than the node's signed terms", true),
    (ImportOutcome::Invalid, "invalid", "damaged", true),
    (ImportOutcome::NoSpace, "no_space", "no space in the vault", true),
];

/// Write a file that proves chosen fields to an outsider.
///
/// The file proves who wrote the fields and when, and reveals no other field. Anybody can check it offline with `quorate
/// proof verify` or in a browser. A disclosure cannot be taken back, even if the record is erased later.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("chosen").required(true).args(["field", "all_fields", "no_fields"])))]
pub(crate) struct DiscloseArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The commitment of the record to disclose.
    #[arg(required_unless_present = "whole_collection", conflicts_with = "whole_collection")]
    commitment: Option<Commitment>,
    /// List every record of the collection, so that the recipient sees which ones are withheld.
    #[arg(long)]
    whole_collection: bool,
    /// With --whole-collection, disclose fields of only this record, and withhold the others. Can be repeated.
    #[arg(long, value_name = "COMMITMENT", conflicts_with_all = ["commitment", "no_fields"])]
    only: Vec<Commitment>,
    /// The name of a field to disclose. Can be repeated.
    #[arg(long, value_name = "NAME")]
    field: Vec<String>,
    /// Disclose every field.
    #[arg(long)]
    all_fields: bool,
    /// With --whole-collection, prove only the list of records.
    #[arg(long, conflicts_with = "commitment")]
    no_fields: bool,
    /// Also prove who signed storage receipts for the record. This reveals the whole transaction that committed it.
    #[arg(long, conflicts_with = "whole_collection")]
    receipts: bool,
    /// Also disclose records that were erased after your organisation had been removed from the collection.
    #[arg(long)]
    retained: bool,
    /// The file to write, which only you can read. It must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Write an encrypted backup of one collection or of all.
///
/// The program `age` must be installed. It encrypts the records as they arrive, so no plaintext is written to disk. Erasing a
/// record does not remove it from existing exports, so keep them only as long as you must.
///
/// If the vault has not fetched some records yet, the command writes the others, and exits with code 1.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("encryption").required(true).multiple(true))]
pub(crate) struct ExportArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION", required_unless_present = "all")]
    collection: Option<String>,
    /// Export every collection that the token may read, including those that your organisation has left. Each is written to
    /// the file ID.age in the directory --out.
    #[arg(long, conflicts_with_all = ["collection", "passphrase"])]
    all: bool,
    #[command(flatten)]
    vault: VaultArgs,
    /// The file to create, or with --all the directory for the files.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// A public `age` or SSH key that can decrypt the file. Repeat the option for several.
    #[arg(long, value_name = "age1…", group = "encryption")]
    recipient: Vec<String>,
    /// A file with one such public key on each line.
    #[arg(long, value_name = "FILE", group = "encryption")]
    recipients_file: Vec<PathBuf>,
    /// Encrypt with a passphrase, which `age` asks for on the terminal.
    #[arg(long, group = "encryption", conflicts_with_all = ["recipient", "recipients_file"])]
    passphrase: bool,
}

/// Restore the records of an encrypted export into your vault.
///
/// The vault checks each record against the chain, and skips those that have been erased or have expired since the export.
/// Repeating an import is safe. The program `age` must be installed.
///
/// The command exits with code 1 if the file is incomplete, or if a record is damaged, unknown to the chain or does not fit.
#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// The file that `quorate private export` has written, or - for standard input.
    file: PathBuf,
    /// An `age` identity file or SSH key that decrypts the file. Without it, `age` asks for the passphrase on the terminal.
    #[arg(long, value_name = "FILE")]
    identity: Vec<PathBuf>,
    #[command(flatten)]
    vault: VaultArgs,
}

pub(super) fn disclose(args: &DiscloseArgs, output: Output) -> Result<(), CliError> {
    let path = &args.out;
    if path.symlink_metadata().is_ok() {
        return Err(CliError::in_file(path, "the file exists already. Remove it, or choose another name"));
    }
    let (vault, collection) = args.target.open()?;
    let chosen = if args.all_fields { ChosenFields::All } else { ChosenFields::Named(args.field.clone()) };
    let mut result = json!({ "file": path, "collection": collection });
    let summary = if let Some(commitment) = args.commitment {
        let mut call = PrivateDisclose::new(collection, commitment, chosen);
        (call.receipts, call.retained) = (args.receipts, args.retained);
        let (opened, hidden) = disclose::disclose(&vault, &call, path)?;
        (result["commitment"], result["fields"]) = (json!(commitment), json!(opened));
        result["hidden"] = json!(hidden);
        format!("Fields disclosed: {opened}, hidden: {hidden}.")
    } else {
        let public = args.target.public()?.node;
        let mut draft = Draft::new(&public, collection)?;
        let unopened = if args.no_fields {
            BTreeMap::new()
        } else {
            draft.open(&vault, &chosen, &args.only, args.retained)?
        };
        for (reason, records) in &unopened {
            output.progress(&format!("warning: records withheld with the reason {reason}: {records}"));
        }
        let count = draft.records.len();
        let height = draft.height;
        let opened = draft.save(path)?;
        (result["records"], result["disclosed"]) = (json!(count), json!(opened));
        (result["unopened"], result["height"]) = (json!(unopened), json!(height));
        let withheld = count - opened;
        format!("Records at height {height}: {count}, with disclosed fields: {opened}, withheld: {withheld}.")
    };
    let path = quoted(path);
    let text = format!(
        "{summary}\nSaved to {path}. Verify it with: quorate proof verify {path} --genesis genesis.json"
    );
    Ok(output.answer(&text, &result)?)
}

pub(super) fn export(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let options = backup::age_options(&args.recipient, &args.recipients_file, args.passphrase)?;
    let vault = args.vault.client()?;
    interruption::listen()?;
    let Some(name) = &args.collection else {
        return print_exports(backup::export_all(&vault, &options, &args.out)?, output);
    };
    let exported = backup::export(&vault, find_collection(&vault, name)?, &options, &args.out)?;
    output.answer(&exported.text(), &json!(exported))?;
    exported.check_complete()
}

fn print_exports(
    Exports { collections, files, problems, .. }: Exports,
    output: Output,
) -> Result<(), CliError> {
    let mut sections: Vec<_> = files.iter().map(Exported::text).collect();
    let count = format!("{} of the {collections} that this token may read", files.len());
    sections.push(table(&[("collections", count)]));
    output.answer(&sections.join("\n"), &json!({ "exports": files, "complete": problems.is_empty() }))?;
    if problems.is_empty() {
        return Ok(());
    }
    let problems = problems.join("\n  ");
    reject(format!("not all collections were exported completely:\n  {problems}"))
}

pub(super) fn import(args: &ImportArgs, output: Output) -> Result<(), CliError> {
    let vault = args.vault.client()?;
    let mut import = Import::open(&vault, &args.file, &args.identity)?;
    let collection = import.collection;
    let imported = import.run();
    let mut result = json!({ "collection": collection, "complete": imported.is_ok() });
    let mut rows = vec![("collection", collection.to_string())];
    let mut failed = 0;
    for (outcome, name, description, is_failure) in OUTCOMES {
        let count = import.outcomes.get(&outcome).copied().unwrap_or(0);
        result[name] = json!(count);
        rows.extend(
            (count > 0 || outcome == ImportOutcome::Stored).then(|| (description, count.to_string())),
        );
        failed += if is_failure { count } else { 0 };
    }
    output.answer(&table(&rows), &result)?;
    if let missing @ 1.. = imported? {
        output.progress(&format!("note: the exporting vault lacked {missing} of the collection's records"));
    }
    if failed > 0 {
        return reject(format!(
            "{failed} of the records could not be restored. Check that the node has caught up with the right chain, that \
             the members have signed the terms for that chain and that the vault has space, and import the file again"
        ));
    }
    Ok(())
}
