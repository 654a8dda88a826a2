//! The options that describe a governance proposal, which `approve` and `export` share.

use super::approval::{proposal, proposal_in};
use super::posted::pending_by_id;
use super::review::changed_contracts;
use crate::chain_settings::changed_parameters;
use crate::error::{Error, reject};
use crate::parsing::chain_id_parser;
use clap::Args;
use quorate_client_commands::Session;
use quorate_devnet::{block_interval_parser, code_bytes_parser, mode_parser};
use quorate_governance::ChainState;
use quorate_types::contracts::ContractMode;
use quorate_types::decision::GovernanceProposal;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::validator::ValidatorSetChange;
use quorate_types::{AccountId, Instruction};
use std::path::PathBuf;

/// The arguments that cannot be part of a proposal to change a setting.
const OTHER_PROPOSALS: [&str; 6] = ["file", "replaces", "remove", "parameters", "rules", "admin"];

/// The arguments of a proposal to change the contract settings.
const CONTRACT_OPTIONS: [&str; 2] = ["contracts", "evm_chain_id"];

#[derive(Debug, Args)]
pub(super) struct ProposalArgs {
    /// Approve the pending proposal with this id, which `quorate validator proposals` shows.
    #[arg(long, value_name = "ID", conflicts_with_all = OTHER_PROPOSALS)]
    #[arg(conflicts_with_all = CONTRACT_OPTIONS)]
    pub(super) proposal: Option<String>,
    /// The descriptor (card.json) of a validator to add, or another member's approval file to approve the
    /// same proposal.
    #[arg(value_name = "FILE", conflicts_with_all = ["parameters", "rules", "admin"])]
    file: Option<PathBuf>,
    /// The existing validator that the new validator replaces.
    #[arg(long = "for", value_name = "NAME", requires = "file")]
    replaces: Option<String>,
    /// Approve the removal of this validator.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["file", "replaces", "parameters", "rules", "admin"])]
    remove: Option<String>,
    /// Approve the chain parameter changes in this JSON file, such as {"open": false}. `quorate genesis
    /// parameters` lists all parameters.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// Approve an upgrade of the chain to this protocol version.
    #[arg(long, visible_alias = "protocol-version", value_name = "VERSION")]
    rules: Option<u16>,
    /// Approve making this account an admin of the chain.
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["parameters", "rules"])]
    admin: Option<AccountId>,
    /// Approve this contract mode. The chain must use protocol version 3 or later.
    #[arg(long, value_name = "MODE", value_parser = mode_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    contracts: Option<ContractMode>,
    /// Approve this EVM chain id, which wallets sign. It is required when contracts are first enabled [default: the
    /// chain's current id].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    evm_chain_id: Option<u64>,
    #[command(flatten)]
    setting: ProposedSetting,
}

#[derive(Debug, Args)]
#[group(multiple = false, conflicts_with = "proposal")]
#[group(conflicts_with_all = OTHER_PROPOSALS, conflicts_with_all = CONTRACT_OPTIONS)]
struct ProposedSetting {
    /// Approve whether accounts consent to their organisation only explicitly, and not by their first transaction. The chain
    /// must use protocol version 4.
    #[arg(long, value_name = "BOOL")]
    explicit_consent: Option<bool>,
    /// Approve running this service, such as kv:2. Your node's program must have it.
    #[arg(long, value_name = "NAME:VERSION")]
    service: Option<ServiceId>,
    /// Approve this limit on the size of a contract's code, from 24576 to 131072 bytes. It can never be lowered. The chain must
    /// use protocol version 4.
    #[arg(long, value_name = "BYTES", value_parser = code_bytes_parser())]
    code_bytes_max: Option<u32>,
    /// Approve this minimum time between two blocks that are not full, from 0 to 10000 milliseconds. The chain must use protocol
    /// version 4.
    #[arg(long, value_name = "MS", value_parser = block_interval_parser())]
    block_interval_ms: Option<u32>,
}

impl ProposedSetting {
    fn get(&self) -> Option<Setting> {
        let given = [
            self.explicit_consent.map(Setting::ExplicitConsent),
            self.service.map(Setting::Service),
            self.code_bytes_max.map(Setting::CodeBytesMax),
            self.block_interval_ms.map(Setting::BlockIntervalMs),
        ];
        given.into_iter().flatten().next()
    }
}

/// Builds the governance proposal that the arguments describe. A `Seat` proposal changes the validator set.
pub(super) fn proposed_instruction(
    args: &ProposalArgs,
    session: &Session,
    chain: &ChainState,
) -> Result<Instruction, Error> {
    let leaver = args.remove.as_ref().or(args.replaces.as_ref());
    let leaves = leaver.map(|name| chain.named(name)).transpose()?.map(|seat| seat.identity);
    let rules = args.rules.unwrap_or(chain.rules.version);
    if let Some(id) = &args.proposal {
        Ok(pending_by_id(session, id)?.instruction)
    } else if let Some(path) = &args.file {
        proposal_in(path, leaves, chain)
    } else if let Some(account) = args.admin {
        proposal(GovernanceProposal::Admin(account))
    } else if let Some(setting) = args.setting.get() {
        proposal(setting)
    } else if args.remove.is_some() {
        proposal(GovernanceProposal::Seat(ValidatorSetChange { leaves, card: None }))
    } else if args.contracts.is_some() || args.evm_chain_id.is_some() {
        proposal(GovernanceProposal::Contracts(changed_contracts(chain, args.contracts, args.evm_chain_id)?))
    } else if let Some(path) = &args.parameters {
        proposal(GovernanceProposal::Parameters(&changed_parameters(&chain.parameters, path)?, rules))
    } else if args.rules.is_some() {
        proposal(GovernanceProposal::Parameters(&chain.parameters, rules))
    } else {
        let what = "no proposal was given. Pass a validator descriptor, another member's approval \
                    file, --proposal, --remove, --parameters, --rules, --contracts, --explicit-consent, --service, \
                    --code-bytes-max, --block-interval-ms or --admin";
        reject(what)
    }
}
