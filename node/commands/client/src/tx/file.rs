//! Reads, signs and describes transaction files. A signer is shown a description of the bytes that are signed.

use super::hold_checks::created_holds;
use crate::error::{Error, reject};
use crate::sdk::run;
use crate::session::Session;
use quorate_input::FileKind;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_json, write_output};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::description::{Description, assets_of};
use quorate_rpc_client::types::transaction_file::{FileForm, TransactionFile};
use quorate_sdk::{Approvals, find_mistakes, signer_name};
use quorate_types::crypto::Domain;
use quorate_types::transaction::KeyWitness;
use quorate_types::{PublicKey, Transaction};
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;

/// Adds a signature by each key. An Ed25519 key in memory signs with randomness, so that two commands never
/// create the same transaction. Other keys can be deterministic, so their transactions need an extra
/// instruction with a random value to be unique.
pub(super) fn add_signatures(file: &mut TransactionFile, keys: &[OpenKey]) -> Result<(), Error> {
    for key in keys {
        file.add(match key.secret() {
            Some(secret) => {
                let signature = secret.sign_randomized(Domain::Transaction, file.chain, &file.body);
                KeyWitness::Ed25519 { key: key.public(), signature }
            }
            None => key.witness(&file.signing_bytes())?,
        });
    }
    Ok(())
}

/// Returns the transaction without surplus signatures, because a relay could remove them and so change its id.
pub(super) fn to_transaction(mut file: TransactionFile, session: &Session) -> Result<Transaction, Error> {
    // The node reports what is wrong with an account when it gets the transaction.
    if file.keys().len() > 1
        && let Ok(mut approvals) = run(session.sdk()?.approvals(&file))
    {
        // Only keys that count towards an account's threshold can be surplus. Any other key signs to consent to a step.
        let acting: BTreeSet<_> =
            approvals.accounts.iter().flat_map(|approval| approval.signed.clone()).collect();
        for key in acting {
            let mut rest = file.clone();
            rest.remove(key);
            approvals.recount(&rest);
            if approvals.accounts.iter().all(|approval| approval.weight >= approval.threshold.into()) {
                file = rest;
            }
        }
    }
    if file.keys().is_empty() {
        return reject("nobody has signed the transaction. Use `quorate tx sign` or `quorate tx attach`");
    }
    file.transaction().map_err(|cause| Error::Usage(format!("invalid value for the transaction: {cause}")))
}

/// Reads a transaction file without verifying its signatures.
pub(super) fn read(path: &Path) -> Result<TransactionFile, Error> {
    let form: FileForm = read_json(path, FileKind::TRANSACTION)?;
    form.try_into().map_err(|message: String| Error::in_file(path, message))
}

/// The description of a transaction file for its signers.
#[derive(Clone, Debug)]
pub(super) struct Review {
    /// The transaction's effects and risks.
    pub description: Description,
    /// The state of the signatures on the chain, if a node was asked.
    pub approvals: Option<Approvals>,
}

/// Describes a file. With `online`, a node confirms the assets' decimals and checks the nonce, keys and thresholds.
pub(super) fn review(file: &TransactionFile, online: Option<&Session>) -> Result<Review, Error> {
    let Some(session) = online else {
        let mut description = file.describe(None);
        description.warnings.extend(find_mistakes(&file.body.instructions));
        return Ok(Review { description, approvals: None });
    };
    session.chain_id(Some(file.chain), "the file")?;
    let sdk = session.sdk()?;
    Ok(Review { description: run(sdk.describe(file))?, approvals: Some(run(sdk.approvals(file))?) })
}

/// Creates and prints the transaction file that signers pass around, with the symbols and decimals of its assets.
pub(super) fn create(
    path: &Path,
    mut file: TransactionFile,
    session: &Session,
    output: Output,
) -> Result<(), Error> {
    file.assets = run(session.sdk()?.labels(assets_of(&file.body)))?;
    let review = review(&file, Some(session))?;
    // An older file may have signatures that nobody else has.
    write_output(path, file.to_json().as_bytes(), |_| false)?;
    print(path, &file, &review, output)
}

/// Prints a file's content, its signers, its warnings and the next steps.
pub(super) fn print(
    path: &Path,
    file: &TransactionFile,
    review: &Review,
    output: Output,
) -> Result<(), Error> {
    let Review { description, approvals } = review;
    let (valid, invalid) = file.signers();
    let names = |keys: &[PublicKey]| keys.iter().copied().map(signer_name).collect::<Vec<_>>().join("\n");
    let mut rows = vec![("chain", file.chain.to_string()), ("content", description.lines.join("\n"))];
    rows.push(("signed by", if valid.is_empty() { "nobody".to_owned() } else { names(&valid) }));
    let mut json = json!({ "file": path, "chain_id": file.chain, "says": file.says(), "signed_by": valid, "description": description });
    if approvals.is_none() {
        // `says` is the transaction's content. Without a node, nothing confirms the file's claims about its assets' decimals.
        json["says"].as_object_mut().map(|says| says.remove("assets"));
    }
    let holds = created_holds(&file.body);
    if !holds.is_empty() {
        rows.extend(holds.iter().map(|id| ("hold", id.to_string())));
        json["holds"] = json!(holds);
    }
    let mut next = format!(
        "\nTo add a signature:  quorate tx sign {0} --online --key FILE\nTo submit it:        quorate tx submit {0} --rpc URL\n",
        path.display()
    );
    if !invalid.is_empty() {
        rows.push(("NOT signed", names(&invalid)));
        json["not_signed_by"] = json!(invalid);
        next.clear();
    }
    let mut warnings = description.warnings.clone();
    if let Some(approvals) = approvals {
        rows.extend(approvals.accounts.iter().map(|approval| ("approvals", approval.to_string())));
        json["approvals"] = json!(approvals);
        warnings.extend(approvals.warnings());
        // A void transaction can never be committed, so there is no next step.
        if approvals.void.is_some() {
            next.clear();
        }
    }
    for warning in warnings {
        output.progress(&format!("warning: {warning}"));
    }
    Ok(output.answer(&(table(&rows) + &next), &json)?)
}
