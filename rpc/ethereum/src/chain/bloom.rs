//! Ethereum's 2,048-bit Bloom filter over the addresses and topics of logs.

use quorate_types::Word;
use quorate_types::contracts::Log;
use std::borrow::Cow;

pub(crate) type Bloom = [u8; 256];

pub(super) fn of_logs<'a>(logs: impl Iterator<Item = Cow<'a, Log>>) -> Bloom {
    let mut bloom = [0; 256];
    for log in logs {
        add(&mut bloom, &log.address.0);
        log.topics.iter().for_each(|topic| add(&mut bloom, &topic.0));
    }
    bloom
}

/// Sets three bits, which the first three byte pairs of the item's hash select. Bit 0 is in the last byte.
fn add(bloom: &mut Bloom, item: &[u8]) {
    let hash = Word::keccak(item).0;
    for at in [0, 2, 4] {
        let bit = usize::from(u16::from_be_bytes([hash[at], hash[at + 1]]) % 2_048);
        bloom[255 - bit / 8] |= 1 << (bit % 8);
    }
}
