//! Tests of TLS, with server and client certificates, and of reloading certificates without a restart.

use crate::http::client::PATIENCE;
use crate::http::node::Node;
use quorate_access::TlsFiles;
use quorate_rpc_client::{Access, Client, ClientError};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use std::path::Path;
use std::time::{Duration, Instant};

pub(crate) type Authority = CertifiedIssuer<'static, KeyPair>;

pub(crate) fn authority(name: &str) -> Authority {
    let mut params = CertificateParams::new(Vec::new()).unwrap();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

/// Issues a certificate for `name`, and returns it with its key in PEM format.
pub(crate) fn sign(authority: &Authority, name: &str) -> (String, String) {
    let key = KeyPair::generate().unwrap();
    let params = CertificateParams::new(vec![name.to_owned()]).unwrap();
    (params.signed_by(&key, authority).unwrap().pem(), key.serialize_pem())
}

pub(crate) fn write(folder: &Path, (certificate, key): &(String, String)) {
    std::fs::write(folder.join("key.pem"), key).unwrap();
    std::fs::write(folder.join("certificate.pem"), certificate).unwrap();
}

fn client(node: &Node, ca: &Authority, own: Option<(String, String)>) -> Client {
    let url = format!("https://localhost:{}", node.address.port());
    let certificate = own.map(|(certificate, key)| (certificate.into_bytes(), key.into_bytes()));
    Client::with_access(&url, Access { ca: Some(ca.pem().into_bytes()), certificate, ..Access::default() })
        .unwrap()
}

#[test]
fn certificates_of_both_sides_are_checked_and_replaced_while_the_node_runs() {
    let folder = tempfile::tempdir().unwrap();
    let bank = authority("bank");
    let clients = authority("clients");
    write(folder.path(), &sign(&bank, "localhost"));
    std::fs::write(folder.path().join("clients.pem"), clients.pem()).unwrap();
    let node = Node::with(|config| {
        config.tls = Some(TlsFiles {
            certificate: folder.path().join("certificate.pem"),
            key: folder.path().join("key.pem"),
            client_ca: Some(folder.path().join("clients.pem")),
            client_crl: None,
        });
    });
    let own = || Some(sign(&clients, "teller"));
    client(&node, &bank, own()).status().unwrap();
    let refused = |client: Client| matches!(client.status(), Err(ClientError::Unreachable { .. }));
    assert!(refused(client(&node, &bank, None)), "a client without a certificate");
    assert!(refused(client(&node, &bank, Some(sign(&bank, "teller")))), "of another authority");
    assert!(refused(client(&node, &clients, own())), "the node's own is signed by another");

    let next = authority("next");
    write(folder.path(), &sign(&next, "localhost"));
    let deadline = Instant::now() + PATIENCE;
    while refused(client(&node, &next, own())) {
        assert!(Instant::now() < deadline, "the new certificate is not served");
        std::thread::sleep(Duration::from_millis(100));
    }
    // An invalid file leaves the current certificate in use.
    std::fs::write(folder.path().join("certificate.pem"), "rubbish").unwrap();
    client(&node, &next, own()).status().unwrap();
}
