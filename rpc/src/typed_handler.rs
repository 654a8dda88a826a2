//! Hides the request and response types of a call's handler, so that the code that runs calls is compiled once and
//! not for each call.

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::narrow::{Narrow, Viewer};
use futures::FutureExt;
use futures::future::BoxFuture;
use quorate_rpc_types::Call;
use quorate_types::Height;
use serde_json::value::{RawValue, to_raw_value};

type Parse = dyn Fn(&str) -> serde_json::Result<Box<dyn Request>> + Send + Sync;

/// The handler of one call, without its types.
pub(crate) struct Handler {
    pub(crate) method: &'static str,
    /// The reason why a narrow credential (one that is limited to some accounts) cannot make this call, whatever the
    /// parameters are.
    pub(crate) closed: Option<&'static str>,
    /// Parses the JSON text of the call's parameters.
    pub(crate) parse: Box<Parse>,
}

/// Combines the function that answers a call with the call's treatment of narrow credentials.
pub(crate) fn handler<C, Fut>(narrow: Narrow<C>, run: fn(Api, C) -> Fut) -> Handler
where
    C: Call<Answer: Send> + Send + 'static,
    Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
{
    let parse = move |text: &str| -> serde_json::Result<Box<dyn Request>> {
        Ok(Box::new(TypedRequest { params: serde_json::from_str(text)?, narrow, run }))
    };
    let closed = if let Narrow::Closed(reason) = narrow { Some(reason) } else { None };
    Handler { method: C::METHOD, closed, parse: Box::new(parse) }
}

/// Runs a request. For a narrow credential, it first checks the parameters, and afterwards filters the result.
pub(crate) async fn run_within_limit(request: Box<dyn Request>, api: Api) -> Result<Box<RawValue>, ApiError> {
    let Some(limit) = api.limit.clone() else { return request.run(api).await.encode() };
    let reader = api.view.reader.clone();
    Viewer::with(&limit, &reader, |viewer| request.check(viewer))?;
    let height = api.height();
    let outcome = request.run(api).await;
    Viewer::with(&limit, &reader, |viewer| Ok(outcome.filter(viewer, height)))?.encode()
}

/// A call with parsed parameters.
pub(crate) trait Request: Send {
    fn check(&self, viewer: &Viewer<'_>) -> Result<(), ApiError>;
    fn run(self: Box<Self>, api: Api) -> BoxFuture<'static, Box<dyn Outcome>>;
}

/// The response or the error of a call.
pub(crate) trait Outcome: Send {
    /// Removes the data that the viewer may not see. `height` is the latest one from before the call ran.
    fn filter(self: Box<Self>, viewer: &Viewer<'_>, height: Height) -> Box<dyn Outcome>;
    fn encode(self: Box<Self>) -> Result<Box<RawValue>, ApiError>;
}

struct TypedRequest<C: Call, Fut> {
    params: C,
    narrow: Narrow<C>,
    run: fn(Api, C) -> Fut,
}

impl<C, Fut> Request for TypedRequest<C, Fut>
where
    C: Call<Answer: Send> + Send + 'static,
    Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
{
    fn check(&self, viewer: &Viewer<'_>) -> Result<(), ApiError> {
        self.narrow.check(viewer, &self.params)
    }

    fn run(self: Box<Self>, api: Api) -> BoxFuture<'static, Box<dyn Outcome>> {
        let narrow = self.narrow;
        let running = (self.run)(api, self.params);
        Box::pin(running.map(move |result| Box::new(TypedOutcome { result, narrow }) as Box<dyn Outcome>))
    }
}

struct TypedOutcome<C: Call> {
    result: Result<C::Answer, ApiError>,
    narrow: Narrow<C>,
}

impl<C: Call<Answer: Send> + 'static> Outcome for TypedOutcome<C> {
    fn filter(mut self: Box<Self>, viewer: &Viewer<'_>, height: Height) -> Box<dyn Outcome> {
        self.result = self.narrow.filter(viewer, self.result, height);
        self
    }

    fn encode(self: Box<Self>) -> Result<Box<RawValue>, ApiError> {
        to_raw_value(&self.result?).map_err(|error| unencodable(C::METHOD, &error))
    }
}

fn unencodable(method: &str, error: &serde_json::Error) -> ApiError {
    tracing::error!(%error, method, "cannot encode an API response as JSON");
    ApiError::Internal
}
