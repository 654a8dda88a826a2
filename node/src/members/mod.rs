//! What a node says of the validators, for whoever changes a seat.
//!
//! | file | what |
//! | --- | --- |
//! | `chain.rs` | what there is now, and what a decision changes |
//! | `look.rs` | who must be there for a change |

pub(crate) mod chain;
pub(crate) mod look;
