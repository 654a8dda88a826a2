//! The error type of this crate.

/// The reason why the log could not be set up or changed.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The filter or an exporter setting is invalid, or the process already has a log.
    #[error("{0}")]
    Setting(String),
    /// The signal handler could not be installed.
    #[error(transparent)]
    Platform(#[from] quorate_platform::PlatformError),
}
