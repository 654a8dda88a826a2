//! A common interface for the two forms of governance proposal. Some have an instruction of their own, and the others are
//! calls of the registry, the built-in contract that stores the settings of protocol version 4.

use quorate_types::codec::{DecodeError, List, encode};
use quorate_types::decision::{Approval, Approvals, GovernanceProposal};
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::validator::ValidatorSetChange;
use quorate_types::{ChainId, Digest, Instruction, ValidatorSet};

/// The number of hexadecimal digits by which people name a proposal. With fewer, a member could craft another proposal with
/// the same ones.
pub const ID_DIGITS: usize = 32;

pub(super) fn shortened(id: Digest) -> String {
    id.to_string().chars().take(ID_DIGITS).collect()
}

/// The change that validators approve in a governance proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject<'a> {
    /// A change that has an instruction of its own.
    Decision(GovernanceProposal<'a>),
    /// A setting, which a call of the registry changes.
    Setting(Setting),
}

impl<'a> From<GovernanceProposal<'a>> for Subject<'a> {
    fn from(decision: GovernanceProposal<'a>) -> Self {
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
    #[must_use]
    pub fn split(instruction: &'a Instruction) -> Option<(Self, Approvals)> {
        if let Some(RegistryCall::SetSetting(setting, approvals)) = RegistryCall::of(instruction) {
            return Some((setting.into(), approvals));
        }
        instruction.decision().map(|(decision, approvals)| (decision.into(), approvals.clone()))
    }

    /// Returns the change that an instruction proposes, or `None` if it is no governance proposal.
    #[must_use]
    pub fn of(instruction: &'a Instruction) -> Option<Self> {
        Self::split(instruction).map(|(subject, _)| subject)
    }

    /// Returns the proposal's instruction with these approvals and no other signature.
    ///
    /// # Errors
    /// Fails if there is no approval, or more than a validator set has members.
    pub fn with(self, approvals: Vec<Approval>) -> Result<Instruction, DecodeError> {
        let approvals = List::new(approvals)?;
        Ok(match self {
            Self::Setting(setting) => RegistryCall::SetSetting(setting, approvals).instruction(),
            Self::Decision(GovernanceProposal::Parameters(parameters, rules)) => {
                Instruction::SetParameters { parameters: Box::new(parameters.clone()), rules, approvals }
            }
            Self::Decision(GovernanceProposal::Admin(account)) => {
                Instruction::NameAdmin { account, approvals }
            }
            Self::Decision(GovernanceProposal::Contracts(settings)) => {
                Instruction::SetContracts { settings, approvals }
            }
            Self::Decision(GovernanceProposal::Seat(ValidatorSetChange { leaves, card })) => {
                Instruction::ChangeSeat {
                    leaves,
                    card: card.cloned().map(Box::new),
                    approvals,
                    presence: None,
                }
            }
        })
    }

    /// Returns the proposal's id, which is a hash of the chain id and of the whole change.
    #[must_use]
    pub fn id(self, chain: ChainId) -> Digest {
        let unsigned = self.with(vec![Approval::default()]).ok();
        Digest(blake3::derive_key("quorate governance proposal", &encode(&(chain, unsigned))))
    }

    /// Returns the digits of the id that commands show and accept.
    #[must_use]
    pub fn short_id(self, chain: ChainId) -> String {
        shortened(self.id(chain))
    }

    /// Checks whether the validator that `approval` names has signed this proposal. It does not check the approval's time.
    #[must_use]
    pub fn is_approved_by(self, approval: &Approval, chain: ChainId, set: &ValidatorSet) -> bool {
        match self {
            Self::Decision(decision) => decision.is_approved_by(approval, chain, set),
            Self::Setting(setting) => setting.is_approved_by(approval, chain, set),
        }
    }

    /// Returns the number of approvals that the proposal needs.
    #[must_use]
    pub fn needed(self, set: &ValidatorSet) -> usize {
        match self {
            Self::Decision(decision) => decision.approvers(set),
            Self::Setting(_) => set.quorum().q(),
        }
    }
}
