//! Adds up the debits and credits of an account statement's whole period, which can span many responses of the API.

use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use quorate_rpc_types::statement::{Line, StatementAnswer, StatementOf};
use quorate_types::Amount;
use std::time::{Duration, Instant};

/// The time after which a page asks for no further response.
const TIME_LIMIT: Duration = Duration::from_secs(3);

/// The movements in one direction.
#[derive(Clone, Copy, Default)]
pub(crate) struct Sum {
    pub(crate) amount: Amount,
    pub(crate) movements: usize,
}

#[derive(Default)]
pub(crate) struct Sums {
    pub(crate) debits: Sum,
    pub(crate) credits: Sum,
}

impl Sums {
    /// Adds up the period of `shown`, which is the response to `call`.
    pub(crate) async fn of_period(
        explorer: &Explorer,
        call: &StatementOf,
        shown: &StatementAnswer,
    ) -> Result<Self> {
        let mut sums = Self::default();
        let mut call = call.clone();
        if call.cursor.take().is_none() {
            shown.statement.movements.iter().try_for_each(|line| sums.add(line))?;
            let Some(next) = &shown.next else { return Ok(sums) };
            call.cursor = Some(next.clone());
        }
        let started = Instant::now();
        while started.elapsed() < TIME_LIMIT {
            let answer = explorer.call_large(&call).await?;
            // An open period may have grown since the shown response.
            let lines = answer.statement.movements.iter();
            lines
                .filter(|line| line.height <= shown.statement.closing.height)
                .try_for_each(|line| sums.add(line))?;
            call.cursor = answer.next;
            if call.cursor.is_none() {
                return Ok(sums);
            }
        }
        Err(limit_exceeded("has too many movements"))
    }

    fn add(&mut self, line: &Line) -> Result<()> {
        let sum = if line.credit { &mut self.credits } else { &mut self.debits };
        sum.amount.0 =
            sum.amount.0.checked_add(line.amount.0).ok_or_else(|| limit_exceeded("moves too much"))?;
        sum.movements += 1;
        Ok(())
    }
}

fn limit_exceeded(excess: &str) -> ExplorerError {
    ExplorerError::BadParameters(format!("the period {excess}. Choose a shorter one, or add up the CSV file"))
}
