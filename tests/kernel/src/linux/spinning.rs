//! Finds threads that spin on a lock, which would never let its holder run.
//!
//! A real timer interrupts a thread that has made no system call for a while, and the kernel then follows it
//! instruction by instruction. It spins if its registers repeat. Such a thread makes no progress, so the moment
//! of the interruption has no effect on the execution. Any other thread goes on as if nothing had happened.

use super::tracee::{Stop, Tid, fail};
use libc::user_regs_struct;

/// The real microseconds between two ticks of the timer.
const TICK_MICROSECONDS: i64 = 2_000;
/// The ticks after which a thread that neither stops nor spins counts as stuck: about two minutes.
const TICKS_LIMIT: usize = 1 << 16;
/// The fewest and the most instructions that are examined at a time. A step costs more than a system call.
const STEPS: (usize, usize) = (8, 2_000);
/// The length of the `syscall` instruction.
pub(super) const SYSCALL_BYTES: u64 = 2;

/// Starts or stops the real timer, which also interrupts the kernel's own system calls.
pub(super) fn set_timer(ticks: bool) {
    extern "C" fn tick(_: libc::c_int) {}
    let period = libc::timeval { tv_sec: 0, tv_usec: if ticks { TICK_MICROSECONDS } else { 0 } };
    // SAFETY: the handler does nothing, and zeros are an action without flags, which interrupts a wait.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = tick as *const () as usize;
        libc::sigaction(libc::SIGALRM, &raw const action, std::ptr::null_mut());
        let timer = libc::itimerval { it_interval: period, it_value: period };
        libc::setitimer(libc::ITIMER_REAL, &raw const timer, std::ptr::null_mut());
    }
}

/// Lets a thread run until it stops, or returns `None` if it spins. `did_spin` tells whether it was spinning
/// when it last ran.
pub(super) fn run(tid: Tid, did_spin: bool) -> Option<Stop> {
    let mut steps = did_spin.then_some(STEPS.0);
    let mut ticks = 0_usize;
    loop {
        if let Some(steps) = steps {
            // A second, longer look guards against a loop whose progress the registers do not show.
            let is_known = ticks == 0;
            match follow(tid, steps).and_then(|spins| Ok(spins && (is_known || follow(tid, 8 * steps)?))) {
                Ok(true) => return None,
                Ok(false) => {}
                Err(stop) => return Some(stop),
            }
        }
        tid.trace(libc::PTRACE_CONT, 0);
        // The intervals double, so that long computations are seldom disturbed.
        for _ in 0..ticks.max(2) {
            if let Some((_, stop)) = tid.wait_for_tick() {
                return Some(stop);
            }
            ticks += 1;
        }
        if ticks >= TICKS_LIMIT {
            fail(format_args!("thread {} ({}) runs forever without a system call", tid.0, tid.name()));
        }
        if let Some(stop) = interrupt(tid) {
            return Some(stop);
        }
        steps = Some((2 * ticks).clamp(STEPS.0, STEPS.1));
    }
}

/// Stops a running thread. Returns the stop that the thread had reached by itself, if that needs handling.
fn interrupt(tid: Tid) -> Option<Stop> {
    // SAFETY: it takes no pointer.
    unsafe { libc::syscall(libc::SYS_tkill, tid.0, libc::SIGSTOP) };
    let mut own_stop = None;
    loop {
        match tid.wait().1 {
            Stop::Signal(libc::SIGSTOP) => return own_stop,
            // Undo the call. The thread makes it again when it continues.
            Stop::Call => {
                let mut registers = tid.registers();
                registers.rip -= SYSCALL_BYTES;
                registers.rax = registers.orig_rax;
                registers.orig_rax = u64::MAX;
                tid.set_registers(&registers);
            }
            stop @ Stop::Ended(_) => return Some(stop),
            stop if own_stop.is_none() => own_stop = Some(stop),
            _ => fail("two signals arrived while a thread was being interrupted"),
        }
        // The thread takes our signal before it executes another instruction.
        tid.trace(libc::PTRACE_CONT, 0);
    }
}

/// Executes single instructions, and returns whether the registers repeat, or the stop that came first. A thread
/// that spins is left at the same point of its loop, wherever it was interrupted.
fn follow(tid: Tid, steps: usize) -> Result<bool, Stop> {
    let step = || {
        tid.trace(libc::PTRACE_SINGLESTEP, 0);
        match tid.wait().1 {
            Stop::Signal(libc::SIGTRAP) => Ok(state(&tid.registers())),
            stop => Err(stop),
        }
    };
    let states = std::iter::repeat_with(step).take(steps).collect::<Result<Vec<_>, _>>()?;
    let Some(period) = (1..=steps / 2).find(|period| states[*period..] == states[..steps - period]) else {
        return Ok(false);
    };
    let smallest = states.iter().min();
    for _ in 0..period {
        if Some(&step()?) == smallest {
            return Ok(true);
        }
    }
    Ok(false)
}

const fn state(all: &user_regs_struct) -> [u64; 18] {
    [
        all.rip,
        all.rsp,
        all.rbp,
        all.rax,
        all.rbx,
        all.rcx,
        all.rdx,
        all.rsi,
        all.rdi,
        all.r8,
        all.r9,
        all.r10,
        all.r11,
        all.r12,
        all.r13,
        all.r14,
        all.r15,
        all.gs_base,
    ]
}
