//! Detects a shortage of threads before a library meets it.

use std::sync::RwLock;
use std::{io, thread};

/// Checks that the process can start `count` more threads at the moment. Call it before a library that hangs or panics
/// if it cannot start its own.
///
/// # Errors
/// Returns the operating system's refusal.
pub fn check_threads(count: usize) -> io::Result<()> {
    let gate = RwLock::new(());
    thread::scope(|scope| {
        let closed = gate.write();
        let start = |_| thread::Builder::new().spawn_scoped(scope, || drop(gate.read()));
        let started: io::Result<Vec<_>> = (0..count).map(start).collect();
        drop(closed);
        // Unlike the end of the scope, joining waits until the threads have exited.
        started.map(|threads| threads.into_iter().for_each(|thread| drop(thread.join())))
    })
}
