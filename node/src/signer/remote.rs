//! The node's end of the connection to its signer. It is never made again: another node may have signed meanwhile, so a node
//! that has lost it starts from the record anew (R14).

use super::custody::{Held, Signer, Voter};
use super::link::Link;
use super::wire::{Answer, Hello, Keys, PATIENCE, Request, VERSION, frame, room};
use crate::error::NodeError;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey, Signature};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::os::unix::net::UnixStream;
use std::path::Path;

trait Stream: Read + Write + Send {}

impl<T: Read + Write + Send> Stream for T {}

/// Has another process sign.
pub(crate) struct Remote {
    link: Link,
    stream: Box<dyn Stream>,
}

fn socket(path: &Path) -> io::Result<Box<dyn Stream>> {
    let stream = UnixStream::connect(path)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_write_timeout(Some(PATIENCE))?;
    Ok(Box::new(stream))
}

fn tls(address: &str, config: ClientConfig) -> io::Result<Box<dyn Stream>> {
    let mut stream = Err(ErrorKind::AddrNotAvailable.into());
    for address in address.to_socket_addrs()? {
        stream = stream.or_else(|_: io::Error| TcpStream::connect_timeout(&address, PATIENCE));
    }
    let stream = stream?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_write_timeout(Some(PATIENCE))?;
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    let connection = ClientConnection::new(config.into(), name).map_err(io::Error::other)?;
    Ok(Box::new(StreamOwned::new(connection, stream)))
}

fn gone(link: &Link, error: &io::Error) -> NodeError {
    let why = match error.kind() {
        ErrorKind::NotFound | ErrorKind::ConnectionRefused => {
            "nobody listens there; start `quorate signer`".into()
        }
        ErrorKind::UnexpectedEof | ErrorKind::BrokenPipe => {
            "it has closed the connection; see its log".into()
        }
        ErrorKind::WouldBlock | ErrorKind::TimedOut => format!("no answer within {} s", PATIENCE.as_secs()),
        _ => error.to_string(),
    };
    NodeError::SignerGone { address: link.to_string(), why }
}

impl Remote {
    /// Becomes the one node that the signer serves.
    ///
    /// # Errors
    /// [`NodeError::SignerGone`] where another try may do; others for the own certificates.
    pub(crate) fn connect(link: &Link, chain: ChainId) -> Result<Self, NodeError> {
        let stream = match link {
            Link::Socket(path) => socket(path),
            Link::Tls(address, certificates) => tls(address, certificates.of_node()?),
        };
        let mut this = Self { link: link.clone(), stream: stream.map_err(|error| gone(link, &error))? };
        let welcome: Answer<()> = this.exchange(&Hello { version: VERSION, chain })?;
        welcome.map_err(|why| NodeError::SignerGone { address: link.to_string(), why })?;
        Ok(this)
    }

    fn exchange<T: BorshDeserialize>(&mut self, request: &impl BorshSerialize) -> Result<T, NodeError> {
        let mut exchange = || {
            self.stream.write_all(&frame(request))?;
            self.stream.flush()?;
            let mut length = [0; 4];
            self.stream.read_exact(&mut length)?;
            let mut answer = room(length)?;
            self.stream.read_exact(&mut answer)?;
            borsh::from_slice(&answer)
        };
        exchange().map_err(|error| gone(&self.link, &error))
    }

    fn ask<T: BorshDeserialize>(&mut self, request: &Request) -> Result<T, NodeError> {
        let answer: Answer<T> = self.exchange(request)?;
        answer.map_err(|why| NodeError::Usage(format!("the signer at {} says: {why}", self.link)))
    }
}

impl Signer for Remote {
    fn keys(&mut self) -> Result<Held, NodeError> {
        let (consensus, network): Keys = self.ask(&Request::Keys)?;
        Ok(Held { consensus, network: network.iter().map(SecretKey::from_seed).collect() })
    }

    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, NodeError> {
        Ok(Voter { key, secret: None, record: self.ask(&Request::TakeUp(key, new))? })
    }

    fn write(&mut self, records: Vec<Record>) -> Result<(), NodeError> {
        self.ask(&Request::Write(records))
    }

    fn sign(&mut self, what: Signable) -> Result<Signature, NodeError> {
        self.ask(&Request::Sign(what))
    }

    fn erase(&mut self, key: PublicKey) -> Result<(), NodeError> {
        self.ask(&Request::Erase(key))
    }
}
