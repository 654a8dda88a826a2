//! One interface to the three kinds of *board*, the place where payment requests wait for their approvals.

use super::reviewed::is_finished;
use crate::account_keys::keys_of;
use crate::chain_board::{Poster, posts};
use crate::error::{Error, reject};
use crate::session::Session;
use quorate_inbox::{BoardError, BoardSection, DirectoryBoard, Listed, PayerKeys, RemoteBoard};
use quorate_keys::OpenKey;
use quorate_rpc_client::Access;
use quorate_rpc_client::types::board::Topic;
use quorate_rpc_client::types::state::Account;
use quorate_sdk::requests::{PaymentRequest, RequestReview};
use quorate_types::{AccountId, Digest, PublicKey};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::Path;

/// The place where an account's approvers find its payment requests.
#[derive(Clone, Debug)]
pub enum Board {
    /// A directory, such as one on a shared drive.
    Directory(DirectoryBoard),
    /// An inbox server.
    Server(RemoteBoard),
    /// The chain, where everybody can read the requests for ever.
    Public,
}

impl From<BoardError> for Error {
    fn from(error: BoardError) -> Self {
        Self::other(error)
    }
}

/// The requests to read from a board.
pub(crate) struct Search<'a> {
    pub(super) section: BoardSection,
    /// The start of the id in lower-case hex, which may be empty.
    pub(super) prefix: &'a str,
    pub(super) payer: Option<AccountId>,
}

impl Board {
    /// Opens the board that a value of `--board` names: a URL, the word `public`, or else a directory. Only a server needs
    /// `access`.
    pub fn open(place: &str, access: Access) -> Result<Self, Error> {
        Ok(match place {
            // A user who means a directory named `public` must not publish payments on the chain by accident.
            "public" if Path::new(place).is_dir() => {
                return reject(
                    "--board public names the chain's public board, but there is also a directory with that name. For the \
                     directory, write ./public. For the chain, run the command in another directory",
                );
            }
            "public" => Self::Public,
            _ if place.contains("://") => Self::Server(RemoteBoard::new(place, access)?),
            _ => Self::Directory(DirectoryBoard::open(Path::new(place))?),
        })
    }

    /// Passes each matching request to `visit`, one at a time. Damaged copies only cause a warning.
    pub(super) fn each(
        &self,
        session: &Session,
        search: &Search<'_>,
        visit: &mut dyn FnMut(PaymentRequest) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let Search { section, prefix, payer } = *search;
        let warn = |problem: &str| session.user.warn(problem);
        let matches = |id: &Digest| id.to_string().starts_with(prefix);
        // `get` fetches the request that an entry of `listed` names.
        let (listed, get): (_, &dyn Fn(Listed) -> Result<PaymentRequest, BoardError>) = match self {
            Self::Directory(board) => {
                (entries(prefix, || board.list(section))?, &|one| board.read(one, &warn))
            }
            Self::Server(board) => (entries(prefix, || board.list(section))?, &|one| board.get(one.id)),
            Self::Public if section == BoardSection::Finished => return Ok(()),
            Self::Public => {
                let requests = read_public(session, payer)?.into_values();
                return requests.filter(|request| matches(&request.id())).try_for_each(visit);
            }
        };
        for one in listed.into_iter().filter(|one| matches(&one.id)) {
            match get(one) {
                Ok(request) if payer.is_none_or(|payer| payer == request.payer()) => visit(request)?,
                Ok(_) | Err(BoardError::NotFound(_)) => {}
                Err(BoardError::Damaged(problem)) => warn(&problem),
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    /// Adds a request or its new signatures. On the chain, the account of `poster` sends the post.
    pub(super) fn post(
        &self,
        session: &Session,
        request: &PaymentRequest,
        poster: Option<&OpenKey>,
    ) -> Result<(), Error> {
        match (self, poster) {
            (Self::Directory(board), _) => Ok(board.post(request, &*keys_source(session))?),
            (Self::Server(board), _) => Ok(board.post(request)?),
            (Self::Public, Some(key)) => {
                let topic = Topic::account(request.payer());
                let poster = Poster::new(session, key, topic);
                // Earlier posts are deleted only once they have expired.
                poster.post(request.to_json().as_bytes(), request.expires_ms(), &|_| Ok(false))
            }
            (Self::Public, None) => {
                reject("a post on the chain's board is a transaction. Pass its sender's key with --key")
            }
        }
    }

    /// Moves a request to a directory's finished section if it is proven to be finished. A server does that itself, and posts on
    /// the chain expire.
    pub(super) fn archive(&self, review: &RequestReview) {
        // Without a proof, one reader's node could hide an open request from everybody.
        if let Self::Directory(board) = self
            && review.verified
            && is_finished(review)
        {
            // A reader who may not write to the board leaves this to the others.
            let _ = board.finish(review.id);
        }
    }
}

/// Returns the entries of `list`. A full id needs no list, so it also finds a request that is too old to be listed.
fn entries(
    prefix: &str,
    list: impl FnOnce() -> Result<Vec<Listed>, BoardError>,
) -> Result<Vec<Listed>, BoardError> {
    prefix.parse::<Digest>().map_or_else(|_| list(), |id| Ok(vec![id.into()]))
}

fn payer_keys(session: &Session, payer: AccountId) -> Result<Vec<PublicKey>, Error> {
    let listed = session.find(Account::new(payer))?.map(|account| account.keys).unwrap_or_default();
    Ok(keys_of(payer, &listed))
}

/// Returns the function with which a board reads a paying account's keys through a session.
pub fn keys_source(session: &Session) -> Box<PayerKeys<'static>> {
    let session = session.clone();
    Box::new(move |payer| payer_keys(&session, payer).map_err(|error| error.to_string()))
}

/// Reads and merges the posts about a payer. Anybody can post, so everything but the payer's signatures is dropped.
fn read_public(
    session: &Session,
    payer: Option<AccountId>,
) -> Result<BTreeMap<Digest, PaymentRequest>, Error> {
    let Some(payer) = payer else {
        return reject(
            "the chain's board is searched by the paying account. Pass its address with --account",
        );
    };
    let keys = payer_keys(session, payer)?;
    let mut requests = BTreeMap::new();
    let ignored = Cell::new(0_usize);
    let parse = |post: Vec<u8>| {
        let copy = PaymentRequest::from_json(&post).ok().filter(|copy| copy.payer() == payer);
        ignored.set(ignored.get() + usize::from(copy.is_none()));
        copy
    };
    for mut copy in posts(session, payer, parse)? {
        copy.retain_signers(&keys);
        match requests.entry(copy.id()) {
            Entry::Vacant(entry) => {
                entry.insert(copy);
            }
            Entry::Occupied(mut entry) => entry.get_mut().merge(&copy)?,
        }
    }
    let ignored = ignored.get();
    if ignored > 0 {
        session
            .user
            .warn(&format!("posts on the chain's board that are not valid requests were ignored: {ignored}"));
    }
    Ok(requests)
}
