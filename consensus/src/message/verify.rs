//! Stateless verification of messages: signatures, certificates and internal consistency. These checks need only the
//! epoch's context, so they can run outside the replica on any thread. Rules such as R47 are in
//! `docs/internals/protocol.md`.

use super::compact::check_proposal;
use super::context::{EpochContext, Invalid, MessageVerifier, Verified};
use super::view_change::HighestCertificates;
use super::{KeyCertificate, Message, NewView, Newest, Signed, ViewChange, ViewChangeClaims};
use quorate_types::crypto::{Domain, SignatureCheck, strict};

/// Verifies the epoch, signatures, certificates and internal consistency of a message.
///
/// This function needs no state of the replica, so it can run on any thread. It does not validate the transactions
/// of a proposed block.
///
/// # Errors
/// Returns the check that failed. [`Invalid::Epoch`] does not mean that the sender is faulty.
pub fn verify(message: Message, context: &EpochContext) -> Result<Verified<Message>, Invalid> {
    verify_by(message, context, strict)
}

/// Verifies a message like [`verify()`], but checks signatures with the function `check_signature`.
///
/// # Errors
/// Returns the check that failed. [`Invalid::Epoch`] does not mean that the sender is faulty.
pub fn verify_by(
    message: Message,
    context: &EpochContext,
    check_signature: SignatureCheck,
) -> Result<Verified<Message>, Invalid> {
    let context = &MessageVerifier { context, check_signature };
    match &message {
        Message::Proposal(proposal) => {
            check_proposal(&proposal.claim(), proposal.block.header(), &proposal.signature, context)?;
        }
        Message::Prepare(vote) => context.message(Domain::Prepare, vote.payload.epoch, vote)?,
        Message::Commit(vote) => context.message(Domain::Commit, vote.payload.epoch, vote)?,
        Message::Ask(ask) => context.message(Domain::Ask, ask.payload.epoch, ask)?,
        Message::Status(status) => context.message(Domain::Status, status.payload.epoch, status)?,
        Message::ViewChange(view_change) => verify_view_change(view_change, context)?,
        Message::NewView(new_view) => verify_new_view(new_view, context)?,
        Message::Suspect(suspect) => context.message(Domain::Suspect, suspect.payload.epoch, suspect)?,
        Message::Recall(recall) => context.message(Domain::Recall, recall.payload.epoch, recall)?,
        Message::Newest(newest) => verify_newest(newest, context)?,
        Message::Certificate(certificate) => {
            context.in_epoch(certificate.epoch)?;
            context.committed(certificate)?;
        }
    }
    Ok(Verified::vouched(message))
}

/// Verifies a response to a validator's request for the newest messages that it has signed (`Recall`),
/// including that the requester signed every message in the response (R47).
fn verify_newest(newest: &Signed<Newest>, context: &MessageVerifier<'_>) -> Result<(), Invalid> {
    let Newest { asker, recall, seen } = &newest.payload;
    context.message(Domain::Newest, recall.epoch, newest)?;
    let signers = [
        seen.proposal.as_ref().map(|claim| claim.signer),
        seen.prepare.as_ref().map(|vote| vote.signer),
        seen.commit.as_ref().map(|vote| vote.signer),
        seen.view_change.as_ref().map(|claims| claims.signer),
        seen.new_view.as_ref().map(|n| context.set.primary(n.contents.epoch, n.contents.view)),
    ];
    if signers.into_iter().flatten().any(|signer| signer != *asker) {
        return Err(Invalid::Contradiction(
            "the response to a validator's request for its own latest votes is invalid: it contains a \
             message that a different validator signed",
        ));
    }
    if let Some(claim) = &seen.proposal {
        context.message(Domain::Proposal, claim.payload.epoch, claim)?;
    }
    if let Some(vote) = &seen.prepare {
        context.message(Domain::Prepare, vote.payload.epoch, vote)?;
    }
    if let Some(vote) = &seen.commit {
        context.message(Domain::Commit, vote.payload.epoch, vote)?;
    }
    if let Some(claims) = &seen.view_change {
        context.message(Domain::ViewChange, claims.payload.epoch, claims)?;
    }
    if let Some(new_view) = &seen.new_view {
        context.in_epoch(new_view.contents.epoch)?;
        context.signed(Domain::NewView, *asker, &new_view.contents, &new_view.signature)?;
    }
    Ok(())
}

/// Checks that a ViewChange claims only certificates from views below its target, and is consistent
/// with the block from which this epoch starts (R18).
fn check_claims(claims: &ViewChangeClaims, context: &EpochContext) -> Result<(), Invalid> {
    context.in_epoch(claims.epoch)?;
    let committed = &claims.committed;
    if committed.view >= Some(claims.target) || claims.prepared.is_some_and(|p| p.view >= claims.target) {
        return Err(Invalid::Contradiction(
            "the ViewChange message is invalid: it claims a certificate from the view that it requests, \
             or from a later view",
        ));
    }
    let from_start = match committed.view {
        Some(_) => committed.height > context.start_height,
        None => {
            (committed.height, committed.block, committed.result)
                == (context.start_height, context.start_block, context.start_result)
        }
    };
    if from_start {
        Ok(())
    } else {
        Err(Invalid::Contradiction(
            "the ViewChange message is invalid: the committed block that it claims is neither the block \
             from which this epoch started nor a later one",
        ))
    }
}

/// Verifies a ViewChange, including that its attached certificates prove the highest prepared and committed
/// blocks that it claims (R24).
fn verify_view_change(view_change: &ViewChange, context: &MessageVerifier<'_>) -> Result<(), Invalid> {
    let claims = &view_change.claims.payload;
    check_claims(claims, context)?;
    context.message(Domain::ViewChange, claims.epoch, &view_change.claims)?;
    match (&view_change.committed, claims.committed.view) {
        (None, None) => {}
        (Some(c), _) if c.epoch == claims.epoch && claims.committed == c.into() => context.committed(c)?,
        _ => {
            return Err(Invalid::Contradiction(
                "the ViewChange message is invalid: its commit certificate is missing or does not match the \
                 committed block that it claims",
            ));
        }
    }
    match (&view_change.prepared, &claims.prepared) {
        (None, None) => {}
        (Some(p), Some(claim)) if p.vote.epoch == claims.epoch && *claim == p.into() => {
            context.prepared(p)?
        }
        _ => {
            return Err(Invalid::Contradiction(
                "the ViewChange message is invalid: its prepared certificate is missing or does not match \
                 the prepared block that it claims",
            ));
        }
    }
    Ok(())
}

/// Verifies a NewView. It needs ViewChange claims for its view from a quorum, and valid
/// certificates for their highest claim by view and height and for their highest commit (R24, R25).
fn verify_new_view(new_view: &NewView, context: &MessageVerifier<'_>) -> Result<(), Invalid> {
    let contents = &new_view.contents;
    context.in_epoch(contents.epoch)?;
    let primary = context.set.primary(contents.epoch, contents.view);
    context.signed(Domain::NewView, primary, contents, &new_view.signature)?;
    let view_changes = &contents.view_changes;
    if !view_changes.is_sorted_by(|a, b| a.signer < b.signer) || view_changes.len() < context.set.quorum().q()
    {
        return Err(Invalid::Contradiction(
            "the NewView message is invalid: it does not contain ViewChange messages from a quorum of \
             distinct validators in ascending order",
        ));
    }
    for one in view_changes.iter() {
        if one.payload.target != contents.view {
            return Err(Invalid::Contradiction(
                "the NewView message is invalid: it contains a ViewChange message for a different view",
            ));
        }
        check_claims(&one.payload, context)?;
        context.message(Domain::ViewChange, one.payload.epoch, one)?;
    }
    let Some(highest) = HighestCertificates::of(view_changes.iter().map(|one| &one.payload)) else {
        return Err(Invalid::Contradiction(
            "the NewView message is invalid: it contains no ViewChange messages",
        ));
    };
    check_key_certificate(&contents.key, &highest, context)?;
    match (&contents.committed, highest.committed.view) {
        (None, None) => Ok(()),
        (Some(c), _) if c.epoch == contents.epoch && highest.committed == c.into() => context.committed(c),
        _ => Err(Invalid::Contradiction(
            "the NewView message is invalid: it lacks the commit certificate for the highest committed \
             block that its ViewChange messages claim",
        )),
    }
}

/// Verifies that `key` proves the highest claim, by view and then height, of a NewView's ViewChange messages.
fn check_key_certificate(
    key: &KeyCertificate,
    highest: &HighestCertificates,
    context: &MessageVerifier<'_>,
) -> Result<(), Invalid> {
    let is_highest = key.block() == Some(highest.key);
    match key {
        KeyCertificate::EpochStart if highest.key.view.is_none() => Ok(()),
        KeyCertificate::Prepared(p) if is_highest && p.vote.epoch == context.epoch => context.prepared(p),
        KeyCertificate::Committed(c) if is_highest && c.epoch == context.epoch => context.committed(c),
        _ => Err(Invalid::Contradiction(
            "the NewView message is invalid: it lacks the most recent certificate, by view and then \
             height, that its ViewChange messages claim",
        )),
    }
}
