//! Sets up the log of a Quorate process, and changes its filter while the process runs.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! A dedicated thread writes the lines. If nothing reads them, for example in a stopped terminal, lines are dropped and the
//! node continues. `rate_limit.rs` bounds the lines that peers can cause, and `filter.rs` parses the filter.

mod error;
mod filter;
#[cfg(feature = "otel")]
mod otel;
mod rate_limit;

pub use error::LogError;
use filter::parse;
use quorate_platform::ErrorContext;
use rate_limit::{Budget, Suppressed};
use std::backtrace::{Backtrace, BacktraceStatus};
use std::fmt::Display;
use std::io::Write;
use std::panic::PanicHookInfo;
use std::sync::mpsc;
use std::time::Duration;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tracing_appender::non_blocking::{ErrorCounter, NonBlocking, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, Registry, reload};

/// The maximum number of log lines that wait to be written. Further lines are dropped.
const LINES_WAITING_MAX: usize = 8_192;
/// The interval at which the numbers of suppressed and dropped log lines are reported.
const REPORT_EVERY: Duration = Duration::from_secs(30);

/// The time for which a process that ends waits for its last output.
const LAST_OUTPUT_WITHIN: Duration = Duration::from_secs(2);

/// A guard that writes the queued log lines when it is dropped, unless the output is blocked.
#[derive(Debug)]
pub struct LogGuard(Option<WorkerGuard>);

impl Drop for LogGuard {
    fn drop(&mut self) {
        // With a full queue, the inner guard prints a message on standard output, which may be blocked too.
        let guard = self.0.take();
        write_last(move || drop(guard));
    }
}

/// Writes the last output of a process. A service, which is a process with a log, gives up if its output is blocked, because it
/// must end so that it can be started again.
pub fn write_last(write: impl FnOnce() + Send + 'static) {
    if tracing::dispatcher::has_been_set() { run_within(LAST_OUTPUT_WITHIN, write) } else { write() }
}

/// Runs `work` on another thread, and waits for it at most for `limit`. If no thread can be started, it runs on this one.
fn run_within<W: FnOnce() + Send + 'static>(limit: Duration, work: W) {
    // The work goes through a channel, which hands it back if the thread could not be started.
    let (give, given) = mpsc::channel::<W>();
    let (running, ended) = mpsc::channel::<()>();
    let _ = std::thread::Builder::new().name("last output".to_owned()).spawn(move || {
        given.into_iter().take(1).for_each(|work| work());
        drop(running);
    });
    match give.send(work) {
        Ok(()) => ended.recv_timeout(limit).unwrap_or_default(),
        Err(mpsc::SendError(work)) => work(),
    }
}

/// The log of this process.
#[derive(Debug)]
pub struct Log {
    filter: reload::Handle<EnvFilter, Registry>,
    /// The log filter at startup, which applies again if `config.toml` sets none.
    first: String,
    budget: Budget,
    /// The number of log lines that were dropped because the output did not keep up.
    lost: ErrorCounter,
}

impl Log {
    /// Starts logging with a filter, as JSON or as text. `node_name` labels the exported spans. Dropping the guard writes the
    /// queued lines, unless standard error is blocked.
    ///
    /// # Errors
    /// Fails if the filter is invalid, or if the process already has a log.
    #[cfg_attr(not(feature = "otel"), expect(unused_variables, reason = "only spans have the name"))]
    pub fn start(filter: &str, json: bool, node_name: Option<&str>) -> Result<(Self, LogGuard), LogError> {
        let first = filter.to_owned();
        let (filtered, filter) = reload::Layer::new(parse(&first)?);
        let (lines, written) = background_writer(std::io::stderr());
        let budget = Budget::default();
        let lost = lines.error_counter();
        let text = tracing_subscriber::fmt::layer().with_writer(lines);
        let text = if json { text.json().boxed() } else { text.with_ansi(false).boxed() };
        // The WebSocket library logs whole messages, which may contain private records, so no filter can enable it.
        let without_tungstenite = filter_fn(|line| !line.target().contains("tungstenite"));
        let log = tracing_subscriber::registry()
            .with(filtered)
            .with(without_tungstenite)
            .with(text.with_filter(budget.clone()));
        #[cfg(feature = "otel")]
        let log = log.with(otel::layer(node_name)?);
        let started = log.try_init();
        started.map_err(|error| LogError::Setting(format!("cannot set up logging: {error}")))?;
        std::panic::set_hook(Box::new(panicked));
        Ok((Self { filter, first, budget, lost }, LogGuard(Some(written))))
    }

    /// Returns a function that replaces the filter, for the admin API.
    pub fn setter(&self) -> impl Fn(&str) -> Result<(), String> + use<> {
        let filter = self.filter.clone();
        move |text| {
            let new = parse(text).map_err(|error| error.to_string())?;
            filter.reload(new).map_err(|error| error.to_string())?;
            tracing::info!(log = text, "changed the log filter");
            Ok(())
        }
    }

    /// Reloads the filter with `read_filter` at each signal, and periodically reports suppressed and dropped lines.
    pub async fn follow<E: Display + Send + 'static>(
        self,
        mut signals: Signal,
        read_filter: impl Fn() -> Result<Option<String>, E> + Clone + Send + 'static,
    ) {
        let mut report = tokio::time::interval(REPORT_EVERY);
        let mut lost = 0;
        loop {
            tokio::select! {
                signal = signals.recv() => match signal {
                    Some(()) => self.read_again(read_filter.clone()).await,
                    None => return,
                },
                _ = report.tick() => {
                    for Suppressed { lines, text } in self.budget.suppressed() {
                        tracing::warn!(lines, like = text, "suppressed repeated log lines");
                    }
                    let now = self.lost.dropped_lines();
                    if now > lost {
                        tracing::warn!(lines = now - lost, "dropped log lines, because stderr was blocked");
                    }
                    lost = now;
                }
            }
        }
    }

    /// Reloads the log filter from `config.toml`. The file now overrides the command-line options, because it
    /// is newer. An unreadable file changes nothing.
    async fn read_again<E: Display + Send + 'static>(
        &self,
        read_filter: impl FnOnce() -> Result<Option<String>, E> + Send + 'static,
    ) {
        let Ok(read) = tokio::task::spawn_blocking(read_filter).await else { return };
        let text = read.map_err(|error| error.to_string());
        if let Err(error) = text.and_then(|text| self.setter()(text.as_deref().unwrap_or(&self.first))) {
            tracing::error!(%error, "cannot reload the log filter, so it stays unchanged");
        }
    }
}

/// Starts the thread that writes log lines to `sink`. If the sink blocks, lines are dropped instead of blocking their authors.
fn background_writer(sink: impl Write + Send + 'static) -> (NonBlocking, WorkerGuard) {
    NonBlockingBuilder::default().buffered_lines_limit(LINES_WAITING_MAX).thread_name("log").finish(sink)
}

/// Reports a panic through the log, because writing to standard error directly could block forever.
fn panicked(panic: &PanicHookInfo<'_>) {
    let text = panic.payload_as_str().unwrap_or("no message");
    let at = panic.location().map(ToString::to_string).unwrap_or_default();
    let thread = std::thread::current().name().unwrap_or("unnamed").to_owned();
    let trace = Backtrace::capture();
    match trace.status() {
        BacktraceStatus::Captured => {
            tracing::error!(panic = text, at, thread, %trace, "a thread panicked because of a bug")
        }
        _ => tracing::error!(panic = text, at, thread, "a thread panicked because of a bug"),
    }
}

/// Installs the handler for SIGUSR1, which [`Log::follow`] needs.
///
/// # Errors
/// Fails if the handler cannot be installed.
pub fn signals() -> Result<Signal, LogError> {
    signal(SignalKind::user_defined1()).map_err(LogError::system("cannot install the handler for SIGUSR1"))
}

/// Exports the remaining spans. It does nothing without the feature `otel`.
pub fn flush_spans() {
    #[cfg(feature = "otel")]
    otel::flush();
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::mpsc::{Receiver, Sender, channel};

    /// A sink that reports its first write and then blocks until the test drops the other end.
    struct Blocked {
        entered: Sender<()>,
        released: Receiver<()>,
    }

    impl Write for Blocked {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            let _ = self.entered.send(());
            let _ = self.released.recv();
            Ok(bytes.len())
        }

        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn the_last_output_is_awaited_unless_it_blocks() {
        let (written, is_written) = channel();
        run_within(Duration::MAX, move || written.send(()).unwrap());
        is_written.try_recv().unwrap();
        let (release, released) = channel::<()>();
        run_within(Duration::ZERO, move || released.recv().unwrap());
        assert!(release.send(()).is_ok(), "the output is still blocked");
    }

    #[test]
    fn lines_beyond_the_queue_are_dropped_and_counted_while_the_sink_blocks() {
        let (entered, is_blocked) = channel();
        let (release, released) = channel();
        let (mut lines, _guard) = background_writer(Blocked { entered, released });
        lines.write_all(b"taken by the writer thread").unwrap();
        is_blocked.recv().unwrap();
        for _ in 0..LINES_WAITING_MAX {
            lines.write_all(b"queued").unwrap();
        }
        assert_eq!(lines.error_counter().dropped_lines(), 0);
        lines.write_all(b"dropped").unwrap();
        assert_eq!(lines.error_counter().dropped_lines(), 1);
        drop(release);
    }
}
