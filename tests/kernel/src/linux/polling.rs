//! Waiting for descriptors to become ready, with `epoll` and `poll`.

use super::descriptors::{Id, Object};
use super::state::{Call, Handled, Kernel, MILLISECOND, NEVER, OK, Outcome, Time};
use super::tracee::{Errno, fail};
use libc::{EPOLLERR, EPOLLHUP, EPOLLIN, EPOLLOUT, epoll_event};
use std::collections::{BTreeMap, VecDeque};

/// The events that are reported without being asked for. `poll` uses the same bits as `epoll`.
const ALWAYS: i32 = EPOLLERR | EPOLLHUP;

#[derive(Default)]
pub(super) struct Epoll {
    interests: BTreeMap<i32, (Id, epoll_event)>,
    /// The descriptors whose readiness may have changed since they were last reported.
    changed: VecDeque<i32>,
}

/// Returns the end of a call's timeout in milliseconds, which never ends if it is negative.
fn deadline(call: Call, timeout: u64) -> Time {
    u64::try_from(timeout as i32).map_or(NEVER, |timeout| call.started + timeout * MILLISECOND)
}

impl Kernel {
    pub(super) fn add_waiter(&mut self, id: Id) {
        let waiters = &mut self.descriptions[id].waiters;
        if !waiters.contains(&self.current) {
            waiters.push(self.current);
        }
    }

    /// Tells all who wait for an object that it may have become ready.
    pub(super) fn announce(&mut self, id: Id) {
        let Some(description) = self.descriptions.get_mut(&id) else { return };
        let watchers = description.watchers.clone();
        std::mem::take(&mut description.waiters).into_iter().for_each(|tid| self.wake(tid));
        for (watcher, descriptor) in watchers {
            if let Ok(epoll) = self.epoll(watcher) {
                if !epoll.changed.contains(&descriptor) {
                    epoll.changed.push_back(descriptor);
                }
                self.announce(watcher);
            }
        }
    }

    fn epoll(&mut self, id: Id) -> Result<&mut Epoll, Errno> {
        match self.descriptions.get_mut(&id).map(|description| &mut description.object) {
            Some(Object::Epoll(epoll)) => Ok(epoll),
            _ => Err(Errno(libc::EINVAL)),
        }
    }

    fn readiness(&self, id: Id) -> i32 {
        match self.descriptions.get(&id).map(|description| &description.object) {
            None => 0,
            Some(Object::Socket(socket)) => self.socket_readiness(id, socket),
            Some(Object::Epoll(_)) => fail("polling an epoll instance is not supported"),
            Some(Object::Counter(0)) => EPOLLOUT,
            Some(_) => EPOLLIN | EPOLLOUT,
        }
    }

    /// Handles `epoll_ctl`.
    pub(super) fn control_epoll(&mut self, call: Call) -> Handled {
        let [epoll, operation, descriptor, event, ..] = call.arguments;
        let epoll = self.lookup(epoll)?;
        let id = self.lookup(descriptor)?;
        let descriptor = descriptor as i32;
        if matches!(self.descriptions[id].object, Object::File(_)) {
            return Err(Errno(libc::EPERM));
        }
        self.descriptions[id].watchers.retain(|watcher| *watcher != (epoll, descriptor));
        self.epoll(epoll)?.interests.remove(&descriptor);
        if operation as i32 != libc::EPOLL_CTL_DEL {
            let event: epoll_event = self.current.read_value(event)?;
            if event.events as i32 & libc::EPOLLONESHOT != 0 {
                fail("EPOLLONESHOT is not supported");
            }
            self.epoll(epoll)?.interests.insert(descriptor, (id, event));
            self.descriptions[id].watchers.push((epoll, descriptor));
            self.announce(id);
        }
        OK
    }

    /// Handles `epoll_wait`.
    pub(super) fn wait_epoll(&mut self, call: Call) -> Handled {
        let [epoll, address, room, timeout, ..] = call.arguments;
        let epoll = self.lookup(epoll)?;
        let mut events = Vec::new();
        let mut level_triggered = Vec::new();
        while events.len() < room as u32 as usize
            && let Some(descriptor) = self.epoll(epoll)?.changed.pop_front()
        {
            let Some(&(id, interest)) = self.epoll(epoll)?.interests.get(&descriptor) else { continue };
            let ready = self.readiness(id) & (interest.events as i32 | ALWAYS);
            if ready != 0 {
                events.push(epoll_event { events: ready as u32, u64: interest.u64 });
                level_triggered.extend((interest.events as i32 & libc::EPOLLET == 0).then_some(descriptor));
            }
        }
        self.epoll(epoll)?.changed.extend(level_triggered);
        if events.is_empty() && self.now < deadline(call, timeout) {
            self.add_waiter(epoll);
            return Ok(Outcome::Block(deadline(call, timeout)));
        }
        self.current.write_array(address, &events)?;
        Ok(Outcome::Return(events.len() as u64))
    }

    /// Handles `poll`, and `ppoll` without a signal mask.
    pub(super) fn poll(&mut self, call: Call) -> Handled {
        let [address, count, timeout, ..] = call.arguments;
        let deadline = match call.number {
            libc::SYS_poll => deadline(call, timeout),
            _ if timeout == 0 => NEVER,
            _ => call.started.saturating_add(self.read_time(timeout)?),
        };
        let mut entries = self.current.read_array::<libc::pollfd>(address, count)?;
        let mut watched = Vec::new();
        for entry in &mut entries {
            entry.revents = match self.lookup(entry.fd as u64) {
                Ok(id) => {
                    watched.push(id);
                    self.readiness(id) as i16 & (entry.events | ALWAYS as i16)
                }
                Err(_) if entry.fd < 0 => 0,
                Err(_) => libc::POLLNVAL,
            };
        }
        let ready = entries.iter().filter(|entry| entry.revents != 0).count();
        if ready == 0 && self.now < deadline {
            watched.into_iter().for_each(|id| self.add_waiter(id));
            return Ok(Outcome::Block(deadline));
        }
        self.current.write_array(address, &entries)?;
        Ok(Outcome::Return(ready as u64))
    }
}
