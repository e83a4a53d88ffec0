// The registers, the counter and the other features of the processor.
#include "uses.h"

#include <sys/auxv.h>
#include <sys/prctl.h>

typedef unsigned long long Word;

#ifdef __x86_64__

static Word counter(void) { return __builtin_ia32_rdtsc(); }
// No instruction reports it. This is its value in virtual time.
static Word counter_frequency(void) { return 1000000000; }

// Makes a system call with three arguments, and counts the registers that it should have kept.
static int changed_registers(long number, long* result, Word first, Word second, Word third) {
  register Word a __asm__("rdi") = first, b __asm__("rsi") = second, c __asm__("rdx") = third;
  register Word d __asm__("r10") = 10, e __asm__("r8") = 8, f __asm__("r9") = 9;
  __asm__ volatile("syscall"
                   : "+a"(number), "+r"(a), "+r"(b), "+r"(c), "+r"(d), "+r"(e), "+r"(f)
                   :
                   : "rcx", "r11", "memory");
  *result = number;
  return (a != first) + (b != second) + (c != third) + (d != 10) + (e != 8) + (f != 9);
}

#else

static Word counter(void) {
  Word ticks;
  __asm__ volatile("isb; mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

static Word counter_frequency(void) {
  Word hertz;
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(hertz));
  return hertz;
}

// While ptrace has stopped a thread at the end of a call, it shows a flag in place of x7.
static int changed_registers(long number, long* result, Word first, Word second, Word third) {
  register Word a __asm__("x0") = first, b __asm__("x1") = second, c __asm__("x2") = third;
  register Word d __asm__("x3") = 3, e __asm__("x4") = 4, f __asm__("x5") = 5;
  register Word g __asm__("x6") = 6, h __asm__("x7") = 7, i __asm__("x8") = number;
  __asm__ volatile("svc #0"
                   : "+r"(a), "+r"(b), "+r"(c), "+r"(d), "+r"(e), "+r"(f), "+r"(g), "+r"(h), "+r"(i)
                   :
                   : "memory");
  *result = a;
  return (b != second) + (c != third) + (d != 3) + (e != 4) + (f != 5) + (g != 6) + (h != 7) +
         (i != number);
}

// Prints whether the program is offered RNDR, and what pointer authentication adds to an address.
USE(virtual_random_features) {
  const Word has_rndr = 1 << 16;
  register Word address __asm__("x17") = 0x1000, context __asm__("x16") = 0;
  __asm__ volatile("hint #8" : "+r"(address) : "r"(context));  // pacia1716
  const Word signature = address ^ 0x1000;
  dprintf(1, "%d %llx\n", (getauxval(AT_HWCAP2) & has_rndr) != 0, signature);
}

#endif

static void show_call(long number, Word first, Word second, Word third) {
  long result = 0;
  SHOW(changed_registers(number, &result, first, second, third));
  SHOW(result);
}

static void* write_after_signals(void* descriptor) {
  while (signals_taken < 3) usleep(10000);
  return (void*)write((long)descriptor, "x", 1);
}

// The sandbox answers the first call, runs another in place of the second, and adds a call of its
// own to the third. The kernel restarts the last one several times.
USE(calls_keep_the_registers) {
  int ends[2];
  char byte = 0;
  pipe(ends);
  show_call(SYS_nanosleep, (Word)MS(1), 0, 0);
  write_soon(ends[1]);
  show_call(SYS_read, ends[0], (Word)&byte, 1);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  show_call(SYS_setuid, getuid(), 1, 2);
  handle(SIGUSR1, SA_RESTART);
  keep_signalling(SIGUSR1);
  start(write_after_signals, ends[1]);
  show_call(SYS_read, ends[0], (Word)&byte, 1);
}

// The sandbox ignores the signal, and reports it.
USE(virtual_stop_during_a_read) {
  int ends[2];
  char byte = 0;
  pipe(ends);
  const pid_t child = fork();
  if (child == 0) show_call(SYS_read, ends[0], (Word)&byte, 1), _exit(0);
  for (int step = 0; step < 2; ++step) usleep(20000), kill(child, step == 0 ? SIGSTOP : SIGCONT);
  write_soon(ends[1]);
  SHOW(status_of(child));
}

static unsigned char long_text[2500000];

static void* count_right_bytes(void* descriptor) {
  static unsigned char piece[sizeof long_text];
  long right = 0;
  for (long at = 0, size; (size = read((long)descriptor, piece, sizeof piece)) > 0; at += size) {
    if (memcmp(piece, long_text + at, size) == 0) right += size;
  }
  return (void*)right;
}

// The filter lets a write to stderr pass, so this one blocks unseen until it is interrupted.
USE(virtual_interrupted_write) {
  int ends[2];
  void* right = NULL;
  for (size_t at = 0; at < sizeof long_text; ++at) long_text[at] = at % 251;
  pipe(ends);
  dup2(ends[1], 2);
  close(ends[1]);
  const pthread_t reader = start(count_right_bytes, ends[0]);
  show_call(SYS_write, 2, (Word)long_text, sizeof long_text);
  close(2);
  pthread_join(reader, &right);
  SHOW(right);
}

static void* time_a_sleep(void* unused) {
  const Word first = counter();
  sleep(1);
  dprintf(1, "%llu ms\n", (counter() - first) * 1000 / counter_frequency());
  return NULL;
}

// On arm64, exec clears the setting that makes the counter fault.
USE(virtual_counter) {
  time_a_sleep(NULL);
  if (program_arguments[2] != NULL) return;
  pthread_join(start(time_a_sleep, 0), NULL);
  const pid_t child = fork();
  if (child == 0) time_a_sleep(NULL), _exit(0);
  status_of(child);
  execl(program_arguments[0], program_arguments[0], program_arguments[1], "once", NULL);
}

static int is_blocked(int signal) {
  sigset_t mask;
  sigprocmask(SIG_BLOCK, NULL, &mask);
  return sigismember(&mask, signal);
}

USE(counter_keeps_the_signal_mask) {
  const Word first = counter();
  SHOW(is_blocked(SIGSEGV));
  block(SIGSEGV);
  block(SIGTRAP);
  CHECK(counter() > first);
  SHOW(is_blocked(SIGSEGV) + is_blocked(SIGTRAP) + is_blocked(SIGUSR1));
}

USE(counter_keeps_the_handler) {
  struct sigaction action;
  handle(SIGSEGV, 0);
  block(SIGSEGV);
  CHECK(counter() > 0);
  sigaction(SIGSEGV, NULL, &action);
  CHECK(action.sa_handler != SIG_DFL && is_blocked(SIGSEGV));
  sigprocmask(SIG_UNBLOCK, only(SIGSEGV), NULL);
  raise(SIGSEGV);
  SHOW(signals_taken);
}
