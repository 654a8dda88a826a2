//! The node's client for a remote signer.
//!
//! It never reconnects, because another node may have used the key in the meantime. A node that loses the connection
//! restarts from the vote log (R14). Rules such as R14 are in `docs/internals/protocol.md`.

use crate::error::SignerError;
use crate::node_ticket::NodeTicket;
use crate::remote_protocol::{
    Answer, Greeting, Hello, Keys, REQUEST_TIMEOUT, Request, VERSION, frame, frame_buffer,
};
use crate::signer_trait::{HeldKeys, Signer, Voter};
use crate::transport::SignerAddress;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_platform::certificate_expiry::of_certificate;
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey, Signature, TimestampMs};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::os::unix::net::UnixStream;
use std::path::Path;

trait Stream: Read + Write + Send {
    /// Returns the time at which the peer's certificate chain expires, if it has presented one.
    fn peer_expiry(&self) -> Option<TimestampMs> {
        None
    }
}

impl Stream for UnixStream {}

impl Stream for StreamOwned<ClientConnection, TcpStream> {
    fn peer_expiry(&self) -> Option<TimestampMs> {
        self.conn.peer_certificates()?.iter().filter_map(|certificate| of_certificate(certificate)).min()
    }
}

/// A signer whose keys are in another process.
pub struct RemoteSigner {
    link: SignerAddress,
    stream: Box<dyn Stream>,
}

fn socket(path: &Path) -> io::Result<Box<dyn Stream>> {
    let stream = UnixStream::connect(path)?;
    stream.set_read_timeout(Some(REQUEST_TIMEOUT))?;
    stream.set_write_timeout(Some(REQUEST_TIMEOUT))?;
    Ok(Box::new(stream))
}

fn tls(address: &str, config: ClientConfig) -> io::Result<Box<dyn Stream>> {
    let mut stream = Err(ErrorKind::AddrNotAvailable.into());
    for address in address.to_socket_addrs()? {
        stream = stream.or_else(|_: io::Error| TcpStream::connect_timeout(&address, REQUEST_TIMEOUT));
    }
    let stream = stream?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(REQUEST_TIMEOUT))?;
    stream.set_write_timeout(Some(REQUEST_TIMEOUT))?;
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    let connection = ClientConnection::new(config.into(), name).map_err(io::Error::other)?;
    Ok(Box::new(StreamOwned::new(connection, stream)))
}

fn connection_lost(link: &SignerAddress, error: &io::Error) -> SignerError {
    let why = match error.kind() {
        ErrorKind::NotFound | ErrorKind::ConnectionRefused => "nothing is listening at that address. Check \
             the address, and start `quorate signer` if it is not running"
            .into(),
        ErrorKind::UnexpectedEof | ErrorKind::BrokenPipe => {
            "the signer closed the connection. Check the signer's log for the reason".into()
        }
        ErrorKind::WouldBlock | ErrorKind::TimedOut => {
            format!("the signer did not respond within {} s", REQUEST_TIMEOUT.as_secs())
        }
        _ => error.to_string(),
    };
    SignerError::Unavailable { address: link.to_string(), why }
}

impl RemoteSigner {
    /// Connects to a remote signer and becomes the only node that it serves. A supervised signer requires `ticket`, a
    /// random secret that admits the node until its next proactive recovery (a scheduled clean restart).
    ///
    /// # Errors
    /// Returns [`SignerError::Unavailable`] if a retry may succeed. Other errors concern this node's certificates.
    pub fn connect(
        link: &SignerAddress,
        chain: ChainId,
        ticket: Option<NodeTicket>,
    ) -> Result<Self, SignerError> {
        let stream = match link {
            SignerAddress::Socket(path) => socket(path),
            SignerAddress::Tls(address, certificates) => tls(address, certificates.of_node()?),
        };
        let mut this =
            Self { link: link.clone(), stream: stream.map_err(|error| connection_lost(link, &error))? };
        let greeting = Greeting { hello: Hello { version: VERSION, chain }, ticket };
        let response: Answer<()> = this.exchange(&greeting)?;
        response.map_err(|why| SignerError::Unavailable { address: link.to_string(), why })?;
        Ok(this)
    }

    fn exchange<T: BorshDeserialize>(&mut self, request: &impl BorshSerialize) -> Result<T, SignerError> {
        let mut exchange = || {
            self.stream.write_all(&frame(request))?;
            self.stream.flush()?;
            let mut length = [0; 4];
            self.stream.read_exact(&mut length)?;
            let mut answer = frame_buffer(length)?;
            self.stream.read_exact(&mut answer)?;
            borsh::from_slice(&answer)
        };
        exchange().map_err(|error| connection_lost(&self.link, &error))
    }

    fn ask<T: BorshDeserialize>(&mut self, request: &Request) -> Result<T, SignerError> {
        let answer: Answer<T> = self.exchange(request)?;
        answer.map_err(|why| {
            SignerError::Invalid(format!("the remote signer at {} returned an error: {why}", self.link))
        })
    }
}

impl Signer for RemoteSigner {
    fn certificate_expiry(&self) -> Option<TimestampMs> {
        self.stream.peer_expiry()
    }

    fn keys(&mut self) -> Result<HeldKeys, SignerError> {
        let (consensus, network): Keys = self.ask(&Request::Keys)?;
        Ok(HeldKeys { consensus, network: network.iter().map(SecretKey::from_seed).collect() })
    }

    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, SignerError> {
        Ok(Voter { key, secret: None, record: self.ask(&Request::TakeUp(key, new))? })
    }

    fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError> {
        self.ask(&Request::Write(records))
    }

    fn sign(&mut self, what: Signable) -> Result<Signature, SignerError> {
        self.ask(&Request::Sign(what))
    }

    fn erase(&mut self, key: PublicKey) -> Result<(), SignerError> {
        self.ask(&Request::Erase(key))
    }
}
