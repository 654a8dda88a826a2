//! `quorate tx message` and `quorate tx attach`, for signers that have no key file, such as wallets and passkeys.

use super::arguments::bad;
use super::file;
use crate::error::CliError;
use clap::Args;
use quorate_input::FileKind;
use quorate_keys::decode_binary;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::building::KeySignature;
use quorate_types::codec::Bytes;
use quorate_types::transaction::{passkey_challenge, signing_digest, wallet_message, wallet_message_hash};
use quorate_types::{AccountId, PublicKey};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub(crate) struct AttachArgs {
    /// The transaction file, as written by the --out option of another `quorate tx` command.
    file: PathBuf,
    /// The name of the key that signed, or a wallet's Ethereum address [default: the sending account].
    #[arg(long, value_name = "KEY")]
    signer: Option<AccountId>,
    /// The signature in hex or base64, such as the result of `personal_sign`. An ECDSA signature can be in DER form.
    #[arg(long, value_name = "SIGNATURE", required_unless_present = "assertion")]
    signature: Option<String>,
    /// A file with a passkey's assertion, as `JSON.stringify` writes the result of `navigator.credentials.get`.
    #[arg(long, value_name = "FILE", conflicts_with = "signature")]
    assertion: Option<PathBuf>,
}

/// Prints what each kind of signer must sign for a transaction file.
pub(super) fn message(path: &Path, output: Output) -> Result<(), CliError> {
    let bytes = file::read(path)?.signing_bytes();
    let (text, challenge) = (wallet_message(&bytes), passkey_challenge(&bytes));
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

/// Verifies a signature, and adds it to the transaction file.
pub(super) fn attach(args: &AttachArgs, output: Output) -> Result<(), CliError> {
    let mut file = file::read(&args.file)?;
    let description = file.describe(None);
    let key = PublicKey(args.signer.unwrap_or(file.body.account).0);
    let signature = match &args.assertion {
        Some(path) => read_assertion(key, path)?,
        None => {
            let bytes = decode_binary(args.signature.as_deref().unwrap_or_default().as_bytes());
            KeySignature::new(key, Bytes::new(bytes).map_err(bad("--signature"))?)
        }
    };
    let hint =
        if args.signer.is_none() { ". If it is not the sender's key, name it with --signer" } else { "" };
    let witness = signature.to_witness(&file.signing_bytes());
    file.add(witness.map_err(|cause| CliError::Usage(format!("{cause}{hint}")))?);
    file::update(&args.file, &file)?;
    file::show(&args.file, &file, &description, output)
}

/// Reads the `AuthenticationResponseJSON` of WebAuthn.
fn read_assertion(key: PublicKey, path: &Path) -> Result<KeySignature, CliError> {
    let text = read_as(path, FileKind::TRANSACTION)?;
    let assertion: Value = serde_json::from_str(&text).map_err(|error| CliError::in_file(path, error))?;
    let response = assertion.get("response").unwrap_or(&assertion);
    let field = |name: &str| {
        let missing =
            || CliError::in_file(path, format!("this is not a WebAuthn assertion: it has no `{name}`"));
        response[name].as_str().map(|text| decode_binary(text.as_bytes())).ok_or_else(missing)
    };
    let mut signature = KeySignature::new(key, Bytes::new(field("signature")?).map_err(bad("`signature`"))?);
    signature.authenticator_data =
        Some(Bytes::new(field("authenticatorData")?).map_err(bad("`authenticatorData`"))?);
    signature.client_data = Some(Bytes::new(field("clientDataJSON")?).map_err(bad("`clientDataJSON`"))?);
    Ok(signature)
}
