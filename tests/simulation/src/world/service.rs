//! Starts and stops a node, and restarts it after a failure as systemd does.

use super::node::Node;
use super::programs;
use super::suffering::Fault;
use super::timeline::{count, fail, note, now, sleep_ms};
use crate::checks::exits;
use crate::{Result, lock};
use quorate_kernel::control::{Crash, Request, on_host, request};
use rustix::process::{Pid, Signal, kill_process};
use std::io::{self, PipeWriter};
use std::process::Child;
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;

/// The arguments with which every node starts.
const NODE: &str = "node --home .";
/// The pause before a failed node is started again.
const RESTART_MS: u64 = 1_000;
/// The time in which a node must obey SIGTERM. After 25 seconds it would give up by itself, and hide a hang.
const STOP_LIMIT: Duration = Duration::from_secs(24);
/// How long a crash waits for its disk operation.
const CRASH_LIMIT: Duration = Duration::from_secs(1);

/// The command line of a node.
#[derive(Clone, Debug)]
pub struct Launch {
    /// The program, which the node's commands use too.
    pub program: &'static str,
    /// The arguments, separated by spaces.
    pub arguments: String,
    /// The options of `quorate supervise`, if that runs the node.
    pub supervisor: Option<String>,
}

pub(super) struct Service {
    launch: Launch,
    is_wanted: bool,
    process: Process,
    /// The time at which the latest process ended.
    since: Duration,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Process {
    Absent,
    Starting,
    Running(Pid),
}

impl Default for Service {
    fn default() -> Self {
        let launch = Launch { program: programs::CURRENT, arguments: NODE.to_owned(), supervisor: None };
        Self { launch, is_wanted: false, process: Process::Absent, since: Duration::ZERO }
    }
}

impl Node {
    /// Returns the node's command line.
    pub fn launch(&self) -> Launch {
        lock(&self.service).launch.clone()
    }

    /// Sets the command line for the node's next start.
    pub fn set_launch(&self, launch: Launch) {
        lock(&self.service).launch = launch;
    }

    /// Sets the program for the node's next starts and for its commands.
    pub fn set_program(&self, program: &'static str) {
        lock(&self.service).launch.program = program;
    }

    /// Sets the options for the node's next starts, such as a trusted checkpoint.
    pub fn set_start_options(&self, options: &str) {
        lock(&self.service).launch.arguments = format!("{NODE} {options}");
    }

    /// Leaves `--peer` out of the node's next starts, as the manual asks once it has caught up.
    pub(crate) fn forget_first_peers(&self) {
        let launch = &mut lock(&self.service).launch;
        let mut words: Vec<_> = launch.arguments.split_whitespace().collect();
        while let Some(option) = words.iter().position(|word| *word == "--peer") {
            words.drain(option..option + 2);
        }
        launch.arguments = words.join(" ");
    }

    /// Checks whether the node's program is the previous release.
    pub fn is_previous(&self) -> bool {
        self.launch().program == programs::PREVIOUS
    }

    /// Checks whether the node should be running.
    pub fn is_in_service(&self) -> bool {
        lock(&self.service).is_wanted
    }

    /// Returns the time since which the node has had no process, or `None` if it has one.
    pub fn down_since(&self) -> Option<Duration> {
        let service = lock(&self.service);
        (service.process == Process::Absent).then_some(service.since)
    }

    /// Puts the node into service. It returns before the node responds.
    pub fn start(&self) {
        self.change(|service| service.is_wanted = true);
    }

    /// Takes the node out of service with SIGTERM, and waits for its exit.
    pub fn stop(&self) {
        let asked = now();
        let _stopping = self.suffer(Fault::Stop);
        self.change(|service| service.is_wanted = false);
        let process = self.wait(Duration::MAX, |service| service.process != Process::Starting).process;
        if let Process::Running(pid) = process {
            note(format_args!("{} gets SIGTERM", self.name));
            // The process may just have ended.
            let _ = kill_process(pid, Signal::TERM);
        }
        while !self.has_ended_within(STOP_LIMIT) {
            if !self.has_suffered(&[Fault::Freeze], now() - STOP_LIMIT) {
                fail("sigterm", format_args!("{} still runs {:?} after SIGTERM", self.name, now() - asked));
            }
        }
    }

    /// Takes the node out of service by crashing its host, at the given disk operation from now or at once for 0.
    pub fn crash(&self, crash: Crash, operations: u32) -> Result {
        let _crashing = self.suffer(Fault::Crash);
        self.change(|service| service.is_wanted = false);
        if operations > 0 {
            request(&self.name, &Request::Crash(crash, operations))?;
            self.has_ended_within(CRASH_LIMIT);
        }
        // This also cancels a crash that still waits, and ends a process that was just being started.
        loop {
            request(&self.name, &Request::Crash(crash, 0))?;
            if self.has_ended_within(CRASH_LIMIT) {
                return Ok(());
            }
        }
    }

    fn change(&self, change: impl FnOnce(&mut Service)) {
        change(&mut lock(&self.service));
        self.service_changed.notify_all();
    }

    fn wait(&self, limit: Duration, is_done: impl Fn(&Service) -> bool) -> MutexGuard<'_, Service> {
        let waited =
            self.service_changed.wait_timeout_while(lock(&self.service), limit, |service| !is_done(service));
        waited.unwrap_or_else(PoisonError::into_inner).0
    }

    fn has_ended_within(&self, limit: Duration) -> bool {
        self.wait(limit, |service| service.process == Process::Absent).process == Process::Absent
    }

    /// Keeps the node running while it is in service, and judges each exit.
    pub(super) fn manage(&self, output: &PipeWriter) -> ! {
        loop {
            self.wait(Duration::MAX, |service| service.is_wanted).process = Process::Starting;
            let started = now();
            match self.spawn(output).and_then(|child| self.watch(child)) {
                Ok(status) => {
                    // The last lines of the log are still on their way, and a panic among them is reported first.
                    sleep_ms(2);
                    note(format_args!("{} ends with {status}", self.name));
                    if exits::judge(self, status, started) == exits::Next::Retire {
                        self.change(|service| service.is_wanted = false);
                    }
                }
                Err(_) if self.has_suffered(&[Fault::Threads, Fault::Memory, Fault::Crash], started) => {}
                Err(error) => fail("simulator", format_args!("cannot start {}: {error}", self.name)),
            }
            let has_failed = self.is_in_service();
            self.change(|service| (service.process, service.since) = (Process::Absent, now()));
            if has_failed {
                let _down = self.suffer(Fault::Exit);
                count("node: restarted after a failure");
                sleep_ms(RESTART_MS);
            }
        }
    }

    fn spawn(&self, output: &PipeWriter) -> io::Result<Child> {
        let Launch { program, arguments, supervisor } = self.launch();
        let mut command = match supervisor {
            Some(options) => self.command(&format!("supervise {options} -- {program} {arguments}")),
            None => self.command(&arguments),
        };
        command.stdout(output.try_clone()?).stderr(output.try_clone()?);
        on_host(&self.name, || command.spawn())?
    }

    fn watch(&self, mut child: Child) -> io::Result<std::process::ExitStatus> {
        note(format_args!("{} starts", self.name));
        self.change(|service| service.process = Process::Running(Pid::from_child(&child)));
        child.wait()
    }
}
