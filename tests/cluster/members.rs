//! The keys, genesis document and client accounts of a test cluster.

use super::links::{Wires, address};
use super::machine::Machine;
use super::plan::VALIDATORS;
use quorate_genesis::{Genesis, GenesisAccount, member};
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::{Amount, ChainId};
use tempfile::TempDir;

/// The initial balance of each client account.
const BALANCE: Amount = Amount(1_000_000);

/// Returns chain parameters with a short view timeout, so that a run takes seconds. The timeout grows as
/// needed on a busy machine.
pub(super) fn parameters() -> Parameters {
    Parameters { timeout_base_ms: 250, timeout_max_ms: 30_000, status_ms: 50, ..Parameters::default() }
}

/// Returns the key of the test client's account with this number.
pub(super) fn client(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number; 32])
}

/// Creates the validators' machines, each with its keys and the genesis document. Also returns the chain id.
pub(super) fn found(
    clients: impl Iterator<Item = u8>,
    parameters: Parameters,
    wires: &Wires,
    (in_folders, seed): (bool, u64),
) -> (ChainId, Vec<Machine>) {
    let homes: Vec<_> = (0..VALIDATORS).map(|_| tempfile::tempdir().unwrap()).collect();
    let descriptor = |(validator, home): (usize, &TempDir)| {
        let address = address(validator).to_string();
        member::create(home.path(), &format!("validator-{validator}"), &address, None).unwrap()
    };
    let descriptors = homes.iter().enumerate().map(descriptor).collect();
    let accounts = clients.map(|number| GenesisAccount::member(client(number).public().into(), BALANCE));
    let genesis =
        Genesis::merge(descriptors, accounts.collect(), parameters, "world", crate::runtime::clock::now())
            .unwrap();
    let json = genesis.to_json().unwrap();
    let machine = |(validator, home): (usize, TempDir)| {
        std::fs::write(home.path().join("genesis.json"), &json).unwrap();
        Machine::new(validator, home, (in_folders, seed), wires.clone())
    };
    (genesis.chain_id(), homes.into_iter().enumerate().map(machine).collect())
}
