//! The end of a chain that has lost its quorum for good (R49): a last view change, to a view that never starts.
//!
//! ```text
//!  vote record + tip ──► LastWord (one a key) ──┐
//!  bodies above the tip ────────────────────────┴─► Seal ──┐
//!                                                   Seal ──┼─► Survivors ──► Ending: the blocks up to the anchor
//!                        the longest ledger that is left ──┘        └──────► Count: whether they are enough
//! ```
//!
//! n − q + 1 seats meet every quorum. So one of them has signed a Commit for whatever was certified, and R19's anchor over
//! their last words extends it; and the q − 1 keys that may be left certify nothing more.
//!
//! | file | what |
//! | --- | --- |
//! | `format.rs` | [`Seal`] and [`LastWord`]: making them, and their bytes |
//! | `survivors.rs` | [`Survivors`]: verifying, the anchor, the count |
//! | `error.rs` | [`SealError`] |

mod error;
mod format;
mod survivors;

pub use error::SealError;
pub use format::{LastWord, NO_SEAT, SEAL_BLOCKS_MAX, SEAL_KEYS_MAX, SEAL_MAGIC, SEAL_VIEW, Seal};
pub use survivors::{Count, Ending, Survivors};
