//! Tries a database's hosts and their addresses in turn, with or without TLS as `sslmode` demands.

use super::failure::Failure;
use super::server::{Host, Server};
use super::tls::SslMode;
use futures::FutureExt;
use futures::future::BoxFuture;
use rand::seq::SliceRandom;
use std::net::IpAddr;
use std::time::Duration;
use tokio_postgres::config::{LoadBalanceHosts, SslMode as DriverMode};
use tokio_postgres::error::DbError;
use tokio_postgres::{Client, Config, Error};
use tokio_postgres_rustls::MakeRustlsConnect;

/// A client, and the future that transfers its messages until the connection ends.
pub(super) type Connected = (Client, BoxFuture<'static, Result<(), Error>>);

/// Connects to the first host that is available. As in libpq, a rejected login or certificate ends the search.
pub(super) async fn connect(server: &Server) -> Result<Connected, Failure> {
    let mut causes = Vec::new();
    for host in in_order(server, server.hosts.iter().collect()) {
        let failure = match connect_to_host(server, host).await {
            Ok(connected) => return Ok(connected),
            Err(failure) if server.hosts.len() == 1 => return Err(failure),
            Err(failure) => failure,
        };
        causes.push(format!("{}:{}: {}", host.name, host.port, failure.cause));
        if !failure.is_unavailable {
            return Err(Failure { cause: causes.join(". "), ..failure });
        }
    }
    Err(Failure { cause: causes.join(". "), transient: true, is_unavailable: true })
}

fn in_order<T>(server: &Server, mut items: Vec<T>) -> Vec<T> {
    if server.config.get_load_balance_hosts() == LoadBalanceHosts::Random {
        items.shuffle(&mut rand::rng());
    }
    items
}

async fn addresses(host: &Host) -> Result<Vec<IpAddr>, Failure> {
    if let Some(address) = host.address {
        return Ok(vec![address]);
    }
    let found = tokio::net::lookup_host((host.name.as_str(), host.port)).await;
    let found = found.map_err(|error| Failure::unavailable(&error.to_string()))?;
    Ok(found.map(|address| address.ip()).collect())
}

async fn connect_to_host(server: &Server, host: &Host) -> Result<Connected, Failure> {
    let mut config = server.config.clone();
    config.host(&host.name).port(host.port);
    if let Some(password) = server.password(host) {
        config.password(password);
    }
    if host.is_socket() {
        return within(server.connect_timeout, negotiate(config, SslMode::Disable, &server.tls)).await;
    }
    let mut last = Failure::unavailable("the host has no address");
    for address in in_order(server, addresses(host).await?) {
        let mut config = config.clone();
        config.hostaddr(address);
        match within(server.connect_timeout, negotiate(config, server.mode, &server.tls)).await {
            Err(failure) if failure.is_unavailable => last = failure,
            result => return result,
        }
    }
    Err(last)
}

/// Applies `connect_timeout`. The driver's own limit would cover neither the TLS handshake nor the login.
async fn within(
    limit: Option<Duration>,
    attempt: impl Future<Output = Result<Connected, Failure>>,
) -> Result<Connected, Failure> {
    let Some(limit) = limit else { return attempt.await };
    tokio::time::timeout(limit, attempt).await.unwrap_or_else(|_| {
        let seconds = limit.as_secs();
        Err(Failure::unavailable(&format!("the server did not respond within {seconds} s (connect_timeout)")))
    })
}

/// Logs in at one address. `allow` and `prefer` try the other kind of connection if the server forbids the first.
///
/// libpq's `prefer` also drops TLS after a failed handshake, a rejected certificate or a wrong password. That would send
/// the login in plain text to a server that has just failed a check, so the indexer stops instead.
async fn negotiate(mut config: Config, mode: SslMode, tls: &MakeRustlsConnect) -> Result<Connected, Failure> {
    let (first, second) = match mode {
        SslMode::Disable => (DriverMode::Disable, None),
        SslMode::Allow => (DriverMode::Disable, Some((DriverMode::Prefer, "With TLS"))),
        SslMode::Prefer => (DriverMode::Prefer, Some((DriverMode::Disable, "Without TLS"))),
        SslMode::Require | SslMode::VerifyCa | SslMode::VerifyFull => (DriverMode::Require, None),
    };
    let error = match log_in(config.ssl_mode(first), tls).await {
        Ok(connected) => return Ok(connected),
        Err(error) => error,
    };
    // This function of the server reports that pg_hba.conf forbids the connection, before any password is sent.
    let is_forbidden = error.as_db_error().and_then(DbError::routine) == Some("ClientAuthentication");
    let is_retried = is_forbidden || (mode == SslMode::Allow && error.code().is_some());
    let before = Failure::from(error);
    let Some((second, label)) = second.filter(|_| is_retried) else { return Err(before) };
    log_in(config.ssl_mode(second), tls).await.map_err(Failure::from).map_err(|after| {
        if after.cause == before.cause {
            return after;
        }
        Failure { cause: format!("{}. {label}: {}", before.cause, after.cause), ..after }
    })
}

async fn log_in(config: &Config, tls: &MakeRustlsConnect) -> Result<Connected, Error> {
    let (client, connection) = Box::pin(config.connect(tls.clone())).await?;
    Ok((client, connection.boxed()))
}
