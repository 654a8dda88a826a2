//! The engine's use of `quorate-p2p`: the wire format, the allowlist, the status of peers, and sending transactions.
//!
//! Incoming traffic is handled in `inbound/`.

pub(crate) mod address_probe;
pub(crate) mod allowlist;
pub(crate) mod former_keys;
pub(crate) mod link_limits;
pub(crate) mod peer_reports;
pub(crate) mod peer_status;
pub(crate) mod transaction_broadcast;
pub(crate) mod vault_relay;
pub(crate) mod wire_format;
