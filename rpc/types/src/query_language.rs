//! Parses the queries of searches and event streams, and matches transactions against them.
//!
//! ```text
//! query     = [ condition *( " AND " condition ) ]
//! condition = "type" "=" ( "transaction" / "block" / EVENT )     EVENT as in a receipt: transferred, data_put, …
//!           / "type" "=" ACTION                                  forced_transfer, hold_created, …
//!           / "hold" "=" ID
//!           / "account" "=" ADDRESS                              who acted, or was touched
//!           / "asset" "=" ID
//!           / "data" "=" HEX                                     what the key of a data entry begins with
//!           / "reference" "=" TEXT                               the idempotency key of a successful payment
//!           / "collection" "=" ID                                a collection of private records
//!           / "commitment" "=" HEX                               a private record
//!           / "status" "=" ( "success" / "failed" )
//!           / "height" ( "=" / "<" / "<=" / ">" / ">=" ) NUMBER
//! ```
//! Values may stand in single quotes. The conditions `type`, `asset`, `data`, `collection` and `commitment` must all match
//! the same event. If there is such a condition, that event must also name each account that did not act itself. Only
//! `account` and `height` may appear with several values, except that `type = transaction` can accompany another type. An
//! [`Action`], such as a forced transfer or a change of a hold (an amount in escrow), is matched like an event. So is a
//! movement of a contract call, whose type is `transferred`, `minted` or `burned`.

use crate::block::TransactionAnswer;
use crate::idempotency::{IdempotencyKey, keyed_payments};
use crate::movements::{Action, ActionKind, Movement, Owners};
use crate::search::{Cursor, Notice};
use quorate_types::receipt::{Event, Receipt, ReceiptStatus};
use quorate_types::{AccountId, AssetId, Block, Digest, Height, Transaction};
use std::fmt::Display;
use std::str::FromStr;

/// The maximum length of a query, in bytes.
pub const QUERY_BYTES_MAX: usize = 1_024;

/// A parsed query, with the conditions that a transaction or block must meet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Filter {
    /// Whether the query asks for blocks instead of transactions.
    pub blocks: bool,
    /// The accounts that must all be involved. A search uses the index of the first one.
    ///
    /// The list is empty in a query for an action or a hold, which uses `parties` instead. Even a token that is restricted
    /// to some accounts may name any account in such a query, and that account's index would reveal its other transactions.
    pub accounts: Vec<AccountId>,
    /// The accounts that must all be involved, in a query for an action or a hold.
    parties: Vec<AccountId>,
    action: Option<ActionKind>,
    hold: Option<quorate_types::Word>,
    /// The value of the `type` condition, as written in the query.
    kind: Option<String>,
    event: Option<String>,
    asset: Option<AssetId>,
    data: Option<Vec<u8>>,
    reference: Option<IdempotencyKey>,
    collection: Option<Digest>,
    commitment: Option<Digest>,
    success: Option<bool>,
    /// The lowest height that matches.
    pub first: Height,
    /// The highest height that matches.
    pub last: Height,
}

impl Default for Filter {
    fn default() -> Self {
        Self {
            blocks: false,
            accounts: Vec::new(),
            parties: Vec::new(),
            action: None,
            hold: None,
            kind: None,
            event: None,
            asset: None,
            data: None,
            reference: None,
            collection: None,
            commitment: None,
            success: None,
            first: Height(1),
            last: Height(u64::MAX),
        }
    }
}

impl Filter {
    /// Returns whether a height lies within the query's range of heights.
    #[must_use]
    pub fn covers(&self, height: Height) -> bool {
        (self.first..=self.last).contains(&height)
    }

    /// Returns the notifications of a block that match the query and come after a cursor. Each is built when it is
    /// requested. [`Self::covers`] checks the conditions on the height.
    pub fn notices<'a>(
        &'a self,
        block: &'a Block,
        receipts: &'a [Receipt],
        after: Cursor,
    ) -> impl Iterator<Item = Notice> + 'a {
        let header = &block.header;
        let height = header.height;
        let whole_block = self.blocks.then(|| Notice::Block {
            cursor: Cursor { height, index: None },
            height,
            hash: block.hash(),
            timestamp_ms: header.timestamp_ms,
            transactions: header.transaction_count,
        });
        let last_seen = after.index.filter(|_| after.height == height);
        let transactions = (0..)
            .zip(block.transactions.iter().zip(receipts))
            .filter(move |(index, (transaction, receipt))| {
                !self.blocks && Some(*index) > last_seen && self.matches(transaction, receipt)
            })
            .map(move |(index, (transaction, receipt))| Notice::Transaction {
                cursor: Cursor { height, index: Some(index) },
                transaction: Box::new(TransactionAnswer::new(header, index, transaction, receipt)),
            });
        whole_block.into_iter().chain(transactions)
    }

    /// Returns whether a transaction meets all conditions except those on the height, which [`Self::covers`]
    /// checks.
    #[must_use]
    pub fn matches(&self, transaction: &Transaction, receipt: &Receipt) -> bool {
        self.matches_excerpt(transaction, receipt, None)
    }

    /// Works like [`Self::matches`] for a transaction from which the parts that a restricted token may not see are removed.
    /// Its movements cannot be derived from the rest, so the caller passes them.
    #[must_use]
    pub fn matches_excerpt(
        &self,
        transaction: &Transaction,
        receipt: &Receipt,
        movements: Option<&[Movement]>,
    ) -> bool {
        if self.success.is_some_and(|success| success != (receipt.status == ReceiptStatus::Success)) {
            return false;
        }
        let body = transaction.body();
        let is_paid = |reference: &IdempotencyKey| {
            let is_shown = movements
                .into_iter()
                .flatten()
                .any(|one| one.reference.as_deref() == Some(reference.as_str()));
            let is_keyed = keyed_payments(body).iter().any(|payment| payment.key == *reference);
            receipt.status == ReceiptStatus::Success && (is_shown || is_keyed)
        };
        if !self.reference.as_ref().is_none_or(is_paid) {
            return false;
        }
        let acts = |account: &AccountId| {
            *account == body.account || body.sponsor == Some(*account) || body.parties().contains(account)
        };
        let touched: Vec<_> =
            self.accounts.iter().chain(&self.parties).filter(|account| !acts(account)).collect();
        if self.matches_receipt(receipt, &touched) {
            return true;
        }
        // The event of a contract call has only net balance changes, so its individual movements are tried too.
        let has_call = receipt.events.iter().any(|event| matches!(event, Event::ContractRan { .. }));
        if !has_call || self.needs_action() || self.data.is_some() || self.is_private() {
            return false;
        }
        self.matches_movement(
            movements.map_or_else(|| Movement::all_of(body, &receipt.events), <[_]>::to_vec),
            &touched,
        )
    }

    /// Returns whether an event or an action matches the query, and names the `touched` accounts.
    fn matches_receipt(&self, receipt: &Receipt, touched: &[&AccountId]) -> bool {
        let is_private = self.is_private();
        let actions = || receipt.events.iter().flat_map(|event| Action::of_logs(event.logs()));
        if self.needs_action() || self.asset.is_some() {
            let needs_event = self.event.is_some() || self.data.is_some() || is_private;
            let is_found = !needs_event && actions().any(|action| self.matches_action(&action, touched));
            if is_found || self.needs_action() {
                return is_found;
            }
        }
        let of_events = self.event.is_some() || self.asset.is_some() || self.data.is_some() || is_private;
        if !of_events {
            let is_touched = |account: &AccountId| {
                if actions().any(|action| action.names(*account)) {
                    return true;
                }
                receipt.events.iter().any(|event| event.all_accounts().any(|one| one == *account))
            };
            return touched.iter().copied().all(is_touched);
        }
        receipt.events.iter().any(|event| {
            self.event.as_deref().is_none_or(|name| name == event.name())
                && self.asset.is_none_or(|asset| concerns(event, asset, touched))
                && self
                    .data
                    .as_ref()
                    .is_none_or(|data| event.data_key().is_some_and(|key| key.starts_with(data)))
                && (!is_private || self.matches_private_data(event))
                && touched.iter().all(|account| event.all_accounts().any(|one| one == **account))
        })
    }

    fn matches_movement(&self, movements: Vec<Movement>, parties: &[&AccountId]) -> bool {
        let mut owners = Owners::default();
        self.asset.into_iter().for_each(|asset| owners.add_asset(asset));
        parties.iter().for_each(|party| owners.add_account(**party));
        movements.into_iter().any(|mut movement| {
            movement.identify(&|address| owners.get(address));
            self.event.as_deref().is_none_or(|wanted| wanted == movement.kind())
                && self.asset.is_none_or(|asset| asset == movement.asset)
                && parties.iter().all(|party| movement.involves(**party))
        })
    }

    const fn is_private(&self) -> bool {
        self.collection.is_some() || self.commitment.is_some()
    }

    const fn needs_action(&self) -> bool {
        self.action.is_some() || self.hold.is_some()
    }

    fn matches_action(&self, action: &Action, parties: &[&AccountId]) -> bool {
        self.action.is_none_or(|kind| kind == action.kind)
            && self.hold.is_none_or(|hold| Some(hold) == action.hold)
            && self.asset.is_none_or(|asset| Some(Action::token_of(asset)) == action.token)
            && parties.iter().all(|party| action.names(**party))
    }

    /// Returns whether an event concerns private data, and matches the conditions `collection` and `commitment`.
    fn matches_private_data(&self, event: &Event) -> bool {
        private_ids(event).is_some_and(|(collection, commitment)| {
            self.collection.is_none_or(|wanted| wanted == collection)
                && self.commitment.is_none_or(|wanted| Some(wanted) == commitment)
        })
    }

    fn add(&mut self, name: &str, operator: &str, value: &str) -> Result<(), String> {
        if operator != "=" && name != "height" {
            return Err(format!(
                "{name} cannot be compared with {operator}. Only height supports operators other than ="
            ));
        }
        // `type = transaction` can be combined with an event type, because only transactions have events.
        if name == "type" && value != "transaction" {
            once(name, &mut self.kind, value.to_owned())?;
        }
        match name {
            "type" if value == "transaction" => {}
            "type" if value == "block" => self.blocks = true,
            "type" if Event::NAMES.contains(&value) => self.event = Some(value.to_owned()),
            "type" if ActionKind::NAMES.contains(&value) => self.action = Some(value.parse()?),
            "type" => {
                let names = Event::NAMES.join(", ");
                let names = format!("{names}, {}", ActionKind::NAMES.join(", "));
                return Err(format!("unknown type {value:?}. The types are transaction, block, {names}"));
            }
            "account" => self.accounts.push(parse(name, value)?),
            "asset" => once(name, &mut self.asset, parse(name, value)?)?,
            "data" => once(name, &mut self.data, hex::decode(value).map_err(|error| invalid(name, error))?)?,
            "reference" => once(name, &mut self.reference, parse(name, value)?)?,
            "collection" => once(name, &mut self.collection, parse(name, value)?)?,
            "commitment" => once(name, &mut self.commitment, parse(name, value)?)?,
            "hold" => once(name, &mut self.hold, parse(name, value)?)?,
            "status" if value == "success" => once(name, &mut self.success, true)?,
            "status" if value == "failed" => once(name, &mut self.success, false)?,
            "height" => {
                let height = Height(parse(name, value)?);
                let (first, last) = match operator {
                    "=" => (height, height),
                    "<" => (self.first, height.previous()),
                    "<=" => (self.first, height),
                    ">" => (height.next(), self.last),
                    _ => (height, self.last),
                };
                (self.first, self.last) = (self.first.max(first), self.last.min(last));
            }
            _ => {
                return Err(format!(
                    "unknown condition {name} = {value:?}. The fields are type, account, asset, data, reference, \
                     collection, commitment, hold, height and status (success or failed)"
                ));
            }
        }
        Ok(())
    }
}

/// Returns whether an event names an asset, or reports that a contract call changed a balance of it. One call can move
/// several assets, so it must have changed this asset's balance for each of the `holders`.
fn concerns(event: &Event, asset: AssetId, holders: &[&AccountId]) -> bool {
    match event {
        Event::ContractRan { balances, .. } => {
            let changed =
                || balances.iter().filter(|change| change.asset == asset).map(|change| change.account);
            changed().next().is_some() && holders.iter().all(|holder| changed().any(|one| one == **holder))
        }
        Event::AddressLinked { address, id } => address.is_asset() && id.0 == asset.0,
        _ => event.asset() == Some(asset),
    }
}

/// Returns the private data collection that an event concerns, and the record's commitment (identifying hash)
/// if it concerns one.
const fn private_ids(event: &Event) -> Option<(Digest, Option<Digest>)> {
    match event {
        Event::CollectionSet { collection, .. } => Some((Digest(collection.0), None)),
        Event::PrivatePut { collection, commitment } | Event::PrivateErased { collection, commitment } => {
            Some((Digest(collection.0), Some(Digest(commitment.0))))
        }
        _ => None,
    }
}

fn parse<T: FromStr<Err: Display>>(name: &str, value: &str) -> Result<T, String> {
    value.parse().map_err(|error| invalid(name, error))
}

fn invalid(name: &str, cause: impl Display) -> String {
    format!("the value of {name} is invalid: {cause}")
}

/// Stores the value of a condition that may have only one, and fails if it already has a different value.
fn once<T: PartialEq>(name: &str, known: &mut Option<T>, value: T) -> Result<(), String> {
    if known.as_ref().is_some_and(|known| *known != value) {
        return Err(format!("{name} is given twice with different values, so nothing can match"));
    }
    *known = Some(value);
    Ok(())
}

/// The reason why a text is not a query.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid query: {0}")]
pub struct QueryError(String);

impl FromStr for Filter {
    type Err = QueryError;

    fn from_str(text: &str) -> Result<Self, QueryError> {
        if text.len() > QUERY_BYTES_MAX {
            return Err(QueryError(format!("it is longer than {QUERY_BYTES_MAX} bytes")));
        }
        let mut filter = Self::default();
        for condition in text.split(" AND ").map(str::trim).filter(|condition| !condition.is_empty()) {
            let Some(at) = condition.find(['=', '<', '>']) else {
                return Err(QueryError(format!(
                    "{condition:?} is not a condition. Write a field, an operator and a value, such as \
                     type = 'transferred'"
                )));
            };
            let (name, rest) = condition.split_at(at);
            let length = if rest.as_bytes().get(1) == Some(&b'=') { 2 } else { 1 };
            let (operator, value) = rest.split_at(length);
            let value = value.trim();
            let quoted = value.strip_prefix('\'').and_then(|value| value.strip_suffix('\''));
            filter.add(name.trim(), operator, quoted.unwrap_or(value)).map_err(QueryError)?;
        }
        if filter.needs_action() {
            filter.parties = std::mem::take(&mut filter.accounts);
        }
        Ok(filter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::List;
    use quorate_types::crypto::SecretKey;
    use quorate_types::instruction::Instruction;
    use quorate_types::receipt::Receipt;
    use quorate_types::{Amount, ChainId, Nonce, TransactionBody};

    fn filter(text: &str) -> Filter {
        text.parse().unwrap()
    }

    #[test]
    fn one_event_has_to_fit_all_conditions() {
        let key = SecretKey::from_seed(&[1; 32]);
        let chain = ChainId([7; 32]);
        let alice = AccountId(key.public().0);
        let bob = AccountId([2; 32]);
        let carol = AccountId([3; 32]);
        let anchor =
            Instruction::AnchorDocument { digest: Digest([1; 32]), size: 1, metadata: Default::default() };
        let body = TransactionBody::new(chain, alice, Nonce(0), vec![anchor]).unwrap();
        let transaction = Transaction::sign(body, chain, &[&key]).unwrap();
        let moved = |to, asset| Event::Transferred { from: alice, to, asset, amount: Amount(1) };
        let euro = AssetId([8; 32]);
        let pound = AssetId([9; 32]);
        let put = Event::DataPut {
            namespace: carol,
            key: quorate_types::codec::Bytes::new(vec![0xab, 1]).unwrap(),
        };
        let receipt = Receipt {
            transaction: transaction.id(),
            status: ReceiptStatus::Success,
            events: List::new(vec![moved(bob, euro), moved(carol, pound), put]).unwrap(),
        };
        let fits = |text: &str| filter(text).matches(&transaction, &receipt);
        assert!(fits("") && fits(&format!("account = '{bob}'")) && fits(&format!("account={alice}")));
        assert!(fits(&format!("account = {bob} AND asset = {euro} AND type = 'transferred'")));
        assert!(!fits(&format!("account = {bob} AND asset = {pound}")), "two events");
        assert!(fits(&format!("account = {alice} AND account = {bob}")), "both took part");
        assert!(fits(&format!("account = {bob} AND account = {carol}")));
        assert!(
            !fits(&format!("account = {bob} AND account = {carol} AND type = transferred")),
            "two events"
        );
        assert!(!fits(&format!("account = {} AND account = {bob}", AccountId([4; 32]))));
        assert!(fits(&format!("account = {alice} AND data = 'ab'")) && !fits("data = 'ac'"));
        assert!(fits("status = 'success'") && !fits("status = 'failed'"));
        assert!(!fits(&format!("account = {}", AccountId([4; 32]))));
    }

    #[test]
    fn a_reference_matches_only_a_whole_key_of_a_successful_payment() {
        let key = SecretKey::from_seed(&[1; 32]);
        let chain = ChainId([7; 32]);
        let payer = AccountId(key.public().0);
        let step = Instruction::RequireHeightBelow { height: Height(9) };
        let mut body = TransactionBody::new(chain, payer, Nonce(0), vec![step]).unwrap();
        let reference: IdempotencyKey = "INV 7=a".parse().unwrap();
        body.instructions = List::new(reference.guard(payer, &body.instructions)).unwrap();
        let transaction = Transaction::sign(body, chain, &[&key]).unwrap();
        let mut receipt = Receipt {
            transaction: transaction.id(),
            status: ReceiptStatus::Success,
            events: List::default(),
        };
        assert!(filter("reference = 'INV 7=a'").matches(&transaction, &receipt));
        assert!(!filter("reference = 'INV 7'").matches(&transaction, &receipt));
        let error = quorate_types::receipt::ExecutionError::ConditionData;
        receipt.status = ReceiptStatus::Failed { instruction: 0, error };
        assert!(!filter("reference = 'INV 7=a'").matches(&transaction, &receipt));
    }

    #[test]
    fn queries_say_what_is_wrong_with_them() {
        let filter = filter("height > 5 AND height <= 9 AND type = 'block'");
        assert_eq!((filter.first, filter.last, filter.blocks), (Height(6), Height(9), true));
        for (text, word) in [
            ("height", "is not a condition"),
            ("colour = red", "colour"),
            ("type = 'sold'", "transferred"),
            ("account = 'x'", "account"),
            ("asset < 5", "="),
            ("status = failed AND status = success", "twice"),
            ("type = block AND type = minted", "twice"),
            ("data = ab AND data = abcd", "twice"),
        ] {
            let error = text.parse::<Filter>().unwrap_err().to_string();
            assert!(error.contains(word), "{text}: {error}");
        }
        assert!(" ".repeat(QUERY_BYTES_MAX).parse::<Filter>().is_ok());
        assert!(" ".repeat(QUERY_BYTES_MAX + 1).parse::<Filter>().is_err());
    }
}
