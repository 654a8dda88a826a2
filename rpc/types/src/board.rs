//! The chain's board, a public message board through which members exchange approvals. Any account posts under a topic by
//! writing data entries (key-value pairs) in its own namespace.
//!
//! For each topic, a poster has a *contents* entry, which lists its posts, and a *marker*. Nodes already index the entries
//! with which accounts publish a contract's ABI, by code hash. The marker has a key of that form, with the topic's hash in
//! place of the code hash, so the API method `list_publishers` finds the posters on every node. The two entries are
//! separate because that method skips long entries.
//!
//! The board only transports bytes. A reader must verify each post.

use crate::lists::Page;
use crate::publishers::{ListPublishers, PUBLICATION_PREFIX, PublisherRow};
use crate::state::{DATA_KEYS_MAX, Data, DataMany, PER_PAGE_MAX, StateCall};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{Bytes, List, decode};
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX};
use quorate_types::{AccountId, Digest, TimestampMs, Word};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum size of a post, in bytes.
pub const POST_BYTES_MAX: usize = 1024 * 1024;
/// The maximum number of posts that one account can have under one topic.
pub const LISTINGS_MAX: usize = 256;
/// The maximum number of posters that a reader examines.
const POSTERS_MAX: usize = 500;
/// The maximum number of posts that a reader fetches.
const POSTS_MAX: usize = 2048;
/// The number of missing or rejected posts after which a reader skips the rest of a poster's list.
const JUNK_MAX: usize = 8;
/// The maximum total size of the posts that a reader fetches, in bytes.
const READ_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The warning to show if [`Posts::is_complete`] is false.
pub const INCOMPLETE: &str = "the chain's board has more posts than a reader examines, so valid ones may be missing. Exchange files instead";

/// The key of a data entry.
pub type Key = Bytes<DATA_KEY_BYTES_MAX>;
/// The value of a poster's contents entry, oldest post first.
pub type Contents = List<Listing, 0, LISTINGS_MAX>;

/// A way to read the chain's state, such as a node's ledger, a client or saved proofs.
pub trait Source {
    /// The error of a read.
    type Error;

    /// Returns an item of the state, or `None` if it does not exist.
    ///
    /// # Errors
    /// Fails if the item cannot be read or verified.
    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Self::Error>;

    /// Returns the error for a state, or a change of it, that is invalid for the reason in `message`.
    fn invalid(message: String) -> Self::Error;
}

/// The subject under which posts are found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Topic(Word);

/// The description of one post in its poster's contents entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Listing {
    /// The BLAKE3 hash of the post.
    pub digest: Digest,
    /// The size of the post in bytes.
    pub size: u32,
    /// The time from which readers skip the post, in Unix milliseconds.
    pub expires_ms: TimestampMs,
}

/// The posts under a topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Posts<T> {
    /// The distinct posts that have not expired.
    pub posts: Vec<T>,
    /// Whether the reader has examined every poster and post.
    pub is_complete: bool,
}

impl Listing {
    /// Checks whether a post has the size and the hash of this listing.
    fn describes(&self, post: &[u8]) -> bool {
        Self::new(post, self.expires_ms) == *self
    }

    /// Describes a post.
    #[must_use]
    pub fn new(post: &[u8], expires_ms: TimestampMs) -> Self {
        let size = u32::try_from(post.len()).unwrap_or(u32::MAX);
        Self { digest: Digest(blake3::hash(post).into()), size, expires_ms }
    }
}

impl Topic {
    /// Returns the topic of the approvals of governance proposals.
    #[must_use]
    pub fn governance() -> Self {
        Self::named(b"governance")
    }

    /// Returns the topic of the posts that concern an account.
    #[must_use]
    pub fn account(account: AccountId) -> Self {
        Self::named(&account.0)
    }

    fn named(name: &[u8]) -> Self {
        Self(Word(blake3::derive_key("quorate board topic", name)))
    }

    /// Returns the key of the empty entry by which readers find a poster.
    #[must_use]
    pub fn marker_key(self) -> Key {
        key(format!("{PUBLICATION_PREFIX}{}", self.0))
    }

    /// Returns the key of a poster's contents entry.
    #[must_use]
    pub fn contents_key(self) -> Key {
        key(format!("quorate/topic/{}", self.0))
    }

    /// Returns the keys of the entries that hold a post, in pieces of 16 KiB.
    #[must_use]
    pub fn piece_keys(self, listing: &Listing) -> Vec<Key> {
        let name = blake3::keyed_hash(&self.0.0, &listing.digest.0);
        let count = POST_BYTES_MAX.min(listing.size as usize).div_ceil(DATA_VALUE_BYTES_MAX);
        (0..count).map(|index| key(format!("quorate/board/{name}/{index}"))).collect()
    }

    /// Reads one post. Returns `None` if a piece is missing or does not match the listing.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn post<S: Source>(
        self,
        source: &S,
        poster: AccountId,
        listing: &Listing,
    ) -> Result<Option<Vec<u8>>, S::Error> {
        Ok(Some(self.pieces(source, poster, listing)?).filter(|post| listing.describes(post)))
    }

    /// Joins those pieces of a post that exist.
    fn pieces<S: Source>(
        self,
        source: &S,
        poster: AccountId,
        listing: &Listing,
    ) -> Result<Vec<u8>, S::Error> {
        let mut post = Vec::new();
        for piece in values(source, poster, &self.piece_keys(listing))? {
            post.extend(piece.unwrap_or_default());
        }
        Ok(post)
    }

    /// Reads the posts of at most `size_max` bytes that have not expired at `now`. `list` runs the method `list_publishers`.
    ///
    /// `parse` rejects a post that no honest poster would have listed. A poster with several rejected or missing posts is skipped.
    /// The posters take turns, each with its newest post first, so that one account cannot crowd out the others.
    ///
    /// # Errors
    /// Fails if the source or `list` does.
    pub fn read<S: Source, T>(
        self,
        source: &S,
        list: impl Fn(&ListPublishers) -> Result<Page<PublisherRow>, S::Error>,
        size_max: usize,
        now: TimestampMs,
        parse: impl Fn(Vec<u8>) -> Option<T>,
    ) -> Result<Posts<T>, S::Error> {
        let (posters, is_complete) = self.posters(list)?;
        let is_wanted = |listing: &&Listing| listing.expires_ms > now && listing.size as usize <= size_max;
        let mut turns = Vec::new();
        for poster in posters {
            let entry = source.state(Data::new(poster, self.contents_key()))?;
            let contents: Contents = entry.and_then(|entry| decode(&entry.value).ok()).unwrap_or_default();
            let wanted = contents.iter().rev().filter(is_wanted).enumerate();
            turns.extend(wanted.map(|(turn, listing)| (turn, poster, *listing)));
        }
        turns.sort_by_key(|(turn, ..)| *turn);

        let mut found = Posts { posts: Vec::new(), is_complete };
        let mut digests = BTreeSet::new();
        let mut junk = BTreeMap::<AccountId, usize>::new();
        let mut posts_left = POSTS_MAX;
        let mut bytes_left = READ_BYTES_MAX;
        for (_, poster, listing) in turns {
            let junk = junk.entry(poster).or_default();
            if *junk == JUNK_MAX || digests.contains(&listing.digest) {
                continue;
            }
            if posts_left == 0 || bytes_left < listing.size as usize {
                found.is_complete = false;
                continue;
            }
            posts_left -= 1;
            // Only the bytes that really exist are charged, because a poster could use up the budget by listing a false
            // size.
            let post = self.pieces(source, poster, &listing)?;
            bytes_left = bytes_left.saturating_sub(post.len());
            // A digest is marked as seen only after its post has been read. Otherwise, anybody could hide a post by listing
            // its digest.
            match Some(post).filter(|post| listing.describes(post)).and_then(&parse) {
                Some(post) => {
                    digests.insert(listing.digest);
                    found.posts.push(post);
                }
                None => *junk += 1,
            }
        }
        Ok(found)
    }

    /// Returns the first posters by address, and whether the topic has no further ones.
    fn posters<E>(
        self,
        list: impl Fn(&ListPublishers) -> Result<Page<PublisherRow>, E>,
    ) -> Result<(BTreeSet<AccountId>, bool), E> {
        let mut call = ListPublishers { code_hash: self.0, limit: Some(PER_PAGE_MAX), ..Default::default() };
        let mut posters = BTreeSet::new();
        for _ in 0..POSTERS_MAX / PER_PAGE_MAX as usize {
            let page = list(&call)?;
            posters.extend(page.items.iter().take(PER_PAGE_MAX as usize).map(|row| row.publisher));
            call.cursor = page.next;
            if call.cursor.is_none() {
                break;
            }
        }
        Ok((posters, call.cursor.is_none()))
    }
}

fn key(text: String) -> Key {
    // The longest key has 83 bytes.
    Bytes::new(text.into_bytes()).unwrap_or_default()
}

/// Reads data entries of one namespace, and returns `None` for each one that does not exist.
///
/// # Errors
/// Fails if the source does.
pub fn values<S: Source>(
    source: &S,
    namespace: AccountId,
    keys: &[Key],
) -> Result<Vec<Option<Vec<u8>>>, S::Error> {
    let mut values = Vec::new();
    for keys in keys.chunks(DATA_KEYS_MAX) {
        let list = List::new(keys.to_vec()).map_err(|error| S::invalid(error.0))?;
        let mut entries =
            source.state(DataMany::new(namespace, list))?.map_or(Vec::new(), |view| view.entries);
        entries.resize(keys.len(), None);
        values.extend(entries.into_iter().map(|entry| Some(entry?.value.to_vec())));
    }
    Ok(values)
}
