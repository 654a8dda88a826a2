//! The keys that have signed of late, as points of the curve. Getting the point from a key's bytes takes a square root, a quarter of
//! what a signature costs in a batch, and accounts sign again and again.

use crate::ids::PublicKey;
use curve25519_dalek::EdwardsPoint;
use curve25519_dalek::edwards::CompressedEdwardsY;
use std::sync::{Mutex, PoisonError};

/// Keys that a process remembers; each takes some 200 bytes.
const REMEMBERED_MAX: usize = 32_768;

type Slot = Mutex<Option<Box<(PublicKey, EdwardsPoint)>>>;

/// A key's first bytes choose its slot, and it displaces what is there. Who makes keys for one slot has the root taken every time,
/// as it would be without.
static REMEMBERED: [Slot; REMEMBERED_MAX] = [const { Mutex::new(None) }; REMEMBERED_MAX];

fn slot_of(key: &PublicKey) -> &'static Slot {
    &REMEMBERED[usize::from(u16::from_le_bytes([key.0[0], key.0[1]])) % REMEMBERED_MAX]
}

/// The point that these bytes stand for, in any encoding; `None` if there is none.
pub(super) fn point_of(key: &PublicKey) -> Option<EdwardsPoint> {
    let mut slot = slot_of(key).lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, point)) = slot.as_deref().filter(|(remembered, _)| remembered == key) {
        return Some(*point);
    }
    let point = CompressedEdwardsY(key.0).decompress()?;
    *slot = Some(Box::new((*key, point)));
    Some(point)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// They differ in their last byte only, which has the sign. Half of them are no points.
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
