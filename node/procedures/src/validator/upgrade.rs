//! Finds the governance proposals that take a chain to protocol version 4 with the recommended settings, and to the
//! latest version of its service.
//!
//! Applying one invalidates the approvals of the others (R53), so the members approve them one after another.

use super::approval::proposal;
use crate::error::{Error, reject};
use quorate_genesis::evm_chain_id_for;
use quorate_governance::ChainState;
use quorate_rpc_client::VerifyingClient;
use quorate_rpc_client::types::state::ConsensusParams;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::decision::Decision;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::{Height, Instruction};
use std::path::Path;

/// Returns the proposals that a chain still lacks, in the order in which they are to be applied. All members get the same ones
/// if their nodes have the same services.
pub fn remaining_upgrades(chain: &ChainState) -> Result<Vec<Instruction>, Error> {
    let mut proposals = Vec::new();
    if chain.rules.version < 4 {
        proposals.push(proposal(Decision::Parameters(&chain.parameters, 4))?);
    }
    // Controls and holds need the EVM. With a chain id, the members have turned it off on purpose.
    if chain.contracts()?.evm_chain_id == 0 {
        let settings = ContractSettings::new(ContractMode::Deployers, evm_chain_id_for(chain.id));
        proposals.push(proposal(Decision::Contracts(settings))?);
    }
    if !chain.explicit_consent()? {
        proposals.push(proposal(Setting::ExplicitConsent(true))?);
    }
    let current = chain.service()?;
    let is_newer =
        |id: &ServiceId| current.is_none_or(|current| id.name() == current.name() && *id > current);
    if let Some(latest) = chain.available_services()?.into_iter().rfind(is_newer) {
        proposals.push(proposal(Setting::Service(latest))?);
    }
    Ok(proposals)
}

/// Verifies the node's chain parameters against the genesis document in `home`, because the proposal of a version repeats them.
///
/// A proof does not show that they are the latest ones.
pub fn verify_parameters(chain: &ChainState, home: &Path) -> Result<(), Error> {
    let genesis = chain.genesis_in(home)?;
    // The genesis state has no certificate, and therefore no proof.
    let proven = if chain.status.height == Height::ZERO {
        Some(genesis.parameters().clone())
    } else {
        VerifyingClient::new(chain.node.clone(), genesis.to_light_client())
            .possibly_stale(ConsensusParams::new())?
            .value
    };
    if proven.as_ref() != Some(&chain.parameters) {
        return reject(
            "nothing was signed, because the node reported chain parameters that differ from the proven ones. Check that \
             --rpc names your own node, and try again",
        );
    }
    Ok(())
}
