//! A base from peers: for a node that is far behind, and for one whose own is damaged. Knows no network, and time is passed in.
//!
//! ```text
//!  offers ─► choice ─► one source proves: ends of epochs, note, way to the trusted epoch, table ─► ranges from all ─► shelf
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `ask.rs` | what is asked, and how a source answers |
//! | `choice.rs` | which of the bases that are offered |
//! | `journal_end.rs` | the last block of a ledger that does not open |
//! | `proving.rs` | R57: from the genesis document to the table |
//! | `taking.rs` | ranges into the file |
//! | `plan.rs` | [`Transfer`]: who is asked for what |

mod ask;
mod choice;
mod journal_end;
mod plan;
mod proving;
mod taking;

pub use ask::{Ask, Offer};
pub use choice::{Choice, FAR_HEIGHTS, Need, choose, choose_among};
pub use journal_end::last_committed;
pub use plan::Transfer;
pub(crate) use proving::Proving;
pub(crate) use taking::Taking;
