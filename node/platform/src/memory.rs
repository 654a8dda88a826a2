//! The memory that this process uses and may use. Only Linux reports these figures.

use std::fs::read_to_string;
use std::path::Path;

const MIB: u64 = 1024 * 1024;
/// The memory budget at which all parts of a node except its state have their full size.
pub const FULL_BUDGET_BYTES: u64 = 1_536 * MIB;

/// The resident memory of a process, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Resident {
    /// All resident memory.
    pub total: u64,
    /// The part that is mapped from files, which is mostly the program's code.
    pub files: u64,
}

/// Returns the resident memory of this process, or `None` if the system does not report it.
#[must_use]
pub fn resident() -> Option<Resident> {
    resident_of(Path::new("/proc/self"))
}

/// Returns the resident memory of the process that has this directory in `/proc`.
#[must_use]
pub fn resident_of(process: &Path) -> Option<Resident> {
    // The file counts pages. Its second field has the resident ones, and its third those that are backed by files.
    let text = read_to_string(process.join("statm")).ok()?;
    let page = rustix::param::page_size() as u64;
    let field = |index| Some(text.split(' ').nth(index)?.parse::<u64>().ok()? * page);
    Some(Resident { total: field(1)?, files: field(2)? })
}

/// Returns the machine's memory, or the limit of this process's control group if that is lower, in bytes.
#[must_use]
pub fn available() -> Option<u64> {
    let groups = read_to_string("/proc/self/cgroup").unwrap_or_default();
    physical().into_iter().chain(cgroup_limit(&groups, Path::new("/sys/fs/cgroup"))).min()
}

/// Returns the default memory budget of a node that has this machine or container to itself, in bytes.
#[must_use]
pub fn default_budget() -> u64 {
    available().map_or(FULL_BUDGET_BYTES, budget_for)
}

/// Returns half of the available memory, because the system's page cache needs room too, or three quarters of a small amount.
fn budget_for(available: u64) -> u64 {
    (available / 4 * 3).min(FULL_BUDGET_BYTES).max(available / 2) / MIB * MIB
}

#[cfg(target_os = "linux")]
#[allow(clippy::unnecessary_wraps, clippy::useless_conversion, reason = "the types differ between platforms")]
fn physical() -> Option<u64> {
    // The systemd unit hides /proc/meminfo.
    let info = rustix::system::sysinfo();
    Some(u64::from(info.totalram) * u64::from(info.mem_unit))
}

#[cfg(not(target_os = "linux"))]
const fn physical() -> Option<u64> {
    None
}

/// Returns the lowest memory limit of the given control groups and their ancestors. `groups` is the text of `/proc/self/cgroup`.
fn cgroup_limit(groups: &str, root: &Path) -> Option<u64> {
    let limit = |line: &str| {
        let (controllers, group) = line.split_once(':')?.1.split_once(':')?;
        let (mount, file) = match controllers {
            "" => ("", "memory.max"),
            "memory" => ("memory", "memory.limit_in_bytes"),
            _ => return None,
        };
        let read = |group: &Path| read_to_string(root.join(mount).join(group).join(file)).ok();
        let groups = Path::new(group.trim_start_matches('/')).ancestors();
        groups.filter_map(|group| read(group)?.trim().parse::<u64>().ok()).min()
    };
    groups.lines().filter_map(limit).min()
}

/// Stops the kernel from giving this process transparent huge pages, unless `MIMALLOC_ALLOW_THP` is set.
pub fn avoid_huge_pages() {
    #[cfg(target_os = "linux")]
    if std::env::var_os("MIMALLOC_ALLOW_THP").is_none()
        && let Err(error) = rustix::thread::disable_transparent_huge_pages(true)
    {
        tracing::debug!(%error, "cannot disable transparent huge pages");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_budget_follows_the_available_memory() {
        assert_eq!(
            [1_024, 2_048, 3_072, 24_576].map(|mib| budget_for(mib * MIB) / MIB),
            [768, 1_536, 1_536, 12_288]
        );
    }

    #[test]
    fn the_lowest_limit_of_a_control_group_and_its_ancestors_counts() {
        let root = tempfile::tempdir().unwrap();
        for (file, text) in [
            ("pods/memory.max", "1000\n"),
            ("pods/node/memory.max", "max\n"),
            ("pods/small/memory.max", "600\n"),
            ("memory/memory.limit_in_bytes", "700\n"),
        ] {
            let path = root.path().join(file);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        for (groups, limit) in [
            ("0::/pods/node\n", Some(1_000)),
            ("0::/pods/small\n", Some(600)),
            ("0::/\n", None),
            ("5:cpu:/pods\n4:memory:/docker/unmounted\n", Some(700)),
            ("nonsense", None),
        ] {
            assert_eq!(cgroup_limit(groups, root.path()), limit, "{groups}");
        }
    }
}
