//! Support for a program that exists only to run a node, as `quorate node` does.
//!
//! See [`Options::dedicated_process`] for the contract between such a program and its node.

use crate::error::EngineError;
use crate::lifecycle::restart::cancel_restarts;
use crate::lifecycle::thread::NodeThread;
use crate::options::Options;
use quorate_config::NodeConfig;

pub use crate::lifecycle::restart::{restart_process, restart_process_with};
pub use crate::lifecycle::store_probe::{COMMAND as PROBE_COMMAND, open_in_child as probe_store};

/// Runs a node until `shutdown` completes or the node fails. A shutdown during the start is orderly too.
///
/// # Errors
/// Returns the reason why the node could not start or had to stop.
pub async fn run_until(
    config: NodeConfig,
    options: Options,
    shutdown: impl Future<Output = ()>,
) -> Result<(), EngineError> {
    let is_dedicated = options.dedicated_process;
    let thread = NodeThread::spawn(config, options)?;
    tokio::select! {
        () = shutdown => {
            if is_dedicated {
                cancel_restarts();
            }
        }
        () = thread.ended() => {}
    }
    thread.stop().await
}
