//! Requests a range of blocks or one body from peers, and verifies the response.

use super::scheduler::{Answer, Fault, RangeRequest};
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::key_tables;
use crate::network::wire_format::{Blocks, Body, Request};
use bytes::Bytes;
use quorate_consensus::SealedBlock;
use quorate_consensus::fetched::{self, Certified, certified};
use quorate_consensus::message::EpochContext;
use quorate_p2p::{Error, Network, NetworkKey};
use quorate_types::codec::{decode, encode};
use quorate_types::{BlockHash, Height};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// How long the first peer gets to deliver a block body before the next peer is asked too. The time doubles
/// with each further peer.
const NEXT_AFTER: Duration = Duration::from_millis(500);
/// The maximum wait before another peer is asked for a block body too.
const NEXT_AFTER_AT_MOST: Duration = Duration::from_secs(4);

/// The maximum size of the response for one stripe, which is one of the concurrent requests for a block
/// range. A stripe may exceed its share of the range, because filling the gap costs another round trip.
const STRIPE_CUT_BYTES: usize = 1024 * 1024;

/// Asks a peer for a range of blocks, in as many concurrent requests as `ask` says, and verifies what it
/// sends.
pub(super) async fn range(
    network: Network,
    context: watch::Receiver<Arc<EpochContext>>,
    ask: RangeRequest,
    verify_all: bool,
) -> Answer<Certified> {
    let parts: Vec<_> = if ask.stripes.is_empty() {
        vec![ask]
    } else {
        let bytes = ask.bytes.min(STRIPE_CUT_BYTES);
        ask.stripes.ranges().map(|(from, to)| RangeRequest { from, to, bytes, ..ask }).collect()
    };
    let request = |part: &RangeRequest| stripe(network.clone(), context.clone(), *part, verify_all);
    let stripes = futures::future::join_all(parts.iter().map(request)).await;
    let round_trip = network.link(ask.peer).unwrap_or_default().base_round_trip;
    let answer = join(ask, stripes);
    tracing::debug!(
        peer = %ask.peer,
        from = ask.from.0,
        to = ask.to.0,
        stripes = parts.len(),
        blocks = answer.blocks.as_ref().map_or(0, Vec::len),
        bytes = answer.bytes,
        took = ?answer.took,
        "a request for blocks has ended"
    );
    Answer { took: answer.took.saturating_sub(round_trip), ..answer }
}

/// Merges the responses to the concurrent requests (stripes) for one block range.
pub(super) fn join<B>(ask: RangeRequest, stripes: Vec<Answer<B>>) -> Answer<B> {
    let took = stripes.iter().map(|stripe| stripe.took).max().unwrap_or_default();
    // The stripes skip blocks that are already fetched. The response counts as complete if it reaches the first such gap.
    let first_run = stripes.chunk_by(|one, next| one.ask.to.next() == next.ask.from).next();
    let to = first_run.and_then(<[_]>::last).map_or(ask.to, |stripe| stripe.ask.to);
    let mut joined = Answer {
        ask: RangeRequest { to, ..ask },
        blocks: Ok(Vec::new()),
        beyond: Vec::new(),
        bytes: 0,
        later_epoch: false,
        took,
    };
    for stripe in stripes {
        let Ok(first) = &mut joined.blocks else { break };
        match stripe.blocks {
            Err(fault) if first.is_empty() || fault == Fault::Wrong => joined.blocks = Err(fault),
            Err(_) => {}
            Ok(blocks) if stripe.ask.from.0 == ask.from.0 + first.len() as u64 => {
                let last = Height(stripe.ask.from.0 + blocks.len() as u64).previous();
                if stripe.bytes >= stripe.ask.bytes
                    && last < stripe.ask.to
                    && !blocks.is_empty()
                    && !stripe.later_epoch
                {
                    // It was cut short, so the peer has more and the answer counts as complete.
                    joined.ask.to = last;
                }
                first.extend(blocks);
                joined.later_epoch |= stripe.later_epoch;
            }
            // These blocks come after a gap, so they are kept apart from the consecutive ones, each with its height.
            Ok(blocks) => joined.beyond.extend((stripe.ask.from.0..=stripe.ask.to.0).map(Height).zip(blocks)),
        }
        joined.bytes += stripe.bytes;
    }
    joined
}

async fn stripe(
    network: Network,
    context: watch::Receiver<Arc<EpochContext>>,
    ask: RangeRequest,
    verify_all: bool,
) -> Answer<Certified> {
    let began = Instant::now();
    let bytes = u32::try_from(ask.bytes).unwrap_or(u32::MAX);
    let request = Request::Range { from: ask.from, to: ask.to, bytes };
    let answer = network.request(ask.peer, encode(&request).into()).await;
    let took = began.elapsed();
    let failed =
        |fault| Answer { ask, blocks: Err(fault), beyond: Vec::new(), bytes: 0, later_epoch: false, took };
    let answer = match answer {
        Ok(answer) => answer,
        Err(error @ Error::NoAnswer { .. }) => {
            tracing::debug!(
                peer = %ask.peer,
                %error,
                from = ask.from.0,
                "a peer did not respond to a request for blocks"
            );
            return failed(Fault::Silent);
        }
        Err(_) => return failed(Fault::None),
    };
    let bytes = answer.len();
    // Read the epoch again, because a new one may have begun during the request.
    let context = Arc::clone(&context.borrow());
    // The response then starts with blocks that this node already has, signed by an earlier validator set.
    // The peer is not at fault.
    if ask.from <= context.start_height {
        return failed(Fault::None);
    }
    match tokio::task::spawn_blocking(move || verified(&answer, ask, &context, verify_all)).await {
        Ok(Ok((blocks, later_epoch))) => {
            Answer { blocks: Ok(blocks), bytes, later_epoch, ..failed(Fault::None) }
        }
        Ok(Err(error)) => {
            // The peer is then backed off, for longer each time.
            tracing::warn!(
                peer = %ask.peer,
                %error,
                "a peer sent blocks that failed verification, so this node pauses its block requests to \
                 that peer"
            );
            failed(Fault::Wrong)
        }
        Err(_) => failed(Fault::None),
    }
}

/// Decodes a response and verifies each block's certificate. Also returns whether the remaining blocks belong
/// to a later epoch.
fn verified(
    answer: &Bytes,
    ask: RangeRequest,
    context: &EpochContext,
    verify_all: bool,
) -> Result<(Vec<Certified>, bool), String> {
    let blocks = decode::<Blocks>(answer).map_err(|error| error.to_string())?.into_inner();
    let count = blocks.len();
    #[cfg(test)]
    if is_injected(InjectedBug::UnprovenBlocks) {
        let taken =
            blocks.into_iter().filter_map(|one| Some((SealedBlock::new(one.block)?, one.certificate)));
        let vouched = |(block, proof)| (block, quorate_consensus::Verified::vouched(proof));
        return Ok((taken.map(vouched).collect(), false));
    }
    let claimed = blocks.into_iter().map(|one| (one.block, one.path, one.certificate));
    let blocks =
        certified(claimed, ask.from, context, key_tables::strict).map_err(|error| error.to_string())?;
    let later_epoch = blocks.len() < count;
    if verify_all {
        blocks.iter().try_for_each(|(block, _)| audit(block, context))?;
    }
    Ok((blocks, later_epoch))
}

/// Verifies the transaction signatures of a certified block. This fails only if more than f validators are
/// Byzantine.
fn audit(block: &SealedBlock, context: &EpochContext) -> Result<(), String> {
    match block.block().transactions.iter().find(|one| !one.verify_signatures(context.chain)) {
        Some(forged) => Err(format!(
            "block {} has a valid commit certificate, but its transaction {} has an invalid signature. More \
             validators are Byzantine than the chain tolerates",
            block.height(),
            forged.id()
        )),
        None => Ok(()),
    }
}

/// Fetches a block body, asking the given peer first. If a peer is slow, the next one is asked in parallel.
pub(crate) async fn body(
    network: &Network,
    first: Option<NetworkKey>,
    hash: BlockHash,
) -> Option<SealedBlock> {
    let mut peers = peers(network, first).into_iter();
    let mut asking = JoinSet::new();
    let mut next_after = NEXT_AFTER;
    loop {
        if let Some(peer) = peers.next() {
            asking.spawn(body_of(network.clone(), peer, hash));
        }
        let others = peers.len() > 0;
        loop {
            tokio::select! {
                answered = asking.join_next() => match answered {
                    Some(Ok(Some(block))) => return Some(block),
                    Some(_) if others => break,
                    Some(_) => {}
                    None => return None,
                },
                () = tokio::time::sleep(next_after), if others => {
                    next_after = (2 * next_after).min(NEXT_AFTER_AT_MOST);
                    break;
                }
            }
        }
    }
}

async fn body_of(network: Network, peer: NetworkKey, hash: BlockHash) -> Option<SealedBlock> {
    let answer = network.request(peer, encode(&Request::Body(hash)).into()).await.ok()?;
    let found = move || fetched::body(decode::<Body>(&answer).ok().flatten()?, hash);
    tokio::task::spawn_blocking(found).await.ok()?
}

/// Returns the connected peers, with `first` at the front.
fn peers(network: &Network, first: Option<NetworkKey>) -> Vec<NetworkKey> {
    let mut peers = network.connected();
    peers.sort_unstable_by_key(|key| Some(*key) != first);
    peers
}
