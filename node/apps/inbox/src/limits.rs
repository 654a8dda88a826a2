//! The limits of a board, which stores payment requests while they await approval.

use quorate_input::FileKind;
use quorate_sdk::requests::REQUEST_BYTES_MAX;

/// The maximum number of unfinished requests on a board. A full board still accepts their approvals.
pub const BOARD_REQUESTS_MAX: usize = 1000;
/// The maximum number of finished requests that a board lists. Older ones can still be read by their full id.
pub const FINISHED_LISTED_MAX: usize = 200;
/// The size limit of a request file.
pub const REQUEST_FILE: FileKind = FileKind::binary("a payment request", REQUEST_BYTES_MAX);
