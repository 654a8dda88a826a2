//! Signatures, payloads, settings, retry delays and single requests. `tests/webhooks/` tests delivery by a real node.
#![allow(clippy::unwrap_used)]

use quorate_rpc_types::search::Notice;
use quorate_types::{BlockHash, ChainId, Height, TimestampMs};
use quorate_webhooks::{
    BACKOFF_MAX, Failure, Message, NAME_BYTES_MAX, RESPONSE_BYTES_MAX, RETRY_AFTER_MAX, SECRETS_MAX, Secret,
    Sender, TARGETS_MAX, Target, TargetSettings,
};
use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};
use rustls::pki_types::PrivateKeyDer;
use rustls::{HandshakeKind, ServerConfig, ServerConnection, StreamOwned};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

const SECRET: &str = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX";

fn settings(name: &str, url: &str) -> TargetSettings {
    TargetSettings::new(name, url, "0".parse().unwrap(), &SECRET.parse().unwrap())
}

fn message() -> Message {
    let notice = Notice::Block {
        cursor: "7".parse().unwrap(),
        height: Height(7),
        hash: BlockHash([0xcd; 32]),
        timestamp_ms: TimestampMs(1_700_000_000_123),
        transactions: 2,
    };
    Message::from_notice(ChainId([0xab; 32]), &notice).unwrap()
}

fn read_request(stream: &mut impl Read) -> std::io::Result<()> {
    let mut request = BufReader::new(stream);
    while request.read_line(&mut String::new())? > "\r\n".len() {}
    request.read_exact(&mut vec![0; message().body().len()])
}

/// Sends one message to a server that reads the request and then calls `respond`.
fn exchange<T: Send>(respond: impl FnOnce(&mut TcpStream) -> T + Send) -> (Result<u16, Failure>, T) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/hook", listener.local_addr().unwrap());
    let sender = Sender::new(&Target::new(settings("books", &url)).unwrap());
    std::thread::scope(|scope| {
        let server = scope.spawn(move || {
            let mut stream = listener.accept().unwrap().0;
            read_request(&mut stream).unwrap();
            respond(&mut stream)
        });
        (sender.send(&message()), server.join().unwrap())
    })
}

/// The signature was computed with the `standardwebhooks` package from PyPI.
#[test]
fn the_id_body_and_signature_are_pinned() {
    let message = message();
    assert_eq!(message.id(), "msg_abababababababab_7");
    let body = format!(
        r#"{{"type":"block.committed","timestamp":"2023-11-14T22:13:20.123Z","chain_id":"{}","data":{{"type":"block","cursor":"7","height":7,"hash":"{}","timestamp_ms":1700000000123,"transactions":2}}}}"#,
        "ab".repeat(32),
        "cd".repeat(32)
    );
    assert_eq!(String::from_utf8_lossy(message.body()), body);
    let signature = SECRET.parse::<Secret>().unwrap().sign(message.id(), 1_700_000_001, message.body());
    assert_eq!(signature, "v1,pdgFyoUhzDWD1IjDhaEoW1DbQllGO0zqInBSBDsjTqs=");
}

#[test]
fn a_secret_has_24_to_64_bytes_and_is_never_shown() {
    for (letters, is_valid) in [(31, false), (32, true), (86, true), (87, false)] {
        assert_eq!(format!("whsec_{}", "A".repeat(letters)).parse::<Secret>().is_ok(), is_valid, "{letters}");
    }
    assert!(SECRET.replace("whsec_", "").parse::<Secret>().is_err());
    assert_ne!(Secret::generate().unwrap().reveal(), Secret::generate().unwrap().reveal());
    let settings = settings("books", "https://books.example/hidden?hidden");
    let target = Target::new(settings.clone()).unwrap();
    let shown = format!("{settings:?} {target:?} {} {:?}", target.origin(), SECRET.parse::<Secret>());
    assert!(!shown.contains("whsec_") && !shown.contains("hidden"), "{shown}");
}

#[test]
fn targets_names_and_secrets_are_limited() {
    let url = "https://books.example";
    for (more, is_valid) in [(0, true), (1, false)] {
        let many = (0..TARGETS_MAX + more).map(|number| settings(&format!("t{number}"), url));
        assert_eq!(Target::list(many.collect()).is_ok(), is_valid);
        assert_eq!(Target::new(settings(&"n".repeat(NAME_BYTES_MAX + more), url)).is_ok(), is_valid);
        let mut rotated = settings("books", url);
        rotated.secrets = vec![SECRET.to_owned(); SECRETS_MAX + more];
        assert_eq!(Target::new(rotated).is_ok(), is_valid);
    }
    assert!(
        Target::list(vec![settings("books", url); 2]).unwrap_err().to_string().contains("already exists")
    );
}

#[test]
fn invalid_urls_are_rejected_without_being_quoted() {
    for (url, cause) in [
        ("books.example/hidden", "URL is invalid"),
        ("ftp://books.example/hidden", "must start with"),
        ("https://user:hidden@books.example", "password"),
        ("https://books.example/#hidden", "fragment"),
        ("http://books.example/hidden", "--allow-http"),
    ] {
        let error = Target::new(settings("books", url)).unwrap_err().to_string();
        assert!(error.contains(cause) && !error.contains("hidden"), "{error}");
    }
    let mut allowed = settings("books", "http://books.example");
    allowed.allow_http = true;
    assert!(Target::new(allowed).is_ok() && Target::new(settings("books", "http://[::1]:1")).is_ok());
}

#[test]
fn the_backoff_doubles_with_jitter_up_to_its_limit() {
    let failure = Failure::new("refused");
    let range =
        |failures| (failure.delay(failures, 0).as_millis(), failure.delay(failures, u32::MAX).as_millis());
    assert_eq!([range(1), range(2), range(3)], [(250, 500), (500, 1_000), (1_000, 2_000)]);
    for failures in [8, 33, u32::MAX] {
        assert_eq!(range(failures), (BACKOFF_MAX.as_millis() / 2, BACKOFF_MAX.as_millis()));
    }
}

#[test]
fn retry_after_extends_the_delay_up_to_its_limit() {
    let now = UNIX_EPOCH + Duration::from_secs(1_700_000_000);
    let delay = |header| Failure::from_response(503, Some(header), now).delay(1, 0);
    assert_eq!(delay("120"), Duration::from_secs(120));
    assert_eq!(delay("Tue, 14 Nov 2023 22:14:00 GMT"), Duration::from_secs(40));
    assert_eq!(delay("3601"), RETRY_AFTER_MAX);
    for ignored in ["0", "-1", "soon", "Tue, 14 Nov 2023 22:13:00 GMT"] {
        assert_eq!(delay(ignored), Duration::from_millis(250), "{ignored}");
    }
}

#[test]
fn only_a_2xx_status_is_a_success() {
    let answer = |head: &'static str| {
        exchange(move |stream| write!(stream, "HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n").unwrap()).0
    };
    assert_eq!(answer("202 Accepted"), Ok(202));
    assert_eq!(answer("302 Found\r\nlocation: /elsewhere").unwrap_err().status, Some(302));
    assert!(answer("410 Gone").unwrap_err().is_gone());
    let throttled = answer("429 Too Many Requests\r\nretry-after: 7").unwrap_err();
    assert_eq!((throttled.is_gone(), throttled.retry_after), (false, Some(Duration::from_secs(7))));
    assert_eq!(exchange(|_| ()).0.unwrap_err().status, None);
}

#[test]
fn a_body_that_does_not_arrive_is_not_awaited() {
    for framing in ["content-length: 2", "transfer-encoding: chunked", "connection: close"] {
        let (result, next_read) = exchange(|stream| {
            write!(stream, "HTTP/1.1 200 OK\r\n{framing}\r\n\r\n").unwrap();
            // A sender that waited for the body would keep the connection for its whole time limit of 20 seconds.
            stream.set_read_timeout(Some(Duration::from_secs(15))).unwrap();
            stream.read(&mut [0]).ok()
        });
        assert_eq!((result, next_read), (Ok(200), Some(0)), "{framing}");
    }
}

/// Returns a self-signed certificate that is marked as an authority, as `openssl req -x509` creates it, and a server's
/// configuration with it.
fn self_signed(host: &str) -> (String, Arc<ServerConfig>) {
    let key = KeyPair::generate().unwrap();
    let mut parameters = CertificateParams::new([host.to_owned()]).unwrap();
    parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let certificate = parameters.self_signed(&key).unwrap();
    let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
    let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], key);
    (certificate.pem(), Arc::new(config.unwrap()))
}

/// Sends two messages over TLS, which must share one connection.
fn exchange_over_tls(server: &Arc<ServerConfig>, authority: Option<&str>) -> Result<u16, Failure> {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let mut settings = settings("books", &format!("https://{}/hook", listener.local_addr().unwrap()));
    settings.ca = authority.map(str::to_owned);
    let connection = ServerConnection::new(Arc::clone(server)).unwrap();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            let mut stream = StreamOwned::new(connection, listener.accept().unwrap().0);
            while read_request(&mut stream).is_ok() {
                stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok").unwrap();
            }
        });
        let sender = Sender::new(&Target::new(settings).unwrap());
        sender.send(&message()).and_then(|_| sender.send(&message()))
    })
}

#[test]
fn a_self_signed_certificate_is_accepted_only_if_it_is_in_the_ca_setting() {
    let (certificate, server) = self_signed("books.example");
    let (other_certificate, _) = self_signed("books.example");
    assert_eq!(exchange_over_tls(&server, Some(&certificate)), Ok(200));
    for authority in [None, Some(&*other_certificate)] {
        let failure = exchange_over_tls(&server, authority).unwrap_err().to_string();
        assert!(
            failure.contains("TLS certificate was rejected") && failure.contains("--receiver-ca"),
            "{failure}"
        );
    }
}

#[test]
fn a_new_connection_resumes_the_tls_session() {
    let (certificate, server) = self_signed("127.0.0.1");
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let mut settings = settings("books", &format!("https://{}/hook", listener.local_addr().unwrap()));
    settings.ca = Some(certificate);
    let sender = Sender::new(&Target::new(settings).unwrap());
    let respond = || {
        let connection = ServerConnection::new(Arc::clone(&server)).unwrap();
        let mut stream = StreamOwned::new(connection, listener.accept().unwrap().0);
        read_request(&mut stream).unwrap();
        stream.write_all(b"HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 0\r\n\r\n").unwrap();
        stream.conn.handshake_kind()
    };
    for expected in [HandshakeKind::Full, HandshakeKind::Resumed] {
        std::thread::scope(|scope| {
            let receiver = scope.spawn(respond);
            assert_eq!(sender.send(&message()), Ok(200));
            assert_eq!(receiver.join().unwrap(), Some(expected));
        });
    }
}

#[test]
fn a_response_is_read_only_up_to_its_limit() {
    // The body is far larger than the buffers of a socket, so it can be written completely only if the sender reads it.
    let (result, is_read) = exchange(|stream| {
        write!(stream, "HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n").unwrap();
        (0..2_000).all(|_| stream.write_all(&[b'x'; RESPONSE_BYTES_MAX]).is_ok())
    });
    assert_eq!((result, is_read), (Ok(200), false));
    for (length, is_accepted) in [(RESPONSE_BYTES_MAX - 100, true), (RESPONSE_BYTES_MAX, false)] {
        let head = format!("HTTP/1.1 200 OK\r\ncontent-length: 0\r\nx: {}\r\n\r\n", "x".repeat(length));
        assert_eq!(exchange(|stream| stream.write_all(head.as_bytes())).0.is_ok(), is_accepted);
    }
}
