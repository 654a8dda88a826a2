//! Acceptance check 4 of private data: the contents of a record appear in no file, log, backup, metric or
//! connection.

use super::consortium::Layout;
use super::member::{fields, patiently, payment};
use super::relay::Relay;
use super::scenario::{A, B, C, Scenario, three_observers};
use crate::devnet::reserve_ports;
use crate::program::{succeed, wait_until};
use crate::seats::path;
use base64::prelude::{BASE64_STANDARD, Engine};
use quorate_rpc_client::types::private::{Fields, PrivateExport, PrivateList, RecordState};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const VALUE_MARKER: &str = "PrivateValueMarker7f3a91c2e5";
const NAME_MARKER: &str = "PrivateNameMarker40b8d6";
/// The memo of a payment, which is public. Finding it shows that the search for leaked private data works.
const PUBLIC_MARKER: &str = "PublicMemoMarker5c1e88a0";
/// The size of a private record that is too large for the message that offers it to another vault, so that
/// the receiver fetches it separately.
const LARGE_BYTES: usize = 100_000;

/// Returns the encodings in which a secret could leak: the raw bytes, both forms of hex, the decimal list of
/// `Debug`, and base64 at each of its three alignments.
fn encodings(secret: &[u8]) -> Vec<Vec<u8>> {
    let decimal = format!("{secret:?}").trim_matches(['[', ']']).to_owned();
    let base64 = (0..3).map(|skip| BASE64_STANDARD.encode(&secret[skip..][..(secret.len() - skip) / 3 * 3]));
    let texts = [hex::encode(secret), hex::encode_upper(secret), decimal].into_iter().chain(base64);
    texts.map(String::into_bytes).chain([secret.to_vec()]).collect()
}

/// Returns the files below a directory that contain one of the secrets in any encoding.
fn files_with(directory: &Path, secrets: &[Vec<u8>]) -> Vec<PathBuf> {
    // An unoptimised search in Rust would be slow. A pattern of grep cannot contain a line break, so each one is the longest
    // part without one.
    let patterns = tempfile::NamedTempFile::new().unwrap();
    let line =
        |bytes: Vec<u8>| bytes.split(|byte| *byte == b'\n').max_by_key(|part| part.len()).unwrap().to_vec();
    let lines: Vec<_> = secrets.iter().flat_map(|secret| encodings(secret)).map(line).collect();
    fs::write(&patterns, lines.join(&b'\n')).unwrap();
    let mut grep = Command::new("grep");
    let output = grep.env("LC_ALL", "C").arg("-rlaFf").arg(patterns.path()).arg(directory).output().unwrap();
    // A running node may delete a temporary file during the search.
    let is_harmless = |line: &str| line.ends_with("No such file or directory");
    assert!(
        output.status.code().is_some() && String::from_utf8_lossy(&output.stderr).lines().all(is_harmless),
        "{output:?}"
    );
    String::from_utf8(output.stdout).unwrap().lines().map(PathBuf::from).collect()
}

#[test]
fn the_search_finds_a_planted_marker_in_every_encoding() {
    let directory = tempfile::tempdir().unwrap();
    let mut planted = Vec::new();
    for prefix in ["", "\0", "a\n"] {
        let bytes = format!("{prefix}{VALUE_MARKER}!").into_bytes();
        planted.extend([hex::encode(&bytes), hex::encode_upper(&bytes), format!("{bytes:?}")]);
        planted.extend([BASE64_STANDARD.encode(&bytes), String::from_utf8(bytes).unwrap()]);
    }
    for (index, text) in planted.iter().enumerate() {
        fs::write(directory.path().join(index.to_string()), text).unwrap();
    }
    assert_eq!(files_with(directory.path(), &[VALUE_MARKER.into()]).len(), planted.len());
    assert_eq!(files_with(directory.path(), &[NAME_MARKER.into()]), [] as [PathBuf; 0]);
}

/// Saves each node's metrics, backup and support bundle, unpacked, beside the nodes' directories.
fn save_diagnostics(scenario: &Scenario, layout: &Layout) {
    let network = &scenario.network;
    for (node, home) in network.homes.iter().enumerate() {
        let file = |name: &str| path(network.directory.path().join(format!("{name}-{node}")));
        let url = format!("http://127.0.0.1:{}", layout.ports(scenario.base_port, node).rpc);
        fs::write(file("metrics"), network.clients[node].metrics().unwrap()).unwrap();
        let backup = file("backup") + ".gz";
        let bundle = file("bundle") + ".gz";
        succeed(&["backup", "create", "--home", &path(home), "--to", &backup]);
        succeed(&["support-bundle", "--home", &path(home), "--rpc", &url, "--out", &bundle]);
        assert!(Command::new("gzip").args(["-d", &backup, &bundle]).status().unwrap().success());
    }
}

/// Saves the recorded connections beside the nodes' directories, and returns their total size.
fn save_traffic(scenario: &Scenario, name: &str, relays: &[Relay]) -> usize {
    let streams: Vec<_> = relays.iter().flat_map(Relay::recorded).collect();
    for (index, bytes) in streams.iter().enumerate() {
        fs::write(scenario.network.directory.path().join(format!("{name}-{index}")), bytes).unwrap();
    }
    streams.iter().map(Vec::len).sum()
}

fn record_keys(scenario: &Scenario, member: usize) -> BTreeSet<Vec<u8>> {
    let file = fs::read(scenario.network.members[member].home.join("vault/record-keys")).unwrap();
    file.chunks(32).map(<[u8]>::to_vec).collect()
}

/// Uses the secret marker strings of a private record in a search and in invalid API requests, whose errors
/// must not repeat them.
fn search_and_send_invalid_requests(scenario: &Scenario, marked: &Fields) {
    let member = &scenario.network.members[B];
    let collection = scenario.collection;
    let mut search = PrivateList::new(collection);
    search.matching = Some(marked.clone());
    assert_eq!(patiently(|| member.client.ask(&search)).records.len(), 1);
    let long_name = NAME_MARKER.repeat(4);
    for fields in
        [json!(VALUE_MARKER), json!({ NAME_MARKER: [VALUE_MARKER] }), json!({ long_name: VALUE_MARKER })]
    {
        let params = json!({ "collection": collection, "actor": member.wallet.address(), "fields": fields });
        let error = member.client.call::<Value>("private_put", &params).unwrap_err();
        assert!(!format!("{error:?}").contains("Marker"), "{error:?}");
    }
}

#[test]
fn check_4_contents_appear_in_no_file_log_backup_or_connection() {
    let layout = Layout { relayed: true, ..three_observers("log = \"trace\"\n") };
    let reserved = reserve_ports();
    let ports: Vec<_> = (0..layout.nodes).map(|node| layout.ports(reserved.0, node)).collect();
    let peer_relays = [Relay::start(ports[0].published_p2p, ports[0].p2p)];
    let vault_relays: Vec<_> =
        ports[1..].iter().map(|of| Relay::start(of.published_vault, of.vault)).collect();
    let mut scenario = Scenario::start_on(reserved, &layout, &[A, B]);
    // The outsider's vault is connected to both members, because it shares another collection with them.
    scenario.network.create_collection("other", &[A, B, C]);

    let small = Fields([(NAME_MARKER.to_owned(), VALUE_MARKER.into())].into());
    let large = fields(VALUE_MARKER.repeat(LARGE_BYTES / VALUE_MARKER.len() + 1));
    let contents = [small, large, fields("kept")];
    let records = contents.clone().map(|fields| scenario.write(A, fields));
    let payee = scenario.network.members[A].wallet.address();
    scenario.network.administer(vec![payment(payee, 1, PUBLIC_MARKER)]);
    scenario.network.wait_until_level();
    for (record, fields) in records.iter().zip(&contents) {
        scenario.expect_available(B, *record, fields);
        let outside = scenario.network.members[C].get(scenario.collection, *record);
        assert_eq!((outside.state, outside.fields), (RecordState::NotReadable, None));
    }
    search_and_send_invalid_requests(&scenario, &contents[0]);
    let export = PrivateExport::new(scenario.collection, 0);
    let seeds = patiently(|| scenario.network.members[A].client.ask(&export)).records;
    let mut secrets: Vec<Vec<u8>> = seeds.iter().map(|record| record.seed.0.to_vec()).collect();
    assert_eq!(secrets.len(), records.len());
    secrets.extend([VALUE_MARKER.into(), NAME_MARKER.into()]);

    save_diagnostics(&scenario, &layout);
    let root = scenario.network.directory.path().to_owned();
    assert_eq!(files_with(&root, &secrets), [] as [PathBuf; 0]);
    let public = files_with(&root, &[PUBLIC_MARKER.into()]);
    for place in ["backup-1", "node-1/data"] {
        assert!(public.iter().any(|file| file.starts_with(root.join(place))), "{place} is not in {public:?}");
    }
    assert!(files_with(&root, &[b" TRACE ".to_vec()]).contains(&root.join("node-1/node.log")));

    // The vault encrypts each record, so erasure must also destroy the record's key.
    let keys_before = [A, B].map(|member| record_keys(&scenario, member));
    records[..2].iter().for_each(|record| scenario.erase(*record));
    for (member, before) in [A, B].into_iter().zip(keys_before) {
        let deleted = || scenario.network.members[member].metric("deleted_records_total");
        wait_until("both records are deleted", || deleted() >= Some(2));
        records[..2].iter().for_each(|record| scenario.expect_never_served(member, *record));
        scenario.expect_available(member, records[2], &contents[2]);
        let overwritten: Vec<_> = before.difference(&record_keys(&scenario, member)).cloned().collect();
        assert_eq!(overwritten.len(), 2);
        secrets.extend(overwritten);
    }
    scenario.network.nodes.iter_mut().for_each(|node| node.stop());
    assert!(
        save_traffic(&scenario, "vault-traffic", &vault_relays) > LARGE_BYTES,
        "the relays were bypassed"
    );
    assert!(save_traffic(&scenario, "peer-traffic", &peer_relays) > 0, "the relay was bypassed");
    assert_eq!(files_with(&root, &secrets), [] as [PathBuf; 0]);
}
