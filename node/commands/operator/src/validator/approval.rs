//! Approval files, each of which holds a governance proposal with the signature of one member's identity key.
//!
//! A `Subject` is a proposal without its signatures. A *seat* is a place in the validator set, and a `Card` is a validator's
//! signed descriptor. Instead of exchanging files, members can post approvals on the chain's *board*.

use super::review::review_online;
use crate::error::{Error, reject};
use quorate_client_commands::{User, invalid_value};
use quorate_config::newcomers_folder;
use quorate_genesis::{HotKeyFiles, KeyKind, StoredKey, member};
use quorate_governance::{ChainState, Rows};
use quorate_input::{FileKind, json};
use quorate_journal::FsDisk;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_output_path, read_json, replace, write_output};
use quorate_platform::output::{quoted, table};
use quorate_platform::ownership::OwnerGuard;
use quorate_rpc_client::types::proposals::{Governance, Subject};
use quorate_signer::{MemberKey, SecretSource};
use quorate_types::decision::{APPROVAL_AHEAD_MS, Approval, GovernanceProposal};
use quorate_types::validator::{Card, Validator, ValidatorSetChange};
use quorate_types::{ChainId, Instruction, PublicKey, TimestampMs};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ApprovalFile {
    pub(super) chain_id: ChainId,
    /// The validator's name, for display only. The signature determines who has approved.
    pub(super) validator: String,
    pub(super) instruction: Instruction,
    /// Whether the approvals are on the chain's board.
    #[serde(skip)]
    pub(super) is_posted: bool,
}

pub(super) fn read(path: &Path, chain: &ChainState) -> Result<ApprovalFile, Error> {
    let read: ApprovalFile = read_json(path, FileKind::APPROVAL)?;
    if Subject::of(&read.instruction).is_none() {
        return Err(Error::in_file(
            path,
            "instruction: this is not a governance proposal, so the file is not an approval",
        ));
    }
    if read.chain_id != chain.id {
        let who = read.validator;
        let other = read.chain_id;
        let chain = chain.id;
        return reject(format!(
            "the approval of {who} is for chain {other}, but the node runs chain {chain}. Check the file \
             and --rpc"
        ));
    }
    Ok(read)
}

pub(super) fn read_all(paths: &[PathBuf], chain: &ChainState) -> Result<Vec<(PathBuf, ApprovalFile)>, Error> {
    paths.iter().map(|path| Ok((path.clone(), read(path, chain)?))).collect()
}

/// Checks whether a text is an approval file, which a newer approval may overwrite.
pub(super) fn is_approval_file(text: &str) -> bool {
    json::parse::<ApprovalFile>(text, FileKind::APPROVAL).is_ok()
}

/// Returns the instruction of a governance proposal that nobody has signed yet.
pub(super) fn proposal<'a>(subject: impl Into<Subject<'a>>) -> Result<Instruction, Error> {
    Ok(subject.into().with(vec![Approval::default()]).map_err(invalid_value("the approvals"))?)
}

/// Reads the proposal in another member's approval file, or proposes to add the validator in a descriptor. `leaves` is the
/// identity key of the validator that the new one replaces.
pub(super) fn proposal_in(
    path: &Path,
    leaves: Option<PublicKey>,
    chain: &ChainState,
) -> Result<Instruction, Error> {
    if read_json::<Value>(path, FileKind::APPROVAL)?.get("instruction").is_none() {
        return proposal(GovernanceProposal::Seat(ValidatorSetChange {
            leaves,
            card: Some(&member::load_card(path)?),
        }));
    }
    let same = read(path, chain)?.instruction;
    if leaves.is_some() && seat_change(&same)?.leaves != leaves {
        let path = quoted(path);
        return reject(format!(
            "the proposal in {path} does not replace the validator given with --for. To review it, \
             run: quorate validator apply {path}"
        ));
    }
    Ok(same)
}

pub(super) fn seat_change(instruction: &Instruction) -> Result<ValidatorSetChange<'_>, Error> {
    match instruction.decision() {
        Some((GovernanceProposal::Seat(change), _)) => Ok(change),
        _ => reject("the approved proposal is not a validator set change"),
    }
}

/// Adds a fresh signature by the new consensus key to a validator set change. The chain requires one from the last 60 seconds, as
/// proof that the key's holder is present.
pub(super) fn with_presence_proof(
    mut instruction: Instruction,
    chain: ChainId,
    consensus: &MemberKey,
) -> Result<Instruction, Error> {
    let signed = consensus.attend(&seat_change(&instruction)?, chain, now())?;
    if let Instruction::ChangeSeat { presence, .. } = &mut instruction {
        *presence = Some(signed);
    }
    Ok(instruction)
}

impl ApprovalFile {
    pub(super) fn sign<S>(
        chain: &Governance<'_, S>,
        subject: Subject<'_>,
        identity: &MemberKey,
        time: TimestampMs,
    ) -> Result<Self, Error> {
        let lost = "this member is no longer in the validator set, so it cannot sign the proposal";
        let (index, seat) =
            chain.set.find_by_identity(identity.public()).ok_or_else(|| Error::Usage(lost.to_owned()))?;
        let approval = match subject {
            Subject::Decision(decision) => identity.approve(&decision, chain.id, index, time)?,
            Subject::Setting(setting) => {
                // Mempools do not delay a setting whose approvals are dated in the future. In case this clock is fast, the
                // approval is backdated by up to APPROVAL_AHEAD_MS. It must still be later than the last applied proposal, or it
                // is invalid.
                let earliest = chain.rules.decided_ms.0.saturating_add(1);
                let time = earliest.clamp(
                    time.0.saturating_sub(APPROVAL_AHEAD_MS),
                    time.0.saturating_add(APPROVAL_AHEAD_MS),
                );
                let time_ms = TimestampMs(time);
                let signature = identity.sign_bytes(&setting.signed_bytes(chain.id, time_ms))?;
                Approval { seat: index, time_ms, signature }
            }
        };
        let instruction = subject.with(vec![approval]).map_err(invalid_value("the approvals"))?;
        Ok(Self { chain_id: chain.id, validator: seat.name.to_string(), instruction, is_posted: false })
    }

    /// Returns the approval file's signatures on a governance proposal, with their signers' current validator
    /// indices, which shift when a validator is removed.
    pub(super) fn approvals(&self, chain: &ChainState, path: &Path) -> Result<Vec<Approval>, Error> {
        let Some((subject, approvals)) = Subject::split(&self.instruction) else { return Ok(Vec::new()) };
        let with_current_index = |approval: &Approval| {
            let seats = std::iter::once(approval.seat).chain(chain.set.enumerate().map(|(index, _)| index));
            let mut tries = seats.map(|seat| Approval { seat, ..approval.clone() });
            tries.find(|one| subject.is_approved_by(one, chain.id, &chain.set)).ok_or_else(|| {
                // The validator's name in the file is not signed, so it could blame another member.
                Error::in_file(
                    path,
                    format!(
                        "the approval of {} was changed after it was signed, or names the wrong member, or that member is no \
                         longer a validator. Leave out this file",
                        self.validator
                    ),
                )
            })
        };
        approvals.iter().map(with_current_index).collect()
    }
}

/// A member's identity key and node directory.
pub(crate) struct Member<'a> {
    pub(super) identity: MemberKey,
    /// The member's entry in the validator set.
    pub seat: Validator,
    home: Option<&'a Path>,
}

/// A member's approval of a governance proposal.
pub(crate) struct SignedApproval {
    pub(super) approved: ApprovalFile,
    /// The approval file, if one was written.
    pub file: Option<PathBuf>,
    /// The warnings about the proposal.
    pub warnings: Vec<String>,
    /// A description of the proposed changes, which also states whether the member's node admits the new validator.
    pub rows: Rows,
    /// The options with which the new validator starts its node. It is empty if the proposal has none.
    pub start_with: Vec<String>,
}

impl SignedApproval {
    pub(super) const fn new(approved: ApprovalFile, warnings: Vec<String>) -> Self {
        Self { approved, file: None, warnings, rows: Vec::new(), start_with: Vec::new() }
    }

    /// Lets the node in `home` accept the new validator's connections, if the proposal has one.
    pub(super) fn admit(&mut self, chain: &ChainState, home: Option<&Path>) -> Result<(), Error> {
        if let Instruction::ChangeSeat { card: Some(card), .. } = &self.approved.instruction {
            self.start_with = chain.first_start()?;
            self.rows.push(("admitted", admit(card, home)?));
        }
        Ok(())
    }

    pub(super) fn write(&mut self, file: PathBuf) -> Result<(), Error> {
        let text = serde_json::to_string_pretty(&self.approved).map_err(Error::other)? + "\n";
        write_output(&file, text.as_bytes(), is_approval_file)?;
        self.file = Some(file);
        Ok(())
    }
}

/// Shows a proposal's rows, and fails unless the user agrees to approve it as `validator`.
pub(crate) fn confirm(user: &dyn User, validator: &Validator, rows: &Rows) -> Result<(), Error> {
    let question = format!("Approve it as {}? An approval cannot be revoked.", &*validator.name);
    Ok(user.confirm(&table(rows), &question)?)
}

/// Returns the default name of a validator's approval file, `NAME.yes`.
pub(super) fn default_file(validator: &Validator) -> PathBuf {
    file_name(&validator.name, "yes")
}

impl<'a> Member<'a> {
    /// Opens the identity key of a current validator from `file`, or else from its node directory.
    pub(crate) fn load(
        chain: &ChainState,
        file: Option<&Path>,
        home: Option<&'a Path>,
        pin: &SecretSource,
    ) -> Result<Self, Error> {
        let in_home =
            home.map(|home| KeyKind::Identity.path(home)).filter(|path| path.try_exists().unwrap_or(true));
        let path = file.or(in_home.as_deref()).ok_or_else(|| {
            Error::Usage(
                "the node directory has no keys/identity.json. Pass the identity key with --identity FILE"
                    .to_owned(),
            )
        })?;
        let identity = StoredKey::load(path, KeyKind::Identity)?;
        let (_, seat) = chain.set.find_by_identity(identity.public()).ok_or_else(|| {
            Error::Usage(format!(
                "the identity key in {} does not belong to any current validator of this chain. Check \
                 --identity and --rpc",
                path.display()
            ))
        })?;
        Ok(Self { identity: MemberKey::open(&identity, pin)?, seat: seat.clone(), home })
    }

    /// Rejects a node directory that belongs to another validator.
    pub(super) fn check_home(&self, chain: &ChainState) -> Result<(), Error> {
        let Self { seat: own, home: Some(home), .. } = self else { return Ok(()) };
        let card = member::load_card(&member::card_path(home)).ok().map(|card| card.validator);
        let keys = HotKeyFiles::found(home).unwrap_or_default();
        let seated =
            keys.iter().filter_map(|keys| chain.set.get(chain.set.index_of(keys.consensus().public())?));
        match seated.chain(&card).find(|member| member.identity != own.identity) {
            None => Ok(()),
            Some(other) => reject(format!(
                "{} is the directory of {}, but the identity key belongs to {}. Pass the --home and --identity \
                 of the same member",
                home.display(),
                &*other.name,
                &*own.name
            )),
        }
    }

    /// Reviews and signs a proposal, and writes the approval to `out` if that is given. It shows the warnings first, and then
    /// passes the proposed changes to `confirm`.
    pub(crate) fn approve(
        &self,
        chain: &ChainState,
        proposal: &Instruction,
        out: Option<PathBuf>,
        user: &dyn User,
        confirm: impl FnOnce(&Rows) -> Result<(), Error>,
    ) -> Result<SignedApproval, Error> {
        let subject = Subject::of(proposal)
            .ok_or_else(|| Error::Usage("this is not a governance proposal".to_owned()))?;
        let warnings = review_online(subject, chain)?;
        warnings.iter().for_each(|warning| user.progress(&format!("warning: {warning}")));
        let rows = chain.changes(proposal)?;
        confirm(&rows)?;
        out.iter().try_for_each(|file| check_output_path(file, is_approval_file))?;
        if matches!(proposal, Instruction::ChangeSeat { card: Some(_), .. }) {
            self.check_home(chain)?;
        }
        let approved = ApprovalFile::sign(&chain.governance(), subject, &self.identity, now())?;
        let mut signed = SignedApproval { rows, ..SignedApproval::new(approved, warnings) };
        // The node is asked before anything is written, so that its failure leaves no approval behind.
        signed.admit(chain, self.home)?;
        out.into_iter().try_for_each(|file| signed.write(file))?;
        Ok(signed)
    }
}

/// Adds a new validator to the allowlist of the node in `home`, and returns a message that explains how it is admitted.
fn admit(card: &Card, home: Option<&Path>) -> Result<String, Error> {
    let Some(home) = home.filter(|home| home.join("data/chain").exists()) else {
        return Ok("not yet. To let the new node connect, copy its descriptor into your node's HOME/peers/. It counts \
                   for 30 days from the file's modification time"
            .to_owned());
    };
    let folder = newcomers_folder(home);
    let _owner = OwnerGuard::new(folder.clone());
    FsDisk.create_dir_all_with_mode(&folder, 0o777).map_err(Error::file("create the directory", &folder))?;
    let path = folder.join(file_name(&card.validator.name, "card.json"));
    replace(&path, &member::card_json(card)?)?;
    Ok(format!("your node accepts the new node's connections for 30 days, while {} exists", path.display()))
}

/// Builds a file name from a validator's name, so that the name cannot point into another directory.
fn file_name(name: &str, ending: &str) -> PathBuf {
    format!("{}.{ending}", name.replace('/', "_")).into()
}
