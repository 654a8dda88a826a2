//! Tests the loading of certificates and revocation lists.

use super::*;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer,
    CrlDistributionPoint, CrlIssuingDistributionPoint, IsCa, KeyIdMethod, KeyPair, date_time_ymd,
};

/// Creates an authority that is also the server. The file of its revocation lists does not exist yet.
fn with_authority(folder: &Path) -> (TlsFiles, CertifiedIssuer<'static, KeyPair>) {
    let own = folder.join("authority.pem");
    let mut params = CertificateParams::new(Vec::new()).unwrap();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
    std::fs::write(&own, authority.pem() + authority.key().serialize_pem().as_str()).unwrap();
    let files = TlsFiles {
        certificate: own.clone(),
        key: own.clone(),
        client_ca: Some(own),
        client_crl: Some(folder.join("list.crl")),
    };
    (files, authority)
}

fn empty_list(from_year: i32, until_year: i32) -> CertificateRevocationListParams {
    CertificateRevocationListParams {
        this_update: date_time_ymd(from_year, 1, 1),
        next_update: date_time_ymd(until_year, 1, 1),
        crl_number: 1.into(),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: KeyIdMethod::Sha256,
    }
}

#[test]
fn a_reload_reports_a_list_that_is_older_than_the_one_in_use() {
    let folder = tempfile::tempdir().unwrap();
    let (files, authority) = with_authority(folder.path());
    let issue = |year| {
        let list = empty_list(year, 4000).signed_by(&authority).unwrap();
        std::fs::write(files.client_crl.as_ref().unwrap(), list.der()).unwrap();
    };
    issue(2020);
    let mut content = files.load().unwrap().content;
    for (year, is_accepted) in [(2019, false), (2020, true), (3000, true), (2021, true), (2020, false)] {
        issue(year);
        let loaded = files.reload(Part::Lists, content).unwrap();
        let is_reported = loaded.warning().is_some_and(|warning| warning.contains("is older than"));
        assert_eq!(is_reported, !is_accepted, "{year}");
        content = loaded.content;
    }
}

#[test]
fn a_list_that_a_reload_drops_is_reported_unless_it_has_expired() {
    let folder = tempfile::tempdir().unwrap();
    let (files, authority) = with_authority(folder.path());
    let issue = |partitions: &[(&str, i32)]| {
        let list = |&(uri, year): &(&str, i32)| {
            let distribution_point = CrlDistributionPoint { uris: vec![uri.to_owned()] };
            let partition = CrlIssuingDistributionPoint { distribution_point, scope: None };
            let list = CertificateRevocationListParams {
                issuing_distribution_point: Some(partition),
                ..empty_list(2000, year)
            };
            list.signed_by(&authority).unwrap().pem().unwrap()
        };
        let text: String = partitions.iter().map(list).collect();
        std::fs::write(files.client_crl.as_ref().unwrap(), text).unwrap();
    };
    let [first, second, expired] = [("urn:crl:1", 4000), ("urn:crl:2", 4000), ("urn:crl:3", 2001)];
    issue(&[first, second, expired]);
    let mut loaded = files.load().unwrap();
    let mut warning_with = |partitions: &[(&str, i32)]| {
        issue(partitions);
        loaded = files.reload(Part::Lists, loaded.content.clone()).unwrap();
        loaded.warning()
    };
    for _reload in 0..2 {
        assert!(warning_with(&[first]).unwrap().contains("has lost a revocation list"));
    }
    assert_eq!(warning_with(&[first, second]), None);
}

#[test]
fn an_own_certificate_of_version_1_is_refused_with_the_cause_and_the_remedy() {
    use base64::prelude::{BASE64_STANDARD, Engine};
    use x509_cert::der::{Decode, Encode};
    let folder = tempfile::tempdir().unwrap();
    let (files, authority) = with_authority(folder.path());
    let files = TlsFiles { certificate: folder.path().join("own.pem"), client_crl: None, ..files };
    let check = |certificate: &x509_cert::Certificate| {
        let text = BASE64_STANDARD.encode(certificate.to_der().unwrap());
        let pem = format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n");
        std::fs::write(&files.certificate, pem).unwrap();
        files.check().map_err(|error| error.to_string())
    };
    let mut certificate = x509_cert::Certificate::from_der(authority.der()).unwrap();
    assert_eq!(check(&certificate), Ok(None));

    certificate.tbs_certificate.version = x509_cert::Version::V1;
    certificate.tbs_certificate.extensions = None;
    let message = check(&certificate).unwrap_err();
    for part in ["own.pem", "X.509 version 1", "needs version 3", "Issue it again", "subjectAltName"] {
        assert!(message.contains(part), "{message}");
    }
}

#[test]
fn a_file_has_so_many_bytes_and_no_more() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("key.pem");
    let with = |bytes: usize| {
        std::fs::write(&path, " ".repeat(bytes)).unwrap();
        read(&path).map(|text| text.len()).map_err(|error| error.to_string())
    };
    assert_eq!(with(FileKind::PEM.bytes_max()), Ok(FileKind::PEM.bytes_max()));
    assert!(with(FileKind::PEM.bytes_max() + 1).unwrap_err().contains("key.pem"));
}
