//! The actions of a cluster test script that send governance proposals.

use super::consortium::{Consortium, SECRETARY};
use super::model::{QUORUM, validators};
use crate::cluster::links::address;
use crate::runtime::clock::{SimulatedClock, now};
use quorate_genesis::{HotKeys, KeyFile, KeyKind, member};
use quorate_types::codec::{List, Text};
use quorate_types::decision::Decision;
use quorate_types::parameters::Parameters;
use quorate_types::state::StateReader;
use quorate_types::validator::{Card, KEYS_KEPT_MS, PRESENCE_MS, SeatChange};
use quorate_types::{ChainId, Instruction, Nonce, TimestampMs, ValidatorIndex};
use std::path::Path;
use std::time::Duration;

/// The validity that a key rotation's signature has left when the Byzantine validator submits it, in
/// milliseconds.
const EXPIRES_IN_MS: u64 = 200;

/// New keys for a validator, with everything that is needed to sign their rotation.
struct Rotation {
    chain: ChainId,
    seat: ValidatorIndex,
    identity: KeyFile,
    keys: HotKeys,
    card: Card,
}

impl Rotation {
    /// Returns the key rotation instruction, with the new key's signature dated `signed`.
    fn instruction(&self, signed: TimestampMs) -> Instruction {
        let change = SeatChange { leaves: Some(self.identity.public()), card: Some(&self.card) };
        let approval = Decision::Seat(change).approve(self.chain, self.seat, now(), self.identity.secret());
        Instruction::ChangeSeat {
            leaves: change.leaves,
            card: Some(Box::new(self.card.clone())),
            approvals: List::new(vec![approval]).unwrap(),
            presence: Some(change.attend(self.chain, signed, self.keys.consensus().secret())),
        }
    }
}

impl Consortium {
    fn identity(&self, node: usize) -> KeyFile {
        KeyFile::load(&KeyKind::Identity.path(self.machines[node].home.path()), KeyKind::Identity).unwrap()
    }

    /// Makes new keys for a validator in `directory`. If its keys are too young to be rotated, all clocks jump ahead first.
    fn prepare_rotation(&self, node: usize, directory: &Path) -> Rotation {
        let (identity, ledger) = (self.identity(node), self.ledger());
        if ledger.seat_entry(identity.public()).unwrap().is_some() {
            let clocks =
                self.machines.iter().map(|machine| machine.clock.clone()).chain([SimulatedClock::current()]);
            clocks.for_each(|clock| clock.advance((KEYS_KEPT_MS + PRESENCE_MS) as i64));
        }
        let old = ledger.tip().validators.validators()[node].clone();
        let (keys, address) =
            (HotKeys::make(directory).unwrap(), Text::new(address(node).to_string()).unwrap());
        let card = member::sign_card(&identity, &keys, (old.name, old.organisation), address).unwrap();
        Rotation { chain: self.chain, seat: ValidatorIndex(node as u16), identity, keys, card }
    }

    pub(super) async fn rotate(&mut self, node: usize) {
        let rotation = self.prepare_rotation(node, self.machines[node].home.path());
        self.commit(SECRETARY, || rotation.instruction(now())).await;
        assert_eq!(self.ledger().tip().validators.validators()[node], rotation.card.validator);
        // The command waits for the same before it lets the operator go on.
        let (home, new) = (self.machines[node].home.path().to_owned(), rotation.card.validator.consensus);
        let has_only_new_keys = |_: &Self| {
            HotKeys::found(&home).is_ok_and(|all| all.iter().all(|keys| keys.consensus().public() == new))
        };
        self.until("the validator takes up its new keys and erases the old ones", has_only_new_keys).await;
    }

    pub(super) async fn send_expiring_rotation(&mut self) {
        let (directory, account) = (tempfile::tempdir().unwrap(), self.unused_attackers.next().unwrap());
        let rotation = self.prepare_rotation(self.model.byzantine, directory.path());
        // The mempools accept the rotation in time, but no primary can propose before its signature has expired.
        let mut frozen = Vec::new();
        for machine in &self.machines {
            frozen.push(machine.freeze().await);
        }
        let expires = now().0 + EXPIRES_IN_MS;
        let expiring = self.sign(account, Nonce(0), rotation.instruction(TimestampMs(expires - PRESENCE_MS)));
        for _ in self.model.voters() {
            self.offer(&expiring).await;
        }
        tokio::time::sleep(Duration::from_millis((expires + 2).saturating_sub(now().0))).await;
        drop(frozen);
        self.pay().await;
    }

    pub(super) async fn vote(&mut self, window: u16, block_transactions_max: u32, ahead_ms: u64) {
        let (current, rules) = (self.ledger().parameters().unwrap(), self.ledger().rules_entry().unwrap());
        let parameters = Box::new(Parameters { window, block_transactions_max, ..current });
        let signed = TimestampMs(now().0 + ahead_ms).max(rules.decided.next());
        let approve = |node: usize| {
            let (decision, seat) =
                (Decision::Parameters(&parameters, rules.version), ValidatorIndex(node as u16));
            decision.approve(self.chain, seat, signed, self.identity(node).secret())
        };
        let approvals = List::new(validators().take(QUORUM).map(approve).collect()).unwrap();
        let change =
            Instruction::SetParameters { parameters: parameters.clone(), rules: rules.version, approvals };
        self.commit(SECRETARY, || change.clone()).await;
        assert_eq!(self.ledger().parameters().unwrap(), *parameters);
        assert!(
            self.ledger().rules_entry().unwrap().decided >= signed,
            "the approvals could be applied again"
        );
    }
}
