//! The operations on keys, key files and signatures.

use crate::tasks::{Outcome, argument, bytes, text_file};
use quorate_sdk::Error;
use quorate_sdk::api::building::KeySignature;
use quorate_sdk::api::key_signature::{plain_signature, possible_passkeys, signing_input};
use quorate_sdk::keys::{self, AccountKeyFile, AccountSecret, EncryptedKey, KeySource};
use quorate_sdk::types::crypto::KeyKind;
use quorate_sdk::types::transaction::wallet_message;
use serde_json::{Value, json};

/// Runs the SDK operation with this name, or returns `None` if it is not one of this module.
pub(crate) fn run(operation: &str, arguments: &Value) -> Option<Outcome> {
    let operation: fn(&Value) -> Outcome = match operation {
        "public_key" => |arguments| Ok(json!(secret_key(arguments)?.public())),
        "sign" => sign,
        "import_secret" => |arguments| {
            Ok(secret_json(&keys::import_secret(&bytes(arguments, "file")?, argument(arguments, "kind")?)?))
        },
        "key_name" => |arguments| {
            let name = keys::key_name(&bytes(arguments, "public")?, argument(arguments, "kind")?);
            Ok(json!(name.map_err(Error::invalid)?))
        },
        "signing_input" => |arguments| {
            Ok(json!(hex::encode(signing_input(argument(arguments, "kind")?, &bytes(arguments, "message")?))))
        },
        "wallet_message" => |arguments| Ok(json!(wallet_message(&bytes(arguments, "message")?))),
        "decode_signature" => {
            |arguments| Ok(json!(hex::encode(keys::decode_signature(&bytes(arguments, "printed")?))))
        }
        "possible_passkeys" => |arguments| {
            let data = bytes(arguments, "authenticator_data")?;
            let client = bytes(arguments, "client_data")?;
            let keys = possible_passkeys(&bytes(arguments, "signature")?, &data, &client);
            Ok(json!(keys.map_err(Error::invalid)?))
        },
        "test_message" => |_| Ok(json!(hex::encode(keys::TEST_MESSAGE))),
        "check_test_signature" => |arguments| {
            let signature: KeySignature = argument(arguments, "signature")?;
            signature.to_witness(keys::TEST_MESSAGE).map(|_| json!(true)).map_err(Error::invalid)
        },
        "choose_token" => |arguments| {
            let slots: Vec<[String; 2]> = argument(arguments, "slots")?;
            let slots: Vec<_> =
                slots.iter().map(|[label, serial]| (label.trim_end(), serial.trim_end())).collect();
            Ok(json!(keys::choose_token(&argument::<String>(arguments, "name")?, &slots)?))
        },
        "read_key_file" => read_key_file,
        "write_key_file" => write_key_file,
        _ => return None,
    };
    Some(operation(arguments))
}

fn secret_key(arguments: &Value) -> Result<AccountSecret, Error> {
    let seed =
        bytes(arguments, "seed")?.try_into().map_err(|_| Error::invalid("a seed must have 32 bytes"))?;
    let kind = argument::<Option<KeyKind>>(arguments, "kind")?.unwrap_or(KeyKind::Ed25519);
    AccountSecret::from_bytes(kind, &seed).map_err(Error::invalid)
}

fn secret_json(key: &AccountSecret) -> Value {
    json!({ "kind": KeyKind::of(key.public()), "seed": hex::encode(*key.to_bytes()) })
}

fn sign(arguments: &Value) -> Outcome {
    let key = secret_key(arguments)?;
    let sign = |digits: &String| {
        Ok(json!(plain_signature(&key.witness(&hex::decode(digits).map_err(Error::invalid)?))))
    };
    argument::<Vec<String>>(arguments, "messages")?.iter().map(sign).collect()
}

/// Parses a key file, and returns a JSON object with `public`, `kind` and one of `seed`, `pkcs11`, `command`
/// and, if the passphrase is missing, `encrypted`.
fn read_key_file(arguments: &Value) -> Outcome {
    let parse = if arguments["identity"] == true {
        AccountKeyFile::identity_from_json
    } else {
        AccountKeyFile::from_json
    };
    let file = parse(&text_file(arguments, "file")?)?;
    let (name, value) = match (file.source, argument::<Option<String>>(arguments, "passphrase")?) {
        (KeySource::Plain(key), _) => ("seed", json!(hex::encode(*key.to_bytes()))),
        (KeySource::Encrypted(key), Some(passphrase)) => {
            ("seed", json!(hex::encode(*key.decrypt(&passphrase, file.public)?.to_bytes())))
        }
        (KeySource::Pkcs11(location), _) => ("pkcs11", json!(location)),
        (KeySource::Command(command), _) => ("command", json!(command)),
        _ => ("encrypted", json!(true)),
    };
    Ok(json!({ "public": file.public, "kind": KeyKind::of(file.public), name: value }))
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
        None => KeySource::Plain(key.clone()),
    };
    Ok(json!(*AccountKeyFile::new(key.public(), source).to_json()))
}
