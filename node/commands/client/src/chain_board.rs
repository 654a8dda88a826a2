//! Reads and writes the chain's *board*, on which any account can publish messages (*posts*) under a topic.
//!
//! A post is split into *pieces*, each of which is a key-value entry of the posting account. That account's *contents* entry has a
//! [`Listing`] for each of its posts, and its *marker* entry lets readers find the account.

use crate::error::{Error, invalid_value, reject};
use crate::session::Session;
use crate::tx::sender::Sender;
use quorate_keys::OpenKey;
use quorate_platform::clock::now;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::board::{
    Contents, INCOMPLETE, LISTINGS_MAX, Listing, POST_BYTES_MAX, Source, Topic, values,
};
use quorate_rpc_client::types::state::{Data, StateCall};
use quorate_types::codec::{Bytes, decode, encode};
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, INSTRUCTIONS_MAX};
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{AccountId, Digest, Instruction, TimestampMs};

/// The maximum size of the steps (instructions) in one transaction. The rest is left for its header and signatures.
const STEP_BYTES: usize = TRANSACTION_BYTES_MAX - 4096;

/// How often a post starts again because the same account has posted at the same time.
const ATTEMPTS: usize = 8;

impl Source for Session {
    type Error = Error;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Error> {
        self.find(call)
    }

    fn invalid(message: String) -> Error {
        Error::Usage(message)
    }
}

/// Returns the unexpired posts that concern an account. It warns if the board has more than a reader examines.
/// A posting account is skipped once `parse` has rejected several of its posts.
pub(crate) fn posts<T>(
    session: &Session,
    topic: AccountId,
    parse: impl Fn(Vec<u8>) -> Option<T>,
) -> Result<Vec<T>, Error> {
    let list = |call: &_| Ok(session.node.ask(call)?);
    let found = Topic::account(topic).read(session, list, POST_BYTES_MAX, now(), parse)?;
    if !found.is_complete {
        session.user.warn(INCOMPLETE);
    }
    Ok(found.posts)
}

/// Decides whether one of the poster's earlier posts can be deleted before it expires.
type IsObsolete<'a> = &'a dyn Fn(&Listing) -> Result<bool, Error>;

/// An account that posts under one topic.
pub struct Poster<'a> {
    session: &'a Session,
    /// A session that reads the account's own entries without proofs, which a chain without blocks does not have.
    unverified: Session,
    account: AccountId,
    key: &'a OpenKey,
    topic: Topic,
}

impl<'a> Poster<'a> {
    /// Prepares to post from the account of `key`.
    pub fn new(session: &'a Session, key: &'a OpenKey, topic: Topic) -> Self {
        let unverified = Session::new(session.node.clone(), None);
        Self { session, unverified, account: key.public().into(), key, topic }
    }

    /// Reads one of the account's posts, unless it is incomplete.
    pub fn read(&self, listing: &Listing) -> Result<Option<Vec<u8>>, Error> {
        self.topic.post(&self.unverified, self.account, listing)
    }

    /// Posts `bytes`, and deletes the account's expired and obsolete posts under the topic.
    pub fn post(
        &self,
        bytes: &[u8],
        expires_ms: TimestampMs,
        is_obsolete: IsObsolete<'_>,
    ) -> Result<(), Error> {
        if bytes.len() > POST_BYTES_MAX {
            return reject(format!(
                "the chain's board takes at most {POST_BYTES_MAX} bytes per post, but this one has {}",
                bytes.len()
            ));
        }
        let listing = Listing::new(bytes, expires_ms);
        let mut attempt = 1;
        loop {
            let before = self.contents()?;
            let mut groups = self.listing_steps(before.as_deref(), listing, is_obsolete)?;
            groups.extend(self.piece_steps(&listing, bytes)?);
            match self.send(groups) {
                // The transaction has failed on the chain, and another post of this account has changed the contents entry.
                Err(Error::Sdk(error))
                    if error.receipt().is_some() && attempt < ATTEMPTS && self.contents()? != before =>
                {
                    attempt += 1;
                }
                done => return done,
            }
        }
    }

    fn contents(&self) -> Result<Option<Vec<u8>>, Error> {
        let entry = self.unverified.find(Data::new(self.account, self.topic.contents_key()))?;
        Ok(entry.map(|entry| entry.value.to_vec()))
    }

    /// Returns the steps that delete obsolete posts and list the new one. A post is listed for as long as any piece of it
    /// exists, so that an interruption leaves nothing behind that a later post would not delete.
    fn listing_steps(
        &self,
        before: Option<&[u8]>,
        new: Listing,
        is_obsolete: IsObsolete<'_>,
    ) -> Result<Vec<Vec<Instruction>>, Error> {
        let namespace = self.account;
        let listed: Contents = before.and_then(|value| decode(value).ok()).unwrap_or_default();
        let mut kept = Vec::new();
        let mut groups = Vec::new();
        for old in listed.iter().filter(|old| old.digest != new.digest) {
            if old.expires_ms > now() && !is_obsolete(old)? {
                kept.push(*old);
                continue;
            }
            let keys = self.topic.piece_keys(old);
            let stored = values(&self.unverified, namespace, &keys)?.into_iter().zip(keys);
            groups.extend(
                stored.filter_map(|(value, key)| {
                    value.map(|_| vec![Instruction::DeleteData { namespace, key }])
                }),
            );
        }
        kept.push(new);
        let Ok(contents) = Contents::new(kept) else {
            return reject(format!(
                "{} already has {LISTINGS_MAX} posts under this topic of the chain's board. Post from another account, or wait \
                 until some expire",
                visible(namespace)
            ));
        };
        let key = self.topic.contents_key();
        let value = encode(&contents);
        if before != Some(&value[..]) {
            let digest = before.map(|value| Digest(blake3::hash(value).into()));
            groups.push(vec![
                Instruction::RequireData { namespace, key: key.clone(), digest },
                Instruction::PutData { namespace, key: self.topic.marker_key(), value: Bytes::default() },
                Instruction::PutData {
                    namespace,
                    key,
                    value: Bytes::new(value).map_err(invalid_value("the posts"))?,
                },
            ]);
        }
        Ok(groups)
    }

    /// Returns the steps that write the pieces of a post which are not stored yet.
    fn piece_steps(&self, listing: &Listing, bytes: &[u8]) -> Result<Vec<Vec<Instruction>>, Error> {
        let namespace = self.account;
        let keys = self.topic.piece_keys(listing);
        let stored = values(&self.unverified, namespace, &keys)?;
        let mut groups = Vec::new();
        for ((key, piece), stored) in keys.into_iter().zip(bytes.chunks(DATA_VALUE_BYTES_MAX)).zip(stored) {
            if stored.as_deref() != Some(piece) {
                let value = Bytes::new(piece.to_vec()).map_err(invalid_value("the post"))?;
                groups.push(vec![Instruction::PutData { namespace, key, value }]);
            }
        }
        Ok(groups)
    }

    /// Commits groups of steps in order, in as few transactions as possible. A group is never split.
    fn send(&self, groups: Vec<Vec<Instruction>>) -> Result<(), Error> {
        let sender = Sender::new(self.session, self.account, std::slice::from_ref(self.key), None)?;
        let mut groups = groups.into_iter().peekable();
        while let Some(mut steps) = groups.next() {
            // The limit is strict, because `Sender::body` may add a step that makes the transaction unique.
            while let Some(group) = groups.next_if(|group| {
                steps.len() + group.len() < INSTRUCTIONS_MAX && encode(&(&steps, group)).len() <= STEP_BYTES
            }) {
                steps.extend(group);
            }
            sender.send(&sender.body(steps.into_iter().map(Into::into).collect(), None)?, None, true)?;
        }
        Ok(())
    }
}
