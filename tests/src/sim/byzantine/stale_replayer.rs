//! A Byzantine validator that replays messages of earlier views, heights and epochs: its own, and those of
//! others that may be relayed.

use super::scene::Scene;
use super::{Content, Fixture, Letter};

/// Number of messages that are replayed in each burst.
const AT_ONCE: u64 = 6;

pub(super) struct StaleReplayer;

impl Fixture for StaleReplayer {
    fn idles(&mut self, scene: &mut Scene<'_>) -> Vec<Letter> {
        let mut letters = Vec::new();
        let count = scene.library.history.len() as u64;
        for _ in 0..AT_ONCE.min(count) {
            let (_, message) = &scene.library.history[scene.random.below(count) as usize];
            letters.push(Letter { to: scene.honest(), what: Content::Known(message.clone()) });
            scene.lies += 1;
        }
        letters
    }
}
