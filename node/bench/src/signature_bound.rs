//! Measures the throughput that signature operations alone would allow on this machine.
//!
//! Each transaction is signed once and verified by every validator. The benchmark signs before a run, so this
//! is not a strict upper bound on the throughput that it measures.

use quorate_types::crypto::{Domain, SecretKey, SignedMessage, signed_bytes, verify_batch};
use quorate_types::{ChainId, Signature};
use std::time::{Duration, Instant};

/// The duration of the signature throughput measurement.
const MEASURE_FOR: Duration = Duration::from_millis(500);
/// The number of signatures that are verified in one batch, as a busy node does.
const BATCH_SIZE: usize = 256;

/// Measures the transactions per second that signature operations alone would allow if `validators`
/// validators shared this machine.
pub(crate) fn limit_per_s(validators: usize) -> f64 {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let start = Instant::now();
    let counted: usize = std::thread::scope(|scope| {
        let counting: Vec<_> = (0..threads).map(|_| scope.spawn(|| count(validators, start))).collect();
        counting.into_iter().filter_map(|thread| thread.join().ok()).sum()
    });
    counted as f64 / start.elapsed().as_secs_f64()
}

/// Returns the number of transactions that one thread signs and verifies during the measurement.
fn count(validators: usize, start: Instant) -> usize {
    let chain = ChainId([1; 32]);
    let key = |number: usize| SecretKey::from_seed(&[number as u8; 32]);
    // Each signature of a batch has its own key. The keys repeat between batches, as the sending accounts do in a real run.
    let keys: Vec<_> = (0..BATCH_SIZE).map(key).collect();
    let public: Vec<_> = keys.iter().map(SecretKey::public).collect();
    let mut counted = 0;
    while start.elapsed() < MEASURE_FOR {
        // Arbitrary distinct messages of 256 bytes, which stand for transfers.
        let body = |number: usize| [[counted as u64 + number as u64; 16], [7; 16]];
        let signatures: Vec<Signature> = keys
            .iter()
            .zip(0..)
            .map(|(key, number)| key.sign(Domain::Transaction, chain, &body(number)))
            .collect();
        let messages: Vec<_> =
            (0..BATCH_SIZE).map(|number| signed_bytes(Domain::Transaction, chain, &body(number))).collect();
        let signed = |number: usize| SignedMessage {
            key: public[number],
            message: &messages[number],
            signature: signatures[number],
        };
        let signed: Vec<_> = (0..BATCH_SIZE).map(signed).collect();
        if (0..validators).all(|_| verify_batch(&signed).iter().all(|holds| *holds)) {
            counted += BATCH_SIZE;
        }
    }
    counted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn something_is_counted() {
        assert!(limit_per_s(1) > 0.0);
    }
}
