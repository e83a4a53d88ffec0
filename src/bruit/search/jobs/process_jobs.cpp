#include "bruit/search/jobs/process_jobs.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <stdexcept>
#include <string_view>
#include <thread>
#include <utility>

#include "bruit/checkers/history/store.h"
#include "bruit/platform/processes.h"
#include "bruit/sandbox/private_files.h"
#include "bruit/text/shell_word.h"
#include "bruit/workbench/nodes/processes/prepared_files.h"
#include "bruit/workbench/record/record_file.h"

namespace bruit::workbench {
namespace {

namespace fs = std::filesystem;

// Between two looks at the processes.
constexpr std::chrono::milliseconds look_interval{3};
// A test in virtual time shares its stdout with no node, so that pipe tells when it ends.
constexpr std::chrono::milliseconds long_look_interval{50};
// Of a small test. Guess: three nodes in Python start in that time.
constexpr std::chrono::milliseconds usual_computing{100};

// Reads what a pipe holds now, because its writer stands still if it fills up. Returns whether the
// pipe is still open.
bool drain(int pipe, std::string& into) {
  std::array<char, 4096> buffer{};
  ssize_t size = 0;
  while ((size = ::read(pipe, buffer.data(), buffer.size())) > 0) {
    into.append(buffer.data(), static_cast<std::size_t>(size));
  }
  return size < 0;
}

// For a line of its own: what a program said last.
std::string_view last_line(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return text.substr(text.rfind('\n') + 1);
}

}  // namespace

ProcessJobs::ProcessJobs(ProcessJobOptions options)
    : options_(std::move(options)), pace_(options_.width) {
  for (const pid_t child : platform::children_of(::getpid())) not_ours_.insert(child);
  if (options_.has_warm_starts) warm_starts_ = WarmStarts(options_.folder);
}

ProcessJobs::~ProcessJobs() {
  cancel();
  remove_tree(options_.folder / prepared_files_name);
}

// A test in virtual time keeps one core busy and cannot move to another. With two tests per core,
// a core is rarely idle, and more would only delay each other.
std::size_t ProcessJobs::width(HuntTime time) const {
  if (time != HuntTime::virtual_time) return pace_.width();
  return std::min<std::size_t>(options_.width,
                               std::size_t{2} * std::max(1U, std::thread::hardware_concurrency()));
}

// A test that never waits keeps a core busy. While one does wait, others can have it.
std::size_t ProcessJobs::undisturbed_width(HuntTime time) const {
  const std::size_t on_each_core = 1 + last_waited_ / usual_computing;
  return std::clamp<std::size_t>(on_each_core * std::thread::hardware_concurrency(), 1,
                                 width(time));
}

// A test that is killed cannot end what its nodes have left to itself. Each that is ended here may
// leave others.
void ProcessJobs::cancel() {
  // Without adoption, a process outside its node's group can be found only while its parent lives.
  if (!platform::can_adopt_orphans() && !running_.empty()) {
    for (const auto& [ticket, job] : running_) job.process.signal(SIGSTOP);
    for (const Descendant& each : descendants_of(::getpid())) {
      if (each.pid == each.ancestor || !is_job(each.ancestor)) continue;
      ::kill(-each.pid, SIGKILL);
      ::kill(each.pid, SIGKILL);
    }
  }
  while (!running_.empty()) end_job(running_.begin()->first);
  for (bool any = true; any;) {
    any = false;
    for (const pid_t child : platform::children_of(::getpid())) {
      if (not_ours_.contains(child)) continue;
      ::kill(child, SIGKILL);
      wait_for_end(child);
      any = true;
    }
  }
}

std::vector<std::string> ProcessJobs::command(const HuntCase& test, const fs::path& schedule,
                                              bool is_finding) const {
  const bool names_schedule = is_finding || test.has_schedule();
  return command_for(test, options_.settings, names_schedule ? schedule : fs::path());
}

SearchCache ProcessJobs::cache_of(const HuntCase& test) const {
  if (!test.is_of_application()) return {};
  return {.warm_starts = test.is_cold ? "" : warm_starts_.path(),
          .prepared_files = options_.folder / prepared_files_name};
}

bool ProcessJobs::has_sockets(const HuntCase& test) const {
  return test.is_of_application() || options_.settings.sandbox.has_sockets();
}

void ProcessJobs::start(const HuntCase& test, std::uint64_t ticket) {
  const fs::path folder = options_.folder / std::to_string(started_++);
  make_store(folder);
  if (is_pilot(test.stage)) warm_starts_.make_room_for(test.seed);
  TestRequest request = request_for(test, options_.settings);
  request.cache = cache_of(test);
  request.store = folder;
  request.command_line = "bruit";
  // If the search keeps this test, it writes the schedule to that file.
  for (const std::string& word :
       command(test, options_.folder / schedule_file_name, /*is_finding=*/false)) {
    request.command_line += " " + word_for_shell(word);
  }
  // A request to a crashed or partitioned node ends only at the client's timeout, so a test with
  // faults can take that much longer.
  const Duration timeout = test.scenario.faults.empty()
                               ? Duration::zero()
                               : test.request_timeout.value_or(client_timeout);
  const Duration recovery_wait = test.expected_recovery.value_or(HuntCase::Recovery()).within;
  // The command of a server may have relative paths.
  const std::string directory = has_sockets(test) ? "." : node_directory;
  const std::vector words{std::string(test_request_command)};
  const Program bruit =
      options_.bruit.empty() ? Program::running_build(words) : Program(options_.bruit, words);
  running_.emplace(ticket, Job{.process = ChildProcess(bruit, directory),
                               .folder = folder,
                               .test = test,
                               .began = JobPace::Clock::now(),
                               .planned = test.warm_up + test.time_limit + recovery_wait +
                                          test.recovery + timeout,
                               .unsent = to_json(request)});
  Job& job = running_.at(ticket);
  guardian_.watch(job.process.pid());
  send_request(job);
}

// A long request exceeds the pipe, so wait() sends the rest. A child that has ended early must not
// end the search by SIGPIPE.
void ProcessJobs::send_request(Job& job) {
  if (job.unsent.empty()) return;
  const auto usual = ::signal(SIGPIPE, SIG_IGN);
  const ssize_t size = ::write(job.process.standard_input(), job.unsent.data(), job.unsent.size());
  if (size < 0 && errno == EPIPE) job.unsent.clear();
  if (size > 0) job.unsent.erase(0, static_cast<std::size_t>(size));
  ::signal(SIGPIPE, usual);
}

// A large record would otherwise pass at the rate of one full pipe per interval.
void ProcessJobs::wait_for_pipes() const {
  std::vector<pollfd> pipes;
  std::chrono::milliseconds interval = long_look_interval;
  for (const auto& [ticket, job] : running_) {
    if (!job.is_output_open || job.test.time != HuntTime::virtual_time) interval = look_interval;
    if (job.is_output_open) pipes.push_back({job.process.standard_output(), POLLIN, 0});
    if (!job.unsent.empty()) pipes.push_back({job.process.standard_input(), POLLOUT, 0});
  }
  ::poll(pipes.data(), static_cast<nfds_t>(pipes.size()), static_cast<int>(interval.count()));
}

// CPU time decides, so that a busy machine does not.
bool ProcessJobs::is_slower_than_real_time(const Job& job) const {
  return options_.stops_slow_tests && !has_sockets(job.test) &&
         job.test.time == HuntTime::virtual_time &&
         JobPace::Clock::now() - job.began > job.planned &&
         platform::cpu_time_of(job.process.pid()).value_or(Duration::zero()) > job.planned;
}

// A test writes its results after one signal, and would die of a second.
void ProcessJobs::ask_to_stop(Job& job) {
  if (!std::exchange(job.was_stopped, true) && !job.process.has_ended()) {
    ::kill(job.process.pid(), SIGTERM);
  }
}

bool ProcessJobs::stop_if_slow(Job& job) const {
  constexpr std::chrono::seconds time_to_write_results(10);
  const auto now = JobPace::Clock::now();
  if (!job.found_slow && is_slower_than_real_time(job)) {
    job.found_slow = now;
    ask_to_stop(job);
  }
  return job.found_slow && now - *job.found_slow > time_to_write_results;
}

void ProcessJobs::interrupt() {
  for (auto& [ticket, job] : running_) {
    if (job.test.time == HuntTime::virtual_time) ask_to_stop(job);
  }
}

bool ProcessJobs::is_job(pid_t process) const {
  return std::any_of(running_.begin(), running_.end(),
                     [&](const auto& entry) { return entry.second.process.pid() == process; });
}

void ProcessJobs::end_job(std::uint64_t ticket) {
  const pid_t group = running_.at(ticket).process.pid();
  running_.erase(ticket);
  guardian_.forget(group);
}

TestJobs::Done ProcessJobs::finish(std::uint64_t ticket, Job& job) {
  const auto now = JobPace::Clock::now();
  Done done = read_reply(ticket, job);
  if (job.found_slow) {
    done.record.verdict.findings.push_back(
        {.kind = std::string(finding_kinds::too_slow),
         .text = {"the nodes are so busy that a test took longer than in real time"}});
  }
  const bool waits_throughout =
      job.test.time == HuntTime::real_threads ||
      (job.test.time == HuntTime::usual && !options_.settings.skips_waiting);
  last_waited_ = std::chrono::duration_cast<JobPace::Clock::duration>(
      waits_throughout ? job.planned : done.record.seen.waited_for_timers);
  if (job.test.time != HuntTime::virtual_time) {
    pace_.ended(job.began, now, now - job.began - last_waited_);
  }
  end_job(ticket);
  return done;
}

std::optional<TestJobs::Done> ProcessJobs::wait(std::chrono::milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  while (true) {
    for (auto& [ticket, job] : running_) {
      const bool ended = job.process.has_ended();  // asked first: then the pipes have everything
      send_request(job);
      job.is_output_open = drain(job.process.standard_output(), job.output);
      drain(job.process.standard_error(), job.said);
      if (ended || stop_if_slow(job)) return finish(ticket, job);
    }
    if (std::chrono::steady_clock::now() >= until) return std::nullopt;
    wait_for_pipes();
  }
}

// The child has the exit statuses of `bruit test`: 0 valid, 1 invalid, 2 unknown, 254 bad
// arguments, 255 broken off.
TestJobs::Done ProcessJobs::read_reply(std::uint64_t ticket, Job& job) {
  const std::optional<int> status = job.process.exit_status();
  std::error_code error;
  const fs::path run = fs::canonical(job.folder / "latest", error);
  const bool left_results = !error;
  if (status == 254 || (!left_results && !has_run_ && !job.was_stopped)) {
    const std::string why =
        parse_error_reply(last_line(job.output))
            .value_or(fmt::format("it {}\n{}", job.process.how_it_ended(), job.said));
    throw std::runtime_error("a test could not be run: " + why);
  }
  has_run_ = has_run_ || left_results;
  if (std::optional<TestRecord> record =
          left_results ? parse_record(last_line(job.output)) : std::nullopt) {
    return {ticket, *std::move(record), run};
  }
  // If others have run, it is for want of something that the machine has less of now.
  remove_tree(job.folder);
  const Verdict::Finding doubt{
      .kind = std::string(job.was_stopped ? finding_kinds::interrupted : finding_kinds::no_results),
      .severity = Severity::doubt,
      .text = {left_results ? "the test left no results"
                            : fmt::format("it {}: {}", job.process.how_it_ended(), last_line(job.said))}};
  return {ticket, {.verdict = {.findings = {doubt}}}};
}

// The folder of a run is <workload>/<time> in that of its job.
void ProcessJobs::discard(const fs::path& folder) {
  std::error_code ignored;
  const fs::path job = folder.parent_path().parent_path();
  if (!fs::equivalent(job.parent_path(), options_.folder, ignored)) return;
  if (options_.has_warm_starts) keep_spare_files(folder, options_.folder / prepared_files_name);
  remove_tree(job);
}

}  // namespace bruit::workbench
