//! Creates, opens and mounts shared folders, whose files are stored on the ledger, and saves proofs of their files.

use crate::error::{Error, reject};
use crate::sdk::run;
use crate::session::Session;
use crate::trust::Trust;
use quorate_files::{Age, Chain, Folder, Node, Relay, Settings, Writers, fuse};
use quorate_platform::ErrorContext;
use quorate_platform::files::{check_out, write_out};
use quorate_platform::output::quoted;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::folder::{FileAt, FolderPath};
use quorate_rpc_client::{Access, Client, ClientError, Verified};
use quorate_sdk::ErrorKind;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::LightClient;
use quorate_types::state::{ACCOUNT_KEYS_MAX, Roles};
use quorate_types::{AccountId, PublicKey};
use serde_json::{Value, json};
use std::path::Path;
use std::time::Duration;

/// The time after which the check of consent tries the next node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// The nodes that serve shared folders. The next one is used when a node fails or returns an invalid proof.
pub struct Nodes<'a> {
    urls: &'a [String],
    access: Access,
    trust: Option<Trust>,
    patience: Duration,
}

impl<'a> Nodes<'a> {
    /// Names the nodes. An operation fails without `trust`, or after waiting for `patience`.
    pub fn new(urls: &'a [String], access: Access, trust: Option<Trust>, patience: Duration) -> Self {
        Self { urls, access, trust, patience }
    }

    /// Creates a folder whose writers are `others` and the owner of `key`. Its files are encrypted if there are `age` recipients.
    pub fn create(
        &self,
        key: &SecretKey,
        others: &[AccountId],
        threshold: u16,
        recipients: &[String],
    ) -> Result<(AccountId, Writers), Error> {
        let keys = others.iter().map(|writer| PublicKey(writer.0)).chain([key.public()]).collect();
        let mut writers = Writers { keys, threshold, organisation: None };
        let count = writers.keys.len();
        if count > ACCOUNT_KEYS_MAX || usize::from(threshold) > count {
            let what = format!(
                "cannot create a folder with {count} writers and --threshold {threshold}. A folder can have at \
                 most {ACCOUNT_KEYS_MAX} writers, and the threshold cannot exceed their number"
            );
            return reject(what);
        }
        let trusted = self.trusted()?;
        let founder = self.first(|node| match node.status()?.chain_id {
            chain if chain == trusted.chain() => Ok(node.account(key.public().into())?),
            chain => reject(format!(
                "the node runs chain {chain}, but --genesis describes chain {}. Check --rpc and --genesis",
                trusted.chain()
            )),
        })?;
        self.check_consent(None, &[key.public()])?;
        writers.organisation = founder.organisation.filter(|_| founder.roles.has(Roles::ADMIN));
        let folder = writers.found(recipients, key, self.nodes()?, trusted, self.patience)?;
        Ok((folder, writers))
    }

    /// Opens a folder, which is read-only without `keys`. With `may_change`, it checks whether a change would give consent.
    pub fn open(
        &self,
        folder: AccountId,
        keys: Vec<SecretKey>,
        strict: bool,
        age: Option<Age>,
        may_change: bool,
    ) -> Result<Folder, Error> {
        let signers: Vec<_> = keys.iter().map(SecretKey::public).collect();
        let nodes = self.nodes()?;
        let trusted = self.trusted()?;
        let patience = self.patience;
        let chain = Chain::open(Settings { folder, nodes, trusted, keys, strict, patience })?;
        if may_change && !signers.is_empty() {
            self.check_consent(Some(folder), &signers)?;
        }
        Ok(Folder::new(chain, age))
    }

    /// Saves a proof of a file's content, signers and time of writing to the new file `out`, and returns what it proves.
    pub fn save_evidence(
        &self,
        folder: AccountId,
        path: &FolderPath,
        out: &Path,
    ) -> Result<Verified<Value>, Error> {
        let params = json!({ "folder": folder, "path": path });
        // Never overwrite a proof, because it may be the only evidence of an older version of the file.
        check_out(out, |_| false)?;
        let trusted = self.trusted()?;
        let (saved, verified) = self.first(|node| {
            let saved = node.save_proof(FileAt::METHOD, params.clone())?;
            let verified = saved.verify(trusted.clone()).map_err(ClientError::from)?;
            Ok((saved, verified))
        })?;
        if verified.value.is_null() {
            return reject(format!(
                "the shared folder has no {path}. Give the path from the folder's root. To prove that the file \
                 does not exist, run: quorate proof save file folder=… path=…"
            ));
        }
        write_out(out, format!("{:#}\n", json!(saved)).as_bytes(), |_| false)?;
        Ok(verified)
    }

    fn nodes(&self) -> Result<Vec<Node>, Error> {
        Ok(self.urls.iter().map(|url| Node::new(url, self.access.clone())).collect::<Result<_, _>>()?)
    }

    /// Sends a request to each node in turn, and returns the first successful result.
    fn first<T>(&self, ask: impl Fn(Client) -> Result<T, Error>) -> Result<T, Error> {
        let mut answers = self.urls.iter().map(|url| ask(Client::with_access(url, self.access.clone())?));
        let first = answers.next().unwrap_or_else(|| reject("no node was given. Pass --rpc URL"));
        first.or_else(|error| answers.find_map(Result::ok).ok_or(error))
    }

    /// Fails if a change that `keys` sign would give the consent of their own accounts or of the folder.
    fn check_consent(&self, folder: Option<AccountId>, keys: &[PublicKey]) -> Result<(), Error> {
        let node = self.first(|node| Ok(node.within(PROBE_TIMEOUT)?.status().map(|_| node)?));
        // If no node responds, the check reports that it has failed.
        let node = node.or_else(|_| self.first(|node| Ok(node.within(PROBE_TIMEOUT)?)))?;
        let session = Session::new(node, None);
        for account in keys.iter().copied().map(AccountId::from).chain(folder) {
            match run(session.sdk()?.check_first_signature(account, keys)) {
                // A writer's key need not have an account of its own.
                Err(Error::Sdk(error)) if error.kind() == ErrorKind::NotFound => {}
                checked => checked?,
            }
        }
        Ok(())
    }

    fn trusted(&self) -> Result<LightClient, Error> {
        let trusted = self.first(|node| Session::new(node, self.trust.clone()).trusted())?;
        let why = "--genesis is required, because all responses of the nodes are verified against it";
        trusted.map_or_else(|| reject(why), Ok)
    }
}

/// Mounts a folder with FUSE. It creates the mount point if it is missing, and fails if it is not empty, because the mount would
/// hide its content.
pub fn mount(relay: Relay, place: &Path) -> Result<fuse::Mounted, Error> {
    match place.read_dir().map(|mut names| names.next().is_none()) {
        Ok(true) => Ok(()),
        Ok(false) => reject(format!(
            "cannot mount on {}, because it is not empty. Choose an empty directory",
            place.display()
        )),
        Err(error) if error.kind() == std::io::ErrorKind::NotConnected => reject(format!(
            "the directory is still mounted by a process that has exited. Unmount it first with: \
             fusermount3 -u {}",
            quoted(place)
        )),
        Err(_) => std::fs::create_dir_all(place).map_err(Error::file("create the directory", place)),
    }?;
    fuse::mount(relay, place).map_err(|error| {
        Error::Usage(format!(
            "cannot mount {}: {error}. Mounting needs /dev/fuse and fusermount3 (on Debian: apt-get \
             install fuse3). `quorate files serve` needs neither",
            place.display()
        ))
    })
}
