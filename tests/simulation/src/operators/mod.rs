//! The procedures of the manual, as operators carry them out while the workloads and faults go on.

mod restart;

use crate::activity::Kind;

#[rustfmt::skip]
pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<restart::Restart>(),
];
