//! Chooses the thread that runs next, runs it until its next system call, and advances the time.

use super::spinning::{self, SYSCALL_BYTES};
use super::state::{
    Call, Handled, Kernel, MICROSECOND, MILLISECOND, NEVER, OK, Outcome, SECOND, Time, Timer,
};
use super::tracee::{Errno, Stop, Tid, fail, must};
use std::cmp::Reverse;
use std::io::Write;

/// The virtual time that a system call and the work before it take.
const CALL_TIME: Time = MICROSECOND;
/// The number of system calls that ends a simulation in which a thread loops. They take some minutes. A simulation
/// may make as many again for every twenty processes that it has had at once.
const CALLS_LIMIT: u64 = 10_000_000;
/// The probability that a thread which could go on has to compete with the other runnable threads.
const PREEMPTION: f64 = 0.1;
/// The results with which Linux asks for a call to be made again after a signal.
const RESTART_ERRORS: std::ops::RangeInclusive<i64> = -516..=-512;

impl Kernel {
    /// Runs until the first process ends, and returns its exit status.
    pub(super) fn run(&mut self, limit: Time) -> Result<u8, &'static str> {
        let mut most_processes = 0;
        loop {
            if let (_, Some(status)) = self.first {
                return Ok(status);
            }
            if self.now > limit {
                return Err("the time limit has passed");
            }
            most_processes = most_processes.max(self.processes.len() as u64);
            if self.calls > CALLS_LIMIT * (1 + most_processes / 20) {
                return Err("there were too many system calls");
            }
            self.fire_timers();
            if self.runnable.is_empty() {
                let Reverse((time, _)) = self.timers.peek().ok_or("all threads wait forever")?;
                self.now = *time;
                continue;
            }
            if !self.runnable.contains(&self.current) || self.random.chance(PREEMPTION) {
                self.current = self.runnable[self.random.index(self.runnable.len())];
            }
            self.step();
        }
    }

    fn fire_timers(&mut self) {
        while let Some(&Reverse((time, timer))) = self.timers.peek()
            && time <= self.now
        {
            self.timers.pop();
            match timer {
                Timer::Deliver(sender) => self.deliver(sender),
                Timer::GiveUp(socket) => self.give_up_connecting(socket),
                Timer::Wake(tid) => {
                    if self.threads.get(&tid).is_some_and(|thread| thread.blocked_until == Some(time)) {
                        self.wake(tid);
                    }
                }
            }
        }
    }

    pub(super) fn set_timer(&mut self, time: Time, timer: Timer) {
        if time != NEVER {
            self.timers.push(Reverse((time, timer)));
        }
    }

    /// Makes a thread runnable, if it still exists. A needless wake-up is harmless.
    pub(super) fn wake(&mut self, tid: Tid) {
        if self.threads.get_mut(&tid).and_then(|thread| thread.blocked_until.take()).is_some() {
            self.runnable.push(tid);
        }
    }

    fn block(&mut self, until: Time) {
        let tid = self.current;
        self.thread().blocked_until = Some(until);
        self.runnable.retain(|other| *other != tid);
        self.set_timer(until, Timer::Wake(tid));
    }

    /// Handles the current thread's call, or lets it run if it has none.
    fn step(&mut self) {
        // A process that has not executed its program yet would hold up its parent.
        if self.host().is_frozen && self.process().has_executed {
            return self.block(NEVER);
        }
        let stalled_until = self.thread().stalled_until;
        if stalled_until > self.now {
            return self.block(stalled_until);
        }
        match self.thread().call {
            Some(call) => {
                let handled = self.handle(call);
                self.finish(call, handled);
            }
            None => self.resume(),
        }
    }

    /// Applies the outcome of the current thread's call.
    pub(super) fn finish(&mut self, call: Call, handled: Handled) {
        let outcome = handled.unwrap_or_else(|Errno(number)| Outcome::Return(-i64::from(number) as u64));
        self.log(call, outcome);
        let result = match outcome {
            Outcome::Gone => return,
            Outcome::Block(until) => {
                self.thread().call = Some(Call { has_blocked: true, ..call });
                return self.block(until);
            }
            Outcome::Pass => {
                self.thread().call = None;
                return self.resume();
            }
            Outcome::Return(result) if !RESTART_ERRORS.contains(&(result as i64)) => result,
            Outcome::Return(_) | Outcome::Restart(_) => {
                if let Outcome::Restart(time) = outcome {
                    self.thread().stalled_until = time;
                }
                self.thread().registers.rip -= SYSCALL_BYTES;
                call.number as u64
            }
        };
        let thread = self.thread();
        thread.call = None;
        thread.registers.rax = result;
        // Linux skips a call with this number.
        thread.registers.orig_rax = u64::MAX;
    }

    fn log(&mut self, call: Call, outcome: Outcome) {
        let result = if let Outcome::Return(result) = outcome { result } else { 0 };
        for value in [self.now, self.current.0 as u64, call.number as u64, result] {
            self.record(value);
        }
        if let Some(trace) = &mut self.trace {
            let seconds = self.now / SECOND;
            let nanoseconds = self.now % SECOND;
            let Call { number, arguments, .. } = call;
            let written = writeln!(
                trace,
                "{seconds}.{nanoseconds:09} {} {:?} call {number} {arguments:x?} {outcome:x?} digest {:x}",
                self.current.0,
                self.current.name(),
                self.digest
            );
            must("write the trace", written);
        }
    }

    /// Lets the current thread run until it stops again or its process ends.
    fn resume(&mut self) {
        let tid = self.current;
        let now = self.now;
        let registers = &mut self.thread().registers;
        registers.gs_base = now;
        tid.set_registers(registers);
        loop {
            match spinning::run(tid, std::mem::take(&mut self.thread().spins)) {
                Some(Stop::Call) => return self.begin_call(),
                Some(Stop::Signal(libc::SIGSEGV)) if self.emulate_cycle_counter() => return,
                Some(Stop::Signal(signal)) => {
                    if !self.take_signal(signal) {
                        return;
                    }
                }
                Some(stop) => fail(format_args!("unexpected stop of {tid:?}: {stop:?}")),
                None => {
                    self.stopped(tid.registers());
                    self.thread().spins = true;
                    self.thread().yields += 8;
                    self.thread().stalled_until = self.now + self.pause();
                    return;
                }
            }
        }
    }

    /// Loads the registers of the current thread, which has stopped, and accounts for the time that it ran.
    pub(super) fn stopped(&mut self, registers: libc::user_regs_struct) {
        // Each reading of a clock has advanced the time in this register.
        let used = registers.gs_base - self.now + CALL_TIME;
        self.now += used;
        let thread = self.thread();
        thread.cpu_time += used;
        thread.registers = registers;
    }

    fn begin_call(&mut self) {
        let registers = self.current.registers();
        self.stopped(registers);
        self.calls += 1;
        let number = registers.orig_rax as libc::c_long;
        let arguments =
            [registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9];
        let shortage = &self.host().shortage;
        let probability = shortage.stall;
        let longest = shortage.stall_ms * MILLISECOND;
        let stall = if self.random.chance(probability) { self.random.below(longest) } else { 0 };
        let started = self.now + stall;
        let thread = self.thread();
        thread.stalled_until = started;
        thread.yields = if number == libc::SYS_sched_yield { thread.yields + 1 } else { 0 };
        thread.call = Some(Call { number, arguments, has_blocked: false, started });
    }

    /// Lets Linux execute or finish the current thread's call, and returns its result.
    pub(super) fn execute(&mut self) -> Result<u64, Errno> {
        self.current.trace(libc::PTRACE_SYSCALL, 0);
        match self.current.wait() {
            (_, Stop::Returned) => self.result(),
            (_, stop) => fail(format_args!("a system call ended with {stop:?}")),
        }
    }

    /// Lets Linux execute another call, with up to four arguments, in place of the current thread's call.
    pub(super) fn execute_instead(
        &mut self,
        number: libc::c_long,
        arguments: [u64; 4],
    ) -> Result<u64, Errno> {
        let mut registers = self.thread().registers;
        registers.orig_rax = number as u64;
        [registers.rdi, registers.rsi, registers.rdx, registers.r10] = arguments;
        self.current.set_registers(&registers);
        self.execute()
    }

    /// Returns the result of the call that Linux has just executed.
    pub(super) fn result(&self) -> Result<u64, Errno> {
        match self.current.registers().rax as i64 {
            error @ -4095..0 => Err(Errno(-error as i32)),
            result => Ok(result as u64),
        }
    }

    /// Returns how long the current thread rests when it yields or spins. The time grows while it keeps doing
    /// so, so that its wait costs few steps.
    fn pause(&mut self) -> Time {
        MICROSECOND << (self.thread().yields / 8).min(10)
    }

    /// Handles `sched_yield`.
    pub(super) fn yield_now(&mut self, call: Call) -> Handled {
        let until = call.started + self.pause();
        if self.now < until { Ok(Outcome::Block(until)) } else { OK }
    }
}
