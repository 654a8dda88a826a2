//! Tests of client certificates that are revoked, or whose authority is removed, while their connections are open.

use crate::http::client::PATIENCE;
use crate::http::node::Node;
use crate::http::tls::{Authority, authority, sign, write};
use quorate_access::TlsFiles;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CrlDistributionPoint,
    CrlIssuingDistributionPoint, DnType, IsCa, KeyIdMethod, KeyPair, RevokedCertParams, SerialNumber,
    date_time_ymd,
};
use rustls::pki_types::{PrivatePkcs8KeyDer, ServerName};
use rustls::{ClientConfig, ClientConnection, HandshakeKind, RootCertStore, StreamOwned};
use std::io::{self, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::sync::Arc;
use tempfile::TempDir;

type Stream = StreamOwned<ClientConnection, TcpStream>;

const UPGRADE: &str = "GET /websocket HTTP/1.1\r\nconnection: upgrade\r\nupgrade: websocket\r\n\
                       sec-websocket-version: 13\r\nsec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==";
/// The start of an HTTP/2 connection, with an empty `SETTINGS` frame.
const HTTP2_PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";

/// Returns an authority's list of revoked serial numbers, which expires at the start of `year`.
fn list(authority: &Authority, revoked: &[u8], year: i32) -> String {
    partition(authority, None, revoked, year)
}

fn point(uri: &str) -> CrlDistributionPoint {
    CrlDistributionPoint { uris: vec![uri.to_owned()] }
}

/// Returns a list that covers only the certificates with the distribution point `uri`, if there is one.
fn partition(authority: &Authority, uri: Option<&str>, revoked: &[u8], year: i32) -> String {
    issued_in(2000, authority, uri, revoked, year)
}

/// Returns a [`partition`] that was issued at the start of the year `issued`.
fn issued_in(issued: i32, authority: &Authority, uri: Option<&str>, revoked: &[u8], year: i32) -> String {
    let scope = |uri| CrlIssuingDistributionPoint { distribution_point: point(uri), scope: None };
    let entry = |serial: &u8| RevokedCertParams {
        serial_number: SerialNumber::from_slice(&[*serial]),
        revocation_time: date_time_ymd(2000, 1, 1),
        reason_code: None,
        invalidity_date: None,
    };
    let params = CertificateRevocationListParams {
        this_update: date_time_ymd(issued, 1, 1),
        next_update: date_time_ymd(year, 1, 1),
        crl_number: SerialNumber::from_slice(&[1]),
        issuing_distribution_point: uri.map(scope),
        revoked_certs: revoked.iter().map(entry).collect(),
        key_identifier_method: KeyIdMethod::Sha256,
    };
    params.signed_by(authority).unwrap().pem().unwrap()
}

/// The TLS files of a server that accepts the clients of its own authority and of a partner's.
struct Files {
    directory: TempDir,
    bank: Authority,
    partner: Authority,
}

impl Files {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let files = Self { directory, bank: authority("bank"), partner: authority("partner") };
        write(files.directory.path(), &sign(&files.bank, "localhost"));
        files.replace("clients.pem", &[files.bank.pem(), files.partner.pem()]);
        files.replace("crl.pem", &[list(&files.bank, &[], 4000), list(&files.partner, &[], 4000)]);
        files
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn replace(&self, name: &str, blocks: &[String]) {
        std::fs::write(self.path("next"), blocks.concat()).unwrap();
        std::fs::rename(self.path("next"), self.path(name)).unwrap();
    }

    fn tls(&self) -> TlsFiles {
        let client_ca = Some(self.path("clients.pem"));
        let client_crl = Some(self.path("crl.pem"));
        TlsFiles {
            certificate: self.path("certificate.pem"),
            key: self.path("key.pem"),
            client_ca,
            client_crl,
        }
    }

    fn serve(&self) -> Node {
        Node::with(|config| config.tls = Some(self.tls()))
    }

    /// Issues a certificate, and returns a client that presents it and resumes its sessions.
    fn client(&self, authority: &Authority, serial: u8) -> Client {
        self.client_in(authority, None, serial)
    }

    /// Returns a client whose certificate names the distribution point `uri`, if there is one.
    fn client_in(&self, authority: &Authority, uri: Option<&str>, serial: u8) -> Client {
        let key = KeyPair::generate().unwrap();
        let mut params = CertificateParams::new(vec!["teller".to_owned()]).unwrap();
        params.serial_number = Some(SerialNumber::from_slice(&[serial]));
        params.crl_distribution_points.extend(uri.map(point));
        let chain = vec![params.signed_by(&key, authority).unwrap().der().clone(), authority.der().clone()];
        let mut roots = RootCertStore::empty();
        roots.add(self.bank.der().clone()).unwrap();
        let builder =
            ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
        let builder = builder.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots);
        Client(
            builder
                .with_client_auth_cert(chain, PrivatePkcs8KeyDer::from(key.serialize_der()).into())
                .unwrap(),
        )
    }
}

struct Client(ClientConfig);

impl Client {
    fn connect(&self, node: &Node, protocol: &[u8]) -> Stream {
        let mut config = self.0.clone();
        config.alpn_protocols = vec![protocol.to_vec()];
        let socket = TcpStream::connect(node.address).unwrap();
        socket.set_read_timeout(Some(PATIENCE)).unwrap();
        let name = ServerName::try_from("localhost").unwrap();
        StreamOwned::new(ClientConnection::new(Arc::new(config), name).unwrap(), socket)
    }

    fn is_served(&self, node: &Node) -> bool {
        works(&mut self.connect(node, b"http/1.1"))
    }

    /// Opens an idle HTTP/1 connection, an event stream, a WebSocket and an HTTP/2 connection.
    fn open_all(&self, node: &Node) -> [Stream; 4] {
        let [mut idle, mut events, mut socket] = [(); 3].map(|()| self.connect(node, b"http/1.1"));
        assert!(works(&mut idle));
        assert!(ask(&mut events, "GET /v1/events HTTP/1.1").unwrap().starts_with("HTTP/1.1 200"));
        assert!(ask(&mut socket, UPGRADE).unwrap().starts_with("HTTP/1.1 101"));
        let mut http2 = self.connect(node, b"h2");
        http2.write_all(HTTP2_PREFACE).unwrap();
        http2.read_exact(&mut [0; 9]).unwrap();
        [idle, events, socket, http2]
    }
}

/// Sends a request, and returns the head of the response.
fn ask(stream: &mut Stream, request: &str) -> io::Result<String> {
    stream.write_all(format!("{request}\r\nhost: localhost\r\n\r\n").as_bytes())?;
    let mut head = String::new();
    let mut byte = [0];
    while !head.ends_with("\r\n\r\n") {
        stream.read_exact(&mut byte)?;
        head.push(char::from(byte[0]));
    }
    Ok(head)
}

fn works(stream: &mut Stream) -> bool {
    ask(stream, "HEAD /v1/status HTTP/1.1").is_ok_and(|head| head.starts_with("HTTP/1.1 200"))
}

/// Waits until the server has closed a connection.
fn assert_ends(mut stream: Stream) {
    let deadline = std::time::Instant::now() + PATIENCE;
    // Pings and comments keep a stream that is still open from timing out.
    while std::time::Instant::now() < deadline {
        match stream.read(&mut [0; 1024]).map_err(|error| error.kind()) {
            Ok(0) | Err(ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset) => return,
            read => assert!(read.is_ok(), "{read:?}"),
        }
    }
    panic!("the connection is still open");
}

#[test]
fn a_revoked_certificate_and_a_removed_authority_lose_their_connections_and_no_others_do() {
    let files = Files::new();
    let node = files.serve();
    let staying = files.client(&files.bank, 1);
    let revoked = files.client(&files.bank, 2);
    let partner = files.client(&files.partner, 2);
    let [mut kept, _events, mut kept_socket, _http2] = staying.open_all(&node);
    let of_revoked = revoked.open_all(&node);
    let mut of_partner = partner.open_all(&node);
    let mut resumed = revoked.connect(&node, b"http/1.1");
    assert!(works(&mut resumed));
    assert_eq!(resumed.conn.handshake_kind(), Some(HandshakeKind::Resumed));

    files.replace("crl.pem", &[list(&files.bank, &[2], 4000), list(&files.partner, &[], 4000)]);
    of_revoked.into_iter().chain([resumed]).for_each(assert_ends);
    assert!(!revoked.is_served(&node));
    assert!(works(&mut of_partner[0]), "the same serial number of another authority");

    files.replace("clients.pem", &[files.bank.pem()]);
    of_partner.into_iter().for_each(assert_ends);
    assert!(!partner.is_served(&node));

    assert!(works(&mut kept) && staying.is_served(&node));
    let ping = [0x89, 0x80, 0, 0, 0, 0];
    let mut reply = [0; 2];
    kept_socket.write_all(&ping).unwrap();
    kept_socket.read_exact(&mut reply).unwrap();
    assert!(matches!(reply, [0x89 | 0x8a, 0]), "a ping or a pong, and no close frame: {reply:?}");
}

#[test]
fn a_damaged_file_does_not_hold_back_a_revocation_in_another() {
    let files = Files::new();
    let node = files.serve();
    let of_revoked = files.client(&files.bank, 2).open_all(&node);
    let of_partner = files.client(&files.partner, 1).open_all(&node);

    files.replace("certificate.pem", &[]);
    files.replace("crl.pem", &[list(&files.bank, &[2], 4000), list(&files.partner, &[], 4000)]);
    of_revoked.into_iter().for_each(assert_ends);

    files.replace("clients.pem", &[files.bank.pem()]);
    of_partner.into_iter().for_each(assert_ends);
    assert!(files.client(&files.bank, 1).is_served(&node) && !files.client(&files.bank, 2).is_served(&node));
}

#[test]
fn a_file_that_stays_damaged_locks_out_all_clients_until_it_is_corrected() {
    let files = Files::new();
    let node = files.serve();
    let client = files.client(&files.bank, 1);
    for name in ["crl.pem", "clients.pem"] {
        let valid = std::fs::read_to_string(files.path(name)).unwrap();
        let streams = client.open_all(&node);
        files.replace(name, &[]);
        streams.into_iter().for_each(assert_ends);
        assert!(!client.is_served(&node));
        files.replace(name, &[valid]);
        let deadline = std::time::Instant::now() + PATIENCE;
        while !client.is_served(&node) {
            assert!(std::time::Instant::now() < deadline, "{name} was not loaded again");
            std::thread::sleep(std::time::Duration::from_millis(50));
        }
    }
}

#[test]
fn an_older_list_neither_undoes_a_revocation_nor_holds_back_another_list() {
    let files = Files::new();
    files.replace("crl.pem", &[list(&files.bank, &[2], 4000), list(&files.partner, &[], 4000)]);
    let node = files.serve();
    let streams = files.client(&files.partner, 1).open_all(&node);
    let older = issued_in(1999, &files.bank, None, &[], 4000);
    files.replace("crl.pem", &[older, list(&files.partner, &[1], 4000)]);
    streams.into_iter().for_each(assert_ends);
    assert_eq!([1, 2].map(|serial| files.client(&files.bank, serial).is_served(&node)), [true, false]);
}

#[test]
fn a_partition_that_a_reload_drops_still_revokes() {
    let files = Files::new();
    let bank = &files.bank;
    let [first, second] = ["urn:crl:1", "urn:crl:2"].map(Some);
    files.replace("crl.pem", &[partition(bank, first, &[], 4000), partition(bank, second, &[2], 4000)]);
    let node = files.serve();
    let streams = files.client(bank, 1).open_all(&node);
    files.replace("crl.pem", &[partition(bank, first, &[1], 4000)]);
    streams.into_iter().for_each(assert_ends);
    assert_eq!([2, 3].map(|serial| files.client(bank, serial).is_served(&node)), [false, true]);
}

#[test]
fn an_authority_without_a_current_list_has_no_clients() {
    let files = Files::new();
    for lists in [vec![list(&files.partner, &[], 2001)], Vec::new()] {
        files.replace("crl.pem", &[list(&files.bank, &[], 4000), lists.concat()]);
        let node = files.serve();
        assert!(files.client(&files.bank, 1).is_served(&node));
        assert!(!files.client(&files.partner, 1).is_served(&node));
    }
}

#[test]
fn each_key_of_a_renewed_authority_needs_a_list_and_revokes_for_both() {
    let files = Files::new();
    let old = &files.bank;
    let new = &authority("bank");
    files.replace("clients.pem", &[old.pem(), new.pem()]);
    files.replace("crl.pem", &[list(new, &[], 4000)]);
    assert!(files.tls().check().unwrap().unwrap().contains("no revocation list of CN=bank"));
    assert!(!files.client(old, 1).is_served(&files.serve()));

    let untrusted = list(&authority("bank"), &[3], 4000);
    files.replace("crl.pem", &[list(old, &[1], 4000), list(new, &[2], 4000), untrusted]);
    assert_eq!(files.tls().check().unwrap(), None);
    let node = files.serve();
    let served = |authority| [1, 2, 3].map(|serial| files.client(authority, serial).is_served(&node));
    assert_eq!([served(old), served(new)], [[false, false, true]; 2]);
}

#[test]
fn each_key_of_a_renewed_intermediate_authority_has_its_own_list_and_can_be_revoked() {
    let files = Files::new();
    let [old, new, revoked] = [1, 2, 3].map(|serial| {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.distinguished_name.push(DnType::CommonName, "issuing");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.serial_number = Some(SerialNumber::from_slice(&[serial]));
        Authority::signed_by(params, KeyPair::generate().unwrap(), &files.bank).unwrap()
    });
    let lists = [(&files.bank, 3), (&old, 4), (&new, 5), (&revoked, 6)];
    files.replace("crl.pem", &lists.map(|(authority, serial)| list(authority, &[serial], 4000)));
    let node = files.serve();
    let served = |authority| [4, 5].map(|serial| files.client(authority, serial).is_served(&node));
    assert_eq!([&old, &new, &revoked].map(served), [[false, true], [true, false], [false, false]]);
}

#[test]
fn a_certificate_needs_its_own_partition_and_one_without_a_distribution_point_is_looked_up_in_all() {
    let files = Files::new();
    let [first, second, missing] = ["urn:crl:1", "urn:crl:2", "urn:crl:3"].map(Some);
    let bank = &files.bank;
    files.replace("crl.pem", &[partition(bank, first, &[1], 4000), partition(bank, second, &[2], 4000)]);
    let node = files.serve();
    let served = |uri| [1, 2, 3].map(|serial| files.client_in(bank, uri, serial).is_served(&node));
    assert_eq!(served(first), [false, true, true]);
    assert_eq!(served(second), [true, false, true]);
    assert_eq!(served(missing), [false; 3]);
    assert_eq!(served(None), [false, false, true]);
}

#[test]
fn a_list_that_cannot_be_used_is_reported() {
    let files = Files::new();
    let good = list(&files.bank, &[2], 4000);
    assert_eq!(files.tls().check().unwrap(), None);
    files.replace("crl.pem", &[list(&files.bank, &[], 2001)]);
    assert!(files.tls().check().unwrap().unwrap().contains("has expired"));
    files.replace("crl.pem", &[list(&files.bank, &[], 4000)]);
    assert!(files.tls().check().unwrap().unwrap().contains("no revocation list of CN=partner"));
    let without_authority = TlsFiles { client_ca: None, ..files.tls() };
    assert!(without_authority.check().unwrap_err().to_string().contains("Set tls_client_ca"));
    for (text, expected) in [
        (String::new(), "contains no revocation list"),
        (good[..good.len() / 2].to_owned(), "no matching END line"),
        (files.bank.pem(), "is not a revocation list"),
        (files.bank.pem().replace("CERTIFICATE", "X509 CRL"), "damaged or is not of version 2"),
        (good.repeat(2), "two revocation lists of CN=bank"),
    ] {
        files.replace("crl.pem", &[text]);
        let error = files.tls().check().unwrap_err().to_string();
        assert!(error.contains("crl.pem") && error.contains(expected), "{error}");
    }
    assert!(TlsFiles { client_crl: Some(files.path("missing.pem")), ..files.tls() }.check().is_err());
}
