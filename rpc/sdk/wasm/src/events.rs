//! Opens a stream for a host that sends its first request in the background, and so perhaps long after the program's call.

use crate::tasks::EffectHost;
use quorate_sdk::api::history::BlockAt;
use quorate_sdk::api::search::{Cursor, EventsView};
use quorate_sdk::api::state::Rules;
use quorate_sdk::types::{Height, TimestampMs};
use quorate_sdk::{Client, Error, Host};
use std::time::Duration;

/// Returns the first page of a stream that starts with this operation.
pub(crate) async fn open(client: &Client, query: &str) -> Result<EventsView, Error> {
    let opened = EffectHost.elapsed();
    let first = client.poll_events(query, None).await?;
    let earlier = height_before(client, EffectHost.elapsed().saturating_sub(opened)).await;
    Ok(match earlier.filter(|height| *height < first.cursor.height) {
        Some(height) => EventsView::new(Vec::new(), Cursor { height, index: None }),
        None => first,
    })
}

/// Returns the height that the chain had `delay` ago, if it has grown since. The node's clock decides, because ours may differ.
async fn height_before(client: &Client, delay: Duration) -> Option<Height> {
    let latest = client.ask(&Rules::new()).await.ok()?;
    let since_opening = u64::try_from(delay.as_millis()).ok()?.checked_sub(latest.age_ms)?;
    let mut call = BlockAt::default();
    call.time = TimestampMs(latest.timestamp_ms.0.checked_sub(since_opening)?).into();
    Some(client.ask(&call).await.ok()?.height)
}
