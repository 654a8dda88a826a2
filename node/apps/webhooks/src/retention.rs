//! Keeps undelivered blocks from being pruned, by registering one ledger consumer (a named position that
//! pruning must not pass) for each webhook target.
//!
//! The consumers are derived from the saved cursors, and are never read back as positions. So nothing is lost if
//! `data/consumers` is deleted, as it is when `quorate supervise` restarts a validator from clean copies.

use crate::progress::{Progress, Stop};
use quorate_ledger::{Consumer, Reader, StreamError};
use std::collections::BTreeMap;

const PREFIX: &str = "quorate-webhook.";

const _: () =
    assert!(PREFIX.len() + crate::target::NAME_BYTES_MAX <= quorate_ledger::CONSUMER_NAME_BYTES_MAX);

/// Returns whether a ledger consumer (a named position that holds back pruning) belongs to a webhook target.
pub fn is_webhook(consumer: &Consumer) -> bool {
    consumer.name.starts_with(PREFIX)
}

/// Makes the ledger's consumers, which hold back pruning, match the cursors from which delivery would
/// continue after a crash. It does no I/O unless a target is new, removed or moved back.
pub(crate) fn update(reader: &Reader, durable: &BTreeMap<String, Progress>) -> Result<(), StreamError> {
    let consumers = reader.consumers();
    let mut wanted: BTreeMap<_, _> = durable
        .iter()
        .filter(|(_, progress)| progress.stopped != Some(Stop::OtherChain))
        // A target that has lost blocks keeps the remaining ones until the operator has decided how to continue.
        .map(|(name, progress)| (format!("{PREFIX}{name}"), progress.next_block().max(reader.first_block())))
        .collect();
    for consumer in consumers.list().into_iter().filter(is_webhook) {
        match wanted.get(&consumer.name) {
            Some(next) if *next >= consumer.next => {
                consumers.acknowledge(&consumer.name, next.previous().min(reader.durable_height()))?;
                wanted.remove(&consumer.name);
            }
            // A consumer cannot move back, so it is registered again below.
            _ => _ = consumers.unregister(&consumer.name)?,
        }
    }
    let results: Vec<_> = wanted.iter().map(|(name, next)| consumers.register(name, *next)).collect();
    results.into_iter().try_for_each(|result| result.map(drop))
}
