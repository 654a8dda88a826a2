//! Acceptance check 7 of private data: killed processes lose no committed record, and an organisation whose
//! disk was wiped recovers its private records although a peer sends wrong bytes.

use super::consortium::{Consortium, commit};
use super::member::{fields, patiently, payment};
use super::rogue::Rogue;
use super::scenario::{A, B, C, Scenario, three_observers};
use super::writers::{Writer, fill, kibibyte};
use crate::program::{DEADLINE, wait_for_within, wait_until};
use quorate_rpc_client::types::private::PrivateList;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_types::Height;
use std::time::Instant;

/// The number of private data records that an organisation must fetch again after losing its disk, unless
/// `QUORATE_PRIVATE_RECORDS` is set.
const RECORDS: usize = 300;

#[test]
fn check_7_killed_vaults_lose_no_committed_record() {
    let mut scenario = Scenario::start(&three_observers(""), &[A, B, C]);
    let collection = scenario.collection;

    // All vaults are killed after signing, and the record is committed before or after they return.
    for commits_first in [true, false] {
        let put = scenario.network.members[A].prepare(collection, fields("signed"));
        [A, B, C].into_iter().for_each(|member| scenario.network.kill(member));
        // The writer also loses its copy, so the record survives only if a receipt was true.
        scenario.delete(A, &["vault"]);
        for is_commit in [commits_first, !commits_first] {
            let network = &mut scenario.network;
            if is_commit {
                commit(
                    &network.clients[0],
                    &mut network.members[A].wallet,
                    vec![put.step.instruction.clone()],
                );
            } else {
                [A, B, C].into_iter().for_each(|member| network.restart(member));
                network.members[A].wait_until_all_respond(collection);
            }
        }
        [A, B, C]
            .into_iter()
            .for_each(|member| scenario.expect_available(member, put.commitment, &fields("signed")));
    }
}

/// Waits until the validator has pruned the blocks up to a height. That takes two later state snapshots.
fn prune(scenario: &mut Scenario, above: Height) {
    let network = &mut scenario.network;
    let payee = network.members[A].wallet.address();
    let sync = |network: &Consortium| network.clients[0].ask(&SyncOf {}).unwrap();
    wait_until("the validator has two new snapshots", || {
        network.administer(vec![payment(payee, 1, "")]);
        sync(network).bases.iter().filter(|snapshot| snapshot.height > above).count() >= 2
    });
    wait_until("the validator has pruned its blocks", || sync(network).first_block > above);
}

#[test]
fn check_7_a_wiped_member_of_a_pruned_chain_recovers_while_a_peer_sends_wrong_bytes() {
    let records = std::env::var("QUORATE_PRIVATE_RECORDS").map_or(RECORDS, |text| text.parse().unwrap());
    let settings = format!("retain_blocks = 1\nbase_distance_bytes = {}\n", (30 * records).max(10_000));
    let mut scenario = Scenario::start(&three_observers(&settings), &[A, B, C]);
    let created = scenario.network.clients[0].status().unwrap().height;
    fill(&mut Writer::create(&mut scenario.network, 16, &[A]), scenario.collection, records);
    prune(&mut scenario, created.next().next());

    // At first, B's key is the only source, so the vault has to ask it.
    [A, B, C].into_iter().for_each(|member| scenario.network.kill(member));
    scenario.delete(C, &["data", "vault"]);
    let members = &scenario.network.members;
    let liar = Rogue::start(&members[B].vault_key, &members[B].address, &members[C]);
    let started = Instant::now();
    let limit = DEADLINE * (2 + u32::try_from(records / 5_000).unwrap());
    scenario.network.restart(C);
    let wait = |scenario: &Scenario, name, least| {
        let is_reached = || (scenario.network.members[C].metric(name) >= Some(least)).then_some(());
        wait_for_within(limit, name, is_reached);
    };
    wait(&scenario, "invalid_responses_total", 1);
    wait(&scenario, "missing_records", records);
    assert!(liar.lies() > 0);
    assert_eq!(scenario.network.members[C].metric("records"), Some(0));
    scenario.network.restart(A);
    wait(&scenario, "records", records);
    println!(
        "recovered {records} records in {:.1?}, and rejected {} wrong ones",
        started.elapsed(),
        liar.lies()
    );

    let client = &scenario.network.members[C].client;
    assert!(client.ask(&SyncOf {}).unwrap().first_block > created, "the node has replayed the whole chain");
    let mut list = PrivateList::new(scenario.collection);
    let mut values = Vec::new();
    list.limit = Some(1_000);
    loop {
        let page = patiently(|| client.ask(&list));
        values.extend(page.records.iter().map(|record| record.fields.as_ref().unwrap().0["value"].0.clone()));
        let Some(next) = page.next else { break };
        list.after = next;
    }
    let mut expected: Vec<_> = (0..records).map(|number| kibibyte(number).into_bytes()).collect();
    values.sort_unstable();
    expected.sort_unstable();
    assert!(values == expected, "the recovered records differ from the written ones");
}
