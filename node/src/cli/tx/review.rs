//! Describes the contract calls and deployments in a transaction file, with the signer's own ABIs and artifacts.

use crate::cli::abi_files::AbiFiles;
use crate::cli::contract_output::abi_at;
use crate::error::CliError;
use quorate_abi::{Abi, Artifact};
use quorate_rpc_client::types::contract_calls::created_address;
use quorate_types::{Address, Instruction, Step};

/// Returns one sentence or two for each transaction step (instruction) that calls or deploys a contract.
pub(super) fn contract_steps(steps: &[Step], files: &AbiFiles) -> Result<Vec<String>, CliError> {
    let (abi, artifacts) = (files.read()?, files.artifacts());
    let describe = |step: &Step| {
        let Instruction::CallContract { address, input, .. } = &step.instruction else { return None };
        let Some(created) = created_address(&step.instruction) else {
            return call(*address, input, &abi, files.is_given());
        };
        Some(format!(
            "the call to the CREATE2 factory deploys a contract at {}. {}",
            created.checksummed(),
            init_code(input.get(32..)?, &artifacts)
        ))
    };
    Ok(steps.iter().filter_map(describe).collect())
}

fn call(address: Address, input: &[u8], abi: &Abi, is_given: bool) -> Option<String> {
    let source = if address.is_asset() { "the asset's ERC-20 interface" } else { "your ABI" };
    let callee = address.checksummed();
    match abi_at(address, abi).decode_call(input) {
        Some(call) => Some(format!("according to {source}, the call to {callee} is {call}")),
        None => (!input.is_empty() && (is_given || address.is_asset()))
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
