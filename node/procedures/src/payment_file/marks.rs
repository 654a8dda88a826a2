//! Finds the cells of ignored columns that forbid their row's payment: a status, a direction, a unit or an execution date.

use super::dates::{self, Day, names_execution_date};
use super::numbers::Number;
use super::text::{excerpt, is_listed, plain};

/// The words that stop a payment in any column. A phrase is written without its spaces.
const STOP_WORDS: &str = "cancelled canceled cancel void voided rejected declined reversed deleted blocked suspended \
    onhold donotpay dontpay notapproved debit dbit directdebit directdebits creditnote storniert storno abgelehnt \
    gesperrt nichtzahlen lastschrift lastschriften annule annulee rejete rejetee bloque nepaspayer prelevement";
/// The words that say that a row has been paid.
const PAID_WORDS: &str = "paid alreadypaid settled executed bezahlt ausgefuhrt regle";
/// The words that give amounts another scale.
pub(super) const SCALE_WORDS: &str = "cents centimes thousands millions billions tsd mio mrd millionen milliers 000s \
    teur tchf tusd keur kchf kusd kgbp meur musd eurk eurm usdk usdm minorunits smallestunits";
const YES: &str = "yes y true x 1 ja j wahr oui vrai";
const NO: &str = "no n false 0 nein falsch non faux";
/// The statuses of a row that is to be paid.
const PAYABLE: &str = "approved authorised authorized released confirmed accepted ok open due overdue ready readytopay pay \
    topay payable new active valid unpaid outstanding freigegeben genehmigt offen fallig aktiv neu approuve valide apayer";
/// The number of words of the longest phrase in the lists.
pub(super) const PHRASE_WORDS: usize = 3;

/// The names of the columns of each meaning.
const NAMES: [(Meaning, &str); 6] = [
    (
        Meaning::Status,
        "status paymentstatus approvalstatus invoicestatus zahlungsstatus zahlstatus statut action",
    ),
    (
        Meaning::Approval,
        "approved approval authorised authorized released include topay freigabe freigegeben approuve",
    ),
    (
        Meaning::Veto,
        "cancelled canceled cancel void hold onhold blocked exclude skip storniert storno gesperrt zahlsperre annule",
    ),
    (Meaning::Paid, "paid alreadypaid paidon datepaid paiddate bezahlt bezahltam"),
    (
        Meaning::Direction,
        "dc cd drcr crdr debitcredit creditdebit cdtdbtind dcindicator direction sign sh sollhaben sollhabenkennzeichen sens",
    ),
    (Meaning::Type, "type indicator typ art"),
];

/// The meaning of an ignored column, according to its name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    Status,
    /// A row is to be paid only if its cell says yes.
    Approval,
    /// A row is to be paid only if its cell is empty or says no.
    Veto,
    /// A row has been paid if its cell says anything but no. An amount there is treated as in any other column.
    Paid,
    /// The column tells credits from debits.
    Direction,
    /// The column may tell credits from debits.
    Type,
    ExecutionDate,
    Other,
}

/// The statement of a cell about its row.
pub(super) enum Mark {
    /// The row must not be paid now, for this reason.
    Stop(String),
    /// The row has been paid, which is harmless if the chain has that payment.
    Paid,
}

impl Meaning {
    pub(super) fn of(name: &str) -> Self {
        let name = plain(name);
        let listed = NAMES.iter().find(|(_, names)| is_listed(names, &name)).map(|(meaning, _)| *meaning);
        listed.unwrap_or(if names_execution_date(&name) { Self::ExecutionDate } else { Self::Other })
    }

    /// Checks whether [`Self::mark`] accounts for every cell, so that `1` is no amount and `YES` no currency.
    pub(super) const fn is_understood(self) -> bool {
        matches!(self, Self::Status | Self::Approval | Self::Veto | Self::ExecutionDate)
    }

    /// Returns the mark that a cell of this column puts on its row. `name` describes the column.
    pub(super) fn mark(self, name: &str, cell: &str, today: Day) -> Option<Mark> {
        if self == Self::ExecutionDate {
            return dates::objection(cell, today).map(Mark::Stop);
        }
        let stop =
            |cause: &str| Some(Mark::Stop(format!("the column {name} has {}, {cause}", excerpt(cell))));
        let word = plain(cell);
        let is_one_of = |list| is_listed(list, &word);
        let is_no = || word.is_empty() || is_one_of(NO);
        let is_payable = || is_one_of(YES) || is_one_of(PAYABLE);
        let is_money = || Number::parse(cell).is_ok_and(|number| number.is_like_money());
        match self {
            _ if starts_with_stop_word(cell) => stop("so the row is not to be paid. Delete the row"),
            _ if is_listed(SCALE_WORDS, word.strip_prefix("in").unwrap_or(&word)) => {
                stop("but amounts count whole coins. Write them out in full")
            }
            Self::Status | Self::Other if is_one_of(PAID_WORDS) => Some(Mark::Paid),
            Self::Paid if !is_no() && !is_money() => Some(Mark::Paid),
            Self::Status if !word.is_empty() && !is_payable() => {
                stop("which does not say that the row is to be paid. Delete the row")
            }
            Self::Approval if !is_payable() => stop("which does not approve the row. Delete the row"),
            Self::Veto if !is_no() => stop("so the row is not to be paid. Delete the row"),
            Self::Direction if cell == "-" || is_one_of("d dr db s soll") => {
                stop("so the row is a debit. Delete the row")
            }
            Self::Type if is_one_of("d dr") => stop("so the row may be a debit. Delete the row"),
            _ => None,
        }
    }
}

/// Checks whether a word or a phrase, in the form that [`plain`] returns, stops a payment.
pub(super) fn is_stop_word(word: &str) -> bool {
    is_listed(STOP_WORDS, word)
}

/// Distinguishes `Cancelled by Ada` from `Refund of a cancelled flight`.
fn starts_with_stop_word(cell: &str) -> bool {
    let mut phrase = String::new();
    cell.split_whitespace().take(PHRASE_WORDS).any(|word| {
        phrase += &plain(word);
        is_stop_word(&phrase)
    })
}
