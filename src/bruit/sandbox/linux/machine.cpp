#include "bruit/sandbox/linux/machine.h"

#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>

#include "bruit/sandbox/linux/container/process_one.h"
#include "bruit/sandbox/linux/futexes.h"
#include "bruit/sandbox/linux/host/file_archive.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/host/system_files.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// Runtimes yield a few times while they wait for each other's threads, which must take no time.
constexpr std::uint32_t first_free_polls = 100;
// Threads that keep polling can still pass an input to each other at once.
constexpr std::uint32_t free_polls_per_input = 10;
// A further poll takes about as long as on Linux, plus a share of the time for which the thread has
// been polling. A thread that spins before it sleeps thus loses almost no time, and one that spins
// forever does not stop the clock. Threads that yield in turn may be handing work to each other,
// which the tracer cannot see, so their share is smaller.
constexpr Nanos poll_cost_min = std::chrono::microseconds(1);
constexpr Nanos poll_cost_max = std::chrono::milliseconds(10);
constexpr int poll_cost_divisor_alone = 1000;
constexpr int poll_cost_divisor_in_turn = 20'000;
constexpr Nanos duration_of_a_busy_loop = std::chrono::seconds(2);
// How far a thread that only reads the clock may push it ahead of the caller's time.
constexpr Nanos clock_lead_max = std::chrono::milliseconds(1);

// Returns the final wait status of a thread that was killed or is ending.
int reap_thread(pid_t tid) {
  while (true) {
    Tracee(tid).resume();
    const std::optional<int> status = await_status(tid);
    if (!status) return SIGKILL;
    if (!WIFSTOPPED(*status)) return *status;
  }
}

const View* view_for(Neighbourhood& shared, const std::optional<Sandbox::Host>& host) {
  if (!host || !host->private_files) return nullptr;
  // Without namespaces, its programs would not enter the view, and would change the real files.
  if (host->mount_point.empty()) throw std::runtime_error("private files need namespaces");
  const auto [entry, is_new] = shared.views.try_emplace(host->index, *host);
  if (is_new && entry->second.image() != nullptr) {
    shared.prepared_files.merge(entry->second.copied_files());
    for (const std::string& volume : entry->second.filled_volumes()) {
      shared.file_times.forget_files_in(volume);
    }
  }
  return &entry->second;
}

std::optional<Namespaces> namespaces_for(const std::optional<Sandbox::Host>& host,
                                         const View* view) {
  if (!host || host->mount_point.empty()) return std::nullopt;
  if (view == nullptr)
    return Namespaces(host->directory, host->mount_point, host->output_directory);
  if (view->image() != nullptr) return Namespaces(view->namespaces());
  return Namespaces(host->mount_point, host->mount_point,
                    host->output_directory.empty() ? "" : host_output_directory,
                    view->namespaces());
}

// The mode does not depend on the umask, because a server may run as another user.
struct stat create_append_only_file(const std::string& path) {
  constexpr mode_t for_all = 0666;
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, for_all));
  struct stat status{};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) throw_error("cannot create " + path);
  ::fchmod(file.get(), for_all);
  return status;
}

void release_futexes_of(const Machine& machine, const Process& process) {
  for (const Thread& thread : machine.threads) {
    if (thread.process == &process && !thread.has_ended)
      release_robust_futexes(machine, thread.tracee);
  }
}

}  // namespace

Machine::Machine(Neighbourhood& shared, Sandbox::Options options, TapeMode tape_mode)
    : neighbourhood(shared),
      host(std::move(options.host)),
      own_directory(host ? host->directory : options.own_directory),
      has_long_first_turns(options.has_long_first_turns),
      view(view_for(shared, host)),
      namespaces(namespaces_for(host, view)),
      random(options.seed),
      ids(random(), ::getsid(0)),
      spin_detector(has_long_first_turns ? SpinLimits::of_applications() : SpinLimits{}),
      now(options.now) {
  clock.data().monotonic = options.now;
  clock.data().wall_offset = options.wall_offset;
  if (host) {
    if (!host->prepared_files.empty()) {
      neighbourhood.prepared_files.merge(unpack_files(host->prepared_files, host->directory, view,
                                                      neighbourhood.tape_file.has_value()));
    }
    // As under Docker, a restart discards the lines that an entry point has appended.
    if (image() != nullptr && network() != nullptr) {
      for (const std::string& path : view->network_files()) {
        view->write_file(path, file_of_etc(*this, path).value_or(""));
      }
    }
    disk().set_root(host->directory, view);
    for (const std::string& path : host->append_only_files) {
      const struct stat file = create_append_only_file(path);
      const bool is_new = neighbourhood.append_only_files.insert(id_of(file)).second;
      if (is_new) neighbourhood.file_times.note_creation(file, wall_time());
    }
  }
  ids.add(::getpid());
  program_ = {.command = std::move(options.command),
              .directory = std::move(options.directory),
              .environment = std::move(options.environment),
              .has_disk = host.has_value(),
              .has_network = network() != nullptr,
              .dates_files = dates_files(),
              .has_append_only_files = host && !host->append_only_files.empty(),
              .tape_mode = tape_mode,
              .namespaces = namespaces ? &*namespaces : nullptr,
              .joins_outputs = options.joins_outputs,
              .has_image = image() != nullptr,
              .is_process_one = image() != nullptr && image()->is_process_one};
  streams.emplace(start(program_, 0), std::move(options.on_stdout), std::move(options.on_stderr));
  if (dates_files()) date_own_directories();
  if (network() != nullptr) network()->set_power(host->index, true);
  if (!options.server) return;
  try {
    start_server(*std::move(options.server));
  } catch (const std::runtime_error& error) {
    end_process(processes.front());
    throw std::runtime_error(std::string("cannot start the server: ") + error.what());
  }
}

Thread& Machine::start_server(Sandbox::Server server) {
  LaunchOptions options = program_;
  options.command = std::move(server.command);
  options.directory = std::move(server.directory);
  options.joins_outputs = true;
  options.is_process_one = false;
  options.guest = guest = server.guest;
  Launched launched = start(options, ::getpid());
  server_ = launched.pid;
  streams->add_output(std::move(launched.errors), std::move(server.on_output));
  return threads.back();
}

void Machine::end_server() {
  for (Process& process : processes) {
    if (process.pid == server_ || ::getpgid(process.pid) == server_) end_process(process);
  }
  sweep();
  streams->add_output({}, {});
  server_ = 0;
  server_status.reset();
}

Launched Machine::start(const LaunchOptions& options, pid_t parent) {
  Launched child = launch(options);
  ids.add(child.pid);
  start_times[child.pid] = now;
  processes.push_back({.pid = child.pid, .parent = parent});
  if (image() != nullptr) processes.back().user = PretendedUser::of(*image());
  if (options.is_process_one) ids.make_process_one(process_one = child.pid, ::getpid());
  threads.push_back({.tracee = Tracee(child.pid), .process = &processes.back()});
  return child;
}

void Machine::date_own_directories() {
  FileTimes& times = neighbourhood.file_times;
  times.begin(clock.data().wall_offset);
  if (!own_directory.empty()) times.adopt(own_directory, wall_time());
  if (!namespaces) return;
  if (view != nullptr) {
    for (const Volume& volume : host->private_files->volumes) {
      if (!volume.source.empty()) times.adopt(volume.source, wall_time(), /*has_copies=*/true);
    }
  }
  std::vector<std::string> fresh{Namespaces::temporary_directory, host_mount_directory};
  fresh.insert(fresh.end(), host_private_directories.begin(), host_private_directories.end());
  for (const std::string& path : fresh) {
    struct stat directory{};
    if (::stat(threads.front().tracee.proc_path("root" + path).c_str(), &directory) != 0) continue;
    times.note_creation(directory, wall_time());
    if (!is_in_view(path)) own_devices.push_back(directory.st_dev);
  }
}

// Parents end first. If the caller adopts orphans, their children are then reaped here too.
Machine::~Machine() {
  for (Process& process : processes) end_process(process);
  for (const pid_t zombie : zombies_) ::waitpid(zombie, nullptr, WNOHANG);
  if (network() != nullptr) network()->settle();
  for (const dev_t device : own_devices) neighbourhood.file_times.forget_device(device);
}

bool Machine::is_on_disk(const std::string& path) const {
  if (view != nullptr && view->is_on_disk(path)) return true;
  return host && lies_in(path, namespaces ? host->mount_point : host->directory);
}

bool Machine::is_private(const std::string& path) const {
  const auto contains_path = [&](const char* directory) { return lies_in(path, directory); };
  return is_in_view(path) || lies_in(path, image() != nullptr ? "/dev" : own_directory) ||
         (namespaces && std::ranges::any_of(host_private_directories, contains_path));
}

bool Machine::is_in_shared_volume(const std::string& path) const {
  return view != nullptr &&
         std::ranges::any_of(host->private_files->volumes, [&](const Volume& volume) {
           return !volume.source.empty() && lies_in(path, volume.path);
         });
}

Next Machine::hold(Thread& thread, Wait wait, Deadline deadline, long timeout_result) const {
  thread.wait = wait;
  thread.deadline = deadline;
  thread.timeout_result = timeout_result;
  thread.seen_changes = changes;
  thread.seen_activity = activity;
  thread.seen_turns = turns;
  thread.has_futex_changed = false;
  if (wait != Wait::sleep) thread.short_sleeps = 0;
  const bool rests = wait != Wait::turn && wait != Wait::poll;
  if (rests && deadline.time > clock.data().monotonic) thread.empty_polls = 0;
  return Next::wait;
}

Next Machine::yield(Thread& thread) {
  Nanos& shown = clock.data().monotonic;
  const bool is_alone = std::exchange(last_to_yield_, thread.tracee.tid()) == thread.tracee.tid();
  Nanos cost{};
  if (++thread.empty_polls <= first_free_polls + 1) {
    thread.polls_since = shown;
  } else if (thread.free_polls > 0) {
    --thread.free_polls;
  } else {
    const Nanos polled = shown - thread.polls_since;
    if (polled >= duration_of_a_busy_loop) note(Incident::Kind::polls, "polled in a busy loop");
    const int divisor = is_alone ? poll_cost_divisor_alone : poll_cost_divisor_in_turn;
    cost = std::min(poll_cost_max, poll_cost_min + polled / divisor);
  }
  if (shown + cost - now > clock_lead_max) return hold(thread, Wait::poll, {shown + cost});
  shown += cost;
  return hold(thread, Wait::turn);
}

void Machine::note_input() {
  ++changes;
  ++activity;
  spin_detector.note_input();
  for (Thread& thread : threads) thread.free_polls = free_polls_per_input;
}

void Machine::note(Incident::Kind kind, std::string what) {
  Incident incident{kind, std::move(what)};
  if (std::ranges::contains(incidents, incident)) return;
  incidents.push_back(std::move(incident));
}

bool Machine::write_random(const Tracee& tracee, Word address, std::size_t size) {
  std::array<std::uint64_t, 512> words;
  for (std::size_t done = 0; done < size; done += sizeof words) {
    const std::size_t piece = std::min(size - done, sizeof words);
    std::generate_n(words.begin(), (piece + 7) / 8, std::ref(random));
    if (!tracee.write(address + done, words.data(), piece)) return false;
  }
  return true;
}

void Machine::note_signal(const Process* target) {
  for (Thread& thread : threads) {
    if (target == nullptr || thread.process == target) thread.may_have_signal = true;
  }
  ++changes;
}

Process* Machine::find_process(pid_t real_pid) {
  const auto found = std::find_if(processes.begin(), processes.end(), [&](const Process& each) {
    return !each.has_ended && each.pid == real_pid;
  });
  return found == processes.end() ? nullptr : &*found;
}

// The kernel may have given the id of a reaped child to any other process.
std::vector<pid_t> Machine::unreaped_children() {
  constexpr int parent_field = 4;
  std::vector<pid_t> children;
  for (const pid_t pid : std::exchange(zombies_, {})) {
    const std::string stat = read_proc_file(proc_directory(pid) + "/stat");
    if (state_in(stat) != 'Z') continue;
    zombies_.push_back(pid);
    const auto parent = static_cast<pid_t>(field_of(stat, parent_field));
    if (find_process(parent) != nullptr) children.push_back(pid);
  }
  return children;
}

pid_t Machine::adopt(pid_t tid, Process& parent) {
  await_status(tid);
  Process* process = &parent;
  const bool is_thread = ::syscall(SYS_tgkill, parent.pid, tid, 0) == 0;
  if (!is_thread) {
    processes.push_back({.pid = tid,
                         .parent = parent.pid,
                         .clock_pages = parent.clock_pages,
                         .is_redirected = parent.is_redirected,
                         .timer_files = parent.timer_files,
                         .watchers = parent.watchers,
                         .fault_action = parent.fault_action,
                         .sync_errors = parent.sync_errors,
                         .opening_sizes = parent.opening_sizes,
                         .user = parent.user,
                         .is_taped = parent.is_taped});
    process = &processes.back();
  }
  threads.push_back({.tracee = Tracee(tid), .process = process});
  start_times[tid] = now;
  return ids.add(tid);
}

// The kernel reports the end of the main thread only after all other threads were reaped.
void Machine::end_process(Process& process) {
  if (std::exchange(process.has_ended, true)) return;
  const bool was_unused_writer = has_unused_writer(*this, process);
  release_futexes_of(*this, process);
  process.files.clear();
  process.watchers.clear();
  ++endings;
  for (Process& child : processes) {
    if (child.parent != process.pid || child.parent_death_signal == 0) continue;
    note_signal(&child);
    if (child.parent_death_signal == SIGKILL) end_process(child);
  }
  ::kill(process.pid, SIGKILL);
  Tracee(process.pid).resume();
  for (Thread& thread : threads) {
    if (thread.vfork_child == process.pid) thread.vfork_child = 0;
    if (thread.process == &process) thread.pipe_wait.reset();
    if (thread.process == &process && !thread.has_ended) thread.tracee.resume();
  }
  for (Thread& thread : threads) {
    if (thread.process != &process || std::exchange(thread.has_ended, true)) continue;
    if (thread.tracee.tid() != process.pid) reap_thread(thread.tracee.tid());
  }
  const int final_status = reap_thread(process.pid);
  ++changes;
  if (was_unused_writer && WIFSIGNALED(final_status)) has_killed_unused_writer = true;
  note_status(process, final_status);
  pass_orphans_to_process_one(*this, process);
  if (const Process* parent = find_process(process.parent)) {
    zombies_.push_back(process.pid);
    note_signal(parent);
  }
}

void Machine::note_status(const Process& process, int wait_status) {
  if (process.parent == 0 && !status) status = wait_status;
  if (process.pid == server_ && !server_status) server_status = wait_status;
}

bool Machine::has_ended() const {
  return status && (!is_terminating || std::ranges::all_of(processes, &Process::has_ended));
}

void Machine::sweep() {
  threads.remove_if([](const Thread& thread) { return thread.has_ended; });
  processes.remove_if([](const Process& process) { return process.has_ended; });
}

Next finish(Thread& thread, long result) {
  thread.tracee.finish(result);
  thread.result = result;
  return Next::run;
}

Next repeat(Thread& thread) {
  thread.tracee.repeat();
  thread.is_repeating = true;
  return Next::run;
}

Next repeat_in_place(Thread& thread) {
  if (!thread.tracee.is_before_call()) return repeat(thread);
  thread.is_repeating = thread.repeats_in_place = true;
  return Next::run;
}

}  // namespace bruit::sandbox
