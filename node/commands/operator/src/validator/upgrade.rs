//! `quorate validator upgrade`, which takes a chain to protocol version 4 with the recommended settings, and to the latest version
//! of its service (the replicated state machine that its nodes run, if any).
//!
//! Members exchange their approvals as files, or post them on the chain's *board*, where the others find them.
//! Applying one governance proposal invalidates the approvals of the others, so the members approve them one after another.

use super::approval::{Member, SignedApproval, default_file, proposal};
use super::approve::verify_parameters;
use super::collected::{CollectedApprovals, decision_json};
use super::post::Posting;
use crate::error::Error;
use clap::Args;
use quorate_client_commands::{NodeAddress, Session, Terminal, UnlockArgs, commit};
use quorate_genesis::evm_chain_id_for;
use quorate_governance::{ChainState, Rows};
use quorate_keys::SecretSource;
use quorate_platform::output::{Output, quoted, table};
use quorate_types::Instruction;
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::decision::GovernanceProposal;
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use serde_json::json;
use std::io::IsTerminal;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct UpgradeArgs {
    /// Other members' approval files (*.yes), in addition to the approvals on the chain's board. Files for other proposals are
    /// skipped.
    #[arg(value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// Your validator's node directory. With this option or --identity, the command signs your approval.
    #[arg(long, value_name = "DIR")]
    home: Option<PathBuf>,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// Write your approval to this file instead of posting it [default without --key: NAME.yes, where NAME is your validator's
    /// name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// The key file of any account, which posts your approval and submits each proposal that a quorum has approved.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Upgrade although this validator is outdated or not connected. An outdated validator stops until it is upgraded, so the
    /// others must form a quorum. Repeat the option for several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn run(args: &UpgradeArgs, output: Output) -> Result<(), Error> {
    // Only a person at a terminal is asked for confirmation. A script need not be, because the command signs nothing but the
    // upgrade.
    let yes = output.is_json() || !std::io::stdin().is_terminal() || !std::io::stdout().is_terminal();
    let session = args.node.checked_session()?.reporting(Terminal { output, yes });
    let key = args.key.as_ref().map(|path| UnlockArgs::default().open(path)).transpose()?;
    loop {
        let chain = ChainState::ask(&session.node)?;
        let remaining = remaining_upgrades(&chain)?;
        let Some(next) = remaining.first() else { return report_end(&chain, output) };
        let mut own = sign(args, &session, &chain, next)?;
        if let (Some(own), Some(key), None) = (&mut own, &key, &args.out) {
            Posting { session: &session, chain: &chain, key, without: &args.without }.post_own(own)?;
        }
        let decided = CollectedApprovals::collect(&session, &chain, next, &args.approvals, own.as_ref())?;
        match (&decided, &key) {
            (Some(decided), Some(key)) if let Ok(instruction) = decided.complete() => {
                output.progress(&table(&decided.rows(&chain)?));
                decided.check_releases(&chain, &args.without)?;
                let committed =
                    commit(&session, key.public().into(), std::slice::from_ref(key), instruction)?;
                output.progress(&format!("applied at height {}", committed.height));
            }
            _ => return report_next(&chain, &remaining, decided.as_ref(), own, output),
        }
    }
}

/// Signs the next proposal, if the arguments name an identity key.
fn sign(
    args: &UpgradeArgs,
    session: &Session,
    chain: &ChainState,
    next: &Instruction,
) -> Result<Option<SignedApproval>, Error> {
    if args.home.is_none() && args.identity.is_none() {
        return Ok(None);
    }
    let pin = SecretSource::default();
    let member = Member::load(chain, args.identity.as_deref(), args.home.as_deref(), &pin)?;
    if let (Some(home), Instruction::SetParameters { .. }) = (&args.home, next) {
        verify_parameters(chain, home)?;
    }
    let confirm = |rows: &Rows| {
        let changes: Vec<_> = rows.iter().map(|(name, change)| format!("{name} {change}")).collect();
        let notice = format!("an approval cannot be revoked. This one is for: {}", changes.join(", "));
        Ok(session.user.confirm_risk(&notice, "Sign it?")?)
    };
    let out = args.out.clone().or_else(|| args.key.is_none().then(|| default_file(&member.seat)));
    member.approve(chain, next, out, &*session.user, confirm).map(Some)
}

/// Shows the remaining proposals, and what the members do next.
fn report_next(
    chain: &ChainState,
    remaining: &[Instruction],
    decided: Option<&CollectedApprovals>,
    own: Option<SignedApproval>,
    output: Output,
) -> Result<(), Error> {
    let mut text = String::new();
    for (index, proposal) in remaining.iter().enumerate() {
        let rows = match decided {
            Some(decided) if index == 0 => decided.rows(chain)?,
            _ => chain.changes(proposal)?,
        };
        text +=
            &format!("{}\n{}\n", if index == 0 { "The next proposal:" } else { "After that:" }, table(&rows));
    }
    let file = own.as_ref().and_then(|own| own.file.as_ref());
    match file {
        Some(file) => {
            text += &format!(
                "Your approval is in {0}. Post it with `quorate validator post {0} --key ACCOUNT.json`, or send it to the member \
                 who collects the files.\n",
                quoted(file)
            );
        }
        None if own.is_some() => text += "Your approval is on the chain's board.\n",
        None => {}
    }
    let needed = chain.set.quorum().q();
    text += &format!(
        "The upgrade is not complete. Each member approves the next proposal through its own node with:\n  \
         quorate validator upgrade --home DIR [--identity FILE] --key ACCOUNT.json --rpc URL\n\
         That command also submits the proposal once it has {needed} approvals. So does this one, which can add files:\n  \
         quorate validator upgrade [*.yes] --key ACCOUNT.json --rpc URL"
    );
    let remaining: Vec<_> = remaining.iter().map(decision_json).collect();
    let json = json!({ "complete": false, "remaining": remaining, "approvals": decided.map(CollectedApprovals::json), "file": file });
    Ok(output.answer(&text, &json)?)
}

fn report_end(chain: &ChainState, output: Output) -> Result<(), Error> {
    if !chain.contracts()?.is_enabled() {
        output.progress(
            "warning: contracts are off, so issuer's controls and holds are not available. To enable them, run: quorate \
             validator approve --contracts deployers --home DIR",
        );
    }
    let mut text = format!("The chain uses protocol version {} with explicit consent.", chain.rules.version);
    text.extend(chain.service()?.map(|id| format!(" It runs the service {id}.")));
    Ok(output
        .answer(&text, &json!({ "complete": true, "remaining": [], "approvals": null, "file": null }))?)
}

/// Returns the proposals that a chain still lacks, in the order in which they are to be applied. All members get the same ones
/// if their nodes have the same services.
fn remaining_upgrades(chain: &ChainState) -> Result<Vec<Instruction>, Error> {
    let mut proposals = Vec::new();
    if chain.rules.version < 4 {
        proposals.push(proposal(GovernanceProposal::Parameters(&chain.parameters, 4))?);
    }
    // The system contracts of version 4 need the EVM. If the chain has an EVM chain id, the members have chosen its mode already.
    if chain.contracts()?.evm_chain_id == 0 {
        let settings = ContractSettings::new(ContractMode::Deployers, evm_chain_id_for(chain.id));
        proposals.push(proposal(GovernanceProposal::Contracts(settings))?);
    }
    if !chain.explicit_consent()? {
        proposals.push(proposal(Setting::ExplicitConsent(true))?);
    }
    let current = chain.service()?;
    let is_newer =
        |id: &ServiceId| current.is_none_or(|current| id.name() == current.name() && *id > current);
    if let Some(latest) = chain.available_services()?.into_iter().rfind(is_newer) {
        proposals.push(proposal(Setting::Service(latest))?);
    }
    Ok(proposals)
}
