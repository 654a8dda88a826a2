//! The subscriptions of a [`JsonRpcService`], which follow Ethereum's conventions.

use super::Session;
use crate::errors::ApiError;
use crate::json_rpc_transport::Request;
use crate::service::JsonRpcService;
use futures::StreamExt;
use jsonrpsee_types::ErrorObjectOwned;
use quorate_access::Scope;
use serde_json::Value;
use std::sync::Arc;

/// Maximum number of subscriptions on one connection. Ethereum libraries open one for each event listener.
const SERVICE_SUBSCRIPTIONS_MAX: usize = 128;

impl Session {
    /// Responds to a request that starts or ends a subscription. Returns `None` for any other request.
    pub(super) fn service_subscription(
        &mut self,
        service: &dyn JsonRpcService,
        request: &Request<'_>,
    ) -> Option<Result<Value, ErrorObjectOwned>> {
        match request.method.strip_prefix(service.namespace())? {
            "_subscribe" => Some(self.start_subscription(service, request.params())),
            "_unsubscribe" => Some(self.end_subscription(request.params())),
            _ => None,
        }
    }

    fn start_subscription(
        &mut self,
        service: &dyn JsonRpcService,
        params: &str,
    ) -> Result<Value, ErrorObjectOwned> {
        self.json_rpc.api.authorise(self.allowed, Scope::Read)?;
        if self.subscriptions.len() >= SERVICE_SUBSCRIPTIONS_MAX {
            return Err(ApiError::TooManySubscriptions(SERVICE_SUBSCRIPTIONS_MAX).object());
        }
        let permit = Arc::clone(&self.json_rpc.api.subscriptions).try_acquire_owned();
        let permit = permit.map_err(|_| ApiError::from(quorate_types::Rejection::Busy).object())?;
        let mut notifications = service.subscribe(self.json_rpc.api.limit.as_deref(), params)?;
        let namespace = service.namespace();
        let interrupted = Arc::clone(&self.interrupted);
        let connection = Arc::clone(&self.connection);
        let number = self.spawn_subscription(|number, outgoing| async move {
            let _permit = permit;
            while let Some(result) = notifications.next().await {
                let text = format!(
                    r#"{{"jsonrpc":"2.0","method":"{namespace}_subscription","params":{{"subscription":"{number:#x}","result":{result}}}}}"#
                );
                drop(result);
                // One log can have megabytes, so notifications share the server's budget for unread responses.
                let Ok(held) = connection.hold(text.len()) else { break };
                if outgoing.send((text, Some(held))).await.is_err() {
                    return;
                }
            }
            // The subscription cannot continue. This closes the connection, so that the client notices the gap.
            interrupted.notify_one();
        });
        Ok(format!("{number:#x}").into())
    }

    fn end_subscription(&mut self, params: &str) -> Result<Value, ErrorObjectOwned> {
        let (id,): (String,) = serde_json::from_str(params).map_err(|_| {
            ApiError::BadParameters("the only parameter must be a subscription id".to_owned()).object()
        })?;
        let number = id.strip_prefix("0x").and_then(|digits| u64::from_str_radix(digits, 16).ok());
        let task = number.and_then(|number| self.subscriptions.remove(&number));
        Ok(task.inspect(|task| task.abort()).is_some().into())
    }
}
