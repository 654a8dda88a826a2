//! Reads the number formats of `.xlsx` files, such as `#,##0.00 [$€-407]`, as far as they change what a number means.

use super::cell::Appearance;

/// The effect of a cell's format.
#[derive(Clone, Debug, Default)]
pub(super) struct NumberFormat {
    /// The appearance of a positive number.
    pub(super) number: Appearance,
    /// Whether the format shows text with an addition, as `"INV-"@` does.
    pub(super) changes_text: bool,
}

/// The part of a format for one kind of value.
#[derive(Default)]
struct Section {
    /// The literal text before and after the digits.
    affixes: [String; 2],
    /// The placeholders and separators, such as `#,##0.00`.
    pattern: String,
    /// Whether there is a condition, or text between the digits.
    is_irregular: bool,
}

impl NumberFormat {
    pub(super) fn parse(code: &str) -> Self {
        let adds_text = |section: &Section| {
            section.pattern.contains('@') && section.affixes.iter().any(|affix| !affix.trim().is_empty())
        };
        let changes_text = sections(code).iter().any(adds_text);
        // `General` and `@` both show a number as it is, so they are parsed alike.
        let code = code.replace("General", "@").replace("GENERAL", "@");
        Self { number: sections(&code).swap_remove(0).appearance(), changes_text }
    }
}

impl Section {
    fn add_text(&mut self, text: &str) {
        self.affixes[usize::from(!self.pattern.is_empty())].push_str(text);
    }

    fn add_placeholder(&mut self, c: char) {
        self.is_irregular |= !self.affixes[1].trim().is_empty();
        self.affixes[1].clear();
        self.pattern.push(c);
    }

    /// Adds the content of square brackets, which is a currency with a locale, a condition or a colour.
    fn add_bracket(&mut self, content: &str) {
        if let Some(currency) = content.strip_prefix('$') {
            self.add_text(currency.split('-').next().unwrap_or_default());
        }
        self.is_irregular |= content.starts_with(['<', '>', '=']);
    }

    fn appearance(self) -> Appearance {
        let (whole, fraction) = self.pattern.split_once('.').unwrap_or((&self.pattern, ""));
        let is_general = whole == "@";
        // A comma at the end divides by 1,000.
        let is_scaled = whole.ends_with(',') || fraction.contains(',');
        // A format such as `0000` adds leading zeros.
        let is_padded = whole.matches('0').count() > 1;
        Appearance {
            decimals: (!is_general).then_some(fraction.len()),
            is_disguised: self.is_irregular || self.pattern.is_empty() || is_scaled || is_padded,
            affixes: self.affixes,
        }
    }
}

/// Splits a format into its sections. There is at least one.
fn sections(code: &str) -> Vec<Section> {
    let mut sections = Vec::new();
    let mut section = Section::default();
    let mut chars = code.chars();
    while let Some(c) = chars.next() {
        let mut until = |end: char| chars.by_ref().take_while(|c| *c != end).collect::<String>();
        match c {
            ';' => sections.push(std::mem::take(&mut section)),
            '"' => section.add_text(&until('"')),
            '[' => section.add_bracket(&until(']')),
            '\\' => section.add_text(&String::from_iter(chars.next())),
            // The next character only sets the width of a gap, or fills one.
            '_' | '*' => drop(chars.next()),
            '0' | '#' | '?' | '.' | ',' | '@' => section.add_placeholder(c),
            _ => section.add_text(&c.to_string()),
        }
    }
    sections.push(section);
    sections
}
