//! The rules on the order and number of signatures and other list items in private data instructions. A transaction
//! that breaks them does not decode (rules P1, P5, P12 in `docs/internals/private-data.md`).

use super::TransactionBody;
use crate::codec::DecodeError;
use crate::instruction::Instruction;
use crate::private::STEP_SIGNATURES_MAX;

/// Rejects private data instructions whose lists are not in strictly ascending order, and more signatures
/// than one transaction may make the validators verify.
pub(super) fn check(body: &TransactionBody) -> Result<(), DecodeError> {
    let mut signatures = 0;
    for step in body.instructions.iter() {
        let is_sorted = match &step.instruction {
            Instruction::SetVaults { descriptor, .. } => descriptor.vaults.is_sorted_by(|a, b| a.key < b.key),
            Instruction::SetCollection { signatures, .. } => {
                signatures.is_sorted_by(|a, b| a.organisation < b.organisation)
            }
            Instruction::PutPrivate { receipts: signatures, .. }
            | Instruction::ErasePrivate { signatures, .. } => {
                signatures.is_sorted_by(|a, b| a.organisation < b.organisation)
            }
            _ => continue,
        };
        if !is_sorted {
            let problem = "the vault keys or the signers of a private data step must be distinct and in ascending order";
            return Err(DecodeError(problem.into()));
        }
        signatures += step.instruction.private_signatures();
    }
    if signatures > STEP_SIGNATURES_MAX {
        return Err(DecodeError(format!(
            "the private data steps carry {signatures} signatures, but the limit is {STEP_SIGNATURES_MAX}. Use several \
             transactions"
        )));
    }
    Ok(())
}
