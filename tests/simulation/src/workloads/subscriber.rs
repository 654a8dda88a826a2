//! A client that follows an event stream, and resumes it on other nodes.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::events::{Topic, without_movements};
use crate::checks::history::{Needs, check_refusal};
use crate::checks::recovery;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, fail, now, wait_until};
use crate::world::tokens;
use quorate_kernel::Random;
use quorate_rpc_types::RpcError;
use quorate_rpc_types::search::{Cursor, Notice};
use quorate_types::Height;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader};
use std::net::TcpStream;
use std::time::Duration;
use tungstenite::Message;

/// The longest time for which one connection is read.
const CONNECTION_LIMIT: Duration = Duration::from_millis(700);

/// Reads some events from a random node, pauses, and resumes after the last of them.
#[derive(Serialize, Deserialize)]
pub(super) struct Subscriber {
    transport: Transport,
    topic: Topic,
    longest_pause_ms: u64,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Transport {
    /// Server-sent events, resumed with the parameter `since`.
    Sse,
    /// Server-sent events, resumed with the header `Last-Event-ID`.
    SseWithHeader,
    WebSocket,
}

impl Activity for Subscriber {
    const NAME: &str = "subscriber";
    const SHARE: f64 = 0.4;
    type Record = Vec<Notice>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        for transport in [random.pick(&[Transport::Sse, Transport::SseWithHeader]), Transport::WebSocket] {
            let longest_pause_ms = random.pick(&[300, 1_000, 4_000]);
            plan.add(0, Self { transport, topic: Topic::choose(random), longest_pause_ms });
        }
    }

    fn run(&self, world: &World) -> Result<Vec<Notice>> {
        let random = &mut world.random(&format!("{:?}", self.transport));
        let mut received = Vec::new();
        while world.pause(random.below(self.longest_pause_ms)) {
            let wanted = received.len() + 1 + random.index(25);
            self.follow(random.pick(&world.nodes()), &mut received, wanted);
        }
        Ok(received)
    }

    fn check(&self, mut received: Vec<Notice>, world: &World, chain: &Chain) -> Result {
        let archive = world.node(ARCHIVE)?;
        let expected = self.topic.events(chain);
        wait_until(recovery::limit(world), || {
            self.follow(archive, &mut received, expected.len());
            received.len() >= expected.len() || !expected.starts_with(&received)
        });
        for index in 0..received.len().max(expected.len()) {
            let found = received.get(index);
            let expected = expected.get(index);
            if found != expected {
                let transport = self.transport;
                fail(
                    "wrong-event",
                    format_args!("{transport:?} delivered {found:?} instead of {expected:?}"),
                );
            }
        }
        Ok(())
    }
}

impl Subscriber {
    /// Receives events until there are `wanted` in total, or until the connection ends or times out.
    fn follow(&self, node: &Node, received: &mut Vec<Notice>, wanted: usize) {
        let asked = now();
        let before = received.len();
        let since = cursor_after(received);
        let ended = match self.transport {
            _ if before >= wanted => return,
            Transport::Sse | Transport::SseWithHeader => self.read_sse(node, received, wanted),
            Transport::WebSocket => self.read_websocket(node, received, wanted),
        };
        if let Some(error) = ended.err().and_then(|error| error.downcast::<RpcError>().ok()) {
            let at = cursor_after(received);
            let needs = Needs::Blocks(if at.index.is_some() { at.height } else { at.height.next() });
            check_refusal(node, format_args!("the events since {since}"), needs, &error, asked);
        }
        if received.len() > before {
            count(format_args!("stream: resumed by {:?}", self.transport));
        }
    }

    fn read_sse(&self, node: &Node, received: &mut Vec<Notice>, wanted: usize) -> Result {
        let since = cursor_after(received).to_string();
        let config =
            ureq::Agent::config_builder().http_status_as_error(false).timeout_global(Some(CONNECTION_LIMIT));
        let mut request =
            config.build().new_agent().get(node.url() + "/v1/events").query("query", self.topic.query());
        if let Some(authorization) = tokens::authorization() {
            request = request.header("Authorization", authorization);
        }
        let request = match self.transport {
            Transport::SseWithHeader => request.query("since", "0").header("Last-Event-ID", since),
            _ => request.query("since", since),
        };
        let mut response = request.call()?;
        if response.status() != 200 {
            return Err(decode::<RpcError>(&response.body_mut().read_json::<Value>()?["error"]).into());
        }
        let mut fields = json!({});
        for line in BufReader::new(response.into_body().into_reader()).lines() {
            let line = line?;
            if !line.is_empty() {
                let (name, value) = line.split_once(": ").unwrap_or_default();
                fields[name] = json!(value);
                continue;
            }
            let event = std::mem::replace(&mut fields, json!({}));
            let Some(data) = event["data"].as_str() else { continue };
            if event["event"] == "error" {
                return Err(decode::<RpcError>(&parse(data)).into());
            }
            let notice = without_movements(decode(&parse(data)));
            if event["id"] != json!(notice.cursor()) {
                fail("wrong-event", format_args!("the id of {event} is not its cursor"));
            }
            received.push(notice);
            if received.len() == wanted {
                break;
            }
        }
        Ok(())
    }

    fn read_websocket(&self, node: &Node, received: &mut Vec<Notice>, wanted: usize) -> Result {
        let address = node.url().replace("http://", "");
        let stream = TcpStream::connect_timeout(&address.parse()?, CONNECTION_LIMIT)?;
        stream.set_read_timeout(Some(CONNECTION_LIMIT))?;
        let mut upgrade =
            tungstenite::ClientRequestBuilder::new(format!("ws://{address}/websocket").parse()?);
        if let Some(authorization) = tokens::authorization() {
            upgrade = upgrade.with_header("Authorization", authorization);
        }
        let (mut socket, _) = tungstenite::client(upgrade, stream)?;
        let params = json!({ "query": self.topic.query(), "since": cursor_after(received) });
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": "subscribe", "params": params });
        socket.send(Message::text(request.to_string()))?;
        let deadline = now() + CONNECTION_LIMIT;
        while received.len() < wanted && now() < deadline {
            let Message::Text(text) = socket.read()? else { continue };
            let message = parse(&text);
            if let Some(error) = message.get("error").or(message["params"].get("error")) {
                return Err(decode::<RpcError>(error).into());
            }
            received.extend(message["params"].get("result").map(decode).map(without_movements));
        }
        Ok(())
    }
}

fn cursor_after(received: &[Notice]) -> Cursor {
    received.last().map_or(Cursor { height: Height::ZERO, index: None }, Notice::cursor)
}

fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| fail("wrong-event", format_args!("{error}: {text}")))
}

fn decode<T: DeserializeOwned>(json: &Value) -> T {
    T::deserialize(json).unwrap_or_else(|error| fail("wrong-event", format_args!("{error}: {json}")))
}
