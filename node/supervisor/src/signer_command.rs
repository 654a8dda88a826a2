//! The supervisor's requests to a remote signer's directory, which it sends through the operator's `--signer-command`.
//!
//! They never pass through the node or its connection to the signer, so a compromised node can neither make nor change them.
//! `signer_maintenance.rs` is the other end. A *ticket* is the secret that admits one node to the signer. Each recovery
//! replaces it, and puts it among the *clean copies*, which are the trusted files from which the node starts.

use crate::error::SupervisorError;
use crate::processes::{HelperProcess, shell};
use crate::signer_maintenance::{Request, Task};
use crate::supervisor::{Awaited, Interruption, Supervisor};
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use quorate_signer::NodeTicket;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::time::Duration;

/// The timeout of the command. It is short, because the node is stopped while its ticket is replaced.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
const NOT_ADMITTED: &str = "cannot replace the node's ticket for the remote signer";

impl Supervisor {
    pub(crate) const fn has_signer(&self) -> bool {
        self.options.signer_command.is_some()
    }

    /// Runs one task in the signer's directory, and returns its result.
    pub(crate) fn ask_signer<T: DeserializeOwned>(&self, task: Task) -> Awaited<T> {
        let line = self.options.signer_command.as_deref().ok_or("there is no --signer-command")?;
        let request = json!(Request { identity: self.memory.validator.identity, task }).to_string();
        let helper =
            HelperProcess::start(shell(line), request.as_bytes()).map_err(|error| error.to_string())?;
        match helper.answer_within(COMMAND_TIMEOUT) {
            Some((status, answer)) if status.success() => serde_json::from_slice(&answer).map_err(|_| {
                "the --signer-command must print only the output of `quorate supervise --signer-home DIR`"
                    .to_owned()
            }),
            Some((status, _)) => {
                Err(format!("the --signer-command exited with {status}. The supervisor's log has its error"))
            }
            None => {
                Err(format!("the --signer-command did not finish within {} s", COMMAND_TIMEOUT.as_secs()))
            }
        }
    }

    /// Makes sure that the clean copies include a ticket if, and only if, the node has a remote signer. The first ticket also
    /// tests the command.
    pub(crate) fn prepare_ticket(&self) -> Result<(), SupervisorError> {
        let path = self.directory.clean().join(NodeTicket::FILE);
        match (self.has_signer(), path.exists()) {
            (true, false) => self
                .replace_ticket()?
                .map_err(|why| SupervisorError::Invalid(format!("{NOT_ADMITTED}: {why}"))),
            (false, true) => std::fs::remove_file(&path).map_err(SupervisorError::file("remove", &path)),
            _ => Ok(()),
        }
    }

    /// Locks every earlier node out of the remote signer, if there is one. No process of the node may be running, because it
    /// could read the new ticket.
    pub(crate) fn replace_ticket(&self) -> Result<Awaited<()>, SupervisorError> {
        if !self.has_signer() {
            return Ok(Ok(()));
        }
        let ticket = NodeTicket::generate();
        let path = self.directory.clean().join(NodeTicket::FILE);
        let admitted = self.ask_signer::<()>(Task::Admit(ticket.fingerprint()));
        if admitted.is_ok() {
            replace(&path, ticket.as_bytes())?;
            self.sandbox().share(&path, 0o440)?;
        }
        Ok(admitted)
    }

    /// Waits until the command works again after [`Self::replace_ticket`] has failed. It renews the old ticket, with which the
    /// node votes meanwhile, because the signer may have replaced it before the failure.
    pub(crate) fn wait_for_signer_command(&mut self) -> Result<(), Interruption> {
        let Some(old) = NodeTicket::read(&self.directory.clean())? else { return Ok(self.prepare_ticket()?) };
        self.retry(NOT_ADMITTED, |this| Ok(this.ask_signer(Task::Admit(old.fingerprint()))))
    }
}
