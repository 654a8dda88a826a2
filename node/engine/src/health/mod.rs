//! Monitors the node's condition and reports it to the API, to systemd and to other validators.

pub(crate) mod configuration_checks;
pub(crate) mod disk_space;
mod double_signing;
pub(crate) mod node_status;
mod participation;
pub(crate) mod proactive_recovery;
mod stall;
mod status_inputs;
pub(crate) mod systemd;
mod tolerance;
mod topology;
