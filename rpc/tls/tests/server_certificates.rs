//! Handshakes with certificates that only the second check can accept, because they name their host in the common name.
//! `tests/books/index_connections.py` adds those of X.509 version 1, and compares the results with `psql`.
#![allow(clippy::unwrap_used)]

use quorate_tls::{Authorities, CertificateError, Check};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, CustomExtension, DnType, ExtendedKeyUsagePurpose,
    GeneralSubtree, IsCa, KeyPair, KeyUsagePurpose, NameConstraints, date_time_ymd,
};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConnection, Connection, ServerConfig, ServerConnection, SupportedProtocolVersion};
use std::io;
use std::sync::Arc;

type Identity = CertifiedIssuer<'static, KeyPair>;
type Change = fn(&mut CertificateParams);

const HOST: &str = "db.bank.example";

fn issue(name: &str, issuer: Option<&Identity>, change: impl FnOnce(&mut CertificateParams)) -> Identity {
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

fn trusting(root: &Identity) -> Authorities {
    Authorities::from_pem(root.pem().as_bytes()).unwrap()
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
    check: Check,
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
    let client = Arc::new(check.client(&[version]).unwrap().with_no_client_auth());
    let mut client: Connection =
        ClientConnection::new(client, host.to_owned().try_into().unwrap()).unwrap().into();
    while client.is_handshaking() {
        transfer(&mut client, &mut server).unwrap();
        transfer(&mut server, &mut client)
            .map_err(|error| CertificateError::behind(&io::Error::other(error)).unwrap().to_string())?;
    }
    Ok(())
}

fn connect(root: &Identity, host: &str, chain: &[&Identity]) -> Result<(), String> {
    let certificates = chain.iter().map(|one| one.der().clone()).collect();
    handshake(Check::SignerAndHost(trusting(root)), host, certificates, chain[0].key(), &TLS13)
}

#[track_caller]
fn assert_rejected(result: Result<(), String>, expected: &str) {
    let reason = result.unwrap_err();
    assert!(reason.contains(expected), "expected {expected:?}: {reason}");
}

#[test]
fn a_self_signed_certificate_must_itself_be_trusted() {
    let server = issue(HOST, None, authority);
    assert_eq!(connect(&server, HOST, &[&server]), Ok(()));
    assert_rejected(connect(&issue(HOST, None, authority), HOST, &[&server]), "does not match the signature");
    assert_rejected(
        connect(&issue("root", None, authority), HOST, &[&server, &server]),
        "not a trusted root",
    );
}

#[test]
fn the_host_is_matched_as_in_libpq() {
    for (common_name, alternatives, host, is_accepted) in [
        ("DB.bank.example", &[][..], HOST, true),
        ("*.bank.example", &[], HOST, true),
        ("*.example", &[], HOST, false),
        ("*.bank.example", &[], "bank.example", false),
        ("d*.bank.example", &[], HOST, false),
        ("db.bank.example\0.other.example", &[], HOST, false),
        (HOST, &["other.example"], HOST, false),
        (HOST, &["127.0.0.1"], HOST, true),
        ("other", &["other.example", HOST], HOST, true),
        ("127.0.0.1", &[HOST], "127.0.0.1", true),
        ("127.0.0.1", &["127.0.0.2"], "127.0.0.1", false),
        ("*.0.0.1", &[], "127.0.0.1", false),
        ("other", &["::1"], "::1", true),
    ] {
        let server = issue(common_name, None, |parameters| {
            authority(parameters);
            let alternatives: Vec<_> = alternatives.iter().map(|name| (*name).to_owned()).collect();
            parameters.subject_alt_names = CertificateParams::new(alternatives).unwrap().subject_alt_names;
        });
        assert_eq!(
            connect(&server, host, &[&server]).is_ok(),
            is_accepted,
            "{common_name} {alternatives:?} {host}"
        );
    }
}

#[test]
fn a_rejection_lists_each_host_once() {
    let server = issue("localhost", None, |parameters| {
        authority(parameters);
        let alternatives = ["localhost", "other.example"].map(str::to_owned);
        parameters.subject_alt_names = CertificateParams::new(alternatives).unwrap().subject_alt_names;
    });
    assert_rejected(
        connect(&server, "127.0.0.1", &[&server]),
        r#"hosts ["localhost", "other.example"], and"#,
    );
}

#[test]
fn every_certificate_of_a_chain_is_checked() {
    let unknown_extension: Change = |it| {
        it.custom_extensions.push(CustomExtension::from_oid_content(&[1, 2, 3, 4, 5], vec![5, 0]));
        it.custom_extensions[0].set_criticality(true);
    };
    let name_constraints: Change = |it| {
        let permitted_subtrees = vec![GeneralSubtree::DnsName("other.example".to_owned())];
        it.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    };
    // The positions are those of the root, the intermediate authority and the server.
    let faults: [(&[usize], Change, &str); 10] = [
        (&[0, 1, 2], |it| it.not_after = date_time_ymd(2001, 1, 1), "is valid only"),
        (&[0, 1, 2], |it| it.not_before = date_time_ymd(4000, 1, 1), "is valid only"),
        (&[0, 1, 2], |it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth], "serverAuth"),
        (&[0, 1, 2], unknown_extension, "critical extension 1.2.3.4.5"),
        (&[0, 1], name_constraints, "name constraints"),
        (&[0, 1], |it| it.is_ca = IsCa::NoCa, "is not an authority"),
        (&[0, 1], |it| it.is_ca = IsCa::ExplicitNoCa, "is not an authority"),
        (&[0, 1], |it| it.key_usages = vec![KeyUsagePurpose::DigitalSignature], "is not an authority"),
        (&[2], |it| it.key_usages = vec![KeyUsagePurpose::CrlSign], "keyUsage"),
        (&[0], |it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(0)), "path length"),
    ];
    let attempt = |position: usize, fault: Change| {
        let link = |index: usize, name: &str, issuer: Option<&Identity>| {
            issue(name, issuer, |parameters| {
                authority(parameters);
                if index == position {
                    fault(parameters);
                }
            })
        };
        let root = link(0, "root", None);
        let intermediate = link(1, "intermediate", Some(&root));
        connect(&root, HOST, &[&link(2, HOST, Some(&intermediate)), &intermediate])
    };
    assert_eq!(attempt(0, |it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(1))), Ok(()));
    for (positions, fault, expected) in faults {
        positions.iter().for_each(|position| assert_rejected(attempt(*position, fault), expected));
    }
}

#[test]
fn name_constraints_are_not_evaded_by_a_common_name() {
    let root = issue("root", None, |parameters| {
        authority(parameters);
        let permitted_subtrees = vec![GeneralSubtree::DnsName("other.example".to_owned())];
        parameters.name_constraints =
            Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    });
    assert_rejected(connect(&root, HOST, &[&issue(HOST, Some(&root), |_| ())]), "name constraints");
}

#[test]
fn a_chain_is_limited_in_length() {
    let mut chain = vec![issue("root", None, authority)];
    for length in 2..=9 {
        let server = issue(HOST, chain.last(), |_| ());
        let presented: Vec<_> = [&server].into_iter().chain(&chain).collect();
        assert_eq!(connect(&chain[0], HOST, &presented).is_ok(), length <= 8, "{length}");
        chain.push(issue(&format!("intermediate {length}"), chain.last(), authority));
    }
}

#[test]
fn a_server_cannot_make_the_reason_long() {
    let server = issue(&"\u{1}".repeat(30_000), None, authority);
    let reason = connect(&issue("root", None, authority), HOST, &[&server]).unwrap_err();
    assert_eq!(reason.chars().count(), 1_000);
}

#[test]
fn the_server_must_have_the_key_even_if_any_certificate_is_accepted() {
    // rustls does not parse a certificate with an unknown critical extension, like one of version 1.
    let server = issue(HOST, None, |parameters| {
        parameters.custom_extensions.push(CustomExtension::from_oid_content(&[1, 2, 3, 4, 5], vec![5, 0]));
        parameters.custom_extensions[0].set_criticality(true);
    });
    for version in [&TLS12, &TLS13] {
        let attempt = |key| handshake(Check::Nothing, HOST, vec![server.der().clone()], key, version);
        assert_eq!(attempt(server.key()), Ok(()));
        assert!(attempt(&KeyPair::generate().unwrap()).is_err());
    }
}

#[test]
fn a_certificate_with_a_changed_byte_is_rejected() {
    let root = issue("root", None, authority);
    let server = issue(HOST, Some(&root), |_| ());
    assert_eq!(connect(&root, HOST, &[&server]), Ok(()));
    for position in (0..server.der().len()).step_by(5) {
        let mut der = server.der().to_vec();
        der[position] ^= 1;
        let result =
            handshake(Check::SignerAndHost(trusting(&root)), HOST, vec![der.into()], server.key(), &TLS13);
        assert!(result.is_err(), "{position}");
    }
}
