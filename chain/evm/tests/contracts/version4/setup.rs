//! Creates chains of version 4 with their settings, assets and holds.

use super::parties::*;
use super::steps::*;
use crate::activation::upgrade;
use crate::token::Token;
use crate::world::*;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use quorate_types::codec::{Text, encode};
use quorate_types::contracts::{ContractMode, REGISTRY, asset_address};
use quorate_types::decision::Approval;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::state::*;
use quorate_types::validator::fixture::identity_key;
use quorate_types::*;

pub(super) const ALL_RULES: AssetRules = AssetRules { mint: true, burn: true, freeze: true };
/// The initial supply of an asset.
pub(super) const SUPPLY: u128 = 10_000;
/// The maximum supply of an asset.
pub(super) const CAP: u128 = 11_000;
/// The terms of a hold of the native unit, which tests vary.
pub(super) const TERMS: Terms = Terms {
    token: None,
    amount: 100,
    beneficiary: BOB,
    deadline: 100_000,
    has_digest: true,
    arbiter: Some(CAROL),
    salt: 0,
};

/// Returns the number in an environment variable.
pub(super) fn configured(name: &str, default: u64) -> u64 {
    std::env::var(name)
        .map_or(default, |text| text.parse().unwrap_or_else(|_| panic!("{name} must be a number")))
}

/// A seeded source of random choices.
pub(super) struct Random(TestRng);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(TestRng::from_seed(RngAlgorithm::XorShift, &Word::keccak(&seed.to_le_bytes()).0[..16]))
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.0.next_u32() as usize % bound
    }

    pub(super) fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    pub(super) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }
}

/// Returns these validators' approvals of a value of `explicit_consent`.
pub(super) fn approvals_of(is_on: bool, seats: &[u16], time: TimestampMs) -> Vec<Approval> {
    let setting = Setting::ExplicitConsent(is_on);
    seats
        .iter()
        .map(|validator| setting.approve(CHAIN, ValidatorIndex(*validator), time, &identity_key(*validator)))
        .collect()
}

pub(super) fn set_setting(name: &str, value: u8, approvals: &[Approval]) -> Instruction {
    let words = [padded(name), word(value)];
    call_step(
        REGISTRY,
        0,
        &abi_with_tail("setSetting(bytes32,uint256,bytes)", &words, &encode(&approvals.to_vec())),
    )
}

impl World {
    pub(super) fn version_4() -> Self {
        Self::version_4_with(Parameters::default())
    }

    pub(super) fn version_4_with(parameters: Parameters) -> Self {
        let mut world = Self::with(ContractMode::Open, parameters);
        world.activate();
        world
    }

    /// Commits the vote for version 4, and that version's first block.
    pub(super) fn activate(&mut self) {
        self.commit(vec![upgrade(self, self.parameters().unwrap(), 4, 0)]);
        self.commit(Vec::new());
    }

    /// Returns a step that sets `explicit_consent`, with approvals that have the next block's time.
    pub(super) fn consent_setting(&self, is_on: bool) -> Instruction {
        set_setting("explicit_consent", is_on.into(), &approvals_of(is_on, &[0, 1, 2], self.next_time()))
    }

    pub(super) fn require_consent(&mut self, is_on: bool) {
        self.ok(OFFICE, self.consent_setting(is_on));
    }

    /// Changes the parameters without a vote, and regardless of their bounds.
    pub(super) fn change_parameters(&mut self, change: impl FnOnce(&mut Parameters)) {
        let mut parameters = self.parameters().unwrap();
        change(&mut parameters);
        self.entries.insert(StateKey::Parameters, StateValue::Parameters(parameters));
    }

    pub(super) fn set_next_time_ms(&mut self, time_ms: u64) {
        self.parent.timestamp_ms.0 = self.parent.timestamp_ms.0 + time_ms - self.next_time().0;
    }

    pub(super) fn stored_bytes(&self, party: Party) -> u64 {
        self.account(party.id()).quota.state_bytes
    }

    /// Creates a linked asset without controls, whose issuer holds the whole supply.
    pub(super) fn issue(&mut self, symbol: &str, rules: AssetRules) -> Token {
        let symbol = Text::new(symbol).unwrap();
        let id = asset_id(OFFICE.id(), &symbol);
        let token = Token { id, address: asset_address(id) };
        let supply_max = Some(Amount(CAP));
        self.ok(CHAIN_ADMIN, set_roles(OFFICE, Roles::ISSUER | Roles::MEMBER));
        self.ok(
            OFFICE,
            Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max, supply: Amount(SUPPLY) },
        );
        self.ok(OFFICE, token.link());
        token
    }

    /// Creates a controlled asset, of which Alice and Bob are approved holders with [`FUNDS`] each.
    pub(super) fn issue_controlled(&mut self, symbol: &str, rules: AssetRules, powers: u8) -> Token {
        let token = self.issue(symbol, rules);
        self.ok(OFFICE, token.control(powers));
        for holder in [ALICE, BOB] {
            if powers & APPROVE != 0 {
                self.ok(OFFICE, token.list(holder, true));
            }
            self.ok(OFFICE, token.pay(holder.id(), FUNDS));
        }
        token
    }

    pub(super) fn controls(&self, token: Token) -> Controls {
        Controls::read(self, token.address).unwrap().unwrap()
    }

    /// Creates a hold, and returns its id.
    #[track_caller]
    pub(super) fn hold(&mut self, payer: Party, terms: Terms) -> Word {
        self.ok(payer, terms.create());
        terms.id(payer)
    }
}

/// Returns a chain with one controlled asset.
pub(super) fn with_bond(powers: u8) -> (World, Token) {
    let mut world = World::version_4();
    let bond = world.issue_controlled("BOND", ALL_RULES, powers);
    (world, bond)
}
