// Player: moves the puppets of a sandbox along a tape (tape.h).
#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/warm/memory_image.h"
#include "bruit/sandbox/linux/warm/tape_format.h"
#include "bruit/sandbox/linux/warm/tape_inputs.h"

namespace bruit::sandbox {
namespace {

// A single mismatch may be due to an unusual test. After so many, a tape ends one image earlier.
constexpr std::uint32_t mismatches_per_cut = 2;

// A puppet has no free address, so it maps shared memory where its program has got it.
void fix_address_of_mapping(const Tracee& tracee, Word address) {
  Registers call = tracee.call();
  if (call_number(call) == SYS_shmat) {
    argument(call, 1) = address;
    argument(call, 2) |= SHM_REMAP;
  } else {
    argument(call, 0) = address;
    argument(call, 3) = (argument(call, 3) & ~Word{MAP_FIXED_NOREPLACE}) | MAP_FIXED;
  }
  tracee.set_registers(call);
}

bool is_epoll_wait(long number) { return number == SYS_epoll_wait || number == SYS_epoll_pwait; }

// Such a call cannot block, and has the same effect in any process.
bool is_plain_transfer(const Machine& machine, Thread& thread, const Tracee& call) {
  const long number = call.number();
  if (is_epoll_wait(number)) return !machine.has_signals_in_epoll;
  const bool reads = number == SYS_read || number == SYS_pread64;
  if (!reads && number != SYS_write && number != SYS_pwrite64 && number != SYS_lseek) return false;
  const OpenFile file = open_file_of(machine, thread, call.int_arg(0));
  if (file.disk_file) return (file.flags & O_DIRECT) == 0;
  const bool is_stream = file.kind == FileKind::pipe || file.kind == FileKind::events;
  return is_stream && !(reads ? file.blocks_reads : file.blocks_writes);
}

// Most calls of a busy runtime only wake its other threads, or poll. The tracer makes these itself,
// without a switch between processes. An error may raise a signal, so that is left to the puppet.
bool transfer_in_tracer(const Machine& machine, Thread& thread, const Tracee& call, long wanted) {
  if ((wanted < 0 && wanted != -EAGAIN) || !is_plain_transfer(machine, thread, call)) return false;
  const Descriptor copy = copy_descriptor(*thread.process, call.int_arg(0));
  const bool seeks = call.number() == SYS_lseek;
  const bool polls = is_epoll_wait(call.number());
  const bool writes = call.number() == SYS_write || call.number() == SYS_pwrite64;
  const Word count = seeks ? 0 : std::min(call.arg(2), Word(std::max(wanted, 8L)) + 1);
  const Word unit = polls ? sizeof(epoll_event) : 1;
  std::string bytes(count * unit, '\0');
  if (!copy.is_open()) return false;
  if (writes && (count != call.arg(2) || !call.read(call.arg(1), bytes.data(), count)))
    return false;
  const long result = seeks ? ::syscall(SYS_lseek, copy.get(), call.arg(1), call.arg(2))
                            : ::syscall(call.number(), copy.get(), bytes.data(), count,
                                        polls ? 0 : call.arg(3), nullptr, 0);
  call.finish(result < 0 ? -errno : result);
  if (!seeks && !writes && result > 0) call.write(call.arg(1), bytes.data(), result * unit);
  return true;
}

// Makes the call before which the thread stands, unless an event or a signal may interrupt it.
void make_plain_call(Machine& machine, Watchdog& watchdog, Thread& thread, long wanted) {
  static const std::vector<long> eventful = numbers_of_calls(
      "clone clone3 fork vfork execve exit exit_group kill tkill tgkill rt_sigqueueinfo "
      "rt_tgsigqueueinfo pidfd_send_signal");
  const long number = thread.taped_call ? pending_call_of(thread.tracee).value_or(-1) : -1;
  const bool is_interrupted = wanted == -EINTR || wanted <= restart_if_asked;
  if (number < 0 || is_interrupted || std::ranges::contains(eventful, number)) return;
  const Tracee call(thread.tracee.tid(), thread.taped_call.value());
  if (wanted > 0 && (number == SYS_shmat || is_shared_mmap(call.call()))) {
    fix_address_of_mapping(call, wanted);
  }
  if (number == call.number() && transfer_in_tracer(machine, thread, call, wanted)) return;
  pass_call(machine, watchdog, thread);
}

class Player final : public Tape {
 public:
  Player(HostStart start, RecordReader segments, std::uint32_t segments_max)
      : host_(std::move(start)), segments_(std::move(segments)), segments_max_(segments_max) {}
  ~Player() override { Tracee::settle_all(); }

  TapeMode mode() const override { return TapeMode::playing; }
  bool is_over() const override { return is_over_; }

  void begin_run(Machine& machine, const RunStart& start) override {
    if (machine.has_ended()) return;
    counting_mismatch([&] {
      if (machine_ == nullptr) begin_tape(machine, start);
      if (!is_over_ && takes(TapeEvent::image_at_rest)) pass_image(start);
      if (is_over_) return;
      expect(TapeEvent::run);
      if (events_.take<RunStart>() != start) throw TapeMismatch("the time or input of a run");
    });
  }

  void find_futexes() override {
    counting_mismatch([&] { expect(TapeEvent::futexes); });
    const auto changed = events_.take_list<std::uint32_t>();
    machine_->has_resumed_thread = false;
    for (std::uint32_t position = 0; Thread& thread : machine_->threads) {
      thread.has_futex_changed = std::ranges::binary_search(changed, position++);
    }
  }

  Stop advance(Watchdog& watchdog, Thread& thread, int signal) override {
    Stop stop;
    counting_mismatch([&] {
      std::optional<Stop> event = resume(watchdog, thread);
      const TapedStop taped = take_stop(thread);
      const std::string_view memory = events_.take_text();
      if (taped.is_call() || taped.signal() != 0) {
        if (event) throw TapeMismatch("an unexpected event");
        set_up(thread, taped, memory);
      } else {
        if (!event) thread.tracee.resume(signal);
        if (!event) event = watchdog.await_stop(*machine_, thread);
        if (event->kind != taped.kind || event->status != taped.status)
          throw TapeMismatch("an event");
      }
      stop = {.kind = taped.kind, .status = taped.status, .message = taped.message};
      if (takes(TapeEvent::image_at_stop)) pass_image(std::nullopt);
      if (taped.is_call()) shared_memory_.note(Tracee(thread.tracee.tid(), taped.registers));
    });
    return stop;
  }

 private:
  void counting_mismatch(const auto& play) {
    try {
      play();
    } catch (const TapeMismatch&) {
      machine_->neighbourhood.tape_file.value().update(host_.key, [&](TapeFile::Entry& entry) {
        if (++entry.failures % mismatches_per_cut != 0) return;
        entry.segments_max = std::min(entry.segments_max, segments_begun_ - 1);
      });
      throw;
    }
  }

  bool takes(TapeEvent event) {
    return RecordReader(events_.rest()).take<TapeEvent>() == event &&
           events_.take<TapeEvent>() == event;
  }

  void expect(TapeEvent event) {
    if (!takes(event)) throw TapeMismatch("the order of the threads");
  }

  void begin_tape(Machine& machine, const RunStart& start) {
    machine_ = &machine;
    inputs_.emplace(machine, machine.threads.front().tracee, host_.has_first_files);
    is_over_ = !begin_segment(start);
    if (is_over_) return;
    machine.neighbourhood.warm_programs.push_back(machine.network()->names()[machine.host->index]);
  }

  // `start` is set between two runs.
  bool begin_segment(const std::optional<RunStart>& start) {
    if (segments_.rest().empty() || segments_begun_ == segments_max_) return false;
    if (!is_before_faults(segments_.take_list<std::int64_t>(), machine_->neighbourhood.tapes) ||
        segments_.take<std::optional<RunStart>>() != start) {
      return false;
    }
    if (!inputs_.value().reuse(segments_.take_text())) {
      if (segments_begun_ > 0) return false;
      // A later test records the host again.
      machine_->neighbourhood.tape_file.value().update(host_.key, [](TapeFile::Entry& entry) {
        entry.record = {};
        ++entry.failures;
      });
      return false;
    }
    events_ = RecordReader(segments_.take_text());
    ++segments_begun_;
    return true;
  }

  void pass_image(const std::optional<RunStart>& start) {
    const std::string_view image = events_.take_text();
    if (begin_segment(start)) return;
    Tracee::settle_all();
    restore_image(*machine_, shared_memory_, image);
    is_over_ = true;
  }

  std::optional<Stop> resume(Watchdog& watchdog, Thread& thread) {
    expect(TapeEvent::resumption);
    const auto wanted = events_.take<Resumption>();
    make_plain_call(*machine_, watchdog, thread, wanted.result);
    const long number = thread.taped_call ? static_cast<long>(call_number(*thread.taped_call)) : -1;
    if (number == SYS_execve) Tracee::settle_all();  // It may take the id of another thread.
    std::optional<Stop> event = complete_call(*machine_, watchdog, thread);
    if (resumption_of(*machine_, thread) != wanted) {
      throw TapeMismatch("the result of " + name_of_call(number));
    }
    return event;
  }

  // It first plays what precedes the stop.
  TapedStop take_stop(Thread& thread) {
    TapeEvent event{};
    while ((event = events_.take<TapeEvent>()) != TapeEvent::stop) {
      if (event == TapeEvent::skipped) {
        const auto skipped = events_.take<SkippedStops>();
        machine_->changes += skipped.changes;
        thread.turn = skipped.turn;
        thread.is_repeating = skipped.is_repeating;
        if (skipped.has_drawn) machine_->random = events_.take<std::mt19937_64>();
        continue;
      }
      if (event != TapeEvent::exec && event != TapeEvent::calls) throw TapeMismatch("a turn");
      if (event == TapeEvent::exec) add_puppet_area(thread);
      thread.process->is_taped = true;
      run_call_list(thread.tracee, events_.take_text());
    }
    const auto stop = events_.take<TapedStop>();
    ClockPages::Data& clock = machine_->clock.data();
    clock.monotonic = stop.monotonic;
    clock.reads_left = stop.reads_left;
    clock.fast_reads_left = stop.fast_reads_left;
    return stop;
  }

  // A thread that stands before one call can be set to any other, without running. The handler of a
  // fault needs only the registers. A signal that is blocked when its thread resumes is not taken.
  void set_up(Thread& thread, const TapedStop& stop, std::string_view memory) {
    const Tracee& tracee = thread.tracee;
    const bool takes_signal = stop.signal() != 0 && !is_fault_signal(stop.signal());
    if (takes_signal) {
      stop_before_signal(thread, stop.signal());
    } else if (!pending_call_of(tracee)) {
      stop_before_call(thread);
    }
    // The tape has each instruction only once, so the puppet must keep it.
    const Word instruction = program_counter(stop.registers) - syscall_instruction_size;
    Tracee::StagedBuffers staged;
    for (RecordReader buffers(memory); !buffers.rest().empty();) {
      const auto address = buffers.take<Word>();
      const std::string_view bytes = buffers.take_text();
      if (!takes_signal && address != instruction) {
        staged.emplace_back(address, bytes);
      } else if (!tracee.write(address, bytes.data(), bytes.size())) {
        throw TapeMismatch("a buffer");
      }
    }
    if (takes_signal) return tracee.set_registers(stop.registers);
    tracee.stage(stop.registers, stop.blocked_signals, std::move(staged));
    if (stop.is_call()) thread.taped_call = stop.registers;
  }

  HostStart host_;
  RecordReader segments_;  // those that have yet to begin
  std::uint32_t segments_max_;
  std::uint32_t segments_begun_ = 0;
  RecordReader events_;
  Machine* machine_ = nullptr;  // from the first run on, like the next one
  std::optional<TapeInputs> inputs_;
  SharedMemory shared_memory_;
  bool is_over_ = false;
};

}  // namespace

std::unique_ptr<Tape> make_player(HostStart start, RecordReader segments,
                                  std::uint32_t segments_max) {
  return std::make_unique<Player>(std::move(start), std::move(segments), segments_max);
}

}  // namespace bruit::sandbox
