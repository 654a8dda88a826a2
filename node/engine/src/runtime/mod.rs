//! Building blocks for threads and tasks: clocks, failure handling, CPU throttling, queues and worker pools.

pub(crate) mod claims;
pub(crate) mod clock;
pub(crate) mod contract_time;
pub(crate) mod cpu_throttle;
pub(crate) mod failure;
pub(crate) mod fair_queue;
pub(crate) mod mailbox;
pub(crate) mod shortage;
pub(crate) mod worker_pool;
