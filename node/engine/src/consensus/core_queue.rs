//! The bounds of the queue that carries peers' messages to the consensus driver.

use crate::messages::PeerEvent;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::SendError;

/// The maximum number of peer messages that are queued for the consensus core.
pub(crate) const MESSAGES_WAITING_MAX: usize = 4_096;

/// The maximum number of queued messages that may be as large as a block.
pub(crate) const LONG_WAITING_MAX: usize = 16;

/// Queues a message that may be as large as a block for the consensus core. Waits until the queue is nearly
/// empty first, to bound memory while the core is paused.
pub(crate) async fn hand_over(
    core: &mpsc::Sender<PeerEvent>,
    message: PeerEvent,
) -> Result<(), SendError<()>> {
    // Reserving this many slots succeeds only while fewer than `LONG_WAITING_MAX` messages are queued.
    let free = (core.max_capacity() + 1).saturating_sub(LONG_WAITING_MAX).max(1);
    let place = core.reserve_many(free).await?.next();
    if let Some(place) = place {
        place.send(message);
    }
    Ok(())
}
