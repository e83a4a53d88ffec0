// System calls that read a clock or a measure of the machine, sleep, or set a timer.
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>

#include <algorithm>
#include <ctime>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/host/process_files.h"

namespace bruit::sandbox {
namespace {

constexpr Nanos microsecond = std::chrono::microseconds(1);
// A thread that repeats shorter sleeps is polling, as Go's monitor thread does.
constexpr Nanos short_sleep_max = std::chrono::microseconds(500);

Next return_time(Machine& machine, Thread& thread, long result) {
  finish(thread, result);
  return --machine.clock.data().reads_left >= 0 ? Next::run : machine.yield(thread);
}

Next on_clock_gettime(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  write_time(tracee, tracee.arg(1), machine.clock.read(tracee.int_arg(0)));
  return return_time(machine, thread, 0);
}

Next on_gettimeofday(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  write_time(tracee, tracee.arg(0), machine.clock.read(CLOCK_REALTIME), microsecond);
  tracee.put(tracee.arg(1), Word{0});
  return return_time(machine, thread, 0);
}

Next on_time(Machine& machine, Thread& thread) {
  const std::time_t seconds = machine.clock.read(CLOCK_REALTIME) / std::chrono::seconds(1);
  thread.tracee.put(thread.tracee.arg(0), seconds);
  return return_time(machine, thread, seconds);
}

Next on_times(Machine& machine, Thread& thread) {
  constexpr std::chrono::milliseconds tick(10);
  tms used{};
  used.tms_utime = machine.clock.read(CLOCK_MONOTONIC) / tick;
  thread.tracee.put(thread.tracee.arg(0), used);
  return return_time(machine, thread, used.tms_utime);
}

// Like the clocks of CPU time, this shows the monotonic clock.
Next on_getrusage(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  rusage usage{};
  usage.ru_maxrss = resident_kilobytes;
  tracee.put(tracee.arg(1), usage);
  if (tracee.int_arg(0) != RUSAGE_CHILDREN) {
    write_time(tracee, tracee.arg(1), machine.clock.read(CLOCK_MONOTONIC), microsecond);
  }
  return return_time(machine, thread, 0);
}

// The machine is idle, and half of its memory is free.
Next on_sysinfo(Machine& machine, Thread& thread) {
  struct sysinfo real{};
  ::sysinfo(&real);
  struct sysinfo shown{};
  shown.uptime = machine.clock.read(CLOCK_MONOTONIC) / std::chrono::seconds(1);
  shown.totalram = real.totalram;
  shown.freeram = real.totalram / 2;
  shown.procs = 1;
  shown.mem_unit = real.mem_unit;
  thread.tracee.put(thread.tracee.arg(0), shown);
  return return_time(machine, thread, 0);
}

// A negative clock id contains a process id.
Next on_clock_getres(Machine&, Thread& thread) {
  if (thread.tracee.int_arg(0) >= 0) return Next::run;
  write_time(thread.tracee, thread.tracee.arg(1), Nanos(1));
  return finish(thread, 0);
}

Next on_sched_yield(Machine& machine, Thread& thread) {
  finish(thread, 0);
  return machine.yield(thread);
}

Next sleep_until(Machine& machine, Thread& thread, Deadline deadline) {
  const Nanos shown = machine.clock.data().monotonic;
  if (deadline.time <= shown) return on_sched_yield(machine, thread);
  thread.short_sleeps = deadline.time - shown < short_sleep_max ? thread.short_sleeps + 1 : 0;
  return machine.hold(thread, Wait::sleep, deadline);
}

Deadline deadline_of(const Machine& machine, Nanos time, clockid_t clock, bool is_absolute) {
  if (!is_absolute) return {machine.clock.after(time)};
  return {machine.clock.at(time, is_wall_clock(clock)), is_wall_clock(clock)};
}

Next on_nanosleep(Machine& machine, Thread& thread) {
  if (!is_valid_time(thread.tracee, thread.tracee.arg(0))) return Next::run;
  const Nanos length = read_time(thread.tracee, thread.tracee.arg(0));
  return sleep_until(machine, thread, {machine.clock.after(length)});
}

Next on_clock_nanosleep(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (!is_valid_time(tracee, tracee.arg(2))) return Next::run;
  return sleep_until(machine, thread,
                     deadline_of(machine, read_time(tracee, tracee.arg(2)), tracee.int_arg(0),
                                 (tracee.arg(1) & TIMER_ABSTIME) != 0));
}

// A negative id names the CPU time of a process or a thread.
bool counts_cpu_time(const Timer& timer) {
  return timer.clock < 0 || timer.clock == CLOCK_PROCESS_CPUTIME_ID ||
         timer.clock == CLOCK_THREAD_CPUTIME_ID;
}

Nanos time_left(const Machine& machine, const Timer& timer) {
  if (timer.deadline.time == never) return timer.cpu_time_left;
  return std::max(timer.deadline.time - machine.clock.data().monotonic, microsecond);
}

// An itimerspec and an itimerval both hold the period, then the time until the first expiry.
void write_setting(const Machine& machine, const Tracee& tracee, Word address, const Timer& timer,
                   Nanos unit = Nanos(1)) {
  if (address == 0) return;
  write_time(tracee, address, timer.period, unit);
  write_time(tracee, address + sizeof(std::timespec), time_left(machine, timer), unit);
}

bool is_valid_setting(const Tracee& tracee, Word address, Nanos unit = Nanos(1)) {
  return address == 0 || (is_valid_time(tracee, address, unit) &&
                          is_valid_time(tracee, address + sizeof(std::timespec), unit));
}

void read_setting(Machine& machine, const Tracee& tracee, Word address, Timer& timer,
                  bool is_absolute, Nanos unit = Nanos(1)) {
  timer.deadline = {};
  timer.period = timer.cpu_time_left = {};
  if (address == 0) return;
  const Nanos first = read_time(tracee, address + sizeof(std::timespec), unit);
  if (first != Nanos::zero())
    timer.deadline = deadline_of(machine, first, timer.clock, is_absolute);
  timer.period = read_time(tracee, address, unit);
  if (!counts_cpu_time(timer) || timer.deadline.time == never) return;
  timer.cpu_time_left = time_left(machine, timer);
  timer.deadline = {};
  machine.note(Incident::Kind::remark,
               "set a timer of CPU time, which never expires because computing takes no time");
}

Timer alarm_timer() {
  Timer timer;
  timer.event.sigev_notify = SIGEV_SIGNAL;
  timer.event.sigev_signo = SIGALRM;
  return timer;
}

Timer& alarm_of(Process& process) {
  return process.timers.try_emplace(alarm_id, alarm_timer()).first->second;
}

Next on_alarm(Machine& machine, Thread& thread) {
  Timer& timer = alarm_of(*thread.process);
  const auto left = std::chrono::ceil<std::chrono::seconds>(time_left(machine, timer));
  const std::chrono::seconds length(static_cast<unsigned>(thread.tracee.arg(0)));
  timer.deadline = {length.count() == 0 ? never : machine.clock.after(length)};
  timer.period = {};
  return finish(thread, left.count());
}

// Returns null if argument 0 names no timer.
Timer* interval_timer_of(const Thread& thread) {
  const int which = thread.tracee.int_arg(0);
  if (which == ITIMER_REAL) return &alarm_of(*thread.process);
  if (which != ITIMER_VIRTUAL && which != ITIMER_PROF) return nullptr;
  const Timer unset{.clock = CLOCK_PROCESS_CPUTIME_ID};
  return &thread.process->timers.try_emplace(alarm_id - which, unset).first->second;
}

Next on_setitimer(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  Timer* const timer = interval_timer_of(thread);
  if (timer == nullptr || !is_valid_setting(tracee, tracee.arg(1), microsecond)) {
    return finish(thread, -EINVAL);
  }
  const Timer previous = *timer;
  read_setting(machine, tracee, tracee.arg(1), *timer, false, microsecond);
  write_setting(machine, tracee, tracee.arg(2), previous, microsecond);
  return finish(thread, 0);
}

Next on_getitimer(Machine& machine, Thread& thread) {
  const Timer* const timer = interval_timer_of(thread);
  if (timer == nullptr) return finish(thread, -EINVAL);
  write_setting(machine, thread.tracee, thread.tracee.arg(1), *timer, microsecond);
  return finish(thread, 0);
}

Next on_timer_create(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  auto& timers = thread.process->timers;
  int id = 0;
  while (timers.contains(id)) ++id;
  Timer& timer = timers[id] = alarm_timer();
  timer.clock = tracee.int_arg(0);
  timer.event.sigev_value.sival_int = id;
  if (tracee.arg(1) != 0) timer.event = tracee.get<sigevent>(tracee.arg(1));
  timer.event._sigev_un._tid = machine.ids.to_real(timer.event._sigev_un._tid);
  tracee.put(tracee.arg(2), id);
  return finish(thread, 0);
}

Next on_timer_delete(Machine&, Thread& thread) {
  return finish(thread, thread.process->timers.erase(thread.tracee.int_arg(0)) > 0 ? 0 : -EINVAL);
}

Next on_timerfd_create(Machine&, Thread& thread) {
  Tracee& tracee = thread.tracee;
  // Both calls have the same flags.
  const long descriptor = tracee.substitute(SYS_eventfd2, {0, tracee.arg(1)});
  if (descriptor >= 0) {
    thread.process->timer_files[static_cast<int>(descriptor)] =
        std::make_shared<Timer>(Timer{.clock = tracee.int_arg(0)});
  }
  return finish(thread, descriptor);
}

// The timer_ and timerfd_ calls take the same arguments. Returns null for an unknown timer.
Timer* timer_in_call(const Thread& thread) {
  const long call = thread.tracee.number();
  const int id = thread.tracee.int_arg(0);
  Process& process = *thread.process;
  if (call == SYS_timerfd_settime || call == SYS_timerfd_gettime) {
    return process.timer_files.contains(id) ? process.timer_files[id].get() : nullptr;
  }
  return id >= 0 && process.timers.contains(id) ? &process.timers[id] : nullptr;
}

Next on_timer_settime(Machine& machine, Thread& thread) {
  static_assert(TIMER_ABSTIME == TFD_TIMER_ABSTIME);
  Timer* const timer = timer_in_call(thread);
  Tracee& tracee = thread.tracee;
  if (timer == nullptr) return Next::run;  // the kernel does not know it either
  if (!is_valid_setting(tracee, tracee.arg(2))) return finish(thread, -EINVAL);
  if ((tracee.arg(1) & TFD_TIMER_CANCEL_ON_SET) != 0) {
    report(machine, thread, "TFD_TIMER_CANCEL_ON_SET");
  }
  if (std::exchange(timer->is_readable, false)) {  // setting a timerfd discards its expirations
    tracee.substitute(SYS_read, {tracee.arg(0), lend(machine, thread, Word{}), sizeof(Word)});
  }
  const Timer previous = *timer;
  read_setting(machine, tracee, tracee.arg(2), *timer, (tracee.arg(1) & TIMER_ABSTIME) != 0);
  write_setting(machine, tracee, tracee.arg(3), previous);
  return finish(thread, 0);
}

Next on_timer_gettime(Machine& machine, Thread& thread) {
  const Timer* const timer = timer_in_call(thread);
  if (timer == nullptr) return Next::run;
  write_setting(machine, thread.tracee, thread.tracee.arg(1), *timer);
  return finish(thread, 0);
}

Next on_timer_getoverrun(Machine&, Thread& thread) {
  const Timer* const timer = timer_in_call(thread);
  return timer == nullptr ? Next::run : finish(thread, timer->overrun);
}

}  // namespace

std::vector<CallRule> time_rules() {
  return {{SYS_clock_gettime, on_clock_gettime},
          {SYS_gettimeofday, on_gettimeofday},
          {SYS_time, on_time},
          {SYS_times, on_times},
          {SYS_getrusage, on_getrusage},
          {SYS_sysinfo, on_sysinfo},
          {SYS_clock_getres, on_clock_getres},
          {SYS_sched_yield, on_sched_yield},
          {SYS_nanosleep, on_nanosleep},
          {SYS_clock_nanosleep, on_clock_nanosleep},
          {SYS_alarm, on_alarm},
          {SYS_setitimer, on_setitimer},
          {SYS_getitimer, on_getitimer},
          {SYS_timer_create, on_timer_create},
          {SYS_timer_delete, on_timer_delete},
          {SYS_timer_settime, on_timer_settime},
          {SYS_timer_gettime, on_timer_gettime},
          {SYS_timer_getoverrun, on_timer_getoverrun},
          {SYS_timerfd_create, on_timerfd_create},
          {SYS_timerfd_settime, on_timer_settime},
          {SYS_timerfd_gettime, on_timer_gettime}};
}

}  // namespace bruit::sandbox
