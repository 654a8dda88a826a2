//! The checks that every client of a vault (a node's store of private records) makes. A compromised node
//! could otherwise return a transfer for the account to sign, or a disclosure that reveals more than the user
//! has chosen.

use super::disclose::{PrivateDisclose, PrivateOpen, PrivateOpenView};
use super::disclosure::Disclosure;
use super::records::{PrivateErase, PrivateEraseView, PrivatePut, PrivatePutView};
use crate::node_url::NodeUrl;
use quorate_types::Instruction;
use quorate_types::private::commitment;

/// Returns whether requests to a URL are hidden from the network, because they use TLS or stay on this machine.
#[must_use]
pub fn is_confidential_url(url: &str) -> bool {
    NodeUrl::parse(url).is_some_and(|url| url.is_confidential())
}

impl PrivatePut {
    /// Returns whether the instruction in a response commits the response's private record with the requested
    /// collection, acting account, replaced record and deadline.
    #[must_use]
    pub fn is_answered_by(&self, view: &PrivatePutView) -> bool {
        let Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms, .. } =
            view.step.instruction
        else {
            return false;
        };
        (collection, replaces, view.step.actor) == (self.collection, self.replaces, Some(self.actor))
            && self.until_ms.is_none_or(|wanted| wanted == until_ms)
            && commitment(collection, written_by, digest) == view.commitment
    }
}

impl PrivateErase {
    /// Returns whether a response has either no instruction, or one that erases the requested private record.
    #[must_use]
    pub fn is_answered_by(&self, view: &PrivateEraseView) -> bool {
        view.step.as_ref().is_none_or(|step| {
            step.actor.is_none()
                && matches!(step.instruction, Instruction::ErasePrivate { collection, commitment, .. }
                    if (collection, commitment) == (self.collection, self.commitment))
        })
    }
}

impl PrivateDisclose {
    /// Returns whether a disclosure reveals the chosen fields of the requested private record, and no other
    /// field or record.
    #[must_use]
    pub fn is_answered_by(&self, disclosure: &Disclosure) -> bool {
        let [record] = &disclosure.records[..] else { return false };
        let is_revealed = |name: &str| record.fields.iter().any(|field| field.name == name);
        record.commitment == self.commitment
            && record.fields.iter().all(|field| self.fields.contains(&field.name))
            && self.fields.first_missing(is_revealed).is_none()
    }
}

impl PrivateOpen {
    /// Returns whether a response reveals only chosen fields of requested private records.
    #[must_use]
    pub fn is_answered_by(&self, view: &PrivateOpenView) -> bool {
        view.records.iter().all(|record| {
            self.commitments.contains(&record.commitment)
                && record.fields.iter().all(|field| self.fields.contains(&field.name))
        })
    }
}

#[test]
fn only_tls_and_loopback_are_confidential() {
    for url in ["https://node.example", "http://127.0.0.1:26600", "http://[::1]:26600", "http://LOCALHOST"] {
        assert!(is_confidential_url(url), "{url}");
    }
    for host in
        ["node.example", "192.0.2.1", "127.0.0.1.example", "localhost.example", "localhost:80@node.example"]
    {
        assert!(!is_confidential_url(&format!("http://{host}")), "{host}");
    }
    assert!(!is_confidential_url("localhost"));
}
