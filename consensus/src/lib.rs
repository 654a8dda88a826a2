//! Byzantine fault-tolerant consensus (PBFT) over hash-chained blocks, as a state machine without I/O.
//!
//! This crate makes a known set of validators agree on one chain of blocks and on the result of executing each
//! block. A committed block is final. The crate starts no threads and uses no clock, socket or disk. Your program
//! supplies these, so the same code runs in a Quorate node and in a deterministic simulator.
//!
//! # Where to start
//!
//! - **To replicate your own state machine**, use the [`service`] module. You implement the three functions of
//!   [`service::Service`], and a [`service::Host`] handles signing, verification, the mempool and catching up.
//!   The validator set is fixed.
//! - **To build a node** with its own ledger, mempool and validator set changes, drive a [`Replica`] directly, as
//!   described below.
//!
//! # How the protocol works
//!
//! A network of n validators tolerates f = ⌊(n−1)/3⌋ Byzantine validators, which may fail in any way. A *quorum*
//! consists of q = ⌊(n+f)/2⌋ + 1 validators, for example 3 of 4. In each *view*, one validator is the *primary*.
//!
//! 1. The primary broadcasts a *proposal* with the next block. PBFT calls this message a pre-prepare.
//! 2. Each validator checks the block and broadcasts a *Prepare* vote. A quorum of matching Prepare votes forms a
//!    *prepared certificate*.
//! 3. Each validator that holds this certificate and has executed the block broadcasts a *Commit* vote, which
//!    includes the execution result. A quorum of matching Commit votes forms a *commit certificate*, which makes
//!    the block final.
//!
//! The highest committed block is the *tip*. Several blocks above it may be in progress at once, up to a limit
//! called the *window*.
//!
//! If a view makes no progress, the validators replace the primary in a *view change*. The new view starts from
//! the *anchor*, a block that is selected from the certificates of a quorum so that no committed block is lost.
//! An *epoch* is a range of blocks with one validator set, and views are numbered from 0 in each epoch.
//!
//! # Driving a replica
//!
//! The *driver* is the code that connects a [`Replica`] to the clock, disk, keys, network and application.
//!
//! ```text
//!          Input ──► Replica::step ──► Effect
//!   verified message                   sign and send a message
//!   record or block is durable         write a vote log record, store a block
//!   block validated or executed        validate, execute or commit a block
//!   transactions, downloaded block     select transactions, download blocks
//!   timer expired                      report evidence, halt
//! ```
//!
//! 1. Create the replica with [`Replica::start`], from its vote log ([`DurableState`]) and the ledger's tip.
//! 2. Check each incoming message with [`message::verify()`], and pass it to [`Replica::step`] as an [`Input`].
//! 3. Perform each returned [`Effect`] in order. Many effects require a response, which is another input.
//! 4. Pass [`Input::Tick`] when the time reaches [`Replica::deadline`].
//!
//! The replica withholds each vote until the driver confirms that the corresponding [`Effect::Persist`] and
//! [`Effect::StoreBody`] are durable. This prevents double signing after a crash, so never confirm a write before
//! it has been synced to disk. The network may lose, duplicate and reorder messages.
//!
//! # Example
//!
//! This minimal driver runs a network of one validator in simulated time, until it has committed an empty block.
//! It stores nothing, and every block has the same execution result.
//!
//! ```
//! use quorate_consensus::{CommittedTip, Config, DurableState, Effect, EpochContext, Input};
//! use quorate_consensus::{Now, Outgoing, Replica, Verified};
//! use quorate_types::parameters::Parameters;
//! use quorate_types::validator::fixture::{consensus_key, validator_set};
//! use quorate_types::{ChainId, Epoch, Height, ResultHash, TimestampMs, ValidatorIndex};
//! use std::collections::VecDeque;
//! use std::sync::Arc;
//!
//! let chain = ChainId([7; 32]);
//! let me = ValidatorIndex(0);
//! let key = consensus_key(0); // A publicly known key, for tests only.
//! let result = ResultHash([0; 32]);
//! let context = EpochContext {
//!     chain,
//!     epoch: Epoch::ZERO,
//!     set: Arc::new(validator_set(1)),
//!     start_height: Height::ZERO,
//!     start_block: chain.genesis_block(),
//!     start_result: result,
//! };
//! let genesis = CommittedTip {
//!     height: Height::ZERO,
//!     block: chain.genesis_block(),
//!     result,
//!     timestamp_ms: TimestampMs(0),
//!     certificate: None,
//! };
//! // Propose an empty block after 100 ms without transactions.
//! let config = Config { max_idle_ms: 100, ..Config::new(context, Some(me), &Parameters::default()) };
//!
//! let mut now = Now::default();
//! let (mut replica, effects) = Replica::start(now, config, DurableState::default(), genesis, [], Vec::new());
//! let mut effects = VecDeque::from(effects);
//! let certificate = loop {
//!     let input = match effects.pop_front() {
//!         // A real driver syncs the record or block to disk before it responds.
//!         Some(Effect::Persist(id, _record)) => Input::Persisted(id),
//!         Some(Effect::StoreBody(block)) => Input::BodyStored(block.hash()),
//!         Some(Effect::Execute(block)) => Input::Executed { block: block.hash(), result, ends_epoch: false },
//!         // A real driver also sends the signed message to the other validators.
//!         Some(Effect::Broadcast(Outgoing::Own(unsigned))) => {
//!             Input::Message(Verified::vouched(unsigned.sign(chain, me, &key)))
//!         }
//!         Some(Effect::Commit { certificate, .. }) => break certificate,
//!         Some(_) => continue,
//!         // No work is left, so advance the clock to the next timer.
//!         None => {
//!             now.time = replica.deadline().expect("a timer is running");
//! #           assert!(now.time.0 < 10_000, "no block was committed");
//!             Input::Tick
//!         }
//!     };
//!     effects.extend(replica.step(now, input));
//! };
//! assert_eq!(certificate.height, Height(1));
//! assert!(certificate.verify(&validator_set(1), chain).is_ok());
//! ```
//!
//! # Specification
//!
//! References such as (R11) name rules of the protocol specification, `docs/internals/protocol.md` in the Quorate
//! repository. That page also lists the differences from the PBFT papers. In the names of items, a *seat* is a
//! position in the validator set, a *record* is the vote log or one of its entries, *rules* is the protocol
//! version, and a *body* is a block with its transactions.

pub mod disaster_recovery;
pub mod evidence;
pub mod fetched;
pub mod message;
pub mod readiness;
pub mod recovery_schedule;
pub mod replica;
pub mod service;
mod time;
pub mod vote_log;

pub use evidence::{Evidence, EvidenceKind};
pub use message::{EpochContext, Message, Outgoing, SealedBlock, Unsigned, Verified};
#[cfg(debug_assertions)]
pub use replica::InjectedBug;
pub use replica::{
    CommittedTip, Config, Effect, Halt, Hint, InFlight, Input, Lost, OVERDUE_TIMEOUTS, OldEpoch, Peer,
    Pending, Phase, Replica,
};
pub use time::{Now, Time};
pub use vote_log::{DurableState, PersistId, Record};
