//! Clients that send invalid signatures, nonces after a gap and duplicates as fast as the nodes respond.
//!
//! To measure their effect on honest clients, compare a run with them to one without.

use crate::accounts::Account;
use crate::error::BenchError;
use crate::target_network::Node;
use parking_lot::Mutex;
use quorate_rpc_client::types::submit::MANY_MAX;
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::crypto::Domain;
use quorate_types::instruction::Instruction;
use quorate_types::{Amount, AssetId, ChainId, Nonce, Transaction, TransactionBody};
use std::sync::atomic::{AtomicBool, Ordering};

/// The number of transactions in one hostile request.
const REQUEST: u64 = 256;
/// The number of prepared hostile requests with invalid signatures, and also the number with valid ones after
/// a nonce gap. Sending them repeatedly produces the duplicates. All their nonces are within the range that a
/// mempool accepts.
const REQUESTS: u64 = 8;

/// The counts of the transactions that hostile clients have sent, by outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct HostileCounts {
    /// The number of transactions that the hostile clients have sent.
    pub(crate) sent: u64,
    /// The number of hostile transactions that a node accepted into its mempool, where they wait for a
    /// missing nonce.
    pub(crate) taken: u64,
    /// The number of transactions that were rejected individually.
    pub(crate) refused: u64,
    /// The number of transactions in requests that were rejected as a whole.
    pub(crate) turned_away: u64,
}

/// A benchmark client that sends invalid transactions, with the requests that it has prepared.
#[derive(Debug)]
pub(crate) struct HostileClient {
    requests: Vec<Vec<u8>>,
}

impl HostileClient {
    /// Prepares the hostile requests for an existing account.
    ///
    /// # Errors
    /// Fails only if a transaction cannot be built, which does not happen with the account's own key.
    pub(crate) fn new(account: &Account, chain: ChainId) -> Result<Self, BenchError> {
        let made = |number: u64, wrong: bool| {
            let to = account.address;
            let amount = Amount(1);
            let transfer =
                Instruction::Transfer { to, asset: AssetId::NATIVE, amount, memo: Bytes::default() };
            // The account's next nonce is skipped, so none of these transactions can be committed.
            let nonce = Nonce(account.nonce.0 + 1 + number);
            let body = TransactionBody::new(chain, account.address, nonce, vec![transfer])?;
            let mut signature = account.key.sign(Domain::Transaction, chain, &body);
            // Flip a bit in the first half, so that the signature stays well-formed.
            signature.0[0] ^= u8::from(wrong);
            Transaction::with_signatures(body, vec![(account.key.public(), signature)])
        };
        let mut requests = Vec::new();
        for first in (0..REQUESTS).map(|request| request * REQUEST) {
            for wrong in [true, false] {
                let all: Result<_, _> = (first..first + REQUEST).map(|number| made(number, wrong)).collect();
                let request = all.and_then(List::<Transaction, 0, MANY_MAX>::new);
                requests.push(encode(&request.map_err(|error| {
                    BenchError::Invalid(format!(
                        "cannot build the transactions for the --hostile connections: {}",
                        error.0
                    ))
                })?));
            }
        }
        Ok(Self { requests })
    }

    /// Sends the prepared requests to a node repeatedly, until the run is over, and adds the outcomes to `counts`.
    pub(crate) fn run(&self, node: &Node, over: &AtomicBool, counts: &Mutex<HostileCounts>) {
        for request in self.requests.iter().cycle().take_while(|_| !over.load(Ordering::Relaxed)) {
            let response = node.client.broadcast_many(request);
            let mut counts = counts.lock();
            counts.sent += REQUEST;
            match response {
                Ok(many) => {
                    counts.taken += u64::from(many.taken);
                    counts.refused += many.refused.len() as u64;
                }
                Err(_) => counts.turned_away += REQUEST,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::decode;
    use quorate_types::crypto::SecretKey;

    #[test]
    fn half_of_it_is_authentic_but_behind_a_gap_and_half_is_wrongly_signed() {
        let chain = ChainId([7; 32]);
        let key = SecretKey::from_seed(&[1; 32]);
        let account =
            Account { wallet: None, address: key.public().into(), key, nonce: Nonce(5), balance: 0 };
        let hostile = HostileClient::new(&account, chain).unwrap();
        let mut signed = Vec::new();
        for request in &hostile.requests {
            let all = decode::<List<Transaction, 0, 1_000>>(request).unwrap();
            assert!(all.iter().all(|one| one.body().nonce > account.nonce));
            signed.push(all.iter().all(|one| one.verify_signatures(chain)));
            assert_eq!(signed.last().copied(), Some(all.iter().any(|one| one.verify_signatures(chain))));
        }
        assert_eq!(signed, [false, true].repeat(REQUESTS as usize));
    }
}
