//! The operations of protocol version 4 on membership, controlled assets, holds and the chain's service.
//!
//! An [`Operation`] is a typed form of one `call_contract` step, which calls a built-in contract or an asset's ERC-20
//! token. The *actor* is the account for which the step acts.
//!
//! The registry (membership and settings), the escrow (holds, which are amounts locked for a conditional payment) and the
//! service (an application's own state machine) are built-in contracts at fixed addresses. A *controlled asset* is one
//! whose issuer has *powers*, such as forcing transfers, and its *office* is the right to use them. A native account or
//! asset is *linked* once the chain has recorded its derived Ethereum address.

pub(crate) mod calls;
mod errors;

pub use calls::{HashLock, hold_id};
pub use errors::{explain_service_failure, explain_system_error, explain_system_failure};

use crate::contract_calls::ESTIMATED_GAS;
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{
    ESCROW, INPUT_BYTES_MAX, REGISTRY, SERVICE, account_address, asset_address, encode_call,
};
use quorate_types::registry::RegistryCall;
use quorate_types::state::Powers;
use quorate_types::{
    AccountId, Address, Amount, AssetId, Instruction, OrganisationId, Step, TimestampMs, Word,
};
use serde::{Deserialize, Serialize};

/// The maximum size of a forced transfer's reason, in bytes.
pub const REASON_BYTES_MAX: usize = 256;
/// The default gas limit for a service's empty operation. It covers reading the longest value and replying with it.
const SERVICE_GAS: u64 = 200_000;
/// The further gas for each byte of a service's operation, which covers storing that byte.
const SERVICE_BYTE_GAS: u64 = 16;

/// An operation of protocol version 4.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "snake_case", deny_unknown_fields)]
#[non_exhaustive]
pub enum Operation {
    /// Registers an Ethereum wallet as a member of the acting admin's organisation.
    AdmitWallet {
        /// The wallet's Ethereum address.
        wallet: Address,
    },
    /// Lets the actor's organisation manage the account, which includes replacing its keys.
    Consent {
        /// The organisation to which the account belongs.
        organisation: OrganisationId,
    },
    /// Moves an account to another organisation or to none. The account and each admin who agrees need this same step in one
    /// transaction.
    MoveAccount {
        /// The account that moves.
        account: AccountId,
        /// The new organisation, or `null` for none.
        organisation: Option<OrganisationId>,
    },
    /// Removes an account that has not consented from its organisation.
    DismissAccount {
        /// The account to remove.
        account: AccountId,
    },
    /// Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later.
    ControlAsset {
        /// The asset's id.
        asset: AssetId,
        /// The powers that the issuer keeps, which include `mint` and `freeze` only if they are listed.
        powers: Powers,
    },
    /// Adds an account to the approved holders of a controlled asset, or removes it.
    ApproveHolder {
        /// The asset's id.
        asset: AssetId,
        /// The holder's account.
        holder: AccountId,
        /// Whether the account may receive the asset.
        approved: bool,
    },
    /// Pauses a controlled asset, or ends its pause.
    PauseAsset {
        /// The asset's id.
        asset: AssetId,
        /// Whether only forced transfers can happen.
        paused: bool,
    },
    /// Moves a holder's balance of a controlled asset without its signature.
    ForceTransfer {
        /// The asset's id.
        asset: AssetId,
        /// The account that loses the amount.
        holder: AccountId,
        /// The account that receives the amount. A native account must be linked.
        to: AccountId,
        /// The amount to move.
        amount: Amount,
        /// The public reason, such as the number of a court order. It must not be empty.
        reason: Text<REASON_BYTES_MAX>,
    },
    /// Takes an amount of a controlled asset out of a hold.
    ForceTransferFromHold {
        /// The asset's id.
        asset: AssetId,
        /// The hold's id.
        hold: Word,
        /// The account that receives the amount. A native account must be linked.
        to: AccountId,
        /// The amount to move.
        amount: Amount,
        /// The public reason, such as the number of a court order. It must not be empty.
        reason: Text<REASON_BYTES_MAX>,
    },
    /// Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too.
    SetDelegate {
        /// The asset's id.
        asset: AssetId,
        /// The delegate's account, which can be a contract. A native account must be linked.
        delegate: AccountId,
        /// The granted powers. An empty list removes the delegate.
        powers: Powers,
        /// The total that the delegate may mint from now on.
        #[serde(default)]
        mint_limit: Amount,
    },
    /// Gives up powers over a controlled asset for ever.
    RenouncePowers {
        /// The asset's id.
        asset: AssetId,
        /// The powers to give up.
        powers: Powers,
    },
    /// Offers the office of a controlled asset to another issuer, or withdraws the offer.
    OfferOffice {
        /// The asset's id.
        asset: AssetId,
        /// The successor's account, or `null` to withdraw the offer.
        to: Option<AccountId>,
    },
    /// Takes the office of a controlled asset that was offered to the actor, and cancels all delegations.
    AcceptOffice {
        /// The asset's id.
        asset: AssetId,
    },
    /// Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step.
    ApproveEscrow {
        /// The asset's id.
        asset: AssetId,
        /// The amount that the following holds may take.
        amount: Amount,
    },
    /// Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both.
    CreateHold {
        /// The id of the native asset or of a linked asset.
        asset: AssetId,
        /// The amount to hold.
        amount: Amount,
        /// The account that a claim or the arbiter's release pays. A native account must be linked.
        beneficiary: AccountId,
        /// The block time from which the hold can only be refunded, in Unix milliseconds. It is rounded down to a second.
        deadline_ms: TimestampMs,
        /// The SHA-256 digest of the 32 bytes that claim the hold.
        digest: Option<Word>,
        /// The account that may decide the hold for either party.
        arbiter: Option<AccountId>,
        /// Any value that tells the actor's holds with equal terms apart. The default is zero.
        salt: Option<Word>,
    },
    /// Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction.
    ClaimHold {
        /// The hold's id.
        hold: Word,
        /// The 32 bytes that hash to the hold's digest.
        preimage: Word,
    },
    /// Decides a hold for its beneficiary, as its arbiter.
    ReleaseHold {
        /// The hold's id.
        hold: Word,
    },
    /// Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can.
    RefundHold {
        /// The hold's id.
        hold: Word,
    },
    /// Pays a decided hold. Any account can do that.
    PayHold {
        /// The hold's id.
        hold: Word,
    },
    /// Frees the storage of an empty hold after its deadline, as its payer.
    ForgetHold {
        /// The hold's id.
        hold: Word,
    },
    /// Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each byte.
    CallService {
        /// The operation in the service's own format.
        operation: Bytes<INPUT_BYTES_MAX>,
    },
}

fn address(account: AccountId) -> Word {
    account_address(account).into()
}

impl From<Operation> for Step {
    /// Creates a step that acts for the transaction's sender, and whose gas is yet to be estimated.
    fn from(operation: Operation) -> Self {
        operation.instruction().into()
    }
}

impl Operation {
    /// Returns the operation's `call_contract` instruction. Its gas is yet to be estimated, unless it calls the service.
    #[must_use]
    pub fn instruction(&self) -> Instruction {
        self.instruction_with_gas(None)
    }

    /// Returns the instruction with this gas limit, or else with that of [`Self::instruction`].
    #[must_use]
    pub fn instruction_with_gas(&self, gas: Option<u64>) -> Instruction {
        let (address, input) = self.call();
        let value = match self {
            Self::CreateHold { asset: AssetId::NATIVE, amount, .. } => *amount,
            _ => Amount(0),
        };
        // The gas of a service's operation is not estimated. That would cost round trips, and a node with an outdated state
        // could report a failure, which would stop the operation from being sent.
        let default = if address == SERVICE {
            SERVICE_GAS + SERVICE_BYTE_GAS * input.len() as u64
        } else {
            ESTIMATED_GAS
        };
        Instruction::CallContract {
            address,
            value,
            gas: gas.unwrap_or(default),
            input: Bytes::new(input).unwrap_or_default(),
        }
    }

    /// Returns the id of the hold that this operation creates if `payer` is its actor, or `None` for any other operation.
    #[must_use]
    pub fn hold_id(&self, payer: AccountId) -> Option<Word> {
        hold_id(&self.instruction().into(), payer)
    }

    /// Returns the contract that the operation calls, and the call's input.
    fn call(&self) -> (Address, Vec<u8>) {
        let registry = |call: RegistryCall| (REGISTRY, call.encode());
        let token =
            |asset, function, words: &[Word]| (asset_address(asset), encode_call(function, words, None));
        let escrow = |function, words: &[Word]| (ESCROW, encode_call(function, words, None));
        match *self {
            Self::AdmitWallet { wallet } => registry(RegistryCall::Admit(wallet)),
            Self::Consent { organisation } => registry(RegistryCall::Consent(organisation)),
            Self::MoveAccount { account, organisation } => {
                registry(RegistryCall::Move(account, organisation))
            }
            Self::DismissAccount { account } => registry(RegistryCall::Dismiss(account)),
            Self::ControlAsset { asset, powers } => {
                registry(RegistryCall::ControlAsset(asset_address(asset), powers))
            }
            Self::ApproveHolder { asset, holder, approved } => {
                token(asset, "setApproved(address,bool)", &[address(holder), u128::from(approved).into()])
            }
            Self::PauseAsset { asset, paused } => {
                token(asset, if paused { "pause()" } else { "unpause()" }, &[])
            }
            Self::ForceTransfer { asset, holder, to, amount, ref reason } => {
                let function = "forcedTransfer(address,address,uint256,string)";
                let words = [address(holder), address(to), amount.0.into()];
                (asset_address(asset), encode_call(function, &words, Some(reason.as_bytes())))
            }
            Self::ForceTransferFromHold { asset, hold, to, amount, ref reason } => {
                let function = "forcedTransferFromHold(bytes32,address,uint256,string)";
                let words = [hold, address(to), amount.0.into()];
                (asset_address(asset), encode_call(function, &words, Some(reason.as_bytes())))
            }
            Self::SetDelegate { asset, delegate, powers, mint_limit } => {
                let words = [address(delegate), powers.into(), mint_limit.0.into()];
                token(asset, "setDelegate(address,uint8,uint128)", &words)
            }
            Self::RenouncePowers { asset, powers } => token(asset, "renounce(uint8)", &[powers.into()]),
            Self::OfferOffice { asset, to } => {
                token(asset, "offerOffice(address)", &[to.map_or(Word::ZERO, address)])
            }
            Self::AcceptOffice { asset } => token(asset, "acceptOffice()", &[]),
            Self::ApproveEscrow { asset, amount } => {
                token(asset, "approve(address,uint256)", &[ESCROW.into(), amount.0.into()])
            }
            Self::CreateHold { asset, amount, beneficiary, deadline_ms, digest, arbiter, salt } => {
                let words = [
                    if asset == AssetId::NATIVE { Word::ZERO } else { asset_address(asset).into() },
                    amount.0.into(),
                    address(beneficiary),
                    u128::from(deadline_ms.0 / 1_000).into(),
                    digest.unwrap_or_default(),
                    arbiter.map_or(Word::ZERO, address),
                    salt.unwrap_or_default(),
                ];
                escrow("createHold(address,uint128,address,uint64,bytes32,address,bytes32)", &words)
            }
            Self::ClaimHold { hold, preimage } => escrow("claim(bytes32,bytes32)", &[hold, preimage]),
            Self::ReleaseHold { hold } => escrow("release(bytes32)", &[hold]),
            Self::RefundHold { hold } => escrow("refund(bytes32)", &[hold]),
            Self::PayHold { hold } => escrow("pay(bytes32)", &[hold]),
            Self::ForgetHold { hold } => escrow("forget(bytes32)", &[hold]),
            Self::CallService { ref operation } => (SERVICE, operation.to_vec()),
        }
    }
}
