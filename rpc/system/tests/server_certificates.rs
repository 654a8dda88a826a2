//! Handshakes in memory with valid, invalid and pinned certificates. `tests/books/index_connections.py` adds those of
//! X.509 version 1, and compares the results with `psql`.
#![allow(clippy::unwrap_used)]

use quorate_system::tls::{Identity, RejectedCertificate, TlsError, TlsSettings, Verification};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, CustomExtension, DnType, ExtendedKeyUsagePurpose,
    GeneralSubtree, IsCa, KeyPair, NameConstraints, date_time_ymd,
};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConnection, Connection, ServerConfig, ServerConnection, SupportedProtocolVersion};
use std::io;
use std::sync::Arc;

type Issued = CertifiedIssuer<'static, KeyPair>;
type Change = fn(&mut CertificateParams);

const HOST: &str = "db.bank.example";

fn issue(name: &str, issuer: Option<&Issued>, change: impl FnOnce(&mut CertificateParams)) -> Issued {
    let mut parameters = CertificateParams::default();
    parameters.distinguished_name.push(DnType::CommonName, name);
    change(&mut parameters);
    let key = KeyPair::generate().unwrap();
    match issuer {
        Some(issuer) => CertifiedIssuer::signed_by(parameters, key, issuer).unwrap(),
        None => CertifiedIssuer::self_signed(parameters, key).unwrap(),
    }
}

fn authority(parameters: &mut CertificateParams) {
    parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
}

fn for_host(parameters: &mut CertificateParams) {
    parameters.subject_alt_names = CertificateParams::new([HOST.to_owned()]).unwrap().subject_alt_names;
}

fn unknown_critical_extension(parameters: &mut CertificateParams) {
    parameters.custom_extensions.push(CustomExtension::from_oid_content(&[1, 2, 3, 4, 5], vec![5, 0]));
    parameters.custom_extensions[0].set_criticality(true);
}

fn constrained_to_another_domain(parameters: &mut CertificateParams) {
    let permitted_subtrees = vec![GeneralSubtree::DnsName("other.example".to_owned())];
    parameters.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
}

fn trusting(root: &Issued) -> TlsSettings {
    TlsSettings::trusting(Some(root.pem().as_bytes())).unwrap()
}

fn transfer(from: &mut Connection, to: &mut Connection) -> Result<(), rustls::Error> {
    let mut bytes = Vec::new();
    while from.wants_write() {
        from.write_tls(&mut bytes).unwrap();
    }
    let mut rest = bytes.as_slice();
    while !rest.is_empty() {
        to.read_tls(&mut rest).unwrap();
        to.process_new_packets()?;
    }
    Ok(())
}

/// Runs a handshake in memory, and returns the reason why the client has rejected the certificate.
fn handshake(
    settings: TlsSettings,
    host: &str,
    chain: Vec<CertificateDer<'static>>,
    key: &KeyPair,
    version: &'static SupportedProtocolVersion,
) -> Result<(), String> {
    let key = any_supported_type(&PrivateKeyDer::Pkcs8(key.serialize_der().into())).unwrap();
    let resolver = Arc::new(SingleCertAndKey::from(CertifiedKey::new(chain, key)));
    let server = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_cert_resolver(resolver);
    let mut server = ServerConnection::new(Arc::new(server)).unwrap().into();
    let client = Arc::new(TlsSettings { versions: vec![version], ..settings }.client_config().unwrap());
    let mut client: Connection =
        ClientConnection::new(client, host.to_owned().try_into().unwrap()).unwrap().into();
    while client.is_handshaking() {
        transfer(&mut client, &mut server).unwrap();
        transfer(&mut server, &mut client).map_err(|error| {
            RejectedCertificate::find(&io::Error::other(error)).unwrap().with_remedy("ca_file")
        })?;
    }
    Ok(())
}

fn connect(root: &Issued, host: &str, chain: &[&Issued]) -> Result<(), String> {
    let certificates = chain.iter().map(|one| one.der().clone()).collect();
    handshake(trusting(root), host, certificates, chain[0].key(), &TLS13)
}

#[track_caller]
fn assert_rejected(result: Result<(), String>, expected: &str) {
    let reason = result.unwrap_err();
    assert!(reason.contains(expected), "expected {expected:?}: {reason}");
}

#[test]
fn a_rejection_names_its_cause_and_pinning_the_certificate_resolves_it() {
    let root = issue("root", None, authority);
    let faults: [(Change, &str); 7] = [
        (|it| it.not_after = date_time_ymd(2001, 1, 1), "has expired"),
        (|it| it.not_before = date_time_ymd(4000, 1, 1), "is not valid yet"),
        (|it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth], "extended key usage"),
        (|it| it.subject_alt_names.clear(), "subjectAltName"),
        (|it| *it = CertificateParams::new(["other.example".to_owned()]).unwrap(), "other.example"),
        (unknown_critical_extension, "UnsupportedCriticalExtension"),
        (authority, "CA:TRUE"),
    ];
    let mut servers = vec![
        (issue(HOST, None, for_host), "no trusted authority"),
        (issue(HOST, Some(&issue("root", None, authority)), for_host), "signature does not match"),
    ];
    for (fault, cause) in faults {
        let server = issue(HOST, Some(&root), |parameters| {
            for_host(parameters);
            fault(parameters);
        });
        servers.push((server, cause));
    }
    for (server, cause) in servers {
        for expected in [cause, "ca_file", "the server's own certificate"] {
            assert_rejected(connect(&root, HOST, &[&server]), expected);
        }
        for version in [&TLS12, &TLS13] {
            let result =
                handshake(trusting(&server), HOST, vec![server.der().clone()], server.key(), version);
            assert_eq!(result, Ok(()), "{cause}");
        }
    }
}

#[test]
fn a_pinned_certificate_counts_only_as_the_servers_own() {
    let pinned = issue(HOST, None, for_host);
    let other = issue("other", None, for_host);
    assert_rejected(connect(&pinned, HOST, &[&other, &pinned]), "no trusted authority");
}

#[test]
fn a_chain_needs_its_intermediate_authorities_and_the_right_host() {
    let root = issue("root", None, authority);
    let intermediate = issue("intermediate", Some(&root), authority);
    let server = issue(HOST, Some(&intermediate), for_host);
    assert_eq!(connect(&root, HOST, &[&server, &intermediate]), Ok(()));
    assert_rejected(connect(&root, HOST, &[&server]), "no trusted authority");
    assert_rejected(connect(&root, "other.example", &[&server, &intermediate]), "not valid for name");
    assert_rejected(connect(&root, "other.example", &[&server, &intermediate]), "Connect to a host in its");
    let chain = vec![server.der().clone(), intermediate.der().clone()];
    assert_rejected(
        handshake(TlsSettings::default(), HOST, chain, server.key(), &TLS13),
        "no trusted authority",
    );
}

#[test]
fn checking_only_the_signer_accepts_any_host() {
    let root = issue("root", None, authority);
    let server = issue("other", Some(&root), |_| ());
    let attempt = |root| {
        let settings = TlsSettings { verification: Verification::Signer, ..trusting(root) };
        handshake(settings, HOST, vec![server.der().clone()], server.key(), &TLS13)
    };
    assert_eq!(attempt(&root), Ok(()));
    let stranger = issue("stranger", None, authority);
    assert_rejected(attempt(&stranger), "no trusted authority");
}

#[test]
fn an_authority_cannot_evade_its_name_constraints() {
    let root = issue("root", None, |parameters| {
        authority(parameters);
        for_host(parameters);
        constrained_to_another_domain(parameters);
    });
    assert_rejected(connect(&root, HOST, &[&issue(HOST, Some(&root), for_host)]), "NameConstraintViolation");
    assert_rejected(connect(&root, HOST, &[&issue(HOST, Some(&root), |_| ())]), "subjectAltName");
    assert_rejected(connect(&root, HOST, &[&root]), "CA:TRUE");
}

#[test]
fn a_server_cannot_make_the_message_long() {
    let root = issue("root", None, authority);
    let server = issue(HOST, Some(&root), |parameters| {
        *parameters = CertificateParams::new(vec!["\u{1b}.example".to_owned(); 2_000]).unwrap();
    });
    let message = connect(&root, HOST, &[&server]).unwrap_err();
    assert!((1_000..1_300).contains(&message.len()) && !message.contains('\u{1b}'), "{message}");
    assert!(message.ends_with("trusted as it is"), "{message}");
}

#[test]
fn the_server_must_have_the_key_of_a_pinned_or_unchecked_certificate() {
    // rustls does not parse a certificate with an unknown critical extension, like one of version 1.
    let server = issue(HOST, None, unknown_critical_extension);
    let other_key = KeyPair::generate().unwrap();
    for version in [&TLS12, &TLS13] {
        for verification in [Verification::Nothing, Verification::Signer, Verification::SignerAndHost] {
            let attempt = |key| {
                let settings = TlsSettings { verification, ..trusting(&server) };
                handshake(settings, HOST, vec![server.der().clone()], key, version)
            };
            assert_eq!(attempt(server.key()), Ok(()));
            let message = attempt(&other_key).unwrap_err();
            assert!(message.contains("has not proved") && !message.contains("ca_file"), "{message}");
        }
    }
}

#[test]
fn a_pinned_certificate_with_a_changed_byte_is_rejected() {
    let server = issue(HOST, None, authority);
    assert_eq!(connect(&server, HOST, &[&server]), Ok(()));
    for position in (0..server.der().len()).step_by(5) {
        let mut der = server.der().to_vec();
        der[position] ^= 1;
        let result = handshake(trusting(&server), HOST, vec![der.into()], server.key(), &TLS13);
        assert!(result.is_err(), "{position}");
    }
}

#[test]
fn a_clients_key_must_belong_to_its_certificate() {
    let client = issue("client", None, |_| ());
    let read = |key: &KeyPair| Identity::from_pem(client.pem().as_bytes(), key.serialize_pem().as_bytes());
    assert!(read(client.key()).is_ok());
    assert!(matches!(read(&KeyPair::generate().unwrap()), Err(TlsError::Key(_))));
}
