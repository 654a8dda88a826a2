//! The bounds of the queue that carries peers' messages to the consensus driver.

use crate::messages::PeerNews;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::SendError;

/// Messages that wait for the core.
pub(crate) const MESSAGES_WAITING_MAX: usize = 4_096;

/// Those among them that may be as long as a block.
pub(crate) const LONG_WAITING_MAX: usize = 16;

/// Hands the core a message that may be as long as a block, when it has taken nearly all that came before: it may stand
/// still for long.
pub(crate) async fn hand_over(core: &mpsc::Sender<PeerNews>, message: PeerNews) -> Result<(), SendError<()>> {
    let free = (core.max_capacity() + 1).saturating_sub(LONG_WAITING_MAX).max(1);
    let place = core.reserve_many(free).await?.next();
    if let Some(place) = place {
        place.send(message);
    }
    Ok(())
}
