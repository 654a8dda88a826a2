//! Scans a range of blocks for logs, within a budget. It skips the blocks that the index rules out (rule C37 in
//! `docs/internals/contracts.md`).

use super::criteria::{Criteria, invalid_range};
use crate::chain::objects::{self, InBlock};
use crate::chain::transactions::{hash_of, shown};
use crate::chain::{Chain, Head};
use crate::encoding::{Json, Quantity, json};
use crate::error::{Error, Result};
use crate::params::BlockId;
use crate::workers::Deadline;
use quorate_ledger::CommittedBlock;
use quorate_types::Height;

/// Maximum number of blocks in the range of a query that cannot use the index.
const LOG_RANGE_BLOCKS_MAX: u64 = 1_000_000;
/// Maximum number of logs in the result of a query over several blocks.
const LOGS_MAX: usize = 10_000;
/// The size of a result at which a query over several blocks stops, in bytes.
const RESULT_BYTES: usize = 16 * 1024 * 1024;

/// A position in the chain's logs, from which a log scan continues.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Position {
    pub(crate) height: Height,
    log_index: usize,
}

impl Position {
    pub(crate) const fn start_of(height: Height) -> Self {
        Self { height, log_index: 0 }
    }
}

/// The limits at which a log scan stops early.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    pub(crate) logs: usize,
    pub(crate) bytes: usize,
    pub(crate) deadline: Deadline,
}

impl Budget {
    pub(super) const fn of_query(deadline: Deadline) -> Self {
        Self { logs: LOGS_MAX, bytes: RESULT_BYTES, deadline }
    }
}

struct Scan<'a> {
    head: Head,
    criteria: &'a Criteria,
    budget: Budget,
    position: Position,
    logs: Vec<Json>,
}

impl Scan<'_> {
    /// Collects the logs up to the block `last`, or until the budget is used. It always makes progress.
    fn run(&mut self, chain: &Chain, last: Height) -> Result<()> {
        let index = chain.index(last);
        let (addresses, topics) = self.criteria.indexed_values();
        // Each value costs a lookup, which does not pay for the few new blocks of a filter or subscription.
        let is_long = last.0.saturating_sub(self.position.height.0) > (addresses.len() + topics.len()) as u64;
        let mut candidates = is_long.then(|| index.log_blocks(addresses, topics)).flatten();
        while self.position.height <= last {
            let next = candidates.as_mut().map(|blocks| blocks.next_from(self.position.height));
            if let Some(next) = next.filter(|next| *next > self.position.height) {
                self.position = Position::start_of(next);
                continue;
            }
            if let Some(block) = chain.block(self.head, self.position.height)?
                && !self.finish_block(&block)?
            {
                break;
            }
            self.position = Position::start_of(self.position.height.next());
            if self.budget.deadline.has_passed() {
                break;
            }
        }
        Ok(())
    }

    /// Collects the remaining matching logs of a block. Returns `false` if one of them exceeds the budget.
    fn finish_block(&mut self, block: &CommittedBlock) -> Result<bool> {
        let start = self.position.log_index;
        let mut place = None;
        // The Ethereum API shows Ethereum transactions, and the native ones that have a contract call or a log.
        for one in shown(block).filter(|one| one.first_log_index + one.log_count > start) {
            let mut hash = None;
            for (log, index) in one.logs().zip(one.first_log_index..) {
                if index < start || !self.criteria.matches(&log) {
                    continue;
                }
                if self.logs.len() >= self.budget.logs || self.budget.bytes == 0 {
                    self.position.log_index = index;
                    return Ok(false);
                }
                let place = *place.get_or_insert_with(|| InBlock::new(self.head, &block.block.header));
                let hash = *hash.get_or_insert_with(|| hash_of(one.transaction));
                let object = objects::log(place, &one, hash, index, &log)?;
                self.budget.bytes = self.budget.bytes.saturating_sub(object.get().len());
                self.logs.push(object);
            }
        }
        Ok(true)
    }
}

/// Returns the next matching logs from `position` on, and the position after them.
pub(crate) fn new_logs(
    chain: &Chain,
    criteria: &Criteria,
    mut position: Position,
    budget: Budget,
) -> Result<(Vec<Json>, Position)> {
    let head = chain.head()?;
    let bound = |id| match id {
        BlockId::Number(number) => Some(head.height_of(number).unwrap_or_default()),
        _ => None,
    };
    if let Some(first) = bound(criteria.from).filter(|first| *first > position.height) {
        position = Position::start_of(first);
    }
    let last = bound(criteria.to).map_or(head.height, |last| last.min(head.height));
    let mut scan = Scan { head, criteria, budget, position, logs: Vec::new() };
    scan.run(chain, last)?;
    // A filter whose range has ended must not make a subscription spin.
    if scan.position.height > last && scan.position.height <= head.height {
        scan.position = Position::start_of(head.height.next());
    }
    Ok((scan.logs, scan.position))
}

/// Returns all matching logs, or an error. The result is never incomplete.
pub(crate) fn query(chain: &Chain, criteria: &Criteria, deadline: Deadline) -> Result<Json> {
    let head = chain.head()?;
    let height = |id| match id {
        BlockId::Number(number) => head.height_of(number),
        _ => chain.resolve(head, id)?.ok_or_else(|| Error::rejected("unknown block")),
    };
    let first = height(criteria.from)?;
    let last = height(criteria.to)?;
    let (addresses, topics) = criteria.indexed_values();
    check_range(head, first, last, chain.has_history() && addresses.len() + topics.len() > 0)?;
    let whole_block = Budget { logs: usize::MAX, bytes: usize::MAX, deadline };
    let budget = if first == last { whole_block } else { Budget::of_query(deadline) };
    let mut scan = Scan { head, criteria, budget, position: Position::start_of(first), logs: Vec::new() };
    scan.run(chain, last)?;
    if scan.position.height > last {
        return json(&scan.logs);
    }
    let cause = match scan.budget {
        _ if scan.logs.len() >= LOGS_MAX => format!("query returned more than {LOGS_MAX} results"),
        Budget { bytes: 0, .. } => format!("query returned more than {RESULT_BYTES} bytes"),
        _ => "query timeout exceeded".to_owned(),
    };
    Err(too_large(&cause, head, first, scan.position.height))
}

fn check_range(head: Head, first: Height, last: Height, is_indexed: bool) -> Result<()> {
    if last > head.height {
        return Err(Error::invalid_params("block range extends beyond current head block"));
    }
    // A client that polls from the block after its last one asks for an empty range while the chain is idle.
    if first > last.next() {
        return Err(invalid_range());
    }
    if !is_indexed && last.0.saturating_sub(first.0) >= LOG_RANGE_BLOCKS_MAX {
        let cause = format!("query exceeds max block range {LOG_RANGE_BLOCKS_MAX}");
        return Err(too_large(&cause, head, first, Height(first.0 + LOG_RANGE_BLOCKS_MAX)));
    }
    Ok(())
}

/// Builds the error for an oversized log query. It suggests the range from `first` to the block before `end`,
/// in the form that indexers parse.
fn too_large(cause: &str, head: Head, first: Height, end: Height) -> Error {
    let from = head.number_of(first);
    let to = head.number_of(Height(end.0.saturating_sub(1)).max(first));
    Error::limit(format!("{cause}. Try with this block range [{from:#x}, {to:#x}]"))
        .with_data(serde_json::json!({ "from": Quantity(from), "to": Quantity(to) }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_beyond_the_limit_is_rejected_with_one_that_fits() {
        let head = Head { height: Height(2 * LOG_RANGE_BLOCKS_MAX), offset: 15 };
        assert_eq!(check_range(head, Height(1), Height(LOG_RANGE_BLOCKS_MAX), false), Ok(()));
        assert_eq!(check_range(head, Height(0), head.height, true), Ok(()));
        let error = check_range(head, Height(1), Height(LOG_RANGE_BLOCKS_MAX + 1), false).unwrap_err();
        assert!(error.message.ends_with("[0x10, 0xf424f]"), "{}", error.message);
    }

    #[test]
    fn a_number_of_the_previous_chain_is_an_error_that_names_the_first_new_block() {
        let head = Head { height: Height(9), offset: 5_000_000 };
        assert_eq!(head.height_of(5_000_000), Ok(Height::ZERO));
        for number in [0, 4_999_999] {
            let error = head.height_of(number).unwrap_err();
            assert!(error.is_pruned() && error.message.ends_with("first new block is 5000001"), "{error:?}");
        }
    }
}
