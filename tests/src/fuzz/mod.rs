//! Fuzz targets: each takes any bytes, and panics when a property is broken.
//!
//! They run in two ways: on their committed corpus with a fixed number of mutations, as a plain test
//! (`tests/tests/integration/fuzz.rs`), and under `cargo fuzz` (`tests/fuzz/README.md`), which only wraps
//! them.
//!
//! | File | Contents |
//! | --- | --- |
//! | `decoders.rs` | bytes from peers, clients and disk |
//! | `contract_abi.rs` | storage paths and layouts, signatures and ABI-encoded data |
//! | `proofs.rs` | genuine and forged proofs that a client verifies |
//! | `journal.rs` | files of the journal and of the ledger |
//! | `store_files.rs` | index runs, and sled's log and snapshot |
//! | `archive.rs` | exported blocks, damaged and forged |
//! | `base.rs` | responses of a state transfer source |
//! | `instructions.rs` | blocks of instructions on a small state |
//! | `private_data.rs` | the steps for private data, and records' contents |
//! | `documents.rs` | genesis documents, validator descriptors, key files |
//! | `succession.rs` | final signed statements and other files of disaster recovery |
//! | `replica/` | replicas of the consensus core against a Byzantine one |
//! | `genuine.rs` | an independent oracle for signature verification |
//! | `script.rs` | turns input bytes into decisions |
//! | `seeds/` | the initial inputs of the corpora |

#![allow(
    clippy::expect_used,
    clippy::panic,
    clippy::unwrap_used,
    clippy::missing_panics_doc,
    reason = "a broken property panics"
)]

mod archive;
mod base;
mod contract_abi;
mod decoders;
mod documents;
mod genuine;
mod instructions;
mod journal;
mod private_data;
mod proofs;
mod replica;
mod script;
mod seeds;
mod store_files;
mod succession;

pub use archive::archive;
pub use base::base;
pub use contract_abi::{contract_abi, storage_path};
pub use decoders::{
    CHAIN_VALUES, chain_value, ethereum_transaction, evidence, hostile_lengths, message, record, transaction,
};
pub use documents::{genesis_document, member_files};
pub use instructions::{instruction_events, instructions};
pub use journal::{journal, ledger};
pub use private_data::private_contents;
pub use proofs::{certificates, list_proof, state_proof};
pub use replica::{
    Novelty, Reach, replica_heals, replica_is_new, replica_reach, replica_step, replica_twice,
    replica_verified,
};
pub use store_files::store_files;
pub use succession::succession;

pub use seeds::{CORPUS_BYTES_MAX, CORPUS_FILES_MAX, seeds};

/// A fuzz target: its name, which is also that of its corpus directory, and the function that runs an input.
pub type Target = (&'static str, fn(&[u8]));

/// All fuzz targets, by name.
pub const TARGETS: [Target; 26] = [
    ("archive", archive),
    ("base", base),
    ("certificates", certificates),
    ("chain_value", chain_value),
    ("contract_abi", contract_abi),
    ("ethereum_transaction", ethereum_transaction),
    ("evidence", evidence),
    ("genesis_document", genesis_document),
    ("hostile_lengths", hostile_lengths),
    ("instructions", instructions),
    ("journal", journal),
    ("ledger", ledger),
    ("list_proof", list_proof),
    ("member_files", member_files),
    ("message", message),
    ("private_contents", private_contents),
    ("record", record),
    ("replica_heals", replica_heals),
    ("replica_step", replica_step),
    ("replica_twice", replica_twice),
    ("replica_verified", replica_verified),
    ("state_proof", state_proof),
    ("storage_path", storage_path),
    ("store_files", store_files),
    ("succession", succession),
    ("transaction", transaction),
];
