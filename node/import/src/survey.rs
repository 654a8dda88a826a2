//! Finds the parts of a state that do not fit into Quorate, and those that will behave differently (rule V16 in
//! `docs/internals/version-4.md`).

use crate::choices::Choices;
use crate::error::{Result, invalid};
use crate::kinds::{Kind, is_used_by_quorate, kinds_of_account, kinds_of_code};
use crate::snapshot::Snapshot;
use alloy_primitives::U256;
use quorate_types::contracts::{PREINSTALLED, TRANSACTION_GAS_MAX};
use quorate_types::{Address, Amount};
use serde::Serialize;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// Maximum number of addresses that one notice lists.
pub(crate) const LISTED_MAX: usize = 1_000;
/// The number of largest balances that are named if the sum of all balances is too large.
const LARGEST_BALANCES: usize = 10;

/// A finding about the source chain, with the accounts that it concerns.
#[derive(Clone, Debug, Serialize)]
pub struct Notice {
    kind: Kind,
    /// The finding and the next step, in sentences.
    pub text: &'static str,
    /// The number of accounts that the finding concerns. It is 0 if it concerns the whole chain.
    pub count: u64,
    /// The first 1,000 of those accounts.
    pub addresses: Vec<Address>,
}

/// The size of the state that an import creates, and the findings about it.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Survey {
    /// The number of imported accounts, including contracts.
    pub accounts: u64,
    /// The number of imported contracts.
    pub contracts: u64,
    /// The number of imported storage slots.
    pub slots: u64,
    /// The sum of the native balances, if it fits.
    pub supply: Amount,
    /// The size of the largest contract's code, in bytes.
    pub largest_code_bytes: usize,
    /// The findings that prevent the import.
    pub misfits: Vec<Notice>,
    /// The findings that the members should review.
    pub notices: Vec<Notice>,
}

#[derive(Default)]
struct Findings(BTreeMap<Kind, Notice>);

impl Findings {
    fn add(&mut self, kind: Kind, address: Option<Address>) {
        let new = || Notice { kind, text: kind.text(), count: 0, addresses: Vec::new() };
        let notice = self.0.entry(kind).or_insert_with(new);
        notice.count += u64::from(address.is_some());
        if notice.addresses.len() < LISTED_MAX {
            notice.addresses.extend(address);
        }
    }
}

impl Snapshot {
    /// Examines the state as it is after the operator's choices, which gain a replacement for each account of a replaced group.
    ///
    /// # Errors
    /// Fails if the work file cannot be read, or if a replacement names an unknown account or would allow a replay.
    pub fn survey(&self, choices: &mut Choices) -> Result<Survey> {
        choices.resolve(&self.work)?;
        let mut findings = self.general_findings(choices)?;
        let mut survey = Survey::default();
        let mut supply = U256::ZERO;
        let mut largest = BTreeSet::new();
        let mut missing: BTreeSet<_> = PREINSTALLED.iter().map(|(address, _)| *address).collect();
        let mut kinds_by_code = HashMap::new();
        self.work.accounts(|account| {
            let Some(account) = choices.apply(account) else { return Ok(()) };
            let address = account.address;
            kinds_of_account(&account).for_each(|kind| findings.add(kind, Some(address)));
            survey.accounts += u64::from(!is_used_by_quorate(address));
            if let Ok(balance) = u128::try_from(account.balance) {
                supply += account.balance;
                largest.insert((balance, address));
                if largest.len() > LARGEST_BALANCES {
                    largest.pop_first();
                }
            }
            let Some(hash) = account.code_hash else {
                if account.nonce > 0 && !choices.admits(address) {
                    findings.add(Kind::ExcludedKeys, Some(address));
                }
                return Ok(());
            };
            survey.contracts += 1;
            missing.remove(&address);
            let kinds = match kinds_by_code.entry(hash) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    let code = choices.code(&self.work, address, hash)?;
                    survey.largest_code_bytes = survey.largest_code_bytes.max(code.len());
                    new.insert(kinds_of_code(&code, self.counts_nanoseconds()))
                }
            };
            kinds.iter().for_each(|kind| findings.add(*kind, Some(address)));
            Ok(())
        })?;
        self.work.slots(|slot| {
            survey.slots += u64::from(!choices.drops(slot.address));
            Ok(())
        })?;
        survey.supply = Amount(supply.try_into().unwrap_or_default());
        while supply > U256::from(u128::MAX)
            && let Some((balance, address)) = largest.pop_last()
        {
            supply -= U256::from(balance);
            findings.add(Kind::Balance, Some(address));
        }
        missing.into_iter().for_each(|address| findings.add(Kind::Preinstalled, Some(address)));
        (survey.misfits, survey.notices) =
            findings.0.into_values().partition(|notice| notice.kind.is_misfit());
        Ok(survey)
    }

    fn general_findings(&self, choices: &Choices) -> Result<Findings> {
        let mut findings = Findings::default();
        let checks = [
            (Kind::Unverified, self.block_hash.is_none()),
            (Kind::LaterBlocks, self.has_later_blocks),
            (Kind::PrivateState, self.has_private_state),
            (Kind::ChainId, self.source_chain_id.is_some_and(|id| id != self.evm_chain_id)),
            (Kind::GasLimit, self.gas_limit > TRANSACTION_GAS_MAX),
            (Kind::AllKeys, choices.allowlist.is_none()),
        ];
        checks.into_iter().filter(|(_, applies)| *applies).for_each(|(kind, _)| findings.add(kind, None));
        for &address in choices.replacements.keys() {
            if self.work.row_of(address)?.is_none() {
                return invalid(format!(
                    "--replace names {address}, but the source has no such account. Check the address"
                ));
            }
            findings.add(Kind::Replaced, Some(address));
        }
        let named: BTreeSet<_> = choices.allowlist.iter().flatten().chain(&choices.with_roles).collect();
        for &address in named {
            if is_used_by_quorate(address) {
                return invalid(format!(
                    "Quorate reserves the address {address}. Remove it from --accounts-allowlist and --role"
                ));
            }
            if self.work.row_of(address)?.is_none() {
                findings.add(Kind::NewKeys, Some(address));
            }
        }
        Ok(findings)
    }
}
