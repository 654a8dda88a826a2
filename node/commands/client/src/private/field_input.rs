//! Reads the fields of a private record from arguments and files. An error names an argument only by its
//! position.

use crate::error::{Error, reject};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_rpc_client::types::private::{FieldValue, Fields};
use quorate_types::private::{CONTENTS_BYTES_MAX, Field};
use std::fs::File;
use std::io;
use std::os::fd::AsFd;
use std::path::Path;

/// The maximum size of one private record in JSON, in bytes. Escapes can double the size of a text.
pub(super) const RECORD_JSON_BYTES_MAX: usize = 3 * CONTENTS_BYTES_MAX;

const FIELDS_FILE: FileKind = FileKind::binary("the fields of a private record", RECORD_JSON_BYTES_MAX);

const VALUE_FILE: FileKind = FileKind::binary("a field of a private record", CONTENTS_BYTES_MAX);

/// Combines a private record's fields from a JSON file with arguments of the forms `NAME=VALUE` and
/// `NAME=@FILE`.
pub(super) fn read(file: Option<&Path>, arguments: &[String]) -> Result<Fields, Error> {
    let from_stdin =
        arguments.iter().filter(|text| text.split_once('=').is_some_and(|(_, value)| value == "@-"));
    if from_stdin.count() + usize::from(file == Some(Path::new("-"))) > 1 {
        return reject("standard input can be read only once. Use files for the other fields");
    }
    let mut fields = file.map(read_json).transpose()?.unwrap_or_default();
    for (number, text) in (1..).zip(arguments) {
        let invalid =
            |cause: String| Error::Usage(format!("invalid field argument number {number}: {cause}"));
        let (name, value) = parse(text).map_err(invalid)?;
        if fields.0.insert(name.to_owned(), value).is_some() {
            return Err(invalid("another field has the same name".to_owned()));
        }
    }
    Ok(fields)
}

fn read_json(path: &Path) -> Result<Fields, Error> {
    let text = open(path).and_then(|file| FIELDS_FILE.read_text(&file)).map_err(Error::file("read", path))?;
    // The reader of other JSON files would quote the name of a faulty field.
    serde_json::from_str(&text).map_err(|error| {
        let example = r#"{"number": "17"}"#;
        let syntax =
            || format!("invalid JSON: {error}. The file must contain only one object, such as {example}");
        Error::in_file(path, if error.is_data() { error.to_string() } else { syntax() })
    })
}

fn parse(text: &str) -> Result<(&str, FieldValue), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE or NAME=@FILE")?;
    Field::new(name, Vec::new()).map_err(|error| error.to_string())?;
    let bytes = match value.strip_prefix('@') {
        None => value.into(),
        Some(literal) if literal.starts_with('@') => literal.into(),
        Some(path) => {
            let file = open(Path::new(path)).map_err(|error| {
                format!("cannot read the file after the @: {error}. For a value that starts with @, write @@")
            })?;
            VALUE_FILE.read_bytes(&file).map_err(|error| {
                format!("cannot read the file after the @: {error}. Split a file of more than 4 MiB into several records")
            })?
        }
    };
    Ok((name, FieldValue(bytes)))
}

/// Opens a file, or standard input for `-`.
pub(super) fn open(path: &Path) -> io::Result<File> {
    if path == Path::new("-") {
        io::stdin().as_fd().try_clone_to_owned().map(File::from)
    } else {
        File::open(path)
    }
}
