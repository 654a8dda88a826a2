//! Exports tracing spans over OTLP/HTTP, in builds with the feature `otel`.
//!
//! Set `OTEL_EXPORTER_OTLP_ENDPOINT` to a collector, such as `http://collector:4318`, to enable it. The log
//! filter decides which spans exist.

use crate::error::LogError;
use opentelemetry::trace::TracerProvider;
use opentelemetry_otlp::{OTEL_EXPORTER_OTLP_ENDPOINT, SpanExporter};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::SdkTracerProvider;
use std::sync::OnceLock;
use tracing::Subscriber;
use tracing_subscriber::Layer;
use tracing_subscriber::registry::LookupSpan;

/// The tracer provider that collects and exports this process's spans.
static PROVIDER: OnceLock<SdkTracerProvider> = OnceLock::new();

/// Returns the tracing layer that exports spans, if the environment names a collector.
///
/// # Errors
/// Fails if the exporter settings in the environment are invalid.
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

/// Exports the spans that have not been sent yet.
pub(super) fn flush() {
    if let Some(Err(error)) = PROVIDER.get().map(SdkTracerProvider::shutdown) {
        tracing::warn!(%error, "cannot export the remaining OpenTelemetry spans at shutdown");
    }
}
