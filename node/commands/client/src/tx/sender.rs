//! Signs transactions with an account's keys, and sends them through the SDK.

use super::builder::unsigned_body;
use super::checks::{
    check_callee, check_closures, check_grants, check_transfers, failure_of, simulation_advice,
};
use super::file::{add_signatures, to_transaction};
use super::hold_checks::{check_holds, claimed_hold};
use super::repetition::{check_pending, check_references};
use super::report::receipt;
use crate::error::{Error, reject};
use crate::links::name;
use crate::receipts::failure_with_advice;
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use quorate_abi::Abi;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_rpc_client::ClientError;
use quorate_rpc_client::types::block::{CommittedView, Outcome, ReceiptView};
use quorate_rpc_client::types::idempotency::{IdempotencyKey, protect, unique_marker};
use quorate_sdk::{Account, Approvals, ErrorKind, Sending, Sent, TransactionFile, find_mistakes};
use quorate_types::contracts::SERVICE;
use quorate_types::{
    AccountId, ChainId, Instruction, Nonce, PublicKey, Step, TransactionBody, TransactionId,
};
use std::future::ready;
use std::sync::mpsc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

/// The next step for a sender whose keys are not enough.
const COLLECT: &str =
    "If a key is on another machine, collect the signatures in a file with `quorate tx … --out FILE`.";

/// An account with the keys that sign its transactions, which can include those of other parties and of a sponsor.
pub(crate) struct Sender<'a> {
    session: &'a Session,
    chain: ChainId,
    account: Account,
    keys: &'a [OpenKey],
    /// The ABI that decodes the error of a failed simulation.
    pub abi: Option<&'a Abi>,
}

impl<'a> Sender<'a> {
    /// Creates a sender for the node's chain. Fails if `chain` or the session's genesis document names another.
    pub(crate) fn new(
        session: &'a Session,
        account: AccountId,
        keys: &'a [OpenKey],
        chain: Option<ChainId>,
    ) -> Result<Self, Error> {
        let chain = session.chain_id(chain, "--chain-id")?;
        let account = session.sdk()?.account_at(account, Vec::new());
        Ok(Self { session, chain, account, keys, abi: None })
    }

    /// Returns a body that lacks only its nonce and gas limits. Of all transactions with one `key`, at most one succeeds.
    pub(crate) fn body(
        &self,
        mut steps: Vec<Step>,
        key: Option<&IdempotencyKey>,
    ) -> Result<TransactionBody, Error> {
        if !steps.is_empty() {
            // ECDSA keys and external signers are deterministic, so two commands with equal steps would create the same transaction.
            let is_deterministic = self.keys.is_empty() || self.keys.iter().any(|key| key.secret().is_none());
            let random = is_deterministic.then(getrandom::u64).transpose()?;
            steps = protect(self.account.address(), steps, key, random).or_else(reject)?;
        }
        unsigned_body(self.chain, self.account.address(), steps)
    }

    /// Returns a body that does nothing but use up a nonce.
    pub(super) fn empty_body(&self) -> Result<TransactionBody, Error> {
        unsigned_body(self.chain, self.account.address(), vec![unique_marker(getrandom::u64()?)])
    }

    /// Completes and signs a body for other signers, with `nonce` or else the account's next one. Nothing is sent.
    pub(crate) fn prepare(
        &self,
        body: &TransactionBody,
        nonce: Option<Nonce>,
    ) -> Result<TransactionFile, Error> {
        self.check(body, nonce)?;
        if claimed_hold(body).is_some() {
            self.session.user.warn("the transaction file shows the preimage to everybody who can read it");
        }
        let nonce = nonce.map_or_else(|| run(self.account.next_nonce()), Ok);
        let numbered =
            TransactionBody { nonce: nonce.map_err(|error| self.explain(body, error))?, ..body.clone() };
        let complete =
            run(self.session.sdk()?.with_gas(&numbered, |simulated| self.inspect(body, simulated)));
        self.sign(body, complete.map_err(|error| self.explain(body, error))?)
    }

    /// Signs and sends a body. Unless `nonce` is given, it signs again if another transaction has taken the nonce first. A
    /// body with an idempotency key is waited for, unless it is a replacement. A transaction that was committed but has failed
    /// is an [`Error::Sdk`].
    pub(crate) fn send(
        &self,
        body: &TransactionBody,
        nonce: Option<Nonce>,
        wait: bool,
    ) -> Result<Sent, Error> {
        self.check(body, nonce)?;
        for mistake in find_mistakes(&body.instructions) {
            self.session.user.confirm_risk(&mistake, "Send it anyway?")?;
        }
        if nonce.is_none() && body.instructions.iter().any(|step| step.instruction.gas_limit().is_some()) {
            // This reports a missing account before a simulation does. The SDK keeps the nonces that it fetches here for the send
            // below.
            run(self.account.pending_nonces()).map_err(|error| self.explain(body, error))?;
        }
        // This keeps the delayed message of `announce_wait` alive until the function returns.
        let mut notice = None;
        let mut signed: Option<TransactionFile> = None;
        let mut sign = |complete| {
            let transaction =
                to_transaction(signed.insert(self.sign(body, complete)?).clone(), self.session)?;
            if wait || IdempotencyKey::of(body).is_some() {
                notice.replace(announce_wait(self.session, transaction.id())?);
            }
            Ok::<_, Error>(transaction)
        };
        let inspect = |simulated: &ReceiptView| self.inspect(body, simulated);
        let sent =
            self.account.send_with(body, sending(nonce, wait), inspect, |complete| ready(sign(complete)));
        let verdict = run(sent).map_err(|error| self.explain(body, error));
        let Some(file) = signed else { return verdict };
        verdict.map_err(|error| with_approvals(self.session, &file, error, |_| vec![COLLECT.to_owned()]))
    }

    /// Sends a body, and returns its place in the chain once it has succeeded.
    pub(super) fn commit(
        &self,
        body: &TransactionBody,
        nonce: Option<Nonce>,
    ) -> Result<CommittedView, Error> {
        let committed = receipt(self.send(body, nonce, true))?.committed;
        if committed.receipt.status == Outcome::Success {
            return Ok(committed);
        }
        let reason = committed.receipt.error.map(failure_with_advice).unwrap_or_default();
        Err(Error::ReceiptFailed { height: committed.height.0, reason })
    }

    fn signers(&self) -> Vec<PublicKey> {
        self.keys.iter().map(OpenKey::public).collect()
    }

    fn check(&self, body: &TransactionBody, nonce: Option<Nonce>) -> Result<(), Error> {
        check_transaction(self.session, body, self.signers())?;
        // With a given nonce, the user decides whether an earlier attempt can be committed too.
        if nonce.is_none() {
            check_pending(self.session, body)?;
        }
        check_holds(self.session, body)?;
        check_closures(self.session, &body.instructions)?;
        check_transfers(&self.session.node, &body.instructions)
    }

    /// Checks a body after its first simulation. The simulation comes first, because it gives the better error if the chain has
    /// contracts turned off.
    fn inspect(&self, body: &TransactionBody, simulated: &ReceiptView) -> Result<(), Error> {
        check_callee(&self.session.node, &body.instructions)?;
        check_grants(simulated)
    }

    /// Signs `complete`, which is `body` with its nonce and gas limits.
    fn sign(&self, body: &TransactionBody, complete: TransactionBody) -> Result<TransactionFile, Error> {
        if complete.instructions != body.instructions {
            let gas: u64 = complete.instructions.iter().filter_map(|step| step.instruction.gas_limit()).sum();
            self.session.user.progress(&format!("the gas limit is {gas}, from a simulation"));
        }
        run(self.session.sdk()?.check_consent(&complete, &self.signers()))?;
        let mut file = TransactionFile::new(self.chain, complete);
        add_signatures(&mut file, self.keys).map(|()| file)
    }

    /// Adds the cause and the next step to the error of a failed simulation or of a sender without an account.
    fn explain(&self, body: &TransactionBody, error: Error) -> Error {
        match error {
            Error::Sdk(error) if let Some(receipt) = error.simulation() => {
                let advice = simulation_advice(&body.instructions, &receipt);
                Error::Usage(format!(
                    "the transaction was not sent, because it fails in a simulation: {}{advice}",
                    failure_of(&self.session.node, body.account, &body.instructions, &receipt, self.abi)
                ))
            }
            Error::Client(ClientError::Rpc(mut error)) if error.reason() == "not_found" => {
                error.message = format!(
                    "{}. Check --key, --account and --rpc, or ask an admin to register {} with `quorate tx register-account`",
                    error.message,
                    name(body.account)
                );
                ClientError::Rpc(error).into()
            }
            error => error,
        }
    }
}

/// Sends one instruction by itself, and returns its place in the chain once it has succeeded.
pub fn commit(
    session: &Session,
    account: AccountId,
    keys: &[OpenKey],
    instruction: Instruction,
) -> Result<CommittedView, Error> {
    let sender = Sender::new(session, account, keys, None)?;
    sender.commit(&unsigned_body(sender.chain, account, vec![instruction.into()])?, None)
}

/// Sends a transaction file that has its signatures. Sending it again is safe.
pub(super) fn submit(session: &Session, file: &TransactionFile, wait: bool) -> Result<Sent, Error> {
    let sdk = session.sdk()?;
    check_transaction(session, &file.body, file.keys())?;
    check_holds(session, &file.body).map_err(|error| match error {
        Error::Usage(refusal) => Error::Usage(format!(
            "{refusal}. If the file was submitted before, that copy can still commit. Check its id with `quorate tx status`"
        )),
        other => other,
    })?;
    // An account's first signature can let its organisation manage it. Wallets and offline signers cannot check that.
    run(sdk.check_consent(&file.body, &file.keys()))?;
    let transaction = to_transaction(file.clone(), session)?;
    let _notice = wait.then(|| announce_wait(session, transaction.id())).transpose()?;
    let verdict = run(sdk.send_signed(&transaction, sending(None, wait)));
    verdict.map_err(|error| with_approvals(session, file, error, Approvals::warnings))
}

/// Runs the checks that apply both to new steps and to a signed file.
fn check_transaction(
    session: &Session,
    body: &TransactionBody,
    signers: Vec<PublicKey>,
) -> Result<(), Error> {
    let calls_service =
        body.instructions.iter().any(|step| step.instruction.called_address() == Some(SERVICE));
    match run(session.sdk()?.check_transaction(body, signers)) {
        Err(Error::Sdk(refusal)) if refusal.reason().is_some() => Err(explain_refusal(Error::Sdk(refusal))),
        Err(Error::Sdk(refusal)) if calls_service && refusal.kind() == ErrorKind::InvalidInput => {
            Err(Error::Usage(format!(
                "{refusal}. That starts a service only if they run a program that contains it. `quorate service status` \
                 shows the services of a node's program"
            )))
        }
        checked => checked.and_then(|()| check_references(session, body)),
    }
}

/// Adds the count of approvals, such as "1 of 2", and `advice` to a node's rejection of a transaction's signatures.
fn with_approvals(
    session: &Session,
    file: &TransactionFile,
    mut error: Error,
    advice: fn(&Approvals) -> Vec<String>,
) -> Error {
    if let Error::Client(ClientError::Rpc(rejection)) = &mut error
        && rejection.reason() == "unauthorised"
        && let Ok(approvals) = session.sdk().and_then(|sdk| run(sdk.approvals(file)))
    {
        let counts = approvals.accounts.iter().map(|approval| format!("Approvals: {approval}."));
        let findings: Vec<_> = counts.chain(advice(&approvals)).collect();
        rejection.message = format!("{}. {}", rejection.message, findings.join(" "));
    }
    error
}

fn sending(nonce: Option<Nonce>, wait: bool) -> Sending {
    let mut sending = Sending::default();
    (sending.nonce, sending.no_wait, sending.fail_fast) = (nonce, !wait, true);
    sending
}

/// Tells the user after one second what is being waited for, unless the result is dropped first.
fn announce_wait(session: &Session, id: TransactionId) -> Result<mpsc::Sender<()>, Error> {
    let (done, waits) = mpsc::channel::<()>();
    let user = session.user.clone();
    let tell = move || {
        if waits.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
            user.progress(&format!(
                "sending {id} and waiting for its commit. After Ctrl-C, it may or may not be committed"
            ));
        }
    };
    let spawned = std::thread::Builder::new().name("progress".into()).spawn(tell);
    spawned.map(|_| done).map_err(Error::system("cannot start a thread"))
}
