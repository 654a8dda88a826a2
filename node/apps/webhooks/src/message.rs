//! The id and JSON body of a webhook request.

use quorate_rpc_types::search::Notice;
use quorate_types::{ChainId, TimestampMs};
use serde::Serialize;
use serde_json::json;

/// A webhook request before it is signed. All attempts to deliver it have the same id and body.
#[derive(Clone, Debug)]
pub struct Message {
    pub(crate) id: String,
    pub(crate) body: Vec<u8>,
}

#[derive(Serialize)]
struct Payload<'a, T> {
    #[serde(rename = "type")]
    kind: &'static str,
    timestamp: String,
    chain_id: ChainId,
    data: &'a T,
}

impl Message {
    /// Creates the message for a committed transaction or block. Its id depends only on the chain and the cursor, so it
    /// is the same after a restart and on every node.
    ///
    /// # Errors
    /// Fails if the notification cannot be written as JSON.
    pub fn from_notice(chain: ChainId, notice: &Notice) -> Result<Self, serde_json::Error> {
        let (kind, time) = match notice {
            Notice::Transaction { transaction, .. } => ("transaction.committed", transaction.timestamp_ms),
            Notice::Block { timestamp_ms, .. } => ("block.committed", *timestamp_ms),
        };
        // The Standard Webhooks specification forbids full stops in an id, because they separate the signed fields.
        let position = notice.cursor().to_string().replace('.', "_");
        Self::new(chain, &position, kind, time, notice)
    }

    /// Creates a message of the type `webhook.test`, which describes no event on the chain.
    ///
    /// # Errors
    /// Fails if the message cannot be written as JSON.
    pub fn test(chain: ChainId, name: &str, now: TimestampMs) -> Result<Self, serde_json::Error> {
        Self::new(chain, &format!("test_{}", now.0), "webhook.test", now, &json!({ "webhook": name }))
    }

    fn new(
        chain_id: ChainId,
        position: &str,
        kind: &'static str,
        time: TimestampMs,
        data: &impl Serialize,
    ) -> Result<Self, serde_json::Error> {
        let timestamp = time.utc().replace(" UTC", "Z").replace(' ', "T");
        let body = serde_json::to_vec(&Payload { kind, timestamp, chain_id, data })?;
        Ok(Self { id: format!("msg_{:.16}_{position}", chain_id.to_string()), body })
    }

    /// Returns the value of the `webhook-id` header.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns the JSON body.
    pub fn body(&self) -> &[u8] {
        &self.body
    }
}
