//! The control socket of a running devnet. Each connection carries one request and one response, each a line of JSON.

use crate::error::DevnetError;
use crate::manifest::Manifest;
use crate::readiness;
use crate::topology::Plan;
use crate::validator_process::{has_exited, log_tail};
use quorate_platform::ErrorContext;
use quorate_platform::files::remove_if_present;
use serde::{Deserialize, Serialize};
use std::io::{BufRead, BufReader, ErrorKind, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixListener;

/// The maximum length of a request or response line, in bytes.
const LINE_BYTES_MAX: u64 = 4096;
/// How long the other end may take to write or read a line.
pub(crate) const LINE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the devnet may take to answer: it may be waiting for another connection, or for a process to end.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// How long a newly started validator may take to respond to clients.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// The interval at which a starting validator is polled.
const ASK_EVERY: Duration = Duration::from_millis(50);

/// A request to a running devnet over its control socket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Request {
    /// Restart the validator with this index, which has exited.
    Restart(u16),
    /// Start a validator with extra options for `quorate node`. The index after the last one adds a new
    /// validator.
    Start { index: u16, options: Vec<String> },
}

/// A devnet's response to a control request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Answer {
    /// The validator's process was started.
    Started {
        /// The process id.
        pid: u32,
        /// The devnet's number of validators and its ports.
        plan: Plan,
    },
    /// The request was rejected for this reason.
    Refused(String),
}

fn socket_path(dir: &Path) -> PathBuf {
    dir.join("devnet.sock")
}

/// Binds the control socket. This process has locked the directory, so an existing socket file is stale and
/// is replaced.
pub(crate) fn listen(dir: &Path) -> Result<UnixListener, DevnetError> {
    let path = socket_path(dir);
    remove_if_present(&path).map_err(DevnetError::file("delete", &path))?;
    let listener = UnixListener::bind(&path).map_err(DevnetError::file("listen on", &path))?;
    let private = std::fs::Permissions::from_mode(0o600);
    std::fs::set_permissions(&path, private).map_err(DevnetError::file("set the permissions of", &path))?;
    Ok(listener)
}

/// Removes the control socket's file when the devnet stops.
pub(crate) fn close(dir: &Path) {
    // A failure is harmless, because the next devnet removes a stale file before it listens.
    let _ = std::fs::remove_file(socket_path(dir));
}

/// Reads one request. Returns `None` if the input is invalid or does not arrive in time.
pub(crate) async fn read(stream: &mut tokio::net::UnixStream) -> Option<Request> {
    let mut line = String::new();
    let mut reader = tokio::io::BufReader::new(stream.take(LINE_BYTES_MAX));
    let read = tokio::time::timeout(LINE_TIMEOUT, reader.read_line(&mut line)).await;
    read.ok()?.ok()?;
    serde_json::from_str(&line).ok()
}

/// Writes the response to a request. A client that does not read it is ignored.
pub(crate) async fn answer(stream: &mut tokio::net::UnixStream, answer: &Answer) {
    if let Ok(json) = serde_json::to_string(answer) {
        let line = json + "\n";
        let _ = tokio::time::timeout(LINE_TIMEOUT, stream.write_all(line.as_bytes())).await;
    }
}

/// Asks the devnet to start a validator, and returns its process id once it responds to clients.
pub(crate) fn start(dir: &Path, index: u16, request: &Request) -> Result<u32, DevnetError> {
    let (pid, plan) = match ask(dir, request)? {
        Answer::Started { pid, plan } => (pid, plan),
        Answer::Refused(why) => return Err(DevnetError::State(why)),
    };
    let node = readiness::client(plan, index)?;
    let deadline = Instant::now() + START_TIMEOUT;
    while node.status().is_err() {
        let current = Manifest::load(dir)?.validators.into_iter().find(|validator| validator.index == index);
        let gone = has_exited(pid) || current.is_none_or(|validator| validator.pid != pid);
        if gone || Instant::now() >= deadline {
            let name = Plan::name(index);
            let tail = log_tail(&dir.join(&name).join("node.log"));
            let problem = if gone { "has exited" } else { "its API does not respond" };
            let text = format!("{name} was started (process {pid}), but {problem}. {tail}");
            return Err(DevnetError::State(text));
        }
        std::thread::sleep(ASK_EVERY);
    }
    Ok(pid)
}

/// Connects to the control socket. Fails unless a devnet is running in the directory.
pub(crate) fn connect(dir: &Path) -> Result<UnixStream, DevnetError> {
    let path = socket_path(dir);
    UnixStream::connect(&path).map_err(|error| match error.kind() {
        ErrorKind::NotFound | ErrorKind::ConnectionRefused => DevnetError::State(format!(
            "no devnet is running in the directory {}. Start one with `quorate devnet`, or select another \
             directory with --dir",
            dir.display()
        )),
        _ => DevnetError::file("connect to", &path)(error),
    })
}

fn ask(dir: &Path, request: &Request) -> Result<Answer, DevnetError> {
    let path = socket_path(dir);
    let mut stream = connect(dir)?;
    let exchange = || -> std::io::Result<Answer> {
        stream.set_read_timeout(Some(ANSWER_TIMEOUT))?;
        stream.write_all((serde_json::to_string(&request)? + "\n").as_bytes())?;
        let mut line = String::new();
        BufReader::new(stream.take(LINE_BYTES_MAX)).read_line(&mut line)?;
        Ok(serde_json::from_str(&line)?)
    };
    exchange().map_err(DevnetError::file("send a request to the devnet's control socket", &path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_short_json() {
        assert_eq!(serde_json::to_string(&Request::Restart(2)).unwrap(), r#"{"restart":2}"#);
        let plan =
            Plan { version: 1, validators: 32, base_port: 65_000, ethereum_port: None, vault_port: None };
        let answer = serde_json::to_string(&Answer::Started { pid: u32::MAX, plan }).unwrap();
        assert!(answer.len() < usize::try_from(LINE_BYTES_MAX).unwrap());
    }

    #[test]
    fn without_a_devnet_it_says_so() {
        let dir = tempfile::tempdir().unwrap();
        let error = start(dir.path(), 0, &Request::Restart(0)).unwrap_err().to_string();
        assert!(error.contains("no devnet is running"), "{error}");
    }
}
