//! Finds the ABIs and sources that accounts have published for a contract, and decides which publication a
//! page uses.
//!
//! Anybody can publish for any contract. A page therefore uses, in this order:
//!
//! 1. the publication that the visitor has chosen
//! 2. the oldest publication whose metadata has the hash that the contract's code carries. The contract's pages prefer one
//!    that has all source files.
//! 3. the publication of the account that deployed the contract.

use super::code::{Contract, Proxy};
use super::{history, tokens};
use crate::context::Explorer;
use crate::decoder::{Decoder, PageAbi, weight_bytes};
use crate::error::Result;
use quorate_abi::Abi;
use quorate_abi::published::{
    Blob, HashCheck, Head, Key, Kind, Metadata, Sources, Value, check_hash, head_key,
};
use quorate_ledger::Reader;
use quorate_rpc_types::publishers::{ListPublishers, PublisherRow};
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::state::StateReader;
use quorate_types::{AccountId, Address};
use std::sync::Arc;

/// The maximum number of contracts whose ABIs one page looks up, and of tokens whose descriptions it reads.
const CONTRACTS_MAX: usize = 12;
/// The maximum number of bytes of ABIs and metadata after which one page starts no further lookup.
const LOADED_BYTES_MAX: usize = 4 << 20;
/// The number of searches for a contract's creator that may fail for one page. Without an index, each takes
/// the whole search time.
const FAILED_SEARCHES: usize = 2;

/// The requirement that a published ABI with its sources must meet in a search. Each variant includes those
/// before it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Requirement {
    /// The ABI is valid.
    Abi,
    /// The Solidity metadata has the hash that the contract's code carries.
    Hash,
    /// Every source file is present with the hash that the Solidity metadata records.
    Sources,
}

/// A valid ABI that an account has published for a contract, possibly with metadata and sources.
pub(crate) struct Published {
    pub(crate) publisher: AccountId,
    /// The publication's first data entry, which locates the entries with its ABI and its sources.
    head: Head,
    pub(crate) abi: Arc<Abi>,
    /// The cost in bytes that each attempt to decode with this ABI is charged, which is that of its longest declaration.
    weight_bytes: usize,
    /// The Solidity metadata and the result of comparing it with the contract's code, unless the publication
    /// is a bare ABI.
    pub(crate) metadata: Option<(Metadata, HashCheck)>,
}

impl Published {
    pub(crate) fn matches_hash(&self) -> bool {
        matches!(self.metadata, Some((_, HashCheck::Matches)))
    }

    /// Reads the published source files. They are unchecked, and absent if their data entries are missing or
    /// malformed.
    pub(crate) fn sources(&self, reader: &Reader, contract: &Contract) -> Result<Sources> {
        let Some(blob) = self.head.sources else { return Ok(Sources::new()) };
        let json = text(reader, contract, self.publisher, blob)?;
        Ok(json.and_then(|json| serde_json::from_str(&json).ok()).unwrap_or_default())
    }
}

/// The published ABIs and sources that were found for one contract.
pub(crate) struct Found {
    /// The published ABI and sources that the contract's pages use, if any qualifies.
    pub(crate) used: Option<Published>,
    /// The first 100 accounts, by address, that have published an ABI for the contract, sorted by the age of
    /// their publications.
    pub(crate) publishers: Vec<PublisherRow>,
}

/// Looks up the published ABIs and sources of contracts for one page.
pub(crate) struct PublicationFinder<'a> {
    explorer: &'a Explorer,
    /// The account whose published ABI and sources the visitor has chosen.
    chosen: Option<AccountId>,
    loaded_bytes: usize,
    failed_searches: usize,
}

impl<'a> PublicationFinder<'a> {
    pub(crate) const fn new(explorer: &'a Explorer, chosen: Option<AccountId>) -> Self {
        Self { explorer, chosen, loaded_bytes: 0, failed_searches: 0 }
    }

    /// Finds a contract's published ABI and sources for a page that shows or links to them. Anybody can copy
    /// matching metadata, so an older copy without the sources must not hide a complete publication.
    pub(crate) async fn find_source(&mut self, contract: &Contract) -> Result<Found> {
        let mut found = self.find(contract).await?;
        let is_default = |used: &Published| used.matches_hash() && Some(used.publisher) != self.chosen;
        if found.publishers.len() > 1 && found.used.as_ref().is_some_and(is_default) {
            let all = found.publishers.iter().map(|row| row.publisher).collect();
            let mut complete = self.first(contract, all, Requirement::Sources).await?;
            // Large publications of other accounts can use up the budget of that search.
            if complete.is_none() {
                let deployer = self.deployer(contract).await;
                complete = self.first(contract, deployer.into_iter().collect(), Requirement::Sources).await?;
            }
            found.used = complete.or(found.used);
        }
        Ok(found)
    }

    async fn find(&mut self, contract: &Contract) -> Result<Found> {
        let mut call = ListPublishers::default();
        call.code_hash = contract.code_hash;
        call.limit = Some(PER_PAGE_MAX);
        let mut publishers = self.explorer.call(&call).await?.items;
        publishers.sort_by_key(|row| row.written);
        let mut used = self.first(contract, self.chosen.into_iter().collect(), Requirement::Abi).await?;
        if used.is_none() {
            used = self
                .first(contract, publishers.iter().map(|row| row.publisher).collect(), Requirement::Hash)
                .await?;
        }
        if used.is_none() && !publishers.is_empty() {
            let deployer = self.deployer(contract).await;
            used = self.first(contract, deployer.into_iter().collect(), Requirement::Abi).await?;
        }
        Ok(Found { used, publishers })
    }

    /// Returns the account that supplied the contract's init code, if the node can find it.
    async fn deployer(&mut self, contract: &Contract) -> Option<AccountId> {
        if self.failed_searches >= FAILED_SEARCHES {
            return None;
        }
        let creation = history::creation(self.explorer, contract.address).await.ok().flatten();
        self.failed_searches += usize::from(creation.is_none());
        creation
            .filter(|creation| creation.origin == history::Origin::Deployment)
            .map(|creation| creation.actor)
    }

    /// Returns the first published ABI of one of these accounts that meets `need`.
    async fn first(
        &mut self,
        contract: &Contract,
        publishers: Vec<AccountId>,
        need: Requirement,
    ) -> Result<Option<Published>> {
        if publishers.is_empty() {
            return Ok(None);
        }
        let contract = contract.clone();
        let search = move |reader: &Reader| {
            let mut bytes = 0;
            for publisher in publishers {
                let found = load(reader, &contract, publisher, need, &mut bytes)?;
                // The publications for one contract get only half of the page's budget.
                if found.is_some() || bytes >= LOADED_BYTES_MAX / 2 {
                    return Ok((found, bytes));
                }
            }
            Ok((None, bytes))
        };
        let (found, bytes) = self.explorer.read(search).await?;
        self.loaded_bytes += bytes;
        Ok(found)
    }

    /// Builds a page's decoder from the ABIs of the first `CONTRACTS_MAX` addresses and the descriptions of
    /// as many tokens. A failed lookup is left out, because the page can still show the raw bytes.
    pub(crate) async fn decoder(mut self, addresses: Vec<Address>, tokens: Vec<Address>) -> Decoder {
        let mut decoder = Decoder::default();
        for address in first_distinct(addresses) {
            let Some(contract) = self.contract(address).await else { continue };
            self.attach(&mut decoder, address, &contract, false).await;
            if let Some((implementation, proxy)) = contract.implementation
                && let Some(implementation) = self.contract(implementation).await
            {
                let is_borrowed = proxy == Proxy::Slot && implementation.address != address;
                self.attach(&mut decoder, address, &implementation, is_borrowed).await;
            }
        }
        for address in first_distinct(tokens) {
            decoder.tokens.insert(address, tokens::describe(self.explorer, address).await);
        }
        decoder
    }

    async fn contract(&self, address: Address) -> Option<Contract> {
        self.explorer.read(move |reader| Contract::read(reader, address)).await.ok()?
    }

    /// Lets `decoder` use the ABI that was published for `contract` at `address`, which is the contract itself or its
    /// proxy. `is_borrowed` means that only a storage slot suggests that `address` is a proxy.
    async fn attach(
        &mut self,
        decoder: &mut Decoder,
        address: Address,
        contract: &Contract,
        is_borrowed: bool,
    ) {
        if let Some((_, known)) = decoder.abis.iter().find(|(_, known)| known.contract == contract.address) {
            return decoder.abis.push((address, PageAbi { is_borrowed, ..known.clone() }));
        }
        // An index that is behind makes each lookup wait, so the first failure ends them all.
        let has_ended = self.loaded_bytes >= LOADED_BYTES_MAX || decoder.failure.is_some();
        if has_ended || decoder.unused.contains(&contract.address) {
            return;
        }
        match self.find(contract).await {
            Ok(Found { used: Some(used), .. }) => {
                let attached = PageAbi {
                    contract: contract.address,
                    publisher: used.publisher,
                    matches_hash: used.matches_hash(),
                    is_borrowed,
                    abi: used.abi,
                    weight_bytes: used.weight_bytes,
                };
                decoder.abis.push((address, attached));
            }
            Ok(found) if !found.publishers.is_empty() => decoder.unused.push(contract.address),
            Ok(_) => {}
            Err(error) => decoder.failure = Some(error),
        }
    }
}

/// Returns the first [`CONTRACTS_MAX`] different addresses that can be users' contracts.
pub(super) fn first_distinct(addresses: Vec<Address>) -> Vec<Address> {
    let mut distinct = Vec::new();
    for address in addresses {
        let is_ordinary = !address.is_reserved() && Abi::built_in(address).is_none();
        if distinct.len() < CONTRACTS_MAX && is_ordinary && !distinct.contains(&address) {
            distinct.push(address);
        }
    }
    distinct
}

/// Reads the ABI and metadata that an account has published for a contract, and adds their size to `bytes`.
/// Returns `None` if the publication is absent or malformed, or does not meet `need`.
fn load(
    reader: &Reader,
    contract: &Contract,
    publisher: AccountId,
    need: Requirement,
    bytes: &mut usize,
) -> Result<Option<Published>> {
    let must_match = need != Requirement::Abi;
    let head =
        value(reader, publisher, &head_key(contract.code_hash))?.and_then(|value| Head::parse(&value).ok());
    let Some(head) = head.filter(|head| head.kind == Kind::Metadata || !must_match) else { return Ok(None) };
    *bytes += head.interface.bytes();
    let Some(json) = text(reader, contract, publisher, head.interface)? else { return Ok(None) };
    let metadata = match check_hash(&contract.code, &json) {
        check if must_match && check != HashCheck::Matches => return Ok(None),
        _ if head.kind == Kind::Abi => None,
        check => match Metadata::parse(&json) {
            Ok(metadata) => Some((metadata, check)),
            Err(_) => return Ok(None),
        },
    };
    let abi = Abi::parse(metadata.as_ref().map_or(&json, |(metadata, _)| metadata.abi()));
    let Ok(abi) = abi else { return Ok(None) };
    let published =
        Published { publisher, head, weight_bytes: weight_bytes(&abi), abi: Arc::new(abi), metadata };
    if let (Requirement::Sources, Some((metadata, _))) = (need, &published.metadata) {
        *bytes += head.sources.map_or(0, Blob::bytes);
        let sources = published.sources(reader, contract)?;
        if metadata.paths().any(|path| metadata.file(path, &sources).is_none()) {
            return Ok(None);
        }
    }
    Ok(Some(published))
}

fn value(reader: &Reader, publisher: AccountId, key: &Key) -> Result<Option<Value>> {
    Ok(reader.at_tip(|state| state.convert_read(state.data_entry(publisher, key)))?.map(|entry| entry.value))
}

fn text(reader: &Reader, contract: &Contract, publisher: AccountId, blob: Blob) -> Result<Option<String>> {
    let parts = blob.keys(contract.code_hash).map(|key| value(reader, publisher, &key));
    Ok(blob.join(&parts.collect::<Result<Vec<_>, _>>()?).ok())
}
