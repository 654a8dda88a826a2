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
        let mut families = Families { encoder: &mut encoder, report: &report };

        let help = "Durable blocks that are not completely delivered to a webhook.";
        families.encode("webhook_lag_blocks", help, None, |status| {
            gauge(status.progress.lag_blocks(report.height))
        })?;
        let help = "Age of the oldest event that a webhook has not accepted, or 0 if there is none.";
        families.encode("webhook_lag", help, Some(&Unit::Seconds), |status| {
            gauge(status.progress.lag_seconds(now()))
        })?;
        let help = "Whether delivery to a webhook has stopped until the operator resumes it (1) or not (0).";
        families.encode("webhook_stopped", help, None, |status| {
            gauge(status.progress.stopped.is_some().into())
        })?;
        let help = "Events that a webhook has accepted.";
        families.encode("webhook_deliveries", help, None, |status| ConstCounter::new(status.delivered))?;
        let help = "Failed attempts to deliver an event to a webhook.";
        families.encode("webhook_failures", help, None, |status| ConstCounter::new(status.failed))
    }
}

fn gauge(value: u64) -> ConstGauge {
    ConstGauge::new(i64::try_from(value).unwrap_or(i64::MAX))
}

struct Families<'a, 'b> {
    encoder: &'a mut DescriptorEncoder<'b>,
    report: &'a Report,
}

impl Families<'_, '_> {
    /// Writes one metric, with a sample for each target.
    fn encode<M: EncodeMetric + TypedMetric>(
        &mut self,
        name: &str,
        help: &str,
        unit: Option<&Unit>,
        sample: impl Fn(&Status) -> M,
    ) -> Result<(), fmt::Error> {
        let mut family = self.encoder.encode_descriptor(name, help, unit, M::TYPE)?;
        for (webhook, status) in &self.report.webhooks {
            sample(status).encode(family.encode_family(&[("webhook", webhook.as_str())])?)?;
        }
        Ok(())
    }
}
