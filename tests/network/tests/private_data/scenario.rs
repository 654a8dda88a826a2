//! The network on which the acceptance tests of private data run, and the actions that those tests share.

use super::consortium::{Consortium, Layout, commit};
use super::member::patiently;
use crate::devnet::reserve_ports;
use crate::program::{program, wait_for, wait_until};
use quorate_rpc_client::types::private::{Fields, PrivateErase, RecordState};
use quorate_types::{CollectionId, Commitment};
use std::fs;
use std::net::TcpListener;

// The members, by their index in `Consortium::members`.
pub(super) const A: usize = 0;
pub(super) const B: usize = 1;
pub(super) const C: usize = 2;

/// Returns a network layout of one validator without a vault (a store of private data records), and three
/// non-voting nodes with one each.
pub(super) fn three_observers(settings: &str) -> Layout {
    Layout { nodes: 4, validators: 1, vaults: 1..4, relayed: false, settings: settings.to_owned() }
}

/// A test network with one private data collection.
pub(super) struct Scenario {
    pub(super) network: Consortium,
    pub(super) collection: CollectionId,
    pub(super) base_port: u16,
    _reservation: TcpListener,
}

impl Scenario {
    pub(super) fn start(layout: &Layout, members: &[usize]) -> Self {
        Self::start_on(reserve_ports(), layout, members)
    }

    pub(super) fn start_on(
        (base_port, reservation): (u16, TcpListener),
        layout: &Layout,
        members: &[usize],
    ) -> Self {
        let mut network = Consortium::start(program(), layout, base_port);
        let collection = network.create_collection("trades", members);
        Self { network, collection, base_port, _reservation: reservation }
    }

    /// Stores a private record in the member organisations' vaults, and commits its hash on the chain.
    pub(super) fn write(&mut self, member: usize, fields: Fields) -> Commitment {
        let member = &mut self.network.members[member];
        let put = member.prepare(self.collection, fields);
        commit(&self.network.clients[0], &mut member.wallet, vec![put.step.instruction]);
        put.commitment
    }

    /// Erases a private data record with the consent of the organisations A and B.
    pub(super) fn erase(&mut self, record: Commitment) {
        let call = PrivateErase::new(self.collection, record);
        let step = wait_for("two members agree", || {
            let consent = |member: usize| patiently(|| self.network.members[member].client.ask(&call)).step;
            consent(A).or_else(|| consent(B))
        });
        self.network.administer(vec![step.instruction]);
    }

    /// Waits until a member organisation serves the committed private record. No response until then may have
    /// other fields.
    #[track_caller]
    pub(super) fn expect_available(&self, member: usize, record: Commitment, fields: &Fields) {
        wait_until("the record is available", || {
            let found = self.network.members[member].get(self.collection, record);
            assert!(found.fields.as_ref().is_none_or(|found| found == fields), "the fields are wrong");
            found.state == RecordState::Available && found.fields.is_some()
        });
    }

    /// Waits until a member organisation reports the private record as erased. No response until then may
    /// have the record's fields.
    #[track_caller]
    pub(super) fn expect_never_served(&self, member: usize, record: Commitment) {
        wait_until("the record is erased", || {
            let found = self.network.members[member].get(self.collection, record);
            assert!(found.fields.is_none(), "an erased record was served: {found:?}");
            found.state == RecordState::Erased
        });
    }

    /// Waits until a member organisation's vault stores exactly this many private records.
    pub(super) fn expect_stored(&self, member: usize, records: usize) {
        let member = &self.network.members[member];
        wait_until(&format!("{} stores {records} records", member.name), || {
            member.metric("ready") == Some(1) && member.metric("records") == Some(records)
        });
    }

    /// Deletes directories of a member organisation's stopped node.
    pub(super) fn delete(&self, member: usize, directories: &[&str]) {
        for directory in directories {
            fs::remove_dir_all(self.network.members[member].home.join(directory)).unwrap();
        }
    }
}
