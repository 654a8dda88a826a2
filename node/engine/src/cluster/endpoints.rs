//! The endpoints through which test clients reach the running nodes.

use quorate_rpc::NodeView;
use std::sync::{Arc, Mutex, Weak};

/// What clients see of each node; nobody answers at one that is off. A clone shows the same.
#[derive(Clone, Default)]
pub(super) struct Doors(Arc<Mutex<Vec<Option<Arc<NodeView>>>>>);

impl Doors {
    /// Shut ones.
    pub(super) fn new(count: usize) -> Self {
        Self(Arc::new(Mutex::new(vec![None; count])))
    }

    /// Shows a node.
    pub(super) fn open(&self, node: usize, view: NodeView) {
        self.0.lock().unwrap()[node] = Some(Arc::new(view));
    }

    /// Shows it to nobody else; gives what tells whether somebody still sees it.
    pub(super) fn shut(&self, node: usize) -> Weak<NodeView> {
        self.0.lock().unwrap()[node].take().map(|view| Arc::downgrade(&view)).unwrap_or_default()
    }

    /// A node's, if it is on.
    pub(super) fn get(&self, node: usize) -> Option<Arc<NodeView>> {
        self.0.lock().unwrap()[node].clone()
    }

    /// That of the node that is furthest.
    pub(super) fn furthest(&self) -> Option<Arc<NodeView>> {
        self.all().into_iter().map(|(_, view)| view).max_by_key(|view| view.reader.tip().height)
    }

    /// All that are open.
    pub(super) fn all(&self) -> Vec<(usize, Arc<NodeView>)> {
        let all = self.0.lock().unwrap();
        all.iter().enumerate().filter_map(|(node, view)| Some((node, view.clone()?))).collect()
    }

    /// Open and shut.
    pub(super) fn count(&self) -> usize {
        self.0.lock().unwrap().len()
    }
}
