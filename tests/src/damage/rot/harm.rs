//! The kinds of corruption that tests apply to a data directory.

use super::folder::Folder;
use crate::sim::Random;
use std::fmt;
use std::path::PathBuf;

const SECTOR_BYTES: u64 = 512;
/// Percentage of corruptions that hit the trailing zeros of a file.
const BEHIND_PERCENT: u64 = 3;

/// A single corruption of a data directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Harm {
    /// One bit is flipped.
    Bit {
        /// The corrupted file.
        file: PathBuf,
        /// Offset of the corrupted byte in the file.
        offset: u64,
        /// Index of the flipped bit in the byte.
        bit: u8,
    },
    /// One byte is changed.
    Byte {
        /// The corrupted file.
        file: PathBuf,
        /// Offset of the corrupted byte in the file.
        offset: u64,
        /// The bits to flip in the byte. Never zero.
        mask: u8,
    },
    /// A sector reads as zeros.
    Sector {
        /// The corrupted file.
        file: PathBuf,
        /// Index of the zeroed sector in the file.
        sector: u64,
    },
    /// The end of a file is missing.
    Truncated {
        /// The truncated file.
        file: PathBuf,
        /// Length of the file after truncation, in bytes.
        length: u64,
    },
    /// The names of two files are swapped.
    Swapped(PathBuf, PathBuf),
}

impl Harm {
    /// Derives a corruption from `number`: 70% flip a bit, 10% change a byte, 10% zero a sector, 6% truncate
    /// a file and 4% swap two files.
    #[must_use]
    pub fn of(number: u64, folder: &Folder) -> Self {
        let mut random = Random::new(number);
        let kind = random.below(100);
        let files: Vec<_> = folder.0.iter().filter(|(_, content)| content.length > 0).collect();
        let [one, other] = random.two_of(files.len());
        let file = files[one].0.clone();
        let content = files[one].1;
        let behind = content.length - content.bytes.len() as u64;
        let offset = if content.bytes.is_empty() || behind > 0 && random.chance(BEHIND_PERCENT) {
            content.bytes.len() as u64 + random.below(behind)
        } else {
            random.below(content.bytes.len() as u64)
        };
        match kind {
            0..70 => Self::Bit { file, offset, bit: random.below(8) as u8 },
            70..80 => Self::Byte { file, offset, mask: random.between(1, 255) as u8 },
            80..90 => Self::Sector { file, sector: offset / SECTOR_BYTES },
            90..96 => Self::Truncated { file, length: offset },
            _ => Self::Swapped(file, files[other].0.clone()),
        }
    }

    /// Returns whether the corruption can look like a power loss, because data reads as if it had never been
    /// written.
    #[must_use]
    pub const fn can_look_unwritten(&self) -> bool {
        matches!(self, Self::Sector { .. } | Self::Truncated { .. } | Self::Swapped(..))
    }

    /// Returns the name of this kind of corruption.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Bit { .. } => "bit",
            Self::Byte { .. } => "byte",
            Self::Sector { .. } => "sector",
            Self::Truncated { .. } => "truncated",
            Self::Swapped(..) => "swapped",
        }
    }

    /// Returns a copy of the data directory with this corruption applied.
    #[must_use]
    pub fn done_to(&self, folder: &Folder) -> Folder {
        let mut folder = folder.clone();
        match self {
            Self::Bit { file, offset, bit } => flip(&mut folder, file, *offset, 1 << bit),
            Self::Byte { file, offset, mask } => flip(&mut folder, file, *offset, *mask),
            Self::Sector { file, sector } => {
                if let Some(content) = folder.0.get_mut(file) {
                    let bytes = content.bytes.iter_mut().skip((sector * SECTOR_BYTES) as usize);
                    bytes.take(SECTOR_BYTES as usize).for_each(|byte| *byte = 0);
                }
            }
            Self::Truncated { file, length } => {
                if let Some(content) = folder.0.get_mut(file) {
                    content.bytes.truncate(*length as usize);
                    content.length = *length;
                }
            }
            Self::Swapped(one, other) => {
                if let (Some(first), Some(second)) = (folder.0.remove(one), folder.0.remove(other)) {
                    folder.0.insert(one.clone(), second);
                    folder.0.insert(other.clone(), first);
                }
            }
        }
        folder
    }
}

fn flip(folder: &mut Folder, file: &PathBuf, offset: u64, mask: u8) {
    let Some(content) = folder.0.get_mut(file) else { return };
    let offset = offset as usize;
    if content.bytes.len() <= offset {
        content.bytes.resize(offset + 1, 0);
    }
    content.bytes[offset] ^= mask;
}

impl fmt::Display for Harm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bit { file, offset, bit } => write!(f, "bit {bit} of byte {offset} of {}", file.display()),
            Self::Byte { file, offset, mask } => {
                write!(f, "byte {offset} of {}, by {mask:#04x}", file.display())
            }
            Self::Sector { file, sector } => write!(f, "sector {sector} of {} zeroed", file.display()),
            Self::Truncated { file, length } => write!(f, "{} cut to {length} bytes", file.display()),
            Self::Swapped(one, other) => write!(f, "{} and {} swapped", one.display(), other.display()),
        }
    }
}
