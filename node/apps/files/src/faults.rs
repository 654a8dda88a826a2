//! Bugs that can be put back into the shared folder's relay, to show that the model test `tests/files/model.py` detects
//! them.
//!
//! Only a build with debug assertions reads `QUORATE_FILES_FAULT`. In a release build, every check is the constant `false`.

use std::sync::LazyLock;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// A WebDAV listing that fails is sent as an empty directory.
    Listings,
    /// WebDAV's COPY and MOVE delete their target first.
    Moves,
    /// The relay does not check that a name still refers to the version that the writer saw. It overwrites the
    /// file without a conflict error or a conflict copy.
    Conflicts,
    /// A write does not check that its file still has the name by which it was opened.
    Renames,
    /// An append that loses a race with another writer is dropped.
    Appends,
}

pub(crate) fn is_injected(fault: Fault) -> bool {
    static NAME: LazyLock<Option<String>> = LazyLock::new(|| std::env::var("QUORATE_FILES_FAULT").ok());
    cfg!(debug_assertions)
        && NAME.as_ref().is_some_and(|name| name.eq_ignore_ascii_case(&format!("{fault:?}")))
}
