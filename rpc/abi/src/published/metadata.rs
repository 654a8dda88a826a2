//! The metadata that solc emits for a contract. It has the ABI, the compiler's settings and the hash of each source file.

use super::{PublicationError, Sources};
use quorate_types::Word;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// Maximum number of source files of one contract.
const FILES_MAX: usize = 500;

/// The parsed metadata of one contract.
#[derive(Debug, Deserialize)]
pub struct Metadata {
    compiler: Compiler,
    language: String,
    output: Output,
    settings: Map<String, Value>,
    sources: BTreeMap<String, Source>,
}

#[derive(Debug, Deserialize)]
struct Compiler {
    version: String,
}

#[derive(Debug, Deserialize)]
struct Output {
    abi: Box<RawValue>,
}

#[derive(Debug, Deserialize)]
struct Source {
    keccak256: Word,
    /// The source text, which is present if the contract was compiled with `useLiteralContent`.
    content: Option<String>,
}

impl Metadata {
    /// Parses metadata.
    ///
    /// # Errors
    /// Fails if a field is missing or has the wrong type, if the metadata names more than 500 files, or if
    /// its `compilationTarget` is not one of them.
    pub fn parse(json: &str) -> Result<Self, PublicationError> {
        let invalid = |cause: String| PublicationError::new(format_args!("the metadata is invalid: {cause}"));
        let metadata: Self = serde_json::from_str(json).map_err(|error| invalid(error.to_string()))?;
        let files = metadata.sources.len();
        if files > FILES_MAX {
            return Err(invalid(format!("it names {files} source files, but the limit is {FILES_MAX}")));
        }
        if !metadata.sources.contains_key(metadata.target().0) {
            return Err(invalid("`compilationTarget` does not name one of its source files".to_owned()));
        }
        Ok(metadata)
    }

    /// Returns the ABI as JSON.
    #[must_use]
    pub fn abi(&self) -> &str {
        self.output.abi.get()
    }

    /// Returns the compiler's version, such as `0.8.30+commit.73712a01`.
    #[must_use]
    pub fn compiler(&self) -> &str {
        &self.compiler.version
    }

    /// Returns the path of the file that defines the contract, and the contract's name.
    #[must_use]
    pub fn target(&self) -> (&str, &str) {
        let first = || self.setting("compilationTarget").as_object()?.iter().next();
        first().map_or(("", ""), |(path, name)| (path, name.as_str().unwrap_or_default()))
    }

    /// Returns one of the compiler's settings, such as `optimizer`. An absent setting is `null`.
    #[must_use]
    pub fn setting(&self, name: &str) -> &Value {
        self.settings.get(name).unwrap_or(&Value::Null)
    }

    /// Returns the paths of the source files in ascending order.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.sources.keys().map(String::as_str)
    }

    /// Returns whether `contents` has the hash that the metadata records for the file at `path`.
    #[must_use]
    pub fn matches(&self, path: &str, contents: &str) -> bool {
        self.sources.get(path).is_some_and(|source| source.keccak256 == Word::keccak(contents.as_bytes()))
    }

    /// Returns the contents of a file from the metadata itself or from `sources`, if they have the recorded hash.
    #[must_use]
    pub fn file<'a>(&'a self, path: &str, sources: &'a Sources) -> Option<&'a str> {
        let candidates = self.sources.get(path)?.content.iter().chain(sources.get(path));
        candidates.map(String::as_str).find(|contents| self.matches(path, contents))
    }

    /// Builds the standard JSON input with which solc compiles the contract again.
    ///
    /// # Errors
    /// Fails if a source file is missing or does not have the recorded hash.
    pub fn compiler_input(&self, sources: &Sources) -> Result<Value, PublicationError> {
        let mut files = Map::new();
        for path in self.paths() {
            let contents = self.file(path, sources).ok_or_else(|| {
                PublicationError::new(format_args!("the source file {path} is missing or has the wrong hash"))
            })?;
            files.insert(path.to_owned(), json!({ "content": contents }));
        }
        // The metadata names a library as `path:Name`, but the input groups libraries by path.
        let mut libraries = BTreeMap::<&str, BTreeMap<&str, &Value>>::new();
        for (library, address) in self.setting("libraries").as_object().into_iter().flatten() {
            let (path, name) = library.rsplit_once(':').unwrap_or(("", library));
            libraries.entry(path).or_default().insert(name, address);
        }
        let mut settings = self.settings.clone();
        // Solc never records the model checker, which would start other programs.
        settings.retain(|name, _| !matches!(name.as_str(), "compilationTarget" | "modelChecker"));
        // Without a trailer, solc records the default kind of hash, but rejects it as an input.
        if let Some(Value::Object(options)) = settings.get_mut("metadata")
            && options.get("appendCBOR") == Some(&Value::Bool(false))
            && options.get("bytecodeHash") == Some(&Value::from("ipfs"))
        {
            options.remove("bytecodeHash");
        }
        let (path, name) = self.target();
        let outputs = ["object", "immutableReferences", "linkReferences"];
        let mut outputs = outputs.map(|field| format!("evm.deployedBytecode.{field}")).to_vec();
        outputs.push("metadata".to_owned());
        settings.insert("libraries".to_owned(), json!(libraries));
        settings.insert("outputSelection".to_owned(), json!({ path: { name: outputs } }));
        Ok(json!({ "language": self.language, "sources": files, "settings": settings }))
    }
}
