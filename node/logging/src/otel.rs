//! Spans by OpenTelemetry's protocol over HTTP, for builds with the feature `otel`, where the environment says where to:
//! `OTEL_EXPORTER_OTLP_ENDPOINT`, as in `http://collector:4318`. The log's filter decides which there are.

use crate::error::LogError;
use opentelemetry::trace::TracerProvider;
use opentelemetry_otlp::{OTEL_EXPORTER_OTLP_ENDPOINT, SpanExporter};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::SdkTracerProvider;
use std::sync::OnceLock;
use tracing::Subscriber;
use tracing_subscriber::Layer;
use tracing_subscriber::registry::LookupSpan;

/// What collects spans in this process and sends them.
static PROVIDER: OnceLock<SdkTracerProvider> = OnceLock::new();

/// The layer that hears of spans, if the environment names a collector.
///
/// # Errors
/// When the environment's settings are none.
pub(super) fn layer<S>(name: Option<&str>) -> Result<Option<impl Layer<S> + use<S>>, LogError>
where
    S: Subscriber + for<'a> LookupSpan<'a>,
{
    if std::env::var_os(OTEL_EXPORTER_OTLP_ENDPOINT).is_none() {
        return Ok(None);
    }
    let exporter = SpanExporter::builder().with_http().build();
    let exporter = exporter.map_err(|error| {
        LogError::Setting(format!(
            "cannot set up the OpenTelemetry exporter: {error}. Check the OTEL_EXPORTER_OTLP_* environment \
             variables"
        ))
    })?;
    let name = name.map_or_else(|| "quorate".to_owned(), |name| format!("quorate {name}"));
    let resource = Resource::builder().with_service_name(name).build();
    let provider = SdkTracerProvider::builder().with_batch_exporter(exporter).with_resource(resource).build();
    let tracer = PROVIDER.get_or_init(|| provider).tracer("quorate");
    Ok(Some(tracing_opentelemetry::layer().with_tracer(tracer)))
}

/// Sends what was collected last.
pub(super) fn flush() {
    if let Some(Err(error)) = PROVIDER.get().map(SdkTracerProvider::shutdown) {
        tracing::warn!(%error, "cannot export the remaining OpenTelemetry spans at shutdown");
    }
}
