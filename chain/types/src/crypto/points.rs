//! A cache of the decompressed curve points of recently used public keys.
//!
//! Decompressing a key takes a square root, which is a quarter of the cost of verifying a signature
//! in a batch, and the same accounts sign repeatedly.

use crate::ids::PublicKey;
use curve25519_dalek::EdwardsPoint;
use curve25519_dalek::edwards::CompressedEdwardsY;
use std::sync::{Mutex, PoisonError};

/// Maximum number of decompressed keys in the cache. Each takes about 200 bytes.
const REMEMBERED_MAX: usize = 32_768;

type Slot = Mutex<Option<Box<(PublicKey, EdwardsPoint)>>>;

/// The process-wide cache of decompressed keys. A key's first bytes select its slot, and it
/// replaces the key in that slot. An attacker who creates keys for one slot only makes verification
/// as slow as it is without the cache.
static REMEMBERED: [Slot; REMEMBERED_MAX] = [const { Mutex::new(None) }; REMEMBERED_MAX];

fn slot_of(key: &PublicKey) -> &'static Slot {
    &REMEMBERED[usize::from(u16::from_le_bytes([key.0[0], key.0[1]])) % REMEMBERED_MAX]
}

/// Returns the curve point of a public key, or `None` if the bytes are not a point. Non-canonical
/// encodings are accepted.
pub(super) fn point_of(key: &PublicKey) -> Option<EdwardsPoint> {
    let mut slot = slot_of(key).lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, point)) = slot.as_deref().filter(|(remembered, _)| remembered == key) {
        return Some(*point);
    }
    let point = CompressedEdwardsY(key.0).decompress()?;
    **slot.get_or_insert_default() = (*key, point);
    Some(point)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The test keys differ only in their last byte, which holds the sign bit, so they share a
    /// cache slot. Half of them are not valid points.
    #[test]
    fn keys_of_one_slot_displace_each_other_and_each_gets_its_own_point() {
        let mut points = 0;
        for last in 0..=u8::MAX {
            let mut key = PublicKey([0xff; 32]);
            key.0[31] = last.rotate_right(1);
            let expected = CompressedEdwardsY(key.0).decompress();
            assert_eq!([point_of(&key), point_of(&key)], [expected; 2], "{key}");
            let remembered = slot_of(&key).lock().unwrap().as_deref().map(|(key, _)| *key);
            assert_eq!(remembered == Some(key), expected.is_some(), "{key}");
            points += usize::from(expected.is_some());
        }
        assert!((64..192).contains(&points), "{points}");
    }
}
