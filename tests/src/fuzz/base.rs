//! Fuzz target for the responses of a peer that serves state snapshots, which are also the contents of a
//! backup.

use crate::bases::{Chain, Machine, Source, transfer};
use quorate_journal::PowerLoss;
use quorate_ledger::Reader;
use quorate_ledger::state_sync::{SnapshotRequest, SyncReason};
use quorate_types::Height;
use quorate_types::codec::{decode, encode};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Height up to which the serving node makes state snapshots. A low height keeps the responses short.
const BASE_BELOW: u64 = 13;
const TRUSTED: u64 = 20;

static CHAIN: LazyLock<Chain> = LazyLock::new(|| {
    let changes_early =
        |chain: &Chain| chain.pin(8).epoch.0 == 1 && chain.pin(BASE_BELOW).epoch < chain.pin(TRUSTED).epoch;
    (0..).map(|seed| Chain::new(seed, true)).find(changes_early).unwrap()
});
/// The ledger of the honest node that serves state snapshots. Its snapshots are from an epoch between the
/// first and the one that the downloading node trusts, so that a transfer uses every kind of request.
static SOURCE: LazyLock<Reader> = LazyLock::new(|| {
    let mut source = Machine::new(&CHAIN, None);
    source.advance(BASE_BELOW).unwrap();
    source.commit_up_to(TRUSTED).unwrap();
    source.reader().unwrap()
});

/// Downloads a state snapshot from the peer `source` to a new simulated machine. Returns the machine if it
/// obtained a snapshot.
fn take(source: Source<'_>) -> Option<Machine<'static>> {
    let machine = Machine::new(&CHAIN, None);
    let trust = Some(CHAIN.pin(TRUSTED));
    transfer(&machine.snapshot_catalog(), SyncReason::Stuck(Height::ZERO), trust, &mut [source])
        .unwrap()
        .map(|_| machine)
}

pub(super) fn seeds() -> Vec<Vec<u8>> {
    let mut first = BTreeMap::new();
    take(Box::new(|ask| {
        let kind = encode(&ask)[0];
        let answer = SOURCE.answer(ask);
        first.entry(kind).or_insert_with(|| [&[kind], &answer[..]].concat());
        Some(answer)
    }))
    .unwrap();
    first.into_values().collect()
}

/// Fuzzes state transfer. The first byte selects a kind of request, and the remaining bytes are the first
/// response to it. Any snapshot that is accepted must be genuine. The input is also sent as a request, which
/// must not harm the source.
pub fn base(data: &[u8]) {
    if let Ok(ask) = decode::<SnapshotRequest>(data) {
        drop(SOURCE.answer(ask));
        assert!(
            SOURCE.failure().is_none()
                && SOURCE.snapshot_catalog().status().bases.iter().all(|(_, damage)| damage.is_none())
        );
    }
    let mut forged = data.split_first();
    let source = |ask| match forged.take_if(|(kind, _)| **kind == encode(&ask)[0]) {
        Some((_, answer)) => Some(answer.to_vec()),
        None => Some(SOURCE.answer(ask)),
    };
    if let Some(mut machine) = take(Box::new(source)) {
        machine.stop(PowerLoss::Drop);
        machine.start().unwrap();
    }
}
