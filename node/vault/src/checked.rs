//! Contents of a private record that are known to match its commitment (hash). The vault's store accepts nothing else.
//! Rules such as P4 are in `docs/internals/private-data.md`.

use quorate_types::codec::{decode, encode};
use quorate_types::private::{Contents, commitment};
use quorate_types::{CollectionId, Commitment, Digest, OrganisationId};
use zeroize::Zeroizing;

/// A record's encoded contents, with the commitment that was computed from them.
pub(crate) struct CheckedContents {
    collection: CollectionId,
    writer: OrganisationId,
    digest: Digest,
    commitment: Commitment,
    encoded: Zeroizing<Vec<u8>>,
}

impl CheckedContents {
    pub(crate) fn new(collection: CollectionId, writer: OrganisationId, contents: &Contents) -> Self {
        let digest = contents.digest();
        Self {
            collection,
            writer,
            digest,
            commitment: commitment(collection, writer, digest),
            encoded: Zeroizing::new(encode(contents)),
        }
    }

    /// Decodes bytes from another vault. Returns `None` unless they are the contents of the expected record (P4).
    pub(crate) fn verify(
        collection: CollectionId,
        writer: OrganisationId,
        expected: Commitment,
        bytes: &[u8],
    ) -> Option<Self> {
        let checked = Self::new(collection, writer, &decode(bytes).ok()?);
        (checked.commitment() == expected).then_some(checked)
    }

    pub(crate) const fn collection(&self) -> CollectionId {
        self.collection
    }

    pub(crate) const fn writer(&self) -> OrganisationId {
        self.writer
    }

    pub(crate) const fn digest(&self) -> Digest {
        self.digest
    }

    pub(crate) const fn commitment(&self) -> Commitment {
        self.commitment
    }

    pub(crate) fn encoded(&self) -> &[u8] {
        &self.encoded
    }
}
