//! The JSON format of an account key file.

use crate::KeyError;
use crate::encryption::EncryptedKey;
use crate::secret::AccountSecret;
use quorate_input::{FileKind, json};
use quorate_types::PublicKey;
use quorate_types::crypto::{KeyKind, SecretText};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

/// The contents of an account key file.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct AccountKeyFile {
    /// The key's name, a 32-byte identifier that also shows its signature algorithm. It is the address of the
    /// account that was created with this key. The name of an Ed25519 key is its public key.
    pub public: PublicKey,
    /// Where the secret key is kept.
    pub source: KeySource,
}

/// Where an account's secret key is kept: in the key file, in an HSM or behind an external command.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum KeySource {
    /// The file contains the secret key in plain text.
    Plain(AccountSecret),
    /// The file contains the secret key, encrypted with a passphrase.
    Encrypted(EncryptedKey),
    /// The secret key is in a PKCS#11 token, such as an HSM.
    Pkcs11(Pkcs11Key),
    /// A program with these arguments reads a message or an ECDSA digest from standard input and prints its signature.
    Command(Vec<String>),
}

/// The location of a key in a PKCS#11 token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pkcs11Key {
    /// The path of the token's PKCS#11 library.
    pub module: String,
    /// The label of the token, or `serial=NUMBER` with its serial number.
    pub token: String,
    /// The label of the private key. It may be empty if there is an `id`.
    pub label: String,
    /// The `CKA_ID` of the private key in hex, if the label alone does not identify it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The path of a file whose first line is the token's PIN. It takes precedence over all other sources of a PIN.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pin_file: Option<String>,
}

impl Pkcs11Key {
    /// Creates the location from the library's path, the token's label and the key's label.
    #[must_use]
    pub const fn new(module: String, token: String, label: String) -> Self {
        Self { module, token, label, id: None, pin_file: None }
    }
}

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    kind: String,
    /// The signature algorithm, which Ed25519 keys omit. Earlier releases reject a file that has this field,
    /// so they cannot misread the key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    algorithm: Option<KeyKind>,
    public: PublicKey,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    secret: Option<SecretText>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    encrypted: Option<EncryptedKey>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pkcs11: Option<Pkcs11Key>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    command: Option<Vec<String>>,
    /// The vote log reference, which only validators' consensus key files have. It is parsed so that such a
    /// file is rejected as the wrong kind of key, and not for an unknown field.
    #[serde(default, skip_serializing)]
    vote_record: Option<String>,
}

impl AccountKeyFile {
    /// Creates the contents of a key file.
    #[must_use]
    pub const fn new(public: PublicKey, source: KeySource) -> Self {
        Self { public, source }
    }

    /// Parses the text of a key file.
    ///
    /// # Errors
    /// Fails if the text is not an account key file, or if a plain secret key does not match the public key.
    pub fn from_json(text: &str) -> Result<Self, KeyError> {
        Self::parse(text, "account")
    }

    /// Parses the text of an organisation's identity key file, which is a validator's or has the form of an account's.
    ///
    /// # Errors
    /// Fails if the text is neither of these files, or if a plain secret key does not match the public key.
    pub fn identity_from_json(text: &str) -> Result<Self, KeyError> {
        Self::parse(text, "identity")
    }

    /// Parses a key file of the kind `account` or `wanted`.
    fn parse(text: &str, wanted: &str) -> Result<Self, KeyError> {
        if text.contains("-----BEGIN") {
            return Err(KeyError(
                "this is a PEM file. Convert it with `quorate keys import` first".to_owned(),
            ));
        }
        if text.contains("\"kdfparams\"") {
            return Err(KeyError(
                "this is an Ethereum keystore, which is not supported. Export its private key from your wallet, and \
                 convert that with `quorate keys import --kind secp256k1`"
                    .to_owned(),
            ));
        }
        let form: Form =
            json::parse_secret(text, FileKind::KEY).map_err(|error| KeyError(error.to_string()))?;
        if !["account", wanted].contains(&&*form.kind) || form.vote_record.is_some() {
            let kind = form.kind.escape_debug();
            return Err(KeyError(format!(
                "the file holds a key of kind {kind}, but a key of kind {wanted} is required"
            )));
        }
        let kind = KeyKind::of(form.public);
        if form.algorithm.unwrap_or(KeyKind::Ed25519) != kind || kind == KeyKind::Passkey {
            return Err(KeyError(format!(
                "the key file is damaged: its `algorithm` does not match its public key {}",
                form.public
            )));
        }
        let source = match (&form.secret, form.encrypted, form.pkcs11, form.command) {
            (Some(secret), None, None, None) => KeySource::Plain(plain(&secret.0, form.public)?),
            (None, Some(encrypted), None, None) => KeySource::Encrypted(encrypted),
            (None, None, Some(location), None) => KeySource::Pkcs11(location),
            (None, None, None, Some(command)) if !command.is_empty() => KeySource::Command(command),
            _ => {
                let fields = "`secret`, `encrypted`, `pkcs11` and `command`";
                return Err(KeyError(format!("a key file must have exactly one of the fields {fields}")));
            }
        };
        Ok(Self { public: form.public, source })
    }

    /// Returns the text of the key file.
    #[must_use]
    pub fn to_json(&self) -> Zeroizing<String> {
        let algorithm = Some(KeyKind::of(self.public)).filter(|kind| *kind != KeyKind::Ed25519);
        let mut form = Form { kind: "account".to_owned(), algorithm, public: self.public, ..Form::default() };
        match &self.source {
            KeySource::Plain(key) => form.secret = Some(SecretText(hex::encode(*key.to_bytes()))),
            KeySource::Encrypted(key) => form.encrypted = Some(key.clone()),
            KeySource::Pkcs11(location) => form.pkcs11 = Some(location.clone()),
            KeySource::Command(command) => form.command = Some(command.clone()),
        }
        // A struct of strings and numbers always has a JSON form.
        let mut text = Zeroizing::new(serde_json::to_string_pretty(&form).unwrap_or_default());
        text.push('\n');
        text
    }
}

fn plain(digits: &str, public: PublicKey) -> Result<AccountSecret, KeyError> {
    let mut seed = Zeroizing::new([0; 32]);
    let key =
        hex::decode_to_slice(digits, &mut *seed).ok().and_then(|()| AccountSecret::named(public, &*seed));
    key.ok_or_else(|| {
        KeyError(format!("the key file is damaged: its secret key does not match its public key {public}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_needs_exactly_one_matching_source_and_errors_show_no_secret() {
        let key = AccountSecret::from_bytes(KeyKind::Ed25519, &[0xab; 32]).unwrap();
        let text = AccountKeyFile::new(key.public(), KeySource::Plain(key.clone())).to_json();
        assert!(
            matches!(AccountKeyFile::from_json(&text).unwrap().source, KeySource::Plain(read) if read.public() == key.public())
        );
        let identity = text.replace("\"account\"", "\"identity\"");
        assert!(AccountKeyFile::from_json(&identity).is_err());
        assert!([&identity, &*text].iter().all(|text| AccountKeyFile::identity_from_json(text).is_ok()));
        for (from, to, expected) in [
            ("abab\"", "abac\"", "damaged"),
            ("\"account\"", "\"network\"", "of kind network"),
            ("\"kind\"", "\"command\": [\"sign\"], \"kind\"", "exactly one"),
            ("\"secret\"", "\"secrets\"", "secrets"),
        ] {
            let error = AccountKeyFile::from_json(&text.replace(from, to)).unwrap_err().0;
            assert!(error.contains(expected) && !error.contains("abababab"), "{error}");
        }
    }
}
