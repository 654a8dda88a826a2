//! Collects the signatures of signers that have no key file, such as wallets and passkeys.

use crate::error::{Error, invalid_value};
use quorate_input::FileKind;
use quorate_keys::decode_binary;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::building::KeySignature;
use quorate_rpc_client::types::transaction_file::TransactionFile;
use quorate_types::codec::Bytes;
use quorate_types::transaction::{passkey_challenge, signing_digest, wallet_message, wallet_message_hash};
use quorate_types::{AccountId, PublicKey};
use serde_json::{Value, json};
use std::path::Path;

/// Prints the message that each kind of signer must sign for a transaction file.
pub(super) fn print_message(file: &TransactionFile, output: Output) -> Result<(), Error> {
    let bytes = file.signing_bytes();
    let text = wallet_message(&bytes);
    let challenge = passkey_challenge(&bytes);
    let secp256k1 = hex::encode(wallet_message_hash(&bytes).0);
    let p256 = hex::encode(signing_digest(&bytes).0);
    let json = json!({
        "wallet_message": text,
        "passkey_challenge": challenge,
        "secp256k1_digest": secp256k1,
        "p256_digest": p256,
        "signing_bytes": hex::encode(&bytes),
    });
    let rows = [
        ("wallet message", text),
        ("passkey challenge", challenge),
        ("secp256k1 digest", secp256k1),
        ("P-256 digest", p256),
    ];
    Ok(output.answer(&table(&rows), &json)?)
}

/// Verifies the signature of `signer`, which is the sender by default, and adds it to the file. It is in the file of a
/// passkey's `assertion`, or else in `signature` as hex or base64.
pub(super) fn attach(
    file: &mut TransactionFile,
    signer: Option<AccountId>,
    signature: &str,
    assertion: Option<&Path>,
) -> Result<(), Error> {
    let key = PublicKey(signer.unwrap_or(file.body.account).0);
    let signature = match assertion {
        Some(path) => read_assertion(key, path)?,
        None => KeySignature::new(
            key,
            Bytes::new(decode_binary(signature.as_bytes())).map_err(invalid_value("--signature"))?,
        ),
    };
    let hint = if signer.is_none() { ". If it is not the sender's key, name it with --signer" } else { "" };
    let witness = signature.to_witness(&file.signing_bytes());
    file.add(witness.map_err(|cause| Error::Usage(format!("{cause}{hint}")))?);
    Ok(())
}

/// Reads the `AuthenticationResponseJSON` of WebAuthn.
fn read_assertion(key: PublicKey, path: &Path) -> Result<KeySignature, Error> {
    let text = read_as(path, FileKind::TRANSACTION)?;
    let assertion: Value = serde_json::from_str(&text).map_err(|error| Error::in_file(path, error))?;
    let response = assertion.get("response").unwrap_or(&assertion);
    let field = |name: &str| {
        let missing =
            || Error::in_file(path, format!("this is not a WebAuthn assertion: it has no `{name}`"));
        response[name].as_str().map(|text| decode_binary(text.as_bytes())).ok_or_else(missing)
    };
    let mut signature =
        KeySignature::new(key, Bytes::new(field("signature")?).map_err(invalid_value("`signature`"))?);
    signature.authenticator_data =
        Some(Bytes::new(field("authenticatorData")?).map_err(invalid_value("`authenticatorData`"))?);
    signature.client_data =
        Some(Bytes::new(field("clientDataJSON")?).map_err(invalid_value("`clientDataJSON`"))?);
    Ok(signature)
}
