//! Opens the state store in a child process after a crash, before the node opens it.
//!
//! sled can panic, hang or exhaust memory on damaged files, and the child contains that. The child's time and memory are
//! limited by the size of the store and of the machine. Exceeding a limit is no evidence of damage, because a healthy
//! store can be large and a machine can be busy.

use quorate_ledger::SledStore;
use quorate_platform::memory::resident_of;
use rustix::process::{Resource, Signal, getrlimit};
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};
use std::{fs, io};

/// The subcommand with which a node in a dedicated process runs its own program to test whether its state
/// store can be opened after a crash.
pub const COMMAND: &str = "probe-store";
/// The size of the state store's page cache while a child process test-opens the store, in bytes.
const CACHE_BYTES: u64 = 64 * 1024 * 1024;
/// The minimum time limit for the child process that test-opens the state store after a crash.
const TIMEOUT_MIN: Duration = Duration::from_secs(600);
/// The read rate, in bytes per second, from which the time limit for test-opening the state store is derived.
/// Most of a store is not read at all.
const BYTES_PER_SECOND: u64 = 4 * 1024 * 1024;
/// The interval at which the node checks whether the child process that test-opens the state store has
/// exited.
const POLL: Duration = Duration::from_millis(10);
/// The interval between two log messages while the node waits for the child process that test-opens the state
/// store.
const LOG_INTERVAL: Duration = Duration::from_secs(5);

/// Opens the state store in `directory` in this child process, whose exit status tells the node whether the
/// store is intact.
///
/// # Errors
/// Returns the reason why the store must be rebuilt.
pub fn open_in_child(directory: &Path) -> Result<(), String> {
    // If memory runs out, the kernel should kill this process first. A failure to request that is harmless.
    let _ = fs::write("/proc/self/oom_score_adj", "1000");
    // A node that is killed meanwhile and started again must not find the store in use.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_parent_process_death_signal(Some(Signal::KILL));
    SledStore::probe(directory, CACHE_BYTES).map_err(|error| error.to_string())
}

/// Test-opens the state store in a child process, so that damaged files cannot crash the node.
///
/// # Errors
/// Returns the reason why the store must be rebuilt.
pub(crate) fn probe(directory: &Path) -> Result<(), String> {
    // A failure to start the child process is no evidence of damage.
    let warn = |error: io::Error| {
        tracing::warn!(
            %error,
            "cannot start a child process to test the state store, so the store is opened without that test"
        )
    };
    let Ok(program) = std::env::current_exe().map_err(warn) else { return Ok(()) };
    let mut command = Command::new(program);
    command.arg(COMMAND).arg(directory).stdin(Stdio::null()).stdout(Stdio::null());
    let Ok(child) = command.spawn().map_err(warn) else { return Ok(()) };
    match Limits::of(directory).wait(child) {
        ProbeExit::By(status) if indicates_damage(status, may_refuse_allocations()) => {
            Err(format!("a child process that tested the state store exited with {status}"))
        }
        ProbeExit::By(status) if status.success() => Ok(()),
        ended => {
            tracing::warn!(
                ?ended,
                store = %directory.display(),
                "the child process that tests the state store did not finish, so the store is opened \
                 without that test. If the node now hangs or crashes, rebuild the store with `quorate \
                 ledger repair-index`"
            );
            Ok(())
        }
    }
}

/// The time and memory limits of the child process that test-opens the state store.
#[derive(Clone, Copy, Debug)]
struct Limits {
    time_limit: Duration,
    memory_bytes: u64,
}

/// The way in which the child process that test-opens the state store ended.
#[derive(Debug)]
enum ProbeExit {
    /// The process exited, or something other than this node killed it.
    By(ExitStatus),
    /// The process exceeded its time limit.
    Time,
    /// The process exceeded its memory limit.
    Memory,
    /// The process's exit status could not be determined.
    Unknown,
}

/// Checks whether the exit status of the process that test-opened the state store is evidence of a damaged
/// store. It is not if the program could not be loaded, or if something else ended it, such as the out-of-memory
/// killer or a service manager. If the system limits allocations (`allocations_may_fail`), a lack of memory also explains
/// a panic or an abort.
fn indicates_damage(status: ExitStatus, allocations_may_fail: bool) -> bool {
    /// The exit code of a Rust program that has panicked.
    const PANICKED: i32 = 101;
    /// The exit code of the dynamic loader if it fails.
    const NOT_LOADED: i32 = 127;
    const CRASHES: [Signal; 4] = [Signal::SEGV, Signal::BUS, Signal::ILL, Signal::FPE];
    match status.code() {
        Some(0 | NOT_LOADED) => false,
        Some(PANICKED) => !allocations_may_fail,
        Some(_) => true,
        None if status.signal() == Some(Signal::ABORT.as_raw()) => !allocations_may_fail,
        None => CRASHES.iter().any(|crash| status.signal() == Some(crash.as_raw())),
    }
}

/// Checks whether the system may refuse an allocation although it has free memory.
fn may_refuse_allocations() -> bool {
    let strict = fs::read_to_string("/proc/sys/vm/overcommit_memory").is_ok_and(|mode| mode.trim() == "2");
    strict || getrlimit(Resource::As).current.is_some()
}

impl Limits {
    /// Derives the child process's time and memory limits from the size of the store and from three quarters
    /// of the machine's available memory.
    fn of(directory: &Path) -> Self {
        let bytes = fs::metadata(directory.join("sled/db")).map_or(0, |file| file.len());
        let time_limit = TIMEOUT_MIN + Duration::from_secs(bytes / BYTES_PER_SECOND);
        let memory = fs::read_to_string("/proc/meminfo").ok().and_then(|text| {
            let kib = text.lines().find_map(|line| line.strip_prefix("MemAvailable:"))?;
            kib.trim().strip_suffix(" kB")?.parse::<u64>().ok()
        });
        Self { time_limit, memory_bytes: memory.map_or(u64::MAX, |kib| kib * 1024 / 4 * 3) }
    }

    /// Waits for the child process to exit, and kills it if it exceeds a limit.
    fn wait(self, mut child: Child) -> ProbeExit {
        let began = Instant::now();
        let process_directory = Path::new("/proc").join(child.id().to_string());
        let mut logged_at = Duration::ZERO;
        let ended = loop {
            if began.elapsed() >= logged_at + LOG_INTERVAL {
                logged_at = began.elapsed();
                let process = child.id();
                let seconds = logged_at.as_secs();
                let at_most = self.time_limit.as_secs();
                tracing::info!(
                    process,
                    seconds,
                    at_most,
                    "the state store was not closed cleanly, so a child process is testing it before the \
                     node opens it"
                );
            }
            match child.try_wait() {
                Ok(Some(status)) => return ProbeExit::By(status),
                Ok(None) if began.elapsed() >= self.time_limit => break ProbeExit::Time,
                Ok(None)
                    if resident_of(&process_directory).is_some_and(|used| used.total > self.memory_bytes) =>
                {
                    break ProbeExit::Memory;
                }
                Ok(None) => std::thread::sleep(POLL),
                Err(error) => {
                    tracing::warn!(
                        %error,
                        "cannot get the exit status of the child process that tests the state store"
                    );
                    break ProbeExit::Unknown;
                }
            }
        };
        // Killing fails harmlessly if the child has just exited.
        let _ = child.kill();
        let _ = child.wait();
        ended
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: Limits = Limits { time_limit: TIMEOUT_MIN, memory_bytes: u64::MAX };

    fn run(script: &str) -> Child {
        Command::new("sh").args(["-c", script]).spawn().unwrap()
    }

    #[test]
    fn a_process_that_takes_too_much_is_ended_and_that_says_nothing() {
        let hurried = Limits { time_limit: Duration::from_millis(1), ..LIMITS };
        assert!(matches!(hurried.wait(run("exec sleep 1000")), ProbeExit::Time));
        let poor = Limits { memory_bytes: 1, ..LIMITS };
        assert!(matches!(poor.wait(run("exec sleep 1000")), ProbeExit::Memory));
    }

    #[test]
    fn only_an_end_of_its_own_speaks_against_a_store() {
        let with_recovery_status = |script: &str, allocations_may_fail| match LIMITS.wait(run(script)) {
            ProbeExit::By(status) => indicates_damage(status, allocations_may_fail),
            ended => panic!("{ended:?}"),
        };
        assert!(
            !with_recovery_status("exit 0", false)
                && with_recovery_status("exit 1", true)
                && with_recovery_status("exit 101", false)
        );
        assert!(with_recovery_status("kill -SEGV $$", true) && with_recovery_status("kill -ABRT $$", false));
        assert!(!with_recovery_status("kill -KILL $$", false), "by who ends processes for want of memory");
        assert!(
            !with_recovery_status("kill -TERM $$", false),
            "a service manager signals all processes of a service"
        );
        assert!(!with_recovery_status("exit 127", false), "the dynamic loader has failed");
        assert!(!with_recovery_status("kill -ABRT $$", true) && !with_recovery_status("exit 101", true));
    }

    #[test]
    fn the_limits_follow_from_store_and_machine() {
        let directory = tempfile::tempdir().unwrap();
        let empty = Limits::of(directory.path());
        assert!(empty.time_limit == TIMEOUT_MIN && empty.memory_bytes > 0);
        fs::create_dir(directory.path().join("sled")).unwrap();
        fs::File::create(directory.path().join("sled/db")).unwrap().set_len(1 << 40).unwrap();
        assert!(Limits::of(directory.path()).time_limit > Duration::from_secs(72 * 3_600), "a terabyte");
    }
}
