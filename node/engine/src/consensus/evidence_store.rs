//! Stores evidence of double signing in files that anybody can verify (R37).
//!
//! The operator acknowledges evidence by moving its file to a subdirectory, which ends the warning about it.

use crate::error::EngineError;
use quorate_consensus::Evidence;
use quorate_governance::evidence_files::{ACKNOWLEDGED, EvidenceFile};
use quorate_journal::{Disk, FsDisk};
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use quorate_rpc_client::types::submit::EvidenceView;
use quorate_types::codec::{decode, encode};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The maximum number of evidence files that are not acknowledged. There is at most one per epoch, validator and kind of message.
const FILES_MAX: usize = 1_024;

/// Writes evidence of double signing to its directory next to the ledger, on a blocking thread.
pub(crate) fn keep(directory: PathBuf, evidence: Evidence) {
    tokio::task::spawn_blocking(move || match write(&directory, &evidence) {
        Ok(Some(path)) => {
            tracing::info!(path = %path.display(), "saved the evidence of equivocation to a file")
        }
        Ok(None) => {}
        Err(error) => {
            tracing::error!(folder = %directory.display(), %error, "cannot save the evidence of equivocation")
        }
    });
}

/// Returns a one-word name for the kind of message that was signed twice.
fn kind(evidence: &Evidence) -> String {
    format!("{:?}", evidence.kind()).to_lowercase()
}

/// Summarises verified evidence of double signing for the API, including the accused validator.
pub(crate) fn view(evidence: &Evidence) -> EvidenceView {
    EvidenceView { validator: evidence.accused(), epoch: evidence.epoch(), kind: kind(evidence) }
}

/// Reads the evidence in a file. Returns `None` if the file holds none, for example because a power loss left
/// it empty.
///
/// # Errors
/// Fails if the file cannot be read, which does not mean that its content is invalid.
fn read(path: &Path) -> io::Result<Option<Evidence>> {
    match std::fs::read(path) {
        Ok(bytes) => Ok(decode(&bytes).ok()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Lists all files in the evidence directory.
fn files(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files =
        std::fs::read_dir(directory)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    files.retain(|path| !path.ends_with(ACKNOWLEDGED));
    Ok(files)
}

/// Returns summaries of the stored evidence, oldest epoch first. The evidence was verified before it was
/// stored.
pub(crate) fn kept(directory: &Path) -> Vec<EvidenceView> {
    let files = [directory, &directory.join(ACKNOWLEDGED)].map(files).into_iter().flatten().flatten();
    let found = files.filter_map(|path| read(&path).ok()?).take(FILES_MAX);
    let mut kept: Vec<_> = found.map(|evidence| view(&evidence)).collect();
    kept.sort_by_key(|one| (one.epoch, one.validator));
    kept
}

/// Writes evidence of double signing durably, unless it is already stored or acknowledged, or the directory is full.
/// Files without valid evidence are removed to make room.
fn write(directory: &Path, evidence: &Evidence) -> Result<Option<PathBuf>, EngineError> {
    let failed = |action| EngineError::file(action, directory);
    FsDisk.create_dir_all(directory).map_err(failed("create"))?;
    let file = EvidenceFile { epoch: evidence.epoch(), validator: evidence.accused(), kind: kind(evidence) };
    let path = file.path(directory);
    // Any client can submit old evidence again, which must not undo an acknowledgement.
    let is_acknowledged = file.path(&directory.join(ACKNOWLEDGED)).exists();
    if is_acknowledged || read(&path).map_err(EngineError::file("read", &path))?.is_some() {
        return Ok(None);
    }
    let files = files(directory).map_err(failed("read"))?;
    if files.len() >= FILES_MAX && !files.contains(&path) {
        let Some(useless) = files.iter().find(|file| matches!(read(file), Ok(None))) else { return Ok(None) };
        std::fs::remove_file(useless).map_err(EngineError::file("remove", useless))?;
    }
    replace(&path, &encode(evidence))?;
    Ok(Some(path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_consensus::message::Signed;
    use quorate_types::certificate::PrepareVote;
    use quorate_types::{BlockHash, Epoch, Height, Signature, ValidatorIndex, View};

    fn two_prepares(signer: u16) -> Evidence {
        let signed = |block| Signed {
            payload: PrepareVote { epoch: Epoch(0), view: View(1), height: Height(2), block },
            signer: ValidatorIndex(signer),
            signature: Signature([9; 64]),
        };
        Evidence::Prepares(signed(BlockHash([1; 32])), signed(BlockHash([2; 32])))
    }

    #[test]
    fn evidence_is_kept_once_and_up_to_a_number_of_files() {
        let directory = tempfile::tempdir().unwrap();
        let known = write(directory.path(), &two_prepares(0)).unwrap().unwrap();
        assert!(write(directory.path(), &two_prepares(0)).unwrap().is_none(), "known");
        let view = EvidenceView { validator: ValidatorIndex(0), epoch: Epoch(0), kind: "prepare".to_owned() };
        assert_eq!(kept(directory.path()), [view]);
        for other in 2..FILES_MAX {
            std::fs::copy(&known, directory.path().join(other.to_string())).unwrap();
        }
        assert!(write(directory.path(), &two_prepares(1)).unwrap().is_some(), "the last place");
        assert!(write(directory.path(), &two_prepares(2)).unwrap().is_none());
        // A file without valid evidence does not count towards the limit.
        std::fs::write(directory.path().join("7"), "").unwrap();
        assert_eq!(kept(directory.path()).len(), FILES_MAX - 1);
        assert!(write(directory.path(), &two_prepares(2)).unwrap().is_some());
        assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), FILES_MAX);
    }

    #[test]
    fn acknowledged_evidence_is_kept_and_only_other_evidence_is_reported() {
        let directory = tempfile::tempdir().unwrap();
        let reported = || EvidenceFile::list(directory.path()).unwrap();
        write(directory.path(), &two_prepares(0)).unwrap();
        assert_eq!(
            reported(),
            [EvidenceFile { epoch: Epoch(0), validator: ValidatorIndex(0), kind: "prepare".to_owned() }]
        );
        reported()[0].acknowledge(directory.path()).unwrap();
        assert_eq!(write(directory.path(), &two_prepares(0)).unwrap(), None);
        assert_eq!((reported().len(), kept(directory.path()).len()), (0, 1));
        write(directory.path(), &two_prepares(1)).unwrap();
        assert_eq!((reported().len(), kept(directory.path()).len()), (1, 2));
    }

    /// A power loss can leave an empty file behind.
    #[test]
    fn an_empty_file_is_no_evidence_and_is_replaced() {
        let directory = tempfile::tempdir().unwrap();
        let path = write(directory.path(), &two_prepares(0)).unwrap().unwrap();
        std::fs::write(&path, "").unwrap();
        assert_eq!(kept(directory.path()), []);
        assert_eq!(write(directory.path(), &two_prepares(0)).unwrap(), Some(path));
        assert_eq!(kept(directory.path()).len(), 1);
    }
}
