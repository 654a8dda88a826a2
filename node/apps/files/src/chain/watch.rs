//! Keeps the cache of a shared folder's entries up to date, with one thread that follows a node's change events and one
//! that polls for missed changes. Both end when the `Chain` is dropped.

use super::Chain;
use quorate_rpc_client::{ClientError, Events};
use quorate_rpc_types::folder::Key;
use quorate_rpc_types::search::{Cursor, Notice};
use quorate_types::codec::decode;
use quorate_types::{Height, Instruction};
use std::sync::{Arc, Weak};
use std::thread::{Builder, sleep};
use std::time::Duration;

/// The polling interval. A change can go unnoticed for this long while the first node, which supplies the
/// events, is down.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub(super) fn start(chain: &Arc<Chain>, height: Height) -> std::io::Result<()> {
    let listener = Arc::downgrade(chain);
    let poller = Arc::downgrade(chain);
    Builder::new().name("events".into()).spawn(move || listen(&listener, height))?;
    Builder::new().name("status-poll".into()).spawn(move || poll(&poller)).map(drop)
}

fn poll(chain: &Weak<Chain>) {
    loop {
        sleep(POLL_INTERVAL);
        let Some(chain) = chain.upgrade() else { return };
        // While no node responds, the cache is used as it is.
        let _ = chain.nodes.once(|node| chain.read_mark(node, true)).and_then(|_| chain.refresh_account());
    }
}

fn listen(chain: &Weak<Chain>, mut height: Height) {
    while let Some(Ok(mut events)) = chain.upgrade().map(|chain| chain.events(height)) {
        while let Ok(Some(notice)) = events.next_while(|| chain.strong_count() > 0) {
            let (Some(chain), Notice::Transaction { transaction: found, .. }) = (chain.upgrade(), notice)
            else {
                return;
            };
            let changed = found.transaction.instructions.iter().filter_map(|step| match &step.instruction {
                Instruction::PutData { key, .. } | Instruction::DeleteData { key, .. } => decode(key).ok(),
                _ => None,
            });
            chain.cache.lock().apply_event(found.committed.id, found.committed.height, changed);
        }
        sleep(POLL_INTERVAL);
        // The subscription cannot resume at its cursor. Events may have been missed, so invalidate the cache.
        if let Some(chain) = chain.upgrade() {
            let mut cache = chain.cache.lock();
            // The next subscription starts at the highest height for which the cache has received a proof.
            height = cache.floor;
            cache.marker_proven(height, height, false);
        }
    }
}

impl Chain {
    fn events(&self, height: Height) -> Result<Events, ClientError> {
        // 0x66 is the key of the folder's marker, a data entry that every change of an inode or a directory rewrites.
        let query = format!("account = {} AND data = 66", self.folder);
        Events::new(&self.nodes.all[0].client, &query, Some(Cursor { height, index: None }))
    }

    /// Reads the folder's marker entry, to learn when an inode or a directory bucket last changed. Every such
    /// change rewrites the marker. Returns the height of the proof.
    ///
    /// Cached entries from before that change are invalidated, unless `trusts_events` is set and an event has reported it.
    pub(super) fn read_mark(&self, node: &super::Node, trusts_events: bool) -> Result<Height, ClientError> {
        let (height, mark) = self.proven(node, &[Key::Mark])?;
        let changed = mark.into_iter().flatten().next().map_or(height, |mark| mark.written);
        self.cache.lock().marker_proven(height, changed, trusts_events);
        Ok(height)
    }
}
