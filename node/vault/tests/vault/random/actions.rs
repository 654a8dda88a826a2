//! The random actions of the randomised vault test, and the removal of all faults at its end.

use super::run::{BYZANTINE, Run, SITES};
use crate::world::faults::Fault;
use crate::world::site::DiskImage;
use crate::world::{organisation, pass_seconds, vault_key};
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::state::{AccountStatus, PrivateReader, StateReader};
use quorate_types::{Height, TimestampMs};
use std::time::Duration;

impl Run {
    /// Does one random action, lets some time pass, and returns a description of the action.
    pub(super) async fn act(&mut self) -> String {
        let site = self.below(SITES);
        let action = match self.below(100) {
            0..=44 => self.act_as_client(site).await,
            45..=56 => self.attack().await,
            57..=67 => self.change_access(site),
            68..=81 => self.disturb(site).await,
            _ => self.mend(site),
        };
        let pause_ms = if self.chance(10) { 1_000 } else { 1 + self.below(150) };
        tokio::time::sleep(Duration::from_millis(pause_ms as u64)).await;
        self.collect().await;
        self.check_transmissions();
        format!("{action} (site {site})")
    }

    async fn act_as_client(&mut self, site: usize) -> &'static str {
        match self.below(100) {
            0..=59 => {
                self.start_write();
                "write"
            }
            60..=69 => {
                if let Some(index) = self.pick_record(|_, record| record.step.is_some()) {
                    self.commit(index);
                }
                "commit"
            }
            70..=81 => {
                self.start_erasure();
                "erase"
            }
            _ => {
                for _ in 0..4 {
                    let Some(index) = self.pick_record(|run, _| run.world.sites[site].is_running()) else {
                        break;
                    };
                    self.read(site, index).await;
                }
                "read"
            }
        }
    }

    fn change_access(&mut self, site: usize) -> &'static str {
        let id = self.any_collection();
        let latest = self.world.chain.time_of(self.world.chain.height());
        let members = self.members(id);
        let action = match self.below(10) {
            0 => {
                self.world.set_status(site, AccountStatus::Frozen);
                "freeze"
            }
            1 => {
                self.world.publish(site, &[]);
                "revoke the key"
            }
            2..=5 if members.contains(&site) && members.len() > 2 => {
                self.world.amend(id, |terms| {
                    let others = terms.members.iter().filter(|one| one.organisation != organisation(site));
                    terms.members = List::new(others.copied().collect()).unwrap();
                    terms.copies = terms.copies.min(terms.members.len() as u8);
                });
                self.start_erasure();
                "remove the member, and erase"
            }
            _ => {
                let since_ms = if self.chance(60) { latest } else { TimestampMs(0) };
                let writes = self.chance(85);
                self.world
                    .amend_member(id, site, |member| (member.since_ms, member.writes) = (since_ms, writes));
                "add or change the member"
            }
        };
        self.access_changed = self.world.chain.height();
        action
    }

    async fn disturb(&mut self, site: usize) -> &'static str {
        match self.below(12) {
            0..=1 => self.crash(site).await,
            2 => {
                let had_records =
                    self.world.sites[site].is_running() && self.world.vault(site).figures().stored > 0;
                self.add("disk with records lost", had_records.into());
                self.replace_disk(site, &DiskImage::new()).await;
                "lose the disk"
            }
            3..=4 => match self.backups[site].take() {
                Some(backup) => {
                    self.count("old copy of a directory restored");
                    self.replace_disk(site, &backup).await;
                    "restore the directory"
                }
                None => {
                    self.backups[site] = Some(self.world.sites[site].image());
                    "copy the directory"
                }
            },
            5 => self.rotate_key(site).await,
            6..=8 => self.disturb_node(site),
            _ => {
                let delay = Fault::Delay(Duration::from_millis(self.below(2_000) as u64));
                let fault = self.pick(&[Fault::Cut, delay, Fault::DropResponses]).unwrap();
                self.world.set_fault(site, fault);
                fault.name()
            }
        }
    }

    fn disturb_node(&mut self, site: usize) -> &'static str {
        match self.below(4) {
            0 => {
                let height = self.world.node(site).height().0.saturating_sub(1 + self.below(10) as u64);
                self.world.node(site).restore(Height(height));
                self.count("ledger restored to an old height");
                "restore the ledger"
            }
            1 => {
                let error_ms = if self.chance(50) { 600_000 } else { -600_000 };
                self.world.node(site).condition().clock_error_ms = error_ms;
                "set a wrong clock"
            }
            _ => {
                self.world.node(site).lag();
                self.world.node(site).condition().is_catching_up = self.chance(25);
                "lag"
            }
        }
    }

    /// Starts a write, and kills a vault after a random number of yields to the other tasks.
    async fn crash(&mut self, site: usize) -> &'static str {
        self.start_write();
        for _ in 0..1 + self.below(8) {
            tokio::task::yield_now().await;
        }
        if self.world.sites[site].is_running() {
            let is_writing = self.writes.iter().any(|(_, call)| !call.is_finished());
            self.add("crash during a write", is_writing.into());
            let has_signed = self
                .records
                .iter()
                .any(|one| one.step.is_some() && one.signers.contains(&organisation(site)));
            self.add("crash before a commit", has_signed.into());
        }
        self.world.sites[site].crash().await;
        if self.chance(50) {
            self.world.sites[site].start();
        }
        "crash"
    }

    async fn replace_disk(&mut self, site: usize, image: &DiskImage) {
        self.disks[site] += 1;
        self.world.sites[site].restart_from(image).await;
    }

    /// Replaces the key of one simulated vault. The Byzantine member chooses a key that sorts early, so that
    /// the others ask it first, and starts sending wrong responses.
    pub(super) async fn rotate_key(&mut self, site: usize) -> &'static str {
        let candidates = (0..if site == BYZANTINE { 16 } else { 1 })
            .map(|number| vault_key(16 * self.keys.len() + number));
        let key = candidates.min_by_key(SecretKey::public).unwrap();
        self.keys.push((key.public(), site));
        self.world.publish(site, &[key.public()]);
        self.access_changed = self.world.chain.height();
        self.world.sites[site].stop().await;
        self.world.sites[site].settings.key = key;
        self.world.sites[site].start();
        if site == BYZANTINE {
            self.choose_lie();
        } else {
            self.count("key rotated");
        }
        "rotate the key"
    }

    /// Ends all injected faults of one simulated vault and its node, except for the wrong responses of the
    /// Byzantine member.
    fn mend(&mut self, site: usize) -> &'static str {
        let key = self.world.sites[site].key();
        let node = self.world.sites[site].node.clone();
        let is_behind = node.height() < self.world.chain.height() || !self.world.sites[site].is_running();
        node.catch_up();
        node.condition().clock_error_ms = 0;
        if self.chance(50) {
            node.prune();
            self.add("unread blocks pruned", is_behind.into());
        }
        self.world.sites[site].start();
        if site != BYZANTINE {
            self.world.network.traffic().faults.remove(&key);
        }
        let state = self.world.chain.latest();
        if state.organisation_entry(organisation(site)).unwrap().unwrap().status != AccountStatus::Active {
            self.world.set_status(site, AccountStatus::Active);
            self.access_changed = self.world.chain.height();
        }
        if state.vaults_entry(organisation(site)).unwrap().unwrap().descriptor.index_of(key).is_none() {
            self.world.publish(site, &[key]);
            self.access_changed = self.world.chain.height();
        }
        "end the faults"
    }

    /// Ends all injected faults, and lets the clients' calls finish. The Byzantine member keeps sending wrong
    /// responses.
    pub(super) async fn heal(&mut self) {
        for site in 0..SITES {
            self.mend(site);
        }
        self.choose_lie();
        for _ in 0..60 {
            if self.writes.is_empty() && self.erasures.is_empty() {
                return;
            }
            pass_seconds(1).await;
            self.collect().await;
        }
        panic!("a client's call has not ended after a minute");
    }
}
