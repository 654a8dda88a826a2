//! `quorate support-bundle`.

use crate::error::Error;
use crate::why::describe_health;
use clap::Args;
use flate2::Compression;
use flate2::write::GzEncoder;
use quorate_client_commands::NodeAddress;
use quorate_input::FileKind;
use quorate_journal::{Disk, FsDisk};
use quorate_platform::clock::now;
use quorate_platform::files::{read_as, read_text};
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_platform::{ErrorContext, interruption};
use quorate_rpc_client::{Client, ClientError};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

/// The number of bytes from the end of the log file that go into the bundle.
const LOG_BYTES: u64 = 1024 * 1024;

/// The `journalctl` option that limits how much of the systemd journal goes into the bundle.
const LOG_LINES: &str = "--lines=5000";

/// The text settings whose values appear in the bundle. Numbers and booleans always do. All other values are
/// redacted, because they may name hosts, files or secrets.
const SHOWN: [&str; 5] = ["name", "index", "log", "retain_time", "trust"];

/// The API methods whose responses go into the bundle.
const CALLS: [&str; 5] = ["status", "sync", "recovery", "net_info", "consensus_state"];

/// Collect diagnostic information in one file for a bug report.
///
/// The bundle contains version information, redacted settings, the end of the log, the metrics and the output
/// of `quorate why`. The command reads no keys, API tokens, webhook settings, ledger data or private records.
/// It leaves out anything that is unavailable, so it also works when the node is down.
///
/// The bundle names peers and their addresses, so review it before you share it.
#[derive(Debug, Args)]
pub struct SupportArgs {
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

pub(crate) fn run(args: &SupportArgs, version: &str, output: Output) -> Result<(), Error> {
    let SupportArgs { home, out, log_file, node } = args;
    interruption::listen()?;
    let node = &node.session()?.node;
    fs::read_dir(home).map_err(Error::file("read", home))?;
    let settings = read_as(&home.join("config.toml"), FileKind::CONFIG).map_err(|error| error.to_string());
    let mut parts: Vec<Part> = vec![
        ("versions.txt".into(), Ok(versions(home, version))),
        ("config.toml".into(), settings.and_then(|text| redacted(&text))),
        (
            "log.txt".into(),
            log(home, log_file.as_deref())
                .map_err(|error| format!("{error}. Name the log file with --log-file")),
        ),
    ];
    parts.extend(of_node(node));
    let mut files: Vec<_> =
        parts.iter().filter_map(|(name, text)| Some((&**name, text.clone().ok()?))).collect();
    let missing = parts.iter().filter_map(|(name, text)| Some(format!("{name}: {}", text.as_ref().err()?)));
    let missing: Vec<_> = missing.collect();
    files.extend((!missing.is_empty()).then(|| ("missing.txt", missing.join("\n") + "\n")));
    create_file(out, 0o600, |file| pack(&files, file).map_err(Error::file("write", out)))?;
    let names: Vec<_> = files.iter().map(|(name, _)| *name).collect();
    let mut rows = vec![("bundle", out.display().to_string()), ("files", names.join(", "))];
    rows.extend(missing.iter().map(|why| ("absent", why.clone())));
    let next = "review the bundle before you share it, because it names peers and their addresses";
    rows.push(("next", next.to_owned()));
    let json = json!({ "bundle": out.to_string_lossy(), "files": names, "missing": missing });
    Ok(output.answer(&table(&rows), &json)?)
}

/// The name of a file in the bundle, with its text or the reason why it is unavailable.
type Part = (String, Result<String, String>);

fn versions(home: &Path, version: &str) -> String {
    let line =
        |path: &Path| read_text(path).map_or_else(|error| error.to_string(), |text| text.trim().to_owned());
    let free = FsDisk.free_bytes(&home.join("data"));
    table(&[
        ("time", now().utc()),
        ("program", format!("quorate {version}, {}", std::env::consts::ARCH)),
        ("kernel", line(Path::new("/proc/sys/kernel/osrelease"))),
        ("load", line(Path::new("/proc/loadavg"))),
        ("ledger", line(&home.join("data/chain"))),
        ("disk", free.map_or_else(|error| error.to_string(), |bytes| format!("{bytes} bytes free"))),
    ])
}

/// Returns the settings with sensitive values redacted and comments removed. A parse error is not passed on,
/// because its message would quote the file.
fn redacted(settings: &str) -> Result<String, String> {
    let mut settings: toml::Table = settings.parse().map_err(|_| "the file is not valid TOML".to_owned())?;
    for (key, value) in &mut settings {
        if !(value.is_integer() || value.is_bool() || value.is_str() && SHOWN.contains(&key.as_str())) {
            *value = "redacted".into();
        }
    }
    Ok(settings.to_string())
}

fn log(home: &Path, file: Option<&Path>) -> io::Result<String> {
    let mut end = Vec::new();
    if let Some(path) = file.map(Path::to_owned).or(Some(home.join("node.log")).filter(|path| path.exists()))
    {
        let mut file = File::open(path)?;
        file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(LOG_BYTES)))?;
        file.take(LOG_BYTES).read_to_end(&mut end)?;
    } else if let Ok(said) =
        Command::new("journalctl").args(["--unit=quorate", "--quiet", "--output=cat", LOG_LINES]).output()
    {
        end = said.stdout;
    }
    if end.is_empty() {
        Err(io::Error::other("the log is empty or was not found"))
    } else {
        Ok(String::from_utf8_lossy(&end).into_owned())
    }
}

fn of_node(node: &Client) -> Vec<Part> {
    let mut parts = vec![("why.txt".to_owned(), node.health().map(|health| describe_health(&health) + "\n"))];
    // If the node is unreachable, each further request would wait just as long.
    if !matches!(parts[0].1, Err(ClientError::Unreachable { .. })) {
        parts.push(("metrics.txt".to_owned(), node.metrics()));
        let call = |method| node.call::<Value>(method, &json!({})).map(|answer| format!("{answer:#}\n"));
        parts.extend(CALLS.map(|method| (format!("{method}.json"), call(method))));
    }
    parts.into_iter().map(|(name, text)| (name, text.map_err(|error| error.to_string()))).collect()
}

fn pack(files: &[(&str, String)], into: &mut File) -> io::Result<()> {
    let mut tar = tar::Builder::new(GzEncoder::new(into, Compression::default()));
    for (name, text) in files {
        let mut header = tar::Header::new_ustar();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        header.set_mtime(now().0 / 1_000);
        tar.append_data(&mut header, format!("quorate-support/{name}"), text.as_bytes())?;
    }
    tar.into_inner()?.finish().map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_known_to_be_harmless_is_shown() {
        let settings = "# secret\nname = 'a'\ncache_bytes = 5\npeers = ['k@secret:1']\nnew = 'secret'\n[log]\nx = 'secret'";
        let shown = redacted(settings).unwrap();
        assert!(
            !shown.contains("secret") && shown.contains("name = \"a\"") && shown.contains("cache_bytes = 5"),
            "{shown}"
        );
        assert!(!redacted("token = secret").unwrap_err().contains("secret"));
    }
}
