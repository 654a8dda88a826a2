//! Runs `quorate files serve`, and sends it WebDAV requests.

use super::history::{Effect, Operation};
use super::network_options;
use crate::Result;
use crate::world::World;
use crate::world::programs::{self, CURRENT, LOGS};
use crate::world::timeline::{count, fail, note, now, sleep_ms, wait_until};
use base64::prelude::{BASE64_STANDARD, Engine};
use quorate_kernel::Random;
use quorate_kernel::control::on_host;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File, Permissions};
use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::time::Duration;
use std::{fmt, thread};

/// The time limit of a request, which is longer than the relay's `--patience`.
const REQUEST_LIMIT: Duration = Duration::from_secs(6);
/// The time in which a relay must obey SIGTERM, even if it waits for nodes that do not respond.
const STOP_LIMIT: Duration = Duration::from_secs(90);
const PASSWORD: &str = "open sesame";

/// A request about the files with these numbers.
#[derive(Clone, Copy, Debug)]
pub(super) enum Request {
    Get(usize),
    /// Writes the contents of a version, which no other request writes.
    Put(usize, u64),
    Move(usize, usize),
    Delete(usize),
}

/// A relay, whose process is started again after it has ended.
pub(super) struct Relay {
    host: String,
    address: SocketAddr,
    options: String,
    agent: ureq::Agent,
    process: Option<Child>,
    /// The time at which the latest process was started.
    started: Duration,
}

impl fmt::Display for Relay {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "the relay on {}", self.host)
    }
}

impl Relay {
    pub(super) fn new(host: &str, address: Ipv4Addr, options: String) -> Self {
        let config =
            ureq::Agent::config_builder().allow_non_standard_methods(true).http_status_as_error(false);
        let agent = config.timeout_global(Some(REQUEST_LIMIT)).build().into();
        let address = (address, 26900).into();
        Self { host: host.to_owned(), address, options, agent, process: None, started: Duration::ZERO }
    }

    /// Starts a process unless one is running. It returns before the relay responds.
    pub(super) fn keep_running(&mut self, world: &World, random: &mut Random) -> Result {
        if !self.has_ended() {
            return Ok(());
        }
        let password_file = format!("/tmp/relay-{}.password", self.host);
        fs::write(&password_file, PASSWORD)?;
        fs::set_permissions(&password_file, Permissions::from_mode(0o600))?;
        let line = format!(
            "files serve --password-file {password_file} --listen {} {} {}",
            self.address,
            self.options,
            network_options(world, random)
        );
        let log = File::options().append(true).create(true).open(self.log())?;
        let mut command = programs::command(CURRENT, Path::new("/tmp"), &line);
        command.stdout(log.try_clone()?).stderr(log);
        note(format_args!("{self} starts"));
        self.started = now();
        // The host may lack threads or memory.
        self.process = on_host(&self.host, || command.spawn())?.ok();
        Ok(())
    }

    pub(super) fn kill(&mut self) {
        self.signal(Signal::KILL);
        self.await_end();
    }

    /// Sends a request, and kills or stops the relay at about the time of its commit.
    pub(super) fn send_and_end(&mut self, request: Request, random: &mut Random) -> Option<Operation> {
        let signal = if random.chance(0.7) { Signal::KILL } else { Signal::TERM };
        let delay = Duration::from_micros(random.below(5_000));
        let operation = thread::scope(|scope| {
            scope.spawn(|| {
                thread::sleep(delay);
                self.signal(signal);
            });
            self.send(request)
        });
        count("folder: relay interrupted");
        self.await_end();
        operation
    }

    /// Sends a request. Returns `None` if it has certainly neither changed nor shown a file.
    pub(super) fn send(&self, request: Request) -> Option<Operation> {
        let start = now();
        let response = self.call(request);
        let status = response.as_ref().map(|(status, _)| *status);
        if !matches!(request, Request::Get(_)) {
            note(format_args!("{self} answers {request:?} with {status:?}"));
        }
        count(format_args!(
            "folder: status {}",
            status.map_or("none".to_owned(), |status| status.to_string())
        ));
        let (effect, is_certain) = match (request, response) {
            (Request::Get(file), Ok((200, body))) => (Effect::Read(file, Some(self.version_of(&body))), true),
            (Request::Get(file) | Request::Delete(file) | Request::Move(file, _), Ok((404, _))) => {
                (Effect::Read(file, None), true)
            }
            (Request::Get(_), _) | (_, Ok((409 | 412, _))) => return None,
            (_, Err(ureq::Error::Io(error))) if error.kind() == ErrorKind::ConnectionRefused => return None,
            (Request::Put(file, version), other) => (Effect::Write(file, version), is_success(&other)),
            (Request::Move(from, to), other) => (Effect::Move(from, to), is_success(&other)),
            (Request::Delete(file), other) => (Effect::Delete(file), is_success(&other)),
        };
        if let (Request::Get(_), Effect::Read(file, version)) = (request, effect) {
            note(format_args!("{self} finds {version:?} in file {file}"));
        }
        Some(Operation {
            effect,
            start,
            end: is_certain.then(now),
            process: (self.address, self.started),
            is_strict: self.options.contains("--strict"),
        })
    }

    fn call(&self, request: Request) -> std::result::Result<(u16, String), ureq::Error> {
        let url = |file| format!("http://{}/file-{file}", self.address);
        let login = format!("Basic {}", BASE64_STANDARD.encode(format!("any:{PASSWORD}")));
        let to = |method, file| {
            ureq::http::Request::builder().method(method).uri(url(file)).header("Authorization", &login)
        };
        let http = match request {
            Request::Get(file) => to("GET", file).body(String::new()),
            Request::Put(file, version) => to("PUT", file).body(contents(version)),
            Request::Move(from, target) => {
                to("MOVE", from).header("Destination", url(target)).body(String::new())
            }
            Request::Delete(file) => to("DELETE", file).body(String::new()),
        };
        let mut response = self.agent.run(http?)?;
        let body = response.body_mut().read_to_vec()?;
        Ok((response.status().as_u16(), String::from_utf8_lossy(&body).into_owned()))
    }

    fn version_of(&self, body: &str) -> u64 {
        let version = body.lines().next().and_then(|line| line.trim().parse().ok());
        version.filter(|version| contents(*version) == body).unwrap_or_else(|| {
            fail(
                "wrong-file",
                format_args!("{self} returns {} bytes that nobody has written: {body:.80}", body.len()),
            )
        })
    }

    fn log(&self) -> PathBuf {
        Path::new(LOGS).join(format!("relay-{}.log", self.host))
    }

    fn signal(&self, signal: Signal) {
        if let Some(process) = &self.process {
            note(format_args!("{self} gets {signal:?}"));
            // The process may just have ended.
            let _ = kill_process(Pid::from_child(process), signal);
        }
    }

    fn await_end(&mut self) {
        sleep_ms(1);
        if !wait_until(STOP_LIMIT, || self.has_ended()) {
            fail("sigterm", format_args!("{self} still runs {STOP_LIMIT:?} after a signal"));
        }
    }

    /// Checks whether there is no process, and fails if the last one has panicked.
    fn has_ended(&mut self) -> bool {
        if self.process.take_if(|process| !matches!(process.try_wait(), Ok(None))).is_some() {
            let log = fs::read_to_string(self.log()).unwrap_or_default();
            if let Some(panic) = programs::find_panic(&log) {
                fail("panic", format_args!("{self}: {panic:.300}"));
            }
        }
        self.process.is_none()
    }
}

fn is_success(response: &std::result::Result<(u16, String), ureq::Error>) -> bool {
    matches!(response, Ok((200..300, _)))
}

/// Returns the contents of a version. Some are longer than one chunk.
fn contents(version: u64) -> String {
    format!("{version:15}\n").repeat(if version % 11 == 4 { 1_100 } else { 1 })
}
