/* Preloaded into NFS-Ganesha by nfs_servers.py.
 *
 * Ganesha's VFS backend calls fsync for COMMIT and for stable writes, but not for CREATE or MKDIR, and it has no option
 * for that. With SYNC_NAMES defined, this library syncs each new file and directory before Ganesha replies. It does not
 * sync the parent as well, because on ext4, XFS and Btrfs the fsync of a new inode also makes its name durable.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Ganesha does not start unless it can register with rpcbind, and it first removes the entries of any other NFS server
 * there. The client is given the ports, so these two functions of libntirpc do nothing. */
bool svc_reg() { return true; }
bool rpcb_unset() { return true; }

/* On a machine whose only IPv6 address is ::1, Ganesha 4.3 ignores an IPv4 Bind_addr and listens on all addresses. */
int bind(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
    if (address.__sockaddr__->sa_family != AF_INET6) return syscall(SYS_bind, socket, address.__sockaddr__, length);
    struct sockaddr_in6 loopback = *address.__sockaddr_in6__;
    inet_pton(AF_INET6, "::ffff:127.0.0.1", &loopback.sin6_addr);
    return syscall(SYS_bind, socket, &loopback, sizeof loopback);
}

#ifdef SYNC_NAMES
/* Ganesha loads its backend with RTLD_DEEPBIND, with which the backend would not call the two functions below. */
void *dlopen(const char *path, int flags) {
    void *(*original)(const char *, int) = dlsym(RTLD_NEXT, "dlopen");
    return original(path, flags & ~RTLD_DEEPBIND);
}

int openat64(int directory, const char *name, int flags, ...) {
    mode_t mode = 0;
    if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE) {
        va_list rest;
        va_start(rest, flags);
        mode = va_arg(rest, mode_t);
        va_end(rest);
    }
    int file = syscall(SYS_openat, directory, name, flags | O_LARGEFILE, mode);
    if (file >= 0 && (flags & O_CREAT) && fsync(file) != 0) abort();
    return file;
}

int mkdirat(int directory, const char *name, mode_t mode) {
    if (syscall(SYS_mkdirat, directory, name, mode) != 0) return -1;
    int created = openat64(directory, name, O_RDONLY | O_DIRECTORY);
    if (created < 0 || fsync(created) != 0) abort();
    return close(created);
}
#endif
