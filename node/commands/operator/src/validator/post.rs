//! `quorate validator post`, and the posting of governance approvals on the chain's *board*, where any account can publish
//! messages. A `Subject` is a proposal without its signatures, and a `Seat` proposal changes the validator set.

use super::approval::{ApprovalFile, SignedApproval, read};
use super::collected::CollectedApprovals;
use super::posted::{as_file, read_board};
use super::submission::how_to_submit;
use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::{NodeAddress, Poster, Session, Terminal, UnlockArgs, commit};
use quorate_governance::{ChainState, Reachability};
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, command_line, table};
use quorate_rpc_client::types::board::{Listing, Topic};
use quorate_rpc_client::types::proposals::{Subject, encode_post};
use quorate_types::decision::{APPROVAL_MS, Approval, GovernanceProposal};
use quorate_types::{Instruction, TimestampMs};
use serde_json::json;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub struct PostArgs {
    /// The approval file (NAME.yes).
    file: PathBuf,
    /// The key file of any account, whose quota pays for the post.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Your validator's node directory. If the proposal adds a validator, that node starts to accept its connections.
    #[arg(long, value_name = "DIR")]
    home: Option<PathBuf>,
    /// Post the approval that completes a quorum although this validator is outdated or not connected. Repeat the option for
    /// several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn post(args: &PostArgs, output: Output) -> Result<(), Error> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let key = UnlockArgs::default().open(&args.key)?;
    let file = read(&args.file, &chain).map_err(|error| {
        Error::Usage(format!("`post` needs an approval file (NAME.yes) from `approve` or `sign`: {error}"))
    })?;
    let approved = ApprovalFile { is_posted: true, ..file };
    let posting = Posting { session: &session, chain: &chain, key: &key, without: &args.without };
    posting.post_all(&args.file, &approved)?;
    let mut signed = SignedApproval::new(approved, Vec::new());
    signed.admit(&chain, args.home.as_deref())?;
    report_posted(&session, &chain, &signed, None, output)
}

/// Prints the state of the proposal whose approval has been posted. If it has a quorum, `submitter` submits it first.
pub(crate) fn report_posted(
    session: &Session,
    chain: &ChainState,
    signed: &SignedApproval,
    submitter: Option<&OpenKey>,
    output: Output,
) -> Result<(), Error> {
    let proposal = &signed.approved.instruction;
    let decided = CollectedApprovals::collect(session, chain, proposal, &[], Some(signed))?;
    let (Some(subject), Some(decided)) = (Subject::of(proposal), decided) else {
        return reject("this is not an approval of a governance proposal");
    };
    let mut rows = vec![("proposal", subject.short_id(chain.id))];
    rows.extend(decided.rows(chain)?);
    rows.extend(signed.rows.iter().filter(|(name, _)| *name == "admitted").cloned());
    let mut json = decided.json();
    json["id"] = json!(subject.id(chain.id));
    json["file"] = json!(signed.file);
    json["validator"] = json!(signed.approved.validator);
    json["warnings"] = json!(signed.warnings);
    json["applied"] = json!(false);

    let mut text = format!("{}\nThe approval is on the chain's board.\n", table(&rows));
    if let Instruction::ChangeSeat { card: Some(card), .. } = proposal {
        let name = &*card.validator.name;
        let options = command_line(&signed.start_with);
        text += &format!(
            "Send genesis.json to {name}, which starts its node with:\n  quorate node --home DIR {options}\n"
        );
    }
    text += &match (decided.complete(), submitter) {
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key))
            if !matches!(instruction, Instruction::ChangeSeat { .. })
                && decided.check_releases(chain, &[]).is_ok() =>
        {
            let committed = commit(session, key.public().into(), std::slice::from_ref(key), instruction)?;
            json["applied"] = json!(true);
            format!("A quorum has approved, and the proposal was applied at height {}.", committed.height)
        }
        (Ok(instruction), _) => how_to_submit(chain, &instruction, false)?,
    };
    Ok(output.answer(&text, &json)?)
}

/// An account that posts approvals.
pub(crate) struct Posting<'a> {
    pub session: &'a Session,
    pub chain: &'a ChainState,
    /// The key of the account that sends the posts.
    pub key: &'a OpenKey,
    /// The names of the validators that may be outdated or not connected.
    pub without: &'a [String],
}

impl Posting<'_> {
    /// Posts an approval that has just been signed.
    pub(crate) fn post_own(&self, signed: &mut SignedApproval) -> Result<(), Error> {
        self.post_all(Path::new("your approval"), &signed.approved)?;
        signed.approved.is_posted = true;
        Ok(())
    }

    fn post_all(&self, path: &Path, file: &ApprovalFile) -> Result<(), Error> {
        let subject =
            Subject::of(&file.instruction).ok_or_else(|| Error::in_file(path, "this is not an approval"))?;
        self.check_quorum(subject, path, file)?;
        file.approvals(self.chain, path)?.iter().try_for_each(|approval| self.post(subject, approval))
    }

    /// Fails if this post may complete the proposal's quorum while submitting it would be unsafe, because anybody could then
    /// submit it.
    fn check_quorum(&self, subject: Subject<'_>, path: &Path, file: &ApprovalFile) -> Result<(), Error> {
        let (proposals, is_whole_board) = read_board(self.session)?;
        let posted = proposals.into_iter().find(|one| Subject::of(&one.instruction) == Some(subject));
        let mut files = vec![(path.to_owned(), file.clone())];
        files.extend(posted.map(|proposal| as_file(self.chain, proposal)));
        let decided = CollectedApprovals::of(self.chain, &files)?;
        let completion = match decided.complete() {
            Ok(_) => "it completes a quorum",
            Err(_) if is_whole_board => return Ok(()),
            Err(_) => "the board is too full to tell whether it completes a quorum",
        };
        let obstacle = match subject {
            // Only the new validator can submit its admission, and `join` checks it.
            Subject::Decision(GovernanceProposal::Seat(change)) if change.card.is_some() => None,
            Subject::Decision(GovernanceProposal::Seat(change)) => {
                self.chain.governance().missing_quorum(change, &Reachability::ask(self.chain)?.reports)?
            }
            _ => decided.release_obstacle(self.chain, self.without)?,
        };
        obstacle.map_or(Ok(()), |why| {
            reject(format!(
                "the approval was not posted, because {completion}, which any account could submit, and {why}"
            ))
        })
    }

    /// Posts one approval, and deletes the account's earlier posts that are no longer valid.
    fn post(&self, subject: Subject<'_>, approval: &Approval) -> Result<(), Error> {
        let Some(validator) = self.chain.set.get(approval.seat) else {
            return reject("the approval is not by a current validator");
        };
        let bytes = encode_post(validator.identity, subject, approval);
        let governance = self.chain.governance();
        if !governance.is_valid_post(&bytes, now())? {
            return reject(format!(
                "the approval of {} was not posted, because it is not valid now. It is over 30 days old or dated in the \
                 future, or a proposal has been applied since. That member must approve again",
                &*validator.name
            ));
        }
        let poster = Poster::new(self.session, self.key, Topic::governance());
        let is_obsolete = |listing: &Listing| match poster.read(listing)? {
            Some(post) => Ok(!governance.is_valid_post(&post, now()).map_err(Error::from)?),
            None => Ok(true),
        };
        let expires_ms = TimestampMs(approval.time_ms.0.saturating_add(APPROVAL_MS));
        Ok(poster.post(&bytes, expires_ms, &is_obsolete)?)
    }
}
