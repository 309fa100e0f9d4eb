// A library for LD_PRELOAD that gives the file system the quirk that the file FULL_DISK_CONTROL names.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/un.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static int has(const char *quirk) {
  char name[64] = {0};
  int fd = open(getenv("FULL_DISK_CONTROL"), O_RDONLY | O_CLOEXEC);
  read(fd, name, sizeof name - 1);
  close(fd);
  return strcmp(name, quirk) == 0;
}

static int fails(const char *quirk, int code) { return has(quirk) && (errno = code); }

static void hang(void) {
  for (int n = 0; n < 1200 && has("hung"); n++) usleep(100000);
}

// Every second deletion or rename fails.
static int is_held(void) {
  static int calls;
  return fails("held files", EPERM) && __atomic_add_fetch(&calls, 1, __ATOMIC_SEQ_CST) % 2;
}

int fdatasync(int fd) { return hang(), REAL(fdatasync)(fd); }
ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t at) { return hang(), REAL(pwrite64)(fd, bytes, length, at); }
int rename(const char *from, const char *to) {
  // Node.js saves its compile cache even before it kills itself, and that cache is not on the disk under test.
  if (strstr(to, getenv("NODE_COMPILE_CACHE"))) return REAL(rename)(from, to);
  return hang(), is_held() ? -1 : REAL(rename)(from, to);
}
int unlink(const char *path) { return is_held() || fails("no deletions", EPERM) ? -1 : REAL(unlink)(path); }
int link(const char *from, const char *to) { return fails("no hard links", EPERM) ? -1 : REAL(link)(from, to); }
int flock(int fd, int operation) { return fails("no file locks", ENOLCK) ? -1 : REAL(flock)(fd, operation); }

int statfs64(const char *path, struct statfs64 *space) {
  int result = fails("no statfs", ENOSYS) ? -1 : REAL(statfs64)(path, space);
  if (result == 0 && has("block size 0")) space->f_bsize = space->f_frsize = 0;
  return result;
}

int fsync(int fd) {
  struct stat file;
  return fstat(fd, &file) == 0 && S_ISDIR(file.st_mode) && fails("no directory fsync", EINVAL) ? -1 : REAL(fsync)(fd);
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  return address.__sockaddr_un__->sun_family == AF_UNIX && fails("no sockets", EPERM) ? -1 : REAL(bind)(fd, address, length);
}
