//! Verifies a saved proof by a genesis document, for people who have neither a node nor the command line: browsers run
//! this as WebAssembly. `build.sh` makes `rpc/explorer/assets/verifier.wasm` of it, and `verifier.js` beside that calls it.
//!
//! | file | what |
//! | --- | --- |
//! | `reason.rs` | why a proof does not hold, in plain words |
//! | `variable.rs` | the Solidity variable in a proof of contract storage |
//! | `exports.rs` | what JavaScript calls |

#[cfg(target_arch = "wasm32")]
mod exports;
mod reason;
#[cfg(feature = "v0_5")]
mod variable;

use quorate_genesis::{DOCUMENT_BYTES_MAX, Genesis, GenesisError};
use quorate_rpc_types::json::{parse, reader};
use quorate_rpc_types::{Saved, SavedFork, Unproven, fork_in_words, resume};
use quorate_types::proof::{LightClient, Pin, ProofError};
use quorate_types::text::{self, shown_lines};
use serde_json::{Map, Value, json};

/// What a saved proof proves to whoever trusts a genesis document, both as the bytes of their files: any bytes, of which
/// at most [`quorate_rpc_types::SAVED_BYTES_MAX`] and [`quorate_genesis::DOCUMENT_BYTES_MAX`] are read.
///
/// The answer is JSON: `{"valid": true, "chain_id", "method", "params", "value", "text", "height", "timestamp_ms"}`, where
/// the value `null` says that there is no such thing, and `text` is the value for people: JavaScript rounds large numbers; or `{"valid": false, "chain_id", "reason"}`, where `chain_id` is `null` if the
/// genesis document is unsound. The answer for a disclosure of private records has no `text`.
#[must_use]
pub fn verify(saved: &[u8], genesis: &[u8]) -> String {
    let mut answer = answer(saved, genesis, "", "", Wanted::default());
    // Who keeps nothing is spared what there is to keep.
    answer.retain(|name, _| name != "known" && name != "trusted");
    Value::Object(answer).to_string()
}

/// The same for whoever also has a `pin` (`EPOCH:HASH`), or `known` from an earlier answer; either may be empty.
///
/// | more in the answer | when | what |
/// | --- | --- | --- |
/// | `trusted` | pin and `known` are sound | the last epoch that is known, as a pin |
/// | `known` | a valid proof taught more | a text to keep, and to bring the next time |
/// | `ended` | a valid proof's epoch is known to be over | that epoch |
/// | `forked` | the file is evidence of a fork, or contradicts `known` | the finding; `valid` is false |
/// | `evidence` | it contradicts `known` | the text of a file that shows the fork |
#[must_use]
pub fn verify_trusting(saved: &[u8], genesis: &[u8], pin: &str, known: &str) -> String {
    Value::Object(answer(saved, genesis, pin, known, Wanted::default())).to_string()
}

/// Verifies a proof like [`verify_trusting`], and decodes the Solidity variable at `path` in a proof of contract storage.
///
/// `layout` is the text of solc's storage layout, which a linked asset does not need. An empty `path` stands for the one
/// that the file names. The answer then has `variable`, or `variable_problem` if the proven slots do not show its value.
#[cfg(feature = "v0_5")]
#[must_use]
pub fn verify_variable(
    saved: &[u8],
    genesis: &[u8],
    pin: &str,
    known: &str,
    layout: &str,
    path: &str,
) -> String {
    Value::Object(answer(saved, genesis, pin, known, Wanted { layout, path })).to_string()
}

/// The storage layout and the variable that the user has supplied. Either can be empty.
#[derive(Clone, Copy, Default)]
#[cfg_attr(not(feature = "v0_5"), allow(dead_code, reason = "only protocol version 3 has contracts"))]
struct Wanted<'a> {
    layout: &'a str,
    path: &'a str,
}

fn answer(saved: &[u8], genesis: &[u8], pin: &str, known: &str, wanted: Wanted<'_>) -> Map<String, Value> {
    let mut answer = Answer(Map::new());
    answer.set("chain_id", Value::Null);
    let judged = trust(genesis, pin, known, &mut answer).and_then(|trusted| {
        answer.trusts(&trusted);
        judge(saved, trusted, wanted, &mut answer)
    });
    answer.set("valid", judged.is_ok().into());
    if let Err(reason) = judged {
        answer.set("reason", reason.into());
    }
    answer.0
}

/// The answer, while it grows.
struct Answer(Map<String, Value>);

impl Answer {
    fn set(&mut self, name: &str, value: Value) {
        self.0.insert(name.to_owned(), value);
    }

    fn trusts(&mut self, trusted: &LightClient) {
        let epoch = trusted.epoch();
        if let Ok(set) = trusted.validators(epoch) {
            self.set("trusted", json!(Pin { epoch, set: set.hash() }));
        }
    }
}

/// Whom the visitor believes; or a sentence.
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
    let pin: Pin = pin.parse().map_err(|error| format!("The trusted checkpoint is malformed: {error}."))?;
    trusted.pinned(pin).map_err(|error| reason::of(&error.into()))
}

fn read_genesis(text: &str) -> Result<Genesis, GenesisError> {
    if text.len() > DOCUMENT_BYTES_MAX {
        return Err(GenesisError::TooLong { max: DOCUMENT_BYTES_MAX });
    }
    let json = parse(text)?;
    Genesis::from_parsed(&json, reader(&json))
}

/// Puts what the file proves into the answer; or says in a sentence why it proves no answer.
#[cfg_attr(not(feature = "v0_5"), allow(unused_variables, reason = "only protocol version 3 has contracts"))]
fn judge(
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
        verified => verified.map_err(|error| reason::of(&error))?,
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
    #[cfg(feature = "v0_5")]
    if saved.method == "contract_storage"
        && let Some(path) = Some(wanted.path).filter(|path| !path.is_empty()).or(saved.variable())
    {
        match variable::read(&verified.value, wanted.layout, path) {
            Ok(variable) => answer.set("variable", variable),
            Err(problem) => answer.set("variable_problem", problem.into()),
        }
    }
    answer.set("method", saved.method.into());
    answer.set("params", saved.params);
    // The page shows a disclosure from its value, which can take a hundred megabytes.
    if verified.value.get("disclosure").is_none() {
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
        Err(error) => reason::of(&error),
    }
}
