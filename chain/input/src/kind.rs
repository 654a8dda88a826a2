//! The kinds of files, their limits, and reading within those limits. `docs/reference/file-limits.md` lists them for users.

use quorate_types::instruction::DATA_VALUE_BYTES_MAX;
use quorate_types::text;
use std::fs::File;
use std::io::{self, ErrorKind, Read};

const KEY_BYTES_MAX: usize = 4096;
const DESCRIPTOR_BYTES_MAX: usize = 16 * 1024;
const SETTINGS_BYTES_MAX: usize = 256 * 1024;
const ORDINARY_BYTES_MAX: usize = 1024 * 1024;
const PAYMENTS_BYTES_MAX: usize = 32 * 1024 * 1024;
const GENESIS_BYTES_MAX: usize = 32 * 1024 * 1024;
const PROOF_BYTES_MAX: usize = 64 * 1024 * 1024;
/// The maximum size of input from a pipe or device, whose length is known only after it has been read into memory.
const STREAM_BYTES_MAX: usize = 32 * 1024 * 1024;

/// The maximum number of JSON values in most files. A parsed value can take fifty times the memory of its text.
const ORDINARY_VALUES_MAX: usize = 20_000;
/// The maximum number of JSON values in a genesis document, a proof or a trust file.
const LARGE_VALUES_MAX: usize = 2_000_000;

/// A kind of file that users provide, with its limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileKind {
    /// The name in messages, with its article.
    pub(crate) name: &'static str,
    bytes_max: usize,
    /// The maximum number of JSON values.
    pub(crate) values_max: usize,
}

impl FileKind {
    /// A file with a secret key.
    pub const KEY: Self = Self::ordinary("a key file", KEY_BYTES_MAX);
    /// A file with an admin token or a password.
    pub const SECRET: Self = Self::ordinary("a token or password file", DESCRIPTOR_BYTES_MAX);
    /// A validator descriptor (`card.json`).
    pub const DESCRIPTOR: Self = Self::ordinary("a validator descriptor", DESCRIPTOR_BYTES_MAX);
    /// A file with the value of a data entry, which an account stores on the ledger.
    pub const DATA_VALUE: Self = Self::ordinary("the value of a data entry", DATA_VALUE_BYTES_MAX);
    /// A file with chain parameters.
    pub const PARAMETERS: Self = Self::ordinary("a parameters file", SETTINGS_BYTES_MAX);
    /// A node's `config.toml`.
    pub const CONFIG: Self = Self::ordinary("a configuration file", SETTINGS_BYTES_MAX);
    /// A node's `tokens.toml`.
    pub const TOKENS: Self = Self::ordinary("a list of API tokens", ORDINARY_BYTES_MAX);
    /// A validator's approval of a governance proposal.
    pub const APPROVAL: Self = Self::ordinary("an approval", ORDINARY_BYTES_MAX);
    /// A file with the steps (instructions) of a transaction.
    pub const STEPS: Self = Self::ordinary("a steps file", ORDINARY_BYTES_MAX);
    /// A file with a transaction with the signatures that it has collected.
    pub const TRANSACTION: Self = Self::ordinary("a transaction file", ORDINARY_BYTES_MAX);
    /// A file with the terms (members and rules) of a private data collection, and the signatures collected
    /// for them.
    pub const TERMS: Self = Self::ordinary("a terms file", ORDINARY_BYTES_MAX);
    /// A file with the signed descriptor of a vault, which is a member's store of private records.
    pub const VAULT_DESCRIPTOR: Self = Self::ordinary("a vault descriptor file", ORDINARY_BYTES_MAX);
    /// TLS certificates or a TLS key.
    pub const PEM: Self = Self::ordinary("a certificate or TLS key file", ORDINARY_BYTES_MAX);
    /// A devnet's manifest or marker file.
    pub const DEVNET: Self = Self::ordinary("a devnet manifest", ORDINARY_BYTES_MAX);
    /// A CSV file with one payment in each row.
    pub const PAYMENTS: Self = Self::ordinary("a payment file", PAYMENTS_BYTES_MAX);
    /// A genesis document.
    pub const GENESIS: Self = Self::large("a genesis document", GENESIS_BYTES_MAX);
    /// A saved proof, or evidence of a shared file's content or of a fork of the chain.
    pub const PROOF: Self = Self::large("a proof", PROOF_BYTES_MAX);
    /// A file with the validator sets that a light client has verified.
    pub const TRUST: Self = Self::large("a trust file", PROOF_BYTES_MAX);
    /// Any other text, such as a file that the program wrote itself, a contract ABI or compiler output.
    pub const OTHER: Self = Self::large("a text file", PROOF_BYTES_MAX);

    /// Defines a binary format whose size limit another crate knows. The `name` includes its article.
    #[must_use]
    pub const fn binary(name: &'static str, bytes_max: usize) -> Self {
        Self { name, bytes_max, values_max: 0 }
    }

    const fn ordinary(name: &'static str, bytes_max: usize) -> Self {
        Self { name, bytes_max, values_max: ORDINARY_VALUES_MAX }
    }

    const fn large(name: &'static str, bytes_max: usize) -> Self {
        Self { name, bytes_max, values_max: LARGE_VALUES_MAX }
    }

    /// Returns the maximum size of such a file, in bytes.
    #[must_use]
    pub const fn bytes_max(self) -> usize {
        self.bytes_max
    }

    /// Returns the message for a file that exceeds the size limit.
    #[must_use]
    pub fn too_long(self) -> String {
        let Self { name, bytes_max, .. } = self;
        format!(
            "the file is longer than the {bytes_max} bytes that are allowed for {name}. Check that this is \
             the right file"
        )
    }

    /// Reads a file to its end. A regular file that is too long is not read at all, and a pipe or device is read only up to
    /// the limit or 32 MiB, whichever is less.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is too long.
    pub fn read_bytes(self, file: &File) -> io::Result<Vec<u8>> {
        self.read_if_it_starts_with(file, &[])
    }

    /// Reads a file as [`Self::read_bytes`] does. If it does not start with `magic`, only its first bytes are returned.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is too long.
    pub fn read_if_it_starts_with(self, file: &File, magic: &[u8]) -> io::Result<Vec<u8>> {
        let metadata = file.metadata()?;
        let limit = if metadata.is_file() { self.bytes_max } else { self.bytes_max.min(STREAM_BYTES_MAX) };
        let too_long = || {
            let cause = if limit == self.bytes_max {
                self.too_long()
            } else {
                format!(
                    "the input is longer than the {limit} bytes that are allowed from a pipe. Save it to a \
                     file first"
                )
            };
            io::Error::new(ErrorKind::FileTooLarge, cause)
        };
        let expected =
            if metadata.is_file() { usize::try_from(metadata.len()).unwrap_or(usize::MAX) } else { limit };
        if expected > limit {
            return Err(too_long());
        }
        // A buffer that grows would double the peak memory and leave copies of secrets behind.
        let mut bytes = Vec::with_capacity(expected.min(PROOF_BYTES_MAX) + 1);
        let mut limited = file.take(limit as u64 + 1);
        limited.by_ref().take(magic.len() as u64).read_to_end(&mut bytes)?;
        if bytes == magic {
            limited.read_to_end(&mut bytes)?;
        }
        if bytes.len() > limit { Err(too_long()) } else { Ok(bytes) }
    }

    /// Reads a file as [`Self::read_bytes`] does, and decodes it from UTF-8, or from UTF-16 after a byte order mark.
    ///
    /// # Errors
    /// Fails if the file cannot be read, is too long or is not text.
    pub fn read_text(self, file: &File) -> io::Result<String> {
        text::read(self.read_bytes(file)?).map_err(|error| io::Error::new(ErrorKind::InvalidData, error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_read_up_to_its_limit_and_endless_input_is_rejected() {
        use FileKind as K;
        for kind in [K::KEY, K::DESCRIPTOR, K::CONFIG, K::APPROVAL, K::PAYMENTS, K::GENESIS, K::PROOF] {
            let file = tempfile::tempfile().unwrap();
            file.set_len(kind.bytes_max as u64).unwrap();
            assert_eq!(kind.read_bytes(&file).unwrap().len(), kind.bytes_max);
            file.set_len(kind.bytes_max as u64 + 1).unwrap();
            assert_eq!(kind.read_bytes(&file).unwrap_err().to_string(), kind.too_long());
            let endless = kind.read_bytes(&File::open("/dev/zero").unwrap()).unwrap_err().to_string();
            assert!(endless.contains(&kind.bytes_max.min(STREAM_BYTES_MAX).to_string()), "{endless}");
        }
    }

    #[test]
    fn a_file_of_another_format_is_not_read_past_its_start() {
        let zeros = File::open("/dev/zero").unwrap();
        assert_eq!(
            FileKind::binary("a seal", 1 << 30).read_if_it_starts_with(&zeros, b"SEAL").unwrap(),
            [0; 4]
        );
    }
}
