//! The FUSE interface on systems other than Linux, where mounting always fails.
//!
//! The real mount depends on Linux's FUSE flags, and reads `/proc` to decide when a written file is complete.

use crate::relay::Relay;
use std::convert::Infallible;
use std::io;
use std::path::Path;

/// A mounted folder. No value of this type exists on this system.
#[derive(Debug)]
pub struct Mounted(Infallible);

/// Fails, because FUSE mounts need Linux.
///
/// # Errors
/// Always returns [`io::ErrorKind::Unsupported`].
pub fn mount(_relay: Relay, _place: &Path) -> io::Result<Mounted> {
    Err(io::Error::new(
        io::ErrorKind::Unsupported,
        "mounting a shared folder with FUSE is supported only on Linux",
    ))
}

impl Mounted {
    /// Returns whether another process has unmounted the folder.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        match self.0 {}
    }

    /// Unmounts the folder.
    ///
    /// # Errors
    /// Never fails on this system, because nothing can be mounted.
    pub fn unmount(self) -> io::Result<()> {
        match self.0 {}
    }
}
