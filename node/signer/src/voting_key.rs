//! A consensus key as the remote signer uses it.
//!
//! A key in a token or behind a command has a thread that keeps its session open. While that key cannot sign, requests
//! fail at once and the thread keeps testing it. The node therefore stays connected and follows the chain.

use crate::error::SignerError;
use crate::member_key::MemberKey;
use quorate_genesis::StoredKey;
use quorate_keys::SecretSource;
use quorate_platform::ErrorContext;
use quorate_types::{PublicKey, Signature};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::Duration;
use tokio::sync::watch;

/// How long a request waits for a token or a command. A node gives up on its signer only after ten seconds.
const SIGN_TIMEOUT: Duration = Duration::from_secs(3);
/// The interval at which a key that cannot sign is tested again.
const RETRY_EVERY: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 1_000 });
/// The message with which a key is tested. It has no domain tag, so its signature means nothing on any chain.
pub(crate) const TEST_MESSAGE: &[u8] = b"This is a test of a Quorate signer's key.";

type Signed = Result<Signature, String>;

/// A message to sign, with the channel for the result.
pub(crate) struct Job {
    message: Vec<u8>,
    reply: SyncSender<Signed>,
}

/// A handle that signs with a consensus key. The key's thread ends when the last handle is dropped.
#[derive(Clone)]
pub(crate) enum VotingKey {
    InMemory(Box<MemberKey>),
    External {
        jobs: SyncSender<Job>,
        /// The reason why the key cannot sign at present.
        failure: watch::Receiver<Option<String>>,
    },
}

impl VotingKey {
    /// Opens a key without waiting for its token or command.
    pub(crate) fn open(stored: &StoredKey, pin: &SecretSource) -> Result<Self, SignerError> {
        if let Some(file) = stored.key_file() {
            return Ok(Self::InMemory(Box::new(file.clone().into())));
        }
        let public = stored.public();
        let stored = stored.clone();
        let pin = pin.clone();
        let mut opened: Option<MemberKey> = None;
        Self::start(public, move |message| {
            let key = match opened.take() {
                Some(key) => key,
                None => MemberKey::open(&stored, &pin).map_err(|error| error.to_string())?,
            };
            opened.insert(key).sign_bytes(message).map_err(|error| error.to_string())
        })
    }

    fn start(
        key: PublicKey,
        sign: impl FnMut(&[u8]) -> Signed + Send + 'static,
    ) -> Result<Self, SignerError> {
        // Once one job waits behind a call that hangs, further requests fail at once.
        let (jobs, queue) = sync_channel(1);
        let (report, failure) = watch::channel(None);
        let thread = KeyThread { key, sign, queue, report };
        let started =
            std::thread::Builder::new().name("consensus-key".to_owned()).spawn(move || thread.run());
        started.map_err(SignerError::system("cannot start a thread"))?;
        Ok(Self::External { jobs, failure })
    }

    /// Signs bytes that start with a domain tag.
    pub(crate) fn sign(&self, message: &[u8]) -> Result<Signature, SignerError> {
        let (jobs, failure) = match self {
            Self::InMemory(key) => return key.sign_bytes(message),
            Self::External { jobs, failure } => (jobs, failure),
        };
        let failure = failure.borrow().clone();
        if let Some(why) = failure {
            return Err(SignerError::Invalid(why));
        }
        let (reply, replied) = sync_channel(1);
        let queued = jobs.try_send(Job { message: message.to_vec(), reply }).ok();
        let signed = queued.and_then(|()| replied.recv_timeout(SIGN_TIMEOUT).ok());
        let late = || {
            let seconds = SIGN_TIMEOUT.as_secs();
            Err(format!("the consensus key's token or command did not respond within {seconds} s"))
        };
        signed.unwrap_or_else(late).map_err(SignerError::Invalid)
    }
}

struct KeyThread<F> {
    key: PublicKey,
    sign: F,
    queue: Receiver<Job>,
    report: watch::Sender<Option<String>>,
}

impl<F: FnMut(&[u8]) -> Signed> KeyThread<F> {
    fn run(mut self) {
        while self.test_until_it_signs() && self.serve_until_it_fails() {}
    }

    /// Returns `false` if the key is no longer needed. The test does not repeat the message that has failed, because a token
    /// may reject only that one, for example for its length.
    fn test_until_it_signs(&mut self) -> bool {
        while let Err(why) = (self.sign)(TEST_MESSAGE) {
            if self.report.send_replace(Some(why.clone())).as_ref() != Some(&why) {
                tracing::error!(
                    key = %self.key,
                    why,
                    "cannot sign with the consensus key. Voting is paused, and the signer tries again every second"
                );
            }
            match self.queue.recv_timeout(RETRY_EVERY) {
                Ok(job) => drop(job.reply.send(Err(why))),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return false,
            }
        }
        self.report.send_replace(None);
        tracing::info!(key = %self.key, "the consensus key can sign");
        true
    }

    /// Returns `false` if the key is no longer needed.
    fn serve_until_it_fails(&mut self) -> bool {
        while let Ok(Job { message, reply }) = self.queue.recv() {
            let signed = (self.sign)(&message);
            let has_failed = signed.is_err();
            drop(reply.send(signed));
            if has_failed {
                return true;
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    const SIGNATURE: Signature = Signature([1; 64]);

    #[test]
    fn a_token_that_disappears_only_pauses_signing_and_a_rejected_message_pauses_nothing() {
        let is_away = Arc::new(AtomicBool::new(false));
        let token_is_away = Arc::clone(&is_away);
        let token = move |message: &[u8]| {
            if token_is_away.load(Ordering::SeqCst) {
                return Err("no token".to_owned());
            }
            if message.len() > 100 { Err("too long".to_owned()) } else { Ok(SIGNATURE) }
        };
        let key = VotingKey::start(PublicKey::default(), token).unwrap();
        assert_eq!(key.sign(&[0; 101]).unwrap_err().to_string(), "too long");
        assert_eq!(key.sign(b"vote").unwrap(), SIGNATURE);

        let VotingKey::External { mut failure, .. } = key.clone() else { panic!("it has no thread") };
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        is_away.store(true, Ordering::SeqCst);
        assert_eq!(key.sign(b"vote").unwrap_err().to_string(), "no token");
        drop(runtime.block_on(failure.wait_for(Option::is_some)).unwrap());
        assert_eq!(key.sign(b"vote").unwrap_err().to_string(), "no token");

        is_away.store(false, Ordering::SeqCst);
        drop(runtime.block_on(failure.wait_for(Option::is_none)).unwrap());
        assert_eq!(key.sign(b"vote").unwrap(), SIGNATURE);
    }
}
