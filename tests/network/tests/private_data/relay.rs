//! A TCP relay on loopback that records all bytes that pass through it.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;

/// The bytes of each direction of each connection, kept apart so that no match is interrupted.
type Streams = Arc<Mutex<Vec<Vec<u8>>>>;

pub(super) struct Relay {
    port: u16,
    streams: Streams,
    is_stopped: Arc<AtomicBool>,
}

impl Relay {
    pub(super) fn start(port: u16, target: u16) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", port)).unwrap();
        let relay = Self { port, streams: Streams::default(), is_stopped: Arc::default() };
        let streams = Arc::clone(&relay.streams);
        let is_stopped = Arc::clone(&relay.is_stopped);
        thread::spawn(move || {
            for client in listener.incoming().flatten().take_while(|_| !is_stopped.load(Ordering::SeqCst)) {
                let Ok(server) = TcpStream::connect(("127.0.0.1", target)) else { continue };
                forward(client.try_clone().unwrap(), server.try_clone().unwrap(), Arc::clone(&streams));
                forward(server, client, Arc::clone(&streams));
            }
        });
        relay
    }

    pub(super) fn recorded(&self) -> Vec<Vec<u8>> {
        self.streams.lock().unwrap().clone()
    }
}

fn forward(mut from: TcpStream, mut to: TcpStream, streams: Streams) {
    let index = {
        let mut streams = streams.lock().unwrap();
        streams.push(Vec::new());
        streams.len() - 1
    };
    thread::spawn(move || {
        let mut buffer = vec![0; 64 * 1024];
        let _ = to.set_nodelay(true);
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            streams.lock().unwrap()[index].extend_from_slice(&buffer[..length]);
            if to.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    });
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::SeqCst);
        // The connection wakes the listening thread.
        let _ = TcpStream::connect(("127.0.0.1", self.port));
    }
}
