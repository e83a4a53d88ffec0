// Logs how long a sleep takes by the CPU's counter, and then runs its arguments as a command.
#include <stdio.h>
#include <unistd.h>

static unsigned long long counter(void) {
  unsigned long long ticks;
  __asm__ volatile("isb; mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

int main(int count, char** arguments) {
  unsigned long long hertz;
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(hertz));
  const unsigned long long first = counter();
  sleep(1);
  fprintf(stderr, "slept %llu ms from tick %llu on\n", (counter() - first) * 1000 / hertz, first);
  return execv(arguments[1], arguments + 1);
}
