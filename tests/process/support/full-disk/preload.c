// A library for LD_PRELOAD that fails calls with ENOSPC if they can need disk space under FULL_DISK_ROOT. Unlike a mock
// of node:fs, it also covers the I/O thread, LevelDB and child processes, with one counter for all of them.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/un.h>
#include <unistd.h>

// The content of the file FULL_DISK_CONTROL. Calls `first` to `last` fail.
static struct { int count, first, last, scope; } *control;
// Which calls count: every write, only writes that need new blocks, or only statfs, which then reports little space.
enum { WRITES, ALLOCATIONS, RESERVE };
static const char *root;

#define REAL(name) ({ static __typeof__(&name) real; real ? real : (real = dlsym(RTLD_NEXT, #name)); })

__attribute__((constructor)) static void load(void) {
  int fd = REAL(open64)(getenv("FULL_DISK_CONTROL"), O_RDWR);
  control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  close(fd);
  root = getenv("FULL_DISK_ROOT");
}

enum { FITS, FILLS_DISK, FAILS };

static int count_call(const char *path) {
  if (root == NULL || strncmp(path, root, strlen(root)) != 0) return FITS;
  int call = __atomic_add_fetch(&control->count, 1, __ATOMIC_SEQ_CST);
  if (call < control->first || call > control->last) return FITS;
  errno = ENOSPC;
  return call == control->first && call < control->last ? FILLS_DISK : FAILS;
}

static int on_path(const char *path) { return control && control->scope == RESERVE ? FITS : count_call(path); }

// `end` is the position at which the write ends.
static int on_fd(int fd, off64_t end) {
  struct stat64 file;
  if (root == NULL || control->first == 0) return FITS;
  if (control->scope == ALLOCATIONS && fstat64(fd, &file) == 0 && end <= file.st_size) return FITS;
  char link[32], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) < 0 ? FITS : on_path(path);
}

static int on_create(const char *path) { return access(path, F_OK) == 0 ? FITS : on_path(path); }

// The write that fills the disk is cut short.
ssize_t write(int fd, const void *bytes, size_t length) {
  int result = on_fd(fd, lseek64(fd, 0, SEEK_CUR) + length);
  return result == FAILS || (result && length < 2) ? -1 : REAL(write)(fd, bytes, result ? length / 2 : length);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t at) {
  int result = on_fd(fd, at + length);
  return result == FAILS || (result && length < 2) ? -1 : REAL(pwrite64)(fd, bytes, result ? length / 2 : length, at);
}

int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  return (flags & O_CREAT) && on_create(path) ? -1 : REAL(open64)(path, flags & ~O_DSYNC, mode);
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  const struct sockaddr_un *local = address.__sockaddr_un__;
  return local->sun_family == AF_UNIX && on_create(local->sun_path) ? -1 : REAL(bind)(fd, address, length);
}

int mkdir(const char *path, mode_t mode) { return on_create(path) ? -1 : REAL(mkdir)(path, mode); }
int rename(const char *from, const char *to) { return on_create(to) ? -1 : REAL(rename)(from, to); }
int link(const char *from, const char *to) { return on_create(to) ? -1 : REAL(link)(from, to); }
// No test cuts the power, so a successful sync has nothing to do.
int fsync(int fd) { return on_fd(fd, 0) ? -1 : 0; }
int fdatasync(int fd) { return on_fd(fd, 0) ? -1 : 0; }

// `level` then accepts terms and votes, but no entries.
int statfs64(const char *path, struct statfs64 *space) {
  int result = REAL(statfs64)(path, space);
  if (result == 0 && control->scope == RESERVE && count_call(path)) space->f_bavail = (100 << 20) / space->f_bsize;
  return result;
}

// LevelDB writes through stdio, whose system calls cannot be intercepted.
FILE *fopen64(const char *path, const char *mode) {
  return mode[0] != 'r' && on_create(path) ? NULL : REAL(fopen64)(path, mode);
}

int fflush_unlocked(FILE *file) {
  size_t pending = __fpending(file);
  int result = pending == 0 ? FITS : on_fd(fileno(file), ftello64(file));
  if (result == FITS) return REAL(fflush_unlocked)(file);
  if (result == FILLS_DISK) REAL(write)(fileno(file), file->_IO_write_base, pending / 2);
  __fpurge(file);
  errno = ENOSPC;
  return EOF;
}
