//! A reference model of V10 to V14. It states each rule once, for calls and native instructions alike, and shares no code with
//! the node.

use super::operation::*;
use super::{APPROVE, FORCE, FREEZE, MINT, PAUSE};
use std::collections::BTreeMap;

fn require(holds: bool) -> Option<()> {
    holds.then_some(())
}

fn lower(value: &mut u128, amount: u128) -> Option<()> {
    value.checked_sub(amount).map(|left| *value = left)
}

/// The balances by asset and party.
pub(super) type Balances = [[u128; PARTIES]; ASSETS];

#[derive(Clone, Copy, Default)]
pub(super) struct Holder {
    pub(super) balance: u128,
    pub(super) is_frozen: bool,
    pub(super) is_listed: bool,
    pub(super) granted: u8,
    pub(super) mint_limit: u128,
    pub(super) allowances: [u128; PARTIES],
}

#[derive(Clone, Default)]
pub(super) struct Asset {
    pub(super) holders: [Holder; PARTIES],
    pub(super) supply: u128,
    pub(super) cap: u128,
    pub(super) is_burnable: bool,
    pub(super) is_controlled: bool,
    /// The office. Without controls, it is the issuer, who has the powers to mint and freeze.
    pub(super) office: usize,
    pub(super) powers: u8,
    pub(super) successor: Option<usize>,
    pub(super) is_paused: bool,
}

impl Asset {
    pub(super) fn approves(&self, party: usize) -> bool {
        self.powers & APPROVE == 0 || self.holders[party].is_listed
    }

    fn debit(&mut self, from: usize, amount: u128) -> Option<()> {
        require(!self.is_paused && !self.holders[from].is_frozen)?;
        lower(&mut self.holders[from].balance, amount)
    }

    fn can_receive(&self, to: usize) -> bool {
        to != ESCROW && !self.holders[to].is_frozen && self.approves(to)
    }

    fn credit(&mut self, to: usize, amount: u128) -> Option<()> {
        require(self.can_receive(to))?;
        self.holders[to].balance += amount;
        Some(())
    }
}

#[derive(Clone, Copy)]
pub(super) struct Hold {
    pub(super) remaining: u128,
    /// The operation that has decided the hold.
    pub(super) decision: Option<Kind>,
}

#[derive(Clone, Default)]
pub(super) struct Model {
    pub(super) assets: [Asset; ASSETS],
    pub(super) holds: BTreeMap<HoldTerms, Hold>,
    pub(super) is_issuer: [bool; PARTIES],
    pub(super) is_frozen: [bool; PARTIES],
    /// The block time in seconds.
    pub(super) now: u64,
}

impl Model {
    pub(super) fn balances(&self) -> Balances {
        self.assets.each_ref().map(|asset| asset.holders.each_ref().map(|holder| holder.balance))
    }

    /// Applies a transaction's operations. If one fails, this changes nothing and returns its position.
    pub(super) fn execute(&mut self, operations: &[Operation]) -> Option<usize> {
        let mut draft = self.clone();
        let failed = operations.iter().position(|operation| draft.apply(*operation).is_none());
        if failed.is_none() {
            *self = draft;
        }
        failed
    }

    /// Applies an operation. If it fails, this returns `None` and the caller must discard the model.
    pub(super) fn apply(&mut self, operation: Operation) -> Option<()> {
        use Kind::*;
        let Operation { kind, actor, to, is_adverse, .. } = operation;
        require(!self.is_frozen[actor])?;
        match kind {
            SetRole => require(actor == ADMIN).map(|()| self.is_issuer[to] = !is_adverse),
            SetStatus => require(actor == ADMIN).map(|()| self.is_frozen[to] = is_adverse),
            Transfer | Allow | TransferFrom | Mint | Burn => self.move_money(operation),
            Freeze | List | Pause | Force => self.use_control(operation),
            Delegate | Renounce | Offer | Accept => self.use_office(operation),
            CreateHold => self.create_hold(operation.hold),
            Claim | Release | Refund => self.decide(operation),
            Pay => self.pay(operation.hold),
            Seize => self.seize(operation),
            Forget => {
                let hold = self.holds.remove(&operation.hold)?;
                require(
                    actor == operation.hold.payer
                        && hold.remaining == 0
                        && self.now >= operation.hold.deadline,
                )
            }
        }
    }

    fn is_active_issuer(&self, party: usize) -> bool {
        self.is_issuer[party] && !self.is_frozen[party]
    }

    pub(super) fn is_suspended(&self, asset: usize) -> bool {
        !self.is_active_issuer(self.assets[asset].office)
    }

    /// Returns the powers that an operation's actor can use now.
    fn usable_powers(&self, Operation { actor, asset, .. }: Operation) -> u8 {
        let Asset { office, powers, holders, .. } = &self.assets[asset];
        let held = if actor == *office { *powers } else { powers & holders[actor].granted };
        if self.is_suspended(asset) { 0 } else { held }
    }

    fn move_money(&mut self, operation: Operation) -> Option<()> {
        let Operation { kind, actor, from, to, amount, .. } = operation;
        let powers = self.usable_powers(operation);
        let asset = &mut self.assets[operation.asset];
        if operation.route == Route::NativeStep {
            require(amount > 0 && (operation.asset != NATIVE_UNIT || to != CONTRACT))?;
        } else {
            require(asset.is_controlled || !matches!(kind, Kind::Mint | Kind::Burn))?;
        }
        match kind {
            Kind::Transfer => {
                asset.debit(actor, amount)?;
                asset.credit(to, amount)
            }
            Kind::Allow => {
                require(!operation.is_adverse)?;
                asset.holders[actor].allowances[to] = amount;
                Some(())
            }
            Kind::TransferFrom => {
                require(!self.is_frozen[from])?;
                lower(&mut asset.holders[from].allowances[actor], amount)?;
                asset.debit(from, amount)?;
                asset.credit(to, amount)
            }
            Kind::Mint => {
                require(powers & MINT != 0 && !asset.is_paused && amount <= asset.cap - asset.supply)?;
                if actor != asset.office {
                    lower(&mut asset.holders[actor].mint_limit, amount)?;
                }
                asset.supply += amount;
                asset.credit(to, amount)
            }
            _ => {
                require(asset.is_burnable)?;
                asset.debit(actor, amount)?;
                lower(&mut asset.supply, amount)
            }
        }
    }

    fn use_control(&mut self, operation: Operation) -> Option<()> {
        let Operation { actor, from, to, amount, is_adverse, .. } = operation;
        let powers = self.usable_powers(operation);
        let is_suspended = self.is_suspended(operation.asset);
        let asset = &mut self.assets[operation.asset];
        match operation.kind {
            Kind::Freeze => {
                let always_thaws = actor == ADMIN || (actor == asset.office && !is_suspended);
                require(powers & FREEZE != 0 || (!is_adverse && always_thaws))?;
                require(!is_adverse || to != ESCROW)?;
                asset.holders[to].is_frozen = is_adverse;
            }
            Kind::List => {
                require(powers & APPROVE != 0)?;
                asset.holders[to].is_listed = !is_adverse;
            }
            Kind::Pause => {
                let is_rescue = asset.is_controlled && is_suspended && actor == ADMIN && !is_adverse;
                require(powers & PAUSE != 0 || is_rescue)?;
                asset.is_paused = is_adverse;
            }
            _ => {
                require(powers & FORCE != 0 && from != ESCROW && !is_adverse)?;
                lower(&mut asset.holders[from].balance, amount)?;
                asset.credit(to, amount)?;
            }
        }
        Some(())
    }

    fn use_office(&mut self, operation: Operation) -> Option<()> {
        let Operation { kind, actor, to, powers, .. } = operation;
        require(!self.is_suspended(operation.asset) && self.is_active_issuer(actor))?;
        let asset = &mut self.assets[operation.asset];
        let entitled = if kind == Kind::Accept { asset.successor? } else { asset.office };
        require(asset.is_controlled && actor == entitled)?;
        match kind {
            Kind::Delegate => {
                let delegate = &mut asset.holders[to];
                require(
                    powers & !asset.powers == 0 && to != ESCROW && (powers != 0 || delegate.granted != 0),
                )?;
                delegate.granted = powers;
                delegate.mint_limit = if powers == 0 { 0 } else { operation.amount };
            }
            Kind::Renounce => {
                require(powers & !asset.powers == 0)?;
                asset.powers &= !powers;
                asset.is_paused &= powers & PAUSE == 0;
            }
            Kind::Offer => asset.successor = Some(to),
            _ => {
                asset.office = asset.successor.take()?;
                asset.holders = asset.holders.map(|holder| Holder { granted: 0, mint_limit: 0, ..holder });
            }
        }
        Some(())
    }

    fn create_hold(&mut self, terms: HoldTerms) -> Option<()> {
        let HoldTerms { payer, beneficiary, amount, .. } = terms;
        let asset = &mut self.assets[terms.asset];
        require(amount > 0 && self.now < terms.deadline && (terms.has_digest || terms.arbiter.is_some()))?;
        require(beneficiary != payer && asset.approves(payer) && asset.can_receive(beneficiary))?;
        if terms.asset == PLAIN || (asset.is_controlled && payer == CONTRACT) {
            lower(&mut asset.holders[payer].allowances[ESCROW], amount)?;
        }
        asset.debit(payer, amount)?;
        asset.holders[ESCROW].balance += amount;
        require(self.holds.insert(terms, Hold { remaining: amount, decision: None }).is_none())
    }

    fn funded(&mut self, terms: HoldTerms) -> Option<&mut Hold> {
        self.holds.get_mut(&terms).filter(|hold| hold.remaining > 0)
    }

    fn decide(&mut self, Operation { kind, actor, is_adverse, hold: terms, .. }: Operation) -> Option<()> {
        let is_in_time = self.now < terms.deadline;
        let is_arbiter = terms.arbiter == Some(actor);
        require(match kind {
            Kind::Claim => is_in_time && terms.has_digest && !is_adverse,
            Kind::Release => is_in_time && is_arbiter,
            _ => !is_in_time || is_arbiter || actor == terms.beneficiary,
        })?;
        require(self.funded(terms)?.decision.replace(kind).is_none())
    }

    fn pay(&mut self, terms: HoldTerms) -> Option<()> {
        let hold = self.funded(terms)?;
        let to = if hold.decision? == Kind::Refund { terms.payer } else { terms.beneficiary };
        let amount = std::mem::take(&mut hold.remaining);
        let asset = &mut self.assets[terms.asset];
        require(!asset.holders[terms.payer].is_frozen)?;
        asset.debit(ESCROW, amount)?;
        asset.credit(to, amount)
    }

    fn seize(&mut self, operation: Operation) -> Option<()> {
        let Operation { asset, to, amount, hold: terms, .. } = operation;
        require(self.usable_powers(operation) & FORCE != 0 && terms.asset == asset)?;
        lower(&mut self.funded(terms)?.remaining, amount)?;
        self.assets[asset].holders[ESCROW].balance -= amount;
        self.assets[asset].credit(to, amount)
    }
}
