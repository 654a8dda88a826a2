//! Reads the file of `quorate tx steps`.
//!
//! Steps are written as the API shows them, so byte strings are hex. Each such field also has a text form, such as `memo_text`.

use crate::error::Error;
use crate::session::User;
use quorate_input::{FileKind, json};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_rpc_client::types::steps::WrittenStep;
use std::path::Path;

/// Reads a transaction's steps (instructions) from a file, which a person may have typed. Digits can be meant as text,
/// so it refuses a hex memo without the prefix `0x`, and reports a note for any other such field. `Units::read_steps` converts their amounts.
pub(super) fn read(path: &Path, user: &dyn User) -> Result<Vec<WrittenStep>, Error> {
    let written: Vec<WrittenStep> = json::parse_list(&read_as(path, FileKind::STEPS)?, FileKind::STEPS)
        .map_err(|error| Error::in_file(path, error))?;
    for (index, step) in written.iter().enumerate() {
        for (name, bytes) in step.hex_fields() {
            if name == "memo" {
                let cause = format!(
                    "[{index}].memo may be text or hex. Give text as `memo_text`, or put 0x before hex"
                );
                return Err(Error::in_file(path, cause));
            }
            user.progress(&format!(
                "note: [{index}].{name} is read as hex and has {bytes} bytes. To give text, use `{name}_text` instead"
            ));
        }
    }
    Ok(written)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::amounts::Units;

    fn transfer(fields: &str) -> Result<WrittenStep, String> {
        let id = "ab".repeat(32);
        let text = format!(
            r#"[{{"type": "transfer", "to": "{id}", "asset": "{id}", "amount": "1 units", {fields}}}]"#
        );
        json::parse_list(&text, FileKind::STEPS)
            .map(|mut steps| steps.remove(0))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_memo_is_hex_and_has_a_text_form() {
        let text = transfer(r#""memo_text": "2027""#).unwrap();
        let hex = transfer(r#""memo": "0x32303237""#).unwrap();
        let steps = Units::unknown().read_steps(&[text, hex], Default::default()).unwrap();
        assert_eq!(steps[0], steps[1]);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("steps.json");
        for (memo, is_accepted) in [("1042", false), ("4B20", false), ("0x1042", true), ("", true)] {
            let step = transfer(&format!(r#""memo": "{memo}""#)).unwrap();
            std::fs::write(&path, serde_json::json!([step]).to_string()).unwrap();
            assert_eq!(read(&path, &()).is_ok(), is_accepted, "{memo}");
        }
        for (fields, expected) in [
            (r#""memo": "Invoice 5""#, "[0]: `memo` must be hex"),
            (r#""memo": "", "memo_text": "a""#, "not both"),
            (r#""memo_text": 5"#, "[0]: `memo_text` must be text"),
            (r#""memo": "", "key_text": "a""#, "[0]: a transfer step has no field"),
            (r#""acter": "x""#, "[0]: a transfer step has no field"),
            (r#""memo": "", "amount": "2""#, "[0].amount at line 1: duplicate field"),
        ] {
            let error = transfer(fields).unwrap_err();
            assert!(error.contains(expected), "{fields}: {error}");
        }
    }
}
