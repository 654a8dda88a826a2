//! Runs several validators on this machine, each in its own process, for development and tests.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! [`run`] generates the keys and files of a new devnet, starts the validators, waits until they can commit,
//! and monitors them. Everything is stored in one directory:
//!
//! ```text
//!  DIR/devnet.lock       locked while the devnet runs; marks the directory as a devnet's
//!      generated.json    written last, when the keys and the genesis document are complete
//!      upgraded          written when the vote for protocol version 4 is complete
//!      genesis.json      the genesis document, also copied into each validator's directory
//!      accounts/         keys of the demo accounts
//!      identities/       copies of the identity keys, which real members keep offline
//!      tokens/           with `--private`, a token for each organisation's vault
//!      validator-I/      a node's home directory, with node.log
//!      devnet.json       process ids, addresses and accounts, for scripts
//!      devnet.sock       the control socket for `quorate devnet --restart` and `--join`
//! ```

mod chain_settings;
mod control_socket;
mod directory;
mod emulated_links;
mod error;
mod keys_and_genesis;
mod manifest;
mod monitor;
mod options;
mod paths;
mod private_data;
mod private_start;
mod readiness;
mod ready_message;
mod topology;
mod upgrade;
mod validator_changes;
mod validator_process;
mod wallets;

pub use manifest::{DemoAccount, DevnetValidator, Ethereum, Manifest};
pub use options::{
    Options, block_interval_parser, code_bytes_parser, mode_parser, parse_bandwidth, parse_delay,
};
pub use private_data::{DemoOrganisation, PrivateSetup};
pub use validator_changes::{join, restart};
pub use wallets::Wallet;

pub use ready_message::program;

use chain_settings::ChainSettings;
use directory::DevnetDirectory;
pub use error::DevnetError;
use monitor::Monitor;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use topology::Plan;
use upgrade::Votes;

/// Generates the devnet's files unless it already exists, starts all validators, and monitors them until a
/// shutdown signal arrives.
///
/// # Errors
/// Fails if the directory is not a devnet's, is incomplete or is in use, if a port is in use, or if too few validators
/// start.
pub fn run(options: &Options, output: Output) -> Result<(), DevnetError> {
    let settings_to_vote = chain_settings::settings_to_vote(options)?;
    let directory = DevnetDirectory::open(&options.dir, options.fresh)?;
    let generated = directory.generated()?;
    let plan = Plan::new(options, generated)?;
    let links = emulated_links::Links::new(options, plan)?;
    plan.check_ports_from(0)?;
    if options.ethereum_port.is_some() {
        plan.check_ethereum_ports()?;
    }
    if let Some(generated) = generated {
        chain_settings::check_unchanged(options, &manifest::load_genesis(&directory)?)?;
        if generated != plan {
            directory.mark_generated(plan)?;
        }
    } else {
        let settings = ChainSettings::new(options, plan.ethereum_port.is_some())?;
        let text = format!(
            "generating the keys and the genesis document for {} validators in {}",
            plan.validators,
            options.dir.display()
        );
        output.progress(&text);
        keys_and_genesis::generate(&directory, plan, settings)?;
    }
    plan.indices().try_for_each(|index| keys_and_genesis::keep_identity(&directory.absolute, index))?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(DevnetError::system("cannot start the async runtime"))?;
    runtime.block_on(async {
        if let Some(links) = &links {
            links.start().await?;
            links.describe().lines().for_each(|line| output.progress(line));
        }
        let votes = settings_to_vote.map(|settings| Votes { dir: directory.absolute.to_owned(), settings });
        Box::pin(Monitor::start(&directory, plan, links, output)?.run(votes)).await
    })
}
