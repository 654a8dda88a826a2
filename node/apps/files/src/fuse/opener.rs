//! Detects whether a `close` is the last one of a file, which the kernel does not report. A shell closes a
//! descriptor before the first byte of a `>` redirection, and each child process closes those of its parent.
//! Committing the file at those points would show half a file.

use crate::threads::spawn_on_pool;
use rustix::fs::{AtFlags, CWD, StatxFlags, statx};
use std::fs;
use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

/// The maximum number of a process's file descriptors that are inspected.
const DESCRIPTORS: usize = 256;
/// The time limit for inspecting a process's descriptors. If it closes a file during `exec`, they may be
/// unreadable until that close is answered.
const TIMEOUT: Duration = Duration::from_millis(200);

/// Returns the kernel's number for the mount at a path.
pub(super) fn mount_id(place: &Path) -> Option<u64> {
    let found = statx(CWD, place, AtFlags::STATX_DONT_SYNC, StatxFlags::MNT_ID).ok()?;
    (found.stx_mask & StatxFlags::MNT_ID.bits() != 0).then_some(found.stx_mnt_id)
}

/// Checks whether a process has a descriptor that writes to an inode of this mount. The kernel shows either
/// the inode number or the FUSE node id, so `numbers` has both.
pub(super) fn still_writes(process: u32, mount: Option<u64>, numbers: [u64; 2]) -> bool {
    let (answer, answered) = mpsc::channel();
    spawn_on_pool(move || {
        let all = fs::read_dir(format!("/proc/{process}/fdinfo")).into_iter().flatten().flatten();
        let mut all = all.take(DESCRIPTORS).filter_map(|one| fs::read_to_string(one.path()).ok());
        let _ = answer.send(all.any(|info| writes(&info, mount, numbers)));
    });
    answered.recv_timeout(TIMEOUT) == Ok(true)
}

/// Checks whether the text of a `/proc/PID/fdinfo` file describes a descriptor that writes to the inode. Its flags are
/// octal, and their lowest two bits are 0 for read-only access.
fn writes(info: &str, mount: Option<u64>, numbers: [u64; 2]) -> bool {
    let field = |name: &str, radix| {
        u64::from_str_radix(info.lines().find_map(|line| line.strip_prefix(name))?.trim(), radix).ok()
    };
    field("ino:", 10).is_some_and(|number| numbers.contains(&number))
        && mount.is_none_or(|mount| field("mnt_id:", 10) == Some(mount))
        && field("flags:", 8).is_some_and(|flags| flags & 0o3 != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_descriptor_that_writes_to_this_inode_counts() {
        let info = |flags: &str| format!("pos:\t0\nflags:\t{flags}\nmnt_id:\t31\nino:\t77\n");
        let counts = |flags, mount, number| writes(&info(flags), Some(mount), [number, 5]);
        assert!(counts("0100001", 31, 77) && counts("02100002", 31, 77));
        assert!(!counts("0100000", 31, 77) && !counts("0100001", 31, 7) && !counts("0100001", 32, 77));
    }
}
