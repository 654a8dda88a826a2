//! The wall clock.

pub use quorate_system::now;
