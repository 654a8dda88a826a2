//! Adds a validator to a running devnet or restarts one, with the commands that the operators of a real
//! network use. Each is printed before it runs.

use crate::control_socket::{self, Request};
use crate::error::DevnetError;
use crate::keys_and_genesis::{keep_identity, write_missing_files};
use crate::manifest::{DevnetValidator, Manifest};
use crate::paths::{account_path, identity_path};
use crate::topology::Plan;
use crate::validator_process::run_program;
use crate::{directory, readiness};
use quorate_genesis::{HotKeys, OwnKeys, member};
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, command_line};
use serde_json::{Value, json};
use std::path::Path;

/// A helper that runs `quorate` commands against a devnet, as an operator would.
struct Operator<'a> {
    dir: &'a Path,
    plan: Plan,
    manifest: Manifest,
    output: Output,
}

fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

impl<'a> Operator<'a> {
    fn new(dir: &'a Path, output: Output) -> Result<Self, DevnetError> {
        control_socket::connect(dir)?;
        Ok(Self { dir, plan: directory::plan_of(dir)?, manifest: Manifest::load(dir)?, output })
    }

    /// Rejects a validator change on a devnet with emulated links, whose proxies know only the validators and
    /// keys that it started with.
    fn check_links(&self) -> Result<(), DevnetError> {
        let why = "a devnet with --delay or --bandwidth cannot add a validator or replace its keys. Start the devnet without these options, make the change, and then start it with them again";
        if self.manifest.has_emulated_links { Err(DevnetError::State(why.to_owned())) } else { Ok(()) }
    }

    fn show(&self, arguments: &[&str]) -> Result<(), DevnetError> {
        Ok(self.output.text(&format!("\n$ quorate {}", command_line(arguments)))?)
    }

    fn run(&self, arguments: &[&str]) -> Result<(), DevnetError> {
        self.show(arguments)?;
        run_program(arguments, !self.output.is_json()).map(drop)
    }

    fn home(&self, index: u16) -> String {
        text(&self.dir.join(Plan::name(index)))
    }

    fn account(&self) -> String {
        text(&account_path(self.dir, self.manifest.accounts.first().map_or("", |account| &account.name)))
    }

    fn is_up(&self, index: u16) -> bool {
        readiness::client(self.plan, index).is_ok_and(|node| node.live().is_ok())
    }

    /// Returns a running validator that is in the validator set and is not catching up.
    fn member(&self) -> Result<&DevnetValidator, DevnetError> {
        let is_member = |validator: &&DevnetValidator| {
            let status = readiness::client(self.plan, validator.index).and_then(|node| node.status());
            status.is_ok_and(|status| status.validator.is_some() && !status.catching_up)
        };
        let none = || {
            DevnetError::State(
                "no validator of the devnet is running and caught up. Start the stopped ones with `quorate \
                 devnet --restart INDEX`"
                    .to_owned(),
            )
        };
        self.manifest.validators.iter().find(is_member).ok_or_else(none)
    }

    /// Returns the JSON output of `quorate validator status`.
    fn status(&self) -> Result<Value, DevnetError> {
        let output = run_program(&["validator", "status", "--json", "--rpc", &self.member()?.rpc], false)?;
        serde_json::from_slice(&output).map_err(|error| DevnetError::State(error.to_string()))
    }

    /// Asks the devnet to start a node that has no ledger yet, and returns its process id.
    fn first_start(&self, index: u16) -> Result<u32, DevnetError> {
        let status = self.status()?;
        let home = self.home(index);
        let options: Vec<_> =
            status["start_with"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        self.show(&[&["node", "--home", &home], &options[..]].concat())?;
        let options = options.into_iter().map(str::to_owned).collect();
        control_socket::start(self.dir, index, &Request::Start { index, options })
    }

    fn report(&self, index: u16, pid: u32, what: &str) -> Result<(), DevnetError> {
        let text = format!("{} {what} (process {pid})", Plan::name(index));
        Ok(self.output.answer(&text, &json!({ "index": index, "pid": pid, "rpc": self.plan.url(index) }))?)
    }

    /// Reports a validator's restart to the user. The command does not wait for the validator to vote, which
    /// may never happen if the peers are down.
    fn report_restart(&self, index: u16, pid: u32) -> Result<(), DevnetError> {
        self.report(index, pid, "is running again, and its API responds")?;
        Ok(self.output.text(&format!(
            "It may still be connecting to its peers or catching up. To check, run: quorate why --rpc {}",
            self.plan.url(index)
        ))?)
    }
}

/// Adds a validator to a running devnet, or completes an interrupted addition.
///
/// # Errors
/// Fails if no devnet runs in the directory, or if one of the commands fails.
pub fn join(dir: &Path, output: Output) -> Result<(), DevnetError> {
    let operator = Operator::new(dir, output)?;
    operator.check_links()?;
    let status = operator.status()?;
    let plan = operator.plan;
    // The key `seats` lists the current validators.
    let validators = status["seats"].as_array().map_or(&[][..], Vec::as_slice);
    let is_validator =
        |index: &u16| validators.iter().any(|validator| validator["name"] == Plan::name(*index));
    let approvals = |index| dir.join(Plan::name(index)).join("approvals");
    let interrupted = plan.indices().last().filter(|last| approvals(*last).exists() && !is_validator(last));
    let index = interrupted.map_or_else(|| plan.with_added_validator().map(|_| plan.validators), Ok)?;
    let name = Plan::name(index);
    let home = operator.home(index);
    let descriptor = member::card_path(Path::new(&home));
    if !descriptor.exists() {
        operator.run(&[
            "keys",
            "new",
            "--home",
            &home,
            "--name",
            &name,
            "--address",
            &plan.p2p(index).to_string(),
        ])?;
    }
    write_missing_files(dir, plan, index)?;
    // The devnet keeps a copy of each identity key outside its validator's directory.
    keep_identity(dir, index)?;
    let directory = approvals(index);
    let rpc = &operator.member()?.rpc;
    std::fs::create_dir_all(&directory).map_err(DevnetError::file("create the directory", &directory))?;
    let mut arguments = Vec::new();
    for member in plan.indices().filter(is_validator) {
        if !operator.is_up(member) {
            arguments.extend(["--without".to_owned(), Plan::name(member)]);
            continue;
        }
        let own = operator.home(member);
        let out = text(&directory.join(Plan::name(member) + ".yes"));
        let descriptor = text(&descriptor);
        let identity = text(&identity_path(dir, member));
        operator.run(&[
            "validator",
            "approve",
            &descriptor,
            "--home",
            &own,
            "--identity",
            &identity,
            "--out",
            &out,
            "--rpc",
            rpc,
        ])?;
        arguments.push(out);
    }
    let running = operator.manifest.validators.get(usize::from(index)).filter(|_| operator.is_up(index));
    let pid = running.map_or_else(|| operator.first_start(index), |validator| Ok(validator.pid))?;
    let key = operator.account();
    let rpc = plan.url(index);
    let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
    operator.run(
        &[&["validator", "join"], &arguments[..], &["--home", &home, "--key", &key, "--rpc", &rpc]].concat(),
    )?;
    std::fs::remove_dir_all(&directory).map_err(DevnetError::file("delete", &directory))?;
    output.text("")?;
    operator.report(index, pid, &format!("has joined the validator set, and serves its API at {rpc}"))
}

/// Checks whether a validator has lost its keys or their vote log (double-sign protection).
fn is_wiped(home: &Path) -> bool {
    let found = HotKeys::found(home);
    found.is_ok_and(|keys| {
        keys.iter().any(|keys| keys.files().is_lost()) || keys.is_empty() && OwnKeys::load(home).is_err()
    })
}

/// Restarts a validator and returns when it serves clients. A validator whose directory was deleted gets new keys first.
///
/// # Errors
/// Fails if no devnet runs in the directory, or if the validator is still running or does not start.
pub fn restart(dir: &Path, index: u16, output: Output) -> Result<(), DevnetError> {
    let operator = Operator::new(dir, output)?;
    let home = operator.home(index);
    if index >= operator.plan.validators || !is_wiped(Path::new(&home)) || operator.is_up(index) {
        return operator.report_restart(index, control_socket::start(dir, index, &Request::Restart(index))?);
    }
    operator.check_links()?;
    output.text(&format!(
        "{} has lost its keys or its vote log, so it gets new keys before it restarts",
        Plan::name(index)
    ))?;
    write_missing_files(dir, operator.plan, index)?;
    let identity = text(&identity_path(dir, index));
    let key = operator.account();
    let rpc = &operator.member()?.rpc;
    operator.run(&[
        "validator",
        "renew",
        "--home",
        &home,
        "--identity",
        &identity,
        "--key",
        &key,
        "--rpc",
        rpc,
    ])?;
    operator.report_restart(index, operator.first_start(index)?)
}
