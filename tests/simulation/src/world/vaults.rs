//! The vaults of private records, each of which belongs to an organisation of its own.

use super::genesis::key;
use super::node::{Node, REQUEST_TIMEOUT, SPACE_LIMIT};
use super::suffering::Fault;
use super::timeline::{note, retry};
use super::{World, tokens};
use crate::{Result, lock};
use quorate_kernel::control::{Request, request};
use quorate_sdk::Client;
use quorate_sdk::private::Collection;
use quorate_types::codec::{List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{VaultAddress, VaultDescriptor};
use quorate_types::{CollectionId, OrganisationId, PublicKey};
use serde_json::json;
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, io};

/// The message with which a node refuses the files of its vault.
pub const REFUSED: &str = "cannot start the vault";

static VAULTS: Mutex<Vec<&'static Vault>> = Mutex::new(Vec::new());

/// A node's vault, with the keys of its organisation.
pub struct Vault {
    /// The node that runs the vault.
    pub node: &'static Node,
    /// The organisation's identity key.
    pub identity: SecretKey,
    /// The id of the collection that the clients use.
    pub collection: CollectionId,
    key: PublicKey,
    token: String,
}

/// Returns the identity key of the organisation whose vault runs on the named node.
pub fn identity(node: &str) -> SecretKey {
    key(&format!("organisation-{node}"))
}

/// Returns the id of the organisation whose vault runs on the named node.
pub fn organisation(node: &str) -> OrganisationId {
    OrganisationId(identity(node).public().0)
}

impl World {
    /// Configures a vault on a node that has not started yet, with a token that has all rights.
    pub fn add_vault(&self, name: &str, collection: CollectionId) -> Result {
        let node = self.node(name)?;
        node.set("vault.organisation", json!(organisation(name)))?;
        node.set("vault.listen", json!(listen_address(node)))?;
        let key = serde_json::from_value(node.run("private key new --home .")?["key"].take())?;
        let public = if tokens::token().is_some() { "--read --submit" } else { "" };
        let mut added = node.run(&format!(
            "token add client --home . --collection all --private read,write,erase {public}"
        ))?;
        let token = serde_json::from_value(added["token"].take())?;
        let vault = Vault { node, identity: identity(name), collection, key, token };
        lock(&VAULTS).push(Box::leak(Box::new(vault)));
        Ok(())
    }

    /// Returns all vaults, in the order of their creation.
    pub fn vaults(&self) -> Vec<&'static Vault> {
        lock(&VAULTS).clone()
    }

    /// Returns the vault of the named node, if it has one.
    pub fn vault(&self, name: &str) -> Option<&'static Vault> {
        self.vaults().into_iter().find(|vault| vault.node.name == name)
    }
}

impl Vault {
    /// Returns the id of the vault's organisation.
    pub fn organisation(&self) -> OrganisationId {
        organisation(&self.node.name)
    }

    /// Returns the organisation's first vault descriptor.
    pub fn descriptor(&self) -> Result<VaultDescriptor> {
        let address = VaultAddress { key: self.key, address: Text::new(listen_address(self.node))? };
        Ok(VaultDescriptor {
            organisation: self.organisation(),
            serial: 1,
            vaults: List::new(vec![address])?,
        })
    }

    /// Connects to the vault. Its collections wait for every receipt that `client` has returned.
    pub fn connect(&self, client: &Client) -> Result<quorate_sdk::private::Vault> {
        let node = Client::builder([self.node.url()]).token(&self.token);
        Ok(client
            .vault(node.timeout(Duration::from_millis(500)).request_timeout(REQUEST_TIMEOUT).build()?)?)
    }

    /// Connects to the vault as [`Self::connect`] does, and returns the clients' collection.
    pub fn open(&self, client: &Client) -> Result<Collection> {
        Ok(self.connect(client)?.collection(self.collection))
    }

    /// Checks whether the vault must still have every record that it has stored since the given time.
    pub fn has_kept_its_disk(&self, since: Duration) -> bool {
        self.node.is_in_service()
            && !self.node.has_suffered(&[Fault::VaultReplaced], since)
            && !self.node.has_ever_suffered(&[Fault::VaultDamage])
    }
}

impl Node {
    /// Returns the directory of the node's vault.
    pub fn vault_directory(&self) -> PathBuf {
        self.home.join("vault")
    }

    /// Deletes the records of a stopped node, so that its vault fetches them from the other members.
    pub fn wipe_vault(&self) -> Result {
        let _suffering = self.suffer(Fault::VaultReplaced);
        note(format_args!("{} loses its vault's directory", self.name));
        match fs::remove_dir_all(self.vault_directory()) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            removed => removed?,
        }
        request(&self.name, &Request::Sync)?;
        Ok(())
    }

    /// Replaces a file of a stopped node's vault durably, or removes it if `contents` is `None`.
    pub fn set_vault_file(&self, name: &str, contents: Option<&[u8]>) -> Result {
        let path = self.vault_directory().join(name);
        match contents {
            Some(bytes) => retry(SPACE_LIMIT, || fs::write(&path, bytes))?,
            None if path.exists() => fs::remove_file(path)?,
            None => {}
        }
        request(&self.name, &Request::Sync)?;
        Ok(())
    }
}

fn listen_address(node: &Node) -> String {
    format!("{}:26700", node.address)
}
