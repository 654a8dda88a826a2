//! Exits with an error and code 1 if a library panics because it cannot start a thread or open a file descriptor.
//!
//! These libraries have no way to return the failure. Unwinding would end only one task of the process, or hang in the
//! shutdown of a runtime that has half started. Exiting is as safe as a crash, which every command must survive.

use crate::error::Error;
use quorate_client_commands::print_last_messages;
use quorate_config::ConfigFile;
use quorate_logging::Log;
use quorate_platform::output::Output;
use quorate_platform::signals::BACKGROUND_WORK_TIMEOUT;

/// The error for a shortage of threads.
const NO_THREAD: &str =
    "cannot start a thread. Raise the limit on threads (TasksMax of the service, or ulimit -u) or on memory";

/// The error for a shortage of file descriptors.
const NO_FILE: &str =
    "cannot open a file descriptor. Raise the limit on open files (LimitNOFILE of the service, or ulimit -n)";

/// The lower-case start of each such panic's message, and its error. Other panics are left alone, because the ledger
/// catches those of sled and pauses.
const SHORTAGES: [(&str, &str); 4] = [
    // The standard library, tracing-appender and the OpenTelemetry SDK.
    ("failed to spawn ", NO_THREAD),
    // Tokio's workers, and its pool for blocking work.
    ("os can't spawn worker thread", NO_THREAD),
    // futures-timer, which libp2p uses.
    ("timer has gone away", NO_THREAD),
    // Tokio's signal handling.
    ("failed to create unixstream", NO_FILE),
];

/// Makes a shortage end the process with an error on standard error.
pub fn exit_on_shortage(output: Output) {
    install(move |error| print_last_messages(Some(&Error::Usage(error.to_owned()).into()), output));
}

/// Starts the log of a service, and makes a shortage end the process with an error in that log. The queued lines are
/// written when the second value is dropped.
pub(crate) fn start_log(settings: &ConfigFile) -> Result<(Log, impl Sized + use<>), Error> {
    let started = Log::start(settings.log(), settings.log_json.unwrap_or(false), settings.name.as_deref())
        .map_err(Error::other)?;
    // Starting the log has replaced the panic hook.
    install(|reason| {
        tracing::error!(reason, "the process exits because it lacks a resource");
        // Give the logging thread time to flush.
        std::thread::sleep(BACKGROUND_WORK_TIMEOUT);
    });
    Ok(started)
}

fn install(report: impl Fn(&str) + Send + Sync + 'static) {
    let previous = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| match panic.payload_as_str().and_then(error_of) {
        // The chain's service (application code that every node executes) may panic with any message. Exiting for that
        // would stop all nodes.
        Some(error) if !quorate_types::service::is_running() => {
            report(error);
            std::process::exit(1);
        }
        _ => previous(panic),
    }));
}

/// Returns the error for a panic's message, if that shows a shortage.
fn error_of(message: &str) -> Option<&'static str> {
    let message = message.to_ascii_lowercase();
    SHORTAGES.iter().find(|(start, _)| message.starts_with(start)).map(|(_, error)| *error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thread_that_tokio_cannot_start_is_a_shortage_and_a_bug_is_not() {
        let runtime = tokio::runtime::Builder::new_current_thread().thread_stack_size(usize::MAX / 4).build();
        let runtime = runtime.unwrap();
        let start = std::panic::AssertUnwindSafe(|| drop(runtime.spawn_blocking(|| ())));
        let panic = std::panic::catch_unwind(start).unwrap_err();
        assert_eq!(error_of(panic.downcast_ref::<String>().unwrap()), Some(NO_THREAD));
        assert_eq!(error_of("attempt to add with overflow"), None);
    }
}
