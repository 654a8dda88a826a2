//! `quorate inbox serve`, which serves a *board* (a directory of payment requests that await approval) over HTTP.

use crate::error::{Error, reject};
use clap::Args;
use quorate_access::{ServerConfig, TlsFiles};
use quorate_client_commands::{Board, Inbox, NodeAddress, Selection, Session, User, keys_source};
use quorate_config::ConfigFile;
use quorate_inbox::{DirectoryBoard, ServerSettings, routes};
use quorate_input::FileKind;
use quorate_logging::Log;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_as, read_optional, write_output};
use quorate_platform::output::{Output, table};
use quorate_platform::signals::{BACKGROUND_WORK_TIMEOUT, stop_signals};
use quorate_rpc::{Listener, ServeError};
use serde_json::json;
use std::io::IsTerminal;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::runtime::Runtime;

/// The interval at which the server moves finished requests aside.
const ARCHIVE_INTERVAL: Duration = Duration::from_secs(5 * 60);

/// The maximum number of open connections. An idle one is closed if another client needs its slot.
const CONNECTIONS_MAX: usize = 256;

/// The time limit for a request's headers, and for an idle connection.
const HEAD_TIMEOUT: Duration = Duration::from_secs(75);

/// The minimum length of a server's token, in characters.
const TOKEN_LENGTH_MIN: usize = 20;

#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.required(true)))]
pub struct ServeArgs {
    /// The directory that holds the requests. It must exist.
    #[arg(long, value_name = "DIR")]
    board: PathBuf,
    /// A file whose first line is the token that approvers need. If it does not exist, it is created with a random token.
    #[arg(long, value_name = "FILE")]
    board_token_file: PathBuf,
    /// The address to listen on. One that other machines can reach needs --tls-cert or --allow-plain-http.
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "127.0.0.1:26950")]
    listen: SocketAddr,
    /// A PEM file with the server's TLS certificate chain. It is read again when it changes.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// A PEM file with the private key of --tls-cert.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Serve other machines without TLS, for example behind a proxy that provides it.
    #[arg(long, conflicts_with = "tls_cert")]
    allow_plain_http: bool,
    /// The address of an explorer, such as https://node.example/explorer, to which the page links for governance proposals.
    #[arg(long, value_name = "URL", value_parser = web_address)]
    explorer: Option<String>,
    #[command(flatten)]
    node: NodeAddress,
}

fn web_address(text: &str) -> Result<String, &'static str> {
    let is_web = text.starts_with("https://") || text.starts_with("http://");
    is_web
        .then(|| text.trim_end_matches('/').to_owned())
        .ok_or("the address must start with https:// or http://")
}

/// Writes a session's warnings to the log.
struct Logged;

impl User for Logged {
    fn warn(&self, warning: &str) {
        tracing::warn!("{}", quorate_types::text::shown(warning));
    }
}

impl ServeArgs {
    fn config(&self) -> Result<ServerConfig, Error> {
        let mut config = ServerConfig::new(self.listen);
        config.connections_max = CONNECTIONS_MAX;
        config.head_timeout = HEAD_TIMEOUT;
        let files = self.tls_cert.clone().zip(self.tls_key.clone());
        config.tls =
            files.map(|(certificate, key)| TlsFiles { certificate, key, client_ca: None, client_crl: None });
        if config.tls.is_none() && !self.listen.ip().is_loopback() && !self.allow_plain_http {
            return reject(
                "without TLS, the network could read the token and change the page that approvers sign with. Pass --tls-cert \
                 and --tls-key, or --allow-plain-http if a proxy provides TLS",
            );
        }
        Ok(config)
    }
}

pub(super) fn run(args: &ServeArgs, output: Output) -> Result<(), Error> {
    let config = args.config()?;
    let board = DirectoryBoard::open(&args.board).map_err(Error::other)?;
    let session = args.node.session()?.reporting(Logged);
    let Some(trust) = session.trust.clone() else { return reject("--genesis is required") };
    let checkpoint = trust.checkpoint;
    let _log = Log::start(ConfigFile::default().log(), false, None).map_err(Error::other)?;
    match session.chain_id(None, "the board") {
        Err(error) if error.is_temporary() => tracing::warn!(%error, "the node is not available yet"),
        checked => checked.map(drop)?,
    }
    let token = server_token(&args.board_token_file)?;
    let genesis = read_as(&trust.genesis, FileKind::GENESIS)?;
    let mut settings =
        ServerSettings::new(board.clone(), session.node.clone(), keys_source(&session), &token, genesis);
    settings.checkpoint = checkpoint;
    settings.explorer.clone_from(&args.explorer);
    let runtime = Runtime::new().map_err(Error::system("cannot start the async runtime"))?;
    let served = runtime.block_on(async {
        let signals = stop_signals()?;
        let listener = Listener::bind(config, routes(settings)).map_err(|error| match error {
            ServeError::Bind { address, source } => {
                Error::Usage(format!("cannot listen on {address}: {source}. Check --listen"))
            }
            error => Error::other(error),
        })?;
        start_archiving(session, board)?;
        announce(args, listener.local_addr(), &token, output)?;
        listener.run(signals.received()).await;
        Ok(())
    });
    runtime.shutdown_timeout(BACKGROUND_WORK_TIMEOUT);
    served
}

/// Starts the thread that moves finished requests aside. It verifies their states, so no client can hide an open request.
fn start_archiving(session: Session, board: DirectoryBoard) -> Result<(), Error> {
    let archive = move || {
        let inbox = Inbox::new(session, Some(Board::Directory(board)), None);
        loop {
            // Listing the requests also moves the finished ones aside.
            if let Err(error) = inbox.list(Selection::default()) {
                tracing::warn!(%error, "cannot check which requests are finished");
            }
            std::thread::sleep(ARCHIVE_INTERVAL);
        }
    };
    let spawned = std::thread::Builder::new().name("tidy".into()).spawn(archive);
    spawned.map(drop).map_err(Error::system("cannot start a thread"))
}

fn announce(args: &ServeArgs, address: SocketAddr, token: &str, output: Output) -> Result<(), Error> {
    let scheme = if args.tls_cert.is_some() { "https" } else { "http" };
    let url = format!("{scheme}://{address}/");
    // Passkeys do not work on an IP address.
    let is_local = address.ip().is_loopback() || address.ip().is_unspecified();
    let page = if is_local { format!("{scheme}://localhost:{}/", address.port()) } else { url.clone() };
    // The token must stay out of a service's log.
    let link = if std::io::stdout().is_terminal() { format!("{page}#token={token}") } else { page.clone() };
    let token_file = args.board_token_file.to_string_lossy();
    let rows = [("page", link), ("board", url.clone()), ("token", format!("in {token_file}"))];
    let text = format!("{}ready: the inbox is served. Press Ctrl-C to stop", table(&rows));
    Ok(output.answer(&text, &json!({ "url": url, "page": page, "token_file": token_file }))?)
}

/// Reads an inbox server's token from the first line of a file. If there is no such file, it creates one with a random token.
fn server_token(path: &Path) -> Result<String, Error> {
    let Some(text) = read_optional(path, FileKind::SECRET)? else {
        let mut random = [0; 32];
        getrandom::fill(&mut random).map_err(quorate_client_commands::Error::from)?;
        let token = hex::encode(random);
        // Unlike `create_file`, this installs no signal handlers. The server has its own, which let calls finish.
        write_output(path, format!("{token}\n").as_bytes(), |_| false)?;
        return Ok(token);
    };
    let token = text.lines().next().unwrap_or_default().trim();
    // These characters need no escaping in a header or a link.
    let is_plain = token.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte));
    if token.len() < TOKEN_LENGTH_MIN || !is_plain {
        let cause = format!(
            "the first line must be a token of at least {TOKEN_LENGTH_MIN} letters, digits or the signs - _ . ~. To get a \
             random token, name a file that does not exist"
        );
        return Err(Error::in_file(path, cause));
    }
    Ok(token.to_owned())
}
