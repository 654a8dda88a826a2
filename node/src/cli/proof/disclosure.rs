//! Describes a verified disclosure, which is a file that proves chosen fields of private records to an
//! outsider.

use super::contracts::Explanation;
use quorate_platform::output::table;
use quorate_rpc_client::Verified;
use quorate_rpc_client::types::private::{Disclosed, DisclosedField, DisclosedRecord, RecordView};
use serde::Deserialize;
use serde_json::{Value, json};

const LIMITS: &str = "The file proves who wrote the fields and when, but not that they are true. A storage receipt does \
                      not mean approval.\nConfirm the ids of the collection and the organisations over another channel.\n";

/// Describes the fields of private records that a verified file discloses. Returns `None` if it is another
/// kind of proof.
pub(super) fn explain(verified: &Verified<Value>) -> Option<Explanation> {
    let Disclosed { complete, records, .. } =
        Disclosed::deserialize(verified.value.get("disclosure")?).ok()?;
    let height = verified.height;
    let mut text = format!("Disclosure from collection {}\n", verified.value["collection"].as_str()?);
    for record in &records {
        text += &format!("\n{}", table(&rows(record)));
    }
    text += "\n";
    if complete {
        let withheld = records.iter().filter(|record| record.hidden.is_none()).count();
        let (count, opened) = (records.len(), records.len() - withheld);
        text += &format!(
            "The list is complete at height {height}. Records: {count}, with disclosed fields: {opened}, withheld: {withheld}.\n"
        );
    }
    if records.iter().any(|record| record.height != height) {
        text += &format!(
            "Some records are proven at a later height. A record that was current then was also current at height {height}.\n"
        );
    }
    Some(Explanation { text: text + LIMITS, fields: Vec::new() })
}

fn rows(record: &DisclosedRecord) -> Vec<(&'static str, String)> {
    let entry = &record.entry;
    let mut rows = vec![
        ("record", format!("number {}, commitment {}", entry.number, entry.commitment)),
        ("written by", format!("organisation {}", entry.writer)),
        ("committed", entry.time_ms.utc().to_string()),
        ("state", format!("{} at height {}", state(entry), record.height)),
    ];
    let Some(hidden) = record.hidden else {
        rows.push(("fields", "withheld".to_owned()));
        return rows;
    };
    match &record.transaction {
        None => rows.push(("stored by", "not proven by this file".to_owned())),
        Some(transaction) => {
            let warning = transaction.ended.map_or_else(String::new, |epoch| {
                format!("\nIts epoch {epoch} has ended, so stolen validator keys could have forged it.")
            });
            rows.push((
                "transaction",
                format!("{}, in block {}{warning}", transaction.id, transaction.height),
            ));
            rows.extend(
                transaction.receipts.iter().map(|signer| ("stored by", format!("organisation {signer}"))),
            );
        }
    }
    rows.push(("fields", format!("{} disclosed, {hidden} hidden", record.fields.len())));
    rows.extend(record.fields.iter().map(|field| ("field", quoted(field))));
    rows
}

fn state(entry: &RecordView) -> String {
    let reasons = [
        entry.replaced_by.map(|next| format!("replaced by {next}")),
        entry.erased.then(|| "erased".to_owned()),
        entry.expired.then(|| "expired".to_owned()),
    ];
    let reasons: Vec<_> = reasons.into_iter().flatten().collect();
    if reasons.is_empty() { "current".to_owned() } else { format!("not current ({})", reasons.join(", ")) }
}

/// Writes a disclosed field of a private record as JSON on one line, so that its name or value cannot imitate
/// another field or a proven fact.
fn quoted(field: &DisclosedField) -> String {
    format!("{}: {}", json!(field.name), json!(field.value))
}
