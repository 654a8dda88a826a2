//! A proxy in front of the NFS library that limits the size of requests. The library would allocate as much
//! memory as a record's header asks for.

use std::io;
use std::net::SocketAddr;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

/// The largest request, which is a write of 1 MiB with its header.
const RECORD_BYTES_MAX: u64 = 1024 * 1024 + 4096;
const CONNECTIONS_MAX: usize = 64;
/// The bit of a fragment's header that ends a record (RFC 5531, section 11).
const LAST_FRAGMENT: u32 = 1 << 31;

/// Forwards connections to the library. Dropping the future closes them all.
pub(super) async fn serve(listener: TcpListener, library: SocketAddr) -> io::Result<()> {
    let mut connections = JoinSet::new();
    loop {
        let Ok((client, _)) = listener.accept().await else {
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
            continue;
        };
        while connections.try_join_next().is_some() {}
        if connections.len() < CONNECTIONS_MAX {
            connections.spawn(connect(client, library));
        }
    }
}

async fn connect(mut client: TcpStream, library: SocketAddr) -> io::Result<()> {
    let mut server = TcpStream::connect(library).await?;
    client.set_nodelay(true).and_then(|()| server.set_nodelay(true))?;
    let (requests, mut replies) = client.split();
    let (mut library_replies, mut library_requests) = server.split();
    tokio::select! {
        ended = forward(BufReader::new(requests), &mut library_requests) => ended,
        ended = tokio::io::copy(&mut library_replies, &mut replies) => ended.map(drop),
    }
}

/// Copies records until the input ends or one is too large.
async fn forward(mut from: impl AsyncRead + Unpin, to: &mut (impl AsyncWrite + Unpin)) -> io::Result<()> {
    let mut record_bytes = 0;
    loop {
        let header = from.read_u32().await?;
        let length = u64::from(header & !LAST_FRAGMENT);
        record_bytes += length;
        if record_bytes > RECORD_BYTES_MAX {
            tracing::warn!("closed a connection to the NFS port, because it did not send an NFS request");
            return Err(io::ErrorKind::InvalidData.into());
        }
        let mut fragment = header.to_be_bytes().to_vec();
        (&mut from).take(length).read_to_end(&mut fragment).await?;
        to.write_all(&fragment).await?;
        if header & LAST_FRAGMENT != 0 {
            record_bytes = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forwarded(input: &[u8]) -> (io::ErrorKind, Vec<u8>) {
        let mut output = Vec::new();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        (runtime.block_on(forward(input, &mut output)).unwrap_err().kind(), output)
    }

    #[test]
    fn records_pass_and_an_http_request_does_not() {
        let record = [0, 0, 0, 1, 7, 0x80, 0, 0, 2, 8, 9];
        assert_eq!(forwarded(&record), (io::ErrorKind::UnexpectedEof, record.to_vec()));
        assert_eq!(forwarded(b"GET / HTTP/1.1\r\n"), (io::ErrorKind::InvalidData, Vec::new()));
        let fragment = [&[0, 8, 0, 0][..], &vec![0; 512 * 1024]].concat();
        assert_eq!(forwarded(&fragment.repeat(3)).0, io::ErrorKind::InvalidData, "fragments count together");
    }

    #[test]
    fn a_connection_beyond_the_limit_is_closed() {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
            let (gate, library) =
                tokio::try_join!(TcpListener::bind("127.0.0.1:0"), TcpListener::bind("127.0.0.1:0")).unwrap();
            let address = gate.local_addr().unwrap();
            let mut open = Vec::new();
            tokio::spawn(serve(gate, library.local_addr().unwrap()));
            for _ in 0..CONNECTIONS_MAX {
                open.push((TcpStream::connect(address).await.unwrap(), library.accept().await.unwrap()));
            }
            let mut refused = TcpStream::connect(address).await.unwrap();
            assert_eq!(refused.read_u8().await.unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
        });
    }
}
