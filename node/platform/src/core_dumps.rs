//! Keeps the memory of the process, which holds keys and private records, out of core dumps.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Prevents core dumps of this process and of the programs that it starts.
///
/// The limit is one byte, because Linux passes a dump to a handler such as apport under every other limit, even 0.
/// Clearing the flag "dumpable" would also lock the process's user out of its files in `/proc`, and would not pass
/// to other programs. The hard limit stays, so that an operator can allow a dump with `prlimit`.
pub fn prevent() {
    let limit = Rlimit { current: Some(1), ..getrlimit(Resource::Core) };
    if setrlimit(Resource::Core, limit).is_err() {
        // The hard limit is 0, so no core file is written even if this fails too.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable);
    }
}
