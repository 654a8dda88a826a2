//! Tests of the remote signer over both transports.

use super::*;
use crate::error::SignerError;
use crate::remote_protocol::{FRAME_BYTES_MAX, Hello, Request, VERSION, frame, room};
use crate::remote_server::STRANGERS_MAX;
use quorate_consensus::{Record, Unsigned};
use quorate_genesis::{HotKeys, member};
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
        let server = self.runtime.block_on(SignerServer::bind(link, self.home.path(), CHAIN))?;
        self.runtime.spawn(server.run());
        Ok(())
    }

    /// Returns a TLS signer address that presents the certificate of the authority `own` and trusts the
    /// authority `trusted`.
    fn tls(&self, port: u16, own: &str, trusted: &str) -> SignerAddress {
        let (identity, ca) = (format!("{own}.pem"), format!("{trusted}-ca.pem"));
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
    RemoteSigner::connect(link, chain).err().expect("it is served").to_string()
}

#[test]
fn r47_a_second_node_gets_the_key_only_after_the_first_and_with_all_that_it_signed() {
    let served = Served::new();
    let link = SignerAddress::new("signer.sock", served.home.path(), None, None).unwrap();
    assert!(refusal(&link, CHAIN).contains("start `quorate signer`"));
    served.listen(&link).unwrap();
    assert!(served.listen(&link).is_err(), "a second signer takes nobody's socket");
    assert!(refusal(&link, ChainId([8; 32])).contains("the same genesis.json"));
    let mut first = RemoteSigner::connect(&link, CHAIN).unwrap();
    assert!(first.sign(Unsigned::Prepare(VOTE).signable()).is_err(), "not before it has read the record");
    assert!(first.take_up(served.key, true).unwrap().record.is_unused());
    first.write(vec![Record::Prepare(VOTE)]).unwrap();
    let signature = first.sign(Unsigned::Prepare(VOTE).signable()).unwrap();
    assert!(verify_strict(served.key, Domain::Prepare, CHAIN, &VOTE, &signature));
    assert!(refusal(&link, CHAIN).contains("serves another node"));
    drop(first);
    let mut second = (0..100_000).find_map(|_| RemoteSigner::connect(&link, CHAIN).ok()).unwrap();
    assert_eq!(second.take_up(served.key, true).unwrap().record.prepares[&Height(1)], VOTE);
    second.erase(served.key).unwrap();
    assert!(second.sign(Unsigned::Prepare(VOTE).signable()).is_err());
    assert!(HotKeys::all(served.home.path()).unwrap().is_empty());
}

#[test]
fn each_end_wants_the_others_certificate() {
    let served = Served::new();
    let port = served.listen_by_tls();
    refusal(&served.tls(port, "other", "ours"), CHAIN);
    assert!(refusal(&served.tls(port, "ours", "other"), CHAIN).contains("certificate"));
    let mut node = RemoteSigner::connect(&served.tls(port, "ours", "ours"), CHAIN).unwrap();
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
        (0..STRANGERS_MAX).map(|_| TcpStream::connect(("127.0.0.1", port)).unwrap()).collect();
    RemoteSigner::connect(&served.tls(port, "ours", "ours"), CHAIN).unwrap();
    assert_eq!(idle[0].read(&mut [0]).unwrap(), 0, "the oldest made room");
    idle[1].set_nonblocking(true).unwrap();
    assert!(idle[1].read(&mut [0]).is_err(), "the next one is still there");
}

#[test]
fn frames_have_these_bytes_and_a_longest() {
    assert_eq!(
        frame(&Hello { version: VERSION, chain: CHAIN }),
        [&[34, 0, 0, 0, 1, 0][..], &[7; 32]].concat()
    );
    assert_eq!(frame(&Request::Write(vec![Record::Lost])), [6, 0, 0, 0, 3, 1, 0, 0, 0, 9]);
    let of = |bytes: usize| room(u32::try_from(bytes).unwrap().to_le_bytes());
    assert!(of(FRAME_BYTES_MAX).is_ok() && of(FRAME_BYTES_MAX + 1).is_err());
}
