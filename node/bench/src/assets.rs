//! The `asset` and `controlled` workloads: issues a new asset for each, and gives some to every sender.
//!
//! A controlled asset's issuer has powers over it, such as approving its holders, which every transfer must check.

use crate::accounts::Accounts;
use crate::error::BenchError;
use crate::options::Kind;
use crate::setup::{commit_steps, funding_account};
use crate::target_network::{Network, Node};
use quorate_platform::output::Output;
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::system_state::RegistrySettings;
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{LinkKind, asset_address};
use quorate_types::registry::RegistryCall;
use quorate_types::state::{AssetRules, Power, Roles, asset_id};
use quorate_types::{AccountId, Amount, AssetId, Digest, Instruction};
use std::sync::atomic::AtomicBool;

/// The amount that each sender gets. No run can use it up.
const SHARE: Amount = Amount(1 << 64);
/// The gas limit for approving one holder.
const APPROVAL_GAS: u64 = 80_000;

/// Issues an asset for each kind in the mix that needs one. The funding account is the issuer.
pub(crate) fn issue(
    mix: &[Kind],
    network: &Network,
    accounts: &Accounts,
    output: Output,
    stop: &AtomicBool,
) -> Result<Vec<(Kind, AssetId)>, BenchError> {
    let mut assets = Vec::new();
    for kind in [Kind::Asset, Kind::Controlled].into_iter().filter(|kind| mix.contains(kind)) {
        let (asset, create) = creation(network)?;
        let mut steps = vec![create];
        if kind == Kind::Controlled {
            check_version(network.first_node())?;
            steps.extend(controls(asset));
            steps.extend(accounts.0.iter().map(|holder| approval(asset, holder.address)));
        }
        let share = |to| Instruction::Transfer { to, asset, amount: SHARE, memo: Bytes::default() };
        steps.extend(accounts.0.iter().map(|holder| share(holder.address)));
        output.progress(&format!("issuing the asset {asset} to {} accounts", accounts.0.len()));
        commit_steps(network, steps, stop)?;
        assets.push((kind, asset));
    }
    Ok(assets)
}

/// Returns the id of a new asset, and the step that creates it.
fn creation(network: &Network) -> Result<(AssetId, Instruction), BenchError> {
    let issuer = network.funder_address();
    let account = funding_account(network)?;
    if !account.roles.has(Roles::ISSUER) {
        return Err(BenchError::Invalid(format!(
            "the funding account {issuer} cannot create the benchmark's asset, because it lacks the role issuer. \
             Pass an issuer's key with --key"
        )));
    }
    // The nonce makes the symbol differ from those of earlier runs.
    let symbol = Text::new(format!("BENCH{}", account.nonce.0))
        .map_err(|error| BenchError::Invalid(format!("cannot name the benchmark's asset: {}", error.0)))?;
    let asset = asset_id(issuer, &symbol);
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    // The supply is enough for 2^32 senders.
    let supply = Amount(SHARE.0 << 32);
    Ok((asset, Instruction::CreateAsset { symbol, decimals: 0, rules, supply_max: None, supply }))
}

/// Fails before protocol version 4, where the calls that add controls would have no effect.
fn check_version(node: &Node) -> Result<(), BenchError> {
    if node.client.ask(&RegistrySettings::new())?.value.installed {
        return Ok(());
    }
    Err(BenchError::Invalid(
        "--mix controlled needs protocol version 4. Upgrade the chain with `quorate validator upgrade`"
            .to_owned(),
    ))
}

/// Returns the steps that give a new asset's issuer all powers.
fn controls(asset: AssetId) -> [Instruction; 2] {
    let powers = vec![Power::Approve, Power::Pause, Power::Force, Power::Mint, Power::Freeze];
    [
        Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) },
        RegistryCall::ControlAsset(asset_address(asset), powers.into()).instruction(),
    ]
}

fn approval(asset: AssetId, holder: AccountId) -> Instruction {
    Operation::ApproveHolder { asset, holder, approved: true }.instruction_with_gas(Some(APPROVAL_GAS))
}
