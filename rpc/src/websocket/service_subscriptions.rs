//! The subscriptions of a [`JsonRpcService`], which follow Ethereum's conventions.

use super::{Session, StartSignal};
use crate::errors::ApiError;
use crate::json_rpc_transport::{Reply, Request};
use crate::service::{JsonRpcService, ServiceResult};
use futures::StreamExt;
use quorate_access::Scope;
use serde_json::value::to_raw_value;
use std::sync::Arc;
use tokio::sync::oneshot;

/// Maximum number of subscriptions on one connection. Ethereum libraries open one for each event listener.
const SERVICE_SUBSCRIPTIONS_MAX: usize = 128;

impl Session {
    /// Responds to a request that starts or ends a subscription. Returns `None` for any other request.
    pub(super) fn service_subscription(
        &mut self,
        service: &dyn JsonRpcService,
        request: &Request<'_>,
        begin: &mut Vec<StartSignal>,
    ) -> Option<Option<Reply>> {
        let started = std::time::Instant::now();
        let result = match request.method.strip_prefix(service.namespace())? {
            "_subscribe" => self.start_subscription(service, request.params(), begin),
            "_unsubscribe" => self.end_subscription(request.params()),
            _ => return None,
        };
        let error_code = result.as_ref().err().map(|error| error.code());
        self.endpoint.json_rpc.record(service.method_name(&request.method), started, error_code);
        Some(request.reply_with(result))
    }

    fn start_subscription(
        &mut self,
        service: &dyn JsonRpcService,
        params: &str,
        begin: &mut Vec<StartSignal>,
    ) -> ServiceResult {
        self.endpoint.json_rpc.api.authorise(self.allowed, Scope::Read).map_err(|error| error.object())?;
        if self.subscriptions.len() >= SERVICE_SUBSCRIPTIONS_MAX {
            return Err(ApiError::TooManySubscriptions(SERVICE_SUBSCRIPTIONS_MAX).object());
        }
        let place = Arc::clone(&self.endpoint.json_rpc.api.subscriptions).try_acquire_owned();
        let place = place.map_err(|_| ApiError::from(quorate_types::Rejection::Busy).object())?;
        let mut notifications = match self.endpoint.json_rpc.api.limit.as_deref() {
            Some(limit) => service.subscribe_limited(limit, params)?,
            None => service.subscribe(params)?,
        };
        let number = self.next;
        let namespace = service.namespace();
        self.next += 1;
        let (answered, is_answered) = oneshot::channel();
        let outgoing = self.outgoing.clone();
        let interrupted = Arc::clone(&self.interrupted);
        let connection = Arc::clone(&self.connection);
        let task = self.tasks.spawn(async move {
            let _place = place;
            if is_answered.await.is_err() {
                return;
            }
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
            interrupted.notify_one();
        });
        self.subscriptions.insert(number, task);
        begin.push(answered);
        to_raw_value(&format!("{number:#x}")).map_err(|_| ApiError::Internal.object())
    }

    fn end_subscription(&mut self, params: &str) -> ServiceResult {
        let (id,): (String,) = serde_json::from_str(params).map_err(|_| {
            ApiError::BadParameters("the only parameter must be a subscription id".to_owned()).object()
        })?;
        let number = id.strip_prefix("0x").and_then(|digits| u64::from_str_radix(digits, 16).ok());
        let task = number.and_then(|number| self.subscriptions.remove(&number));
        to_raw_value(&task.inspect(|task| task.abort()).is_some()).map_err(|_| ApiError::Internal.object())
    }
}
