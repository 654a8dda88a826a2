//! Holds clients' transactions back while the links to the validators have no room for them.
//!
//! They are not in the mempool yet. A rejection therefore means that no other node has seen them, and they start no
//! view change timer.

use quorate_rpc::Submission;
use quorate_types::Rejection;
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The number of client submissions that are held back while the links to the validators are saturated. More
/// are rejected.
pub(super) const HELD_MAX: usize = 1_024;
/// The time after which a client's submission that is held back by saturated network links is rejected. It is
/// shorter than the time for which the API waits for a verdict.
pub(super) const HELD_FOR: Duration = Duration::from_secs(3);

/// The client submissions that are held back while the links to the validators are saturated, in the order of
/// their arrival.
#[derive(Default)]
pub(super) struct HeldSubmissions(VecDeque<(Instant, Submission)>);

impl HeldSubmissions {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Holds clients' submissions back, and rejects those that have waited too long or find no place. Returns
    /// the number of rejections.
    pub(super) fn add(&mut self, submissions: impl Iterator<Item = Submission>, now: Instant) -> usize {
        let expired = self.0.partition_point(|(since, _)| now >= *since + HELD_FOR);
        let mut rejected: Vec<_> = self.0.drain(..expired).collect();
        self.0.extend(submissions.map(|submission| (now, submission)));
        rejected.extend(self.0.split_off(self.0.len().min(HELD_MAX)));
        let count = rejected.len();
        rejected.into_iter().for_each(|(_, submission)| drop(submission.answer.send(Err(Rejection::Busy))));
        count
    }

    pub(super) fn pop(&mut self) -> Option<Submission> {
        self.0.pop_front().map(|(_, submission)| submission)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transaction;
    use tokio::sync::oneshot;

    #[test]
    fn a_submission_is_rejected_as_busy_if_it_waits_too_long_or_finds_no_place() {
        let mut held = HeldSubmissions::default();
        let now = Instant::now();
        let transaction = transaction(0, 1);
        let mut verdicts = Vec::new();
        let mut submit = || {
            let (answer, verdict) = oneshot::channel();
            verdicts.push(verdict);
            Submission { transaction: transaction.clone(), answer }
        };
        assert_eq!(held.add([submit()].into_iter(), now), 0);
        assert_eq!(held.add(std::iter::repeat_with(&mut submit).take(HELD_MAX), now + HELD_FOR / 2), 1);
        assert_eq!((held.add(std::iter::empty(), now + HELD_FOR), held.len()), (1, HELD_MAX - 1));
        let is_busy = |verdict: &mut oneshot::Receiver<_>| verdict.try_recv() == Ok(Err(Rejection::Busy));
        assert_eq!([0, 1, HELD_MAX].map(|index| is_busy(&mut verdicts[index])), [true, false, true]);
    }
}
