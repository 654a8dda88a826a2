//! The address, limits and credentials of one API port. The defaults suit the clients of one node.

use crate::sso::Sso;
use crate::tls::TlsFiles;
use crate::tokens::Tokens;
use quorate_types::crypto::SecretKey;
use std::net::SocketAddr;
use std::time::Duration;

/// The listen address, limits and access rules of the API server.
#[derive(Clone, Debug)]
pub struct ServerConfig {
    /// The listen address. With port 0, the system picks a free port.
    pub listen: SocketAddr,
    /// The maximum size of a request body, in bytes. A request that writes private records may be larger.
    pub body_bytes_max: usize,
    /// The maximum total size of the bodies of all HTTP requests in progress, in bytes, not counting the first 8 KiB of
    /// each. One address may use half of it. Further requests fail with `busy`. With `None`, there is no limit.
    pub body_memory_bytes: Option<usize>,
    /// The maximum number of calls in a JSON-RPC batch.
    pub batch_max: usize,
    /// The maximum size of a JSON-RPC response, in bytes. A batch counts as one response.
    pub response_bytes_max: usize,
    /// The maximum number of open connections. Further ones wait in the system's accept queue.
    pub connections_max: usize,
    /// The maximum number of concurrent requests. Further ones fail with `busy`.
    pub requests_max: usize,
    /// The maximum number of concurrent requests that wait for a commit, for the index or for a statement's
    /// proof. Keep it below `requests_max`, so that reads are still served.
    pub waiting_max: usize,
    /// The maximum number of concurrent ledger reads. Further ones wait.
    pub reads_max: usize,
    /// The time limit for receiving a request's headers, which is also the keep-alive timeout. It should
    /// exceed the idle timeout of load balancers, or they send requests on connections that are closing. An
    /// idle connection is closed sooner if another client needs its slot.
    pub head_timeout: Duration,
    /// The time limit for a whole request, from its headers to its response. A request that may write private
    /// records gets 25 seconds more.
    pub request_timeout: Duration,
    /// The time limit for the mempool's admission check of a submitted transaction. It also limits the
    /// mempool lookups of status and nonce queries, and the wait for a request's `min_height`.
    pub check_timeout: Duration,
    /// How long `broadcast_tx_commit` waits for the commit. The admission check, this wait and the final
    /// lookup must together fit into `request_timeout`. The wait is never shorter than the chain's minimum block
    /// interval plus a quarter of this time.
    pub commit_timeout: Duration,
    /// The grace period for requests in progress when the server shuts down.
    pub stop_timeout: Duration,
    /// How long a client may stop reading a response before its connection is closed.
    pub write_timeout: Duration,
    /// The maximum number of streams across all connections. Event subscriptions, `poll_events` calls
    /// and statement downloads all count.
    pub subscriptions_max: usize,
    /// The rate limit per IP address in requests per second, which is also the burst size. 0 disables the
    /// limit. Excess HTTP requests are rejected. Calls in batches and on WebSocket connections are counted
    /// separately, and the excess is delayed.
    pub requests_per_second: u32,
    /// The accepted names in the `Host` header. IP addresses and localhost are always accepted.
    pub hosts: Vec<String>,
    /// The origins of web pages that may use the API, or `*` for all. The server's own origin and localhost
    /// are always allowed.
    pub origins: Vec<String>,
    /// The accepted API tokens. Without any, public calls need no authentication.
    pub tokens: Tokens,
    /// Single sign-on, whose logins are accepted beside the API tokens. With it, the server serves no anonymous client.
    pub sso: Option<Sso>,
    /// The reason to reject clients that `tokens`, `sso` and `tls` would admit. The probes are served regardless.
    pub lockout: Option<Lockout>,
    /// Whether a server that requires no credentials also serves the anonymous requests that a proxy has forwarded.
    pub is_open_to_proxies: bool,
    /// The TLS certificate files, or `None` to serve plain HTTP.
    pub tls: Option<TlsFiles>,
    /// Accounts from which any visitor of the explorer may send transfers. Use them on test networks only.
    pub demo_accounts: Vec<DemoAccount>,
}

/// The clients that a server rejects because its settings lack credentials, with the reason that those clients receive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lockout {
    /// Clients without a valid token are rejected.
    Anonymous(String),
    /// All clients are rejected.
    All(String),
}

impl Lockout {
    /// Returns the cause and the remedy.
    #[must_use]
    pub fn reason(&self) -> &str {
        let (Self::Anonymous(reason) | Self::All(reason)) = self;
        reason
    }
}

/// An account on a test network whose key the node holds, so that the explorer can send transfers from it.
#[derive(Clone, Debug)]
pub struct DemoAccount {
    /// The account's display name.
    pub name: String,
    /// The key that signs the account's transactions.
    pub key: SecretKey,
}

impl ServerConfig {
    /// Creates the default configuration with the given listen address.
    #[must_use]
    pub fn new(listen: SocketAddr) -> Self {
        Self {
            listen,
            body_bytes_max: 1024 * 1024,
            body_memory_bytes: None,
            batch_max: 100,
            response_bytes_max: 32 * 1024 * 1024,
            connections_max: 2048,
            requests_max: 1024,
            waiting_max: 512,
            reads_max: 32,
            head_timeout: Duration::from_secs(620),
            request_timeout: Duration::from_secs(20),
            check_timeout: Duration::from_secs(5),
            commit_timeout: Duration::from_secs(10),
            stop_timeout: Duration::from_secs(5),
            write_timeout: Duration::from_secs(30),
            subscriptions_max: 1_500,
            requests_per_second: 0,
            hosts: Vec::new(),
            origins: Vec::new(),
            tokens: Tokens::default(),
            sso: None,
            lockout: None,
            is_open_to_proxies: false,
            tls: None,
            demo_accounts: Vec::new(),
        }
    }

    /// Returns whether clients must present a token, which is a node's own or one of single sign-on.
    #[must_use]
    pub fn requires_tokens(&self) -> bool {
        self.tokens.are_required() || self.sso.is_some()
    }

    /// Returns whether clients must present a token or a TLS certificate.
    #[must_use]
    pub fn requires_credentials(&self) -> bool {
        self.requires_tokens() || self.requires_certificates()
    }

    /// Returns whether clients must present a TLS certificate.
    #[must_use]
    pub fn requires_certificates(&self) -> bool {
        self.tls.as_ref().is_some_and(|tls| tls.client_ca.is_some())
    }
}
