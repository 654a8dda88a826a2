//! Starts and stops the node's process and all of its descendants. Processes that detach are reparented to the supervisor.

use crate::error::SupervisorError;
use quorate_platform::ErrorContext;
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, kill_process_group, wait};
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// How long a node may take to stop by itself. Nothing is lost if it is killed; its next start takes longer.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long killed processes may take to disappear. A debugger outside the supervisor can hold one for ever.
const KILL_TIMEOUT: Duration = Duration::from_secs(10);
/// The interval between two checks of whether a process has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The maximum size of a helper process's output, which is the capacity of a pipe.
const ANSWER_BYTES: u64 = 64 * 1024;

/// A process as `/proc` shows it.
#[derive(Clone, Copy)]
struct Process {
    pid: Pid,
    parent: Option<Pid>,
    /// The start time in clock ticks, which tells it from a later process with the same id.
    started: u64,
}

impl Process {
    fn read(pid: Pid) -> Option<Self> {
        // The process name in parentheses may hold any bytes. After it, field 1 is the parent and field 19 the start time.
        let stat = std::fs::read(format!("/proc/{}/stat", pid.as_raw_nonzero())).ok()?;
        let stat = String::from_utf8_lossy(&stat);
        let fields: Vec<_> = stat.rsplit_once(") ")?.1.split(' ').collect();
        let parent = Pid::from_raw(fields.get(1)?.parse().ok()?);
        Some(Self { pid, parent, started: fields.get(19)?.parse().ok()? })
    }

    /// Kills the process and the group that it leads, unless its id has been reused.
    fn kill(self) {
        if Self::read(self.pid).is_some_and(|now| now.started == self.started) {
            let _ = kill_process_group(self.pid, Signal::KILL);
            let _ = kill_process(self.pid, Signal::KILL);
        }
    }
}

/// Returns the descendants of `ancestor`, except for the `inherited` processes and their own descendants.
fn descendants(ancestor: Pid, inherited: &[Pid]) -> Vec<Process> {
    let read =
        |entry: std::fs::DirEntry| Process::read(Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?);
    let mut children = BTreeMap::<_, Vec<Process>>::new();
    for process in std::fs::read_dir("/proc").into_iter().flatten().flatten().filter_map(read) {
        if !inherited.contains(&process.pid) {
            children.entry(process.parent.map(Pid::as_raw_nonzero)).or_default().push(process);
        }
    }
    let mut found = Vec::new();
    let mut parents = vec![ancestor];
    while let Some(parent) = parents.pop() {
        let next = children.remove(&Some(parent.as_raw_nonzero())).unwrap_or_default();
        parents.extend(next.iter().map(|process| process.pid));
        found.extend(next);
    }
    found
}

/// Makes this process the parent of every descendant whose own parent exits.
#[cfg(target_os = "linux")]
fn adopt_orphans() -> std::io::Result<()> {
    Ok(rustix::process::set_child_subreaper(Some(getpid()))?)
}

/// Fails, because only Linux lets the supervisor adopt its orphaned descendants.
#[cfg(not(target_os = "linux"))]
fn adopt_orphans() -> std::io::Result<()> {
    Err(std::io::Error::new(std::io::ErrorKind::Unsupported, "the supervisor runs only on Linux"))
}

/// Returns a command that runs an operator's command line.
pub(crate) fn shell(line: &str) -> Command {
    let mut command = Command::new("sh");
    command.arg("-c").arg(line);
    command
}

fn spawn(command: &mut Command) -> Result<Child, SupervisorError> {
    command
        .stdin(Stdio::piped())
        .spawn()
        .map_err(SupervisorError::file("start", command.get_program().as_ref()))
}

/// The node's process and all its descendants, which are killed when this is dropped.
pub(crate) struct Processes {
    node: Option<Child>,
    /// The children that the supervisor already had when it started, such as a shell's pipe to a logger. They
    /// are never killed.
    inherited: Vec<Pid>,
    /// Whether the node runs in a sandbox. All its descendants then end with the sandbox's first process.
    /// That process briefly outlives the sandbox and may be killed by a signal, whatever the node has done.
    is_sandboxed: bool,
}

impl Processes {
    pub(crate) fn new(is_sandboxed: bool) -> Result<Self, SupervisorError> {
        adopt_orphans().map_err(SupervisorError::system(
            "cannot make the supervisor the subreaper of the node's child processes",
        ))?;
        let inherited = descendants(getpid(), &[]).iter().map(|process| process.pid).collect();
        Ok(Self { node: None, inherited, is_sandboxed })
    }

    /// Starts the node. It stops when its standard input is closed, so it does not outlive the supervisor.
    pub(crate) fn start(&mut self, mut command: Command) -> Result<(), SupervisorError> {
        let node = self.node.insert(spawn(command.arg("--stop-on-stdin-eof").stdout(Stdio::null()))?);
        tracing::info!(pid = node.id(), "started the node");
        Ok(())
    }

    pub(crate) const fn has_node(&self) -> bool {
        self.node.is_some()
    }

    /// Returns the node's exit status if it has exited by itself.
    pub(crate) fn ended(&mut self) -> Option<ExitStatus> {
        self.node.as_mut()?.try_wait().ok()?
    }

    /// Ends the node and all its descendants, and returns a description of each problem that it noticed.
    ///
    /// It never blocks on one process. A traced process cannot be reaped before its tracer has let it go, and it may stop on
    /// its way out without releasing its children. So all descendants are killed first, and then reaped in any order.
    pub(crate) fn end(&mut self) -> Result<Vec<String>, SupervisorError> {
        let mut found = Vec::new();
        if let Some(mut node) = self.node.take() {
            drop(node.stdin.take());
            if !ends_within(&mut node, STOP_TIMEOUT) {
                found.push("the node did not stop within 10 seconds, and was killed".to_owned());
            }
        }
        let began = Instant::now();
        loop {
            let left = descendants(getpid(), &self.inherited);
            left.iter().copied().for_each(Process::kill);
            let has_children = loop {
                match wait(WaitOptions::NOHANG) {
                    Ok(Some((pid, _))) if self.inherited.contains(&pid) => {
                        self.inherited.retain(|inherited| *inherited != pid)
                    }
                    Ok(Some((_, status))) if status.signaled() && !self.is_sandboxed && found.is_empty() => {
                        found.push("the node left child processes running, which were killed".to_owned());
                    }
                    Ok(Some(_)) if began.elapsed() < KILL_TIMEOUT => {}
                    done => break done.is_ok(),
                }
            };
            // A process that forks and exits can slip through one reading of /proc, but it is still a child.
            if left.is_empty() && !(has_children && self.inherited.is_empty()) {
                return Ok(found);
            }
            if began.elapsed() >= KILL_TIMEOUT {
                if left.is_empty() {
                    return Err(SupervisorError::Invalid(
                        "the node left a process running that is hidden in /proc, so the supervisor cannot \
                         kill it. Let the supervisor see all processes, for example by mounting /proc \
                         without hidepid"
                            .to_owned(),
                    ));
                }
                let pids: Vec<_> = left.iter().map(|process| process.pid.as_raw_nonzero()).collect();
                tracing::error!(
                    ?pids,
                    "processes of the node still exist after SIGKILL. Check for an attached debugger or a \
                     hung disk"
                );
                found.push("processes of the node still existed after SIGKILL".to_owned());
                return Ok(found);
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

/// Waits for the end of a child, but no longer than `timeout`.
fn ends_within(child: &mut Child, timeout: Duration) -> bool {
    let began = Instant::now();
    while matches!(child.try_wait(), Ok(None)) {
        if began.elapsed() >= timeout {
            return false;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    true
}

impl Drop for Processes {
    fn drop(&mut self) {
        if let Err(error) = self.end() {
            tracing::error!(%error, "cannot stop all processes of the node");
        }
    }
}

/// A short-lived helper process that handles one request. It is killed when this is dropped.
pub(crate) struct HelperProcess(Child);

impl HelperProcess {
    pub(crate) fn start(mut command: Command, input_bytes: &[u8]) -> Result<Self, SupervisorError> {
        let mut child = spawn(command.stdout(Stdio::piped()))?;
        // A process that does not read its input fails and reports why by itself.
        let _ = child.stdin.take().map(|mut input| input.write_all(input_bytes));
        Ok(Self(child))
    }

    /// Waits for [`Self::answer`], but no longer than `timeout`.
    pub(crate) fn answer_within(mut self, timeout: Duration) -> Option<(ExitStatus, Vec<u8>)> {
        ends_within(&mut self.0, timeout);
        self.answer()
    }

    /// Returns the process's exit status and output, or `None` if it is still running.
    pub(crate) fn answer(&mut self) -> Option<(ExitStatus, Vec<u8>)> {
        let status = self.0.try_wait().ok()??;
        let mut answer = Vec::new();
        // Read without blocking, because a process that the helper started may hold the pipe open.
        if let Some(output) =
            self.0.stdout.take().filter(|output| rustix::io::ioctl_fionbio(output, true).is_ok())
        {
            let _ = output.take(ANSWER_BYTES).read_to_end(&mut answer);
        }
        Some((status, answer))
    }
}

impl Drop for HelperProcess {
    fn drop(&mut self) {
        if matches!(self.0.try_wait(), Ok(None)) {
            descendants(Pid::from_child(&self.0), &[]).into_iter().for_each(Process::kill);
            let _ = self.0.kill();
            ends_within(&mut self.0, KILL_TIMEOUT);
        }
    }
}
