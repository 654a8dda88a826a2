//! The responses of a Byzantine validator to requests.

use super::{Means, ResponseMode};
use crate::network::wire_format::{
    ANSWER_BLOCKS_MAX, ANSWER_BYTES_MAX, Blocks, Body, CertifiedBlock, Request, TransactionsResponse,
};
use bytes::Bytes;
use quorate_ledger::Reader;
use quorate_p2p::{REQUEST_TIMEOUT, RESPONSE_BYTES_MAX, Responder};
use quorate_types::codec::{List, encode};
use quorate_types::{Block, CommitCertificate, Height};
use rand::RngExt;
use std::time::Duration;
use tokio::time::sleep;

/// How long before the requester's timeout a late response is sent.
const EARLIER: Duration = Duration::from_secs(1);
/// The delay per block when blocks are served slowly on purpose.
const DRIP: Duration = Duration::from_millis(1_500);

impl Means {
    pub(super) async fn answer(&self, manner: ResponseMode, asked: Request, responder: Responder) {
        match (manner, &asked) {
            (ResponseMode::Refusal, _) => return drop(responder),
            (ResponseMode::Silence, _) => return sleep(2 * REQUEST_TIMEOUT).await,
            (ResponseMode::Late, _) => sleep(REQUEST_TIMEOUT - EARLIER).await,
            (ResponseMode::Drip, Request::Blocks(_) | Request::Range { .. }) => sleep(DRIP).await,
            _ => {}
        }
        // It reads what an honest node shows to everybody.
        let Some(view) = self.doors.furthest() else { return };
        let reader = &view.reader;
        responder.respond(match (manner, asked) {
            (ResponseMode::Nonsense, asked)
            | (_, asked @ (Request::Recovery | Request::Report | Request::Routes | Request::Outcome(..))) => {
                nonsense(reader, &asked)
            }
            (ResponseMode::Drip, Request::Blocks(from) | Request::Range { from, .. }) => {
                blocks(reader, from, 1)
            }
            (_, Request::Blocks(from) | Request::Range { from, .. }) => {
                blocks(reader, from, ANSWER_BLOCKS_MAX as u64)
            }
            (_, Request::Body(hash)) => {
                let found = reader.block_by_hash(hash).ok().flatten();
                encode::<Body>(&found.map(|found| found.block.clone())).into()
            }
            (_, Request::Transactions(..) | Request::Pending(_)) => {
                encode::<TransactionsResponse>(&None).into()
            }
            (_, Request::Snapshot(ask)) => reader.answer(ask).into(),
            (ResponseMode::Boast, Request::Hello) => hello(Height(u64::MAX)),
            (_, Request::Hello) => hello(reader.tip().height),
        });
    }
}

fn hello(height: Height) -> Bytes {
    encode(&(crate::runtime::clock::now(), height, "0.1.0".to_owned())).into()
}

/// Returns a wrong response, which is either well-formed data that was not requested or the maximum number of
/// zero bytes.
fn nonsense(reader: &Reader, asked: &Request) -> Bytes {
    if rand::rng().random_bool(0.1) {
        return vec![0; RESPONSE_BYTES_MAX].into();
    }
    let tip = || -> Option<Block> { Some(reader.block(reader.tip().height).ok()??.block.clone()) };
    match asked {
        // Returns blocks from the wrong height, or a block that no validator has voted for.
        Request::Blocks(from) | Request::Range { from, .. } if rand::rng().random_bool(0.2) => {
            blocks(reader, Height(from.0.saturating_sub(1).max(1)), 8)
        }
        Request::Blocks(from) | Request::Range { from, .. } => forged_block(reader, *from),
        Request::Body(_) => encode::<Body>(&tip()).into(),
        Request::Transactions(..) | Request::Pending(_) => {
            let all = tip().map(|block| block.transactions.into_inner()).unwrap_or_default();
            encode::<TransactionsResponse>(&List::new(all).ok()).into()
        }
        Request::Hello
        | Request::Snapshot(_)
        | Request::Recovery
        | Request::Report
        | Request::Routes
        | Request::Outcome(..) => Bytes::new(),
    }
}

/// Returns a block that differs from the real one at this height, with its certificate changed to match.
fn forged_block(reader: &Reader, height: Height) -> Bytes {
    let found = reader.block(height).ok().flatten().map(|found| {
        let mut header = found.block.header.clone();
        header.timestamp_ms.0 += 1;
        let block_hash = header.hash();
        let transactions = found.block.transactions.clone();
        let certificate = CommitCertificate { block_hash, height, ..found.certificate.clone() };
        CertifiedBlock { block: Block { header, transactions }, path: List::default(), certificate }
    });
    encode(&Blocks::new(found.into_iter().collect()).unwrap()).into()
}

/// Encodes up to `count` certified blocks, starting at height `from`.
fn blocks(reader: &Reader, from: Height, count: u64) -> Bytes {
    let mut bytes = 0;
    let found = (from.0..from.0.saturating_add(count)).map_while(|height| {
        let found = reader.block(Height(height)).ok()??;
        let block = found.block.clone();
        let path = found.path.clone();
        bytes += block.transactions.iter().map(|one| one.bytes().len()).sum::<usize>();
        let certificate = found.certificate.clone();
        (bytes <= ANSWER_BYTES_MAX).then_some(CertifiedBlock { block, path, certificate })
    });
    encode(&Blocks::new(found.collect()).unwrap()).into()
}
