//! A small file that is replaced as a whole, on a disk that loses power.

/// A simulated small file, with its content before and after the last sync. `None` means that the file does
/// not exist.
#[derive(Clone, Debug)]
pub(super) struct Note<T> {
    durable: Option<T>,
    /// Content that was written but not synced. A power loss leaves either this or the durable content.
    written: Option<Option<T>>,
}

impl<T> Default for Note<T> {
    fn default() -> Self {
        Self { durable: None, written: None }
    }
}

impl<T> Note<T> {
    /// Replaces the file's content without syncing. `None` removes the file.
    pub(super) fn write(&mut self, content: Option<T>) {
        self.written = Some(content);
    }

    /// Makes what was written durable.
    pub(super) fn sync(&mut self) {
        if let Some(content) = self.written.take() {
            self.durable = content;
        }
    }

    /// Simulates a power loss, which keeps the unsynced content only if `survives` is true.
    pub(super) fn lose_power(&mut self, survives: bool) {
        if survives {
            self.sync();
        }
        self.written = None;
    }
}

impl<T: Clone> Note<T> {
    /// Returns the most recently written content, whether it is synced or not.
    pub(super) fn read(&self) -> Option<T> {
        self.written.as_ref().unwrap_or(&self.durable).clone()
    }
}
