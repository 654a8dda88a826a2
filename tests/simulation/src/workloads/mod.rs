//! The clients, which use the network through its API, its SDK and its commands.

pub mod payments;
mod reader;
mod saved_mempool;

use crate::activity::Kind;

pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<payments::Payments>(),
    Kind::of::<reader::Reader>(),
    Kind::of::<saved_mempool::SavedMempool>(),
];
