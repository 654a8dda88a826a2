//! `quorate support-bundle`.

use super::node_address::NodeAddress;
use crate::error::CliError;
use crate::version::VERSION;
use clap::Args;
use quorate_platform::interruption;
use quorate_platform::output::{Output, table};
use quorate_procedures::support::write_bundle;
use serde_json::json;
use std::path::PathBuf;

/// Collect diagnostic information in one file for a bug report.
///
/// The bundle contains version information, redacted settings, the end of the log, the metrics and the output
/// of `quorate why`. The command reads no keys, API tokens, webhook settings, ledger data or private records.
/// It leaves out anything that is unavailable, so it also works when the node is down.
///
/// The bundle names peers and their addresses, so review it before you share it.
#[derive(Debug, Args)]
pub(crate) struct SupportArgs {
    /// The node directory.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
    /// The bundle to write. An existing file is never overwritten.
    #[arg(long, value_name = "FILE", default_value = "quorate-support.tar.gz")]
    out: PathBuf,
    /// The node's log file [default: HOME/node.log, or else the systemd journal of the unit quorate].
    #[arg(long, value_name = "FILE")]
    log_file: Option<PathBuf>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(args: &SupportArgs, output: Output) -> Result<(), CliError> {
    let SupportArgs { home, out, log_file, node } = args;
    interruption::listen()?;
    let (names, missing) = write_bundle(home, log_file.as_deref(), &node.session()?.node, VERSION, out)?;
    let mut rows = vec![("bundle", out.display().to_string()), ("files", names.join(", "))];
    rows.extend(missing.iter().map(|why| ("absent", why.clone())));
    let next = "review the bundle before you share it, because it names peers and their addresses";
    rows.push(("next", next.to_owned()));
    let json = json!({ "bundle": out.to_string_lossy(), "files": names, "missing": missing });
    Ok(output.answer(&table(&rows), &json)?)
}
