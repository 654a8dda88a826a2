//! Finds the *marks* in a payment file: cells outside the payment's own columns that forbid their row's payment or say that it is
//! made. Examples are a status, a debit indicator, a scale such as `thousands`, and an execution date.
//!
//! In the word lists, spaces separate the entries, and a phrase is written as one word in lower case without accents.

use super::assets::Currency;
use super::cells::truth_value;
use super::currency_names::{currency_at, is_announced};
use super::dates::Day;
use super::execution_dates::{self, EXECUTION_LABELS, VAGUE_EXECUTION_LABELS, is_later};
use super::signals::Signal;
use super::text::{excerpt, is_listed, plain};
use super::words::Words;

/// The ways to say yes and no, besides the truth values of spreadsheets.
const YES: &str = "yes y x 1 ja j oui";
const NO: &str = "no n nein non";
/// The statuses of a row that is to be paid.
const PAYABLE: &str = "approved approvedforpayment authorised authorized released confirmed accepted ok open due overdue \
    ready readytopay readyforpayment pay topay payable new active valid unpaid outstanding freigegeben genehmigt offen \
    fallig aktiv neu approuve valide apayer aprobado approvato goedgekeurd aprovado";

/// The column names that have a meaning only as the whole name, apart from a remark in brackets.
const NAMES: [(Meaning, &str); 6] = [
    (
        Meaning::Status,
        "status paymentstatus approvalstatus invoicestatus zahlungsstatus zahlstatus statut action estado estatus stato \
         betaalstatus toestand situacao",
    ),
    (
        Meaning::Approval,
        "approved isapproved approval authorised authorized released include pay topay tobepaid freigabe freigegeben approuve",
    ),
    (Meaning::Direction, "dc cd direction sign sh sens"),
    (Meaning::ExecutionDate, VAGUE_EXECUTION_LABELS),
    (Meaning::Date, "date datum"),
    (
        Meaning::Label,
        "employee supplier vendor company payee recipient beneficiary department dept costcenter costcentre country \
         mitarbeiter lieferant firma abteilung kostenstelle land fournisseur pays",
    ),
];
/// The words and phrases that give a column its meaning wherever its name has them.
const NAME_PARTS: [(Meaning, &str); 5] = [
    (Meaning::ExecutionDate, EXECUTION_LABELS),
    (
        Meaning::ValueDate,
        "valuedate duedate valuta valutadatum wertstellung falligkeit falligam datedevaleur echeance",
    ),
    (
        Meaning::Direction,
        "drcr crdr debitcredit creditdebit cdtdbtind dcindicator sollhaben sollhabenkennzeichen",
    ),
    (Meaning::Type, "type indicator typ art"),
    (Meaning::Label, "name firstname lastname surname vorname nachname nom prenom"),
];

/// The meaning of an ignored column, according to its name.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Meaning {
    Status,
    /// A row is to be paid only if its cell says yes.
    Approval,
    /// A row is to be paid only if its cell is empty or says no.
    Veto,
    /// A row has been paid if its cell says anything but no.
    Paid,
    /// The column tells credits from debits.
    Direction,
    /// The column may tell credits from debits.
    Type,
    ExecutionDate,
    /// The column may have execution dates.
    Date,
    /// The column has dates that permit an earlier payment.
    ValueDate,
    /// The column has the names or codes of people, companies, departments or countries.
    Label,
    #[default]
    Other,
}

/// The statement of a cell about its row.
#[derive(Clone)]
pub(super) enum Mark {
    /// The row must not be paid now, for this reason.
    Stop(String),
    /// The row has been paid, which is harmless if the chain has that payment.
    Paid,
    /// The row's status says that it is to be paid.
    Payable,
    LaterValueDate,
}

impl Meaning {
    pub(super) fn of(name: &str) -> Self {
        let whole = plain(name.split(['(', '[']).next().unwrap_or(name));
        let words = Words::new(name);
        let named = NAMES.iter().find(|(_, names)| is_listed(names, &whole));
        let listed = named.or_else(|| NAME_PARTS.iter().find(|(_, parts)| words.has_any(parts)));
        match (listed.map_or(Self::Other, |(meaning, _)| *meaning), Signal::in_text(&words)) {
            (Self::Type | Self::Label | Self::Other, Some(Signal::Stop)) => Self::Veto,
            (Self::Type | Self::Other, Some(Signal::Paid)) => Self::Paid,
            (meaning, _) => meaning,
        }
    }

    /// Checks whether every cell of such a column only says whether to pay its row. A `1` there is then not mistaken for an
    /// amount, nor a `YES` for a currency.
    pub(super) const fn decides_payment(self) -> bool {
        matches!(self, Self::Status | Self::Approval | Self::Veto | Self::ExecutionDate)
    }

    /// Returns the mark that a cell of this column puts on its row. `name` describes the column, and `paid` has the file's assets.
    pub(super) fn mark(self, name: &str, cell: &str, paid: &[Currency], today: Day) -> Option<Mark> {
        if self == Self::ExecutionDate || (self == Self::Date && is_later(cell, today)) {
            return execution_dates::objection(cell, today).map(Mark::Stop);
        }
        let stop =
            |cause: &str| Some(Mark::Stop(format!("the column {name} has {}, {cause}", excerpt(cell))));
        let is_figure = cell.chars().all(|c| c.is_ascii_digit() || ".,-/: ".contains(c));
        let words = Words::new(if is_figure { "" } else { cell });
        let word = plain(cell);
        let is_one_of = |list| is_listed(list, &word);
        // In a column of names, `Void Studios` is a company, but a lone `void` or `paid` is still a mark.
        let is_name = self == Self::Label && !is_one_of("void paid");
        let signal = if is_name { Signal::in_proper_name(&words) } else { Signal::in_text(&words) };
        let is_no =
            || word.bytes().all(|byte| byte == b'0') || is_one_of(NO) || truth_value(&word) == Some(false);
        let is_payable = || is_one_of(YES) || is_one_of(PAYABLE) || truth_value(&word) == Some(true);
        match self {
            _ if signal == Some(Signal::Stop) => stop("so the row is not to be paid. Delete the row"),
            _ if signal == Some(Signal::Scale) => {
                stop("but amounts count whole coins. Write them out in full")
            }
            Self::Approval if !is_payable() => stop("which does not approve the row. Delete the row"),
            Self::Veto if !is_no() => stop("so the row is not to be paid. Delete the row"),
            _ if signal == Some(Signal::Paid) => Some(Mark::Paid),
            Self::Paid if !is_no() => Some(Mark::Paid),
            Self::Status if is_payable() => Some(Mark::Payable),
            Self::Status if !word.is_empty() => {
                stop("which does not say that the row is to be paid. Delete the row")
            }
            // These are abbreviations of `debit`, and of its German translation `Soll`.
            Self::Direction if cell == "-" || is_one_of("d dr db s soll") => {
                stop("so the row is a debit. Delete the row")
            }
            Self::Direction | Self::Type if is_one_of("d dr") || words.has_any("debit") => {
                stop("so the row may be a debit. Delete the row")
            }
            Self::ValueDate if is_later(cell, today) => Some(Mark::LaterValueDate),
            Self::Other if names_other_currency(&words, paid) => {
                stop("but the file does not pay that currency. Check the asset")
            }
            _ => None,
        }
    }
}

/// Checks whether a note has a phrase such as `in USD`, although the file pays no such asset.
fn names_other_currency(words: &Words, paid: &[Currency]) -> bool {
    let announced = words.indexes().skip(1).filter(|index| is_announced(words, *index));
    let mut names = announced.filter_map(|index| currency_at(words, index));
    names.any(|name| !paid.iter().any(|asset| asset.has_name(name)))
}
