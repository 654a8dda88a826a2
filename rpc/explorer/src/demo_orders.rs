//! The transfers that visitors have requested with the form at `/explorer/send`, which pays from a test network's demo
//! accounts.

use quorate_types::Transaction;
use serde::Deserialize;
use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::Mutex;

/// The fields of the form.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(crate) struct Order {
    /// Identifies one display of the form, so that a second click on its button is no second payment.
    pub(crate) form: String,
    pub(crate) from: String,
    pub(crate) to: String,
    pub(crate) amount: String,
    pub(crate) memo: String,
}

#[derive(Default)]
pub(crate) struct DemoOrders {
    forms: AtomicU64,
    /// The latest orders with their transactions. The lock also gives each order its own nonce.
    pub(crate) signed: Mutex<VecDeque<(Order, Transaction)>>,
}

impl DemoOrders {
    /// Returns a value for [`Order::form`] that no other form has had.
    pub(crate) fn new_form(&self) -> String {
        format!("{}-{}", quorate_system::now().0, self.forms.fetch_add(1, Ordering::Relaxed))
    }
}
