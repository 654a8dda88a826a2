//! The parsers of addresses and salts.

use quorate_rpc_client::types::payees::Payee;
use quorate_types::{AccountId, Address, Word};

/// Parses an account's address, and names the mistake in a text that looks like an Ethereum address.
pub(crate) fn account_id(text: &str) -> Result<AccountId, String> {
    text.parse::<AccountId>().map_err(|error| match text.parse::<Address>() {
        Ok(address) if address.is_asset() => {
            "this address is reserved for an asset, which is not an account and cannot receive payments"
                .to_owned()
        }
        Ok(_) => {
            "this address is reserved. Use the quorate1… address that `quorate query address` shows for it"
                .to_owned()
        }
        Err(cause) if text.starts_with("0x") => format!("invalid Ethereum address: {cause}"),
        Err(_) if format!("0x{text}").parse::<Address>().is_ok() => {
            "an Ethereum address must start with 0x".to_owned()
        }
        Err(_) if text.starts_with("quorate1") => {
            format!("{error}. This one has a typing error or is incomplete")
        }
        Err(_) => error.to_string(),
    })
}

/// Parses a payee's address as [`account_id`] does.
pub(crate) fn payee(text: &str) -> Result<Payee, String> {
    Ok(Payee::written(account_id(text)?, text))
}

/// Parses a 32-byte word, which can also be written as a number.
pub(crate) fn parse_salt(text: &str) -> Result<Word, String> {
    let word = text.parse::<u128>().map(Word::from).or_else(|_| text.parse());
    word.map_err(|_| "expected a number, or 0x and 64 hex digits".to_owned())
}
