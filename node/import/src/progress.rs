//! Reports the progress of an import as lines of text.

use std::cell::Cell;
use std::time::{Duration, Instant};

const LINE_EVERY: Duration = Duration::from_secs(5);

pub(crate) struct Progress<'a> {
    show: &'a dyn Fn(&str),
    last: Cell<Instant>,
}

impl<'a> Progress<'a> {
    pub(crate) fn new(show: &'a dyn Fn(&str)) -> Self {
        Self { show, last: Cell::new(Instant::now()) }
    }

    /// Shows a line if the last one is a few seconds old.
    pub(crate) fn update(&self, line: impl FnOnce() -> String) {
        if self.last.get().elapsed() >= LINE_EVERY {
            self.show(&line());
        }
    }

    pub(crate) fn show(&self, line: &str) {
        self.last.set(Instant::now());
        (self.show)(line);
    }
}
