//! Starts a process in a session of its own, without the supervisor's terminal.
//!
//! A node with access to the terminal could read what the operator types, or type commands into the operator's shell. The
//! standard library cannot start a session without `unsafe`, so the supervisor runs its own program with a hidden subcommand.
//! That process starts the session, drops its privileges and replaces itself with the node.

use crate::error::SupervisorError;
use quorate_platform::ErrorContext;
use serde::{Deserialize, Serialize};
use std::ffi::OsString;
use std::io::{self, IsTerminal, Read, Write};
use std::os::unix::process::CommandExt;
use std::process::Command;
use std::str::FromStr;

/// The hidden subcommand with which the supervisor starts a process. It takes `[--user UID:GID] -- PROGRAM ARGUMENTS...`.
pub const COMMAND: &str = "supervised-launch";

/// A user and group id, parsed from a user name or from `UID:GID`.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct User {
    pub(crate) id: u32,
    pub(crate) group: u32,
}

impl FromStr for User {
    type Err = String;

    /// Parses a user name, or `UID:GID`.
    fn from_str(text: &str) -> Result<Self, String> {
        let ask =
            |what| String::from_utf8(Command::new("id").args([what, "--", text]).output().ok()?.stdout).ok();
        let numbers = match text.split_once(':') {
            Some((id, group)) => Some((id.to_owned(), group.to_owned())),
            None => ask("-u").zip(ask("-g")),
        };
        let user = numbers.and_then(|(id, group)| {
            Some(Self { id: id.trim().parse().ok()?, group: group.trim().parse().ok()? })
        });
        user.ok_or_else(|| "no such user. Specify a user name or UID:GID".to_owned())
    }
}

/// Returns a command that runs `inner` in a new session, as the given user and group.
pub(crate) fn detached(inner: &Command, user: Option<User>) -> io::Result<Command> {
    // This path names the running program even after an upgrade has replaced its file.
    let mut command = Command::new("/proc/self/exe");
    command.arg0("quorate").arg(COMMAND);
    if let Some(User { id, group }) = user {
        command.arg("--user").arg(format!("{id}:{group}"));
    }
    command.arg("--").arg(inner.get_program()).args(inner.get_args());
    if io::stderr().is_terminal() {
        let (reader, writer) = io::pipe()?;
        std::thread::Builder::new().name("node log".into()).spawn(|| relay(reader, io::stderr()))?;
        command.stderr(writer);
    }
    Ok(command)
}

/// Copies a log to the terminal without its control characters, because some escape sequences make a terminal send input.
fn relay(mut log: impl Read, mut terminal: impl Write) {
    let mut buffer = [0; 4096];
    while let Ok(length @ 1..) = log.read(&mut buffer) {
        let mut text = String::from_utf8_lossy(&buffer[..length]).into_owned();
        text.retain(|character| !character.is_control() || matches!(character, '\n' | '\t'));
        // The pipe is drained even if the terminal is gone.
        let _ = terminal.write_all(text.as_bytes());
    }
}

/// Runs the hidden subcommand [`LAUNCH_COMMAND`](crate::LAUNCH_COMMAND), which starts a new session and replaces
/// this process with `command`. It returns only if that fails.
pub fn run_launcher(command: &[OsString], user: Option<User>) -> SupervisorError {
    let [program, arguments @ ..] = command else {
        return SupervisorError::Invalid("the launcher was not given a program to start".to_owned());
    };
    if let Err(error) = rustix::process::setsid() {
        return SupervisorError::system("cannot create a new process session (setsid) for the node")(
            error.into(),
        );
    }
    let mut command = Command::new(program);
    if let Some(User { id, group }) = user {
        command.uid(id).gid(group);
    }
    SupervisorError::file("start", program.as_ref())(command.args(arguments).exec())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escape_sequences_do_not_reach_the_terminal() {
        let mut terminal = Vec::new();
        relay("a\u{1b}[6n\u{9b}\r\tü\n".as_bytes(), &mut terminal);
        assert_eq!(terminal, "a[6n\tü\n".as_bytes());
    }
}
