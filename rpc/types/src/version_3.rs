//! Finds the parts of a transaction that need protocol version 3, so that a client can explain them before it signs.

use crate::key_signature::kind_label;
use quorate_types::codec::encode;
use quorate_types::crypto::KeyKind;
use quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3;
use quorate_types::{Instruction, PublicKey, TransactionBody};

/// The size of a transaction's list of witnesses (signatures) if only its sender signs it with Ed25519, in bytes. The list
/// has a length of 4 bytes, and the witness a tag byte and the signature.
const ONE_WITNESS_BYTES: usize = 4 + 65;

/// Describes the first feature of a transaction that needs protocol version 3, or returns `None` if it has
/// none.
///
/// This includes naming an ECDSA key. Earlier versions accept some such names as Ed25519 keys for which nobody can sign,
/// which would lock an account or its funds until the chain is upgraded.
#[must_use]
pub fn needs_version_3(
    body: &TransactionBody,
    signers: impl IntoIterator<Item = PublicKey>,
) -> Option<String> {
    let mut names: Vec<PublicKey> = signers.into_iter().collect();
    for step in body.instructions.iter() {
        match &step.instruction {
            Instruction::RegisterAccount { .. } | Instruction::SetAccountRoles { .. }
                if step.instruction.protocol_version() >= 3 =>
            {
                return Some("the role deployer".to_owned());
            }
            instruction if instruction.protocol_version() >= 3 => {
                let kind = serde_json::json!(instruction)["type"].take();
                return Some(format!("the instruction {}", kind.as_str().unwrap_or_default()));
            }
            Instruction::SetAccountKeys { keys, .. } => names.extend(keys.iter().map(|key| key.key)),
            Instruction::RegisterAccount { account, .. }
            | Instruction::Transfer { to: account, .. }
            | Instruction::Mint { to: account, .. } => names.push(PublicKey(account.0)),
            _ => {}
        }
    }
    if let Some(name) = names.into_iter().find(|name| KeyKind::of(*name) != KeyKind::Ed25519) {
        return Some(format!("the {} key {name}", kind_label(KeyKind::of(name))));
    }
    (encode(body).len() + ONE_WITNESS_BYTES > TRANSACTION_BYTES_BEFORE_V3)
        .then(|| format!("a transaction of more than {TRANSACTION_BYTES_BEFORE_V3} bytes"))
}

/// Checks that a chain with this protocol version supports `feature`, which is a result of [`needs_version_3`].
///
/// # Errors
/// Returns a message for the user if the version is below 3.
pub fn check_version_3(feature: &str, version: u16) -> Result<(), String> {
    if version >= 3 {
        return Ok(());
    }
    Err(format!(
        "{feature} needs protocol version 3, but the chain uses version {version}. Its validators can upgrade it with a \
         governance proposal"
    ))
}
