//! The client, which creates the collection and then uses it at random.

use super::model::{Read, Written};
use super::{ACCOUNT, Change, PrivateRecords, fields};
use crate::Result;
use crate::activity::Activity;
use crate::checks::history::may_fail_internally;
use crate::checks::observations::saw_commit;
use crate::plan::{ARCHIVE, Choose};
use crate::world::World;
use crate::world::genesis::key;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, plan_time};
use crate::world::vaults::Vault;
use quorate_kernel::Random;
use quorate_rpc_types::idempotency::unique_marker;
use quorate_rpc_types::private::{ExportedRecord, ImportOutcome, PrivateExport, PrivateImport};
use quorate_sdk::private::{Collection, Found, PrivateRecord, PutOptions, RecordState, Records, sign_vaults};
use quorate_sdk::{Account, Client, Error, ErrorKind, SendOptions, steps};
use quorate_types::codec::List;
use quorate_types::private::Terms;
use quorate_types::{Commitment, Height, Instruction, Step, TimestampMs};
use std::sync::Arc;
use std::time::Duration;

/// The size of a record that the vaults transfer in parts.
const LARGE_BYTES: usize = 50 << 10;

/// The time of the plan at which the client gives up on a chain that commits nothing.
const SETTLING_LIMIT: Duration = Duration::from_secs(150);

/// Everything that the client has written and read.
#[derive(Default)]
pub struct History {
    pub(super) written: Vec<Written>,
    pub(super) reads: Vec<Read>,
}

pub(super) struct Session<'a> {
    step: &'a PrivateRecords,
    world: &'a World,
    random: Random,
    client: Client,
    account: Account,
    vaults: Vec<(&'static Vault, Collection)>,
    history: History,
    /// The latest export, with the vault that has made it.
    backup: Option<(&'static Vault, Vec<ExportedRecord>)>,
    /// Whether a transaction with an unknown outcome may still be committed.
    is_unsettled: bool,
}

impl<'a> Session<'a> {
    pub(super) fn new(step: &'a PrivateRecords, world: &'a World) -> Result<Self> {
        let mut random = world.random(PrivateRecords::NAME);
        let client = world.sdk(&mut random).build()?;
        let open = |vault: &'static Vault| Ok((vault, vault.open(&client)?));
        let vaults = world.vaults().into_iter().map(open).collect::<Result<_>>()?;
        let account = client.account(Arc::new(key(ACCOUNT)));
        Ok(Self {
            step,
            world,
            random,
            client,
            account,
            vaults,
            history: History::default(),
            backup: None,
            is_unsettled: false,
        })
    }

    pub(super) async fn run(mut self) -> Result<History> {
        while !self.world.is_over() && !self.create_collection().await? {
            self.pause().await;
        }
        let mut change = self.step.change;
        while !self.world.is_over() {
            if let Some(change) = change.take_if(|change| plan_time() > Duration::from_millis(change.at_ms)) {
                self.change_members(change).await?;
            }
            match self.choose_record() {
                Some(commitment) if self.random.chance(0.25) => self.erase(commitment).await,
                other => self.write(other).await,
            }
            self.read().await;
            self.pause().await;
            self.read().await;
            if self.random.chance(0.3) {
                self.back_up_and_restore().await?;
            }
        }
        // The final chain must contain every transaction that changes the collection.
        while self.is_unsettled && plan_time() < SETTLING_LIMIT {
            self.send("outcome settled", vec![unique_marker(0)], SendOptions::default()).await;
            if self.is_unsettled {
                tokio::time::sleep(Duration::from_millis(self.step.longest_pause_ms)).await;
            }
        }
        Ok(self.history)
    }

    async fn pause(&mut self) {
        tokio::time::sleep(self.world.shorten(self.random.below(self.step.longest_pause_ms))).await;
    }

    fn choose_record(&mut self) -> Option<Commitment> {
        let written = &self.history.written;
        (!written.is_empty()).then(|| written[self.random.index(written.len())].commitment)
    }

    /// Registers the organisations, publishes their vaults and adopts the first terms. Returns whether that is done.
    async fn create_collection(&mut self) -> Result<bool> {
        let Ok(chain) = self.client.chain_id().await else { return Ok(false) };
        let mut steps = Vec::new();
        for (vault, _) in &self.vaults {
            steps.push(steps::register_organisation(
                vault.organisation(),
                &format!("of-{}", vault.node.name),
            )?);
            steps.push(sign_vaults(chain, vault.descriptor()?, &vault.identity).await?);
        }
        steps.push(self.adopt(self.step.first_terms()?).await?);
        Ok(self.send("collection created", steps, SendOptions::idempotent("collection")?).await)
    }

    async fn change_members(&mut self, change: Change) -> Result {
        let since_ms = match self.world.node(ARCHIVE)?.client.block(None) {
            Ok(latest) if !change.reads_old_records => latest.block.header.timestamp_ms,
            _ => TimestampMs::ZERO,
        };
        let joins = !self.step.third_is_member;
        let step = self.adopt(self.step.terms(2, joins.then_some(since_ms))?).await?;
        self.send(if joins { "member joined" } else { "member left" }, vec![step], SendOptions::default())
            .await;
        Ok(())
    }

    /// Returns the step that adopts terms, with the signatures of their members.
    async fn adopt(&self, terms: Terms) -> Result<Step> {
        let chain = self.client.chain_id().await?;
        let collection = self.vaults[0].0.collection;
        let members = self.vaults.iter().filter(|(vault, _)| terms.member(vault.organisation()).is_some());
        let signatures = members.map(|(vault, _)| terms.sign(chain, collection, &vault.identity)).collect();
        Ok(steps::set_collection(collection, terms, signatures)?)
    }

    /// Stores a record, which sometimes replaces `older`, and usually commits it.
    async fn write(&mut self, older: Option<Commitment>) {
        let (vault, collection) = self.random.pick(&self.vaults);
        let filler_bytes = if self.random.chance(0.07) { LARGE_BYTES } else { self.random.index(200) };
        let fields = fields(&self.random.bits().to_string(), filler_bytes);
        let mut options = PutOptions::default();
        options.replaces = older.filter(|_| self.random.chance(0.2));
        let asked = now();
        let Some(put) =
            tolerate(vault, collection.put(fields.clone(), self.account.address(), options).await)
        else {
            return;
        };
        let Instruction::PutPrivate { receipts, .. } = &put.step.instruction else { return };
        let signers = receipts.iter().map(|receipt| receipt.organisation).collect();
        note(format_args!("{} has stored the record {}", vault.node.name, put.commitment));
        self.history.written.push(Written { commitment: put.commitment, fields, asked, signers });
        if self.random.chance(0.9) {
            self.send("record committed", vec![put.step], SendOptions::default()).await;
        }
    }

    /// Collects consent from one vault after another, and erases the record as soon as there is enough.
    async fn erase(&mut self, commitment: Commitment) {
        for (vault, collection) in self.random.shuffled(self.vaults.clone()) {
            let Some(view) = tolerate(vault, collection.erase(commitment).await) else { continue };
            if let Some(step) = view.step {
                note(format_args!("the members agree to erase the record {commitment}"));
                self.send("record erased", vec![step], SendOptions::default()).await;
                return;
            }
        }
    }

    async fn read(&mut self) {
        let (vault, collection) = self.random.pick(&self.vaults);
        let Some(commitment) = self.choose_record() else { return };
        let min_height = collection.min_height();
        let written = &self.history.written;
        let records = match self.random.below(4) {
            0 => list(collection.list(), written).await,
            1 => {
                let sought = &written[self.random.index(written.len())];
                let mut matching = sought.fields.clone();
                matching.0.remove("filler");
                list(collection.search(matching), [sought]).await
            }
            _ => collection.get(commitment).await.map(|record| vec![record]),
        };
        for record in tolerate(vault, records).unwrap_or_default() {
            count(format_args!("private: read as {}", record.state.name()));
            self.history.reads.push(Read { vault, min_height, record });
        }
    }

    /// Imports the previous export into its vault, and makes a new one. Later reads show whether that has revived a record.
    async fn back_up_and_restore(&mut self) -> Result {
        if let Some((vault, records)) = self.backup.take().filter(|(_, records)| !records.is_empty()) {
            let call = PrivateImport::new(vault.collection, List::new(records)?);
            for outcome in tolerate(vault, vault.connect(&self.client)?.ask(&call).await)
                .into_iter()
                .flat_map(|view| view.outcomes)
            {
                count(format_args!("private: imported as {outcome:?}"));
                if outcome == ImportOutcome::Invalid {
                    fail("wrong-record", format_args!("{} rejects its own export", vault.node.name));
                }
            }
        }
        let (vault, _) = self.random.pick(&self.vaults);
        let call = PrivateExport::new(vault.collection, 0);
        let Some(page) = tolerate(vault, vault.connect(&self.client)?.ask(&call).await) else {
            return Ok(());
        };
        for exported in &page.records {
            let mut record = PrivateRecord::default();
            (record.commitment, record.state) = (exported.commitment, RecordState::Available);
            record.fields = Some(exported.fields.clone());
            self.history.reads.push(Read { vault, min_height: Height::ZERO, record });
        }
        self.backup = Some((vault, page.records));
        Ok(())
    }

    /// Sends a transaction, and returns whether it has succeeded.
    async fn send(&mut self, what: &str, steps: Vec<Step>, options: SendOptions) -> bool {
        match self.account.send(steps, options).await {
            Ok(receipt) => {
                count(format_args!("private: {what}"));
                saw_commit(ACCOUNT, &receipt.committed);
                self.is_unsettled = false;
                true
            }
            Err(error) => {
                note(format_args!("no {what}: {error}"));
                self.is_unsettled |= error.kind() == ErrorKind::OutcomeUnknown;
                error.kind() == ErrorKind::AlreadyExecuted
            }
        }
    }
}

/// Returns all records of a list or a search. Each expected record that it lacks is added with the state `unknown`.
pub(super) async fn list<'a>(
    mut records: Records,
    expected: impl IntoIterator<Item = &'a Written>,
) -> std::result::Result<Vec<PrivateRecord>, Error> {
    let without_fields = |commitment, state| {
        let mut record = PrivateRecord::default();
        (record.commitment, record.state) = (commitment, state);
        record
    };
    let mut all = Vec::new();
    while let Some(found) = records.next().await? {
        match found {
            Found::Record(record) => all.push(record),
            Found::Unexamined(record) => all.push(without_fields(record.commitment, record.state)),
            _ => {}
        }
    }
    for written in expected {
        if !all.iter().any(|record| record.commitment == written.commitment) {
            all.push(without_fields(written.commitment, RecordState::Unknown));
        }
    }
    Ok(all)
}

/// Accepts any error of a vault, except a response that does not answer the request, or an internal error without a fault.
fn tolerate<T>(vault: &Vault, result: std::result::Result<T, Error>) -> Option<T> {
    let error = match result {
        Ok(value) => return Some(value),
        Err(error) => error,
    };
    if matches!(error.kind(), ErrorKind::Unverified | ErrorKind::InvalidInput) {
        fail("sdk-error", error);
    }
    let node = vault.node;
    let is_damaged = || node.has_ever_suffered(&[Fault::VaultDamage, Fault::FileDamage]);
    if error.reason() == Some("internal") && !may_fail_internally(node, now()) && !is_damaged() {
        fail("wrong-error", format_args!("the vault of {}: {error}", node.name));
    }
    count(format_args!("private: {}", error.reason().unwrap_or("no response")));
    None
}
