//! `quorate config`.

mod findings;

use crate::error::{Error, reject};
use crate::node::arguments::{NodeArgs, to_settings};
use crate::node::misspelt_variables;
use crate::shortage::start_log;
use clap::builder::PossibleValuesParser;
use clap::{Arg, Subcommand};
use findings::{FINDINGS, check};
use quorate_config::ConfigFile;
use quorate_platform::output::{Output, table};
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum ConfigCommand {
    /// Check a node's configuration, and list unsafe settings.
    ///
    /// Run it before a restart, as the node's user. It takes all options and environment variables of `quorate node`.
    /// It changes nothing, and the node can keep running. It fails if the node would not start.
    #[command(mut_args = hide_setting)]
    Check {
        /// Also fail if a setting is unsafe for production.
        #[arg(long)]
        strict: bool,
        /// Do not report the findings with these names.
        #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = PossibleValuesParser::new(FINDINGS))]
        allow: Vec<String>,
        #[command(flatten)]
        node: Box<NodeArgs>,
    },
}

/// Hides the options that the help of `quorate node` describes.
fn hide_setting(option: Arg) -> Arg {
    if ["home", "strict", "allow"].contains(&option.get_id().as_str()) { option } else { option.hide(true) }
}

pub(crate) fn run(command: ConfigCommand, output: Output) -> Result<(), Error> {
    let ConfigCommand::Check { strict, allow, node } = command;
    let home = node.home.clone();
    let settings = ConfigFile::load(&home)?.overridden_by(to_settings(*node)?);
    // This checks the log filter, and shows the warnings that a start would log.
    let _log = start_log(&settings)?;
    misspelt_variables::check::<NodeArgs>()?;
    let mut findings = check(&home, &settings)?;
    findings.retain(|finding| !allow.iter().any(|name| name == finding.name));
    let rows: Vec<_> = findings.iter().map(|finding| (finding.name, finding.message.clone())).collect();
    let text = if rows.is_empty() {
        "The configuration is valid, and no unsafe setting was found.".to_owned()
    } else {
        format!("The configuration is valid, but it is unsafe for production:\n\n{}", table(&rows))
    };
    output.answer(&text, &json!({ "unsafe": findings }))?;
    if strict && !findings.is_empty() {
        return reject("the configuration has unsafe settings. Correct them, or accept them with --allow");
    }
    Ok(())
}
