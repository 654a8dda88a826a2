//! Performs the actions of a cluster test script, such as payments, key rotations and node restarts.

use super::consortium::Consortium;
use super::model::validators;
use super::script::Action;
use crate::cluster::byzantine::ByzantineValidator;
use std::path::Path;

impl Consortium {
    pub(super) async fn perform(&mut self, action: &Action) {
        match *action {
            Action::Pay(count) => {
                for _ in 0..count {
                    self.pay().await;
                }
            }
            Action::Stop { node, kills } => self.stop(node, kills).await,
            Action::StartAll => {
                self.attacker = None;
                for node in self.model.stopped.clone() {
                    self.start(node).await;
                }
            }
            Action::SetClock { node, offset_ms } => self.machines[node].clock.advance(offset_ms),
            Action::FixClock => {
                let (node, offset_ms) = self.model.wrong_clock.unwrap();
                self.machines[node].clock.advance(-offset_ms);
            }
            Action::Rotate(node) => self.rotate(node).await,
            Action::Vote { window, block_transactions_max, ahead_ms } => {
                self.vote(window, block_transactions_max, ahead_ms).await;
            }
            Action::RestoreDisk(node) => self.restore_disk(node).await,
            Action::Attack { manner, misdeed } => {
                let node = self.model.byzantine;
                self.stop(node, false).await;
                let (place, links) = ((node, self.machines[node].home.path()), (&self.wires, &self.doors));
                self.attacker =
                    Some(ByzantineValidator::start(place, links, (manner, &[misdeed], self.seed)).await);
            }
            Action::ExpiringRotation => self.send_expiring_rotation().await,
            Action::LongOutage { stopped, wrong_clock } => self.long_outage(stopped, wrong_clock).await,
        }
        self.model.apply(action);
    }

    /// Copies a stopped node's home directory. The thread of its last reader may still be closing the store.
    pub(super) async fn copy_home(&mut self, node: usize, to: &Path) {
        let home = self.machines[node].home.path().to_owned();
        self.until("the store is closed", |_| !home.join("data/state/open").exists()).await;
        copy_directory(&home, to);
    }

    async fn restore_disk(&mut self, node: usize) {
        let image = tempfile::tempdir().unwrap();
        self.stop(node, false).await;
        self.copy_home(node, image.path()).await;
        self.start(node).await;
        // With another validator stopped, the next certificate has this one's vote, so the others can show it that vote later.
        let other = validators().find(|other| *other != node).unwrap();
        self.stop(other, false).await;
        self.pay().await;
        self.start(other).await;
        self.wait_until_level().await;
        self.stop(node, true).await;
        (self.machines[node].home, self.held[node]) = (image, None);
        self.start(node).await;
        let has_noticed = |this: &Self| this.doors.get(node).unwrap().status.borrow().record_lost.is_some();
        self.until("the restored validator notices its old vote log", has_noticed).await;
    }
}

fn copy_directory(from: &Path, to: &Path) {
    for entry in std::fs::read_dir(from).unwrap().map(Result::unwrap) {
        let target = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            std::fs::create_dir(&target).unwrap();
            copy_directory(&entry.path(), &target);
        } else {
            std::fs::copy(entry.path(), &target).unwrap();
        }
        std::fs::set_permissions(&target, entry.metadata().unwrap().permissions()).unwrap();
    }
}
