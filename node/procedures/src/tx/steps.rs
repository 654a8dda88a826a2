//! Reads the steps (instructions) of a transaction from files, such as that of `quorate tx steps`.
//!
//! Steps are written as the API shows them, so byte strings are hex. Each such field also has a text form, such as `memo_text`.

use crate::error::{Error, bad};
use crate::session::User;
use quorate_input::{FileKind, json};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_rpc_client::types::steps::{byte_fields, default_fields, encode_text_fields};
use quorate_types::codec::Bytes;
use quorate_types::{Digest, Instruction, Step};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::path::Path;

/// A transaction step (an instruction, with the account that it acts for) as it is written in the file of
/// `quorate tx steps`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "Map<String, Value>", into = "Value")]
struct WrittenStep {
    step: Step,
    /// The byte fields that were given in their text form.
    as_text: Vec<&'static str>,
    /// The byte fields that were given in hex and are not empty, with their length in bytes.
    as_hex: Vec<(&'static str, usize)>,
}

impl TryFrom<Map<String, Value>> for WrittenStep {
    type Error = String;

    fn try_from(mut fields: Map<String, Value>) -> Result<Self, String> {
        let as_text = encode_text_fields(&mut fields)?;
        let kind = fields.get("type").and_then(Value::as_str).unwrap_or_default().to_owned();
        if kind == "call_contract" {
            for (name, value) in default_fields(&kind) {
                fields.entry(name).or_insert(value);
            }
        }
        let length =
            |name: &'static str| Some((name, fields.get(name)?.as_str()?.trim_start_matches("0x").len() / 2));
        let as_hex = byte_fields(&kind).filter(|name| !as_text.contains(name)).filter_map(length);
        let as_hex = as_hex.filter(|(_, bytes)| *bytes > 0).collect();
        let step = Step::deserialize(Value::Object(fields)).map_err(|error| error.to_string())?;
        Ok(Self { step, as_text, as_hex })
    }
}

/// Gives the fields the names that the file used, so that the reader can recognise unknown ones.
impl From<WrittenStep> for Value {
    fn from(written: WrittenStep) -> Self {
        let mut step = serde_json::json!(written.step);
        for name in written.as_text {
            if let Some(fields) = step.as_object_mut()
                && let Some(value) = fields.remove(name)
            {
                fields.insert(format!("{name}_text"), value);
            }
        }
        step
    }
}

/// Reads a transaction's steps (instructions) from a file, and reports a note for each field that is read as
/// hex, because digits can be meant as text.
pub fn read(path: &Path, user: &dyn User) -> Result<Vec<Step>, Error> {
    let written: Vec<WrittenStep> = json::parse_list(&read_as(path, FileKind::STEPS)?, FileKind::STEPS)
        .map_err(|error| Error::in_file(path, error))?;
    for (index, step) in written.iter().enumerate() {
        for (name, bytes) in &step.as_hex {
            user.progress(&format!(
                "note: [{index}].{name} is read as hex and has {bytes} bytes. To give text, use `{name}_text` instead"
            ));
        }
    }
    Ok(written.into_iter().map(|written| written.step).collect())
}

/// Builds the instruction that timestamps a document. The file is hashed as a stream, because it may not fit
/// into memory.
pub fn anchor(path: &Path, metadata: Option<String>) -> Result<Instruction, Error> {
    let mut hasher = blake3::Hasher::new();
    let hashed = std::fs::File::open(path).and_then(|file| hasher.update_reader(file).map(|_| ()));
    hashed.map_err(Error::file("read", path))?;
    let name = || path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let metadata = Bytes::new(metadata.unwrap_or_else(name).into_bytes()).map_err(bad("--metadata"))?;
    Ok(Instruction::AnchorDocument {
        digest: Digest(*hasher.finalize().as_bytes()),
        size: hasher.count(),
        metadata,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn transfer(fields: &str) -> Result<WrittenStep, String> {
        let id = "ab".repeat(32);
        let text =
            format!(r#"[{{"type": "transfer", "to": "{id}", "asset": "{id}", "amount": "1", {fields}}}]"#);
        json::parse_list(&text, FileKind::STEPS)
            .map(|mut steps| steps.remove(0))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_memo_is_hex_and_has_a_text_form() {
        let (text, hex) =
            (transfer(r#""memo_text": "2027""#).unwrap(), transfer(r#""memo": "32303237""#).unwrap());
        assert_eq!(text.step, hex.step);
        assert_eq!((text.as_hex, hex.as_hex), (vec![], vec![("memo", 4)]));
        for (fields, expected) in [
            (r#""memo": "Invoice 5""#, "[0].memo at line 1: `memo` must be hex"),
            (r#""memo": "", "memo_text": "a""#, "not both"),
            (r#""memo_text": 5"#, "[0].memo_text at line 1: `memo_text` must be text"),
            (r#""memo": "", "key_text": "a""#, "[0].key_text at line 1: there is no such field"),
            (r#""memo": "", "amount": "2""#, "[0].amount at line 1: duplicate field"),
        ] {
            let error = transfer(fields).unwrap_err();
            assert!(error.contains(expected), "{fields}: {error}");
        }
    }
}
