//! Receipts, which record the outcome of each transaction in a block.
//!
//! A committed transaction has not necessarily succeeded. Check the `status` of its [`Receipt`].

mod event;

pub use event::Event;

use crate::codec::List;
use crate::crypto::{Domain, hash};
use crate::ids::{AccountId, MerkleRoot, TransactionId};
use crate::limits::INSTRUCTIONS_MAX;
use crate::merkle;
use crate::transaction::Transaction;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Maximum number of events in a receipt.
pub const EVENTS_MAX: usize = 4 * INSTRUCTIONS_MAX;

/// The reason why an instruction failed.
// The discriminants are part of the receipts root and never change meaning.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    BorshSerialize,
    BorshDeserialize,
    Serialize,
    Deserialize,
    thiserror::Error,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum ExecutionError {
    /// The account's balance is less than the amount to transfer or burn.
    #[error("the balance is insufficient")]
    InsufficientBalance = 1,
    /// The amount is zero, which is not allowed.
    #[error("the amount must not be zero")]
    ZeroAmount = 2,
    /// The recipient's balance would exceed 2^128 − 1.
    #[error("the recipient's balance would overflow")]
    BalanceOverflow = 3,
    /// The actor does not own the data entry, or tried to create an entry in another account's namespace.
    #[error("the data entry or its namespace belongs to another account")]
    NotDataOwner = 4,
    /// The recipient does not exist, and transfers do not create accounts on this chain.
    #[error("the recipient's account does not exist, and only an admin can create it on this chain")]
    UnknownReceiver = 5,
    /// An account lost its authorisation earlier in the block, or an account whose consent is required did
    /// not sign.
    #[error(
        "an account lost its authorisation earlier in this block, or an account that must consent did not \
         sign"
    )]
    Unauthorised = 6,
    /// The actor lacks the required role, or does not manage the account or asset, or the receiver is not an approved holder.
    #[error("the account lacks the permission for this instruction")]
    NotPermitted = 7,
    /// An account that the instruction names does not exist.
    #[error("the account does not exist")]
    UnknownAccount = 8,
    /// The account to be created already exists.
    #[error("the account already exists")]
    AccountExists = 9,
    /// An account that the instruction names is closed.
    #[error("the account is closed")]
    AccountClosed = 10,
    /// The organisation does not exist.
    #[error("the organisation does not exist")]
    UnknownOrganisation = 11,
    /// The organisation to be created already exists.
    #[error("the organisation already exists")]
    OrganisationExists = 12,
    /// The organisation is closed.
    #[error("the organisation is closed")]
    OrganisationClosed = 13,
    /// A public key is not a canonical Ed25519 key, or has small order.
    #[error("the key is not a valid Ed25519 public key, or is weak")]
    WeakKey = 14,
    /// The account keys are unsorted or repeated, a weight or the threshold is zero, or the weights add up to
    /// less than the threshold.
    #[error(
        "the account's keys must be sorted and distinct, and their weights must be above 0 and reach a \
         threshold above 0"
    )]
    BadKeys = 15,
    /// The account cannot be closed, because it still holds assets or an issuer's office, or is a party to a hold.
    #[error("cannot close the account, because it still holds assets or an office, or is a party to a hold")]
    HoldsAssets = 16,
    /// The asset does not exist.
    #[error("the asset does not exist")]
    UnknownAsset = 17,
    /// The issuer already has an asset with this symbol.
    #[error("the issuer already has an asset with this symbol")]
    AssetExists = 18,
    /// The asset would have more than 38 decimals.
    #[error("an asset can have at most 38 decimals")]
    TooManyDecimals = 19,
    /// The asset's supply would exceed its maximum.
    #[error("the asset's supply would exceed its maximum")]
    SupplyExceeded = 20,
    /// The asset is not mintable, burnable or freezable as the instruction requires, or is paused.
    #[error(
        "the asset was not created as mintable, burnable or freezable, as this instruction requires, or is paused"
    )]
    AgainstRules = 21,
    /// The asset's issuer has frozen the account that would send or receive the asset.
    #[error("the asset's issuer has frozen the sender's or the recipient's balance")]
    HolderFrozen = 22,
    /// The data entry does not exist.
    #[error("the data entry does not exist")]
    UnknownData = 23,
    /// The account has already anchored this document.
    #[error("the account has already anchored this document")]
    DocumentExists = 24,
    /// The storage quota of the account or its organisation would be exceeded.
    #[error("the storage quota of the account or its organisation would be exceeded")]
    StateQuota = 25,
    /// A `require_balance` condition is not met.
    #[error("the balance is lower than the require_balance step requires")]
    ConditionBalance = 26,
    /// A `require_data` condition is not met.
    #[error("the data entry does not match the require_data step")]
    ConditionData = 27,
    /// A `require_height_below` condition is not met.
    #[error("the chain has reached the height limit of the require_height_below step")]
    ConditionHeight = 28,
    /// The last known active chain admin tried to give up that position, or to freeze or close itself.
    #[error(
        "the last known active chain admin cannot resign, freeze itself or close itself. Have another admin \
         send the transaction, or appoint one first"
    )]
    LastAdmin = 29,
    /// The contract reverted. The `contract_failed` event has its revert data.
    #[error("the contract reverted")]
    Reverted = 30,
    /// The EVM stopped with an exception, such as running out of gas or reaching an invalid opcode.
    #[error("the contract ran out of gas, or stopped with another exception")]
    Halted = 31,
    /// The EVM crashed or returned an impossible result, so its changes were discarded.
    #[error("the contract engine failed. Report this transaction to the operators")]
    EngineFault = 32,
    /// The reserved address is already linked to another account or asset.
    #[error("the address is already linked to another account or asset")]
    AddressTaken = 33,
    /// The collection does not exist.
    #[error("the collection does not exist")]
    UnknownCollection = 40,
    /// The terms of a collection are invalid, or its first terms do not hash to its id.
    #[error("the collection's terms are invalid, or do not match its id")]
    BadTerms = 41,
    /// The vault descriptor's serial is not higher than the stored one, or the terms are not the next version.
    #[error(
        "the descriptor's serial is not higher than the stored one, or the terms are not the next version"
    )]
    StaleVersion = 42,
    /// The block time is later than the `until_ms` of the terms or the storage receipts.
    #[error("the signed terms or the storage receipts have expired")]
    SignaturesExpired = 43,
    /// An identity or vault signature in the step is invalid, or its signer is not entitled to sign.
    #[error(
        "a signature in the step is invalid or not from a member. It may be for another actor, other terms or a revoked vault key"
    )]
    BadSignature = 44,
    /// A signature that the step requires is missing, or its organisation is not active.
    #[error("the step lacks the signature of a member, or a member that signed a storage receipt is frozen")]
    TooFewSignatures = 45,
    /// The collection already contains the commitment.
    #[error("the collection already contains this record")]
    RecordExists = 46,
    /// The private record that the step requires, replaces or erases does not exist.
    #[error("the private record does not exist")]
    UnknownRecord = 47,
    /// The private record that the step requires or replaces is replaced, erased or expired.
    #[error("the private record has been replaced or erased, or has expired")]
    RecordNotCurrent = 48,
    /// A `require_time_before` or `require_time_from` condition is not met.
    #[error("the block time does not meet the require_time_before or require_time_from step")]
    ConditionTime = 68,
}

/// The success or failure of a committed transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum ReceiptStatus {
    /// All instructions took effect.
    Success,
    /// An instruction failed, so none took effect. The transaction still used up its nonce and its work
    /// units.
    Failed {
        /// The position of the failed instruction, starting at 0.
        instruction: u8,
        /// The reason why the instruction failed.
        error: ExecutionError,
    },
}

/// The recorded outcome of a committed transaction.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Receipt {
    /// The transaction's id.
    pub transaction: TransactionId,
    /// Whether the transaction succeeded or failed.
    pub status: ReceiptStatus,
    /// The events that the transaction caused. If it failed, the list is empty, except that a failed
    /// contract call leaves one `contract_failed` event.
    pub events: List<Event, 0, EVENTS_MAX>,
}

impl Receipt {
    /// Returns the receipt's hash, which is its item in the block's Merkle tree of receipts.
    #[must_use]
    pub fn hash(&self) -> [u8; 32] {
        hash(Domain::Receipt, self)
    }
}

/// Returns the accounts that a transaction involves, sorted and without duplicates. These are the sender, the
/// sponsor that pays, the accounts that its steps act for and the accounts that its events name.
#[must_use]
pub fn accounts_of(transaction: &Transaction, receipt: &Receipt) -> Vec<AccountId> {
    let body = transaction.body();
    let mut accounts = vec![body.account];
    accounts.extend(body.sponsor);
    accounts.extend(body.parties());
    accounts.extend(receipt.events.iter().flat_map(Event::all_accounts));
    accounts.sort_unstable();
    accounts.dedup();
    accounts
}

/// Returns the accounts other than the sender that a transaction debited, sorted and without duplicates. From
/// protocol version 3, the state counts these transactions for each account, so that an account statement
/// cannot omit one.
#[must_use]
pub fn debited_by_others(sender: AccountId, events: &[Event]) -> Vec<AccountId> {
    let mut debited = Vec::new();
    for event in events {
        match event {
            Event::Transferred { from, .. } | Event::Burned { from, .. } if *from != sender => {
                debited.push(*from)
            }
            Event::ContractRan { balances, .. } => {
                let lowered = balances.iter().filter(|change| change.after < change.before);
                debited.extend(lowered.map(|change| change.account).filter(|account| *account != sender));
            }
            _ => {}
        }
    }
    debited.sort_unstable();
    debited.dedup();
    debited
}

/// Computes the Merkle root of the hashes of the given receipts.
#[must_use]
pub fn receipts_root(receipts: &[Receipt]) -> MerkleRoot {
    let hashes: Vec<_> = receipts.iter().map(Receipt::hash).collect();
    merkle::root(&hashes)
}

/// Computes the same root as [`receipts_root`], and hashes the receipts in parallel.
#[must_use]
pub fn receipts_root_parallel(receipts: &[Receipt], threads: &impl crate::parallel::Parallel) -> MerkleRoot {
    merkle::root(&threads.map(receipts, Receipt::hash))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Amount, AssetId};

    #[test]
    fn golden_receipt_bytes() {
        let failed = ReceiptStatus::Failed { instruction: 2, error: ExecutionError::InsufficientBalance };
        let receipt =
            Receipt { transaction: TransactionId([7; 32]), status: failed, events: List::default() };
        let expected = [&[7; 32][..], &[1, 2, 1], &[0; 4]].concat();
        assert_eq!(crate::codec::encode(&receipt), expected);
    }

    #[test]
    fn a_receipt_is_filled_with_events_and_takes_no_more() {
        let event = Event::Transferred {
            from: AccountId([1; 32]),
            to: AccountId([2; 32]),
            asset: AssetId::NATIVE,
            amount: Amount(3),
        };
        let events = List::new(vec![event.clone(); EVENTS_MAX]).unwrap();
        let receipt = Receipt { transaction: TransactionId([7; 32]), status: ReceiptStatus::Success, events };
        assert_eq!(crate::codec::decode::<Receipt>(&crate::codec::encode(&receipt)), Ok(receipt));
        assert!(List::<_, 0, EVENTS_MAX>::new(vec![event; EVENTS_MAX + 1]).is_err());
    }
}
