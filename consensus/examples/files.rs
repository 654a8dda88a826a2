//! A replicated file service modelled on Castro and Liskov's BFS. Four hosts execute NFS-like operations, and the client
//! verifies the certificate of every reply. The primary is stopped halfway through.
//!
//! `cargo run -p quorate-consensus --example files -- [SEED]`. For the node's shared folders, see `quorate files`.

mod support;

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::service::{Service, Settings};
use quorate_types::ChainId;
use quorate_types::codec::{decode, encode};
use quorate_types::validator::fixture::validator_set;
use std::collections::{BTreeMap, BTreeSet};

type Handle = u64;

const ROOT: Handle = 0;
const FILE_BYTES: usize = 64 * 1024;

#[derive(Debug, BorshSerialize, BorshDeserialize)]
enum Operation {
    Create { parent: Handle, name: String, directory: bool },
    Lookup { parent: Handle, name: String },
    Remove { parent: Handle, name: String },
    Write { file: Handle, offset: u32, text: String },
    Read { handle: Handle },
}

#[derive(Debug, PartialEq, BorshSerialize, BorshDeserialize)]
enum Reply {
    Handle(Handle),
    Inode(Inode),
    Done,
    Error(String),
}

#[derive(Clone, Debug, PartialEq, BorshSerialize, BorshDeserialize)]
enum Inode {
    File(Vec<u8>),
    Directory(BTreeMap<String, Handle>),
}

/// The replicated file system. File handles come from a counter, so all replicas assign the same
/// ones and never reuse one.
#[derive(Clone, BorshSerialize)]
struct Files {
    inodes: BTreeMap<Handle, Inode>,
    last: Handle,
}

impl Files {
    fn names(&mut self, directory: Handle) -> Result<&mut BTreeMap<String, Handle>, &'static str> {
        match self.inodes.get_mut(&directory).ok_or("ESTALE")? {
            Inode::Directory(names) => Ok(names),
            Inode::File(_) => Err("ENOTDIR"),
        }
    }

    fn apply(&mut self, operation: Operation) -> Result<Reply, &'static str> {
        match operation {
            Operation::Create { parent, name, directory } => {
                let new = self.last + 1;
                if *self.names(parent)?.entry(name).or_insert(new) != new {
                    return Err("EEXIST");
                }
                self.inodes.insert(
                    new,
                    if directory { Inode::Directory(BTreeMap::new()) } else { Inode::File(Vec::new()) },
                );
                self.last = new;
                Ok(Reply::Handle(new))
            }
            Operation::Lookup { parent, name } => {
                Ok(Reply::Handle(*self.names(parent)?.get(&name).ok_or("ENOENT")?))
            }
            Operation::Remove { parent, name } => {
                let gone = *self.names(parent)?.get(&name).ok_or("ENOENT")?;
                if self.names(gone).is_ok_and(|names| !names.is_empty()) {
                    return Err("ENOTEMPTY");
                }
                self.names(parent)?.remove(&name);
                self.inodes.remove(&gone);
                Ok(Reply::Done)
            }
            Operation::Write { file, offset, text } => {
                let Inode::File(bytes) = self.inodes.get_mut(&file).ok_or("ESTALE")? else {
                    return Err("EISDIR");
                };
                let range = offset as usize..offset as usize + text.len();
                if range.end > FILE_BYTES {
                    return Err("EFBIG");
                }
                bytes.resize(bytes.len().max(range.end), 0);
                bytes[range].copy_from_slice(text.as_bytes());
                Ok(Reply::Done)
            }
            Operation::Read { handle } => Ok(Reply::Inode(self.inodes.get(&handle).ok_or("ESTALE")?.clone())),
        }
    }
}

impl Service for Files {
    fn validate(&self, operation: &[u8]) -> bool {
        decode::<Operation>(operation).is_ok()
    }

    fn execute(&mut self, operation: &[u8]) -> Vec<u8> {
        let reply = decode(operation).map_err(|_| "EINVAL").and_then(|operation| self.apply(operation));
        encode(&reply.unwrap_or_else(|error| Reply::Error(error.to_owned())))
    }

    fn digest(&self) -> [u8; 32] {
        *blake3::hash(&encode(self)).as_bytes()
    }
}

/// Returns the client's operations, each with the reply that a single correct server would give.
fn script() -> [(Operation, Reply); 8] {
    let docs = || "docs".to_owned();
    let note = || "note".to_owned();
    [
        (Operation::Create { parent: ROOT, name: docs(), directory: true }, Reply::Handle(1)),
        (Operation::Create { parent: 1, name: note(), directory: false }, Reply::Handle(2)),
        (Operation::Write { file: 2, offset: 0, text: "signed".to_owned() }, Reply::Done),
        (Operation::Remove { parent: ROOT, name: docs() }, Reply::Error("ENOTEMPTY".to_owned())),
        (Operation::Lookup { parent: 1, name: note() }, Reply::Handle(2)),
        (Operation::Read { handle: 2 }, Reply::Inode(Inode::File(b"signed".to_vec()))),
        (Operation::Remove { parent: 1, name: note() }, Reply::Done),
        (Operation::Read { handle: 2 }, Reply::Error("ESTALE".to_owned())),
    ]
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let seed = std::env::args().nth(1).map_or(Ok(7), |seed| seed.parse())?;
    let settings = Settings::new(ChainId(*blake3::hash(b"files example").as_bytes()), validator_set(4));
    let empty = Files { inodes: [(ROOT, Inode::Directory(BTreeMap::new()))].into(), last: ROOT };
    let mut network = support::Network::start(&settings, &empty, seed)?;
    let primary = network.primary().ok_or("no host is running")?;
    let client_of =
        settings.set.indices().find(|seat| *seat != primary).ok_or("the example needs at least two hosts")?;
    for (round, (operation, expected)) in script().into_iter().enumerate() {
        if round == 4 {
            println!("{:>6} ms  stopping the primary", network.now_ms());
            network.kill(primary);
        }
        let certified = network
            .execute(client_of, &encode(&operation))?
            .ok_or("the operation received no reply in time")?;
        certified.verify(&settings.set, settings.chain)?;
        let reply: Reply = decode(&certified.bytes)?;
        println!("{:>6} ms  {operation:?} -> {reply:?}", network.now_ms());
        if reply != expected {
            return Err(
                format!("wrong reply: an unreplicated server would have returned {expected:?}").into()
            );
        }
    }
    network.restart(primary, &empty)?;
    let digests = |network: &support::Network<Files>| -> BTreeSet<_> {
        network.hosts().map(|(_, host)| host.service().digest()).collect()
    };
    network.run_until(|network| digests(network).len() == 1)?;
    println!(
        "{:>6} ms  restarted the old primary. Distinct state digests among the four hosts: {}",
        network.now_ms(),
        digests(&network).len()
    );
    if digests(&network).len() == 1 { Ok(()) } else { Err("the hosts ended in different states".into()) }
}
