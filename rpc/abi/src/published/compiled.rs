//! Compares the output of solc with a contract's code.
//!
//! Three parts of the code are unknown to the compiler: the values of immutable variables, the addresses of linked
//! libraries, and a library's own address. The comparison takes them from the deployed code, and reports them.
//! Apart from these, only the metadata's digest and the compiler's version in the final trailer may differ.

use super::{HashCheck, Metadata, PublicationError, trailer};
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// The opcode that starts a library's code. Deployment replaces the 20 zero bytes after it with the library's address.
const PUSH20: u8 = 0x73;

#[derive(Debug, Deserialize)]
struct Place {
    start: usize,
    length: usize,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Bytecode {
    object: String,
    #[serde(default)]
    immutable_references: BTreeMap<String, Vec<Place>>,
    #[serde(default)]
    link_references: BTreeMap<String, BTreeMap<String, Vec<Place>>>,
}

/// The compiler's output for one contract.
#[derive(Debug)]
pub struct Compiled {
    bytecode: Bytecode,
    metadata: Metadata,
}

/// The details of a successful comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// Whether the code carries the hash of the compiled metadata. Otherwise, comments and names in the source can differ
    /// from those that the deployer compiled.
    pub is_exact: bool,
    /// The values of the immutable variables, which the constructor chose.
    pub immutables: Vec<Word>,
    /// The addresses of the libraries that were linked after compilation, by `path:Name`.
    pub libraries: BTreeMap<String, Address>,
}

impl Compiled {
    /// Takes the contract that the `published` metadata describes from solc's standard JSON output.
    ///
    /// # Errors
    /// Fails if the compiler reported an error, or if the output lacks the contract.
    pub fn parse(output: &[u8], published: &Metadata) -> Result<Self, PublicationError> {
        let unknown =
            |error| PublicationError::new(format_args!("its output is not solc's standard JSON: {error}"));
        // Solcjs prints notices before its JSON.
        let notices =
            output.split_inclusive(|byte| *byte == b'\n').take_while(|line| line.starts_with(b">>>"));
        let start: usize = notices.map(<[u8]>::len).sum();
        let output: Value = serde_json::from_slice(&output[start..]).map_err(unknown)?;
        let mut messages = output["errors"].as_array().into_iter().flatten();
        if let Some(error) = messages.find(|message| message["severity"] == "error") {
            return Err(PublicationError::new(
                error["message"].as_str().unwrap_or("it reported an error").trim_end_matches('.'),
            ));
        }
        let (path, name) = published.target();
        let contract = &output["contracts"][path][name];
        let metadata = contract["metadata"].as_str();
        let metadata =
            metadata.ok_or_else(|| PublicationError::new(format_args!("{path} has no contract {name}")))?;
        let bytecode = Bytecode::deserialize(&contract["evm"]["deployedBytecode"]).map_err(unknown)?;
        Ok(Self { bytecode, metadata: Metadata::parse(metadata)? })
    }

    /// Returns the version of the compiler that produced the output.
    #[must_use]
    pub fn compiler(&self) -> &str {
        self.metadata.compiler()
    }

    /// Compares the output with the `code` at `address`, and its ABI with the published one. `check` is the result of
    /// [`check_hash`](super::check_hash) for the published metadata.
    ///
    /// # Errors
    /// Fails if the code or the ABI differs.
    pub fn compare(
        &self,
        address: Address,
        code: &[u8],
        published: &Metadata,
        check: HashCheck,
    ) -> Result<Comparison, PublicationError> {
        let differs = || PublicationError::new("the compiled code differs from the code on the chain");
        let mut digits = self.bytecode.object.clone().into_bytes();
        let mut comparison =
            Comparison { is_exact: false, immutables: Vec::new(), libraries: BTreeMap::new() };
        for places in self.bytecode.immutable_references.values() {
            comparison.immutables.push(Word(fill(&mut digits, places, code).ok_or_else(differs)?));
        }
        for (path, libraries) in &self.bytecode.link_references {
            for (name, places) in libraries {
                let library = Address(fill(&mut digits, places, code).ok_or_else(differs)?);
                comparison.libraries.insert(format!("{path}:{name}"), library);
            }
        }
        let mut expected = hex::decode(digits).map_err(|_| differs())?;
        if let Some([PUSH20, own @ ..]) = expected.first_chunk_mut::<21>()
            && *own == [0; 20]
        {
            *own = address.0;
        }
        // Without a trailer from the compiler, bytes that look like one could be part of the program.
        let has_trailer = self.metadata.setting("metadata")["appendCBOR"] != false;
        let ours = trailer::parse(&expected).filter(|_| has_trailer).unwrap_or_default();
        // A jump can reach the trailer, so all of its other bytes must be equal. That includes the trailers of embedded
        // contracts, which cannot be told from constants.
        let is_variable = |position| ours.variable.iter().any(|range| range.contains(&position));
        let is_same = |position| expected[position] == code[position] || is_variable(position);
        if expected.len() != code.len() || !(0..code.len()).all(is_same) {
            return Err(differs());
        }
        let abi = |metadata: &Metadata| serde_json::from_str::<Value>(metadata.abi()).ok();
        if abi(&self.metadata) != abi(published) {
            return Err(PublicationError::new(
                "the published ABI is not the one that the source compiles to",
            ));
        }
        if expected != code && check == HashCheck::Matches && self.compiler() == published.compiler() {
            return Err(PublicationError::new(
                "the code carries the hash of the published metadata, but the same compiler produces other bytes",
            ));
        }
        comparison.is_exact = expected == code && ours.hash.is_some();
        Ok(comparison)
    }
}

/// Copies the value of an immutable variable or library address from its first position in the deployed
/// `code` to all its positions in the compiled `digits`, so that they must all have this value.
fn fill<const N: usize>(digits: &mut [u8], places: &[Place], code: &[u8]) -> Option<[u8; N]> {
    let value = *code.get(places.first()?.start..)?.first_chunk::<N>()?;
    for place in places {
        let target = digits.get_mut(place.start.checked_mul(2)?..)?.get_mut(..2 * N);
        target.filter(|_| place.length == N)?.copy_from_slice(hex::encode(value).as_bytes());
    }
    Some(value)
}
