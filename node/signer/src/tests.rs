//! Tests of the remote signer over both transports.

use super::*;
use crate::error::SignerError;
use crate::remote_protocol::{
    FRAME_BYTES_MAX, Greeting, Hello, RECORDS_MAX, Request, VERSION, frame, frame_buffer,
};
use crate::remote_server::UNAUTHENTICATED_MAX;
use quorate_consensus::{Record, Unsigned};
use quorate_genesis::{HotKeyFiles, HotKeys, KeyFile, KeyKind, KeyReference, StoredKey, member};
use quorate_types::certificate::PrepareVote;
use quorate_types::crypto::{Domain, verify_strict};
use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey, View};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use std::io::Read;
use std::net::TcpStream;
use std::path::Path;
use tempfile::TempDir;
use tokio::runtime::Runtime;

const CHAIN: ChainId = ChainId([7; 32]);
const VOTE: PrepareVote =
    PrepareVote { epoch: Epoch(0), view: View(0), height: Height(1), block: BlockHash([1; 32]) };

struct Served {
    runtime: Runtime,
    home: TempDir,
    key: PublicKey,
}

impl Served {
    fn new() -> Self {
        let home = tempfile::tempdir().unwrap();
        let key = member::create(home.path(), "bank", "bank.example:1", None).unwrap().validator.consensus;
        Self { runtime: Runtime::new().unwrap(), home, key }
    }

    fn listen(&self, link: &SignerAddress) -> Result<(), SignerError> {
        let server = self.runtime.block_on(SignerServer::bind(
            link,
            self.home.path(),
            CHAIN,
            crate::SecretSource::Unattended,
        ))?;
        self.runtime.spawn(server.run());
        Ok(())
    }

    fn listen_on_socket(&self) -> SignerAddress {
        let link = SignerAddress::new("signer.sock", self.home.path(), None, None).unwrap();
        self.listen(&link).unwrap();
        link
    }

    /// Returns a TLS signer address that presents the certificate of the authority `own` and trusts the
    /// authority `trusted`.
    fn tls(&self, port: u16, own: &str, trusted: &str) -> SignerAddress {
        let identity = format!("{own}.pem");
        let ca = format!("{trusted}-ca.pem");
        let address = format!("tls://127.0.0.1:{port}");
        SignerAddress::new(&address, self.home.path(), Some(Path::new(&identity)), Some(Path::new(&ca)))
            .unwrap()
    }

    fn listen_by_tls(&self) -> u16 {
        for name in ["ours", "other"] {
            let mut authority = CertificateParams::default();
            authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().unwrap()).unwrap();
            let key = KeyPair::generate().unwrap();
            let own = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap().signed_by(&key, &authority);
            let write = |file: String, pem: String| std::fs::write(self.home.path().join(file), pem).unwrap();
            write(format!("{name}.pem"), own.unwrap().pem() + &key.serialize_pem());
            write(format!("{name}-ca.pem"), authority.pem());
        }
        (19_000..20_000).find(|port| self.listen(&self.tls(*port, "ours", "ours")).is_ok()).unwrap()
    }
}

fn refusal(link: &SignerAddress, chain: ChainId) -> String {
    RemoteSigner::connect(link, chain, None).err().expect("it is served").to_string()
}

#[test]
fn r47_a_second_node_gets_the_key_only_after_the_first_and_with_all_that_it_signed() {
    let served = Served::new();
    let link = SignerAddress::new("signer.sock", served.home.path(), None, None).unwrap();
    assert!(refusal(&link, CHAIN).contains("start `quorate signer`"));
    served.listen(&link).unwrap();
    assert!(served.listen(&link).is_err(), "a second signer takes nobody's socket");
    assert!(refusal(&link, ChainId([8; 32])).contains("the same genesis.json"));
    let mut first = RemoteSigner::connect(&link, CHAIN, None).unwrap();
    assert!(first.sign(Unsigned::Prepare(VOTE).signable()).is_err(), "not before it has read the record");
    assert!(first.take_up(served.key, true).unwrap().record.is_unused());
    first.write(vec![Record::Prepare(VOTE)]).unwrap();
    let signature = first.sign(Unsigned::Prepare(VOTE).signable()).unwrap();
    assert!(verify_strict(served.key, Domain::Prepare, CHAIN, &VOTE, &signature));
    assert!(refusal(&link, CHAIN).contains("serves another node"));
    drop(first);
    let mut second = reconnect(&link, None);
    assert_eq!(second.take_up(served.key, true).unwrap().record.prepares[&Height(1)], VOTE);
    second.erase(served.key).unwrap();
    assert!(second.sign(Unsigned::Prepare(VOTE).signable()).is_err());
    assert!(HotKeys::all(served.home.path()).unwrap().is_empty());
}

/// Connects as soon as the signer has noticed that the previous connection is closed.
fn reconnect(link: &SignerAddress, ticket: Option<&NodeTicket>) -> RemoteSigner {
    (0..100_000).find_map(|_| RemoteSigner::connect(link, CHAIN, ticket.cloned()).ok()).unwrap()
}

#[test]
fn r37_a_conflicting_or_unrecorded_vote_is_refused_on_every_connection() {
    let served = Served::new();
    let link = served.listen_on_socket();
    let other = PrepareVote { block: BlockHash([2; 32]), ..VOTE };
    let sign = |node: &mut RemoteSigner, vote| node.sign(Unsigned::Prepare(vote).signable());
    let mut first = reconnect(&link, None);
    first.take_up(served.key, true).unwrap();
    assert!(sign(&mut first, VOTE).unwrap_err().to_string().contains("refused to sign a Prepare"));
    first.write(vec![Record::Prepare(VOTE)]).unwrap();
    let signature = sign(&mut first, VOTE).unwrap();
    drop(first);

    let mut second = reconnect(&link, None);
    second.take_up(served.key, true).unwrap();
    second.write(vec![Record::Snapshot(Box::default()), Record::Prepare(other)]).unwrap();
    assert!(sign(&mut second, other).is_err());
    assert_eq!(sign(&mut second, VOTE).unwrap(), signature);
}

#[test]
fn an_external_key_signs_and_its_failure_leaves_the_node_connected() {
    let served = Served::new();
    let home = served.home.path();
    // The command can sign only messages whose signatures are in files, each named after its message's length.
    let secret = KeyFile::generate(KeyKind::Consensus).into_secret();
    let offer = |message: &[u8]| {
        let signature = quorate_keys::OpenKey::from(secret.clone()).sign(message).unwrap();
        let digits: Vec<_> = signature.0.iter().map(|byte| format!("{byte:02x}")).collect();
        std::fs::write(home.join(message.len().to_string()), digits.concat()).unwrap();
    };
    let command = ["sh", "-c", "cat \"$0/$(($(wc -c)))\"", home.to_str().unwrap()].map(str::to_owned);
    let stored =
        StoredKey::external(KeyKind::Consensus, secret.public(), KeyReference::Command(command.into()));
    HotKeyFiles::create(home, stored).unwrap();
    offer(crate::voting_key::TEST_MESSAGE);

    let mut node = reconnect(&served.listen_on_socket(), None);
    assert!(node.take_up(secret.public(), true).unwrap().secret.is_none());
    node.write(vec![Record::Prepare(VOTE)]).unwrap();
    let request = Unsigned::Prepare(VOTE).signable();
    assert!(matches!(node.sign(request.clone()), Err(SignerError::Invalid(_))));
    offer(&request.signed_bytes(CHAIN));
    assert_eq!(node.sign(request.clone()).unwrap(), request.sign(CHAIN, &secret));
    node.erase(secret.public()).unwrap();
    assert_eq!(node.keys().unwrap().consensus, [served.key]);
}

#[test]
fn r54_a_supervised_signer_serves_only_the_latest_ticket_and_erases_nothing() {
    let served = Served::new();
    let link = served.listen_on_socket();
    let mut intruder = reconnect(&link, None);
    let ticket = NodeTicket::generate();
    NodeTicket::require(served.home.path(), ticket.fingerprint()).unwrap();
    assert!(matches!(intruder.keys(), Err(SignerError::Unavailable { .. })));
    assert!(refusal(&link, CHAIN).contains("quorate supervise"));
    let mut node = reconnect(&link, Some(&ticket));
    node.erase(served.key).unwrap();
    assert_eq!(node.keys().unwrap().consensus, [served.key]);
}

#[test]
fn r47_a_revoked_ticket_does_not_skip_the_last_check_of_the_vote_log() {
    let served = Served::new();
    let link = served.listen_on_socket();
    let log = HotKeys::all(served.home.path()).unwrap()[0].files().record();
    let mut first = reconnect(&link, None);
    first.take_up(served.key, true).unwrap();
    first.write(vec![Record::Prepare(VOTE)]).unwrap();
    std::fs::remove_dir_all(log).unwrap();
    let ticket = NodeTicket::generate();
    NodeTicket::require(served.home.path(), ticket.fingerprint()).unwrap();
    assert!(first.keys().is_err());
    let mut second = reconnect(&link, Some(&ticket));
    assert_eq!(second.take_up(served.key, true).unwrap().record.prepares[&Height(1)], VOTE);
}

#[test]
fn each_end_wants_the_others_certificate() {
    let served = Served::new();
    let port = served.listen_by_tls();
    refusal(&served.tls(port, "other", "ours"), CHAIN);
    assert!(refusal(&served.tls(port, "ours", "other"), CHAIN).contains("certificate"));
    let mut node = RemoteSigner::connect(&served.tls(port, "ours", "ours"), CHAIN, None).unwrap();
    assert_eq!(node.keys().unwrap().consensus, [served.key]);
    for address in ["tls://127.0.0.1:1", "127.0.0.1:1"] {
        assert!(
            SignerAddress::new(address, served.home.path(), None, None).is_err(),
            "never without certificates"
        );
    }
}

#[test]
fn idle_strangers_keep_no_node_out() {
    let served = Served::new();
    let port = served.listen_by_tls();
    let mut idle: Vec<_> =
        (0..UNAUTHENTICATED_MAX).map(|_| TcpStream::connect(("127.0.0.1", port)).unwrap()).collect();
    RemoteSigner::connect(&served.tls(port, "ours", "ours"), CHAIN, None).unwrap();
    assert_eq!(idle[0].read(&mut [0]).unwrap(), 0, "the oldest made room");
    idle[1].set_nonblocking(true).unwrap();
    assert!(idle[1].read(&mut [0]).is_err(), "the next one is still there");
}

#[test]
fn a_request_with_too_many_records_is_not_decoded() {
    let is_decoded = |count| {
        let sent = borsh::to_vec(&Request::Write(vec![Record::Released; count])).unwrap();
        borsh::from_slice::<Request>(&sent).is_ok()
    };
    assert!(is_decoded(0) && is_decoded(RECORDS_MAX) && !is_decoded(RECORDS_MAX + 1));
}

#[test]
fn frames_have_these_bytes_and_a_longest() {
    assert_eq!(
        frame(&Hello { version: VERSION, chain: CHAIN }),
        [&[34, 0, 0, 0, 1, 0][..], &[7; 32]].concat()
    );
    let greeting = |ticket| frame(&Greeting { hello: Hello { version: VERSION, chain: CHAIN }, ticket });
    assert_eq!(greeting(None), frame(&Hello { version: VERSION, chain: CHAIN }));
    let ticket = NodeTicket::generate();
    assert_eq!(
        greeting(Some(ticket.clone())),
        [&[66, 0, 0, 0, 1, 0][..], &[7; 32], ticket.as_bytes()].concat()
    );
    assert_eq!(frame(&Request::Write(vec![Record::Lost])), [6, 0, 0, 0, 3, 1, 0, 0, 0, 9]);
    let of = |bytes: usize| frame_buffer(u32::try_from(bytes).unwrap().to_le_bytes());
    assert!(of(FRAME_BYTES_MAX).is_ok() && of(FRAME_BYTES_MAX + 1).is_err());
}
