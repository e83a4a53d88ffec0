#include "bruit/cli/inspect/debugger.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <ranges>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/file_hashes.h"
#include "bruit/basics/say.h"
#include "bruit/cli/inspect/lent_terminal.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/platform/descriptor.h"
#include "bruit/platform/processes.h"
#include "bruit/platform/search_path.h"
#include "bruit/sandbox/libraries.h"
#include "bruit/workbench/nodes/processes/descendants.h"
#include "bruit/workbench/options/application.h"

namespace bruit::cli {
namespace {

using Processes = std::vector<sandbox::ProcessEntry>;

// where distributions install the debug information of their libraries
constexpr const char* debug_directory = "/usr/lib/debug";

std::string list_of_processes(const Processes& processes) {
  std::string text;
  for (const sandbox::ProcessEntry& each : processes) {
    text += fmt::format("\n  {}  {}", each.id, workbench::excerpt(each.command));
  }
  return text;
}

// The one that the user most likely means comes first: a crashed process, then the oldest that is
// neither a shell nor the adapter of a server.
Processes selected_processes(const InspectRequest& request, const workbench::InspectedTest& test,
                             const Processes& all) {
  if (all.empty()) {
    throw std::invalid_argument(fmt::format(
        "{} has no process at this moment. Choose an earlier one, such as --at fault or --at crash",
        request.host));
  }
  const auto has_id = [&](const auto& each) { return std::to_string(each.id) == request.process; };
  const bool is_id = std::ranges::any_of(all, has_id);
  Processes selected = all;
  std::erase_if(selected, [&](const sandbox::ProcessEntry& each) {
    return is_id ? !has_id(each) : !each.command.contains(request.process);
  });
  if (selected.empty()) {
    throw std::invalid_argument(
        fmt::format("no process of {} matches --process {}. It has these:{}", request.host,
                    workbench::excerpt(request.process), list_of_processes(all)));
  }
  std::ranges::stable_sort(selected, {}, [&](const sandbox::ProcessEntry& each) {
    const std::string name = std::filesystem::path(each.program).filename();
    if (each.crash != 0) return 0;
    if (name == "sh" || name == "dash" || name == "bash" || name == "ash") return 3;
    return !test.options.environment.server.empty() && each.id == all.front().id ? 2 : 1;
  });
  return selected;
}

// A file of the same name may be open to other users, or be a link.
platform::Descriptor create_private_file(const std::filesystem::path& path) {
  ::unlink(path.c_str());
  platform::Descriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (file.is_open()) return file;
  throw std::system_error(errno, std::generic_category(), "cannot create " + path.string());
}

bool is_same_file(const std::string& outside, const std::string& link) {
  return workbench::hash_text_of_file(outside) == workbench::hash_text_of_file(link);
}

void copy_private_file(const std::string& link, const std::filesystem::path& copy) {
  std::filesystem::remove(copy);
  std::filesystem::copy_file(link, copy);
  std::filesystem::permissions(copy, std::filesystem::perms::owner_all);
}

// Creates the directories through which gdb looks up a library in `sysroot`, and returns its path
// there. gdb searches for any other name by its last component, in the solib-search-path.
std::filesystem::path place_of_library(const std::filesystem::path& sysroot,
                                       const std::filesystem::path& name) {
  if (name.is_relative()) return sysroot / name.filename();
  std::filesystem::path directory;
  for (const std::filesystem::path& component : name.parent_path()) {
    directory = (directory / component).lexically_normal();
    std::filesystem::create_directories(sysroot / directory.relative_path());
  }
  return sysroot / directory.relative_path() / name.filename();
}

// gdb opens each library by the dynamic linker's name for it. If such a name leads to another file
// outside the host, `sysroot` gets a copy of that library and links to the others, and this
// function returns true. `root` is that of the host's image, or empty.
bool gather_libraries(const sandbox::ProcessEntry& process, const std::string& root,
                      const std::filesystem::path& sysroot) {
  std::vector<sandbox::Library> libraries = sandbox::libraries_of(process);
  const auto outside = std::ranges::partition(libraries, [&](const sandbox::Library& each) {
    return !each.name.starts_with('/') || !is_same_file(root + each.name, each.link);
  });
  if (outside.size() == libraries.size()) return false;
  std::filesystem::remove_all(sysroot);
  std::filesystem::create_directory(sysroot);
  std::filesystem::permissions(sysroot, std::filesystem::perms::owner_all);
  for (const sandbox::Library& each : std::ranges::subrange(libraries.begin(), outside.begin())) {
    copy_private_file(each.link, place_of_library(sysroot, each.name));
  }
  std::error_code exists;
  for (const sandbox::Library& each : outside) {
    std::filesystem::create_symlink(root + each.name, place_of_library(sysroot, each.name), exists);
  }
  std::filesystem::create_symlink(root + debug_directory,
                                  place_of_library(sysroot, debug_directory), exists);
  return true;
}

// The words before the core file. What only the host's private files have is copied to paths that
// begin with `prefix`.
std::vector<std::string> gdb_words(const workbench::InspectedTest& test, std::uint32_t host,
                                   const sandbox::ProcessEntry& process,
                                   const std::string& prefix) {
  std::vector<std::string> words{"gdb", "-q"};
  std::string root;
  if (const auto& application = test.options.environment.application) {
    if (const auto& image = application->hosts[host].image) root = image->files.root;
  }
  if (const std::string sysroot = prefix + "libraries"; gather_libraries(process, root, sysroot)) {
    words.insert(words.end(),
                 {"-iex", "set sysroot " + sysroot, "-iex", "set solib-search-path " + sysroot});
  } else if (!root.empty()) {
    words.insert(words.end(), {"-iex", "set sysroot " + root});
  }
  const bool is_outside = is_same_file(root + process.program, process.link);
  words.push_back(is_outside ? root + process.program : prefix + "program");
  if (!is_outside) copy_private_file(process.link, words.back());
  return words;
}

[[noreturn]] void become_gdb(const std::vector<char*>& words, int core, bool takes_terminal) {
  platform::die_with_parent();
  if (takes_terminal) {
    ::setpgid(0, 0);
    ::signal(SIGTTOU, SIG_IGN);
    ::tcsetpgrp(STDIN_FILENO, ::getpid());
    ::signal(SIGTTOU, SIG_DFL);
  }
  ::signal(SIGPIPE, SIG_DFL);
  ::fcntl(core, F_SETFD, 0);
  ::execvp(words.front(), words.data());
  ::_exit(127);
}

// No shell knows gdb as its job, so Ctrl-Z must not leave it stopped.
std::optional<int> await_gdb(pid_t gdb, const std::atomic<bool>& interrupted) {
  while (!interrupted) {
    int status = 0;
    const pid_t ended = ::waitpid(gdb, &status, WNOHANG | WUNTRACED);
    if (ended == gdb && !WIFSTOPPED(status)) return status;
    if (ended == gdb) ::kill(gdb, SIGCONT);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  ::kill(gdb, SIGKILL);
  workbench::wait_for_end(gdb);
  return std::nullopt;
}

}  // namespace

void require_gdb() {
  if (platform::find_on_path("gdb")) return;
  throw std::invalid_argument(
      "--gdb needs gdb, which is not on the PATH. Install it, or write core files with --core DIR");
}

void write_cores(const InspectRequest& request, const workbench::InspectedTest& test,
                 const workbench::HostInspector& hosts, std::uint32_t host) {
  const Processes processes = selected_processes(request, test, hosts.processes(host));
  const std::filesystem::path directory = std::filesystem::absolute(request.core_directory);
  if (std::filesystem::create_directories(directory)) {
    std::filesystem::permissions(directory, std::filesystem::perms::owner_all);
  }
  for (const sandbox::ProcessEntry& process : processes) {
    if (test.interrupted) return;
    const std::string name = directory / fmt::format("{}.{}", request.host, process.id);
    hosts.write_core(host, process.real_id, create_private_file(name + ".core").get());
    std::vector<std::string> words = gdb_words(test, host, process, name + ".");
    words.push_back(name + ".core");
    workbench::say_to(stdout, "# {}\n{}\n", workbench::excerpt(process.command), shell_line(words));
  }
}

std::optional<int> run_gdb(const InspectRequest& request, const workbench::InspectedTest& test,
                           const workbench::HostInspector& hosts, std::uint32_t host) {
  const Processes all = hosts.processes(host);
  const sandbox::ProcessEntry process = selected_processes(request, test, all).front();
  if (all.size() > 1) {
    workbench::say("gdb gets the process {}. --process selects another one:{}\n", process.id,
                   list_of_processes(all));
  }
  // The file has no name, so the memory of the process stays nowhere, however bruit ends.
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> core(std::tmpfile(), std::fclose);
  if (!core) throw std::system_error(errno, std::generic_category(), "cannot create a core file");
  const int descriptor = ::fileno(core.get());
  hosts.write_core(host, process.real_id, descriptor);
  std::vector<std::string> words =
      gdb_words(test, host, process, std::filesystem::absolute(test.folder) / "");
  words.push_back(fmt::format("/dev/fd/{}", descriptor));
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
  std::optional<LentTerminal> terminal;
  if (has_terminal()) terminal.emplace();
  const pid_t gdb = ::fork();
  if (gdb < 0) throw std::system_error(errno, std::generic_category(), "cannot start gdb");
  if (gdb == 0) become_gdb(pointers, descriptor, terminal.has_value());
  return await_gdb(gdb, test.interrupted);
}

}  // namespace bruit::cli
