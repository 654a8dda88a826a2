//! The table of system calls. A call that is not listed ends the simulation, because it might let chance in.

// The C library's names for the calls are not upper case.
#![allow(non_upper_case_globals)]

use super::descriptors::Object;
use super::polling::Epoll;
use super::state::{Call, Handled, Kernel, MICROSECOND, OK, Outcome, SECOND};
use super::tracee::{Errno, fail};
use crate::control::SYSTEM_CALL;
use libc::*;
use std::mem::offset_of;

/// The calls that Linux executes without stopping the thread. They never wait, and their results depend only
/// on earlier calls.
#[rustfmt::skip]
pub(super) const UNTRACED: &[c_long] = &[
    SYS_madvise, SYS_munmap, SYS_mprotect, SYS_mremap, SYS_brk,
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sigaltstack, SYS_tgkill,
    SYS_set_robust_list, SYS_set_tid_address, SYS_arch_prctl, SYS_prlimit64, SYS_getrlimit, SYS_uname,
    SYS_gettid, SYS_getpid, SYS_getppid, SYS_getpgrp, SYS_getpgid, SYS_setpgid, SYS_setsid,
    SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getgroups, SYS_umask,
    SYS_lseek, SYS_readlink, SYS_readlinkat, SYS_getcwd, SYS_chdir, SYS_fchdir,
    SYS_access, SYS_faccessat, SYS_faccessat2, SYS_statfs, SYS_fstatfs, SYS_fadvise64, SYS_utimensat,
    SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown, SYS_fchownat,
];

/// The calls that are untraced only with a certain argument. Each has its number, the index of that argument, its
/// value, and the mask of the bits that count.
pub(super) const UNTRACED_IF: [(c_long, usize, u32, u32); 3] = [
    (SYS_ioctl, 1, FIONBIO as u32, u32::MAX),
    (SYS_mmap, 3, 0, MAP_ANONYMOUS as u32),
    (SYS_prctl, 0, PR_SET_NAME as u32, u32::MAX),
];

impl Kernel {
    pub(super) fn handle(&mut self, call: Call) -> Handled {
        let handlers = [Self::thread_call, Self::stream_call, Self::file_call, Self::machine_call];
        handlers.iter().find_map(|handler| handler(self, call).transpose()).unwrap_or_else(|| {
            fail(format_args!("system call {} of {} is not supported", call.number, self.current.name()))
        })
    }

    fn thread_call(&mut self, call: Call) -> Result<Option<Outcome>, Errno> {
        let [first, second, _, fourth, ..] = call.arguments;
        let handled = match call.number {
            SYS_futex => self.futex(call),
            SYS_sched_yield => self.yield_now(call),
            SYS_clock_nanosleep => self.sleep(call),
            SYS_nanosleep => {
                self.sleep(Call { arguments: [CLOCK_MONOTONIC as u64, 0, first, 0, 0, 0], ..call })
            }
            SYS_clone => self.clone(first as i32, fourth),
            SYS_vfork => self.clone(CLONE_VFORK, 0),
            SYS_execve => self.execute_program(),
            SYS_exit => self.exit_thread(),
            SYS_exit_group => self.exit_process(),
            SYS_wait4 => self.wait_for_child(call),
            SYS_kill => self.kill(first as i32, second as i32),
            SYS_prctl => self.control_process(first as i32, second as i32),
            // Programs fall back to older calls.
            SYS_clone3 | SYS_rseq | SYS_pidfd_open | SYS_close_range | SYS_sendfile | SYS_splice => {
                Err(Errno(ENOSYS))
            }
            _ => return Ok(None),
        };
        handled.map(Some)
    }

    fn stream_call(&mut self, call: Call) -> Result<Option<Outcome>, Errno> {
        let [first, second, third, fourth, ..] = call.arguments;
        let tid = self.current;
        let message = || {
            let [vectors, count] = tid.read_value(second + offset_of!(msghdr, msg_iov) as u64)?;
            tid.read_array(vectors, count)
        };
        let handled = match call.number {
            SYS_read | SYS_pread64 => self.read(call, &vec![[second, third]], 0),
            SYS_readv => self.read(call, &tid.read_array(second, third)?, 0),
            SYS_recvfrom => self.read(call, &vec![[second, third]], fourth as i32),
            SYS_write | SYS_pwrite64 => self.write(call, &vec![[second, third]], 0),
            SYS_writev => self.write(call, &tid.read_array(second, third)?, 0),
            SYS_sendto => self.write(call, &vec![[second, third]], fourth as i32),
            SYS_sendmsg => self.write(call, &message()?, third as i32),
            SYS_epoll_wait | SYS_epoll_pwait => self.wait_epoll(call),
            SYS_epoll_ctl => self.control_epoll(call),
            SYS_epoll_create1 => self.create(Object::Epoll(Epoll::default()), first as i32),
            SYS_poll | SYS_ppoll => self.poll(call),
            SYS_eventfd2 => self.create(Object::Counter(first), second as i32),
            SYS_pipe2 => self.create_pair(first, second as i32),
            SYS_socketpair => self.create_pair(fourth, second as i32),
            SYS_socket => self.create_socket(first as i32, second as i32),
            SYS_bind | SYS_listen | SYS_accept4 | SYS_connect | SYS_shutdown | SYS_getsockname
            | SYS_getpeername | SYS_setsockopt | SYS_getsockopt => self.socket_call(call),
            SYS_close => Ok(self.close(first as i32)),
            SYS_dup | SYS_dup2 | SYS_dup3 => self.duplicate(first),
            SYS_fcntl => self.control_descriptor(call),
            SYS_ioctl => self.control_device(first, second),
            _ => return Ok(None),
        };
        handled.map(Some)
    }

    fn file_call(&mut self, call: Call) -> Result<Option<Outcome>, Errno> {
        let [first, second, third, _, fifth, _] = call.arguments;
        let handled = match call.number {
            SYS_open => self.open(first, second as i32),
            SYS_openat => self.open(second, third as i32),
            SYS_fsync | SYS_fdatasync => self.sync_file(call),
            // It makes nothing durable.
            SYS_sync_file_range => OK,
            SYS_copy_file_range => self.copy_file(call),
            SYS_ftruncate | SYS_fallocate => self.resize_file(call),
            // Interrupting the thread to see whether it spins could cut the listing short.
            SYS_getdents64 => self.execute().map(Outcome::Return),
            SYS_flock => self.lock_file(first, second),
            SYS_stat | SYS_lstat | SYS_fstat => self.status(call, second),
            SYS_newfstatat => self.status(call, third),
            SYS_statx => self.status(call, fifth),
            SYS_mkdir | SYS_rmdir | SYS_unlink | SYS_rename | SYS_link | SYS_symlink | SYS_symlinkat => {
                self.change_directory(first)
            }
            SYS_mkdirat | SYS_unlinkat | SYS_renameat | SYS_renameat2 | SYS_linkat => {
                self.change_directory(second)
            }
            _ => return Ok(None),
        };
        handled.map(Some)
    }

    fn machine_call(&mut self, call: Call) -> Result<Option<Outcome>, Errno> {
        let [first, second, third, ..] = call.arguments;
        let handled = match call.number {
            SYS_clock_gettime => {
                let time = self.read_clock(first as i32);
                self.write_time(second, time, 1)
            }
            SYS_gettimeofday => {
                let time = self.read_clock(CLOCK_REALTIME);
                self.write_time(first, time, MICROSECOND)
            }
            SYS_time => {
                let seconds = self.read_clock(CLOCK_REALTIME) / SECOND;
                if first != 0 {
                    self.current.write_array(first, &[seconds])?;
                }
                Ok(Outcome::Return(seconds))
            }
            SYS_getrandom => {
                let bytes = self.process().entropy.bytes(second as usize);
                self.scatter(&vec![[first, second]], &bytes)
            }
            // Only anonymous mappings are traced.
            SYS_mmap if self.host().shortage.memory => Err(Errno(ENOMEM)),
            SYS_mmap => Ok(Outcome::Pass),
            SYS_sysinfo => self.system_information(first),
            SYS_sched_getaffinity => self.processors(third),
            SYS_getrusage => self.write_zeros(second, size_of::<rusage>()),
            SYS_getcpu => {
                self.write_zeros(first, size_of::<u32>()).and(self.write_zeros(second, size_of::<u32>()))
            }
            // Linux returns 20 for the default priority.
            SYS_getpriority => Ok(Outcome::Return(20)),
            SYS_setpriority => OK,
            SYSTEM_CALL => self.control(call),
            _ => return Ok(None),
        };
        handled.map(Some)
    }
}
