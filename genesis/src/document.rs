//! The genesis document: who the members are, what the accounts hold, how the chain behaves.
//!
//! Its JSON is for people. The chain id is the hash of its content (the borsh form of what was read), so
//! spaces and the order of fields make no difference, and nothing else can differ under one id.

use crate::error::GenesisError;
use crate::names;
use crate::predecessor::Predecessor;
use crate::unknown_fields;
use borsh::BorshSerialize;
use quorate_input::FileKind;
use quorate_types::codec::{List, Text};
#[cfg(feature = "v0_5")]
use quorate_types::contracts::ContractSettings;
use quorate_types::crypto::{Domain, check_registrable, hash};
use quorate_types::execution::{RULES_LATEST, check_parameters};
use quorate_types::parameters::Parameters;
use quorate_types::proof::LightClient;
use quorate_types::state::{ACCOUNT_KEYS_MAX, AccountKey, Roles, check_keys};
use quorate_types::validator::{Card, NAME_BYTES_MAX};
use quorate_types::{AccountId, Amount, ChainId, OrganisationId, PublicKey, TimestampMs, ValidatorSet};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::net::SocketAddr;

/// The first version of documents.
pub const VERSION: u32 = 1;
/// Versions of documents, and of the rules by which their chains begin. No document has version 2.
const VERSIONS: &[(u32, u16)] = &[
    (VERSION, 1),
    (DEFAULT, 2),
    #[cfg(feature = "v0_5")]
    (WITH_CONTRACTS, 3),
];
/// The version of the documents that [`Genesis::merge`] creates.
const DEFAULT: u32 = 3;
/// The version of documents that have contract settings.
#[cfg(feature = "v0_5")]
const WITH_CONTRACTS: u32 = 5;
/// The version of documents whose chains succeed others, and go on by their rules.
const SUCCESSOR: u32 = 4;
/// Most accounts of a document.
pub const ACCOUNTS_MAX: usize = 50_000;
/// Longest document, bytes of JSON.
pub const DOCUMENT_BYTES_MAX: usize = 32 * 1024 * 1024;
const _: () = assert!(DOCUMENT_BYTES_MAX == FileKind::GENESIS.bytes_max());

/// An account that the chain starts with.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GenesisAccount {
    /// What people call it; says nothing to the chain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Text<NAME_BYTES_MAX>>,
    /// Its first public key.
    pub address: AccountId,
    /// What it holds of the native asset.
    pub balance: Amount,
    /// The member's organisation that it acts for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organisation: Option<OrganisationId>,
    /// What it may do.
    #[serde(default = "member", skip_serializing_if = "is_member")]
    pub roles: Roles,
    /// The keys that act for it, ascending; none: the one that it is named after.
    #[serde(default, skip_serializing_if = "no_keys")]
    pub keys: List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
    /// The weight that a transaction's signatures must reach.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub threshold: u16,
}

const fn member() -> Roles {
    Roles::MEMBER
}

fn is_member(roles: &Roles) -> bool {
    *roles == Roles::MEMBER
}

fn no_keys(keys: &[AccountKey]) -> bool {
    keys.is_empty()
}

const fn one() -> u16 {
    1
}

const fn is_one(threshold: &u16) -> bool {
    *threshold == 1
}

impl GenesisAccount {
    /// A member without organisation, with the key that it is named after.
    #[must_use]
    pub fn member(address: AccountId, balance: Amount) -> Self {
        Self {
            name: None,
            address,
            balance,
            organisation: None,
            roles: Roles::MEMBER,
            keys: List::default(),
            threshold: 1,
        }
    }

    #[cfg_attr(not(feature = "v0_5"), allow(unused_variables))]
    fn check(&self, rules: u16) -> Result<(), GenesisError> {
        let (address, check_name): (_, fn(_) -> _) = (self.address, check_registrable);
        #[cfg(feature = "v0_5")]
        let check_name = if rules >= 3 { quorate_types::crypto::check_key_name } else { check_name };
        #[cfg(feature = "v0_5")]
        self.check_wallet_and_roles(rules)?;
        let unsound = |source| GenesisError::Address { address, source };
        check_name(PublicKey(address.0)).map_err(unsound)?;
        self.keys.iter().try_for_each(|key| check_name(key.key)).map_err(unsound)?;
        check_keys(&self.keys, self.threshold).map_err(|_| GenesisError::Keys { address })
    }

    #[cfg(feature = "v0_5")]
    fn check_wallet_and_roles(&self, rules: u16) -> Result<(), GenesisError> {
        let what = if rules < 3 && self.roles.has(Roles::DEPLOYER) {
            "the role deployer requires protocol version 3"
        } else if rules >= 3 && self.address.wallet_address().is_some() && !self.keys.is_empty() {
            "only the key of its Ethereum address can act for a wallet account, so it cannot have other keys"
        } else {
            return Ok(());
        };
        Err(GenesisError::NotExact { place: format!("the account {}", self.address), what: what.to_owned() })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    version: u32,
    name: Text<NAME_BYTES_MAX>,
    timestamp_ms: TimestampMs,
    members: Vec<Card>,
    accounts: Vec<GenesisAccount>,
    parameters: Parameters,
    #[cfg(feature = "v0_5")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[borsh(serialize_with = "if_any")]
    contracts: Option<ContractSettings>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[borsh(serialize_with = "if_any")]
    predecessor: Option<Predecessor>,
}

/// Without a byte for `None`: the version says whether it is there, and other documents keep their ids.
fn if_any<T: BorshSerialize, W: borsh::io::Write>(
    field: &Option<T>,
    writer: &mut W,
) -> borsh::io::Result<()> {
    field.iter().try_for_each(|value| value.serialize(writer))
}

impl Document {
    /// Of a chain without accounts; refuses names that could deceive people.
    fn new(
        members: Vec<Card>,
        parameters: Parameters,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        names::check("the chain's name", name)?;
        for card in &members {
            names::check("a member's name", &card.validator.name)?;
            check_dialled(&card.address)?;
        }
        names::check_apart(members.iter().map(|card| &*card.validator.name))?;
        let name =
            Text::new(name).map_err(|source| GenesisError::Text { what: "the chain's name", source })?;
        Ok(Self {
            version: DEFAULT,
            name,
            timestamp_ms,
            members,
            accounts: Vec::new(),
            parameters,
            #[cfg(feature = "v0_5")]
            contracts: None,
            predecessor: None,
        })
    }

    /// Changes the document's version, and adds or removes the contract settings as that version requires.
    fn with_version(self, version: u32) -> Self {
        Self {
            version,
            #[cfg(feature = "v0_5")]
            contracts: (version == WITH_CONTRACTS).then(|| self.contracts.unwrap_or_default()),
            ..self
        }
    }

    #[cfg(feature = "v0_5")]
    fn check_contracts(&self) -> Result<(), GenesisError> {
        if self.contracts.is_some() != (self.version == WITH_CONTRACTS) {
            return Err(GenesisError::NotExact {
                place: "document.contracts".to_owned(),
                what: "this field is allowed only in a genesis document of version 5, which must have it"
                    .to_owned(),
            });
        }
        let chosen = self.contracts.filter(|settings| *settings != ContractSettings::default());
        Ok(chosen.map_or(Ok(()), |settings| settings.check())?)
    }

    fn rules(&self) -> Result<u16, GenesisError> {
        let unfit = |what: &str| GenesisError::NotExact {
            place: "document.predecessor".to_owned(),
            what: what.to_owned(),
        };
        match (&self.predecessor, self.version == SUCCESSOR) {
            (None, false) => {}
            (Some(old), true) if self.accounts.is_empty() => {
                let known = Some(old.rules).filter(|rules| (1..=RULES_LATEST).contains(rules));
                return known.ok_or_else(|| {
                    unfit(
                        "this release does not support the predecessor chain's protocol version. Use the \
                         same release as the other members",
                    )
                });
            }
            _ => {
                return Err(unfit(
                    "this field is allowed only in a genesis document of version 4, which must have it and \
                     must list no accounts",
                ));
            }
        }
        let found = VERSIONS.iter().find(|(version, _)| *version == self.version);
        found.map(|(_, rules)| *rules).ok_or(GenesisError::Version(self.version))
    }
}

/// A document that has been checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Genesis {
    document: Document,
    validators: ValidatorSet,
    chain: ChainId,
}

impl Genesis {
    /// Joins members' cards, in the order of the validators' indices, with accounts and parameters. The chain starts with
    /// protocol version 2. For version 3, use `merge_with_contracts`.
    ///
    /// # Errors
    /// Names the first thing that is unsound, or that could deceive people.
    pub fn merge(
        cards: Vec<Card>,
        accounts: Vec<GenesisAccount>,
        parameters: Parameters,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        Self::check(Document { accounts, ..Document::new(cards, parameters, name, timestamp_ms)? })
    }

    /// Creates the document of a chain that continues from the last state of another (R49), with the given parameters.
    ///
    /// # Errors
    /// As [`Self::merge`].
    pub fn succeed(
        cards: Vec<Card>,
        predecessor: Predecessor,
        parameters: Parameters,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        let document = Document::new(cards, parameters, name, timestamp_ms)?;
        Self::check(Document { version: SUCCESSOR, predecessor: Some(predecessor), ..document })
    }

    /// The chain that this one succeeds, if any.
    #[must_use]
    pub const fn predecessor(&self) -> Option<&Predecessor> {
        self.document.predecessor.as_ref()
    }

    /// The same for a chain that begins by another version of the rules, as long as some members' programs know no later
    /// one.
    ///
    /// # Errors
    /// When this program knows of no such chains.
    pub fn by_rules(self, rules: u16) -> Result<Self, GenesisError> {
        let found = VERSIONS.iter().find(|(_, known)| *known == rules);
        let (version, _) = *found.ok_or_else(|| GenesisError::NotExact {
            place: "rules".to_owned(),
            what: format!("a new chain cannot start with protocol version {rules}. Use 1 to {RULES_LATEST}"),
        })?;
        Self::check(self.document.with_version(version))
    }

    /// Creates the document of a chain that starts with protocol version 3 and the given contract settings. Its
    /// accounts can have keys of every kind. With the default settings, contracts are off until a governance
    /// proposal enables them.
    ///
    /// # Errors
    /// As [`Self::merge`].
    #[cfg(feature = "v0_5")]
    pub fn merge_with_contracts(
        cards: Vec<Card>,
        accounts: Vec<GenesisAccount>,
        parameters: Parameters,
        contracts: ContractSettings,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        let document = Document::new(cards, parameters, name, timestamp_ms)?;
        Self::check(Document { version: WITH_CONTRACTS, accounts, contracts: Some(contracts), ..document })
    }

    /// Returns the contract settings with which the chain starts. A document before version 5 has none, and a
    /// successor chain inherits those of its predecessor.
    #[cfg(feature = "v0_5")]
    #[must_use]
    pub const fn contracts(&self) -> Option<ContractSettings> {
        self.document.contracts
    }

    /// The version of the rules by which the chain begins.
    #[must_use]
    pub fn rules(&self) -> u16 {
        self.document.rules().unwrap_or(RULES_LATEST)
    }

    /// Reads a document.
    ///
    /// # Errors
    /// When it is not JSON, says more or less than the fields of a document, or something in it is unsound.
    pub fn from_json(json: &str) -> Result<Self, GenesisError> {
        if json.len() > DOCUMENT_BYTES_MAX {
            return Err(GenesisError::TooLong { max: DOCUMENT_BYTES_MAX });
        }
        // Unknown fields are left to the exact comparison, which also rejects missing ones.
        let document =
            quorate_input::json::parse_extensible(json, FileKind::GENESIS).map_err(GenesisError::invalid)?;
        Self::exactly(document, &serde_json::from_str(json)?)
    }

    /// The same of JSON that is parsed already, and a `reader` of it. Errors name no line, but browsers need far less code.
    ///
    /// # Errors
    /// As [`Self::from_json`].
    pub fn from_parsed<'de>(
        json: &serde_json::Value,
        reader: impl serde::Deserializer<'de, Error = serde_json::Error>,
    ) -> Result<Self, GenesisError> {
        Self::exactly(Deserialize::deserialize(reader)?, json)
    }

    fn exactly(document: Document, said: &serde_json::Value) -> Result<Self, GenesisError> {
        document.rules()?;
        unknown_fields::check(said, &serde_json::to_value(&document)?)?;
        Self::check(document)
    }

    /// The document for people, all parameters written out.
    ///
    /// # Errors
    /// Never for what has been checked; serde_json's type says so.
    pub fn to_json(&self) -> Result<String, GenesisError> {
        Ok(serde_json::to_string_pretty(&self.document)? + "\n")
    }

    fn check(document: Document) -> Result<Self, GenesisError> {
        let mut names = BTreeSet::new();
        for card in &document.members {
            let name = card.validator.name.to_string();
            card.verify()?;
            if card.validator.recovering {
                return Err(GenesisError::Recovering(name));
            }
            if !is_host_port(&card.address) {
                return Err(GenesisError::HostPort { name, address: card.address.to_string() });
            }
            if !names.insert(name.clone()) {
                return Err(GenesisError::DuplicateName(name));
            }
        }
        let seats = document.members.iter().map(|card| card.validator.clone()).collect();
        let validators = ValidatorSet::new(seats)?;
        check_parameters(document.rules()?, &document.parameters)?;
        #[cfg(feature = "v0_5")]
        document.check_contracts()?;
        if document.predecessor.is_none() {
            check_accounts(&document)?;
        }
        let chain = ChainId(hash(Domain::Genesis, &document));
        Ok(Self { document, validators, chain })
    }

    /// Hash of the content; every signature of the chain binds it.
    #[must_use]
    pub const fn chain_id(&self) -> ChainId {
        self.chain
    }

    /// What people call the chain.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.document.name
    }

    /// The chain's time at height 0.
    #[must_use]
    pub const fn timestamp_ms(&self) -> TimestampMs {
        self.document.timestamp_ms
    }

    /// The members' cards in the order of their indices.
    #[must_use]
    pub fn members(&self) -> &[Card] {
        &self.document.members
    }

    /// The accounts that the chain starts with; a successor has those of its predecessor instead.
    #[must_use]
    pub fn accounts(&self) -> &[GenesisAccount] {
        &self.document.accounts
    }

    /// The parameters that the chain starts with.
    #[must_use]
    pub const fn parameters(&self) -> &Parameters {
        &self.document.parameters
    }

    /// The first epoch's validators.
    #[must_use]
    pub const fn validator_set(&self) -> &ValidatorSet {
        &self.validators
    }

    /// Trusts the chain id and the first validators, and follows their changes from there.
    #[must_use]
    pub fn to_light_client(&self) -> LightClient {
        LightClient::new(self.chain, self.validators.clone())
    }
}

/// Whether this has the form `host:port`; the name need not resolve yet.
#[must_use]
pub fn is_host_port(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty()
            && !host.contains(|c: char| c == '/' || c.is_whitespace())
            && port.parse::<u16>().is_ok_and(|p| p > 0)
    })
}

/// Refuses an address at which one listens, but that nobody can dial.
pub(crate) fn check_dialled(address: &str) -> Result<(), GenesisError> {
    let ip = address.parse::<SocketAddr>().map(|address| address.ip());
    if !ip.is_ok_and(|ip| ip.is_unspecified()) {
        return Ok(());
    }
    let why = format!(
        "other nodes cannot connect to the wildcard address {address}. Use the host name or IP address at \
         which they reach this machine"
    );
    Err(GenesisError::NotExact { place: "a member's address".to_owned(), what: why })
}

fn check_accounts(document: &Document) -> Result<(), GenesisError> {
    let (accounts, rules) = (&document.accounts, document.rules()?);
    if accounts.len() > ACCOUNTS_MAX {
        return Err(GenesisError::Accounts { count: accounts.len(), max: ACCOUNTS_MAX });
    }
    let is_member = |organisation: &OrganisationId| {
        document.members.iter().any(|card| card.validator.organisation == *organisation)
    };
    let mut addresses = BTreeSet::new();
    let mut supply = 0u128;
    for account in accounts {
        let address = account.address;
        account.check(rules)?;
        if !addresses.insert(address) {
            return Err(GenesisError::DuplicateAccount(address));
        }
        if let Some(organisation) = account.organisation.filter(|organisation| !is_member(organisation)) {
            return Err(GenesisError::UnknownOrganisation { address, organisation });
        }
        supply = supply.checked_add(account.balance.0).ok_or(GenesisError::SupplyOverflow)?;
    }
    let admin = |a: &GenesisAccount| a.organisation.is_none() && a.roles.has(Roles::ADMIN);
    if document.parameters.open || accounts.iter().any(admin) { Ok(()) } else { Err(GenesisError::NoAdmin) }
}

#[cfg(test)]
#[path = "document_tests.rs"]
mod tests;
