//! Reviews a governance proposal before a member signs it.
//!
//! Collecting a quorum's approvals can take days, so a mistake must show at the first `quorate validator approve`. A `Subject` is
//! a proposal without its signatures. A `Seat` proposal changes the validator set, and `rules` is the protocol version.

use crate::chain_settings::missing_chain_id;
use crate::error::{Error, reject};
use quorate_genesis::{GenesisError, member};
use quorate_governance::{ChainState, Reachability};
use quorate_platform::output::quoted;
use quorate_rpc_client::types::board::Source;
use quorate_rpc_client::types::proposals::{Governance, Subject};
use quorate_rpc_client::types::state::Account;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::rules::{ProtocolVersion, check_parameters};
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::validator::ValidatorSetChange;
use quorate_types::{AccountId, Instruction};

const NO_CHANGE: &str = "nothing would change, because the chain already has these settings";

/// Returns all warnings about a governance proposal, and fails as [`review`] and [`review_nodes`] do.
pub(super) fn review_online(subject: Subject<'_>, chain: &ChainState) -> Result<Vec<String>, Error> {
    let mut warnings = review(subject, &chain.governance())?;
    warnings.extend(review_nodes(subject, chain)?);
    Ok(warnings)
}

/// Returns the warnings about a governance proposal that follow from the chain's state alone.
///
/// # Errors
/// Fails if the proposal is invalid on the chain as it is now, would change no setting, or has parameter
/// values that could prevent a vote to change them back. An irreversible protocol upgrade only causes a
/// warning.
pub(super) fn review<S: Source<Error: Into<Error>>>(
    subject: Subject<'_>,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    match subject {
        Subject::Decision(GovernanceProposal::Parameters(parameters, rules)) => {
            check_new_parameters(parameters, rules, chain)?;
        }
        Subject::Decision(GovernanceProposal::Seat(change)) => check_validator_change(change, chain)?,
        Subject::Decision(GovernanceProposal::Admin(account)) => check_admin(account, chain)?,
        Subject::Decision(GovernanceProposal::Contracts(settings)) => check_contracts(settings, chain)?,
        Subject::Setting(setting) => check_setting(setting, chain)?,
    }
    chain.warnings(subject).map_err(Into::into)
}

/// Returns the warnings about a governance proposal that depend on the validators' nodes. It refuses a service that would stop
/// the queried node.
pub(super) fn review_nodes(subject: Subject<'_>, chain: &ChainState) -> Result<Vec<String>, Error> {
    match subject {
        Subject::Setting(Setting::Service(id)) if !chain.available_services()?.contains(&id) => {
            reject(format!(
                "the node at {} does not have the service {id}, and would stop. Start it with a program that has this version, and \
                 check --rpc",
                chain.node.url()
            ))
        }
        _ => Ok(chain.governance().node_warnings(subject, || Ok(Reachability::ask(chain)?.reports))?),
    }
}

/// Explains why new approvals are of no use for a governance proposal, if that is so. It skips validator set changes, whose
/// own commands check them.
pub(super) fn why_obsolete(proposal: &Instruction, chain: &ChainState) -> Result<Option<String>, Error> {
    let Some(subject) = Subject::of(proposal) else { return Ok(None) };
    let is_in_effect = match subject {
        Subject::Decision(GovernanceProposal::Seat(_)) => return Ok(None),
        Subject::Setting(setting) => {
            chain.governance().settings()?.is_some_and(|current| current.has(setting))
        }
        Subject::Decision(GovernanceProposal::Parameters(parameters, rules)) => {
            (parameters, rules) == (&chain.parameters, chain.rules.version)
        }
        Subject::Decision(GovernanceProposal::Contracts(settings)) => {
            require_contract_support(chain.rules.version).is_ok() && settings == chain.contracts()?
        }
        Subject::Decision(GovernanceProposal::Admin(address)) => {
            chain.node.account(address).is_ok_and(|account| {
                account.roles.has(Roles::ADMIN)
                    && account.status == AccountStatus::Active
                    && account.organisation.is_none()
            })
        }
    };
    if is_in_effect {
        return Ok(Some(
            "the proposal is already in effect, so there is nothing to approve or submit".to_owned(),
        ));
    }
    match review_online(subject, chain) {
        Err(Error::Usage(why)) => Ok(Some(format!("the proposal cannot be approved now: {why}"))),
        reviewed => reviewed.map(|_| None),
    }
}

/// Fails unless the chain's protocol version supports contracts.
fn require_contract_support(version: u16) -> Result<(), Error> {
    match version {
        3.. => Ok(()),
        version => reject(format!(
            "the chain uses protocol version {version}, but contracts need version 3. First approve and apply the upgrade: \
             quorate validator approve --protocol-version 3 --home DIR"
        )),
    }
}

/// Returns the chain's contract settings with another mode or EVM chain id.
pub(super) fn changed_contracts(
    chain: &ChainState,
    mode: Option<ContractMode>,
    id: Option<u64>,
) -> Result<ContractSettings, Error> {
    require_contract_support(chain.rules.version)?;
    let current = chain.contracts()?;
    match id.unwrap_or(current.evm_chain_id) {
        0 => Err(missing_chain_id(chain.id)),
        id => Ok(ContractSettings::new(mode.unwrap_or(current.mode), id)),
    }
}

fn check_contracts<S: Source<Error: Into<Error>>>(
    settings: ContractSettings,
    chain: &Governance<'_, S>,
) -> Result<(), Error> {
    require_contract_support(chain.rules.version)?;
    settings.check().or_else(|error| reject(error.to_string()))?;
    let current = chain.contracts().map_err(Into::into)?;
    if settings == current {
        return reject(NO_CHANGE);
    }
    Ok(())
}

fn check_setting<S: Source<Error: Into<Error>>>(
    setting: Setting,
    chain: &Governance<'_, S>,
) -> Result<(), Error> {
    let Some(current) = chain.settings().map_err(Into::into)? else {
        return reject("this setting needs protocol version 4. Run `quorate validator upgrade`");
    };
    if current.has(setting) {
        return reject(NO_CHANGE);
    }
    match setting {
        Setting::CodeBytesMax(bytes) if bytes < current.code_bytes_max => reject(format!(
            "code_bytes_max is {}, and cannot be lowered to {bytes}, because the chain may already have such contracts",
            current.code_bytes_max
        )),
        _ => Ok(()),
    }
}

fn check_new_parameters<S>(
    parameters: &Parameters,
    rules: u16,
    chain: &Governance<'_, S>,
) -> Result<(), Error> {
    let current = &chain.parameters;
    let version = chain.rules.version;
    if (parameters, rules) == (current, version) {
        return reject(NO_CHANGE);
    }
    if rules < version {
        return reject(format!(
            "the chain uses protocol version {version}, and cannot go back to version {rules}"
        ));
    }
    if ProtocolVersion::of(rules).is_none() {
        let latest = (1..).map_while(ProtocolVersion::of).count();
        return reject(format!(
            "this program does not know protocol version {rules}. The latest that it supports is {latest}"
        ));
    }
    if let Err(error) = check_parameters(rules, parameters).and_then(|()| parameters.check_change(current)) {
        if parameters == current {
            return reject(format!(
                "{error}. Correct it in the same proposal: quorate validator approve --protocol-version {rules} --parameters FILE"
            ));
        }
        return reject(error.to_string());
    }
    Ok(())
}

fn check_validator_change<S: Source<Error: Into<Error>>>(
    change: ValidatorSetChange<'_>,
    chain: &Governance<'_, S>,
) -> Result<(), Error> {
    if change.is_key_rotation(&chain.set) {
        return reject(
            "this proposal only rotates a validator's keys, which needs no approval. That member runs \
             `quorate validator renew` instead",
        );
    }
    let next = chain.after(change).map_err(Into::into)?;
    if let Some(card) = change.card {
        card.verify().map_err(GenesisError::from)?;
        member::check_newcomer(card, &next).map_err(|error| match error {
            GenesisError::DuplicateName(name) => Error::Usage(format!(
                "a validator named {name:?} already exists. If the new validator is meant to replace it, \
                 add --for {}",
                quoted(&name)
            )),
            error => error.into(),
        })?;
    }
    Ok(())
}

fn check_admin<S: Source<Error: Into<Error>>>(
    address: AccountId,
    chain: &Governance<'_, S>,
) -> Result<(), Error> {
    let Some(account) = chain.source.state(Account::new(address)).map_err(Into::into)? else {
        return Ok(());
    };
    if account.organisation.is_some() {
        return reject(format!(
            "the account {address} belongs to an organisation, so it cannot be an admin of the chain"
        ));
    }
    if account.status == AccountStatus::Closed {
        return reject(format!("the account {address} is closed, so it cannot be an admin of the chain"));
    }
    Ok(())
}
