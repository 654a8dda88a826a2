//! Creates the chain of one random run, and turns operations into its transactions.

use super::model::{self, Model};
use super::operation::{self, ASSETS, CONTRACT, HoldTerms, Kind, NATIVE_UNIT, Operation, PARTIES, Route};
use crate::version4::prelude::*;
use quorate_types::transaction::KeyWitness;

pub(super) struct Chain {
    pub(super) world: World,
    pub(super) tokens: [Token; ASSETS],
    // Deriving an id or an address from a key takes longer than most operations.
    pub(super) ids: [AccountId; PARTIES],
    pub(super) addresses: [Address; PARTIES],
    /// The slots of the allowances, by owner and spender.
    pub(super) allowance_slots: [[Word; PARTIES]; PARTIES],
    pub(super) nonces: [Nonce; PARTIES],
    /// One signature of each party with a key. All its native transactions carry it, and it is never verified.
    witnesses: Vec<KeyWitness>,
}

/// Returns the slot of a key in a Solidity mapping.
fn mapped(mapping: Word, key: Address) -> Word {
    Word::keccak([Word::from(key).0, mapping.0].as_flattened())
}

/// Issues an asset, which is controlled if it has powers, and pays [`FUNDS`] to each party.
fn issue(
    world: &mut World,
    parties: &[Party],
    symbol: &str,
    rules: AssetRules,
    powers: Option<u8>,
) -> (Token, model::Asset) {
    let token = world.issue(symbol, rules);
    let mut asset = model::Asset {
        supply: SUPPLY,
        cap: CAP,
        is_burnable: rules.burn,
        is_controlled: powers.is_some(),
        office: operation::ISSUER,
        powers: powers.unwrap_or(MINT | FREEZE),
        ..model::Asset::default()
    };
    let mut steps = Vec::from_iter(powers.map(|powers| token.control(powers)));
    for (party, holder) in parties.iter().zip(&mut asset.holders) {
        holder.balance = FUNDS;
        holder.is_listed = asset.powers & APPROVE != 0;
        steps.extend(holder.is_listed.then(|| token.list(*party, true)));
        steps.push(token.pay(party.id(), FUNDS));
    }
    asset.holders[operation::ISSUER].balance += SUPPLY - FUNDS * parties.len() as u128;
    assert_eq!(verdict(&world.steps(ISSUER, steps)), "ok");
    (token, asset)
}

impl Chain {
    /// Creates a chain and its model. One controlled asset has all powers, and the other has random rules and powers.
    pub(super) fn new(random: &mut Random) -> (Self, Model) {
        let mut world = World::version_4_with(Parameters { open: random.one_in(2), ..Parameters::default() });
        world.require_consent(random.one_in(2));
        world.change_parameters(|parameters| parameters.block_work_max = 1_000_000);
        let parties = [CHAIN_ADMIN, OFFICE, CAROL, ALICE, BOB, At(world.deploy(&relay())), At(ESCROW)];
        world.steps(ADMIN, [CHAIN_ADMIN, OFFICE, CAROL].map(link).into());
        let mut native = model::Asset { supply: world.supply(), ..model::Asset::default() };
        native.holders[..CONTRACT].iter_mut().for_each(|holder| holder.balance = FUNDS);
        let powers = random.below(32) as u8;
        let rules = AssetRules { mint: powers & MINT != 0, burn: random.one_in(3), freeze: true };
        let holders = &parties[..operation::ESCROW];
        let assets = [
            (Token { id: AssetId::NATIVE, address: Address::default() }, native),
            issue(&mut world, holders, "EUR", ALL_RULES, None),
            issue(&mut world, holders, "BOND", ALL_RULES, Some(ALL_POWERS)),
            issue(&mut world, holders, "SHARE", rules, Some(powers)),
        ];
        let addresses = parties.map(Party::address);
        let chain = Self {
            tokens: assets.each_ref().map(|(token, _)| *token),
            ids: parties.map(Party::id),
            addresses,
            allowance_slots: addresses
                .map(|owner| addresses.map(|spender| mapped(mapped(Word::ZERO, owner), spender))),
            nonces: parties.map(|party| world.account(party.id()).nonce),
            witnesses: parties[..CONTRACT].iter().map(|party| party.sign(&[])).collect(),
            world,
        };
        let mut model = Model { assets: assets.map(|(_, asset)| asset), ..Model::default() };
        model.is_issuer[operation::ISSUER] = true;
        (chain, model)
    }

    fn party(&self, number: usize) -> Party {
        At(self.addresses[number])
    }

    pub(super) fn terms(&self, hold: HoldTerms) -> Terms {
        Terms {
            token: (hold.asset != NATIVE_UNIT).then_some(self.tokens[hold.asset].address),
            amount: hold.amount,
            beneficiary: self.party(hold.beneficiary),
            deadline: hold.deadline,
            has_digest: hold.has_digest,
            arbiter: hold.arbiter.map(|arbiter| self.party(arbiter)),
            salt: 0,
        }
    }

    pub(super) fn hold_id(&self, hold: HoldTerms) -> Word {
        self.terms(hold).id(self.party(hold.payer))
    }

    fn instruction(&self, operation: &Operation) -> Instruction {
        let Operation { kind, route, asset, amount, powers, is_adverse, hold, .. } = *operation;
        let token = self.tokens[asset];
        let [from, to] = [operation.from, operation.to].map(|number| self.party(number));
        let account = self.ids[operation.to];
        let is_native = route == Route::NativeStep;
        let step = match kind {
            Kind::Transfer if is_native => token.pay(account, amount),
            Kind::Transfer if asset == NATIVE_UNIT => call_step(to.address(), amount, &[]),
            Kind::Transfer => token.transfer(to, amount),
            Kind::Allow if is_adverse => token.allow(At(Address::default()), amount),
            Kind::Allow => token.allow(to, amount),
            Kind::TransferFrom => token.transfer_from(from, to, amount),
            Kind::Mint if is_native => token.mint_natively(account, amount),
            Kind::Mint => token.mint(to, amount),
            Kind::Burn if is_native => token.burn_natively(amount),
            Kind::Burn => token.burn(amount),
            Kind::Freeze => token.freeze(account, is_adverse),
            Kind::List => token.list(to, !is_adverse),
            Kind::Pause => token.pause(is_adverse),
            Kind::Force => token.force(from, to, amount, if is_adverse { "" } else { "order" }),
            Kind::Delegate => token.delegate(to, powers, amount),
            Kind::Renounce => token.renounce(powers),
            Kind::Offer => token.offer(to),
            Kind::Accept => token.accept(),
            Kind::SetRole => {
                let roles = if is_adverse { Roles::MEMBER } else { Roles::ISSUER };
                Instruction::SetAccountRoles { account, roles }
            }
            Kind::SetStatus => {
                let status = if is_adverse { AccountStatus::Frozen } else { AccountStatus::Active };
                Instruction::SetAccountStatus { account, status }
            }
            Kind::CreateHold => self.terms(hold).create(),
            Kind::Claim => claim(self.hold_id(hold), if is_adverse { Word::ZERO } else { PREIMAGE }),
            Kind::Release => escrow("release", self.hold_id(hold)),
            Kind::Refund => escrow("refund", self.hold_id(hold)),
            Kind::Pay => escrow("pay", self.hold_id(hold)),
            Kind::Seize => token.seize(self.hold_id(hold), to, amount),
            Kind::Forget => escrow("forget", self.hold_id(hold)),
        };
        if route == Route::Contract { relayed(self.addresses[CONTRACT], &step) } else { step }
    }

    /// Returns the next transaction of the operations' actor. The chain admin calls the contract, because it is never frozen.
    pub(super) fn transaction(&mut self, operations: &[Operation]) -> Transaction {
        let Operation { actor, route, .. } = operations[0];
        let sender = if actor == CONTRACT { operation::ADMIN } else { actor };
        let nonce = self.nonces[sender];
        self.nonces[sender] = nonce.next();
        let steps: Vec<_> = operations.iter().map(|operation| self.instruction(operation)).collect();
        if route == Route::Ethereum {
            return Transaction::wrap_ethereum(
                CHAIN,
                self.addresses[sender],
                &unsigned_ethereum(nonce, &steps[0]),
            )
            .unwrap();
        }
        let body = TransactionBody::new(CHAIN, self.ids[sender], nonce, steps).unwrap();
        Transaction::with_witnesses(body, vec![self.witnesses[sender].clone()]).unwrap()
    }
}

/// Returns a call as a legacy Ethereum transaction whose signature is a placeholder.
fn unsigned_ethereum(nonce: Nonce, step: &Instruction) -> Vec<u8> {
    let Instruction::CallContract { address, value, gas, input } = step else {
        panic!("{step:?} is no call")
    };
    let v = 35 + 2 * EVM_CHAIN;
    let fields: [&dyn alloy_rlp::Encodable; 9] =
        [&nonce.0, &0u8, gas, &address.0, &value.0, &&input[..], &v, &1u8, &1u8];
    let mut raw = Vec::new();
    alloy_rlp::encode_list::<_, dyn alloy_rlp::Encodable>(&fields, &mut raw);
    raw
}
