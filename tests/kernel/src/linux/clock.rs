//! Virtual clocks.
//!
//! Programs read the clock too often to stop them each time. The kernel therefore passes the time to a thread
//! in its GS base register, which Linux programs do not use, and replaces the clock functions in the vDSO of
//! each process by code that reads and advances that register.

use super::state::{Call, Handled, Kernel, OK, Outcome, SECOND, Time};
use super::tracee::{Errno, Tid, fail, must};
use std::ffi::CStr;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::sync::LazyLock;

/// The true wall time at the start of every simulation: 2030-01-01, in nanoseconds since 1970.
pub(super) const START: u64 = 1_893_456_000 * SECOND;
/// The monotonic clock at the start of every simulation.
const UPTIME: Time = 1_000 * SECOND;

std::arch::global_asm!(
    ".pushsection .rodata",
    ".globl simulated_vdso, simulated_vdso_end",
    // The entry points are 16 bytes apart, in the order of `FUNCTIONS`.
    ".balign 16",
    "simulated_vdso:",
    "mov eax, {gettimeofday}; syscall; ret",
    ".balign 16",
    "mov eax, {time}; syscall; ret",
    ".balign 16",
    "mov eax, {getcpu}; syscall; ret",
    ".balign 16",
    "mov rax, -{enosys}; ret",
    ".balign 16",
    // clock_gettime(edi, rsi). The CPU clocks, 2 and 3, and all clocks above 7 need a system call.
    "cmp edi, 7; ja 2f",
    "lea eax, [rdi - 2]; cmp eax, 1; jbe 2f",
    // A reading takes 128 ns. Every 256th makes a system call, so that a thread that polls the clock stops.
    "rdgsbase rax; add rax, 128; wrgsbase rax",
    "test eax, 0x7f80; jz 2f",
    // The wall clocks are 0 and 5.
    "mov rcx, qword ptr [rip + 4f]",
    "test edi, edi; jz 3f",
    "cmp edi, 5; jz 3f",
    "movabs rcx, {uptime}",
    "3: add rax, rcx",
    "xor edx, edx; mov ecx, 1000000000; div rcx",
    "mov [rsi], rax; mov [rsi + 8], rdx",
    "xor eax, eax; ret",
    "2: mov eax, {clock_gettime}; syscall; ret",
    // The last eight bytes hold the host's wall time at the start of the simulation.
    "4: .quad 0",
    "simulated_vdso_end:",
    ".popsection",
    gettimeofday = const libc::SYS_gettimeofday,
    time = const libc::SYS_time,
    getcpu = const libc::SYS_getcpu,
    clock_gettime = const libc::SYS_clock_gettime,
    enosys = const libc::ENOSYS,
    uptime = const UPTIME,
);

unsafe extern "C" {
    static simulated_vdso: u8;
    static simulated_vdso_end: u8;
}

const FUNCTIONS: [&CStr; 5] =
    [c"__vdso_gettimeofday", c"__vdso_time", c"__vdso_getcpu", c"__vdso_getrandom", c"__vdso_clock_gettime"];

/// The machine's vDSO with the code above at its end, where no function is, and a jump at each function.
static VDSO: LazyLock<Vec<u8>> = LazyLock::new(|| {
    const JUMP: u8 = 0xe9;
    const JUMP_BYTES: usize = 5;
    let range = must("find the vDSO", vdso_range(Tid(std::process::id() as i32)));
    // SAFETY: both are readable memory of this process that never changes.
    let (mut image, code) = unsafe {
        let code = &raw const simulated_vdso;
        let code_bytes = (&raw const simulated_vdso_end).addr() - code.addr();
        let image = std::slice::from_raw_parts(range.start as *const u8, (range.end - range.start) as usize);
        (image.to_vec(), std::slice::from_raw_parts(code, code_bytes))
    };
    let code_start = image.len() - code.len();
    image[code_start..].copy_from_slice(code);
    // SAFETY: the name is a C string, and the library is already loaded.
    let library = unsafe { libc::dlopen(c"linux-vdso.so.1".as_ptr(), libc::RTLD_LAZY | libc::RTLD_NOLOAD) };
    if library.is_null() {
        fail("cannot open the vDSO");
    }
    for (index, name) in FUNCTIONS.iter().enumerate() {
        // SAFETY: `library` is a handle, and the name is a C string.
        let function = unsafe { libc::dlsym(library, name.as_ptr()) };
        if !function.is_null() {
            let at = function.addr() - range.start as usize;
            let distance = (code_start + 16 * index - (at + JUMP_BYTES)) as u32;
            image[at] = JUMP;
            image[at + 1..at + JUMP_BYTES].copy_from_slice(&distance.to_le_bytes());
        }
    }
    image
});

fn vdso_range(process: Tid) -> io::Result<std::ops::Range<u64>> {
    let maps = fs::read_to_string(format!("/proc/{}/maps", process.0))?;
    let line = maps.lines().find(|line| line.ends_with("[vdso]")).unwrap_or_default();
    let mut addresses = line.split(['-', ' ']).map_while(|number| u64::from_str_radix(number, 16).ok());
    let range = addresses.next().zip(addresses.next()).map(|(start, end)| start..end);
    range.ok_or_else(|| io::ErrorKind::NotFound.into())
}

impl Kernel {
    /// Gives a process the clocks of its host.
    pub(super) fn install_clock(&self, process: Tid) {
        let mut image = VDSO.clone();
        let offset_at = image.len() - size_of::<u64>();
        image[offset_at..].copy_from_slice(&self.wall_start(self.processes[process].host).to_le_bytes());
        let install = || {
            let memory = File::options().write(true).open(format!("/proc/{}/mem", process.0))?;
            memory.write_all_at(&image, vdso_range(process)?.start)
        };
        must("replace the vDSO", install());
    }

    fn wall_start(&self, host: usize) -> u64 {
        START.saturating_add_signed(self.hosts[host].clock_offset)
    }

    /// Returns what a clock of the current thread shows.
    pub(super) fn read_clock(&mut self, clock: libc::clockid_t) -> u64 {
        let host = self.process().host;
        let process = self.thread().process;
        match clock {
            libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE => self.wall_start(host) + self.now,
            libc::CLOCK_THREAD_CPUTIME_ID => {
                // Computing takes no virtual time, so a thread that measures its work is charged for some.
                self.thread().cpu_time += SECOND / 10_000;
                self.thread().cpu_time
            }
            libc::CLOCK_PROCESS_CPUTIME_ID => {
                self.threads_of(process).iter().map(|tid| self.threads[*tid].cpu_time).sum()
            }
            _ => UPTIME + self.now,
        }
    }

    /// Reads a `timespec`.
    pub(super) fn read_time(&self, address: u64) -> Result<Time, Errno> {
        let [seconds, nanoseconds] = self.current.read_value::<[u64; 2]>(address)?;
        Ok(seconds.saturating_mul(SECOND).saturating_add(nanoseconds))
    }

    /// Reads a `timespec`, and returns the time at which a clock shows it.
    pub(super) fn read_deadline(&mut self, clock: libc::clockid_t, address: u64) -> Result<Time, Errno> {
        Ok(self.read_time(address)?.saturating_sub(self.read_clock(clock) - self.now))
    }

    /// Writes a `timespec` or `timeval`, whose second field counts in `unit`, unless the address is null.
    pub(super) fn write_time(&self, address: u64, time: Time, unit: Time) -> Handled {
        if address != 0 {
            self.current.write_array(address, &[time / SECOND, time % SECOND / unit])?;
        }
        OK
    }

    /// Handles `clock_nanosleep`.
    pub(super) fn sleep(&mut self, call: Call) -> Handled {
        let [clock, flags, time, ..] = call.arguments;
        let until = if flags as i32 & libc::TIMER_ABSTIME == 0 {
            call.started.saturating_add(self.read_time(time)?)
        } else {
            self.read_deadline(clock as i32, time)?
        };
        if self.now < until { Ok(Outcome::Block(until)) } else { OK }
    }

    /// If the current thread has faulted at `rdtsc` or `rdtscp`, executes that instruction for it.
    pub(super) fn emulate_cycle_counter(&mut self) -> bool {
        let mut registers = self.current.registers();
        match self.current.read(registers.rip, 3).as_deref() {
            Ok([0x0f, 0x31, _]) => registers.rip += 2,
            Ok([0x0f, 0x01, 0xf9]) => {
                registers.rip += 3;
                registers.rcx = 0;
            }
            _ => return false,
        }
        let cycles = UPTIME + registers.gs_base;
        registers.rax = cycles & u64::from(u32::MAX);
        registers.rdx = cycles >> 32;
        self.stopped(registers);
        true
    }
}
