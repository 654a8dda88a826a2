//! Collects the styles of an `.ods` workbook that hide a sheet or strike text through.

use super::archive::attribute;
use quick_xml::events::BytesStart;
use std::collections::{BTreeMap, BTreeSet};

/// The styles that have been read so far, by their names.
#[derive(Default)]
pub(super) struct Styles {
    /// The name of the style that is being read.
    current: String,
    hiding: BTreeSet<String>,
    striking: BTreeSet<String>,
    /// The styles that turn off the strikethrough of their parent.
    plain: BTreeSet<String>,
    /// The names or display names of the styles that a conditional format applies.
    conditional: BTreeSet<String>,
    /// The name of each style that has another display name.
    by_display_name: BTreeMap<String, String>,
    children: BTreeMap<String, Vec<String>>,
}

impl Styles {
    /// Takes note of an element if it is a part of a style.
    pub(super) fn read(&mut self, element: &BytesStart) -> Result<(), String> {
        match element.local_name().as_ref() {
            "style" => {
                self.current = attribute(element, "name")?.unwrap_or_default();
                if let Some(display_name) = attribute(element, "display-name")? {
                    self.by_display_name.insert(display_name, self.current.clone());
                }
                if let Some(parent) = attribute(element, "parent-style-name")? {
                    self.children.entry(parent).or_default().push(self.current.clone());
                }
            }
            "table-properties" if attribute(element, "display")?.as_deref() == Some("false") => {
                self.hiding.insert(std::mem::take(&mut self.current));
            }
            "text-properties" => {
                let line_style = attribute(element, "text-line-through-style")?;
                let line_type = attribute(element, "text-line-through-type")?;
                if let Some(line) = line_style.or(line_type) {
                    let names = if line == "none" { &mut self.plain } else { &mut self.striking };
                    names.insert(std::mem::take(&mut self.current));
                }
            }
            "map" | "condition" | "date-is" => {
                let name = attribute(element, "apply-style-name")?.or(attribute(element, "style")?);
                self.conditional.extend(name);
            }
            // The properties that follow belong to a number format or to the defaults.
            name if name.ends_with("-style") => self.current.clear(),
            _ => {}
        }
        Ok(())
    }

    /// Passes the strikethrough of each style on to its descendants. Call this once all styles are read.
    pub(super) fn inherit(&mut self) {
        let mut children = std::mem::take(&mut self.children);
        let mut parents: Vec<_> =
            children.keys().filter(|name| self.striking.contains(*name)).cloned().collect();
        while let Some(parent) = parents.pop() {
            let mut heirs = children.remove(&parent).unwrap_or_default();
            heirs.retain(|heir| !self.plain.contains(heir));
            self.striking.extend(heirs.iter().cloned());
            parents.extend(heirs);
        }
    }

    /// Checks whether a conditional format can strike text through. Call this at the end of the workbook.
    pub(super) fn has_conditional_strike(&self) -> bool {
        self.conditional
            .iter()
            .any(|name| self.striking.contains(self.by_display_name.get(name).unwrap_or(name)))
    }

    pub(super) fn hides(&self, table: &BytesStart) -> Result<bool, String> {
        Ok(attribute(table, "style-name")?.is_some_and(|name| self.hiding.contains(&name)))
    }

    /// Checks whether the style in an attribute strikes text through. Returns `None` if that depends on other elements.
    pub(super) fn strikes(&self, element: &BytesStart, name: &str) -> Result<Option<bool>, String> {
        if self.striking.is_empty() {
            return Ok(Some(false));
        }
        Ok(attribute(element, name)?.map(|style| self.striking.contains(&style)))
    }
}
