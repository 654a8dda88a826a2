//! Creates, imports and opens account keys, which can be encrypted, in an HSM or behind an external command.

use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_input::FileKind;
use quorate_keys::{
    AccountKeyFile, ENCRYPTION_RANDOM_BYTES, EncryptedKey, KeySource, OpenKey, Pkcs11Key, SecretSource,
    import_pkcs8,
};
use quorate_platform::ErrorContext;
use quorate_platform::files::{folder_of, read_bytes};
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_types::crypto::{SecretKey, check_registrable};
use quorate_types::{AccountId, PublicKey};
use serde_json::json;
use std::fs::DirBuilder;
use std::io::Write;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

/// The sources of the secrets that unlock keys.
#[derive(Debug, Default, Args)]
pub(crate) struct Unlocking {
    /// A file whose first line is the passphrase of an encrypted key [default: the file named by
    /// QUORATE_PASSPHRASE_FILE, the value of QUORATE_PASSPHRASE, or a prompt].
    #[arg(long, value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
    /// A file whose first line is the PIN of a PKCS#11 token [default: the file named by QUORATE_PIN_FILE, the
    /// value of QUORATE_PIN, or a prompt].
    #[arg(long, value_name = "FILE")]
    pin_file: Option<PathBuf>,
}

fn source(file: Option<&PathBuf>) -> SecretSource {
    file.cloned().map(SecretSource::File).unwrap_or_default()
}

impl Unlocking {
    pub(crate) fn open(&self, path: &Path) -> Result<OpenKey, CliError> {
        Ok(OpenKey::load(path, &source(self.passphrase_file.as_ref()), &source(self.pin_file.as_ref()))?)
    }

    /// Opens a key for a command that cannot sign through a token or an external command.
    pub(crate) fn secret(&self, path: &Path) -> Result<SecretKey, CliError> {
        let outside = "this command needs a key file that contains its secret key, which may be encrypted";
        self.open(path)?.secret().cloned().ok_or_else(|| CliError::in_file(path, outside))
    }
}

/// The key file that a command creates.
#[derive(Debug, Args)]
pub(crate) struct NewKeyFile {
    /// The key file to create. An existing file is never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Encrypt the key with a passphrase. A lost passphrase cannot be recovered.
    #[arg(long)]
    encrypt: bool,
    /// A file whose first line is the passphrase for --encrypt [default: the file named by QUORATE_PASSPHRASE_FILE,
    /// the value of QUORATE_PASSPHRASE, or a prompt].
    #[arg(long, value_name = "FILE", requires = "encrypt")]
    passphrase_file: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum AccountKeyCommand {
    /// Create an account key and print its address.
    ///
    /// The address is derived from the public key. The account exists on the chain once the genesis document or a
    /// transaction creates it.
    Account(NewKeyFile),
    /// Copy a PKCS#8 key or an account key into a new key file.
    ///
    /// Use it to import an Ed25519 key from OpenSSL, to encrypt a key file, or to change its passphrase. The original
    /// file is not deleted.
    Import {
        /// An unencrypted PKCS#8 file in PEM or DER form, or an account key file.
        file: PathBuf,
        #[command(flatten)]
        new: NewKeyFile,
        /// A file whose first line is the passphrase of the existing key file [default: as for --passphrase-file].
        #[arg(long, value_name = "FILE")]
        old_passphrase_file: Option<PathBuf>,
        /// Write the secret key of an encrypted key file in plain text.
        #[arg(long, conflicts_with = "encrypt")]
        decrypt: bool,
    },
    /// Create a key file that refers to an Ed25519 key in an HSM.
    ///
    /// The key pair must already exist in the PKCS#11 token. The file contains neither the secret key nor the PIN.
    Pkcs11 {
        /// The token's PKCS#11 library.
        #[arg(long, value_name = "FILE")]
        module: PathBuf,
        /// The label of the token.
        #[arg(long, value_name = "LABEL")]
        token_label: String,
        /// The label of the key pair.
        #[arg(long, value_name = "LABEL")]
        key_label: String,
        /// A file whose first line is the token's PIN [default: the file named by QUORATE_PIN_FILE, the value of
        /// QUORATE_PIN, or a prompt].
        #[arg(long, value_name = "FILE")]
        pin_file: Option<PathBuf>,
        /// The key file to create. An existing file is never overwritten.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Create a key file that signs through an external command.
    ///
    /// For each signature, the command gets the message on standard input. It must print the Ed25519 signature, as 64
    /// bytes or 128 hex digits, within two minutes.
    External {
        /// The public key with which the command signs, as 64 hex digits.
        #[arg(long, value_name = "KEY")]
        public: PublicKey,
        /// The key file to create. An existing file is never overwritten.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        /// The program and its arguments. No shell interprets them.
        #[arg(last = true, required = true, value_name = "COMMAND")]
        command: Vec<String>,
    },
    /// Show the address and the public key of an account key file.
    Address {
        /// The account key file. It is not decrypted.
        file: PathBuf,
    },
}

pub(crate) fn run(command: &AccountKeyCommand, output: Output) -> Result<(), CliError> {
    match command {
        AccountKeyCommand::Account(new) => new.write(SecretKey::generate(), output),
        AccountKeyCommand::Import { file, new, old_passphrase_file, decrypt } => {
            let bytes = read_bytes(file, FileKind::PEM)?;
            let is_json =
                quorate_types::text::read(bytes.clone()).is_ok_and(|text| text.trim_start().starts_with('{'));
            let key = if is_json {
                if !new.encrypt
                    && !decrypt
                    && matches!(AccountKeyFile::load(file)?.source, KeySource::Encrypted(_))
                {
                    let advice = "the key is encrypted. Pass --encrypt to keep it so, or --decrypt to write it in plain text";
                    return Err(CliError::in_file(file, advice));
                }
                Unlocking { passphrase_file: old_passphrase_file.clone(), pin_file: None }.secret(file)?
            } else {
                import_pkcs8(&bytes).map_err(|error| CliError::in_file(file, error))?
            };
            new.write(key, output)
        }
        AccountKeyCommand::Pkcs11 { module, token_label, key_label, pin_file, out } => {
            let module = std::path::absolute(module).map_err(CliError::file("find", module))?;
            let location =
                Pkcs11Key::new(module.display().to_string(), token_label.clone(), key_label.clone());
            let public = location.public_key(&source(pin_file.as_ref()))?;
            write(out, &AccountKeyFile::new(public, KeySource::Pkcs11(location)), output)
        }
        AccountKeyCommand::External { public, out, command } => {
            check_registrable(*public)
                .map_err(|error| CliError::Usage(format!("invalid value for --public: {error}")))?;
            let mut command = command.clone();
            // The key file must work from any directory.
            if let Some(program) = command.first_mut().filter(|program| program.contains('/')) {
                let absolute =
                    std::path::absolute(&*program).map_err(CliError::file("find", Path::new(program)))?;
                *program = absolute.display().to_string();
            }
            write(out, &AccountKeyFile::new(*public, KeySource::Command(command)), output)
        }
        AccountKeyCommand::Address { file } => show(file, AccountKeyFile::load(file)?.public, output),
    }
}

impl NewKeyFile {
    fn write(&self, key: SecretKey, output: Output) -> Result<(), CliError> {
        check_absent(&self.out)?;
        let public = key.public();
        let mut stored = KeySource::Plain(Box::new(key.clone()));
        if self.encrypt {
            let mut random = [0; ENCRYPTION_RANDOM_BYTES];
            getrandom::fill(&mut random)
                .map_err(|error| CliError::system("cannot get random numbers")(error.into()))?;
            let passphrase = source(self.passphrase_file.as_ref()).new_passphrase()?;
            stored = KeySource::Encrypted(EncryptedKey::new(&key, &passphrase, &random)?);
        }
        write(&self.out, &AccountKeyFile::new(public, stored), output)
    }
}

fn check_absent(path: &Path) -> Result<(), CliError> {
    let exists = quorate_genesis::KeyFileError::Exists { path: path.to_owned() };
    if path.symlink_metadata().is_ok() {
        Err(quorate_genesis::GenesisError::Key(exists).into())
    } else {
        Ok(())
    }
}

fn write(path: &Path, file: &AccountKeyFile, output: Output) -> Result<(), CliError> {
    check_absent(path)?;
    let directory = folder_of(path);
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(directory)
        .map_err(CliError::file("create", directory))?;
    create_file(path, 0o600, |new| {
        new.write_all(file.to_json().as_bytes()).map_err(CliError::file("write", path))
    })?;
    show(path, file.public, output)
}

fn show(path: &Path, public: PublicKey, output: Output) -> Result<(), CliError> {
    let address = AccountId::from(public);
    let rows = [
        ("address", address.bech32m()),
        ("public key", public.to_string()),
        ("key file", path.display().to_string()),
    ];
    Ok(output.answer(
        &table(&rows),
        &json!({ "address": address, "bech32m": address.bech32m(), "key_file": path }),
    )?)
}
