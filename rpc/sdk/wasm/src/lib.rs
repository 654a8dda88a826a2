//! The Rust SDK as a WebAssembly module, which is the core of the SDKs for Python, TypeScript, Go and Java.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! The module imports nothing and does no I/O. The host language starts a *task* for each call. The task runs until it needs
//! an HTTP request, a pause, a signature or the trust file, and returns that *effect*. The host performs it and resumes the task
//! with the result. A blocking, a threaded and an async host can therefore all use the same code.
//!
//! # Frames
//!
//! Each exchange passes one frame in and one out. A frame is a line of JSON, optionally followed by the body of an HTTP
//! message or of a file.
//!
//! An input frame has `task`, a number that the host chooses, and the host's clocks `elapsed_ms` and `unix_ms`. It also has
//! one of these:
//!
//! - `operation`, `arguments` and a `random` text that is never repeated start a task. `keys.rs`, `offline.rs`,
//!   `online.rs`, `private.rs` and `requests.rs` list the operations.
//! - `result` resumes a task. It is `{"status": N}`, `{"signatures": [...]}`, `{"failure": TEXT}`, `{"missing": true}` for a file
//!   that does not exist, or else `{}`.
//! - Neither of them cancels the task.
//!
//! An output frame has one of the fields `done`, `error`, `http`, `sleep_ms`, `sign`, `read_file` and `write_file`. The last two
//! are paths. The host reads at most `bytes_max` bytes, and replaces a file atomically. A frame can also have `warnings`, a list
//! of texts that the host logs first.
//!
//! The first `http` frame of a task that may submit something also has `stake`, which describes what is at stake if the task
//! is interrupted. If the host abandons the task from then on, it reports an unknown outcome with the stake's `message` and
//! `retry_safe`.

mod accounts;
mod amounts;
mod contract_proofs;
mod contracts;
mod ethereum_port;
mod events;
#[cfg(target_arch = "wasm32")]
mod exports;
mod key_tables;
mod keys;
mod marked;
mod offline;
mod online;
mod private;
mod provider;
mod requests;
mod simulation;
mod stakes;
mod tasks;
mod trust;
mod vectors;

/// Processes one input frame, and returns the output frame. See the [crate documentation](crate).
#[must_use]
pub fn exchange(frame: &[u8]) -> Vec<u8> {
    tasks::advance(frame, |operation, arguments| {
        Box::pin(async move {
            match offline::run(&operation, &arguments) {
                Some(outcome) => outcome,
                None => online::run(&operation, &arguments).await,
            }
        })
    })
}
