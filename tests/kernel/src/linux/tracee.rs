//! The registers and memory of a traced thread, and the errors of the kernel.

use crate::KERNEL_FAILED;
use libc::{c_int, c_uint, c_void, user_regs_struct};
use std::fmt::Display;
use std::io;
use std::mem::MaybeUninit;
use std::os::fd::{FromRawFd, OwnedFd};

/// Ends the simulation, because it cannot go on correctly. Linux then kills all simulated processes.
pub(super) fn fail(why: impl Display) -> ! {
    eprintln!("the simulated kernel failed: {why}");
    std::process::exit(KERNEL_FAILED.into())
}

/// Unwraps the result of an operation without which the simulation cannot go on.
pub(super) fn must<T>(what: &str, result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| fail(format_args!("cannot {what}: {error}")))
}

/// Converts the result of a C function that returns -1 and sets `errno`.
pub(super) fn checked<T: PartialEq + From<i8>>(result: T) -> io::Result<T> {
    if result == T::from(-1) { Err(io::Error::last_os_error()) } else { Ok(result) }
}

/// The error of a simulated system call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Errno(pub(super) c_int);

impl From<io::Error> for Errno {
    fn from(error: io::Error) -> Self {
        Self(error.raw_os_error().unwrap_or(libc::EIO))
    }
}

/// A C type without padding, for which every bit pattern is valid.
///
/// # Safety
/// The type must be as described.
pub(super) unsafe trait Plain: Copy {}

macro_rules! plain {
    ($($name:ty),*) => {
        // SAFETY: on x86-64, these consist of integers without gaps.
        $(unsafe impl Plain for $name {})*
    };
}
plain!(u32, i32, u64, [i32; 2], [u64; 2], libc::epoll_event, libc::pollfd, libc::sockaddr_in);

/// Why a thread has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    /// It is about to make a system call.
    Call,
    /// Linux has finished its system call.
    Returned,
    /// It has created a thread or process.
    Cloned,
    /// It has replaced its program.
    Executed,
    Signal(c_int),
    /// It has ended with this exit status, or with 128 plus the signal that killed it.
    Ended(u8),
}

/// A traced thread, by its id in the simulation's PID namespace. A process has the id of its first thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Tid(pub(super) libc::pid_t);

impl Tid {
    /// Stands for all threads in [`Tid::wait`].
    pub(super) const ANY: Self = Self(-1);

    pub(super) fn trace(self, request: c_uint, data: usize) {
        // SAFETY: the callers in this file pass a valid pointer where the request needs one.
        let result = unsafe { libc::ptrace(request, self.0, 0_usize, data) };
        must("control a thread", checked(result));
    }

    pub(super) fn registers(self) -> user_regs_struct {
        let mut registers = MaybeUninit::<user_regs_struct>::uninit();
        self.trace(libc::PTRACE_GETREGS, registers.as_mut_ptr() as usize);
        // SAFETY: `ptrace` has filled it.
        unsafe { registers.assume_init() }
    }

    pub(super) fn set_registers(self, registers: &user_regs_struct) {
        self.trace(libc::PTRACE_SETREGS, std::ptr::from_ref(registers) as usize);
    }

    /// Returns the id of the thread or process that this thread has just created.
    pub(super) fn child(self) -> Self {
        let mut message = 0_u64;
        self.trace(libc::PTRACE_GETEVENTMSG, &raw mut message as usize);
        Self(message as libc::pid_t)
    }

    /// Waits until the thread stops or ends.
    pub(super) fn wait(self) -> (Self, Stop) {
        loop {
            if let Some(event) = self.wait_for_tick() {
                return event;
            }
        }
    }

    /// Waits like [`Self::wait`], but at most until the real timer ticks.
    pub(super) fn wait_for_tick(self) -> Option<(Self, Stop)> {
        let mut status = 0;
        // SAFETY: `status` is a valid pointer.
        match checked(unsafe { libc::waitpid(self.0, &raw mut status, libc::__WALL) }) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => None,
            result => Some((Self(must("wait for a thread", result)), decode(status))),
        }
    }

    pub(super) fn name(self) -> String {
        std::fs::read_to_string(format!("/proc/{}/comm", self.0)).unwrap_or_default().trim().to_owned()
    }

    /// Returns a `pidfd` for the process with this id.
    pub(super) fn open(self) -> io::Result<OwnedFd> {
        // SAFETY: it takes no pointer, and returns a new descriptor.
        Ok(unsafe { OwnedFd::from_raw_fd(checked(libc::syscall(libc::SYS_pidfd_open, self.0, 0))? as i32) })
    }

    pub(super) fn signal(self, signal: c_int) {
        // SAFETY: it takes no pointer.
        must("send a signal", checked(unsafe { libc::kill(self.0, signal) }));
    }

    pub(super) fn read(self, address: u64, length: usize) -> Result<Vec<u8>, Errno> {
        let mut bytes = vec![0_u8; length];
        let local = libc::iovec { iov_base: bytes.as_mut_ptr().cast(), iov_len: length };
        let remote = libc::iovec { iov_base: address as *mut c_void, iov_len: length };
        // SAFETY: `local` describes `bytes`.
        let count = unsafe { libc::process_vm_readv(self.0, &raw const local, 1, &raw const remote, 1, 0) };
        if count == length as isize { Ok(bytes) } else { Err(Errno(libc::EFAULT)) }
    }

    pub(super) fn write(self, address: u64, bytes: &[u8]) -> Result<(), Errno> {
        if bytes.is_empty() {
            return Ok(());
        }
        let local = libc::iovec { iov_base: bytes.as_ptr().cast_mut().cast(), iov_len: bytes.len() };
        let remote = libc::iovec { iov_base: address as *mut c_void, iov_len: bytes.len() };
        // SAFETY: `local` describes `bytes`, which are only read.
        let count = unsafe { libc::process_vm_writev(self.0, &raw const local, 1, &raw const remote, 1, 0) };
        if count == bytes.len() as isize { Ok(()) } else { Err(Errno(libc::EFAULT)) }
    }

    pub(super) fn read_value<T: Plain>(self, address: u64) -> Result<T, Errno> {
        let bytes = self.read(address, size_of::<T>())?;
        // SAFETY: there are enough bytes, and any are valid for a `Plain` type.
        Ok(unsafe { bytes.as_ptr().cast::<T>().read_unaligned() })
    }

    pub(super) fn read_array<T: Plain>(self, address: u64, count: u64) -> Result<Vec<T>, Errno> {
        let bytes = self.read(address, size_of::<T>() * count as usize)?;
        // SAFETY: as in `read_value`.
        let value = |chunk: &[u8]| unsafe { chunk.as_ptr().cast::<T>().read_unaligned() };
        Ok(bytes.chunks_exact(size_of::<T>()).map(value).collect())
    }

    pub(super) fn write_array<T: Plain>(self, address: u64, values: &[T]) -> Result<(), Errno> {
        // SAFETY: a `Plain` type has no uninitialised bytes.
        self.write(address, unsafe {
            std::slice::from_raw_parts(values.as_ptr().cast(), size_of_val(values))
        })
    }

    /// Reads a C string, in pieces that do not cross the end of a page.
    pub(super) fn read_text(self, mut address: u64) -> Result<String, Errno> {
        const PIECE: u64 = 256;
        let mut text = Vec::new();
        loop {
            let piece = self.read(address, (PIECE - address % PIECE) as usize)?;
            text.extend(piece.iter().take_while(|byte| **byte != 0));
            if piece.contains(&0) {
                return Ok(String::from_utf8_lossy(&text).into_owned());
            }
            address += piece.len() as u64;
        }
    }
}

fn decode(status: c_int) -> Stop {
    if libc::WIFEXITED(status) {
        return Stop::Ended(libc::WEXITSTATUS(status) as u8);
    }
    if libc::WIFSIGNALED(status) {
        return Stop::Ended(128 + libc::WTERMSIG(status) as u8);
    }
    match status >> 16 {
        libc::PTRACE_EVENT_SECCOMP => Stop::Call,
        libc::PTRACE_EVENT_EXEC => Stop::Executed,
        libc::PTRACE_EVENT_CLONE | libc::PTRACE_EVENT_FORK | libc::PTRACE_EVENT_VFORK => Stop::Cloned,
        _ if libc::WSTOPSIG(status) == libc::SIGTRAP | 0x80 => Stop::Returned,
        _ => Stop::Signal(libc::WSTOPSIG(status)),
    }
}
