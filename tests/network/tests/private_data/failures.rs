//! Acceptance check 2 of private data: offline members, lost disks, old backups and timeouts.

use super::member::{fields, patiently};
use super::scenario::{A, B, C, Scenario, three_observers};
use crate::health_reports::copy_directory;
use crate::program::{assert_says, send, wait_until};
use quorate_rpc_client::types::private::{PrivateList, PrivatePut, RecordState};
use quorate_types::Commitment;
use rustix::process::Signal;

/// Commits a private data record, and waits until all member organisations of its collection have it.
fn write_to_all(scenario: &mut Scenario, value: &str) -> Commitment {
    let record = scenario.write(A, fields(value));
    [A, B, C].into_iter().for_each(|member| scenario.expect_available(member, record, &fields(value)));
    record
}

/// Erases a private data record, and waits until the organisations A and B have applied the erasure.
fn erase(scenario: &mut Scenario, record: Commitment) {
    scenario.erase(record);
    for member in [A, B].map(|member| &scenario.network.members[member]) {
        wait_until("the record is erased", || {
            member.get(scenario.collection, record).state == RecordState::Erased
        });
    }
}

#[test]
fn check_2_failures_end_with_correct_data_or_an_explicit_error() {
    let mut scenario = Scenario::start(&three_observers(""), &[A, B, C]);
    let kept = write_to_all(&mut scenario, "kept");
    let erased = write_to_all(&mut scenario, "erased");
    let home = scenario.network.members[C].home.clone();
    let backup = scenario.network.directory.path().join("backup");

    // A record is erased while a member is offline.
    scenario.network.kill(C);
    copy_directory(&home, &backup);
    erase(&mut scenario, erased);
    let later = scenario.write(A, fields("later"));
    let vaults = scenario.network.members[A].status(scenario.collection).vaults;
    let offline = vaults.iter().find(|vault| vault.organisation == scenario.network.members[C].id()).unwrap();
    assert!(offline.report.is_none() && offline.problem.is_some(), "{offline:?}");
    let expect_recovery = |scenario: &mut Scenario, member| {
        scenario.network.restart(member);
        scenario.expect_never_served(member, erased);
        scenario.expect_available(member, kept, &fields("kept"));
        scenario.expect_available(member, later, &fields("later"));
        scenario.expect_stored(member, 2);
    };
    expect_recovery(&mut scenario, C);

    // The writer loses its disk.
    scenario.network.kill(A);
    scenario.delete(A, &["data", "vault"]);
    expect_recovery(&mut scenario, A);

    // An old backup is restored: of the vault, of the ledger, and of both.
    for directories in [&["vault"][..], &["data"], &["data", "vault"]] {
        scenario.network.kill(C);
        scenario.delete(C, directories);
        directories.iter().for_each(|name| copy_directory(&backup.join(name), &home));
        expect_recovery(&mut scenario, C);
    }
    a_write_that_times_out_names_the_members_and_commits_nothing(&mut scenario);
}

fn a_write_that_times_out_names_the_members_and_commits_nothing(scenario: &mut Scenario) {
    let network = &scenario.network;
    let collection = scenario.collection;
    let writer = &network.members[A];
    writer.wait_until_all_respond(collection);
    let signal =
        |signal| [B, C].map(|member| send(network.nodes[network.members[member].node].pid(), signal));
    signal(Signal::STOP);
    let result = writer.client.ask(&PrivatePut::new(collection, fields("lost"), writer.wallet.address()));
    signal(Signal::CONT);
    let error = result.unwrap_err();
    assert_eq!(error.reason(), Some("too_few_copies"), "{error}");
    assert_says(&error.to_string(), &[&network.members[B].name, &network.members[C].name]);
    scenario.expect_stored(A, 2);

    write_to_all(scenario, "again");
    let listed = patiently(|| scenario.network.members[B].client.ask(&PrivateList::new(collection))).records;
    let values: Vec<_> = listed.iter().map(|record| record.fields.as_ref()?.text("value")).collect();
    assert_eq!(values, [Some("kept"), None, Some("later"), Some("again")]);
}
