//! Tests that the page of a private data collection shows the last status reports of its members' vaults, and
//! nothing that only the members may know.

use crate::native_api_v3::explorer::assert_has;
use crate::native_api_v3::private_network::{Scene, organisation};
use crate::native_api_v3::private_pages::row;
use crate::native_api_v3::scripted_reports::ScriptedReports;
use quorate_rpc_types::private::{CollectionStatus, MemberVault, VaultReport};
use quorate_types::{CollectionId, Commitment, Height, PublicKey};

const PENDING: u64 = 918_273_645;
const STORED: u64 = 546_372_819;
const SIGNED: Commitment = Commitment([0xee; 32]);
const REASON: &str = "/var/lib/vault is full";

/// Returns the status of a member's private data vault whose key repeats the byte `key`. Without that byte,
/// the member has no vault. `counts` says whether the vault is catching up, and how many records it lacks and
/// has yet to delete.
fn vault(key: Option<u8>, counts: Option<(bool, u64, u64)>) -> MemberVault {
    let mut vault = MemberVault::default();
    vault.organisation = organisation(1);
    vault.key = key.map(|byte| PublicKey([byte; 32]));
    vault.problem = counts.is_none().then(|| REASON.to_owned());
    vault.report = counts.map(|counts| {
        let mut report = VaultReport::default();
        report.height = Height(7);
        (report.catching_up, report.missing, report.to_delete) = counts;
        report.erasures_signed = vec![SIGNED];
        report
    });
    vault
}

pub(crate) fn status(collection: CollectionId) -> CollectionStatus {
    let mut status = CollectionStatus::default();
    (status.collection, status.version, status.member) = (collection, 2, true);
    (status.pending, status.stored) = (PENDING, STORED);
    status.vaults = vec![
        vault(Some(0x11), Some((false, 0, 0))),
        vault(Some(0x22), Some((false, 31, 42))),
        vault(Some(0x33), Some((false, 0, 42))),
        vault(Some(0x44), Some((true, 0, 0))),
        vault(Some(0x55), None),
        vault(None, None),
    ];
    status
}

#[test]
fn a_collection_shows_the_last_reports_or_the_reason_why_there_are_none() {
    let Scene { mut network, collection, records, .. } = Scene::new();
    let mut page = |own, status| {
        network.restart(false, Some(ScriptedReports { organisation: organisation(own), status }));
        network.page(&format!("collections/{collection}/records/{}", records[1]));
        let page = network.page(&format!("collections/{collection}"));
        for secret in [&*PENDING.to_string(), &STORED.to_string(), &SIGNED.to_string()[..16], REASON] {
            assert!(!page.contains(secret), "{secret} is in {page}");
        }
        page
    };

    let reports = page(0, Some(status(collection)));
    let of = |byte: &str| row(&reports, &byte.repeat(32));
    assert_has(of("11"), &["&lt;b&gt;Buyer", ">complete<", "\"Height\">7<"]);
    assert_has(of("22"), &["lacks records", "\"Missing\">31<", "\"To delete\">42<"]);
    assert_has(of("33"), &["deletions due"]);
    assert_has(of("44"), &["catching up"]);
    assert_has(of("55"), &["does not respond", "\"Missing\"><"]);
    assert_has(&reports, &["has no vault"]);

    let mut paused = status(collection);
    paused.problem = Some(REASON.to_owned());
    let paused = page(0, Some(paused));
    assert_has(&paused, &["does not exchange", "not asked"]);
    assert!(!paused.contains("does not respond"));

    let mut outdated = status(collection);
    outdated.version = 1;
    assert_has(&page(0, Some(outdated)), &["no reports for the current terms yet"]);
    assert_has(&page(0, None), &["no reports for the current terms yet"]);
    assert_has(&page(2, Some(status(collection))), &["Auditor", "which is not a member"]);
}
