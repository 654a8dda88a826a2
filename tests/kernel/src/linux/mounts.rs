//! The files that a simulation sees: the real machine's, read-only, and a `/tmp` of its own in memory.
//!
//! Every run therefore has the same paths and inode numbers, and leaves nothing behind.

use super::tracee::{checked, must};
use crate::FILES;
use std::ffi::CString;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// Mounts a file system of the type `source`, or binds the file `source`.
pub(super) fn mount(source: &str, target: &Path, flags: libc::c_ulong, options: &str) -> io::Result<()> {
    let source = CString::new(source)?;
    let target = CString::new(target.as_os_str().as_bytes())?;
    let options = CString::new(options)?;
    // SAFETY: all pointers are C strings.
    let result = unsafe {
        libc::mount(source.as_ptr(), target.as_ptr(), source.as_ptr(), flags, options.as_ptr().cast())
    };
    checked(result).map(drop)
}

/// Changes whether the mount at a path, and all below it, are read-only.
fn set_read_only(path: &Path, is_read_only: bool) -> io::Result<()> {
    const READ_ONLY: u64 = 1;
    let path = CString::new(path.as_os_str().as_bytes())?;
    // A `mount_attr`, which starts with the attributes to set and those to clear.
    let change = if is_read_only { [READ_ONLY, 0, 0, 0] } else { [0, READ_ONLY, 0, 0] };
    // SAFETY: `path` is a C string, and `change` has the given size.
    let result = unsafe {
        let size = size_of_val(&change);
        let change = change.as_ptr();
        libc::syscall(
            libc::SYS_mount_setattr,
            libc::AT_FDCWD,
            path.as_ptr(),
            libc::AT_RECURSIVE,
            change,
            size,
        )
    };
    checked(result).map(drop)
}

/// Returns a path for an open file, which works even if the file has been hidden, renamed or deleted.
pub(super) fn alias(file: &File) -> PathBuf {
    format!("/proc/self/fd/{}", file.as_raw_fd()).into()
}

/// Drops this namespace's copies of FUSE mounts, except those that hold one of the files. A copy would keep its file
/// system in use after the owner has unmounted it.
fn detach_fuse_mounts(files: &[(String, PathBuf)]) -> io::Result<()> {
    let needed: Vec<_> = files.iter().filter_map(|(_, path)| path.canonicalize().ok()).collect();
    for line in String::from_utf8_lossy(&fs::read("/proc/self/mounts")?).lines() {
        let [_, target, kind, ..] = line.split(' ').collect::<Vec<_>>()[..] else { continue };
        if kind.starts_with("fuse") && target != "/" && !needed.iter().any(|path| path.starts_with(target)) {
            let target = CString::new(target)?;
            // It fails in a user namespace, which does no harm to the simulation.
            // SAFETY: `target` is a C string.
            unsafe { libc::umount2(target.as_ptr(), libc::MNT_DETACH) };
        }
    }
    Ok(())
}

pub(super) fn mount_file_systems(named: &[(String, PathBuf)]) -> io::Result<()> {
    let open = |path: &Path| must(&format!("open {}", path.display()), File::open(path));
    let files: Vec<_> = named.iter().map(|(name, path)| (Path::new(FILES).join(name), open(path))).collect();
    mount("proc", Path::new("/proc"), 0, "")?;
    detach_fuse_mounts(named)?;
    set_read_only(Path::new("/"), true)?;
    set_read_only(Path::new("/proc"), false)?;
    mount("tmpfs", Path::new("/sys"), 0, "")?;
    mount("tmpfs", Path::new("/tmp"), 0, "size=4g,nr_inodes=1000000,mode=755")?;
    fs::create_dir(FILES)?;
    for (target, file) in files {
        let is_directory = file.metadata()?.is_dir();
        if is_directory {
            fs::create_dir(&target)?
        } else {
            fs::write(&target, "")?
        }
        mount(&alias(&file).to_string_lossy(), &target, libc::MS_BIND, "")?;
        set_read_only(&target, !is_directory)?;
    }
    std::env::set_current_dir("/tmp")
}

/// Copies the regular files below a directory, except those of `--file`.
pub(super) fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_file() {
            fs::copy(entry.path(), target)?;
        } else if entry.file_type()?.is_dir() && entry.path() != Path::new(FILES) {
            fs::create_dir_all(&target)?;
            copy_tree(&entry.path(), &target)?;
        }
    }
    Ok(())
}
