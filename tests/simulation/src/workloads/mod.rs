//! The clients, which use the network through its API, its SDK and its commands.

mod auditor;
mod back_office;
mod contracts;
mod large_state;
mod multisig;
mod nonces;
pub mod payments;
pub mod private_records;
mod progress;
mod reader;
mod replacements;
mod saved_mempool;
pub(crate) mod service;
mod shared_folder;
mod slips;
mod subscriber;
mod swaps;
mod version4;
pub(crate) mod webhook;

use crate::activity::Kind;

pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<payments::Payments>(),
    Kind::of::<progress::Progress>(),
    Kind::of::<private_records::PrivateRecords>(),
    Kind::of::<shared_folder::SharedFolder>(),
    Kind::of::<reader::Reader>(),
    Kind::of::<auditor::Auditor>(),
    Kind::of::<contracts::Contracts>(),
    Kind::of::<multisig::Multisig>(),
    Kind::of::<subscriber::Subscriber>(),
    Kind::of::<webhook::Webhook>(),
    Kind::of::<saved_mempool::SavedMempool>(),
    Kind::of::<nonces::Nonces>(),
    Kind::of::<replacements::Replacements>(),
    Kind::of::<large_state::LargeState>(),
    Kind::of::<version4::Version4>(),
    Kind::of::<swaps::Swaps>(),
    Kind::of::<service::Service>(),
    Kind::of::<back_office::BackOffice>(),
    Kind::of::<slips::Slips>(),
];
