//! A webhook whose receiver sometimes fails or hangs.

use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::events::{Topic, without_movements};
use crate::checks::recovery;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::genesis::Genesis;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, plan_time, sleep_ms, wait_until};
use crate::{Result, lock};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quorate_kernel::Random;
use quorate_rpc_types::search::Notice;
use quorate_rpc_types::sync::SyncOf;
use quorate_types::Height;
use ring::hmac;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The address of the receiver, on the clients' host.
const ADDRESS: &str = "127.1.0.1:8080";
const SECRET: &[u8; 32] = b"the secret of the webhook's test";
/// The longest delay between two attempts, and the time limit of one.
const RETRY_LIMIT: Duration = Duration::from_secs(80);
/// The faults after which a node must not go back to an earlier event.
const HARMLESS: [Fault; 5] = [Fault::Stop, Fault::Freeze, Fault::Stall, Fault::Clock, Fault::MemoryPressure];

/// Lets a node deliver all events of a topic from the first block on.
#[derive(Serialize, Deserialize)]
pub(super) struct Webhook {
    node: String,
    topic: Topic,
    /// The share of the requests that the receiver does not accept at once, until the workloads end.
    failures: f64,
    longest_hang_ms: u64,
}

pub(super) struct Receiver {
    failures: f64,
    longest_hang_ms: u64,
    random: Mutex<Random>,
    /// The event of each request in the order of arrival, and whether the receiver has accepted it.
    requests: Mutex<Vec<(Notice, bool)>>,
}

#[derive(Deserialize)]
struct Body {
    chain_id: String,
    data: Notice,
}

impl Activity for Webhook {
    const NAME: &str = "webhook";
    const SHARE: f64 = 0.3;
    type Record = Arc<Receiver>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let step = Self {
            node: random.pick(&plan.names()),
            topic: Topic::choose(random),
            failures: random.pick(&[0.03, 0.1, 0.3]),
            longest_hang_ms: if random.chance(0.05) { 25_000 } else { 2_000 },
        };
        plan.add(0, step);
    }

    fn prepare(&self, world: &World, _: &mut Genesis) -> Result {
        let query = self.topic.query();
        let secret = STANDARD.encode(SECRET);
        let target = format!(
            "[[webhook]]\nname = 'books'\nurl = 'http://{ADDRESS}/events'\nallow_http = true\n\
             since = '0'\nquery = '{query}'\nsecrets = ['whsec_{secret}']\n"
        );
        world.node(&self.node)?.write_file("webhooks.toml", &target)
    }

    fn run(&self, world: &World) -> Result<Arc<Receiver>> {
        let listener = TcpListener::bind(ADDRESS)?;
        let receiver = Arc::new(Receiver {
            failures: self.failures,
            longest_hang_ms: self.longest_hang_ms,
            random: Mutex::new(world.random(Self::NAME)),
            requests: Mutex::default(),
        });
        let shared = receiver.clone();
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let receiver = shared.clone();
                std::thread::spawn(move || receiver.serve(&stream));
            }
        });
        Ok(receiver)
    }

    fn check(&self, receiver: Arc<Receiver>, world: &World, chain: &Chain) -> Result {
        let node = world.node(&self.node)?;
        let expected = self.topic.events(chain);
        let delivered = || receiver.count_delivered(node, &expected, chain);
        if !wait_until(recovery::limit(world) + RETRY_LIMIT, || {
            delivered() == expected.len() || cannot_deliver(node)
        }) {
            let status = node.run("webhook list --home .")?;
            let Some(missing) = expected.get(delivered()).map(Notice::cursor) else { return Ok(()) };
            fail("lost-event", format_args!("{} does not deliver event {missing}: {status}", node.name));
        }
        count(if delivered() == expected.len() { "webhook: delivered all" } else { "webhook: lost blocks" });
        Ok(())
    }
}

/// Checks whether the node lacks blocks for a reason that the manual gives, and reports that.
pub(crate) fn cannot_deliver(node: &Node) -> bool {
    if !node.is_in_service() || recovery::has_lasting_damage(node) {
        return true;
    }
    (node.has_ever_suffered(&[Fault::LedgerReplaced, Fault::FileDamage])
        || ["webhooks.toml", "data/webhooks.json", "data/consumers"]
            .iter()
            .any(|file| node.has_suffered_in(file))
        || node.has_synced_state(Duration::ZERO))
        && node.client.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block > Height(1))
        && node.run("webhook list --home .").is_ok_and(|list| list.to_string().contains("blocks_lost"))
}

impl Receiver {
    /// Serves the requests of one connection until it ends.
    fn serve(&self, mut stream: &TcpStream) -> Result {
        let mut reader = BufReader::new(stream);
        loop {
            let event = read_request(&mut reader)?;
            let (status, hang_ms) = self.choose_response();
            lock(&self.requests).push((event, status == Some(204)));
            count(format_args!(
                "webhook: response {}",
                status.map_or("none".to_owned(), |status| status.to_string())
            ));
            sleep_ms(hang_ms);
            let Some(status) = status else { return Ok(()) };
            stream.write_all(format!("HTTP/1.1 {status} Status\r\ncontent-length: 0\r\n\r\n").as_bytes())?;
        }
    }

    /// Returns the status of the next response, or `None` to close the connection, and its delay in milliseconds.
    fn choose_response(&self) -> (Option<u16>, u64) {
        let mut random = lock(&self.random);
        if plan_time() >= Duration::from_millis(LENGTH_MS) || !random.chance(self.failures) {
            return (Some(204), 0);
        }
        let hang_ms = random.between(self.longest_hang_ms / 2, self.longest_hang_ms);
        random.pick(&[(Some(500), 0), (Some(302), 0), (None, 0), (None, hang_ms), (Some(204), hang_ms)])
    }

    /// Returns how many of the expected events were accepted. Fails if a request has skipped or altered one.
    fn count_delivered(&self, node: &Node, expected: &[Notice], chain: &Chain) -> usize {
        let may_go_back = !node.has_suffered_only(&HARMLESS, Duration::ZERO);
        let mut delivered = 0;
        let mut previous = 0;
        for (event, is_accepted) in lock(&self.requests).iter() {
            let index = match expected.iter().position(|one| one == event) {
                Some(index) => index,
                None if event.cursor().height > chain.height() => expected.len(),
                None => {
                    fail("wrong-event", format_args!("{} posted {event:?}, which was not due", node.name))
                }
            };
            if index > delivered || (index < previous && !may_go_back) {
                let progress =
                    format!("{delivered} were accepted, and the last request had number {previous}");
                fail(
                    "wrong-event",
                    format_args!("{} posted number {index} when {progress}: {event:?}", node.name),
                );
            }
            previous = index;
            if *is_accepted && index == delivered && index < expected.len() {
                delivered += 1;
            }
        }
        delivered
    }
}

/// Reads one request, and verifies its signature and its id as the Standard Webhooks specification describes.
fn read_request(reader: &mut BufReader<&TcpStream>) -> Result<Notice> {
    let mut headers = BTreeMap::new();
    for line in reader.lines() {
        let line = line?;
        if line.is_empty() {
            break;
        }
        headers.extend(line.split_once(": ").map(|(name, value)| (name.to_lowercase(), value.to_owned())));
    }
    let header = |name: &str| headers.get(name).map_or("", String::as_str);
    let mut body = vec![0; header("content-length").parse()?];
    reader.read_exact(&mut body)?;
    let body = String::from_utf8_lossy(&body);
    let signed = format!("{}.{}.{body}", header("webhook-id"), header("webhook-timestamp"));
    let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, SECRET), signed.as_bytes());
    let is_signed = header("webhook-signature") == format!("v1,{}", STANDARD.encode(signature));
    let id = |body: &Body| format!("msg_{:.16}_{}", body.chain_id, body.data.cursor()).replace('.', "_");
    match serde_json::from_str(&body) {
        Ok(body) if is_signed && header("webhook-id") == id(&body) => Ok(without_movements(body.data)),
        _ => fail(
            "wrong-event",
            format_args!("a request has a wrong signature, id or body: {headers:?} {body}"),
        ),
    }
}
