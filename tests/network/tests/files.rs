//! Tests shared folders (files stored on the ledger) on a real network, using the file relay, which reads and
//! writes them for a user, as a library. `tests/files/` tests its front ends.

use crate::devnet::Devnet;
use crate::program::{assert_says, fail, succeed, wait_until};
use quorate_files::{Access, Amendment, Chain, FileError, Folder, Node, Relay, Settings};
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::folder::{InodeNumber, Name};
use quorate_rpc_client::types::node::NumUnconfirmedTxs;
use quorate_rpc_client::types::state::DATA_KEYS_MAX;
use quorate_types::AccountId;
use rustix::io::Errno;
use rustix::process::Signal;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;

const ROOT: InodeNumber = InodeNumber::ROOT;

/// A shared folder (files stored on the ledger) that both demo accounts write to.
pub(crate) struct Shared<'a> {
    devnet: &'a Devnet,
    pub(crate) folder: AccountId,
    pub(crate) genesis: String,
    pub(crate) urls: Vec<String>,
}

impl<'a> Shared<'a> {
    pub(crate) fn on(devnet: &'a Devnet, threshold: &str) -> Self {
        let manifest = devnet.manifest();
        let urls: Vec<_> = manifest.validators.iter().map(|seat| seat.rpc.clone()).collect();
        let genesis = devnet.dir().join("genesis.json").display().to_string();
        let key = manifest.accounts[0].key_file.to_str().unwrap();
        let other = manifest.accounts[1].address.to_string();
        let init = [
            "files",
            "init",
            "--public",
            "--json",
            "--key",
            key,
            "--writer",
            &other,
            "--threshold",
            threshold,
        ];
        let made: Value = serde_json::from_str(&succeed(
            &[&init[..], &["--genesis", &genesis, "--rpc", &urls[0]]].concat(),
        ))
        .unwrap();
        devnet.chain().wait_for_agreement();
        Self { devnet, folder: made["folder"].as_str().unwrap().parse().unwrap(), genesis, urls }
    }

    fn settings(&self, writers: &[usize], urls: &[String]) -> Settings {
        Settings {
            folder: self.folder,
            nodes: urls.iter().map(|url| Node::new(url, Default::default()).unwrap()).collect(),
            trusted: self.devnet.chain().genesis.to_light_client(),
            keys: writers.iter().map(|index| self.devnet.wallets().remove(*index).key).collect(),
            strict: false,
            patience: Duration::from_secs(60),
        }
    }

    pub(crate) fn relay(&self, writers: &[usize]) -> Relay {
        relay(self.settings(writers, &self.urls))
    }
}

fn relay(settings: Settings) -> Relay {
    Relay::new(Folder::new(Chain::open(settings).unwrap(), None))
}

pub(crate) fn name(text: &str) -> Name {
    Name::new(text).unwrap()
}

pub(crate) fn put(
    relay: &Relay,
    directory: InodeNumber,
    text: &str,
    bytes: &[u8],
) -> Result<InodeNumber, FileError> {
    let mut upload = relay.upload(directory, &name(text), false)?;
    upload.write(None, bytes)?;
    Ok(upload.finish()?.number)
}

fn get(relay: &Relay, path: &str) -> Result<Vec<u8>, FileError> {
    relay.open(relay.walk(&path.split('/').map(name).collect::<Vec<_>>())?, Access::Read)?.read(0, usize::MAX)
}

fn noise(seed: u64, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut bytes);
    bytes
}

/// Starts a JSON-RPC proxy in front of a node. `answer` receives each request and a function that forwards
/// it. The proxy serves no event streams.
pub(crate) fn proxy(
    port: u16,
    node: &str,
    answer: impl Fn(Value, &dyn Fn(&Value) -> Vec<u8>) -> Vec<u8> + Send + Sync + 'static,
) -> String {
    let listener = TcpListener::bind(("127.0.0.1", port)).unwrap();
    let node = node.to_owned();
    let answer = Arc::new(answer);
    let agent = ureq::agent();
    let serve = move |mut stream: TcpStream| -> Option<()> {
        let ask =
            |request: &Value| agent.post(&node).send_json(request).unwrap().body_mut().read_to_vec().unwrap();
        let mut reader = BufReader::new(stream.try_clone().ok()?);
        loop {
            let head: Vec<_> =
                reader.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
            let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok())?;
            let body = answer(serde_json::from_reader(reader.by_ref().take(length)).ok()?, &ask);
            let head = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n", body.len());
            stream.write_all(&[head.as_bytes(), &body].concat()).ok()?;
        }
    };
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let serve = serve.clone();
            std::thread::spawn(move || serve(stream));
        }
    });
    format!("http://127.0.0.1:{port}")
}

#[test]
fn a_flipped_bit_in_a_proof_or_a_chunk_never_reaches_a_reader() {
    let flips = std::env::var("QUORATE_FLIPS").map_or(200, |count| count.parse().unwrap());
    let devnet = Devnet::start(4);
    let shared = Shared::on(&devnet, "1");
    let bytes = noise(0, 20_000);
    let writer = shared.relay(&[0]);
    put(&writer, writer.make_directory(ROOT, &name("d"), 0o755).unwrap().number, "f", &bytes).unwrap();
    devnet.chain().wait_for_agreement();
    // The number of responses before the one that is altered, and the random number that alters it.
    let armed = Arc::new(Mutex::new((u64::MAX, 0u64)));
    let flip = Arc::clone(&armed);
    let url = [proxy(devnet.spare_port(0), &shared.urls[0], move |request, ask| {
        let mut body = ask(&request);
        let mut armed = flip.lock().unwrap();
        if armed.0 == 0 {
            let place = (armed.1 >> 3) as usize % body.len();
            body[place] ^= 1 << (armed.1 & 7);
        }
        armed.0 = armed.0.wrapping_sub(1);
        body
    })];
    let trusted = devnet.chain().genesis.to_light_client();
    let read = |answers, random| {
        let nodes = vec![Node::new(&url[0], Default::default()).unwrap()];
        let folder = shared.folder;
        let trusted = trusted.clone();
        let reader = relay(Settings {
            folder,
            nodes,
            trusted,
            keys: Vec::new(),
            strict: false,
            patience: Duration::ZERO,
        });
        *armed.lock().unwrap() = (answers, random);
        let found = get(&reader, "d/f")
            .and_then(|bytes| Ok((bytes, reader.lookup(reader.walk(&[name("d")])?, &name("f"))?)));
        (found, std::mem::replace(&mut armed.lock().unwrap().0, u64::MAX))
    };
    let (truth, left) = read(1000, 0);
    assert!(truth.as_ref().is_ok_and(|(read, _)| *read == bytes));
    let mut refused = 0;
    for round in 0..flips {
        let (found, _) =
            read(round % (1000 - left).min(5), u64::from_le_bytes(noise(round, 8).try_into().unwrap()));
        match found {
            Err(error) => {
                assert!(
                    error.errno() == Errno::IO && error.to_string().contains(&url[0]),
                    "flip {round}: {error}"
                );
                refused += 1;
            }
            found => assert!(found == truth, "flip {round} has reached the reader"),
        }
    }
    println!("{flips} flips: {refused} refused; the others changed nothing that is read");
    assert!(refused > flips / 2, "only {refused} were noticed");
}

#[test]
fn a_strict_read_sees_what_its_first_node_keeps_back() {
    let devnet = Devnet::start(4);
    let shared = Shared::on(&devnet, "1");
    let writer = shared.relay(&[0]);
    put(&writer, ROOT, "f", b"old").unwrap();
    let height = devnet.chain().wait_for_agreement().height;
    let behind = proxy(devnet.spare_port(0), &shared.urls[0], move |mut request, ask| {
        if request["params"].get("height").is_some_and(|height| height == "latest") {
            request["params"]["height"] = json!(height);
        }
        ask(&request)
    });
    let urls = [&[behind], &shared.urls[1..]].concat();
    let [lax, strict] = [false, true].map(|strict| relay(Settings { strict, ..shared.settings(&[], &urls) }));
    for reader in [&lax, &strict] {
        assert_eq!(get(reader, "f").unwrap(), b"old");
    }
    for round in 0..10 {
        put(&writer, ROOT, "f", &[round]).unwrap();
        [&lax, &strict].iter().for_each(|reader| reader.folder().catch_up().unwrap());
        assert_eq!((get(&strict, "f").unwrap(), get(&lax, "f").unwrap()), (vec![round], b"old".to_vec()));
    }
    let too_few = Chain::open(Settings { strict: true, ..shared.settings(&[], &urls[..2]) });
    assert_says(&too_few.unwrap_err().to_string(), &["at least 3 validators"]);
}

#[test]
fn a_node_that_only_claims_a_commit_is_not_believed() {
    let devnet = Devnet::start(4);
    let shared = Shared::on(&devnet, "1");
    let first = Mutex::new(None);
    let liar =
        proxy(devnet.spare_port(0), &shared.urls[0], move |request, ask| match request["method"].as_str() {
            Some("broadcast_tx_commit") => first.lock().unwrap().get_or_insert_with(|| ask(&request)).clone(),
            _ => ask(&request),
        });
    let alone = relay(Settings {
        patience: Duration::from_secs(3),
        ..shared.settings(&[0], std::slice::from_ref(&liar))
    });
    put(&alone, ROOT, "a", b"a").unwrap();
    assert!(matches!(put(&alone, ROOT, "b", b"b"), Err(FileError::Unknown(_))));
    put(&relay(shared.settings(&[1], &[liar, shared.urls[1].clone()])), ROOT, "c", b"c").unwrap();
    devnet.chain().wait_for_agreement();
    let listed = shared.relay(&[]).list(ROOT).unwrap();
    assert_eq!(listed.iter().map(|child| child.name.as_str()).collect::<Vec<_>>(), ["a", "c"]);
}

#[test]
fn four_eyes_a_frozen_folder_and_no_quorum() {
    let devnet = Devnet::start(4);
    let shared = Shared::on(&devnet, "2");
    assert_eq!(put(&shared.relay(&[0]), ROOT, "f", b"one pair"), Err(FileError::NotWriter));
    let both = shared.relay(&[0, 1]);
    put(&both, ROOT, "f", b"four eyes").unwrap();
    let key = devnet.manifest().accounts[0].key_file.display().to_string();
    let folder = shared.folder.to_string();
    let set = |status| {
        succeed(&[
            "tx",
            "set-status",
            "--address",
            &folder,
            "--status",
            status,
            "--key",
            &key,
            "--rpc",
            &shared.urls[0],
            "--wait",
        ])
    };
    set("frozen");
    assert_eq!(put(&both, ROOT, "f", b"frozen"), Err(FileError::Frozen));
    set("active");
    wait_until("it is thawed", || put(&both, ROOT, "g", b"thawed").is_ok());

    let hasty =
        relay(Settings { patience: Duration::from_secs(1), ..shared.settings(&[0, 1], &shared.urls[..1]) });
    [2, 3].into_iter().for_each(|index| devnet.signal(index, Signal::STOP));
    std::thread::scope(|threads| {
        let waiting = threads.spawn(|| put(&hasty, ROOT, "late", b"late"));
        wait_until("the write waits", || {
            devnet.chain().nodes[0].ask(&NumUnconfirmedTxs {}).unwrap().total > 0
        });
        assert_eq!(get(&hasty, "f").unwrap(), b"four eyes");
        assert!(matches!(waiting.join().unwrap(), Err(FileError::Unknown(_))));
    });
    [2, 3].into_iter().for_each(|index| devnet.signal(index, Signal::CONT));
    wait_until("what was unknown is committed after all", || get(&hasty, "late").is_ok());
}

#[test]
fn a_long_upload_fills_the_transactions_of_protocol_version_3() {
    let devnet = Devnet::start(1);
    // A whole window of these transactions is larger than a request may be.
    let shared = Shared::on(&devnet, "1");
    let bytes = noise(2, 3_000_000);
    put(&shared.relay(&[0]), ROOT, "large", &bytes).unwrap();
    assert!(get(&shared.relay(&[]), "large").unwrap() == bytes);
    let client = quorate_rpc_client::Client::new(&shared.urls[0]).unwrap();
    let nonces =
        devnet.manifest().accounts.into_iter().map(|one| client.account(one.address).unwrap().nonce.0);
    // The 210 chunks take 53 transactions, or 105 under the earlier size limit.
    assert!((53..70).contains(&nonces.sum::<u64>()));
}

#[test]
fn evidence_names_who_wrote_the_bytes_and_needs_no_node() {
    let mut devnet = Devnet::start(4);
    let shared = Shared::on(&devnet, "1");
    let bytes = noise(1, 500_000);
    let writer = shared.relay(&[1]);
    let other = shared.relay(&[0]);
    let directory = writer.make_directory(ROOT, &name("<b>"), 0o755).unwrap().number;
    put(&writer, directory, "other", b"other").unwrap();
    let number = put(&writer, directory, "deed", &bytes).unwrap();
    other.amend(number, Amendment { mode: Some(0o400), ..Amendment::default() }).unwrap();
    let Shared { folder, genesis, urls, .. } = shared;
    let [kept, second, copy] =
        ["kept", "second", "copy"].map(|name| devnet.beside(name).display().to_string());
    let on = ["--folder", &folder.to_string(), "--genesis", &genesis, "--rpc", &urls[0]].map(str::to_owned);
    let evidence = |path: &str, out: &str| {
        [&["files", "evidence", path, "--out", out].map(str::to_owned)[..], &on].concat()
    };
    assert_says(&fail(&evidence("deed", &kept)), &["has no /deed"]);
    succeed(&evidence("<b>/deed", &kept));
    succeed(&evidence("<b>/other", &second));

    let page = |path: &str| {
        ureq::get(format!("{}/explorer/{path}", urls[0])).call().unwrap().into_body().read_to_vec().unwrap()
    };
    let text = |path: &str| String::from_utf8(page(path)).unwrap();
    let [first_key, signer] = [0, 1].map(|index| devnet.manifest().accounts[index].address.to_string());
    assert_says(&text(&format!("folders/{folder}")), &["&lt;b&gt;/"]);
    assert_says(
        &text(&format!("folders/{folder}?path=%3Cb%3E/deed")),
        &[&signer, &first_key, "500000 bytes", "mode, time"],
    );
    assert!(page(&format!("folders/{folder}/download?path=%3Cb%3E/deed")) == bytes);
    let downloaded =
        SavedProof::from_json(&text(&format!("proofs/file?folder={folder}&path=%3Cb%3E/deed"))).unwrap();
    let trusted = devnet.chain().genesis.to_light_client();
    assert_eq!(downloaded.verify(trusted.clone()).unwrap().value["signers"], json!([signer]));
    let keys = |count| {
        devnet.chain().nodes[0]
            .call::<Value>("data_many", &json!({ "namespace": folder, "keys": vec!["66"; count] }))
    };
    assert!(keys(DATA_KEYS_MAX).is_ok() && keys(DATA_KEYS_MAX + 1).is_err());
    devnet.stop();

    let verify = ["proof", "verify", &kept, "--genesis", &genesis, "--file", &copy];
    std::fs::write(&copy, &bytes).unwrap();
    let said = succeed(&verify);
    assert_says(&said, &[&signer, &blake3::hash(&bytes).to_hex(), "matches the proof"]);
    assert!(!said.contains(&first_key), "who has only changed its mode has not written it: {said}");
    std::fs::write(&copy, &bytes[1..]).unwrap();
    assert_says(&fail(&verify), &["does not match the proof"]);
    let read = |path: &str| serde_json::from_str::<Value>(&std::fs::read_to_string(path).unwrap()).unwrap();
    for (place, forged) in [
        ("/signed", read(&second)["signed"].clone()),
        ("/params/path", json!("/<b>/other")),
        ("/result/size", json!(5)),
        ("/signed/block/header/timestamp_ms", json!(5)),
    ] {
        let mut changed = read(&kept);
        *changed.pointer_mut(place).unwrap() = forged;
        assert!(
            SavedProof::from_json(&changed.to_string()).unwrap().verify(trusted.clone()).is_err(),
            "{place}"
        );
    }
}
