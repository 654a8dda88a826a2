//! One vault with its node and its disk.

use super::network::Network;
use super::node::Node;
use quorate_types::PublicKey;
use quorate_vault::{RunningVault, Settings, Vault, VaultError};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::sync::Arc;
use std::time::Duration;

/// The files of a vault's directory by name.
pub(crate) type DiskImage = BTreeMap<OsString, Vec<u8>>;

pub(crate) struct Site {
    /// The settings for the next start.
    pub(crate) settings: Settings,
    pub(crate) node: Arc<Node>,
    network: Arc<Network>,
    running: Option<RunningVault>,
}

impl Site {
    pub(crate) fn new(settings: Settings, node: Arc<Node>, network: &Arc<Network>) -> Self {
        Self { settings, node, network: Arc::clone(network), running: None }
    }

    pub(crate) fn key(&self) -> PublicKey {
        self.settings.key.public()
    }

    pub(crate) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    pub(crate) fn vault(&self) -> Vault {
        self.running.as_ref().unwrap().vault()
    }

    pub(crate) fn try_start(&mut self) -> Result<(), VaultError> {
        let endpoint = self.network.endpoint(self.key(), &self.node);
        let running = RunningVault::start_on(self.settings.clone(), self.node.clone(), endpoint.clone())?;
        self.network.attach(endpoint, running.vault());
        self.running = Some(running);
        Ok(())
    }

    /// Starts the vault unless it is running.
    pub(crate) fn start(&mut self) {
        if !self.is_running() {
            self.try_start().unwrap();
        }
    }

    pub(crate) async fn stop(&mut self) {
        if let Some(running) = self.running.take() {
            self.network.detach(running.vault().key());
            running.stop().await;
        }
    }

    /// Ends the vault as `kill -9` does. Its files stay as they are now, without the checkpoint of a clean stop.
    pub(crate) async fn crash(&mut self) {
        if let Some(running) = self.running.take() {
            self.network.detach(running.vault().key());
            let image = self.image();
            drop(running);
            // The paused clock advances only once the aborted tasks have released the files.
            tokio::time::sleep(Duration::from_millis(1)).await;
            self.replace_disk(&image);
        }
    }

    /// Restarts the vault with changed settings, and lets it catch up.
    pub(crate) async fn reconfigure(&mut self, change: impl FnOnce(&mut Settings)) {
        self.stop().await;
        change(&mut self.settings);
        self.start();
        super::settle().await;
    }

    /// Restarts the vault with other files, which it has yet to compare with the chain.
    pub(crate) async fn restart_from(&mut self, image: &DiskImage) {
        self.stop().await;
        self.replace_disk(image);
        self.start();
    }

    pub(crate) fn image(&self) -> DiskImage {
        let files = fs::read_dir(&self.settings.directory).unwrap().map(Result::unwrap);
        files.map(|file| (file.file_name(), fs::read(file.path()).unwrap())).collect()
    }

    pub(crate) fn replace_disk(&self, image: &DiskImage) {
        let directory = &self.settings.directory;
        fs::remove_dir_all(directory).unwrap();
        fs::create_dir(directory).unwrap();
        image.iter().for_each(|(name, bytes)| fs::write(directory.join(name), bytes).unwrap());
    }
}

impl Drop for Site {
    /// Breaks the cycle of references between the network and the vault.
    fn drop(&mut self) {
        self.running.take().inspect(|running| self.network.detach(running.vault().key()));
    }
}
