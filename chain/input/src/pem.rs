//! Certificates, revocation lists and TLS keys in PEM, and single certificates and lists in DER.
//!
//! The parser of rustls skips every block that it does not recognise, such as one that is indented or follows a byte order
//! mark. This one reads each block or reports it. Text between blocks is a comment, as RFC 7468 allows.

use crate::Invalid;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quorate_types::text;

/// The DER tag of a sequence.
const SEQUENCE: u8 = 0x30;

struct Block {
    label: String,
    line: usize,
    base64: String,
}

impl Block {
    fn invalid(&self, cause: &str) -> Invalid {
        Invalid::new(format_args!("the {} block {cause}", self.label)).at_line(self.line)
    }

    fn is_certificate(&self) -> bool {
        matches!(self.label.as_str(), "CERTIFICATE" | "X509 CERTIFICATE")
    }

    fn is_key(&self) -> bool {
        matches!(
            self.label.as_str(),
            "PRIVATE KEY" | "RSA PRIVATE KEY" | "EC PRIVATE KEY" | "ENCRYPTED PRIVATE KEY"
        )
    }

    /// Returns whether the PEM block holds public parameters, which OpenSSL writes next to keys and TLS does
    /// not need.
    fn is_parameters(&self) -> bool {
        matches!(self.label.as_str(), "EC PARAMETERS" | "DH PARAMETERS")
    }

    fn der(&self) -> Result<Vec<u8>, Invalid> {
        let der = STANDARD.decode(&self.base64).ok().filter(|der| sequence_content(der).is_some());
        der.ok_or_else(|| self.invalid("is damaged or incomplete. Copy it again"))
    }
}

/// Returns the DER encoding of every certificate in a file, in order. The file may also hold a key.
///
/// # Errors
/// Fails if there is no certificate, if a certificate is damaged, or if any block has damaged markers or is
/// of an unsupported kind.
pub fn certificates(file: &[u8]) -> Result<Vec<Vec<u8>>, Invalid> {
    if sequence_content(file).is_some_and(|content| content.first() == Some(&SEQUENCE)) {
        return Ok(vec![file.to_vec()]);
    }
    let blocks = blocks(file)?;
    let all = blocks
        .iter()
        .filter(|block| block.is_certificate())
        .map(Block::der)
        .collect::<Result<Vec<_>, _>>()?;
    if all.is_empty() {
        return Err(Invalid::new(
            "the file contains no certificate: expected a line -----BEGIN CERTIFICATE-----",
        ));
    }
    Ok(all)
}

/// Returns the only private key in a file, as a PEM block that any parser reads. The file may also hold certificates.
///
/// # Errors
/// Fails unless there is exactly one key and it is unencrypted, or if any block is of an unsupported kind.
pub fn private_key(file: &[u8]) -> Result<String, Invalid> {
    let blocks = blocks(file)?;
    let mut keys = blocks.iter().filter(|block| block.is_key());
    let key = keys.next().ok_or_else(|| {
        Invalid::new("the file contains no key: expected a line -----BEGIN PRIVATE KEY-----")
    })?;
    if let Some(second) = keys.next() {
        return Err(second.invalid("is a second key. Keep only the key of the certificate"));
    }
    if key.label.starts_with("ENCRYPTED") || key.base64.starts_with("Proc-Type:") {
        return Err(
            key.invalid("is protected by a passphrase. Remove it with `openssl pkey -in FILE -out NEW`")
        );
    }
    key.der()?;
    let Block { label, base64, .. } = key;
    Ok(format!("-----BEGIN {label}-----\n{base64}\n-----END {label}-----\n"))
}

/// Returns the DER encoding of every certificate revocation list (CRL) in a file, in order.
///
/// # Errors
/// Fails if there is no list, or if any block is damaged or of another kind.
pub fn revocation_lists(file: &[u8]) -> Result<Vec<Vec<u8>>, Invalid> {
    if sequence_content(file).is_some() {
        return Ok(vec![file.to_vec()]);
    }
    let blocks = blocks_of_any_kind(file)?;
    if let Some(other) = blocks.iter().find(|block| block.label != "X509 CRL") {
        return Err(other.invalid("is not a revocation list. Remove it"));
    }
    if blocks.is_empty() {
        return Err(Invalid::new(
            "the file contains no revocation list: expected a line -----BEGIN X509 CRL-----",
        ));
    }
    blocks.iter().map(Block::der).collect()
}

/// Returns the blocks of a file with certificates and keys.
fn blocks(file: &[u8]) -> Result<Vec<Block>, Invalid> {
    let blocks = blocks_of_any_kind(file)?;
    match blocks.iter().find(|block| !(block.is_certificate() || block.is_key() || block.is_parameters())) {
        Some(other) => Err(other.invalid(
            "is not supported. Remove it, or convert it to a CERTIFICATE or PRIVATE KEY block with `openssl`",
        )),
        None => Ok(blocks),
    }
}

fn blocks_of_any_kind(file: &[u8]) -> Result<Vec<Block>, Invalid> {
    if sequence_content(file).is_some() {
        return Err(Invalid::new(
            "this is binary DER or PKCS #12. Convert it to PEM with `openssl x509`, `openssl pkey` or `openssl pkcs12`",
        ));
    }
    let text = text::read(file.to_vec()).map_err(Invalid::new)?;
    // Concatenating files leaves byte order marks in the middle, and joins two markers if a final newline is missing.
    let text = text.replace('\u{feff}', "").replace("----------BEGIN ", "-----\r-----BEGIN ");
    let lines = text
        .lines()
        .zip(1..)
        .flat_map(|(line, number)| line.split('\r').map(move |part| (part.trim(), number)));
    let mut blocks = Vec::new();
    let mut open = None::<Block>;
    for (line, number) in lines {
        let marker = |prefix: &str| line.strip_prefix(prefix)?.strip_suffix("-----");
        match (&mut open, marker("-----BEGIN ")) {
            (None, Some(label)) => {
                open = Some(Block { label: label.to_owned(), line: number, base64: String::new() })
            }
            (None, None) if resembles_marker(line) => {
                let cause =
                    "this BEGIN or END line is damaged or has no partner. Repair or remove the whole block";
                return Err(Invalid::new(cause).at_line(number));
            }
            (None, None) => {}
            (Some(block), _) if marker("-----END ") == Some(block.label.as_str()) => {
                blocks.extend(open.take())
            }
            (Some(_), _) if resembles_marker(line) => break,
            (Some(block), _) => block.base64.extend(line.split_whitespace()),
        }
    }
    if let Some(block) = open {
        return Err(block.invalid("has no matching END line. Copy it again"));
    }
    Ok(blocks)
}

/// Returns whether a line is a PEM `BEGIN` or `END` marker, or was one before an editor changed it.
fn resembles_marker(line: &str) -> bool {
    let line = line.to_ascii_uppercase();
    ["-BEGIN ", "-END ", "BEGIN CERTIFICATE", "END CERTIFICATE"].iter().any(|part| line.contains(part))
        && line.trim_end().ends_with(['-', '–', '—', '"', '\''])
        || line.contains("-----BEGIN")
}

/// Returns the content of a DER sequence, if `der` is exactly one.
fn sequence_content(der: &[u8]) -> Option<&[u8]> {
    let (length, content) = match *der {
        [SEQUENCE, length @ 0..=0x7f, ref content @ ..] | [SEQUENCE, 0x81, length, ref content @ ..] => {
            (u32::from(length), content)
        }
        [SEQUENCE, 0x82, high, low, ref content @ ..] => (u32::from_be_bytes([0, 0, high, low]), content),
        [SEQUENCE, 0x83, top, high, low, ref content @ ..] => {
            (u32::from_be_bytes([0, top, high, low]), content)
        }
        _ => return None,
    };
    (content.len() == length as usize).then_some(content)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DER: [u8; 6] = [SEQUENCE, 4, SEQUENCE, 2, 5, 0];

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
            (format!("#{one}"), "line 4: this BEGIN or END line"),
            (one.replace("-----", "—–"), "line 4: this BEGIN or END line"),
            (one.replace("-----BEGIN CERTIFICATE-----\n", ""), "line 5: this BEGIN or END line"),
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
        assert_eq!(private_key((block("EC PARAMETERS") + &key).as_bytes()), Ok(key.clone()));
        for (file, expected) in [
            (key.repeat(2).into_bytes(), "second key"),
            (block("ENCRYPTED PRIVATE KEY").into_bytes(), "passphrase"),
            (block("CERTIFICATE").into_bytes(), "contains no key"),
            (DER.to_vec(), "DER"),
        ] {
            assert!(private_key(&file).unwrap_err().to_string().contains(expected), "{expected}");
        }
    }
}
