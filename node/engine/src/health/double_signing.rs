//! Reports the stored evidence of double signing until the operator acknowledges it.

use quorate_access::audit::{AuditLog, Event};
use quorate_governance::evidence_files::EvidenceFile;
use quorate_ledger::Reader;
use quorate_types::text::shown;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Follows the directory with the evidence.
#[derive(Default)]
pub(super) struct EvidenceWatch {
    directory: PathBuf,
    audit: AuditLog,
    /// The evidence that is not acknowledged, each with its description.
    reported: BTreeMap<EvidenceFile, String>,
}

impl EvidenceWatch {
    pub(super) fn new(directory: PathBuf, audit: AuditLog) -> Self {
        Self { directory, audit, reported: BTreeMap::new() }
    }

    /// Returns the descriptions of the evidence that is not acknowledged, oldest epoch first. A directory that cannot be
    /// read changes nothing.
    pub(super) fn poll(&mut self, reader: &Reader) -> Vec<String> {
        if let Ok(files) = EvidenceFile::list(&self.directory) {
            let mut before = std::mem::take(&mut self.reported);
            for file in files {
                let description = before.remove(&file).unwrap_or_else(|| describe(&file, reader));
                self.reported.insert(file, description);
            }
            for description in before.into_values() {
                tracing::info!(
                    against = description,
                    "evidence of double signing was acknowledged or removed"
                );
                self.audit.note(Event::new("evidence_acknowledged").with("against", description));
            }
        }
        self.reported.values().cloned().collect()
    }
}

fn describe(EvidenceFile { epoch, validator, .. }: &EvidenceFile, reader: &Reader) -> String {
    let set = reader.validators_of(*epoch).ok().flatten();
    let signer = set.as_ref().and_then(|set| set.validators().get(usize::from(validator.0)));
    let name = signer.map_or_else(String::new, |signer| format!(" ({})", shown(&signer.name)));
    format!("validator {validator}{name} in epoch {epoch}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::Chain;
    use quorate_types::{Epoch, ValidatorIndex};

    #[test]
    fn even_a_damaged_file_is_reported_until_it_is_acknowledged() {
        let chain = Chain::open();
        let directory = tempfile::tempdir().unwrap();
        let mut watch = EvidenceWatch::new(directory.path().join("evidence"), AuditLog::default());
        assert!(watch.poll(&chain.reader).is_empty());
        let file =
            EvidenceFile { epoch: Epoch::ZERO, validator: ValidatorIndex(2), kind: "prepare".to_owned() };
        std::fs::create_dir(&watch.directory).unwrap();
        std::fs::write(file.path(&watch.directory), "").unwrap();
        std::fs::write(watch.directory.join("notes.txt"), "").unwrap();
        assert_eq!(watch.poll(&chain.reader), ["validator 2 (validator-2) in epoch 0"]);
        file.acknowledge(&watch.directory).unwrap();
        assert!(watch.poll(&chain.reader).is_empty());
    }
}
