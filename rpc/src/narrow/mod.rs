//! Narrow rights, which limit a credential to some accounts or to one organisation.
//!
//! Everything is refused by default. [`Allowed::check`](quorate_access::Allowed::check) fails for a narrow credential, so a
//! route serves one only if it calls `Api::authorise` instead. Each line of the table of calls names its [`Narrow`] rule.
//!
//! | File | Contents |
//! | --- | --- |
//! | `viewer.rs` | decides which accounts a credential covers |
//! | `rules.rs` | the checks of a call's parameters, and the filters of its response |
//! | `lines.rs` | decides which movements, actions and logs concern those accounts |
//! | `excerpts.rs` | cuts a committed transaction down to the parts that concern those accounts |
//! | `steps.rs` | decides which transactions a credential may submit or simulate |
//!
//! The explorer and the Ethereum API classify their own routes. `tests/network/tests/narrow_rights/` tries all of them.

pub(crate) mod excerpts;
mod lines;
pub(crate) mod rules;
pub(crate) mod steps;
mod viewer;

pub use lines::visible_logs;
pub(crate) use rules::Narrow;
pub(crate) use viewer::{Viewer, refusal};
