//! The git commit that the simulator's reports name, so that a failing seed can be repeated on the same code.
//!
//! The simulator asks git at run time, because a commit compiled into it would cause a rebuild after every commit.

use std::process::Command;
use std::sync::OnceLock;

/// Returns `QUORATE_COMMIT` if it is set, else the current commit of the checkout that the simulator was built in, else
/// `unknown`. The first call fixes the result, so later commits do not change the report of a long campaign.
pub(crate) fn commit() -> &'static str {
    static COMMIT: OnceLock<String> = OnceLock::new();
    COMMIT.get_or_init(|| {
        let given = std::env::var("QUORATE_COMMIT").ok().filter(|commit| !commit.is_empty());
        given.or_else(checkout_head).unwrap_or_else(|| "unknown".to_owned())
    })
}

fn checkout_head() -> Option<String> {
    let arguments = ["-C", env!("CARGO_MANIFEST_DIR"), "rev-parse", "--short=12", "HEAD"];
    let output = Command::new("git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
