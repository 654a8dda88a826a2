//! `quorate genesis`.

mod succeed;

use super::amounts::{Unit, Units, WrittenAmount};
use super::parameter_checks;
use super::validator::contract_settings::{self, chain_id_parser, missing_chain_id, mode_parser};
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_genesis::{Genesis, GenesisAccount, GenesisError, member};
use quorate_governance::disaster_recovery::Inputs;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::read_json;
use quorate_platform::interruption::create_file;
use quorate_platform::output::Output;
use quorate_platform::output::table;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::crypto::KeyKind;
use quorate_types::execution::{RIGHTS, Right};
use quorate_types::ids::Address;
use quorate_types::parameters::{LIMITS, ParameterLimits, Parameters};
use quorate_types::state::Roles;
use quorate_types::validator::Card;
use quorate_types::{AccountId, Amount, PublicKey, TimestampMs};
use serde_json::{Value, json};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use succeed::{Found, SucceedArgs};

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
    /// issuer, member, auditor and deployer, and the default is member. A wallet's 0x address and the role deployer need
    /// protocol version 3. Repeat the option for several accounts.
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
    /// The protocol version with which the chain starts. Version 2 needs release 0.4.0, and version 3 needs release 0.5.0
    /// [default: 3 with --contracts, otherwise 2].
    #[arg(long, value_name = "VERSION", visible_alias = "protocol-version")]
    rules: Option<u16>,
    /// The contract mode with which the chain starts [default: off].
    #[arg(long, value_name = "MODE", value_parser = mode_parser())]
    contracts: Option<ContractMode>,
    /// The EVM chain id, which wallets sign. It is required if contracts are enabled.
    #[arg(long, value_name = "ID", value_parser = chain_id_parser(), requires = "contracts")]
    evm_chain_id: Option<u64>,
    /// The genesis document to write. An existing file is never overwritten.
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
        let amount =
            Units::unknown().read_in(&amount, Some(&Unit::native())).map_err(|error| error.to_string())?;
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
    match command {
        GenesisCommand::Merge(args) => merge(args, output),
        GenesisCommand::Succeed(args) => {
            let (genesis, found) = succeed::make(&args, output)?;
            report(&genesis, Some(&found), &args.out, output)
        }
        GenesisCommand::Check { file, cards, old } => {
            let (genesis, remains) = (Genesis::load(&file)?, Inputs::sort(&cards)?);
            if !remains.cards.is_empty() {
                made_of(&genesis, &remains.cards)?;
            }
            let found = succeed::check(&genesis, &file, &remains, old.as_deref(), output)?;
            report(&genesis, found.as_ref(), &file, output)
        }
        GenesisCommand::Parameters => parameters(output),
        GenesisCommand::Rights => rights(output),
    }
}

/// Prints all chain parameters with their defaults and limits, which come from the parameters' definitions.
fn parameters(output: Output) -> Result<(), CliError> {
    let defaults = json!(Parameters::default());
    let schema = json!(schemars::schema_for!(Parameters));
    let what = |name: &str| {
        let words = schema["properties"][name]["description"].as_str();
        words.unwrap_or_default().replace('\n', " ")
    };
    let mut rows = vec![("open", format!("{}\n{}", defaults["open"], what("open")))];
    let mut list = vec![json!({ "name": "open", "default": defaults["open"], "what": what("open") })];
    for ParameterLimits { name, unit, least, greatest, .. } in LIMITS {
        let (default, what) = (&defaults[name], what(name));
        rows.push((name, format!("{default} {unit}, from {least} to {greatest}\n{what}")));
        list.push(json!({
            "name": name, "default": default, "least": least, "greatest": greatest, "unit": unit, "what": what,
        }));
    }
    Ok(output.answer(&table(&rows), &json!({ "parameters": list }))?)
}

/// Returns the wording that earlier releases used for a label in the table of who may send which instruction.
/// Programs identify the rows of `--json` by it.
fn released(label: &str) -> &str {
    let mut pairs =
        include_str!("genesis/released_labels.tsv").lines().filter_map(|line| line.split_once('\t'));
    pairs.find(|(current, _)| *current == label).map_or(label, |(_, released)| released)
}

/// Prints the permissions table that execution uses, as in docs/reference/instructions.md.
fn rights(output: Output) -> Result<(), CliError> {
    let who = |right: &Right| right.who.iter().map(|who| who.words()).collect::<Vec<_>>();
    let rows: Vec<_> = RIGHTS.iter().map(|right| (right.what, who(right).join("\n"))).collect();
    let list = RIGHTS.iter().map(|right| {
        json!({ "what": released(right.what), "who": who(right).into_iter().map(released).collect::<Vec<_>>() })
    });
    Ok(output.answer(&table(&rows), &json!({ "rights": list.collect::<Vec<_>>() }))?)
}

fn load_cards(paths: &[PathBuf]) -> Result<Vec<Card>, CliError> {
    Ok(paths.iter().map(|path| member::load_card(path)).collect::<Result<_, _>>()?)
}

/// Fails unless the genesis document contains exactly these validator descriptors (signed names, addresses
/// and public keys).
fn made_of(genesis: &Genesis, cards: &[Card]) -> Result<(), CliError> {
    let only_in = |one: &[Card], other: &[Card], what| {
        let seats = one.iter().filter(|card| !other.contains(card)).map(|card| &card.validator);
        let seats = seats.map(|seat| format!("{}, identity key {}", &*seat.name, seat.identity));
        let seats = seats.collect::<Vec<_>>().join("; ");
        if seats.is_empty() { seats } else { format!(". {what}: {seats}") }
    };
    let foreign = only_in(genesis.members(), cards, "It contains validators that you did not supply");
    let lacking = only_in(cards, genesis.members(), "It lacks validators that you supplied");
    if foreign.is_empty() && lacking.is_empty() {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "the genesis document does not match these validator descriptors{foreign}{lacking}. Ask those \
         members which descriptors are correct"
    )))
}

/// Returns the protocol version and the contract settings of a new chain.
///
/// Without any option that needs protocol version 3, the result is version 2, so that members with different
/// releases get the same chain id.
fn protocol(args: &MergeArgs) -> Result<(u16, ContractSettings), CliError> {
    let rules = args.rules.unwrap_or(if args.contracts.is_some() { 3 } else { 2 });
    let settings = ContractSettings::new(args.contracts.unwrap_or_default(), args.evm_chain_id.unwrap_or(0));
    // Before version 3, an id with a key prefix is an ordinary Ed25519 key, for which nobody has the secret.
    let needs_version_3 = |AccountArg(account): &&AccountArg| {
        account.roles.has(Roles::DEPLOYER) || KeyKind::of(PublicKey(account.address.0)) != KeyKind::Ed25519
    };
    if rules < 3 && args.contracts.is_some() {
        return Err(CliError::Usage(format!(
            "--contracts needs protocol version 3, but version {rules} was given. Omit --protocol-version"
        )));
    }
    if let Some(AccountArg(account)) = args.accounts.iter().find(needs_version_3).filter(|_| rules < 3) {
        return Err(CliError::Usage(format!(
            "the account {} has the role deployer or a key that is not Ed25519, which needs protocol version 3. Add \
             --protocol-version 3",
            account_text(account.address)
        )));
    }
    if settings.is_enabled() && args.evm_chain_id.is_none() {
        return Err(missing_chain_id());
    }
    Ok((rules, settings))
}

/// Returns a wallet's Ethereum address, or the Bech32m address of any other account.
fn account_text(account: AccountId) -> String {
    account.wallet_address().map_or_else(|| account.bech32m(), Address::checksummed)
}

fn merge(args: MergeArgs, output: Output) -> Result<(), CliError> {
    let (rules, contracts) = protocol(&args)?;
    let cards = load_cards(&args.cards)?;
    let accounts = args.accounts.into_iter().map(|account| account.0).collect();
    let parameters = args
        .parameters
        .as_deref()
        .map(|path| read_json(path, FileKind::PARAMETERS))
        .transpose()?
        .unwrap_or_default();
    let time = args.timestamp_ms.map_or_else(now, TimestampMs);
    let genesis = match rules {
        3 => Genesis::merge_with_contracts(cards, accounts, parameters, contracts, &args.name, time)?,
        _ => Genesis::merge(cards, accounts, parameters, &args.name, time)?.by_rules(rules)?,
    };
    parameter_checks::check_new_chain(
        &genesis,
        genesis.parameters(),
        "Correct it in the file given by --parameters",
    )?;
    let document = genesis.to_json()?;
    create_file(&args.out, 0o666, |file| {
        file.write_all(document.as_bytes()).map_err(CliError::file("write", &args.out))
    })?;
    report(&genesis, None, &args.out, output)
}

/// Returns the parameters that differ from their defaults, with their values. It omits `open`, which the
/// report always shows.
fn changed(parameters: &Parameters) -> Result<Vec<(String, Value)>, CliError> {
    let fields = |of: &Parameters| serde_json::to_value(of).map_err(GenesisError::from);
    let (ours, usual) = (fields(parameters)?, fields(&Parameters::default())?);
    let fields = ours.as_object().into_iter().flatten();
    Ok(fields
        .filter(|(name, value)| *name != "open" && usual.get(name) != Some(value))
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect())
}

fn report(genesis: &Genesis, found: Option<&Found>, path: &Path, output: Output) -> Result<(), CliError> {
    let quorum = genesis.validator_set().quorum();
    let supply: u128 = genesis.accounts().iter().map(|account| account.balance.0).sum();
    let (accounts, supply) =
        found.map_or((genesis.accounts().len(), supply), |found| (found.accounts, found.supply.0));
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
    rows.push(("accounts", format!("{accounts}, holding {} in total", unit.count(Amount(supply)))));
    for account in genesis.accounts() {
        rows.push((
            "",
            format!(
                "{} holds {}: {}",
                account_text(account.address),
                unit.count(account.balance),
                account.roles
            ),
        ));
    }
    let open = if genesis.parameters().open {
        "yes, anyone can get an account"
    } else {
        "no, only admins can create accounts"
    };
    rows.push(("open", open.to_owned()));
    rows.push(("protocol", format!("version {}", genesis.rules())));
    if let Some(settings) = genesis.contracts() {
        rows.push(("contracts", settings.mode.to_string()));
        rows.extend(
            (settings.evm_chain_id != 0).then(|| ("EVM chain id", settings.evm_chain_id.to_string())),
        );
    }
    for (name, value) in changed(genesis.parameters())? {
        rows.push(("parameter", format!("{name} is {value}")));
    }
    rows.push(("document", path.display().to_string()));
    let seats = genesis.members().iter().map(|card| {
        let seat = &card.validator;
        json!({ "name": seat.name, "address": card.address, "identity": seat.identity,
            "consensus": seat.consensus, "network": seat.network })
    });
    let mut json = json!({
        "chain_id": genesis.chain_id(), "name": genesis.name(), "timestamp_ms": genesis.timestamp_ms(),
        "rules": genesis.rules(), "validators": seats.collect::<Vec<Value>>(), "faulty_max": quorum.f(), "quorum": quorum.q(),
        "accounts": genesis.accounts(), "supply": Amount(supply), "parameters": genesis.parameters(), "document": path,
    });
    if let Some(settings) = genesis.contracts() {
        json["contracts"] = json!(settings);
    }
    if let Some((old, found)) = genesis.predecessor().zip(found) {
        rows.extend(found.rows(old, path));
        json["predecessor"] = json!(old);
        json["changed_parameters"] = json!(found.changed_parameters);
        json["complete"] = json!(old.is_complete());
        json["inherited_accounts"] = json!(accounts);
        json["checked"] = json!({ "seals": found.is_derived, "history": found.has_history });
    }
    warn(genesis, output);
    Ok(output.answer(&table(&rows), &json)?)
}

fn warn(genesis: &Genesis, output: Output) {
    let quorum = genesis.validator_set().quorum();
    if genesis.predecessor().is_none()
        && !genesis.accounts().iter().any(|account| account.roles.has(Roles::ADMIN))
    {
        output.progress(
            "warning: no account is an admin, so appointing one later will need a governance proposal. To \
             name one now, create the document with --account ADDRESS=AMOUNT,admin",
        );
    }
    if genesis.timestamp_ms() > now() {
        let begins = genesis.timestamp_ms().utc();
        output.progress(&format!(
            "warning: the genesis time {begins} is in the future. The nodes commit no blocks until then"
        ));
    }
    if (2..4).contains(&quorum.n()) {
        output.progress(&format!(
            "warning: a network of {} validators cannot tolerate a faulty validator. That needs at least \
             four",
            quorum.n()
        ));
    }
    let contracts = genesis.contracts().unwrap_or_default();
    let about_contracts =
        contract_settings::warnings(ContractSettings::default(), contracts, genesis.parameters());
    for warning in parameter_checks::warnings(genesis.parameters()).into_iter().chain(about_contracts) {
        output.progress(&format!("warning: {warning}"));
    }
}

#[test]
fn every_released_label_belongs_to_a_row_of_the_permissions_table() {
    let labels = RIGHTS.iter().flat_map(|right| right.who.iter().map(|who| who.words()).chain([right.what]));
    let translated: std::collections::BTreeSet<_> =
        labels.filter(|label| released(label) != *label).collect();
    assert_eq!(translated.len(), include_str!("genesis/released_labels.tsv").lines().count());
}
