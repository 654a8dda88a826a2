//! Dispatches each kind of instruction to the function that executes it.

use super::{accounts, assets, contract_steps, data, governance_proposals, links, private_steps};
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::ids::AccountId;
use quorate_types::instruction::Instruction;
use quorate_types::private::{StorageClaim, commitment};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::state::{Asset, StateKey, StateValue};
use quorate_types::transaction::Transaction;
use quorate_types::validator::ValidatorSetChange;

/// Executes one instruction for the account `actor`.
#[allow(clippy::too_many_lines, reason = "one short arm for each instruction")]
pub(crate) fn execute_step(
    draft: &mut Draft<'_>,
    actor: AccountId,
    instruction: &Instruction,
    transaction: &Transaction,
) -> Outcome {
    match instruction {
        Instruction::RegisterOrganisation { organisation, name } => {
            accounts::register_organisation(draft, actor, *organisation, name)
        }
        Instruction::SetOrganisationStatus { organisation, status } => {
            accounts::set_organisation_status(draft, actor, *organisation, *status)
        }
        Instruction::RegisterAccount { account, organisation, roles } => {
            let is_signed = transaction.signers().any(|key| key.0 == account.0);
            accounts::register(draft, actor, *account, *organisation, *roles, is_signed)
        }
        Instruction::SetAccountKeys { account, keys, threshold } => {
            accounts::set_keys(draft, actor, *account, keys, *threshold)
        }
        Instruction::SetAccountRoles { account, roles } => {
            accounts::set_roles(draft, actor, *account, *roles)
        }
        Instruction::SetAccountStatus { account, status } => {
            accounts::set_status(draft, actor, *account, *status)
        }
        Instruction::SetAccountOrganisation { account, organisation } => {
            accounts::set_organisation(draft, actor, *account, *organisation, transaction)
        }
        Instruction::Transfer { to, asset, amount, memo: _ } => {
            assets::transfer(draft, actor, *to, *asset, *amount)
        }
        Instruction::CreateAsset { symbol, decimals, rules, supply_max, supply } => {
            let asset = Asset {
                issuer: Some(actor),
                symbol: symbol.clone(),
                decimals: *decimals,
                rules: *rules,
                supply_max: *supply_max,
                supply: *supply,
            };
            assets::create(draft, actor, asset)
        }
        Instruction::Mint { asset, to, amount } => assets::mint(draft, actor, *asset, *to, *amount),
        Instruction::Burn { asset, amount } => assets::burn(draft, actor, *asset, *amount),
        Instruction::FreezeHolder { asset, holder, frozen } => {
            assets::freeze_holder(draft, actor, *asset, *holder, *frozen)
        }
        Instruction::PutData { namespace, key, value } => data::put(draft, actor, *namespace, key, value),
        Instruction::DeleteData { namespace, key } => data::delete(draft, actor, *namespace, key),
        Instruction::TransferData { namespace, key, to } => {
            data::transfer(draft, actor, *namespace, key, *to)
        }
        Instruction::AnchorDocument { digest, size, metadata } => {
            data::anchor(draft, actor, *digest, *size, metadata)
        }
        Instruction::RequireBalance { account, asset, at_least } => {
            ensure(draft.amount(*account, *asset)? >= *at_least, ExecutionError::ConditionBalance)
        }
        Instruction::RequireData { namespace, key, digest } => data::require(draft, *namespace, key, *digest),
        Instruction::RequireHeightBelow { height } => {
            ensure(draft.height < *height, ExecutionError::ConditionHeight)
        }
        // Block validation has already verified the approvals of governance proposals.
        Instruction::SetParameters { parameters, rules, approvals: _ } => {
            draft.put(StateKey::Parameters, Some(StateValue::Parameters((**parameters).clone())))?;
            draft.put_rules(*rules)?;
            draft.emit(Event::ParametersSet { rules: *rules });
            Ok(())
        }
        Instruction::NameAdmin { account, approvals: _ } => accounts::name_admin(draft, actor, *account),
        Instruction::ChangeSeat { leaves, card, approvals: _, presence: _ } => {
            let change = ValidatorSetChange { leaves: *leaves, card: card.as_deref() };
            governance_proposals::change_validator_set(draft, change)
        }
        Instruction::RequireTimeBefore { time_ms } => {
            ensure(draft.timestamp_ms < *time_ms, ExecutionError::ConditionTime)
        }
        Instruction::RequireTimeFrom { time_ms } => {
            ensure(draft.timestamp_ms >= *time_ms, ExecutionError::ConditionTime)
        }
        Instruction::SetContracts { settings, approvals: _ } => {
            contract_steps::set_contracts(draft, *settings)
        }
        Instruction::LinkAddress { kind, id } => links::link(draft, actor, *kind, *id),
        Instruction::Ethereum { .. } | Instruction::CallContract { .. } => {
            contract_steps::run(draft, actor, instruction, transaction)
        }
        Instruction::RequirePrivate { collection, commitment } => {
            private_steps::require(draft, *collection, *commitment)
        }
        Instruction::SetVaults { descriptor, signature } => {
            private_steps::set_vaults(draft, descriptor, *signature)
        }
        Instruction::SetCollection { collection, terms, signatures } => {
            private_steps::set_collection(draft, actor, *collection, terms, signatures)
        }
        &Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms, ref receipts } => {
            let terms = private_steps::terms_of(draft, collection)?;
            let version = terms.version;
            let commitment = commitment(collection, written_by, digest);
            let claim = StorageClaim { collection, version, commitment, actor, replaces, until_ms };
            private_steps::check_receipts(draft, &terms, &claim, written_by, receipts)?;
            private_steps::append(draft, &claim, written_by, terms.lifetime_ms)
        }
        Instruction::ErasePrivate { collection, commitment, signatures } => {
            private_steps::erase(draft, *collection, *commitment, signatures)
        }
    }
}
