//! Starts and stops the node's process and all of its descendants. Processes that detach are reparented to the supervisor.

use crate::error::SupervisorError;
use crate::sandbox::SANDBOX;
use quorate_platform::ErrorContext;
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, kill_process_group, wait, waitpid};
use std::io::{Read, Write};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// How long a node may take to stop by itself. Nothing is lost if it is killed; its next start takes longer.
const STOP_PATIENCE: Duration = Duration::from_secs(10);
/// How often it is looked whether it has.
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// What a pipe holds; no answer is longer.
const ANSWER_BYTES: u64 = 64 * 1024;

fn children() -> Vec<Pid> {
    let child = |entry: std::fs::DirEntry| {
        let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
        // State and parent stand behind the name, which may hold any bytes.
        let stat = std::fs::read(entry.path().join("stat")).ok()?;
        let parent = String::from_utf8_lossy(&stat).rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()?;
        (Pid::from_raw(parent) == Some(getpid())).then_some(pid)
    };
    std::fs::read_dir("/proc").into_iter().flatten().flatten().filter_map(child).collect()
}

/// Makes this process the parent of every descendant whose own parent exits.
#[cfg(target_os = "linux")]
fn adopt_orphans() -> std::io::Result<()> {
    Ok(rustix::process::set_child_subreaper(Some(getpid()))?)
}

/// Fails, because only Linux lets the supervisor adopt its orphaned descendants.
#[cfg(not(target_os = "linux"))]
fn adopt_orphans() -> std::io::Result<()> {
    Err(std::io::Error::new(std::io::ErrorKind::Unsupported, "the supervisor needs Linux"))
}

fn spawn(command: &mut Command) -> Result<Child, SupervisorError> {
    command
        .stdin(Stdio::piped())
        .spawn()
        .map_err(SupervisorError::file("start", command.get_program().as_ref()))
}

/// All of them end when this is dropped.
pub(crate) struct Processes {
    node: Option<Child>,
    /// Children that the supervisor had from its own start, as a shell's pipe to a log.
    spared: Vec<Pid>,
    /// All that the node starts then ends with the sandbox's first process. That one outlives the sandbox by a moment and may die of
    /// a signal, whatever the node has done.
    is_sandboxed: bool,
}

impl Processes {
    pub(crate) fn new() -> Result<Self, SupervisorError> {
        adopt_orphans().map_err(SupervisorError::system("cannot adopt processes"))?;
        Ok(Self { node: None, spared: children(), is_sandboxed: false })
    }

    /// The node stops when its standard input ends, so it does not outlive the supervisor.
    pub(crate) fn start(&mut self, mut command: Command) -> Result<(), SupervisorError> {
        self.is_sandboxed = command.get_program() == SANDBOX;
        let node = self.node.insert(spawn(command.arg("--stop-on-stdin-eof").stdout(Stdio::null()))?);
        tracing::info!(pid = node.id(), "started the node");
        Ok(())
    }

    pub(crate) const fn has_node(&self) -> bool {
        self.node.is_some()
    }

    /// How the node has ended, if it has by itself.
    pub(crate) fn ended(&mut self) -> Option<ExitStatus> {
        self.node.as_mut()?.try_wait().ok()?
    }

    /// Ends all, whether they want to or not; gives what was wrong.
    pub(crate) fn end(&mut self) -> Result<Vec<String>, SupervisorError> {
        let (mut found, began) = (Vec::new(), Instant::now());
        if let Some(mut node) = self.node.take() {
            drop(node.stdin.take());
            while matches!(node.try_wait(), Ok(None)) && began.elapsed() < STOP_PATIENCE {
                std::thread::sleep(LOOK_EVERY);
            }
            if matches!(node.try_wait(), Ok(None)) {
                node.kill()
                    .and_then(|()| node.wait())
                    .map_err(SupervisorError::system("cannot kill the node"))?;
                found.push("the node did not stop, and was killed".to_owned());
            }
        }
        // A child stays until it is waited for, and by then its own are adopted: with none left, nothing is.
        while let Some(left) = children().into_iter().find(|child| !self.spared.contains(child)) {
            let _ = kill_process_group(left, Signal::KILL);
            let killed =
                kill_process(left, Signal::KILL).and_then(|()| waitpid(Some(left), WaitOptions::empty()));
            let killed = killed.map_err(|error| {
                SupervisorError::system("cannot kill what the node has left")(error.into())
            })?;
            if !self.is_sandboxed && found.is_empty() && killed.is_some_and(|(_, status)| status.signaled()) {
                found.push("the node had left processes behind, which were killed".to_owned());
            }
        }
        if self.spared.is_empty() && matches!(wait(WaitOptions::NOHANG), Ok(None)) {
            return Err(SupervisorError::Invalid(
                "the node has left a process that /proc does not show: let the supervisor see all".to_owned(),
            ));
        }
        Ok(found)
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        if let Err(error) = self.end() {
            tracing::error!(%error, "not all processes have ended");
        }
    }
}

/// A process that is asked one short thing; it is killed when this is dropped.
pub(crate) struct Errand(Child);

impl Errand {
    pub(crate) fn start(mut command: Command, question: &[u8]) -> Result<Self, SupervisorError> {
        let mut child = spawn(command.stdout(Stdio::piped()))?;
        // One that does not listen fails, and says why itself.
        let _ = child.stdin.take().map(|mut input| input.write_all(question));
        Ok(Self(child))
    }

    /// How it ended and what it said, once it has.
    pub(crate) fn answer(&mut self) -> Option<(ExitStatus, Vec<u8>)> {
        let (status, mut answer) = (self.0.try_wait().ok()??, Vec::new());
        // Something that it started may hold the pipe open.
        if let Some(output) =
            self.0.stdout.take().filter(|output| rustix::io::ioctl_fionbio(output, true).is_ok())
        {
            let _ = output.take(ANSWER_BYTES).read_to_end(&mut answer);
        }
        Some((status, answer))
    }
}

impl Drop for Errand {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}
