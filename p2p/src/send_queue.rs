//! The queue of outgoing frames for one peer, which is limited by its size in bytes.

use bytes::Bytes;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::sync::mpsc;

/// Maximum size of a frame, in bytes. A peer that declares a larger one is disconnected and temporarily
/// banned.
pub const FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Maximum size of one peer's send queue in bytes, including the overhead per frame. Further frames
/// are dropped.
pub const DIRECT_QUEUE_BYTES_MAX: usize = 16 * 1024 * 1024;

/// The assumed memory overhead of a queued frame, in bytes, so that tiny frames also fill the queue.
const FRAME_OVERHEAD_BYTES: usize = 128;

const _: () = assert!(DIRECT_QUEUE_BYTES_MAX >= 2 * (FRAME_BYTES_MAX + FRAME_OVERHEAD_BYTES));

/// A frame in a send queue. Dropping it releases its share of the queue's limit, whether or not it was sent.
#[derive(Debug)]
pub(crate) struct Queued {
    pub(crate) frame: Bytes,
    waiting: Arc<AtomicUsize>,
}

impl Drop for Queued {
    fn drop(&mut self) {
        self.waiting.fetch_sub(self.frame.len() + FRAME_OVERHEAD_BYTES, Ordering::Relaxed);
    }
}

/// The sending end of a peer's queue.
#[derive(Clone, Debug)]
pub(crate) struct Queue {
    frames: mpsc::UnboundedSender<Queued>,
    waiting: Arc<AtomicUsize>,
}

impl Queue {
    pub(crate) fn new() -> (Self, mpsc::UnboundedReceiver<Queued>) {
        let (frames, queue) = mpsc::unbounded_channel();
        (Self { frames, waiting: Arc::default() }, queue)
    }

    /// Queues a frame. Returns `false` if the frame is too large or the queue is full.
    pub(crate) fn push(&self, frame: Bytes) -> bool {
        if frame.len() > FRAME_BYTES_MAX {
            return false;
        }
        let bytes = frame.len() + FRAME_OVERHEAD_BYTES;
        let before = self.waiting.fetch_add(bytes, Ordering::Relaxed);
        // From here on, dropping the frame releases its bytes.
        let queued = Queued { frame, waiting: Arc::clone(&self.waiting) };
        before + bytes <= DIRECT_QUEUE_BYTES_MAX && self.frames.send(queued).is_ok()
    }

    pub(crate) fn waiting(&self) -> usize {
        self.waiting.load(Ordering::Relaxed)
    }

    /// Creates a queue without a receiver, for tests.
    #[cfg(test)]
    pub(crate) fn detached() -> Self {
        Self::new().0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_queue_is_bounded_by_bytes_and_gives_them_back() {
        let (queue, mut frames) = Queue::new();
        let frame = Bytes::from(vec![0; FRAME_BYTES_MAX]);
        let fit = DIRECT_QUEUE_BYTES_MAX / (FRAME_BYTES_MAX + FRAME_OVERHEAD_BYTES);
        for _ in 0..fit {
            assert!(queue.push(frame.clone()));
        }
        assert!(!queue.push(frame.clone()), "full");
        assert!(queue.waiting() <= DIRECT_QUEUE_BYTES_MAX);
        drop(frames.recv().await);
        assert!(queue.push(frame), "room again");
        drop(frames);
        assert_eq!(queue.waiting(), 0);
        assert!(!queue.push(Bytes::new()), "nobody takes it");
        assert_eq!(queue.waiting(), 0);
    }

    #[test]
    fn empty_frames_fill_a_queue_too() {
        let (queue, _frames) = Queue::new();
        let pushed = (0..=DIRECT_QUEUE_BYTES_MAX).take_while(|_| queue.push(Bytes::new())).count();
        assert_eq!(pushed, DIRECT_QUEUE_BYTES_MAX / FRAME_OVERHEAD_BYTES);
    }

    #[test]
    fn a_frame_longer_than_allowed_is_not_queued() {
        let (queue, _frames) = Queue::new();
        assert!(!queue.push(Bytes::from(vec![0; FRAME_BYTES_MAX + 1])));
        assert_eq!(queue.waiting(), 0);
    }
}
