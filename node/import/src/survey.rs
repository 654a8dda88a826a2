//! Finds the parts of a state that do not fit into Quorate, and those that will behave differently (V16).

use crate::choices::Choices;
use crate::error::{Result, invalid};
use crate::opcodes::{
    self, BASEFEE, BLOCKHASH, COINBASE, GASPRICE, NUMBER, PREVRANDAO, SELFDESTRUCT, TIMESTAMP,
};
use crate::snapshot::Snapshot;
use crate::work::Account;
use alloy_primitives::U256;
use quorate_types::contracts::{CODE_SETTING_BYTES_MAX, ESCROW, PREINSTALLED, REGISTRY, SERVICE};
use quorate_types::{Address, Amount, Word};
use serde::Serialize;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// Maximum number of addresses that one notice lists.
pub(crate) const LISTED_MAX: usize = 1_000;
/// The number of largest balances that are named if the sum of all balances is too large.
const LARGEST_BALANCES: usize = 10;

/// A kind of finding. Its name is in `--json` output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Balance,
    ReservedAddress,
    CodeSize,
    Delegation,
    Nonce,
    Unverified,
    PrivateState,
    ChainId,
    Replaced,
    AllKeys,
    Preinstalled,
    Precompile,
    Selfdestruct,
    Nanoseconds,
    BlockNumber,
    BlockHash,
    BlockEnvironment,
}

impl Kind {
    fn is_misfit(self) -> bool {
        self <= Self::Nonce
    }

    const fn text(self) -> &'static str {
        match self {
            Self::Balance => {
                "The sum of all native balances must fit in 128 bits (about 3.4e38 wei). Replace these balances"
            }
            Self::ReservedAddress => "Quorate reserves these addresses. Drop their accounts",
            Self::CodeSize => "This code is larger than 131,072 bytes. Replace it, or drop the contract",
            Self::Delegation => {
                "These accounts have an EIP-7702 delegation, which would lock out their keys. Replace their code with 0x"
            }
            Self::Nonce => "These nonces are above 2^63, and could overflow. Drop their accounts",
            Self::Unverified => {
                "The state root was NOT compared with a block. To compare it, add --source URL --block 0"
            }
            Self::PrivateState => {
                "The source is GoQuorum. Only its public state moves, and private contracts stay behind"
            }
            Self::ChainId => {
                "The EVM chain id is not the source's, so wallets need new settings and earlier EIP-712 signatures may be invalid"
            }
            Self::Replaced => "--replace changes or drops these accounts",
            Self::AllKeys => {
                "Every imported key may send transactions, because allowlists and permissioning contracts do not move. To restrict them, add --accounts-allowlist"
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

/// A finding about the source chain, with the accounts that it concerns.
#[derive(Clone, Debug, Serialize)]
pub struct Notice {
    kind: Kind,
    /// The finding and the next step, in sentences.
    pub text: &'static str,
    /// The number of accounts that the finding concerns. It is 0 if it concerns the whole chain.
    pub count: u64,
    /// The first 1,000 of those accounts.
    pub addresses: Vec<Address>,
}

/// The size of the state that an import creates, and the findings about it.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Survey {
    /// The number of imported accounts, including contracts.
    pub accounts: u64,
    /// The number of imported contracts.
    pub contracts: u64,
    /// The number of imported storage slots.
    pub slots: u64,
    /// The sum of the native balances, if it fits.
    pub supply: Amount,
    /// The size of the largest contract's code, in bytes.
    pub largest_code_bytes: usize,
    /// The findings that prevent the import.
    pub misfits: Vec<Notice>,
    /// The findings that the members should review.
    pub notices: Vec<Notice>,
}

#[derive(Default)]
struct Findings(BTreeMap<Kind, Notice>);

impl Findings {
    fn add(&mut self, kind: Kind, address: Option<Address>) {
        let new = || Notice { kind, text: kind.text(), count: 0, addresses: Vec::new() };
        let notice = self.0.entry(kind).or_insert_with(new);
        notice.count += u64::from(address.is_some());
        if notice.addresses.len() < LISTED_MAX {
            notice.addresses.extend(address);
        }
    }
}

/// Returns whether Quorate uses an address for another purpose.
pub(crate) fn is_taken(address: Address) -> bool {
    address.is_reserved() || [REGISTRY, ESCROW, SERVICE].contains(&address)
}

fn kinds_of_account(account: &Account) -> impl Iterator<Item = Kind> {
    let is_contract = account.code_hash.is_some();
    let is_empty =
        account.nonce == 0 && account.balance.is_zero() && !is_contract && account.storage_root.is_none();
    let is_precompile = matches!(Word::from(account.address).to_u128(), Some(0x01..=0x11 | 0x100));
    let checks = [
        (Kind::Balance, account.balance > U256::from(u128::MAX)),
        (Kind::ReservedAddress, is_taken(account.address) && !is_empty),
        (Kind::Nonce, account.nonce > 1 << 63),
        (Kind::Precompile, is_precompile && is_contract),
    ];
    checks.into_iter().filter_map(|(kind, applies)| applies.then_some(kind))
}

fn kinds_of_code(code: &[u8], counts_nanoseconds: bool) -> BTreeSet<Kind> {
    let opcodes = opcodes::reachable(code).into_iter();
    let mut kinds: BTreeSet<_> =
        opcodes.filter_map(|opcode| Kind::of_opcode(opcode, counts_nanoseconds)).collect();
    kinds.extend((code.len() > CODE_SETTING_BYTES_MAX).then_some(Kind::CodeSize));
    kinds.extend(code.starts_with(&[0xef, 0x01, 0x00]).then_some(Kind::Delegation));
    kinds
}

impl Snapshot {
    /// Examines the state as it is after the operator's choices.
    ///
    /// # Errors
    /// Fails if the work file cannot be read, or if a replacement names an account that the source does not have.
    pub fn survey(&self, choices: &Choices) -> Result<Survey> {
        let mut findings = self.general_findings(choices)?;
        let mut survey = Survey::default();
        let mut supply = U256::ZERO;
        let mut largest = BTreeSet::new();
        let mut missing: BTreeSet<_> = PREINSTALLED.iter().map(|(address, _)| *address).collect();
        let mut kinds_by_code = HashMap::new();
        self.work.accounts(|account| {
            let Some(account) = choices.apply(account) else { return Ok(()) };
            let address = account.address;
            kinds_of_account(&account).for_each(|kind| findings.add(kind, Some(address)));
            survey.accounts += u64::from(!is_taken(address));
            if let Ok(balance) = u128::try_from(account.balance) {
                supply += account.balance;
                largest.insert((balance, address));
                if largest.len() > LARGEST_BALANCES {
                    largest.pop_first();
                }
            }
            let Some(hash) = account.code_hash else { return Ok(()) };
            survey.contracts += 1;
            missing.remove(&address);
            let kinds = match kinds_by_code.entry(hash) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    let code = choices.code(&self.work, address, hash)?;
                    survey.largest_code_bytes = survey.largest_code_bytes.max(code.len());
                    new.insert(kinds_of_code(&code, self.counts_nanoseconds()))
                }
            };
            kinds.iter().for_each(|kind| findings.add(*kind, Some(address)));
            Ok(())
        })?;
        self.work.slots(|slot| {
            survey.slots += u64::from(!choices.drops(slot.address));
            Ok(())
        })?;
        survey.supply = Amount(supply.try_into().unwrap_or_default());
        while supply > U256::from(u128::MAX)
            && let Some((balance, address)) = largest.pop_last()
        {
            supply -= U256::from(balance);
            findings.add(Kind::Balance, Some(address));
        }
        missing.into_iter().for_each(|address| findings.add(Kind::Preinstalled, Some(address)));
        (survey.misfits, survey.notices) =
            findings.0.into_values().partition(|notice| notice.kind.is_misfit());
        Ok(survey)
    }

    fn general_findings(&self, choices: &Choices) -> Result<Findings> {
        let mut findings = Findings::default();
        let checks = [
            (Kind::Unverified, self.block_hash.is_none()),
            (Kind::PrivateState, self.has_private_state),
            (Kind::ChainId, self.source_chain_id.is_some_and(|id| id != self.evm_chain_id)),
            (Kind::AllKeys, choices.allowlist.is_none()),
        ];
        checks.into_iter().filter(|(_, applies)| *applies).for_each(|(kind, _)| findings.add(kind, None));
        for &address in choices.replacements.keys() {
            if self.work.row_of(address)?.is_none() {
                return invalid(format!(
                    "--replace names {address}, but the source has no such account. Check the address"
                ));
            }
            findings.add(Kind::Replaced, Some(address));
        }
        if let Some(address) = choices.allowlist.iter().flatten().find(|address| is_taken(**address)) {
            return invalid(format!(
                "Quorate reserves the address {address}. Remove it from --accounts-allowlist"
            ));
        }
        Ok(findings)
    }
}
