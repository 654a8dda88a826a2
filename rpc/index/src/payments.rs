//! Notes the references of payments, and the real transfers within contract calls.

use crate::batch::{ActionFact, Rows};
use crate::tables::Value::{self, Id, Text};
use quorate_rpc_client::types::movements::GrossStep;
use quorate_types::receipt::Event;
use quorate_types::{Height, TransactionBody};

/// Adds the references and the call transfers of the transaction at `index` in the block at `height`.
pub(crate) fn add_details(
    rows: &mut Rows,
    height: Height,
    index: usize,
    body: &TransactionBody,
    events: &[Event],
) {
    for step in GrossStep::all_of(body, events) {
        let event_index = step.event_index as usize;
        if let Some((payer, reference)) = step.reference {
            rows.references.push(vec![
                Value::height(height),
                Value::integer(index),
                Value::integer(event_index),
                Id(payer.0),
                Text(reference),
            ]);
        }
        for (transfer_index, transfer) in step.transfers.into_iter().flatten().enumerate() {
            rows.actions.push(ActionFact::CallTransfer(
                height,
                [index, event_index, transfer_index],
                transfer,
            ));
        }
    }
}
