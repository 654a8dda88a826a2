//! An operator who loses a vault's files, restores an old copy, or mixes files up.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::recovery;
use crate::plan::{Choose, Plan};
use crate::workloads::private_records::{ACCOUNT, PrivateRecords, fields, vault_nodes};
use crate::world::genesis::address;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, retry, sleep_ms, wait_until};
use crate::world::tokens;
use crate::world::vaults::{REFUSED, Vault};
use crate::world::{World, block_on};
use quorate_kernel::Random;
use quorate_sdk::Client;
use quorate_sdk::private::PutOptions;
use quorate_types::{Commitment, TimestampMs};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The database and its log, which the manual forbids to separate.
const DATABASE: [&str; 2] = ["records.sqlite", "records.sqlite-wal"];
const KEYS: [&str; 1] = ["record-keys"];
/// The message of a vault that has opened its files.
const STARTED: &str = "listening for other vaults";
/// The time that the operator waits for a vault to start, or to store a record.
const PATIENCE: Duration = Duration::from_secs(5);

/// The contents of a vault's files, by name.
type Files = BTreeMap<&'static str, Vec<u8>>;

/// Deletes a vault's directory, or replaces it with an older copy. The vault must fetch the rest from its peers.
#[derive(Serialize, Deserialize)]
pub(super) struct LostVault {
    node: String,
    /// The age of the copy, if there is one.
    copy_age_ms: Option<u64>,
}

impl Activity for LostVault {
    const NAME: &str = "lost_vault";
    const SHARE: f64 = 0.05;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        PrivateRecords::generate(random, plan);
        let node = random.pick(&vault_nodes(plan));
        let copy_age_ms = random.chance(0.5).then_some(random.between(1_000, 4_000));
        plan.add(random.between(2_000, 7_000), Self { node, copy_age_ms });
    }

    fn run(&self, world: &World) -> Result {
        let Some(Vault { node, .. }) = world.vault(&self.node) else { return Ok(()) };
        let Some(_reservation) = node.reserve() else { return Ok(()) };
        if let Some(age_ms) = self.copy_age_ms {
            let copy = stop_and_copy(node);
            node.start();
            sleep_ms(age_ms);
            node.stop();
            let _suffering = node.suffer(Fault::VaultReplaced);
            put_back(node, &[DATABASE.as_slice(), &KEYS].concat(), &copy)?;
            count("vault: restored from a copy");
        } else {
            node.stop();
            node.wipe_vault()?;
            count("vault: wiped");
        }
        node.start();
        Ok(())
    }
}

/// Starts a node whose vault's database and keys do not match, and then puts the right files back.
#[derive(Serialize, Deserialize)]
pub(super) struct MismatchedVault {
    node: String,
    database: Version,
    keys: Version,
}

/// The contents that a file gets by mistake.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Version {
    Right,
    Older,
    Empty,
    Missing,
}

/// A record that is never committed. No peer would supply it again, so no repair can hide its loss.
pub(super) struct Pending {
    name: &'static str,
    commitment: Commitment,
    asked: Duration,
}

impl Activity for MismatchedVault {
    const NAME: &str = "mismatched_vault";
    const SHARE: f64 = 0.09;
    const LONE_SHARE: f64 = 0.0;
    type Record = Vec<Pending>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        use Version::{Empty, Missing, Older, Right};
        PrivateRecords::generate(random, plan);
        let node = random.pick(&vault_nodes(plan)[..2]);
        let wrong = random.pick(&[Older, Older, Missing, Missing, Empty]);
        let other = if wrong != Older && random.chance(0.3) { Older } else { Right };
        let (database, keys) = if random.chance(0.65) { (wrong, other) } else { (other, wrong) };
        plan.add(random.between(1_000, 7_000), Self { node, database, keys });
    }

    fn run(&self, world: &World) -> Result<Vec<Pending>> {
        let Some(vault) = world.vault(&self.node) else { return Ok(Vec::new()) };
        let node = vault.node;
        let Some(_reservation) = node.reserve() else {
            return Ok(Vec::new());
        };
        // Each copy has a record more than the one before, so that any mixture is a mismatch.
        let Ok(first) = store(vault, "first") else { return Ok(Vec::new()) };
        let mut pending = vec![first];
        let mut older = Files::new();
        if [self.database, self.keys].contains(&Version::Older) {
            older = stop_and_copy(node);
            node.start();
            let Ok(second) = store(vault, "second") else { return Ok(pending) };
            pending.push(second);
        }
        let right = stop_and_copy(node);
        if !node.has_ever_suffered(&[Fault::VaultDamage]) {
            self.start_with_wrong_files(node, &older, &right)?;
        }
        node.start();
        Ok(pending)
    }

    fn check(&self, pending: Vec<Pending>, world: &World, _: &Chain) -> Result {
        let Some(vault) = world.vault(&self.node) else { return Ok(()) };
        for record in pending.iter().filter(|record| vault.has_kept_its_disk(record.asked)) {
            let get = || block_on(async { Ok(vault.open(&client(vault)?)?.get(record.commitment).await?) });
            match retry(recovery::limit(world), get) {
                Ok(found) if found.fields == Some(fields(record.name, 0)) => {
                    count("vault: pending record kept")
                }
                other => fail("destroyed-record", format_args!("{} has only {other:?}", self.node)),
            }
        }
        Ok(())
    }
}

impl MismatchedVault {
    fn start_with_wrong_files(&self, node: &Node, older: &Files, right: &Files) -> Result {
        let parts = [(DATABASE.as_slice(), self.database), (&KEYS, self.keys)];
        let _suffering = node.suffer(Fault::VaultMismatch);
        for (names, version) in parts {
            match version {
                Version::Right => {}
                Version::Older => put_back(node, names, older)?,
                Version::Empty => put_back(node, names, &Files::from([(names[0], Vec::new())]))?,
                Version::Missing => put_back(node, names, &Files::new())?,
            }
        }
        let started = now();
        node.start();
        wait_until(PATIENCE, || [REFUSED, STARTED].iter().any(|text| node.logged(text, started).is_some()));
        node.stop();
        if node.logged(STARTED, started).is_some() {
            fail(
                "vault-mismatch",
                format_args!("{} has started its vault with files that do not match", node.name),
            );
        }
        if node.logged(REFUSED, started).is_some() {
            count("vault: refused wrong files");
        }
        let mut changed = parts.iter().filter(|(_, version)| *version != Version::Right);
        changed.try_for_each(|(names, _)| put_back(node, names, right))
    }
}

fn client(vault: &Vault) -> Result<Client> {
    Ok(tokens::sdk([vault.node.url()]).build()?)
}

fn store(vault: &Vault, name: &'static str) -> Result<Pending> {
    // The default deadline would depend on the node's clock, which may be an hour off.
    let tomorrow = SystemTime::now().duration_since(UNIX_EPOCH)? + Duration::from_secs(86_400);
    let mut options = PutOptions::default();
    options.until_ms = Some(TimestampMs(tomorrow.as_millis().try_into()?));
    let asked = now();
    let put =
        || async { Ok(vault.open(&client(vault)?)?.put(fields(name, 0), address(ACCOUNT), options).await?) };
    Ok(Pending { name, commitment: retry(PATIENCE, || block_on(put()))?.commitment, asked })
}

fn stop_and_copy(node: &Node) -> Files {
    node.stop();
    let read = |name| Some((name, fs::read(node.vault_directory().join(name)).ok()?));
    DATABASE.into_iter().chain(KEYS).filter_map(read).collect()
}

/// Gives the named files the contents of a copy, and removes those that the copy lacks.
fn put_back(node: &Node, names: &[&str], copy: &Files) -> Result {
    names.iter().try_for_each(|name| node.set_vault_file(name, copy.get(name).map(Vec::as_slice)))
}
