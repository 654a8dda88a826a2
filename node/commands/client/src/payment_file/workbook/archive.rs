//! Opens the ZIP archive of a workbook within a bound on its unpacked size, and reads its XML parts.

use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use std::io::{self, BufReader, Cursor, Read};
use zip::ZipArchive;

/// The maximum size of all unpacked parts together, and of all cells in memory.
pub(in crate::payment_file) const UNPACKED_BYTES_MAX: usize = 256 * 1024 * 1024;
/// The factor by which the part with the styles counts more, because a style in memory is that much larger than its XML.
const STYLES_WEIGHT: u64 = 32;

pub(super) struct Archive<'a>(ZipArchive<Cursor<&'a [u8]>>);

pub(super) fn damaged(cause: impl std::fmt::Display) -> String {
    format!("the workbook is damaged or encrypted ({cause}). Save it again, without a password")
}

pub(super) fn too_large() -> String {
    format!(
        "the workbook's content is larger than {} MiB. Copy the payments into a new workbook, or save them as CSV",
        UNPACKED_BYTES_MAX >> 20
    )
}

impl<'a> Archive<'a> {
    /// Unpacks every part once, because the sizes that an archive declares can be false. This also verifies the checksums.
    pub(super) fn open(bytes: &'a [u8]) -> Result<Self, String> {
        let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
        let mut left = UNPACKED_BYTES_MAX as u64;
        for index in 0..archive.len() {
            let part = archive.by_index(index).map_err(damaged)?;
            let is_styles = part.name_raw().to_ascii_lowercase().ends_with(b"styles.xml");
            let weight = if is_styles { STYLES_WEIGHT } else { 1 };
            let size = io::copy(&mut part.take(left / weight + 1), &mut io::sink()).map_err(damaged)?;
            left = left.checked_sub(size * weight).ok_or_else(too_large)?;
        }
        Ok(Self(archive))
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.0.index_for_name(path).is_some()
    }

    /// Returns the parts whose paths have this ending in lower case.
    pub(super) fn paths_ending_in(&self, ending: &str) -> Vec<String> {
        let paths = self.0.file_names().flatten().map(String::from);
        paths.filter(|path| path.to_ascii_lowercase().ends_with(ending)).collect()
    }

    /// Passes each event of an XML part to `visit`. An empty element has a start and an end.
    pub(super) fn visit(
        &mut self,
        path: &str,
        visit: &mut dyn FnMut(Event) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut reader = Reader::from_reader(BufReader::new(self.0.by_name(path).map_err(damaged)?));
        reader.config_mut().expand_empty_elements = true;
        let mut buffer = Vec::new();
        loop {
            match reader.read_event_into(&mut buffer).map_err(damaged)? {
                Event::Eof => return Ok(()),
                event => visit(event)?,
            }
            buffer.clear();
        }
    }
}

/// Returns the value of an element's first attribute with this local name.
pub(super) fn attribute(element: &BytesStart, name: &str) -> Result<Option<String>, String> {
    for found in element.attributes().with_checks(false) {
        let found = found.map_err(damaged)?;
        if found.key.local_name().as_ref() == name {
            return Ok(Some(found.normalized_value(XmlVersion::Explicit1_0).map_err(damaged)?.into_owned()));
        }
    }
    Ok(None)
}
