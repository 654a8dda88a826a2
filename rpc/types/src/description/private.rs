//! Explains the transaction steps (instructions) for private data to the people who sign them. The chain holds only a hash
//! (the *commitment*) of each private record. The contents stay in the *vaults* (record stores) of the organisations that
//! are members of the record's *collection*.

use super::quoted;
use quorate_types::private::{Terms, VaultSignature};
use quorate_types::{Instruction, TimestampMs};

/// Describes a transaction step (instruction) for private data, as the rest of a sentence that starts with
/// the account that it acts for.
pub(super) fn step(instruction: &Instruction) -> String {
    match instruction {
        Instruction::RequirePrivate { collection, commitment } => {
            format!("requires that the private record {commitment} of the collection {collection} is current")
        }
        Instruction::SetVaults { descriptor, .. } => {
            let vaults = descriptor
                .vaults
                .iter()
                .map(|vault| format!("{} at {}", vault.key, quoted(vault.address.as_bytes())));
            format!("sets the vaults of the organisation {} to [{}]", descriptor.organisation, list(vaults))
        }
        Instruction::SetCollection { collection, terms, .. } => {
            format!("sets the terms of the collection {collection} to {}", described(terms))
        }
        Instruction::PutPrivate { collection, written_by: writer, digest, replaces, receipts, .. } => {
            format!(
                "commits the private record {} that {writer} wrote into the collection {collection}{}, with storage \
             receipts of [{}]",
                quorate_types::private::commitment(*collection, *writer, *digest),
                replaces.map(|old| format!(" in place of the record {old}")).unwrap_or_default(),
                signers(receipts)
            )
        }
        Instruction::ErasePrivate { collection, commitment, signatures } => format!(
            "permanently erases the private record {commitment} of the collection {collection}, as agreed by [{}]",
            signers(signatures)
        ),
        _ => String::new(),
    }
}

fn described(terms: &Terms) -> String {
    let members = terms.members.iter().map(|member| {
        let right = if member.writes { "writes and reads" } else { "reads" };
        match member.since_ms {
            TimestampMs::ZERO => format!("{} {right} all records", member.organisation),
            since => format!("{} {right} records from {}", member.organisation, since.utc()),
        }
    });
    let lifetime = match terms.lifetime_ms {
        0 => "no expiry".to_owned(),
        ms => format!("expiry after {ms} ms"),
    };
    let name = quoted(terms.name.as_bytes());
    let members = list(members);
    let Terms { version, copies, erasers, .. } = terms;
    format!(
        "version {version} of {name}, in which [{members}], with copies {copies}, erasers {erasers} and {lifetime}"
    )
}

fn signers(signatures: &[VaultSignature]) -> String {
    list(signatures.iter().map(|signed| signed.organisation.to_string()))
}

fn list(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}
