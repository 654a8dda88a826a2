//! The thread that owns the signer. It makes vote log records durable in order and then notifies the core (R10–R14).

use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{Mistake, makes};
use crate::runtime::failure::Fatal;
use crate::telemetry::metrics::{Metrics, Stage};
use quorate_consensus::message::Signable;
use quorate_consensus::{DurableState, Input, PersistId, Record};
use quorate_signer::SignerError;
use quorate_signer::{HeldKeys, PING_EVERY, Signer, Voter};
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey, Signature, ValidatorIndex, ValidatorSet};
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::{mpsc, oneshot, watch};

/// Most records of one sync.
const GROUP_MAX: usize = 256;

type Call = Box<dyn FnOnce(&mut dyn Signer) -> Result<(), SignerError> + Send>;

/// What the thread does, in this order.
#[allow(clippy::large_enum_variant, reason = "nearly all are records")]
enum VoteJob {
    /// Make a record of the key that votes durable.
    Record(PersistId, Record),
    /// Anything else, once the records before it are durable.
    Call(Call),
}

/// The way to the signer. `None` from any call: it has failed, and the thread has said so. A clone is another handle.
#[derive(Clone)]
pub(crate) struct Votes {
    chain: ChainId,
    jobs: mpsc::UnboundedSender<VoteJob>,
    /// The key that votes, with its secret if that is in this process.
    key: watch::Sender<Option<(PublicKey, Option<SecretKey>)>>,
}

impl Votes {
    /// Starts the thread, with the key that the signer has taken up.
    pub(crate) fn start(
        thread: VoteThread,
        chain: ChainId,
        voter: Option<Voter>,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let ((jobs, queue), failed) = (mpsc::unbounded_channel(), fatal.clone());
        fatal.thread("votes", move || thread.run(queue, &failed))?;
        Ok(Self { chain, jobs, key: watch::Sender::new(voter.map(|voter| (voter.key, voter.secret))) })
    }

    /// The core hears when it is durable.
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
        self.call(move |signer| question(signer).map(|said| drop(answer.send(said))));
        answered.await.ok()
    }

    /// Waits until all records so far are durable.
    pub(crate) async fn durable(&self) {
        self.ask(|_| Ok(())).await;
    }

    /// The key that votes.
    pub(crate) fn key(&self) -> Option<PublicKey> {
        self.key.borrow().as_ref().map(|(key, _)| *key)
    }

    pub(crate) async fn keys(&self) -> Option<HeldKeys> {
        self.ask(|signer| signer.keys()).await
    }

    /// Votes with the key that has a seat in this set, or with none; gives the seat, and what the key has signed.
    pub(crate) async fn take_seat(&self, set: Arc<ValidatorSet>) -> Option<(ValidatorIndex, DurableState)> {
        self.key.send_replace(None);
        let seats = Arc::clone(&set);
        let Voter { key, secret, record, .. } =
            self.ask(move |signer| signer.take_seat(&seats, false)).await??;
        self.key.send_replace(Some((key, secret)));
        Some((set.index_of(key)?, record))
    }

    /// Ready at once where the key is in this process.
    pub(crate) async fn sign(&self, what: Signable) -> Option<Signature> {
        if let (_, Some(secret)) = self.key.borrow().as_ref()? {
            return Some(what.sign(self.chain, secret));
        }
        self.ask(move |signer| signer.sign(what)).await
    }

    pub(crate) fn erase(&self, key: PublicKey) {
        self.call(move |signer| signer.erase(key));
    }

    /// Tells a signer in another process that this node is still there, until that fails.
    pub(crate) async fn ping(self) {
        while self.ask(|signer| signer.write(Vec::new())).await.is_some() {
            tokio::time::sleep(PING_EVERY).await;
        }
    }
}

/// What the thread owns.
pub(crate) struct VoteThread {
    pub(crate) signer: Box<dyn Signer>,
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) metrics: Metrics,
}

impl VoteThread {
    /// Works until the node is gone, or the vote record.
    fn run(mut self, mut jobs: mpsc::UnboundedReceiver<VoteJob>, fatal: &Fatal) {
        let mut group = Vec::with_capacity(GROUP_MAX);
        while jobs.blocking_recv_many(&mut group, GROUP_MAX) > 0 {
            match self.work(group.drain(..)) {
                Ok(()) => {}
                Err(SignerError::VoteLog(error)) => return fatal.failed("the vote log", &error),
                Err(error) => return fatal.lost_signer(&error),
            }
        }
    }

    /// Records in a row take one sync.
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
                            "a signer operation failed. Fix this node's key files, and then restart the node"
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
        let written = if makes(Mistake::FailedDiskIgnored) { Ok(()) } else { written };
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
        let mut keeper = LocalSigner::new(Path::new("no keys"), ChainId([1; 32]));
        keeper.vote_by(&SecretKey::from_seed(&[1; 32]), journal);
        VoteThread { signer: Box::new(keeper), core, metrics: Metrics::new() }
    }

    #[test]
    fn a_sync_makes_so_many_records_durable_and_the_next_waits_for_its_own() {
        let folder = tempfile::tempdir().unwrap();
        let votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let (records, queue) = mpsc::unbounded_channel();
        for number in 1..=GROUP_MAX as u64 + 1 {
            records.send(VoteJob::Record(PersistId(number), Record::Start(number))).unwrap();
        }
        drop(records);
        let ((core, mut told), (fatal, mut failed)) = (mpsc::unbounded_channel(), Fatal::new());
        thread(votes, core).run(queue, &fatal);
        for number in [GROUP_MAX as u64, GROUP_MAX as u64 + 1] {
            assert!(matches!(told.try_recv(), Ok(Input::Persisted(PersistId(last))) if last == number));
        }
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        let again = VoteJournal::open(folder.path(), OWNER).unwrap();
        assert_eq!(again.state().starts, GROUP_MAX as u64 + 1, "all are there");
    }

    /// Nothing is said to be durable that is not, and the node waits for what it lacks.
    #[test]
    fn votes_that_do_not_fit_on_the_disk_are_never_said_to_be_durable() {
        let disk = MemDisk::new(1);
        let votes = VoteJournal::open_on(Arc::new(disk.clone()), Path::new("votes"), OWNER).unwrap();
        disk.fail_writes_after(Some(0));
        let (records, queue) = mpsc::unbounded_channel();
        records.send(VoteJob::Record(PersistId(1), Record::Start(1))).unwrap();
        drop(records);
        let ((core, mut told), (fatal, mut failed)) = (mpsc::unbounded_channel(), Fatal::new());
        thread(votes, core).run(queue, &fatal);
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        assert!(
            fatal.shortage().borrow().as_ref().is_some_and(|shortage| shortage.why.contains("the vote log"))
        );
    }
}
