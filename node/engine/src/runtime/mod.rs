//! Building blocks for threads and tasks: clocks, failure handling, CPU throttling and fair queueing.

pub(crate) mod claims;
pub(crate) mod clock;
pub(crate) mod contract_time;
pub(crate) mod cpu_throttle;
pub(crate) mod failure;
pub(crate) mod fair_queue;
pub(crate) mod shortage;
