//! Tests of the offline verifier, and of the WebAssembly module that is built from it.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod artefact;
mod disclosures;
mod lies;
mod proofs;

/// Verifies a file against the genesis document alone, and omits the fields that a browser stores for its next call.
fn verify_file(saved: &[u8], genesis: &[u8]) -> serde_json::Value {
    let answer = quorate_verifier::verify(saved, genesis, "", "", quorate_verifier::Wanted::default());
    let mut answer: serde_json::Value = serde_json::from_str(&answer).unwrap();
    answer.as_object_mut().unwrap().retain(|name, _| name != "known" && name != "trusted");
    answer
}
