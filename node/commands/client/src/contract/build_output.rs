//! Collects a contract's metadata and source files from the output of Hardhat, Foundry or solc.
//!
//! A source file is accepted only if it has the hash that the metadata records. An artifact therefore cannot make the
//! command publish an unrelated file.

use crate::error::{Error, reject};
use quorate_abi::Abi;
use quorate_abi::published::{Metadata, Publication, Sources};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_bytes, read_text};
use quorate_types::text;
use quorate_types::text::shown;
use serde_json::Value;
use std::path::{Path, PathBuf};

const ABI_ONLY: &str = "To publish the ABI without sources, pass --abi-only";

const ENABLE_METADATA: &str = "Add `outputSelection: { \"*\": { \"*\": [\"metadata\"] } }` to the Solidity settings \
    in Hardhat's configuration, and build again. That does not change the contract's code";

/// Reads only the ABI of an artifact, a metadata file or an ABI file.
pub(super) fn abi(path: &Path) -> Result<Publication, Error> {
    let text = read_text(path)?;
    let metadata = Metadata::parse(&text).ok();
    let abi = Abi::parse(metadata.as_ref().map_or(&text, Metadata::abi));
    Ok(Publication::abi(abi.map_err(|error| Error::in_file(path, error))?.to_json().to_string()))
}

/// Reads the metadata and the sources of an artifact. A file without metadata is read as an ABI.
pub(super) fn read(path: &Path, root: Option<&Path>) -> Result<Publication, Error> {
    let text = read_text(path)?;
    let artifact: Value = serde_json::from_str(&text).unwrap_or_default();
    let absolute = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    // The three branches read an artifact with embedded metadata, solc's own metadata file, and a Hardhat artifact.
    let mut build = Value::Null;
    let json = if let Some(json) = artifact["rawMetadata"].as_str().or(artifact["metadata"].as_str()) {
        json.to_owned()
    } else if artifact["compiler"].is_object() && artifact["output"].is_object() {
        unformatted(text.trim(), &artifact)
    } else if artifact["_format"].as_str().is_some_and(|format| format.starts_with("hh")) {
        let json;
        (json, build) = hardhat_build(&absolute, &artifact)?;
        json
    } else {
        return abi(path);
    };
    let metadata = Metadata::parse(&json).map_err(|error| Error::in_file(path, error))?;
    Abi::parse(metadata.abi()).map_err(|error| Error::in_file(path, error))?;

    let roots: Vec<&Path> = match root {
        Some(root) => vec![root],
        None => absolute.ancestors().skip(1).chain([Path::new(".")]).collect(),
    };
    let mut sources = Sources::new();
    for name in metadata.paths().filter(|name| metadata.file(name, &Sources::new()).is_none()) {
        let compiled = build["input"]["sources"][name]["content"].as_str();
        let contents = match compiled.filter(|contents| metadata.matches(name, contents)) {
            Some(contents) => contents.to_owned(),
            None => source_on_disk(&metadata, name, &roots)?,
        };
        sources.insert(name.to_owned(), contents);
    }
    Ok(Publication::metadata(json, sources))
}

/// Undoes an editor's formatting of a metadata file, which would change its hash. Solc writes compact, sorted ASCII.
fn unformatted(text: &str, metadata: &Value) -> String {
    if text.starts_with(r#"{"compiler":{"#) && text.is_ascii() {
        return text.to_owned();
    }
    let mut sorted = metadata.clone();
    sorted.sort_all_objects();
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    sorted.to_string().encode_utf16().map(escape).collect()
}

fn read_json(path: &Path) -> Result<Value, Error> {
    serde_json::from_str(&read_text(path)?).map_err(|error| Error::in_file(path, error))
}

/// Returns the metadata of a Hardhat artifact, and the build information that has the compiler's input.
fn hardhat_build(path: &Path, artifact: &Value) -> Result<(String, Value), Error> {
    let missing = |what: &str, next: &str| {
        Error::Usage(format!("cannot find {what} for {}. {next}. {ABI_ONLY}", path.display()))
    };
    let source = artifact["inputSourceName"].as_str().or(artifact["sourceName"].as_str()).unwrap_or_default();
    let name = artifact["contractName"].as_str().unwrap_or_default();
    let metadata = |build: &Value| match &build["output"]["contracts"][source][name] {
        Value::Null => Err(missing(
            &format!("the contract `{}:{}` in Hardhat's build information", shown(source), shown(name)),
            "The artifact or its build information is damaged or outdated. Build the project again",
        )),
        contract => contract["metadata"]
            .as_str()
            .map(str::to_owned)
            .ok_or_else(|| missing("solc's metadata", ENABLE_METADATA)),
    };
    let file = build_info_path(path, artifact).ok_or_else(|| {
        missing(
            "Hardhat's build information",
            "Build the project, and use the artifact in its place under artifacts/",
        )
    })?;
    let build = read_json(&file)?;
    // Hardhat 3 keeps the compiler's output in a second file.
    let output = file.with_extension("output.json");
    let json = if output.is_file() { metadata(&read_json(&output)?) } else { metadata(&build) };
    Ok((json?, build))
}

fn build_info_path(path: &Path, artifact: &Value) -> Option<PathBuf> {
    if let Some(id) = artifact["buildInfoId"].as_str() {
        let mut places = path.ancestors().map(|directory| directory.join(format!("build-info/{id}.json")));
        return places.find(|place| place.is_file());
    }
    // Hardhat 2 names the file in a second file beside the artifact.
    let debug = read_json(&path.with_extension("dbg.json")).ok()?;
    Some(path.parent()?.join(debug["buildInfo"].as_str()?)).filter(|place| place.is_file())
}

/// Finds the source file `name` below one of `roots`, in the form in which it was compiled.
fn source_on_disk(metadata: &Metadata, name: &str, roots: &[&Path]) -> Result<String, Error> {
    let places = roots.iter().flat_map(|root| [root.join(name), root.join("node_modules").join(name)]);
    let mut changed = None;
    for place in places.filter(|place| place.is_file()) {
        let forms = forms(read_bytes(&place, FileKind::OTHER)?);
        if let Some(contents) = forms.into_iter().find(|contents| metadata.matches(name, contents)) {
            return Ok(contents);
        }
        changed.get_or_insert(place);
    }
    reject(match changed {
        Some(place) => format!(
            "{} has changed since the contract was compiled. Restore the version that was deployed. {ABI_ONLY}",
            shown(&place.to_string_lossy())
        ),
        None => format!(
            "cannot find the source file {}. Pass the project's directory as --root. {ABI_ONLY}",
            shown(name)
        ),
    })
}

/// Returns a file's text with each encoding and line ending that the compiler may have seen. Foundry and Git change them.
fn forms(bytes: Vec<u8>) -> Vec<String> {
    let texts = String::from_utf8(bytes.clone()).into_iter().chain(text::read(bytes));
    let with_endings = |text: String| {
        let unix = text.replace("\r\n", "\n");
        [text, unix.replace('\n', "\r\n"), unix]
    };
    texts.flat_map(with_endings).collect()
}
