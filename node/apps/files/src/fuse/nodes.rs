//! The inodes that the kernel knows, called *nodes* here. The kernel does not say through which descriptor
//! `fstat` or a memory mapping reads, so each open version of a file is a separate node.

use crate::relay::Handle;
use quorate_rpc_types::folder::InodeNumber;
use std::collections::HashMap;
use std::sync::Arc;

/// The bit that marks the node ids of additional open versions. No inode number of a folder has it.
const EXTRA_NODE: u64 = 1 << 63;

#[derive(Debug)]
struct Node {
    number: InodeNumber,
    /// The kernel's reference count, which is the number of lookups minus those that it has forgotten.
    lookups: u64,
    /// The open version of the file, and the number of times that it is open.
    open: Option<(Arc<Handle>, usize)>,
}

#[derive(Debug, Default)]
pub(super) struct Nodes {
    all: HashMap<u64, Node>,
    /// The node that a lookup of each inode returns.
    latest: HashMap<InodeNumber, u64>,
    /// The counter from which the ids with [`EXTRA_NODE`] are made.
    extra_nodes: u64,
}

impl Nodes {
    pub(super) fn number(&self, id: u64) -> InodeNumber {
        self.all.get(&id).map_or(InodeNumber(id), |node| node.number)
    }

    pub(super) fn version(&self, id: u64) -> Option<Arc<Handle>> {
        self.all.get(&id)?.open.as_ref().map(|(handle, _)| Arc::clone(handle))
    }

    pub(super) fn latest(&self, number: InodeNumber) -> Option<u64> {
        self.latest.get(&number).copied()
    }

    /// Counts a kernel lookup and returns its FUSE node id, which is a new one if the latest is `outdated`.
    pub(super) fn count_lookup(&mut self, number: InodeNumber, outdated: Option<u64>) -> u64 {
        let id = self.latest(number).filter(|id| Some(*id) != outdated).unwrap_or_else(|| {
            self.extra_nodes += 1;
            if self.all.contains_key(&number.0) { EXTRA_NODE | self.extra_nodes } else { number.0 }
        });
        self.latest.insert(number, id);
        self.all.entry(id).or_insert(Node { number, lookups: 0, open: None }).lookups += 1;
        id
    }

    pub(super) fn forget(&mut self, id: u64, lookups: u64) {
        let Some(node) = self.all.get_mut(&id) else { return };
        node.lookups = node.lookups.saturating_sub(lookups);
        if let (0, number) = (node.lookups, node.number) {
            self.all.remove(&id);
            if self.latest(number) == Some(id) {
                self.latest.remove(&number);
            }
        }
    }

    /// Counts an open, and returns the handle of the file version that the FUSE node shows. That is `offered`
    /// unless the node is already open.
    pub(super) fn opened(&mut self, id: u64, offered: Arc<Handle>) -> Arc<Handle> {
        let Some(node) = self.all.get_mut(&id) else { return offered };
        let (version, count) = node.open.get_or_insert((offered, 0));
        *count += 1;
        Arc::clone(version)
    }

    pub(super) fn closed(&mut self, id: u64) {
        if let Some(node) = self.all.get_mut(&id) {
            node.open =
                node.open.take().filter(|(_, count)| *count > 1).map(|(version, count)| (version, count - 1));
        }
    }
}
