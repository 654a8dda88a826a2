//! The version of this program, with the commit and features that `build.rs` recorded.

/// The text that `--version` prints.
pub(crate) const VERSION: &str =
    concat!(env!("CARGO_PKG_VERSION"), " (", env!("QUORATE_COMMIT"), ", ", env!("QUORATE_FEATURES"), ")");

/// The commit at which the program was built, or `unknown`.
pub(crate) const COMMIT: &str = env!("QUORATE_COMMIT");
