//! Reads the public state of organisations, their private data vaults and their collections of private
//! records, with proofs if the command has `--genesis`.
//!
//! A proof shows only what the validators have agreed on. Whatever an identity key may sign again must therefore be checked
//! against the identity signatures that it already has.

use super::quoting::labelled;
use crate::cli::node_address::NodeAddress;
use crate::cli::query::{Read, bad_response, read};
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{CollectionOf, CollectionView, VaultsOf, VaultsView};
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
        self.node.client()
    }

    /// Returns the node's chain id, after comparing it with `--genesis` and with `expected`. `source` names
    /// the origin of `expected` in the error message.
    pub(super) fn chain_id(&self, expected: Option<ChainId>, source: &str) -> Result<ChainId, CliError> {
        self.trust.session(&self.node)?.chain_id(expected, source)
    }

    /// Returns an item of the state with the time of the block that was read, or `None` if there is no such item.
    fn find<C: StateCall + Clone>(&self, call: C) -> Result<Option<(C::Value, TimestampMs)>, CliError> {
        match read(&self.node, &self.trust, call) {
            Ok(Read { value, timestamp_ms, .. }) => Ok(value.map(|value| (value, timestamp_ms))),
            Err(CliError::Client(error)) if error.reason() == Some("not_found") => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Returns the ids of the chains for which a private data collection's terms (its members and rules) may
    /// have been signed: this chain, and its direct predecessor in a disaster recovery. The predecessor is
    /// omitted if the chain's genesis document is unavailable, as it is offline without `--genesis`.
    pub(super) fn lineage(&self, chain: ChainId, offline: bool) -> Result<Vec<ChainId>, CliError> {
        let genesis = match self.trust.genesis() {
            Some(path) => Some(Genesis::load(path)?),
            None if offline => None,
            None => Genesis::from_json(&self.client()?.genesis()?.to_string()).ok(),
        };
        // The chain id is the document's hash, so a node cannot invent a predecessor.
        let genesis = genesis.filter(|genesis| genesis.chain_id() == chain);
        let predecessor = genesis.and_then(|genesis| genesis.predecessor().map(|before| before.chain));
        Ok(std::iter::once(chain).chain(predecessor).collect())
    }

    /// Returns an organisation's vault descriptor (the keys and addresses of its private data vaults) after
    /// verifying its signature. The node may still return an outdated one.
    pub(super) fn vaults(
        &self,
        chain: ChainId,
        organisation: OrganisationId,
    ) -> Result<Option<VaultDescriptor>, CliError> {
        let Some((view, _)) = self.find(VaultsOf::new(organisation))? else { return Ok(None) };
        check_descriptor(&view, chain, organisation)?;
        Ok(Some(view.descriptor))
    }

    /// Returns a private data collection with the time of the latest block, or `None` if it does not exist.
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

/// Fails unless the organisation has signed this list of its private data vaults (its vault descriptor) for
/// this chain.
pub(super) fn check_descriptor(
    view: &VaultsView,
    chain: ChainId,
    organisation: OrganisationId,
) -> Result<(), CliError> {
    if view.descriptor.verify_for(organisation, chain, &view.signature) {
        Ok(())
    } else {
        Err(bad_response(format!("the organisation {organisation} has not signed this vault descriptor")))
    }
}

/// Formats an organisation for display, with its name if the node provides one.
pub(super) fn label(node: &NodeAddress, id: OrganisationId) -> String {
    let found = node.client().ok().and_then(|client| client.ask(&Organisation::new(id)).ok());
    found.map_or_else(|| id.to_string(), |found| labelled(id, &found.value.name))
}
