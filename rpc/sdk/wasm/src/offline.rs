//! The operations that need no node: addresses, amounts, encodings, transaction files and saved proofs. An operation is a
//! named call, with JSON arguments and a JSON result, from the SDK that runs this WebAssembly module.

use crate::tasks::{Outcome, argument, bytes, text_file};
use crate::trust::{proof_file, unverified};
use crate::{contract_proofs, contracts, requests};
use quorate_sdk::api::address::visible;
use quorate_sdk::api::building::{AssembledView, EncodedTxView, KeySignature};
use quorate_sdk::api::description::describe;
use quorate_sdk::api::payees::Payee;
use quorate_sdk::api::steps::StepInput;
use quorate_sdk::types::codec::{List, Text, decode, encode};
use quorate_sdk::types::contracts::account_address;
use quorate_sdk::types::crypto::{Domain, KeyKind, signed_bytes};
use quorate_sdk::types::rules::check_form;
use quorate_sdk::types::state::asset_id;
use quorate_sdk::types::transaction::KeyWitness;
use quorate_sdk::types::{
    AccountId, Amount, ChainId, Height, PublicKey, Step, Transaction, TransactionBody, Word,
};
use quorate_sdk::{Asset, Error, Proxy, TransactionFile, WholeStatement, find_mistakes, merge_files};
use serde_json::{Value, json};

/// Runs the SDK operation with this name, or returns `None` if it is not one of this module.
pub(crate) fn run(operation: &str, arguments: &Value) -> Option<Outcome> {
    let operation: fn(&Value) -> Outcome = match operation {
        "address" => |arguments| {
            let id: AccountId = argument(arguments, "address")?;
            let has_checksum =
                Payee::written(id, arguments["address"].as_str().unwrap_or_default()).has_checksum;
            Ok(json!({
                "hex": id, "bech32m": id.bech32m(), "evm": account_address(id).checksummed(),
                "kind": KeyKind::of(PublicKey(id.0)), "visible": visible(id), "has_checksum": has_checksum,
            }))
        },
        "native" => |_| Ok(json!(Asset::native())),
        "asset_id" => |arguments| {
            Ok(json!(asset_id(
                argument(arguments, "issuer")?,
                &Text::new(argument::<String>(arguments, "symbol")?)?
            )))
        },
        "read_amount" => crate::amounts::read,
        "movements" => crate::amounts::movements,
        "actions" => crate::amounts::actions,
        "show_amount" => |arguments| {
            Ok(json!(argument::<Asset>(arguments, "asset")?.units(argument(arguments, "units")?).to_string()))
        },
        "encode_step" => {
            |arguments| Ok(json!(hex::encode(encode(&argument::<StepInput>(arguments, "step")?.0))))
        }
        "hold_id" => hold_id,
        "encode" => encode_body,
        "assemble" => assemble,
        "decode" => decode_transaction,
        "verify_proof" => verify_proof,
        "verify_statement" => |arguments| {
            let (saved, trusted) = proof_file(arguments)?;
            Ok(json!(WholeStatement::verify(&saved, trusted)?))
        },
        "deployment" => |arguments| deployment(&bytes(arguments, "init_code")?, arguments),
        "encode_deployment" => |arguments| deployment(&contracts::init_code(arguments)?, arguments),
        "asset_address" => contracts::address_of_asset,
        "open_contract" => contracts::open,
        "encode_call" => contracts::encode_call,
        "decode_logs" => contracts::decode_logs,
        "decode_revert" => contracts::decode_revert,
        "verify_variable" => contract_proofs::verify_variable,
        "verify_code" => contract_proofs::verify_code,
        "verify_logs" => contract_proofs::verify_logs,
        "verify_disclosure" => crate::private::verify_disclosure,
        "attach_signature" => attach_signature,
        "merge_transaction_files" => |arguments| {
            let mut file = transaction_file(arguments)?;
            merge_files(&mut file, &transaction_file(&arguments["other"])?)?;
            Ok(file_json(&file))
        },
        "remove_signature" => remove_signature,
        "read_transaction_file" => |arguments| Ok(file_json(&transaction_file(arguments)?)),
        "read_payment_request" => requests::read,
        "merge_payment_requests" => requests::merge,
        "payment_request_files" => |arguments| {
            Ok(requests::request(arguments, "request")?.transaction_files().iter().map(file_json).collect())
        },
        "proxy" => |arguments| {
            let variable = |name: &str| arguments["variables"][name].as_str().map(str::to_owned);
            Ok(json!(Proxy::for_url(&argument::<String>(arguments, "url")?, variable)?))
        },
        "check_vectors" => crate::vectors::check,
        _ => return crate::keys::run(operation, arguments),
    };
    Some(operation(arguments))
}

pub(crate) fn steps(arguments: &Value) -> Result<Vec<Step>, Error> {
    Ok(argument::<Vec<StepInput>>(arguments, "steps")?.into_iter().map(|input| input.0).collect())
}

fn hold_id(arguments: &Value) -> Outcome {
    let StepInput(step) = argument(arguments, "step")?;
    let id = quorate_sdk::steps::hold_id(&step, argument(arguments, "sender")?);
    Ok(json!(id.ok_or_else(|| Error::invalid("the step does not create a hold"))?))
}

fn encode_body(arguments: &Value) -> Outcome {
    let chain: ChainId = argument(arguments, "chain_id")?;
    let body = TransactionBody {
        chain: chain.into(),
        account: argument(arguments, "account")?,
        nonce: argument(arguments, "nonce")?,
        valid_until: argument::<Option<Height>>(arguments, "valid_until")?.unwrap_or_default(),
        sponsor: argument(arguments, "sponsor")?,
        instructions: List::new(steps(arguments)?)?,
    };
    Ok(json!(EncodedTxView::new(chain, &body, None, describe(&body, &[]))))
}

/// Attaches signatures to a transaction body. With `chain_id`, it verifies them, and they can be of any kind.
fn assemble(arguments: &Value) -> Outcome {
    let body: TransactionBody = decode(&bytes(arguments, "body")?)?;
    let chain: Option<ChainId> = argument(arguments, "chain_id")?;
    let message = chain.map(|chain| signed_bytes(Domain::Transaction, chain, &body));
    let witness = |one: &KeySignature| match (&message, KeyKind::of(one.key)) {
        (Some(message), _) => one.to_witness(message),
        (None, KeyKind::Ed25519) => {
            one.ed25519().map(|(key, signature)| KeyWitness::Ed25519 { key, signature })
        }
        (None, _) => Err("assembling an ECDSA signature needs the chain id".to_owned()),
    };
    let witnesses =
        argument::<Vec<KeySignature>>(arguments, "signatures")?.iter().map(witness).collect::<Result<_, _>>();
    Ok(json!(AssembledView::from(&Transaction::with_witnesses(body, witnesses.map_err(Error::invalid)?)?)))
}

/// Decodes a signed transaction, and verifies its signatures.
fn decode_transaction(arguments: &Value) -> Outcome {
    let chain = argument(arguments, "chain_id")?;
    let transaction = Transaction::from_bytes(&bytes(arguments, "tx")?)?;
    // No transaction has expired at height 0, so this checks only that it is for this chain.
    check_form(&transaction, chain, Height::ZERO).map_err(Error::invalid)?;
    if !transaction.verify_signatures(chain) {
        return Err(Error::invalid("a signature on the transaction is invalid"));
    }
    Ok(json!(EncodedTxView::new(
        chain,
        transaction.body(),
        Some(&transaction),
        describe(transaction.body(), &[])
    )))
}

fn verify_proof(arguments: &Value) -> Outcome {
    let (saved, trusted) = proof_file(arguments)?;
    let verified = saved.verify(trusted).map_err(|error| {
        let advice = "Check that the genesis document is this chain's, and that the file is unchanged";
        unverified(format_args!("{error}. {advice}"))
    })?;
    Ok(
        json!({ "method": saved.method, "params": saved.params, "value": verified.value, "height": verified.height, "timestamp_ms": verified.timestamp_ms }),
    )
}

/// Returns the `input` of the call to the CREATE2 `factory`, and the new contract's `address`.
fn deployment(init_code: &[u8], arguments: &Value) -> Outcome {
    let salt = argument::<Option<String>>(arguments, "salt")?.map(hex::decode_to_array).transpose();
    let salt = salt.map_err(|_| Error::invalid("a salt must have 32 bytes"))?.map_or(Word::ZERO, Word);
    let mut call = json!(quorate_sdk::steps::deploy_contract(init_code, salt, Amount(0), None)?);
    let address = quorate_sdk::steps::contract_address(init_code, salt).checksummed();
    Ok(json!({ "factory": call["address"].take(), "input": call["input"].take(), "address": address }))
}

fn attach_signature(arguments: &Value) -> Outcome {
    let mut file = transaction_file(arguments)?;
    let witness = argument::<KeySignature>(arguments, "signature")?.to_witness(&file.signing_bytes());
    file.add(witness.map_err(Error::invalid)?);
    file.check_signatures().map_err(Error::invalid)?;
    Ok(file_json(&file))
}

fn remove_signature(arguments: &Value) -> Outcome {
    let mut file = transaction_file(arguments)?;
    let key = PublicKey(argument::<AccountId>(arguments, "key")?.0);
    if !file.keys().contains(&key) {
        return Err(Error::invalid(format_args!("the file has no signature by {key}")));
    }
    file.remove(key);
    Ok(file_json(&file))
}

pub(crate) fn transaction_file(arguments: &Value) -> Result<TransactionFile, Error> {
    TransactionFile::from_json(&text_file(arguments, "file")?)
        .map_err(|cause| Error::invalid(format_args!("invalid transaction file: {cause}")))
}

pub(crate) fn file_json(file: &TransactionFile) -> Value {
    let mut content = EncodedTxView::new(file.chain, &file.body, None, file.describe(None));
    let (valid, invalid) = file.signers();
    content.signers = valid;
    let warnings = &mut content.description.warnings;
    warnings.extend(find_mistakes(&file.body.instructions));
    warnings.extend(invalid.iter().map(|key| format!("The signature of {key} is not valid.")));
    json!({ "text": file.to_json(), "content": content })
}
