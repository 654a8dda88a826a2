//! Checks the signatures of frequently seen validators with precomputed multiples of their keys.
//!
//! WebAssembly has no 128-bit product, so a signature takes four times as long as in native code, and a commit certificate
//! is most of the cost of a verified read. Tables remove more than half of that cost.

use quorate_types::crypto::key_table::KeyTable;
use quorate_types::{PublicKey, Signature, crypto};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// The number of valid signatures after which a key gets a table. A program that verifies fewer would not gain from one.
const USES_BEFORE_TABLE: u32 = 32;
/// The number of tracked keys at which the cache is cleared. A key's table takes 220 KB.
const KEYS: usize = 128;

enum Key {
    Used(u32),
    Tabled(KeyTable),
}

thread_local! {
    static KNOWN: RefCell<BTreeMap<PublicKey, Key>> = const { RefCell::new(BTreeMap::new()) };
}

/// Verifies an Ed25519 signature, using a precomputed table for a frequently seen key. Gives the same result
/// as [`crypto::strict`].
pub(crate) fn strict(key: PublicKey, message: &[u8], signature: &Signature) -> bool {
    KNOWN.with_borrow_mut(|known| {
        let uses = match known.get(&key) {
            Some(Key::Tabled(table)) => return table.verify(message, signature),
            Some(Key::Used(uses)) => *uses,
            None => 0,
        };
        if !crypto::strict(key, message, signature) {
            return false;
        }
        if uses == 0 && known.len() == KEYS {
            known.clear();
        }
        let table = (uses == USES_BEFORE_TABLE).then_some(key).and_then(KeyTable::new);
        known.insert(key, table.map_or(Key::Used(uses + 1), Key::Tabled));
        true
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has_table(key: PublicKey) -> bool {
        KNOWN.with_borrow(|known| matches!(known.get(&key), Some(Key::Tabled(_))))
    }

    #[test]
    fn only_valid_signatures_earn_a_table_and_it_gives_the_same_verdicts() {
        let secret = crypto::SecretKey::from_seed(&[1; 32]);
        let key = secret.public();
        let signature = secret.sign_bytes(b"vote");
        for _ in 0..=USES_BEFORE_TABLE {
            assert!(!strict(key, b"veto", &signature));
            assert!(!has_table(key));
            assert!(strict(key, b"vote", &signature));
        }
        assert!(has_table(key));
        assert!(strict(key, b"vote", &signature) && !strict(key, b"veto", &signature));
    }
}
