//! `quorate keys`, for the keys of a node. Its subcommands for account keys are among the client's commands.
//!
//! A validator has an *identity* key, which is kept offline and signs governance proposals, and two *hot* keys: the *consensus*
//! key, which votes, and the *network* key. Its signed descriptor (`Card`) lists their public keys.

use crate::error::{Error, reject};
use clap::{Args, Subcommand};
use quorate_client_commands::{AccountKeyCommand, absolute, secret_source};
use quorate_genesis::member::NewMember;
use quorate_genesis::{
    GenesisError, HotKeyFiles, HotKeys, KeyFileError, KeyKind, StoredKey, member, vote_record,
};
use quorate_platform::clock::now;
use quorate_platform::files::parent_directory;
use quorate_platform::interruption::all_or_nothing;
use quorate_platform::output::{Output, table};
use quorate_platform::{ErrorContext, interruption};
use quorate_signer::{KeyPlace, MemberKey};
use quorate_supervisor::sign_rotation;
use quorate_types::OrganisationId;
use quorate_types::validator::Card;
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};

/// The options that keep new keys out of their files.
#[derive(Debug, Args)]
pub(crate) struct KeyPlaceArgs {
    /// Generate unexportable keys in a PKCS#11 token, which this library reaches.
    #[arg(long, value_name = "FILE", requires = "hsm_token")]
    hsm_module: Option<PathBuf>,
    /// The label of the token in which the keys are generated.
    #[arg(long, value_name = "LABEL", requires = "hsm_module")]
    hsm_token: Option<String>,
    /// A file whose first line is that token's PIN. Its path is recorded in the key files, so that every command finds it
    /// [default: the file named by QUORATE_PIN_FILE, the value of QUORATE_PIN, or a prompt].
    #[arg(long, value_name = "FILE", requires = "hsm_module")]
    hsm_pin_file: Option<PathBuf>,
    /// Use the Ed25519 key that this file from `quorate keys pkcs11` or `quorate keys external` names as the consensus key. The
    /// key must be new, because it gets an empty vote log. You must destroy it yourself after the next key rotation.
    #[arg(long, value_name = "FILE")]
    consensus_key: Option<PathBuf>,
}

impl KeyPlaceArgs {
    /// Returns the place of the consensus key, if an option names one.
    pub(crate) fn consensus(&self) -> Result<Option<KeyPlace>, Error> {
        self.place(self.consensus_key.as_ref())
    }

    fn place(&self, existing: Option<&PathBuf>) -> Result<Option<KeyPlace>, Error> {
        Ok(match (existing, &self.hsm_module, &self.hsm_token) {
            (Some(path), ..) => Some(KeyPlace::Existing(path.clone())),
            (None, Some(module), Some(token)) => Some(KeyPlace::Token {
                module: absolute(module)?.display().to_string(),
                token: token.clone(),
                pin_file: self.hsm_pin_file.as_deref().map(absolute).transpose()?,
            }),
            _ => None,
        })
    }
}

#[derive(Debug, Args)]
pub struct NewArgs {
    /// The node directory.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// The display name of the validator.
    #[arg(long, required_unless_present = "observer")]
    name: Option<String>,
    /// The peer-to-peer address at which other validators can reach this one.
    #[arg(long, value_name = "HOST:PORT", required_unless_present = "observer")]
    address: Option<String>,
    /// The id of the organisation that runs the validator [default: the validator's identity key].
    #[arg(long, value_name = "KEY")]
    organisation: Option<OrganisationId>,
    /// Create only a network key, for an observer (a node that follows the chain without voting).
    #[arg(
        long,
        conflicts_with_all = [
            "name", "address", "organisation", "hsm_module", "hsm_token", "hsm_pin_file", "consensus_key", "identity_key",
        ]
    )]
    observer: bool,
    #[command(flatten)]
    place: KeyPlaceArgs,
    /// Use the Ed25519 key that this file from `quorate keys pkcs11` or `quorate keys external` names as the identity key.
    #[arg(long, value_name = "FILE")]
    identity_key: Option<PathBuf>,
    /// A file whose first line is the PIN of a PKCS#11 token [default: the file named by QUORATE_PIN_FILE, the
    /// value of QUORATE_PIN, or a prompt].
    #[arg(long, value_name = "FILE")]
    pin_file: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
pub enum KeysCommand {
    /// Create the keys and the descriptor of a new validator.
    ///
    /// The command creates the identity, consensus and network keys, an empty vote log (double-sign
    /// protection), and the signed validator descriptor HOME/card.json. It never overwrites a key.
    ///
    /// Share only the descriptor with other members. Move HOME/keys/identity.json to offline storage, because
    /// the node does not need it.
    ///
    /// With --hsm-module, the identity and consensus keys are generated in a PKCS#11 token, and their files hold no secret.
    /// Only `quorate signer` can vote with a consensus key that is in a token or behind a command.
    #[command(visible_aliases = ["generate", "init"])]
    New(NewArgs),
    /// Show a node's public keys.
    Show {
        /// The node directory.
        #[arg(long, value_name = "DIR")]
        home: PathBuf,
    },
    #[command(flatten)]
    AccountKey(AccountKeyCommand),
    /// Sign a key rotation for `quorate supervise --sign-with`.
    ///
    /// Run this on the machine that holds the identity key. It reads the request from standard input and
    /// prints the signature. It signs only key rotations of this key's own validator, and rejects requests
    /// that are dated in the future.
    Sign {
        /// The identity key file.
        #[arg(long, value_name = "FILE")]
        identity: PathBuf,
        /// A file whose first line is the PIN of a PKCS#11 token [default: the file named by QUORATE_PIN_FILE, the
        /// value of QUORATE_PIN, or a prompt].
        #[arg(long, value_name = "FILE")]
        pin_file: Option<PathBuf>,
    },
}

pub(crate) fn run(command: &KeysCommand, output: Output) -> Result<(), Error> {
    match command {
        KeysCommand::New(args) => new(args, output),
        KeysCommand::Show { home } => show(home, output),
        KeysCommand::Sign { identity, pin_file } => {
            let key = MemberKey::load(identity, KeyKind::Identity, &secret_source(pin_file.as_ref()))?;
            let signature = hex::encode(sign_rotation(&key, std::io::stdin(), now())?.0);
            Ok(output.answer(&signature, &json!({ "signature": signature }))?)
        }
        KeysCommand::AccountKey(command) => Ok(command.run(output)?),
    }
}

fn new(args: &NewArgs, output: Output) -> Result<(), Error> {
    interruption::listen()?;
    let home = &args.home;
    // The parser requires the name and the address of a validator.
    let (false, Some(name), Some(address)) = (args.observer, &args.name, &args.address) else {
        let key = create(&[KeyKind::Network.path(home)], || Ok(member::create_observer(home)?))?;
        return Ok(output.answer(&table(&[("network key", key.to_string())]), &json!({ "network": key }))?);
    };
    let consensus = args.place.consensus()?.unwrap_or_default();
    create_validator(args, name, address, &consensus)?;
    show(home, output)?;
    output.progress(
        "\nSend the validator descriptor (card.json) to the other members, and confirm the public \
         identity key with them\n\
         over a second channel, such as a call. They add it to a new chain with `quorate genesis \
         merge`, or to a\n\
         running chain with `quorate validator approve`.",
    );
    if consensus != KeyPlace::File {
        output.progress(
            "Run `quorate signer` in this directory, because a node cannot use this consensus key.",
        );
    }
    Ok(())
}

fn show(home: &Path, output: Output) -> Result<(), Error> {
    let mut rows = Vec::new();
    let mut object = Map::new();
    let card = member::card_path(home);
    let mut on_card = Vec::new();
    if exists(&card)? {
        let loaded = member::load_card(&card)?;
        on_card.extend([loaded.validator.consensus, loaded.validator.network]);
        for (name, value) in [
            ("name", loaded.validator.name.to_string()),
            ("address", loaded.address.to_string()),
            ("organisation", loaded.validator.organisation.to_string()),
        ] {
            object.insert(name.to_owned(), json!(value));
            rows.push((name, value));
        }
        object.insert("card".to_owned(), json!(card));
        rows.push(("descriptor", card.display().to_string()));
    }
    let hot = HotKeyFiles::all(home)?;
    let network = HotKeys::network_keys(home)?;
    let identity = KeyKind::Identity.path(home);
    let identity = exists(&identity)?.then(|| StoredKey::load(&identity, KeyKind::Identity)).transpose()?;
    let keys = (identity.iter().map(|key| ("identity", key.public(), key.reference())))
        .chain(hot.iter().map(HotKeyFiles::consensus).map(|key| ("consensus", key.public(), key.reference())))
        .chain(network.iter().map(|key| ("network", key.public(), None)));
    // During a key rotation there are two keys of each kind. The JSON output has those of the validator
    // descriptor.
    for (name, public, reference) in keys {
        let place = reference.map(ToString::to_string);
        if !object.contains_key(name) || on_card.contains(&public) {
            object.insert(name.to_owned(), json!(public));
            object.remove(&format!("{name}_place"));
            object.extend(place.iter().map(|place| (format!("{name}_place"), json!(place))));
        }
        rows.push((name, public.to_string()));
        rows.extend(place.map(|place| ("", place)));
    }
    let not_erased = HotKeys::not_yet_erased(home)?;
    if !not_erased.is_empty() {
        rows.extend(not_erased.iter().map(|path| ("not erased", path.display().to_string())));
        object.insert("not_erased".to_owned(), json!(not_erased));
    }
    if rows.is_empty() {
        return reject(format!(
            "{} contains no keys and no validator descriptor. Check --home, or create them with `quorate \
             keys new`",
            home.display()
        ));
    }
    Ok(output.answer(&table(&rows), &Value::Object(object))?)
}

fn exists(path: &Path) -> Result<bool, Error> {
    path.try_exists().map_err(Error::file("look for", path))
}

/// Creates the keys, the vote log and the descriptor of a validator. After a failure, the key pairs that it has generated in a
/// token are removed again.
fn create_validator(args: &NewArgs, name: &str, address: &str, consensus: &KeyPlace) -> Result<Card, Error> {
    let home = &args.home;
    let identity = &args.place.place(args.identity_key.as_ref())?.unwrap_or_default();
    let pin = &secret_source(args.pin_file.as_ref());
    let new = NewMember::check(home, name, address, args.organisation)?;
    let mut paths = vec![member::card_path(home), parent_directory(&vote_record::path(home)).to_owned()];
    for kind in [KeyKind::Identity, KeyKind::Consensus, KeyKind::Network] {
        paths.extend([kind.path(home), kind.path(home).with_extension("new")]);
    }
    let identity = MemberKey::create(KeyKind::Identity, identity, pin)?;
    let consensus =
        MemberKey::create(KeyKind::Consensus, consensus, pin).inspect_err(|_| identity.discard())?;
    if identity.public() == consensus.public() {
        return reject("the identity key and the consensus key must be two different keys");
    }
    let created = create(&paths, || {
        new.write(identity.stored(), consensus.stored(), |validator, address, network| {
            identity.sign_descriptor(validator, address, &consensus, network).map_err(Error::from)
        })
    });
    created.inspect_err(|_| {
        identity.discard();
        consensus.discard();
    })
}

/// Creates keys completely or not at all, because a partial set would block the next attempt.
fn create<T>(paths: &[PathBuf], work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    // Any other error means that nothing was written, or that the keys belong to a concurrent run.
    let is_incomplete = |error: &Error| match error {
        Error::Genesis(GenesisError::Key(error)) => {
            matches!(error, KeyFileError::VoteJournal(_) | KeyFileError::VoteRecordOther { .. })
        }
        error => matches!(error, Error::Genesis(GenesisError::File { .. }) | Error::Signer(_)),
    };
    all_or_nothing(paths, work, is_incomplete)
}
