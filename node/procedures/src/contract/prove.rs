//! Fetches proofs of a contract's storage, code and logs. They are verified if the session has a genesis document.

use crate::contract_output;
use crate::error::{Error, bad, reject};
use crate::proof::explanation::{Explanation, explain_code, explain_storage, layout_of};
use crate::query::{bad_response, explain_missing_state};
use crate::sdk::run;
use crate::session::Session;
use quorate_abi::Abi;
use quorate_abi::storage::{Layout, ROUNDS_MAX, known_slots};
use quorate_platform::files;
use quorate_rpc_client::types::block::{BlockCall, Tx};
use quorate_rpc_client::types::contracts::{ContractStorage, FullContractCode};
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Call};
use quorate_rpc_client::{ClientError, SavedProof};
use quorate_types::codec::List;
use quorate_types::{Address, TransactionId, Word};
use serde_json::{Value, json};
use std::path::Path;

/// A proof and the result that follows from it.
pub struct Proven {
    /// The proof.
    pub saved: SavedProof,
    /// The result of the API method.
    pub value: Value,
    /// The meaning of the result.
    pub explanation: Explanation,
}

/// Proves the code at an address.
pub fn code(session: &Session, address: Address, height: At) -> Result<Proven, Error> {
    let mut call = FullContractCode::new(address);
    call.height = height;
    let (saved, value) = fetch(session, call)?;
    Ok(Proven { saved, explanation: explain_code(&value)?, value })
}

/// Proves up to 200 storage slots.
pub fn slots(session: &Session, address: Address, slots: Vec<Word>, height: At) -> Result<Proven, Error> {
    let mut call = ContractStorage::new(address, List::new(slots).map_err(bad("--slot"))?);
    call.height = height;
    let (saved, value) = fetch(session, call)?;
    Ok(Proven { saved, explanation: explain_storage(&value, None, None)?, value })
}

/// Requests proofs of contract storage until one covers all the slots that the Solidity variable at `path`
/// needs.
pub fn variable(
    session: &Session,
    address: Address,
    layout: Option<&Layout>,
    path: &str,
    height: At,
) -> Result<Proven, Error> {
    let layout = layout_of(address, layout)?;
    let mut wanted = layout.slots(path, &[])?;
    for _ in 0..ROUNDS_MAX {
        let Proven { saved, value, .. } = slots(session, address, wanted, height)?;
        let Some(more) = layout.more_slots(path, &known_slots(&value)?)? else {
            let explanation = explain_storage(&value, Some(&layout), Some(path))?;
            return Ok(Proven { saved: saved.with_variable(path), value, explanation });
        };
        wanted = more;
    }
    reject("the variable's size kept changing while it was read. Add --height")
}

/// Proves a transaction, and decodes its logs.
pub fn logs(session: &Session, id: TransactionId, abi: &Abi) -> Result<Proven, Error> {
    let call = Tx { id, prove: true };
    let saved = session.node.save_proof(Tx::METHOD, json!(call))?;
    verify(session, &saved)?;
    let answer = call.replay(&saved.proof()?).map_err(ClientError::from)?;
    let (text, logs) = contract_output::logs(&answer.committed.receipt, abi);
    let explanation = Explanation { text, fields: vec![("logs", logs)] };
    Ok(Proven { saved, value: json!(answer), explanation })
}

fn fetch<C: StateCall>(session: &Session, call: C) -> Result<(SavedProof, Value), Error> {
    let call = run(session.sdk()?.for_chain(call))?;
    let saved = session.node.save_proof(C::METHOD, json!(call));
    let saved =
        saved.map_err(|error| explain_missing_state(error.into(), &session.node, call.options().height))?;
    crate::query::check_current(session, saved.check_current())?;
    verify(session, &saved)?;
    let result = call.replay(&saved.proof()?).map_err(ClientError::from)?;
    Ok((saved, json!(result.ok_or_else(|| bad_response("it has no result"))?)))
}

fn verify(session: &Session, saved: &SavedProof) -> Result<Option<()>, Error> {
    session.verified(|client| {
        let mut trusted = client.trusted().clone();
        saved.verify_learning(&mut trusted)?;
        // Validators of an earlier epoch must not be able to present an old state as the latest one.
        if saved.params["height"] == "latest" {
            trusted.check_latest(&saved.proof()?.block)?;
        }
        Ok(())
    })
}

/// Writes a proof to a file. It overwrites only an earlier proof of the same thing.
pub fn save(saved: &SavedProof, path: &Path) -> Result<(), Error> {
    let is_older = |text: &str| SavedProof::from_json(text).is_ok_and(|old| is_same_subject(&old, saved));
    Ok(files::write_out(path, format!("{:#}\n", json!(saved)).as_bytes(), is_older)?)
}

fn is_same_subject(old: &SavedProof, new: &SavedProof) -> bool {
    let is_same = |name: &&str| old.params[name] == new.params[name];
    old.method == new.method
        && old.variable() == new.variable()
        && ["address", "id", "height"].iter().all(is_same)
        && (new.variable().is_some() || is_same(&"slots"))
}
