// A preloaded library that stands in for the clocks, disk, memory, network and hypervisor of
// one agent. Files in the directory $BRUIT_TEST_HOST control it; host.py writes them.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define REAL(function) ((__typeof__(function)*)dlsym(RTLD_NEXT, #function))

static int controls = -1;

// A control is a symbolic link to a number, because one call replaces or reads that.
static long control(const char* name) {
  const int saved = errno;
  char text[32] = "";
  const long value = readlinkat(controls, name, text, sizeof text - 1) > 0 ? atol(text) : 0;
  errno = saved;
  return value;
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = REAL(clock_gettime)(clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += control("clock_offset");
  if (clock == CLOCK_BOOTTIME) time->tv_sec += control("resumed_seconds");
  if (clock == CLOCK_MONOTONIC) time->tv_sec -= control("suspended_seconds");
  return result;
}

static void record(const char* name, long number) {
  const int file = openat(controls, name, O_WRONLY | O_APPEND | O_CREAT, 0600);
  dprintf(file, "%ld\n", number);
  close(file);
}

// Reads the name of an open file into 4,096 bytes of zeros, and returns whether it has one.
static int read_path(int file, char* path) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  return readlink(link, path, 4095) > 0;
}

// Returns whether the sync succeeds. The record of subscriptions has a control of its own.
static int begin_sync(int file) {
  char path[4096] = "";
  if (read_path(file, path) && strstr(path, "/subscriptions") != NULL) {
    if (control("record_hangs")) (void)!symlinkat("1", controls, "record_waits");
    while (control("record_hangs")) usleep(10000);
    return 1;
  }
  if (control("disk_hangs")) (void)!symlinkat("1", controls, "sync_waits");
  while (control("disk_hangs")) usleep(10000);
  record("syncs", file);
  const int fails = control("syncs_fail") != 0;
  if (fails) errno = control("has_quota") ? EDQUOT : EIO;
  return !fails;
}

int fsync(int file) { return begin_sync(file) ? REAL(fsync)(file) : -1; }

int fdatasync(int file) { return begin_sync(file) ? REAL(fdatasync)(file) : -1; }

// With "send_microseconds", each write to a socket takes that long, and each turn of the event loop
// that has such writes records their number.
static _Thread_local long sends_of_turn = 0;

ssize_t send(int socket, const void* bytes, size_t size, int flags) {
  const long delay = control("send_microseconds");
  if (delay > 0) {
    ++sends_of_turn;
    usleep((useconds_t)delay);
  }
  return REAL(send)(socket, bytes, size, flags);
}

int epoll_wait(int poller, struct epoll_event* events, int events_max, int timeout) {
  if (sends_of_turn > 0) record("sends", sends_of_turn);
  sends_of_turn = 0;
  return REAL(epoll_wait)(poller, events, events_max, timeout);
}

// Returns the size of all files in the directory of `file`.
static long directory_bytes(int file) {
  char path[4096] = "";
  DIR* directory = read_path(file, path) ? opendir(dirname(path)) : NULL;
  if (directory == NULL) abort();
  long bytes = 0;
  struct stat status;
  for (const struct dirent* entry; (entry = readdir(directory)) != NULL;) {
    const int found = fstatat(dirfd(directory), entry->d_name, &status, 0) == 0;
    if (found && S_ISREG(status.st_mode)) bytes += status.st_size;
  }
  closedir(directory);
  return bytes;
}

// Only the journal writes at offsets. With "disk_is_full" even overwriting fails, as on a
// copy-on-write file system. With "disk_bytes" the data directory has a disk of that size.
// With "writes_hang" nothing reaches the file, so a kill loses the transaction.
// With "has_quota" the failures of writes and syncs are those of a quota.
static int is_disk_full(int file, long end) {
  while (control("writes_hang")) usleep(1000);
  const long disk_bytes = control("disk_bytes");
  struct stat status;
  const long growth = disk_bytes > 0 && fstat(file, &status) == 0 ? end - status.st_size : 0;
  const int is_full =
      control("disk_is_full") || (growth > 0 && directory_bytes(file) + growth > disk_bytes);
  if (is_full) errno = control("has_quota") ? EDQUOT : ENOSPC;
  return is_full;
}

ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  return is_disk_full(file, offset + (long)size) ? -1 : REAL(pwrite)(file, bytes, size, offset);
}

ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t offset) {
  return is_disk_full(file, offset + (long)size) ? -1 : REAL(pwrite64)(file, bytes, size, offset);
}

// With "no_reserved_pages" the agent is in a container that may use none of the host's huge pages.
// The kernel would grant the mapping, and send the signal at the first access.
void* mmap(void* address, size_t size, int protection, int flags, int file, off_t offset) {
  if ((flags & MAP_HUGETLB) != 0 && control("no_reserved_pages")) raise(SIGBUS);
  return (void*)syscall(SYS_mmap, address, size, protection, flags, file, offset);
}

static int list_members(const char* port, const struct addrinfo* hints, struct addrinfo** found) {
  const int error = REAL(getaddrinfo)("127.0.0.2", port, hints, found);
  if (error != 0) return error;
  while (*found != NULL) found = &(*found)->ai_next;
  return REAL(getaddrinfo)("127.0.0.3", port, hints, found);
}

// Every name below .test is loopback, and members.test has two such addresses. A lookup waits while
// the control of its name is set.
int getaddrinfo(const char* name, const char* port, const struct addrinfo* hints,
                struct addrinfo** found) {
  if (name != NULL && strstr(name, ".test") != NULL) {
    const int lookups = openat(controls, "lookups", O_WRONLY | O_APPEND | O_CREAT, 0600);
    dprintf(lookups, "%s\n", name);
    close(lookups);
    while (control(name)) usleep(10000);
    if (strcmp(name, "members.test") == 0) return list_members(port, hints, found);
    name = "127.0.0.1";
  }
  return REAL(getaddrinfo)(name, port, hints, found);
}

// A snapshot is a fork that waits until it is resumed. It ends if its test does.
static void take_snapshot(int signal_number) {
  (void)signal_number;
  if (fork() != 0) return;
  char pid[32];
  snprintf(pid, sizeof pid, "%d", getpid());
  if (symlinkat(pid, controls, "snapshot") != 0) _exit(1);
  while (!control("snapshot_runs")) {
    if (!control("snapshot")) _exit(1);
    usleep(10000);
  }
}

__attribute__((constructor)) static void start(void) {
  controls = open(getenv("BRUIT_TEST_HOST"), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  signal(SIGUSR2, take_snapshot);
}
