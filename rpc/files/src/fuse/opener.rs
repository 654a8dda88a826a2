//! The kernel reports the closing of every descriptor, and does not say which is the last. A shell closes one before the first
//! byte of `>`, and each child closes those of its parent: publishing then would show half a file.

use crate::threads::apart;
use quorate_rpc_types::folder::InodeNumber;
use std::fs;
use std::sync::mpsc;
use std::time::Duration;

/// Descriptors that are looked at.
const DESCRIPTORS: usize = 256;
/// A process that closes as it starts another program may not be readable until that close is answered.
const PATIENCE: Duration = Duration::from_millis(200);

/// Whether a process is seen to have a descriptor that writes to an inode. Numbers are random, so no other file has this one.
pub(super) fn still_writes(process: u32, number: InodeNumber) -> bool {
    let (answer, answered) = mpsc::channel();
    apart(move || {
        let all = fs::read_dir(format!("/proc/{process}/fdinfo")).into_iter().flatten().flatten();
        let mut all = all.take(DESCRIPTORS).filter_map(|one| fs::read_to_string(one.path()).ok());
        let _ = answer.send(all.any(|info| writes(&info, number)));
    });
    answered.recv_timeout(PATIENCE) == Ok(true)
}

fn writes(info: &str, number: InodeNumber) -> bool {
    let field = |name: &str, radix| {
        u64::from_str_radix(info.lines().find_map(|line| line.strip_prefix(name))?.trim(), radix).ok()
    };
    field("ino:", 10) == Some(number.0) && field("flags:", 8).is_some_and(|flags| flags & 0o3 != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_descriptor_that_writes_to_this_inode_counts() {
        let info = |flags: &str| format!("pos:\t0\nflags:\t{flags}\nmnt_id:\t31\nino:\t77\n");
        assert!(writes(&info("0100001"), InodeNumber(77)) && writes(&info("02100002"), InodeNumber(77)));
        assert!(!writes(&info("0100000"), InodeNumber(77)) && !writes(&info("0100001"), InodeNumber(7)));
    }
}
