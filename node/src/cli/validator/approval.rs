//! The approval file of one validator, which holds the instruction of a governance proposal with that
//! validator's signature.

use crate::error::CliError;
use quorate_genesis::{HotKeys, KeyFile, KeyKind, member};
use quorate_governance::ChainState;
use quorate_input::{FileKind, json};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::read_json;
use quorate_platform::output::{Output, quoted};
use quorate_types::codec::List;
use quorate_types::decision::{Approval, Approvals, Decision};
use quorate_types::validator::{SeatChange, Validator};
use quorate_types::{ChainId, Instruction};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Approved {
    chain_id: ChainId,
    /// The validator's name, for display only. The signature determines who has approved.
    validator: String,
    pub(super) instruction: Instruction,
}

pub(super) fn read(path: &Path, chain: &ChainState) -> Result<Approved, CliError> {
    let read: Approved = read_json(path, FileKind::APPROVAL)?;
    if read.instruction.decision().is_none() {
        return Err(CliError::in_file(
            path,
            "instruction: this is not a governance proposal, so the file is not an approval",
        ));
    }
    if read.chain_id != chain.id {
        let (who, other, chain) = (read.validator, read.chain_id, chain.id);
        return Err(CliError::Usage(format!(
            "the approval of {who} is for chain {other}, but the node runs chain {chain}. Check the file \
             and --rpc"
        )));
    }
    Ok(read)
}

pub(super) fn read_all(paths: &[PathBuf], chain: &ChainState) -> Result<Vec<(PathBuf, Approved)>, CliError> {
    paths.iter().map(|path| Ok((path.clone(), read(path, chain)?))).collect()
}

/// Reads the approval files for one validator set change. Files for other proposals are skipped, because
/// `*.yes` may also match leftovers of earlier ones.
pub(super) fn read_those(
    paths: &[PathBuf],
    chain: &ChainState,
    output: Output,
    is_wanted: impl Fn(SeatChange<'_>) -> bool,
) -> Result<Vec<(PathBuf, Approved)>, CliError> {
    let mut files = read_all(paths, chain)?;
    for (path, _) in files.extract_if(.., |(_, file)| !seat_change(&file.instruction).is_ok_and(&is_wanted)) {
        output.progress(&format!("skipping {}, because it approves a different proposal", path.display()));
    }
    if files.is_empty() {
        let why = "none of these files approves this change. `quorate validator apply FILE` shows the \
                   proposal that a file approves";
        return Err(CliError::Usage(why.to_owned()));
    }
    Ok(files)
}

/// Checks whether a text is an approval file, which a newer approval may overwrite.
pub(super) fn is_one(text: &str) -> bool {
    json::parse::<Approved>(text, FileKind::APPROVAL).is_ok()
}

/// Loads a member's identity key from a file or from its node directory, and returns it with the member's
/// entry in the validator set.
pub(super) fn own_seat(
    chain: &ChainState,
    file: Option<&Path>,
    home: Option<&Path>,
) -> Result<(KeyFile, Validator), CliError> {
    let in_home =
        home.map(|home| KeyKind::Identity.path(home)).filter(|path| path.try_exists().unwrap_or(true));
    let path = file.or(in_home.as_deref()).ok_or_else(|| {
        CliError::Usage(
            "the node directory has no keys/identity.json. Pass the identity key with --identity FILE"
                .to_owned(),
        )
    })?;
    let identity = KeyFile::load(path, KeyKind::Identity)?;
    let (_, seat) = chain.set.seat_of(identity.public()).ok_or_else(|| {
        CliError::Usage(format!(
            "the identity key in {} does not belong to any current validator of this chain. Check \
             --identity and --rpc",
            path.display()
        ))
    })?;
    Ok((identity, seat.clone()))
}

/// Rejects a node directory that belongs to another validator than `own`.
pub(super) fn check_home(home: &Path, own: &Validator, chain: &ChainState) -> Result<(), CliError> {
    let card = member::load_card(&member::card_path(home)).ok().map(|card| card.validator);
    let keys = HotKeys::found(home).unwrap_or_default();
    let seated = keys.iter().filter_map(|keys| chain.set.get(chain.set.index_of(keys.consensus().public())?));
    match seated.chain(&card).find(|member| member.identity != own.identity) {
        None => Ok(()),
        Some(other) => Err(CliError::Usage(format!(
            "{} is the directory of {}, but the identity key belongs to {}. Pass the --home and --identity \
             of the same member",
            home.display(),
            &*other.name,
            &*own.name
        ))),
    }
}

fn list(approvals: Vec<Approval>) -> Result<Approvals, CliError> {
    List::new(approvals).map_err(|error| CliError::Usage(format!("invalid list of approvals: {}", error.0)))
}

/// Returns a placeholder list of validators' approvals, for a governance proposal that is not signed yet.
pub(super) fn nobody() -> Result<Approvals, CliError> {
    list(vec![Approval::default()])
}

/// Returns a copy of a governance proposal's instruction that has these validators' approvals and no other
/// signature.
pub(super) fn with(instruction: &Instruction, approvals: Vec<Approval>) -> Result<Instruction, CliError> {
    let approvals = list(approvals)?;
    Ok(match instruction.clone() {
        Instruction::SetParameters { parameters, rules, .. } => {
            Instruction::SetParameters { parameters, rules, approvals }
        }
        Instruction::NameAdmin { account, .. } => Instruction::NameAdmin { account, approvals },
        Instruction::SetContracts { settings, .. } => Instruction::SetContracts { settings, approvals },
        Instruction::ChangeSeat { leaves, card, .. } => {
            Instruction::ChangeSeat { leaves, card, approvals, presence: None }
        }
        other => other,
    })
}

pub(super) fn seat_change(instruction: &Instruction) -> Result<SeatChange<'_>, CliError> {
    match instruction.decision() {
        Some((Decision::Seat(change), _)) => Ok(change),
        _ => Err(CliError::Usage("the approved proposal is not a validator set change".to_owned())),
    }
}

/// Adds a fresh signature by the new consensus key to a validator set change, which proves that the key's
/// holder is present (R46b).
pub(super) fn attended(
    mut instruction: Instruction,
    chain: ChainId,
    keys: &HotKeys,
) -> Result<Instruction, CliError> {
    let signed = seat_change(&instruction)?.attend(chain, now(), keys.consensus().secret());
    if let Instruction::ChangeSeat { presence, .. } = &mut instruction {
        *presence = Some(signed);
    }
    Ok(instruction)
}

/// Returns the command line that submits this governance proposal once a quorum has approved it.
pub(super) fn sent_by(chain: &ChainState, instruction: &Instruction) -> String {
    let change = seat_change(instruction).ok();
    let command = match change.and_then(|change| chain.set.seat_of(change.leaves?)) {
        _ if change.is_some_and(|change| change.card.is_some()) => "join *.yes --home DIR".to_owned(),
        Some((_, leaver)) => format!("remove {} *.yes", quoted(&*leaver.name)),
        None => "apply *.yes".to_owned(),
    };
    format!("quorate validator {command} --key ACCOUNT.json")
}

impl Approved {
    pub(super) fn sign(
        chain: &ChainState,
        instruction: &Instruction,
        identity: &KeyFile,
    ) -> Result<Self, CliError> {
        let lost = || {
            CliError::Usage(
                "this member is no longer in the validator set, so it cannot sign the proposal".to_owned(),
            )
        };
        let (index, seat) = chain.set.seat_of(identity.public()).ok_or_else(lost)?;
        let approval =
            instruction.decision().map(|(what, _)| what.approve(chain.id, index, now(), identity.secret()));
        let instruction = with(instruction, approval.into_iter().collect())?;
        Ok(Self { chain_id: chain.id, validator: seat.name.to_string(), instruction })
    }

    /// Returns the approval file's signatures on a governance proposal, with their signers' current validator
    /// indices, which shift when a validator is removed.
    pub(super) fn approvals(&self, chain: &ChainState) -> Result<Vec<Approval>, CliError> {
        let Some((decision, approvals)) = self.instruction.decision() else { return Ok(Vec::new()) };
        let reseated = |approval: &Approval| {
            let seats = std::iter::once(approval.seat).chain(chain.set.seats().map(|(index, _)| index));
            let mut tries = seats.map(|seat| Approval { seat, ..approval.clone() });
            tries.find(|one| decision.is_approved_by(one, chain.id, &chain.set)).ok_or_else(|| {
                CliError::Usage(format!(
                    "the approval of {} was changed after it was signed, or that member is no longer a \
                     validator. Leave out its file",
                    self.validator
                ))
            })
        };
        approvals.iter().map(reseated).collect()
    }

    pub(super) fn to_text(&self) -> Result<String, CliError> {
        Ok(serde_json::to_string_pretty(self).map_err(|error| CliError::Usage(error.to_string()))? + "\n")
    }
}
