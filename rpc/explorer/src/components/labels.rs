//! Links to accounts, organisations and assets under their names, and amounts with their symbols and issuers.
//!
//! Names and symbols are not unique, so an account's name is always followed by both ends of its address, and a symbol
//! by its issuer.

use crate::account_names::Names;
use crate::components::formatting::{decimal, readable, short, shortened};
use crate::decoder::Decoder;
use maud::{Html, html};
use parking_lot::Mutex;
use quorate_ledger::Reader;
use quorate_rpc_types::account_names::AccountNameView;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::{ascii_look_alikes, display_symbol};
use quorate_types::codec::Text;
use quorate_types::contracts::{ESCROW, REGISTRY, SERVICE};
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::state::{Asset, StateError, StateKey, StateReader, StateValue, asset_id};
use quorate_types::text::shown;
use quorate_types::{AccountId, Address, Amount, AssetId, OrganisationId};
use std::collections::BTreeMap;

/// Looks up names in the latest state while one page is rendered. It reads each state entry once.
pub(crate) struct Labels<'a> {
    reader: &'a Reader,
    names: &'a Names,
    entries: Mutex<BTreeMap<StateKey, Option<StateValue>>>,
    /// Whether the visitor may see only some accounts. Pages then show no account's name or organisation, and offer no proofs.
    pub(crate) is_limited: bool,
    pub(crate) decoder: Decoder,
}

/// The properties of an asset that are needed to display its amounts.
pub(crate) struct Unit {
    /// The symbol for display, with a note if it looks like another.
    pub(crate) symbol: String,
    pub(crate) decimals: u8,
    pub(crate) issuer: Option<AccountId>,
}

impl<'a> Labels<'a> {
    pub(crate) fn new(reader: &'a Reader, names: &'a Names, is_limited: bool) -> Self {
        Self { reader, names, entries: Mutex::default(), is_limited, decoder: Decoder::default() }
    }

    pub(crate) fn entry(&self, key: StateKey) -> Option<StateValue> {
        let mut entries = self.entries.lock();
        entries.entry(key).or_insert_with_key(|key| self.reader.get(key).ok().flatten()).clone()
    }

    fn organisation_name(&self, id: OrganisationId) -> Option<String> {
        let StateValue::Organisation(known) = self.entry(StateKey::Organisation(id))? else { return None };
        Some(shown(&known.name).into_owned())
    }

    /// Returns whether the chain has ever enabled contracts.
    pub(crate) fn has_contracts(&self) -> bool {
        self.entry(StateKey::Contracts).is_some()
    }

    /// Returns whether the chain has the system contracts (the registry and the escrow), which protocol version 4
    /// installs.
    pub(crate) fn has_system_contracts(&self) -> bool {
        self.entry(StateKey::Contract(REGISTRY)).is_some()
    }

    /// Returns the name of the system contract at an address, if there is one.
    pub(crate) fn system_name(&self, address: Address) -> Option<&'static str> {
        let name = match address {
            REGISTRY => "system registry",
            ESCROW => "system escrow",
            SERVICE => "system service",
            _ => return None,
        };
        self.has_system_contracts().then_some(name)
    }

    /// Returns the display name that an account's organisation has given it. Its text starts with the organisation's name.
    pub(crate) fn display_name(&self, account: AccountId) -> Option<AccountNameView> {
        AccountNameView::read(self, account).ok().flatten()
    }

    /// Returns an account's name from the protocol, its organisation or the genesis document, or else "account of" and the
    /// name of its organisation.
    pub(crate) fn account_name(&self, id: AccountId) -> Option<String> {
        if let Some(name) = id.wallet_address().and_then(|address| self.system_name(address)) {
            return Some(name.to_owned());
        }
        if self.is_limited {
            return None;
        }
        if let Some(name) = self.display_name(id) {
            return Some(name.to_string());
        }
        if let Some(name) = self.names.of_account(id) {
            return Some(shown(name).into_owned());
        }
        let StateValue::Account(account) = self.entry(StateKey::Account(id))? else { return None };
        self.organisation_name(account.organisation?).map(|name| format!("account of {name}"))
    }

    /// Returns the address of an account that is a contract.
    pub(crate) fn contract(&self, id: AccountId) -> Option<Address> {
        id.wallet_address().filter(|address| self.entry(StateKey::Contract(*address)).is_some())
    }

    /// Returns the path of an account's page, or of its contract page if it is a contract.
    pub(crate) fn account_path(&self, id: AccountId) -> String {
        match self.contract(id) {
            Some(address) => format!("/explorer/contracts/{}", address.checksummed()),
            None => format!("/explorer/accounts/{id}"),
        }
    }

    /// Links to an account under its name and both ends of its address. A wallet or contract shows its Ethereum address.
    pub(crate) fn account(&self, id: AccountId) -> Html {
        let contract_name = self.contract(id).map(|address| self.system_name(address).unwrap_or("contract"));
        let name = contract_name.map(str::to_owned).or_else(|| self.account_name(id));
        let address = id.wallet_address().map_or_else(|| visible(id), |address| address.checksummed());
        html! {
            a href=(self.account_path(id)) {
                @if let Some(name) = name { bdi.name { (name) } " " }
                (short(&address))
            }
        }
    }

    pub(crate) fn organisation(&self, id: OrganisationId) -> Html {
        html! {
            a href={ "/explorer/organisations/" (id) } {
                @match self.organisation_name(id) {
                    Some(name) => bdi title=(id) { (name) },
                    None => (short(&id.to_string())),
                }
            }
        }
    }

    /// Links to a data entry (a key-value pair on the ledger), and to the account in whose namespace it is.
    pub(crate) fn data(&self, namespace: AccountId, key: &[u8]) -> Html {
        html! {
            a href={ "/explorer/data/" (namespace) "/" (hex::encode(key)) } { q.bytes { (readable(key)) } }
            " in the namespace of " (self.account(namespace))
        }
    }

    /// Returns an asset's symbol, decimals and issuer. An unknown asset is counted in base units.
    pub(crate) fn unit(&self, id: AssetId) -> Unit {
        match self.entry(StateKey::Asset(id)) {
            Some(StateValue::Asset(asset)) => {
                Unit { symbol: self.marked_symbol(&asset), decimals: asset.decimals, issuer: asset.issuer }
            }
            _ if id == AssetId::NATIVE => {
                Unit { symbol: NATIVE_SYMBOL.to_owned(), decimals: 0, issuer: None }
            }
            _ => Unit { symbol: format!("base units of the asset {id}"), decimals: 0, issuer: None },
        }
    }

    /// Returns an asset's symbol, and names another of the same issuer that differs only as `EURO` does from `EUR0`.
    /// It also marks an issued asset that has the native asset's symbol.
    fn marked_symbol(&self, asset: &Asset) -> String {
        let exists = |twin: &String| match (asset.issuer, Text::new(twin.as_str())) {
            (Some(issuer), Ok(twin)) => self.entry(StateKey::Asset(asset_id(issuer, &twin))).is_some(),
            _ => false,
        };
        let symbol = display_symbol(&asset.symbol);
        match ascii_look_alikes(&asset.symbol).find(exists) {
            Some(twin) => format!("{symbol} (not the look-alike {})", shown(&twin)),
            None if asset.issuer.is_some() && asset.symbol.eq_ignore_ascii_case(NATIVE_SYMBOL) => {
                format!("{symbol} (not the native asset)")
            }
            None => symbol,
        }
    }

    /// Links to an asset under its symbol.
    pub(crate) fn symbol(&self, id: AssetId) -> Html {
        let symbol = self.unit(id).symbol;
        html! {
            @if id == AssetId::NATIVE && self.entry(StateKey::Asset(id)).is_none() { (symbol) } @else {
                a.symbol href={ "/explorer/assets/" (id) } { (symbol) }
            }
        }
    }

    fn issuer_name(&self, issuer: AccountId) -> String {
        let digits = shortened(&visible(issuer));
        self.account_name(issuer).map_or_else(|| digits.clone(), |name| format!("{name} {digits}"))
    }

    /// Names an asset in plain text, for a menu or the description of a chart.
    pub(crate) fn asset_text(&self, id: AssetId) -> String {
        let unit = self.unit(id);
        let origin = unit.issuer.map_or_else(|| "native".to_owned(), |issuer| self.issuer_name(issuer));
        format!("{} ({origin})", unit.symbol)
    }

    /// Shows an asset's symbol and issuer in a sentence.
    pub(crate) fn asset(&self, id: AssetId) -> Html {
        html! {
            (self.symbol(id))
            @if let Some(issuer) = self.unit(id).issuer { " (issued by " (self.account(issuer)) ")" }
        }
    }

    /// Shows an amount with its symbol and issuer in a sentence.
    pub(crate) fn amount(&self, amount: Amount, asset: AssetId) -> Html {
        html! { strong { (decimal(amount, self.unit(asset).decimals)) } " " (self.asset(asset)) }
    }

    /// Shows an asset's issuer as the second line of a table cell.
    pub(crate) fn issuer_line(&self, asset: AssetId) -> Html {
        html! {
            @if let Some(issuer) = self.unit(asset).issuer {
                " " small.line {
                    "issued by " a href={ "/explorer/accounts/" (issuer) } {
                        @if let Some(name) = self.account_name(issuer) { bdi { (name) } " " }
                        span.ends { (shortened(&visible(issuer))) }
                    }
                }
            } @else if asset == AssetId::NATIVE { " " small.line { "native asset" } }
        }
    }

    /// Shows an amount after its `sign`, with its symbol and issuer, in a table cell.
    pub(crate) fn amount_cell(&self, sign: &str, amount: Amount, asset: AssetId) -> Html {
        html! {
            strong { (sign) (decimal(amount, self.unit(asset).decimals)) } " " (self.symbol(asset))
            (self.issuer_line(asset))
        }
    }
}

/// An entry that cannot be read counts as missing, so that a page is still shown.
impl StateReader for Labels<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.entry(key.clone()))
    }
}
