//! `quorate node`, which prepares the process and runs a node in it.

mod allocator;
pub(crate) mod arguments;
pub(crate) mod file_limit;
pub(crate) mod file_permissions;
pub(crate) mod misspelt_variables;

use crate::error::Error;
use crate::shortage::start_log;
use allocator::purge_at_once;
use arguments::{NodeArgs, to_settings};
use file_limit::load_config;
use quorate_access::audit;
use quorate_access::audit::{AuditLog, Event};
use quorate_config::ConfigFile;
use quorate_engine::Options;
use quorate_engine::process::run_until;
use quorate_platform::ErrorContext;
use quorate_platform::ownership::OwnerGuard;
use quorate_platform::signals::{BACKGROUND_WORK_TIMEOUT, ignore_hangup_without_terminal, stop_signals};
use std::io;
use tokio::runtime::Builder;
use tokio::signal::unix::Signal;
use tokio::sync::oneshot;

/// Runs a node until a shutdown signal arrives or the node fails.
pub(crate) fn run(args: NodeArgs, commit: &'static str) -> Result<(), Error> {
    misspelt_variables::check::<NodeArgs>()?;
    let home = args.home.clone();
    let clean = args.clean.clone();
    let stop_on_stdin_eof = args.stop_on_stdin_eof;
    let configured_in = clean.clone().unwrap_or_else(|| home.clone());
    let has_peer_option = args.peers.is_some();
    let settings = ConfigFile::load(&configured_in)?.overridden_by(to_settings(args)?);
    purge_at_once(&settings.memory()?)?;
    let (log, _written) = start_log(&settings)?;
    file_permissions::restrict(&home, &settings);
    // A supervised node reads the supervisor's trusted copies in `clean`. It skips this check, so that an intruder cannot block
    // its next start by changing a file's permissions.
    if clean.is_none() {
        file_permissions::check_foreign(&home, &settings)?;
    }
    let _owner = OwnerGuard::new(home.join("data"));
    let _audit_owner = OwnerGuard::new(home.join(audit::DIRECTORY));
    let mut config = load_config(&home, clean.as_deref(), &settings)?;
    if !config.memory.huge_pages {
        quorate_platform::memory::avoid_huge_pages();
    }
    // --peer overrides the setting `peers`, so changes of that setting are not reloaded.
    config.peer_watcher.take_if(|_| has_peer_option);
    let options = Options::default().dedicated_process().build(commit).on_set_log(log.setter());
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(Error::system("cannot start the async runtime"))?;
    let ended = runtime.block_on(async {
        ignore_hangup_without_terminal();
        let stop = stop_signals()?;
        let read_filter = move || ConfigFile::load(&configured_in).map(|settings| settings.log);
        tokio::spawn(log.follow(quorate_logging::signals().map_err(Error::other)?, read_filter));
        let reloads = quorate_logging::signals().map_err(Error::other)?;
        tokio::spawn(record_reloads(reloads, config.audit.clone()));
        let end = stop_on_stdin_eof.then(stdin_end).transpose()?;
        let shutdown = async move {
            match end {
                Some(end) => tokio::select! { () = stop.received() => (), _ = end => () },
                None => stop.received().await,
            }
            tracing::info!("stopping");
        };
        run_until(config, options, shutdown).await.map_err(Error::other)
    });
    quorate_logging::flush_spans();
    runtime.shutdown_timeout(BACKGROUND_WORK_TIMEOUT);
    ended
}

/// Records in the audit log each signal that reloads the log filter, because a new filter could hide the audit log's hashes from
/// the ordinary log.
async fn record_reloads(mut signals: Signal, log: AuditLog) {
    while signals.recv().await.is_some() {
        log.note(Event::new("log_reload_requested"));
    }
}

/// Waits for the end of standard input on a thread of its own: the runtime would wait for its own blocking
/// reads before it ends.
fn stdin_end() -> Result<oneshot::Receiver<()>, Error> {
    let (sender, receiver) = oneshot::channel();
    let wait = move || {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        // The receiver is gone when the node is stopping anyway.
        let _ = sender.send(());
    };
    let spawned = std::thread::Builder::new().name("stdin".into()).spawn(wait);
    spawned.map_err(Error::system("cannot start a thread"))?;
    Ok(receiver)
}
