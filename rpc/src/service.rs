//! The interface for another set of JSON-RPC methods on a port of its own, such as Ethereum's.

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use jsonrpsee_types::ErrorObjectOwned;
use quorate_access::AccountLimit;
use serde_json::value::RawValue;
use std::fmt::Debug;
use std::net::IpAddr;

/// The result of a JSON-RPC call, or its error object.
pub type ServiceResult = Result<Box<RawValue>, ErrorObjectOwned>;

/// The notifications of one subscription. If the stream ends, the server closes the WebSocket connection, so that
/// the client cannot miss notifications without noticing.
pub type Notifications = BoxStream<'static, Box<RawValue>>;

/// A set of JSON-RPC methods that [`Server::bind_service`](crate::Server::bind_service) serves over HTTP and
/// WebSocket. The server handles batches, tokens, TLS and all limits on connections and requests.
///
/// `params` is always valid JSON, and is `{}` if the request has no parameters. `limit` is set if the client's
/// credential is limited to some accounts. The service must then refuse or filter everything that reveals other
/// accounts.
pub trait JsonRpcService: Debug + Send + Sync {
    /// Returns the prefix of the subscription methods. With `eth`, clients call `eth_subscribe` and
    /// `eth_unsubscribe`, and receive `eth_subscription`.
    fn namespace(&self) -> &'static str;

    /// Returns whether a method needs the `submit` permission. Every other method needs `read`. Consecutive
    /// submissions in a batch start in order, but do not wait for each other.
    fn is_submission(&self, method: &str) -> bool;

    /// Runs a method. The server drops the future if the client disconnects or the request times out.
    /// `client` is the client's IPv4 address or IPv6 network, by which the service can share its resources fairly.
    fn call<'a>(
        &'a self,
        limit: Option<&'a AccountLimit>,
        client: IpAddr,
        method: &'a str,
        params: &'a str,
    ) -> BoxFuture<'a, ServiceResult>;

    /// Starts a subscription. The server polls the stream only as fast as the client reads.
    ///
    /// # Errors
    /// Fails if the parameters are invalid, or if the notifications could reveal accounts outside `limit`.
    fn subscribe(
        &self,
        limit: Option<&AccountLimit>,
        params: &str,
    ) -> Result<Notifications, ErrorObjectOwned>;

    /// Returns the label of a method in the metrics, or `None` if the service has no such method.
    fn method_name(&self, method: &str) -> Option<&'static str>;
}
