//! Tests of hosts on a small in-memory network. Every test also checks that a host sends a message only after
//! its vote log records are stored, and never signs conflicting messages.

mod crashes;
mod faults;
mod life;
mod limits;
mod net;
