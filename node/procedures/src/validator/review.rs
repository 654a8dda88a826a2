//! Reviews a governance proposal before a member signs it.
//!
//! Collecting a quorum's approvals can take days, so a mistake must show at the first `quorate validator approve`.

use crate::chain_settings::{contract_warnings, missing_chain_id, slow_blocks};
use crate::error::{Error, reject};
use quorate_genesis::{GenesisError, member};
use quorate_governance::{ChainState, Reachability, can_decode, describe_quorum, validator_names};
use quorate_platform::output::quoted;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::board::Source;
use quorate_rpc_client::types::proposals::{Governance, Subject};
use quorate_rpc_client::types::state::Account;
use quorate_types::AccountId;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::decision::Decision;
use quorate_types::execution::{Rules, check_parameters};
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::text::shown;
use quorate_types::validator::{SeatChange, Validator};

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
        Subject::Decision(Decision::Parameters(parameters, rules)) => {
            review_parameters(parameters, rules, chain)
        }
        Subject::Decision(Decision::Seat(change)) => review_validator_change(change, chain),
        Subject::Decision(Decision::Admin(account)) => review_admin(account, chain),
        Subject::Decision(Decision::Contracts(settings)) => review_contracts(settings, chain),
        Subject::Setting(setting) => review_setting(setting, chain),
    }
}

/// Returns the warnings about a governance proposal that depend on the validators' nodes. It refuses a service that would stop
/// the queried node.
pub(super) fn review_nodes(subject: Subject<'_>, chain: &ChainState) -> Result<Vec<String>, Error> {
    match subject {
        Subject::Decision(Decision::Parameters(_, rules)) if rules > chain.rules.version && rules >= 3 => {
            outdated_validators(chain, rules)
        }
        Subject::Decision(Decision::Seat(change)) => Ok(missing_quorum(change, chain)?.into_iter().collect()),
        Subject::Setting(Setting::Service(id)) if !chain.available_services()?.contains(&id) => {
            reject(format!(
                "the node at {} does not have the service {id}, and would stop. Start it with a program that has this version, and \
             check --rpc",
                chain.node.url()
            ))
        }
        _ => Ok(Vec::new()),
    }
}

/// Explains why new approvals are of no use for a governance proposal, if that is so. It skips validator set changes, whose
/// own commands check them.
pub(super) fn why_obsolete(subject: Subject<'_>, chain: &ChainState) -> Result<Option<String>, Error> {
    let is_in_effect = match subject {
        Subject::Decision(Decision::Seat(_)) => return Ok(None),
        Subject::Setting(setting) => {
            chain.governance().settings()?.is_some_and(|current| current.has(setting))
        }
        Subject::Decision(Decision::Parameters(parameters, rules)) => {
            (parameters, rules) == (&chain.parameters, chain.rules.version)
        }
        Subject::Decision(Decision::Contracts(settings)) => {
            require_contract_support(chain.rules.version).is_ok() && settings == chain.contracts()?
        }
        Subject::Decision(Decision::Admin(address)) => chain.node.account(address).is_ok_and(|account| {
            account.roles.has(Roles::ADMIN)
                && account.status == AccountStatus::Active
                && account.organisation.is_none()
        }),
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
pub fn changed_contracts(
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

fn review_contracts<S: Source<Error: Into<Error>>>(
    settings: ContractSettings,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    require_contract_support(chain.rules.version)?;
    settings.check().or_else(|error| reject(error.to_string()))?;
    let current = chain.contracts().map_err(Into::into)?;
    if settings == current {
        return reject("nothing would change, because the chain already has these settings");
    }
    let mut warnings = contract_warnings(current, settings, Some(&chain.parameters));
    if chain.rules.version >= 4 && !settings.is_enabled() {
        warnings.push(
            "while contracts are off, nobody can end an asset's pause or decide a hold. Deadlines pass all the same, so a swap \
             can settle on one side only"
                .to_owned(),
        );
    }
    Ok(warnings)
}

fn review_service<S: Source<Error: Into<Error>>>(
    id: ServiceId,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    let mut warnings =
        vec![format!("every node whose program lacks the service {id} will stop until it has it")];
    let current = chain.service().map_err(Into::into)?;
    if let Some(old) = current.filter(|old| old.name() != id.name() || old.version() > id.version()) {
        warnings.push(format!("{id} will get the data that {old} has stored"));
    }
    Ok(warnings)
}

fn review_setting<S: Source<Error: Into<Error>>>(
    setting: Setting,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    let Some(current) = chain.settings().map_err(Into::into)? else {
        return reject("this setting needs protocol version 4. Run `quorate validator upgrade`");
    };
    if current.has(setting) {
        return reject("nothing would change, because the chain already has these settings");
    }
    let warning = match setting {
        Setting::Service(id) => return review_service(id, chain),
        Setting::ExplicitConsent(true) => {
            "an account's first transaction will no longer be its consent. Organisations that recover keys or freeze accounts \
             must have new accounts sign their registration or run `quorate tx consent`. On an open chain, accounts without \
             consent can then transact even if their organisation is frozen"
        }
        Setting::ExplicitConsent(false) => {
            "an organisation's admin will again be able to register a stranger's unused address, and take its money after its \
             first transaction"
        }
        Setting::CodeBytesMax(bytes) if bytes < current.code_bytes_max => {
            return reject(format!(
                "code_bytes_max is {}, and cannot be lowered to {bytes}, because the chain may already have such contracts",
                current.code_bytes_max
            ));
        }
        Setting::CodeBytesMax(_) => "code_bytes_max can never be lowered again",
        Setting::BlockIntervalMs(ms) if ms > current.block_interval_ms => {
            "every transaction may wait up to block_interval_ms for its block, unless that block is full"
        }
        _ => return Ok(Vec::new()),
    };
    Ok(vec![warning.to_owned()])
}

/// Returns a warning for each validator that would stop at the upgrade to protocol version 3 or 4.
fn outdated_validators(chain: &ChainState, version: u16) -> Result<Vec<String>, Error> {
    // See `Instruction::readable_since`.
    let (generation, release) = if version == 3 { (4, "0.5.0") } else { (5, "0.6.0") };
    let reachable = Reachability::ask(chain)?;
    let warning = |seat: &Validator| {
        let program = reachable.program(seat).filter(|program| !can_decode(program, generation))?;
        Some(format!(
            "{} runs release {}, which does not support protocol version {version}. Upgrade it to {release} or later before the \
             proposal is applied",
            shown(&seat.name),
            shown(program)
        ))
    };
    Ok(chain.set.validators().iter().filter_map(warning).collect())
}

fn review_parameters<S>(
    parameters: &Parameters,
    rules: u16,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    let (current, version) = (&chain.parameters, chain.rules.version);
    if (parameters, rules) == (current, version) {
        return reject("nothing would change, because the chain already has these settings");
    }
    if rules < version {
        return reject(format!(
            "the chain uses protocol version {version}, and cannot go back to version {rules}"
        ));
    }
    if Rules::of(rules).is_none() {
        let latest = (1..).map_while(Rules::of).count();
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
    let timing = |of: &Parameters| (of.block_work_max, of.timeout_base_ms);
    let mut warnings: Vec<_> =
        slow_blocks(parameters).filter(|_| timing(parameters) != timing(current)).into_iter().collect();
    warnings.extend(harsh_changes(parameters, current));
    if rules > version {
        warnings.push(format!(
            "a protocol upgrade cannot be reversed, and nodes whose program does not support version {rules} will stop. Check \
             the programs with `quorate validator status` first"
        ));
    }
    Ok(warnings)
}

/// Returns warnings about proposed chain parameter values that can be voted out again, but make the chain
/// hard to use until then.
fn harsh_changes(new: &Parameters, old: &Parameters) -> impl Iterator<Item = String> {
    let changes = [
        (
            new.timeout_base_ms > old.timeout_base_ms.max(60_000),
            "with timeout_base_ms above 60000, each failure of the primary stops the chain for more than a minute",
        ),
        (
            new.max_ahead_ms < old.max_ahead_ms.min(100),
            "with max_ahead_ms below 100, every small difference between the validators' clocks delays blocks",
        ),
        (
            new.account_state_bytes_max < old.account_state_bytes_max,
            "accounts that store more than the lower account_state_bytes_max can add no data until they delete some",
        ),
    ];
    changes.into_iter().filter(|(applies, _)| *applies).map(|(_, warning)| warning.to_owned())
}

fn review_validator_change<S: Source<Error: Into<Error>>>(
    change: SeatChange<'_>,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    if change.is_renewal(&chain.set) {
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
    let mut warnings = Vec::new();
    if next.quorum().f() < chain.set.quorum().f() {
        warnings.push(format!(
            "after this change the chain tolerates fewer faults. A quorum is {}",
            describe_quorum(&next)
        ));
    }
    Ok(warnings)
}

/// Returns a warning if too few validators would be voting after a validator set change.
pub(super) fn missing_quorum(change: SeatChange<'_>, chain: &ChainState) -> Result<Option<String>, Error> {
    let (next, heard) = (chain.after(change)?, Reachability::ask(chain)?);
    let staying = next.validators().iter().filter(|seat| chain.set.validators().contains(seat));
    let not_voting: Vec<_> = staying.filter(|seat| !heard.votes(seat)).collect();
    let size = next.quorum();
    Ok((size.n() - not_voting.len() < size.q()).then(|| {
        format!(
            "after this change a quorum is {} of {}, but {} cannot vote now. The change will be refused until that is repaired",
            size.q(),
            size.n(),
            validator_names(not_voting)
        )
    }))
}

fn review_admin<S: Source<Error: Into<Error>>>(
    address: AccountId,
    chain: &Governance<'_, S>,
) -> Result<Vec<String>, Error> {
    let Some(account) = chain.source.state(Account::new(address)).map_err(Into::into)? else {
        return Ok(vec![format!(
            "there is no account {}. This proposal creates it as an admin, so check the address with its owner",
            visible(address)
        )]);
    };
    if account.organisation.is_some() {
        return reject(format!(
            "the account {address} belongs to an organisation, so it cannot be an admin of the chain"
        ));
    }
    match account.status {
        AccountStatus::Closed => {
            reject(format!("the account {address} is closed, so it cannot be an admin of the chain"))
        }
        AccountStatus::Frozen => {
            Ok(vec![format!("the account {address} is frozen, and this proposal also unfreezes it")])
        }
        AccountStatus::Active => Ok(Vec::new()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_for_the_worse_is_warned_of() {
        let old = Parameters::default();
        let new = Parameters { timeout_base_ms: 600_000, max_ahead_ms: 0, account_state_bytes_max: 0, ..old };
        let count = |new, old| harsh_changes(new, old).count();
        assert_eq!([count(&new, &old), count(&new, &new), count(&old, &new)], [3, 0, 0]);
    }
}
