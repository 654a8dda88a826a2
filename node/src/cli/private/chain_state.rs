//! Reads the public state of organisations, vaults and collections, with proofs if the command has `--genesis`.

use super::quoting::labelled;
use super::vault_access::public_client;
use crate::cli::node_address::NodeAddress;
use crate::cli::query::{Read, read};
use crate::cli::trust::Trust;
use crate::cli::tx::chain_of;
use crate::error::CliError;
use clap::Args;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{CollectionOf, CollectionView, VaultsOf};
use quorate_rpc_client::types::state::{Organisation, StateCall};
use quorate_types::private::VaultDescriptor;
use quorate_types::{ChainId, CollectionId, OrganisationId, TimestampMs};

/// The node whose state a command reads.
#[derive(Debug, Args)]
pub(crate) struct ChainState {
    #[command(flatten)]
    pub(super) node: NodeAddress,
    #[command(flatten)]
    pub(super) trust: Trust,
}

impl ChainState {
    pub(super) fn client(&self) -> Result<Client, CliError> {
        public_client(&self.node)
    }

    /// Returns the node's chain id, after comparing it with `--genesis` and with the id that `source` names.
    pub(super) fn chain_id(&self, expected: Option<ChainId>, source: &str) -> Result<ChainId, CliError> {
        let genesis = self.trust.genesis().map(Genesis::load).transpose()?;
        let expected = [expected, genesis.map(|genesis| genesis.chain_id())];
        chain_of(&self.client()?, expected, &format!("{source} or --genesis"))
    }

    /// Returns an item of the state with the time of the block that was read, or `None` if there is no such item.
    fn find<C: StateCall + Clone>(&self, call: C) -> Result<Option<(C::Value, TimestampMs)>, CliError> {
        self.client()?;
        match read(&self.node, &self.trust, call) {
            Ok(Read { value, timestamp_ms, .. }) => Ok(value.map(|value| (value, timestamp_ms))),
            Err(CliError::Client(error)) if error.reason() == Some("not_found") => Ok(None),
            Err(error) => Err(error),
        }
    }

    pub(super) fn vaults(&self, organisation: OrganisationId) -> Result<Option<VaultDescriptor>, CliError> {
        Ok(self.find(VaultsOf::new(organisation))?.map(|(view, _)| view.descriptor))
    }

    /// Returns a collection with the time of the latest block, or `None` if it does not exist.
    pub(super) fn collection(
        &self,
        id: CollectionId,
    ) -> Result<Option<(CollectionView, TimestampMs)>, CliError> {
        self.find(CollectionOf::new(id))
    }

    /// Fails unless the organisation exists.
    pub(super) fn check_organisation(&self, id: OrganisationId) -> Result<(), CliError> {
        self.find(Organisation::new(id))?.map(drop).ok_or_else(|| {
            CliError::Usage(format!(
                "the chain has no organisation {id}. Check the id, or ask a chain admin to run `quorate tx \
                 register-organisation`"
            ))
        })
    }

    /// Formats an organisation for display, with its name if the node provides one.
    pub(super) fn label(&self, id: OrganisationId) -> String {
        label(&self.node, id)
    }
}

/// Formats an organisation for display, with its name if the node provides one.
pub(super) fn label(node: &NodeAddress, id: OrganisationId) -> String {
    let found = public_client(node).ok().and_then(|client| client.ask(&Organisation::new(id)).ok());
    found.map_or_else(|| id.to_string(), |found| labelled(id, &found.value.name))
}
