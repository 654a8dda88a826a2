//! The system calls of TCP sockets. Pipes and socket pairs are sockets too, but without a network between them.

use super::descriptors::{Buffers, Id, Object};
use super::network::{OPEN_RETRIES, Packet, Route};
use super::state::{
    Call, Handled, Kernel, MICROSECOND, MILLISECOND, NEVER, OK, Outcome, SECOND, Time, Timer,
};
use super::tracee::Errno;
use libc::{EPOLLERR, EPOLLHUP, EPOLLIN, EPOLLOUT, EPOLLRDHUP};
use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddrV4};

/// The number of bytes that a socket may have sent and its peer not read.
const WINDOW_BYTES: usize = 256 * 1024;
const PIPE_BYTES: usize = 64 * 1024;
const UNBOUND: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum State {
    Unconnected,
    /// With the connections that wait for `accept`.
    Listening(VecDeque<Id>),
    Connecting,
    Connected,
    /// The connection was refused, was reset or has timed out.
    Broken,
}

pub(super) struct Socket {
    pub(super) host: usize,
    pub(super) state: State,
    pub(super) local: SocketAddrV4,
    pub(super) remote: SocketAddrV4,
    /// The socket at the other end, which may no longer exist.
    pub(super) peer: Option<Id>,
    /// The host at the other end, or `None` for a pipe.
    pub(super) peer_host: Option<usize>,
    pub(super) received: VecDeque<u8>,
    pub(super) has_received_end: bool,
    has_sent_end: bool,
    /// Whether a write has filled the window, so that the writer must be told when there is room again.
    is_full: bool,
    /// The error that the next call reports.
    pub(super) error: Option<i32>,
    /// `TCP_USER_TIMEOUT`: how long a packet may stay undelivered.
    pub(super) user_timeout: Time,
    receive_timeout: Time,
    send_timeout: Time,
}

impl Socket {
    pub(super) const fn new(host: usize) -> Self {
        Self {
            host,
            state: State::Unconnected,
            local: UNBOUND,
            remote: UNBOUND,
            peer: None,
            peer_host: None,
            received: VecDeque::new(),
            has_received_end: false,
            has_sent_end: false,
            is_full: false,
            error: None,
            user_timeout: NEVER,
            receive_timeout: NEVER,
            send_timeout: NEVER,
        }
    }

    pub(super) fn route(&self, id: Id) -> Option<Route> {
        Some(Route { sender: id, receiver: self.peer, from: self.host, to: self.peer_host? })
    }
}

impl Kernel {
    pub(super) fn socket(&mut self, id: Id) -> Result<&mut Socket, Errno> {
        match self.descriptions.get_mut(&id).map(|description| &mut description.object) {
            Some(Object::Socket(socket)) => Ok(socket),
            _ => Err(Errno(libc::ENOTSOCK)),
        }
    }

    /// Handles `socket`.
    pub(super) fn create_socket(&mut self, domain: i32, kind: i32) -> Handled {
        if domain != libc::AF_INET || kind & !(libc::SOCK_CLOEXEC | libc::SOCK_NONBLOCK) != libc::SOCK_STREAM
        {
            return Err(Errno(libc::EAFNOSUPPORT));
        }
        let socket = Socket::new(self.thread().host);
        self.create(Object::Socket(socket), kind)
    }

    pub(super) fn local_pair(&mut self) -> Result<[Id; 2], Errno> {
        let host = self.thread().host;
        let end = || Object::Socket(Socket { state: State::Connected, ..Socket::new(host) });
        let [one, other] = [self.describe(end()), self.describe(end())];
        self.socket(one)?.peer = Some(other);
        self.socket(other)?.peer = Some(one);
        Ok([one, other])
    }

    /// Handles the calls that take a socket, except those that read or write.
    pub(super) fn socket_call(&mut self, call: Call) -> Handled {
        let [descriptor, first, second, ..] = call.arguments;
        let id = self.lookup(descriptor)?;
        let Socket { local, remote, .. } = *self.socket(id)?;
        match call.number {
            libc::SYS_bind => self.bind(id, self.read_address(first)?),
            libc::SYS_listen => self.listen(id),
            libc::SYS_accept4 => self.accept(call, id),
            libc::SYS_connect => self.connect(call, id),
            libc::SYS_shutdown => self.shutdown(id, first as i32),
            libc::SYS_getsockname => self.write_address(first, second, local),
            libc::SYS_getpeername if self.socket(id)?.state != State::Connected => Err(Errno(libc::ENOTCONN)),
            libc::SYS_getpeername => self.write_address(first, second, remote),
            libc::SYS_setsockopt => self.set_option(call, id),
            _ => self.get_option(call, id),
        }
    }

    fn read_address(&self, address: u64) -> Result<SocketAddrV4, Errno> {
        let raw: libc::sockaddr_in = self.current.read_value(address)?;
        Ok(SocketAddrV4::new(u32::from_be(raw.sin_addr.s_addr).into(), u16::from_be(raw.sin_port)))
    }

    fn write_address(&self, address: u64, length: u64, value: SocketAddrV4) -> Handled {
        if address != 0 {
            let raw = libc::sockaddr_in {
                sin_family: libc::AF_INET as u16,
                sin_port: value.port().to_be(),
                sin_addr: libc::in_addr { s_addr: value.ip().to_bits().to_be() },
                sin_zero: [0; 8],
            };
            self.current.write_array(address, &[raw])?;
            self.current.write_array(length, &[size_of_val(&raw) as u32])?;
        }
        OK
    }

    fn bind(&mut self, id: Id, mut address: SocketAddrV4) -> Handled {
        if address.port() == 0 {
            address.set_port(self.network.ephemeral_port());
        }
        self.socket(id)?.local = address;
        OK
    }

    fn listen(&mut self, id: Id) -> Handled {
        let Socket { host, local, .. } = *self.socket(id)?;
        if self.network.listeners.contains_key(&(host, local.port())) {
            return Err(Errno(libc::EADDRINUSE));
        }
        self.network.listeners.insert((host, local.port()), id);
        self.socket(id)?.state = State::Listening(VecDeque::new());
        OK
    }

    fn accept(&mut self, call: Call, listener: Id) -> Handled {
        let [_, address, length, flags, ..] = call.arguments;
        let State::Listening(waiting) = &self.socket(listener)?.state else {
            return Err(Errno(libc::EINVAL));
        };
        let Some(&id) = waiting.front() else { return self.wait_for(call, 0, NEVER) };
        let descriptor = self.allocate_descriptor(flags as i32)?;
        if let State::Listening(waiting) = &mut self.socket(listener)?.state {
            waiting.pop_front();
        }
        let remote = self.socket(id)?.remote;
        self.write_address(address, length, remote)?;
        Ok(self.install(descriptor, id))
    }

    fn connect(&mut self, call: Call, id: Id) -> Handled {
        let Socket { host, local, .. } = *self.socket(id)?;
        if self.socket(id)?.state == State::Unconnected {
            let remote = self.read_address(call.arguments[1])?;
            let to = self.resolve(host, *remote.ip()).ok_or(Errno(libc::EHOSTUNREACH))?;
            let ip =
                if *remote.ip() == Ipv4Addr::LOCALHOST { *remote.ip() } else { self.hosts[host].address };
            self.bind(id, SocketAddrV4::new(ip, local.port()))?;
            let socket = self.socket(id)?;
            socket.state = State::Connecting;
            socket.remote = remote;
            socket.peer_host = Some(to);
            let packet = Packet::Open { from: socket.local, to: remote };
            self.transmit(Route { sender: id, receiver: None, from: host, to }, packet);
            self.set_timer(self.now + OPEN_RETRIES.1, Timer::GiveUp(id));
        }
        let socket = self.socket(id)?;
        match socket.state {
            State::Connecting => self.wait_for(call, 0, NEVER).or(Err(Errno(libc::EINPROGRESS))),
            _ => socket.error.take().map_or(OK, |error| Err(Errno(error))),
        }
    }

    fn shutdown(&mut self, id: Id, how: i32) -> Handled {
        let socket = self.socket(id)?;
        if socket.state != State::Connected {
            return Err(Errno(libc::ENOTCONN));
        }
        socket.has_received_end |= how != libc::SHUT_WR;
        if how != libc::SHUT_RD && !std::mem::replace(&mut socket.has_sent_end, true) {
            let route = socket.route(id);
            let peer = socket.peer;
            self.pass_on(route, peer, Packet::End);
        }
        self.announce(id);
        OK
    }

    /// Handles the end of the last reference to a socket.
    pub(super) fn close_socket(&mut self, id: Id, socket: Socket) {
        let route = socket.route(id);
        // After a power loss, only a further write tells a blocked writer that the connection is gone.
        self.announce_room(socket.peer);
        match socket.state {
            State::Listening(waiting) => {
                self.network.listeners.remove(&(socket.host, socket.local.port()));
                waiting.into_iter().for_each(|connection| self.release(connection));
            }
            State::Connected if socket.received.is_empty() => self.pass_on(route, socket.peer, Packet::End),
            State::Connected => self.pass_on(route, socket.peer, Packet::Reset),
            State::Connecting => self.network.drop_packets(id),
            State::Unconnected | State::Broken => {}
        }
    }

    /// Sends a packet over the network, or hands it straight to the other end of a pipe.
    fn pass_on(&mut self, route: Option<Route>, peer: Option<Id>, packet: Packet) {
        match (route, peer) {
            (Some(route), _) => self.transmit(route, packet),
            (None, Some(peer)) => self.arrive(peer, packet),
            (None, None) => {}
        }
    }

    /// Handles `setsockopt`. Options other than timeouts have no effect.
    fn set_option(&mut self, call: Call, id: Id) -> Handled {
        let [_, level, name, address, ..] = call.arguments;
        let tid = self.current;
        let socket = self.socket(id)?;
        let timeval =
            || tid.read_value(address).map(|[whole, part]: [u64; 2]| whole * SECOND + part * MICROSECOND);
        let (timeout, time) = match (level as i32, name as i32) {
            (libc::SOL_SOCKET, libc::SO_RCVTIMEO) => (&mut socket.receive_timeout, timeval()?),
            (libc::SOL_SOCKET, libc::SO_SNDTIMEO) => (&mut socket.send_timeout, timeval()?),
            (libc::SOL_TCP, libc::TCP_USER_TIMEOUT) => {
                (&mut socket.user_timeout, u64::from(tid.read_value::<u32>(address)?) * MILLISECOND)
            }
            _ => return OK,
        };
        *timeout = if time == 0 { NEVER } else { time };
        OK
    }

    fn get_option(&mut self, call: Call, id: Id) -> Handled {
        let [_, level, name, address, ..] = call.arguments;
        if (level as i32, name as i32) != (libc::SOL_SOCKET, libc::SO_ERROR) {
            return Err(Errno(libc::ENOPROTOOPT));
        }
        let error = self.socket(id)?.error.take().unwrap_or(0);
        self.current.write_array(address, &[error])?;
        OK
    }

    /// Wakes a writer whose window was full.
    fn announce_room(&mut self, writer: Option<Id>) {
        if let Some(writer) = writer
            && self.socket(writer).is_ok_and(|socket| std::mem::take(&mut socket.is_full))
        {
            self.announce(writer);
        }
    }

    fn window(&self, id: Id, peer: Option<Id>) -> usize {
        let unread = match peer.and_then(|peer| self.descriptions.get(&peer)).map(|peer| &peer.object) {
            Some(Object::Socket(peer)) if peer.peer_host.is_none() => {
                return PIPE_BYTES - peer.received.len();
            }
            Some(Object::Socket(peer)) => peer.received.len(),
            _ => 0,
        };
        WINDOW_BYTES.saturating_sub(unread + self.network.bytes_in_flight(id))
    }

    pub(super) fn socket_readiness(&self, id: Id, socket: &Socket) -> i32 {
        let flag = |condition: bool, events: i32| if condition { events } else { 0 };
        let is_pipe = socket.peer_host.is_none();
        match &socket.state {
            State::Unconnected | State::Connecting => 0,
            State::Listening(waiting) => flag(!waiting.is_empty(), EPOLLIN),
            State::Broken => {
                EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLHUP | flag(socket.error.is_some(), EPOLLERR)
            }
            State::Connected => {
                flag(!socket.received.is_empty(), EPOLLIN)
                    | flag(socket.has_received_end, EPOLLIN | EPOLLRDHUP)
                    | flag(socket.has_received_end && (socket.has_sent_end || is_pipe), EPOLLHUP)
                    | flag(self.window(id, socket.peer) > 0, EPOLLOUT)
            }
        }
    }

    pub(super) fn send(&mut self, call: Call, id: Id, buffers: &Buffers, flags: i32) -> Handled {
        let socket = self.socket(id)?;
        if let Some(error) = socket.error.take() {
            return Err(Errno(error));
        }
        let route = socket.route(id);
        let peer = socket.peer;
        let deadline = call.started.saturating_add(socket.send_timeout);
        match socket.state {
            State::Connecting => return self.wait_for(call, flags, deadline),
            State::Connected if !socket.has_sent_end => {}
            _ => return Err(Errno(libc::EPIPE)),
        }
        if route.is_none() && peer.is_none_or(|peer| self.socket(peer).is_err()) {
            return Err(Errno(libc::EPIPE));
        }
        let window = self.window(id, peer);
        let bytes = self.gather(buffers, window)?;
        let count = bytes.len();
        self.socket(id)?.is_full = count == window;
        if window == 0 {
            return self.wait_for(call, flags, deadline);
        }
        self.pass_on(route, peer, Packet::Data(bytes));
        Ok(Outcome::Return(count as u64))
    }

    pub(super) fn receive(
        &mut self,
        call: Call,
        id: Id,
        buffers: &Buffers,
        room: usize,
        flags: i32,
    ) -> Handled {
        let socket = self.socket(id)?;
        if socket.received.is_empty() {
            let deadline = call.started.saturating_add(socket.receive_timeout);
            return match socket.error.take() {
                _ if socket.has_received_end => OK,
                Some(error) => Err(Errno(error)),
                None if socket.state == State::Broken => OK,
                None => self.wait_for(call, flags, deadline),
            };
        }
        let count = room.min(socket.received.len());
        let bytes = socket.received.make_contiguous()[..count].to_vec();
        if flags & libc::MSG_PEEK == 0 {
            socket.received.drain(..count);
            let peer = socket.peer;
            self.announce_room(peer);
        }
        self.scatter(buffers, &bytes)
    }
}
