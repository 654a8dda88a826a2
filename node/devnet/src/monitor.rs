//! The devnet's main loop. It reports validators that exit, restarts them on request, and stops all of them at the end.

use crate::control_socket::{self, Answer, Request};
use crate::directory::DevnetDirectory;
use crate::emulated_links::Links;
use crate::error::DevnetError;
use crate::manifest::{Manifest, load_genesis};
use crate::private_data::PrivateSetup;
use crate::private_start::{PrivateStart, Progress};
use crate::readiness::{self, Report};
use crate::ready_message;
use crate::topology::Plan;
use crate::upgrade::Votes;
use crate::validator_process::{self, Validator};
use futures::future::{join_all, select_all};
use quorate_genesis::Genesis;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_platform::signals::stop_signals;
use serde_json::json;
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::time::Duration;
use tokio::net::{UnixListener, UnixStream};

/// How long validators may take to stop before they are killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a stopping devnet tries to find its primary.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a restart request waits for the validator's old process to exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

/// The monitor of a running devnet, which owns the validator processes.
pub(crate) struct Monitor<'a> {
    directory: &'a DevnetDirectory,
    plan: Plan,
    links: Option<Links>,
    genesis: Genesis,
    private: Option<PrivateSetup>,
    output: Output,
    program: PathBuf,
    validators: Vec<Validator>,
    control: UnixListener,
    ready: bool,
}

impl<'a> Monitor<'a> {
    /// Starts all validators; must be called inside a runtime.
    pub(crate) fn start(
        directory: &'a DevnetDirectory,
        plan: Plan,
        links: Option<Links>,
        output: Output,
    ) -> Result<Self, DevnetError> {
        let genesis = load_genesis(directory)?;
        let private = PrivateSetup::load(&directory.absolute, plan)?;
        let program = validator_process::program()?;
        let control = control_socket::listen(&directory.absolute)?;
        let mut validators = Vec::new();
        for index in plan.indices() {
            let options = proxy_options(links.as_ref(), directory, index);
            let ethereum = free_ethereum_address(plan, index, output);
            let validator = Validator::start(&program, &directory.absolute, index, ethereum, &options)?;
            output.progress(&format!(
                "started {} (process {}), logging to {}",
                Plan::name(index),
                validator.pid,
                directory.given.join(Plan::name(index)).join("node.log").display()
            ));
            validators.push(validator);
        }
        let monitor = Self {
            directory,
            plan,
            links,
            genesis,
            private,
            output,
            program,
            validators,
            control,
            ready: false,
        };
        monitor.manifest().write(directory)?;
        Ok(monitor)
    }

    fn manifest(&self) -> Manifest {
        let manifest = Manifest::new(&self.genesis, self.directory, self.plan, &self.validators);
        Manifest { has_emulated_links: self.links.is_some(), private: self.private.clone(), ..manifest }
    }

    /// Monitors the validators until a stop signal arrives or too few of them start. All have exited when it
    /// returns. If `votes` is set, the validators first vote for that protocol upgrade and those settings.
    pub(crate) async fn run(mut self, votes: Option<Votes>) -> Result<(), DevnetError> {
        let watched = self.watch(votes).await;
        control_socket::close(&self.directory.absolute);
        self.stop().await;
        watched
    }

    async fn watch(&mut self, votes: Option<Votes>) -> Result<(), DevnetError> {
        let mut stop = std::pin::pin!(stop_signals()?.received());
        let private = self.private.clone().map(|setup| PrivateStart::new(setup, self.genesis.chain_id()));
        let mut reports = readiness::watch(self.plan, votes, private)
            .map_err(DevnetError::system("cannot start a thread"))?;
        loop {
            tokio::select! {
                () = &mut stop => return Ok(()),
                (index, status) = first_ended(&mut self.validators) => self.on_ended(index, &status)?,
                Some(report) = reports.recv() => self.on_report(report)?,
                connection = self.control.accept() => {
                    let failed = "cannot accept a connection on the devnet's control socket";
                    let (stream, _) = connection.map_err(DevnetError::system(failed))?;
                    self.on_connection(stream).await?;
                }
            }
        }
    }

    fn on_report(&mut self, report: Report) -> Result<(), DevnetError> {
        match report {
            Report::Waiting { ready, quorum } => {
                let all = self.plan.validators;
                self.output.progress(&format!(
                    "waiting for a quorum: {ready} of {all} validators are ready, and {quorum} are needed"
                ));
                Ok(())
            }
            Report::NotUpgraded(cause) => Err(DevnetError::State(format!(
                "cannot vote for protocol version 4 and its settings: {cause}"
            ))),
            Report::Private(Progress::Waiting(condition)) => {
                self.output.progress(&format!("waiting for {condition}"));
                Ok(())
            }
            Report::Private(Progress::Failed(cause)) => Err(DevnetError::State(format!(
                "cannot set up private data: {cause}. Start again, or pass --fresh to delete the devnet and start over"
            ))),
            Report::Private(Progress::Done { connected: false }) => {
                self.output.progress(
                    "warning: the members' vaults have not reached each other. To see why, run `quorate private status`",
                );
                self.on_report(Report::Ready)
            }
            Report::Ready | Report::Private(Progress::Done { connected: true }) => {
                self.ready = true;
                let manifest = self.manifest();
                let explorer =
                    manifest.validators.first().map(|validator| format!("{}/explorer", validator.rpc));
                let json = json!({ "event": "ready", "explorer": explorer, "devnet": manifest });
                Ok(self.output.answer(&ready_message::ready(&manifest, self.directory), &json)?)
            }
        }
    }

    /// Reports that a validator has exited, and leaves the restart to the user. Fails if too few validators
    /// remain for the devnet to finish starting.
    fn on_ended(&self, index: u16, status: &str) -> Result<(), DevnetError> {
        let name = Plan::name(index);
        let restart = ready_message::restart(self.directory, index);
        let text = format!("{name} exited ({status}). To restart it, run: {restart}");
        self.output.answer(
            &text,
            &json!({ "event": "ended", "index": index, "status": status, "restart": restart }),
        )?;
        let running = self.validators.iter().filter(|validator| validator.is_running()).count();
        if self.ready || running >= self.plan.quorum() {
            return Ok(());
        }
        let log = self.validators.get(usize::from(index)).map(Validator::log).unwrap_or_default();
        let tail = validator_process::log_tail(&log);
        Err(DevnetError::State(format!(
            "{name} exited ({status}) during startup, and too few validators remain for a quorum. {tail}"
        )))
    }

    async fn on_connection(&mut self, mut stream: UnixStream) -> Result<(), DevnetError> {
        let answer = match control_socket::read(&mut stream).await {
            Some(Request::Restart(index)) => self.restart(index, &[]).await?,
            Some(Request::Start { index, options }) if index == self.plan.validators => {
                self.grow(&options).unwrap_or_else(|error| Answer::Refused(error.to_string()))
            }
            Some(Request::Start { index, options }) => self.restart(index, &options).await?,
            None => Answer::Refused(
                "the running devnet could not parse the request. Check that it runs the same release as \
                 this command"
                    .to_owned(),
            ),
        };
        control_socket::answer(&mut stream, &answer).await;
        Ok(())
    }

    /// Starts an additional validator and adds it to the devnet.
    fn grow(&mut self, options: &[String]) -> Result<Answer, DevnetError> {
        let index = self.plan.validators;
        let plan = self.plan.with_added_validator()?;
        let ethereum = free_ethereum_address(plan, index, self.output);
        let validator = Validator::start(&self.program, &self.directory.absolute, index, ethereum, options)?;
        self.directory.mark_generated(plan)?;
        let pid = validator.pid;
        let rpc = plan.url(index);
        self.plan = plan;
        self.validators.push(validator);
        self.manifest().write(self.directory)?;
        let text = format!("started {} (process {pid}) with its API at {rpc}", Plan::name(index));
        self.output.answer(&text, &json!({ "event": "added", "index": index, "pid": pid, "rpc": rpc }))?;
        Ok(Answer::Started { pid, plan })
    }

    async fn restart(&mut self, index: u16, options: &[String]) -> Result<Answer, DevnetError> {
        let Some(validator) = self.validators.get_mut(usize::from(index)) else {
            let last = self.plan.validators - 1;
            return Ok(Answer::Refused(format!(
                "there is no validator {index} in this devnet. The highest index is {last}"
            )));
        };
        // A user who has just killed the process may request the restart before its exit is noticed.
        if validator.is_running() && tokio::time::timeout(EXIT_TIMEOUT, validator.ended()).await.is_err() {
            let pid = validator.pid;
            return Ok(Answer::Refused(format!(
                "{} is running (process {pid}), so it cannot be restarted. Stop that process first",
                Plan::name(index)
            )));
        }
        let peers = proxy_options(self.links.as_ref(), self.directory, index);
        if let Err(error) = validator.start_again(&self.program, &[options, &peers].concat()) {
            return Ok(Answer::Refused(error.to_string()));
        }
        let pid = validator.pid;
        self.manifest().write(self.directory)?;
        let text = format!("restarted {} (process {pid})", Plan::name(index));
        self.output.answer(&text, &json!({ "event": "restarted", "index": index, "pid": pid }))?;
        Ok(Answer::Started { pid, plan: self.plan })
    }

    async fn stop(&mut self) {
        self.output.progress("stopping the validators");
        // The primary stops last. One that still sees the others would start a view change that nobody joins. After a restart,
        // it could then not vote until the next view change.
        let plan = self.plan;
        let lookup = tokio::task::spawn_blocking(move || readiness::primary(plan));
        let primary = tokio::time::timeout(LOOKUP_TIMEOUT, lookup).await.ok().and_then(Result::ok).flatten();
        self.stop_all_except(primary).await;
        self.stop_all_except(None).await;
    }

    async fn stop_all_except(&mut self, spared: Option<u16>) {
        let must_stop =
            |validator: &&mut Validator| validator.is_running() && Some(validator.index) != spared;
        let ended = join_all(self.validators.iter_mut().filter(must_stop).map(|validator| {
            validator.terminate();
            validator.ended()
        }));
        if tokio::time::timeout(STOP_TIMEOUT, ended).await.is_err() {
            for validator in self.validators.iter_mut().filter(must_stop) {
                self.output.progress(&format!(
                    "{} did not stop within 10 seconds, so it is being killed",
                    Plan::name(validator.index)
                ));
                validator.kill().await;
            }
        }
    }
}

/// Returns the options that make a validator dial its peers through the emulated links, if there are any.
fn proxy_options(links: Option<&Links>, directory: &DevnetDirectory, index: u16) -> Vec<String> {
    links.map(|links| links.node_options(&directory.absolute, index)).unwrap_or_default()
}

/// Returns the address for a validator's Ethereum API, unless it is in use. Other development tools use the same default port,
/// and that must not stop the devnet.
fn free_ethereum_address(plan: Plan, index: u16, output: Output) -> Option<SocketAddr> {
    let address = plan.ethereum(index)?;
    let Err(error) = TcpListener::bind(address) else { return Some(address) };
    output.progress(&format!(
        "warning: {} cannot serve the Ethereum API on {address}: {error}. To choose other ports, use --ethereum-port",
        Plan::name(index)
    ));
    None
}

/// Waits until a validator exits, and returns its index and exit status. Never completes if none is running.
async fn first_ended(validators: &mut [Validator]) -> (u16, String) {
    select_all(validators.iter_mut().map(|validator| Box::pin(validator.ended()))).await.0
}
