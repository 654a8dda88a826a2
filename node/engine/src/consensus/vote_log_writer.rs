//! The thread that owns the signer. It makes vote log records durable in order and then notifies the core (rules
//! R10–R14 in `docs/internals/protocol.md`).

use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::runtime::failure::Fatal;
use crate::runtime::shortage::Shortage;
use crate::telemetry::metrics::{Metrics, Stage};
use quorate_consensus::message::Signable;
use quorate_consensus::{DurableState, Input, PersistId, Record};
use quorate_signer::{HeldKeys, PING_EVERY, Signer, SignerError, Voter};
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey, Signature, ValidatorIndex, ValidatorSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;
use tokio::sync::{mpsc, oneshot, watch};

/// The maximum number of vote log records that share one disk sync.
const GROUP_MAX: usize = 256;

type Call = Box<dyn FnOnce(&mut dyn Signer) -> Result<(), SignerError> + Send>;

/// A job for the vote log writer. Jobs run in the order in which they are sent.
#[allow(clippy::large_enum_variant, reason = "nearly all are records")]
enum VoteJob {
    /// Make a record durable in the vote log of the active consensus key.
    Record(PersistId, Record),
    /// Run another signer operation, once all earlier records are durable.
    Call(Call),
}

/// A cloneable handle to the thread that owns the signer. A call returns `None` if the signer has failed,
/// which the thread has then already reported.
#[derive(Clone)]
pub(crate) struct VoteLogHandle {
    chain: ChainId,
    jobs: mpsc::UnboundedSender<VoteJob>,
    /// The active consensus key, with its secret key if the signer runs in this process.
    key: watch::Sender<Option<(PublicKey, Option<SecretKey>)>>,
    /// Whether the remote signer has answered the latest request for a signature with an error.
    cannot_sign: Arc<AtomicBool>,
}

impl VoteLogHandle {
    /// Starts the vote log writer thread with the signer's active consensus key.
    pub(crate) fn start(
        thread: VoteThread,
        chain: ChainId,
        voter: Option<Voter>,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let (jobs, queue) = mpsc::unbounded_channel();
        let failed = fatal.clone();
        fatal.thread("vote-log", move || thread.run(queue, &failed))?;
        let key = watch::Sender::new(voter.map(|voter| (voter.key, voter.secret)));
        Ok(Self { chain, jobs, key, cannot_sign: Arc::default() })
    }

    /// Queues a record for the vote log. The consensus core is notified once it is durable.
    pub(crate) fn persist(&self, id: PersistId, record: Record) {
        let _ = self.jobs.send(VoteJob::Record(id, record));
    }

    fn call(&self, call: impl FnOnce(&mut dyn Signer) -> Result<(), SignerError> + Send + 'static) {
        let _ = self.jobs.send(VoteJob::Call(Box::new(call)));
    }

    async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&mut dyn Signer) -> Result<T, SignerError> + Send + 'static,
    ) -> Option<T> {
        let (answer, answered) = oneshot::channel();
        self.call(move |signer| question(signer).map(|value| drop(answer.send(value))));
        answered.await.ok()
    }

    /// Waits until all records so far are durable.
    pub(crate) async fn durable(&self) {
        self.ask(|_| Ok(())).await;
    }

    /// Returns the active consensus key, if there is one.
    pub(crate) fn key(&self) -> Option<PublicKey> {
        self.key.borrow().as_ref().map(|(key, _)| *key)
    }

    pub(crate) async fn keys(&self) -> Option<HeldKeys> {
        self.ask(|signer| signer.keys()).await
    }

    /// Activates whichever of this node's consensus keys is in `set`, or none. Returns its validator index
    /// and the contents of its vote log (double-sign protection).
    pub(crate) async fn select_key(&self, set: Arc<ValidatorSet>) -> Option<(ValidatorIndex, DurableState)> {
        self.key.send_replace(None);
        self.cannot_sign.store(false, Ordering::Relaxed);
        let validators = Arc::clone(&set);
        let Voter { key, secret, record, .. } =
            self.ask(move |signer| signer.select_key(&validators, false)).await??;
        self.key.send_replace(Some((key, secret)));
        Some((set.index_of(key)?, record))
    }

    /// Signs with the active consensus key. Completes immediately if the key is in this process.
    pub(crate) async fn sign(&self, what: Signable) -> Option<Signature> {
        if let (_, Some(secret)) = self.key.borrow().as_ref()? {
            return Some(what.sign(self.chain, secret));
        }
        let signed = self.ask(move |signer| match signer.sign(what) {
            Err(SignerError::Invalid(why)) => Ok(Err(why)),
            signed => signed.map(Ok),
        });
        let signed: Result<Signature, String> = signed.await?;
        // The core resends its messages, so a missing signature has the effect of a lost message.
        match (&signed, self.cannot_sign.swap(signed.is_err(), Ordering::Relaxed)) {
            (Err(why), false) => tracing::error!(
                why = why.as_str(),
                "this node follows the chain without voting until its signer can sign again. Check the signer's log"
            ),
            (Ok(_), true) => tracing::info!("the signer can sign again, so this node resumes voting"),
            _ => {}
        }
        signed.ok()
    }

    /// Returns whether the remote signer is connected but does not sign, for example because its token is unavailable.
    pub(crate) fn cannot_sign(&self) -> bool {
        self.cannot_sign.load(Ordering::Relaxed)
    }

    pub(crate) fn erase(&self, key: PublicKey) {
        self.call(move |signer| signer.erase(key));
    }

    /// Has the signer check the whole vote log, and waits for that.
    pub(crate) async fn check_log(&self) {
        self.ask(|signer| signer.check_vote_log()).await;
    }

    /// Sends empty writes until one fails. They make the signer check its vote log, and keep a remote signer connected.
    pub(crate) async fn ping(self) {
        while self.ask(|signer| signer.write(Vec::new())).await.is_some() {
            tokio::time::sleep(PING_EVERY).await;
        }
    }
}

/// The state of the vote log writer thread.
pub(crate) struct VoteThread {
    pub(crate) signer: Box<dyn Signer>,
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) metrics: Metrics,
}

impl VoteThread {
    /// Processes jobs until the node stops or the vote log fails.
    fn run(mut self, mut jobs: mpsc::UnboundedReceiver<VoteJob>, fatal: &Fatal) {
        let mut group = Vec::with_capacity(GROUP_MAX);
        while jobs.blocking_recv_many(&mut group, GROUP_MAX) > 0 {
            match self.work(group.drain(..)) {
                Ok(()) => {}
                Err(SignerError::VoteLog(error)) => return fatal.failed("the vote log", &error),
                Err(error) => return fatal.pause_for(Shortage::of_signer(&error)),
            }
        }
    }

    /// Processes a group of jobs. Consecutive records share one disk sync.
    fn work(&mut self, jobs: impl Iterator<Item = VoteJob>) -> Result<(), SignerError> {
        let mut records = Vec::new();
        for job in jobs {
            match job {
                VoteJob::Record(id, record) => records.push((id, record)),
                VoteJob::Call(call) => {
                    self.write(std::mem::take(&mut records))?;
                    match call(&mut *self.signer) {
                        Ok(()) => {}
                        Err(error @ (SignerError::VoteLog(_) | SignerError::Unavailable { .. })) => {
                            return Err(error);
                        }
                        Err(error) => tracing::error!(
                            %error,
                            "a signer operation failed. Fix the key files or the token, and then restart the node"
                        ),
                    }
                }
            }
        }
        self.write(records)
    }

    fn write(&mut self, records: Vec<(PersistId, Record)>) -> Result<(), SignerError> {
        let Some(last) = records.last().map(|(id, _)| *id) else { return Ok(()) };
        let began = Instant::now();
        let written = self.signer.write(records.into_iter().map(|(_, record)| record).collect());
        #[cfg(test)]
        let written = if is_injected(InjectedBug::FailedDiskIgnored) { Ok(()) } else { written };
        written?;
        self.metrics.stage(Stage::Persist, began);
        let _ = self.core.send(Input::Persisted(last));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::{MemDisk, Owner};
    use quorate_signer::LocalSigner;
    use quorate_signer::VoteJournal;
    use std::path::Path;

    const OWNER: Owner = Owner::Votes([7; 16]);

    fn thread(journal: VoteJournal, core: mpsc::UnboundedSender<Input>) -> VoteThread {
        let mut signer = LocalSigner::new(Path::new("no keys"), ChainId([1; 32]));
        signer.vote_by(&SecretKey::from_seed(&[1; 32]), journal);
        VoteThread { signer: Box::new(signer), core, metrics: Metrics::new() }
    }

    #[test]
    fn a_sync_makes_so_many_records_durable_and_the_next_waits_for_its_own() {
        let directory = tempfile::tempdir().unwrap();
        let votes = VoteJournal::open(directory.path(), OWNER).unwrap();
        let (records, queue) = mpsc::unbounded_channel();
        for number in 1..=GROUP_MAX as u64 + 1 {
            records.send(VoteJob::Record(PersistId(number), Record::Start(number))).unwrap();
        }
        drop(records);
        let (core, mut told) = mpsc::unbounded_channel();
        let (fatal, mut failed) = Fatal::new();
        thread(votes, core).run(queue, &fatal);
        for number in [GROUP_MAX as u64, GROUP_MAX as u64 + 1] {
            assert!(matches!(told.try_recv(), Ok(Input::Persisted(PersistId(last))) if last == number));
        }
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        let again = VoteJournal::open(directory.path(), OWNER).unwrap();
        assert_eq!(again.state().starts, GROUP_MAX as u64 + 1, "all are there");
    }

    /// On a full disk, no record is reported as durable, and the node waits for free space.
    #[test]
    fn votes_that_do_not_fit_on_the_disk_are_never_said_to_be_durable() {
        let disk = MemDisk::new(1);
        let votes = VoteJournal::open_on(Arc::new(disk.clone()), Path::new("votes"), OWNER).unwrap();
        disk.fail_writes_after(Some(0));
        let (records, queue) = mpsc::unbounded_channel();
        records.send(VoteJob::Record(PersistId(1), Record::Start(1))).unwrap();
        drop(records);
        let (core, mut told) = mpsc::unbounded_channel();
        let (fatal, mut failed) = Fatal::new();
        thread(votes, core).run(queue, &fatal);
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        assert!(
            fatal.shortage().borrow().as_ref().is_some_and(|shortage| shortage.why.contains("the vote log"))
        );
    }
}
