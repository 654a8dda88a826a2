//! Serves all JSON-RPC methods and subscriptions over WebSocket at `/websocket`.
//!
//! `subscribe {query, since}` returns `{subscription, since}`. If the cursor is beyond this node's latest
//! block, the response also has `beyond_tip`, the committed height. Each event then arrives as the
//! notification `{"jsonrpc": "2.0", "method": "subscription", "params": {"subscription": N, "result": …}}`.
//! The last notification of a failed subscription has `error` in place of `result`.
//! `unsubscribe {subscription}` and `unsubscribe_all` end subscriptions.

mod service_subscriptions;

use crate::connections::{Connection, ResponseReservation};
use crate::errors::ApiError;
use crate::events::Follower;
use crate::handlers::stopped;
use crate::json_rpc_transport::{
    JsonRpc, Methods, Reply, Request, error_without_id, is_batch, refuse, subscription_method,
};
use crate::route_table::bad_parameters;
use axum::Extension;
use axum::extract::State;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{CloseFrame, Message, Utf8Bytes, WebSocket, WebSocketUpgrade, close_code};
use axum::response::Response;
use quorate_access::{Allowed, Grant, Scope};
use quorate_rpc_types::search::Cursor;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::to_raw_value;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, timeout};

/// The maximum number of subscriptions on one connection.
pub const SUBSCRIPTIONS_PER_CONNECTION_MAX: usize = 16;
/// The maximum number of concurrent calls on one connection. Further ones wait.
const CALLS_MAX: usize = 16;
/// The maximum number of messages queued for a client. Their producers wait while the queue is full.
const OUTGOING_MAX: usize = 16;
/// How long the server waits for the client to acknowledge a close frame.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Subscribe {
    #[serde(default)]
    query: String,
    #[serde(default)]
    since: Option<Cursor>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Unsubscribe {
    subscription: u64,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct NoParameters {}

/// Upgrades `GET /websocket` to a WebSocket connection.
pub(crate) async fn upgrade(
    State(mut json_rpc): State<JsonRpc>,
    Extension(grant): Extension<Grant>,
    Extension(connection): Extension<Arc<Connection>>,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    json_rpc.api = json_rpc.api.granted(&grant);
    let message_bytes_max = json_rpc.body_bytes_max;
    match upgrade {
        Ok(upgrade) => upgrade
            .max_message_size(message_bytes_max)
            .max_frame_size(message_bytes_max)
            .on_upgrade(move |socket| Session::new(json_rpc, grant.allowed, connection).run(socket, grant)),
        Err(error) => refuse(&ApiError::BadParameters(format!(
            "this is not a WebSocket handshake: {}. Connect with a WebSocket client, or send JSON-RPC \
             requests to this port with POST",
            error.body_text()
        ))),
    }
}

/// The state of one WebSocket connection.
struct Session {
    json_rpc: JsonRpc,
    allowed: Allowed,
    /// The connection's slot, through which unsent messages count towards the memory budget.
    connection: Arc<Connection>,
    /// The task in which the latest message waits for the rate limit. No other message is read meanwhile.
    delayed: JoinSet<Utf8Bytes>,
    /// The tasks of the calls in progress and of the subscriptions.
    tasks: JoinSet<()>,
    subscriptions: BTreeMap<u64, AbortHandle>,
    /// The number of the next subscription.
    next: u64,
    /// The start signals of the subscriptions that the current message has created.
    unstarted: Vec<StartSignal>,
    outgoing: mpsc::Sender<Outgoing>,
    queue: mpsc::Receiver<Outgoing>,
    /// Notified when a subscription of an added JSON-RPC service, such as Ethereum's, cannot continue.
    interrupted: Arc<Notify>,
}

/// A queued message with its reservation in the response memory budget.
type Outgoing = (String, Option<ResponseReservation>);

/// The signal that starts a subscription after the response with its id has been queued.
type StartSignal = oneshot::Sender<()>;

fn start_subscriptions(signals: Vec<StartSignal>) {
    for signal in signals {
        // The subscription may have been cancelled in the meantime.
        let _ = signal.send(());
    }
}

fn is_too_long(error: &axum::Error) -> bool {
    let source = std::error::Error::source(error).and_then(|error| error.downcast_ref());
    matches!(source, Some(tungstenite::Error::Capacity(_)))
}

impl Session {
    fn new(json_rpc: JsonRpc, allowed: Allowed, connection: Arc<Connection>) -> Self {
        let (outgoing, queue) = mpsc::channel(OUTGOING_MAX);
        let tasks = JoinSet::new();
        Self {
            json_rpc,
            allowed,
            connection,
            delayed: JoinSet::new(),
            tasks,
            subscriptions: BTreeMap::new(),
            next: 1,
            unstarted: Vec::new(),
            outgoing,
            queue,
            interrupted: Arc::default(),
        }
    }

    async fn run(mut self, mut socket: WebSocket, grant: Grant) {
        let mut withdrawn = std::pin::pin!(grant.withdrawn());
        let mut stopping = self.json_rpc.api.stopping.clone();
        let mut last_received = Instant::now();
        // A plain interval would ping at once, which is pointless for a client that has just connected.
        let mut ping = tokio::time::interval_at(
            last_received + self.json_rpc.write_timeout,
            self.json_rpc.write_timeout,
        );
        let reason = loop {
            let busy = !self.delayed.is_empty() || self.tasks.len() >= CALLS_MAX + self.subscriptions.len();
            tokio::select! {
                // Other clients need this connection's slot, or the memory of its unread messages.
                () = self.connection.ended() => return,
                () = &mut withdrawn => break (close_code::POLICY, "the credential was revoked or changed, or has expired"),
                () = self.interrupted.notified() => {
                    break (close_code::AGAIN, "a subscription fell too far behind. Reconnect and subscribe again");
                }
                Some((text, _held)) = self.queue.recv() => {
                    if let Err(reason) = self.send(&mut socket, Message::Text(text.into())).await {
                        break reason;
                    }
                }
                Some(_) = self.tasks.join_next() => {}
                Some(Ok(text)) = self.delayed.join_next() => {
                    last_received = Instant::now();
                    if let Some(reply) = self.handle_message(text.as_str())
                        && let Err(reason) = self.send(&mut socket, Message::Text(reply.into())).await
                    {
                        break reason;
                    }
                }
                message = socket.recv(), if !busy => match message {
                    Some(Ok(Message::Text(text))) => self.delay(text),
                    Some(Ok(Message::Binary(_))) => {
                        break (close_code::UNSUPPORTED, "binary messages are not supported. Send JSON-RPC as text");
                    }
                    Some(Ok(Message::Ping(_) | Message::Pong(_))) => last_received = Instant::now(),
                    // Reading again sends the reply to the close frame.
                    Some(Ok(Message::Close(_))) => {
                        let closed = async { while socket.recv().await.is_some_and(|message| message.is_ok()) {} };
                        return drop(timeout(CLOSE_TIMEOUT, closed).await);
                    }
                    Some(Err(error)) if is_too_long(&error) => {
                        break (close_code::SIZE, "the message is too long for the node's request size limit");
                    }
                    Some(Err(_)) | None => return,
                },
                _ = ping.tick() => {
                    if self.delayed.is_empty() && last_received.elapsed() > 3 * self.json_rpc.write_timeout {
                        break (close_code::AGAIN, "the client did not respond to pings. Reconnect and \
                            subscribe from your last cursor");
                    }
                    if let Err(reason) = self.send(&mut socket, Message::Ping(Default::default())).await {
                        break reason;
                    }
                }
                () = stopped(&mut stopping) => break (close_code::AWAY, "the node is stopping"),
            }
            self.subscriptions.retain(|_, task| !task.is_finished());
        };
        let frame = CloseFrame { code: reason.0, reason: reason.1.into() };
        let _ = timeout(CLOSE_TIMEOUT, socket.send(Message::Close(Some(frame)))).await;
        // Closing with unread input would reset the connection, and the client might miss the reason.
        if reason.0 == close_code::SIZE {
            tokio::time::sleep(CLOSE_TIMEOUT).await;
        }
    }

    async fn send(&self, socket: &mut WebSocket, message: Message) -> Result<(), (u16, &'static str)> {
        match timeout(self.json_rpc.write_timeout, socket.send(message)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err((close_code::ERROR, "sending to the client failed")),
            Err(_) => Err((
                close_code::AGAIN,
                "the client is too slow to read messages. Reconnect and subscribe from your last cursor",
            )),
        }
    }

    /// Holds back an incoming request or batch until the rate limit allows its calls.
    fn delay(&mut self, text: Utf8Bytes) {
        let json_rpc = self.json_rpc.clone();
        let client = self.connection.address;
        self.delayed.spawn(async move {
            if let Some(rate) = &json_rpc.rate {
                rate.delay(client, json_rpc.count_calls(text.as_str())).await;
            }
            text
        });
    }

    /// Handles one incoming request or batch. Subscription changes take effect at once, together with their
    /// response, while other calls run concurrently.
    fn handle_message(&mut self, text: &str) -> Option<String> {
        if let Some(reply) = self.subscription(text) {
            // The response is sent at once, so the notifications come after it.
            start_subscriptions(std::mem::take(&mut self.unstarted));
            return reply.map(|reply| reply.json);
        }
        let answered = self.subscriptions_of(text);
        let unstarted = std::mem::take(&mut self.unstarted);
        let json_rpc = self.json_rpc.clone();
        let allowed = self.allowed;
        let outgoing = self.outgoing.clone();
        let text = text.to_owned();
        let connection = Arc::clone(&self.connection);
        self.tasks.spawn(async move {
            let answer = if is_batch(&text) {
                match json_rpc.batch(&text, allowed, &connection, answered).await {
                    Ok(answers) => answers.map(|(answers, held)| (answers, Some(held))),
                    Err(error) => Some((error_without_id(&error), None)),
                }
            } else {
                let reply = json_rpc.one(&text, allowed, connection.address).await;
                reply.map(|reply| match connection.hold(reply.json.len()) {
                    Ok(held) => (reply.json, Some(held)),
                    Err(error) => (error_without_id(&error), None),
                })
            };
            if let Some(answer) = answer {
                let _ = outgoing.send(answer).await;
            }
            start_subscriptions(unstarted);
        });
        None
    }

    /// Executes the subscription requests in a batch, and returns their responses by position in the batch.
    fn subscriptions_of(&mut self, text: &str) -> BTreeMap<usize, Option<Reply>> {
        let json_rpc = self.json_rpc.clone();
        let calls = if is_batch(text) { json_rpc.calls(text).unwrap_or_default() } else { Vec::new() };
        let calls = calls.into_iter().enumerate();
        calls.filter_map(|(index, call)| Some((index, self.subscription(call.get())?))).collect()
    }

    /// Executes a request that starts or ends subscriptions. Returns `None` for any other request, and `Some(None)` for
    /// a notification.
    fn subscription(&mut self, text: &str) -> Option<Option<Reply>> {
        let request = Request::read(text)?;
        let started = std::time::Instant::now();
        let (method, result) = if let Methods::Service(service) = &self.json_rpc.methods {
            let service = Arc::clone(service);
            let result = self.service_subscription(service.as_ref(), &request)?;
            (service.method_name(&request.method), result)
        } else {
            let method = subscription_method(&request.method)?;
            (Some(method), self.native_subscription(method, request.params()).map_err(Into::into))
        };
        let result = result.and_then(|answer| to_raw_value(&answer).map_err(|_| ApiError::Internal.object()));
        self.json_rpc.record(method, started, &result);
        Some(request.reply(&result))
    }

    fn native_subscription(&mut self, method: &str, params: &str) -> Result<Value, ApiError> {
        match method {
            "subscribe" => self.subscribe(params),
            "unsubscribe" => {
                let Unsubscribe { subscription } = parse(params)?;
                let missing = format!("this connection has no subscription with the number {subscription}");
                self.subscriptions.remove(&subscription).ok_or(ApiError::BadParameters(missing))?.abort();
                Ok(json!({ "ended": 1 }))
            }
            _ => {
                let NoParameters {} = parse(params)?;
                let ended = std::mem::take(&mut self.subscriptions);
                ended.values().for_each(AbortHandle::abort);
                Ok(json!({ "ended": ended.len() }))
            }
        }
    }

    fn subscribe(&mut self, params: &str) -> Result<Value, ApiError> {
        self.json_rpc.api.authorise(self.allowed, Scope::Read)?;
        let Subscribe { query, since } = parse(params)?;
        if self.subscriptions.len() >= SUBSCRIPTIONS_PER_CONNECTION_MAX {
            return Err(ApiError::TooManySubscriptions(SUBSCRIPTIONS_PER_CONNECTION_MAX));
        }
        let follower = Follower::new(self.json_rpc.api.clone(), query.parse()?, since)?;
        let since = follower.at;
        let number = self.spawn_subscription(|number, outgoing| follow(follower, number, outgoing));
        let height = self.json_rpc.api.height();
        let mut answer = json!({ "subscription": number, "since": since });
        if since.height > height {
            answer["beyond_tip"] = json!(height);
        }
        Ok(answer)
    }

    /// Registers a subscription and returns its number. The future from `notify` runs once its [`StartSignal`] is sent.
    fn spawn_subscription<F>(&mut self, notify: impl FnOnce(u64, mpsc::Sender<Outgoing>) -> F) -> u64
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let number = self.next;
        self.next += 1;
        let (signal, started) = oneshot::channel();
        let notify = notify(number, self.outgoing.clone());
        let task = self.tasks.spawn(async move {
            if started.await.is_ok() {
                notify.await;
            }
        });
        self.subscriptions.insert(number, task);
        self.unstarted.push(signal);
        number
    }
}

/// Sends a subscription's notifications to the client, and waits whenever the outgoing queue is full.
async fn follow(mut follower: Follower, number: u64, outgoing: mpsc::Sender<Outgoing>) {
    loop {
        let notices = match follower.next().await {
            Ok(Some(notices)) => notices,
            Ok(None) => return,
            Err(error) => {
                let _ = outgoing.send((notification(number, "error", &json!(error.object())), None)).await;
                return;
            }
        };
        for notice in notices {
            if outgoing.send((notification(number, "result", &json!(notice)), None)).await.is_err() {
                return;
            }
        }
    }
}

fn notification(number: u64, name: &str, value: &Value) -> String {
    let params = json!({ "subscription": number, name: value });
    json!({ "jsonrpc": "2.0", "method": "subscription", "params": params }).to_string()
}

fn parse<T: DeserializeOwned>(params: &str) -> Result<T, ApiError> {
    serde_json::from_str(params).map_err(|error| bad_parameters(&error))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connections::Connections;
    use crate::openapi::Documents;
    use crate::route_table::Calls;
    use crate::test_chain::TestChain;

    #[tokio::test(start_paused = true)]
    async fn a_subscription_waits_while_the_outgoing_queue_is_full_and_loses_nothing() {
        let mut chain = TestChain::new();
        let calls = Arc::new(Calls::new());
        let documents = Arc::new(Documents::new(&calls, "0.0.0").unwrap());
        let json_rpc = JsonRpc::new(&chain.config, chain.api.clone(), Methods::Native(calls, documents));
        let connection = Connections::new(1, 0).enter([127, 0, 0, 1].into()).await.unwrap();
        let mut session = Session::new(json_rpc, Allowed { read: true, ..Allowed::default() }, connection);
        let reply =
            session.handle_message(r#"{"jsonrpc":"2.0","id":1,"method":"subscribe","params":{}}"#).unwrap();
        assert!(reply.contains("\"subscription\":1"), "{reply}");

        let total = OUTGOING_MAX + 5;
        chain.commit(total);
        for index in 0..total {
            // The paused clock advances only when the subscription cannot queue anything more.
            tokio::time::sleep(Duration::from_millis(1)).await;
            assert_eq!(session.queue.len(), OUTGOING_MAX.min(total - index));
            let (text, _) = session.queue.try_recv().unwrap();
            let message: Value = serde_json::from_str(&text).unwrap();
            let cursor =
                Cursor { height: quorate_types::Height(1), index: Some(u32::try_from(index).unwrap()) };
            assert_eq!(message["params"]["result"]["cursor"], json!(cursor));
        }
    }
}
