// Prints what a program sees in a container. Its first argument selects what it looks at.
#include <dirent.h>
#include <fcntl.h>
#include <grp.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

void show_settings(const char* word) {
  std::array<char, 100> directory{};
  const bool is_apart = getenv("OF_MACHINE") == nullptr && access("/usr/bin/env", F_OK) != 0;
  dprintf(1, "%s user=%u in=%s mode=%s home=%s deleted=%d apart=%d\n", word, getuid(),
          getcwd(directory.data(), directory.size()), getenv("MODE"), getenv("HOME"),
          access("old", F_OK) != 0, is_apart);
}

void keep_id_in_file() {
  const int file = open("/run/server.pid", O_RDWR | O_CREAT, 0644);
  const pid_t own = getpid();
  pid_t old = 0;
  if (read(file, &old, sizeof old) > 0 && kill(old, 0) == 0)
    dprintf(1, "already running as %d\n", old);
  if (pwrite(file, &own, sizeof own, 0) < 0) _exit(1);
}

void adopt_orphan() {
  if (fork() == 0) {
    if (fork() != 0) _exit(0);
    sleep(1);
    dprintf(1, "parent=%d\n", getppid());
    kill(1, SIGKILL);
    kill(1, SIGTERM);
    _exit(7);
  }
  for (int status = 0; wait(&status) > 0;) dprintf(1, "reaped %d\n", WEXITSTATUS(status));
  raise(SIGTERM);
  dprintf(1, "parent=%d group=%d session=%d\n", getppid(), getpgrp(), getsid(0));
}

void drop_privileges() {
  const gid_t group = 9;
  const bool has_dropped = setgroups(1, &group) == 0 && setgid(8) == 0 && setuid(7) == 0;
  std::array<int, 2> ends{};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data());
  ucred peer{};
  socklen_t size = sizeof peer;
  getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &size);
  dprintf(1, "dropped=%d back=%d groups=%d peer=%u:%u\n", has_dropped, setuid(0),
          setgroups(0, nullptr), peer.uid, peer.gid);
}

void start_slowly() {
  const uid_t user = getuid();
  for (int count = 0; count < 300 && access("/none", F_OK) != 0;) ++count;
  dprintf(1, "%u\n", user);
}

// The listing needs several calls, between which its entries disappear.
void remove_while_listing(const char* path) {
  int count = 0;
  DIR* const directory = opendir(path);
  while (const dirent* const entry = readdir(directory)) {
    if (unlinkat(dirfd(directory), entry->d_name, 0) == 0) ++count;
  }
  dprintf(1, "removed=%d empty=%d\n", count, rmdir(path) == 0);
}

// Unlike `mv`, it does not fall back to a copy.
int show_result(int result) {
  const char* const error = errno == EXDEV ? "EXDEV" : errno == EBUSY ? "EBUSY" : strerror(errno);
  dprintf(1, "%s\n", result == 0 ? "ok" : error);
  return 0;
}

// Apache gives its semaphore to the user of its workers.
void give_objects_away() {
  constexpr uid_t other = 33;
  semid_ds semaphore{};
  shmid_ds memory{};
  msqid_ds queue{};
  queue.msg_qbytes = 1024;
  for (ipc_perm* const each : {&semaphore.sem_perm, &memory.shm_perm, &queue.msg_perm}) {
    each->uid = each->gid = other;
    each->mode = 0640;
  }
  const int set = semget(IPC_PRIVATE, 1, 0600);
  show_result(semctl(set, 0, IPC_SET, &semaphore));
  show_result(shmctl(shmget(IPC_PRIVATE, 1, 0600), IPC_SET, &memory));
  show_result(msgctl(msgget(IPC_PRIVATE, 0600), IPC_SET, &queue));
  semaphore = {};
  semctl(set, 0, IPC_STAT, &semaphore);
  dprintf(1, "%u %o\n", semaphore.sem_perm.uid, semaphore.sem_perm.mode);
}

}  // namespace

int main(int count, char** words) {
  const auto is = [&](const char* name) { return count > 1 && strcmp(words[1], name) == 0; };
  if (is("exists")) return access(words[2], F_OK) != 0;
  if (is("rename")) return show_result(rename(words[2], words[3]));
  if (is("link")) return show_result(link(words[2], words[3]));
  if (is("objects")) give_objects_away();
  if (is("settings")) show_settings(words[count - 1]);
  if (is("id-file")) keep_id_in_file();
  if (is("orphan")) adopt_orphan();
  if (is("users")) drop_privileges();
  if (is("long-start")) start_slowly();
  if (is("remove")) remove_while_listing(words[2]);
  while (true) pause();
}
