//! Futexes, on which all locks, condition variables and parked threads wait.

use super::state::{Call, Handled, Kernel, NEVER, OK, Outcome, Time};
use super::tracee::{Errno, Tid, fail};

impl Kernel {
    pub(super) fn futex(&mut self, call: Call) -> Handled {
        let [address, operation, value, timeout, ..] = call.arguments;
        let operation = operation as i32;
        match operation & libc::FUTEX_CMD_MASK {
            libc::FUTEX_WAKE | libc::FUTEX_WAKE_BITSET => {
                let process = self.thread().process;
                Ok(Outcome::Return(self.wake_futex(process, address, value as u32)))
            }
            libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if call.has_blocked && !self.leave_futex(address) => {
                OK
            }
            libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if timeout == 0 => self.wait_futex(call, NEVER),
            libc::FUTEX_WAIT => self.wait_futex(call, call.started.saturating_add(self.read_time(timeout)?)),
            libc::FUTEX_WAIT_BITSET => {
                let is_wall = operation & libc::FUTEX_CLOCK_REALTIME != 0;
                let clock = if is_wall { libc::CLOCK_REALTIME } else { libc::CLOCK_MONOTONIC };
                let deadline = self.read_deadline(clock, timeout)?;
                self.wait_futex(call, deadline)
            }
            other => fail(format_args!("futex operation {other} is not supported")),
        }
    }

    fn wait_futex(&mut self, call: Call, deadline: Time) -> Handled {
        let [address, _, expected, ..] = call.arguments;
        let tid = self.current;
        if !call.has_blocked && tid.read_value::<u32>(address)? != expected as u32 {
            return Err(Errno(libc::EAGAIN));
        }
        if self.now >= deadline {
            return Err(Errno(libc::ETIMEDOUT));
        }
        self.process().futexes.entry(address).or_default().push_back(tid);
        Ok(Outcome::Block(deadline))
    }

    /// Removes the current thread from a futex's queue. Returns whether it was there, and so had not been woken.
    pub(super) fn leave_futex(&mut self, address: u64) -> bool {
        let tid = self.current;
        let Some(queue) = self.process().futexes.get_mut(&address) else { return false };
        queue.iter().position(|other| *other == tid).and_then(|at| queue.remove(at)).is_some()
    }

    /// Wakes at most `count` threads that wait on a futex, and returns their number.
    pub(super) fn wake_futex(&mut self, process: Tid, address: u64, count: u32) -> u64 {
        let Some(queue) = self.processes[process].futexes.get_mut(&address) else { return 0 };
        let woken: Vec<_> = queue.drain(..queue.len().min(count as usize)).collect();
        woken.iter().for_each(|tid| self.wake(*tid));
        woken.len() as u64
    }
}
