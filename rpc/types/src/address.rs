//! The form in which an account's address is shown to people.

use quorate_types::AccountId;

/// The fields of instructions, events and responses that hold an account's address.
pub const ADDRESS_FIELDS: [&str; 9] =
    ["account", "actor", "from", "holder", "issuer", "namespace", "owner", "sponsor", "to"];

/// Returns the address of an account with a checksum: `0x…` in mixed case (EIP-55) for an Ethereum wallet or a contract, and
/// `quorate1…` (bech32m) for any other account. [`AccountId`] parses both.
///
/// ```
/// use quorate_rpc_types::address::visible;
/// use quorate_types::AccountId;
///
/// let account = AccountId([7; 32]);
/// assert!(visible(account).starts_with("quorate1"));
/// assert_eq!(visible(account).parse(), Ok(account));
/// ```
#[must_use]
pub fn visible(account: AccountId) -> String {
    if let Some(address) = account.wallet_address() {
        return address.checksummed();
    }
    account.bech32m()
}
