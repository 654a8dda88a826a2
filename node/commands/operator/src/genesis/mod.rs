//! `quorate genesis`.

mod check;
mod files;
mod import;
mod inherited_state;
mod merge;
mod report;
mod succeed;

use crate::chain_settings::default_parameters;
use crate::error::Error;
use clap::Subcommand;
use import::ImportArgs;
use merge::MergeArgs;
use quorate_chain::{RIGHTS, Right};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::schemas::parameter_descriptions;
use quorate_types::parameters::{LIMITS, ParameterLimits};
use report::report;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;
use succeed::SucceedArgs;

#[derive(Debug, Subcommand)]
pub enum GenesisCommand {
    /// Create the genesis document from the members' validator descriptors.
    ///
    /// Each member creates its descriptor (card.json) with `quorate keys new`. Validators are numbered in the
    /// order of the files. The same descriptors, accounts, parameters, name and time always give the same
    /// chain id.
    #[command(visible_alias = "create")]
    Merge(MergeArgs),
    /// Create a successor chain after a quorum is permanently lost.
    ///
    /// This is the main step of disaster recovery. The new chain starts with the old chain's final state. The
    /// command needs the surviving validators' final signed statements (from `quorate validator seal`),
    /// validator descriptors with new keys, and a ledger of the old chain.
    #[command(visible_alias = "recover")]
    Succeed(SucceedArgs),
    /// Create a chain from the state of a Besu, GoQuorum or geth network.
    ///
    /// The new chain has the source's balances, nonces, code and storage, keeps its EVM chain id and continues its block
    /// numbers. The command recomputes Ethereum's state root and compares it with the source block. It lists everything that does
    /// not fit or will behave differently. Members who give the same block and options get the same chain id.
    Import(Box<ImportArgs>),
    /// Check a genesis document and print its chain id.
    #[command(visible_alias = "validate")]
    Check {
        /// The genesis document to check.
        file: PathBuf,
        /// The validator descriptors that you received from the members. The document must contain exactly
        /// these. For a successor chain, also list the final signed statements, archives and node
        /// directories, as for `quorate genesis succeed`.
        #[arg(value_name = "CARD")]
        cards: Vec<PathBuf>,
        /// For a successor chain: your stopped node's directory on the old chain. The command checks that the
        /// document follows from this ledger and the final signed statements.
        #[arg(long, value_name = "DIR")]
        old: Option<PathBuf>,
    },
    /// List the chain parameters with their defaults and limits.
    ///
    /// To change a default for a new chain, pass a JSON file such as {"open": false} to `quorate genesis
    /// merge --parameters`. Quotas are counted in work units. A work unit measures the cost of processing a
    /// transaction, much like gas in Ethereum, except that nobody buys it.
    #[command(visible_alias = "params")]
    Parameters,
    /// List who may perform each operation in the latest protocol version.
    #[command(visible_alias = "permissions")]
    Rights,
}

pub(crate) fn run(command: GenesisCommand, output: Output) -> Result<(), Error> {
    match command {
        GenesisCommand::Merge(args) => merge::merge(&args, output),
        GenesisCommand::Succeed(args) => succeed::succeed(&args, output),
        GenesisCommand::Import(args) => import::run(&args, output),
        GenesisCommand::Check { file, cards, old } => {
            let (genesis, found) = check::check(&file, &cards, old.as_deref(), output)?;
            report(&genesis, found.as_ref(), false, &file, output)
        }
        GenesisCommand::Parameters => parameters(output),
        GenesisCommand::Rights => rights(output),
    }
}

/// Prints all chain parameters with their defaults and limits, which come from the parameters' definitions.
fn parameters(output: Output) -> Result<(), Error> {
    let defaults = json!(default_parameters());
    let descriptions: BTreeMap<_, _> = parameter_descriptions().collect();
    let what = |name: &str| &descriptions[name];
    let mut rows = vec![("open", format!("{}\n{}", defaults["open"], what("open")))];
    let mut list = vec![json!({ "name": "open", "default": defaults["open"], "what": what("open") })];
    for ParameterLimits { name, unit, least, greatest, .. } in LIMITS {
        let default = &defaults[name];
        let what = what(name);
        rows.push((name, format!("{default} {unit}, from {least} to {greatest}\n{what}")));
        list.push(json!({
            "name": name, "default": default, "least": least, "greatest": greatest, "unit": unit, "what": what,
        }));
    }
    Ok(output.answer(&table(&rows), &json!({ "parameters": list }))?)
}

/// Prints the permissions table that execution uses, as in docs/reference/instructions.md.
fn rights(output: Output) -> Result<(), Error> {
    let who = |right: &Right| right.who.iter().map(|who| who.words()).collect::<Vec<_>>();
    let rows: Vec<_> = RIGHTS.iter().map(|right| (right.what, who(right).join("\n"))).collect();
    let list = RIGHTS.iter().map(|right| json!({ "what": right.what, "who": who(right) }));
    Ok(output.answer(&table(&rows), &json!({ "rights": list.collect::<Vec<_>>() }))?)
}
