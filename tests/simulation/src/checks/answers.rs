//! Compares lists, statements and balance histories with the final chain and the reference model.

use super::chain::{Block, Chain};
use super::questions::{Filter, Question, Subject};
use crate::Result;
use crate::world::timeline::fail;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::block::{CommittedView, Outcome, TransactionView};
use quorate_rpc_types::history::{BalancePoint, Series};
use quorate_rpc_types::idempotency::keyed_payments;
use quorate_rpc_types::lists::{BlockRow, Order, Page};
use quorate_rpc_types::movements::TransactionRow;
use quorate_rpc_types::statement::{Line, StatementAnswer};
use quorate_types::{AccountId, Amount, Height, Instruction, TimestampMs};
use std::fmt::Debug;

/// The responses to a [`Question`].
pub(crate) struct Answer {
    pub(super) question: Question,
    /// The name of the node that was asked for each page.
    pub(super) sources: Vec<String>,
    pub(super) pages: Pages,
}

/// The first pages of an answer, of which there is at least one.
pub(super) enum Pages {
    Blocks(Vec<Page<BlockRow>>),
    Transactions(Vec<Page<TransactionRow>>),
    Statement(Vec<StatementAnswer>),
    Balances(Series<BalancePoint>),
}

impl Answer {
    /// Returns the heights and times of the blocks that the answer names.
    pub(crate) fn blocks(&self) -> Vec<(Height, TimestampMs)> {
        match &self.pages {
            Pages::Blocks(pages) => items(pages).map(|row| (row.height, row.timestamp_ms)).collect(),
            Pages::Transactions(pages) => items(pages).map(|row| (row.height, row.timestamp_ms)).collect(),
            Pages::Statement(_) | Pages::Balances(_) => Vec::new(),
        }
    }

    pub(crate) fn check(&self, chain: &Chain) {
        let question = &self.question;
        let result = match &self.pages {
            Pages::Blocks(pages) => check_blocks(question, chain, pages),
            Pages::Transactions(pages) => check_transactions(question, chain, pages),
            Pages::Statement(pages) => check_statement(question, chain, pages),
            Pages::Balances(series) => check_balances(question, chain, series),
        };
        if let Err(why) = result {
            fail("wrong-answer", format_args!("{:?} answered {question:?} wrongly: {why}", self.sources));
        }
    }
}

fn check_blocks(question: &Question, chain: &Chain, pages: &[Page<BlockRow>]) -> Result {
    let rows = period(question, chain).map(|Block { view, .. }| {
        let header = &view.block.header;
        (header.height, (view.block.hash, header.timestamp_ms, header.transaction_count))
    });
    check_list(question, pages, rows.collect(), |row| {
        (row.height, (row.hash, row.timestamp_ms, row.transaction_count))
    })
}

fn check_transactions(question: &Question, chain: &Chain, pages: &[Page<TransactionRow>]) -> Result {
    let is_listed = |(transaction, committed): &(&TransactionView, &CommittedView)| match question.subject {
        Subject::Transactions(_, Filter::Sender) => transaction.account == question.account,
        Subject::Transactions(_, Filter::Receiver) => pays(transaction, committed, question.account),
        _ => true,
    };
    let rows =
        period(question, chain).flat_map(Block::transactions).filter(is_listed).map(|(transaction, at)| {
            (at.height, (at.index, at.id, transaction.account, at.receipt.status == Outcome::Success))
        });
    check_list(question, pages, rows.collect(), |row| {
        (row.height, (row.index, row.id, row.sender, row.success))
    })
}

/// Checks that the pages have each of the period's `rows` once and in order, as far as the nodes had the blocks.
fn check_list<T, Row: PartialEq + Debug>(
    question: &Question,
    pages: &[Page<T>],
    mut rows: Vec<(Height, Row)>,
    row_of: impl Fn(&T) -> (Height, Row),
) -> Result {
    let first = &pages[0];
    let last = &pages[pages.len() - 1];
    if matches!(question.subject, Subject::Blocks(Order::Desc) | Subject::Transactions(Order::Desc, _)) {
        rows.retain(|(height, _)| *height <= first.height);
        rows.reverse();
    } else {
        rows.retain(|(height, _)| *height >= first.first_block.unwrap_or_default());
    }
    let mut rows = rows.into_iter();
    for item in items(pages) {
        require_equal(Some(row_of(item)), rows.next())?;
    }
    let stored = last.first_block.unwrap_or_default()..=last.height;
    require_equal(None, rows.next().filter(|(height, _)| last.next.is_none() && stored.contains(height)))
}

fn check_statement(question: &Question, chain: &Chain, pages: &[StatementAnswer]) -> Result {
    let statement = &pages[0].statement;
    let opening = &statement.opening;
    let closing = &statement.closing;
    // A provisional statement closes with the node's latest block, which may even lie before the period.
    let end = question.to.map(|to| to.height);
    let provisional_end = closing.height.min(end.unwrap_or(closing.height));
    require_equal(Some(closing.height), if statement.period_ended { end } else { Some(provisional_end) })?;
    require_equal(
        opening.height,
        question.from.map_or(Height::ZERO, |from| from.height.min(closing.height)),
    )?;
    for page in pages {
        require_equal((&page.statement.opening, &page.statement.closing), (opening, closing))?;
    }
    for at in [opening, closing] {
        require_balance(question, chain, at.height, at.balance)?;
    }
    let blocks = period(question, chain).take_while(|block| block.view.block.header.height <= closing.height);
    let mut expected = lines(blocks, question.account, opening.balance).into_iter();
    for line in pages.iter().flat_map(|page| &page.statement.movements) {
        require_equal(Some(line), expected.next().as_ref())?;
    }
    require_equal(None, expected.next().filter(|_| pages[pages.len() - 1].next.is_none()))
}

/// Returns the statement's lines for the transfers in some blocks.
fn lines<'a>(blocks: impl Iterator<Item = &'a Block>, account: AccountId, mut balance: Amount) -> Vec<Line> {
    let mut lines = Vec::new();
    for block in blocks {
        for (transaction, at) in block.transactions().filter(|(_, at)| at.receipt.status == Outcome::Success)
        {
            let payments =
                transaction.body_without_chain().map(|body| keyed_payments(&body)).unwrap_or_default();
            for (position, step) in transaction.instructions.iter().enumerate() {
                let Instruction::Transfer { to, amount, memo, .. } = &step.instruction else { continue };
                let from = step.actor.unwrap_or(transaction.account);
                let payment = payments.iter().find(|one| one.payer == from && one.steps.contains(&position));
                for (credit, own, other) in [(false, from, *to), (true, *to, from)] {
                    if own != account {
                        continue;
                    }
                    balance.0 = if credit { balance.0 + amount.0 } else { balance.0 - amount.0 };
                    let mut line = Line::default();
                    line.timestamp_ms = block.view.block.header.timestamp_ms;
                    (line.height, line.index, line.transaction) = (at.height, at.index, at.id);
                    (line.credit, line.counterparty) = (credit, Some(other));
                    (line.amount, line.balance, line.memo) = (*amount, balance, memo.clone());
                    line.counterparty_address = Some(visible(other));
                    line.reference = payment.map(|payment| payment.key.to_string());
                    lines.push(line);
                }
            }
        }
    }
    lines
}

fn check_balances(question: &Question, chain: &Chain, series: &Series<BalancePoint>) -> Result {
    if question.from.is_none() && series.points.is_empty() {
        return Err("the series has no points".into());
    }
    for point in &series.points {
        let earlier =
            chain.blocks.partition_point(|block| block.view.block.header.timestamp_ms < point.timestamp_ms);
        require_equal(point.height, Height(earlier as u64))?;
        require_balance(question, chain, point.height, point.balance)?;
    }
    Ok(())
}

fn require_balance(question: &Question, chain: &Chain, height: Height, balance: Amount) -> Result {
    let holding = chain.model.holding(question.account, height);
    require_equal((height, Some(balance.0)), (height, holding.map(|holding| holding.balance)))
}

fn require_equal<T: PartialEq + Debug>(found: T, expected: T) -> Result {
    if found == expected { Ok(()) } else { Err(format!("found {found:?}, but expected {expected:?}").into()) }
}

fn items<T>(pages: &[Page<T>]) -> impl Iterator<Item = &T> {
    pages.iter().flat_map(|page| &page.items)
}

fn period<'a>(question: &Question, chain: &'a Chain) -> impl Iterator<Item = &'a Block> {
    let start = question.from.map_or(Height::ZERO, |from| from.height);
    let end = question.to.map_or(chain.height(), |to| to.height);
    (start.0 + 1..=end.0).filter_map(|height| chain.block(Height(height)))
}

/// Checks whether a transaction has transferred an amount to the account.
pub(super) fn pays(transaction: &TransactionView, committed: &CommittedView, account: AccountId) -> bool {
    committed.receipt.status == Outcome::Success
        && transaction
            .instructions
            .iter()
            .any(|step| matches!(step.instruction, Instruction::Transfer { to, .. } if to == account))
}
