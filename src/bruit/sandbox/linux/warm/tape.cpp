#include "bruit/sandbox/linux/warm/tape.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <functional>
#include <limits>

#include "bruit/sandbox/linux/warm/call_buffers.h"
#include "bruit/sandbox/linux/warm/puppets.h"
#include "bruit/sandbox/linux/warm/tape_format.h"

namespace bruit::sandbox {
namespace {

// A host whose inputs keep changing gets no further tape.
constexpr std::uint32_t failures_of_key_max = 8;

HostStart start_of_host(Neighbourhood& shared, const Sandbox::Options& options) {
  const std::uint32_t host = options.host.value().index;
  const bool is_first = shared.started_hosts.insert(host).second;
  const auto view = shared.views.find(host);
  const bool has_first_files =
      is_first || (view != shared.views.end() && !view->second.may_have_changes());
  RecordWriter key;
  for (const auto* const words : {&options.command, &options.environment}) {
    key.put(words->size());
    for (const std::string& word : *words) key.put_text(word);
  }
  for (char** variable = environ; *variable != nullptr; ++variable) key.put_text(*variable);
  key.put_text(options.directory);
  if (const auto& files = options.host->private_files; files && files->image) {
    key.put_text(files->image->root);
    key.put(files->image->user);
    key.put_list(files->image->groups);
  }
  key.put(host);
  key.put(options.seed);
  key.put(std::array{options.now, options.wall_offset});
  key.put(std::array{is_first, has_first_files});
  return {key.bytes(), is_first, has_first_files};
}

// Whether a start that no test has had yet is worth recording. Many tests have a seed of their own,
// and play no tape. Many restarts have a time of their own, and most of those are in long series.
bool may_recur(Neighbourhood& shared) {
  constexpr std::uint32_t guesses_max = 3;
  const auto is_set = [](auto limit) { return limit < std::numeric_limits<std::int64_t>::max(); };
  if (shared.warm_programs.empty()) return std::ranges::none_of(shared.tapes.limits, is_set);
  return !shared.tape_file.value().is_half_full() && ++shared.guessed_tapes <= guesses_max;
}

}  // namespace

bool TapedStop::is_call() const {
  return kind == Stop::Kind::event && event_of(status) == PTRACE_EVENT_SECCOMP;
}

int TapedStop::signal() const {
  return kind == Stop::Kind::event && event_of(status) == 0 ? WSTOPSIG(status) : 0;
}

bool is_fault_signal(int signal) {
  return std::ranges::contains(std::array{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP}, signal);
}

bool is_before_faults(const TestProgress& progress, const TapeOptions& options) {
  return progress.empty() || std::ranges::equal(progress, options.limits, std::less());
}

std::optional<Stop> complete_call(Machine& machine, Watchdog& watchdog, Thread& thread) {
  constexpr int return_from_call = W_STOPCODE(SIGTRAP | 0x80);
  if (!thread.taped_call || pending_call_of(thread.tracee).value_or(-1) < 0) return std::nullopt;
  thread.tracee.resume_until_return();
  const Stop stop = watchdog.await_stop(machine, thread);
  const bool has_returned = stop.kind == Stop::Kind::event && stop.status == return_from_call;
  if (!has_returned) thread.taped_call.reset();
  return has_returned ? std::nullopt : std::optional(stop);
}

Resumption resumption_of(const Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  Resumption seen{.thread = static_cast<Word>(machine.ids.to_virtual(tracee.tid())),
                  .monotonic = machine.clock.data().monotonic,
                  .wall_offset = machine.clock.data().wall_offset};
  const std::optional<Registers> call = std::exchange(thread.taped_call, {});
  if (!call) return seen;
  const Registers after = tracee.registers();
  seen.result = static_cast<long>(call_result(after));
  // Otherwise the call is about to be repeated.
  if (seen.result >= 0 && program_counter(after) == program_counter(*call)) {
    seen.outputs = hash_of_outputs(Tracee(tracee.tid(), *call), seen.result);
  }
  return seen;
}

std::unique_ptr<Tape> Tape::open(Neighbourhood& shared, const Sandbox::Options& options) {
  static const bool is_possible = can_have_puppets() && can_fix_addresses();
  if (!shared.tape_file || !is_possible || !options.host || !shared.network) return nullptr;
  HostStart start = start_of_host(shared, options);
  const TapeFile::Entry entry =
      shared.tape_file->update(start.key, [](TapeFile::Entry& each) { ++each.sightings; });
  if (entry.segments_max == 0) return nullptr;
  if (entry.record.size > 0) {
    std::optional<RecordReader> tape = shared.tape_file->read(entry.record);
    if (!tape || tape->take_text() != start.key) return nullptr;
    return make_player(std::move(start), *std::move(tape), entry.segments_max);
  }
  if (entry.failures >= failures_of_key_max || (entry.sightings == 1 && !may_recur(shared))) {
    return nullptr;
  }
  return make_recorder(std::move(start));
}

}  // namespace bruit::sandbox
