//! Decides how much disk space the audit log takes, and whether it removes entries.

use super::format::Series;
use std::io::{self, ErrorKind};

/// The number of full files that fit into a series' size limit.
const FILES: u64 = 64;
/// The size at which a file is full in a log without a size limit.
const FILE_BYTES: u64 = 8 * 1024 * 1024;
/// The least that a file counts towards the size of its series, which therefore also limits the number of files.
const BLOCK_BYTES: u64 = 4 * 1024;
/// The size up to which a log without a size limit needs hardly any free space. Each series has its share of it.
const BASE_BYTES: u64 = 1024 * 1024 * 1024;
/// The multiple of its size above that share which a series leaves free for the ledger and the other series.
const FREE_FACTOR: u64 = 4;

/// The rule that bounds an audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Space {
    /// The log removes nothing. Once a series (the files for one kind of entry) has filled a file, it starts another
    /// only if a margin is free above the reserve. The margin is four times the size by which the series exceeds its
    /// share of 1 GiB, and at least the size of four files.
    KeepAll {
        /// The free space at which the node pauses, in bytes.
        reserve_bytes: u64,
    },
    /// The log removes its oldest entries.
    Rotate {
        /// The size of all files, in bytes.
        bytes_max: u64,
    },
}

impl Space {
    /// Returns the rule for one series of the log.
    pub(super) const fn share(self, series: Series) -> Self {
        match self {
            Self::KeepAll { .. } => self,
            Self::Rotate { bytes_max } => Self::Rotate { bytes_max: series.share(bytes_max) },
        }
    }

    /// Returns the size at which a file of a series is full.
    pub(super) const fn file_bytes(self) -> u64 {
        match self {
            Self::KeepAll { .. } => FILE_BYTES,
            Self::Rotate { bytes_max } => bytes_max / FILES,
        }
    }

    /// Returns how many of a series' oldest files must go before it starts another one. `lengths` begins with the
    /// oldest file. Fails if the series must not grow.
    pub(super) fn make_room(
        self,
        series: Series,
        lengths: &[u64],
        free_bytes: impl FnOnce() -> io::Result<u64>,
    ) -> io::Result<usize> {
        match self {
            Self::KeepAll { reserve_bytes } => {
                let Some(margin) = margin_bytes(series, lengths) else { return Ok(0) };
                let needed = reserve_bytes.saturating_add(margin);
                if free_bytes()? >= needed {
                    return Ok(0);
                }
                let problem = format!(
                    "this kind of entry grows only while {needed} bytes are free. Enlarge \
                     the disk, archive the log, or set `audit_bytes` to let the node remove the oldest entries"
                );
                Err(io::Error::new(ErrorKind::StorageFull, problem))
            }
            Self::Rotate { bytes_max } => {
                let kept = newest_totals(lengths)
                    .take_while(|total| *total <= bytes_max - self.file_bytes())
                    .count();
                // The newest file stays in any case, because the next start may need its last entry.
                Ok(lengths.len().saturating_sub(kept.max(1)))
            }
        }
    }

    /// Returns whether a series with files of these lengths has less than twice the margin that it needs in order to grow.
    pub(super) fn is_short(self, series: Series, lengths: &[u64], free_bytes: u64) -> bool {
        let Self::KeepAll { reserve_bytes } = self else { return false };
        margin_bytes(series, lengths)
            .is_some_and(|margin| free_bytes.saturating_sub(reserve_bytes) / 2 < margin)
    }
}

/// Returns the size of the newest file, of the two newest ones, and so on.
fn newest_totals(lengths: &[u64]) -> impl Iterator<Item = u64> {
    lengths.iter().rev().scan(0_u64, |total, length| {
        *total = total.saturating_add(BLOCK_BYTES.max(*length));
        Some(*total)
    })
}

/// Returns the space that a series without a size limit leaves free above the reserve, or `None` until it has filled a file.
fn margin_bytes(series: Series, lengths: &[u64]) -> Option<u64> {
    let bytes = newest_totals(lengths).last().filter(|bytes| *bytes >= FILE_BYTES)?;
    let excess = bytes.saturating_sub(series.share(BASE_BYTES));
    Some(excess.max(FILE_BYTES).saturating_mul(FREE_FACTOR))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_needs_a_large_margin_only_above_its_share_and_is_short_before_it_fails() {
        const MIB: u64 = 1024 * 1024;
        let space = Space::KeepAll { reserve_bytes: 512 * MIB };
        for (mebibytes, free, is_short, can_grow) in [
            (7, 1, false, true),
            (512, 576, false, true),
            (512, 544, true, true),
            (512, 543, true, false),
            (612, 1_312, false, true),
            (612, 912, true, true),
            (612, 911, true, false),
        ] {
            let lengths = [mebibytes * MIB];
            assert_eq!(space.is_short(Series::Events, &lengths, free * MIB), is_short, "{mebibytes} {free}");
            let room = space.make_room(Series::Events, &lengths, || Ok(free * MIB));
            assert_eq!(room.is_ok(), can_grow, "{mebibytes} {free}");
        }
    }
}
