//! Publishes the keys and addresses of a devnet's private data vaults and their collection on the chain, and
//! waits until the vaults of the collection's members reach each other.

use crate::error::DevnetError;
use crate::private_data::{DemoOrganisation, PrivateSetup, first_terms, unencodable};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_input::FileKind;
use quorate_platform::files::read_as;
use quorate_rpc_client::types::private::{CollectionOf, MemberVault, PrivateStatus};
use quorate_rpc_client::{Access, Client};
use quorate_types::codec::{List, Text};
use quorate_types::private::{VaultAddress, VaultDescriptor};
use quorate_types::{ChainId, CollectionId, Instruction};
use std::time::{Duration, Instant};

/// How long the start waits for the private data vaults to reach each other. A user may have stopped one or
/// revoked its key, which must not block the devnet.
const VAULTS_TIMEOUT: Duration = Duration::from_secs(45);

/// The state of the private data setup after one attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    /// The setup waits for the named condition.
    Waiting(&'static str),
    /// The setup cannot succeed, for the given reason.
    Failed(String),
    /// The private data collection exists. `connected` tells whether its members' vaults have reached each
    /// other.
    Done { connected: bool },
}

/// The setup of private data on a devnet, which runs after the validators have started.
pub(crate) struct PrivateStart {
    setup: PrivateSetup,
    chain: ChainId,
    /// The time at which the private data collection was first seen on the chain.
    published: Option<Instant>,
}

impl PrivateStart {
    pub(crate) const fn new(setup: PrivateSetup, chain: ChainId) -> Self {
        Self { setup, chain, published: None }
    }

    /// Makes one attempt at the next step of the private data setup through `node`. Repeating it is safe,
    /// also after a restart of the devnet.
    pub(crate) fn advance(&mut self, node: &Client) -> Progress {
        let Some(published) = self.published else {
            match self.publish(node) {
                Ok(()) => self.published = Some(Instant::now()),
                Err(DevnetError::Client(error)) if error.is_transient() => {}
                Err(error) => return Progress::Failed(error.to_string()),
            }
            return Progress::Waiting("the vault descriptors and the collection to be committed");
        };
        let mut members = self.setup.organisations.iter().filter(|one| one.member);
        let connected = members.all(|one| is_connected(one, self.setup.collection).unwrap_or(false));
        if connected || published.elapsed() > VAULTS_TIMEOUT {
            Progress::Done { connected }
        } else {
            Progress::Waiting("the vaults to connect")
        }
    }

    /// Commits the vault descriptors (keys and addresses) and the private data collection in one transaction,
    /// unless the collection exists.
    fn publish(&self, node: &Client) -> Result<(), DevnetError> {
        let Some(sender) = self.setup.organisations.first() else { return Ok(()) };
        let key = KeyFile::load(&sender.key_file, KeyKind::Account)?;
        // If an earlier attempt commits after this line, the new transaction has a used nonce.
        let sign = node.signer(self.chain, key.secret())?;
        match node.ask(&CollectionOf::new(self.setup.collection)) {
            Err(error) if error.reason() == Some("not_found") => {}
            found => return Ok(found.map(drop)?),
        }
        let transaction = sign(self.steps()?).map_err(unencodable)?;
        let committed = node.deliver(&transaction, true, Duration::ZERO)?;
        committed.and_then(|committed| committed.receipt.error).map_or(Ok(()), |error| {
            Err(DevnetError::State(format!("the transaction that creates the collection failed: {error}")))
        })
    }

    fn steps(&self) -> Result<Vec<Instruction>, DevnetError> {
        let collection = self.setup.collection;
        let terms = first_terms(&self.setup.organisations)?;
        let mut steps = Vec::new();
        let mut signatures = Vec::new();
        for one in &self.setup.organisations {
            let identity = KeyFile::load(&one.identity_file, KeyKind::Identity)?.into_secret();
            let address = Text::new(one.vault_address.as_str()).map_err(unencodable)?;
            let vaults =
                List::new(vec![VaultAddress { key: one.vault_key, address }]).map_err(unencodable)?;
            let descriptor = VaultDescriptor { organisation: one.id, serial: 1, vaults };
            let signature = descriptor.sign(self.chain, &identity);
            steps.push(Instruction::SetVaults { descriptor, signature });
            signatures.extend(one.member.then(|| terms.sign(self.chain, collection, &identity)));
        }
        signatures.sort_unstable_by_key(|signed| signed.organisation);
        let signatures = List::new(signatures).map_err(unencodable)?;
        steps.push(Instruction::SetCollection { collection, terms, signatures });
        Ok(steps)
    }
}

/// Returns whether an organisation's private data vault works, and gets a status report from a vault of every
/// member of the collection.
fn is_connected(one: &DemoOrganisation, collection: CollectionId) -> Result<bool, DevnetError> {
    let token = read_as(&one.token_file, FileKind::SECRET)?.trim().to_owned();
    let node = Client::with_access(&one.rpc, Access { token: Some(token), ..Access::default() })?;
    let mut call = PrivateStatus::default();
    call.collection = Some(collection);
    let view = node.ask(&call)?;
    let Some(status) = view.collections.first().filter(|_| view.problem.is_none()) else { return Ok(false) };
    let responds = |vault: &MemberVault| vault.report.as_ref().is_some_and(|report| !report.catching_up);
    let mut members = status.vaults.chunk_by(|a, b| a.organisation == b.organisation);
    Ok(!status.member || members.all(|vaults| vaults.iter().any(responds)))
}
