//! Monitors the node's condition and reports it to the API, to systemd and to other validators.

pub(crate) mod disk_space;
pub(crate) mod node_status;
pub(crate) mod proactive_recovery;
pub(crate) mod systemd;
