//! Saves the mempool to `data/pool` when the node stops, and restores it at the next start.
//!
//! Restored transactions are verified like those from a peer. A node that is killed saves nothing, and relies on clients and
//! other validators to resend.

use crate::error::EngineError;
use crate::messages::Incoming;
use crate::network::wire_format::BATCH_TRANSACTIONS_MAX;
use quorate_config::NodeConfig;
use quorate_platform::files::{remove_if_present, replace};
use quorate_types::Transaction;
use quorate_types::codec::{List, decode, encode};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::Path;
use tokio::sync::mpsc;

/// The maximum number of transactions in the file, which equals the mempool's capacity.
const KEPT_MAX: usize = 100_000;
/// The maximum file size, which covers a full mempool and the length prefixes of its transactions.
const KEPT_BYTES_MAX: u64 = 65 * 1024 * 1024;
/// Bytes of the checksum at the end.
const CHECKSUM_BYTES: usize = blake3::OUT_LEN;

/// Writes the pending transactions to a file atomically.
pub(crate) fn write<'a>(
    path: &Path,
    waiting: impl Iterator<Item = &'a Transaction>,
) -> Result<usize, EngineError> {
    let all: Vec<_> = waiting.take(KEPT_MAX).cloned().collect();
    let count = all.len();
    if count == 0 {
        return Ok(0);
    }
    let mut bytes = encode(&all);
    bytes.extend(blake3::hash(&bytes).as_bytes());
    replace(path, &bytes)?;
    Ok(count)
}

/// Reads the saved transactions and deletes the file, so that a later start does not restore them again.
pub(crate) fn take(path: &Path) -> io::Result<Vec<Transaction>> {
    let mut bytes = Vec::new();
    match File::open(path) {
        Ok(file) => file.take(KEPT_BYTES_MAX + 1).read_to_end(&mut bytes)?,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(error),
    };
    fs::remove_file(path)?;
    let damaged = |what: &str| io::Error::new(ErrorKind::InvalidData, what.to_owned());
    if bytes.len() as u64 > KEPT_BYTES_MAX {
        return Err(damaged("the saved mempool file exceeds its size limit"));
    }
    let body = bytes
        .len()
        .checked_sub(CHECKSUM_BYTES)
        .ok_or_else(|| damaged("the saved mempool file is truncated"))?;
    let checksum = bytes.split_off(body);
    if checksum != blake3::hash(&bytes).as_bytes() {
        return Err(damaged("the checksum of the saved mempool file does not match"));
    }
    let all = decode::<List<Transaction, 0, KEPT_MAX>>(&bytes).map_err(|error| damaged(&error.0))?;
    Ok(all.into_inner())
}

/// Returns the transactions that the node saved when it last stopped. If saving the mempool is disabled, a
/// leftover file is deleted.
pub(crate) fn read(config: &NodeConfig) -> Vec<Transaction> {
    let path = config.pool_file();
    let read = if config.keep_pool { take(&path) } else { remove_if_present(&path).map(|()| Vec::new()) };
    read.unwrap_or_else(|error| {
        tracing::warn!(
            path = %path.display(),
            %error,
            "cannot restore the mempool that was saved at the last shutdown, so the node starts with an \
             empty one. Peers and clients can resend the transactions"
        );
        Vec::new()
    })
}

/// Sends the restored transactions to the intake thread for validation.
pub(crate) async fn resubmit(kept: Vec<Transaction>, ingest: mpsc::Sender<Incoming>) {
    if !kept.is_empty() {
        tracing::info!(
            transactions = kept.len(),
            "restoring the mempool that was saved at the last shutdown"
        );
    }
    for some in kept.chunks(BATCH_TRANSACTIONS_MAX) {
        if ingest.send(Incoming::Relayed(some.to_vec())).await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transactions;

    #[test]
    fn what_was_kept_is_taken_once_and_only_as_it_was() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("pool");
        assert_eq!(take(&path).unwrap(), []);
        assert_eq!(write(&path, [].iter()).unwrap(), 0);
        let all = transactions(0..20, 300);
        assert_eq!(write(&path, all.iter()).unwrap(), 20);
        assert_eq!(take(&path).unwrap(), all);
        assert_eq!(take(&path).unwrap(), [], "it is gone");
        for place in [0, 100, 20 * 300, 20 * 304 + 10] {
            write(&path, all.iter()).unwrap();
            let mut bytes = fs::read(&path).unwrap();
            bytes[place] ^= 1;
            fs::write(&path, &bytes).unwrap();
            assert_eq!(take(&path).unwrap_err().kind(), ErrorKind::InvalidData, "byte {place}");
            fs::write(&path, &bytes[..place]).unwrap();
            assert_eq!(take(&path).unwrap_err().kind(), ErrorKind::InvalidData, "{place} bytes");
        }
        assert!(!path.exists(), "what is damaged is not tried again");
    }

    #[test]
    fn a_pool_s_worth_is_kept_and_a_longer_file_refused() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("pool");
        let one = transactions(0..1, 300);
        assert_eq!(write(&path, std::iter::repeat_n(&one[0], KEPT_MAX + 1)).unwrap(), KEPT_MAX);
        assert_eq!(take(&path).unwrap().len(), KEPT_MAX);
        File::create(&path).unwrap().set_len(KEPT_BYTES_MAX + 1).unwrap();
        assert!(take(&path).unwrap_err().to_string().contains("exceeds its size limit"));
    }
}
