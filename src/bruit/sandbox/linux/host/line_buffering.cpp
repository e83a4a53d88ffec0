#include "bruit/sandbox/linux/host/line_buffering.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {
namespace {

constexpr std::uint32_t terminal_request_2 = 0x802c542a;  // TCGETS2
// The sizes of the kernel's struct termios and struct termios2.
constexpr std::size_t terminal_settings_size = 36;
constexpr std::size_t terminal_settings_2_size = 44;

bool is_append_only_writer(const Machine& machine, const Tracee& tracee, int descriptor) {
  struct stat file{};
  return ::stat(tracee.link_of(descriptor).c_str(), &file) == 0 &&
         machine.neighbourhood.append_only_files.contains(id_of(file)) &&
         (tracee.flags_of(descriptor) & O_ACCMODE) != O_RDONLY;
}

// For a call whose first argument is a descriptor.
bool poses_as_terminal(const Machine& machine, const Tracee& tracee) {
  return machine.has_opened_append_only_file && tracee.int_arg(0) > STDERR_FILENO &&
         is_append_only_writer(machine, tracee, tracee.int_arg(0));
}

}  // namespace

std::array<std::uint32_t, 3> terminal_requests() {
  return {TCGETS, terminal_request_2, TIOCGWINSZ};
}

Next answer_terminal_request(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (tracee.number() != SYS_ioctl || !poses_as_terminal(machine, tracee)) return Next::run;
  const auto request = static_cast<std::uint32_t>(tracee.arg(1));
  if (!std::ranges::contains(terminal_requests(), request)) return Next::run;
  const std::size_t size = request == TIOCGWINSZ ? sizeof(winsize)
                           : request == TCGETS   ? terminal_settings_size
                                                 : terminal_settings_2_size;
  const std::array<char, terminal_settings_2_size> zeros{};
  return finish(thread, tracee.write(tracee.arg(2), zeros.data(), size) ? 0 : -EFAULT);
}

// glibc and Python ask only a character device whether it is a terminal.
mode_t shown_mode(const Machine& machine, const Thread& thread, FileId file, mode_t mode) {
  if (!machine.neighbourhood.append_only_files.contains(file)) return mode;
  const Tracee& tracee = thread.tracee;
  const bool takes_directory = tracee.number() == SYS_newfstatat || tracee.number() == SYS_statx;
  const bool is_by_descriptor = takes_directory || tracee.number() == SYS_fstat;
  if (!is_by_descriptor || !poses_as_terminal(machine, tracee)) return mode;
  return (mode & ~static_cast<mode_t>(S_IFMT)) | S_IFCHR;
}

// Each write moves the position of its open file. A library that opens a file for appending may
// also seek to its end at once. The main thread may have ended, and then has no descriptors.
bool has_unused_writer(const Machine& machine, const Process& process) {
  if (!machine.has_opened_append_only_file) return false;
  const auto thread = std::ranges::find_if(machine.threads, [&](const Thread& each) {
    return each.process == &process && !each.has_ended;
  });
  if (thread == machine.threads.end()) return false;
  const Tracee& tracee = thread->tracee;
  return std::ranges::any_of(entries_of(tracee.proc_path("fd")), [&](const auto& entry) {
    const int descriptor = std::atoi(entry.filename().c_str());
    if (!is_append_only_writer(machine, tracee, descriptor)) return false;
    const Word position = tracee.offset_of(descriptor);
    const auto size = process.opening_sizes.find(descriptor);
    return position == 0 || (size != process.opening_sizes.end() && position == size->second);
  });
}

}  // namespace bruit::sandbox
