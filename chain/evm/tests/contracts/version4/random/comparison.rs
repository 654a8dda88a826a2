//! Compares a chain's receipts and state with the model.

use super::chain::Chain;
use super::model::{Balances, Model};
use super::operation::{self, ASSETS, CONTROLLED, Kind, NATIVE_UNIT, PARTIES, PLAIN};
use crate::version4::prelude::*;
use std::collections::BTreeSet;

impl Chain {
    fn entry<'a>(&self, books: &'a mut Balances, asset: &AssetId, account: &AccountId) -> &'a mut u128 {
        let asset = self.tokens.iter().position(|token| token.id == *asset).unwrap();
        &mut books[asset][self.ids.iter().position(|id| id == account).unwrap()]
    }

    /// Books a receipt's events as a released verifier of statements does (V4).
    pub(super) fn book(&self, books: &mut Balances, events: &[Event]) {
        for event in events {
            if let Event::Transferred { asset, from, amount, .. } | Event::Burned { asset, from, amount } =
                event
            {
                *self.entry(books, asset, from) -= amount.0;
            }
            if let Event::Transferred { asset, to, amount, .. } | Event::Minted { asset, to, amount } = event
            {
                *self.entry(books, asset, to) += amount.0;
            }
            if let Event::ContractRan { balances, .. } = event {
                for change in balances.iter() {
                    let entry = self.entry(books, &change.asset, &change.account);
                    assert_eq!(std::mem::replace(entry, change.after.0), change.before.0);
                }
            }
        }
    }

    pub(super) fn compare(&self, model: &Model) {
        let accounts = self.ids.map(|id| self.world.account(id));
        assert_eq!(accounts.each_ref().map(|account| account.nonce), self.nonces);
        assert_eq!(accounts.each_ref().map(|account| account.roles.has(Roles::ISSUER)), model.is_issuer);
        assert_eq!(
            accounts.each_ref().map(|account| account.status == AccountStatus::Frozen),
            model.is_frozen
        );
        let in_holds = self.compare_holds(model);
        for (asset, token) in self.tokens.iter().enumerate() {
            let held = self.ids.map(|id| {
                if asset == NATIVE_UNIT { self.world.balance(id) } else { token.held(&self.world, id) }
            });
            let StateValue::Asset(entry) = &self.world.entries[&StateKey::Asset(token.id)] else {
                panic!("no asset")
            };
            assert_eq!(held, model.balances()[asset]);
            assert_eq!([held.iter().sum(), model.assets[asset].supply], [entry.supply.0; 2]);
            assert_eq!(held[operation::ESCROW], in_holds[asset], "the escrow must equal its holds");
        }
        (PLAIN..ASSETS).for_each(|asset| self.compare_holders(model, asset));
        CONTROLLED.into_iter().for_each(|asset| self.compare_controls(model, asset));
    }

    fn compare_holders(&self, model: &Model, asset: usize) {
        let read = |slot| self.world.storage(self.tokens[asset].address, slot).unwrap().to_u128().unwrap();
        for (party, holder) in model.assets[asset].holders.iter().enumerate() {
            assert_eq!(read(AssetSlot::Status(self.addresses[party]).word()) & 1 == 1, holder.is_frozen);
            assert_eq!(self.allowance_slots[party].map(read), holder.allowances);
        }
    }

    fn compare_controls(&self, model: &Model, asset: usize) {
        let Self { world, addresses, .. } = self;
        let expected = &model.assets[asset];
        let controls = world.controls(self.tokens[asset]);
        assert_eq!(controls.office, addresses[expected.office]);
        assert_eq!(Word::from(controls.powers), word(expected.powers));
        assert_eq!(controls.paused, expected.is_paused);
        assert_eq!(controls.is_suspended(world), Ok(model.is_suspended(asset)));
        assert_eq!(controls.successor(world), Ok(expected.successor.map(|party| addresses[party])));
        let delegates = controls.delegates(world).unwrap();
        assert_eq!(delegates.len(), expected.holders.iter().filter(|holder| holder.granted != 0).count());
        for (party, holder) in expected.holders.iter().enumerate() {
            let grant = controls.grant(world, addresses[party]).unwrap();
            assert_eq!(Word::from(grant.powers), word(holder.granted & expected.powers));
            assert_eq!(grant.mint_limit.0, holder.mint_limit);
            assert_eq!(delegates.contains(&addresses[party]), holder.granted != 0);
            assert_eq!(controls.approves(world, addresses[party]), Ok(expected.approves(party)));
        }
    }

    /// Compares the holds and each party's list, and returns the amount of each asset that the chain's holds contain.
    fn compare_holds(&self, model: &Model) -> [u128; ASSETS] {
        let mut sums = [0; ASSETS];
        let mut lists: [BTreeSet<Word>; PARTIES] = Default::default();
        for (terms, expected) in &model.holds {
            let id = self.hold_id(*terms);
            let found = Hold::read(&self.world, id).unwrap().unwrap();
            let state = match expected.decision {
                None => HoldState::Open,
                Some(Kind::Claim) => HoldState::Claimed,
                Some(Kind::Release) => HoldState::Released,
                Some(_) => HoldState::Refunded,
            };
            assert_eq!((found.state, found.remaining().0), (state, expected.remaining), "{terms:?}");
            assert_eq!(
                [found.payer, found.beneficiary],
                [terms.payer, terms.beneficiary].map(|party| self.addresses[party])
            );
            assert_eq!(found.arbiter, terms.arbiter.map(|party| self.addresses[party]));
            assert_eq!((found.token, found.amount.0), (self.terms(*terms).token, terms.amount));
            assert_eq!((found.deadline, found.digest.is_some()), (terms.deadline, terms.has_digest));
            sums[terms.asset] += found.remaining().0;
            if expected.remaining > 0 {
                lists[terms.payer].insert(id);
                lists[terms.beneficiary].extend((state != HoldState::Refunded).then_some(id));
            }
        }
        for (party, expected) in self.addresses.into_iter().zip(lists) {
            let count = Hold::count(&self.world, party).unwrap();
            assert_eq!(count, expected.len() as u64);
            assert_eq!(
                expected,
                (0..count).map(|index| Hold::listed(&self.world, party, index).unwrap()).collect()
            );
        }
        sums
    }
}
