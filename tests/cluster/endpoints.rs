//! The endpoints through which test clients reach the running nodes.

use quorate_rpc::NodeView;
use std::sync::{Arc, Mutex, Weak};

/// The client endpoint of each test node. A stopped node has none. Clones share the endpoints.
#[derive(Clone, Default)]
pub(super) struct Endpoints(Arc<Mutex<Vec<Option<Arc<NodeView>>>>>);

impl Endpoints {
    /// Creates `count` client endpoints, one per test node and all closed.
    pub(super) fn new(count: usize) -> Self {
        Self(Arc::new(Mutex::new(vec![None; count])))
    }

    /// Makes a node reachable for clients.
    pub(super) fn open(&self, node: usize, view: NodeView) {
        self.0.lock().unwrap()[node] = Some(Arc::new(view));
    }

    /// Closes a node's endpoint to new clients. The returned weak reference shows whether a client still uses
    /// it.
    pub(super) fn shut(&self, node: usize) -> Weak<NodeView> {
        self.0.lock().unwrap()[node].take().map(|view| Arc::downgrade(&view)).unwrap_or_default()
    }

    /// Returns a node's endpoint if the node is running.
    pub(super) fn get(&self, node: usize) -> Option<Arc<NodeView>> {
        self.0.lock().unwrap()[node].clone()
    }

    /// Returns the endpoint of the running node with the highest block height.
    pub(super) fn furthest(&self) -> Option<Arc<NodeView>> {
        self.all().into_iter().map(|(_, view)| view).max_by_key(|view| view.reader.tip().height)
    }

    /// Returns the endpoints of all running nodes, with their indices.
    pub(super) fn all(&self) -> Vec<(usize, Arc<NodeView>)> {
        let all = self.0.lock().unwrap();
        all.iter().enumerate().filter_map(|(node, view)| Some((node, view.clone()?))).collect()
    }

    /// Returns the number of nodes, whether they are running or not.
    pub(super) fn count(&self) -> usize {
        self.0.lock().unwrap().len()
    }
}
