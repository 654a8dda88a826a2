//! Decides whether a payee can spend what it receives. The SDKs, the commands and `prepare_tx` apply this rule.
//!
//! No payment may go to an address that belongs to nobody, which [`check_spendable`] finds without a node. An address that was
//! written without a checksum may also be mistyped, so its account must exist, which [`check_exists`] decides.

use crate::contracts::{AnyAddress, EthereumAddress, EthereumAddressView};
use crate::operations::calls::SystemCall;
pub use crate::token_call::{recipient_in, token_recipient};
use quorate_types::contracts::{CREATE2_FACTORY, ESCROW, MULTICALL3, REGISTRY, SERVICE};
use quorate_types::{AccountId, Address, AssetId, Instruction, Step, Word};
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::str::FromStr;

/// Ethereum reserves the addresses below this number for precompiled contracts.
const PRECOMPILES_END: u128 = 1 << 16;
const ASSET_ID: &str = "an asset's id";
const NO_CHECKSUM: &str = "and its address came without a checksum, so a typing error would lose the money. Ask the payee \
                           for the form quorate1…, or 0x… in mixed case";

/// An account's address as somebody has written it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Payee {
    /// The account.
    pub account: AccountId,
    /// Whether the address was written in a form that reveals typing errors.
    pub has_checksum: bool,
}

impl Payee {
    /// Describes an account that was parsed from `text`.
    #[must_use]
    pub fn written(account: AccountId, text: &str) -> Self {
        let has_checksum = match account.wallet_address().filter(|_| text.starts_with("0x")) {
            Some(address) => text == address.checksummed(),
            None => text.get(..8).is_some_and(|prefix| prefix.eq_ignore_ascii_case("quorate1")),
        };
        Self { account, has_checksum }
    }

    /// Returns the account if its address had a checksum.
    #[must_use]
    pub fn checksummed(self) -> Option<AccountId> {
        self.has_checksum.then_some(self.account)
    }
}

impl FromStr for Payee {
    type Err = <AccountId as FromStr>::Err;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(Self::written(text.parse()?, text))
    }
}

/// Returns the payee's address in the JSON of a step or a payment.
#[must_use]
pub fn written_payee(fields: &Map<String, Value>) -> Option<&str> {
    fields.get("to").or_else(|| fields.get("beneficiary"))?.as_str()
}

/// Returns the payee of an ERC-20 transfer, if `written` is a form of its address. A reserved address stands for its account.
#[must_use]
pub fn token_payee(call: &Instruction, written: &str) -> Option<Payee> {
    let written = written.trim();
    let address: AnyAddress = written.parse().ok()?;
    (token_recipient(call) == Some(address.ethereum())).then(|| Payee::written(address.account(), written))
}

/// Returns the payees of ERC-20 transfers that were written without a checksum, apart from those that an earlier step
/// registers. Those accounts must exist. Each item of `written` pairs an instruction with an argument as the user wrote it.
/// Arguments other than the payee are ignored, so a caller can pass one item for each.
pub fn unchecked_token_payees<'a>(
    written: impl IntoIterator<Item = (&'a Instruction, Option<&'a str>)>,
) -> BTreeSet<AccountId> {
    unregistered(written.into_iter().map(|(call, text)| {
        let payee = text.and_then(|text| token_payee(call, text));
        (call, payee.filter(|payee| !payee.has_checksum).map(|payee| payee.account))
    }))
}

/// Returns the query whose response [`check_exists`] needs.
#[must_use]
pub fn lookup(payee: AccountId) -> EthereumAddress {
    let reserved = payee.wallet_address().filter(|address| address.is_reserved());
    EthereumAddress::new(reserved.map_or(AnyAddress::Account(payee), AnyAddress::Ethereum))
}

/// Returns the payee and the asset of a transfer or a mint.
const fn payment(instruction: &Instruction) -> Option<(AccountId, AssetId)> {
    match *instruction {
        Instruction::Transfer { to, asset, .. } | Instruction::Mint { to, asset, .. } => Some((to, asset)),
        _ => None,
    }
}

/// Returns the address that a call of a built-in contract pays: the beneficiary of a new hold (an amount in escrow), or the
/// recipient of an issuer's forced transfer or mint.
fn system_recipient(instruction: &Instruction) -> Option<Address> {
    let call = SystemCall::of(instruction)?;
    let position = match call.function {
        "mint" => 0,
        "forcedTransfer" | "forcedTransferFromHold" => 1,
        "createHold" => 2,
        _ => return None,
    };
    Some(Address::from_word(call.words[position]))
}

/// Returns the accounts that the steps pay, apart from those that an earlier step registers.
pub fn payees<'a>(steps: impl IntoIterator<Item = &'a Step>) -> BTreeSet<AccountId> {
    unregistered(steps.into_iter().map(|Step { instruction, .. }| {
        // A reserved address is derived from a native account's id. The contracts themselves reject one that the chain has
        // not linked to an account, so only the addresses of wallets need a check.
        let wallet = || system_recipient(instruction).filter(|to| !to.is_reserved());
        (instruction, payment(instruction).map(|(to, _)| to).or_else(|| wallet().map(Address::account)))
    }))
}

/// Collects the payees of instructions, apart from those that an earlier instruction registers.
fn unregistered<'a>(
    payments: impl Iterator<Item = (&'a Instruction, Option<AccountId>)>,
) -> BTreeSet<AccountId> {
    let mut registered = BTreeSet::new();
    let mut paid = BTreeSet::new();
    for (instruction, payee) in payments {
        if let Instruction::RegisterAccount { account, .. } = instruction {
            registered.insert(*account);
        }
        paid.extend(payee.filter(|payee| !registered.contains(payee)));
    }
    paid
}

/// Checks that a transfer, a mint, a hold or an ERC-20 transfer does not pay an address that belongs to nobody.
///
/// # Errors
/// Names the kind of the address.
pub fn check_spendable(instruction: &Instruction) -> Result<(), String> {
    let ownerless = match payment(instruction) {
        Some((to, asset)) if [asset, AssetId::NATIVE].contains(&AssetId(to.0)) => Some(ASSET_ID),
        Some((to, _)) => to.wallet_address().and_then(ownerless),
        None => token_recipient(instruction).or_else(|| system_recipient(instruction)).and_then(ownerless),
    };
    ownerless.map_or(Ok(()), |what| Err(cannot_spend(what)))
}

/// Describes an address that belongs to nobody, or returns `None` for any other.
#[must_use]
pub fn ownerless(address: Address) -> Option<&'static str> {
    Some(match address {
        ESCROW => "the escrow, which takes money only by the creation of a hold",
        SERVICE => "the address of the chain's service",
        REGISTRY => "the registry",
        CREATE2_FACTORY => "the CREATE2 factory",
        MULTICALL3 => "the contract Multicall3",
        _ if address.is_asset() => "an asset's ERC-20 address",
        _ if Word::from(address).to_u128().is_some_and(|number| number < PRECOMPILES_END) => {
            "a system address"
        }
        _ => return None,
    })
}

fn cannot_spend(what: &str) -> String {
    format!("the payee is {what}, so the payment would be lost")
}

/// Checks a node's response about a payee whose address had no checksum.
///
/// # Errors
/// Fails if the account does not exist.
pub fn check_exists(payee: AccountId, found: &EthereumAddressView) -> Result<(), String> {
    if found.asset.is_some() {
        return Err(cannot_spend(ASSET_ID));
    }
    found.account.map(drop).ok_or_else(|| no_account(payee))
}

/// Returns the refusal of a payee whose address had no checksum, and whose account does not exist.
#[must_use]
pub fn no_account(payee: AccountId) -> String {
    format!("the payee {} has no account, {NO_CHECKSUM}", plain(payee))
}

/// Returns the refusal of a payee whose address had no checksum, for a caller that may not read other accounts.
#[must_use]
pub fn cannot_look_up(payee: AccountId) -> String {
    format!("this client may not look up the payee {}, {NO_CHECKSUM}", plain(payee))
}

/// Formats an address without a checksum, because a user might paste a mistyped one from a message.
fn plain(account: AccountId) -> String {
    account.wallet_address().map_or_else(|| hex::encode(account.0), |address| hex::encode_prefixed(address.0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::address::visible;
    use crate::operations::Operation;
    use quorate_types::codec::{Bytes, Text};
    use quorate_types::contracts::{asset_address, encode_call};
    use quorate_types::{Amount, TimestampMs};

    const EURO: AssetId = AssetId([7; 32]);
    const WALLET: Address = Address([0xab; 20]);

    fn hold(beneficiary: AccountId) -> Instruction {
        Operation::CreateHold {
            asset: EURO,
            amount: Amount(1),
            beneficiary,
            deadline_ms: TimestampMs(1_000),
            digest: Some(Word([1; 32])),
            arbiter: None,
            salt: None,
        }
        .instruction()
    }

    fn forced(to: AccountId) -> Instruction {
        let reason = Text::new("order 7").unwrap();
        Operation::ForceTransfer { asset: EURO, holder: AccountId([3; 32]), to, amount: Amount(1), reason }
            .instruction()
    }

    #[test]
    fn a_wallet_that_an_operation_pays_is_a_payee() {
        for operation in [hold, forced] {
            assert_eq!(payees([&operation(WALLET.account()).into()]), [WALLET.account()].into());
            assert!(payees([&operation(AccountId([9; 32])).into()]).is_empty());
        }
    }

    #[test]
    fn only_bech32m_and_mixed_case_have_a_checksum() {
        let has_checksum = |text: &str| text.parse::<Payee>().unwrap().has_checksum;
        for account in [AccountId([9; 32]), WALLET.account()] {
            assert!(has_checksum(&visible(account)) && has_checksum(&account.bech32m()));
            assert!(!has_checksum(&plain(account)) && !has_checksum(&hex::encode(account.0)));
        }
    }

    #[test]
    fn no_kind_of_payment_goes_to_an_address_without_an_owner() {
        let transfer =
            |to| Instruction::Transfer { to, asset: EURO, amount: Amount(1), memo: Bytes::default() };
        let payments = |to: Address| {
            let input = encode_call("transfer(address,uint256)", &[to.into(), Word([0; 32])], None);
            let input = Bytes::new(input).unwrap();
            [
                transfer(to.account()),
                Instruction::Mint { to: to.account(), asset: EURO, amount: Amount(1) },
                Instruction::CallContract { address: asset_address(EURO), value: Amount(0), gas: 0, input },
                hold(to.account()),
                forced(to.account()),
            ]
        };
        for to in [ESCROW, SERVICE, REGISTRY, CREATE2_FACTORY, MULTICALL3, Address([0; 20])] {
            assert!(payments(to).iter().all(|payment| check_spendable(payment).is_err()), "{to}");
        }
        // An operation cannot name an asset's address, because it takes an account.
        assert!(payments(asset_address(EURO))[..3].iter().all(|payment| check_spendable(payment).is_err()));
        assert!(payments(WALLET).iter().all(|payment| check_spendable(payment).is_ok()));
        for asset in [EURO, AssetId::NATIVE] {
            assert!(check_spendable(&transfer(AccountId(asset.0))).unwrap_err().contains("asset's id"));
        }
    }
}
