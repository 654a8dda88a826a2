//! Finds the highest sustained rate, by doubling the rate until commits fall behind and then bisecting.

use crate::error::BenchError;
use crate::fixed_rate::Bench;
use crate::results::{RunResults, TrialResult, evaluate};
use std::cmp::Ordering::Equal;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The number of rates that the search can try if each needs all its trial runs. The search stops after
/// `STEPS_MAX * TRIALS` runs.
const STEPS_MAX: usize = 16;
/// The lowest rate that the peak search tries, in transactions per second.
const RATE_LOWEST: u32 = 10;
/// The highest rate that the search tries, in transactions per second.
const RATE_HIGHEST: u32 = 1_000_000;
/// The search ends when the lowest failed rate is at most this many percent above the highest sustained one.
const NEAR_PERCENT: u32 = 6;

/// The maximum number of runs per rate, of which the majority decides whether the rate is sustained. A single
/// run may fail because of a snapshot merge or other load on the machine.
const TRIALS: usize = 3;

/// How long after the end of its schedule a trial run may still send overdue transactions.
const OVERTIME: Duration = Duration::from_secs(2);

/// The state of the search for the highest sustained rate.
#[derive(Clone, Copy, Debug, Default)]
struct Search {
    good: Option<u32>,
    bad: Option<u32>,
}

impl Search {
    const fn note(&mut self, rate: u32, sustained: bool) {
        if sustained { self.good = Some(rate) } else { self.bad = Some(rate) }
    }

    /// Returns the next rate to try, or `None` once the peak is known precisely enough.
    fn next(self) -> Option<u32> {
        match (self.good, self.bad) {
            (None, None) => None,
            (Some(good), None) => Some(good.saturating_mul(2)).filter(|rate| *rate <= RATE_HIGHEST),
            (None, Some(bad)) => Some(bad / 2).filter(|rate| *rate >= RATE_LOWEST),
            (Some(good), Some(bad)) => {
                let near = u64::from(bad) * 100 <= u64::from(good) * u64::from(100 + NEAR_PERCENT);
                (!near).then(|| good.midpoint(bad)).filter(|rate| *rate > good && *rate < bad)
            }
        }
    }
}

/// The numbers of trial runs that have sustained or failed one transaction rate.
#[derive(Clone, Copy, Debug, Default)]
struct Trials {
    sustained: usize,
    failed: usize,
}

impl Trials {
    /// Records one run. Returns whether the rate is sustained once further runs cannot change that, and then
    /// resets for the next rate.
    fn note(&mut self, sustained: bool) -> Option<bool> {
        if sustained {
            self.sustained += 1
        } else {
            self.failed += 1
        }
        let decided = 2 * self.sustained.max(self.failed) > TRIALS;
        decided.then(|| std::mem::take(self)).map(|all| all.sustained > all.failed)
    }
}

/// Searches for the peak rate. Returns the best run at the highest sustained rate, or the run with the most
/// commits if no rate was sustained, together with the result of each trial run.
pub(crate) fn find(bench: &mut Bench<'_>) -> Result<(RunResults, Vec<TrialResult>), BenchError> {
    let mut search = Search::default();
    let mut trials = Trials::default();
    let mut steps = Vec::new();
    // The best run overall with its rate's verdict, and the best run at the current rate.
    let mut best = None::<(bool, RunResults)>;
    let mut current = None::<RunResults>;
    let mut next = Some(bench.options.rate);
    while let Some(rate) = next.filter(|_| steps.len() < STEPS_MAX * TRIALS) {
        // The previous run may have left a gap in the nonces.
        let tried = if steps.is_empty() { Ok(()) } else { bench.accounts.refresh(bench.network, bench.stop) };
        let figures = match tried.and_then(|()| bench.run(rate, OVERTIME)) {
            Ok(figures) => figures,
            // The user has stopped the search between two runs, so the results so far are reported.
            Err(_) if bench.stop.load(Ordering::Relaxed) && !steps.is_empty() => break,
            Err(error) => return Err(error),
        };
        let step = evaluate(&figures);
        let verdict = if step.sustained { "sustained" } else { "not sustained" };
        bench
            .output
            .progress(&format!("offered {rate} tx/s, committed {:.0} tx/s: {verdict}", step.committed_per_s));
        steps.push(step);
        if current.as_ref().is_none_or(|best| rank(&figures) > rank(best)) {
            current = Some(figures);
        }
        if bench.stop.load(Ordering::Relaxed) {
            break;
        }
        let Some(sustained) = trials.note(step.sustained) else { continue };
        search.note(rate, sustained);
        let found = current.take().map(|figures| (sustained, figures));
        best = best.into_iter().chain(found).max_by(|(a, one), (b, other)| {
            (a, one.committed_per_s()).partial_cmp(&(b, other.committed_per_s())).unwrap_or(Equal)
        });
        next = search.next();
    }
    let best = best.map(|(_, figures)| figures).or(current);
    Ok((
        best.ok_or_else(|| {
            BenchError::Invalid("the search for the peak rate ended before its first run".to_owned())
        })?,
        steps,
    ))
}

fn rank(figures: &RunResults) -> (bool, f64) {
    (evaluate(figures).sustained, figures.committed_per_s())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the rates that the search tries on a network that sustains `peak`, and the rate that it finds.
    fn tried(from: u32, peak: u32) -> (Vec<u32>, Option<u32>) {
        let mut search = Search::default();
        let mut rates = Vec::new();
        let mut next = Some(from);
        while let Some(rate) = next.filter(|_| rates.len() < STEPS_MAX) {
            rates.push(rate);
            search.note(rate, rate <= peak);
            next = search.next();
        }
        (rates, search.good)
    }

    #[test]
    fn most_runs_decide() {
        let verdicts = |runs: &[bool]| {
            let mut trials = Trials::default();
            runs.iter().map(|run| trials.note(*run)).collect::<Vec<_>>()
        };
        assert_eq!(verdicts(&[true, true, false, false]), [None, Some(true), None, Some(false)]);
        assert_eq!(verdicts(&[false, true, true]), [None, None, Some(true)]);
        assert_eq!(verdicts(&[true, false, false]), [None, None, Some(false)]);
    }

    #[test]
    fn the_peak_is_found_to_a_few_percent_within_so_many_steps() {
        for (from, peak) in [(500, 9_876), (500, 500), (5_000, 700), (10_000, 10_500), (100, 100_000)] {
            let (rates, good) = tried(from, peak);
            let good = good.unwrap();
            assert!(good <= peak && u64::from(good) * 110 >= u64::from(peak) * 100, "{peak}: {rates:?}");
            assert!(rates.len() <= STEPS_MAX, "{rates:?}");
        }
        // One that sustains nothing is not asked for ever.
        let (rates, good) = tried(500, 0);
        assert!(good.is_none() && rates.last() >= Some(&RATE_LOWEST), "{rates:?}");
        // One that sustains everything is asked up to the number of steps.
        assert_eq!(tried(10, u32::MAX).0.len(), STEPS_MAX);
    }
}
