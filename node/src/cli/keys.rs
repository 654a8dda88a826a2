//! `quorate keys`.

use super::account_keys::{self, AccountKeyCommand};
use crate::error::{CliError, reject};
use clap::Subcommand;
use quorate_genesis::{HotKeys, KeyFile, KeyKind, member};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::interruption;
use quorate_platform::output::{Output, table};
use quorate_procedures::node::{create_observer, create_validator};
use quorate_supervisor::sign_renewal;
use quorate_types::OrganisationId;
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};

#[derive(Debug, Subcommand)]
pub(crate) enum KeysCommand {
    /// Create the keys and the descriptor of a new validator.
    ///
    /// The command creates the identity, consensus and network keys, an empty vote log (double-sign
    /// protection), and the signed validator descriptor HOME/card.json. It never overwrites a key.
    ///
    /// Share only the descriptor with other members. Move HOME/keys/identity.json to offline storage, because
    /// the node does not need it.
    #[command(visible_aliases = ["generate", "init"])]
    New {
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
        #[arg(long, conflicts_with_all = ["name", "address", "organisation"])]
        observer: bool,
    },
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
    },
}

pub(crate) fn run(command: &KeysCommand, output: Output) -> Result<(), CliError> {
    match command {
        KeysCommand::New { home, name, address, organisation, observer } => {
            interruption::listen()?;
            // The parser requires the name and the address of a validator.
            let (false, Some(name), Some(address)) = (*observer, name, address) else {
                let key = create_observer(home)?;
                return Ok(
                    output.answer(&table(&[("network key", key.to_string())]), &json!({ "network": key }))?
                );
            };
            create_validator(home, name, address, *organisation)?;
            show(home, output)?;
            output.progress(
                "\nSend the validator descriptor (card.json) to the other members, and confirm the public \
                 identity key with them\n\
                 over a second channel, such as a call. They add it to a new chain with `quorate genesis \
                 merge`, or to a\n\
                 running chain with `quorate validator approve`.",
            );
            Ok(())
        }
        KeysCommand::Show { home } => show(home, output),
        KeysCommand::Sign { identity } => {
            let key = KeyFile::load(identity, KeyKind::Identity)?;
            let signature = hex::encode(sign_renewal(key.secret(), std::io::stdin(), now())?.0);
            Ok(output.answer(&signature, &json!({ "signature": signature }))?)
        }
        KeysCommand::AccountKey(command) => account_keys::run(command, output),
    }
}

fn show(home: &Path, output: Output) -> Result<(), CliError> {
    let (mut rows, mut object) = (Vec::new(), Map::new());
    let (card, mut on_card) = (member::card_path(home), Vec::new());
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
    let hot = HotKeys::all(home)?;
    let (identity, network) = (KeyKind::Identity.path(home), HotKeys::network_keys(home)?);
    let identity = exists(&identity)?.then(|| KeyFile::load(&identity, KeyKind::Identity)).transpose()?;
    let keys = (identity.iter().map(|key| ("identity", key)))
        .chain(hot.iter().map(|keys| ("consensus", keys.consensus())))
        .chain(network.iter().map(|key| ("network", key)));
    // During a key rotation there are two keys of each kind. The JSON output has those of the validator
    // descriptor.
    for (name, key) in keys {
        if !object.contains_key(name) || on_card.contains(&key.public()) {
            object.insert(name.to_owned(), json!(key.public()));
        }
        rows.push((name, key.public().to_string()));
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

fn exists(path: &Path) -> Result<bool, CliError> {
    path.try_exists().map_err(CliError::file("look for", path))
}
