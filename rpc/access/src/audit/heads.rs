//! The file that records the newest entry of each hash chain. A chain alone cannot show that its end was cut off.
//!
//! It has one [`Head`] in each line. It is replaced after the entries that it names are on disk, so it is never ahead of them.

use super::format::Head;
use quorate_journal::{Disk, read_exact_at, write_all_at};
use std::io;
use std::path::Path;

/// The name of the file in the audit log's directory.
pub(super) const FILE: &str = "heads";
/// The part of the file that is read. Each head takes about 100 bytes.
pub(super) const READ_BYTES: u64 = 4 * 1024;

/// Returns the heads in the file's intact lines.
pub(super) fn parse(bytes: &[u8]) -> Vec<Head> {
    String::from_utf8_lossy(bytes).lines().filter_map(|line| line.parse().ok()).collect()
}

pub(super) fn load(disk: &dyn Disk, directory: &Path) -> io::Result<Vec<Head>> {
    let file = disk.open(&directory.join(FILE))?;
    let mut bytes = vec![0; file.len()?.min(READ_BYTES) as usize];
    read_exact_at(file.as_ref(), 0, &mut bytes)?;
    Ok(parse(&bytes))
}

/// Replaces the file. A power loss can bring back its previous content until the directory is synced.
pub(super) fn save(disk: &dyn Disk, directory: &Path, heads: impl Iterator<Item = Head>) -> io::Result<()> {
    let text: String = heads.map(|head| head.to_string() + "\n").collect();
    let temporary = directory.join(FILE).with_extension("new");
    let file = disk.create(&temporary, 0)?;
    write_all_at(file.as_ref(), 0, text.as_bytes()).map_err(|(_, error)| error)?;
    file.sync_data()?;
    disk.rename(&temporary, &directory.join(FILE))
}
