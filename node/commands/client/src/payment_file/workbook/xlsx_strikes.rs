//! Finds the strikethrough that the cell styles of an `.xlsx` workbook do not show.

use super::archive::attribute;
use quick_xml::events::{BytesStart, Event};
use std::collections::BTreeSet;

/// The entries of a workbook's tables that strike text through, by their indexes.
#[derive(Default)]
pub(super) struct Strikes {
    /// The shared strings in which some characters are struck through.
    pub(super) strings: BTreeSet<usize>,
    /// The differential formats, to which conditional formats refer.
    pub(super) formats: BTreeSet<usize>,
}

/// Returns a visitor of one XML part. It adds the indexes of the elements named `entry` that turn on strikethrough to `struck`.
pub(super) fn strike_finder(
    entry: &str,
    struck: &mut BTreeSet<usize>,
) -> impl FnMut(&Event) -> Result<(), String> {
    let mut index = 0;
    let mut is_in_entry = false;
    move |event| {
        match event {
            Event::Start(element) if element.local_name().as_ref() == entry => is_in_entry = true,
            Event::Start(element) if is_in_entry && is_strike(element)? => {
                struck.insert(index);
            }
            Event::End(element) if element.local_name().as_ref() == entry => {
                is_in_entry = false;
                index += 1;
            }
            _ => {}
        }
        Ok(())
    }
}

/// Checks whether an element is the property `strike` of a font, and is turned on.
pub(super) fn is_strike(element: &BytesStart) -> Result<bool, String> {
    Ok(element.local_name().as_ref() == "strike"
        && !matches!(attribute(element, "val")?.as_deref(), Some("0" | "false")))
}
