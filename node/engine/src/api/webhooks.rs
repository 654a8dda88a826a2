//! The thread that owns the node's webhook delivery and applies changes of `webhooks.toml`.

use crate::error::EngineError;
use crate::runtime::cpu_throttle::{CpuThrottle, ThrottledThread};
use crate::runtime::failure::Fatal;
use quorate_access::audit::Event;
use quorate_config::NodeConfig;
use quorate_ledger::Reader;
use quorate_webhooks::{Monitor, Target, Webhooks};
use std::time::Duration;

/// The interval at which `webhooks.toml` is polled. A change takes effect at the second poll that sees it.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Starts webhook delivery. When it returns, the targets' undelivered blocks are protected, so call it
/// before the snapshot thread can prune or skip them.
///
/// Before the thread ends, it saves each target's position in the chain and releases the ledger. It waits for no webhook receiver.
pub(crate) fn start(
    config: &NodeConfig,
    reader: Reader,
    monitor: Monitor,
    fatal: &Fatal,
) -> Result<ThrottledThread, EngineError> {
    let mut watcher = config.webhook_watcher.clone();
    // The file may have changed while the ledger was being opened, and a change needs two polls.
    let targets = watcher.poll().or_else(|| watcher.poll()).unwrap_or_else(|| config.webhooks.clone());
    let mut webhooks = Webhooks::start(&config.home, reader, targets, monitor);
    let (stop, mut throttle) = CpuThrottle::new();
    let audit = config.audit.clone();
    let thread = fatal.thread("webhooks", move || {
        while throttle.sleep(POLL_INTERVAL).is_continue() {
            if let Some(targets) = watcher.poll() {
                let names: Vec<_> = targets.iter().map(Target::name).collect();
                audit.note(Event::new("webhooks_reloaded").with("webhooks", names));
                webhooks.configure(targets);
            }
            webhooks.tick();
        }
    })?;
    Ok(ThrottledThread { stop, thread })
}
