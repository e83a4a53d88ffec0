#include "bruit/sandbox/linux/host/process_files.h"

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/text/read_number.h"

namespace bruit::sandbox {
namespace {

// The memory of every process. The resident part consists of the first two.
constexpr long anonymous_kilobytes = 12'288;
constexpr long file_kilobytes = resident_kilobytes - anonymous_kilobytes;
constexpr long code_kilobytes = 1024;
constexpr long stack_kilobytes = 128;
constexpr long mapped_kilobytes = 65'536;

// A thread, or a process by its main thread. The ids are real ones.
struct Task {
  pid_t process = 0;
  pid_t thread = 0;
  bool is_reader = false;

  std::string path(const std::string& name) const {
    return proc_directory(process) + "/task/" + std::to_string(thread) + "/" + name;
  }
};

// It is 0 unless the whole name is a number.
pid_t id_named(const std::string& name) { return read_number<pid_t>(name).value_or(0); }

// A process is listed until its parent has waited for it.
std::vector<pid_t> listed_processes(Machine& machine) {
  std::vector<pid_t> found = machine.unreaped_children();
  for (const Process& process : machine.processes) {
    if (!process.has_ended) found.push_back(process.pid);
  }
  return found;
}

// The main thread stays until its process is reaped.
std::vector<pid_t> threads_of(const Machine& machine, pid_t process) {
  std::vector<pid_t> found{process};
  for (const Thread& thread : machine.threads) {
    const pid_t id = thread.tracee.tid();
    if (!thread.has_ended && thread.process->pid == process && id != process) found.push_back(id);
  }
  return found;
}

// bruit is the parent of the first process, so its measurements are hidden too.
std::optional<Task> task_named(Machine& machine, const Thread& reader, const std::string& name) {
  if (name == "self") return Task{reader.process->pid, reader.process->pid};
  if (name == "thread-self") return Task{reader.process->pid, reader.tracee.tid()};
  const pid_t id = machine.ids.to_real(id_named(name));
  if (!machine.ids.contains(id)) return std::nullopt;
  for (const Thread& thread : machine.threads) {
    if (!thread.has_ended && thread.tracee.tid() == id) return Task{thread.process->pid, id};
  }
  const bool exists = id == ::getpid() || std::ranges::contains(listed_processes(machine), id);
  return exists ? std::optional(Task{id, id}) : std::nullopt;
}

// The fields of /proc/PID/stat, which are numbered from 1.
class StatFields {
 public:
  enum Field : std::uint8_t {
    id = 1,
    name = 2,
    state = 3,
    parent = 4,
    group = 5,
    session = 6,
    terminal_group = 8,
    thread_count = 20,
    start_time = 22,
    mapped_bytes = 23,
    resident_pages = 24,
    first_address = 26,
    last = 52,
  };

  StatFields(const Machine& machine, const Task& task) {
    const std::string text = read_proc_file(task.path("stat"));
    const std::size_t name_begin = text.find('(');
    const std::size_t name_end = text.rfind(')');  // The name may contain any character.
    if (name_end == std::string::npos) return;
    fields_[name] = text.substr(name_begin, name_end + 1 - name_begin);
    std::istringstream rest(text.substr(name_end + 1));
    for (std::size_t field = state; field <= last; ++field) rest >> fields_.at(field);
    hide_measurements();
    virtualise(machine, task);
  }

  bool exists() const { return !fields_[name].empty(); }
  bool is_zombie() const { return fields_[state] == "Z"; }
  const std::string& operator[](Field field) const { return fields_.at(field); }

  std::string line() const {
    std::string text = fields_[id];
    for (std::size_t field = name; field <= last; ++field) text += " " + fields_.at(field);
    return text + "\n";
  }

 private:
  // These are the terminal, the kernel's flags, page faults, CPU times, registers, the wait
  // channel, the processor and delays. Addresses stay, and the JVM finds its first stack by one of
  // them.
  void hide_measurements() {
    for (const int field : {7, 9, 10, 11, 12, 13, 14, 15, 16, 17, 29, 30, 35, 39, 42, 43, 44}) {
      fields_.at(field) = "0";
    }
    fields_[terminal_group] = "-1";
    if (!is_zombie()) fields_[last] = "0";  // It would show the stop by ptrace.
  }

  void virtualise(const Machine& machine, const Task& task) {
    fields_[id] = std::to_string(machine.ids.to_virtual(task.thread));
    for (const Field field : {parent, group}) {
      const pid_t real = id_named(fields_.at(field));
      // An orphan's new parent is outside the host.
      fields_.at(field) =
          std::to_string(machine.ids.contains(real) ? machine.ids.to_virtual(real) : 1);
    }
    fields_[session] = std::to_string(machine.ids.session_to_virtual(id_named(fields_[session])));
    if (task.process == ::getpid()) {
      fields_[parent] = "0";
      fields_[group] = fields_[id];
      // The addresses of bruit itself are random.
      std::fill(fields_.begin() + first_address, fields_.end(), "0");
    }
    if (!is_zombie()) fields_[state] = task.is_reader ? "R" : "S";
    fields_[thread_count] = std::to_string(threads_of(machine, task.process).size());
    const auto started = machine.start_times.find(task.thread);
    fields_[start_time] =
        std::to_string(started == machine.start_times.end() ? 0 : started->second / proc_tick);
    fields_[mapped_bytes] = std::to_string(is_zombie() ? 0 : mapped_kilobytes * 1024);
    fields_[resident_pages] =
        std::to_string(is_zombie() ? 0 : resident_kilobytes * 1024 / ::getpagesize());
  }

  std::array<std::string, last + 1> fields_;
};

using Sizes = std::initializer_list<std::pair<std::string_view, long>>;

// `separator` follows each label.
std::string size_lines(Sizes sizes, std::string_view separator) {
  constexpr std::size_t width = 8;
  std::string text;
  for (const auto& [label, kilobytes] : sizes) {
    const std::string number = std::to_string(kilobytes);
    text.append(label)
        .append(separator)
        .append(width - number.size(), ' ')
        .append(number + " kB\n");
  }
  return text;
}

// The kernel's table also depends on the descriptors that bruit had when it started the program.
std::size_t descriptor_slots(const Task& task) {
  std::size_t count = 64;
  if (task.process == ::getpid()) return count;
  for (const std::filesystem::path& link : entries_of(task.path("fd"))) {
    count = std::max<std::size_t>(count, id_named(link.filename()) + 1);
  }
  return std::bit_ceil(count);
}

// The fourth id is that for file systems.
void pretend_ids(const Machine& machine, const Task& task,
                 std::map<std::string, std::string, std::less<>>& lines) {
  const auto process = std::ranges::find(machine.processes, task.process, &Process::pid);
  if (process == machine.processes.end()) return;
  const PretendedUser& user = process->user;
  for (const auto& [label, ids] : {std::pair("Uid", user.users), {"Gid", user.groups}}) {
    std::string& line = lines[label] = std::string(label) + ":";
    for (const id_t id : ids) line += "\t" + std::to_string(id);
    line += "\t" + std::to_string(ids[PretendedUser::effective]) + "\n";
  }
  std::string& line = lines["Groups"] = "Groups:\t";
  for (const gid_t group : user.further_groups) line += std::to_string(group) + " ";
  line += "\n";
}

std::string status_file(const Machine& machine, const Task& task, const StatFields& stat) {
  std::map<std::string, std::string, std::less<>> real;
  std::ifstream file(task.path("status"));
  for (std::string line; std::getline(file, line);)
    real[line.substr(0, line.find(':'))] = line + "\n";
  std::string text;
  if (machine.image() != nullptr) pretend_ids(machine, task, real);
  const auto copy = [&](std::initializer_list<const char*> labels) {
    for (const char* const label : labels) text += real[label];
  };
  const auto add = [&](const std::string& label, const std::string& value) {
    text += label + ":\t" + value + "\n";
  };
  const std::map<std::string, std::string> states{
      {"R", "R (running)"}, {"S", "S (sleeping)"}, {"Z", "Z (zombie)"}};
  const std::string process = std::to_string(machine.ids.to_virtual(task.process));
  copy({"Name", "Umask"});
  add("State", states.at(stat[StatFields::state]));
  add("Tgid", process);
  add("Ngid", "0");
  add("Pid", stat[StatFields::id]);
  add("PPid", stat[StatFields::parent]);
  add("TracerPid", "0");
  copy({"Uid", "Gid"});
  add("FDSize", std::to_string(descriptor_slots(task)));
  copy({"Groups"});
  add("NStgid", process);
  add("NSpid", stat[StatFields::id]);
  add("NSpgid", stat[StatFields::group]);
  add("NSsid", stat[StatFields::session]);
  if (!stat.is_zombie()) {
    text += size_lines({{"VmPeak", mapped_kilobytes},
                        {"VmSize", mapped_kilobytes},
                        {"VmLck", 0},
                        {"VmPin", 0},
                        {"VmHWM", resident_kilobytes},
                        {"VmRSS", resident_kilobytes},
                        {"RssAnon", anonymous_kilobytes},
                        {"RssFile", file_kilobytes},
                        {"RssShmem", 0},
                        {"VmData", anonymous_kilobytes - stack_kilobytes},
                        {"VmStk", stack_kilobytes},
                        {"VmExe", code_kilobytes},
                        {"VmLib", file_kilobytes - code_kilobytes},
                        {"VmPTE", stack_kilobytes},
                        {"VmSwap", 0},
                        {"HugetlbPages", 0}},
                       ":\t");
    copy({"CoreDumping", "THP_enabled"});
  }
  add("Threads", stat[StatFields::thread_count]);
  add("SigQ", "0/65536");  // The kernel counts the signals of all processes of the user.
  copy({"SigPnd", "ShdPnd", "SigBlk", "SigIgn", "SigCgt", "CapInh", "CapPrm", "CapEff", "CapBnd",
        "CapAmb", "NoNewPrivs", "Seccomp", "Seccomp_filters", "Speculation_Store_Bypass"});
  return text +
         "Cpus_allowed:\t3\nCpus_allowed_list:\t0-1\nMems_allowed:\t1\nMems_allowed_list:\t0\n"
         "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n";
}

std::string statm_file(bool is_zombie) {
  std::string text;
  for (const long kilobytes : {mapped_kilobytes, resident_kilobytes, file_kilobytes, code_kilobytes,
                               0L, anonymous_kilobytes}) {
    text += std::to_string(is_zombie ? 0 : kilobytes * 1024 / ::getpagesize()) + " ";
  }
  return text + "0\n";
}

// The memory appears as one mapping.
std::string smaps_file(bool is_rollup) {
  const std::string head = is_rollup ? "00400000-04400000 ---p 00000000 00:00 0 [rollup]\n"
                                     : "00400000-04400000 rw-p 00000000 00:00 0 \n" +
                                           size_lines({{"Size", mapped_kilobytes}}, ": ");
  return head + size_lines({{"Rss", resident_kilobytes},
                            {"Pss", resident_kilobytes},
                            {"Shared_Clean", 0},
                            {"Shared_Dirty", 0},
                            {"Private_Clean", file_kilobytes},
                            {"Private_Dirty", anonymous_kilobytes},
                            {"Referenced", resident_kilobytes},
                            {"Anonymous", anonymous_kilobytes},
                            {"AnonHugePages", 0},
                            {"Swap", 0},
                            {"SwapPss", 0},
                            {"Locked", 0}},
                           ": ");
}

std::string children_file(const Machine& machine, const Task& task) {
  std::string text;
  std::ifstream file(task.path("children"));
  for (pid_t child = 0; task.process != ::getpid() && file >> child;) {
    text += std::to_string(machine.ids.to_virtual(child)) + " ";
  }
  return text;
}

std::optional<std::string> task_file(const Machine& machine, const Task& task,
                                     std::string_view name) {
  if (name == "io") {
    return "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"
           "cancelled_write_bytes: 0\n";
  }
  if (name == "schedstat") return "0 0 0\n";
  if (name == "oom_score") return "0\n";
  if (name == "wchan") return "0";
  if (name == "children") return children_file(machine, task);
  constexpr std::array<std::string_view, 5> of_state{"stat", "status", "statm", "smaps",
                                                     "smaps_rollup"};
  if (!std::ranges::contains(of_state, name)) return std::nullopt;
  const StatFields stat(machine, task);
  if (!stat.exists()) return std::nullopt;
  if (name == "stat") return stat.line();
  if (name == "status") return status_file(machine, task, stat);
  if (name == "statm") return statm_file(stat.is_zombie());
  return stat.is_zombie() ? "" : smaps_file(name == "smaps_rollup");
}

}  // namespace

// The parts are "/", "proc", the process, optionally "task" and the thread, and the file.
std::optional<std::string> process_file(Machine& machine, const Thread& reader,
                                        const std::filesystem::path& path) {
  const std::vector<std::string> parts(path.begin(), path.end());
  const bool is_of_thread = parts.size() == 6 && parts[3] == "task";
  if (parts.size() != 4 && !is_of_thread) return std::nullopt;
  std::optional<Task> task = task_named(machine, reader, parts[2]);
  if (!task) return std::nullopt;
  if (is_of_thread) task->thread = machine.ids.to_real(id_named(parts[4]));
  if (!std::ranges::contains(threads_of(machine, task->process), task->thread)) return std::nullopt;
  task->is_reader = task->thread == reader.tracee.tid();
  return task_file(machine, *task, parts.back());
}

std::optional<std::vector<pid_t>> listed_ids(Machine& machine, const std::filesystem::path& path) {
  const bool is_of_threads =
      path.filename() == "task" && path.parent_path().parent_path() == "/proc";
  const pid_t process = is_of_threads ? id_named(path.parent_path().filename()) : 0;
  if (path != "/proc" && !machine.ids.contains(process)) return std::nullopt;
  std::vector<pid_t> ids = is_of_threads ? threads_of(machine, process) : listed_processes(machine);
  for (pid_t& id : ids) id = machine.ids.to_virtual(id);
  std::ranges::sort(ids);
  return ids;
}

}  // namespace bruit::sandbox
