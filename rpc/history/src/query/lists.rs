//! Lists of state entries. The index supplies their keys, and the ledger their current values.

use super::{Query, invalid_cursor, is_reverse, page_size};
use crate::error::Result;
use crate::keys::{Table, symbol_hash};
use quorate_ledger::StateAt;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::lists::{
    AccountRow, DataRow, HolderRow, ListAccounts, ListAssets, ListData, ListHolders, ListOrganisations,
    Order, Page,
};
use quorate_rpc_types::private::{CollectionRow, ListCollections};
use quorate_rpc_types::publishers::{ListPublishers, PUBLICATION_PREFIX, PublisherRow};
use quorate_rpc_types::state::{After, Asset, AssetView, Organisation, OrganisationView, StateCall};
use quorate_types::codec::Bytes;
use quorate_types::instruction::DATA_KEY_BYTES_MAX;
use quorate_types::state::{Account, Holding, StateError, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, AssetId, OrganisationId};

/// The maximum number of keys that one page examines, including deleted ones.
const EXAMINED_MAX: usize = 10_000;

/// The range of index keys from which one page of a list is read.
struct Range<'a> {
    /// The common prefix that identifies the list, which is stripped from the returned keys.
    list: Vec<u8>,
    /// The prefix that the keys must have after `list`.
    prefix: &'a [u8],
    cursor: Option<&'a str>,
    order: Option<Order>,
    limit: Option<u32>,
}

impl<'a> Range<'a> {
    fn new(list: Vec<u8>, cursor: Option<&'a String>, order: Option<Order>, limit: Option<u32>) -> Self {
        Self { list, prefix: &[], cursor: cursor.map(String::as_str), order, limit }
    }

    /// Decodes the cursor into a key. A cursor is the rest of the key in hexadecimal, after a `k` so that it is never
    /// empty. That rest is a 32-byte id, or with `is_data` the key of a data entry.
    fn cursor_key(&self, is_data: bool) -> Result<Option<Vec<u8>>> {
        let Some(cursor) = self.cursor else { return Ok(None) };
        let rest = cursor.strip_prefix('k').and_then(|digits| hex::decode(digits).ok());
        let fits = |rest: &Vec<u8>| if is_data { rest.len() <= DATA_KEY_BYTES_MAX } else { rest.len() == 32 };
        let rest =
            rest.filter(|rest| fits(rest) && rest.starts_with(self.prefix)).ok_or_else(invalid_cursor)?;
        Ok(Some([self.list.as_slice(), &rest].concat()))
    }
}

type Read<T> = std::result::Result<Option<T>, StateError>;

fn id(key: &[u8]) -> [u8; 32] {
    key.first_chunk().copied().unwrap_or_default()
}

fn view<C: StateCall>(call: &C, state: &StateAt) -> Read<C::Value> {
    call.read(state, After { height: state.height(), timestamp_ms: state.tip().timestamp_ms })
}

impl Query<'_> {
    fn page<T>(&self, range: &Range<'_>, item: impl Fn(&StateAt, &[u8]) -> Read<T>) -> Result<Page<T>> {
        let limit = page_size(range.limit)?;
        let reverse = is_reverse(range.order, Order::Asc);
        let mut last = range.cursor_key(range.list[0] == Table::Data as u8)?;
        let store = self.lists()?;
        let low = [&range.list, range.prefix].concat();
        let high = [low.as_slice(), &[0xff; DATA_KEY_BYTES_MAX]].concat();

        let mut keys = Vec::new();
        let mut examined = 0;
        let mut has_more = true;
        while has_more && keys.len() < limit && examined < EXAMINED_MAX {
            // The scan reads two extra keys: the last key of the previous scan, and one that shows whether a page
            // follows.
            let wanted = (limit + 2).max(examined);
            let (low, high) = match &last {
                Some(last) if reverse => (&low, last),
                Some(last) => (last, &high),
                None => (&low, &high),
            };
            let entries = store.scan(low, high, reverse, wanted)?;
            has_more = entries.len() == wanted;
            examined += entries.len();
            // An entry without a value is a deletion. It advances the cursor, but takes no place on the page.
            for (key, value) in entries {
                if last.as_ref() == Some(&key) {
                    continue;
                }
                if value.is_some() && keys.len() == limit {
                    has_more = true;
                    break;
                }
                keys.extend(value.map(|_| key[range.list.len()..].to_vec()));
                last = Some(key);
            }
        }
        let next = last.filter(|_| has_more).map(|key| format!("k{}", hex::encode(&key[range.list.len()..])));
        Ok(self.reader.at_tip(|state| {
            let items = keys.iter().filter_map(|key| item(state, key).transpose());
            Ok(Page::new(state.convert_read(items.collect())?, next.clone(), state.height()))
        })?)
    }

    pub(super) fn require(&self, key: &StateKey, what: impl FnOnce() -> String) -> Result<()> {
        self.reader.get(key)?.map(drop).ok_or_else(|| self.not_found(what()))
    }

    pub(super) fn require_account(&self, id: AccountId) -> Result<()> {
        self.require(&StateKey::Account(id), || format!("account {}", visible(id)))
    }

    pub(super) fn require_asset(&self, id: AssetId) -> Result<()> {
        self.require(&StateKey::Asset(id), || format!("asset {id}"))
    }

    pub(super) fn require_organisation(&self, id: OrganisationId) -> Result<()> {
        self.require(&StateKey::Organisation(id), || format!("organisation {id}"))
    }

    /// Lists the assets.
    ///
    /// # Errors
    /// Fails if a parameter is invalid, or if the index is missing, behind or unreadable.
    pub fn list_assets(&self, call: &ListAssets) -> Result<Page<AssetView>> {
        let list = match &call.symbol {
            Some(symbol) => Table::Symbols.key(&[&symbol_hash(symbol)]),
            None => Table::Assets.key(&[]),
        };
        let range = Range::new(list, call.cursor.as_ref(), call.order, call.limit);
        self.page(&range, |state, key| view(&Asset::new(AssetId(id(key))), state))
    }

    /// Lists the organisations.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`].
    pub fn list_organisations(&self, call: &ListOrganisations) -> Result<Page<OrganisationView>> {
        let range = Range::new(Table::Organisations.key(&[]), call.cursor.as_ref(), call.order, call.limit);
        self.page(&range, |state, key| view(&Organisation::new(OrganisationId(id(key))), state))
    }

    /// Lists all accounts, or those of an organisation.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`], or if the organisation does not exist.
    pub fn list_accounts(&self, call: &ListAccounts) -> Result<Page<AccountRow>> {
        let list = match call.organisation {
            Some(id) => self.require_organisation(id).map(|()| Table::Members.key(&[&id.0]))?,
            None => Table::Accounts.key(&[]),
        };
        self.page(&Range::new(list, call.cursor.as_ref(), call.order, call.limit), |state, key| {
            let address = AccountId(id(key));
            // An account that has moved, left, been dismissed or become a contract stays in the stored list.
            let belongs =
                |account: &Account| call.organisation.is_none_or(|id| account.organisation == Some(id));
            Ok(state
                .account_entry(address)?
                .filter(belongs)
                .map(|account| AccountRow::new(address, &account)))
        })
    }

    /// Lists the holders of an asset.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`], or if the asset does not exist.
    pub fn list_holders(&self, call: &ListHolders) -> Result<Page<HolderRow>> {
        self.require_asset(call.id)?;
        let range =
            Range::new(Table::Holders.key(&[&call.id.0]), call.cursor.as_ref(), call.order, call.limit);
        self.page(&range, |state, key| {
            let address = AccountId(id(key));
            let is_native = call.id == AssetId::NATIVE;
            let key =
                if is_native { StateKey::Account(address) } else { StateKey::Balance(address, call.id) };
            let holding = match StateReader::get(state, &key)? {
                Some(StateValue::Account(account)) => Holding { amount: account.balance, frozen: false },
                Some(StateValue::Balance(holding)) => holding,
                _ => Holding::default(),
            };
            let mut row = HolderRow::default();
            row.address = address;
            row.amount = holding.amount;
            row.frozen = holding.frozen;
            Ok((holding.amount.0 > 0).then_some(row))
        })
    }

    /// Lists the accounts that have published an ABI or sources for a contract's code.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`].
    pub fn list_publishers(&self, call: &ListPublishers) -> Result<Page<PublisherRow>> {
        let hash = call.code_hash.to_string();
        let head = Bytes::new(format!("{PUBLICATION_PREFIX}{hash}").into_bytes()).unwrap_or_default();
        let list = Table::Publishers.key(&[hash.as_bytes()]);
        self.page(&Range::new(list, call.cursor.as_ref(), call.order, call.limit), |state, key| {
            let mut row = PublisherRow::default();
            row.publisher = AccountId(id(key));
            row.written = match StateReader::get(state, &StateKey::Data(row.publisher, head.clone()))? {
                Some(StateValue::Data(entry)) => entry.height,
                _ => return Ok(None),
            };
            Ok(Some(row))
        })
    }

    /// Lists all private data collections, or those of which an organisation is a member.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`], or if the organisation does not exist.
    pub fn list_collections(&self, call: &ListCollections) -> Result<Page<CollectionRow>> {
        use quorate_types::state::PrivateReader;
        let list = match call.member {
            Some(id) => self.require_organisation(id).map(|()| Table::Memberships.key(&[&id.0]))?,
            None => Table::Collections.key(&[]),
        };
        self.page(&Range::new(list, call.cursor.as_ref(), call.order, call.limit), |state, key| {
            let collection = quorate_types::CollectionId(id(key));
            let Some(entry) = state.collection_entry(collection)? else { return Ok(None) };
            if call.member.is_some_and(|member| entry.terms.member(member).is_none()) {
                return Ok(None);
            }
            Ok(Some(CollectionRow::new(collection, entry.terms, state.collection_head(collection)?.count)))
        })
    }

    /// Lists the data entries of a namespace.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`], or if the namespace's account does not exist.
    pub fn list_data(&self, call: &ListData) -> Result<Page<DataRow>> {
        self.require_account(call.namespace)?;
        let mut range =
            Range::new(Table::Data.key(&[&call.namespace.0]), call.cursor.as_ref(), call.order, call.limit);
        range.prefix = call.prefix.as_deref().map_or(&[], |prefix| prefix);
        self.page(&range, |state, key| {
            let Ok(key) = Bytes::new(key.to_vec()) else { return Ok(None) };
            let mut row = DataRow::default();
            (row.owner, row.written, row.size) =
                match StateReader::get(state, &StateKey::Data(call.namespace, key.clone()))? {
                    Some(StateValue::Data(entry)) => (entry.owner, entry.height, entry.value.len() as u32),
                    Some(StateValue::DataHead(head)) => (head.owner, head.height, head.length),
                    _ => return Ok(None),
                };
            row.key = key;
            Ok(Some(row))
        })
    }
}
