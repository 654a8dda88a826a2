//! Account statements, which list every movement of one asset on one account between an opening and a closing balance.
//!
//! [`Csv`] writes a statement for spreadsheets. With `prove`, a statement has [`Evidence`], and a
//! [`SavedProof`](crate::SavedProof) of it can be verified offline.

mod counters;
mod csv;
mod evidence;
mod file_name;
mod spreadsheet;
mod wire_flag;

pub use counters::Counters;
pub use csv::Csv;
pub use evidence::{BlockEvidence, Boundary, Evidence, PROVEN_TRANSACTIONS_MAX};
pub use wire_flag::AlwaysTrue;

use crate::address::visible;
use crate::call::call;
use crate::movements::{Action, TransactionRow};
use crate::time::Time;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{account_address, asset_address};
use quorate_types::instruction::MEMO_BYTES_MAX;
use quorate_types::proof::Proof;
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, Amount, AssetId, Height, TimestampMs, TransactionId};
use serde::{Deserialize, Serialize};

/// The maximum number of transactions on one page of an account statement.
pub const STATEMENT_PAGE_MAX: u32 = 1_000;

call! {
    /// Returns an account's opening balance, movements and closing balance for one asset and period. The node must have
    /// `history` turned on.
    #[derive(Default)]
    #[non_exhaustive]
    StatementOf = "statement" -> StatementAnswer {
        /// The account's address.
        address: AccountId,
        /// The asset. The default is the native asset.
        asset: Option<AssetId> = None,
        /// The start of the period. The default is the start of the chain.
        from: Option<Time> = None,
        /// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
        to: Option<Time> = None,
        /// The value of `next` in the previous response. The default is the first page.
        cursor: Option<String> = None,
        /// The maximum number of transactions on the page, from 1 to 1,000. The default is 100.
        limit: Option<u32> = None,
        /// Whether to return the whole statement with its proof, which only a verifier can read. It cannot be combined
        /// with `cursor` or `limit`.
        prove: bool = false,
        /// Whether a proof file may reveal payments between other accounts, such as the other salaries of a payroll. The SDKs,
        /// the commands and the explorer refuse such a file by default.
        allow_other_payments: bool = false,
        /// Makes a node of release 0.6.0 list the real payers while a network is upgraded. Its clients send the field too.
        #[serde(default)]
        #[cfg_attr(feature = "schema", schemars(skip))]
        gross: AlwaysTrue,
    }
}

/// One page of a statement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StatementAnswer {
    /// The statement. Its balances are those of the whole period on every page.
    #[serde(flatten)]
    pub statement: Statement,
    /// Makes a client of release 0.6.0 show references. It is absent if the response has a proof.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(skip))]
    pub gross: Option<AlwaysTrue>,
    /// The node's health if it is catching up, reaches no quorum or has halted, so that the period may have later movements.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stale: Option<crate::node::HealthStatus>,
    /// The cursor of the next page. It is absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The proof of the latest block in `evidence`. It is present only if the request set `prove`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
    /// The proofs of the balances and movements. They are present only if the request set `prove`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evidence: Option<Box<Evidence>>,
}

/// The balances and movements of one asset on one account in a period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Statement {
    /// The account's address.
    pub account: AccountId,
    /// The asset's id.
    pub asset: AssetId,
    /// The asset's symbol. Different issuers can use the same symbol.
    pub symbol: String,
    /// The number of decimals with which amounts are displayed.
    pub decimals: u8,
    /// The account that issues the asset, or `null` for the native asset.
    pub issuer: Option<AccountId>,
    /// The first millisecond of the period, or `null` if it starts at genesis.
    pub from_ms: Option<TimestampMs>,
    /// The first millisecond after the period, or `null` if it ends with the latest block.
    pub to_ms: Option<TimestampMs>,
    /// Whether the chain has a block after the period. If not, the statement is provisional, because it covers only the
    /// time up to the closing block.
    pub period_ended: bool,
    /// The balance after the last block before the period.
    pub opening: BalanceAt,
    /// The balance after the last block before the end of the period.
    pub closing: BalanceAt,
    /// The account's address with a checksum, as `quorate1…` or `0x…`. It is absent if the response has a proof.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account_address: Option<String>,
    /// The movements, oldest first. A transfer from the account to itself appears as a debit and a credit.
    pub movements: Vec<Line>,
}

/// A balance after a block.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BalanceAt {
    /// The block's height, or 0 for genesis.
    pub height: Height,
    /// The block's time in Unix milliseconds, or `null` for genesis.
    pub timestamp_ms: Option<TimestampMs>,
    /// The balance in the asset's smallest unit.
    pub balance: Amount,
}

/// A movement in a statement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Line {
    /// The time of the block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The height of the block.
    pub height: Height,
    /// The position of the transaction in the block.
    pub index: u32,
    /// The transaction's id.
    pub transaction: TransactionId,
    /// `true` if the amount was added to the balance, and `false` if it was subtracted.
    pub credit: bool,
    /// The other account of a transfer, or `null` if the amount was minted or burned, or is a `remainder`.
    pub counterparty: Option<AccountId>,
    /// The amount in the asset's smallest unit.
    pub amount: Amount,
    /// The balance after the movement.
    pub balance: Amount,
    /// The memo of a transfer, in hexadecimal. It is empty if there is none.
    pub memo: Bytes<MEMO_BYTES_MAX>,
    /// Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "crate::call::is_default")]
    pub contract: bool,
    /// Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties the chain does
    /// not record. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "crate::call::is_default")]
    pub remainder: bool,
    /// The counterparty's address with a checksum, as `quorate1…` or `0x…`. If `counterparty` is
    /// `null`, it is the Ethereum address of a native account that the node has not named.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counterparty_address: Option<String>,
    /// The payer's or the minter's reference, which is its idempotency key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// The forced transfers, holds, mints and burns behind a contract call's movement. The field is omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<Action>,
}

impl Line {
    /// Returns an empty movement of a transaction.
    fn of(row: &TransactionRow) -> Self {
        Self {
            timestamp_ms: row.timestamp_ms,
            height: row.height,
            index: row.index,
            transaction: row.id,
            ..Self::default()
        }
    }

    /// Returns the kind of movement in one word: `received`, `sent`, `minted` or `burned`.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        let is_transfer =
            self.counterparty.is_some() || self.counterparty_address.is_some() || self.remainder;
        match (is_transfer, self.credit) {
            (true, true) => "received",
            (true, false) => "sent",
            (false, true) => "minted",
            (false, false) => "burned",
        }
    }

    /// Returns the counterparty's address for display. It is always an address, whatever text a node has sent.
    #[must_use]
    pub fn counterparty_text(&self) -> Option<String> {
        self.counterparty.or_else(|| self.counterparty_address.as_ref()?.parse().ok()).map(visible)
    }

    /// Describes the movement's actions in one line, with control characters escaped. The line is empty if there are none.
    #[must_use]
    pub fn details(&self, decimals: u8) -> String {
        self.actions.iter().map(|one| one.describe(Some(decimals))).collect::<Vec<_>>().join(" | ")
    }
}

impl Statement {
    /// Creates an account statement without balances and movements. `closing` is the state at the end of the
    /// period. Returns `None` if the asset does not exist in it.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn new(call: &StatementOf, closing: &impl StateReader) -> Result<Option<Self>, StateError> {
        let id = call.asset.unwrap_or(AssetId::NATIVE);
        let Some(StateValue::Asset(asset)) = closing.get(&StateKey::Asset(id))? else { return Ok(None) };
        Ok(Some(Self {
            account: call.address,
            account_address: Some(visible(call.address)),
            asset: id,
            symbol: asset.symbol.to_string(),
            decimals: asset.decimals,
            issuer: asset.issuer,
            from_ms: call.from.map(Time::start),
            to_ms: call.to.map(Time::end),
            ..Self::default()
        }))
    }

    /// Appends the debits and credits of a transaction that concern this account statement, given the balance
    /// before it. Returns the balance after it, or `None` if that would be negative or overflow.
    #[must_use]
    pub fn append(&mut self, row: &TransactionRow, mut balance: Amount) -> Option<Amount> {
        for movement in row.movements.iter().filter(|movement| movement.asset == self.asset) {
            let is_identified =
                |account: &AccountId| movement.unidentified().all(|one| one.account() != *account);
            for (credit, own, counterparty) in
                [(false, movement.from, movement.to), (true, movement.to, movement.from)]
            {
                if own != Some(self.account) {
                    continue;
                }
                let amount = movement.amount;
                balance.0 = if credit {
                    balance.0.checked_add(amount.0)?
                } else {
                    balance.0.checked_sub(amount.0)?
                };
                self.movements.push(Line {
                    credit,
                    counterparty: counterparty.filter(is_identified),
                    counterparty_address: counterparty.map(visible),
                    amount,
                    balance,
                    memo: movement.memo.clone(),
                    reference: movement.reference.clone(),
                    contract: movement.contract,
                    remainder: movement.remainder,
                    ..Line::of(row)
                });
            }
        }
        Some(balance)
    }

    /// Adds an action of the transaction at `height` and `index` to the movement that fits it best, if the action changed this
    /// statement's balance. Call it after [`Self::append`].
    pub fn add_action(&mut self, height: Height, index: u32, action: Action) {
        let [debited, credited] = action.debited_and_credited();
        let credit = credited == Some(self.account);
        let (own, other) = if credit { (credited, debited) } else { (debited, credited) };
        if own != Some(self.account) || own == other || action.asset != Some(self.asset) {
            return;
        }
        let place = |line: &Line| (line.height, line.index);
        let first = self.movements.partition_point(|line| place(line) < (height, index));
        let lines = self.movements[first..].iter_mut().take_while(|line| place(line) == (height, index));
        // The arrays are compared lexicographically, so an earlier difference weighs more.
        let differences = |line: &&mut Line| {
            [
                line.credit != credit,
                line.counterparty != other,
                Some(line.amount) != action.amount,
                !line.actions.is_empty(),
            ]
        };
        if let Some(line) = lines.filter(|line| line.contract).min_by_key(differences) {
            line.actions.push(action);
        }
    }

    /// Returns whether contract calls can have moved this statement's balance up to `state`. Calls can reach an asset or a
    /// native account only after it is linked to its Ethereum address, and a link is never removed.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn is_open_to_calls(&self, state: &impl StateReader) -> Result<bool, StateError> {
        let address = account_address(self.account);
        if address.is_reserved() && state.link(address)?.is_none() {
            return Ok(false);
        }
        Ok(self.asset == AssetId::NATIVE || state.link(asset_address(self.asset))?.is_some())
    }

    /// Appends the statement of the next period. Fails unless that starts where this one ends.
    pub fn join(&mut self, later: Self) -> Result<(), &'static str> {
        if self.closing != later.opening {
            return Err("a part of the statement does not start where the previous one ends");
        }
        self.to_ms = later.to_ms;
        self.period_ended = later.period_ended;
        self.closing = later.closing;
        self.movements.extend(later.movements);
        Ok(())
    }
}

/// Returns the time at which a node's error says to split a statement's period, if that makes both parts shorter.
pub fn split_time(message: &str, from: Option<Time>, to: Option<Time>) -> Option<Time> {
    let word = message.split_once("Split the period at ")?.1.split(' ').next()?;
    let time = word.parse::<Time>().ok()?.start();
    let is_inside = from.is_none_or(|from| from.start() < time) && to.is_none_or(|to| time < to.end());
    is_inside.then(|| time.into())
}

/// Reads an account's balance of an asset, which is zero if the account does not exist.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn balance_of(
    state: &impl StateReader,
    account: AccountId,
    asset: AssetId,
) -> Result<Amount, StateError> {
    let key =
        if asset == AssetId::NATIVE { StateKey::Account(account) } else { StateKey::Balance(account, asset) };
    Ok(match state.get(&key)? {
        Some(StateValue::Account(account)) => account.balance,
        Some(StateValue::Balance(holding)) => holding.amount,
        _ => Amount(0),
    })
}
