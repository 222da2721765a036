// SPDX-License-Identifier: Apache-2.0
// Injects faults into a node process by intercepting libc calls. The process loads it with LD_PRELOAD.
//
// - Writes, fsyncs and reads fail or are delayed for files whose name matches a pattern.
// - Changes that a power failure would lose are recorded in a journal. power-cut.ts reads it and documents its format.
// - The wall clock is shifted. The monotonic clock and waits with a wall-clock deadline are not affected.
// - Connections to a loopback port are redirected to a proxy that can drop or delay them.
//
// FAULTS_FOLDER contains `control`, which control.ts writes while the process runs, `journal`, and `kept`, which holds links
// to deleted files. Only files under FAULTS_DISK are affected.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { OP_WRITE = 1, OP_SYNC = 2, OP_READ = 4 };
enum { LIE = -1 };

// The bytes of `control`; control.ts has the same offsets.
struct control {
  int64_t shift_ns;
  uint32_t operations;  // OP_…, or 0 while no file has a fault
  int32_t error;        // 0: the call succeeds, after the delay; LIE: it does nothing and succeeds
  uint32_t delay_ms;
  uint32_t hits;  // counted here
  char pattern[40];
  uint32_t routes;
  struct {
    uint16_t from, to;
  } route[64];
};

static struct control nothing;
static struct control *control = &nothing;
static int journal = -1;
static const char *disk = "";
static char kept[PATH_MAX];

#define REAL(name)                                            \
  static __typeof__(name) *real;                              \
  if (real == NULL) real = (__typeof__(real))dlsym(RTLD_NEXT, #name)

__attribute__((constructor)) static void load(void) {
  const char *folder = getenv("FAULTS_FOLDER");
  const char *root = getenv("FAULTS_DISK");
  if (folder == NULL || root == NULL) return;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/control", folder);
  int file = open(path, O_RDWR | O_CLOEXEC);
  if (file < 0) return;
  void *mapped = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED) return;
  snprintf(kept, sizeof kept, "%s/kept", folder);
  snprintf(path, sizeof path, "%s/journal", folder);
  journal = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
  disk = root;
  control = mapped;
}

// --- Files -----------------------------------------------------------------------------------------------------------

static int is_on_disk(const char *path) {
  size_t length = strlen(disk);
  return length > 0 && strncmp(path, disk, length) == 0 && (path[length] == '/' || path[length] == 0);
}

// Finds the path of an open file, or returns 0 when it is none of this disk.
static int path_of(int file, char path[PATH_MAX]) {
  char link[40];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  if (length <= 0) return 0;
  path[length] = 0;
  return is_on_disk(path);
}

// Makes a path absolute; libuv and RocksDB name files by absolute paths or relative to the working directory.
static int absolute(const char *path, char full[PATH_MAX]) {
  if (path[0] == '/') {
    snprintf(full, PATH_MAX, "%s", path);
  } else {
    char folder[PATH_MAX];
    if (getcwd(folder, sizeof folder) == NULL) return 0;
    if (snprintf(full, PATH_MAX, "%s/%s", folder, path) >= PATH_MAX) return 0;
  }
  return is_on_disk(full);
}

// Returns 1, with errno set, when the call has to fail; before that it takes its time.
static int is_faulty(const char *path, uint32_t operation) {
  if ((control->operations & operation) == 0) return 0;
  const char *name = strrchr(path, '/');
  if (fnmatch(control->pattern, name == NULL ? path : name + 1, 0) != 0) return 0;
  __atomic_add_fetch(&control->hits, 1, __ATOMIC_RELAXED);
  struct timespec delay = {control->delay_ms / 1000, control->delay_ms % 1000 * 1000000L};
  if (control->delay_ms > 0) nanosleep(&delay, NULL);
  if (control->error == 0) return 0;
  errno = control->error;
  return 1;
}

static int is_file_faulty(int file, uint32_t operation) {
  char path[PATH_MAX];
  if ((control->operations & operation) == 0) return 0;
  int before = errno;
  int faulty = path_of(file, path) && is_faulty(path, operation);
  if (!faulty) errno = before;
  return faulty;
}

// Adds a line to the journal in one write, so that lines of several threads do not mix.
__attribute__((format(printf, 1, 2))) static void note(const char *format, ...) {
  char line[3 * PATH_MAX];
  int before = errno;
  va_list values;
  va_start(values, format);
  int length = vsnprintf(line, sizeof line, format, values);
  va_end(values);
  REAL(write);
  if (length > 0 && real(journal, line, (size_t)length) != length) abort();
  errno = before;
}

static unsigned long folder_of(const char *path) {
  char folder[PATH_MAX];
  snprintf(folder, sizeof folder, "%s", path);
  char *end = strrchr(folder, '/');
  if (end != NULL) *end = 0;
  struct stat found;
  return stat(folder, &found) == 0 ? (unsigned long)found.st_ino : 0;
}

// Keeps the content of a file whose name is about to go, because the name is back after a power cut. Returns its number.
static unsigned keep(const char *path) {
  static unsigned count;
  char target[PATH_MAX + 80];
  unsigned number = __atomic_add_fetch(&count, 1, __ATOMIC_RELAXED);
  snprintf(target, sizeof target, "%s/%lu.%d.%u", kept, folder_of(path), (int)getpid(), number);
  return link(path, target) == 0 ? number : 0;
}

// Discards the saved state of a directory whose entries are now durable.
static void forget_kept(unsigned long folder) {
  char prefix[40];
  int length = snprintf(prefix, sizeof prefix, "%lu.", folder);
  DIR *files = opendir(kept);
  if (files == NULL) return;
  for (struct dirent *entry; (entry = readdir(files)) != NULL;) {
    if (strncmp(entry->d_name, prefix, (size_t)length) != 0) continue;
    char path[PATH_MAX + 260];
    snprintf(path, sizeof path, "%s/%s", kept, entry->d_name);
    REAL(unlink);
    real(path);
  }
  closedir(files);
}

static int sync_file(int file, int (*real)(int)) {
  char path[PATH_MAX];
  struct stat found;
  if (journal < 0 || !path_of(file, path) || fstat(file, &found) != 0) return real(file);
  if (is_faulty(path, OP_SYNC)) return errno == LIE ? 0 : -1;
  // The size of before: what other threads write meanwhile may not be on disk.
  int result = real(file);
  if (result != 0) return result;
  unsigned long inode = (unsigned long)found.st_ino;
  if (S_ISDIR(found.st_mode)) {
    note("folder\t%lu\n", inode);
    forget_kept(inode);
  } else {
    note("sync\t%lu\t%lld\n", inode, (long long)found.st_size);
  }
  return result;
}

int fsync(int file) {
  REAL(fsync);
  return sync_file(file, real);
}

int fdatasync(int file) {
  REAL(fdatasync);
  return sync_file(file, real);
}

ssize_t write(int file, const void *bytes, size_t count) {
  REAL(write);
  return is_file_faulty(file, OP_WRITE) ? -1 : real(file, bytes, count);
}

ssize_t writev(int file, const struct iovec *parts, int count) {
  REAL(writev);
  return is_file_faulty(file, OP_WRITE) ? -1 : real(file, parts, count);
}

// A power cut cannot be simulated for overwritten bytes, so the journal records them.
static void note_overwritten(int file, off_t offset) {
  char path[PATH_MAX];
  struct stat found;
  if (journal < 0 || !path_of(file, path) || fstat(file, &found) != 0) return;
  if (offset < found.st_size) note("over\t%lu\t%lld\n", (unsigned long)found.st_ino, (long long)offset);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off_t offset) {
  REAL(pwrite64);
  if (is_file_faulty(file, OP_WRITE)) return -1;
  note_overwritten(file, offset);
  return real(file, bytes, count, offset);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) { return pwrite64(file, bytes, count, offset); }

ssize_t pread64(int file, void *bytes, size_t count, off_t offset) {
  REAL(pread64);
  return is_file_faulty(file, OP_READ) ? -1 : real(file, bytes, count, offset);
}

ssize_t pread(int file, void *bytes, size_t count, off_t offset) { return pread64(file, bytes, count, offset); }

static int open_file(int folder, const char *path, int flags, mode_t mode) {
  REAL(openat);
  char full[PATH_MAX];
  if ((flags & O_CREAT) == 0 || folder != AT_FDCWD || !absolute(path, full)) return real(folder, path, flags, mode);
  struct stat found;
  int is_new = lstat(full, &found) != 0;
  if (is_new && is_faulty(full, OP_WRITE)) return -1;
  int file = real(folder, path, flags, mode);
  if (file >= 0 && is_new && journal >= 0 && fstat(file, &found) == 0)
    note("create\t%lu\t%lu\t%s\n", folder_of(full), (unsigned long)found.st_ino, full);
  return file;
}

#define MODE_OF(flags)                  \
  mode_t mode = 0;                      \
  if ((flags & (O_CREAT | O_TMPFILE)) != 0) { \
    va_list values;                     \
    va_start(values, flags);            \
    mode = va_arg(values, mode_t);      \
    va_end(values);                     \
  }

int open(const char *path, int flags, ...) {
  MODE_OF(flags)
  return open_file(AT_FDCWD, path, flags, mode);
}

int open64(const char *path, int flags, ...) {
  MODE_OF(flags)
  return open_file(AT_FDCWD, path, flags, mode);
}

int openat(int folder, const char *path, int flags, ...) {
  MODE_OF(flags)
  return open_file(folder, path, flags, mode);
}

int mkdir(const char *path, mode_t mode) {
  REAL(mkdir);
  char full[PATH_MAX];
  int is_tracked = journal >= 0 && absolute(path, full);
  int result = real(path, mode);
  struct stat found;
  if (is_tracked && result == 0 && stat(full, &found) == 0)
    note("create\t%lu\t%lu\t%s\n", folder_of(full), (unsigned long)found.st_ino, full);
  return result;
}

int rename(const char *from, const char *to) {
  REAL(rename);
  char source[PATH_MAX], target[PATH_MAX];
  if (journal < 0 || !absolute(from, source) || !absolute(to, target)) return real(from, to);
  if (is_faulty(target, OP_WRITE)) return -1;
  unsigned number = keep(target);
  int result = real(from, to);
  if (result == 0) note("rename\t%lu\t%d.%u\t%s\t%s\n", folder_of(target), (int)getpid(), number, source, target);
  return result;
}

int unlink(const char *path) {
  REAL(unlink);
  char full[PATH_MAX];
  if (journal < 0 || !absolute(path, full)) return real(path);
  unsigned number = keep(full);
  int result = real(path);
  if (result == 0) note("remove\t%lu\t%d.%u\t%s\n", folder_of(full), (int)getpid(), number, full);
  return result;
}

// --- Clock -----------------------------------------------------------------------------------------------------------

static struct timespec shifted(struct timespec time, int64_t by_ns) {
  int64_t ns = time.tv_sec * 1000000000LL + time.tv_nsec + by_ns;
  return (struct timespec){ns / 1000000000LL, ns % 1000000000LL};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  REAL(clock_gettime);
  int result = real(clock, time);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) *time = shifted(*time, control->shift_ns);
  return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  (void)zone;
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result != NULL) *result = now.tv_sec;
  return now.tv_sec;
}

// Waits of the wall clock end at a time that the process computed from the shifted clock. Only times of the wall clock are
// this large: the monotonic one counts from the start of the machine.
static struct timespec unshifted(const struct timespec *until) {
  return until->tv_sec > 1000000000 ? shifted(*until, -control->shift_ns) : *until;
}

int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until) {
  static __typeof__(pthread_cond_timedwait) *real;
  // On x86-64, libc has an older function of this name with another layout of the condition.
  if (real == NULL) real = (__typeof__(real))dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
  if (real == NULL) real = (__typeof__(real))dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  struct timespec real_until = unshifted(until);
  return real(condition, mutex, &real_until);
}

int pthread_cond_clockwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, clockid_t clock,
                           const struct timespec *restrict until) {
  REAL(pthread_cond_clockwait);
  struct timespec real_until = unshifted(until);
  return real(condition, mutex, clock, &real_until);
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict until) {
  REAL(sem_timedwait);
  struct timespec real_until = unshifted(until);
  return real(semaphore, &real_until);
}

// --- Network ---------------------------------------------------------------------------------------------------------

int connect(int socket, const struct sockaddr *address, socklen_t length) {
  REAL(connect);
  struct sockaddr_in routed;
  if (address->sa_family != AF_INET || length < sizeof routed) return real(socket, address, length);
  memcpy(&routed, address, sizeof routed);
  for (uint32_t i = 0; i < control->routes && ntohl(routed.sin_addr.s_addr) == INADDR_LOOPBACK; i++) {
    if (ntohs(routed.sin_port) != control->route[i].from) continue;
    routed.sin_port = htons(control->route[i].to);
    return real(socket, (const struct sockaddr *)&routed, sizeof routed);
  }
  return real(socket, address, length);
}
