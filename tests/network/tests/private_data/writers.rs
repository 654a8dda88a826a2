//! Accounts that write private data records concurrently. `measure private-data` uses them too.

use super::consortium::{Consortium, commit};
use super::member::{fields, payment, prepare};
use crate::wallet::Wallet;
use quorate_rpc_client::Client;
use quorate_types::crypto::SecretKey;
use quorate_types::{CollectionId, Commitment};
use std::sync::atomic::{AtomicUsize, Ordering};

/// The number of private data records in one transaction of [`fill`].
const BATCH_RECORDS: usize = 32;

/// An account with its own connection to a member organisation's node, through which it writes private data
/// records.
pub(crate) struct Writer {
    pub(crate) client: Client,
    pub(crate) wallet: Wallet,
}

/// Returns a value of 1 KiB that starts with the number.
pub(crate) fn kibibyte(number: usize) -> String {
    format!("{number:.<1024}")
}

impl Writer {
    /// Creates and funds accounts, and assigns them to the given member organisations in turn.
    pub(crate) fn create(network: &mut Consortium, count: usize, members: &[usize]) -> Vec<Self> {
        let writer = |member: &usize| Self {
            client: network.members[*member].new_client(),
            wallet: Wallet::new(SecretKey::generate(), network.chain),
        };
        let writers: Vec<_> = members.iter().cycle().take(count).map(writer).collect();
        for batch in writers.chunks(BATCH_RECORDS) {
            network.administer(batch.iter().map(|one| payment(one.wallet.address(), 1 << 40, "")).collect());
        }
        network.wait_until_level();
        writers
    }

    /// Commits private data records of 1 KiB in one transaction, and returns their commitments (on-chain
    /// hashes).
    pub(crate) fn write(
        &mut self,
        collection: CollectionId,
        numbers: impl Iterator<Item = usize>,
    ) -> Vec<Commitment> {
        let put = |number| prepare(&self.client, collection, self.wallet.address(), fields(kibibyte(number)));
        let (commitments, steps) = numbers.map(put).map(|put| (put.commitment, put.step.instruction)).unzip();
        commit(&self.client, &mut self.wallet, steps);
        commitments
    }
}

/// Commits the private data records with the numbers from 0 up to `records`, in batches and with all writers
/// at once.
pub(crate) fn fill(writers: &mut [Writer], collection: CollectionId, records: usize) {
    let next = &AtomicUsize::new(0);
    std::thread::scope(|scope| {
        for writer in writers {
            scope.spawn(move || {
                let firsts = std::iter::repeat_with(|| next.fetch_add(BATCH_RECORDS, Ordering::Relaxed));
                for first in firsts.take_while(|first| *first < records) {
                    writer.write(collection, first..records.min(first + BATCH_RECORDS));
                }
            });
        }
    });
}
