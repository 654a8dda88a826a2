//! Shows the progress of a ledger command on standard error, and stops the command at Ctrl-C.
//!
//! A terminal gets a progress bar, and any other output gets a line every few seconds.

use crate::error::Error;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use quorate_client_commands::format_bytes;
use quorate_ledger::tools::{Progress, Stage};
use quorate_platform::interruption::stop_flag;
use quorate_platform::output::Output;
use std::io::IsTerminal;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The interval between two progress lines if the output is not a terminal.
const LINE_INTERVAL: Duration = Duration::from_secs(5);

/// The interval at which the progress bar is redrawn during a stage that reports no steps.
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);

/// The progress display of a ledger command, which also handles stop signals. Dropping it removes the progress bar.
pub(crate) struct ProgressDisplay {
    kind: Kind,
    stage: Option<Stage>,
    stop: Arc<AtomicBool>,
}

enum Kind {
    Bar(ProgressBar),
    Lines { last: Instant },
    Silent,
}

impl ProgressDisplay {
    /// Creates the display and installs the signal handlers.
    ///
    /// The first Ctrl-C or SIGTERM stops the command at its next step. The second one exits at once, which
    /// helps if the command is waiting for input. The ledger is then left as after a crash, which it
    /// survives. Temporary files are removed in both cases.
    ///
    /// # Errors
    /// Fails if the signal handlers cannot be installed.
    pub(crate) fn new(output: Output) -> Result<Self, Error> {
        let kind = if output.is_json() {
            Kind::Silent
        } else if std::io::stderr().is_terminal() {
            Kind::Bar(ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr()))
        } else {
            Kind::Lines { last: Instant::now() }
        };
        Ok(Self { kind, stage: None, stop: stop_flag()? })
    }

    fn begin(bar: &ProgressBar, stage: Stage, total: u64) {
        let (name, unit) = words(stage);
        let template = match (total, unit) {
            (0, _) => "{spinner} {msg}: {human_pos} {elapsed}",
            (_, Unit::Bytes) => "{msg} [{wide_bar}] {binary_bytes}/{binary_total_bytes} {eta}",
            (_, _) => "{msg} [{wide_bar}] {human_pos}/{human_len} {eta}",
        };
        // A style that does not parse leaves the plain one.
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style.progress_chars("=> "));
        }
        bar.reset();
        bar.set_message(name);
        if total == 0 { bar.enable_steady_tick(REDRAW_INTERVAL) } else { bar.disable_steady_tick() }
    }
}

#[derive(Clone, Copy)]
enum Unit {
    Bytes,
    Blocks,
    Entries,
}

/// Returns a stage's description and the unit in which its progress is counted.
const fn words(stage: Stage) -> (&'static str, Unit) {
    match stage {
        Stage::Journal => ("reading the journal", Unit::Bytes),
        Stage::Store => ("reading the state store's entries", Unit::Entries),
        Stage::Rebuild => ("rebuilding the state store and the indexes", Unit::Blocks),
        Stage::Export => ("exporting blocks", Unit::Blocks),
        Stage::Archive => ("reading the archive", Unit::Bytes),
        Stage::Import => ("importing", Unit::Bytes),
    }
}

/// Formats one progress line.
fn line(stage: Stage, done: u64, total: u64) -> String {
    let (name, unit) = words(stage);
    let say = |count| match unit {
        Unit::Bytes => format_bytes(count),
        Unit::Blocks => format!("{count} blocks"),
        Unit::Entries => count.to_string(),
    };
    match total {
        0 if done == 0 => name.to_owned(),
        0 => format!("{name}: {}", say(done)),
        _ => format!("{name}: {} of {}", say(done), say(total)),
    }
}

impl Progress for ProgressDisplay {
    fn at(&mut self, stage: Stage, done: u64, total: u64) -> ControlFlow<()> {
        let is_new = self.stage.replace(stage) != Some(stage);
        match &mut self.kind {
            Kind::Bar(bar) => {
                if is_new {
                    Self::begin(bar, stage, total);
                }
                bar.set_length(total.max(done));
                bar.set_position(done);
            }
            Kind::Lines { last } => {
                if is_new || last.elapsed() >= LINE_INTERVAL {
                    *last = Instant::now();
                    eprintln!("{}", line(stage, done, total));
                }
            }
            Kind::Silent => {}
        }
        if self.stop.load(Ordering::Relaxed) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_have_units() {
        assert_eq!(line(Stage::Journal, 1 << 20, 3 << 20), "reading the journal: 1.00 MiB of 3.00 MiB");
        assert_eq!(line(Stage::Export, 5, 10), "exporting blocks: 5 blocks of 10 blocks");
        assert_eq!(line(Stage::Store, 4096, 0), "reading the state store's entries: 4096");
        assert_eq!(line(Stage::Rebuild, 0, 0), "rebuilding the state store and the indexes");
    }

    #[test]
    fn a_signal_stops_at_the_next_step() {
        let mut progress = ProgressDisplay { kind: Kind::Silent, stage: None, stop: Arc::default() };
        assert_eq!(progress.at(Stage::Import, 1, 2), ControlFlow::Continue(()));
        progress.stop.store(true, Ordering::Relaxed);
        assert_eq!(progress.at(Stage::Import, 1, 2), ControlFlow::Break(()));
    }
}
