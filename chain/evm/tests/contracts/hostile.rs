//! A test in which native instructions and hostile contracts move the same assets at random (C21, C22, C24,
//! C34).
//!
//! An operation is one native instruction or one action of a script. Set `QUORATE_EVM_OPERATIONS` for a longer run.
//! [`World::commit`] checks that the balances of each asset add up to its supply.

use crate::puppet::*;
use crate::token::*;
use crate::world::*;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use quorate_types::contracts::*;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::state::*;
use quorate_types::*;
use std::collections::{BTreeMap, BTreeSet};

const TRANSACTIONS_PER_CHAIN: usize = 300;

struct Generator {
    random: TestRng,
    tokens: [Token; 2],
    puppets: [Address; 3],
    /// Addresses of every kind, each with the account that holds its balances.
    holders: Vec<(Address, AccountId)>,
    operations: u64,
}

impl Generator {
    fn below(&mut self, bound: usize) -> usize {
        self.random.next_u32() as usize % bound
    }

    fn holder(&mut self) -> (Address, AccountId) {
        let index = self.below(self.holders.len());
        self.holders[index]
    }

    fn amount(&mut self) -> u128 {
        [0, 1, 7, 100, FUNDS, u128::MAX][self.below(6)]
    }

    fn token_call(&mut self) -> Vec<u8> {
        let one = self.holder().0;
        let other = self.holder().0;
        let amount = self.amount();
        match self.below(4) {
            0 => approve(one, amount),
            1 => transfer_from(one, other, amount),
            _ => transfer(one, amount),
        }
    }

    fn script(&mut self, depth: usize) -> Vec<u8> {
        use Action::*;
        let mut script = Vec::new();
        for _ in 0..=self.below(3) {
            self.operations += 1;
            let token = self.tokens[self.below(2)].address;
            let puppet = self.puppets[self.below(3)];
            let action = [Call, Call, Call, CallAboutCaller, DelegateCall, StaticCall][self.below(6)];
            let value = u128::from(self.below(8) == 0);
            script.extend(match self.below(if depth < 4 { 8 } else { 5 }) {
                ..5 => action.with(token, value, &self.token_call()),
                5 => Create.with(self.holder().0, value, &constructor(puppet, &self.script(depth + 1))),
                _ => [Call, Call, DelegateCall, StaticCall][self.below(4)].with(
                    puppet,
                    value,
                    &self.script(depth + 1),
                ),
            });
        }
        let end = [Stop, Stop, Stop, Stop, Stop, SelfDestruct, Revert, Halt][self.below(8)];
        [script, end.with(self.holder().0, 0, &[])].concat()
    }

    /// Returns the target and input of a random call, either to an ERC-20 token or to a contract that runs a
    /// script.
    fn call(&mut self) -> (Address, Vec<u8>) {
        if self.below(4) == 0 {
            self.operations += 1;
            return (self.tokens[self.below(2)].address, self.token_call());
        }
        (self.puppets[self.below(3)], self.script(0))
    }

    fn issuer_step(&mut self) -> Instruction {
        let token = self.tokens[self.below(2)];
        let holder = self.holder().1;
        let amount = 1 + self.below(500) as u128;
        if self.below(2) == 0 {
            let (to, input) = self.call();
            return call_step(to, 0, &input);
        }
        self.operations += 1;
        match self.below(7) {
            0 => Instruction::Mint { asset: token.id, to: holder, amount: Amount(amount) },
            1 => Instruction::Burn { asset: token.id, amount: Amount(amount) },
            2..4 => token.pay(holder, amount),
            _ => token.freeze(holder, self.below(4) == 0),
        }
    }

    fn transaction(&mut self, world: &World) -> Transaction {
        let seed = 1 + self.below(2) as u8;
        match self.below(12) {
            0 => {
                self.operations += 1;
                let account = [self.puppets[0], wallet(2)][self.below(2)].account();
                let status = if self.below(3) == 0 { AccountStatus::Frozen } else { AccountStatus::Active };
                world.native(ADMIN, vec![Instruction::SetAccountStatus { account, status }])
            }
            1..6 if world.account(wallet(seed).account()).status == AccountStatus::Active => {
                let (to, input) = self.call();
                world.ethereum(seed, Some(to), u128::from(self.below(8) == 0), 3 * GAS_LIMIT, &input)
            }
            _ => world.native(ISSUER, (0..=self.below(3)).map(|_| self.issuer_step()).collect()),
        }
    }
}

/// The balances that an indexer computes from the logs and native events alone.
#[derive(Default)]
struct Books {
    /// The balances by token address and holder address.
    balances: BTreeMap<(Address, Address), u128>,
    frozen: BTreeSet<(Address, Address)>,
    frozen_accounts: BTreeSet<Address>,
    /// The holders whose balances the last transaction may have changed.
    touched: BTreeSet<Address>,
    logged_transfers: u64,
}

impl Books {
    fn book(&mut self, token: Address, from: Option<Address>, to: Option<Address>, amount: u128) {
        assert!(from.is_none_or(|from| !self.frozen_accounts.contains(&from)), "a frozen account paid");
        for (holder, sign) in [(from, -1), (to, 1)] {
            let Some(holder) = holder else { continue };
            assert!(!self.frozen.contains(&(token, holder)), "the balance of a frozen holder moved");
            let balance = self.balances.entry((token, holder)).or_default();
            *balance = balance.checked_add_signed(sign * i128::try_from(amount).unwrap()).unwrap();
            self.touched.insert(holder);
        }
    }

    fn follow_call(&mut self, logs: &[Log], changes: &[BalanceChange]) {
        let before = self.balances.clone();
        let topic = Word::keccak(b"Transfer(address,address,uint256)");
        // A contract that delegates to the token's code logs under its own address.
        for log in logs.iter().filter(|log| log.address.is_asset() && log.topics[0] == topic) {
            let [from, to] = [1, 2].map(|index| Some(Address::from_word(log.topics[index])));
            self.book(log.address, from, to, Word(log.data[..].try_into().unwrap()).to_u128().unwrap());
            self.logged_transfers += 1;
        }
        let logged =
            self.balances.iter().map(|(key, after)| (*key, before.get(key).copied().unwrap_or(0), *after));
        let reported = changes.iter().filter(|change| change.asset != AssetId::NATIVE).map(|change| {
            ((asset_address(change.asset), account_address(change.account)), change.before.0, change.after.0)
        });
        let logged: BTreeSet<_> = logged.filter(|(_, before, after)| before != after).collect();
        assert_eq!(logged, reported.collect());
    }

    fn follow(&mut self, receipt: &Receipt) {
        let address = |account: &AccountId| Some(account_address(*account));
        for event in receipt.events.iter() {
            match event {
                Event::Transferred { from, to, asset, amount } => {
                    self.book(asset_address(*asset), address(from), address(to), amount.0);
                }
                Event::Minted { asset, to, amount } => {
                    self.book(asset_address(*asset), None, address(to), amount.0)
                }
                Event::Burned { asset, from, amount } => {
                    self.book(asset_address(*asset), address(from), None, amount.0)
                }
                Event::HolderFrozen { asset, holder, frozen } => {
                    let key = (asset_address(*asset), account_address(*holder));
                    let _ = if *frozen { self.frozen.insert(key) } else { self.frozen.remove(&key) };
                }
                Event::ContractRan { logs, balances, .. } => self.follow_call(logs, balances),
                _ => {}
            }
        }
    }

    fn compare(&mut self, world: &World, generator: &Generator) {
        let held = world.entries.iter().filter_map(|entry| match entry {
            (StateKey::Balance(holder, asset), StateValue::Balance(holding)) => {
                Some(((asset_address(*asset), account_address(*holder)), holding.amount.0))
            }
            _ => None,
        });
        self.balances.retain(|_, balance| *balance > 0);
        assert_eq!(self.balances, held.collect());
        for holder in std::mem::take(&mut self.touched) {
            for token in generator.tokens {
                let booked = self.balances.get(&(token.address, holder)).copied().unwrap_or(0);
                assert_eq!(token.balance_of(world, holder), booked);
            }
        }
        let is_frozen =
            |(_, account): &&(Address, AccountId)| world.account(*account).status == AccountStatus::Frozen;
        self.frozen_accounts =
            generator.holders.iter().filter(is_frozen).map(|(address, _)| *address).collect();
    }
}

/// Runs one test chain, and returns the numbers of its random operations and of the transfers that contracts
/// made.
fn run(seed: u64) -> (u64, u64) {
    let parameters = Parameters { open: seed.is_multiple_of(2), ..Parameters::default() };
    let mut world = World::with(ContractMode::Open, parameters);
    let mut books = Books::default();
    let tokens = ["EUR", "BOND"].map(|symbol| Token::unlinked(&mut world, symbol));
    let puppets = [(); 3].map(|()| world.deploy(&puppet()));
    let native = [id(ISSUER), id(2)];
    world.steps(
        ISSUER,
        native.map(|id| Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(id.0) }).into(),
    );
    let wallets = puppets.into_iter().chain([wallet(1), wallet(2)]).map(Address::account);
    let funded: Vec<_> = wallets.chain(native).collect();
    for token in tokens {
        books.book(token.address, None, Some(account_address(id(ISSUER))), 1_000_000);
        let payments = funded.iter().map(|holder| token.pay(*holder, FUNDS));
        books.follow(&world.steps(ISSUER, payments.chain([token.link()]).collect()));
    }
    let odd = [wallet(7), Address::default(), tokens[0].address, account_address(id(7))];
    let funded = funded.iter().chain(&funded).map(|id| (account_address(*id), *id));
    let holders = funded.chain(odd.map(|address| (address, address.account()))).collect();
    let random = TestRng::from_seed(RngAlgorithm::ChaCha, &Word::keccak(&seed.to_le_bytes()).0);
    let mut generator = Generator { random, tokens, puppets, holders, operations: 0 };
    for _ in 0..TRANSACTIONS_PER_CHAIN {
        let receipt = world.commit(vec![generator.transaction(&world)]).remove(0);
        assert_ne!(outcome(&receipt), Err(receipt::ExecutionError::EngineFault));
        books.follow(&receipt);
        books.compare(&world, &generator);
    }
    (generator.operations, books.logged_transfers)
}

#[test]
fn native_balances_token_balances_and_logs_always_agree() {
    let wanted = std::env::var("QUORATE_EVM_OPERATIONS").map_or(5_000, |count| count.parse().unwrap());
    let mut operations = 0;
    let mut transfers = 0;
    let mut seeds = 0;
    while operations < wanted {
        let (more, moved) =
            std::panic::catch_unwind(|| run(seeds)).unwrap_or_else(|_| panic!("seed {seeds} failed"));
        (operations, transfers, seeds) = (operations + more, transfers + moved, seeds + 1);
    }
    println!("{operations} operations on {seeds} chains, with {transfers} committed transfers by contracts");
    assert!(transfers > operations / 100, "too few of the contracts' transfers succeed");
}
