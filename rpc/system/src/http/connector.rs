//! TLS for the HTTP client `ureq`, whose own connector accepts neither a rustls configuration nor a certificate verifier.

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use std::io::{self, Read, Write};
use std::sync::Arc;
use ureq::Error;
use ureq::unversioned::transport::time::{Duration, Instant};
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, Transport, TransportAdapter,
};

/// A connector that encrypts the connections to `https` URLs.
#[derive(Debug)]
pub(super) struct TlsConnector(pub(super) Arc<ClientConfig>);

impl<Plain: Transport> Connector<Plain> for TlsConnector {
    type Out = Either<Plain, TlsTransport>;

    fn connect(&self, details: &ConnectionDetails, plain: Option<Plain>) -> Result<Option<Self::Out>, Error> {
        let Some(plain) = plain else { return Ok(None) };
        if !details.needs_tls() {
            return Ok(Some(Either::A(plain)));
        }
        let host = details.uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let host = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let mut socket = TransportAdapter::new(plain.boxed(), Arc::clone(&details.current_time));
        socket.set_timeout(remaining(details.timeout, details.now, (details.current_time)()));
        let mut connection = ClientConnection::new(Arc::clone(&self.0), host)?;
        connection.complete_io(&mut socket)?;
        let buffers =
            LazyBuffers::new(details.config.input_buffer_size(), details.config.output_buffer_size());
        Ok(Some(Either::B(TlsTransport { stream: StreamOwned::new(connection, socket), buffers })))
    }
}

/// Returns the rest of a time limit that started at `began`, so that the TCP and TLS handshakes share one limit.
fn remaining(timeout: NextTimeout, began: Instant, now: Instant) -> NextTimeout {
    match (timeout.after, began, now) {
        (Duration::Exact(limit), Instant::Exact(began), Instant::Exact(now)) => {
            let after = limit.saturating_sub(now.saturating_duration_since(began));
            NextTimeout { after: Duration::Exact(after), ..timeout }
        }
        _ => timeout,
    }
}

/// An encrypted connection to a server.
#[derive(derive_more::Debug)]
#[debug("TlsTransport")]
pub(super) struct TlsTransport {
    stream: StreamOwned<ClientConnection, TransportAdapter>,
    buffers: LazyBuffers,
}

impl Transport for TlsTransport {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, bytes: usize, timeout: NextTimeout) -> Result<(), Error> {
        self.stream.sock.set_timeout(timeout);
        self.stream.write_all(&self.buffers.output()[..bytes])?;
        Ok(self.stream.flush()?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.stream.sock.set_timeout(timeout);
        let bytes = self.stream.read(self.buffers.input_append_buf())?;
        self.buffers.input_appended(bytes);
        Ok(bytes > 0)
    }

    fn is_open(&mut self) -> bool {
        self.stream.sock.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tls_handshake_gets_only_the_time_that_connecting_has_left() {
        let began = Instant::now();
        let timeout = NextTimeout { after: Duration::from_secs(20), ..NextTimeout::default() };
        let left = |seconds| remaining(timeout, began, began + Duration::from_secs(seconds)).after;
        assert_eq!([0, 15, 21].map(left), [20, 5, 0].map(Duration::from_secs));
    }
}
