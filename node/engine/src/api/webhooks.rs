//! The thread that owns the node's webhook delivery and applies changes of `webhooks.toml`.

use crate::error::EngineError;
use crate::runtime::cpu_throttle::CpuThrottle;
use crate::runtime::failure::Fatal;
use quorate_access::audit::Event;
use quorate_config::NodeConfig;
use quorate_ledger::Reader;
use quorate_webhooks::{Monitor, Target, Webhooks};
use std::sync::mpsc::Sender;
use std::thread::JoinHandle;
use std::time::Duration;

/// The interval at which `webhooks.toml` is polled. A change takes effect at the second poll that sees it.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The running webhook delivery thread. It also ends when this is dropped.
pub(crate) struct WebhookThread {
    stop: Sender<()>,
    thread: JoinHandle<()>,
}

impl WebhookThread {
    /// Starts webhook delivery. When it returns, the targets' undelivered blocks are protected, so call it
    /// before the snapshot thread can prune or skip them.
    pub(crate) fn start(
        config: &NodeConfig,
        reader: Reader,
        monitor: Monitor,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let mut watcher = config.webhook_watcher.clone();
        // The file may have changed while the ledger was being opened.
        let targets = watcher.poll().or_else(|| watcher.poll()).unwrap_or_else(|| config.webhooks.clone());
        let mut webhooks = Webhooks::start(&config.home, reader, targets, monitor);
        let (stop, mut rest) = CpuThrottle::new();
        let audit = config.audit.clone();
        let thread = fatal.thread("webhooks", move || {
            while rest.sleep(POLL_INTERVAL).is_continue() {
                if let Some(targets) = watcher.poll() {
                    let names: Vec<_> = targets.iter().map(Target::name).collect();
                    audit.note(Event::new("webhooks_reloaded").with("webhooks", names));
                    webhooks.configure(targets);
                }
                webhooks.tick();
            }
        })?;
        Ok(Self { stop, thread })
    }

    /// Stops webhook delivery. Waits until each target's position in the chain is saved and the ledger is
    /// released, but not for any webhook receiver.
    pub(crate) async fn stop(self) {
        drop(self.stop);
        let _ = tokio::task::spawn_blocking(move || self.thread.join()).await;
    }
}
