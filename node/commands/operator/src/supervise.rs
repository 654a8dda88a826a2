//! `quorate supervise`, which runs a node as a child process and periodically recovers it from a possible intrusion. The
//! supervisor's own directory has the *clean* (trusted) copies of the program and the configuration.

use crate::error::{Error, reject};
use crate::node::arguments::{NodeArgs, to_settings};
use crate::node::misspelt_variables;
use crate::parsing::{gist, without_empty};
use crate::shortage::start_log;
use clap::{ArgGroup, Args, FromArgMatches};
use quorate_client_commands::Credentials;
use quorate_config::{ConfigFile, Notice};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_input::duration;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::{Access, Client};
use quorate_supervisor::{
    Directory, Identity, Options, Sandbox, Supervisor, User, run_launcher, run_maintenance,
    run_signer_maintenance,
};
use quorate_types::validator::KEYS_KEPT_MS;
use serde_json::json;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The timeout for requests to the node, so that a hung node cannot delay its own proactive recovery.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// Run a validator with scheduled proactive recovery.
///
/// At regular intervals, the supervisor restarts the node from clean copies, has its ledger verified and
/// rotates its keys. This removes an attacker who has compromised the node without being noticed.
///
/// At its first start, the supervisor copies the program, configuration, genesis document, API tokens,
/// webhooks and TLS files. The node runs only from these clean copies. Validators recover in turn, so all
/// members should use the same --every.
#[derive(Debug, Args)]
#[command(
    arg_required_else_help = true,
    group(ArgGroup::new("task").required(true).args(["node", "now", "show", "accept", "signer_home"])),
    group(ArgGroup::new("signs").args(["identity", "sign_with"])),
    override_usage = "quorate supervise --every <TIME> <--identity <FILE>|--sign-with <COMMAND>> --key <FILE> [OPTIONS] -- quorate node --home <DIR>\n       \
                      quorate supervise --dir <DIR> <--now|--show|--accept <WHAT>>\n       \
                      quorate supervise --signer-home <DIR>"
)]
pub struct SuperviseArgs {
    /// The interval between two recoveries of this validator, such as `28d`. The minimum is `10min`.
    #[arg(long, value_name = "TIME", value_parser = period, requires = "node")]
    every: Option<Duration>,
    /// The identity key file. It either names a key in a PKCS#11 token or behind a command, or is on a removable
    /// disk that you attach when a recovery waits for it. A secret key that is always present gives no protection
    /// against an attacker.
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// A command that signs its standard input with the identity key, such as `ssh vault quorate keys sign
    /// --identity FILE`.
    #[arg(long, value_name = "COMMAND")]
    sign_with: Option<String>,
    /// For a node with a remote signer: a command that runs `quorate supervise --signer-home DIR` on the signer's
    /// machine as the signer's user, for example through SSH. The node's user must not be able to run it.
    #[arg(long, value_name = "COMMAND", requires = "node")]
    signer_command: Option<String>,
    /// Handle one request of a supervisor's --signer-command in this directory of a remote signer. The request is
    /// read from standard input.
    #[arg(long, value_name = "DIR", conflicts_with = "dir")]
    signer_home: Option<PathBuf>,
    /// The key file of any account, which submits the key rotation transactions.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Run the node as this user, given by name or as UID:GID. Without this option, recovery gives no
    /// protection against an attacker.
    #[arg(long, value_name = "NAME")]
    user: Option<User>,
    /// Run the node in a sandbox with a read-only root file system that has the contents of this directory.
    /// Requires bwrap.
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// The supervisor's own directory [default: HOME.supervisor, next to the node directory].
    #[arg(long, value_name = "DIR", required_unless_present_any = ["node", "signer_home"])]
    dir: Option<PathBuf>,
    /// The API address of another member's node, through which the key rotation is submitted if your own node
    /// cannot connect to the network. It cannot change what is signed, but is trusted to confirm that your
    /// clock is not ahead.
    #[arg(long, value_name = "URL")]
    via: Vec<String>,
    /// The API token for the nodes given with --via. The TLS options apply to them as well as to your own
    /// node.
    #[arg(long, env = "QUORATE_VIA_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    via_token: Option<String>,
    /// The API address of the supervised node [default: its rpc_listen address].
    #[arg(long, value_name = "URL")]
    rpc: Option<String>,
    #[command(flatten)]
    credentials: Credentials,
    /// Make the supervisor in --dir start a recovery now, even if other validators are unavailable, and wait
    /// until it ends.
    #[arg(long)]
    now: bool,
    /// Show the last and the next recovery, without contacting the node.
    #[arg(long)]
    show: bool,
    /// Replace the clean copies of the program, config.toml, tokens.toml, webhooks.toml or the files that
    /// settings name with their current versions.
    ///
    /// A new program must pass a trial run. Tokens, webhooks, the `peers` setting and TLS files take effect
    /// while the node runs. Everything else takes effect when the supervisor is restarted.
    #[arg(long, value_name = "WHAT", value_parser = ["program", "config", "tokens", "webhooks", "files"], value_delimiter = ',')]
    accept: Vec<String>,
    /// The command that runs the node, such as `quorate node --home DIR`.
    #[arg(last = true, value_name = "NODE", requires_all = ["every", "signs", "key"])]
    node: Vec<OsString>,
}

/// The arguments of the hidden command with which a supervisor runs maintenance in the node's directory.
#[derive(Debug, Args)]
pub struct MaintenanceArgs {
    #[arg(long)]
    home: PathBuf,
    #[arg(long)]
    clean: PathBuf,
}

pub(crate) fn maintain(MaintenanceArgs { home, clean }: &MaintenanceArgs) -> Result<(), Error> {
    let _log = start_log(&ConfigFile::load(clean)?)?;
    Ok(Output::new(true).answer("", &run_maintenance(home, clean)?)?)
}

/// The arguments of the hidden command with which a supervisor starts a process in a new session.
#[derive(Debug, Args)]
pub struct LaunchArgs {
    #[arg(long)]
    user: Option<User>,
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

pub(crate) fn launch(args: &LaunchArgs) -> Result<(), Error> {
    Err(run_launcher(&args.command, args.user).into())
}

/// Parses the value of `--every`, which is the period between two proactive recoveries.
fn period(text: &str) -> Result<Duration, String> {
    let every = duration::parse(text)?;
    let fits = (Duration::from_millis(KEYS_KEPT_MS)..=Duration::from_hours(10 * 366 * 24)).contains(&every);
    fits.then_some(every).ok_or_else(|| {
        "the interval must be between 10 minutes and 10 years. To start a recovery immediately, use --now"
            .to_owned()
    })
}

pub(crate) fn run(args: SuperviseArgs, output: Output) -> Result<(), Error> {
    if let Some(home) = &args.signer_home {
        return Ok(Output::new(true).answer("", &run_signer_maintenance(home, std::io::stdin())?)?);
    }
    if !cfg!(target_os = "linux") {
        return reject(
            "`quorate supervise` needs Linux, because it must find and stop every process that the node starts. \
             On this system, run `quorate node` directly and rotate its keys with `quorate validator renew`",
        );
    }
    let Some(dir) = args.dir.as_ref().filter(|_| args.node.is_empty()) else {
        return supervise(args, output);
    };
    let folder = Directory::open(dir)?;
    if !args.accept.is_empty() {
        let changed = folder.accept(&args.accept)?;
        let next = if changed.is_empty() {
            "Nothing has changed."
        } else if args.accept == ["tokens"] {
            "A running node applies added, changed and revoked tokens within a second."
        } else if args.accept == ["webhooks"] {
            "A running node applies added, changed and removed webhooks within a second."
        } else {
            "A running node reloads tokens, the `peers` setting and TLS files. For any other change, restart the supervisor."
        };
        let rows: Vec<_> = changed.iter().map(|(file, hash)| (file.as_str(), hash.clone())).collect();
        return Ok(
            output.answer(&(table(&rows) + next), &json!({ "changed": BTreeMap::from_iter(changed) }))?
        );
    }
    if args.now {
        folder.recover_now(|stage| output.progress(stage))?;
    }
    let Notice { supervised, waits, .. } = Notice::read(&folder.clean())?;
    let is_running = folder.lock()?.is_none();
    let mut rows = supervised.rows(now());
    let mut json = json!(supervised);
    rows.extend(waits.clone().map(|what| ("waits", what)));
    rows.extend((!is_running).then(|| ("warning", "the supervisor is not running".to_owned())));
    json["running"] = json!(is_running);
    json["waits"] = json!(waits);
    Ok(output.answer(&table(&rows), &json)?)
}

fn supervise(args: SuperviseArgs, output: Output) -> Result<(), Error> {
    let identity =
        args.sign_with.clone().map(Identity::Command).or(args.identity.clone().map(Identity::File));
    let (Some(every), Some(identity), Some(key), [program, arguments @ ..]) =
        (args.every, identity, &args.key, &args.node[..])
    else {
        let why = "--every, --key, either --identity or --sign-with, and the node's command after -- are all required";
        return reject(why);
    };
    misspelt_variables::check::<NodeArgs>()?;
    let node = node_arguments(arguments)?;
    let account = KeyFile::load(key, KeyKind::Account)?;
    let found = |path: &Path| path.canonicalize().map_err(Error::file("find", path));
    let home = found(&node.home)?;
    let sandbox = Sandbox::new(home.clone(), args.user, args.root.as_deref().map(found).transpose()?);
    let folder =
        Directory::make(&args.dir.clone().unwrap_or_else(|| home.with_added_extension("supervisor")))?;
    let (_lock, copied, settings) =
        folder.prepare(&sandbox, program.as_ref(), to_settings(node)?, args.signer_command.as_deref())?;
    let _log = start_log(&settings)?;
    for (file, blake3) in copied {
        tracing::info!(file, blake3, dir = %folder.path().display(), "stored a clean copy");
    }
    let client = |url: &str, access| Client::with_access(url, access)?.within(ANSWER_TIMEOUT);
    let mut own = args.credentials.access()?;
    let others = Access { token: args.via_token.clone(), ..own.clone() };
    // The node's own listen address is on this machine, even if it is not a loopback address.
    own.allow_http_token |= args.rpc.is_none();
    let node = client(&args.rpc.clone().unwrap_or_else(|| own_url(&settings)), own)?;
    let via = args.via.iter().map(|url| client(url, others.clone())).collect::<Result<_, _>>()?;
    let options = Options {
        every,
        arguments: arguments.to_vec(),
        sandbox,
        identity,
        account,
        node,
        via,
        signer_command: args.signer_command,
        output,
    };
    Ok(Supervisor::run(options, folder)?)
}

fn node_arguments(arguments: &[OsString]) -> Result<NodeArgs, Error> {
    if arguments.first().is_none_or(|first| first != "node" && first != "start") {
        return reject("the command after -- must run a node, as in: quorate node --home DIR");
    }
    let read =
        without_empty(NodeArgs::augment_args(clap::Command::new("node"))).try_get_matches_from(arguments);
    read.and_then(|matches| NodeArgs::from_arg_matches(&matches))
        .map_err(|error| Error::Usage(format!("the node's command after -- is invalid: {}", gist(&error))))
}

/// Returns the URL at which a node with these settings serves its API to its own machine.
fn own_url(settings: &ConfigFile) -> String {
    let mut address = settings.rpc_listen();
    match address.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => address.set_ip(Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => address.set_ip(Ipv6Addr::LOCALHOST.into()),
        _ => {}
    }
    format!("{}://{address}", if settings.tls_certificate.is_some() { "https" } else { "http" })
}
