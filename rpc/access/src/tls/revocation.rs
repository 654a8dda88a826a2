//! Reads certificate revocation lists (CRLs), and looks up a client's chain in them.
//!
//! Several lists can have the same issuer name. An authority that has renewed its key signs one with each key (RFC 5280,
//! 5.2.1), and may divide its certificates among partitions (5.2.5). rustls would consult only the first of them.

use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{SubjectPublicKeyInfoDer, TrustAnchor, UnixTime};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};
use webpki::{
    Cert, CertRevocationList, Error, OwnedCertRevocationList, RawPublicKeyEntity, VerifiedPath,
    spki_for_anchor,
};
use x509_cert::Certificate;
use x509_cert::crl::{CertificateList, TbsCertList};
use x509_cert::der::oid::ObjectIdentifier;
use x509_cert::der::oid::db::rfc5280::{ID_CE_AUTHORITY_KEY_IDENTIFIER, ID_CE_ISSUING_DISTRIBUTION_POINT};
use x509_cert::der::{self, Any, AnyRef, Decode, Reader, SliceReader};
use x509_cert::ext::pkix::name::{DistributionPointName, GeneralName};
use x509_cert::ext::pkix::{CrlDistributionPoints, IssuingDistributionPoint};

/// A list is overdue in the last 1/20 of its validity period. Authorities publish the next one before that.
const VALIDITY_PARTS: u32 = 20;

/// The identity of a series of lists, which is the fields that a list has in common with the lists that replace it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Series {
    issuer: String,
    /// The encoded authority key identifier.
    key: Option<Vec<u8>>,
    /// The encoded issuing distribution point.
    partition: Option<Vec<u8>>,
}

#[derive(Debug)]
struct List {
    series: Series,
    entries: CertRevocationList<'static>,
    partition: Option<IssuingDistributionPoint>,
    this_update: SystemTime,
    next_update: SystemTime,
    /// The bytes that the signature covers.
    signed: Vec<u8>,
    algorithm: Any,
    signature: Vec<u8>,
}

fn extension(list: &TbsCertList, id: ObjectIdentifier) -> Option<&[u8]> {
    let found = list.crl_extensions.iter().flatten().find(|extension| extension.extn_id == id);
    found.map(|extension| extension.extn_value.as_bytes())
}

fn full_names(point: Option<&DistributionPointName>) -> &[GeneralName] {
    if let Some(DistributionPointName::FullName(names)) = point { names } else { &[] }
}

/// Returns the names of a certificate's distribution points for complete lists, or `None` if it lacks that extension.
fn distribution_points(certificate: &Cert<'_>) -> der::Result<Option<Vec<GeneralName>>> {
    let extension = Certificate::from_der(&certificate.der())?.tbs_certificate.get()?;
    let Some((_critical, CrlDistributionPoints(points))) = extension else { return Ok(None) };
    let complete = points.iter().filter(|point| point.reasons.is_none() && point.crl_issuer.is_none());
    Ok(Some(complete.flat_map(|point| full_names(point.distribution_point.as_ref())).cloned().collect()))
}

impl List {
    fn parse(bytes: &[u8]) -> Result<Self, String> {
        let damaged = |_: der::Error| "a revocation list is damaged or is not of version 2. With `openssl ca`, set `crlnumber` in its configuration";
        let CertificateList { tbs_cert_list: list, signature, .. } =
            CertificateList::from_der(bytes).map_err(damaged)?;
        let signed = AnyRef::from_der(bytes).and_then(|all| SliceReader::new(all.value())?.tlv_bytes());
        let entries = OwnedCertRevocationList::from_der(bytes).map_err(|error| {
            format!("the revocation list of {} is not supported ({error}). Use a complete list", list.issuer)
        })?;
        let partition = extension(&list, ID_CE_ISSUING_DISTRIBUTION_POINT);
        Ok(Self {
            series: Series {
                issuer: list.issuer.to_string(),
                key: extension(&list, ID_CE_AUTHORITY_KEY_IDENTIFIER).map(Vec::from),
                partition: partition.map(Vec::from),
            },
            entries: entries.into(),
            partition: partition.map(IssuingDistributionPoint::from_der).transpose().map_err(damaged)?,
            this_update: list.this_update.to_system_time(),
            next_update: list.next_update.unwrap_or(list.this_update).to_system_time(),
            signed: signed.map_err(damaged)?.to_vec(),
            algorithm: Any::encode_from(&list.signature).map_err(damaged)?,
            signature: signature.raw_bytes().to_vec(),
        })
    }

    fn is_signed_by(&self, key: &SubjectPublicKeyInfoDer<'_>) -> bool {
        let Ok(key) = RawPublicKeyEntity::try_from(key) else { return false };
        let algorithms = aws_lc_rs::default_provider().signature_verification_algorithms.all;
        let mut matching = algorithms.iter().filter(|one| *one.signature_alg_id() == *self.algorithm.value());
        matching.any(|algorithm| key.verify_signature(*algorithm, &self.signed, &self.signature).is_ok())
    }

    /// Checks whether this list has an authority's name and signature.
    fn is_of(&self, authority: &TrustAnchor<'_>) -> bool {
        *self.entries.issuer() == *authority.subject && self.is_signed_by(&spki_for_anchor(authority))
    }

    /// Checks whether this list is responsible for a certificate of its issuer with these [`distribution_points`]. One that names
    /// none may be in any partition.
    fn covers(&self, points: Option<&[GeneralName]>, is_authority: bool) -> bool {
        let Some(partition) = &self.partition else { return true };
        let is_for_others =
            if is_authority { partition.only_contains_user_certs } else { partition.only_contains_ca_certs };
        let names = full_names(partition.distribution_point.as_ref());
        !is_for_others && points.is_none_or(|points| points.iter().any(|point| names.contains(point)))
    }

    fn overdue(&self) -> SystemTime {
        let validity = self.next_update.duration_since(self.this_update).unwrap_or_default();
        self.next_update - validity / VALIDITY_PARTS
    }
}

/// The revocation lists in one file.
#[derive(Debug, Default)]
pub(super) struct RevocationLists {
    lists: Vec<Arc<List>>,
    /// The last list of each series that only earlier versions of the file had. It still revokes certificates, but does
    /// not count as the current list that a certificate needs.
    dropped: Vec<Arc<List>>,
    /// The issuer of a list in the file that is ignored, because an earlier version of the file had a newer one.
    pub(super) outdated_issuer: Option<String>,
}

impl RevocationLists {
    /// Parses the lists that are to replace `previous`. A list that is older than the previous one of its series could undo
    /// a revocation, so the previous one stays.
    pub(super) fn parse(encoded: &[Vec<u8>], previous: &Self) -> Result<Self, String> {
        let earlier = previous.lists.iter().chain(&previous.dropped);
        let mut earlier: BTreeMap<_, _> = earlier.map(|list| (&list.series, list)).collect();
        let mut seen = BTreeSet::new();
        let mut lists = Vec::new();
        let mut outdated_issuer = None;
        for bytes in encoded {
            let list = List::parse(bytes)?;
            let issuer = &list.series.issuer;
            if !seen.insert(list.series.clone()) {
                return Err(format!(
                    "there are two revocation lists of {issuer}. Keep the newer one. If they have different keys, \
                     issue them with the extension authorityKeyIdentifier"
                ));
            }
            // A date that is still in the future comes from a wrong clock, and must not block the next lists.
            match earlier.remove(&list.series) {
                Some(before)
                    if list.this_update < before.this_update && before.this_update <= SystemTime::now() =>
                {
                    outdated_issuer = Some(issuer.clone());
                    lists.push(Arc::clone(before));
                }
                _ => lists.push(Arc::new(list)),
            }
        }
        let dropped = earlier.into_values().cloned().collect();
        Ok(Self { lists, dropped, outdated_issuer })
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.lists.is_empty()
    }

    /// Checks whether a list is about to expire or has expired.
    pub(super) fn is_overdue(&self) -> bool {
        self.lists.iter().any(|list| list.overdue() <= SystemTime::now())
    }

    /// Returns the issuer of a list that an earlier version of the file had, and that has neither expired nor been replaced.
    pub(super) fn dropped_issuer(&self) -> Option<&str> {
        let dropped = self.dropped.iter().find(|list| SystemTime::now() < list.next_update)?;
        Some(&dropped.series.issuer)
    }

    /// Checks whether an authority's key has signed one of the lists.
    pub(super) fn has_list_of(&self, authority: &TrustAnchor<'_>) -> bool {
        self.lists.iter().any(|list| list.is_of(authority))
    }

    /// Checks that each certificate of a chain has a list, that all of its lists are current, and that none names it.
    ///
    /// A list of another key in `roots` with the issuer's name can revoke a certificate too, because `openssl ca` signs all
    /// revocations with the renewed key.
    pub(super) fn check(
        &self,
        path: &VerifiedPath<'_>,
        roots: &[TrustAnchor<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let authorities = path.intermediate_certificates();
        let certificates = once((&**path.end_entity(), false)).chain(authorities.map(|one| (one, true)));
        let issuer_keys = path.intermediate_certificates().map(Cert::subject_public_key_info);
        let issuer_keys = issuer_keys.chain(once(spki_for_anchor(path.anchor())));
        for ((certificate, is_authority), issuer_key) in certificates.zip(issuer_keys) {
            // A certificate that cannot be parsed is in no partition.
            let points = distribution_points(certificate).unwrap_or(Some(Vec::new()));
            let named = self.lists.iter().filter(|list| list.entries.issuer() == certificate.issuer());
            let mut lists: Vec<_> =
                named.filter(|list| list.covers(points.as_deref(), is_authority)).collect();
            if lists.is_empty() {
                return Err(Error::UnknownRevocationStatus);
            }
            let dropped = self.dropped.iter().filter(|list| list.entries.issuer() == certificate.issuer());
            for list in lists.iter().copied().chain(dropped) {
                if list.entries.find_serial(certificate.serial())?.is_some()
                    && (list.is_signed_by(&issuer_key) || roots.iter().any(|root| list.is_of(root)))
                {
                    return Err(Error::CertRevoked);
                }
            }
            lists.retain(|list| list.is_signed_by(&issuer_key));
            let next_update = lists.iter().map(|list| list.next_update).min();
            let next_update = next_update.ok_or(Error::InvalidCrlSignatureForPublicKey)?;
            let next_update =
                UnixTime::since_unix_epoch(next_update.duration_since(UNIX_EPOCH).unwrap_or_default());
            if now >= next_update {
                return Err(Error::CrlExpired { time: now, next_update });
            }
        }
        Ok(())
    }
}
