//! Keeps the cache up to date. Both threads end with their chain.

use super::Chain;
use crate::error::Result;
use crate::lock;
use quorate_rpc_client::{ClientError, Events};
use quorate_rpc_types::folder::Key;
use quorate_rpc_types::search::{Cursor, Notice};
use quorate_types::codec::decode;
use quorate_types::{Height, Instruction};
use std::sync::{Arc, Weak};
use std::thread::{Builder, sleep};
use std::time::Duration;

/// So long a change goes unnoticed while the first node, whose events are heard, is away.
const LOOK_EVERY: Duration = Duration::from_secs(1);

pub(super) fn start(chain: &Arc<Chain>, height: Height) -> std::io::Result<()> {
    let (listener, looker) = (Arc::downgrade(chain), Arc::downgrade(chain));
    Builder::new().name("events".into()).spawn(move || listen(&listener, height))?;
    let look = move || {
        sleep(LOOK_EVERY);
        // While no node answers, what is known is all there is.
        looker.upgrade().map(|chain| chain.look())
    };
    Builder::new().name("look".into()).spawn(move || while look().is_some() {}).map(drop)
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
            lock(&chain.cache).heard(found.committed.id, found.committed.height, changed);
        }
        sleep(LOOK_EVERY);
        // The node cannot go on where it was. What lies between is not heard, and so must go.
        if let Some(chain) = chain.upgrade() {
            let mut cache = lock(&chain.cache);
            height = cache.floor();
            cache.marked(height, height, false);
        }
    }
}

impl Chain {
    fn events(&self, height: Height) -> Result<Events, ClientError> {
        // The mark's key.
        let query = format!("account = {} AND data = 66", self.folder);
        Events::new(&self.nodes.all[0].client, &query, Some(Cursor { height, index: None }))
    }

    fn look(&self) -> Result<()> {
        self.nodes.once(|node| self.read_mark(node, true))?;
        self.look_at_account()
    }

    /// Learns when the folder was last changed; gives the height at which that is proven.
    pub(super) fn read_mark(&self, node: &super::Node, trusts_events: bool) -> Result<Height, ClientError> {
        let (height, mark) = self.proven(node, &[Key::Mark])?;
        let changed = mark.into_iter().flatten().next().map_or(height, |mark| mark.written);
        lock(&self.cache).marked(height, changed, trusts_events);
        Ok(height)
    }
}
