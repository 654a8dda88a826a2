//! Searches a payment file's titles, column names, memos and notes for *signals*: words that argue against a payment, such as
//! `cancelled`.
//!
//! Many of the words also occur in ordinary names and sentences. So each has the [`Place`] in a text in which it counts.

use super::currency_names::is_known_currency;
use super::text::is_listed;
use super::words::Words;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

/// The words and phrases of each signal in English, German and French. Spaces separate them, so a phrase is written as one word.
const VOCABULARY: [(Signal, Place, &str); 10] = [
    (
        Signal::Stop,
        Place::Anywhere,
        "cancelled canceled voided rejected refused declined reversed deleted blocked suspended superseded onhold donotpay \
         dontpay nottobepaid notapproved paymentblock cancellationdate dbit debits debitrun debitamount directdebit \
         storniert storno abgelehnt gesperrt zahlsperre nichtzahlen lastschrift lastschriften annule annulee \
         rejete rejetee bloque nepaspayer",
    ),
    (Signal::Stop, Place::Last, "cancel void creditnote prelevement"),
    (Signal::Stop, Place::Alone, "debit hold skip exclude excluded duplicate"),
    (Signal::Paid, Place::Anywhere, "alreadypaid paidalready datepaid paiddate bereitsbezahlt dejapaye"),
    (Signal::Paid, Place::Last, "ispaid waspaid beenpaid"),
    (Signal::Paid, Place::Alone, "paid settled executed bezahlt ausgefuhrt regle"),
    (
        Signal::Scale,
        Place::Anywhere,
        "tsd mrd 000s 1000s x1000 in1000 en1000 thousandsof millionsof milliers teur tchf tusd keur kchf kusd kgbp meur musd \
         eurk eurm usdk usdm minorunits smallestunits",
    ),
    (Signal::Scale, Place::Last, "cents centimes thousands millions billions tausenden millionen mio"),
    (Signal::Scale, Place::Alone, "cent pence rappen thousand tausend million billion 000"),
    (Signal::Scale, Place::Unit, "k t m mn bn mill"),
];
/// The phrases that count anywhere in a memo.
const ORDERS: &str = "donotpay dontpay nottobepaid nichtzahlen nepaspayer";
/// The words after which a signal is about something else, as in `Refunds for cancelled orders`.
const EXEMPTIONS: &str = "not non without excluding except for fora foran forthe refundof refundofa refundofan refundofthe \
    refundsof nicht ohne fur sans pour";
/// The words with which a signal can go on, as in `Paid by cheque`.
const CONTINUATIONS: &str = "by on because due per via am von wegen le par";

static PHRASES: LazyLock<BTreeMap<&str, (Signal, Place)>> = LazyLock::new(|| {
    let entries = |(signal, place, list): (Signal, Place, &'static str)| {
        list.split(' ').map(move |phrase| (phrase, (signal, place)))
    };
    VOCABULARY.into_iter().flat_map(entries).collect()
});

/// A statement against a payment. If a text has several, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Signal {
    /// The payment has been made.
    Paid,
    /// The amounts have another unit than the currency itself, such as cents or thousands.
    Scale,
    /// The payment is not to be made.
    Stop,
}

/// The place in which a word counts. A scale also counts in the place of a [`Place::Unit`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Anywhere,
    /// The word ends its clause, apart from a number or one of [`CONTINUATIONS`].
    /// `Invoice void` counts, and `Void Studios` does not.
    Last,
    /// The word is `Last`, and also starts its clause. `Paid by cheque` counts, and `Tax paid` does not.
    Alone,
    /// The word follows `in`, or is next to a currency.
    Unit,
}

impl Signal {
    pub(super) fn in_text(words: &Words) -> Option<Self> {
        Self::all(words).map(|(signal, _)| signal).max()
    }

    /// Returns the signal in the name of a person or a company, where `Void` and `Mio` are none.
    pub(super) fn in_proper_name(words: &Words) -> Option<Self> {
        Self::all(words).filter(|(_, place)| *place == Place::Anywhere).map(|(signal, _)| signal).max()
    }

    /// Checks whether a memo is a signal about the payment itself, such as `Payment cancelled`, and not a description of the goods
    /// or the invoice.
    pub(super) fn is_memo(words: &Words) -> bool {
        let is_mark = |(run, phrase): (Range<usize>, &str)| {
            let starts_clause = words.is_boundary(run.start);
            let next = words.plain(run.end);
            // One word may precede the signal, as in `Payment cancelled`.
            let stands_alone = (starts_clause || run.start == 1)
                && (words.is_boundary(run.end) || is_listed(CONTINUATIONS, next));
            let counts = |&(signal, place): &(Self, Place)| match signal {
                Self::Stop => signal.counts(place, words, &run),
                // `Paid by Acme` tells the payee who is paying.
                Self::Paid => starts_clause && (place == Place::Anywhere || next != "by"),
                Self::Scale => false,
            };
            stands_alone && PHRASES.get(phrase).is_some_and(counts)
        };
        words.has_any(ORDERS) || words.phrases().any(is_mark)
    }

    fn all(words: &Words) -> impl Iterator<Item = (Self, Place)> {
        words.phrases().filter_map(|(run, phrase)| {
            PHRASES.get(phrase).copied().filter(|(signal, place)| signal.counts(*place, words, &run))
        })
    }

    /// Checks whether this signal applies if its phrase, which needs `place`, is found at the word indexes `run`.
    fn counts(self, place: Place, words: &Words, run: &Range<usize>) -> bool {
        let is_first = words.is_boundary(run.start);
        let next = words.plain(run.end);
        let is_last = words.is_boundary(run.end)
            || next.starts_with(char::is_numeric)
            || is_listed(CONTINUATIONS, next);
        let is_in_place = match place {
            Place::Anywhere => true,
            Place::Last => is_last,
            Place::Alone => is_first && is_last,
            Place::Unit => false,
        };
        if self == Self::Scale {
            // The `00` and `0` of `0.00` are not the scale `000`.
            let is_zero = run.len() > 1 && run.clone().all(|index| words.plain(index).starts_with('0'));
            // The single letters in `EUR: M. Smith` and `AT&T EUR` are not scales either.
            let is_whole = !words.quote(run.clone()).contains(':') && words.gap(run.start) != "&";
            is_whole && !is_zero && (is_in_place || is_unit(words, run))
        } else {
            is_in_place && (is_first || !words.follows(run.start, EXEMPTIONS))
        }
    }
}

fn is_unit(words: &Words, run: &Range<usize>) -> bool {
    let gap = words.gap(run.start);
    let before = run.start.checked_sub(1).map_or("", |index| words.written(index));
    words.follows(run.start, "in en")
        || (is_known_currency(before) && !gap.contains([':', ',']))
        || is_known_currency(words.written(run.end))
}
