//! The server behind `quorate signer`.
//!
//! It serves one node at a time, and each node starts from the current vote log. A second node is therefore
//! indistinguishable from the first one after a restart, so running two nodes by mistake cannot make the key sign twice
//! (R14). `vote_guard.rs` also keeps a compromised node from signing twice. Rules such as R14 are in
//! `docs/internals/protocol.md`.

use crate::error::SignerError;
use crate::guarded_signer::{GuardedSigner, OpenKeys};
use crate::key_lifecycle::finish_erasing_in_background;
use crate::node_ticket::NodeTicket;
use crate::remote_protocol::{
    Answer, Greeting, Hello, Keys, REQUEST_TIMEOUT, Request, VERSION, frame, frame_buffer,
};
use crate::signer_trait::Signer;
use crate::transport::SignerAddress;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_keys::SecretSource;
use quorate_platform::ErrorContext;
use quorate_types::ChainId;
use std::collections::VecDeque;
use std::fs::{self, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{FileTypeExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, UnixListener};
use tokio::sync::Mutex;
use tokio::task::AbortHandle;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

/// The maximum number of connections that have not presented a certificate yet. A further one closes the
/// oldest, so that idle connections cannot lock the node out.
pub(crate) const UNAUTHENTICATED_MAX: usize = 64;

enum Listener {
    Socket(UnixListener),
    Tls(TcpListener, TlsAcceptor),
}

/// The server side of a remote signer.
pub struct SignerServer {
    listener: Listener,
    keys: Arc<KeyDirectory>,
}

/// The directory with the signer's keys, and the lock that gives one node at a time access to them.
struct KeyDirectory {
    home: PathBuf,
    chain: ChainId,
    open_keys: Mutex<OpenKeys>,
}

/// Binds a Unix socket that only its owner and group can use, from the moment that it appears at `path`.
fn bind_socket(path: &Path) -> io::Result<UnixListener> {
    // Only a socket that nothing listens on may be replaced.
    let is_dead = |existing: fs::Metadata| {
        let refused = |error: io::Error| error.kind() == ErrorKind::ConnectionRefused;
        existing.file_type().is_socket() && std::os::unix::net::UnixStream::connect(path).is_err_and(refused)
    };
    if !path.symlink_metadata().map_or(true, is_dead) {
        return Err(ErrorKind::AddrInUse.into());
    }
    // Bind in a private directory, and move the socket into place once it has its permissions.
    let private = tempfile::Builder::new()
        .permissions(Permissions::from_mode(0o700))
        .tempdir_in(path.parent().unwrap_or(path))?;
    let hidden = private.path().join("s");
    let listener = UnixListener::bind(&hidden)?;
    fs::set_permissions(&hidden, Permissions::from_mode(0o660))?;
    fs::rename(&hidden, path)?;
    Ok(listener)
}

impl SignerServer {
    /// Listens for nodes of the given chain, and signs with the keys in `home`. `pin` is for the tokens whose key files
    /// name no PIN file.
    pub async fn bind(
        link: &SignerAddress,
        home: &Path,
        chain: ChainId,
        pin: SecretSource,
    ) -> Result<Self, SignerError> {
        let listener = match link {
            SignerAddress::Socket(path) => bind_socket(path).map(Listener::Socket),
            SignerAddress::Tls(address, certificates) => {
                let acceptor = TlsAcceptor::from(Arc::new(certificates.of_signer()?));
                let listener = match address.parse() {
                    Ok(address) => quorate_system::listener::listen(address),
                    Err(_) => TcpListener::bind(address).await,
                };
                listener.map(|listener| Listener::Tls(listener, acceptor))
            }
        };
        let listener = listener
            .map_err(|error| SignerError::Invalid(format!("the signer cannot listen on {link}: {error}")))?;
        finish_erasing_in_background(home, &pin)?;
        let open_keys = Mutex::new(OpenKeys::new(home, pin)?);
        Ok(Self { listener, keys: Arc::new(KeyDirectory { home: home.to_owned(), chain, open_keys }) })
    }

    /// Serves nodes until the listener fails.
    pub async fn run(self) -> Result<(), SignerError> {
        let mut unauthenticated = VecDeque::new();
        loop {
            if let Err(error) = self.accept(&mut unauthenticated).await
                && error.kind() != ErrorKind::ConnectionAborted
            {
                return Err(SignerError::system("the signer cannot accept a connection")(error));
            }
        }
    }

    async fn accept(&self, unauthenticated: &mut VecDeque<AbortHandle>) -> io::Result<()> {
        let keys = Arc::clone(&self.keys);
        let (listener, acceptor) = match &self.listener {
            Listener::Socket(listener) => {
                tokio::spawn(keys.serve(listener.accept().await?.0, "this machine".to_owned()));
                return Ok(());
            }
            Listener::Tls(listener, acceptor) => (listener, acceptor),
        };
        let (stream, peer) = listener.accept().await?;
        // Without `TCP_NODELAY`, responses are slower but still correct.
        let _ = stream.set_nodelay(true);
        let handshake = in_time(acceptor.accept(stream));
        unauthenticated.retain(|one| !one.is_finished());
        if unauthenticated.len() >= UNAUTHENTICATED_MAX {
            unauthenticated.pop_front().inspect(AbortHandle::abort);
        }
        let greeting = tokio::spawn(async move {
            match handshake.await {
                Ok(stream) => drop(tokio::spawn(keys.serve(stream, peer.ip().to_string()))),
                Err(error) => {
                    tracing::warn!(
                        peer = %peer.ip(),
                        %error,
                        "rejected a connection to the signer because the TLS handshake failed"
                    )
                }
            }
        });
        unauthenticated.push_back(greeting.abort_handle());
        Ok(())
    }
}

async fn in_time<T>(work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    timeout(REQUEST_TIMEOUT, work).await?
}

async fn read<T: BorshDeserialize>(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<T> {
    let mut length = [0; 4];
    in_time(stream.read_exact(&mut length)).await?;
    let mut content = frame_buffer(length)?;
    in_time(stream.read_exact(&mut content)).await?;
    borsh::from_slice(&content)
}

async fn write(stream: &mut (impl AsyncWrite + Unpin), frame: &[u8]) -> io::Result<()> {
    in_time(stream.write_all(frame)).await?;
    in_time(stream.flush()).await
}

impl KeyDirectory {
    async fn serve(self: Arc<Self>, mut stream: impl AsyncRead + AsyncWrite + Unpin, peer: String) {
        match self.session(&mut stream, &peer).await {
            Ok(()) => {}
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                tracing::info!(peer, "a node disconnected from the signer")
            }
            Err(error) => {
                tracing::warn!(peer, %error, "the signer closed its connection to a node because of an error")
            }
        }
    }

    async fn session(
        &self,
        stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
        peer: &str,
    ) -> io::Result<()> {
        let Greeting { hello, ticket } = read(stream).await?;
        // A ticket is a random secret that admits a node until the next proactive recovery (a scheduled clean restart with key
        // rotation). Only a signer that stores a ticket's fingerprint requires one.
        let fingerprint = ticket.as_ref().map(NodeTicket::fingerprint);
        let open_keys = match hello {
            Hello { version, .. } if version != VERSION => Err(format!(
                "the signer uses version {VERSION} of the signer protocol, but the node uses version \
                 {version}. Run the same release of Quorate on both"
            )),
            Hello { chain, .. } if chain != self.chain => Err(format!(
                "the signer is configured for a different chain ({}). Give the node and the signer the same \
                 genesis.json",
                self.chain
            )),
            Hello { .. } => NodeTicket::check(&self.home, fingerprint).and_then(|()| {
                self.open_keys.try_lock().map_err(|_| {
                    "the signer already serves another node, and accepts only one at a time. Stop one of the \
                     two nodes"
                        .to_owned()
                })
            }),
        };
        write(stream, &frame(&open_keys.as_ref().map(|_| ()))).await?;
        let mut keys = match open_keys {
            Ok(keys) => keys,
            Err(why) => {
                tracing::warn!(peer, why, "the signer rejected a node's connection");
                return Ok(());
            }
        };
        tracing::info!(peer, "a node connected, and the signer now accepts its signing requests");
        let mut signer = GuardedSigner::new(&mut keys, self.chain);
        let served: io::Result<()> = async {
            loop {
                let request = read(stream).await?;
                NodeTicket::check(&self.home, fingerprint).map_err(io::Error::other)?;
                // This blocks on the disk and on the key's token, which is fine because only one node is served at a time.
                let answer = answer(&mut signer, request).map_err(io::Error::other)?;
                write(stream, &answer).await?;
            }
        }
        .await;
        // After the connection has ended, the log is closed and can no longer be repaired.
        let checked = signer.check_vote_log().map_err(io::Error::other);
        match served {
            Err(ended) if ended.kind() != ErrorKind::UnexpectedEof => Err(ended),
            served => checked.and(served),
        }
    }
}

/// Executes one request and returns the encoded response. Fails if the vote log fails, because its state is
/// then unknown until it is reopened.
fn answer(signer: &mut GuardedSigner<'_>, request: Request) -> Result<Vec<u8>, SignerError> {
    fn encode_response<T: BorshSerialize>(done: Result<T, SignerError>) -> Vec<u8> {
        frame::<Answer<T>>(&done.map_err(|error| error.to_string()))
    }
    Ok(match request {
        Request::Keys => {
            encode_response(signer.keys().map(|held| -> Keys {
                (held.consensus, held.network.iter().map(|key| *key.seed()).collect())
            }))
        }
        // This selects a consensus key for voting, and returns its vote log's state. `new` means that the node had no ledger.
        Request::TakeUp(key, new) => encode_response(signer.take_up(key, new).map(|voter| voter.record)),
        Request::Write(records) => {
            signer.write(records)?;
            encode_response(Ok(()))
        }
        Request::Sign(what) => match signer.sign(what) {
            Err(error @ SignerError::VoteLog(_)) => return Err(error),
            signed => encode_response(signed),
        },
        Request::Erase(key) => encode_response(signer.erase(key)),
    })
}
