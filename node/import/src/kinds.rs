//! The kinds of findings about a source chain, and the accounts and code that have them (rule V16 in
//! `docs/internals/version-4.md`).

use crate::opcodes::{
    self, BASEFEE, BLOCKHASH, COINBASE, GASPRICE, NUMBER, PREVRANDAO, SELFDESTRUCT, TIMESTAMP,
};
use crate::work::Account;
use alloy_primitives::U256;
use quorate_types::contracts::{CODE_SETTING_BYTES_MAX, ESCROW, REGISTRY, SERVICE};
use quorate_types::{Address, Word};
use serde::Serialize;
use std::collections::BTreeSet;

/// The highest nonce that is imported.
pub(crate) const HIGHEST_NONCE: u64 = 1 << 63;

/// A kind of finding. Its name is in `--json` output, and [`Self::text`] explains each. The variants up to `Nonce` are
/// *misfits*, which prevent the import. The others are only notices.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    Balance,
    ReservedAddress,
    CodeSize,
    Delegation,
    Nonce,
    Unverified,
    LaterBlocks,
    PrivateState,
    ChainId,
    GasLimit,
    Replaced,
    AllKeys,
    ExcludedKeys,
    NewKeys,
    Preinstalled,
    Precompile,
    Selfdestruct,
    Nanoseconds,
    BlockNumber,
    BlockHash,
    BlockEnvironment,
}

impl Kind {
    pub(crate) fn is_misfit(self) -> bool {
        self <= Self::Nonce
    }

    pub(crate) const fn text(self) -> &'static str {
        match self {
            Self::Balance => {
                "The sum of all native balances must fit in 128 bits (about 3.4e38 wei). Replace these balances"
            }
            Self::ReservedAddress => {
                r#"Quorate reserves these addresses. Drop their accounts, one by one or with "reserved_address": null"#
            }
            Self::CodeSize => {
                r#"This code is larger than 131,072 bytes. Replace it, or drop the contracts, one by one or with "code_size": null"#
            }
            Self::Delegation => {
                r#"These accounts have an EIP-7702 delegation, which would lock out their keys. Remove it with "delegation": {"code": "0x"}"#
            }
            Self::Nonce => "These nonces are above 2^63, and could overflow. Drop their accounts",
            Self::Unverified => {
                "The state root was NOT compared with a block. To compare it, add --source URL --block 0"
            }
            Self::LaterBlocks => {
                "The source has later blocks, whose transactions do NOT move. Unless this is a rehearsal, stop its validators and import its last block"
            }
            Self::PrivateState => {
                "The source is GoQuorum. Only its public state moves, and private contracts stay behind"
            }
            Self::ChainId => {
                "The EVM chain id is not the source's, so wallets need new settings and earlier EIP-712 signatures may be invalid"
            }
            Self::GasLimit => {
                "The source allows more gas than the 16,777,216 that a transaction can have here. Applications with a higher fixed gas limit must estimate gas instead"
            }
            Self::Replaced => "--replace changes or drops these accounts",
            Self::AllKeys => {
                "Every imported key may send transactions, because allowlists and permissioning contracts do not move. To restrict them, add --accounts-allowlist"
            }
            Self::ExcludedKeys => {
                "These keys have sent transactions, but are not on the allowlist, so they can no longer send"
            }
            Self::NewKeys => {
                "These addresses get roles, but have no account on the source. Check that they are not mistyped"
            }
            Self::Preinstalled => {
                "Quorate adds the CREATE2 factory and Multicall3 where the source lacks them"
            }
            Self::Precompile => {
                "These contracts are at the addresses of precompiles, so their code will not run"
            }
            Self::Selfdestruct => {
                "These contracts may use SELFDESTRUCT, which no longer deletes code or storage (EIP-6780)"
            }
            Self::Nanoseconds => {
                "These contracts may read the block time, which was in nanoseconds and is now in seconds"
            }
            Self::BlockNumber => {
                "These contracts may count time in blocks. Block numbers continue, but not at a fixed rate"
            }
            Self::BlockHash => {
                "These contracts may use BLOCKHASH, which does not return the hashes of the source's blocks"
            }
            Self::BlockEnvironment => {
                "These contracts may read the gas price, base fee or coinbase, which are 0, or PREVRANDAO, which is predictable"
            }
        }
    }

    const fn of_opcode(opcode: u8, counts_nanoseconds: bool) -> Option<Self> {
        match opcode {
            SELFDESTRUCT => Some(Self::Selfdestruct),
            TIMESTAMP if counts_nanoseconds => Some(Self::Nanoseconds),
            NUMBER => Some(Self::BlockNumber),
            BLOCKHASH => Some(Self::BlockHash),
            GASPRICE | COINBASE | PREVRANDAO | BASEFEE => Some(Self::BlockEnvironment),
            _ => None,
        }
    }
}

/// Returns whether Quorate uses an address for another purpose.
pub(crate) fn is_used_by_quorate(address: Address) -> bool {
    address.is_reserved() || [REGISTRY, ESCROW, SERVICE].contains(&address)
}

pub(crate) fn kinds_of_account(account: &Account) -> impl Iterator<Item = Kind> {
    let is_contract = account.code_hash.is_some();
    let is_empty =
        account.nonce == 0 && account.balance.is_zero() && !is_contract && account.storage_root.is_none();
    // The addresses of the precompiled contracts of Ethereum's Osaka fork.
    let is_precompile = matches!(Word::from(account.address).to_u128(), Some(0x01..=0x11 | 0x100));
    let checks = [
        (Kind::Balance, account.balance > U256::from(u128::MAX)),
        (Kind::ReservedAddress, is_used_by_quorate(account.address) && !is_empty),
        (Kind::Nonce, account.nonce > HIGHEST_NONCE),
        (Kind::Precompile, is_precompile && is_contract),
    ];
    checks.into_iter().filter_map(|(kind, applies)| applies.then_some(kind))
}

pub(crate) fn misfit_of_code(code: &[u8]) -> Option<Kind> {
    match code {
        // An EIP-7702 delegation is this prefix and an address.
        [0xef, 0x01, 0x00, target @ ..] if target.len() == size_of::<Address>() => Some(Kind::Delegation),
        _ => (code.len() > CODE_SETTING_BYTES_MAX).then_some(Kind::CodeSize),
    }
}

/// Returns the findings about a contract's code. `counts_nanoseconds` says that the source chain's block timestamps are in
/// nanoseconds.
pub(crate) fn kinds_of_code(code: &[u8], counts_nanoseconds: bool) -> BTreeSet<Kind> {
    let opcodes = opcodes::reachable(code).into_iter();
    let kinds = opcodes.filter_map(|opcode| Kind::of_opcode(opcode, counts_nanoseconds));
    kinds.chain(misfit_of_code(code)).collect()
}
