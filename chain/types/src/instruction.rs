//! Instructions: what a transaction does, step by step.
//!
//! Each step acts for one account, the transaction's own unless it names another one, whose keys must then
//! have signed too. So the steps of several parties are one atomic unit: all of them take effect, or none.

pub use crate::limits::{
    DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, DECIMALS_MAX, INSTRUCTIONS_MAX, MEMO_BYTES_MAX,
    METADATA_BYTES_MAX, SYMBOL_BYTES_MAX,
};

use crate::codec::{Bytes, List, Text};
use crate::decision::{Approvals, Decision};
use crate::ids::{AccountId, Amount, AssetId, Digest, Height, OrganisationId, PublicKey};
use crate::parameters::Parameters;
use crate::state::{ACCOUNT_KEYS_MAX, AccountKey, AccountStatus, AssetRules, Roles};
use crate::validator::{Card, NAME_BYTES_MAX, Presence, SeatChange};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// An instruction, and the account for which it acts.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Step {
    /// Who acts; `None` is the transaction's account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<AccountId>,
    /// What it does.
    #[serde(flatten)]
    pub instruction: Instruction,
}

impl From<Instruction> for Step {
    /// A step of the transaction's account.
    fn from(instruction: Instruction) -> Self {
        Self { actor: None, instruction }
    }
}

impl Instruction {
    /// This instruction as a step of `actor`.
    #[must_use]
    pub const fn by(self, actor: AccountId) -> Step {
        Step { actor: Some(actor), instruction: self }
    }
}

/// What a step does. The discriminants are part of the signed bytes and never change meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(tag = "type", rename_all = "snake_case")]
#[repr(u8)]
pub enum Instruction {
    /// Makes an organisation. Of the chain's admins.
    RegisterOrganisation {
        /// The identity key that stands for it.
        organisation: OrganisationId,
        /// What people call it.
        name: Text<NAME_BYTES_MAX>,
    } = 8,
    /// Lets an organisation's accounts transact, or no longer. Of the chain's admins.
    SetOrganisationStatus {
        /// Which.
        organisation: OrganisationId,
        /// What it is from now on; nothing follows `closed`.
        status: AccountStatus,
    } = 9,
    /// Makes an account. Of admins; where the chain is open, of anyone for a member without organisation.
    RegisterAccount {
        /// Its first public key.
        account: AccountId,
        /// The organisation it acts for.
        organisation: Option<OrganisationId>,
        /// What it may do.
        roles: Roles,
    } = 16,
    /// Sets the keys that act for an account. Of the account itself, and of its admins.
    SetAccountKeys {
        /// Which.
        account: AccountId,
        /// All of them, ascending; empty: the one that the account is named after.
        keys: List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
        /// The weight that a transaction's signatures must reach.
        threshold: u16,
    } = 17,
    /// Sets what an account may do. Of its admins; the issuer's role is given and taken by the chain's.
    SetAccountRoles {
        /// Which.
        account: AccountId,
        /// All of them.
        roles: Roles,
    } = 18,
    /// Freezes, thaws or closes an account. Of its admins; an account may close itself. What is closed holds
    /// nothing and stays closed.
    SetAccountStatus {
        /// Which.
        account: AccountId,
        /// What it is from now on.
        status: AccountStatus,
    } = 19,
    /// Gives an account without organisation one. Of the chain's admins; an account that has transacted must sign it,
    /// too. Known from version 2 of the rules on.
    SetAccountOrganisation {
        /// Which.
        account: AccountId,
        /// The organisation it acts for from now on.
        organisation: OrganisationId,
    } = 20,
    /// Moves an amount of an asset from the acting account to another.
    Transfer {
        /// Who receives it. An account that is not there yet is made where the chain is open.
        to: AccountId,
        /// Which asset.
        asset: AssetId,
        /// How much; not zero.
        amount: Amount,
        /// Free bytes for the receiver.
        memo: Bytes<MEMO_BYTES_MAX>,
    } = 32,
    /// Makes an asset that the acting account issues; its id follows from issuer and symbol. Of issuers.
    CreateAsset {
        /// What people call it; one of an issuer's assets.
        symbol: Text<SYMBOL_BYTES_MAX>,
        /// How many decimals people see; at most 38.
        decimals: u8,
        /// What may happen to it.
        rules: AssetRules,
        /// The most that may ever be there at a time.
        supply_max: Option<Amount>,
        /// What the issuer holds from the start; may be zero.
        supply: Amount,
    } = 33,
    /// Makes more of an asset. Of its issuer, if its rules allow.
    Mint {
        /// Which asset.
        asset: AssetId,
        /// Who receives it.
        to: AccountId,
        /// How much; not zero.
        amount: Amount,
    } = 34,
    /// Destroys what the acting account holds of an asset, if its rules allow.
    Burn {
        /// Which asset.
        asset: AssetId,
        /// How much; not zero.
        amount: Amount,
    } = 35,
    /// Stops an account from sending and receiving an asset, or lets it again. Of the asset's issuer, if its
    /// rules allow.
    FreezeHolder {
        /// Which asset.
        asset: AssetId,
        /// Whose.
        holder: AccountId,
        /// Whether it is frozen from now on.
        frozen: bool,
    } = 36,
    /// Writes a data entry. Of its owner; where there is none, of the namespace's account.
    PutData {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// The new value.
        value: Bytes<DATA_VALUE_BYTES_MAX>,
    } = 48,
    /// Removes a data entry. Of its owner.
    DeleteData {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 49,
    /// Gives a data entry to another account. Of its owner.
    TransferData {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// Who owns it from now on.
        to: AccountId,
    } = 50,
    /// Records that the acting account knew a document at this height. Stays for ever.
    AnchorDocument {
        /// The document's hash, by whichever function its users agreed on.
        digest: Digest,
        /// Its length, bytes.
        size: u64,
        /// Free bytes: its name, type, function of the digest.
        metadata: Bytes<METADATA_BYTES_MAX>,
    } = 51,
    /// Fails unless an account holds so much.
    RequireBalance {
        /// Whose.
        account: AccountId,
        /// Of which asset.
        asset: AssetId,
        /// At least this.
        at_least: Amount,
    } = 64,
    /// Fails unless a data entry has this value.
    RequireData {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// BLAKE3 of the value; `None`: there must be no entry.
        digest: Option<Digest>,
    } = 65,
    /// Fails unless the block is below this height.
    RequireHeightBelow {
        /// The first height at which it fails.
        height: Height,
    } = 66,
    /// Gives a seat among the validators, takes one away, or gives it to another validator or new keys, from the next block on.
    /// Of a quorum of the validators' identity keys, or for new keys of the seat's own; alone in its block.
    ChangeSeat {
        /// The identity that loses its seat. Whoever is on the card takes its place, and may be the same with new keys.
        leaves: Option<PublicKey>,
        /// Who gets a seat, and with which keys.
        card: Option<Box<Card>>,
        /// Who has agreed.
        approvals: Approvals,
        /// With a card: that somebody holds its consensus key, and is there.
        presence: Option<Presence>,
    } = 80,
    /// Sets the chain's parameters and the version of its rules, from the next block on. Of a quorum of the validators'
    /// identity keys; alone in its block.
    SetParameters {
        /// All of them.
        parameters: Box<Parameters>,
        /// The version of the rules; never lower than before.
        rules: u16,
        /// Who has agreed.
        approvals: Approvals,
    } = 81,
    /// Makes an account an admin of the chain. Of a quorum of the validators' identity keys; alone in its block.
    NameAdmin {
        /// Which; it must not belong to an organisation. It is made if it is not there, and thawed if it is frozen.
        account: AccountId,
        /// Who has agreed.
        approvals: Approvals,
    } = 82,
}

impl Instruction {
    /// What it says if that is for the validators to decide, and who has agreed.
    #[must_use]
    pub fn decision(&self) -> Option<(Decision<'_>, &Approvals)> {
        match self {
            Self::SetParameters { parameters, rules, approvals } => {
                Some((Decision::Parameters(parameters, *rules), approvals))
            }
            Self::NameAdmin { account, approvals } => Some((Decision::Admin(*account), approvals)),
            Self::ChangeSeat { leaves, card, approvals, .. } => {
                Some((Decision::Seat(SeatChange { leaves: *leaves, card: card.as_deref() }), approvals))
            }
            _ => None,
        }
    }

    /// Which programs can read it: 1 is all, 2 those since 0.2.0, 3 those since 0.3.0. Others take its bytes for damaged.
    #[must_use]
    pub const fn readable_since(&self) -> u16 {
        match self {
            Self::ChangeSeat { .. } => 3,
            Self::SetAccountOrganisation { .. } | Self::SetParameters { .. } | Self::NameAdmin { .. } => 2,
            _ => 1,
        }
    }
}

/// Changes of the seats of [`crate::validator::fixture`], for tests of this and other crates.
pub mod fixture {
    use super::{Decision, Instruction, List, SeatChange};
    use crate::crypto::SecretKey;
    use crate::ids::{ChainId, TimestampMs};
    use crate::validator::fixture::{card, consensus_key, identity_key};
    use crate::validator::{Validator, ValidatorSet};

    /// Takes a member's seat away, gives one to the card of another (member, keys), or both; signed by all who must, and by
    /// the new key, at this time.
    ///
    /// # Panics
    /// When a member of `present` is none of the fixture's.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn change_seat(
        chain: ChainId,
        present: &ValidatorSet,
        leaves: Option<u16>,
        joins: Option<(u16, u16)>,
        at: TimestampMs,
    ) -> Instruction {
        let card = joins.map(|(identity, keys)| card(identity, keys));
        let change =
            SeatChange { leaves: leaves.map(|number| identity_key(number).public()), card: card.as_ref() };
        let identity = |seat: &Validator| {
            let number = seat.name.strip_prefix("validator-").and_then(|number| number.parse().ok());
            identity_key(number.expect("a member of the fixture"))
        };
        agreed(chain, present, change, at, identity, joins.map(|(_, keys)| consensus_key(keys)).as_ref())
    }

    /// A change with the approvals that it needs, and the new consensus key's signature.
    ///
    /// # Panics
    /// When `present` is empty.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn agreed(
        chain: ChainId,
        present: &ValidatorSet,
        change: SeatChange<'_>,
        at: TimestampMs,
        identity: impl Fn(&Validator) -> SecretKey,
        consensus: Option<&SecretKey>,
    ) -> Instruction {
        let decision = Decision::Seat(change);
        let own = decision.own_seat(present);
        let approvers = present.seats().filter(|(index, _)| own.is_none_or(|own| own == *index));
        let approvers = approvers.take(decision.approvers(present));
        let approvals = approvers.map(|(index, seat)| decision.approve(chain, index, at, &identity(seat)));
        Instruction::ChangeSeat {
            leaves: change.leaves,
            card: change.card.cloned().map(Box::new),
            approvals: List::new(approvals.collect()).expect("one at least"),
            presence: consensus.map(|key| change.attend(chain, at, key)),
        }
    }
}
