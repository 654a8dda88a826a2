//! The kernel for Linux on x86-64.
//!
//! `launch` creates the namespaces and the first process. `scheduler` then runs one thread until its next
//! system call, which `calls` hands to the module of its subject. All of them add methods to the one `Kernel`
//! of `state`. A call that must wait is simply handled again whenever its thread is woken.
//!
//! The kernel itself is not simulated, so it must use no hash map, real clock or other source of chance.

mod calls;
mod clock;
mod descriptors;
mod disk;
mod files;
mod futexes;
mod launch;
mod mounts;
mod network;
mod polling;
mod processes;
mod procfs;
mod requests;
mod scheduler;
mod sockets;
mod spinning;
mod state;
mod tracee;

pub(crate) use launch::run;
