//! `quorate devnet`.

use crate::error::CliError;
use clap::Args;
use quorate_devnet::Options;
use quorate_platform::output::Output;
use std::path::PathBuf;

/// Run several validators on this machine, for trying things out.
///
/// Everything is under one folder and listens on 127.0.0.1 only. Validator I answers clients on port base+2*I
/// and peers on base+2*I+1; its log is DIR/validator-I/node.log. DIR/devnet.json says all of this to scripts.
/// Ctrl-C stops all validators. When started again on the same folder, the chain goes on where it was.
#[derive(Debug, Args)]
pub(crate) struct DevnetArgs {
    /// How many validators [default: 4, or as many as the folder has].
    #[arg(long, value_name = "N")]
    validators: Option<u16>,
    /// Where keys, chain and logs are kept.
    #[arg(long, value_name = "DIR", default_value = ".quorate/devnet")]
    dir: PathBuf,
    /// The first of the ports, two a validator [default: 26600, or the folder's].
    #[arg(long, value_name = "PORT")]
    base_port: Option<u16>,
    /// Delete what an earlier devnet left in the folder, its chain and keys included.
    #[arg(long)]
    fresh: bool,
    /// Ask the devnet that runs on the folder to start a validator that died; one that was wiped gets new keys.
    #[arg(long, value_name = "INDEX", conflicts_with_all = ["validators", "base_port", "fresh"])]
    restart: Option<u16>,
    /// Add a validator to the devnet that runs on the folder, by the commands that members use; each is printed.
    #[arg(long, conflicts_with_all = ["validators", "base_port", "fresh", "restart"])]
    join: bool,
}

pub(crate) fn run(args: &DevnetArgs, output: Output) -> Result<(), CliError> {
    if let Some(index) = args.restart {
        return Ok(quorate_devnet::restart(&args.dir, index, output)?);
    }
    if args.join {
        return Ok(quorate_devnet::join(&args.dir, output)?);
    }
    let mut options = Options::default();
    options.dir = args.dir.clone();
    options.validators = args.validators;
    options.base_port = args.base_port;
    options.fresh = args.fresh;
    Ok(quorate_devnet::run(&options, output)?)
}
