//! The names of the audit log's files, and the format of their lines.

use super::event::Event;
use blake3::Hash;
use serde::{Deserialize, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

/// The maximum length of a line. The limits on an event's details and names keep every entry below it.
pub(super) const LINE_BYTES_MAX: usize = 128 * 1024;
/// The event that precedes the removal of old files. Its detail `through` is the last entry that is removed.
pub(super) const FILES_REMOVED: &str = "files_removed";
/// The event with which the node records a flaw in a file. Its details are `file` and `kind`.
pub(super) const DAMAGE_FOUND: &str = "damage_found";
/// The event with which the node continues a chain that had no recorded head, as in a log of release 0.6.0.
pub(super) const HEADS_STARTED: &str = "heads_started";

/// The text between the hashed part of a line and its hash.
const BEFORE_HASH: &str = ",\"hash\":\"";
/// The text after the hash.
const LINE_END: &str = "\"}\n";

/// One of the audit log's sequences of files, each of which is a hash chain. Events that outsiders can cause have
/// their own series, so that they cannot displace the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Series {
    /// The node's own clients of private records, and its administration.
    Events,
    /// Downloads by other members' vaults.
    Transfers,
    /// The explorer's sessions, which every customer can begin.
    Logins,
    /// Clients that were refused, which anybody can be.
    Refusals,
}

impl Series {
    pub(super) const ALL: [Self; 4] = [Self::Events, Self::Transfers, Self::Logins, Self::Refusals];

    /// Returns the series of an event that is not a refusal.
    pub(super) fn of(event: &Event) -> Self {
        match event.name {
            "private_transfer" => Self::Transfers,
            "logged_in" | "logged_out" => Self::Logins,
            _ => Self::Events,
        }
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Events => "events",
            Self::Transfers => "transfers",
            Self::Logins => "logins",
            Self::Refusals => "refusals",
        }
    }

    /// Describes what happens while this series cannot be written.
    pub(super) const fn failure_effect(self) -> &'static str {
        match self {
            Self::Events => "the node serves no private records to its clients",
            Self::Transfers => "the node serves no downloads to other vaults",
            Self::Logins => "logins are not recorded",
            Self::Refusals => "refused clients are not recorded",
        }
    }

    /// Returns this series' part of the log's size limit.
    pub(super) const fn share(self, bytes_max: u64) -> u64 {
        match self {
            Self::Events => bytes_max / 2,
            Self::Transfers => bytes_max / 4,
            Self::Logins | Self::Refusals => bytes_max / 8,
        }
    }

    pub(super) fn file_name(self, number: u64) -> String {
        format!("{}-{number:010}.jsonl", self.name())
    }

    /// Returns the text that the `*` in `SERIES-*.jsonl` matches in a file's name.
    fn middle(self, name: &str) -> Option<&str> {
        name.strip_prefix(self.name())?.strip_prefix('-')?.strip_suffix(".jsonl")
    }

    fn number(self, name: &str) -> Option<u64> {
        self.middle(name)?.parse::<u64>().ok().filter(|number| self.file_name(*number) == name)
    }

    /// Returns whether a text search of `SERIES-*.jsonl` would read this file, although it is not part of the chain.
    pub(super) fn is_lookalike(self, name: &str) -> bool {
        self.middle(name).is_some() && self.number(name).is_none()
    }

    /// Returns the numbers of this series' files among the names in a directory, oldest first.
    pub(super) fn numbers(self, names: &[String]) -> Vec<u64> {
        let mut numbers: Vec<_> = names.iter().filter_map(|name| self.number(name)).collect();
        numbers.sort_unstable();
        numbers
    }
}

/// The number and hash of an audit entry, written as `KIND:SEQ:HASH`. The hash covers all
/// earlier entries of the same kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Head {
    pub(super) series: Series,
    pub(super) seq: u64,
    pub(super) hash: Hash,
}

impl Head {
    /// Returns the head of a chain without entries.
    pub(super) const fn empty(series: Series) -> Self {
        Self { series, seq: 0, hash: Hash::from_bytes([0; 32]) }
    }

    /// Returns the line of the next entry, and advances to it.
    pub(super) fn append(&mut self, event: &Event) -> String {
        let Event { name, time, actor, details } = event;
        let seq = self.seq.saturating_add(1);
        let previous = self.hash;
        let time = time.utc().replace(" UTC", "Z").replace(' ', "T");
        let hashed = format!(
            r#"{{"seq":{seq},"time":"{time}","event":"{name}"{actor}{details},"previous":"{previous}""#
        );
        (self.seq, self.hash) = (seq, blake3::hash(hashed.as_bytes()));
        format!("{hashed}{BEFORE_HASH}{}{LINE_END}", self.hash)
    }
}

impl fmt::Display for Head {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.series.name(), self.seq, self.hash)
    }
}

impl FromStr for Head {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = || {
            let (name, rest) = text.strip_prefix("head=").unwrap_or(text).split_once(':')?;
            let (seq, hash) = rest.split_once(':')?;
            let series = Series::ALL.into_iter().find(|series| series.name() == name)?;
            Some(Self { series, seq: seq.parse().ok()?, hash: Hash::from_hex(hash).ok()? })
        };
        parse().ok_or("write a head as the node's log shows it, such as events:SEQ:HASH")
    }
}

impl Serialize for Head {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The fields of an entry that link it to the others.
#[derive(Debug, Deserialize)]
pub(super) struct Entry {
    pub(super) seq: u64,
    pub(super) event: String,
    pub(super) previous: String,
    pub(super) through: Option<u64>,
}

impl Entry {
    /// Parses a line with its line break. Returns `None` unless it is an entry that matches its own hash.
    pub(super) fn parse(series: Series, line: &[u8]) -> Option<(Self, Head)> {
        let line = std::str::from_utf8(line).ok()?;
        let (hashed, written) = line.strip_suffix(LINE_END)?.rsplit_once(BEFORE_HASH)?;
        let hash = blake3::hash(hashed.as_bytes());
        if hash.to_hex().as_str() != written {
            return None;
        }
        let entry: Self = serde_json::from_str(line).ok()?;
        let head = Head { series, seq: entry.seq, hash };
        Some((entry, head))
    }
}

/// Returns whether a line can be the start of an entry whose write was interrupted. One that lacks only its line break
/// does not count, because a text search would show it as an entry although no later entry has its hash.
pub(super) fn is_torn(line: &[u8]) -> bool {
    !line.ends_with(b"\n") && !line.trim_ascii_end().ends_with(b"}") && line.len() < LINE_BYTES_MAX
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::TimestampMs;

    #[test]
    fn a_line_has_the_documented_format() {
        let mut head = Head::empty(Series::Events);
        let mut event = Event::new("node_stopped").with("a", 1);
        event.time = TimestampMs(1_767_225_600_007);
        let line = head.append(&event);
        let start = r#"{"seq":1,"time":"2026-01-01T00:00:00.007Z","event":"node_stopped","a":1,"previous":"#;
        let hashed = format!("{start}\"{}\"", "0".repeat(64));
        let hash = blake3::hash(hashed.as_bytes());
        assert_eq!(line, format!("{hashed},\"hash\":\"{hash}\"}}\n"));
        assert_eq!(Entry::parse(Series::Events, line.as_bytes()).unwrap().1, head);
        assert_eq!(format!("events:1:{hash}").parse::<Head>(), Ok(head));
        assert_eq!(head.to_string(), format!("events:1:{hash}"));
        for bad in [String::new(), format!("1:{hash}"), format!("other:1:{hash}"), "events:1:ab".to_owned()] {
            assert!(bad.parse::<Head>().is_err(), "{bad}");
        }
    }

    #[test]
    fn other_files_in_the_directory_are_ignored() {
        let names = ["events-0000000010.jsonl", "events-7.jsonl", "lock", "refusals-0000000001.jsonl"];
        let mut names = names.map(str::to_owned).to_vec();
        names.push(Series::Events.file_name(9));
        assert_eq!(Series::Events.numbers(&names), [9, 10]);
    }
}
