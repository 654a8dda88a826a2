//! Reads and checks an organisation's vault descriptor, which lists the keys and addresses of its private data vaults.

use super::organisation::check_organisation;
use crate::error::{Error, reject};
use crate::reads::{Read, bad_response, read};
use crate::session::{Session, User};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_json;
use quorate_platform::output::table;
use quorate_rpc_client::types::private::{VaultsOf, VaultsView};
use quorate_types::private::{VAULT_KEYS_MAX, VaultAddress, VaultDescriptor};
use quorate_types::text::shown;
use quorate_types::{ChainId, OrganisationId, PublicKey, Signature};
use serde::{Deserialize, Serialize};
use std::path::Path;

/// An organisation's signed list of its private data vaults, as a file that travels from the offline identity
/// key to a machine with a node.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct DescriptorFile {
    pub(super) chain_id: ChainId,
    /// The list of vaults.
    pub descriptor: VaultDescriptor,
    /// The signature of the organisation's identity key.
    pub signature: Signature,
}

impl DescriptorFile {
    /// Reads a signed descriptor, and fails unless it can follow the one on the node's chain.
    pub(super) fn read(session: &Session, path: &Path) -> Result<Self, Error> {
        let file: Self = read_json(path, FileKind::VAULT_DESCRIPTOR)?;
        if !file.descriptor.verify(file.chain_id, &file.signature) {
            let problem = "the signature does not match the descriptor, so the file was changed after signing. Sign a \
                           new one with `quorate private vaults set`";
            return Err(Error::in_file(path, problem));
        }
        session.chain_id(Some(file.chain_id), "the file")?;
        let current = current(session, file.chain_id, file.descriptor.organisation)?;
        compare(current.as_ref(), &file.descriptor, &*session.user)?;
        Ok(file)
    }
}

/// Reads an organisation's vault descriptor, and verifies its signature.
pub(super) fn read_vaults(
    session: &Session,
    organisation: OrganisationId,
) -> Result<Read<VaultsView>, Error> {
    let chain = session.chain_id(None, "the node")?;
    let vaults = read(session, VaultsOf::new(organisation))?;
    vaults.found.value.iter().try_for_each(|view| check_descriptor(view, chain, organisation))?;
    Ok(vaults)
}

/// Returns the descriptor that an identity key would replace. It fails unless the key's organisation exists.
pub(super) fn own_vaults(
    session: &Session,
    chain: ChainId,
    identity: PublicKey,
) -> Result<Option<VaultDescriptor>, Error> {
    let organisation = OrganisationId(identity.0);
    check_organisation(session, organisation).map_err(|error| match error {
        Error::Usage(cause) => Error::Usage(format!(
            "{cause}. Also check --identity, which must be an identity key, not an account key"
        )),
        error => error,
    })?;
    current(session, chain, organisation)
}

/// Returns an organisation's vault descriptor (the keys and addresses of its private data vaults) after
/// verifying its signature. The node may still return an outdated one.
fn current(session: &Session, chain: ChainId, id: OrganisationId) -> Result<Option<VaultDescriptor>, Error> {
    let Some(view) = session.find(VaultsOf::new(id))? else { return Ok(None) };
    check_descriptor(&view, chain, id)?;
    Ok(Some(view.descriptor))
}

/// Fails unless the organisation has signed this list of its private data vaults (its vault descriptor) for
/// this chain.
fn check_descriptor(view: &VaultsView, chain: ChainId, organisation: OrganisationId) -> Result<(), Error> {
    if view.descriptor.verify_for(organisation, chain, &view.signature) {
        Ok(())
    } else {
        Err(bad_response(format!("the organisation {organisation} has not signed this vault descriptor")))
    }
}

/// Changes an organisation's current list of private data vaults, and returns the
/// vaults in the order that the chain requires.
pub(super) fn new_list(
    current: &[VaultAddress],
    given: &[VaultAddress],
    remove: &[PublicKey],
) -> Result<Vec<VaultAddress>, Error> {
    if let Some(key) = remove.iter().find(|key| current.iter().all(|vault| vault.key != **key)) {
        return reject(format!(
            "cannot remove the key {key}, because the organisation does not list it. See `quorate private vaults show`"
        ));
    }
    let is_kept =
        |old: &&VaultAddress| !remove.contains(&old.key) && given.iter().all(|new| new.key != old.key);
    let mut vaults: Vec<_> = current.iter().filter(is_kept).chain(given).cloned().collect();
    vaults.sort_unstable_by_key(|vault| vault.key);
    if !vaults.is_sorted_by(|a, b| a.key < b.key) {
        return reject("a vault key is given twice. Each key has one address");
    }
    if vaults.len() > VAULT_KEYS_MAX {
        return reject(format!(
            "the list would have {} vaults, but an organisation can have at most {VAULT_KEYS_MAX}. Revoke one with --remove",
            vaults.len()
        ));
    }
    Ok(vaults)
}

/// Compares an organisation's new list of private data vaults (its descriptor) with the current one. Rejects
/// an outdated serial number, and warns of the vault signatures that the new list invalidates.
pub(super) fn compare(
    current: Option<&VaultDescriptor>,
    new: &VaultDescriptor,
    user: &dyn User,
) -> Result<(), Error> {
    let Some(current) = current else { return Ok(()) };
    if new.serial <= current.serial {
        return reject(format!(
            "the descriptor has the serial number {}, but the chain already has {}. Sign one with a higher --serial",
            new.serial, current.serial
        ));
    }
    for key in current.vaults.iter().map(|vault| vault.key) {
        let change = match new.index_of(key) {
            None => "is revoked",
            index if index != current.index_of(key) => "moves to another position in the list",
            _ => continue,
        };
        user.progress(&format!(
            "warning: the key {key} {change}, so uncommitted steps with its signature will fail. Repeat `quorate private \
             put` or `quorate private erase` for those records"
        ));
    }
    Ok(())
}

/// Formats a descriptor as a table. `organisation` is the text that names its organisation.
pub(super) fn described(descriptor: &VaultDescriptor, organisation: String) -> String {
    let mut rows = vec![("organisation", organisation), ("serial", descriptor.serial.to_string())];
    rows.extend(
        descriptor.vaults.iter().map(|vault| ("vault", format!("{}@{}", vault.key, shown(&vault.address)))),
    );
    rows.extend(descriptor.vaults.is_empty().then(|| ("vault", "none".to_owned())));
    table(&rows)
}
