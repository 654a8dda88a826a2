//! Finds common mistakes before a transaction is signed, and the causes of failed contract calls.
//!
//! A lookup that fails counts as no finding, because the node reports its problem when it gets the transaction. The
//! exception is `check_closures`, which returns the error.

use super::control_failures;
use crate::contract_output::{missing_function, revert_text};
use crate::error::{Error, reject};
use crate::links::{name, unlinked_asset, unlinked_receiver};
use crate::reads::has_code;
use crate::receipts::failure_with_advice;
use crate::session::Session;
use quorate_abi::Abi;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::ReceiptView;
use quorate_rpc_client::types::contract_calls::{
    ESTIMATED_GAS, created_address, factory_grant, revert_data, tokens_needing_a_link,
};
use quorate_rpc_client::types::contracts::{AnyAddress, ContractRead, ContractSettingsOf, EthereumAddress};
use quorate_rpc_client::types::operations::{explain_service_failure, explain_system_failure};
use quorate_rpc_client::types::system_state::RegistrySettings;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{CREATE2_FACTORY, ContractMode, ESCROW, REGISTRY};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::{AccountId, AssetId, Instruction, Step, Word};

/// Rejects a transfer of the native asset to a contract, which would fail with `not_permitted`.
pub(super) fn check_transfers(node: &Client, steps: &[Step]) -> Result<(), Error> {
    for step in steps {
        if let Instruction::Transfer { to, asset, .. } = &step.instruction
            && *asset == AssetId::NATIVE
            && let Some(address) = to.wallet_address()
            && has_code(node, address, At::Latest) == Some(true)
        {
            return reject(format!(
                "cannot transfer the native unit to {0}, because it is a contract and a transfer would run none of its \
                 code. Use `quorate tx call --to {0} --value AMOUNT`",
                address.checksummed()
            ));
        }
    }
    Ok(())
}

/// Asks before a step closes an account that can hold the tokens of contracts, because the chain does not see those balances.
pub(super) fn check_closures(session: &Session, steps: &[Step]) -> Result<(), Error> {
    let is_linked = |account| {
        let found = session.find(EthereumAddress::new(AnyAddress::Account(account)));
        found.map(|found| found.is_some_and(|found| found.linked))
    };
    for step in steps {
        if let Instruction::SetAccountStatus { account, status: AccountStatus::Closed } = step.instruction
            && (account.wallet_address().is_some() || is_linked(account)?)
        {
            let warning =
                format!("if {} holds tokens of a contract, closing it locks them for ever", name(account));
            session.user.confirm_risk(&warning, "Close it anyway?")?;
        }
    }
    Ok(())
}

/// Rejects a call to an address without code, because the EVM lets it succeed and transfers its value. The user can override this
/// with an explicit gas limit. Every call of a ledger asset's ERC-20 address is checked, but of the other calls only the first,
/// because it can create the contracts that the later ones call.
pub(super) fn check_callee(node: &Client, steps: &[Step]) -> Result<(), Error> {
    for token in tokens_needing_a_link(steps, |gas| gas == ESTIMATED_GAS) {
        if has_code(node, token, At::Latest) == Some(false) {
            return reject(unlinked_asset(token));
        }
    }
    let first = steps.iter().map(|step| &step.instruction).find(|step| step.gas_limit().is_some());
    let Some(Instruction::CallContract { address, gas: ESTIMATED_GAS, .. }) = first else { return Ok(()) };
    // Ethereum's precompiled contracts have these addresses, and no code.
    let is_precompile = matches!(Word::from(*address).to_u128(), Some(0x01..=0x11 | 0x100));
    if is_precompile || address.is_asset() || has_code(node, *address, At::Latest) != Some(false) {
        return Ok(());
    }
    if matches!(*address, ESCROW | REGISTRY) {
        return reject(
            "protocol version 4 installs its contracts in the block after the vote, which does not exist yet. Send any other \
             transaction, and try again",
        );
    }
    reject(format!(
        "there is no contract at {}, so the call would run no code. Check the address and --rpc, or pay an account with \
         `quorate tx transfer`. To send the call anyway, give a gas limit",
        address.checksummed()
    ))
}

/// Rejects a transaction whose simulation gives something to the CREATE2 factory, which can never use it.
pub(super) fn check_grants(receipt: &ReceiptView) -> Result<(), Error> {
    let Some(what) = factory_grant(receipt) else { return Ok(()) };
    reject(format!(
        "the transaction was not sent, because it would give {what} to the CREATE2 factory forever. The factory is the \
         constructor's msg.sender, so let the constructor take the owner as an argument, or deploy from an Ethereum \
         wallet. To send it anyway, give a gas limit"
    ))
}

/// Returns the error of a failed receipt, with the contract's message or revert data, or else with the likely cause.
pub(super) fn failure_of(
    node: &Client,
    sender: AccountId,
    steps: &[Step],
    receipt: &ReceiptView,
    abi: Option<&Abi>,
) -> String {
    if let Some(cause) = explain_service_failure(steps, receipt) {
        return cause;
    }
    let empty = Abi::default();
    let abi = abi.unwrap_or(&empty);
    let details = revert_data(receipt).map(|data| format!(" with {}", revert_text(data, abi)));
    let reason = receipt.error.map_or_else(|| "no reason given".to_owned(), failure_with_advice)
        + &details.unwrap_or_default();
    let meaning = explain_system_failure(steps, receipt).map(|meaning| format!(": {meaning}"));
    let reason = reason + &meaning.unwrap_or_default();
    let is_unexplained = matches!(receipt.error, Some(ExecutionError::Reverted | ExecutionError::Halted))
        && revert_data(receipt).is_none();
    let step = failed_step(steps, receipt).filter(|_| is_unexplained);
    let cause = step.and_then(|step| cause(node, step.actor.unwrap_or(sender), &step.instruction, abi));
    let cause = cause.or_else(|| match &step?.instruction {
        Instruction::CallContract { address, input, .. }
            if receipt.error == Some(ExecutionError::Reverted) && *address != CREATE2_FACTORY =>
        {
            missing_function(node, *address, input)
        }
        _ => None,
    });
    let cause = cause.or_else(|| {
        let step = failed_step(steps, receipt)?;
        control_failures::explain(node, step.actor.unwrap_or(sender), &step.instruction, receipt.error?)
    });
    match cause.or_else(|| unlinked_receiver(node, revert_data(receipt)?, At::Latest)) {
        Some(cause) => format!("{reason}. {cause}"),
        None => reason,
    }
}

fn failed_step<'a>(steps: &'a [Step], receipt: &ReceiptView) -> Option<&'a Step> {
    steps.get(usize::from(receipt.instruction?))
}

/// Returns the sentence that follows the cause of a failed simulation, with its leading full stop.
pub(super) fn simulation_advice(steps: &[Step], receipt: &ReceiptView) -> &'static str {
    match failed_step(steps, receipt).map(|step| &step.instruction) {
        _ if receipt.error == Some(ExecutionError::InsufficientBalance) => {
            ". Check the amount and the sender's balance"
        }
        // The commands that call system contracts have no option for a gas limit.
        Some(Instruction::CallContract { address, .. }) if Abi::built_in(*address).is_some() => "",
        _ => ". If it can succeed later, give a gas limit to skip the simulation",
    }
}

/// Explains a call that failed without revert data, from the node's latest state.
fn cause(node: &Client, actor: AccountId, call: &Instruction, abi: &Abi) -> Option<String> {
    let Instruction::CallContract { address, input, .. } = call else { return None };
    if node.account(address.account()).is_ok_and(|account| account.status == AccountStatus::Frozen) {
        return Some(format!(
            "The contract {} is frozen, so it can only be read. Ask a chain admin to unfreeze it",
            address.checksummed()
        ));
    }
    let created = created_address(call)?;
    if has_code(node, created, At::Latest)? {
        return Some(format!(
            "The contract {} exists already, so choose another salt",
            created.checksummed()
        ));
    }
    let needs_role = node.ask(&ContractSettingsOf::new()).ok()?.value.mode == ContractMode::Deployers;
    if needs_role && !node.account(actor).ok()?.roles.has(Roles::DEPLOYER) {
        return Some(format!(
            "The account {} lacks the role deployer. Ask a chain admin to grant it",
            name(actor)
        ));
    }
    let limit = node.ask(&RegistrySettings::new()).ok()?.value.code_bytes_max as usize;
    // The factory's input is a 32-byte salt followed by the init code, which may be twice as large as the code (EIP-3860).
    let init_code = input.get(32..)?;
    if init_code.len() > 2 * limit {
        return Some(format!(
            "The init code has {} bytes, but this chain allows {}. Enable the optimiser, or split the contract",
            init_code.len(),
            2 * limit
        ));
    }
    let data =
        constructor_error(node, call).map(|data| format!(", by reverting with {}", revert_text(&data, abi)));
    let cause = data.unwrap_or_else(|| format!(", or returned more than {limit} bytes of code"));
    Some(format!("The constructor failed{cause}. Check its arguments and the value"))
}

/// Runs a deployment's init code, which follows a 32-byte salt, by itself. The CREATE2 factory does not pass on its revert data.
fn constructor_error(node: &Client, deployment: &Instruction) -> Option<Vec<u8>> {
    let Instruction::CallContract { input, value, .. } = deployment else { return None };
    let mut request = ContractRead::new(CREATE2_FACTORY, Bytes::new(input.get(32..)?.to_vec()).ok()?);
    (request.address, request.from, request.value) = (None, Some(CREATE2_FACTORY), *value);
    let result = node.ask(&request).ok()?;
    (!result.success && !result.output.is_empty()).then(|| result.output.to_vec())
}

/// Returns a warning if a transaction instruction removes roles (permissions) from an account, because a user
/// who adds one role can forget to repeat the others.
pub(super) fn lost_roles(node: &Client, step: &Step) -> Option<String> {
    let Instruction::SetAccountRoles { account, roles } = &step.instruction else { return None };
    let before = node.account(*account).ok()?.roles;
    let lost: Vec<_> = (before | *roles).differing(*roles).names().collect();
    (!lost.is_empty()).then(|| {
        format!(
            "warning: the new roles replace the old ones, so {} loses: {}",
            name(*account),
            lost.join(", ")
        )
    })
}
