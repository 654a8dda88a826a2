//! Counts the API's requests, errors, connections and refused logins, and passes refusals to the audit log.
//!
//! Every label is a constant of the program or a route's pattern, so clients cannot add time series.

use crate::errors::ErrorKind;
use prometheus_client::encoding::text::encode_registry;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;
use quorate_access::audit::{Actor, AuditError, AuditLog, Event};
use std::borrow::Cow;
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// The label of all methods and paths that do not exist.
pub(crate) const UNKNOWN: &str = "unknown";
/// The label of errors that are not in the API's table, such as a reverted `eth_call`.
pub(crate) const OTHER: &str = "other";
/// The upper bounds of the latency histogram's buckets, in seconds.
const BUCKETS: [f64; 8] = [0.001, 0.005, 0.025, 0.1, 0.25, 1.0, 5.0, 30.0];

/// The value of a label.
pub(crate) type Label = Cow<'static, str>;
type Labels<const N: usize> = [(&'static str, Label); N];

/// The kind of credential that was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Credential {
    /// The request had none.
    None,
    Token,
    Sso,
    Certificate,
}

impl Credential {
    const ALL: [Self; 4] = [Self::None, Self::Token, Self::Sso, Self::Certificate];

    const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Token => "token",
            Self::Sso => "sso",
            Self::Certificate => "certificate",
        }
    }
}

/// The metrics and the audit log that all of a node's API ports share. A clone is another handle.
#[derive(Clone, Debug)]
pub struct ApiMonitor {
    audit: AuditLog,
    requests: Family<Labels<2>, Counter>,
    seconds: Family<Labels<2>, Histogram>,
    errors: Family<Labels<3>, Counter>,
    connections: Family<Labels<1>, Gauge>,
    tls_stale: Family<Labels<1>, Gauge>,
    refused_logins: Family<Labels<2>, Counter>,
}

impl ApiMonitor {
    /// Creates the metrics. The servers that get them write to `audit`.
    #[must_use]
    pub fn new(audit: AuditLog) -> Self {
        let histogram: fn() -> Histogram = || Histogram::new(BUCKETS);
        Self {
            audit,
            requests: Family::default(),
            seconds: Family::new_with_constructor(histogram),
            errors: Family::default(),
            connections: Family::default(),
            tls_stale: Family::default(),
            refused_logins: Family::default(),
        }
    }

    /// Returns the metrics in the OpenMetrics text format, without the final `# EOF`.
    #[must_use]
    pub fn text(&self) -> String {
        let mut registry = Registry::with_prefix("quorate");
        registry.register("api_requests", "API requests and JSON-RPC calls", self.requests.clone());
        let help = "Time until the API began to respond, except for private calls";
        registry.register("api_request_seconds", help, self.seconds.clone());
        registry.register("api_errors", "API requests and JSON-RPC calls that failed", self.errors.clone());
        registry.register("api_connections", "Open connections of API clients", self.connections.clone());
        let help =
            "1 if a changed TLS file cannot be loaded, or a revocation list is missing or about to expire";
        registry.register("api_tls_stale", help, self.tls_stale.clone());
        let help = "Requests and TLS handshakes whose credential was missing or refused";
        registry.register("api_refused_logins", help, self.refused_logins.clone());
        let audit = [
            ("audit_enabled", "1 if the node keeps an audit log", self.audit.is_enabled()),
            ("audit_failing", "1 if the audit log cannot be written", self.audit.is_failing()),
            ("audit_damaged", "1 if the node has found its audit log damaged", self.audit.is_damaged()),
        ];
        for (name, help, is_so) in audit {
            registry.register(name, help, ConstGauge::new(i64::from(is_so)));
        }
        let mut text = String::new();
        // Writing to a String cannot fail.
        let _ = encode_registry(&mut text, &registry);
        text
    }
}

/// One port's handle to the node's [`ApiMonitor`], with the port's name. It does nothing until it is attached.
#[derive(Clone, Debug, Default)]
pub(crate) struct PortMonitor(Arc<OnceLock<(ApiMonitor, &'static str)>>);

/// A guard that counts a connection as open.
#[derive(Debug)]
pub(crate) struct OpenConnection(Gauge);

impl Drop for OpenConnection {
    fn drop(&mut self) {
        self.0.dec();
    }
}

fn label(name: &'static str, value: impl Into<Label>) -> (&'static str, Label) {
    (name, value.into())
}

impl PortMonitor {
    /// Attaches all clones of this handle. Only the first call has an effect.
    pub(crate) fn attach(&self, monitor: &ApiMonitor, port: &'static str) {
        if self.0.set((monitor.clone(), port)).is_err() {
            return;
        }
        // Prometheus sees the first increase of a series only if it has seen the series before.
        let port = label("port", port);
        for credential in Credential::ALL {
            monitor
                .refused_logins
                .get_or_create_owned(&[port.clone(), label("credential", credential.name())]);
        }
        let unknown = label("method", UNKNOWN);
        monitor.requests.get_or_create_owned(&[port.clone(), unknown.clone()]);
        monitor.seconds.get_or_create_owned(&[port.clone(), unknown.clone()]);
        let reason = label("reason", ErrorKind::UnknownMethod.reason());
        monitor.errors.get_or_create_owned(&[port.clone(), unknown, reason]);
        monitor.connections.get_or_create_owned(&[port]);
        self.set_tls_stale(false);
    }

    /// Reports whether the port's TLS files need the operator's attention.
    pub(crate) fn set_tls_stale(&self, is_stale: bool) {
        if let Some((monitor, port)) = self.0.get() {
            monitor.tls_stale.get_or_create(&[label("port", *port)]).set(i64::from(is_stale));
        }
    }

    /// Counts a connection as open until the result is dropped.
    pub(crate) fn connection(&self) -> OpenConnection {
        let gauge = self.0.get().map_or_else(Gauge::default, |(monitor, port)| {
            monitor.connections.get_or_create_owned(&[label("port", *port)])
        });
        gauge.inc();
        OpenConnection(gauge)
    }

    /// Counts a JSON-RPC call that has ended. `method` is `None` if the port has no such method, and `error` is
    /// the code of its error.
    pub(crate) fn call(
        &self,
        method: Option<&'static str>,
        started: Instant,
        error: Option<i32>,
        actor: &Actor,
    ) {
        let reason = error.map(|code| {
            ErrorKind::ALL.into_iter().find(|kind| kind.code() == code).map_or(OTHER, ErrorKind::reason)
        });
        self.request(method.unwrap_or(UNKNOWN).into(), Some(started.elapsed()), reason, Some(actor));
    }

    /// Counts a request that has ended, with the reason of its error. `actor` is `None` if the client has not
    /// passed the check of its credential, which reports a refusal itself.
    pub(crate) fn request(
        &self,
        method: Label,
        duration: Option<Duration>,
        error: Option<&'static str>,
        actor: Option<&Actor>,
    ) {
        let Some((monitor, port)) = self.0.get() else { return };
        // Calls for private records are not timed, because the histogram's sum would reveal a record's size.
        let duration = duration.filter(|_| !method.starts_with("private_"));
        let labels = [label("port", *port), label("method", method)];
        monitor.requests.get_or_create(&labels).inc();
        if let Some(duration) = duration {
            monitor.seconds.get_or_create(&labels).observe(duration.as_secs_f64());
        }
        let Some(reason) = error else { return };
        let [of_port, method] = labels;
        monitor.errors.get_or_create(&[of_port, method.clone(), label("reason", reason)]).inc();
        match (reason, actor) {
            // An open API lets a request without a valid token reach a private call.
            ("unauthenticated", Some(actor)) if !actor.is_named() => {
                self.refuse_login(Credential::Token, "missing_or_unknown", actor);
            }
            ("unauthenticated" | "forbidden" | "tls_required", Some(actor)) => {
                let event = || Event::new("access_denied").with("port", port).with("method", &method.1);
                monitor.audit.note_refusal(actor, || event().with("reason", reason));
            }
            _ => {}
        }
    }

    /// Counts and records that a credential was missing or refused. `name` is a token's name, a verified subject
    /// or a certificate's description, and never a secret.
    pub(crate) fn refused(
        &self,
        credential: Credential,
        reason: &'static str,
        name: Option<&str>,
        address: Option<IpAddr>,
    ) {
        let actor = match (credential, name) {
            (Credential::Token, Some(name)) => Actor::token(name),
            (Credential::Sso, Some(subject)) => Actor::login(subject),
            (_, certificate) => Actor::default().with_certificate(certificate.map(Arc::from)),
        };
        self.refuse_login(credential, reason, &actor.at(address));
    }

    fn refuse_login(&self, credential: Credential, reason: &'static str, actor: &Actor) {
        let Some((monitor, port)) = self.0.get() else { return };
        let credential = credential.name();
        monitor.refused_logins.get_or_create(&[label("port", *port), label("credential", credential)]).inc();
        let event = || Event::new("credential_refused").with("port", port).with("credential", credential);
        monitor.audit.note_refusal(actor, || event().with("reason", reason));
    }

    /// Returns the audit log's note for the health report, if it needs attention.
    pub(crate) fn audit_warning(&self) -> Option<String> {
        self.0.get()?.0.audit.warning()
    }

    /// Writes an event to the audit log without waiting.
    pub(crate) fn note(&self, event: Event) {
        if let Some((monitor, _)) = self.0.get() {
            monitor.audit.note(event);
        }
    }

    /// Writes an event to the audit log, and returns once it is on disk.
    pub(crate) async fn record(&self, event: Event) -> Result<(), AuditError> {
        match self.0.get() {
            Some((monitor, _)) => monitor.audit.record(event).await,
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attached(audit: AuditLog) -> (ApiMonitor, PortMonitor) {
        let monitor = ApiMonitor::new(audit);
        let port = PortMonitor::default();
        port.attach(&monitor, "rpc");
        (monitor, port)
    }

    #[test]
    fn calls_and_connections_are_counted_and_private_calls_are_not_timed() {
        let (monitor, port) = attached(AuditLog::default());
        let calls = [(Some("status"), None), (Some("eth_call"), Some(3)), (Some("private_get"), None)];
        for (method, error) in calls.into_iter().chain([(None, Some(-32601))]) {
            port.call(method, Instant::now(), error, &Actor::default());
        }
        let _open = port.connection();
        drop(port.connection());
        port.set_tls_stale(true);
        let text = monitor.text();
        for line in [
            r#"quorate_api_requests_total{port="rpc",method="private_get"} 1"#,
            r#"quorate_api_request_seconds_count{port="rpc",method="status"} 1"#,
            r#"quorate_api_errors_total{port="rpc",method="eth_call",reason="other"} 1"#,
            r#"quorate_api_errors_total{port="rpc",method="unknown",reason="unknown_method"} 1"#,
            r#"quorate_api_connections{port="rpc"} 1"#,
            r#"quorate_api_tls_stale{port="rpc"} 1"#,
            r#"quorate_api_refused_logins_total{port="rpc",credential="sso"} 0"#,
            "quorate_audit_enabled 0",
        ] {
            assert!(text.lines().any(|shown| shown == line), "{line} is not in {text}");
        }
        assert_eq!(text.matches("private_get").count(), 1, "{text}");
    }

    #[tokio::test]
    async fn refusals_name_the_client_in_the_audit_log() {
        let directory = tempfile::tempdir().unwrap();
        let audit = AuditLog::new(
            directory.path().to_owned(),
            quorate_access::audit::Space::KeepAll { reserve_bytes: 0 },
        );
        let thread = audit.start().unwrap();
        let (monitor, port) = attached(audit);
        port.refused(Credential::Token, "expired", Some("old"), "10.0.0.7".parse().ok());
        port.call(Some("private_get"), Instant::now(), Some(1016), &Actor::default());
        port.call(Some("tx"), Instant::now(), Some(1017), &Actor::login("ann"));
        thread.finish().await;
        let text = std::fs::read_to_string(directory.path().join("refusals-0000000001.jsonl")).unwrap();
        let expected = [
            r#""token":"old","address":"10.0.0.7","port":"rpc","credential":"token","reason":"expired""#,
            r#""credential_refused","port":"rpc","credential":"token","reason":"missing_or_unknown""#,
            r#""access_denied","subject":"ann","port":"rpc","method":"tx","reason":"forbidden""#,
        ];
        assert_eq!(text.lines().count(), expected.len(), "{text}");
        assert!(text.lines().zip(expected).all(|(line, part)| line.contains(part)), "{text}");
        assert!(monitor.text().contains(r#"{port="rpc",credential="token"} 2"#));
    }
}
