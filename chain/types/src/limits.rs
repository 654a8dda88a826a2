//! Hard limits on the contents of a transaction.
//!
//! Old blocks must stay decodable, so a later release can raise these limits but never lower them. A stricter
//! limit must be a chain parameter that applies only to new blocks, so that all validators adopt it at the
//! same height.

/// Maximum number of instructions in a transaction.
pub const INSTRUCTIONS_MAX: usize = 64;
/// Maximum length of a transfer's memo, in bytes.
pub const MEMO_BYTES_MAX: usize = 256;
/// Maximum length of a data entry's key, in bytes.
pub const DATA_KEY_BYTES_MAX: usize = 128;
/// Maximum length of a data entry's value, in bytes.
pub const DATA_VALUE_BYTES_MAX: usize = 16 * 1024;
/// Maximum length of the metadata that is recorded with a document's hash on the ledger, in bytes.
pub const METADATA_BYTES_MAX: usize = 1024;
/// Maximum length of an asset's symbol, in bytes.
pub const SYMBOL_BYTES_MAX: usize = 16;
/// Maximum number of decimals of an asset.
pub const DECIMALS_MAX: u8 = 38;
/// Upper bound on the cost of any transaction that calls no contract, in work units. A quota of this size can pay
/// for every such transaction.
pub const TRANSACTION_WORK_MAX: u64 = 16_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_once_committed_can_be_read_for_ever() {
        let released = [
            (INSTRUCTIONS_MAX, 64),
            (MEMO_BYTES_MAX, 256),
            (DATA_KEY_BYTES_MAX, 128),
            (DATA_VALUE_BYTES_MAX, 16 * 1024),
            (METADATA_BYTES_MAX, 1024),
            (SYMBOL_BYTES_MAX, 16),
            (DECIMALS_MAX.into(), 38),
            (crate::transaction::TRANSACTION_BYTES_MAX, 30 * 1024),
            (crate::transaction::WITNESSES_MAX, 16),
            (crate::block::BLOCK_TRANSACTIONS_MAX, 20_000),
            (crate::block::BLOCK_BYTES_MAX, 3 * 1024 * 1024),
            (crate::state::ACCOUNT_KEYS_MAX, 16),
            (crate::validator::VALIDATORS_MAX, 128),
            (crate::validator::NAME_BYTES_MAX, 64),
        ];
        for (place, (now, then)) in released.into_iter().enumerate() {
            assert!(
                now >= then,
                "limit {place} is {now}, but blocks may hold {then}: refuse it in new ones only"
            );
        }
    }
}
