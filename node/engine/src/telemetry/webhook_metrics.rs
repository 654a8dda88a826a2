//! The Prometheus metrics of webhook delivery. Each has the label `webhook`, and disappears with its target.

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::TypedMetric;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Unit;
use quorate_platform::clock::now;
use quorate_webhooks::{Monitor, Report, Status};
use std::fmt;

#[derive(Debug)]
pub(super) struct WebhookMetrics(pub(super) Monitor);

impl Collector for WebhookMetrics {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        let report = self.0.report();
        let encoder = &mut encoder;

        let help = "Durable blocks that are not completely delivered to a webhook.";
        let blocks = |status: &Status| gauge(status.progress.lag_blocks(report.height));
        encode(encoder, &report, "webhook_lag_blocks", help, None, blocks)?;
        let help = "Age of the oldest event that a webhook has not accepted, or 0 if there is none.";
        let age = |status: &Status| gauge(status.progress.lag_seconds(now()));
        encode(encoder, &report, "webhook_lag", help, Some(&Unit::Seconds), age)?;
        let help = "Whether delivery to a webhook has stopped until the operator resumes it (1) or not (0).";
        let stopped = |status: &Status| gauge(status.progress.stopped.is_some().into());
        encode(encoder, &report, "webhook_stopped", help, None, stopped)?;
        let help = "Events that a webhook has accepted.";
        encode(encoder, &report, "webhook_deliveries", help, None, |status| {
            ConstCounter::new(status.delivered)
        })?;
        let help = "Failed attempts to deliver an event to a webhook.";
        encode(encoder, &report, "webhook_failures", help, None, |status| ConstCounter::new(status.failed))
    }
}

fn gauge(value: u64) -> ConstGauge {
    ConstGauge::new(i64::try_from(value).unwrap_or(i64::MAX))
}

/// Writes one metric, with a sample for each target.
fn encode<M: EncodeMetric + TypedMetric>(
    encoder: &mut DescriptorEncoder<'_>,
    report: &Report,
    name: &str,
    help: &str,
    unit: Option<&Unit>,
    sample: impl Fn(&Status) -> M,
) -> fmt::Result {
    let mut family = encoder.encode_descriptor(name, help, unit, M::TYPE)?;
    for (webhook, status) in &report.webhooks {
        sample(status).encode(family.encode_family(&[("webhook", webhook.as_str())])?)?;
    }
    Ok(())
}
