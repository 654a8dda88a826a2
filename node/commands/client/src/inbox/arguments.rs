//! The options that the `quorate inbox` commands share. A *board* is the place where requests wait for their approvals.

use super::board::Board;
use super::handle::Inbox;
use crate::error::Error;
use crate::options::keys::{UnlockArgs, open_keys};
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::session::{Session, access};
use crate::terminal::Terminal;
use clap::Args;
use quorate_genesis::{KeyKind, StoredKey, member};
use quorate_keys::OpenKey;
use quorate_platform::output::Output;
use quorate_rpc_client::types::proposals::PendingProposal;
use quorate_types::{AccountId, PublicKey};
use std::path::PathBuf;
use std::sync::Arc;

/// The options that select a board.
#[derive(Debug, Args)]
pub(crate) struct BoardArgs {
    /// The place where payment requests wait: a shared directory, the URL of `quorate inbox serve`, or the word `public`.
    /// With `public`, they are on the chain, where everybody can read them for ever.
    #[arg(long, env = "QUORATE_BOARD", value_name = "DIR|URL|public", hide_env_values = true)]
    board: Option<String>,
    /// The token of the inbox server.
    #[arg(long, env = "QUORATE_BOARD_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    board_token: Option<String>,
    /// A PEM file with the certificate authority that signed the inbox server's TLS certificate [default: the public web
    /// authorities].
    #[arg(long, env = "QUORATE_BOARD_TLS_CA", value_name = "FILE")]
    board_tls_ca: Option<PathBuf>,
}

impl BoardArgs {
    /// Opens the board, if one was given.
    pub(crate) fn open(&self, session: &Session) -> Result<Option<Board>, Error> {
        let Some(place) = &self.board else { return Ok(None) };
        let mut access = access(self.board_token.as_deref(), self.board_tls_ca.as_deref(), None)?;
        access.allow_http_token = session.node.allows_http_token();
        let board = Board::open(place, access)?;
        if matches!(board, Board::Public) {
            session.user.warn(
                "the board is public, so everybody can read its requests for ever, even those that are never paid",
            );
        }
        Ok(Some(board))
    }
}

/// The options that select a node and a board.
#[derive(Debug, Args)]
pub(crate) struct InboxArgs {
    #[command(flatten)]
    board: BoardArgs,
    #[command(flatten)]
    node: NodeAddress,
}

impl InboxArgs {
    pub(super) fn session(&self, terminal: Terminal) -> Result<Session, Error> {
        let session = self.node.session()?.reporting(terminal);
        if session.trust.is_none() {
            session.user.warn(
                "the node is trusted for states, keys, symbols and decimals. To verify them, pass --genesis FILE",
            );
        }
        Ok(session)
    }

    pub(super) fn inbox(&self, session: Session, payer: Option<AccountId>) -> Result<Inbox, Error> {
        let board = self.board.open(&session)?;
        Ok(Inbox::new(session, board, payer))
    }
}

/// The options that tell a command where to look for requests.
#[derive(Debug, Args)]
pub(crate) struct SearchArgs {
    /// Look only for requests of this paying account. `--board public` needs it.
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    #[command(flatten)]
    pub(super) inbox_args: InboxArgs,
}

impl SearchArgs {
    pub(super) fn open(&self, terminal: Terminal) -> Result<Inbox, Error> {
        self.inbox_args.inbox(self.inbox_args.session(terminal)?, self.account)
    }
}

/// The account keys that sign.
#[derive(Debug, Args)]
pub(crate) struct KeyFiles {
    /// Your key file. Repeat the option for further keys of the paying account.
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    #[command(flatten)]
    unlocking: UnlockArgs,
}

impl KeyFiles {
    /// Unlocks the keys, of which there is at least one.
    pub(super) fn open(&self) -> Result<Arc<[OpenKey]>, Error> {
        Ok(open_keys(&self.keys, &self.unlocking)?.into())
    }
}

/// The member who approves governance proposals.
#[derive(Debug, Args)]
pub struct MemberArgs {
    /// Your validator's node directory, for governance proposals.
    #[arg(long, value_name = "DIR")]
    pub home: Option<PathBuf>,
    /// Your validator's identity key file, for governance proposals [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    pub identity: Option<PathBuf>,
}

impl MemberArgs {
    pub(super) const fn is_given(&self) -> bool {
        self.home.is_some() || self.identity.is_some()
    }

    /// Returns the member's public identity key. A member who keeps the key offline has only the validator descriptor in its node
    /// directory.
    pub(super) fn identity_key(&self) -> Result<Option<PublicKey>, Error> {
        let in_home =
            self.home.as_ref().map(|home| KeyKind::Identity.path(home)).filter(|path| path.exists());
        Ok(match (self.identity.as_ref().or(in_home.as_ref()), &self.home) {
            (Some(path), _) => Some(StoredKey::load(path, KeyKind::Identity)?.public()),
            (None, Some(home)) => Some(member::load_card(&member::card_path(home))?.validator.identity),
            (None, None) => None,
        })
    }
}

/// The governance proposals that the inbox shows beside payment requests. The operator's commands implement it, because approving
/// one needs a validator's identity key and libraries that this crate must not link.
pub trait Proposals {
    /// Returns the proposals that have a valid approval on the chain's board.
    fn pending(&self, session: &Session) -> Result<Vec<PendingProposal>, Error>;

    /// Prints the pending proposal with this id.
    fn show(&self, session: &Session, id: &str, output: Output) -> Result<(), Error>;

    /// Approves the pending proposal with this id, and posts the approval from the account of `key`. With `submit`, that account
    /// also submits the proposal if it then has a quorum and changes no validator.
    fn approve(
        &self,
        session: &Session,
        id: &str,
        member: &MemberArgs,
        key: &OpenKey,
        submit: bool,
        output: Output,
    ) -> Result<(), Error>;
}
