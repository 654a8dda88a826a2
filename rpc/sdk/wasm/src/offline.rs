//! The operations that need no node: addresses, amounts, encodings, keys, transaction files and saved proofs.

use crate::tasks::{Outcome, argument, bytes, text_file};
use quorate_genesis::Genesis;
use quorate_sdk::api::SavedProof;
use quorate_sdk::api::building::{AssembledView, EncodedTxView, KeySignature};
use quorate_sdk::api::description::describe;
use quorate_sdk::api::steps::StepInput;
use quorate_sdk::keys::{AccountKeyFile, EncryptedKey, KeySource, import_pkcs8};
use quorate_sdk::types::codec::{List, Text, decode, encode};
use quorate_sdk::types::crypto::SecretKey;
use quorate_sdk::types::execution::check_form;
use quorate_sdk::types::proof::{LightClient, Pin};
use quorate_sdk::types::state::asset_id;
use quorate_sdk::types::{AccountId, ChainId, Height, Step, Transaction, TransactionBody};
use quorate_sdk::{Asset, Error, ErrorKind, TransactionFile, WholeStatement};
use serde_json::{Value, json};

/// Runs the operation, or returns `None` if it is not one of this module.
pub(crate) fn run(operation: &str, arguments: &Value) -> Option<Outcome> {
    let operation: fn(&Value) -> Outcome = match operation {
        "address" => |arguments| {
            argument(arguments, "address").map(|id: AccountId| json!({ "hex": id, "bech32m": id.bech32m() }))
        },
        "native" => |_| Ok(json!(Asset::native())),
        "asset_id" => |arguments| {
            Ok(json!(asset_id(
                argument(arguments, "issuer")?,
                &Text::new(argument::<String>(arguments, "symbol")?)?
            )))
        },
        "amount" => |arguments| {
            Ok(json!(
                argument::<Asset>(arguments, "asset")?
                    .amount(&argument::<String>(arguments, "decimal")?)?
                    .units
            ))
        },
        "show_amount" => |arguments| {
            Ok(json!(argument::<Asset>(arguments, "asset")?.units(argument(arguments, "units")?).to_string()))
        },
        "encode_step" => {
            |arguments| Ok(json!(hex::encode(encode(&argument::<StepInput>(arguments, "step")?.0))))
        }
        "encode" => encode_body,
        "assemble" => assemble,
        "decode" => decode_transaction,
        "verify_proof" => verify_proof,
        "verify_statement" => |arguments| {
            let (saved, trusted) = proof_file(arguments)?;
            Ok(json!(WholeStatement::verify(&saved, trusted)?))
        },
        "public_key" => |arguments| Ok(json!(secret_key(arguments)?.public())),
        "sign" => sign,
        "import_pkcs8" => {
            |arguments| Ok(json!(hex::encode(*import_pkcs8(&bytes(arguments, "file")?)?.seed())))
        }
        "read_key_file" => read_key_file,
        "write_key_file" => write_key_file,
        "read_transaction_file" => |arguments| Ok(file_json(&transaction_file(arguments)?)),
        "check_vectors" => crate::vectors::check,
        _ => return None,
    };
    Some(operation(arguments))
}

pub(crate) fn steps(arguments: &Value) -> Result<Vec<Step>, Error> {
    Ok(argument::<Vec<StepInput>>(arguments, "steps")?.into_iter().map(|input| input.0).collect())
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

fn assemble(arguments: &Value) -> Outcome {
    let signatures = argument::<Vec<KeySignature>>(arguments, "signatures")?
        .iter()
        .map(|one| (one.key, one.signature))
        .collect();
    Ok(json!(AssembledView::from(&Transaction::with_signatures(
        decode(&bytes(arguments, "body")?)?,
        signatures
    )?)))
}

/// Decodes a signed transaction, and verifies its signatures.
fn decode_transaction(arguments: &Value) -> Outcome {
    let (chain, transaction) =
        (argument(arguments, "chain_id")?, Transaction::from_bytes(&bytes(arguments, "tx")?)?);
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

/// Reads a proof file, and the light client with which to verify it.
fn proof_file(arguments: &Value) -> Result<(SavedProof, LightClient), Error> {
    let unverified = |cause: &dyn std::fmt::Display| Error::new(ErrorKind::Unverified, cause);
    let genesis = Genesis::from_json(&text_file(arguments, "genesis")?);
    let mut trusted = genesis
        .map_err(|error| Error::invalid(format_args!("the genesis document is invalid: {error}")))?
        .to_light_client();
    if let Some(checkpoint) = checkpoint(arguments)? {
        trusted = trusted.pinned(checkpoint).map_err(Error::invalid)?;
    }
    let text = text_file(arguments, "proof").map_err(|error| unverified(&error))?;
    Ok((SavedProof::from_json(&text).map_err(|error| unverified(&error))?, trusted))
}

fn verify_proof(arguments: &Value) -> Outcome {
    let (saved, trusted) = proof_file(arguments)?;
    let verified = saved.verify(trusted).map_err(|error| Error::new(ErrorKind::Unverified, error))?;
    Ok(
        json!({ "method": saved.method, "params": saved.params, "value": verified.value, "height": verified.height, "timestamp_ms": verified.timestamp_ms }),
    )
}

pub(crate) fn checkpoint(arguments: &Value) -> Result<Option<Pin>, Error> {
    let text: Option<String> = argument(arguments, "trusted_checkpoint")?;
    text.map(|text| {
        text.parse().map_err(|error| Error::invalid(format_args!("invalid trusted checkpoint: {error}")))
    })
    .transpose()
}

fn secret_key(arguments: &Value) -> Result<SecretKey, Error> {
    let seed =
        bytes(arguments, "seed")?.try_into().map_err(|_| Error::invalid("a seed must have 32 bytes"))?;
    Ok(SecretKey::from_seed(&seed))
}

fn sign(arguments: &Value) -> Outcome {
    let (key, messages) = (secret_key(arguments)?, argument::<Vec<String>>(arguments, "messages")?);
    messages
        .iter()
        .map(|digits| Ok(json!(key.sign_bytes(&hex::decode(digits).map_err(Error::invalid)?))))
        .collect()
}

/// Returns the public key and one of `seed`, `pkcs11`, `command` and, if the passphrase is missing, `encrypted`.
fn read_key_file(arguments: &Value) -> Outcome {
    let file = AccountKeyFile::from_json(&text_file(arguments, "file")?)?;
    let (name, value) = match (file.source, argument::<Option<String>>(arguments, "passphrase")?) {
        (KeySource::Plain(key), _) => ("seed", json!(hex::encode(*key.seed()))),
        (KeySource::Encrypted(key), Some(passphrase)) => {
            ("seed", json!(hex::encode(*key.decrypt(&passphrase, file.public)?.seed())))
        }
        (KeySource::Pkcs11(location), _) => ("pkcs11", json!(location)),
        (KeySource::Command(command), _) => ("command", json!(command)),
        _ => ("encrypted", json!(true)),
    };
    Ok(json!({ "public": file.public, name: value }))
}

fn write_key_file(arguments: &Value) -> Outcome {
    let key = secret_key(arguments)?;
    let source = match argument::<Option<String>>(arguments, "passphrase")? {
        Some(passphrase) => {
            let random = bytes(arguments, "random")?
                .try_into()
                .map_err(|_| Error::invalid("encryption needs 40 random bytes"))?;
            KeySource::Encrypted(EncryptedKey::new(&key, &passphrase, &random)?)
        }
        None => KeySource::Plain(Box::new(key.clone())),
    };
    Ok(json!(*AccountKeyFile::new(key.public(), source).to_json()))
}

pub(crate) fn transaction_file(arguments: &Value) -> Result<TransactionFile, Error> {
    TransactionFile::from_json(&text_file(arguments, "file")?)
        .map_err(|cause| Error::invalid(format_args!("invalid transaction file: {cause}")))
}

pub(crate) fn file_json(file: &TransactionFile) -> Value {
    let mut content = EncodedTxView::new(file.chain, &file.body, None, file.describe(None));
    let (valid, invalid) = file.signers();
    content.signers = valid;
    content
        .description
        .warnings
        .extend(invalid.iter().map(|key| format!("The signature of {key} is not valid.")));
    json!({ "text": file.to_json(), "content": content })
}
