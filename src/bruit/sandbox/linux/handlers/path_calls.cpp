// System calls that look up a path or list a directory. /proc knows only real ids, so virtual ones
// are translated.
#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <string_view>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/named_pipes.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/host/caches.h"
#include "bruit/sandbox/linux/network/socket_table.h"
#include "bruit/sandbox/linux/view/view_calls.h"

namespace bruit::sandbox {
namespace {

constexpr std::string_view proc_prefix = "/proc/";
constexpr std::string_view tmp_directory = "/tmp";

void translate_id_at(const Ids& ids, std::string& path, std::size_t start) {
  pid_t id = 0;
  const char* const first = path.data() + start;
  const auto [end, error] = std::from_chars(first, path.data() + path.size(), id);
  if (error != std::errc() || (*end != '/' && *end != '\0') || ids.to_real(id) == id) return;
  path.replace(start, end - first, std::to_string(ids.to_real(id)));
}

Next run_with_real_path(Machine& machine, Thread& thread, int index, const std::string& path) {
  const std::optional<Registers> call = call_with_real_path(machine, thread, index, path);
  return call ? finish(thread, thread.tracee.substitute(*call)) : Next::run;
}

// In the following, the path is argument `Index`. If that is 1, argument 0 is a directory.
template <int Index>
Next on_path(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  return run_with_real_path(machine, thread, Index, tracee.read_path(tracee.arg(Index)));
}

template <int Index>
Next on_status_of_path(Machine& machine, Thread& thread) {
  const GuestPath path = path_in(thread.tracee, Index, Index == 1);
  if (const std::optional<Next> next = examine_system_file(machine, thread, path)) return *next;
  return run_with_real_path(machine, thread, Index, path.text);
}

// Replaces the target of a link in /proc/PID/fd that leads to a virtual socket, and returns its
// size.
long hide_socket_inode(const Network& network, const Tracee& tracee, Buffer buffer, long size) {
  constexpr std::string_view prefix = "socket:[";
  const std::string target = gather(tracee, {buffer}, std::max(size, 0L)).value_or("");
  if (!target.starts_with(prefix)) return size;
  const SocketId id = network.id_of(std::strtoull(&target[prefix.size()], nullptr, 10));
  if (id == 0) return size;
  const std::string shown =
      (std::string(prefix) + std::to_string(virtual_inode(id)) + "]").substr(0, buffer.size);
  tracee.write(buffer.address, shown.data(), shown.size());
  return std::ssize(shown);
}

template <int Index>
Next on_readlink(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const std::string path = tracee.read_path(tracee.arg(Index));
  const int room = tracee.int_arg(Index + 2);
  if (machine.network() != nullptr && room > 0 && !path.empty() &&
      std::isdigit(static_cast<unsigned char>(path.back())) != 0) {
    const long size = tracee.substitute(
        call_with_real_path(machine, thread, Index, path).value_or(tracee.call()));
    const Buffer buffer{tracee.arg(Index + 1), static_cast<Word>(room)};
    return finish(thread, hide_socket_inode(*machine.network(), tracee, buffer, size));
  }
  if ((path != "/proc/self" && path != "/proc/thread-self") || room <= 0) {
    return run_with_real_path(machine, thread, Index, path);
  }
  std::string target = std::to_string(machine.ids.to_virtual(thread.process->pid));
  if (path != "/proc/self") {
    target += "/task/" + std::to_string(machine.ids.to_virtual(tracee.tid()));
  }
  const int size = std::min(room, static_cast<int>(target.size()));
  return finish(thread, tracee.write(tracee.arg(Index + 1), target.data(), size) ? size : -EFAULT);
}

std::filesystem::path without_last_slash(const std::filesystem::path& path) {
  return (path / "").lexically_normal().parent_path();
}

void note_directory(Neighbourhood& neighbourhood, const std::filesystem::path& path, int flags) {
  const std::filesystem::path parent = path.lexically_normal().parent_path();
  const bool creates = (flags & O_CREAT) != 0;
  std::error_code ignored;
  if (parent == tmp_directory && (creates || std::filesystem::is_regular_file(path, ignored))) {
    neighbourhood.uses_tmp = true;
  }
  if (creates) {
    if (!has_name_of_cache_file(path)) neighbourhood.written_directories.insert(parent);
  } else if ((flags & (O_TMPFILE | O_PATH)) == O_DIRECTORY) {
    neighbourhood.listed_directories.insert(without_last_slash(path));
  }
}

template <int Index>
Next on_create(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::string path = absolute_path(tracee, Index == 0 ? AT_FDCWD : tracee.int_arg(0),
                                         tracee.read_path(tracee.arg(Index)));
  if (without_last_slash(path).parent_path() == tmp_directory && !machine.is_in_view(path)) {
    machine.neighbourhood.uses_tmp = true;
  }
  if (tracee.number() != SYS_creat) return Next::run;
  if (const std::optional<Next> next = open_named_pipe(machine, thread)) return *next;
  return on_path<Index>(machine, thread);
}

// Nodes run in /tmp, whose entries other programs change all the time. Erlang's runtime lists its
// working directory at its start, so those entries would change its memory, and then its timing.
// They are hidden unless the test has files there itself.
Next on_listing(Machine& machine, Thread& thread) {
  if (const std::optional<Next> next = list_private_tmp(machine, thread)) return *next;
  std::error_code ignored;
  const std::string directory = thread.tracee.link_of(thread.tracee.int_arg(0));
  if (!std::filesystem::equivalent(directory, tmp_directory, ignored)) return Next::run;
  if (machine.neighbourhood.uses_tmp) {
    machine.note(Incident::Kind::outside, "used and listed /tmp, which other programs change");
    return Next::run;
  }
  machine.note(Incident::Kind::remark, "listed /tmp, and saw none of the files of other programs");
  return finish(thread, 0);
}

template <int Index>
Next on_open(Machine& machine, Thread& thread) {
  constexpr std::array<std::string_view, 3> changing{"/proc/sys/kernel/random/uuid", "/proc/uptime",
                                                     "/proc/loadavg"};
  Tracee& tracee = thread.tracee;
  const std::string path = tracee.read_path(tracee.arg(Index));
  if (std::ranges::contains(changing, path)) {
    machine.note(Incident::Kind::outside, "read " + path);
  }
  if (const std::optional<Next> next = open_named_pipe(machine, thread)) return *next;
  if (const std::optional<Registers> call = call_with_real_path(machine, thread, Index, path)) {
    return finish(thread, tracee.substitute(*call));
  }
  // Links such as /dev/stdin would lead to the tracer's own files.
  if (path.starts_with(proc_prefix) || path.starts_with("/dev/")) return Next::run;
  const int flags = tracee.number() == openat2_number ? tracee.get<int>(tracee.arg(2))
                                                      : tracee.int_arg(Index + 1);
  const std::string input = absolute_path(tracee, Index == 0 ? AT_FDCWD : tracee.int_arg(0), path);
  if ((flags & O_ACCMODE) == O_RDONLY && machine.spin_detector.is_suspicious()) {
    machine.spin_detector.note_read(tracee.proc_path("root" + input));
  }
  note_opening(machine, input, flags);
  return Next::run;
}

}  // namespace

void note_opening(Machine& machine, const std::string& given, int flags) {
  const std::string path = machine.view != nullptr ? machine.view->path_on_machine(given) : given;
  if (path.empty()) return;
  // Other hosts and programs can still change the lower layer of a view.
  const bool reads = (flags & O_ACCMODE) != O_WRONLY && (flags & (O_EXCL | O_DIRECTORY)) == 0;
  if (reads && machine.is_in_view(given)) machine.neighbourhood.input_files.insert(path);
  if ((machine.namespaces && machine.is_private(given)) || machine.is_in_shared_volume(given))
    return;
  note_directory(machine.neighbourhood, path, flags);
  if ((flags & O_ACCMODE) != O_RDONLY) machine.neighbourhood.output_files.insert(path);
  if (reads) machine.neighbourhood.input_files.insert(path);
}

std::optional<Registers> call_with_real_path(Machine& machine, const Thread& thread, int index,
                                             const std::string& path) {
  constexpr std::string_view threads = "task/";
  std::array<char, ClockPages::scratch_size> text{};
  const bool is_relative = !path.starts_with('/');
  if ((!is_relative && !path.starts_with(proc_prefix)) || path.size() >= text.size()) {
    return std::nullopt;
  }
  std::string real = path;
  translate_id_at(machine.ids, real, is_relative ? 0 : proc_prefix.size());
  if (const std::size_t at = real.find(threads); at != std::string::npos) {
    translate_id_at(machine.ids, real, at + threads.size());
  }
  if (real == path) return std::nullopt;
  const int directory = index == 0 ? AT_FDCWD : thread.tracee.int_arg(0);
  if (!absolute_path(thread.tracee, directory, path).starts_with(proc_prefix)) return std::nullopt;
  if (is_relative && has_descriptors(absolute_path(thread.tracee, directory, "")))
    return std::nullopt;
  real.copy(text.data(), real.size());
  return thread.tracee.call_with(index, lend(machine, thread, text));
}

void use_real_path(Machine& machine, const Thread& thread, int index) {
  const std::string path = thread.tracee.read_path(thread.tracee.arg(index));
  if (const std::optional<Registers> call = call_with_real_path(machine, thread, index, path)) {
    thread.tracee.set_registers(*call);
  }
}

std::vector<CallRule> path_rules() {
  return {{SYS_open, on_open<0>},
          {SYS_openat, on_open<1>},
          {openat2_number, on_open<1>},
          {SYS_stat, on_status_of_path<0>},
          {SYS_lstat, on_status_of_path<0>},
          {SYS_newfstatat, on_status_of_path<1>},
          {SYS_statx, on_status_of_path<1>},
          {SYS_statfs, on_path<0>},
          {SYS_access, on_path<0>},
          {SYS_faccessat, on_path<1>},
          {faccessat2_number, on_path<1>},
          {SYS_chdir, on_path<0>},
          {SYS_readlink, on_readlink<0>},
          {SYS_readlinkat, on_readlink<1>},
          {SYS_creat, on_create<0>},
          {SYS_mkdir, on_create<0>},
          {SYS_mkdirat, on_create<1>},
          {SYS_getdents, on_listing},
          {SYS_getdents64, on_listing}};
}

}  // namespace bruit::sandbox
