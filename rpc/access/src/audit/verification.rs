//! Checks the hash chains of an audit log.

use super::format::{
    DAMAGE_FOUND, Entry, FILES_REMOVED, HEADS_STARTED, Head, LINE_BYTES_MAX, Series, is_torn,
};
use super::heads;
use serde::Serialize;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

/// The maximum number of problems, and of notes, that a report lists.
pub(super) const FINDINGS_MAX: usize = 100;

/// The result of checking an audit log.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Report {
    /// The number of files.
    pub files: u64,
    /// The number of entries that match their own hashes.
    pub entries: u64,
    /// The last entry of each kind of file.
    pub heads: Vec<Head>,
    /// The first 100 signs of damage or tampering. The log is intact if there are none.
    pub problems: Vec<Finding>,
    /// The first 100 findings that do not break a chain, such as a line that a power loss has cut short.
    pub notes: Vec<Finding>,
}

/// Something irregular in an audit log.
#[derive(Clone, Debug, Serialize)]
pub struct Finding {
    /// The machine-readable kind, such as `missing_entries`.
    pub kind: &'static str,
    /// The place, as `FILE:LINE` or a file's name, or the head that was not found.
    pub place: String,
    /// The description for people.
    pub message: String,
}

fn add(findings: &mut Vec<Finding>, kind: &'static str, place: &str, message: impl Into<String>) {
    if findings.len() < FINDINGS_MAX {
        findings.push(Finding { kind, place: place.to_owned(), message: message.into() });
    }
}

/// Checks the audit log in `directory`, which a running node may be writing. A *head* is the number and hash of an
/// entry. The log must contain the heads that the node has recorded beside it, and each of `given`, which come from a
/// place that an intruder cannot change.
///
/// # Errors
/// Fails if the directory cannot be listed. A file that cannot be read is a problem in the report.
pub fn verify(directory: &Path, given: &[Head]) -> io::Result<Report> {
    let open = |name: &str| {
        let path = directory.join(name);
        // Opening a named pipe would block.
        if path.metadata()?.is_file() { File::open(path) } else { Err(io::Error::other("it is not a file")) }
    };
    // The heads are read first, because a running node appends entries meanwhile. Without them, the ends are unknown.
    let mut recorded = Vec::new();
    let _ = open(heads::FILE).and_then(|file| file.take(heads::READ_BYTES).read_to_end(&mut recorded));
    let mut expected = heads::parse(&recorded);
    expected.retain(|head| !given.contains(head));
    expected.extend(given);

    let mut names = Vec::new();
    for entry in fs::read_dir(directory)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    let mut report = verify_files(&names, open, &expected);
    for last in report.heads.iter().filter(|last| expected.iter().all(|head| head.series != last.series)) {
        let message = "the file `heads` is missing or damaged, so later entries may have been removed. Pass a head of \
                       this kind from the node's ordinary log";
        add(&mut report.problems, "end_unknown", &last.to_string(), message);
    }
    Ok(report)
}

/// Checks the files with these names.
pub(super) fn verify_files<R: Read>(
    names: &[String],
    open: impl Fn(&str) -> io::Result<R>,
    heads: &[Head],
) -> Report {
    let mut report = Report::default();
    for series in Series::ALL {
        for name in names.iter().filter(|name| series.is_lookalike(name)) {
            let place = name.escape_default().to_string();
            add(&mut report.problems, "foreign_file", &place, "the node has not written this file");
        }
        let unseen = heads.iter().copied().filter(|head| head.series == series && head.seq > 0).collect();
        let mut walk = Walk { report: &mut report, series, unseen, first: None, last: None, removed: 0 };
        for name in series.numbers(names).into_iter().map(|number| series.file_name(number)) {
            walk.report.files += 1;
            if let Err(error) = open(&name).and_then(|file| walk.file(&name, BufReader::new(file))) {
                add(&mut walk.report.problems, "unreadable_file", &name, format!("cannot read it: {error}"));
            }
        }
        walk.finish();
    }
    report
}

/// The state of the check of one series of files.
struct Walk<'a> {
    report: &'a mut Report,
    series: Series,
    /// The expected heads that have not been found yet.
    unseen: Vec<Head>,
    /// The number and place of the oldest entry.
    first: Option<(u64, String)>,
    last: Option<Head>,
    /// The last entry that the node has removed itself.
    removed: u64,
}

impl Walk<'_> {
    fn file(&mut self, name: &str, mut file: impl BufRead) -> io::Result<()> {
        let mut line = Vec::new();
        let mut number = 0_u64;
        loop {
            line.clear();
            if file.by_ref().take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut line)? == 0 {
                return Ok(());
            }
            number += 1;
            let place = format!("{name}:{number}");
            if let Some((entry, head)) = Entry::parse(self.series, &line) {
                self.entry(&entry, head, &place);
            } else if is_torn(&line) {
                let message = "the line is incomplete, as after a power loss or during a write";
                add(&mut self.report.notes, "torn_line", &place, message);
                // A running node may complete it, and the rest would not be a line.
                return Ok(());
            } else {
                add(&mut self.report.problems, "damaged_line", &place, "the line does not match its hash");
                if !line.ends_with(b"\n") {
                    file.skip_until(b'\n')?;
                }
            }
        }
    }

    fn entry(&mut self, entry: &Entry, head: Head, place: &str) {
        self.report.entries += 1;
        self.unseen.retain(|expected| *expected != head);
        let problems = &mut self.report.problems;
        match self.last.replace(head) {
            None => self.first = Some((entry.seq, place.to_owned())),
            Some(last) if entry.seq.saturating_sub(last.seq) > 1 => {
                let message = format!("the entries {} to {} are missing", last.seq + 1, entry.seq - 1);
                add(problems, "missing_entries", place, message);
            }
            Some(last) if entry.seq <= last.seq || entry.previous != last.hash.to_hex().as_str() => {
                let message = format!("entry {} does not follow from the entry before it", entry.seq);
                add(problems, "broken_chain", place, message);
            }
            Some(_) => {}
        }
        if entry.event == FILES_REMOVED {
            self.removed = self.removed.max(entry.through.unwrap_or(0));
        } else if entry.event == DAMAGE_FOUND {
            add(
                &mut self.report.notes,
                DAMAGE_FOUND,
                place,
                "the node has recorded a flaw in an earlier file",
            );
        } else if entry.event == HEADS_STARTED {
            let message = "the node began to record the log's end here, as it does after an upgrade from 0.6.0. Only an \
                           earlier head shows whether entries were removed before that";
            add(&mut self.report.notes, HEADS_STARTED, place, message);
        }
    }

    fn finish(self) {
        let problems = &mut self.report.problems;
        let oldest = self.first.as_ref().map_or(0, |(seq, _)| *seq);
        if let Some((_, place)) = &self.first
            && oldest.saturating_sub(self.removed) > 1
        {
            let message = format!("the entries {} to {} are missing", self.removed + 1, oldest - 1);
            add(problems, "missing_entries", place, message);
        }
        for head in &self.unseen {
            // A forged log could claim that the entry was rotated out, so that is a problem too.
            let message = if head.seq < oldest {
                "this head is older than the oldest entry, so it cannot be checked. Use a newer head"
            } else {
                "the log does not contain this head, so it was cut short or rewritten"
            };
            add(problems, "head_not_found", &head.to_string(), message);
        }
        self.report.heads.extend(self.last);
    }
}
