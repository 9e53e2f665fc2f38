// Preloaded into a process by slow-disk.ts. It delays calls for the files below SLOW_DISK_FOLDER, as the file
// SLOW_DISK_CONTROL says at the time: "HANG BYTES_PER_SECOND MILLISECONDS". HANG is 0, 1 for forced writes, or 2 for all.
// It creates the file SLOW_DISK_WITNESS when it delays a call.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
#define FILES 4096

static long unsynced[FILES];
/* The disk does one thing at a time. */
static pthread_mutex_t head = PTHREAD_MUTEX_INITIALIZER;

static int is_on_disk(int fd) {
  char link[32], path[4096];
  const char *folder = getenv("SLOW_DISK_FOLDER");
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  long length = readlink(link, path, sizeof path);
  return folder && fd < FILES && length >= (long)strlen(folder) && !memcmp(path, folder, strlen(folder));
}

static void witness(void) {
  int fd = open(getenv("SLOW_DISK_WITNESS"), O_CREAT | O_WRONLY, 0600);
  if (fd >= 0) close(fd);
}

static void delay(int is_forced, long bytes) {
  long hang = 0, rate = 0, ms = 0;
  for (;; usleep(20000)) {
    FILE *control = fopen(getenv("SLOW_DISK_CONTROL"), "r");
    if (!control) return;
    if (fscanf(control, "%ld %ld %ld", &hang, &rate, &ms) != 3) abort();
    fclose(control);
    if (hang < (is_forced ? 1 : 2)) break;
    witness();
  }
  if (!is_forced) return;
  if (ms || (rate && bytes)) witness();
  pthread_mutex_lock(&head);
  usleep(1000 * ms + (rate ? 1000000 * bytes / rate : 0));
  pthread_mutex_unlock(&head);
}

static void before_write(int fd, long bytes) {
  if (!is_on_disk(fd)) return;
  int is_forced = fcntl(fd, F_GETFL) & O_DSYNC;
  if (!is_forced) unsynced[fd] += bytes;
  delay(is_forced, bytes);
}

static void before_read(int fd) {
  if (is_on_disk(fd)) delay(0, 0);
}

static void before_sync(int fd) {
  if (!is_on_disk(fd)) return;
  delay(1, unsynced[fd]);
  unsynced[fd] = 0;
}

static long bytes_of(const struct iovec *parts, int count) {
  long bytes = 0;
  while (count-- > 0) bytes += parts[count].iov_len;
  return bytes;
}

#define WRAP(type, name, parameters, arguments, before) \
  type name parameters {                                \
    before;                                             \
    return REAL(name) arguments;                        \
  }

/* Which of these libuv calls depends on how it was built. */
WRAP(ssize_t, write, (int fd, const void *p, size_t n), (fd, p, n), before_write(fd, n))
WRAP(ssize_t, pwrite, (int fd, const void *p, size_t n, off_t at), (fd, p, n, at), before_write(fd, n))
WRAP(ssize_t, pwrite64, (int fd, const void *p, size_t n, off64_t at), (fd, p, n, at), before_write(fd, n))
WRAP(ssize_t, writev, (int fd, const struct iovec *p, int n), (fd, p, n), before_write(fd, bytes_of(p, n)))
WRAP(ssize_t, pwritev, (int fd, const struct iovec *p, int n, off_t at), (fd, p, n, at), before_write(fd, bytes_of(p, n)))
WRAP(ssize_t, pwritev64, (int fd, const struct iovec *p, int n, off64_t at), (fd, p, n, at), before_write(fd, bytes_of(p, n)))
WRAP(ssize_t, read, (int fd, void *p, size_t n), (fd, p, n), before_read(fd))
WRAP(ssize_t, pread, (int fd, void *p, size_t n, off_t at), (fd, p, n, at), before_read(fd))
WRAP(ssize_t, pread64, (int fd, void *p, size_t n, off64_t at), (fd, p, n, at), before_read(fd))
WRAP(int, fsync, (int fd), (fd), before_sync(fd))
WRAP(int, fdatasync, (int fd), (fd), before_sync(fd))
