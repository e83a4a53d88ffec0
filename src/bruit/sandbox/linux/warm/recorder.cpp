// Recorder: writes a tape (tape.h) while the programs run as usual.
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>

#include "bruit/sandbox/crash_signals.h"
#include "bruit/sandbox/linux/wakeups.h"
#include "bruit/sandbox/linux/warm/call_buffers.h"
#include "bruit/sandbox/linux/warm/call_roles.h"
#include "bruit/sandbox/linux/warm/input_descriptors.h"
#include "bruit/sandbox/linux/warm/memory_image.h"
#include "bruit/sandbox/linux/warm/tape_format.h"

namespace bruit::sandbox {
namespace {

using RealClock = std::chrono::steady_clock;

// A segment with less work than both of these takes less time than its image.
constexpr std::uint64_t stops_of_segment_min = 300;
constexpr Nanos time_of_segment_min = std::chrono::milliseconds(30);
// Under load, the images take at most this share of the recording's time.
constexpr int work_per_time_of_image = 4;
// A longer first segment would often meet a fault.
constexpr Nanos first_segment_max = std::chrono::seconds(1);
constexpr std::size_t bytes_of_events_max = std::size_t{1} << 28U;

// Linux would try to dump all the addresses of a puppet.
bool dumps_core(int signal) {
  return signal == SIGQUIT || std::ranges::contains(crash_signals, signal, &CrashSignal::number);
}

bool is_repeatable(const Incident& incident) {
  return incident.kind == Incident::Kind::polls || incident.kind == Incident::Kind::remark;
}

class Recorder final : public Tape {
 public:
  explicit Recorder(HostStart start) : host_(std::move(start)) {}
  ~Recorder() override {
    if (is_over_ || machine_ == nullptr) return;
    if (machine_->has_ended()) {
      end_segment();
    } else if (is_at_rest_) {
      take_image(TapeEvent::image_at_rest);
    }
    end_tape();
  }

  TapeMode mode() const override { return TapeMode::recording; }
  bool is_over() const override { return is_over_; }

  void begin_run(Machine& machine, const RunStart& start) override {
    if (machine.has_ended()) return;
    is_at_rest_ = false;
    const bool is_first_run = machine_ == nullptr;
    if (is_first_run) begin_tape(machine, start);
    progress_ = machine.neighbourhood.tapes.progress();
    const bool stays_alone = needs_.empty() && !start.has_input && machine.view != nullptr &&
                             start.now < began_ + first_segment_max;
    if (!start.is_usual || (!is_first_run && !stays_alone)) {
      const bool goes_on = start.is_usual && may_go_on();
      if ((!goes_on || is_image_due()) && take_image(TapeEvent::image_at_rest)) first_run_ = start;
      if (!goes_on) return end_tape();
      needs_ = progress_;
    }
    events_.put(TapeEvent::run);
    events_.put(start);
  }

  void note_rest() override { is_at_rest_ = true; }

  void find_futexes() override {
    find_changed_futexes(*machine_);
    std::vector<std::uint32_t> changed;
    for (std::uint32_t position = 0; const Thread& thread : machine_->threads) {
      if (thread.wait == Wait::futex && thread.has_futex_changed) changed.push_back(position);
      ++position;
    }
    events_.put(TapeEvent::futexes);
    events_.put_list(changed);
  }

  Stop advance(Watchdog& watchdog, Thread& thread, int signal) override {
    const RealClock::time_point began = RealClock::now();
    std::optional<Stop> stop = held_ ? skip_held_stop(watchdog, thread) : resume(watchdog, thread);
    if (!stop) {
      thread.tracee.resume(signal);
      stop = watchdog.await_stop(*machine_, thread);
    }
    ++stops_of_segment_;
    time_of_segment_ += RealClock::now() - began;
    const TapedStop taped = describe(thread, *stop);
    stop->message = taped.message;
    if (!can_play(thread, taped, signal)) end_tape();
    if (!is_over_) taped.is_call() ? on_call(thread, taped) : on_event(thread, taped);
    return *stop;
  }

  // A stop that ends its turn or is repeated has effects beyond SkippedStops.
  void end_stop(Thread& thread, Next next) override {
    if (!std::ranges::all_of(machine_->incidents, is_repeatable)) return end_tape();
    // Otherwise the call has yet to run, and its result is no descriptor.
    opens_kernel_file_ = opens_kernel_file_ && next == Next::run && !thread.is_repeating;
    if (!held_) return;
    const bool has_remark = machine_->incidents.size() != held_->incidents;
    const bool is_repeated =
        held_->stop.is_call() && held_->stop.message == 0 && thread.is_repeating;
    if (next == Next::run && !is_repeated && !has_remark) return;
    put_stop(thread, std::exchange(held_, {})->stop);
  }

 private:
  // A stop that a puppet skips, unless its handler decides otherwise.
  struct HeldStop {
    TapedStop stop;
    CallRole role = CallRole::query;
    std::uint64_t changes = 0;  // These are those of the machine before it was handled.
    std::size_t incidents = 0;
  };

  void begin_tape(Machine& machine, const RunStart& start) {
    machine_ = &machine;
    began_ = start.now;
    first_run_ = start;
    inputs_.emplace(machine, machine.threads.front().tracee, host_.has_first_files);
    roles_.emplace(machine, *inputs_, host_.is_first);
  }

  // Without private files, any other host may change any file.
  bool may_go_on() const {
    return machine_->view != nullptr && is_before_faults(progress_, machine_->neighbourhood.tapes);
  }

  bool is_image_due() const {
    if (needs_.empty() || (needs_.front() < 0 && progress_.front() >= 0)) return true;
    return progress_.front() >= 0 &&
           time_of_segment_ >
               std::max(time_of_segment_min, time_of_image_ * work_per_time_of_image) &&
           !machine_->neighbourhood.tape_file.value().is_half_full();
  }

  bool take_image(TapeEvent place) {
    if (stops_of_segment_ < stops_of_segment_min && time_of_segment_ < time_of_segment_min) {
      return false;
    }
    const RealClock::time_point began = RealClock::now();
    const std::optional<std::string> image = store_image(*machine_, shared_memory_);
    time_of_image_ = RealClock::now() - began;
    time_of_segment_ = {};
    if (!image) return false;
    events_.put(place);
    events_.put_text(*image);
    end_segment();
    return true;
  }

  void end_segment() {
    events_.put(TapeEvent::end);
    segments_.put_list(needs_);
    segments_.put(std::exchange(first_run_, {}));
    segments_.put_text(inputs_.value().take_record());
    segments_.put_text(std::exchange(events_, {}).bytes());
    stops_of_segment_ = 0;
  }

  // It drops the events since the last image.
  void end_tape() {
    if (std::exchange(is_over_, true) || machine_ == nullptr) return;
    const TapeFile& file = machine_->neighbourhood.tape_file.value();
    RecordWriter key;
    key.put_text(host_.key);
    const auto place =
        segments_.bytes().empty() ? std::nullopt : file.append(key.bytes() + segments_.bytes());
    file.update(host_.key, [&](TapeFile::Entry& entry) {
      if (!place) ++entry.failures;
      if (place && entry.record.size == 0) entry.record = *place;
    });
  }

  // The thread's previous stop is on the tape.
  std::optional<Stop> resume(Watchdog& watchdog, Thread& thread) {
    std::optional<Stop> event = complete_call(*machine_, watchdog, thread);
    const Registers call = thread.taped_call.value_or(Registers());
    const Resumption seen = resumption_of(*machine_, thread);
    if (const auto address = static_cast<Word>(seen.result);
        is_shared_mmap(call) && seen.result > 0) {
      shared_ranges_.push_back({address, address + argument(call, 1)});
    }
    events_.put(TapeEvent::resumption);
    events_.put(seen);
    if (const auto descriptor = static_cast<int>(seen.result);
        std::exchange(opens_kernel_file_, false) && descriptor >= 0 &&
        is_open_kernel_file(*machine_, thread, descriptor)) {
      thread.process->input_descriptors[descriptor] = {.is_open_in_puppet = true,
                                                       .is_of_kernel = true};
    }
    if (!event && !thread.process->is_taped) empty_puppet(thread);
    return event;
  }

  void empty_puppet(const Thread& thread) {
    const std::optional<CallList> list = calls_that_empty(thread);
    if (!list) return end_tape();
    put_calls(*list, TapeEvent::exec);
    thread.process->is_taped = true;
    thread.process->taped_instructions.clear();
    if (roles_.value().note_program(thread)) note_contact();
  }

  std::optional<Stop> skip_held_stop(Watchdog& watchdog, Thread& thread) {
    const HeldStop held = *std::exchange(held_, {});
    const Tracee call(thread.tracee.tid(), held.stop.registers);
    skipped_ = {
        .changes = skipped_.value_or(SkippedStops()).changes + machine_->changes - held.changes,
        .turn = thread.turn,
        .is_repeating = thread.is_repeating};
    random_after_skips_ = machine_->random;
    if (held.role == CallRole::input_use) note_skipped_use(*thread.process, call);
    const bool is_remapping = call.number() == SYS_mremap && may_be_shared(call);
    if (held.role != CallRole::input_open && !is_remapping) return std::nullopt;
    thread.taped_call = held.stop.registers;
    std::optional<Stop> event = complete_call(*machine_, watchdog, thread);
    thread.taped_call.reset();
    const long result = read_result(thread.tracee.tid());
    if (event || result < 0) return event;
    if (is_remapping) {
      shared_ranges_.push_back({Word(result), result + call.arg(2)});
      put_change_of_mapping(thread, calls_that_remap(call, result));
    } else {
      thread.process->input_descriptors[static_cast<int>(result)] = {};
    }
    return std::nullopt;
  }

  TapedStop describe(const Thread& thread, const Stop& stop) const {
    const ClockPages::Data& clock = machine_->clock.data();
    TapedStop taped{.kind = stop.kind,
                    .status = stop.status,
                    .registers = thread.tracee.registers(),
                    .monotonic = clock.monotonic,
                    .reads_left = clock.reads_left,
                    .fast_reads_left = clock.fast_reads_left};
    if (taped.is_call()) taped.message = thread.tracee.event_message();
    return taped;
  }

  // `delivered` is the signal with which the thread was resumed.
  bool can_play(const Thread& thread, const TapedStop& stop, int delivered) const {
    const int event = event_of(stop.status);
    const bool has_ended = stop.kind == Stop::Kind::ended || event == PTRACE_EVENT_EXIT;
    if (delivered != 0 && ((has_ended && dumps_core(delivered)) ||
                           (one_shot_signals_ & signal_bit(delivered)) != 0)) {
      return false;
    }
    if (has_ended) return true;
    if (stop.kind != Stop::Kind::event || events_.bytes().size() > bytes_of_events_max)
      return false;
    if (event == PTRACE_EVENT_STOP) return WSTOPSIG(stop.status) == SIGTRAP;
    if (!is_fault_signal(stop.signal())) return true;
    siginfo_t info{};
    ::ptrace(PTRACE_GETSIGINFO, thread.tracee.tid(), nullptr, &info);
    return info.si_code > 0;  // No program has sent it.
  }

  void hold(const TapedStop& stop, CallRole role) {
    if (!skipped_) random_before_skips_ = machine_->random;
    held_ = {stop, role, machine_->changes, machine_->incidents.size()};
  }

  // Only the watchdog causes a PTRACE_EVENT_STOP here.
  void on_event(Thread& thread, const TapedStop& stop) {
    const bool is_skipped =
        is_fault_signal(stop.signal()) || event_of(stop.status) == PTRACE_EVENT_STOP;
    is_skipped ? hold(stop, CallRole::query) : put_stop(thread, stop);
  }

  void on_call(Thread& thread, const TapedStop& stop) {
    const Tracee call(thread.tracee.tid(), stop.registers);
    const CallRole role = roles_.value().role_of(thread, call);
    if (call.number() == SYS_munmap && may_be_shared(call)) {
      put_change_of_mapping(thread, CallList().cover({call.arg(0), call.arg(0) + call.arg(1)}));
    }
    if (role < CallRole::made) return hold(stop, role);
    put_stop(thread, stop);
    opens_kernel_file_ = role == CallRole::made_on_kernel_file;
    if (role == CallRole::unsupported || shared_memory_.files.size() == SharedMemory::files_max) {
      take_image(TapeEvent::image_at_stop);
      return end_tape();
    }
    if (role == CallRole::made_with_contact && needs_.empty()) {
      take_image(TapeEvent::image_at_stop);
      note_contact();
    }
    shared_memory_.note(call);
    if (call.number() == SYS_rt_sigaction &&
        (call.get<SignalAction>(call.arg(1)).flags & SA_RESETHAND) != 0) {
      one_shot_signals_ |= signal_bit(call.int_arg(0));
    }
  }

  void note_contact() {
    needs_ = progress_;
    if (!may_go_on()) end_tape();
  }

  // Of the memory that its first two arguments name.
  bool may_be_shared(const Tracee& call) const {
    return std::ranges::any_of(shared_ranges_, [&](AddressRange each) {
      return each.begin < call.arg(0) + call.arg(1) && call.arg(0) < each.end;
    });
  }

  // A puppet must lose a shared mapping too, because its address may get a buffer next.
  void put_change_of_mapping(const Thread& thread, const CallList& list) {
    put_calls(list);
    thread.process->taped_instructions.clear();
  }

  void put_calls(const CallList& list, TapeEvent kind = TapeEvent::calls) {
    if (list.is_empty()) return;
    events_.put(kind);
    events_.put_text(list.bytes());
  }

  // A held stop comes here after its handler, whose effects a puppet's handler repeats.
  void put_stop(Thread& thread, TapedStop stop) {
    Process& process = *thread.process;
    const Tracee call(thread.tracee.tid(), stop.registers);
    put_skipped_stops();
    if (!process.has_ended && (stop.is_call() || is_fault_signal(stop.signal()))) {
      CallList list;
      catch_up_with_inputs(process, call, list);
      put_calls(list);
    }
    stop.blocked_signals = thread.tracee.blocked_signals();
    events_.put(TapeEvent::stop);
    events_.put(stop);
    events_.put_text(memory_read_at(thread, stop));
    if (stop.is_call()) thread.taped_call = stop.registers;
  }

  void put_skipped_stops() {
    if (!skipped_) return;
    skipped_->has_drawn = random_after_skips_ != random_before_skips_;
    events_.put(TapeEvent::skipped);
    events_.put(*skipped_);
    if (skipped_->has_drawn) events_.put(random_after_skips_);
    skipped_.reset();
  }

  // The tracer may run the instruction of a call again, or emulate that of a fault.
  static std::string memory_read_at(const Thread& thread, const TapedStop& stop) {
    const Tracee call(thread.tracee.tid(), stop.registers);
    const Word counter = program_counter(stop.registers);
    std::vector<Buffer> buffers;
    if (stop.is_call()) buffers = input_buffers_of(call);
    if (stop.is_call() && thread.process->taped_instructions.insert(counter).second) {
      buffers.push_back({counter - syscall_instruction_size, syscall_instruction_size});
    }
    if (is_fault_signal(stop.signal())) buffers.push_back({counter, sizeof(Word)});
    RecordWriter memory;
    for (const Buffer& buffer : buffers) {
      if (buffer.address - thread.process->clock_pages < ClockPages::size) continue;
      const std::string bytes = readable_bytes_of(call, buffer);
      if (bytes.empty()) continue;
      memory.put(buffer.address);
      memory.put_text(bytes);
    }
    return memory.bytes();
  }

  HostStart host_;
  Machine* machine_ = nullptr;  // from the first run on, like the next two
  std::optional<TapeInputs> inputs_;
  std::optional<CallRoles> roles_;
  bool is_over_ = false;
  bool is_at_rest_ = false;
  Nanos began_{};
  TestProgress progress_;  // at the beginning of this run
  RecordWriter segments_;  // those that have ended

  // These concern the current segment.
  TestProgress needs_;  // It is empty until the host has made contact.
  std::optional<RunStart> first_run_;
  RecordWriter events_;
  std::uint64_t stops_of_segment_ = 0;
  Nanos time_of_segment_{};
  Nanos time_of_image_{};  // of the previous one

  std::optional<HeldStop> held_;         // Its thread is the one that runs.
  std::optional<SkippedStops> skipped_;  // since the last stop on the tape
  std::mt19937_64 random_before_skips_;
  std::mt19937_64 random_after_skips_;
  bool opens_kernel_file_ = false;  // The last stop on the tape does.
  SharedMemory shared_memory_;
  std::vector<AddressRange> shared_ranges_;  // that any process has ever mapped
  Word one_shot_signals_ = 0;                // Their delivery changes their action.
};

}  // namespace

std::unique_ptr<Tape> make_recorder(HostStart start) {
  return std::make_unique<Recorder>(std::move(start));
}

}  // namespace bruit::sandbox
