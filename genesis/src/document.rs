//! The genesis document, which defines the members, the initial accounts and the chain's parameters.
//!
//! The JSON form is meant for people. The chain id is the hash of the borsh encoding of the parsed content. White space
//! and the order of fields therefore do not affect the id, and every other difference does. Numbers such as R49 are
//! rules in `docs/internals/protocol.md`.

use crate::account::GenesisAccount;
use crate::error::GenesisError;
use crate::predecessor::Predecessor;
use crate::{names, unknown_fields};
use borsh::BorshSerialize;
use quorate_input::FileKind;
use quorate_types::codec::Text;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::crypto::{Domain, hash};
use quorate_types::parameters::Parameters;
use quorate_types::proof::LightClient;
use quorate_types::rules::{ProtocolVersion, RULES_LATEST, check_parameters};
use quorate_types::state::Roles;
use quorate_types::validator::{Card, NAME_BYTES_MAX};
use quorate_types::{ChainId, OrganisationId, TimestampMs, ValidatorSet};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::net::SocketAddr;

/// The first version of the genesis document format.
pub const VERSION: u32 = 1;
/// The document versions that imply a protocol version, each with that protocol version. There is no document version 2.
const IMPLIED: [(u32, u16); 3] = [(VERSION, 1), (3, 2), (WITH_CONTRACTS, 3)];
/// The first document version that has settings for smart contracts.
const WITH_CONTRACTS: u32 = 5;
/// The document version that names its protocol version, which is 4 or later. Its chain starts with the setting
/// `explicit_consent`, under which an organisation can manage only the accounts that have agreed to that.
const WITH_PROTOCOL_VERSION: u32 = 6;
/// The genesis document version for the new chain that disaster recovery creates, which keeps the old chain's
/// protocol version.
const SUCCESSOR: u32 = 4;
/// Maximum number of accounts in a genesis document.
pub const ACCOUNTS_MAX: usize = 50_000;
/// Maximum size of a genesis document's JSON, in bytes.
pub const DOCUMENT_BYTES_MAX: usize = 32 * 1024 * 1024;
const _: () = assert!(DOCUMENT_BYTES_MAX == FileKind::GENESIS.bytes_max());

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    version: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[borsh(serialize_with = "serialize_without_tag")]
    protocol_version: Option<u16>,
    name: Text<NAME_BYTES_MAX>,
    timestamp_ms: TimestampMs,
    members: Vec<Card>,
    accounts: Vec<GenesisAccount>,
    parameters: Parameters,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[borsh(serialize_with = "serialize_without_tag")]
    contracts: Option<ContractSettings>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[borsh(serialize_with = "serialize_without_tag")]
    predecessor: Option<Predecessor>,
}

/// Serialises an optional field without a tag byte. The document's version determines whether the field is
/// present, so older documents keep their chain ids.
fn serialize_without_tag<T: BorshSerialize, W: borsh::io::Write>(
    field: &Option<T>,
    writer: &mut W,
) -> borsh::io::Result<()> {
    field.iter().try_for_each(|value| value.serialize(writer))
}

impl Document {
    /// Creates the parts that a new chain and a successor (a chain that continues another's state) have in common.
    /// Rejects names that have invisible characters or look alike.
    fn new(
        members: Vec<Card>,
        parameters: Parameters,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        names::check("the chain's name", name)?;
        for card in &members {
            names::check("a member's name", &card.validator.name)?;
            check_reachable(&card.address)?;
        }
        names::check_distinct(members.iter().map(|card| &*card.validator.name))?;
        let name =
            Text::new(name).map_err(|source| GenesisError::Text { what: "the chain's name", source })?;
        Ok(Self {
            version: VERSION,
            protocol_version: None,
            name,
            timestamp_ms,
            members,
            accounts: Vec::new(),
            parameters,
            contracts: None,
            predecessor: None,
        })
    }

    /// Returns the document of a chain that starts with protocol version `rules` and that version's default contract settings.
    fn with_rules(self, rules: u16) -> Self {
        if let Some(&(version, _)) = IMPLIED.iter().find(|(_, implied)| *implied == rules) {
            let contracts = (version == WITH_CONTRACTS).then(ContractSettings::default);
            return Self { version, protocol_version: None, contracts, ..self };
        }
        let document =
            Self { version: WITH_PROTOCOL_VERSION, protocol_version: Some(rules), contracts: None, ..self };
        // Issuer's controls and the escrow are contracts, so they need the EVM. Nobody can create a contract without
        // the role `deployer`.
        let contracts = ContractSettings::new(ContractMode::Deployers, evm_chain_id_for(document.id()));
        Self { contracts: Some(contracts), ..document }
    }

    fn id(&self) -> ChainId {
        ChainId(hash(Domain::Genesis, self))
    }

    fn check_contracts(&self) -> Result<(), GenesisError> {
        if self.contracts.is_some() != (self.version >= WITH_CONTRACTS) {
            let what =
                "this field is allowed only in a genesis document of version 5 or 6, which must have it";
            return Err(GenesisError::at("document.contracts", what));
        }
        let chosen = self.contracts.filter(|settings| *settings != ContractSettings::default());
        Ok(chosen.map_or(Ok(()), |settings| settings.check())?)
    }

    fn rules(&self) -> Result<u16, GenesisError> {
        let implied = IMPLIED.iter().find(|(version, _)| *version == self.version);
        if implied.is_none() && !matches!(self.version, SUCCESSOR | WITH_PROTOCOL_VERSION) {
            return Err(GenesisError::Version(self.version));
        }
        if self.protocol_version.is_some() != (self.version == WITH_PROTOCOL_VERSION) {
            let what = "this field is allowed only in a genesis document of version 6, which must have it";
            return Err(GenesisError::at("document.protocol_version", what));
        }
        let unsupported = "this release cannot start a chain with this protocol version. Use the same release as the other members";
        match (&self.predecessor, self.version == SUCCESSOR) {
            (None, false) => {
                let named = self.protocol_version.filter(|rules| (4..=RULES_LATEST).contains(rules));
                implied
                    .map(|(_, rules)| *rules)
                    .or(named)
                    .ok_or_else(|| GenesisError::at("document.protocol_version", unsupported))
            }
            (Some(old), true) if self.accounts.is_empty() => ProtocolVersion::of(old.rules)
                .map(|_| old.rules)
                .ok_or_else(|| GenesisError::at("document.predecessor", unsupported)),
            _ => Err(GenesisError::at(
                "document.predecessor",
                "this field is allowed only in a genesis document of version 4, which must have it and \
                 must list no accounts",
            )),
        }
    }
}

/// Derives an EVM chain id from a chain id, so that all members get the same one.
#[must_use]
pub fn evm_chain_id_for(chain: ChainId) -> u64 {
    let seed = chain.0.first_chunk().map_or(0, |bytes| u64::from_le_bytes(*bytes));
    // Public networks mostly have small ids, and some tools store the id in a signed 32-bit integer.
    1_000_000_000 + seed % 1_000_000_000
}

/// A validated genesis document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Genesis {
    document: Document,
    validators: ValidatorSet,
    chain: ChainId,
}

impl Genesis {
    /// Creates a genesis document from the members' validator descriptors, the accounts and the parameters.
    /// The order of the descriptors sets the validator indices. The chain starts with the latest protocol version,
    /// explicit consent, the contract mode `deployers` and an EVM chain id that is derived from the arguments.
    ///
    /// # Errors
    /// Reports the first value that is invalid or could mislead a reader.
    pub fn merge(
        cards: Vec<Card>,
        accounts: Vec<GenesisAccount>,
        parameters: Parameters,
        name: &str,
        timestamp_ms: TimestampMs,
    ) -> Result<Self, GenesisError> {
        let document = Document { accounts, ..Document::new(cards, parameters, name, timestamp_ms)? };
        Self::check(document.with_rules(RULES_LATEST))
    }

    /// Creates the genesis document of a chain that continues from the last state of another (R49), with the
    /// given parameters.
    ///
    /// # Errors
    /// Fails like [`Self::merge`].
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

    /// Returns the chain whose last state this one continues after disaster recovery, if any.
    #[must_use]
    pub const fn predecessor(&self) -> Option<&Predecessor> {
        self.document.predecessor.as_ref()
    }

    /// Returns this document changed so that the chain starts with protocol version `rules` and that version's default
    /// contract settings. Before version 4, contracts are off and there is no explicit consent.
    ///
    /// # Errors
    /// Fails if this release does not support that protocol version, or if an account needs a later one.
    pub fn with_protocol_version(self, rules: u16) -> Result<Self, GenesisError> {
        if ProtocolVersion::of(rules).is_none() {
            let what =
                format!("a new chain cannot start with protocol version {rules}. Use 1 to {RULES_LATEST}");
            return Err(GenesisError::at("rules", &what));
        }
        Self::check(self.document.with_rules(rules))
    }

    /// Returns this document with other contract settings.
    ///
    /// # Errors
    /// Fails if the EVM chain id is out of range, or if the chain starts before protocol version 3.
    pub fn with_contracts(self, contracts: ContractSettings) -> Result<Self, GenesisError> {
        Self::check(Document { contracts: Some(contracts), ..self.document })
    }

    /// Returns the contract settings with which the chain starts. A document before version 5 has none, and a
    /// chain that disaster recovery creates inherits those of the old chain.
    #[must_use]
    pub const fn contracts(&self) -> Option<ContractSettings> {
        self.document.contracts
    }

    /// Returns the protocol version with which the chain starts. For a chain that release 0.6.0 recovered from a
    /// disaster, it may be 3 although the state has 4, as [`Predecessor::matches_protocol_version`] describes.
    #[must_use]
    pub fn rules(&self) -> u16 {
        self.document.rules().unwrap_or(RULES_LATEST)
    }

    /// Parses and validates a genesis document.
    ///
    /// # Errors
    /// Fails if the text is not JSON, has unknown or missing fields, or contains an invalid value.
    pub fn from_json(json: &str) -> Result<Self, GenesisError> {
        if json.len() > DOCUMENT_BYTES_MAX {
            return Err(GenesisError::TooLong { max: DOCUMENT_BYTES_MAX });
        }
        // Unknown fields are left to the exact comparison, which also rejects missing ones.
        let document =
            quorate_input::json::parse_extensible(json, FileKind::GENESIS).map_err(GenesisError::invalid)?;
        Self::check_exact_form(document, &serde_json::from_str(json)?)
    }

    /// Validates a genesis document whose JSON is already parsed. `reader` must deserialise that same JSON.
    /// Errors have no line numbers, but browser builds need far less code than with `from_json`.
    ///
    /// # Errors
    /// Fails like [`Self::from_json`].
    pub fn from_parsed<'de>(
        json: &serde_json::Value,
        reader: impl serde::Deserializer<'de, Error = serde_json::Error>,
    ) -> Result<Self, GenesisError> {
        Self::check_exact_form(Deserialize::deserialize(reader)?, json)
    }

    fn check_exact_form(document: Document, written: &serde_json::Value) -> Result<Self, GenesisError> {
        document.rules()?;
        unknown_fields::check("document", written, &serde_json::to_value(&document)?)?;
        Self::check(document)
    }

    /// Returns the document as readable JSON, with all parameters written out.
    ///
    /// # Errors
    /// Never fails for a validated document. The `Result` comes from `serde_json`.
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
        document.check_contracts()?;
        if document.predecessor.is_none() {
            check_accounts(&document)?;
        }
        let chain = document.id();
        Ok(Self { document, validators, chain })
    }

    /// Returns the chain id, which is the hash of the document's content. Every signature on the chain covers
    /// it.
    #[must_use]
    pub const fn chain_id(&self) -> ChainId {
        self.chain
    }

    /// Returns the chain's human-readable name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.document.name
    }

    /// The chain's time at height 0.
    #[must_use]
    pub const fn timestamp_ms(&self) -> TimestampMs {
        self.document.timestamp_ms
    }

    /// Returns the members' validator descriptors, in order of validator index.
    #[must_use]
    pub fn members(&self) -> &[Card] {
        &self.document.members
    }

    /// Returns the initial accounts. A chain that disaster recovery creates inherits the old chain's accounts
    /// instead.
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

    /// Creates a light client that trusts the chain id and the initial validator set, and follows set changes
    /// from there.
    #[must_use]
    pub fn to_light_client(&self) -> LightClient {
        LightClient::new(self.chain, self.validators.clone())
    }
}

/// Returns whether the text has the form `host:port`. The host name does not have to resolve yet.
#[must_use]
pub fn is_host_port(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty()
            && !host.contains(|c: char| c == '/' || c.is_whitespace())
            && port.parse::<u16>().is_ok_and(|p| p > 0)
    })
}

/// Rejects an address that a node can listen on but that peers cannot connect to.
pub(crate) fn check_reachable(address: &str) -> Result<(), GenesisError> {
    let ip = address.parse::<SocketAddr>().map(|address| address.ip());
    if !ip.is_ok_and(|ip| ip.is_unspecified()) {
        return Ok(());
    }
    let why = format!(
        "other nodes cannot connect to the wildcard address {address}. Use the host name or IP address at \
         which they reach this machine"
    );
    Err(GenesisError::at("a member's address", &why))
}

fn check_accounts(document: &Document) -> Result<(), GenesisError> {
    let accounts = &document.accounts;
    let rules = document.rules()?;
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
mod tests;
