//! The explorer's pages for collections and private records.

use crate::native_api_v3::chain::Chain;
use crate::native_api_v3::explorer::assert_has;
use crate::native_api_v3::private_network::{Network, Scene, descriptor, organisation};
use quorate_types::{Commitment, Instruction};

const NAME: &str = "&lt;script&gt;invoices\\u{202e}";

/// Returns the first table row that contains `part`.
#[track_caller]
pub(crate) fn row<'a>(page: &'a str, part: &str) -> &'a str {
    let mut rows = page.split("<tr>").skip(1).filter_map(|rest| rest.split("</tr>").next());
    rows.find(|row| row.contains(part)).unwrap_or_else(|| panic!("no row has {part} in {page}"))
}

#[test]
fn a_collection_shows_its_terms_and_the_state_of_each_record() {
    let Scene { network, collection, records, .. } = Scene::new();
    let page = network.page(&format!("search?q={collection}"));
    let terms = [
        NAME,
        "not unique",
        "2 of 2 members must store a record",
        "1 of 2 members must agree to erase",
        "expires 1 second after",
        "4 committed",
        "This node runs no vault",
    ];
    assert_has(&page, &terms);
    assert_has(
        row(&page, "&lt;b&gt;Buyer"),
        &[&format!(">{}<", organisation(1)), "writes, and reads all records"],
    );
    assert!(!page.contains("Auditor"), "it was removed");
    let states = [">replaced<", ">current<", ">erased<", ">expired<"];
    for (place, record) in records.iter().enumerate() {
        let row = row(&page, &format!("data-column=\"Number\">{}<", place + 1));
        assert_has(row, &[&format!("/records/{record}"), "Seller", "2026-01-01 00:00:0"]);
        assert_eq!(states.map(|state| row.contains(state)), [0, 1, 2, 3].map(|one| one == place), "{row}");
    }
    assert_has(row(&page, ">replaced<"), &[&records[1].to_string()]);
}

#[test]
fn a_record_links_to_its_neighbours_and_transactions() {
    let Scene { mut network, collection, records: [replaced, current, erased, expired], transactions } =
        Scene::new();
    let page = |record| network.page(&format!("collections/{collection}/records/{record}"));
    assert_has(
        &page(replaced),
        &[NAME, "Seller", ">replaced<", &format!("/records/{current}"), &transactions[0]],
    );
    assert_has(
        &page(current),
        &[">current<", "<dd>never<", &format!("/records/{replaced}"), "quorate private get"],
    );
    assert_has(&page(erased), &[">erased<", "no longer serve", &transactions[1], &transactions[2]]);
    assert_has(&page(expired), &[">expired<", "2026-01-01 00:00:07.000 UTC"]);
    assert_has(
        &network.page(&format!("search?q={erased}")),
        &["erased this private record", &transactions[2]],
    );

    for (path, page) in
        [("collection", network.page(&format!("collections/{collection}"))), ("record", page(current))]
    {
        let links = page.split("href=\"").filter_map(|rest| rest.split('"').next());
        let downloads: Vec<_> =
            links.filter(|link| link.starts_with("/v1/") || link.contains("/proofs/")).collect();
        assert_eq!(downloads.len(), 2, "{path}");
        for link in downloads {
            assert_has(&network.get(&link.replace("&amp;", "&"), 200), &[&collection.to_string()]);
        }
    }

    let (uncommitted, _) = network.put(collection, 2, None);
    assert_has(
        &network.get(&format!("/explorer/collections/{collection}/records/{uncommitted}"), 404),
        &["no committed record"],
    );
    network.get(&format!("/explorer/collections/{uncommitted}"), 404);
    network.get(&format!("/explorer/collections/{collection}?before={uncommitted}"), 400);
    network.get(&format!("/explorer/collections/{collection}/records/%3Cscript%3E"), 400);
}

#[test]
fn the_pages_of_a_collection_show_each_record_once() {
    let mut network = Network::new();
    let collection = network.create("invoices", &[0, 1]);
    assert_has(
        &network.page(&format!("collections/{collection}")),
        &["No record has been committed", "never expire"],
    );
    let (records, steps): (Vec<Commitment>, Vec<_>) =
        (0..26).map(|_| network.put(collection, 1, None)).unzip();
    for part in steps.chunks(13) {
        network.send(part.to_vec());
    }
    let shown =
        |page: &str| records.iter().filter(|record| page.contains(&format!("/records/{record}"))).count();
    let older = format!("collections/{collection}?before={}", records[0]);
    let newest = network.page(&format!("collections/{collection}"));
    assert_eq!(shown(&newest), 25);
    assert_has(&newest, &[&older]);
    let oldest = network.page(&older);
    assert_eq!(shown(&oldest), 1);
    assert!(oldest.contains(&format!("/records/{}", records[0])) && !oldest.contains("rel=\"next\""));
}

#[test]
fn an_organisation_shows_its_vaults_and_collections() {
    let Scene { mut network, collection, .. } = Scene::new();
    let audit = network.create("audit", &[0, 2]);
    assert_has(row(&network.page("collections"), NAME), &["Seller", "&lt;b&gt;Buyer", ">4<"]);
    let page = network.page(&format!("organisations/{}", organisation(2)));
    let key = descriptor(2).vaults[0].key.to_string();
    assert_has(&page, &[&key, "&lt;i&gt;vault-2.example:26700", &audit.to_string()]);
    assert!(!page.contains(&collection.to_string()));
    assert_has(&network.page(&format!("collections/{audit}")), &["only reads all records"]);
    let outsider = network.page(&format!("organisations/{}", organisation(3)));
    assert_has(&outsider, &["has not published a vault", "No collections found"]);
    network.get("/explorer/collections?member=%3Cscript%3E", 400);
}

#[test]
fn transactions_describe_their_steps_events_and_errors() {
    let Scene { mut network, collection, records: [replaced, current, ..], transactions } = Scene::new();
    let setup = network.ask("block", &serde_json::json!([1]))["transactions"][0]["id"].clone();
    let page = |id: &str| network.page(&format!("transactions/{id}"));
    assert_has(
        &page(setup.as_str().unwrap()),
        &["Set the vaults of", "&lt;i&gt;vault-1", "published a new vault descriptor"],
    );
    let old = format!("/records/{replaced}");
    let new = format!("/records/{current}");
    let deadline = "2026-01-02 00:00:00.000 UTC";
    assert_has(
        &page(&transactions[1]),
        &["It replaces", &old, &new, "Storage receipts", "Buyer", deadline, "was committed"],
    );
    assert_has(&page(&transactions[2]), &["Permanently erase", "Signers", "Buyer", "was erased"]);
    assert_has(
        &page(&transactions[3]),
        &["Set version 2 of the terms", NAME, "expires 1 second", "now has version 2"],
    );
    assert_has(&page(&transactions[4]), &[&new, "is not replaced, erased or expired"]);
    let list = network.page(&format!("transactions?collection={collection}"));
    assert_has(&list, &["Commit private record", "Erase private record", "Set collection terms"]);
    assert!(!list.contains(&transactions[4]));

    let stale =
        network.try_send(vec![Instruction::RequirePrivate { collection, commitment: replaced }]).transaction;
    assert_has(
        &network.page(&format!("transactions/{stale}")),
        &["has been replaced or erased", "use the record that replaced it"],
    );
    let (rejected, for_old_terms) = network.put(collection, 1, None);
    let failed = network.try_send(vec![for_old_terms]).transaction;
    let page = network.page(&format!("transactions/{failed}"));
    assert_has(&page, &["Collect the signatures again", &rejected.to_string()]);
    assert!(!page.contains("/records/"), "a record that is not committed has no page");
}

#[test]
fn the_navigation_has_collections_from_protocol_version_3() {
    let mut chain = Chain::old();
    let has_entry = |chain: &Chain| {
        ["", "/api", "/blocks", "/verify"]
            .map(|path| chain.page(&format!("/explorer{path}")).contains(">Collections</a>"))
    };
    assert_eq!(has_entry(&chain), [false; 4]);
    assert_has(&chain.page("/explorer/collections"), &["need protocol version 3"]);
    chain.upgrade();
    assert_eq!(has_entry(&chain), [true; 4]);
}
