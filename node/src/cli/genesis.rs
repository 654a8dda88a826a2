//! `quorate genesis`.

use super::genesis_import::{self, ImportArgs};
use super::parsing::chain_id_parser;
use super::terminal::Terminal;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_chain::{RIGHTS, Right};
use quorate_devnet::mode_parser;
use quorate_genesis::{Genesis, GenesisAccount, Predecessor};
use quorate_governance::Rows;
use quorate_governance::disaster_recovery::SealPolicy;
use quorate_platform::clock::now;
use quorate_platform::interruption;
use quorate_platform::output::{Output, table};
use quorate_procedures::amounts::{Unit, WrittenAmount};
use quorate_procedures::genesis::{self, Found, succeed, warnings};
use quorate_procedures::genesis_import::refuse_misfits;
use quorate_procedures::links::name;
use quorate_rpc_client::types::proposals::differences;
use quorate_rpc_client::types::schemas::parameter_descriptions;
use quorate_types::contracts::ContractMode;
use quorate_types::parameters::{LIMITS, ParameterLimits};
use quorate_types::state::Roles;
use quorate_types::{Amount, Height, TimestampMs};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::str::FromStr;

const COMPLETE: &str = "the successor includes every block that the old chain committed, and the old chain \
                        can commit no more";
const START: &str = "compare the chain id with all other members. Then copy genesis.json, genesis.state \
                     and\ngenesis.history into the new node directory, and run: quorate node --home NEW";

#[derive(Debug, Subcommand)]
pub(crate) enum GenesisCommand {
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

#[derive(Debug, Args)]
pub(crate) struct MergeArgs {
    /// The members' validator descriptors (card.json files).
    #[arg(required = true, value_name = "CARD")]
    cards: Vec<PathBuf>,
    /// An initial account, with its balance in the native asset (UNIT) and its roles. The roles are admin,
    /// issuer, member, auditor and deployer, and the default is member. Repeat the option for several accounts.
    #[arg(long = "account", value_name = "ADDRESS=AMOUNT[,ROLE...]")]
    accounts: Vec<AccountArg>,
    /// The display name of the chain.
    #[arg(long, default_value = "quorate")]
    name: String,
    /// The genesis time, in milliseconds since 1970 UTC [default: now].
    #[arg(long, value_name = "MS")]
    timestamp_ms: Option<u64>,
    /// A JSON file with the chain parameters that differ from their defaults.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// The protocol version with which the chain starts. Before version 4, an organisation's admin can take
    /// over a stranger's new account [default: the latest].
    #[arg(long, value_name = "VERSION", visible_alias = "protocol-version")]
    rules: Option<u16>,
    /// The contract mode with which the chain starts. Controlled assets and holds need contracts [default: deployers, or
    /// off before protocol version 4].
    #[arg(long, value_name = "MODE", value_parser = mode_parser())]
    contracts: Option<ContractMode>,
    /// The EVM chain id, which wallets sign. No other chain may use it [default: one that is derived from the document].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser())]
    evm_chain_id: Option<u64>,
    /// The genesis document to write. An existing file is never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct SucceedArgs {
    /// The surviving validators' final signed statements (*.seal) and the new validators' descriptors. You
    /// can also list block archives and directories of stopped nodes as additional sources of blocks.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Your stopped node's directory on the old chain, or a directory with only the old genesis.json. The
    /// command adds any missing committed blocks to the ledger in it.
    #[arg(long, value_name = "DIR")]
    old: PathBuf,
    /// The number of final signed statements that may be dishonest or made from a backup. Each one raises the
    /// number of required statements by one.
    #[arg(long, value_name = "N", default_value_t = 0)]
    liars: u16,
    /// Continue with too few final signed statements, although committed blocks may be lost. The genesis
    /// document records this permanently.
    #[arg(long)]
    too_few_seals: bool,
    /// A JSON file with the chain parameters to change. All others keep their values from the old chain.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// The display name of the new chain [default: the old chain's name].
    #[arg(long)]
    name: Option<String>,
    /// The genesis time in milliseconds since 1970 UTC, which must be after the old chain's last block
    /// [default: now].
    #[arg(long, value_name = "MS")]
    timestamp_ms: Option<u64>,
    /// The genesis document to write, such as genesis.json. The command also writes genesis.state and
    /// genesis.history next to it. Existing files are never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// An initial account on the command line, in the form `ADDRESS=AMOUNT[,ROLE...]`.
#[derive(Clone, Debug)]
struct AccountArg(GenesisAccount);

impl FromStr for AccountArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (address, rest) = text.split_once('=').ok_or("expected ADDRESS=AMOUNT[,ROLE...]")?;
        let mut rest = rest.split(',');
        let address = address.parse().map_err(|error| format!("invalid address: {error}"))?;
        let amount: WrittenAmount =
            rest.next().unwrap_or_default().parse().map_err(|error| format!("invalid amount: {error}"))?;
        let amount = amount.read(Some(&Unit::native()))?;
        let account = GenesisAccount::member(address, amount);
        let roles = rest.try_fold(Roles::NONE, |roles, name| match Roles::named(name) {
            Some(role) => Ok(roles | role),
            None if name.starts_with(|first: char| first.is_ascii_digit()) => {
                Err("write the amount without separators, because a comma starts the list of roles"
                    .to_owned())
            }
            None => Err(format!(
                "unknown role {name:?}. The roles are admin, issuer, member, auditor and deployer"
            )),
        })?;
        let roles = if roles == Roles::NONE { account.roles } else { roles };
        Ok(Self(GenesisAccount { roles, ..account }))
    }
}

pub(crate) fn run(command: GenesisCommand, output: Output) -> Result<(), CliError> {
    let user = &Terminal::new(output);
    match command {
        GenesisCommand::Merge(args) => {
            let accounts: Vec<_> = args.accounts.into_iter().map(|account| account.0).collect();
            let protocol = genesis::Protocol {
                rules: args.rules,
                mode: args.contracts,
                evm_chain_id: args.evm_chain_id,
            };
            let parameters = args.parameters.as_deref();
            let out = &args.out;
            let time = args.timestamp_ms.map_or_else(now, TimestampMs);
            interruption::listen()?;
            let genesis = genesis::merge(&args.cards, accounts, parameters, protocol, &args.name, time, out)?;
            report(&genesis, None, true, out, output)
        }
        GenesisCommand::Succeed(args) => {
            let policy = SealPolicy::new(args.liars, args.too_few_seals);
            let changes = args.parameters.as_deref();
            let name = args.name.as_deref();
            let time = args.timestamp_ms.map(TimestampMs);
            let (genesis, found) =
                succeed(&args.files, &args.old, policy, changes, name, time, &args.out, user)?;
            report(&genesis, Some(&found), true, &args.out, output)
        }
        GenesisCommand::Import(args) => import(*args, user),
        GenesisCommand::Check { file, cards, old } => {
            let (genesis, found) = genesis::check(&file, &cards, old.as_deref(), user)?;
            report(&genesis, found.as_ref(), false, &file, output)
        }
        GenesisCommand::Parameters => parameters(output),
        GenesisCommand::Rights => rights(output),
    }
}

fn import(args: ImportArgs, user: &Terminal) -> Result<(), CliError> {
    let is_dry_run = args.dry_run;
    let (source, plan, out) = args.into_parts();
    interruption::listen()?;
    let Some(out) = out.clone().filter(|_| !is_dry_run) else {
        let report = plan.dry_run(&source, out.as_deref(), user)?;
        user.output.answer(&table(&genesis_import::rows(&report, &plan)), &json!({ "import": report }))?;
        return refuse_misfits(&report.survey);
    };
    let (genesis, report) = plan.import(&source, &out, user)?;
    let accounts = usize::try_from(report.survey.accounts).unwrap_or(usize::MAX);
    let (mut rows, mut json) = summary(&genesis, genesis.rules(), accounts, report.survey.supply.0, &out);
    rows.extend(genesis_import::rows(&report, &plan));
    rows.push(("next", genesis_import::NEXT.to_owned()));
    json["import"] = json!(report);
    print(&genesis, &rows, &json, user.output)
}

/// Prints all chain parameters with their defaults and limits, which come from the parameters' definitions.
fn parameters(output: Output) -> Result<(), CliError> {
    let defaults = json!(genesis::default_parameters());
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
fn rights(output: Output) -> Result<(), CliError> {
    let who = |right: &Right| right.who.iter().map(|who| who.words()).collect::<Vec<_>>();
    let rows: Vec<_> = RIGHTS.iter().map(|right| (right.what, who(right).join("\n"))).collect();
    let list = RIGHTS.iter().map(|right| json!({ "what": right.what, "who": who(right) }));
    Ok(output.answer(&table(&rows), &json!({ "rights": list.collect::<Vec<_>>() }))?)
}

/// Prints a genesis document. `is_new` is set if this command has created it, so that the members have yet to check it.
fn report(
    genesis: &Genesis,
    found: Option<&Found>,
    is_new: bool,
    path: &Path,
    output: Output,
) -> Result<(), CliError> {
    let supply: u128 = genesis.accounts().iter().map(|account| account.balance.0).sum();
    let (accounts, supply) =
        found.map_or((genesis.accounts().len(), supply), |found| (found.accounts, found.supply.0));
    let rules = found.map_or(genesis.rules(), |found| found.rules);
    let (mut rows, mut json) = summary(genesis, rules, accounts, supply, path);
    match genesis.predecessor().zip(found) {
        Some((source, Found { imported: Some(settings), .. })) => {
            rows.extend(genesis_import::setting_rows(settings));
            rows.extend(genesis_import::claimed_rows(source));
            json["predecessor"] = json!(source);
            json["import"] = json!(settings);
        }
        Some((old, found)) => {
            rows.extend(successor_rows(found, is_new, old, path));
            json["predecessor"] = json!(old);
            json["changed_parameters"] = json!(found.changed_parameters);
            json["complete"] = json!(old.is_complete());
            json["inherited_accounts"] = json!(accounts);
            json["checked"] = json!({ "seals": found.is_derived, "history": found.has_history });
        }
        None => {}
    }
    print(genesis, &rows, &json, output)
}

fn print(genesis: &Genesis, rows: &Rows, json: &Value, output: Output) -> Result<(), CliError> {
    warnings(genesis).iter().for_each(|warning| output.progress(&format!("warning: {warning}")));
    Ok(output.answer(&table(rows), json)?)
}

/// Returns the table rows and the JSON that describe the genesis document in `path`, whose chain starts with this protocol
/// version, this many accounts and this native supply.
fn summary(genesis: &Genesis, rules: u16, accounts: usize, supply: u128, path: &Path) -> (Rows, Value) {
    let quorum = genesis.validator_set().quorum();
    let mut rows = vec![
        ("chain id", genesis.chain_id().to_string()),
        ("name", genesis.name().to_owned()),
        ("time", format!("{} ({} ms)", genesis.timestamp_ms().utc(), genesis.timestamp_ms())),
        (
            "validators",
            format!("{}, of which {} may be faulty; a quorum is {}", quorum.n(), quorum.f(), quorum.q()),
        ),
    ];
    for card in genesis.members() {
        let seat = &card.validator;
        rows.push(("", format!("{} at {}, identity key {}", &*seat.name, &*card.address, seat.identity)));
    }
    let unit = Unit::native();
    let is_import = genesis.predecessor().is_some_and(Predecessor::is_import);
    let total = unit.count(Amount(supply));
    // An import adds system accounts, so their number would not be the source's.
    rows.push(if is_import {
        ("supply", total)
    } else {
        ("accounts", format!("{accounts}, holding {total} in total"))
    });
    for account in genesis.accounts() {
        let owner = name(account.address);
        let balance = unit.count(account.balance);
        rows.push(("", format!("{owner} holds {balance}: {}", account.roles)));
    }
    let open = if genesis.parameters().open {
        "yes, anyone can get an account"
    } else {
        "no, only admins can create accounts"
    };
    rows.push(("open", open.to_owned()));
    let has_explicit_consent = rules >= 4 && (is_import || genesis.predecessor().is_none());
    let consent = if has_explicit_consent { ", with explicit consent" } else { "" };
    rows.push(("protocol", format!("version {rules}{consent}")));
    if let Some(settings) = genesis.contracts() {
        rows.push(("contracts", settings.mode.to_string()));
        rows.extend(
            (settings.evm_chain_id != 0).then(|| ("EVM chain id", settings.evm_chain_id.to_string())),
        );
    }
    for (name, [_, value]) in differences(&json!(genesis::default_parameters()), &json!(genesis.parameters()))
    {
        rows.extend((name != "open").then(|| ("parameter", format!("{name} is {value}"))));
    }
    rows.push(("document", path.display().to_string()));
    let seats = genesis.members().iter().map(|card| {
        let seat = &card.validator;
        json!({ "name": seat.name, "address": card.address, "identity": seat.identity,
            "consensus": seat.consensus, "network": seat.network })
    });
    let mut json = json!({
        "chain_id": genesis.chain_id(), "name": genesis.name(), "timestamp_ms": genesis.timestamp_ms(),
        "rules": rules, "validators": seats.collect::<Vec<Value>>(), "faulty_max": quorum.f(), "quorum": quorum.q(),
        "accounts": genesis.accounts(), "supply": Amount(supply), "parameters": genesis.parameters(), "document": path,
    });
    if let Some(settings) = genesis.contracts() {
        json["contracts"] = json!(settings);
    }
    (rows, json)
}

/// Returns the table rows about the chain that a disaster recovery has replaced, for the report on the
/// genesis document in `path`.
fn successor_rows(found: &Found, is_new: bool, old: &Predecessor, path: &Path) -> Rows {
    let names: Vec<&str> = old.sealed_by.iter().map(|name| &**name).collect();
    let names = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
    let state = path.with_extension("state");
    let history = path.with_extension("history");
    let verdict = if old.is_complete() {
        ("complete", COMPLETE.to_owned())
    } else {
        ("INCOMPLETE", missing(old.height))
    };
    let whole = if found.has_history {
        "verified"
    } else {
        "is missing, so the explorer will not show the old chain's blocks"
    };
    let checked = if found.is_derived {
        "against the final signed statements and the old ledger"
    } else {
        "NOT against the final signed statements, so its claims about the old chain are unverified"
    };
    let check = format!("quorate genesis check {} *.seal *.card.json --old HOME", path.display());
    let next = match (is_new, found.is_derived) {
        (true, _) => format!("send the files to all members. Each of them runs:\n  {check}\n{START}"),
        (false, true) => START.to_owned(),
        (false, false) => {
            format!("to verify those claims, add the statements and your old ledger:\n  {check}")
        }
    };
    let changed = found.changed_parameters.iter();
    let mut rows: Vec<_> = changed
        .map(|(name, [old, new])| ("CHANGED", format!("{name} was {old}, and is now {new}")))
        .collect();
    rows.extend([
        ("succeeds", format!("{}, chain {}", &*old.name, old.chain)),
        ("last block", format!("{}, {}", old.height, old.block)),
        ("statements", format!("from {names} ({} needed with --liars {})", old.seals_needed, old.liars)),
        verdict,
        ("state", format!("{}, {} entries, root {}", state.display(), old.entries, old.result.state_root)),
        ("history", format!("{} {whole}", history.display())),
        ("checked", checked.to_owned()),
        ("next", next),
    ]);
    rows
}

fn missing(last: Height) -> String {
    format!(
        "too few final signed statements. Blocks above {last} may have been committed, and are not \
         included.\n\
         Ask clients for receipts above height {last}. If lost keys are found, destroy them, because they \
         could continue the old chain"
    )
}
