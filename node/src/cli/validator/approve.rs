//! `quorate validator approve`.

use super::approval::{self, Approved, check_home, nobody, own_seat, seat_change, sent_by};
use super::contract_settings::{chain_id_parser, missing_chain_id, mode_parser};
use super::decided::decision_json;
use super::review::{require_contract_support, review};
use crate::cli::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_config::newcomers_folder;
use quorate_genesis::member;
use quorate_governance::ChainState;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{check_out, read_as, read_json, replace, write_out};
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_platform::ownership::OwnerGuard;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::parameters::Parameters;
use quorate_types::validator::Card;
use quorate_types::{AccountId, Instruction};
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};

/// The arguments that cannot be part of a proposal to change the contract settings.
const OTHER_PROPOSALS: [&str; 6] = ["file", "replaces", "remove", "parameters", "rules", "admin"];

#[derive(Debug, Args)]
pub(crate) struct ApproveArgs {
    /// The descriptor (card.json) of a validator to add, or another member's approval file to approve the
    /// same proposal.
    #[arg(value_name = "FILE", conflicts_with_all = ["parameters", "rules", "admin"])]
    file: Option<PathBuf>,
    /// The existing validator that the new validator replaces.
    #[arg(long = "for", value_name = "NAME", requires = "file")]
    replaces: Option<String>,
    /// Approve the removal of this validator.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["file", "replaces", "parameters", "rules", "admin"])]
    remove: Option<String>,
    /// Approve the chain parameter changes in this JSON file, such as {"open": false}. `quorate genesis
    /// parameters` lists all parameters.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// Approve an upgrade of the chain to this protocol version.
    #[arg(long, visible_alias = "protocol-version", value_name = "VERSION")]
    rules: Option<u16>,
    /// Approve making this account an admin of the chain.
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["parameters", "rules"])]
    admin: Option<AccountId>,
    /// Approve this contract mode. The chain must use protocol version 3.
    #[arg(long, value_name = "MODE", value_parser = mode_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    contracts: Option<ContractMode>,
    /// Approve this EVM chain id, which wallets sign. It is required when contracts are first enabled [default: the
    /// chain's current id].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    evm_chain_id: Option<u64>,
    /// Your validator's node directory.
    #[arg(long, value_name = "DIR", required_unless_present = "identity")]
    home: Option<PathBuf>,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// The approval file to write [default: NAME.yes, where NAME is your validator's name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    node: NodeAddress,
}

/// Returns the current parameters with the changes that a JSON file names.
pub(crate) fn changed_parameters(now: &Parameters, path: &Path) -> Result<Parameters, CliError> {
    let (kind, invalid) = (FileKind::PARAMETERS, |error| CliError::in_file(path, error));
    let text = read_as(path, kind)?;
    // Only the typed form gives errors with a field and a line, and only the map shows which fields the file sets.
    quorate_input::json::parse::<Parameters>(&text, kind).map_err(invalid)?;
    let changes: Map<String, Value> = quorate_input::json::parse(&text, kind).map_err(invalid)?;
    let mut all = json!(now);
    if let Some(all) = all.as_object_mut() {
        all.extend(changes);
    }
    serde_json::from_value(all).map_err(|error| CliError::in_file(path, error))
}

/// Returns the chain's contract settings with the changes that the options name.
fn changed_contracts(args: &ApproveArgs, chain: &ChainState) -> Result<ContractSettings, CliError> {
    require_contract_support(chain)?;
    let current = chain.contracts()?;
    match args.evm_chain_id.unwrap_or(current.evm_chain_id) {
        0 => Err(missing_chain_id()),
        id => Ok(ContractSettings::new(args.contracts.unwrap_or(current.mode), id)),
    }
}

/// Builds the instruction of the governance proposal that the arguments describe. Any approvals in it are to
/// be ignored.
fn wanted(args: &ApproveArgs, chain: &ChainState) -> Result<Instruction, CliError> {
    let (approvals, leaver) = (nobody()?, args.remove.as_ref().or(args.replaces.as_ref()));
    let leaves = leaver.map(|name| chain.named(name)).transpose()?.map(|seat| seat.identity);
    Ok(match (&args.file, args.admin) {
        (Some(path), _) if read_json::<Value>(path, FileKind::APPROVAL)?.get("instruction").is_some() => {
            let same = approval::read(path, chain)?.instruction;
            if leaves.is_some() && seat_change(&same)?.leaves != leaves {
                let path = quoted(path);
                return Err(CliError::Usage(format!(
                    "the proposal in {path} does not replace the validator given with --for. To review it, \
                     run: quorate validator apply {path}"
                )));
            }
            same
        }
        (Some(path), _) => {
            let card = Some(Box::new(member::load_card(path)?));
            Instruction::ChangeSeat { leaves, card, approvals, presence: None }
        }
        (None, Some(account)) => Instruction::NameAdmin { account, approvals },
        (None, None) if args.remove.is_some() => {
            Instruction::ChangeSeat { leaves, card: None, approvals, presence: None }
        }
        (None, None) if args.contracts.is_some() || args.evm_chain_id.is_some() => {
            Instruction::SetContracts { settings: changed_contracts(args, chain)?, approvals }
        }
        (None, None) if args.parameters.is_none() && args.rules.is_none() => {
            let what = "no proposal was given. Pass a validator descriptor, another member's approval \
                        file, --remove, --parameters, --rules, --contracts or --admin";
            return Err(CliError::Usage(what.to_owned()));
        }
        (None, None) => {
            let parameters = args
                .parameters
                .as_deref()
                .map(|path| changed_parameters(&chain.parameters, path))
                .transpose()?;
            let parameters = Box::new(parameters.unwrap_or_else(|| chain.parameters.clone()));
            Instruction::SetParameters {
                parameters,
                rules: args.rules.unwrap_or(chain.rules.version),
                approvals,
            }
        }
    })
}

/// Adds a new validator to the allowlist of the node in `home`, and returns a message that explains how it is
/// admitted (R50).
fn admit(card: &Card, home: Option<&Path>) -> Result<String, CliError> {
    let Some(home) = home.filter(|home| home.join("data/chain").exists()) else {
        return Ok("not yet. To let the new node connect, copy its descriptor into your node's HOME/peers/"
            .to_owned());
    };
    let folder = newcomers_folder(home);
    let _owner = OwnerGuard::new(folder.clone());
    std::fs::create_dir_all(&folder).map_err(CliError::file("create the directory", &folder))?;
    let path = folder.join(file_name(&card.validator.name, "card.json"));
    replace(&path, &member::card_json(card)?)?;
    Ok(format!("your node accepts the new node's connections while {} exists", path.display()))
}

/// Builds a file name from a validator's name, so that the name cannot point into another directory.
fn file_name(name: &str, ending: &str) -> PathBuf {
    format!("{}.{ending}", name.replace('/', "_")).into()
}

pub(super) fn run(args: &ApproveArgs, output: Output) -> Result<(), CliError> {
    let chain = ChainState::ask(&args.node.client()?)?;
    let (identity, own) = own_seat(&chain, args.identity.as_deref(), args.home.as_deref())?;
    let wanted = wanted(args, &chain)?;
    let warnings = wanted.decision().map_or(Ok(Vec::new()), |(decision, _)| review(decision, &chain))?;
    warnings.iter().for_each(|warning| output.progress(&format!("warning: {warning}")));
    let mut rows = chain.changes(&wanted)?;
    let out = args.out.clone().unwrap_or_else(|| file_name(&own.name, "yes"));
    check_out(&out, approval::is_one)?;
    let (needed, mut next) = (chain.set.quorum().q(), Vec::new());
    next.push(format!(
        "Send this file to the other members. They approve the same proposal with:\n  \
         quorate validator approve {} --home DIR [--identity FILE]",
        quoted(&out)
    ));
    if let Ok(Some(card)) = seat_change(&wanted).map(|change| change.card) {
        args.home.iter().try_for_each(|home| check_home(home, &own, &chain))?;
        rows.push(("admitted", admit(card, args.home.as_deref())?));
        let (name, options) = (&*card.validator.name, command_line(&chain.first_start()?));
        next.push(format!(
            "Send this file and genesis.json to {name}, which starts its node with:\n  \
             quorate node --home DIR {options}"
        ));
        next.push(format!("With {needed} approval files, it joins the validator set with:"));
    } else {
        next.push(format!("With {needed} approval files, any account can submit the proposal with:"));
    }
    write_out(&out, Approved::sign(&chain, &wanted, &identity)?.to_text()?.as_bytes(), approval::is_one)?;
    rows.extend([("approved by", own.name.to_string()), ("file", out.display().to_string())]);
    let json = json!({ "file": out, "validator": own.name, "needed": needed, "decision": decision_json(&wanted), "warnings": warnings });
    Ok(output
        .answer(&format!("{}\n{}\n  {}", table(&rows), next.join("\n"), sent_by(&chain, &wanted)), &json)?)
}
