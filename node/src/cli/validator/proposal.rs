//! `quorate validator approve` and `apply`.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::parsing::chain_id_parser;
use crate::cli::terminal::Terminal;
use crate::cli::tx;
use crate::error::{CliError, reject};
use clap::Args;
use quorate_devnet::mode_parser;
use quorate_governance::{ChainState, Reachability};
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_procedures::chain_settings::changed_parameters;
use quorate_procedures::validator::{
    Decided, Member, Signed, changed_contracts, decision_json, proposal, proposal_in,
};
use quorate_types::contracts::ContractMode;
use quorate_types::decision::Decision;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::validator::SeatChange;
use quorate_types::{AccountId, Instruction};
use serde_json::json;
use std::path::PathBuf;

/// The arguments that cannot be part of a proposal to change a setting.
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
    /// Approve this contract mode. The chain must use protocol version 3 or later.
    #[arg(long, value_name = "MODE", value_parser = mode_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    contracts: Option<ContractMode>,
    /// Approve this EVM chain id, which wallets sign. It is required when contracts are first enabled [default: the
    /// chain's current id].
    #[arg(long, value_name = "ID", value_parser = chain_id_parser(), conflicts_with_all = OTHER_PROPOSALS)]
    evm_chain_id: Option<u64>,
    /// Approve whether accounts consent to their organisation only explicitly, and not by their first transaction. The chain
    /// must use protocol version 4.
    #[arg(long, value_name = "BOOL", conflicts_with_all = OTHER_PROPOSALS, conflicts_with_all = ["contracts", "evm_chain_id"])]
    explicit_consent: Option<bool>,
    /// Approve running this service, such as kv:2. Your node's program must have it.
    #[arg(long, value_name = "NAME:VERSION", conflicts_with_all = OTHER_PROPOSALS)]
    #[arg(conflicts_with_all = ["contracts", "evm_chain_id", "explicit_consent"])]
    service: Option<ServiceId>,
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

#[derive(Debug, Args)]
pub(crate) struct ApplyArgs {
    /// The members' approval files (*.yes), all for the same proposal.
    #[arg(required = true, value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// The key file of any account, which submits the proposal and whose quota pays for it. Without it, the
    /// approvals are only displayed.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Submit the proposal although this validator is outdated or not connected. An outdated validator stops until it is
    /// upgraded, so the others must form a quorum. Repeat the option for several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

/// Builds the governance proposal that the arguments describe.
fn wanted(args: &ApproveArgs, chain: &ChainState) -> Result<Instruction, CliError> {
    let leaver = args.remove.as_ref().or(args.replaces.as_ref());
    let leaves = leaver.map(|name| chain.named(name)).transpose()?.map(|seat| seat.identity);
    let rules = args.rules.unwrap_or(chain.rules.version);
    if let Some(path) = &args.file {
        proposal_in(path, leaves, chain)
    } else if let Some(account) = args.admin {
        proposal(Decision::Admin(account))
    } else if let Some(is_on) = args.explicit_consent {
        proposal(Setting::ExplicitConsent(is_on))
    } else if let Some(id) = args.service {
        proposal(Setting::Service(id))
    } else if args.remove.is_some() {
        proposal(Decision::Seat(SeatChange { leaves, card: None }))
    } else if args.contracts.is_some() || args.evm_chain_id.is_some() {
        proposal(Decision::Contracts(changed_contracts(chain, args.contracts, args.evm_chain_id)?))
    } else if let Some(path) = &args.parameters {
        proposal(Decision::Parameters(&changed_parameters(&chain.parameters, path)?, rules))
    } else if args.rules.is_some() {
        proposal(Decision::Parameters(&chain.parameters, rules))
    } else {
        let what = "no proposal was given. Pass a validator descriptor, another member's approval \
                    file, --remove, --parameters, --rules, --contracts, --explicit-consent, --service or --admin";
        reject(what)
    }
}

/// Returns the command line that submits this governance proposal once a quorum has approved it.
fn sent_by(chain: &ChainState, proposal: &Instruction) -> String {
    let command = match proposal {
        Instruction::ChangeSeat { card: Some(_), .. } => "join *.yes --home DIR".to_owned(),
        Instruction::ChangeSeat { leaves: Some(key), .. }
            if let Some((_, leaver)) = chain.set.seat_of(*key) =>
        {
            format!("remove {} *.yes", quoted(&*leaver.name))
        }
        _ => "apply *.yes".to_owned(),
    };
    format!("quorate validator {command} --key ACCOUNT.json")
}

pub(super) fn approve(args: &ApproveArgs, output: Output) -> Result<(), CliError> {
    let chain = ChainState::ask(&args.node.client()?)?;
    let member = Member::load(&chain, args.identity.as_deref(), args.home.as_deref())?;
    let wanted = wanted(args, &chain)?;
    let Signed { file: out, warnings, mut rows, start_with, .. } =
        member.approve(&chain, &wanted, args.out.clone(), None, &Terminal::new(output))?;
    let (needed, mut next) = (chain.set.quorum().q(), Vec::new());
    next.push(format!(
        "Send this file to the other members. They approve the same proposal with:\n  \
         quorate validator approve {} --home DIR [--identity FILE]",
        quoted(&out)
    ));
    if let Instruction::ChangeSeat { card: Some(card), .. } = &wanted {
        let (name, options) = (&*card.validator.name, command_line(&start_with));
        next.push(format!(
            "Send this file and genesis.json to {name}, which starts its node with:\n  \
             quorate node --home DIR {options}"
        ));
        next.push(format!("With {needed} approval files, it joins the validator set with:"));
    } else {
        next.push(format!("With {needed} approval files, any account can submit the proposal with:"));
    }
    rows.extend([("approved by", member.seat.name.to_string()), ("file", out.display().to_string())]);
    let json = json!({ "file": out, "validator": member.seat.name, "needed": needed, "decision": decision_json(&wanted), "warnings": warnings });
    Ok(output
        .answer(&format!("{}\n{}\n  {}", table(&rows), next.join("\n"), sent_by(&chain, &wanted)), &json)?)
}

/// Returns the next step for a proposal that a quorum has approved.
fn how_to_submit(chain: &ChainState, proposal: &Instruction) -> Result<String, CliError> {
    let command = sent_by(chain, proposal);
    if !matches!(proposal, Instruction::ChangeSeat { .. })
        && let Err(why) =
            Reachability::ask(chain)?.check_releases(&chain.set, chain.rules.version, proposal, &[])
    {
        return Ok(format!(
            "A quorum has approved, but the proposal cannot be submitted yet, because {why}\nThen run:  {command}"
        ));
    }
    Ok(format!("A quorum has approved. To submit the proposal, run:  {command}"))
}

pub(super) fn apply(args: &ApplyArgs, output: Output) -> Result<(), CliError> {
    let chain = ChainState::ask(&args.node.client()?)?;
    let decided = Decided::read(&chain, &args.approvals)?;
    let mut shown = table(&decided.rows(&chain)?);
    let next = match (decided.complete(), &args.key) {
        (Err(_), _) if let Some(why) = decided.why_obsolete(&chain)? => {
            shown = table(&chain.changes(&decided.instruction)?);
            why
        }
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key)) if !matches!(instruction, Instruction::ChangeSeat { .. }) => {
            output.progress(&shown);
            decided.check_releases(&chain, &args.without)?;
            return tx::send_alone(&chain.node, &Unlocking::default().open(key)?, &instruction, output);
        }
        (Ok(instruction), _) => how_to_submit(&chain, &instruction)?,
    };
    // Without a key, the command only displays the approvals.
    if args.key.is_none() {
        return Ok(output.answer(&format!("{shown}\n{next}\n"), &decided.json())?);
    }
    output.answer(&shown, &decided.json())?;
    Err(CliError::Usage(next))
}
