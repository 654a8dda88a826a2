//! Circuits: connections between two peers that cannot dial each other, through a third one.
//!
//! ```text
//!  source ──names the target──► relay ──names the source──► target
//!         ◄──────accepted──────       ◄──────accepted──────
//!         ◄═════════ Noise and Yamux, as over TCP ═════════►
//! ```
//!
//! Every node relays between the peers that are connected to it directly. Nothing is reserved beforehand, so a fully connected
//! network sends nothing for this. `docs/adr/0042` explains why this is not libp2p's circuit relay.
//!
//! `routes.rs` chooses the relay, `transport.rs` makes a circuit look like a socket, and `forwarding.rs` is the relay's part.

pub(crate) mod forwarding;
pub(crate) mod handshake;
pub(crate) mod routes;
pub(crate) mod state;
pub(crate) mod transport;
