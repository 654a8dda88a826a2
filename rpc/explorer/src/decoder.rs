//! The ABIs and token descriptions with which one page decodes calls, logs and revert data.
//!
//! `contract_data` decides which publications a page may use. Without one, only built-in ABIs and standard signatures
//! are decoded.

use crate::error::ExplorerError;
use quorate_abi::{Abi, Decoded};
use quorate_types::{AccountId, Address};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::Instant;

/// The maximum number of bytes that one page decodes and shows decoded. The rest appears in hexadecimal.
const DECODED_BYTES_MAX: usize = 512 * 1024;
/// The fixed cost that each decoding attempt adds to the page's budget, in bytes.
const ATTEMPT_BYTES: usize = 256;

/// The ERC-721 declarations that the ERC-20 ABI of Quorate's ledger assets lacks.
const ERC_721: &str = "\
function safeTransferFrom(address from, address to, uint256 tokenId)
function safeTransferFrom(address from, address to, uint256 tokenId, bytes data)
function setApprovalForAll(address operator, bool approved)
function ownerOf(uint256 tokenId) view returns (address)
function tokenURI(uint256 tokenId) view returns (string)
event Transfer(address indexed from, address indexed to, uint256 indexed tokenId)
event Approval(address indexed owner, address indexed approved, uint256 indexed tokenId)
event ApprovalForAll(address indexed owner, address indexed operator, bool approved)
error ERC721InvalidOwner(address owner)
error ERC721NonexistentToken(uint256 tokenId)
error ERC721IncorrectOwner(address sender, uint256 tokenId, address owner)
error ERC721InvalidSender(address sender)
error ERC721InvalidReceiver(address receiver)
error ERC721InsufficientApproval(address operator, uint256 tokenId)";

static STANDARD: LazyLock<Abi> = LazyLock::new(|| {
    let mut abi = Abi::asset().clone();
    abi.extend(&Abi::parse(ERC_721).unwrap_or_default());
    abi
});

/// A contract ABI that an account has published on the chain, with its origin. The explorer uses it to decode
/// the calls, logs and errors on the web page that it is rendering.
#[derive(Clone)]
pub(crate) struct PageAbi {
    /// The contract for whose code the ABI was published. For a proxy, that can be the implementation.
    pub(crate) contract: Address,
    pub(crate) publisher: AccountId,
    /// Whether the ABI is part of the metadata whose hash the contract's code carries.
    pub(crate) matches_hash: bool,
    /// Whether the ABI belongs to a supposed implementation contract, for which the called contract's storage
    /// is the only evidence.
    pub(crate) is_borrowed: bool,
    pub(crate) abi: Arc<Abi>,
    /// The result of [`weight_bytes`] for the ABI.
    pub(crate) weight_bytes: usize,
}

/// Returns the cost in bytes that each decoding attempt is charged for an ABI's longest declaration, because
/// decoding walks its types. It formats the whole ABI, so call it on a blocking thread.
pub(crate) fn weight_bytes(abi: &Abi) -> usize {
    abi.items().iter().map(|item| item.to_string().len()).max().unwrap_or(0) / 4
}

/// The symbol and decimals that a Solidity token reports for itself.
#[derive(Clone, Default)]
pub(crate) struct Token {
    pub(crate) symbol: Option<String>,
    pub(crate) decimals: Option<u8>,
}

/// The ABIs that lists have looked up recently.
#[derive(Default)]
pub(crate) struct KnownAbis {
    pub(crate) since: Option<Instant>,
    pub(crate) lookups: usize,
    /// The contracts that were looked up, whether or not they have an ABI.
    pub(crate) asked: BTreeSet<Address>,
    pub(crate) abis: Vec<(Address, PageAbi)>,
}

/// The ABIs and token descriptions that the explorer has collected for the contracts on one web page.
#[derive(Default)]
pub(crate) struct Decoder {
    /// The ABIs of each address, in the order in which they are tried.
    pub(crate) abis: Vec<(Address, PageAbi)>,
    /// The contracts whose ABIs on the chain are ignored, because they are unchecked and were not published
    /// by the contract's creator.
    pub(crate) unused: Vec<Address>,
    /// The reason why the lookup of published ABIs stopped early.
    pub(crate) failure: Option<ExplorerError>,
    pub(crate) tokens: BTreeMap<Address, Token>,
    /// The address whose call made the page's transaction fail.
    pub(crate) failed_callee: Option<Address>,
    spent_bytes: AtomicUsize,
}

impl Decoder {
    /// Decodes `bytes` bytes with the ABIs of `address`, or with all ABIs if that is unknown, and then with the standard
    /// signatures. Returns the result and the published ABI that produced it.
    pub(crate) fn decode(
        &self,
        address: Option<Address>,
        bytes: usize,
        decode: impl Fn(&Abi) -> Option<Decoded>,
    ) -> Option<(Decoded, Option<&PageAbi>)> {
        let attempt = |abi: &Abi, weight: usize| self.attempt(bytes, weight, || decode(abi));
        let mut own = self.abis.iter().filter(|(of, _)| address.is_none_or(|address| address == *of));
        own.find_map(|(_, attached)| Some((attempt(&attached.abi, attached.weight_bytes)?, Some(attached))))
            .or_else(|| Some((attempt(&STANDARD, 0)?, None)))
    }

    /// Decodes `bytes` bytes with one ABI whose [`weight_bytes`] is `weight`, unless that exceeds the page's budget.
    pub(crate) fn attempt(
        &self,
        bytes: usize,
        weight: usize,
        decode: impl FnOnce() -> Option<Decoded>,
    ) -> Option<Decoded> {
        // One large item must not use up the budget of the small ones after it.
        (bytes <= DECODED_BYTES_MAX / 8 && self.spend(bytes + weight + ATTEMPT_BYTES)).then(decode)?
    }

    /// Counts bytes against the page's decoding budget. Returns `false` if that is used up.
    pub(crate) fn spend(&self, bytes: usize) -> bool {
        self.spent_bytes.fetch_add(bytes, Ordering::Relaxed) < DECODED_BYTES_MAX
    }

    pub(crate) fn is_exhausted(&self) -> bool {
        self.spent_bytes.load(Ordering::Relaxed) >= DECODED_BYTES_MAX
    }
}
