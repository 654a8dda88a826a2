//! `quorate man`.

use super::examples::{Section, full_name, sections, visible_commands};
use clap::{Args, Command};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};
use quorate_client_commands::Error;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use serde_json::json;
use std::path::PathBuf;
use std::{fs, io};

#[derive(Debug, Args)]
pub(crate) struct ManArgs {
    /// The directory for the pages. It is created if necessary, and existing pages in it are replaced.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

pub(crate) fn run(ManArgs { out }: &ManArgs, root: Command, output: Output) -> Result<(), Error> {
    fs::create_dir_all(out).map_err(Error::file("create the directory", out))?;
    let commands = visible_commands(root);
    let sections = sections();
    for command in &commands {
        let name = full_name(command);
        let path = out.join(format!("{}.1", name.replace(' ', "-")));
        let written = render(command, sections.get(name)).and_then(|page| fs::write(&path, page));
        written.map_err(Error::file("write", &path))?;
    }
    let text = format!("Wrote {} man pages to {}", commands.len(), out.display());
    Ok(output.answer(&text, &json!({ "directory": out.to_string_lossy(), "pages": commands.len() }))?)
}

/// Renders a page section by section, because [`Man::render`] would join the examples into one paragraph.
fn render(command: &Command, section: Option<&Section>) -> io::Result<Vec<u8>> {
    // The date is an empty roff argument, so that the pages are reproducible.
    let man = Man::new(command.clone()).date("\"\"").source(concat!("Quorate ", env!("CARGO_PKG_VERSION")));
    let mut page: Vec<u8> = Vec::new();
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    man.render_description_section(&mut page)?;
    man.render_options_section(&mut page)?;
    if command.has_subcommands() {
        man.render_subcommands_section(&mut page)?;
    }
    let mut rest = Roff::new();
    let aliases: Vec<_> = command.get_visible_aliases().collect();
    if !aliases.is_empty() {
        rest.control("SH", ["ALIASES"]).text([roman(aliases.join(", "))]);
    }
    if let Some(section) = section {
        rest.control("SH", ["EXAMPLES"]).control("nf", []);
        for line in section.examples.lines() {
            rest.text([roman(line)]);
        }
        let manual = format!("docs/{} in the Quorate manual.", section.page);
        rest.control("fi", []).control("SH", ["SEE ALSO"]).text([roman(manual)]);
    }
    rest.to_writer(&mut page)?;
    Ok(page)
}
