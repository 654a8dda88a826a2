//! Signs vault descriptors (lists of vault keys and addresses) and the terms (members and rules) of private
//! data collections with an organisation's identity key.

use crate::error::{Error, ErrorKind};
use crate::host::Signer;
use quorate_rpc_types::steps::sort_list;
use quorate_types::crypto::{Domain, KeyKind, signed_bytes};
use quorate_types::private::{Terms, TermsSignature, VaultDescriptor};
use quorate_types::{ChainId, CollectionId, Instruction, OrganisationId, Signature, Step, TimestampMs};

/// Signs a vault descriptor, which lists the keys and addresses of an organisation's private data vaults in
/// any order, and returns the `set_vaults` transaction step. This needs no node.
///
/// Every listed key can read your records. Take the keys from your own configuration, and never from a node's response.
///
/// # Errors
/// Fails if `identity` is not the identity key of the descriptor's organisation, or if the signer fails.
pub async fn sign_vaults(
    chain: ChainId,
    mut descriptor: VaultDescriptor,
    identity: &dyn Signer,
) -> Result<Step, Error> {
    if identity.public_key().0 != descriptor.organisation.0 {
        return Err(Error::invalid(format_args!(
            "the key {} is not the identity key of the organisation {}",
            identity.public_key(),
            descriptor.organisation
        )));
    }
    sort_list(&mut descriptor.vaults, |vault| vault.key);
    if !descriptor.vaults.is_sorted_by(|a, b| a.key < b.key) {
        return Err(Error::invalid("the descriptor lists a vault key twice"));
    }
    let message = signed_bytes(Domain::Vaults, chain, &descriptor);
    let signature = sign(identity, message, |signature| descriptor.verify(chain, signature)).await?;
    Ok(Instruction::SetVaults { descriptor, signature }.into())
}

/// Signs the terms (members and rules) of a private data collection, whose members can be in any order, and
/// returns the collection's id with the signature. This needs no node. Pass the id and all signatures to
/// [`steps::set_collection`](crate::steps::set_collection).
///
/// `collection` is `None` for version 1, whose hash is the id. Confirm each member's id with that member before you
/// sign, because chain admins choose the display names. Every listed member will read records, so never copy the
/// members from a node's response without checking each one.
///
/// # Errors
/// Fails if the terms are invalid or do not fit `collection`, or if the signer fails.
pub async fn sign_terms(
    chain: ChainId,
    collection: Option<CollectionId>,
    terms: &Terms,
    identity: &dyn Signer,
) -> Result<(CollectionId, TermsSignature), Error> {
    let mut terms = terms.clone();
    sort_list(&mut terms.members, |member| member.organisation);
    // Only the chain can compare `since_ms` with the block time.
    terms
        .check(TimestampMs(u64::MAX))
        .map_err(|error| Error::invalid(format_args!("invalid terms: {error}")))?;
    let id = match (terms.version, collection) {
        (1, Some(id)) if id != terms.id() => {
            return Err(Error::invalid(format_args!(
                "these version 1 terms do not create the collection {id}"
            )));
        }
        (1, _) => terms.id(),
        (_, id) => id.ok_or_else(|| Error::invalid("terms after version 1 need the collection's id"))?,
    };
    let organisation = OrganisationId(identity.public_key().0);
    let signed = |signature| TermsSignature { organisation, signature };
    let message = signed_bytes(Domain::Terms, chain, &(id, &terms));
    let signature = sign(identity, message, |signature| terms.verify(chain, id, &signed(*signature))).await?;
    Ok((id, signed(signature)))
}

async fn sign(
    identity: &dyn Signer,
    message: Vec<u8>,
    is_valid: impl Fn(&Signature) -> bool + Send,
) -> Result<Signature, Error> {
    let key = identity.public_key();
    if KeyKind::of(key) != KeyKind::Ed25519 {
        return Err(Error::invalid(format_args!(
            "{key} cannot be an identity key, because it is not an Ed25519 key"
        )));
    }
    identity.sign(vec![message]).await?.pop().filter(is_valid).ok_or_else(|| {
        Error::new(ErrorKind::Signer, format_args!("the signer did not return a valid signature by {key}"))
    })
}
