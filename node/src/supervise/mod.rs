//! Proactive recovery (R54, R55): a process above the node that restarts it clean by the clock, and gives its seat new keys.
//!
//! It takes the node for broken into until it has started a clean one and that has verified its ledger. So it writes nothing
//! in the node's folder itself, and nothing that a node says can put a recovery off for longer than R55 allows.
//!
//! | file | what |
//! | --- | --- |
//! | `supervisor.rs` | what it holds, how it waits, and what it shows |
//! | `watch.rs` | between two recoveries |
//! | `recover.rs` `seating.rs` | the stages of one; its last stage, the new keys |
//! | `folder.rs` `memory.rs` | its own folder: clean copies with their digests; what it keeps over a restart |
//! | `cell.rs` `processes.rs` | as whom and where the node runs; ending all that it has started |
//! | `chores.rs` `tidy.rs` `mend.rs` | what is done in the node's folder, by a clean process with the node's rights |
//! | `identity.rs` | having the identity key sign, and signing where it is |

mod cell;
mod chores;
mod folder;
mod identity;
mod memory;
mod mend;
mod processes;
mod recover;
mod seating;
mod supervisor;
mod tidy;
mod watch;

pub(crate) use cell::{Cell, User};
pub(crate) use chores::{COMMAND as CHORE_COMMAND, work as do_chore};
pub(crate) use folder::Folder;
pub(crate) use identity::{Identity, sign_renewal};
pub(crate) use supervisor::{Orders, Supervisor};
