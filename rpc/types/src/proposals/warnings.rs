//! The warnings that the commands and the explorer show about a governance proposal. In names, a *seat* is a validator, and
//! the *rules* are the protocol version.

use super::{Governance, Subject, ValidatorReports, can_decode, describe_quorum};
use crate::address::visible;
use crate::board::Source;
use crate::state::Account;
use quorate_types::AccountId;
use quorate_types::contracts::ContractSettings;
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::state::AccountStatus;
use quorate_types::text::shown;
use quorate_types::validator::{Validator, ValidatorSetChange};

/// Chain ids of Ethereum's public networks and of development tools. Wallets already have them, and a transaction that is signed
/// for one chain with such an id is valid on the others.
const WELL_KNOWN_IDS: [u64; 12] =
    [1, 10, 56, 100, 137, 1_337, 8_453, 17_000, 31_337, 42_161, 560_048, 11_155_111];

impl<S: Source> Governance<'_, S> {
    /// Returns the warnings about a proposal that follow from the chain's state alone.
    ///
    /// # Errors
    /// Fails if the source does, or if a validator set change is impossible.
    pub fn warnings(&self, subject: Subject<'_>) -> Result<Vec<String>, S::Error> {
        match subject {
            Subject::Decision(GovernanceProposal::Parameters(parameters, rules)) => {
                Ok(self.parameter_warnings(parameters, rules))
            }
            Subject::Decision(GovernanceProposal::Seat(change)) => self.tolerance_warnings(change),
            Subject::Decision(GovernanceProposal::Admin(account)) => self.admin_warnings(account),
            Subject::Decision(GovernanceProposal::Contracts(settings)) => self.contract_warnings(settings),
            Subject::Setting(setting) => self.setting_warnings(setting),
        }
    }

    /// Returns the warnings about a proposal that depend on the validators' nodes. It calls `reports` only if they matter.
    ///
    /// # Errors
    /// Fails if `reports` does, or if a validator set change is impossible.
    pub fn node_warnings(
        &self,
        subject: Subject<'_>,
        reports: impl FnOnce() -> Result<ValidatorReports, S::Error>,
    ) -> Result<Vec<String>, S::Error> {
        match subject {
            Subject::Decision(GovernanceProposal::Parameters(_, version))
                if version > self.rules.version.max(2) =>
            {
                Ok(self.outdated_validators(version, &reports()?))
            }
            Subject::Decision(GovernanceProposal::Seat(change)) => {
                Ok(self.missing_quorum(change, &reports()?)?.into_iter().collect())
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Returns a warning for each validator that would stop if the chain moved to a protocol version of 3 or later.
    fn outdated_validators(&self, version: u16, reports: &ValidatorReports) -> Vec<String> {
        // Each protocol version needs a generation of the transaction format, which `can_decode` maps to releases.
        let (generation, release) = if version == 3 { (4, "0.5.0") } else { (5, "0.6.0") };
        let warning = |seat: &Validator| {
            let program = reports.program(seat).filter(|program| !can_decode(program, generation))?;
            Some(format!(
                "{} runs release {}, which does not support protocol version {version}. Upgrade it to {release} or later before the \
                 proposal is applied",
                shown(&seat.name),
                shown(program)
            ))
        };
        self.set.validators().iter().filter_map(warning).collect()
    }

    /// Returns a warning if too few validators would be voting after a validator set change.
    ///
    /// # Errors
    /// Fails if the change is impossible.
    pub fn missing_quorum(
        &self,
        change: ValidatorSetChange<'_>,
        reports: &ValidatorReports,
    ) -> Result<Option<String>, S::Error> {
        let next = self.after(change)?;
        let staying = next.validators().iter().filter(|seat| self.set.validators().contains(seat));
        let not_voting: Vec<_> =
            staying.filter(|seat| !reports.votes(seat)).map(|seat| &*seat.name).collect();
        let size = next.quorum();
        Ok((size.n() - not_voting.len() < size.q()).then(|| {
            format!(
                "after this change a quorum is {} of {}, but {} cannot vote now. The change will be refused until that is repaired",
                size.q(),
                size.n(),
                not_voting.join(", ")
            )
        }))
    }

    fn parameter_warnings(&self, parameters: &Parameters, rules: u16) -> Vec<String> {
        let timing = |of: &Parameters| (of.block_work_max, of.timeout_base_ms);
        let is_retimed = timing(parameters) != timing(&self.parameters);
        let mut warnings = Vec::from_iter(slow_blocks(parameters).filter(|_| is_retimed));
        warnings.extend(disruptive_changes(parameters, &self.parameters));
        if rules > self.rules.version {
            warnings.push(format!(
                "a protocol upgrade cannot be reversed, and nodes whose program does not support version {rules} will stop. Check \
                 the programs with `quorate validator status` first"
            ));
        }
        warnings
    }

    fn tolerance_warnings(&self, change: ValidatorSetChange<'_>) -> Result<Vec<String>, S::Error> {
        let next = self.after(change)?;
        if next.quorum().f() >= self.set.quorum().f() {
            return Ok(Vec::new());
        }
        let quorum = describe_quorum(&next);
        Ok(vec![format!("after this change the chain tolerates fewer faults. A quorum is {quorum}")])
    }

    fn admin_warnings(&self, address: AccountId) -> Result<Vec<String>, S::Error> {
        let status = self.source.state(Account::new(address))?.map(|account| account.status);
        let address = visible(address);
        Ok(match status {
            None => vec![format!(
                "there is no account {address}. This proposal creates it as an admin, so check the address with its owner"
            )],
            Some(AccountStatus::Frozen) => {
                vec![format!("the account {address} is frozen, and this proposal also unfreezes it")]
            }
            Some(_) => Vec::new(),
        })
    }

    fn contract_warnings(&self, settings: ContractSettings) -> Result<Vec<String>, S::Error> {
        let mut warnings = contract_warnings(self.contracts()?, settings, Some(&self.parameters));
        if self.rules.version >= 4 && !settings.is_enabled() {
            warnings.push(
                "while contracts are off, nobody can end an asset's pause or decide a hold. Deadlines pass all the same, so a swap \
                 can settle on one side only"
                    .to_owned(),
            );
        }
        Ok(warnings)
    }

    fn setting_warnings(&self, setting: Setting) -> Result<Vec<String>, S::Error> {
        let Some(current) = self.settings()? else { return Ok(Vec::new()) };
        let warning = match setting {
            Setting::Service(id) => return Ok(service_warnings(id, current.service)),
            Setting::ExplicitConsent(true) => {
                "an account's first transaction will no longer be its consent. Organisations that recover keys or freeze accounts \
                 must have new accounts sign their registration or run `quorate tx consent`. On an open chain, accounts without \
                 consent can then transact even if their organisation is frozen"
            }
            Setting::ExplicitConsent(false) => {
                "an organisation's admin will again be able to register a stranger's unused address, and take its money after its \
                 first transaction"
            }
            Setting::CodeBytesMax(bytes) if bytes > current.code_bytes_max => {
                "code_bytes_max can never be lowered again"
            }
            Setting::BlockIntervalMs(ms) if ms > current.block_interval_ms => {
                "every transaction may wait up to block_interval_ms for its block, unless that block is full"
            }
            _ => return Ok(Vec::new()),
        };
        Ok(vec![warning.to_owned()])
    }
}

fn service_warnings(id: ServiceId, current: Option<ServiceId>) -> Vec<String> {
    let mut warnings =
        vec![format!("every node whose program lacks the service {id} will stop until it has it")];
    if let Some(old) = current.filter(|old| old.name() != id.name() || old.version() > id.version()) {
        warnings.push(format!("{id} will get the data that {old} has stored"));
    }
    warnings
}

/// Returns warnings about proposed chain parameter values that can be voted out again, but make the chain
/// hard to use until then.
fn disruptive_changes(new: &Parameters, old: &Parameters) -> impl Iterator<Item = String> {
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

/// Returns a warning if executing a full block may take a large part of the time-out.
#[must_use]
pub fn slow_blocks(parameters: &Parameters) -> Option<String> {
    let work = parameters.block_work_max;
    let advised = parameters.block_work_advised();
    (work > advised).then(|| {
        format!(
            "a full block (block_work_max = {work}) may not execute within the timeout of {} ms \
             (timeout_base_ms), so slow validators may cause view changes. Keep block_work_max at or below \
             250 times timeout_base_ms, which is {advised}",
            parameters.timeout_base_ms,
        )
    })
}

/// Returns the warnings about a change of the contract settings. `waiting` has the chain's parameters if Ethereum tools will
/// wait for its blocks.
#[must_use]
pub fn contract_warnings(
    old: ContractSettings,
    new: ContractSettings,
    waiting: Option<&Parameters>,
) -> Vec<String> {
    let id = new.evm_chain_id;
    let mut warnings = Vec::new();
    if id != old.evm_chain_id && WELL_KNOWN_IDS.contains(&id) {
        warnings.push(format!(
            "other chains use the EVM chain id {id} too, so their Ethereum transactions can be replayed here. Use this id only \
             for tests"
        ));
    }
    if id != old.evm_chain_id && old.evm_chain_id != 0 {
        warnings.push(
            "with a new EVM chain id, wallets must be reconfigured, and waiting Ethereum transactions and EIP-712 signatures \
             become invalid"
                .to_owned(),
        );
    }
    if old.is_enabled() && !new.is_enabled() {
        warnings.push("all contracts keep their state and balances, but nobody can call them until contracts are enabled again".to_owned());
    }
    let has_rare_blocks = waiting.is_some_and(|parameters| !(1..60_000).contains(&parameters.max_idle_ms));
    if !old.is_enabled() && new.is_enabled() && has_rare_blocks {
        warnings.push(
            "the idle chain produces at most one block a minute, so Ethereum tools that wait for several confirmations will \
             hang. Set the parameter max_idle_ms to 1000"
                .to_owned(),
        );
    }
    warnings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_change_for_the_worse_is_warned_of() {
        let old = Parameters::default();
        let new = Parameters { timeout_base_ms: 600_000, max_ahead_ms: 0, account_state_bytes_max: 0, ..old };
        let count = |new, old| disruptive_changes(new, old).count();
        assert_eq!([count(&new, &old), count(&new, &new), count(&old, &new)], [3, 0, 0]);
    }
}
