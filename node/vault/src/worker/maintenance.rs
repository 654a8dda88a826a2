//! The vault's periodic work: deleting erased, expired and abandoned records, and checking the others for damage (P19,
//! P20, P22). Rules such as P19 are in `docs/internals/private-data.md`.

use super::Worker;
use crate::error::Result;
use crate::settings::millis;
use crate::store::{Erasure, Record};

/// Maximum number of records that the vault deletes in one round of its main loop.
const ROUND_DELETIONS_MAX: u64 = 256;
/// The number of records that the scrub (the background check for damage) reads in a second.
const SCRUB_RECORDS: u64 = 500;
/// The number of bytes after which the scrub (the background check for damage) reads no further record in
/// that second.
const SCRUB_BYTES: u64 = 4 * 1024 * 1024;

impl Worker {
    /// Does the periodic work that is due. Returns whether there is more to do at once.
    pub(super) fn run_maintenance(&mut self, is_new_second: bool) -> Result<bool> {
        // A pending record is abandoned only if the store knows every committed one. `comparing` lists the collections
        // whose records are still being compared with the chain state.
        let can_delete = self.height == Some(self.tip.height) && self.comparing.is_empty();
        if is_new_second || self.maintenance.is_deleting {
            self.transact(false, |worker| {
                worker.maintenance.is_deleting = can_delete && worker.delete_due()?;
                worker.store.set_position(worker.height, worker.applied_ms)
            })?;
        }
        if is_new_second {
            self.store.empty_stale_log();
        }
        // One unreadable page must not keep the vault from serving, exporting and deleting all other records.
        if is_new_second && let Err(error) = self.transact(false, Self::scrub) {
            tracing::error!(%error, "the scrub of the vault cannot read some records");
            self.signals.count(|metrics| metrics.damaged_total += 1);
            (self.maintenance.scrub_slot, self.maintenance.scrubbed_ms) = (0, Some(self.host.now()));
        }
        Ok(self.maintenance.is_deleting)
    }

    /// Deletes erased and expired records, and uncommitted ones whose deadline has passed. Returns whether
    /// more are due.
    fn delete_due(&self) -> Result<bool> {
        let time = self.settled_time();
        let mut due = self.store.due(time, ROUND_DELETIONS_MAX)?;
        let has_more = due.len() as u64 == ROUND_DELETIONS_MAX;
        // Release 0.6.0 gave a deadline to the committed records that a successor chain lacks (P14).
        // A successor chain is one that disaster recovery has created. Such records stay until they expire or are erased.
        let must_stay = |record: &mut Record| {
            record.time_ms.is_some() && record.erasure != Erasure::Erased && !record.is_expired(time)
        };
        for mut record in due.extract_if(.., must_stay) {
            record.due_ms = record.expiry();
            self.store.save(&mut record)?;
        }
        let deleted = self.store.destroy_contents(&mut due)?;
        self.signals.count(|metrics| metrics.deleted_total += deleted as u64);
        for record in &mut due {
            // Only a record that is committed on this chain has a `number`. `wanted` would make the vault fetch it again.
            if record.number.is_none() && record.erasure == Erasure::None {
                self.store.remove(record)?;
            } else {
                (record.wanted, record.due_ms) = (false, None);
                self.store.save(record)?;
            }
        }
        Ok(has_more)
    }

    /// Checks the next stored records for damage by decrypting them, which authenticates their contents.
    fn scrub(&mut self) -> Result<()> {
        let now = self.host.now();
        if self
            .maintenance
            .scrubbed_ms
            .is_some_and(|ended| now.0.abs_diff(ended.0) < millis(self.settings.scrub_pause))
        {
            return Ok(());
        }
        let records = self.store.stored_from(self.maintenance.scrub_slot, SCRUB_RECORDS)?;
        if records.is_empty() {
            (self.maintenance.scrub_slot, self.maintenance.scrubbed_ms) = (0, Some(now));
        }
        let mut bytes = 0;
        for mut record in records {
            self.maintenance.scrub_slot = record.slot.unwrap_or(self.maintenance.scrub_slot) + 1;
            bytes += record.bytes;
            self.read(&mut record)?;
            if bytes >= SCRUB_BYTES {
                break;
            }
        }
        Ok(())
    }
}
