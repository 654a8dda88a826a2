//! Creates and imports account keys, which can be encrypted, in an HSM or behind an external command.

use crate::error::{Error, reject};
use quorate_input::FileKind;
use quorate_journal::FsDisk;
use quorate_keys::{
    AccountKeyFile, AccountSecret, ENCRYPTION_RANDOM_BYTES, EncryptedKey, KeySource, OpenKey, Pkcs11Key,
    SecretSource, import_secret,
};
use quorate_platform::ErrorContext;
use quorate_platform::files::{folder_of, read_bytes};
use quorate_platform::interruption::create_file;
use quorate_platform::output::table;
use quorate_rpc_client::types::key_signature::kind_label;
use quorate_rpc_client::types::state::AccountView;
use quorate_types::crypto::{KeyKind, SecretKey};
use quorate_types::state::AccountKey;
use quorate_types::{AccountId, PublicKey};
use serde_json::{Value, json};
use std::io::Write;
use std::path::Path;

/// Creates a random key.
pub fn generate(kind: KeyKind) -> Result<AccountSecret, Error> {
    // A seed is 32 random bytes that are erased after use. One in 2^32 is too large for P-256, and is reported.
    Ok(AccountSecret::from_bytes(kind, &SecretKey::generate().seed())?)
}

/// Returns the secret of the key in the file `path`, unless it is in a hardware token or behind an external command.
pub fn secret_of(key: &OpenKey, path: &Path) -> Result<AccountSecret, Error> {
    let outside = "this command needs a key file that contains its secret key, which may be encrypted";
    key.account_secret().cloned().ok_or_else(|| Error::in_file(path, outside))
}

/// Reads a secret key from a PKCS#8 or SEC1 file, from hex digits or from an account key file. Without a `passphrase`, an
/// encrypted key file is refused.
pub fn import(
    path: &Path,
    kind: Option<KeyKind>,
    passphrase: Option<SecretSource>,
) -> Result<AccountSecret, Error> {
    let bytes = read_bytes(path, FileKind::PEM)?;
    let is_json =
        quorate_types::text::read(bytes.clone()).is_ok_and(|text| text.trim_start().starts_with('{'));
    let key = if is_json {
        if passphrase.is_none() && matches!(AccountKeyFile::load(path)?.source, KeySource::Encrypted(_)) {
            let advice =
                "the key is encrypted. Pass --encrypt to keep it so, or --decrypt to write it in plain text";
            return Err(Error::in_file(path, advice));
        }
        secret_of(&OpenKey::load(path, &passphrase.unwrap_or_default(), &SecretSource::default())?, path)?
    } else {
        import_secret(&bytes, kind).map_err(|error| Error::in_file(path, error))?
    };
    let found = KeyKind::of(key.public());
    if kind.is_some_and(|kind| kind != found) {
        let cause = format!("the key's kind is {}, which --kind cannot change", kind_label(found));
        return Err(Error::in_file(path, cause));
    }
    Ok(key)
}

/// Returns the content of the new key file `path`, which is encrypted if there is a `passphrase`.
pub fn store(
    path: &Path,
    key: AccountSecret,
    passphrase: Option<SecretSource>,
) -> Result<AccountKeyFile, Error> {
    // Nobody should type a passphrase for a file that cannot be created.
    check_absent(path)?;
    let Some(passphrase) = passphrase else {
        return Ok(AccountKeyFile::new(key.public(), KeySource::Plain(key)));
    };
    let mut random = [0; ENCRYPTION_RANDOM_BYTES];
    getrandom::fill(&mut random).map_err(|error| Error::system("cannot get random numbers")(error.into()))?;
    let encrypted = EncryptedKey::new(&key, &passphrase.new_passphrase()?, &random)?;
    Ok(AccountKeyFile::new(key.public(), KeySource::Encrypted(encrypted)))
}

/// Returns the content of the new key file `path` for a key pair in a PKCS#11 token, which `generate` creates first.
pub fn in_token(
    path: &Path,
    location: Pkcs11Key,
    generate: bool,
    pin: &SecretSource,
) -> Result<AccountKeyFile, Error> {
    check_absent(path)?;
    let public = if generate { location.generate(pin)?.public() } else { location.public_key(pin)? };
    Ok(AccountKeyFile::new(public, KeySource::Pkcs11(location)))
}

/// Returns the content of a key file that signs through a program with its arguments, after verifying a test signature.
pub fn external(public: PublicKey, mut command: Vec<String>) -> Result<AccountKeyFile, Error> {
    if KeyKind::of(public) == KeyKind::Passkey {
        return reject("a passkey has no key file. Add its signatures with `quorate tx attach`");
    }
    // The key file must work from any directory.
    if let Some(program) = command.first_mut().filter(|program| program.contains('/')) {
        let absolute = std::path::absolute(&*program).map_err(Error::file("find", Path::new(program)))?;
        *program = absolute.display().to_string();
    }
    let file = || AccountKeyFile::new(public, KeySource::Command(command.clone()));
    OpenKey::from_file(file(), &SecretSource::Unattended, &SecretSource::Unattended)?.test()?;
    Ok(file())
}

fn check_absent(path: &Path) -> Result<(), Error> {
    let exists = quorate_genesis::KeyFileError::Exists { path: path.to_owned() };
    if path.symlink_metadata().is_ok() {
        Err(quorate_genesis::GenesisError::Key(exists).into())
    } else {
        Ok(())
    }
}

/// Creates a key file that only its owner can read. An existing file is never overwritten.
pub fn write(path: &Path, file: &AccountKeyFile) -> Result<(), Error> {
    check_absent(path)?;
    let directory = folder_of(path);
    FsDisk.create_dir_all_with_mode(directory, 0o700).map_err(Error::file("create", directory))?;
    create_file(path, 0o600, |new| {
        new.write_all(file.to_json().as_bytes()).map_err(Error::file("write", path))
    })
}

/// Returns the address and the name of a key, as text and as JSON.
pub fn describe(path: Option<&Path>, public: PublicKey) -> (String, Value) {
    let address = AccountId::from(public);
    let kind = KeyKind::of(public);
    let mut rows = vec![("address", address.bech32m())];
    let mut json = json!({ "address": address, "bech32m": address.bech32m() });
    if let Some(wallet) = address.wallet_address() {
        rows.push(("Ethereum address", wallet.checksummed()));
        json["ethereum_address"] = json!(wallet.checksummed());
    }
    if kind == KeyKind::Ed25519 {
        rows.push(("public key", public.to_string()));
    } else {
        rows.extend([("key name", public.to_string()), ("kind", kind_label(kind).to_owned())]);
        json["kind"] = json!(kind);
    }
    if let Some(path) = path {
        rows.push(("key file", path.display().to_string()));
        json["key_file"] = json!(path);
    }
    (table(&rows), json)
}

/// Returns the keys that sign for the account `id`. An account that lists no keys has the key of its address.
pub(crate) fn keys_of(id: AccountId, listed: &[AccountKey]) -> Vec<PublicKey> {
    if listed.is_empty() { vec![PublicKey(id.0)] } else { listed.iter().map(|one| one.key).collect() }
}

/// Checks whether a key signs for the account `id`.
pub(crate) fn is_key_of(account: &AccountView, id: AccountId, key: PublicKey) -> bool {
    keys_of(id, &account.keys).contains(&key)
}
