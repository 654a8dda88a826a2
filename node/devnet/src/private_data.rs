//! The three organisations of `quorate devnet --private`, and the files of their vaults (stores of private
//! records).
//!
//! Each organisation is that of one of the first three validators, and its vault runs in that validator's node.

use crate::error::DevnetError;
use crate::paths::{account_path, identity_path};
use crate::topology::Plan;
use crate::validator_process::run_program;
use quorate_genesis::{KeyFile, KeyKind};
use quorate_platform::ErrorContext;
use quorate_platform::files::{parent_directory, temporary_file_in};
use quorate_types::codec::{DecodeError, List, Text};
use quorate_types::private::{Member, Terms};
use quorate_types::{AccountId, CollectionId, OrganisationId, PublicKey, TimestampMs};
use serde::{Deserialize, Serialize};
use std::io::Write;
use std::path::{Path, PathBuf};

/// The names of the organisations' accounts and tokens, in the order of their validators.
pub(crate) const NAMES: [&str; 3] = ["seller", "buyer", "outsider"];
/// The number of organisations that are members of the devnet's private data collection. They come first in
/// [`NAMES`].
const MEMBERS: u8 = 2;
const COLLECTION_NAME: &str = "invoices";
/// The deadline for adopting the first terms (members and rules) of the devnet's private data collection,
/// which is the start of the year 2100. A constant deadline gives the collection the same id at every start.
const TERMS_UNTIL: TimestampMs = TimestampMs(4_102_444_800_000);

/// The organisations and the private data collection of a devnet that was created with `--private`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrivateSetup {
    /// The id of the private data collection that the first two organisations share.
    pub collection: CollectionId,
    /// The name with which the private data collection was created.
    pub collection_name: String,
    /// The three demo organisations: the seller, the buyer and the outsider, which is not a member of their
    /// collection.
    pub organisations: Vec<DemoOrganisation>,
}

/// An organisation of a devnet, with its private data vault, its account and its API token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DemoOrganisation {
    /// The name of the organisation's account and API token: `seller`, `buyer` or `outsider`.
    pub name: String,
    /// The organisation's id.
    pub id: OrganisationId,
    /// The index of the validator whose node runs the organisation's private data vault.
    pub validator: u16,
    /// The URL of the client API of the node that runs the organisation's private data vault.
    pub rpc: String,
    /// The `address:port` on which other organisations' private data vaults connect to this one's.
    pub vault_address: String,
    /// The public key with which the organisation's private data vault was created.
    pub vault_key: PublicKey,
    /// The file with the organisation's identity key.
    pub identity_file: PathBuf,
    /// The address of the organisation's funded account.
    pub account: AccountId,
    /// The key file of the organisation's funded account.
    pub key_file: PathBuf,
    /// The file with an API token that may read, write and erase private records in all collections of the
    /// organisation's vault.
    pub token_file: PathBuf,
    /// Whether the organisation is a member of the private data collection as it was first created.
    pub member: bool,
}

impl PrivateSetup {
    /// Reads the private data setup from the keys in a devnet's directory. Returns `None` if the devnet has
    /// no vaults.
    pub(crate) fn load(dir: &Path, plan: Plan) -> Result<Option<Self>, DevnetError> {
        let mut organisations = Vec::new();
        for (index, name) in (0..).zip(NAMES) {
            let Some(address) = plan.vault(index) else { return Ok(None) };
            let key_file = account_path(dir, name);
            organisations.push(DemoOrganisation {
                name: name.to_owned(),
                id: organisation_id(dir, index)?,
                validator: index,
                rpc: plan.url(index),
                vault_address: address.to_string(),
                vault_key: KeyFile::load(&vault_key_copy(dir, index), KeyKind::Network)?.public(),
                identity_file: identity_path(dir, index),
                account: KeyFile::load(&key_file, KeyKind::Account)?.public().into(),
                key_file,
                token_file: token_path(dir, name),
                member: index < u16::from(MEMBERS),
            });
        }
        let collection = first_terms(&organisations)?.id();
        Ok(Some(Self { collection, collection_name: COLLECTION_NAME.to_owned(), organisations }))
    }
}

/// Returns the terms (members and rules) with which the devnet's private data collection is created.
pub(crate) fn first_terms(organisations: &[DemoOrganisation]) -> Result<Terms, DevnetError> {
    let member =
        |one: &DemoOrganisation| Member { organisation: one.id, writes: true, since_ms: TimestampMs::ZERO };
    let mut members: Vec<_> = organisations.iter().filter(|one| one.member).map(member).collect();
    members.sort_unstable_by_key(|member| member.organisation);
    Ok(Terms {
        name: Text::new(COLLECTION_NAME).map_err(unencodable)?,
        version: 1,
        members: List::new(members).map_err(unencodable)?,
        copies: MEMBERS,
        erasers: MEMBERS,
        lifetime_ms: 0,
        until_ms: TERMS_UNTIL,
    })
}

pub(crate) fn unencodable(error: DecodeError) -> DevnetError {
    DevnetError::State(format!("cannot set up private data: {error}"))
}

pub(crate) fn organisation_id(dir: &Path, index: u16) -> Result<OrganisationId, DevnetError> {
    Ok(OrganisationId(KeyFile::load(&identity_path(dir, index), KeyKind::Identity)?.public().0))
}

pub(crate) fn token_path(dir: &Path, name: &str) -> PathBuf {
    dir.join("tokens").join(name)
}

/// Returns the path of the copy of a private data vault's key, which survives the deletion of the node's
/// directory.
fn vault_key_copy(dir: &Path, index: u16) -> PathBuf {
    dir.join("identities").join(Plan::name(index) + "-vault.json")
}

/// Creates the private data vault's key and API token that a node's directory lacks, and returns the
/// `[vault]` table of its configuration. The result is empty for a node without a vault.
pub(crate) fn write_missing_files(dir: &Path, plan: Plan, index: u16) -> Result<String, DevnetError> {
    let Some((address, name)) = plan.vault(index).zip(NAMES.get(usize::from(index))) else {
        return Ok(String::new());
    };
    let home = dir.join(Plan::name(index));
    let copy = vault_key_copy(dir, index);
    let key_file = home.join("vault.key");
    if !copy.exists() {
        KeyFile::generate(KeyKind::Network).write_new(&copy)?;
    }
    if !key_file.exists() {
        KeyFile::load(&copy, KeyKind::Network)?.write_new(&key_file)?;
    }
    if !home.join("tokens.toml").exists() {
        add_token(&home, name, &token_path(dir, name))?;
    }
    Ok(format!("\n[vault]\norganisation = \"{}\"\nlisten = \"{address}\"\n", organisation_id(dir, index)?))
}

fn add_token(home: &Path, name: &str, path: &Path) -> Result<(), DevnetError> {
    let words = ["token", "add", name, "--collection", "all", "--private", "read,write,erase", "--home"];
    let arguments: Vec<_> = words.into_iter().map(Path::new).chain([home]).collect();
    let secret = run_program(&arguments, false)?;
    let tokens = parent_directory(path);
    std::fs::create_dir_all(tokens).map_err(DevnetError::file("create the directory", tokens))?;
    // `interruption::create_file` would install a signal handler that ends the devnet before its validators.
    let mut file = temporary_file_in(tokens, 0o600).map_err(DevnetError::file("write", path))?;
    let written = file.write_all(&secret).and_then(|()| file.persist(path)?.sync_all());
    written.map_err(DevnetError::file("write", path))
}
