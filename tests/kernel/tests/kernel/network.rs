//! TCP between two hosts.

use crate::{change, create, simulated};
use quorate_kernel::control::{Crash, FIRST_HOST, Link, Request, on_host};
use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::{Duration, Instant};

const SERVER: &str = "127.1.0.2:8000";

/// Returns the ends of a connection from the first host to the host `server`.
fn connection() -> (TcpStream, TcpStream) {
    create("server", 2);
    assert_eq!(TcpStream::connect(SERVER).unwrap_err().kind(), ErrorKind::ConnectionRefused);
    let listener = on_host("server", || TcpListener::bind(SERVER)).unwrap().unwrap();
    let client = TcpStream::connect(SERVER).unwrap();
    let (server, address) = listener.accept().unwrap();
    assert_eq!(address, client.local_addr().unwrap());
    (client, server)
}

fn set_link(link: Link) {
    change(FIRST_HOST, Request::Link("server".to_owned(), link));
}

/// Sends a megabyte over a link, and returns how long that took.
fn transfer(link: Link) -> Duration {
    let (mut client, mut server) = connection();
    set_link(link);
    let sent = quorate_kernel::Random::new(0, "data").bytes(1_000_000);
    let expected = sent.clone();
    let started = Instant::now();
    thread::spawn(move || client.write_all(&sent).unwrap());
    let mut received = Vec::new();
    server.read_to_end(&mut received).unwrap();
    assert!(received == expected);
    started.elapsed()
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_narrow_link_takes_its_time() {
    simulated(|| {
        let time = transfer(Link { delay_ms: 250, bytes_per_second: Some(100_000), ..Link::default() });
        assert_eq!(time.as_millis() / 10, 1025);
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn bytes_arrive_in_order_despite_loss_and_jitter() {
    simulated(|| assert!(transfer(Link { jitter_ms: 20, loss: 0.2, ..Link::default() }).as_millis() > 400));
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_link_that_is_cut_one_way_holds_data_back_until_it_heals() {
    simulated(|| {
        let (mut client, mut server) = connection();
        set_link(Link { loss: 1.0, ..Link::default() });
        client.write_all(b"a").unwrap();
        server.write_all(b"b").unwrap();
        assert_eq!(client.read(&mut [0]).unwrap(), 1);
        server.set_read_timeout(Some(Duration::from_secs(3))).unwrap();
        assert_eq!(server.read(&mut [0]).unwrap_err().kind(), ErrorKind::WouldBlock);
        let second = TcpStream::connect_timeout(&SERVER.parse().unwrap(), Duration::from_secs(1));
        assert_eq!(second.unwrap_err().kind(), ErrorKind::TimedOut);
        set_link(Link::default());
        assert_eq!(server.read(&mut [0]).unwrap(), 1);
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_power_loss_does_not_leave_an_accepted_connection_opening() {
    simulated(|| {
        create("server", 2);
        let _listener = on_host("server", || TcpListener::bind(SERVER)).unwrap().unwrap();
        change("server", Request::Link(FIRST_HOST.to_owned(), Link { delay_ms: 200, ..Link::default() }));
        let client = thread::spawn(|| TcpStream::connect(SERVER));
        thread::sleep(Duration::from_millis(100));
        change("server", Request::Crash(Crash::PowerLoss, 0));
        client.join().unwrap().unwrap();
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_reset_reaches_both_ends() {
    simulated(|| {
        let (mut client, mut server) = connection();
        change("server", Request::Reset(FIRST_HOST.to_owned()));
        assert_eq!(client.read(&mut [0]).unwrap_err().kind(), ErrorKind::ConnectionReset);
        assert_eq!(server.write(b"a").unwrap_err().kind(), ErrorKind::ConnectionReset);
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_socket_and_its_duplicate_wait_only_in_blocking_mode() {
    simulated(|| {
        let (mut client, _server) = connection();
        let duplicate = client.try_clone().unwrap();
        client.set_read_timeout(Some(Duration::from_secs(3))).unwrap();
        for (is_nonblocking, seconds) in [(false, 3), (true, 0), (false, 3)] {
            duplicate.set_nonblocking(is_nonblocking).unwrap();
            let started = Instant::now();
            assert_eq!(client.read(&mut [0]).unwrap_err().kind(), ErrorKind::WouldBlock);
            assert_eq!(started.elapsed().as_secs(), seconds);
        }
    });
}
