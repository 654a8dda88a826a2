//! Creates the simulation's namespaces and its first process.
//!
//! In its own PID namespace, every run has the same process ids, and Linux kills all processes when the kernel
//! exits.

use super::calls::{UNTRACED, UNTRACED_IF};
use super::mounts::{alias, copy_tree, mount, mount_file_systems};
use super::spinning;
use super::state::{Kernel, SECOND};
use super::tracee::{Stop, Tid, checked, fail, must};
use crate::control::FIRST_HOST;
use crate::{DIGEST_LINE, KERNEL_FAILED, Options, UNAVAILABLE};
use libc::{c_ulong, seccomp_data, sock_filter};
use std::fs::{self, File};
use std::io;
use std::mem::offset_of;
use std::net::Ipv4Addr;
use std::os::fd::AsRawFd;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode};

/// The bit in `AT_HWCAP2` that allows programs to read and write the GS base register.
const HWCAP2_FSGSBASE: c_ulong = 2;

pub(crate) fn run(options: &Options) -> ExitCode {
    // Files that are opened later are read-only.
    let trace = options.trace.as_ref().map(|path| must("create the trace", File::create(path)));
    let keep = options.keep.as_ref().map(|path| fs::create_dir_all(path).and_then(|()| File::open(path)));
    let keep = keep.map(|directory| must("create the directory for --keep", directory));
    if let Err(error) = set_limits() {
        eprintln!("skipped: {error}");
        return ExitCode::from(UNAVAILABLE);
    }
    if let Err(error) = enter_namespaces() {
        eprintln!("skipped: the simulator needs root or unprivileged user namespaces, and FSGSBASE: {error}");
        return ExitCode::from(UNAVAILABLE);
    }
    // This comes after the namespaces, because a change of credentials cancels it.
    die_with_parent();
    let Some(kernel) = fork() else { std::process::exit(simulate(options, trace, keep).into()) };
    match kernel.wait().1 {
        Stop::Ended(status) => ExitCode::from(status),
        _ => ExitCode::from(KERNEL_FAILED),
    }
}

/// Gives every simulation the same resource limits.
fn set_limits() -> Result<(), String> {
    for (resource, limit, command) in [
        (libc::RLIMIT_NOFILE, 16_384, "ulimit -n 16384"),
        (libc::RLIMIT_STACK, 8 << 20, "ulimit -s 8192"),
        (libc::RLIMIT_FSIZE, libc::RLIM_INFINITY, "ulimit -f unlimited"),
        (libc::RLIMIT_CORE, 0, "ulimit -c 0"),
    ] {
        // SAFETY: the pointer is to a local value of the right type.
        checked(unsafe { libc::setrlimit(resource, &libc::rlimit { rlim_cur: limit, rlim_max: limit }) })
            .map_err(|error| format!("the simulator needs a hard limit that allows `{command}`: {error}"))?;
    }
    Ok(())
}

fn enter_namespaces() -> io::Result<()> {
    // SAFETY: these calls take no pointers.
    let (user, group, features) =
        unsafe { (libc::geteuid(), libc::getegid(), libc::getauxval(libc::AT_HWCAP2)) };
    if features & HWCAP2_FSGSBASE == 0 {
        return Err(io::ErrorKind::Unsupported.into());
    }
    let as_root = if user == 0 { 0 } else { libc::CLONE_NEWUSER };
    // SAFETY: it takes no pointer.
    checked(unsafe { libc::unshare(as_root | libc::CLONE_NEWNS | libc::CLONE_NEWPID) })?;
    if user != 0 {
        fs::write("/proc/self/setgroups", "deny")?;
        fs::write("/proc/self/uid_map", format!("0 {user} 1"))?;
        fs::write("/proc/self/gid_map", format!("0 {group} 1"))?;
    }
    mount("none", Path::new("/"), libc::MS_REC | libc::MS_PRIVATE, "")
}

/// Returns the child's id in the parent, and `None` in the child, which dies with its parent.
fn fork() -> Option<Tid> {
    // SAFETY: the process has one thread.
    let child = must("fork", checked(unsafe { libc::fork() }));
    if child == 0 {
        die_with_parent();
    }
    (child != 0).then_some(Tid(child))
}

fn die_with_parent() {
    // SAFETY: it takes no pointer.
    unsafe { libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL) };
}

/// Runs the kernel as the first process of the PID namespace, and returns the exit status.
fn simulate(options: &Options, trace: Option<File>, keep: Option<File>) -> u8 {
    must("mount the file systems", mount_file_systems(&options.files));
    must("prepare the process", prepare(options.cpu));
    let Some(first) = fork() else {
        fail(format_args!("cannot start {:?}: {}", options.command, start(options)))
    };
    first.wait();
    let events = libc::PTRACE_O_TRACESECCOMP | libc::PTRACE_O_TRACESYSGOOD | libc::PTRACE_O_TRACEEXEC;
    let children = libc::PTRACE_O_TRACECLONE | libc::PTRACE_O_TRACEFORK | libc::PTRACE_O_TRACEVFORK;
    first.trace(libc::PTRACE_SETOPTIONS, (events | children) as usize);
    spinning::set_timer(true);

    let mut kernel = Kernel::new(options.seed, first, trace);
    kernel.add_host(FIRST_HOST, Ipv4Addr::new(127, 1, 0, 1), 2);
    kernel.add_process(first, 0);
    for descriptor in 0..3 {
        let id = kernel.adopt(descriptor, 0);
        kernel.install(descriptor, id);
    }
    let status = kernel.run(options.limit.saturating_mul(SECOND));
    spinning::set_timer(false);
    if let Some(directory) = keep {
        must("keep the files", copy_tree(Path::new("/tmp"), &alias(&directory)));
    }
    let status = status.unwrap_or_else(|why| fail(why));
    let seconds = kernel.now as f64 / SECOND as f64;
    eprintln!(
        "{DIGEST_LINE}{:016x}: {} system calls in {seconds:.3} virtual seconds",
        kernel.digest, kernel.calls
    );
    status
}

/// Sets what all processes inherit. They run on one processor, because handing over is much faster there.
fn prepare(cpu: Option<usize>) -> io::Result<()> {
    // If the real machine runs out of memory, the simulation goes first.
    fs::write("/proc/self/oom_score_adj", "1000")?;
    let nothing = File::open("/dev/null")?;
    // SAFETY: the pointers are to local values of the right types, and an empty set is all zeros.
    unsafe {
        let mut processors: libc::cpu_set_t = std::mem::zeroed();
        libc::CPU_SET(cpu.unwrap_or_else(|| libc::sched_getcpu() as usize), &mut processors);
        checked(libc::sched_setaffinity(0, size_of_val(&processors), &raw const processors))?;
        // Most processes end before a huge page has repaid the time that it takes to clear it.
        checked(libc::prctl(libc::PR_SET_THP_DISABLE, 1_usize, 0_usize, 0_usize, 0_usize))?;
        // The signals of the real terminal go to the caller's group.
        checked(libc::setpgid(0, 0))?;
        libc::umask(0o022);
        checked(libc::dup2(nothing.as_raw_fd(), 0)).map(drop)
    }
}

/// Turns this process into the first simulated one. It returns only if that fails.
fn start(options: &Options) -> io::Error {
    let mut command = Command::new(&options.command[0]);
    command.args(&options.command[1..]).env_clear();
    let mut instructions = filter();
    let filter = libc::sock_fprog { len: instructions.len() as u16, filter: instructions.as_mut_ptr() };
    // SAFETY: the only pointer is to `filter`, and no descriptor above 2 is used afterwards.
    let trace_self = || unsafe {
        for signal in 1..=libc::SIGSYS {
            libc::signal(signal, libc::SIG_DFL);
        }
        checked(libc::syscall(libc::SYS_close_range, 3, u32::MAX, 0))?;
        checked(libc::personality(libc::ADDR_NO_RANDOMIZE as c_ulong))?;
        checked(libc::ptrace(libc::PTRACE_TRACEME, 0, 0_usize, 0_usize))?;
        checked(libc::raise(libc::SIGSTOP))?;
        checked(libc::prctl(libc::PR_SET_TSC, libc::PR_TSC_SIGSEGV))?;
        checked(libc::prctl(libc::PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))?;
        let flags = libc::SECCOMP_FILTER_FLAG_SPEC_ALLOW;
        checked(libc::syscall(libc::SYS_seccomp, libc::SECCOMP_SET_MODE_FILTER, flags, &raw const filter))
    };
    trace_self().err().unwrap_or_else(|| command.exec())
}

/// Returns a seccomp program that stops a thread at every traced system call.
fn filter() -> Vec<sock_filter> {
    let instruction = |code: u32, k: u32| sock_filter { code: code as u16, jt: 0, jf: 0, k };
    let load = |offset: usize| instruction(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, offset as u32);
    let skip_unless = |value: u32, count: u8| sock_filter {
        jf: count,
        ..instruction(libc::BPF_JMP | libc::BPF_JEQ, value)
    };
    let allow = instruction(libc::BPF_RET, libc::SECCOMP_RET_ALLOW);
    let trace = instruction(libc::BPF_RET, libc::SECCOMP_RET_TRACE);

    let mut program = vec![load(offset_of!(seccomp_data, nr))];
    for number in UNTRACED {
        program.extend([skip_unless(*number as u32, 1), allow]);
    }
    for (number, index, value, mask) in UNTRACED_IF {
        let argument = load(offset_of!(seccomp_data, args) + index * size_of::<u64>());
        let test =
            [argument, instruction(libc::BPF_ALU | libc::BPF_AND, mask), skip_unless(value, 1), allow, trace];
        program.push(skip_unless(number as u32, test.len() as u8));
        program.extend(test);
    }
    program.push(trace);
    program
}
