//! Looks up a password in libpq's password file, whose lines have the form `host:port:database:user:password`.

use quorate_input::FileKind;
use std::fs::File;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// Returns the password for a host, port, database and user. Like libpq, it ignores a file that it cannot read, and one
/// to which other users have access.
pub(super) fn look_up(path: &Path, wanted: [&str; 4]) -> Option<Vec<u8>> {
    path.metadata().ok().filter(|found| found.is_file() && found.permissions().mode() & 0o077 == 0)?;
    let content = FileKind::CONFIG.read_bytes(&File::open(path).ok()?).ok()?;
    find(&content, wanted)
}

/// Returns the password of the first line that matches.
pub(super) fn find(content: &[u8], wanted: [&str; 4]) -> Option<Vec<u8>> {
    let mut lines = content.split(|byte| *byte == b'\n').filter(|line| !line.starts_with(b"#"));
    lines.find_map(|line| {
        let mut rest = line.strip_suffix(b"\r").unwrap_or(line);
        for expected in wanted {
            let is_wildcard = rest.starts_with(b"*:");
            let (field, after) = take_field(rest);
            rest = after.filter(|_| is_wildcard || field == expected.as_bytes())?;
        }
        Some(take_field(rest).0)
    })
}

/// Returns the first field without its backslashes, and the bytes after its colon if it has one.
fn take_field(line: &[u8]) -> (Vec<u8>, Option<&[u8]>) {
    let mut field = Vec::new();
    let mut bytes = line.iter();
    while let Some(byte) = bytes.next() {
        match byte {
            b':' => return (field, Some(bytes.as_slice())),
            b'\\' => field.push(*bytes.next().unwrap_or(byte)),
            _ => field.push(*byte),
        }
    }
    (field, None)
}
