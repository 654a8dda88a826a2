//! Opens an event stream at the height that the chain had when the application subscribed. The SDK that runs this module
//! (the host) may send the first request much later, and the events in between must not be lost.

use crate::tasks::{EffectHost, warn};
use quorate_sdk::api::history::BlockAt;
use quorate_sdk::api::search::{Cursor, EventsView};
use quorate_sdk::api::state::Rules;
use quorate_sdk::types::{Height, TimestampMs};
use quorate_sdk::{Client, Error, Host};
use std::time::Duration;

/// The difference that rounding can cause between readings of clocks that agree, in milliseconds.
const ROUNDING_MS: u64 = 3;

/// The readings of the host's clocks when the program opened the stream.
#[derive(Clone, Copy)]
struct Opening {
    elapsed: Duration,
    unix_ms: u64,
}

/// Returns the first page of a stream that starts with this operation.
pub(crate) async fn open(client: &Client, query: &str) -> Result<EventsView, Error> {
    let opening = Opening { elapsed: EffectHost.elapsed(), unix_ms: EffectHost.unix_ms() };
    let first = client.poll_events(query, None).await?;
    match opening.height(client).await {
        Ok(height) if height < first.cursor.height => {
            return Ok(EventsView::new(Vec::new(), Cursor { height, index: None }));
        }
        Ok(_) => {}
        Err(error) => warn(&format!("the stream lacks any event from before its first request: {error}")),
    }
    Ok(first)
}

impl Opening {
    fn age_ms(self) -> u64 {
        u64::try_from(EffectHost.elapsed().saturating_sub(self.elapsed).as_millis()).unwrap_or(u64::MAX)
    }

    /// Returns the height that the chain had at the opening.
    async fn height(self, client: &Client) -> Result<Height, Error> {
        let age_at_request = self.age_ms();
        // Only the response's height, block time and age are used.
        let tip = client.ask(&Rules::new()).await?;
        let node_ms = tip.timestamp_ms.0.saturating_add(tip.age_ms);
        // The node has read its clock between the request and the response, which bounds the time of the opening by its
        // clock. The host's own reading is more exact, and is used if it lies within these bounds.
        let earliest = node_ms.saturating_sub(self.age_ms());
        let latest = node_ms.saturating_sub(age_at_request).saturating_add(ROUNDING_MS);
        let time =
            TimestampMs(if (earliest..=latest).contains(&self.unix_ms) { self.unix_ms } else { earliest });
        if tip.timestamp_ms <= time || tip.height == Height::ZERO {
            return Ok(tip.height);
        }
        let mut call = BlockAt::default();
        call.time = time.into();
        Ok(client.ask(&call).await?.height)
    }
}
