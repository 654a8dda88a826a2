//! Certificates, revocation lists and TLS keys in PEM, and single certificates and lists in DER.
//!
//! `rustls-pki-types` skips every PEM block that it does not recognise, which would silently drop an authority. So this module
//! gives it one block at a time, and reports each block that it does not return. Text between blocks is a comment (RFC 7468).

use crate::Invalid;
use der::asn1::AnyRef;
use der::{Decode, Tag, Tagged};
use quorate_types::text;
use rustls_pki_types::PrivateKeyDer;
use rustls_pki_types::pem::{self, PemObject, SectionKind};

const KEYS: [SectionKind; 3] =
    [SectionKind::PrivateKey, SectionKind::RsaPrivateKey, SectionKind::EcPrivateKey];
const DAMAGED: &str = "is damaged, incomplete or commented out. Copy it again, or remove it";

/// One PEM block of a file.
struct Block {
    kind: SectionKind,
    der: Vec<u8>,
    /// The block from its `BEGIN` line to its `END` line, without indentation.
    text: String,
    /// The number of the `BEGIN` line.
    line: usize,
}

/// Returns the DER encoding of every certificate in a file, in order. The file may also hold a key.
///
/// # Errors
/// Fails if there is no certificate, or if any block is damaged or of an unsupported kind.
pub fn certificates(file: &[u8]) -> Result<Vec<Vec<u8>>, Invalid> {
    if is_signed_der(file) {
        return Ok(vec![file.to_vec()]);
    }
    let mut blocks = blocks(file, is_certificate_or_key)?;
    blocks.retain(|block| block.kind == SectionKind::Certificate);
    contents(blocks, "the file contains no certificate: expected a line -----BEGIN CERTIFICATE-----")
}

/// Returns the only private key in a file. The file may also hold certificates.
///
/// # Errors
/// Fails unless there is exactly one key and it is unencrypted, or if any block is damaged or of an unsupported kind.
pub fn private_key(file: &[u8]) -> Result<PrivateKeyDer<'static>, Invalid> {
    let mut keys =
        blocks(file, is_certificate_or_key)?.into_iter().filter(|block| KEYS.contains(&block.kind));
    match (keys.next(), keys.next()) {
        (Some(key), None) => {
            PrivateKeyDer::from_pem(key.kind, key.der).ok_or_else(|| invalid(&key.text, key.line, DAMAGED))
        }
        (Some(_), Some(second)) => {
            Err(invalid(&second.text, second.line, "is a second key. Keep only the key of the certificate"))
        }
        (None, _) => {
            Err(Invalid::new("the file contains no key: expected a line -----BEGIN PRIVATE KEY-----"))
        }
    }
}

/// Returns the DER encoding of every certificate revocation list (CRL) in a file, in order.
///
/// # Errors
/// Fails if there is no list, or if any block is damaged or of another kind.
pub fn revocation_lists(file: &[u8]) -> Result<Vec<Vec<u8>>, Invalid> {
    if is_signed_der(file) {
        return Ok(vec![file.to_vec()]);
    }
    let blocks = blocks(file, |_| true)?;
    if let Some(other) = blocks.iter().find(|block| block.kind != SectionKind::Crl) {
        return Err(invalid(&other.text, other.line, "is not a revocation list. Remove it"));
    }
    contents(blocks, "the file contains no revocation list: expected a line -----BEGIN X509 CRL-----")
}

fn is_certificate_or_key(kind: SectionKind) -> bool {
    kind == SectionKind::Certificate || KEYS.contains(&kind)
}

fn is_der(bytes: &[u8]) -> bool {
    AnyRef::from_der(bytes).is_ok_and(|element| element.tag() == Tag::Sequence)
}

/// Checks for the outer structure of a certificate or a revocation list, which a key or a PKCS #12 file does not have.
fn is_signed_der(bytes: &[u8]) -> bool {
    Vec::<AnyRef<'_>>::from_der(bytes)
        .is_ok_and(|parts| parts.first().is_some_and(|part| part.tag() == Tag::Sequence))
}

fn contents(blocks: Vec<Block>, if_empty: &str) -> Result<Vec<Vec<u8>>, Invalid> {
    if blocks.is_empty() {
        return Err(Invalid::new(if_empty));
    }
    Ok(blocks.into_iter().map(|block| block.der).collect())
}

/// Returns all blocks of a file, except for the public parameters that OpenSSL writes next to a key.
fn blocks(file: &[u8], is_supported: fn(SectionKind) -> bool) -> Result<Vec<Block>, Invalid> {
    if is_der(file) {
        return Err(Invalid::new(
            "this is binary DER or PKCS #12. Convert it to PEM with `openssl x509`, `openssl pkey` or `openssl pkcs12`",
        ));
    }
    let text = text::read(file.to_vec()).map_err(Invalid::new)?;
    // Concatenating files leaves byte order marks in the middle, and joins two markers if a final newline is missing.
    let text = text.replace('\u{feff}', "").replace("----------BEGIN ", "-----\r-----BEGIN ");
    let mut lines = (1..)
        .zip(text.lines())
        .flat_map(|(number, line)| line.split('\r').map(move |part| (number, part.trim())));
    let mut blocks = Vec::new();
    while let Some((line, begin)) = lines.find(|(_, text)| resembles_marker(text)) {
        let mut text = format!("{begin}\n");
        for (_, next) in lines.by_ref() {
            text.extend([next, "\n"]);
            if resembles_marker(next) {
                break;
            }
        }
        let cause = match <(SectionKind, Vec<u8>)>::from_pem_slice(text.as_bytes()) {
            Ok((_, der)) if !is_der(&der) => DAMAGED,
            Ok((kind, der)) if is_supported(kind) => {
                blocks.push(Block { kind, der, text, line });
                continue;
            }
            Err(_) if text.contains("ENCRYPTED") => {
                "is protected by a passphrase. Remove it with `openssl pkey -in FILE -out NEW`"
            }
            Err(pem::Error::NoItemsFound) if label(&text).is_none() => DAMAGED,
            Err(pem::Error::NoItemsFound) if begin.ends_with(" PARAMETERS-----") => continue,
            Ok(_) | Err(pem::Error::NoItemsFound) => {
                "is not supported. Remove it, or convert it with `openssl`"
            }
            Err(pem::Error::MissingSectionEnd { .. }) => "has no matching END line. Copy it again",
            Err(_) => DAMAGED,
        };
        return Err(invalid(&text, line, cause));
    }
    Ok(blocks)
}

/// Returns whether a line is a PEM `BEGIN` or `END` marker, or was one before an editor changed it.
fn resembles_marker(line: &str) -> bool {
    let line = line.to_ascii_uppercase();
    let has_keyword =
        ["-BEGIN ", "-END ", "BEGIN CERTIFICATE", "END CERTIFICATE"].iter().any(|part| line.contains(part));
    line.contains("-----BEGIN") || (has_keyword && line.ends_with(['-', '–', '—', '"', '\'']))
}

/// Returns the label of a block, such as `CERTIFICATE`, unless its `BEGIN` line is damaged.
fn label(block: &str) -> Option<&str> {
    block.lines().next()?.strip_prefix("-----BEGIN ")?.strip_suffix("-----")
}

fn invalid(block: &str, line: usize, cause: &str) -> Invalid {
    Invalid::new(format_args!("the {} block {cause}", label(block).unwrap_or("PEM"))).at_line(line)
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine;
    use base64::engine::general_purpose::STANDARD;

    const DER: [u8; 6] = [0x30, 4, 0x30, 2, 5, 0];

    fn block(label: &str) -> String {
        format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", STANDARD.encode(DER))
    }

    #[test]
    fn every_certificate_is_read_however_the_files_were_joined() {
        let one = block("CERTIFICATE");
        for text in [
            format!("{one}subject=CN = bank\n{one}{}", block("PRIVATE KEY")),
            format!("\u{feff}{one}\u{feff}{one}"),
            format!("{}{one}", one.trim_end()),
            format!("{one}  {}", one.replace('\n', " \r\n  ")),
            format!("{one}{one}").replace('\n', "\r"),
        ] {
            assert_eq!(certificates(text.as_bytes()), Ok(vec![DER.to_vec(); 2]), "{text}");
        }
        assert_eq!(certificates(&DER), Ok(vec![DER.to_vec()]));
    }

    #[test]
    fn no_block_is_skipped_silently() {
        let one = block("CERTIFICATE");
        for (second, expected) in [
            (block("TRUSTED CERTIFICATE"), "line 4: the TRUSTED CERTIFICATE block is not supported"),
            (block("X509 CRL"), "line 4: the X509 CRL block is not supported"),
            (format!("#{one}"), "line 4: the PEM block is damaged"),
            (one.replace("-----", "—–"), "line 4: the PEM block is damaged"),
            (one.replace("-----BEGIN CERTIFICATE-----\n", ""), "line 5: the PEM block is damaged"),
            (
                one.replace("-----END CERTIFICATE-----\n", "") + &one,
                "line 4: the CERTIFICATE block has no matching",
            ),
            (
                one.replace(&STANDARD.encode(DER), &STANDARD.encode(&DER[..3])),
                "line 4: the CERTIFICATE block is damaged",
            ),
        ] {
            let error = certificates(format!("{one}{second}").as_bytes()).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{second}: {error}");
        }
    }

    #[test]
    fn a_key_file_has_exactly_one_unencrypted_key() {
        let key = block("EC PRIVATE KEY");
        assert_eq!(
            private_key((block("EC PARAMETERS") + &key).as_bytes()),
            Ok(PrivateKeyDer::from_pem_slice(key.as_bytes()).unwrap())
        );
        for (file, expected) in [
            (key.repeat(2).into_bytes(), "second key"),
            (block("ENCRYPTED PRIVATE KEY").into_bytes(), "passphrase"),
            (key.replacen('\n', "\nProc-Type: 4,ENCRYPTED\n\n", 1).into_bytes(), "passphrase"),
            (block("CERTIFICATE").into_bytes(), "contains no key"),
            (DER.to_vec(), "DER"),
        ] {
            assert!(private_key(&file).unwrap_err().to_string().contains(expected), "{expected}");
        }
    }
}
