//! One proactive recovery (R54), in the stages of Castro and Liskov's paper: shut down, restart, check the ledger, fetch
//! missing blocks, rotate keys.
//!
//! The node votes with its old key from the restart on. If it was not compromised, this is an ordinary restart. If it
//! was, the key already counts among the f faulty ones. The network therefore lacks this validator only during the
//! restart. Rules such as R54 are in `docs/internals/protocol.md`.

use crate::ledger_repair::SuspectedDamage;
use crate::maintenance::MaintenanceTask;
use crate::schedule::has_failed_check;
use crate::supervisor::{Awaited, Interruption, Supervisor};
use quorate_platform::clock::now;
use quorate_platform::output::table;
use quorate_rpc_client::types::node::NetInfo;
use quorate_rpc_client::types::recovery::{Recovered, RecoveryOf};
use quorate_rpc_client::types::sync::SyncOf;
use serde_json::json;
use std::time::{Duration, Instant};

/// The maximum number of times that one proactive recovery starts the node: with the ledger as it is, after
/// checking it, with a rebuilt state store, and with a new journal.
const STARTS: usize = 4;
/// How long the node may take to catch up before its key rotation is submitted through other members' nodes.
/// An attacker with its old network key may be keeping it from connecting.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);

impl Supervisor {
    pub(crate) fn recover(&mut self) -> Result<(), Interruption> {
        (self.stage, self.network) = (None, None);
        // Keep the findings of an interrupted attempt. Its duration is unknown.
        let mended = self.memory.unfinished.take().unwrap_or_default().mended;
        self.memory.unfinished = Some(Recovered { mended, ..Recovered::default() });
        // Other members' nodes (`via`) name the validators that the node must admit as peers during the recovery.
        let views = self.options.via.iter().filter_map(|node| node.ask(&RecoveryOf {}).ok());
        self.named = views.flat_map(|view| self.peers_in(&view)).collect();
        // The node's own report only triggers a check, and is not trusted beyond that.
        let is_damaged = self.recovery_status().is_ok_and(|view| has_failed_check(&view));
        let mut repair = is_damaged.then_some(SuspectedDamage::Nothing);
        let mut suspected = SuspectedDamage::Nothing;
        let mut starts = 1;
        loop {
            match self.stages(repair) {
                Ok(()) => return self.finish(),
                Err(Interruption::Damaged) if starts < STARTS => {
                    suspected = suspected.escalate();
                    repair = Some(suspected);
                }
                Err(Interruption::Ended(_)) if starts < STARTS => repair = Some(SuspectedDamage::Nothing),
                failed => return failed,
            }
            starts += 1;
        }
    }

    fn stages(&mut self, repair: Option<SuspectedDamage>) -> Result<(), Interruption> {
        self.timed("shut down", |times| &mut times.shut_down_ms, Self::shut_down)?;
        if let Some(suspected) = repair {
            self.timed(
                "check",
                |times| &mut times.check_ms,
                |this| {
                    this.run_maintenance(&MaintenanceTask::Mend(suspected))
                        .and_then(|found| this.record_findings(found))
                },
            )?;
        }
        self.timed("restart", |times| &mut times.restart_ms, Self::restart)?;
        self.timed("check", |times| &mut times.check_ms, Self::check)?;
        self.timed("fetch", |times| &mut times.fetch_ms, Self::fetch)?;
        self.timed("new keys", |times| &mut times.new_keys_ms, Self::new_keys)
    }

    /// Runs one stage, and adds its duration to the field of the recovery's report that `time` selects.
    fn timed(
        &mut self,
        stage: &'static str,
        time: fn(&mut Recovered) -> &mut u64,
        work: impl FnOnce(&mut Self) -> Result<(), Interruption>,
    ) -> Result<(), Interruption> {
        let began = Instant::now();
        tracing::info!(stage, "proactive recovery entered a new stage");
        self.stage.get_or_insert((stage, began)).0 = stage;
        self.publish_status()?;
        let done = work(self);
        *time(self.memory.unfinished.get_or_insert_default()) += began.elapsed().as_millis() as u64;
        done
    }

    /// Logs each new problem, and saves it in the report of the current recovery (the list `mended`).
    pub(crate) fn record_findings(&mut self, found: Vec<String>) -> Result<(), Interruption> {
        for what in found {
            let repaired = &mut self.memory.unfinished.get_or_insert_default().mended;
            if !repaired.contains(&what) {
                tracing::warn!(what, "proactive recovery found a problem");
                repaired.push(what);
                self.save()?;
            }
        }
        Ok(())
    }

    fn shut_down(&mut self) -> Result<(), Interruption> {
        // A request that arrives from now on starts another recovery.
        let _ = std::fs::remove_file(self.directory.request());
        // Verify the trusted copies before the node is stopped, to shorten its downtime. It cannot write them.
        let found = [self.directory.check()?, self.processes.end()?].concat();
        self.record_findings(found)
    }

    fn restart(&mut self) -> Result<(), Interruption> {
        let found = self.run_maintenance(&MaintenanceTask::Tidy)?;
        self.record_findings(found)?;
        // The ticket is the secret that admits the node to its remote signer, if it has one.
        let replaced = self.replace_ticket()?;
        self.start_node()?;
        if let Err(why) = replaced {
            tracing::error!(
                why,
                "the node runs with its old ticket for the remote signer until the command works"
            );
            self.wait_for_signer_command()?;
            return Err(Interruption::StartOver);
        }
        self.wait(|this| this.recovery_status()).map(drop)
    }

    /// Waits until the node has verified its ledger. `whole` is the verdict, and `mended` lists the node's own repairs.
    fn check(&mut self) -> Result<(), Interruption> {
        let check = self.wait(|this| match this.recovery_status()?.check.unwrap_or_default() {
            check if check.whole.is_some() => Ok(check),
            check => Err(format!("the ledger verification is {} % complete", check.percent)),
        })?;
        self.record_findings(check.mended)?;
        if check.whole == Some(true) { Ok(()) } else { Err(Interruption::Damaged) }
    }

    fn fetch(&mut self) -> Result<(), Interruption> {
        let began = Instant::now();
        self.wait(|this| {
            if this.options.via.is_empty() || began.elapsed() < CATCH_UP_TIMEOUT {
                this.has_caught_up()
            } else {
                Ok(())
            }
        })
    }

    /// Checks whether the node has caught up with the other validators. The error says what is still missing.
    pub(crate) fn has_caught_up(&self) -> Awaited<()> {
        let view = self.recovery_status()?;
        let node = &self.options.node;
        let reachable = view
            .seats
            .iter()
            .filter(|validator| validator.present && validator.identity != self.memory.validator.identity)
            .count();
        if reachable <= view.faulty as usize && view.seats.len() > 1 {
            return Err(format!(
                "the node can reach only {reachable} other validators. If they do not admit it, use --via to \
                 submit the key rotation through another member's node"
            ));
        }
        // Reports that observers relay show which validators vote, but not the height of the chain.
        let peers = node.ask(&NetInfo {}).map_err(|error| error.to_string())?.peers;
        if view.seats.len() > 1 && peers.iter().all(|peer| peer.validator.is_none()) {
            return Err("the node can reach other validators only through observers".to_owned());
        }
        let asked = node.ask(&SyncOf {}).and_then(|sync| Ok((sync, node.status()?)));
        match asked.map_err(|error| error.to_string())? {
            (sync, status) if !status.catching_up && status.height >= sync.highest => Ok(()),
            (sync, _) => Err(sync.waits.unwrap_or_else(|| {
                format!("the node is catching up, and is at height {} of {}", sync.height, sync.highest)
            })),
        }
    }

    fn finish(&mut self) -> Result<(), Interruption> {
        self.memory.last = self.memory.unfinished.take().map(|done| Recovered { ended_ms: now(), ..done });
        (self.stage, self.due) =
            (None, self.recovery_schedule().due(self.memory.place, self.memory.since_ms));
        // `identity_was_here` means that the identity key was accessible while the node may have been compromised. Only a
        // recovery that ends with the key detached clears it.
        if !self.is_identity_here() {
            self.memory.identity_was_here = false;
        } else if !self.memory.identity_was_here {
            tracing::info!(
                "the key rotation is complete. Detach the identity key and return it to offline storage"
            );
        }
        self.save()?;
        self.publish_status()?;
        tracing::info!("proactive recovery is complete");
        let supervised = self.supervised();
        Ok(self.options.output.answer(&table(&supervised.rows(now())), &json!(supervised))?)
    }
}
