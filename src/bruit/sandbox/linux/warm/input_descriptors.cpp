#include "bruit/sandbox/linux/warm/input_descriptors.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <algorithm>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/open_files.h"

namespace bruit::sandbox {
namespace {

bool moves_position(const Tracee& call) {
  static const std::vector<long> calls = numbers_of_calls("read readv lseek getdents64");
  return std::ranges::contains(calls, call.number());
}

bool leaves_file_as_it_is(const Tracee& call) {
  const long number = call.number();
  if (number == SYS_newfstatat || number == SYS_statx) return call.get<char>(call.arg(1)) == '\0';
  return number == SYS_pread64 || number == SYS_preadv || number == SYS_fstat ||
         number == SYS_fstatfs;
}

// A puppet that has not opened the file yet needs none of these.
bool only_changes_descriptor(const Tracee& call) {
  return call.number() == SYS_close || (call.number() == SYS_fcntl && call.int_arg(1) == F_SETFD) ||
         (call.number() == SYS_ioctl && call.int_arg(1) == FIOCLEX);
}

// Such a call may use, copy or close descriptors other than its first argument.
bool concerns_any_descriptor(const Tracee& call) {
  static const std::vector<long> calls =
      numbers_of_calls("fork vfork execve dup2 dup3 close_range sendfile splice copy_file_range");
  if (call.number() == SYS_clone) return (call.arg(0) & CLONE_FILES) == 0;
  if (call.number() == clone3_number) return (call.get<Word>(call.arg(0)) & CLONE_FILES) == 0;
  return std::ranges::contains(calls, call.number()) ||
         (call.number() == SYS_sendmsg && call.get<msghdr>(call.arg(1)).msg_controllen > 0);
}

void open_in_puppet(Process& process, const Tracee& tracee, int descriptor, CallList& list) {
  const Word opened = first_free_descriptor(process, tracee);
  const Word flags = tracee.flags_of(descriptor);
  list.add(SYS_openat, {Word(AT_FDCWD), list.add_text(tracee.path_of(descriptor)), flags});
  if (opened != Word(descriptor)) {
    list.add(SYS_dup3, {opened, Word(descriptor), flags & O_CLOEXEC});
    list.add(SYS_close, {opened});
  }
  process.input_descriptors.at(descriptor).is_open_in_puppet = true;
}

void seek_in_puppet(const Tracee& tracee, int descriptor, CallList& list) {
  list.add(SYS_lseek, {Word(descriptor), tracee.offset_of(descriptor), SEEK_SET});
}

}  // namespace

// A read of a file that the test has changed meanwhile would change its time of access.
bool only_uses_input(const Machine& machine, Thread& thread, const Tracee& call) {
  const auto& inputs = thread.process->input_descriptors;
  const auto input = inputs.find(call.int_arg(0));
  if (input == inputs.end()) return false;
  if (only_changes_descriptor(call)) return !input->second.is_open_in_puppet;
  if (!moves_position(call) && !leaves_file_as_it_is(call)) return false;
  const std::optional<FileId> file = open_file_of(machine, thread, input->first).id;
  return input->second.is_of_kernel ||
         (file && machine.neighbourhood.file_times.is_untouched(*file));
}

void note_skipped_use(Process& process, const Tracee& call) {
  if (moves_position(call)) process.input_descriptors.at(call.int_arg(0)).has_moved = true;
  if (call.number() == SYS_close) process.input_descriptors.erase(call.int_arg(0));
}

void catch_up_with_inputs(Process& process, const Tracee& call, CallList& list) {
  auto& inputs = process.input_descriptors;
  if (inputs.empty()) return;
  for (const auto& [descriptor, input] : inputs) {
    if (!input.is_open_in_puppet) open_in_puppet(process, call, descriptor, list);
  }
  const bool concerns_all = concerns_any_descriptor(call);
  std::erase_if(inputs, [&](const auto& entry) {
    const auto& [descriptor, input] = entry;
    const bool is_used = call.int_arg(0) == descriptor && !only_changes_descriptor(call);
    if (!concerns_all && !is_used)
      return call.number() == SYS_close && call.int_arg(0) == descriptor;
    if (input.has_moved) seek_in_puppet(call, descriptor, list);
    return true;
  });
}

void seek_in_inputs(const Process& process, const Tracee& tracee, CallList& list) {
  for (const auto& [descriptor, input] : process.input_descriptors) {
    if (input.has_moved) seek_in_puppet(tracee, descriptor, list);
  }
}

Word first_free_descriptor(const Process& process, const Tracee& tracee) {
  for (int descriptor = 0;; ++descriptor) {
    const auto input = process.input_descriptors.find(descriptor);
    const bool is_missing =
        input != process.input_descriptors.end() && !input->second.is_open_in_puppet;
    if (is_missing || tracee.path_of(descriptor).empty()) return static_cast<Word>(descriptor);
  }
}

}  // namespace bruit::sandbox
