//! Calls of the registry, a built-in system contract that handles accounts' organisations and the chain's settings from
//! protocol version 4. Transactions call it like any other contract, with Solidity's ABI encoding.
//!
//! A call to the registry's address succeeds without any effect in version 3, so check the chain's version first.

// Protocol rules V5 to V10 and V15 in `docs/internals/version-4.md`. `contracts/Registry.sol` has the same interface
// for Ethereum tools.

use crate::codec::{Bytes, decode, encode};
use crate::contracts::{
    Arguments, BASE_GAS, BLOCK_INTERVAL_MS_MAX, CODE_BYTES_MAX, CODE_SETTING_BYTES_MAX, REGISTRY,
    encode_call, selector,
};
use crate::crypto::{SecretKey, strict};
use crate::governance::{Approval, Approvals};
use crate::ids::{AccountId, Address, Amount, ChainId, OrganisationId, TimestampMs, ValidatorIndex, Word};
use crate::instruction::Instruction;
use crate::service::ServiceId;
use crate::state::Powers;
use crate::state::membership::EXPLICIT_CONSENT;
use crate::state::settings::{BLOCK_INTERVAL_SLOT, CODE_BYTES_SLOT};
use crate::validator::ValidatorSet;
use serde::Serialize;

/// The gas that every call uses beyond its intrinsic gas.
pub const CALL_GAS: u64 = 30_000;
/// The gas for verifying one approval of a setting.
const APPROVAL_GAS: u64 = 5_000;
/// The highest intrinsic gas of one byte of input (EIP-7623).
const INPUT_BYTE_GAS: u64 = 40;
/// The signing tag of a setting's approvals. It works like the tag of a `Domain`, but protocol version 4 adds no
/// variant to that enum (V1).
const SETTING_TAG: &[u8] = b"quorate/setting/1\0";

const SET_SETTING: &str = "setSetting(bytes32,uint256,bytes)";
const ADMIT: &str = "admit(address)";
const CONSENT: &str = "consent(bytes32)";
const MOVE: &str = "move(bytes32,bytes32)";
const DISMISS: &str = "dismiss(bytes32)";
const CONTROL_ASSET: &str = "controlAsset(address,uint8)";

/// A setting of the chain with its value. A quorum of the validators changes it. Its JSON form is only the value.
///
/// The registry rejects a call with a value that is out of range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Setting {
    /// Whether an account consents to its organisation only explicitly, and not by its first transaction.
    ExplicitConsent(bool),
    /// The service that executes the chain's operations.
    Service(ServiceId),
    /// The maximum size of a contract's code, from 24,576 to 131,072 bytes. It cannot be lowered.
    CodeBytesMax(u32),
    /// The minimum time between two blocks that are not full, from 0 to 10,000 milliseconds.
    BlockIntervalMs(u32),
}

impl Setting {
    /// Returns the setting's name, such as `explicit_consent`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ExplicitConsent(_) => "explicit_consent",
            Self::Service(_) => "service",
            Self::CodeBytesMax(_) => "code_bytes_max",
            Self::BlockIntervalMs(_) => "block_interval_ms",
        }
    }

    /// Returns the setting's value as the command line writes it, such as `true`, `kv:1` or `1000`.
    #[must_use]
    pub fn value(self) -> String {
        match self {
            Self::ExplicitConsent(is_on) => is_on.to_string(),
            Self::Service(id) => id.to_string(),
            Self::CodeBytesMax(number) | Self::BlockIntervalMs(number) => number.to_string(),
        }
    }

    /// Returns the setting's name, which is also its slot, and its value.
    pub fn words(self) -> [Word; 2] {
        match self {
            Self::ExplicitConsent(is_on) => [Word(EXPLICIT_CONSENT), u128::from(is_on).into()],
            Self::Service(id) => [ServiceId::SETTING, id.word()],
            Self::CodeBytesMax(bytes) => [Word(CODE_BYTES_SLOT), u128::from(bytes).into()],
            Self::BlockIntervalMs(ms) => [Word(BLOCK_INTERVAL_SLOT), u128::from(ms).into()],
        }
    }

    fn from_words([name, value]: [Word; 2]) -> Option<Self> {
        if name == ServiceId::SETTING {
            return ServiceId::from_word(value).map(Self::Service);
        }
        let number = u32::try_from(value.to_u128()?).ok()?;
        let is_code_size = (CODE_BYTES_MAX..=CODE_SETTING_BYTES_MAX).contains(&(number as usize));
        match name.0 {
            EXPLICIT_CONSENT if number <= 1 => Some(Self::ExplicitConsent(number == 1)),
            CODE_BYTES_SLOT if is_code_size => Some(Self::CodeBytesMax(number)),
            BLOCK_INTERVAL_SLOT if number <= BLOCK_INTERVAL_MS_MAX => Some(Self::BlockIntervalMs(number)),
            _ => None,
        }
    }

    /// Returns the bytes that a validator signs to approve the setting at `time_ms`.
    #[must_use]
    pub fn signed_bytes(self, chain: ChainId, time_ms: TimestampMs) -> Vec<u8> {
        [SETTING_TAG, &encode(&(chain, self.words(), time_ms))].concat()
    }

    /// Signs an approval of the setting with the identity key of the validator at index `seat`.
    #[must_use]
    pub fn approve(
        self,
        chain: ChainId,
        seat: ValidatorIndex,
        time_ms: TimestampMs,
        identity: &SecretKey,
    ) -> Approval {
        Approval { seat, time_ms, signature: identity.sign_bytes(&self.signed_bytes(chain, time_ms)) }
    }

    /// Returns whether the validator that `approval` names has signed this setting. It does not check the approval's time.
    #[must_use]
    pub fn is_approved_by(self, approval: &Approval, chain: ChainId, set: &ValidatorSet) -> bool {
        let message = self.signed_bytes(chain, approval.time_ms);
        set.get(approval.seat)
            .is_some_and(|validator| strict(validator.identity, &message, &approval.signature))
    }
}

/// A call of the registry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegistryCall {
    /// Changes a setting from the next block.
    SetSetting(Setting, Approvals),
    /// Registers a wallet as a member of the calling admin's organisation.
    Admit(Address),
    /// Lets this organisation, to which the caller belongs, manage the caller's account.
    Consent(OrganisationId),
    /// Moves an account to another organisation or to none. All parties make this call in one transaction.
    Move(AccountId, Option<OrganisationId>),
    /// Removes an account that has not consented from its organisation.
    Dismiss(AccountId),
    /// Gives the issuer of the asset at this address powers over it.
    ControlAsset(Address, Powers),
}

/// Returns an organisation's id as a word, which is 0 for none.
pub fn organisation_word(organisation: Option<OrganisationId>) -> Word {
    organisation.map_or(Word::ZERO, |id| Word(id.0))
}

impl RegistryCall {
    /// Returns the call that a `call_contract` instruction makes, if it is a valid call of the registry.
    #[must_use]
    pub fn of(instruction: &Instruction) -> Option<Self> {
        match instruction {
            Instruction::CallContract { address: REGISTRY, value: Amount(0), input, .. } => {
                Self::decode(input)
            }
            _ => None,
        }
    }

    /// Returns the instruction that makes this call, with enough gas.
    #[must_use]
    pub fn instruction(&self) -> Instruction {
        // This cannot fail: even the approvals of the largest validator set take only a sixth of the input's size
        // limit.
        let input = Bytes::new(self.encode()).unwrap_or_default();
        let gas = BASE_GAS + INPUT_BYTE_GAS * input.len() as u64 + self.gas();
        Instruction::CallContract { address: REGISTRY, value: Amount(0), gas, input }
    }

    /// Returns the gas that the call uses beyond its intrinsic gas.
    pub fn gas(&self) -> u64 {
        match self {
            Self::SetSetting(_, approvals) => CALL_GAS + APPROVAL_GAS * approvals.len() as u64,
            _ => CALL_GAS,
        }
    }

    /// Returns the call's input.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        match self {
            Self::SetSetting(setting, approvals) => {
                encode_call(SET_SETTING, &setting.words(), Some(&encode(approvals)))
            }
            Self::Admit(wallet) => encode_call(ADMIT, &[(*wallet).into()], None),
            Self::Consent(organisation) => encode_call(CONSENT, &[Word(organisation.0)], None),
            Self::Move(account, to) => encode_call(MOVE, &[Word(account.0), organisation_word(*to)], None),
            Self::Dismiss(account) => encode_call(DISMISS, &[Word(account.0)], None),
            Self::ControlAsset(token, powers) => {
                encode_call(CONTROL_ASSET, &[(*token).into(), (*powers).into()], None)
            }
        }
    }

    /// Reads a call's input, which must be exactly what [`Self::encode`] returns.
    #[must_use]
    pub fn decode(input: &[u8]) -> Option<Self> {
        let (function, arguments) = input.split_first_chunk()?;
        let mut arguments = Arguments::new(arguments);
        let first = arguments.word()?;
        let functions = [SET_SETTING, ADMIT, CONSENT, MOVE, DISMISS, CONTROL_ASSET];
        let call = match functions.into_iter().find(|signature| selector(signature) == *function)? {
            SET_SETTING => {
                let setting = Setting::from_words([first, arguments.word()?])?;
                Self::SetSetting(setting, decode(arguments.tail()?).ok()?)
            }
            ADMIT => Self::Admit(Address::from_word(first)),
            CONSENT => Self::Consent(OrganisationId(first.0)),
            MOVE => {
                let to = arguments.word()?;
                Self::Move(AccountId(first.0), (to != Word::ZERO).then_some(OrganisationId(to.0)))
            }
            DISMISS => Self::Dismiss(AccountId(first.0)),
            _ => Self::ControlAsset(Address::from_word(first), Powers::from_bits(arguments.number()?)?),
        };
        (call.encode() == input).then_some(call)
    }
}
