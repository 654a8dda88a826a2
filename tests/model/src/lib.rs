//! An executable model of the consensus protocol, which shares no code with the node.
//!
//! A [`Replica`] may take any [`Action`] that [`Replica::check`] permits, given the messages in the [`Network`]. Each
//! condition names its rule in `docs/internals/protocol.md`. The same conditions serve three purposes:
//!
//! - [`search`] explores all behaviours of four validators, one of them Byzantine, within given bounds.
//! - The simulator checks that each step of a real replica is an action that the model permits.
//! - The replay tests make real replicas take the actions of the model.
//!
//! `docs/internals/model.md` explains what is modelled, and gives the results.
//!
//! | File | Contents |
//! | --- | --- |
//! | `message.rs` | Blocks, votes and view change messages, and the choice of a view's anchor |
//! | `network.rs` | All blocks and signed messages that exist |
//! | `vote_log.rs` | The state that survives a restart |
//! | `replica.rs` | The actions and their conditions |
//! | `choices.rs` | Enumeration of the actions that a replica might take |
//! | `search/` | The exhaustive search, and the check of progress |

mod choices;
mod message;
mod network;
mod replica;
pub mod search;
mod vote_log;

pub use message::{Anchor, Block, Epoch, Height, Kind, Message, NewView, Seat, View, ViewChange, Vote};
pub use network::{Bug, Network};
pub use replica::{Action, Refusal, Replica};
pub use vote_log::VoteLog;
