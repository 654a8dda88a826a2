//! Splits free text into words, so that titles, column names and notes are all matched by the same words and phrases.

use super::text::{is_listed, plain};
use std::ops::Range;

/// The number of words in the longest phrase that is searched for. The `list` arguments below separate their entries with spaces,
/// and write a phrase as one word in the form that [`plain`] returns: lower case, without accents or punctuation.
const PHRASE_WORDS: usize = 4;
/// The characters that are words of their own.
const SIGNS: &str = "×€£₹$¥";

/// The words of a text. A number such as `1,000` is one word, a currency sign is a word of its own, and `PayDate` is two.
pub(super) struct Words<'a> {
    text: &'a str,
    /// All words in the form that [`plain`] returns.
    plain: String,
    spans: Vec<Span>,
}

/// The bytes of one word in the two texts of [`Words`].
struct Span {
    written: Range<usize>,
    plain: Range<usize>,
}

impl<'a> Words<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        let mut words = Self { text, plain: String::with_capacity(text.len()), spans: Vec::new() };
        let mut start = 0;
        let mut previous = ' ';
        for (position, c) in text.char_indices() {
            let end = position + c.len_utf8();
            let is_inner = || {
                previous.is_numeric() && ".,'’ \u{a0}\u{202f}".contains(c) && text[end..].starts_with("000")
            };
            if c.is_uppercase() && previous.is_lowercase() {
                words.push(start..position);
                start = position;
            } else if !c.is_alphanumeric() && !is_inner() {
                words.push(start..position);
                if SIGNS.contains(c) {
                    words.push(position..end);
                }
                start = end;
            }
            previous = c;
        }
        words.push(start..text.len());
        words
    }

    fn push(&mut self, written: Range<usize>) {
        let start = self.plain.len();
        match &self.text[written.clone()] {
            "" => return,
            "×" => self.plain.push('x'),
            word => self.plain.push_str(&plain(word)),
        }
        self.spans.push(Span { written, plain: start..self.plain.len() });
    }

    pub(super) fn indexes(&self) -> Range<usize> {
        0..self.spans.len()
    }

    /// Returns a word as it is written. It is empty beyond the last one.
    pub(super) fn written(&self, index: usize) -> &'a str {
        self.quote(index..index + 1)
    }

    /// Returns a word in the form that [`plain`] returns. It is empty beyond the last one.
    pub(super) fn plain(&self, index: usize) -> &str {
        self.spans.get(index).map_or("", |span| &self.plain[span.plain.clone()])
    }

    /// Returns the text of a run of words, which can reach beyond the last one.
    pub(super) fn quote(&self, run: Range<usize>) -> &'a str {
        let Some(first) = self.spans.get(run.start) else { return "" };
        let last = &self.spans[run.end.min(self.spans.len()) - 1];
        &self.text[first.written.start..last.written.end]
    }

    /// Returns the spaces and the punctuation before a word, or after the last one.
    pub(super) fn gap(&self, index: usize) -> &'a str {
        let start = index.checked_sub(1).map_or(0, |before| self.spans[before].written.end);
        let end = self.spans.get(index).map_or(self.text.len(), |span| span.written.start);
        &self.text[start..end]
    }

    /// Checks whether a clause starts or the text ends at the word `index`. The hyphen in a code such as `CC-100` starts no
    /// clause.
    pub(super) fn is_boundary(&self, index: usize) -> bool {
        if index == 0 || index >= self.spans.len() {
            return true;
        }
        let gap = self.gap(index);
        let is_in_code = matches!(gap, "-" | "/" | ".") && self.written(index).starts_with(char::is_numeric);
        !is_in_code && gap.contains(|c: char| !matches!(c, ' ' | '\u{a0}' | '_'))
    }

    /// Returns each word and each short run of words, with its indexes.
    pub(super) fn phrases(&self) -> impl Iterator<Item = (Range<usize>, &str)> {
        (1..=self.spans.len()).flat_map(|end| self.phrases_before(end))
    }

    fn phrases_before(&self, end: usize) -> impl Iterator<Item = (Range<usize>, &str)> {
        (end.saturating_sub(PHRASE_WORDS)..end).map(move |start| {
            let bytes = self.spans[start].plain.start..self.spans[end - 1].plain.end;
            (start..end, &self.plain[bytes])
        })
    }

    /// Checks whether the text has a word or a phrase of a list.
    pub(super) fn has_any(&self, list: &str) -> bool {
        self.phrases().any(|(_, phrase)| is_listed(list, phrase))
    }

    /// Checks whether a word or a phrase of a list stands directly before a word.
    pub(super) fn follows(&self, index: usize, list: &str) -> bool {
        self.phrases_before(index).any(|(_, phrase)| is_listed(list, phrase))
    }
}
