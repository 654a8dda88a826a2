//! Describes steps before they are signed. Contract calls are decoded with the signer's own ABIs and artifacts.

use super::checks::lost_roles;
use crate::amounts::Units;
use crate::contract_output::abi_at;
use crate::error::Error;
use crate::links::name;
use crate::sdk::{explain_refusal, run};
use crate::session::Session;
use quorate_abi::{Abi, Artifact};
use quorate_rpc_client::types::amount::Unit;
use quorate_rpc_client::types::contract_calls::created_address;
use quorate_types::state::asset_id;
use quorate_types::{AccountId, Address, Instruction, Step};

/// Refuses steps whose payee may be unable to spend. Do this before showing the steps, because they would show a mistyped address
/// with a valid checksum, which invites the user to paste it.
pub(super) fn check_payees<'a>(
    session: &Session,
    steps: impl IntoIterator<Item = &'a Step>,
) -> Result<(), Error> {
    run(session.sdk()?.check_payees(&Vec::from_iter(steps))).map_err(explain_refusal)
}

/// Checks the payees of the steps of `sender`, and tells the user what the steps move, create or take away.
pub(super) fn announce(
    session: &Session,
    units: &Units,
    sender: AccountId,
    steps: &[Step],
) -> Result<(), Error> {
    check_payees(session, steps)?;
    let effect = |step| moves(step, sender, units).or_else(|| lost_roles(&session.node, step));
    steps.iter().filter_map(effect).for_each(|text| session.user.progress(&text));
    Ok(())
}

/// Describes a transaction step (instruction) that transfers, mints or burns an amount, creates an asset or
/// deploys a contract. Returns `None` for any other step, including a contract call that sends value.
fn moves(step: &Step, account: AccountId, units: &Units) -> Option<String> {
    let actor = step.actor.unwrap_or(account);
    Some(match &step.instruction {
        Instruction::Transfer { to, asset, amount, .. } => {
            format!("transferring {} from {} to {}", units.exactly(*asset, *amount), name(actor), name(*to))
        }
        Instruction::Mint { asset, to, amount } => {
            format!("minting {} for {}", units.exactly(*asset, *amount), name(*to))
        }
        Instruction::Burn { asset, amount } => {
            format!("burning {} held by {}", units.exactly(*asset, *amount), name(actor))
        }
        Instruction::CreateAsset { symbol, decimals, supply, .. } => {
            let unit = Unit::new(symbol, *decimals);
            let id = asset_id(actor, symbol);
            let supply = unit.count(*supply);
            format!(
                "creating the asset {} with the id {id}, and giving {supply} to {}",
                unit.symbol,
                name(actor)
            )
        }
        call => format!("deploying a contract at {}", created_address(call)?.checksummed()),
    })
}

/// Returns one sentence or two for each transaction step (instruction) that calls or deploys a contract.
pub(super) fn contract_steps(steps: &[Step], abi: Option<&Abi>, artifacts: &[Artifact]) -> Vec<String> {
    let describe = |step: &Step| {
        let Instruction::CallContract { address, input, .. } = &step.instruction else { return None };
        let Some(created) = created_address(&step.instruction) else {
            return call(*address, input, abi.unwrap_or(&Abi::default()), abi.is_some());
        };
        Some(format!(
            "the call to the CREATE2 factory deploys a contract at {}. {}",
            created.checksummed(),
            // The init code follows a 32-byte salt.
            init_code(input.get(32..)?, artifacts)
        ))
    };
    steps.iter().filter_map(describe).collect()
}

fn call(address: Address, input: &[u8], abi: &Abi, is_given: bool) -> Option<String> {
    let is_built_in = Abi::built_in(address).is_some();
    let source = if is_built_in { "its built-in interface" } else { "your ABI" };
    let callee = address.checksummed();
    match abi_at(address, abi).decode_call(input) {
        Some(call) => Some(format!("according to {source}, the call to {callee} is {call}")),
        None => (!input.is_empty() && (is_given || is_built_in))
            .then(|| format!("warning: the call to {callee} matches no function of {source}")),
    }
}

fn init_code(code: &[u8], artifacts: &[Artifact]) -> String {
    if artifacts.is_empty() {
        return "To check its init code and arguments, give the contract's artifact with --abi".to_owned();
    }
    let found = artifacts.iter().find_map(|one| Some((&one.abi, code.strip_prefix(&one.bytecode[..])?)));
    match found.map(|(abi, arguments)| abi.decode_constructor(arguments)) {
        Some(Some(call)) => format!("Its init code matches your artifact, and runs {call}"),
        Some(None) => {
            "Warning: its init code starts with your artifact's, but the rest does NOT match the constructor's parameters"
                .to_owned()
        }
        None => "Warning: its init code does NOT match your artifact".to_owned(),
    }
}
