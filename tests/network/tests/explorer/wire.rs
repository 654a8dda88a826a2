//! A proxy between the browser and the first validator, which can fail as a real connection does.

use crate::devnet::Devnet;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, Weak};
use std::thread;
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    None,
    /// Connections stay open, and all responses are lost.
    Silent,
    /// Connections end, and each request gets a proxy's error page.
    BadGateway,
    /// The connection ends before the last byte of the first part of a response, if its request contains this text.
    Cut(&'static str),
    /// Each response takes a second.
    Slow,
}

pub(super) struct Wire {
    pub(super) root: String,
    fault: Arc<Mutex<Fault>>,
}

impl Wire {
    pub(super) fn to(devnet: &Devnet) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", devnet.spare_port(0))).unwrap();
        let root = format!("http://{}", listener.local_addr().unwrap());
        let wire = Self { root, fault: Arc::new(Mutex::new(Fault::None)) };
        let fault = Arc::downgrade(&wire.fault);
        let target = devnet.base_port;
        thread::spawn(move || {
            for client in listener.incoming().flatten().take_while(|_| fault.strong_count() > 0) {
                let Ok(server) = TcpStream::connect(("127.0.0.1", target)) else { continue };
                connect(client, server, fault.clone());
            }
        });
        wire
    }

    pub(super) fn set(&self, fault: Fault) {
        *self.fault.lock().unwrap() = fault;
    }
}

impl Drop for Wire {
    fn drop(&mut self) {
        self.fault = Arc::new(Mutex::new(Fault::None));
        // The connection wakes the listening thread.
        let _ = TcpStream::connect(self.root.trim_start_matches("http://"));
    }
}

fn connect(client: TcpStream, server: TcpStream, fault: Weak<Mutex<Fault>>) {
    let request = Arc::new(Mutex::new(String::new()));
    let latest = Arc::clone(&request);
    pump(client.try_clone().unwrap(), server.try_clone().unwrap(), move |bytes, to| {
        *latest.lock().unwrap() = String::from_utf8_lossy(bytes).lines().next()?.to_owned();
        to.write_all(bytes).ok()
    });
    pump(server, client, move |bytes, to| {
        let fault = *fault.upgrade()?.lock().unwrap();
        let last: &[u8] = match fault {
            Fault::Silent => return Some(()),
            Fault::BadGateway => {
                b"HTTP/1.1 502 Bad Gateway\r\nconnection: close\r\ncontent-length: 3\r\n\r\n502"
            }
            Fault::Cut(text) if request.lock().unwrap().contains(text) => &bytes[..bytes.len() - 1],
            _ => {
                thread::sleep(Duration::from_secs((fault == Fault::Slow).into()));
                return to.write_all(bytes).ok();
            }
        };
        let _ = to.write_all(last);
        None
    });
}

/// Gives each part that arrives to `pass`, and closes the other side once that returns `None`.
fn pump(
    mut from: TcpStream,
    mut to: TcpStream,
    pass: impl Fn(&[u8], &mut TcpStream) -> Option<()> + Send + 'static,
) {
    thread::spawn(move || {
        let mut buffer = vec![0; 64 * 1024];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            if pass(&buffer[..length], &mut to).is_none() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    });
}
