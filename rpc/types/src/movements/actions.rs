//! Actions, which report what a call of a built-in contract of protocol version 4 did, beyond changing balances.
//!
//! They concern *controlled assets*, whose issuer can force transfers, and *holds*. A hold is an amount that the escrow
//! contract keeps until a hash preimage, an arbiter or a deadline decides whether the beneficiary or the payer gets it.

use super::display_text;
use crate::system_state::PartyView;
use quorate_types::contracts::{ESCROW, account_address, asset_address};
use quorate_types::{AccountId, Address, Amount, AssetId, TimestampMs, Word};
use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// The type of an action.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ActionKind {
    /// An issuer or its delegate moved a holder's balance, or a part of a hold.
    #[default]
    ForcedTransfer,
    /// A call minted a controlled asset.
    TokenMinted,
    /// A call burned a controlled asset.
    TokenBurned,
    /// A payer moved an amount into the escrow.
    HoldCreated,
    /// The preimage decided a hold for its beneficiary.
    HoldClaimed,
    /// The arbiter decided a hold for its beneficiary.
    HoldReleased,
    /// A hold was decided for its payer.
    HoldRefunded,
    /// The escrow paid a decided hold.
    HoldPaid,
    /// An account left its organisation or was dismissed, and now has none.
    AccountLeft,
}

impl ActionKind {
    /// The names of all types, in the order of the variants.
    pub(crate) const NAMES: [&str; 9] = [
        "forced_transfer",
        "token_minted",
        "token_burned",
        "hold_created",
        "hold_claimed",
        "hold_released",
        "hold_refunded",
        "hold_paid",
        "account_left",
    ];

    /// Returns the name that JSON and queries use, such as `hold_created`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}

impl FromStr for ActionKind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        crate::json::read(&name.into())
            .map_err(|_| format!("unknown action {name:?}. The actions are {}", Self::NAMES.join(", ")))
    }
}

/// A forced transfer, a mint or burn by a call, a change of a hold, or an account's departure from its organisation.
///
/// Fields that do not apply are omitted. A party's `account` is `null` if only its reserved Ethereum address is known.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Action {
    /// The type of the action.
    #[serde(rename = "type")]
    pub kind: ActionKind,
    /// The asset's Ethereum address, which is zero for the native asset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<Address>,
    /// The asset's id. It can be absent if the transaction changed no balance of that asset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asset: Option<AssetId>,
    /// The amount that moved, in the asset's smallest unit. The decision on a hold moves nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<Amount>,
    /// The holder that lost the amount, the hold's payer, or the account that left its organisation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<PartyView>,
    /// The account that received the amount, or the beneficiary of a hold that was created or decided.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<PartyView>,
    /// The beneficiary of the hold from which a forced transfer took the amount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beneficiary: Option<PartyView>,
    /// The hold's arbiter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arbiter: Option<PartyView>,
    /// The issuer or delegate that forced the transfer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<PartyView>,
    /// The hold's id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<Word>,
    /// The reason for a forced transfer, which is a user's unescaped text. A reason that is not UTF-8 or that contains a zero
    /// byte is given in hexadecimal after `0x`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The block time from which a new hold can only be refunded, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline_ms: Option<TimestampMs>,
    /// The SHA-256 digest whose preimage claims a new hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<Word>,
    /// The preimage that claimed the hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preimage: Option<Word>,
}

impl Action {
    /// Returns the value that the field `token` has for an asset.
    #[must_use]
    pub fn token_of(asset: AssetId) -> Address {
        if asset == AssetId::NATIVE { Address::default() } else { asset_address(asset) }
    }

    /// Returns all parties that the action names.
    pub fn parties(&self) -> impl Iterator<Item = &PartyView> {
        [&self.from, &self.to, &self.beneficiary, &self.arbiter, &self.by].into_iter().flatten()
    }

    /// Returns whether an account is one of the parties.
    #[must_use]
    pub fn names(&self, account: AccountId) -> bool {
        let address = account_address(account);
        self.parties().any(|party| party.ethereum_address == address)
    }

    /// Fills in the missing ids of the parties and the asset. `owner` returns the id to which a reserved address belongs.
    pub fn identify(&mut self, owner: &mut dyn FnMut(Address) -> Option<[u8; 32]>) {
        let parties = [&mut self.from, &mut self.to, &mut self.beneficiary, &mut self.arbiter, &mut self.by];
        // A payer can name any address as the arbiter, even that of an asset.
        for party in parties.into_iter().flatten().filter(|party| !party.ethereum_address.is_asset()) {
            party.account = party.account.or_else(|| owner(party.ethereum_address).map(AccountId));
        }
        self.asset = self.asset.or_else(|| match self.token? {
            token if token.is_asset() => owner(token).map(AssetId),
            _ => Some(AssetId::NATIVE),
        });
    }

    /// Returns the accounts whose balances the action lowers and raises, one of which can be the escrow.
    pub(crate) fn debited_and_credited(&self) -> [Option<AccountId>; 2] {
        let [from, to] = [self.from, self.to].map(|party| party?.account);
        match self.kind {
            _ if self.amount.is_none_or(|amount| amount.0 == 0) => [None, None],
            ActionKind::HoldCreated => [from, Some(ESCROW.account())],
            _ if self.hold.is_some() => [Some(ESCROW.account()), to],
            _ => [from, to],
        }
    }

    /// Describes the action in one line, with control characters escaped. The line has the amount if the asset's `decimals`
    /// are given.
    #[must_use]
    pub fn describe(&self, decimals: Option<u8>) -> String {
        let name = |party: PartyView| match party.account {
            Some(account) if party.ethereum_address.is_reserved() => account.bech32m(),
            _ => party.ethereum_address.checksummed(),
        };
        // The quotes keep a reason from imitating a further action.
        let quoted =
            |reason: &String| format!("\"{}\"", display_text(reason.as_bytes()).replace('"', "\"\""));
        let is_payment = matches!(self.kind, ActionKind::ForcedTransfer | ActionKind::HoldPaid);
        let (from, to) = match self.hold {
            Some(_) if is_payment => ("payer", "to"),
            Some(_) => ("payer", "beneficiary"),
            None if self.kind == ActionKind::AccountLeft => ("account", "to"),
            None => ("from", "to"),
        };
        let facts = [
            ("amount", self.amount.zip(decimals).map(|(amount, decimals)| amount.with_decimals(decimals))),
            (from, self.from.map(name)),
            (to, self.to.map(name)),
            ("beneficiary", self.beneficiary.map(name)),
            ("arbiter", self.arbiter.map(name)),
            ("by", self.by.map(name)),
            ("hold", self.hold.map(|hold| hold.to_string())),
            ("reason", self.reason.as_ref().map(quoted)),
        ];
        let facts: Vec<_> =
            facts.into_iter().filter_map(|(label, value)| Some(format!("{label} {}", value?))).collect();
        format!("{}: {}", self.kind.name().replace('_', " "), facts.join(", "))
    }
}

#[test]
fn each_name_belongs_to_its_kind() {
    for name in ActionKind::NAMES {
        assert_eq!(name.parse().map(ActionKind::name), Ok(name));
    }
}
