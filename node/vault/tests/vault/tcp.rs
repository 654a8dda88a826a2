//! Vaults on real connections over loopback, with the real clock (P16).

use crate::world::node::Node;
use crate::world::{
    World, account, descriptor, fields, identity, organisation, scratch_directory, terms, vault_key,
};
use futures::FutureExt;
use quorate_rpc_types::private::{PrivateGet, PrivatePut, PrivatePutView, PrivateStatus};
use quorate_types::codec::{List, Text};
use quorate_types::private::VaultAddress;
use quorate_types::{CollectionId, Instruction};
use quorate_vault::protocol::PART_BYTES_MAX;
use quorate_vault::{RunningVault, Settings, VaultError, VaultRelay};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;
use std::time::Duration;

const ANY_PORT: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// Returns three free addresses whose ports the system does not assign to outgoing connections.
fn free_addresses() -> Vec<SocketAddr> {
    let first = 26_000 + (std::process::id() % 200 * 3) as u16;
    let addresses = (first..26_700).map(|port| SocketAddr::from(([127, 0, 0, 1], port)));
    addresses.filter(|address| TcpListener::bind(address).is_ok()).take(3).collect()
}

/// Returns a chain on which three organisations have published these addresses for their vaults.
fn chain_with(addresses: &[SocketAddr]) -> World {
    let world = World::new(0);
    for (index, address) in addresses.iter().enumerate() {
        let mut descriptor = descriptor(index, 1, &[]);
        let vault =
            VaultAddress { key: vault_key(index).public(), address: Text::new(address.to_string()).unwrap() };
        descriptor.vaults = List::new(vec![vault]).unwrap();
        let signature = descriptor.sign(world.chain.id, identity(index));
        world.chain.submit(vec![Instruction::SetVaults { descriptor, signature }.into()]).unwrap();
    }
    world
}

async fn try_start(
    world: &World,
    index: usize,
    directory: &Path,
    address: SocketAddr,
) -> Result<RunningVault, VaultError> {
    let settings = Settings::new(directory, organisation(index), vault_key(index));
    Box::pin(RunningVault::start(settings, Node::new(&world.chain), address)).await
}

async fn start(world: &World, index: usize, directory: &Path, address: SocketAddr) -> RunningVault {
    try_start(world, index, directory, address).await.unwrap()
}

async fn eventually<T>(what: &str, attempt: impl AsyncFn() -> Option<T>) -> T {
    for _ in 0..6_000 {
        if let Some(value) = attempt().await {
            return value;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("{what} did not happen");
}

async fn put(
    running: &RunningVault,
    index: usize,
    id: CollectionId,
    value: &[u8],
) -> Result<PrivatePutView, VaultError> {
    running.vault().put(PrivatePut::new(id, fields(value), account(index))).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn p16_members_exchange_records_over_tcp_and_refuse_a_strangers_connection() {
    let addresses = free_addresses();
    let directory = scratch_directory();
    let path = |name: &str| directory.path().join(name);
    // The stranger's own copy of the chain has a collection with the first member, so its vault keeps dialling.
    let world = chain_with(&addresses);
    let fork = chain_with(&addresses);
    let id = world.create(terms(0..2, 2));
    let strangers = fork.create(terms([0, 2], 2));
    // A failed start releases its port at once.
    std::fs::write(path("no directory"), "").unwrap();
    assert!(try_start(&world, 0, &path("no directory"), addresses[0]).await.is_err());
    drop(TcpListener::bind(addresses[0]).unwrap());
    let writer = start(&world, 0, &path("writer"), addresses[0]).await;
    let member = start(&world, 1, &path("member"), addresses[1]).await;
    let stranger = start(&fork, 2, &path("stranger"), addresses[2]).await;
    assert_eq!(writer.local_address(), Some(addresses[0]));

    let mut records = Vec::new();
    for value in [b"120 EUR".to_vec(), vec![7; PART_BYTES_MAX + 1]] {
        let written = eventually("a write", async || put(&writer, 0, id, &value).await.ok()).await;
        records.push((world.commit(written), value));
    }
    member.stop().await;
    let member = start(&world, 1, &path("new disk"), addresses[1]).await;
    for (record, value) in records {
        let get = async || member.vault().get(PrivateGet::new(id, record)).await.ok()?.fields;
        assert!(eventually("the repair", get).await == fields(value));
    }

    let refused = async || {
        put(&stranger, 2, strangers, b"1").await.err().filter(|error| *error != VaultError::CatchingUp)
    };
    let error = eventually("the stranger's write", refused).await.to_string();
    assert!(error.contains("its vault is not reachable"), "{error}");
    // Only its key was in the way.
    world.create(terms([0, 2], 2));
    eventually("the new member's write", async || put(&stranger, 2, strangers, b"1").await.ok()).await;
    for running in [writer, member, stranger] {
        running.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn vaults_that_cannot_dial_each_other_exchange_records_through_a_relay() {
    let mut free = (25_700..26_000).map(|port| SocketAddr::from(([127, 0, 0, 1], port)));
    let address = free.find(|address| TcpListener::bind(address).is_ok()).unwrap();
    // No vault answers at the published addresses.
    let closed = TcpListener::bind(ANY_PORT).unwrap();
    let world = chain_with(&[closed.local_addr().unwrap(); 2]);
    let directory = scratch_directory();
    let id = world.create(terms(0..2, 2));
    let key = vault_key(5);
    let relay = VaultRelay::listen(&key, world.chain.id, address).await.unwrap();
    let node = Node::new(&world.chain);
    let organisations = [organisation(0), organisation(1)];
    let exchange = async {
        let mut vaults = Vec::new();
        for index in 0..2 {
            let path = directory.path().join(index.to_string());
            let mut settings = Settings::new(path, organisation(index), vault_key(index));
            settings.relays.insert(key.public(), address.to_string());
            vaults.push(
                Box::pin(RunningVault::start(settings, Node::new(&world.chain), ANY_PORT)).await.unwrap(),
            );
        }
        let value = vec![7; PART_BYTES_MAX + 1];
        let record =
            world.commit(eventually("a write", async || put(&vaults[0], 0, id, &value).await.ok()).await);
        let get = async || vaults[1].vault().get(PrivateGet::new(id, record)).await.ok()?.fields;
        assert!(eventually("the read", get).await == fields(value));
        assert_eq!(vaults[1].vault().figures().connected, 1, "a relay is no vault");
        for running in vaults {
            running.stop().await;
        }
    };
    tokio::select! {
        () = relay.serve(&*node, &organisations) => panic!("the relay has ended"),
        () = Box::pin(exchange) => {}
    }
}

#[tokio::test]
async fn a_vault_whose_port_is_taken_releases_its_files() {
    let world = World::new(0);
    let directory = scratch_directory();
    let taken = TcpListener::bind(ANY_PORT).unwrap();
    assert!(try_start(&world, 0, directory.path(), taken.local_addr().unwrap()).await.is_err());
    start(&world, 0, directory.path(), ANY_PORT).await.stop().await;
}

#[tokio::test]
async fn a_vault_that_is_dropped_with_a_full_queue_releases_its_files_although_a_handle_remains() {
    let published = TcpListener::bind(ANY_PORT).unwrap();
    let world = chain_with(&[published.local_addr().unwrap()]);
    let directory = scratch_directory();
    world.create(terms(0..1, 1));
    let running = start(&world, 0, directory.path(), ANY_PORT).await;
    let vault = running.vault();
    let status = async || vault.status(PrivateStatus::default(), |_| true).await.ok()?.collections.pop();
    eventually("the search for collections", status).await;

    // The filter of a status request runs on the vault's thread, and holds it up until the queue is full.
    let (entered, has_entered) = std::sync::mpsc::channel();
    let (release, released) = std::sync::mpsc::channel::<()>();
    let block = move |_| entered.send(()).is_ok() && released.recv().is_ok();
    let fill = async {
        drop(vault.status(PrivateStatus::default(), block).now_or_never());
        has_entered.recv().unwrap();
        for _ in 0..2_000 {
            drop(vault.status(PrivateStatus::default(), |_| false).now_or_never());
        }
    };
    tokio::task::unconstrained(fill).await;
    drop(running);
    drop(release);
    let restart = async || try_start(&world, 0, directory.path(), ANY_PORT).await.ok();
    eventually("the next start", restart).await.stop().await;
    assert!(!vault.figures().ready);
}
