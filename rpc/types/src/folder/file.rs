//! The `file` method, which proves the contents of a file in a shared folder and who signed them.

use super::{BUCKET_DEPTH_MAX, Damage, Entries, InState, Inode, InodeNumber, Key, Kind, Name};
use crate::block::TransactionAnswer;
use crate::search::TxSearch;
use crate::state::state_call;
use quorate_types::proof::{Content, ENTRIES_MAX, Proof, ProofError};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::{StateError, StateReader};
use quorate_types::{AccountId, ChainId, Digest, Height, Instruction, Step, Transaction, TransactionId};
use serde::{Deserialize, Serialize};

/// The maximum number of components in a [`FolderPath`].
pub const PATH_DEPTH_MAX: usize = 40;

// The longest path must fit into one proof. Each component needs the buckets on one branch of its directory's trie, and the
// folder's marker and the inode come on top. A long value takes two proof entries.
const _: () = assert!(PATH_DEPTH_MAX * (BUCKET_DEPTH_MAX as usize + 2) + 4 <= ENTRIES_MAX);

/// A path from the root of a shared folder, written as names separated by slashes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(try_from = "String", into = "String")]
pub struct FolderPath(#[cfg_attr(feature = "schema", schemars(with = "String"))] Vec<Name>);

impl FolderPath {
    /// Returns the components of the path. The root has none.
    #[must_use]
    pub fn names(&self) -> &[Name] {
        &self.0
    }
}

impl TryFrom<String> for FolderPath {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let mut names = Vec::new();
        for name in text.split('/').filter(|name| !name.is_empty()) {
            names.push(Name::new(name).ok_or(
                "the names in a path must not be . or .., contain control characters, or exceed 255 bytes",
            )?);
        }
        if names.len() > PATH_DEPTH_MAX {
            Err("a path must not have more than 40 components")
        } else {
            Ok(Self(names))
        }
    }
}

impl From<FolderPath> for String {
    fn from(path: FolderPath) -> Self {
        path.to_string()
    }
}

impl std::fmt::Display for FolderPath {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.0.is_empty() {
            return f.write_str("/");
        }
        self.0.iter().try_for_each(|name| write!(f, "/{}", name.as_str()))
    }
}

state_call! {
    /// Returns the type, size and digest of a file, directory or symbolic link in a shared folder.
    FileAt = "file" -> FileView {
        /// The address of the shared folder's account.
        folder: AccountId,
        /// The path within the shared folder, with slashes between its components. The default is the root.
        #[serde(default)]
        path: FolderPath,
    }
    named |this| format!("path {} in the shared folder {}", this.path, this.folder);
    read |call, state, _| file(call, state)
}

/// The metadata of a file, directory or symbolic link in a shared folder, as returned by `file`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FileView {
    /// Whether the path refers to a file, a directory or a symbolic link.
    pub kind: Kind,
    /// The size of the stored contents in bytes, including any encryption overhead.
    pub size: u64,
    /// The BLAKE3 hash of the stored contents, as `b3sum` prints it.
    pub digest: Digest,
    /// Whether the stored contents are encrypted.
    pub encrypted: bool,
    /// The height of the block that wrote the contents.
    pub written: Height,
    /// The key of the data entry that holds the file's inode, in hexadecimal.
    pub key: String,
}

fn file(call: &FileAt, state: &impl StateReader) -> Result<Option<FileView>, StateError> {
    let found = InState::read(state, call.folder, |entries| -> Result<_, Damage> {
        let number = if entries.is_folder()? { entries.walk(call.path.names())? } else { None };
        let Some(number) = number else { return Ok(None) };
        Ok(entries.inode(number)?.map(|(inode, written)| FileView::new(number, &inode, written)))
    })?;
    // A path through a damaged directory counts as absent, because no reader can resolve it.
    Ok(found.unwrap_or_default())
}

impl FileView {
    fn new(number: InodeNumber, inode: &Inode, written: Height) -> Self {
        let kind = inode.kind;
        let contents = &inode.contents;
        let key = hex::encode(&*Key::Inode(number).bytes());
        Self {
            kind,
            size: contents.size,
            digest: contents.digest,
            encrypted: contents.plain_size.is_some(),
            written,
            key,
        }
    }

    /// Returns a search request whose results include the transaction that wrote the file. The node needs no index to
    /// run it.
    #[must_use]
    pub fn search(&self) -> TxSearch {
        let query = format!("data = {} AND height = {}", self.key, self.written);
        TxSearch { query, page: 1, per_page: crate::state::PER_PAGE_MAX, before: None }
    }

    /// Returns the id of the transaction that wrote the file, given the results of [`Self::search`].
    #[must_use]
    pub fn written_by(&self, folder: AccountId, found: &[TransactionAnswer]) -> Option<TransactionId> {
        found
            .iter()
            .find(|one| self.is_written_by(folder, &one.transaction.instructions))
            .map(|one| one.committed.id)
    }

    /// Returns whether these transaction steps (instructions) write exactly this file's contents to its
    /// inode. A step that only changes the file's mode does not count.
    fn is_written_by(&self, folder: AccountId, steps: &[Step]) -> bool {
        steps.iter().any(|step| match &step.instruction {
            Instruction::PutData { namespace, key, value } if *namespace == folder => {
                let is_it = |Inode { contents, contents_height, .. }| {
                    contents_height.is_none() && (contents.size, contents.digest) == (self.size, self.digest)
                };
                hex::encode(&**key) == self.key && Inode::from_bytes(value).is_some_and(is_it)
            }
            _ => false,
        })
    }

    /// Returns the transaction that wrote the file, from a transaction proof that the caller has already verified.
    ///
    /// This function verifies the transaction's own signatures, so even a quorum of validators cannot forge the file's
    /// signers.
    ///
    /// # Errors
    /// Fails unless the proof is for a successful, correctly signed transaction that wrote these contents.
    pub fn writer<'a>(
        &self,
        chain: ChainId,
        folder: AccountId,
        proof: &'a Proof,
    ) -> Result<&'a Transaction, ProofError> {
        match &proof.content {
            Content::Transaction(one)
                if proof.block.header.height == self.written
                    && one.receipt.0.status == ReceiptStatus::Success
                    && self.is_written_by(folder, &one.transaction.0.body().instructions)
                    && one.transaction.0.verify_signatures(chain) =>
            {
                Ok(&one.transaction.0)
            }
            _ => {
                Err(ProofError::Other("a different transaction than the one that wrote the file".to_owned()))
            }
        }
    }
}
