//! A Quorate validator or observer as a library.
//!
//! [`Node::start`] runs a node inside the calling process. Its handle submits transactions and streams committed blocks.
//!
//! ```no_run
//! use quorate_config::NodeConfig;
//! use quorate_engine::Node;
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let node = Node::start(NodeConfig::from_home("/var/lib/quorate".as_ref())?).await?;
//! println!("serving clients on {}", node.rpc_address());
//! node.stopped().await;
//! node.stop().await?;
//! # Ok(())
//! # }
//! ```
//!
//! # Structure
//!
//! The engine consists of threads and tasks that own their state and exchange the messages in `messages.rs`.
//!
//! ```text
//!   peers ──► inbound ──frames──► consensus ◄──► executor (ledger) ──► api, block streams
//!               │                  ▲   ▲           │     └──► journal sync
//!               │   peers ──► sync ┘   │ batches   ▼ commits
//!               │                      └─────── mempool
//!               │                                  ▲
//!               └──transactions──► intake ──► signature workers
//!                                    ▲
//!                      clients ──► api
//! ```
//!
//! Every channel from outside is bounded. The channels between the consensus driver, the executor and the vote log writer are
//! unbounded, but each message there belongs to an effect of the consensus core, which bounds its effects. A thread that fails
//! stops the node, because a validator that cannot write its ledger or vote log must not continue.

mod api;
mod block_stream;
#[cfg(test)]
#[path = "../../../tests/cluster/mod.rs"]
mod cluster;
mod consensus;
mod error;
mod execution;
mod health;
mod inbound;
#[cfg(test)]
mod injected_bugs;
mod key_tables;
mod lifecycle;
mod memory;
mod mempool;
mod messages;
mod network;
mod node;
mod options;
pub mod process;
mod runtime;
mod sync;
mod telemetry;
#[cfg(test)]
mod test_support;
mod vault;

pub use block_stream::{BlockStream, Subscription};
pub use error::EngineError;
pub use node::Node;
pub use options::Options;
