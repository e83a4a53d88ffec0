// The public interface of the sandbox, and its self-test.
#include "bruit/sandbox/sandbox.h"

#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>
#include <stdexcept>
#include <utility>

#include "bruit/sandbox/linux/container/process_one.h"
#include "bruit/sandbox/linux/host/caches.h"
#include "bruit/sandbox/linux/host/file_archive.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/injector.h"
#include "bruit/sandbox/linux/inspection/core_file.h"
#include "bruit/sandbox/linux/inspection/crashes.h"
#include "bruit/sandbox/linux/inspection/guests.h"
#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/processor/instructions.h"
#include "bruit/sandbox/linux/program_image.h"
#include "bruit/sandbox/linux/scheduler.h"
#include "bruit/sandbox/linux/syncs.h"
#include "bruit/sandbox/linux/timers.h"
#include "bruit/sandbox/linux/watchdog.h"

namespace bruit::sandbox {

struct Tracer::State {
  explicit State(std::function<bool()> should_stop) : watchdog(std::move(should_stop)) {
    ::clock_gettime(CLOCK_REALTIME_COARSE, &created);  // the clock that dates files
  }

  std::timespec created{};
  Watchdog watchdog;
  Neighbourhood neighbourhood;
};

struct Sandbox::State {
  State(Tracer::State& tracer, Options options, std::unique_ptr<Tape> tape)
      : machine(tracer.neighbourhood, std::move(options), tape ? tape->mode() : TapeMode::none),
        scheduler(machine, tracer.watchdog, std::move(tape)) {
    for (Thread& thread : machine.threads) prepare_image(machine, thread);
  }

  Machine machine;
  Scheduler scheduler;
};

namespace {

// Loads this executable into a sandbox, and lets it make one call instead of running its code.
void test_interception() {
  constexpr long answer = 123'456'789;
  Neighbourhood alone;
  Sandbox::Options options;
  options.command = {"/proc/self/exe"};
  options.directory = "/";
  Machine machine(alone, std::move(options));
  map_clock(machine, machine.threads.front());

  Tracee& tracee = machine.threads.front().tracee;
  Registers registers = tracee.registers();
  tracee.patch(program_counter(registers), syscall_then_breakpoint);
  next_call_number(registers) = SYS_getpid;
  tracee.set_registers(registers);
  tracee.resume();
  if (event_of(await_status(tracee.tid()).value_or(0)) != PTRACE_EVENT_SECCOMP) {
    throw std::runtime_error("seccomp does not report system calls to ptrace");
  }
  tracee.enter_call();
  const bool has_run = tracee.substitute(SYS_gettid, {}) == tracee.tid();
  tracee.finish(answer);
  tracee.resume();
  await_status(tracee.tid());
  if (!has_run || read_result(tracee.tid()) != answer) {
    throw std::runtime_error("ptrace cannot replace a system call");
  }
}

// Adds those that programs have both listed and written to, unless `paths` has a file of theirs.
void add_shared_directories(const Neighbourhood& seen, CacheFinder& caches,
                            std::vector<std::string>& paths) {
  for (const std::string& directory : seen.listed_directories) {
    if (!seen.written_directories.contains(directory) || caches.contain(directory)) continue;
    const auto is_within = [&](const std::string& file) {
      return file.starts_with(directory + "/");
    };
    // Python lists the directory of its script, where a node may also write its log.
    const auto is_script = [&](const std::string& file) {
      return is_within(file) && file.ends_with(".py");
    };
    if (std::ranges::none_of(paths, is_within) &&
        std::ranges::none_of(seen.input_files, is_script)) {
      paths.push_back(directory);
    }
  }
}

}  // namespace

std::optional<std::string> sandbox_obstacle() {
  try {
    test_interception();
    return std::nullopt;
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

bool can_hide_counter() { return can_trap_counter(); }

std::optional<std::string> namespace_obstacle(const std::string& used_words) {
  for (const std::string hidden : host_private_directories) {
    if (!(" " + used_words).contains(" " + hidden + "/")) continue;
    return "the test uses " + hidden + ", which a fixed path would hide";
  }
  try {
    const Namespaces trial("/", "");
    return std::nullopt;
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

std::optional<std::string> private_files_obstacle(const PrivateFiles& files) {
  try {
    const View trial({.private_files = files});
    return std::nullopt;
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

Tracer::Tracer(std::function<bool()> should_stop)
    : state_(std::make_unique<State>(std::move(should_stop))) {}

Tracer::~Tracer() = default;

Tracer::ChangedInputs Tracer::changed_inputs() const {
  const Neighbourhood& seen = state_->neighbourhood;
  std::set<std::pair<dev_t, ino_t>> outputs;  // A file may have several paths.
  for (const std::string& path : seen.output_files) {
    struct stat file{};
    if (::stat(path.c_str(), &file) == 0) outputs.emplace(file.st_dev, file.st_ino);
  }
  const std::pair created(state_->created.tv_sec, state_->created.tv_nsec);
  const auto is_new = [&](const timespec& time) {
    return std::pair(time.tv_sec, time.tv_nsec) >= created;
  };
  std::error_code ignored;
  CacheFinder caches(std::filesystem::current_path(ignored));
  ChangedInputs changed;
  for (const std::string& path : seen.input_files) {
    if (path.starts_with("/sys/")) continue;  // its files are dated by their first use
    struct stat file{};
    if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || file.st_size == 0) continue;
    if (!is_new(file.st_ctim) || seen.append_only_files.contains(id_of(file))) continue;
    if (caches.contain(path)) continue;
    // A new hard link or a new mode changes only st_ctim.
    if (outputs.contains({file.st_dev, file.st_ino})) {
      changed.by_programs.push_back(path);
    } else if (is_new(file.st_mtim)) {
      // Another test's program may have renamed its own file over this one.
      const bool is_near_output = seen.written_directories.contains(
          std::filesystem::path(path).lexically_normal().parent_path());
      (is_near_output ? changed.by_programs : changed.by_others).push_back(path);
    }
  }
  add_shared_directories(seen, caches, changed.by_programs);
  return changed;
}

void Tracer::watch_outside_files() { state_->neighbourhood.outside_log.emplace(); }

OutsideFiles Tracer::outside_files() const {
  const auto& log = state_->neighbourhood.outside_log;
  OutsideFiles files = log ? log->files(state_->created) : OutsideFiles();
  files.warm_programs = state_->neighbourhood.warm_programs;
  return files;
}

void Tracer::use_tapes(const TapeOptions& options) {
  state_->neighbourhood.tapes = options;
  state_->neighbourhood.tape_file.emplace(options.file);
}

std::vector<std::string> Tracer::uncompiled_modules(std::uint32_t host) const {
  const auto& log = state_->neighbourhood.outside_log;
  return log ? log->uncompiled_modules(host) : std::vector<std::string>();
}

void Tracer::pack_files(std::uint32_t host, const std::string& directory,
                        const std::string& archive) {
  Neighbourhood& shared = state_->neighbourhood;
  const auto view = shared.views.find(host);
  sandbox::pack_files(archive, directory, view == shared.views.end() ? nullptr : &view->second,
                      shared.file_times);
}

void Tracer::pack_directory(const std::string& directory, const std::string& archive) {
  sandbox::pack_files(archive, directory, nullptr, state_->neighbourhood.file_times);
}

void Tracer::unpack_directory(const std::string& archive, const std::string& directory) {
  unpack_files(archive, directory, nullptr);
}

void Tracer::compare_files_with(std::uint32_t host) {
  state_->neighbourhood.outside_log.value().missed_changes().compare_with(host);
}

std::optional<UnsharedFile> Tracer::missed_change() const {
  const auto& log = state_->neighbourhood.outside_log;
  return log ? log->missed_changes().first() : std::nullopt;
}

std::vector<UnsharedFile> Tracer::unshared_files() const {
  const auto& log = state_->neighbourhood.outside_log;
  return log ? log->unshared_files() : std::vector<UnsharedFile>();
}

std::vector<WrittenFile> Tracer::written_files(std::uint32_t host) const {
  const auto& views = state_->neighbourhood.views;
  const auto view = views.find(host);
  return view == views.end() ? std::vector<WrittenFile>() : view->second.written_files();
}

void Tracer::create_network(NetworkOptions options) {
  state_->neighbourhood.network.emplace(std::move(options));
}

std::vector<std::uint32_t> Tracer::advance_network(std::chrono::nanoseconds now) {
  auto& network = state_->neighbourhood.network;
  return network ? network->advance(now) : std::vector<std::uint32_t>();
}

void Tracer::drain_link(std::uint32_t from, std::uint32_t to) {
  if (auto& network = state_->neighbourhood.network) network->drain_link(from, to);
}

Addresses* Tracer::addresses() {
  auto& network = state_->neighbourhood.network;
  return network ? &*network : nullptr;
}

Segments* Tracer::segments() {
  auto& network = state_->neighbourhood.network;
  return network ? &*network : nullptr;
}

void Tracer::discard_sent_bytes(std::uint32_t host) {
  if (auto& network = state_->neighbourhood.network) network->discard_sent_bytes(host);
}

std::optional<std::chrono::nanoseconds> Tracer::next_packet() const {
  const auto& network = state_->neighbourhood.network;
  if (!network || network->next_event() == never) return std::nullopt;
  return network->next_event();
}

std::vector<DiskLoss> Tracer::cut_power(std::uint32_t host, const PowerCut& cut,
                                        std::chrono::nanoseconds now) {
  Neighbourhood& shared = state_->neighbourhood;
  if (shared.network) shared.network->set_power(host, false);
  shared.disks[host].set_time(now);
  return shared.disks[host].cut_power(cut, shared.file_times);
}

void Tracer::sync_disks() {
  for (auto& [host, disk] : state_->neighbourhood.disks) disk.sync_all();
}

void Tracer::forget_disk(std::uint32_t host) {
  Neighbourhood& shared = state_->neighbourhood;
  shared.disks[host].forget();
  if (auto view = shared.views.extract(host)) shared.wiped_views.push_back(std::move(view));
}

void Tracer::set_disk(std::uint32_t host, const DiskCondition& condition) {
  state_->neighbourhood.disks[host].condition = condition;
}

bool Tracer::has_seen_sync() const { return state_->neighbourhood.has_synced; }

std::uint64_t Tracer::crashes() const { return state_->neighbourhood.crashes; }

void Tracer::halt_at_crashes(bool halts) { state_->neighbourhood.halts_at_crashes = halts; }

Sandbox::Sandbox(Tracer& tracer, Options options) {
  std::unique_ptr<Tape> tape = Tape::open(tracer.state_->neighbourhood, options);
  state_ = std::make_unique<State>(*tracer.state_, std::move(options), std::move(tape));
}

Sandbox::~Sandbox() = default;

void Sandbox::write_input(std::string_view bytes) { state_->machine.streams->queue_input(bytes); }

void Sandbox::close_input() {
  state_->machine.streams->close_input();
  state_->machine.note_input();
}

void Sandbox::run(Nanos now) {
  Machine& machine = state_->machine;
  Network* const network = machine.network();
  const bool has_input = network != nullptr && network->take_change(machine.host->index);
  if (has_input) machine.note_input();
  if (machine.host) machine.disk().set_time(now);
  state_->scheduler.run(now, has_input);
  if (network != nullptr) network->settle();
}

std::optional<Sandbox::Nanos> Sandbox::next_timer() const {
  const Nanos time = state_->scheduler.next_timer();
  return time == never ? std::nullopt : std::optional(time);
}

void Sandbox::set_wall_offset(Nanos offset) {
  const Nanos previous = std::exchange(state_->machine.clock.data().wall_offset, offset);
  shift_wall_deadlines(state_->machine, previous - offset);
}

void Sandbox::set_preemption(double probability) { state_->scheduler.set_preemption(probability); }

void Sandbox::terminate() {
  Machine& machine = state_->machine;
  if (machine.image() != nullptr) return stop_container(machine);
  machine.is_terminating = true;
  for (const Process& process : machine.processes) {
    if (!process.has_ended) ::kill(process.pid, SIGTERM);
  }
  machine.note_signal(nullptr);
}

void Sandbox::start_server(Server server) {
  prepare_image(state_->machine, state_->machine.start_server(std::move(server)));
}

void Sandbox::end_server() { state_->machine.end_server(); }

void Sandbox::note_disk_change() { hasten_syncs(state_->machine); }

std::string Sandbox::sync_in_progress() const { return sandbox::sync_in_progress(state_->machine); }

bool Sandbox::has_had_disk_error() const { return state_->machine.has_had_disk_error; }

bool Sandbox::has_unused_writer() const {
  const Machine& machine = state_->machine;
  return machine.has_killed_unused_writer ||
         std::ranges::any_of(machine.processes, [&](const Process& process) {
           return sandbox::has_unused_writer(machine, process);
         });
}

std::optional<int> Sandbox::status() const {
  return state_->machine.has_ended() ? state_->machine.status : std::nullopt;
}

std::optional<int> Sandbox::server_status() const { return state_->machine.server_status; }

bool Sandbox::has_closed_stdout() const { return state_->machine.streams->has_closed_stdout(); }

bool Sandbox::has_closed_stdin() const { return state_->machine.streams->has_closed_stdin(); }

std::size_t Sandbox::unread_input() const { return state_->machine.streams->unread_input(); }

std::vector<pid_t> Sandbox::descendants() const {
  std::vector<pid_t> pids;
  for (const Process& process : state_->machine.processes) {
    if (process.parent != 0 && !process.has_ended) pids.push_back(process.pid);
  }
  return pids;
}

std::string Sandbox::outside_wait() const {
  for (const Thread& thread : state_->machine.threads) {
    if (thread.outside != nullptr) return thread.outside;
  }
  return {};
}

const std::vector<Incident>& Sandbox::incidents() const { return state_->machine.incidents; }

UserWait Sandbox::user_wait() const { return user_wait_of(state_->machine); }

void Sandbox::note_user() { wake_guest(state_->machine); }

std::vector<ProcessEntry> Sandbox::processes() const { return process_entries_of(state_->machine); }

void Sandbox::write_core(pid_t real_id, int descriptor) const {
  write_core_file(state_->machine, real_id, descriptor);
}

}  // namespace bruit::sandbox
