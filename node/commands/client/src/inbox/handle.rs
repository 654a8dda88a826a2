//! The handle through which the inbox commands reach their node and the *board* on which payment requests wait for approvals.

use super::board::Board;
use crate::session::Session;
use quorate_types::AccountId;

/// A node and a board.
pub struct Inbox {
    pub(crate) session: Session,
    pub(super) board: Option<Board>,
    pub(super) payer: Option<AccountId>,
}

impl Inbox {
    /// Creates an inbox. Without a board, requests exist only as files. With a `payer`, lists have only that account's
    /// requests. The chain's board cannot be searched without one.
    pub const fn new(session: Session, board: Option<Board>, payer: Option<AccountId>) -> Self {
        Self { session, board, payer }
    }

    /// Checks whether the inbox has a board.
    pub const fn has_board(&self) -> bool {
        self.board.is_some()
    }
}
