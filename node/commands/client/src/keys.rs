//! The subcommands of `quorate keys` that create and import account keys, which can be encrypted, in an HSM or behind an
//! external command.

use crate::error::{Error, reject};
use crate::options::keys::{absolute, secret_of, secret_source};
use clap::{Args, Subcommand, ValueEnum};
use quorate_genesis::{GenesisError, KeyFileError};
use quorate_input::FileKind;
use quorate_journal::FsDisk;
use quorate_keys::{
    AccountKeyFile, AccountSecret, ENCRYPTION_RANDOM_BYTES, EncryptedKey, KeySource, OpenKey, Pkcs11Key,
    SecretSource, import_secret, key_name,
};
use quorate_platform::ErrorContext;
use quorate_platform::files::{parent_directory, read_bytes};
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::key_signature::kind_label;
use quorate_types::crypto::{KeyKind, SecretKey};
use quorate_types::{AccountId, PublicKey};
use serde_json::json;
use std::io::Write;
use std::path::{Path, PathBuf};

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Kind {
    /// Works with every protocol version, and is the cheapest to verify.
    Ed25519,
    /// ECDSA as Ethereum wallets use it. Needs protocol version 3.
    Secp256k1,
    /// ECDSA on NIST P-256. Needs protocol version 3.
    #[value(aliases = ["p-256", "secp256r1", "prime256v1"])]
    P256,
}

impl From<Kind> for KeyKind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Ed25519 => Self::Ed25519,
            Kind::Secp256k1 => Self::Secp256k1,
            Kind::P256 => Self::P256,
        }
    }
}

/// A public key whose secret key is elsewhere.
#[derive(Debug, Args)]
pub struct PublicArgs {
    /// The public key in hex or base64, its 64-digit name, or the Ethereum address of a secp256k1 key.
    #[arg(long, value_name = "KEY", required_unless_present = "public_file")]
    public: Option<String>,
    /// A file with the public key in PEM or DER form, as `openssl pkey -pubout` and key services write it.
    #[arg(long, value_name = "FILE", conflicts_with = "public")]
    public_file: Option<PathBuf>,
    /// The kind of key. Only a bare SEC1 point needs it.
    #[arg(long, ignore_case = true)]
    kind: Option<Kind>,
}

impl PublicArgs {
    /// Returns the key's *name*, the 32 bytes by which the chain identifies a key of any kind.
    fn name(&self, is_passkey: bool) -> Result<PublicKey, Error> {
        let kind = if is_passkey { Some(KeyKind::Passkey) } else { self.kind.map(KeyKind::from) };
        match &self.public_file {
            Some(path) => {
                key_name(&read_bytes(path, FileKind::PEM)?, kind).map_err(|error| Error::in_file(path, error))
            }
            None => key_name(self.public.as_deref().unwrap_or_default().as_bytes(), kind)
                .map_err(|error| Error::Usage(format!("invalid value for --public: {error}"))),
        }
    }
}

/// The key file that a command creates.
#[derive(Debug, Args)]
pub struct NewKeyFile {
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

/// A key pair in a PKCS#11 token, and the key file that refers to it.
#[derive(Debug, Args)]
pub struct Pkcs11Args {
    /// The token's PKCS#11 library.
    #[arg(long, value_name = "FILE")]
    module: PathBuf,
    /// The label of the token.
    #[arg(long, value_name = "LABEL")]
    token_label: String,
    /// The label of the private key.
    #[arg(long, value_name = "LABEL", required_unless_present = "key_id")]
    key_label: Option<String>,
    /// The CKA_ID of the private key in hex, if it has no label or shares it with another key.
    #[arg(long, value_name = "HEX")]
    key_id: Option<String>,
    /// Generate a new Ed25519 key pair with this label, which cannot be exported from the token.
    #[arg(long, requires = "key_label")]
    generate: bool,
    /// A file whose first line is the token's PIN [default: the file named by QUORATE_PIN_FILE, the value of
    /// QUORATE_PIN, or a prompt].
    #[arg(long, value_name = "FILE")]
    pin_file: Option<PathBuf>,
    /// Record the path of --pin-file in the key file, so that every command finds this key's PIN.
    #[arg(long, requires = "pin_file")]
    record_pin_file: bool,
    /// The key file to create. An existing file is never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

impl Pkcs11Args {
    fn key_file(&self) -> Result<AccountKeyFile, Error> {
        let module = absolute(&self.module)?.display().to_string();
        let label = self.key_label.clone().unwrap_or_default();
        let mut location = Pkcs11Key::new(module, self.token_label.clone(), label);
        location.id.clone_from(&self.key_id);
        if let Some(path) = self.pin_file.as_ref().filter(|_| self.record_pin_file) {
            location.pin_file = Some(absolute(path)?.display().to_string());
        }
        check_absent(&self.out)?;
        let pin = secret_source(self.pin_file.as_ref());
        let public =
            if self.generate { location.generate(&pin)?.public() } else { location.public_key(&pin)? };
        Ok(AccountKeyFile::new(public, KeySource::Pkcs11(location)))
    }
}

/// The subcommands of `quorate keys` for account keys.
#[derive(Debug, Subcommand)]
#[expect(missing_docs, reason = "flattened options have their help in their own type")]
pub enum AccountKeyCommand {
    /// Create an account key and print its address.
    ///
    /// The address is derived from the public key. The account exists on the chain once the genesis document or a
    /// transaction creates it.
    Account {
        /// The kind of key.
        #[arg(long, default_value = "ed25519", ignore_case = true)]
        kind: Kind,
        #[command(flatten)]
        new: NewKeyFile,
    },
    /// Copy a key from OpenSSL, a wallet or a key file into a new key file.
    ///
    /// Use it to import an Ed25519, secp256k1 or P-256 key, to encrypt a key file, or to change its passphrase. The
    /// original file is not deleted.
    Import {
        /// An unencrypted PKCS#8 or SEC1 file in PEM or DER form, a file with 64 hex digits, or an account key file.
        file: PathBuf,
        /// The kind of key. Only hex digits without 0x need it. With 0x, the default is secp256k1.
        #[arg(long, ignore_case = true)]
        kind: Option<Kind>,
        #[command(flatten)]
        new: NewKeyFile,
        /// A file whose first line is the passphrase of the existing key file [default: as for --passphrase-file].
        #[arg(long, value_name = "FILE")]
        old_passphrase_file: Option<PathBuf>,
        /// Write the secret key of an encrypted key file in plain text.
        #[arg(long, conflicts_with = "encrypt")]
        decrypt: bool,
    },
    /// Create a key file that refers to a key in an HSM.
    ///
    /// The Ed25519, secp256k1 or P-256 key pair must already exist in the PKCS#11 token, unless you pass --generate. The
    /// command verifies a test signature before it prints the address. The file contains neither the secret key nor the PIN.
    Pkcs11(Pkcs11Args),
    /// Create a key file that signs through an external command.
    ///
    /// For each signature, the command gets the message on standard input, or a 32-byte digest if the key is for ECDSA. It
    /// must print the signature in binary, hex or base64 within two minutes. An ECDSA signature can be in DER form.
    External {
        #[command(flatten)]
        public: PublicArgs,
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
    /// Show the name and the address of a public key.
    ///
    /// Use it for a signer without a key file, such as a passkey. `quorate tx set-keys --with` takes the name.
    Name {
        #[command(flatten)]
        public: PublicArgs,
        /// Name a passkey. Its P-256 public key is the result of `getPublicKey()` when the passkey is created.
        #[arg(long, conflicts_with = "kind")]
        passkey: bool,
    },
}

impl NewKeyFile {
    /// Returns the content of the new key file.
    fn store(&self, key: AccountSecret) -> Result<AccountKeyFile, Error> {
        // Nobody should type a passphrase for a file that cannot be created.
        check_absent(&self.out)?;
        if !self.encrypt {
            return Ok(AccountKeyFile::new(key.public(), KeySource::Plain(key)));
        }
        let mut random = [0; ENCRYPTION_RANDOM_BYTES];
        getrandom::fill(&mut random)?;
        let passphrase = secret_source(self.passphrase_file.as_ref()).new_passphrase()?;
        let encrypted = EncryptedKey::new(&key, &passphrase, &random)?;
        Ok(AccountKeyFile::new(key.public(), KeySource::Encrypted(encrypted)))
    }
}

impl AccountKeyCommand {
    /// Runs the subcommand and prints its result.
    pub fn run(&self, output: Output) -> Result<(), Error> {
        let (out, file) = match self {
            Self::Account { kind, new } => (&new.out, new.store(generate((*kind).into())?)?),
            Self::Import { file, kind, new, old_passphrase_file, decrypt } => {
                let passphrase =
                    (new.encrypt || *decrypt).then(|| secret_source(old_passphrase_file.as_ref()));
                (&new.out, new.store(import(file, kind.map(KeyKind::from), passphrase)?)?)
            }
            Self::Pkcs11(args) => (&args.out, args.key_file()?),
            Self::External { public, out, command } => (out, external(public.name(false)?, command.clone())?),
            Self::Address { file } => {
                return show(Some(file), AccountKeyFile::load(file)?.public, output);
            }
            Self::Name { public, passkey } => return show(None, public.name(*passkey)?, output),
        };
        write(out, &file)?;
        show(Some(out), file.public, output)
    }
}

/// Creates a random key.
fn generate(kind: KeyKind) -> Result<AccountSecret, Error> {
    // An Ed25519 seed serves as 32 random bytes that are erased after use. About one in 2^32 is too large to be a P-256 key, which
    // causes an error.
    Ok(AccountSecret::from_bytes(kind, &SecretKey::generate().seed())?)
}

/// Reads a secret key from a PKCS#8 or SEC1 file, from hex digits or from an account key file. Without a `passphrase`, an
/// encrypted key file is refused.
fn import(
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

/// Returns the content of a key file that signs through a program with its arguments, after verifying a test signature.
fn external(public: PublicKey, mut command: Vec<String>) -> Result<AccountKeyFile, Error> {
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
    let exists = GenesisError::Key(KeyFileError::Exists { path: path.to_owned() });
    if path.symlink_metadata().is_ok() { Err(exists.into()) } else { Ok(()) }
}

/// Creates a key file that only its owner can read. An existing file is never overwritten.
fn write(path: &Path, file: &AccountKeyFile) -> Result<(), Error> {
    check_absent(path)?;
    let directory = parent_directory(path);
    FsDisk.create_dir_all_with_mode(directory, 0o700).map_err(Error::file("create", directory))?;
    create_file(path, 0o600, |new| {
        new.write_all(file.to_json().as_bytes()).map_err(Error::file("write", path))
    })
}

/// Prints the address and the name of a key.
fn show(path: Option<&Path>, public: PublicKey, output: Output) -> Result<(), Error> {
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
    Ok(output.answer(&table(&rows), &json)?)
}
