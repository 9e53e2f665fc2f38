// Preloaded by odd-disks.slow.test.ts.
// HIDES_RENAMED: as on a Windows drive under WSL 2, a file that is renamed while open answers ENOENT until it is closed.
// QUOTA_FLAG: while this file exists, a write that needs a new block fails with EDQUOT.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
#define FILES 256
#define BLOCK 4096

/* The inodes of the hidden files, by their descriptors. */
static _Atomic ino_t hidden[FILES];

static int fail(int number) {
  errno = number;
  return -1;
}

static ino_t inode_of(int fd, const char *path) {
  struct stat file;
  return fstatat(fd, path, &file, AT_EMPTY_PATH) == 0 && S_ISREG(file.st_mode) ? file.st_ino : 0;
}

static int is_hidden(ino_t inode) {
  int fd = 0;
  while (fd < FILES && hidden[fd] != inode) fd++;
  return inode && fd < FILES;
}

int rename(const char *from, const char *to) {
  ino_t inode = getenv("HIDES_RENAMED") ? inode_of(AT_FDCWD, from) : 0;
  for (int fd = 0; inode && fd < FILES; fd++)
    if (inode_of(fd, "") == inode) hidden[fd] = inode;
  return REAL(rename)(from, to);
}

int open64(const char *path, int flags, ...) {
  va_list list;
  va_start(list, flags);
  int mode = va_arg(list, int);
  va_end(list);
  return is_hidden(inode_of(AT_FDCWD, path)) ? fail(ENOENT) : REAL(open64)(path, flags, mode);
}

/* libuv makes `statx` and `close` through this. */
long syscall(long number, ...) {
  static long (*next)(long, ...);
  if (!next) next = REAL(syscall);
  long word[6];
  va_list list;
  va_start(list, number);
  for (int at = 0; at < 6; at++) word[at] = va_arg(list, long);
  va_end(list);
  int fd = word[0];
  if (number == SYS_close && fd >= 0 && fd < FILES) hidden[fd] = 0;
  if (number == SYS_statx && is_hidden(inode_of(fd, (char *)word[1]))) return fail(ENOENT);
  return next(number, word[0], word[1], word[2], word[3], word[4], word[5]);
}

static int exceeds_quota(int fd, off_t end) {
  const char *flag = getenv("QUOTA_FLAG");
  struct stat file;
  if (!flag || access(flag, F_OK) != 0 || fstat(fd, &file) != 0) return 0;
  return S_ISREG(file.st_mode) && (end + BLOCK - 1) / BLOCK > (file.st_size + BLOCK - 1) / BLOCK;
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t at) {
  return exceeds_quota(fd, at + count) ? fail(EDQUOT) : REAL(pwrite64)(fd, bytes, count, at);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  static ssize_t (*next)(int, const void *, size_t);
  if (!next) next = REAL(write);
  return exceeds_quota(fd, lseek(fd, 0, SEEK_CUR) + count) ? fail(EDQUOT) : next(fd, bytes, count);
}

/* Some builds of Node.js, such as that of conda-forge, call them by these names. */
int open(const char *, int, ...) __attribute__((alias("open64")));
ssize_t pwrite(int, const void *, size_t, off_t) __attribute__((alias("pwrite64")));
