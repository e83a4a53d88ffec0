// The list of the programs, and their helpers.
#include "uses.h"

static struct {
  const char* name;
  void (*function)(void);
} uses[200];
static int use_count;
static struct timespec began;
static pthread_t signalled;

volatile sig_atomic_t signals_taken;
siginfo_t last_signal;
char** program_arguments;

void add_use(const char* name, void (*function)(void)) {
  uses[use_count].name = name;
  uses[use_count++].function = function;
}

long result_of(long result) { return result == -1 ? -errno : result; }

long elapsed_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return ((now.tv_sec - began.tv_sec) * 1000000000L + now.tv_nsec - began.tv_nsec) / 1000000;
}

pthread_t start(void* (*function)(void*), long argument) {
  pthread_t thread;
  pthread_create(&thread, NULL, function, (void*)argument);
  return thread;
}

sigset_t* only(int signal) {
  static _Thread_local sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return &set;
}

void block(int signal) { pthread_sigmask(SIG_BLOCK, only(signal), NULL); }

int status_of(pid_t child) {
  int status = -1;
  return waitpid(child, &status, 0) == child ? status & ~WCOREFLAG : -1;
}

static void record(int signal, siginfo_t* info, void* context) {
  last_signal = *info;
  ++signals_taken;
}

void handle(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = record, .sa_flags = SA_SIGINFO | flags},
            NULL);
}

static void* send_signals(void* signal) {
  for (;;) usleep(20000), pthread_kill(signalled, (long)signal);
}

void keep_signalling(int signal) {
  signalled = pthread_self();
  start(send_signals, signal);
}

static void* write_later(void* descriptor) {
  usleep(50000);
  return (void*)write((long)descriptor, "x", 1);
}

void write_soon(int descriptor) { start(write_later, descriptor); }

int main(int count, char** arguments) {
  program_arguments = arguments;
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  clock_gettime(CLOCK_MONOTONIC, &began);
  for (int index = 0; index < use_count; ++index) {
    if (count == 1) puts(uses[index].name);
    if (count > 1 && strcmp(arguments[1], uses[index].name) == 0) uses[index].function();
  }
}
