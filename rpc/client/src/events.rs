//! Subscriptions to committed transactions and blocks, through the server-sent events at `/v1/events`.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::RpcError;
use quorate_rpc_types::search::{Cursor, Notice, PollEvents};
use std::io::{BufRead, BufReader, Read};
use std::time::Duration;

/// The maximum length of a line in the event stream, in bytes. The notification of the largest transaction is
/// shorter.
pub(crate) const LINE_BYTES_MAX: u64 = 8 * 1024 * 1024;
/// The delay before reconnecting to a node that is unreachable or has closed the stream.
const AGAIN_AFTER: Duration = Duration::from_millis(500);
/// How long one connection is used before it is reopened. This detects a node that disappeared without
/// closing it.
const CONNECTION_MAX: Duration = Duration::from_secs(60);

/// A subscription to the transactions or blocks that a node commits.
///
/// Use it as a blocking iterator. It yields each matching item exactly once, in chain order. If the connection is lost,
/// it reconnects and resumes after the last item. The items are not verified. The [crate
/// documentation](crate#subscribe-to-events) has an example.
pub struct Events {
    client: Client,
    query: String,
    cursor: Option<Cursor>,
    stream: Option<BufReader<Box<dyn Read + Send>>>,
}

impl std::fmt::Debug for Events {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Events").field("query", &self.query).field("cursor", &self.cursor).finish()
    }
}

/// A server-sent event.
#[derive(Default)]
struct Message {
    event: String,
    data: String,
    id: Option<Cursor>,
}

impl Events {
    /// Creates a subscription to the items that match `query`.
    ///
    /// The query has the syntax of [`TxSearch`](crate::types::search::TxSearch), and `type = block` selects blocks
    /// instead of transactions. The subscription starts after the cursor `since`. With `None`, it starts with the first
    /// commit after this call.
    ///
    /// # Errors
    /// Without `since`, fails if the node cannot be reached or rejects the query.
    pub fn new(client: &Client, query: &str, since: Option<Cursor>) -> Result<Self, ClientError> {
        let cursor = match since {
            Some(since) => since,
            None => {
                let first = client.ask(&PollEvents { query: query.to_owned(), since, wait_ms: 0 })?;
                // A block can arrive during the request.
                let before =
                    |notice: &Notice| Cursor { height: notice.cursor().height.previous(), index: None };
                first.notices.first().map_or(first.cursor, before)
            }
        };
        let client = client.with_connections_of(CONNECTION_MAX)?;
        Ok(Self { client, query: query.to_owned(), cursor: Some(cursor), stream: None })
    }

    /// Returns the position that the subscription has reached. Store it, and pass it to [`Self::new`] to resume later.
    #[must_use]
    pub const fn cursor(&self) -> Option<Cursor> {
        self.cursor
    }

    /// Blocks until the next item arrives, or returns `None` once `is_wanted` returns `false`.
    ///
    /// The method calls `is_wanted` about once a minute or more often. It retries after temporary connection errors.
    ///
    /// # Errors
    /// Fails if the node rejects the subscription, for example because the query is invalid or the blocks after the
    /// cursor are pruned. Also fails if the node sends a malformed item.
    pub fn next_while(&mut self, is_wanted: impl Fn() -> bool) -> Result<Option<Notice>, ClientError> {
        while is_wanted() {
            let Some(stream) = &mut self.stream else {
                match self.connect() {
                    Ok(stream) => self.stream = Some(stream),
                    Err(error) if error.is_transient() => std::thread::sleep(AGAIN_AFTER),
                    Err(error) => return Err(error),
                }
                continue;
            };
            let Some(message) = read_message(stream) else {
                self.stream = None;
                std::thread::sleep(AGAIN_AFTER);
                continue;
            };
            if message.event == "error" {
                self.stream = None;
                let error: RpcError = serde_json::from_str(&message.data)
                    .map_err(|error| self.client.not_a_node(200, error.to_string()))?;
                return Err(error.into());
            }
            if message.data.is_empty() {
                self.cursor = message.id.or(self.cursor);
                continue;
            }
            let notice: Notice = serde_json::from_str(&message.data)
                .map_err(|error| self.client.not_a_node(200, error.to_string()))?;
            self.cursor = Some(notice.cursor());
            return Ok(Some(notice));
        }
        Ok(None)
    }

    fn connect(&self) -> Result<BufReader<Box<dyn Read + Send>>, ClientError> {
        let request = self.client.agent.get(format!("{}v1/events", self.client.url));
        let mut request = self.client.authorised(request);
        request = request.query("query", &self.query);
        if let Some(cursor) = self.cursor {
            request = request.query("since", cursor.to_string());
        }
        self.client.stream(request.call())
    }
}

/// Blocks until the next item arrives. The iterator never returns `None`.
impl Iterator for Events {
    type Item = Result<Notice, ClientError>;

    fn next(&mut self) -> Option<Self::Item> {
        self.next_while(|| true).transpose()
    }
}

/// Reads the next server-sent event. Returns `None` if the stream ends or fails, or if a line is too long.
fn read_message(stream: &mut BufReader<Box<dyn Read + Send>>) -> Option<Message> {
    let mut message = Message::default();
    loop {
        let mut line = String::new();
        stream.take(LINE_BYTES_MAX).read_line(&mut line).ok()?;
        if !line.ends_with('\n') {
            return None;
        }
        let line = line.trim_end_matches(['\r', '\n']);
        if line.is_empty() {
            return Some(message);
        }
        let (name, value) = line.split_once(':').unwrap_or((line, ""));
        let value = value.strip_prefix(' ').unwrap_or(value);
        match name {
            "event" => value.clone_into(&mut message.event),
            "data" => message.data.push_str(value),
            "id" => message.id = value.parse().ok(),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;
    use std::net::TcpListener;
    use std::sync::mpsc;

    /// Starts a server that sends one block on each connection, and then stays silent without closing it. The block is at
    /// height 2 if the client resumes after height 1, and at height 1 otherwise.
    fn serve_one_block_then_nothing() -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            let mut open = Vec::new();
            while let Ok((mut stream, _)) = listener.accept() {
                let mut request = String::new();
                let _ = BufReader::new(&stream).read_line(&mut request);
                let height = if request.contains("since=1") { 2 } else { 1 };
                let block = serde_json::json!({ "type": "block", "cursor": height.to_string(), "height": height,
                "hash": "ab".repeat(32), "timestamp_ms": 1, "transactions": 0 });
                let response =
                    format!("HTTP/1.1 200 OK\r\nconnection: close\r\n\r\nevent: block\ndata: {block}\n\n");
                let _ = stream.write_all(response.as_bytes());
                open.push(stream);
            }
        });
        url
    }

    #[test]
    fn a_tls_handshake_that_gets_no_answer_times_out() {
        // The system accepts the connection, and nobody reads from it.
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let client = Client::new(&format!("https://{}", listener.local_addr().unwrap())).unwrap();
        let mut events = Events::new(&client, "", "0".parse().ok()).unwrap();
        events.client = client.with_connections_of(Duration::from_millis(200)).unwrap();

        let (sender, received) = mpsc::channel();
        std::thread::spawn(move || sender.send(events.connect().map(drop)).unwrap());
        let error = received.recv_timeout(CONNECTION_MAX / 2).expect("the client gives up").unwrap_err();
        assert!(error.is_transient(), "{error}");
    }

    #[test]
    fn a_silent_connection_is_replaced_at_the_time_limit_and_the_stream_resumes() {
        let client = Client::new(&serve_one_block_then_nothing()).unwrap();
        let mut events = Events::new(&client, "type = block", "0".parse().ok()).unwrap();
        assert_eq!(events.client.agent.config().timeouts().recv_body, Some(CONNECTION_MAX));
        // The HTTP client uses the real clock, so the rest of the test runs with a shorter limit.
        events.client = client.with_connections_of(Duration::from_millis(200)).unwrap();

        let (sender, received) = mpsc::channel();
        std::thread::spawn(move || {
            let cursors: Vec<_> = events.take(2).map(|notice| notice.unwrap().cursor().to_string()).collect();
            sender.send(cursors).unwrap();
        });
        assert_eq!(received.recv_timeout(CONNECTION_MAX / 2).expect("the client reconnects"), ["1", "2"]);
    }
}
