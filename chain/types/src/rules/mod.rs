//! The protocol versions, the cost of transactions, and the other rules that clients apply too.
//!
//! A *work unit* measures the cost of processing a transaction, much like gas in Ethereum, except that nobody
//! buys it. Quotas limit the work of each block, account and organisation. [`ProtocolVersion`] holds the costs of each
//! protocol version, and names each difference between versions.

mod gas;
mod parameter_bounds;
mod protocol_versions;
mod quota;
mod stateless_checks;

pub use gas::{gas_work, intrinsic_gas, minimum_work, refundable_work};
pub use parameter_bounds::{AHEAD_MS_MAX, REFILL_SECONDS_MAX, STATUS_MS_MIN, TIMEOUT_CAP_MS_MIN};
pub use protocol_versions::{Costs, ProtocolVersion, RULES_LATEST, check_parameters};
pub use quota::{Limits, TRANSACTION_WORK, TRANSACTION_WORK_MAX, WITNESS_WORK, instruction_work, work_left};
pub use stateless_checks::check_form;
