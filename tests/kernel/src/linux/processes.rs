//! The start and end of threads and processes, and signals.

use super::state::{Call, Handled, Kernel, NEVER, OK, Outcome, Process, Thread};
use super::tracee::{Errno, Stop, Tid, fail, must};
use crate::Random;
use std::collections::BTreeMap;

/// The signals that have no effect without a handler.
const IGNORED: [i32; 4] = [libc::SIGCHLD, libc::SIGCONT, libc::SIGURG, libc::SIGWINCH];

impl Kernel {
    /// Registers a thread that Linux has stopped at its start.
    fn add_thread(&mut self, tid: Tid, process: Tid, host: usize) {
        let thread = Thread {
            process,
            host,
            registers: tid.registers(),
            call: None,
            blocked_until: None,
            stalled_until: 0,
            cpu_time: 0,
            yields: 0,
            spins: false,
            exit_futex: 0,
            vfork_child: None,
        };
        self.threads.insert(tid, thread);
        self.runnable.push(tid);
    }

    /// Registers a child of the current thread, without descriptors.
    pub(super) fn add_process(&mut self, pid: Tid, host: usize) {
        self.hosts[host].has_power = true;
        let process = Process {
            host,
            parent: self.current,
            handle: must("open a process", pid.open()),
            descriptors: BTreeMap::new(),
            descriptor_limit: None,
            futexes: BTreeMap::new(),
            entropy: Random::new(self.hosts[host].entropy.bits(), "process"),
            death_signal: None,
            has_executed: false,
        };
        self.processes.insert(pid, process);
        self.add_thread(pid, pid, host);
    }

    /// Handles `clone` and `vfork`.
    pub(super) fn clone(&mut self, flags: i32, exit_futex: u64) -> Handled {
        let tid = self.current;
        if self.thread().vfork_child.is_some() {
            return self.finish_clone();
        }
        if self.host().shortage.threads {
            return Err(Errno(libc::EAGAIN));
        }
        tid.trace(libc::PTRACE_SYSCALL, 0);
        if tid.wait().1 != Stop::Cloned {
            return self.result().map(Outcome::Return);
        }
        let child = tid.child();
        child.wait();
        let Thread { process, host, .. } = *self.thread();
        if flags & libc::CLONE_THREAD == 0 {
            self.add_process(child, host);
            self.inherit_descriptors(child);
        } else {
            self.add_thread(child, process, host);
            self.threads[child].exit_futex = exit_futex;
        }
        self.thread().vfork_child = (flags & libc::CLONE_VFORK != 0).then_some(child);
        self.finish_clone()
    }

    /// Lets the parent return from `clone`. After `vfork`, it waits until the child has its own memory.
    fn finish_clone(&mut self) -> Handled {
        let child = self.thread().vfork_child.and_then(|child| self.processes.get(&child));
        if child.is_some_and(|child| !child.has_executed) {
            return Ok(Outcome::Block(NEVER));
        }
        self.thread().vfork_child = None;
        self.execute().map(Outcome::Return)
    }

    /// Handles `execve`.
    pub(super) fn execute_program(&mut self) -> Handled {
        self.current.trace(libc::PTRACE_SYSCALL, 0);
        // The other threads of the process end first, and the caller then takes the id of the process.
        loop {
            match Tid::ANY.wait().1 {
                Stop::Executed => break,
                Stop::Ended(_) => {}
                _ => return self.result().map(Outcome::Return),
            }
        }
        let Thread { process: pid, host, .. } = *self.thread();
        self.threads_of(pid).into_iter().for_each(|tid| self.forget_thread(tid));
        self.current = pid;
        self.execute()?;
        self.add_thread(pid, pid, host);
        self.process().futexes.clear();
        self.process().has_executed = true;
        self.close_on_exec();
        self.install_clock(pid);
        self.replace_start_entropy()?;
        self.wake(self.processes[pid].parent);
        Ok(Outcome::Gone)
    }

    /// Replaces the 16 random bytes that Linux passes to a new program.
    fn replace_start_entropy(&mut self) -> Result<(), Errno> {
        let vector =
            must("read the auxiliary vector", std::fs::read(format!("/proc/{}/auxv", self.current.0)));
        let words: Vec<_> = vector.as_chunks().0.iter().map(|word| u64::from_le_bytes(*word)).collect();
        let entry = words.as_chunks::<2>().0.iter().find(|entry| entry[0] == libc::AT_RANDOM);
        let bytes = self.process().entropy.bytes(16);
        entry.map_or(Ok(()), |entry| self.current.write(entry[1], &bytes))
    }

    fn forget_thread(&mut self, tid: Tid) {
        self.threads.remove(&tid);
        self.runnable.retain(|other| *other != tid);
    }

    /// Handles `exit`.
    pub(super) fn exit_thread(&mut self) -> Handled {
        let tid = self.current;
        let Thread { process, exit_futex, .. } = *self.thread();
        if tid == process {
            fail("the first thread of a process cannot exit alone");
        }
        tid.trace(libc::PTRACE_CONT, 0);
        tid.wait();
        self.forget_thread(tid);
        self.wake_futex(process, exit_futex, u32::MAX);
        self.signal_orphans(&[tid]);
        Ok(Outcome::Gone)
    }

    /// Handles `exit_group`.
    pub(super) fn exit_process(&mut self) -> Handled {
        self.current.trace(libc::PTRACE_CONT, 0);
        let process = self.thread().process;
        self.bury(process);
        Ok(Outcome::Gone)
    }

    /// Waits until Linux has ended a dying process, and releases what it held.
    fn bury(&mut self, pid: Tid) {
        let threads = self.threads_of(pid);
        let mut status = None;
        // Linux reports the first thread last.
        for tid in threads.iter().filter(|tid| **tid != pid).chain([&pid]) {
            if let Stop::Ended(ended) = tid.wait().1 {
                status = Some(ended);
            }
            self.forget_thread(*tid);
        }
        // The kernel has inherited the zombies among the process's children.
        // SAFETY: the status may be null.
        while unsafe { libc::waitpid(-1, std::ptr::null_mut(), libc::WNOHANG) } > 0 {}
        let Some(process) = self.processes.remove(&pid) else { return };
        process.descriptors.into_values().for_each(|id| self.release(id));
        self.wake(process.parent);
        self.threads
            .keys()
            .copied()
            .collect::<Vec<_>>()
            .into_iter()
            .for_each(|tid| self.end_wait_for_child(tid));
        if pid == self.first.0 {
            self.first.1 = status;
        }
        if let Some(parent) = self.threads.get(&process.parent).map(|thread| thread.process)
            && has_signal(parent, "SigCgt:", libc::SIGCHLD)
        {
            self.interrupt(parent);
        }
        self.signal_orphans(&threads);
    }

    fn signal_orphans(&mut self, ended: &[Tid]) {
        let orphans = self.processes.iter().filter(|(_, process)| ended.contains(&process.parent));
        let orphans: Vec<_> =
            orphans.filter_map(|(pid, process)| Some((*pid, process.death_signal?))).collect();
        orphans.into_iter().for_each(|(pid, signal)| self.send_signal(pid, signal));
    }

    /// Sends a signal to a process, unless it has ended.
    pub(super) fn send_signal(&mut self, pid: Tid, signal: i32) {
        if !self.processes.contains_key(&pid) {
            return;
        }
        pid.signal(signal);
        if signal == libc::SIGKILL { self.bury(pid) } else { self.interrupt(pid) }
    }

    /// Ends the wait of a process's first thread, so that it handles a pending signal.
    fn interrupt(&mut self, pid: Tid) {
        self.end_wait_for_child(pid);
        let thread = &self.threads[pid];
        let can_restart = pid != self.current && thread.vfork_child.is_none();
        let Some(call) = thread.call.filter(|_| can_restart) else { return };
        let caller = std::mem::replace(&mut self.current, pid);
        let handled = match call.number {
            _ if !call.has_blocked => Ok(Outcome::Restart(self.now)),
            libc::SYS_futex if !self.leave_futex(call.arguments[0]) => OK,
            libc::SYS_futex
            | libc::SYS_epoll_wait
            | libc::SYS_epoll_pwait
            | libc::SYS_poll
            | libc::SYS_ppoll => Err(Errno(libc::EINTR)),
            _ => Ok(Outcome::Restart(self.now)),
        };
        self.finish(call, handled);
        self.wake(pid);
        self.current = caller;
    }

    /// Lets the current thread take the signal for which it has stopped, and returns whether it survives that.
    pub(super) fn take_signal(&mut self, signal: i32) -> bool {
        let tid = self.current;
        let process = self.thread().process;
        if has_signal(process, "SigCgt:", signal) {
            // This stops the thread at the start of its handler.
            tid.trace(libc::PTRACE_SINGLESTEP, signal as usize);
            tid.wait();
        } else if !IGNORED.contains(&signal) && !has_signal(process, "SigIgn:", signal) {
            tid.trace(libc::PTRACE_CONT, signal as usize);
            self.bury(process);
            return false;
        }
        true
    }

    /// Handles `kill`.
    pub(super) fn kill(&mut self, target: i32, signal: i32) -> Handled {
        if [libc::SIGSTOP, libc::SIGTSTP].contains(&signal) || [0, -1].contains(&target) {
            fail(format_args!("signal {signal} for process {target} is not supported"));
        }
        // SAFETY: it takes no pointer.
        let is_target = |pid: &Tid| pid.0 == target || -unsafe { libc::getpgid(pid.0) } == target;
        let targets: Vec<_> = self.processes.keys().copied().filter(is_target).collect();
        if signal == 0 || targets.is_empty() {
            return Ok(Outcome::Pass);
        }
        targets.into_iter().for_each(|pid| self.send_signal(pid, signal));
        if self.threads.contains_key(&self.current) { OK } else { Ok(Outcome::Gone) }
    }

    /// Handles `wait4`.
    pub(super) fn wait_for_child(&mut self, call: Call) -> Handled {
        let [pid, status, options, ..] = call.arguments;
        match self.execute_instead(libc::SYS_wait4, [pid, status, options | libc::WNOHANG as u64, 0])? {
            0 if options as i32 & libc::WNOHANG == 0 => Ok(Outcome::Restart(NEVER)),
            ended => Ok(Outcome::Return(ended)),
        }
    }

    /// Lets a thread that waits for a child look again.
    fn end_wait_for_child(&mut self, tid: Tid) {
        if self.threads[tid].stalled_until == NEVER {
            self.threads[tid].stalled_until = 0;
            self.wake(tid);
        }
    }

    /// Handles `prctl`. Linux would send the signal for a parent's death behind the kernel's back.
    pub(super) fn control_process(&mut self, option: i32, value: i32) -> Handled {
        match option {
            libc::PR_SET_PDEATHSIG => self.process().death_signal = Some(value).filter(|signal| *signal != 0),
            // Only root could read the memory of a process that is not dumpable.
            libc::PR_SET_DUMPABLE => {}
            _ => return Ok(Outcome::Pass),
        }
        OK
    }
}

/// Returns whether a signal is in one of the sets in a process's status, such as that of the caught signals.
fn has_signal(pid: Tid, set: &str, signal: i32) -> bool {
    let status = must("read a process's status", std::fs::read_to_string(format!("/proc/{}/status", pid.0)));
    let mask = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix(set)?.trim(), 16).ok());
    mask.is_some_and(|mask| mask >> (signal - 1) & 1 == 1)
}
