//! `quorate validator upgrade`.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::CliError;
use clap::Args;
use quorate_governance::ChainState;
use quorate_platform::output::{Output, quoted, table};
use quorate_procedures::validator::{Decided, Member, decision_json, remaining_upgrades, verify_parameters};
use quorate_procedures::{Session, tx};
use quorate_types::Instruction;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct UpgradeArgs {
    /// The other members' approval files (*.yes). Files for other proposals are skipped.
    #[arg(value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// Your validator's node directory. With this option or --identity, the command signs your approval.
    #[arg(long, value_name = "DIR")]
    home: Option<PathBuf>,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// The approval file to write [default: NAME.yes, where NAME is your validator's name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// The key file of any account, which submits each proposal that a quorum has approved.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Upgrade although this validator is outdated or not connected. An outdated validator stops until it is upgraded, so the
    /// others must form a quorum. Repeat the option for several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn run(args: &UpgradeArgs, output: Output) -> Result<(), CliError> {
    let session = Session::new(args.node.client()?, None).reporting(Terminal::new(output));
    loop {
        let chain = ChainState::ask(&session.node)?;
        let remaining = remaining_upgrades(&chain)?;
        let Some(next) = remaining.first() else { return report_end(&chain, output) };
        let mut own = None;
        if args.home.is_some() || args.identity.is_some() {
            let member = Member::load(&chain, args.identity.as_deref(), args.home.as_deref())?;
            if let (Some(home), Instruction::SetParameters { .. }) = (&args.home, next) {
                verify_parameters(&chain, home)?;
            }
            let changes = chain.changes(next)?.into_iter().map(|(name, change)| format!("{name} {change}"));
            let notice = format!(
                "an approval cannot be revoked. This one is for: {}",
                changes.collect::<Vec<_>>().join(", ")
            );
            own = Some(member.approve(&chain, next, args.out.clone(), Some(&notice), &*session.user)?.file);
        }
        let files: Vec<_> = args.approvals.iter().chain(&own).cloned().collect();
        let decided = Decided::read_matching(&chain, &files, next, &*session.user)?;
        match (&decided, &args.key) {
            (Some(decided), Some(key)) if let Ok(instruction) = decided.complete() => {
                output.progress(&table(&decided.rows(&chain)?));
                decided.check_releases(&chain, &args.without)?;
                let key = Unlocking::default().open(key)?;
                let committed = tx::commit(&session, key.public().into(), &[key], instruction)?;
                output.progress(&format!("applied at height {}", committed.height));
            }
            _ => return report_next(&chain, &remaining, decided.as_ref(), own, output),
        }
    }
}

/// Shows the remaining proposals, and what the members do next.
fn report_next(
    chain: &ChainState,
    remaining: &[Instruction],
    decided: Option<&Decided>,
    file: Option<PathBuf>,
    output: Output,
) -> Result<(), CliError> {
    let mut text = String::new();
    for (index, proposal) in remaining.iter().enumerate() {
        let rows = match decided {
            Some(decided) if index == 0 => decided.rows(chain)?,
            _ => chain.changes(proposal)?,
        };
        text +=
            &format!("{}\n{}\n", if index == 0 { "The next proposal:" } else { "After that:" }, table(&rows));
    }
    if let Some(file) = &file {
        text +=
            &format!("Your approval is in {}. Send it to the member who collects the files.\n", quoted(file));
    }
    let needed = chain.set.quorum().q();
    text += &format!(
        "The upgrade is not complete. Each member approves the next proposal through its own node with:\n  \
         quorate validator upgrade --home DIR [--identity FILE] --rpc URL\n\
         With {needed} approval files, any account submits it with:\n  \
         quorate validator upgrade *.yes --key ACCOUNT.json --rpc URL"
    );
    let remaining: Vec<_> = remaining.iter().map(decision_json).collect();
    let json = json!({ "complete": false, "remaining": remaining, "approvals": decided.map(Decided::json), "file": file });
    Ok(output.answer(&text, &json)?)
}

fn report_end(chain: &ChainState, output: Output) -> Result<(), CliError> {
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
