//! The table that every list of transactions uses. It has one row for each movement (an amount transferred, minted or
//! burned), and a further one for the actions that built-in contracts report, such as forced transfers.

use crate::components::formatting::{block_link, count, memo, moment, reference_line, short};
use crate::components::instructions_and_events::{CONDITION, kind_of_type};
use crate::components::labels::Labels;
use crate::components::layout::{Column, cells, head, number, table, text};
use crate::components::steps::{Steps, call_of};
use crate::components::{actions, decoded};
use maud::{Html, html};
use quorate_rpc_types::block::{Outcome, TransactionAnswer, TransactionView};
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_rpc_types::movements::{Action, Movement, TransactionRow};
use quorate_types::instruction::{Instruction, Step};
use quorate_types::receipt::ExecutionError;
use quorate_types::{AccountId, Address, Digest, Height, TimestampMs, TransactionBody, TransactionId};

/// The maximum number of movements (amounts transferred, minted or burned) that a list shows for one
/// transaction. The transaction's page shows all.
const MOVEMENTS_MAX: usize = 4;

const PARTIES: [Column; 4] = [text("From"), text("To"), number("Amount"), text("Memo")];
const COUNTERPARTY: [Column; 4] = [text("Direction"), text("Counterparty"), number("Amount"), text("Memo")];

/// A committed or pending transaction in a list.
#[derive(Default)]
pub(crate) struct Summary {
    id: TransactionId,
    /// Whether the transaction belongs to the chain that this one replaced in a disaster recovery.
    pub(crate) is_of_previous_chain: bool,
    /// The transaction's block, unless it is pending or the list belongs to one block.
    block: Option<(Height, TimestampMs)>,
    /// The sender, or the payer if the sender only submits a payment request for it.
    sender: AccountId,
    kinds: Vec<String>,
    status: Html,
    /// The reason why the transaction failed, if the list has it.
    error: Option<ExecutionError>,
    /// The amounts that were moved, or that a pending or failed transaction asks for.
    movements: Vec<Movement>,
    /// The contract and the input, if the transaction starts with a call.
    call: Option<(Address, Vec<u8>)>,
    /// The payment reference (idempotency key) that is shown if there are no movements.
    first_reference: Option<IdempotencyKey>,
    documents: Vec<Digest>,
    actions: Vec<Action>,
}

impl Summary {
    /// Summarises a pending transaction with the transfers, mints and burns that it requests.
    pub(crate) fn pending(transaction: &TransactionView) -> Self {
        let body = transaction.body_without_chain();
        Self {
            movements: body.as_ref().map(Movement::requested).unwrap_or_default(),
            ..Self::without_movements(transaction, body.as_ref())
        }
    }

    fn without_movements(transaction: &TransactionView, body: Option<&TransactionBody>) -> Self {
        let steps = &transaction.instructions;
        let digest = |step: &Step| match step.instruction {
            Instruction::AnchorDocument { digest, .. } => Some(digest),
            _ => None,
        };
        let mut summary = Self {
            id: transaction.id,
            sender: transaction.account,
            status: html! { span.warn { "pending" } ", nonce " (transaction.nonce) },
            documents: steps.iter().filter_map(digest).collect(),
            ..Self::default()
        };
        if let Some(body) = body {
            summary.read_steps(body);
        }
        summary
    }

    /// Takes the types, the first call and the payer from the transaction's instructions. It leaves out those that
    /// tools add, such as the check that a reference is paid only once.
    pub(crate) fn read_steps(&mut self, body: &TransactionBody) {
        let steps = Steps::of(body);
        self.sender = steps.owner();
        self.kinds = steps.kinds();
        self.first_reference = steps.first_reference();
        self.call = steps.first_effect().and_then(call_of).map(|(to, input)| (to, input.to_vec()));
    }

    /// Returns the contract that the transaction calls first.
    pub(crate) fn contract(&self) -> Option<Address> {
        self.call.as_ref().map(|(to, _)| *to)
    }

    /// Shows the reason why the transaction failed, and the amounts that it would have moved.
    pub(crate) fn set_failure(&mut self, error: ExecutionError, requested: Vec<Movement>) {
        self.error = Some(error);
        self.movements = requested;
        self.documents.clear();
    }

    /// Removes the movements with other references, if any has this one.
    pub(crate) fn keep_reference(&mut self, wanted: &str) {
        let matches = |movement: &Movement| movement.reference.as_deref() == Some(wanted);
        if self.movements.iter().any(matches) {
            self.movements.retain(matches);
        }
    }

    /// Summarises a transaction for the page of its block, which shows its position instead of its time.
    pub(crate) fn in_block(answer: &TransactionAnswer) -> Self {
        let summary = Self::from(answer);
        Self {
            block: None,
            status: html! { (summary.status) ", position " (answer.committed.index) },
            ..summary
        }
    }

    fn link(&self, label: &Html) -> Html {
        let chain = if self.is_of_previous_chain { "/before" } else { "" };
        html! { a href={ "/explorer" (chain) "/transactions/" (self.id) } { (label) } }
    }

    fn leading_cells(&self, labels: &Labels<'_>) -> [Html; 2] {
        // Clients add conditions to most transactions, so they are not counted.
        let mut kinds = self.kinds.iter().map(String::as_str).filter(|kind| *kind != CONDITION);
        let first = kinds.next().unwrap_or(CONDITION);
        let more = kinds.count();
        let function = self.call.as_ref().and_then(|(to, input)| decoded::function_name(labels, *to, input));
        [
            html! {
                (self.link(&short(&self.id.to_string())))
                @if let Some((_, time)) = self.block { " " small.line { (moment(time)) } }
            },
            html! {
                (function.unwrap_or_else(|| html! { (first) })) @if more > 0 { " and " (more) " more" }
                " " small.line {
                    (self.status)
                    @if let Some((height, _)) = self.block { ", block " (block_link(height)) }
                }
            },
        ]
    }

    /// Returns the cells of each table row of this transaction. With a `viewpoint`, only the amounts moved to
    /// or from that account are shown.
    fn rows(&self, labels: &Labels<'_>, viewpoint: Option<AccountId>) -> Vec<[Html; 4]> {
        let mut movements = identified(labels, &self.movements);
        movements.retain(|one| viewpoint.is_none_or(|account| one.involves(account)));
        let row = |one: &Movement| {
            let mut cells = match viewpoint {
                Some(account) => directed_cells(labels, account, one),
                None => party_cells(labels, one),
            };
            if self.error.is_some() {
                cells[2] = not_moved(labels, one);
            }
            cells
        };
        let mut rows: Vec<_> = movements.iter().take(MOVEMENTS_MAX).map(row).collect();
        let note = |note: Html| [html! {}, html! {}, html! {}, note];
        if movements.len() > MOVEMENTS_MAX {
            rows.push(note(self.link(&html! { (count(movements.len() - MOVEMENTS_MAX, "more movement")) })));
        }
        if rows.is_empty() {
            let mut row = note(html! {
                @if let Some(digest) = self.documents.first() { "Document " (short(&digest.to_string())) }
                (reference_line(self.first_reference.as_ref()))
            });
            match viewpoint {
                Some(account) if account == self.sender => {}
                Some(_) => {
                    row[0] = html! { small { "Sent by" } };
                    row[1] = labels.account(self.sender);
                }
                None => {
                    row[0] = labels.account(self.sender);
                    row[1] =
                        html! { @if let Some((to, _)) = self.call { (decoded::address_cell(labels, to)) } };
                }
            }
            rows.push(row);
        }
        rows
    }

    /// Gives the reason for a failure, or describes the transaction's actions. If some name the `viewpoint`, the others are left out.
    fn last_row(&self, labels: &Labels<'_>, viewpoint: Option<AccountId>) -> Option<Html> {
        if let Some(error) = self.error {
            return Some(html! { small.bad { "The transaction failed: " (error) "." } });
        }
        let party = viewpoint.filter(|account| self.actions.iter().any(|action| action.names(*account)));
        let shown = self.actions.iter().filter(|action| party.is_none_or(|party| action.names(party)));
        (!self.actions.is_empty()).then(|| actions::cell(labels, shown))
    }
}

impl From<&TransactionAnswer> for Summary {
    fn from(answer: &TransactionAnswer) -> Self {
        let receipt = &answer.committed.receipt;
        let body = answer.transaction.body_without_chain();
        let mut summary = Self::without_movements(&answer.transaction, body.as_ref());
        summary.block = Some((answer.committed.height, answer.timestamp_ms));
        summary.status = outcome(receipt.status == Outcome::Success);
        summary.actions.extend(answer.actions());
        match receipt.error {
            Some(error) => summary.set_failure(error, answer.unmoved()),
            None => summary.movements = answer.movements(),
        }
        summary
    }
}

impl From<&TransactionRow> for Summary {
    fn from(row: &TransactionRow) -> Self {
        Self {
            id: row.id,
            block: Some((row.height, row.timestamp_ms)),
            sender: row.sender,
            kinds: row.instructions.iter().map(|name| kind_of_type(name)).collect(),
            status: outcome(row.success),
            movements: row.movements.clone(),
            documents: row.documents.clone(),
            actions: row.actions.clone(),
            ..Self::default()
        }
    }
}

fn outcome(success: bool) -> Html {
    html! { @if success { span.ok { "✓ success" } } @else { span.bad { "✗ failed" } } }
}

/// Links to the payer or payee of a movement. Without an account, it says why there is none.
fn party(labels: &Labels<'_>, account: Option<AccountId>, movement: &Movement) -> Html {
    let reason = match movement.from {
        // This is a contract call's net effect on a balance, whose counterparty is not recorded.
        _ if movement.remainder => "Contract call",
        None => "Minted",
        Some(_) => "Burned",
    };
    account.map_or_else(|| html! { span.tag { (reason) } }, |account| labels.account(account))
}

fn memo_cell(movement: &Movement) -> Html {
    html! { (memo(&movement.memo)) (reference_line(movement.reference.as_ref())) }
}

/// Shows the amount of a failed transaction, so that nobody takes it for a payment.
fn not_moved(labels: &Labels<'_>, movement: &Movement) -> Html {
    html! { span.tag.bad { "not moved" } " " span.void { (labels.amount_cell("", movement.amount, movement.asset)) } }
}

fn party_cells(labels: &Labels<'_>, movement: &Movement) -> [Html; 4] {
    [
        party(labels, movement.from, movement),
        party(labels, movement.to, movement),
        labels.amount_cell("", movement.amount, movement.asset),
        memo_cell(movement),
    ]
}

fn directed_cells(labels: &Labels<'_>, account: AccountId, movement: &Movement) -> [Html; 4] {
    let (class, direction, sign, other) = match (movement.from == Some(account), movement.to == Some(account))
    {
        (true, true) => ("tag", "Self", "", movement.to),
        (true, false) => ("tag warn", "Out", "−", movement.to),
        (false, _) => ("tag ok", "In", "+", movement.from),
    };
    let amount = labels.amount_cell(sign, movement.amount, movement.asset);
    [
        html! { span class=(class) { (direction) } },
        party(labels, other, movement),
        amount,
        memo_cell(movement),
    ]
}

/// Returns movements with account and asset ids in place of the Ethereum addresses that a receipt has for contract
/// calls. If the ids cannot be read, the page shows the addresses.
fn identified(labels: &Labels<'_>, movements: &[Movement]) -> Vec<Movement> {
    let mut movements = movements.to_vec();
    Movement::identify_all(&mut movements, labels).ok();
    movements
}

/// Shows all amounts that one transaction transferred, minted or burned.
pub(crate) fn movements(labels: &Labels<'_>, movements: &[Movement]) -> Html {
    table("", PARTIES, identified(labels, movements).iter().map(|movement| party_cells(labels, movement)))
}

/// Shows the amounts that a failed transaction asked for, if there are any.
pub(crate) fn unmoved_amounts(labels: &Labels<'_>, requested: &[Movement]) -> Html {
    html! {
        @if !requested.is_empty() {
            h2 { "Amounts requested, and not moved" }
            div.void { (movements(labels, requested)) }
        }
    }
}

/// Shows a list of transactions. With a `viewpoint`, it shows directions and counterparties for that account.
pub(crate) fn transactions(
    labels: &Labels<'_>,
    caption: &str,
    viewpoint: Option<AccountId>,
    summaries: impl IntoIterator<Item = Summary>,
) -> Html {
    let columns = if viewpoint.is_some() { COUNTERPARTY } else { PARTIES };
    html! {
        table.transactions {
            caption { (caption) }
            thead { tr { (head(&[text("Transaction"), text("Type")])) (head(&columns)) } }
            @for summary in summaries {
                @let rows = summary.rows(labels, viewpoint);
                @let last = summary.last_row(labels, viewpoint);
                @let span = rows.len() + usize::from(last.is_some());
                tbody {
                    @for (position, row) in rows.into_iter().enumerate() { tr {
                        @if position == 0 { @for cell in summary.leading_cells(labels) { td.lead rowspan=(span) { (cell) } } }
                        (cells(&columns, row))
                    } }
                    @if let Some(last) = last { tr { td colspan=(columns.len()) { (last) } } }
                }
            }
        }
    }
}
