//! The options that the `quorate inbox` commands share.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::cli::tx::{account_id, open_keys};
use crate::error::CliError;
use clap::Args;
use quorate_keys::OpenKey;
use quorate_procedures::inbox::{Board, Inbox};
use quorate_procedures::{Session, access};
use quorate_types::AccountId;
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
    pub(crate) fn open(&self, session: &Session) -> Result<Option<Board>, CliError> {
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
pub(super) struct Places {
    #[command(flatten)]
    board: BoardArgs,
    #[command(flatten)]
    node: NodeAddress,
}

impl Places {
    pub(super) fn session(&self, terminal: Terminal) -> Result<Session, CliError> {
        let session = self.node.session()?.reporting(terminal);
        if session.trust.is_none() {
            session.user.warn(
                "the node is trusted for states, keys, symbols and decimals. To verify them, pass --genesis FILE",
            );
        }
        Ok(session)
    }

    pub(super) fn inbox<'a>(
        &self,
        session: &'a Session,
        payer: Option<AccountId>,
    ) -> Result<Inbox<'a>, CliError> {
        Ok(Inbox::new(session, self.board.open(session)?, payer))
    }
}

/// The options that tell a command where to look for requests.
#[derive(Debug, Args)]
pub(super) struct Lookup {
    /// Look only for requests of this paying account. `--board public` needs it.
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    #[command(flatten)]
    places: Places,
}

impl Lookup {
    pub(super) fn session(&self, terminal: Terminal) -> Result<Session, CliError> {
        self.places.session(terminal)
    }

    pub(super) fn inbox<'a>(&self, session: &'a Session) -> Result<Inbox<'a>, CliError> {
        self.places.inbox(session, self.account)
    }
}

/// The account keys that sign.
#[derive(Debug, Args)]
pub(super) struct KeyFiles {
    /// Your key file. Repeat the option for further keys of the paying account.
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
}

impl KeyFiles {
    /// Unlocks the keys, of which there is at least one.
    pub(super) fn open(&self) -> Result<Arc<[OpenKey]>, CliError> {
        Ok(open_keys(&self.keys, &self.unlocking)?.into())
    }
}

/// The member who approves governance proposals.
#[derive(Debug, Args)]
pub(super) struct Membership {
    /// Your validator's node directory, for governance proposals.
    #[arg(long, value_name = "DIR")]
    pub(super) home: Option<PathBuf>,
    /// Your validator's identity key file, for governance proposals [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    pub(super) identity: Option<PathBuf>,
}

impl Membership {
    pub(super) const fn is_given(&self) -> bool {
        self.home.is_some() || self.identity.is_some()
    }
}
