//! Compares a host with the names in a certificate, as libpq does for `sslmode=verify-full`.

use crate::certificate::Certificate;
use crate::error::CertificateError;
use std::net::IpAddr;
use x509_cert::der::oid::db::rfc4519::COMMON_NAME;
use x509_cert::ext::pkix::SubjectAltName;
use x509_cert::ext::pkix::name::GeneralName;

/// Checks that a certificate names a host, which is a DNS name or an IP address.
///
/// The first common name counts only if no alternative name has the same type as the host.
pub(crate) fn verify(certificate: &Certificate, host: &str) -> Result<(), CertificateError> {
    let address = host.parse::<IpAddr>().ok();
    let mut names = Vec::new();
    let mut addresses = Vec::new();
    for name in certificate.extension::<SubjectAltName>()?.map(|all| all.0).unwrap_or_default() {
        match name {
            GeneralName::DnsName(name) => names.push(name.to_string()),
            GeneralName::IpAddress(octets) => addresses.push(parse_address(octets.as_bytes())),
            _ => {}
        }
    }
    let uses_common_name = if address.is_some() { addresses.is_empty() } else { names.is_empty() };
    if uses_common_name {
        let mut attributes = certificate.fields.subject.0.iter().flat_map(|part| part.0.iter());
        let common_name = attributes.find(|attribute| attribute.oid == COMMON_NAME);
        names.extend(common_name.map(|name| String::from_utf8_lossy(name.value.value()).into_owned()));
    }
    if names.iter().any(|name| covers(name, host)) || (address.is_some() && addresses.contains(&address)) {
        return Ok(());
    }
    names.extend(addresses.iter().flatten().map(IpAddr::to_string));
    names.sort_unstable();
    names.dedup();
    Err(certificate.rejected(format_args!("is for the hosts {names:?}, and not for {host}")))
}

fn parse_address(octets: &[u8]) -> Option<IpAddr> {
    let version_4 = <[u8; 4]>::try_from(octets).map(IpAddr::from);
    version_4.or_else(|_| <[u8; 16]>::try_from(octets).map(IpAddr::from)).ok()
}

/// Checks whether a name in a certificate is the host's. A leading `*.` stands for exactly one label of a DNS
/// name. Unlike in libpq, it never stands for a part of an IP address.
fn covers(name: &str, host: &str) -> bool {
    let wildcard_domain = name.strip_prefix("*.").filter(|_| host.parse::<IpAddr>().is_err());
    match (wildcard_domain, host.split_once('.')) {
        (Some(domain), Some((_, parent))) => !domain.is_empty() && domain.eq_ignore_ascii_case(parent),
        _ => name.eq_ignore_ascii_case(host),
    }
}
