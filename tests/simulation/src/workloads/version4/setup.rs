//! Creates the parties and the assets, on the chain and in the model.

use super::model::{Asset, Model};
use super::operation::{ADMIN, CONTROLLED, ESCROW, ISSUER, PLAIN, WALLETS};
use super::sender::Sender;
use super::steps::{self, GAS, NAMES, RELAY, SYMBOLS, party, powers, transfer, typed};
use super::{APPROVE, FORCE, FREEZE, MINT, PAUSE, Random};
use crate::Result;
use crate::world::genesis::BALANCE;
use quorate_rpc_types::contract_calls::deployment;
use quorate_rpc_types::operations::Operation as Typed;
use quorate_types::codec::Text;
use quorate_types::contracts::LinkKind;
use quorate_types::state::{AssetRules, Roles};
use quorate_types::{Amount, AssetId, Digest, Instruction, Word};

/// The native account that has no other role at first.
pub(super) const INVESTOR: usize = 2;
/// The first balance of each party in an issued asset, and of each wallet in the native one.
const FUNDS: u128 = 1_000;
const SUPPLY: u128 = 10_000;
const SUPPLY_MAX: u128 = 11_000;

/// Returns the model of the new assets. One controlled asset has all powers, and the other has random rules and powers.
pub(super) fn create_assets(sender: &mut Sender, random: &mut Random) -> Result<Model> {
    let all_rules = AssetRules { mint: true, burn: true, freeze: true };
    let some_powers = random.below(32) as u8;
    let some_rules = AssetRules { mint: some_powers & MINT != 0, burn: random.one_in(3), freeze: true };
    let assets = [
        create_parties(sender)?,
        issue(sender, PLAIN, all_rules, None)?,
        issue(sender, CONTROLLED[0], all_rules, Some(APPROVE | PAUSE | FORCE | MINT | FREEZE))?,
        issue(sender, CONTROLLED[1], some_rules, Some(some_powers))?,
    ];
    let mut model = Model { assets, ..Model::default() };
    model.is_issuer[ISSUER] = true;
    Ok(model)
}

/// Links the native accounts, deploys the contract and funds the wallets. Returns the model of the native asset.
fn create_parties(sender: &mut Sender) -> Result<Asset> {
    let roles = Roles::ADMIN | Roles::MEMBER | Roles::DEPLOYER;
    let mut steps = vec![
        Instruction::SetAccountRoles { account: party(ADMIN), roles },
        deployment(RELAY, Word::ZERO, Amount(0), GAS)?,
    ];
    let mut native = Asset::default();
    for number in [ADMIN, ISSUER, INVESTOR] {
        steps.push(Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(party(number).0) });
        native.holders[number].balance = BALANCE;
    }
    for number in WALLETS {
        steps.push(transfer(AssetId::NATIVE, party(number), FUNDS));
        native.holders[ADMIN].balance -= FUNDS;
        native.holders[number].balance = FUNDS;
    }
    sender.require(&[NAMES[ADMIN]], steps)?;
    Ok(native)
}

/// Issues an asset, which is controlled if it has powers, and pays each party.
fn issue(sender: &mut Sender, number: usize, rules: AssetRules, controls: Option<u8>) -> Result<Asset> {
    let asset = steps::asset(number)?;
    let mut model = Asset {
        supply: SUPPLY,
        cap: SUPPLY_MAX,
        is_burnable: rules.burn,
        is_controlled: controls.is_some(),
        office: ISSUER,
        powers: controls.unwrap_or(MINT | FREEZE),
        ..Asset::default()
    };
    let symbol = Text::new(SYMBOLS[number])?;
    let supply_max = Some(Amount(SUPPLY_MAX));
    let mut steps = vec![
        Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max, supply: Amount(SUPPLY) },
        Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) },
    ];
    if model.is_controlled {
        steps.push(typed(&Typed::ControlAsset { asset, powers: powers(model.powers)? }));
    }
    model.holders[ISSUER].balance = SUPPLY;
    for number in 0..ESCROW {
        if model.powers & APPROVE != 0 {
            steps.push(typed(&Typed::ApproveHolder { asset, holder: party(number), approved: true }));
            model.holders[number].is_listed = true;
        }
        steps.push(transfer(asset, party(number), FUNDS));
        model.holders[ISSUER].balance -= FUNDS;
        model.holders[number].balance += FUNDS;
    }
    sender.require(&[NAMES[ISSUER]], steps)?;
    Ok(model)
}
