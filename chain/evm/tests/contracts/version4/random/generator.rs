//! Chooses operations. It prefers entitled actors and amounts at a limit, so that most refusals have a single cause.

use super::Random;
use super::model::Model;
use super::operation::{Kind::*, *};

const STEPS_PER_TRANSACTION: usize = 4;

/// Every kind of operation with its relative frequency.
pub(super) const WEIGHTS: [(Kind, usize); 22] = [
    (Transfer, 14),
    (Allow, 5),
    (TransferFrom, 6),
    (Mint, 8),
    (Burn, 5),
    (Freeze, 4),
    (List, 5),
    (Pause, 3),
    (Force, 5),
    (Delegate, 6),
    (Renounce, 1),
    (Offer, 1),
    (Accept, 1),
    (SetRole, 2),
    (SetStatus, 2),
    (CreateHold, 14),
    (Claim, 3),
    (Release, 3),
    (Refund, 3),
    (Pay, 7),
    (Seize, 4),
    (Forget, 5),
];

fn kind(random: &mut Random) -> Kind {
    let mut ticket = random.below(WEIGHTS.iter().map(|(_, weight)| weight).sum());
    for (kind, weight) in WEIGHTS {
        if ticket < weight {
            return kind;
        }
        ticket -= weight;
    }
    unreachable!("the ticket is below the sum of the weights")
}

/// Returns an existing hold, which usually is in the state that the operation needs.
fn existing_hold(random: &mut Random, model: &Model, kind: Kind) -> Option<HoldTerms> {
    let takes_any = random.one_in(5);
    let fitting = model.holds.iter().filter(|(terms, hold)| match kind {
        _ if takes_any => true,
        Forget => hold.remaining == 0,
        Pay => hold.remaining > 0 && hold.decision.is_some(),
        Seize => hold.remaining > 0 && CONTROLLED.contains(&terms.asset),
        _ => hold.remaining > 0 && hold.decision.is_none(),
    });
    let fitting: Vec<_> = fitting.map(|(terms, _)| *terms).collect();
    (!fitting.is_empty()).then(|| random.pick(&fitting))
}

fn actor(random: &mut Random, model: &Model, kind: Kind, asset: usize, hold: Option<HoldTerms>) -> usize {
    let asset = &model.assets[asset];
    let entitled = match kind {
        _ if random.one_in(5) => None,
        SetRole | SetStatus => Some(ADMIN),
        Delegate | Renounce | Offer => Some(asset.office),
        Accept => asset.successor,
        Mint | Freeze | List | Pause | Force | Seize => {
            let delegates = (0..ESCROW).filter(|party| asset.holders[*party].granted != 0);
            Some(random.pick(&delegates.chain([asset.office; 2]).collect::<Vec<_>>()))
        }
        Release => hold.and_then(|terms| terms.arbiter),
        Forget => hold.map(|terms| terms.payer),
        _ => None,
    };
    entitled.filter(|party| *party != ESCROW).unwrap_or_else(|| random.below(ESCROW))
}

fn amount(random: &mut Random, limits: &[u128]) -> u128 {
    match random.below(20) {
        0 => 0,
        1 => u128::MAX,
        2..7 => random.pick(limits).saturating_add(random.pick(&[0, 0, 1])),
        _ => 1 + random.below(40) as u128,
    }
}

/// Extends an operation to a transaction in which only the last step may fail.
pub(super) fn transaction(random: &mut Random, model: &Model, first: Operation) -> Vec<Operation> {
    let mut draft = model.clone();
    let mut operations = Vec::new();
    let mut next = Some(first);
    while let Some(step) = next {
        operations.push(step);
        let goes_on = draft.apply(step).is_some()
            && first.route != Route::Ethereum
            && operations.len() < STEPS_PER_TRANSACTION
            && random.one_in(5);
        next = if goes_on { operation(random, &draft, Some(first.actor)) } else { None };
    }
    operations
}

/// Returns an operation, or `None` if the choices do not fit together. `sender` is the actor of the transaction's earlier steps.
pub(super) fn operation(random: &mut Random, model: &Model, sender: Option<usize>) -> Option<Operation> {
    let kind = kind(random);
    let hold = if kind.names_hold() && !random.one_in(30) {
        Some(existing_hold(random, model, kind)?)
    } else {
        None
    };
    let asset = match (kind, hold) {
        (Seize, Some(terms)) if terms.asset == NATIVE_UNIT || random.one_in(10) => random.pick(&CONTROLLED),
        (_, Some(terms)) => terms.asset,
        (Transfer | CreateHold, _) => random.below(ASSETS),
        (Allow | TransferFrom | Mint | Burn | Freeze, _) if random.one_in(4) => PLAIN,
        _ if random.one_in(20) => PLAIN,
        _ => random.pick(&CONTROLLED),
    };
    let actor = sender.unwrap_or_else(|| actor(random, model, kind, asset, hold));
    let route = match actor {
        CONTRACT => kind.has_call().then_some(Route::Contract)?,
        _ if !kind.has_call() || (kind.has_instruction() && random.one_in(2)) => Route::NativeStep,
        _ if WALLETS.contains(&actor) && sender.is_none() && !random.one_in(5) => Route::Ethereum,
        _ => Route::CallContract,
    };
    let from = if matches!(kind, TransferFrom | Force) { random.below(PARTIES) } else { actor };
    let to = match kind {
        SetRole | SetStatus => ISSUER + random.below(CONTRACT - ISSUER),
        Allow if (asset == PLAIN || actor == CONTRACT) && random.one_in(2) => ESCROW,
        // This token would lose money that it sends to the escrow (V5).
        Transfer | TransferFrom if asset == PLAIN && route != Route::NativeStep => random.below(ESCROW),
        _ if random.one_in(20) => ESCROW,
        _ => random.below(ESCROW),
    };
    let state = &model.assets[asset];
    let owner = &state.holders[from];
    let amount = match (kind, hold) {
        (_, Some(terms)) => amount(random, &[model.holds[&terms].remaining]),
        (Mint, _) if random.one_in(8) => amount(random, &[state.cap - state.supply]),
        (Mint, _) => amount(random, &[owner.mint_limit]),
        (TransferFrom, _) => amount(random, &[owner.balance, owner.allowances[actor]]),
        (Allow | Delegate, _) => random.pick(&[0, 30, 200, 200, u128::MAX]),
        _ => amount(random, &[owner.balance, owner.balance / 2, owner.balance / 3]),
    };
    let powers = match kind {
        // Renouncing is for ever, so most attempts also name a power that does not exist.
        Renounce => (1 << random.below(5)) | random.pick(&[0, 32, 32, 32]),
        _ => {
            (random.below(32) | random.below(32)) as u8
                & random.pick(&[0, 31, state.powers, state.powers, state.powers])
        }
    };
    let hold = hold.unwrap_or_else(|| HoldTerms {
        payer: actor,
        beneficiary: to,
        arbiter: (!random.one_in(4)).then(|| random.below(ESCROW)),
        has_digest: !random.one_in(4),
        asset,
        amount,
        deadline: model.now + random.pick(&[0, 1, 10, 11, 20, 30, 31, 60, 90]),
    });
    Some(Operation {
        kind,
        route,
        actor,
        asset,
        from,
        to,
        amount,
        powers,
        is_adverse: random.one_in(7),
        hold,
    })
}
