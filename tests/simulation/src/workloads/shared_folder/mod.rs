//! Two members who change the same few files of a shared folder, each through a WebDAV relay of their own.
//!
//! `relay.rs` runs the relays, and `history.rs` checks the requests against the consistency model of the manual.

mod history;
mod relay;

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::recovery;
use crate::operators::procedure::persist;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::{GENESIS, Genesis, address, key_file};
use crate::world::programs;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, retry};
use history::{Effect, FILES, Operation};
use quorate_kernel::Random;
use quorate_kernel::control::FIRST_HOST;
use relay::{Relay, Request};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::thread;

/// The accounts of the folder's writers.
const WRITERS: [&str; 2] = ["folder-0", "folder-1"];

/// Creates a folder, in which both members then write, overwrite, rename, delete and read files.
#[derive(Serialize, Deserialize)]
pub(super) struct SharedFolder {
    members: [Member; 2],
    longest_pause_ms: u64,
}

#[derive(Serialize, Deserialize)]
struct Member {
    /// The node on whose host the relay runs, so that it shares that host's faults.
    host: String,
    is_strict: bool,
    /// The probability that the relay is killed or stopped during a request.
    interruptions: f64,
}

/// The folder's address, the members' relays, and their requests.
pub(super) struct Session {
    folder: String,
    relays: Vec<Relay>,
    history: Vec<Operation>,
}

impl Activity for SharedFolder {
    const NAME: &str = "shared_folder";
    const SHARE: f64 = 0.12;
    const LONE_SHARE: f64 = 0.0;
    type Record = Session;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let hosts = random.shuffled(plan.names());
        let members = std::array::from_fn(|index| Member {
            host: hosts[index].clone(),
            is_strict: random.chance(0.5),
            interruptions: random.pick(&[0.0, 0.15, 0.3]),
        });
        plan.add(0, Self { members, longest_pause_ms: random.between(600, 1_200) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        WRITERS.iter().for_each(|name| genesis.add_account(name, "admin,member"));
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Session> {
        let init = format!("init --public --key {} --writer {}", key_file(WRITERS[0]), address(WRITERS[1]));
        let mut created = persist(world, "creating a folder", || run_files(world, &init));
        let folder: String = serde_json::from_value(created["folder"].take())?;
        let mut relays = Vec::new();
        for (member, writer) in self.members.iter().zip(WRITERS) {
            let strict = if member.is_strict { "--strict" } else { "" };
            let options = format!("--folder {folder} --key {} {strict}", key_file(writer));
            relays.push(Relay::new(&member.host, world.node(&member.host)?.address, options));
        }
        let histories: Vec<_> = thread::scope(|scope| {
            let members = relays.iter_mut().enumerate();
            let threads: Vec<_> =
                members.map(|(index, relay)| scope.spawn(move || self.work(world, index, relay))).collect();
            threads.into_iter().filter_map(|thread| thread.join().ok()).collect::<Result<_>>()
        })?;
        Ok(Session { folder, relays, history: histories.concat() })
    }

    fn check(&self, session: Session, world: &World, _: &Chain) -> Result {
        let Session { folder, mut relays, mut history } = session;
        let mut auditor =
            Relay::new(FIRST_HOST, [127, 1, 0, 1].into(), format!("--folder {folder} --strict"));
        // A change whose outcome is unknown may still be committed, so each attempt reads everything again.
        let converged = retry(recovery::limit(world), || -> Result {
            let expected = read_all(world, &mut auditor, &mut history)?;
            for relay in &mut relays {
                let found = read_all(world, relay, &mut history)?;
                if found != expected {
                    return Err(
                        format!("{relay} shows {found:?}, but a strict relay shows {expected:?}").into()
                    );
                }
            }
            Ok(())
        });
        if let Err(why) = converged {
            fail("stale-folder", why);
        }
        history::check(&history);
        relays.iter_mut().chain([&mut auditor]).for_each(Relay::kill);
        if let Err(why) =
            retry(recovery::limit(world), || run_files(world, &format!("fsck --folder {folder}")))
        {
            fail("damaged-folder", why);
        }
        Ok(())
    }
}

impl SharedFolder {
    /// Sends one member's random requests until the workloads end.
    fn work(&self, world: &World, member: usize, relay: &mut Relay) -> Result<Vec<Operation>> {
        let random = &mut world.random(WRITERS[member]);
        let mut history = Vec::new();
        let mut versions = (member as u64..).step_by(WRITERS.len());
        while !world.is_over() {
            relay.keep_running(world, random)?;
            world.pause(random.below(self.longest_pause_ms));
            if world.node(&self.members[member].host)?.has_suffered(&[Fault::Threads], now()) {
                count("folder: request without threads");
            }
            let file = random.index(FILES);
            let request = match random.below(10) {
                0..4 => Request::Put(file, versions.next().unwrap_or_default()),
                4..6 => Request::Move(file, (file + 1 + random.index(FILES - 1)) % FILES),
                6 => Request::Delete(file),
                _ => Request::Get(file),
            };
            let is_interrupted =
                !matches!(request, Request::Get(_)) && random.chance(self.members[member].interruptions);
            history.extend(if is_interrupted {
                relay.send_and_end(request, random)
            } else {
                relay.send(request)
            });
            history.extend(relay.send(Request::Get(random.index(FILES))));
        }
        Ok(history)
    }
}

/// Reads all files through a relay, and adds those requests to the history.
fn read_all(world: &World, relay: &mut Relay, history: &mut Vec<Operation>) -> Result<Vec<Effect>> {
    relay.keep_running(world, &mut world.random(SharedFolder::NAME))?;
    let reads: Vec<_> = (0..FILES).filter_map(|file| relay.send(Request::Get(file))).collect();
    history.extend_from_slice(&reads);
    if reads.len() < FILES {
        return Err(format!("{relay} does not serve all files").into());
    }
    Ok(reads.iter().map(|read| read.effect).collect())
}

/// Returns the options with which a `files` command uses all nodes, in a random order.
fn network_options(world: &World, random: &mut Random) -> String {
    let urls = random.shuffled(world.nodes().iter().map(|node| node.url()).collect());
    format!("--genesis {GENESIS} --rpc {} --patience 3s", urls.join(","))
}

fn run_files(world: &World, arguments: &str) -> Result<Value> {
    let network = network_options(world, &mut world.random(&format!("{:?}", now())));
    programs::run_as_client(&format!("files {arguments} {network}"))
        .inspect_err(|error| note(format_args!("files {arguments}: {error}")))
}
