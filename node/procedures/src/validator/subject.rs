//! Gives the released kinds of governance proposal and the registry's settings one interface.

use crate::error::Error;
use quorate_governance::ChainState;
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::decision::{APPROVAL_AHEAD_MS, Approval, Approvals, Decision};
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::validator::SeatChange;
use quorate_types::{Instruction, TimestampMs, ValidatorIndex};

/// The change that validators approve in a governance proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Subject<'a> {
    /// A change that has an instruction of its own.
    Decision(Decision<'a>),
    /// A setting, which a call of the registry changes.
    Setting(Setting),
}

impl<'a> From<Decision<'a>> for Subject<'a> {
    fn from(decision: Decision<'a>) -> Self {
        Self::Decision(decision)
    }
}

impl From<Setting> for Subject<'_> {
    fn from(setting: Setting) -> Self {
        Self::Setting(setting)
    }
}

impl<'a> Subject<'a> {
    /// Returns the change that an instruction proposes and its approvals, or `None` if it is no governance proposal.
    pub(super) fn split(instruction: &'a Instruction) -> Option<(Self, Approvals)> {
        if let Some(RegistryCall::SetSetting(setting, approvals)) = RegistryCall::of(instruction) {
            return Some((setting.into(), approvals));
        }
        instruction.decision().map(|(decision, approvals)| (decision.into(), approvals.clone()))
    }

    pub(super) fn of(instruction: &'a Instruction) -> Option<Self> {
        Self::split(instruction).map(|(subject, _)| subject)
    }

    /// Returns the proposal's instruction with these approvals and no other signature.
    pub(super) fn with(self, approvals: Vec<Approval>) -> Result<Instruction, Error> {
        let approvals = List::new(approvals)
            .map_err(|error| Error::Usage(format!("invalid list of approvals: {}", error.0)))?;
        Ok(match self {
            Self::Setting(setting) => RegistryCall::SetSetting(setting, approvals).instruction(),
            Self::Decision(Decision::Parameters(parameters, rules)) => {
                Instruction::SetParameters { parameters: Box::new(parameters.clone()), rules, approvals }
            }
            Self::Decision(Decision::Admin(account)) => Instruction::NameAdmin { account, approvals },
            Self::Decision(Decision::Contracts(settings)) => {
                Instruction::SetContracts { settings, approvals }
            }
            Self::Decision(Decision::Seat(SeatChange { leaves, card })) => Instruction::ChangeSeat {
                leaves,
                card: card.cloned().map(Box::new),
                approvals,
                presence: None,
            },
        })
    }

    pub(super) fn approve(
        self,
        chain: &ChainState,
        seat: ValidatorIndex,
        now: TimestampMs,
        identity: &SecretKey,
    ) -> Approval {
        match self {
            Self::Decision(decision) => decision.approve(chain.id, seat, now, identity),
            Self::Setting(setting) => {
                // No mempool holds a setting back until the date of its approvals, so they allow for a fast clock (V6).
                let earliest = chain.rules.decided_ms.0.saturating_add(1);
                let time = earliest.clamp(now.0.saturating_sub(APPROVAL_AHEAD_MS), now.0 + APPROVAL_AHEAD_MS);
                setting.approve(chain.id, seat, TimestampMs(time), identity)
            }
        }
    }

    pub(super) fn is_approved_by(self, approval: &Approval, chain: &ChainState) -> bool {
        match self {
            Self::Decision(decision) => decision.is_approved_by(approval, chain.id, &chain.set),
            Self::Setting(setting) => setting.is_approved_by(approval, chain.id, &chain.set),
        }
    }

    /// Returns the number of approvals that the proposal needs, and the time after which they must be dated.
    pub(super) fn needs(self, chain: &ChainState) -> Result<(usize, TimestampMs), Error> {
        Ok(match self {
            Self::Decision(decision) => (decision.approvers(&chain.set), chain.approved_after(decision)?),
            Self::Setting(_) => (chain.set.quorum().q(), chain.rules.decided_ms),
        })
    }
}
