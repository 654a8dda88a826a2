//! An organisation with an identity key, an account and a vault (its store of private data records), as its
//! operator and its application see it.

use crate::program::{command_of, text, wait_for, wait_until};
use crate::wallet::Wallet;
use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::types::private::{
    CollectionStatus, Fields, PrivateGet, PrivatePut, PrivatePutView, PrivateRecord, PrivateStatus,
};
use quorate_rpc_client::{Access, Client, ClientError};
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{VaultAddress, VaultDescriptor};
use quorate_types::state::Roles;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, CollectionId, Commitment, Instruction, OrganisationId,
};
use std::fs;
use std::path::{Path, PathBuf};

pub(crate) struct Member {
    pub(crate) name: String,
    /// The index of the node that runs the organisation's private data vault.
    pub(crate) node: usize,
    pub(crate) home: PathBuf,
    pub(crate) identity: SecretKey,
    pub(crate) vault_key: SecretKey,
    /// The network address of the organisation's private data vault, as published on the chain.
    pub(crate) address: String,
    pub(crate) wallet: Wallet,
    pub(crate) url: String,
    /// An API token with all rights to all private data collections.
    pub(crate) token: String,
    pub(crate) client: Client,
}

/// Returns the fields of a private data record with one value.
pub(crate) fn fields(value: impl Into<Vec<u8>>) -> Fields {
    Fields([("value".to_owned(), value.into().into())].into())
}

pub(crate) fn payment(to: AccountId, amount: u128, memo: &str) -> Instruction {
    let memo = Bytes::new(memo.into()).unwrap();
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(amount), memo }
}

/// Repeats a call while it fails for a reason that may pass.
#[track_caller]
pub(crate) fn patiently<T>(mut call: impl FnMut() -> Result<T, ClientError>) -> T {
    wait_for("the vault responds", || match call() {
        Err(error) if error.is_transient() || error.reason() == Some("too_few_copies") => None,
        result => Some(result.unwrap()),
    })
}

/// Stores a private record in as many organisations' vaults as its collection requires, and returns the
/// instruction that records it on the chain.
pub(crate) fn prepare(
    vault: &Client,
    collection: CollectionId,
    actor: AccountId,
    fields: Fields,
) -> PrivatePutView {
    let call = PrivatePut::new(collection, fields, actor);
    patiently(|| vault.ask(&call))
}

fn client(url: &str, token: &str) -> Client {
    Client::with_access(url, Access { token: Some(token.to_owned()), ..Access::default() }).unwrap()
}

/// Writes a new key for the private data vault into a node's directory, in place of any previous one.
pub(crate) fn new_vault_key(home: &Path) -> SecretKey {
    let key = KeyFile::generate(KeyKind::Network);
    let file = home.join("vault.key");
    let _ = fs::remove_file(&file);
    key.write_new(&file).unwrap();
    key.into_secret()
}

impl Member {
    /// Adds a private data vault and an API token to the directory of a node that has not started yet.
    pub(crate) fn create(
        program: &Path,
        home: &Path,
        node: usize,
        url: &str,
        chain: ChainId,
        [port, published_port]: [u16; 2],
    ) -> Self {
        let identity = SecretKey::generate();
        let config = home.join("config.toml");
        let table =
            format!("[vault]\norganisation = \"{}\"\nlisten = \"127.0.0.1:{port}\"\n", identity.public());
        fs::write(&config, fs::read_to_string(&config).unwrap() + &table).unwrap();
        let vault_key = new_vault_key(home);
        let mut add_token = command_of(program);
        add_token.args("token add application --collection all --private read,write,erase --home".split(' '));
        let output = add_token.arg(home).output().unwrap();
        assert!(output.status.success(), "{}", text(&output));
        let token = String::from_utf8(output.stdout).unwrap().trim().to_owned();
        Self {
            name: format!("bank-{node}"),
            node,
            home: home.to_owned(),
            identity,
            vault_key,
            address: format!("127.0.0.1:{published_port}"),
            wallet: Wallet::new(SecretKey::generate(), chain),
            url: url.to_owned(),
            client: client(url, &token),
            token,
        }
    }

    pub(crate) fn id(&self) -> OrganisationId {
        OrganisationId(self.identity.public().0)
    }

    /// Returns a client with its own connection.
    pub(crate) fn new_client(&self) -> Client {
        client(&self.url, &self.token)
    }

    pub(crate) fn descriptor(&self, serial: u64) -> VaultDescriptor {
        let vault = VaultAddress { key: self.vault_key.public(), address: Text::new(&self.address).unwrap() };
        VaultDescriptor { organisation: self.id(), serial, vaults: List::new(vec![vault]).unwrap() }
    }

    /// Returns the instruction that publishes the current key of the organisation's private data vault on the
    /// chain, and revokes its other vault keys.
    pub(crate) fn publication(&self, serial: u64) -> Instruction {
        let descriptor = self.descriptor(serial);
        Instruction::SetVaults { signature: descriptor.sign(self.wallet.chain, &self.identity), descriptor }
    }

    /// Returns the instructions with which a chain admin registers the organisation, its account and its
    /// private data vault.
    pub(crate) fn registration(&self) -> [Instruction; 4] {
        let organisation = self.id();
        let account = self.wallet.address();
        [
            Instruction::RegisterOrganisation { organisation, name: Text::new(&self.name).unwrap() },
            Instruction::RegisterAccount { account, organisation: Some(organisation), roles: Roles::MEMBER },
            payment(account, 1_000_000, ""),
            self.publication(1),
        ]
    }

    pub(crate) fn prepare(&self, collection: CollectionId, fields: Fields) -> PrivatePutView {
        prepare(&self.client, collection, self.wallet.address(), fields)
    }

    pub(crate) fn get(&self, collection: CollectionId, commitment: Commitment) -> PrivateRecord {
        patiently(|| self.client.ask(&PrivateGet::new(collection, commitment)))
    }

    pub(crate) fn status(&self, collection: CollectionId) -> CollectionStatus {
        wait_for("the vault knows the collection", || {
            let status = self.client.ask(&PrivateStatus::default()).ok()?;
            status.collections.into_iter().find(|status| status.collection == collection)
        })
    }

    /// Waits until the private data vaults of all the collection's member organisations report to this
    /// organisation's vault that they have caught up.
    pub(crate) fn wait_until_all_respond(&self, collection: CollectionId) {
        wait_until("all vaults respond", || {
            let vaults = self.status(collection).vaults;
            vaults.iter().all(|vault| vault.report.as_ref().is_some_and(|report| !report.catching_up))
        });
    }

    /// Returns the metric `quorate_vault_NAME`, or `None` while the node does not serve it.
    pub(crate) fn metric(&self, name: &str) -> Option<usize> {
        let text = self.client.metrics().ok()?;
        let prefix = format!("quorate_vault_{name} ");
        let value: f64 = text.lines().find_map(|line| line.strip_prefix(&prefix))?.parse().ok()?;
        Some(value as usize)
    }
}
