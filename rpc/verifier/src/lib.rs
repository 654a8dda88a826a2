//! Verifies a saved proof against a genesis document, for people who have neither a node nor the command
//! line. Browsers run this crate as WebAssembly. `rpc/wasm_modules.py` compiles it to
//! `rpc/explorer/assets/verifier.wasm`, which `verifier.js` in the same directory calls.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! | File | Contents |
//! | --- | --- |
//! | `facts.rs` | a proven value in words |
//! | `reason.rs` | plain-language explanations of invalid proofs |
//! | `variable.rs` | the Solidity variable in a proof of contract storage |
//! | `exports.rs` | the functions that JavaScript calls |

#[cfg(target_arch = "wasm32")]
mod exports;
mod facts;
mod reason;
mod variable;

use quorate_genesis::{DOCUMENT_BYTES_MAX, Genesis, GenesisError};
use quorate_rpc_types::json::{parse, reader};
use quorate_rpc_types::{Saved, SavedFork, Unproven, fork_in_words, resume};
use quorate_types::proof::{LightClient, ProofError, TrustedCheckpoint};
use quorate_types::text::{self, shown_lines};
use serde_json::{Map, Value, json};

/// Verifies a saved proof against a trusted genesis document, both given as the bytes of their files. The
/// input may be arbitrary bytes. A genesis document longer than [`quorate_genesis::DOCUMENT_BYTES_MAX`] is
/// rejected. So is a proof longer than [`quorate_rpc_types::SAVED_BYTES_MAX`], except that a disclosure of
/// private records may have 256 MiB.
///
/// For a valid proof, the result is the JSON object
/// `{"valid": true, "chain_id", "method", "params", "value", "text", "height", "timestamp_ms"}`. A `value` of
/// `null` means that the item is proven not to exist. `text` is the value formatted for display, because
/// JavaScript rounds large numbers. The result for a disclosure of private records has no `text`.
///
/// Otherwise the result is `{"valid": false, "chain_id", "reason"}`, where `chain_id` is `null` if the
/// genesis document is invalid.
///
/// The checkpoint `pin` (`EPOCH:HASH`) and the validator sets `known` from an earlier result are trusted too.
/// Either may be empty.
///
/// | Additional field | Present if | Value |
/// | --- | --- | --- |
/// | `trusted` | `pin` and `known` are valid | the latest known epoch, as a trusted checkpoint |
/// | `known` | a valid proof added validator sets | a text to store and to pass as `known` next time |
/// | `ended` | a valid proof's epoch is known to have ended | that epoch |
/// | `unsigned` | the trusted validators have not signed the block, as in a proof of another chain | `true` |
/// | `forked` | the file is fork evidence or contradicts `known` | the finding, with `valid` set to false |
/// | `evidence` | the file contradicts `known` | the text of a fork evidence file |
///
/// In a proof of contract storage, the Solidity variable at `path` is decoded.
/// `layout` is the text of solc's storage layout, which a ledger asset's built-in ERC-20 contract does not
/// need. An empty `path` stands for the one that the file names. The answer then has `variable`, or
/// `variable_problem` if the proven slots do not show its value.
///
/// If `assets` is given, the answer also has the value in words, as `facts`. That is a list of pairs of a label and either a text
/// or another such list. For a failed transaction, `failure` has the reason. `assets` is a JSON array with the texts of the proof
/// files of assets, from which amounts get their symbols and decimals. `unknown_assets` lists the ids of those that are missing.
#[must_use]
pub fn verify(saved: &[u8], genesis: &[u8], pin: &str, known: &str, wanted: Wanted<'_>) -> String {
    let mut answer = Answer(Map::new());
    answer.set("chain_id", Value::Null);
    let judged = trust(genesis, pin, known, &mut answer).and_then(|trusted| {
        answer.trusts(&trusted);
        verify_file(saved, trusted, wanted, &mut answer)
    });
    answer.set("valid", judged.is_ok().into());
    if let Err(reason) = judged {
        answer.set("reason", reason.into());
    }
    Value::Object(answer.0).to_string()
}

/// Optional inputs that help to decode a proven value. An empty text stands for a missing input.
#[derive(Clone, Copy, Debug, Default)]
pub struct Wanted<'a> {
    /// The text of solc's storage layout.
    pub layout: &'a str,
    /// The path of a Solidity variable.
    pub path: &'a str,
    /// The proofs of assets.
    pub assets: &'a str,
}

/// The JSON result that is being built.
struct Answer(Map<String, Value>);

impl Answer {
    fn set(&mut self, name: &str, value: Value) {
        self.0.insert(name.to_owned(), value);
    }

    /// Returns the reason why a file proves nothing, and records whether the trusted validators' signatures are missing.
    fn explain(&mut self, error: &Unproven) -> String {
        if matches!(error, Unproven::Proof(ProofError::Certificate(_))) {
            self.set("unsigned", true.into());
        }
        reason::of(error)
    }

    fn trusts(&mut self, trusted: &LightClient) {
        let epoch = trusted.epoch();
        if let Ok(set) = trusted.validators(epoch) {
            self.set("trusted", json!(TrustedCheckpoint { epoch, set: set.hash() }));
        }
    }
}

/// Builds the light client from the genesis document, the known validator sets and the trusted checkpoint.
/// The error is a sentence for the user.
fn trust(genesis: &[u8], pin: &str, known: &str, answer: &mut Answer) -> Result<LightClient, String> {
    let unsound = |why: String| format!("The genesis document is invalid: {why}.");
    let genesis = text::read(genesis.to_vec()).map_err(|error| unsound(error.to_string()))?;
    let mut trusted = read_genesis(&genesis).map_err(|error| unsound(error.to_string()))?.to_light_client();
    answer.set("chain_id", json!(trusted.chain()));
    if !known.is_empty() {
        trusted = resume(known, &trusted)
            .map_err(|why| format!("The validator sets saved in this browser cannot be used: {why}."))?;
    }
    if pin.is_empty() {
        return Ok(trusted);
    }
    let pin: TrustedCheckpoint =
        pin.parse().map_err(|error| format!("The trusted checkpoint is malformed: {error}."))?;
    trusted.pinned(pin).map_err(|error| reason::of(&error.into()))
}

fn read_genesis(text: &str) -> Result<Genesis, GenesisError> {
    if text.len() > DOCUMENT_BYTES_MAX {
        return Err(GenesisError::TooLong { max: DOCUMENT_BYTES_MAX });
    }
    let json = parse(text)?;
    Genesis::from_parsed(&json, reader(&json))
}

/// Verifies the file and adds the proven facts to `answer`. The error is a sentence that explains why the
/// file proves nothing.
fn verify_file(
    saved: &[u8],
    mut trusted: LightClient,
    wanted: Wanted<'_>,
    answer: &mut Answer,
) -> Result<(), String> {
    let text = text::read(saved.to_vec()).map_err(|error| Unproven::Saved(error.to_string()));
    let saved = match text.and_then(|text| Saved::from_json(&text)).map_err(|error| reason::of(&error))? {
        Saved::Proof(saved) => saved,
        Saved::Fork(fork) => return Err(show_fork(&fork, trusted, answer)),
    };
    let before = trusted.epoch();
    let verified = match saved.verify_learning(&mut trusted) {
        Err(Unproven::Proof(ProofError::Fork(fork))) => {
            let fork = SavedFork::new(*fork, &trusted).map_err(|error| reason::of(&error.into()))?;
            answer.set("evidence", format!("{:#}\n", json!(fork)).into());
            return Err(show_fork(&fork, trusted, answer));
        }
        verified => verified.map_err(|error| answer.explain(&error))?,
    };
    if trusted.epoch() > before {
        answer.trusts(&trusted);
        answer.set("known", json!(trusted).to_string().into());
    }
    if let Ok(proof) = saved.proof()
        && proof.block.header.epoch < trusted.epoch()
    {
        answer.set("ended", proof.block.header.epoch.0.into());
    }
    if saved.method == "contract_storage"
        && let Some(path) = Some(wanted.path).filter(|path| !path.is_empty()).or(saved.variable())
    {
        match variable::read(&verified.value, wanted.layout, path) {
            Ok(variable) => answer.set("variable", variable),
            Err(problem) => answer.set("variable_problem", problem.into()),
        }
    }
    // Statements and disclosures have views of their own, and can be very large.
    let is_disclosure = verified.value.get("disclosure").is_some();
    if !wanted.assets.is_empty() && !is_disclosure && saved.method != "statement" {
        let assets = facts::Assets::verify(wanted.assets, &trusted);
        for (name, value) in facts::fields(&saved, &verified.value, assets) {
            answer.set(name, value);
        }
    }
    answer.set("method", saved.method.into());
    answer.set("params", saved.params);
    if !is_disclosure {
        answer.set("text", shown_lines(&format!("{:#}", verified.value)).into());
    }
    answer.set("value", verified.value);
    answer.set("height", verified.height.0.into());
    answer.set("timestamp_ms", verified.timestamp_ms.0.into());
    Ok(())
}

fn show_fork(fork: &SavedFork, trusted: LightClient, answer: &mut Answer) -> String {
    match fork.verify(trusted) {
        Ok(forked) => {
            answer.set("forked", json!(forked));
            fork_in_words(&forked)
        }
        Err(error) => answer.explain(&error),
    }
}
