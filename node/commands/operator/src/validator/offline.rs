//! `quorate validator export` and `sign`, which keep the identity key on a machine without a network.
//!
//! The export runs the signer's review against a node, and saves the proof of everything that the review reads. The signer runs
//! it again on those proofs. Its approval has the time of the proven block and not that of its own clock, so the chain rejects
//! it if another proposal has changed the reviewed settings since.

use super::approval::{ApprovalFile, SignedApproval, confirm, default_file, is_approval_file};
use super::collected::decision_json;
use super::proposal_options::{ProposalArgs, proposed_instruction};
use super::review::{review, review_nodes};
use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::{NodeAddress, Terminal, TrustAnchors};
use quorate_genesis::{KeyKind, StoredKey};
use quorate_governance::{ChainState, Rows};
use quorate_input::FileKind;
use quorate_keys::SecretSource;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_output_path, read_json, write_output};
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::board::Source;
use quorate_rpc_client::types::proposals::{Governance, Subject};
use quorate_rpc_client::types::state::{Rules, StateCall};
use quorate_rpc_client::{Client, ClientError, SavedProof, Verified};
use quorate_signer::MemberKey;
use quorate_types::decision::{APPROVAL_AHEAD_MS, APPROVAL_MS};
use quorate_types::{ChainId, Height, Instruction, TimestampMs};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::path::PathBuf;

/// The age of the latest block from which an export is refused, because an approval's 30 days start at that block.
const BLOCK_AGE_MS: u64 = 7 * 24 * 3_600_000;

#[derive(Debug, Args)]
pub struct ExportArgs {
    #[command(flatten)]
    proposed: ProposalArgs,
    /// The proposal file to write.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub struct SignArgs {
    /// The proposal file from `quorate validator export`.
    file: PathBuf,
    /// Your identity key file.
    #[arg(long, value_name = "FILE")]
    identity: PathBuf,
    /// Your own copy of the genesis document, against which the file's proofs are verified.
    #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
    genesis: PathBuf,
    #[command(flatten)]
    anchors: TrustAnchors,
    /// The approval file to write [default: NAME.yes, where NAME is your validator's name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Sign without asking for confirmation.
    #[arg(long)]
    yes: bool,
}

pub(super) fn export(args: &ExportArgs, output: Output) -> Result<(), Error> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let proposal = proposed_instruction(&args.proposed, &session, &chain)?;
    let latest = chain.node.ask(&Rules::new())?;
    if latest.height == Height::ZERO || latest.age_ms > BLOCK_AGE_MS {
        return reject(
            "the chain has no block from the last 7 days, and an offline approval gets the time of the latest block. Send any \
             transaction, and export again",
        );
    }
    let recorder = Recorder { node: &chain.node, height: latest.height, proofs: RefCell::default() };
    let Reviewed { mut rows, mut warnings, .. } =
        review_at(&Governance::read(&recorder, chain.id)?, &proposal, latest.timestamp_ms)?;
    // These warnings have no proof, so they stay out of the file. Its author must not be able to put text on the signer's screen.
    warnings.extend(Subject::of(&proposal).map_or(Ok(Vec::new()), |subject| review_nodes(subject, &chain))?);
    let proofs = recorder.proofs.into_inner();
    let file = ProposalFile { chain_id: chain.id, instruction: proposal.clone(), proofs };
    let is_older = |text: &str| quorate_input::json::parse::<ProposalFile>(text, FileKind::PROOF).is_ok();
    write_output(&args.out, format!("{}\n", json!(file)).as_bytes(), is_older)?;
    rows.extend(warnings.iter().map(|warning| ("warning", warning.clone())));
    let text = format!(
        "{}\nOn the machine with the identity key, run:\n  \
         quorate validator sign {} --identity FILE --genesis genesis.json",
        table(&rows),
        quoted(&args.out)
    );
    let json = json!({ "file": args.out, "decision": decision_json(&proposal), "warnings": warnings });
    Ok(output.answer(&text, &json)?)
}

pub(super) fn sign(args: &SignArgs, output: Output) -> Result<(), Error> {
    let trust = args.anchors.with(&args.genesis)?;
    let SignArgs { file: path, identity, .. } = args;
    let file: ProposalFile = read_json(path, FileKind::PROOF).map_err(|error| {
        Error::Usage(format!("`sign` needs a proposal file from `quorate validator export`: {error}"))
    })?;
    let trust = trust.require_file()?;
    let (mut trusted, _) = trust.load()?;
    if file.chain_id != trusted.chain() {
        let other = file.chain_id;
        let own = trusted.chain();
        return Err(Error::in_file(
            path,
            format!("this proposal is for chain {other}, but the genesis document is for {own}"),
        ));
    }
    let mut answers = Vec::new();
    for saved in &file.proofs {
        let answer = saved.verify_learning(&mut trusted).map_err(|error| {
            Error::in_file(
                path,
                format!("nothing was signed, because a proof in this file is invalid: {error}"),
            )
        })?;
        answers.push((saved, answer));
    }
    let Some(&(_, Verified { height, timestamp_ms, .. })) = answers.first() else {
        return Err(Error::in_file(path, "this file has no proofs. Export it again"));
    };
    let proven = Proven { answers, height };
    let chain = Governance::read(&proven, trusted.chain())?;
    let Reviewed { mut rows, mut warnings, date } = review_at(&chain, &file.instruction, timestamp_ms)?;
    warnings.extend(clock_warning(date));

    let key = StoredKey::load(identity, KeyKind::Identity)?;
    let (Some((_, seat)), Some(subject)) =
        (chain.set.find_by_identity(key.public()), Subject::of(&file.instruction))
    else {
        return Err(Error::in_file(
            identity,
            "this identity key does not belong to any current validator of the chain",
        ));
    };
    let out = args.out.clone().unwrap_or_else(|| default_file(seat));
    check_output_path(&out, is_approval_file)?;
    rows.extend(warnings.iter().map(|warning| ("warning", warning.clone())));
    confirm(&Terminal { output, yes: args.yes }, seat, &rows)?;
    let key = MemberKey::open(&key, &SecretSource::default())?;
    let mut signed = SignedApproval::new(ApprovalFile::sign(&chain, subject, &key, date)?, warnings);
    signed.write(out)?;
    let text = format!(
        "The approval of {0} is in {1}. On a machine that reaches a node, run:\n  \
         quorate validator post {1} --key ACCOUNT.json",
        signed.approved.validator,
        quoted(&signed.file.clone().unwrap_or_default())
    );
    let json = json!({
        "file": signed.file, "validator": signed.approved.validator, "decision": decision_json(&signed.approved.instruction),
        "warnings": signed.warnings,
    });
    Ok(output.answer(&text, &json)?)
}

/// The file that `export` writes and `sign` reads.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ProposalFile {
    chain_id: ChainId,
    /// The proposal with the approvals that it already has.
    instruction: Instruction,
    /// The proofs of the state, all at one height. Only the first one has the validator set changes.
    proofs: Vec<SavedProof>,
}

/// The result of reviewing a proposal against proven state.
struct Reviewed {
    rows: Rows,
    warnings: Vec<String>,
    /// The time that an approval gets.
    date: TimestampMs,
}

fn review_at<S: Source<Error = Error>>(
    chain: &Governance<'_, S>,
    instruction: &Instruction,
    block_time: TimestampMs,
) -> Result<Reviewed, Error> {
    let Some((subject, approvals)) = Subject::split(instruction) else {
        return reject("this is not a governance proposal");
    };
    let warnings = review(subject, chain)?;
    let since = chain.approved_after(subject)?;
    let date = block_time.max(TimestampMs(since.0.saturating_add(1)));
    let valid = || {
        let current = approvals.iter().filter(|one| one.counts(since, date.max(one.time_ms)));
        current.filter(|one| subject.is_approved_by(one, chain.id, &chain.set))
    };
    let approvers = chain.set.enumerate().filter(|(index, _)| valid().any(|one| one.seat == *index));
    let names: Vec<_> = approvers.map(|(_, seat)| &*seat.name).collect();
    let mut rows = vec![("proposal", subject.short_id(chain.id))];
    rows.extend(chain.effect(subject)?);
    rows.extend([
        ("approved by", if names.is_empty() { "nobody yet".to_owned() } else { names.join(", ") }),
        ("needed", format!("{} of {}", subject.needed(&chain.set), chain.set.validators().len())),
        ("state of", block_time.utc()),
        ("valid until", TimestampMs(date.0.saturating_add(APPROVAL_MS)).utc()),
    ]);
    Ok(Reviewed { rows, warnings, date })
}

/// Returns the parameters of a call for a proof at one height.
fn params_at(call: &impl StateCall, height: Height) -> Value {
    let mut params = json!(call);
    params["height"] = json!(height);
    params["prove"] = json!(true);
    params
}

/// Reads the state at one height from a node, and keeps the proofs without verifying them.
struct Recorder<'a> {
    node: &'a Client,
    height: Height,
    proofs: RefCell<Vec<SavedProof>>,
}

impl Source for Recorder<'_> {
    type Error = Error;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Error> {
        let mut saved = json!(self.node.save_proof(C::METHOD, params_at(&call, self.height))?);
        let mut proofs = self.proofs.borrow_mut();
        if !proofs.is_empty() {
            // `light` has the validator set changes, which only the first proof needs.
            saved["light"] = json!([]);
        }
        let saved: SavedProof = serde_json::from_value(saved).map_err(Error::other)?;
        let value = call.replay(&saved.proof().map_err(ClientError::from)?).map_err(Error::other)?;
        if !proofs.iter().any(|other| (&other.method, &other.params) == (&saved.method, &saved.params)) {
            proofs.push(saved);
        }
        Ok(value)
    }

    fn invalid(message: String) -> Error {
        Error::Usage(message)
    }
}

/// The verified state in a proposal file.
struct Proven<'a> {
    answers: Vec<(&'a SavedProof, Verified<Value>)>,
    height: Height,
}

impl Source for Proven<'_> {
    type Error = Error;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Error> {
        // The request names the height, so all answers that are used belong to one block.
        let params = params_at(&call, self.height);
        match self.answers.iter().find(|(saved, _)| saved.method == C::METHOD && saved.params == params) {
            Some((_, answer)) => serde_json::from_value(answer.value.clone()).map_err(Error::other),
            None => reject(format!(
                "nothing was signed, because the proposal file has no proof of the {}. Export it again",
                call.name()
            )),
        }
    }

    fn invalid(message: String) -> Error {
        Error::Usage(message)
    }
}

/// Returns a warning if this machine's clock contradicts the time of an approval.
fn clock_warning(date: TimestampMs) -> Option<String> {
    let now = now();
    let problem = if date.0 > now.0.saturating_add(APPROVAL_AHEAD_MS) {
        "is from the future"
    } else if now.0 >= date.0.saturating_add(APPROVAL_MS) {
        "is over 30 days old"
    } else {
        return None;
    };
    Some(format!(
        "by this machine's clock ({}), the proposal file {problem}. If the clock is right, do not sign, and export the file again",
        now.utc()
    ))
}
