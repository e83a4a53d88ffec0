#include "bruit/sandbox/linux/handlers/named_pipes.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "bruit/core/check.h"
#include "bruit/platform/processes.h"
#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

constexpr const char* outside_pipe = "a named pipe";

Descriptor open_pipe_end(const std::string& path, int access) {
  return Descriptor(::open(path.c_str(), access | O_NONBLOCK | O_CLOEXEC));
}

// Most files are no pipe, which one call shows. The tracer would follow a link such as /dev/stdout
// to its own file, so that shortcut does not apply there.
Descriptor find_named_pipe(const Machine& machine, const Tracee& tracee, const GuestPath& path) {
  struct stat status{};
  if (path.text.starts_with('/') && !is_of_kernel(path.text) &&
      ::stat(tracee.proc_path("root" + path.text).c_str(), &status) == 0 &&
      !S_ISFIFO(status.st_mode)) {
    return {};
  }
  Descriptor file = open_guest_path(machine, tracee, path);
  const bool is_pipe = file.is_open() && ::fstat(file.get(), &status) == 0 &&
                       S_ISFIFO(status.st_mode) &&
                       is_named_pipe(Tracee(::getpid()).link_of(file.get()));
  return is_pipe ? std::move(file) : Descriptor();
}

enum class PipeState : std::uint8_t { has_bytes, empty_with_writer, empty_without_writer };

// tee() tells these apart as read() would, and takes no byte.
PipeState state_of_pipe(const Descriptor& reader) {
  std::array<int, 2> ends{};
  if (!platform::open_pipe(ends)) throw_error("cannot create a pipe");
  const std::array scratch{Descriptor(ends[0]), Descriptor(ends[1])};
  const ssize_t copied = ::tee(reader.get(), scratch[1].get(), 1, SPLICE_F_NONBLOCK);
  if (copied > 0) return PipeState::has_bytes;
  return copied == 0 ? PipeState::empty_without_writer : PipeState::empty_with_writer;
}

bool has_writing_descriptor(const Thread& thread, FileId pipe) {
  return !thread.has_ended &&
         std::ranges::any_of(entries_of(thread.tracee.proc_path("fd")), [&](const auto& link) {
           struct stat status{};
           return ::stat(link.c_str(), &status) == 0 && id_of(status) == pipe &&
                  (thread.tracee.flags_of(std::stoi(link.filename())) & O_ACCMODE) != O_RDONLY;
         });
}

// A partner also counts if it has closed its end again. The kernel reports such a writer as a
// hang-up, and the sandbox counts the readers itself.
bool has_partner(const Machine& machine, const Thread& thread, const PipeWait& wait) {
  if (!wait.reader.is_open()) {
    return machine.neighbourhood.pipe_readers[wait.pipe] != wait.earlier_readers ||
           open_pipe_end(thread.tracee.link_of(wait.descriptor), O_WRONLY).is_open();
  }
  pollfd entry{.fd = wait.reader.get(), .events = 0, .revents = 0};
  if (::poll(&entry, 1, 0) > 0) return true;
  const PipeState state = state_of_pipe(wait.reader);
  if (state != PipeState::has_bytes) return state == PipeState::empty_with_writer;
  // The writer of those bytes may have left before this call, while another reader keeps them.
  return !wait.is_own || std::ranges::any_of(machine.threads, [&](const Thread& each) {
    return has_writing_descriptor(each, wait.pipe);
  });
}

// Gives the descriptor the flags that the program has asked for.
Next finish_pipe_open(Thread& thread, const PipeWait& wait) {
  {
    Injector injector = injector_for(thread);
    injector.try_call(SYS_fcntl,
                      {Word(wait.descriptor), F_SETFL, static_cast<unsigned>(wait.flags)});
    if ((wait.flags & O_CLOEXEC) == 0)
      injector.try_call(SYS_fcntl, {Word(wait.descriptor), F_SETFD, 0});
  }
  thread.process->files.erase(wait.descriptor);
  return finish(thread, wait.descriptor);
}

// From now on, every wait is also repeated at short intervals.
void note_outside_pipe(Machine& machine) {
  machine.neighbourhood.outside = outside_pipe;
  machine.note(Incident::Kind::outside, std::string("used ") + outside_pipe);
}

}  // namespace

bool is_own_pipe(const Machine& machine, const std::string& path) {
  return machine.is_private(path) && !machine.is_in_shared_volume(path);
}

std::optional<Next> open_named_pipe(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const OpenCall open(tracee);
  if ((open.flags & (O_PATH | O_DIRECTORY)) != 0) return std::nullopt;
  const Descriptor pipe = find_named_pipe(machine, tracee, open.path(tracee));
  struct stat status{};
  if (!pipe.is_open() || ::fstat(pipe.get(), &status) != 0) return std::nullopt;
  const Tracee tracer(::getpid());
  const std::string link = tracer.link_of(pipe.get());
  const int access = open.flags & O_ACCMODE;
  PipeWait wait{.pipe = id_of(status),
                .flags = open.flags,
                .is_own = is_own_pipe(machine, tracer.path_of(pipe.get()))};
  if (!wait.is_own && access != O_WRONLY) note_outside_pipe(machine);
  ++machine.changes;

  // A program that another thread executes meanwhile must not inherit the descriptor.
  const bool blocks = (open.flags & O_NONBLOCK) == 0 && access != O_RDWR;
  const int flags = blocks ? open.flags | O_NONBLOCK | O_CLOEXEC : open.flags;
  // Without any reader, Linux refuses a writer that does not block.
  const bool needs_reader =
      blocks && access == O_WRONLY && !open_pipe_end(link, O_WRONLY).is_open() && errno == ENXIO;
  Descriptor brief_reader = needs_reader ? open_pipe_end(link, O_RDONLY) : Descriptor();
  if (needs_reader && !brief_reader.is_open()) {
    return report(machine, thread, "a named pipe that bruit may not read");
  }
  const long result = tracee.substitute(open.with_flags(machine, thread, flags));
  brief_reader.close();
  std::uint64_t& readers = machine.neighbourhood.pipe_readers[wait.pipe];
  if (result >= 0 && access != O_WRONLY) ++readers;
  if (result < 0 || !blocks) return finish(thread, result);

  wait.descriptor = static_cast<int>(result);
  wait.earlier_readers = readers;
  if (access == O_RDONLY) wait.reader = open_pipe_end(link, O_RDONLY);
  if (access == O_RDONLY && !wait.reader.is_open()) throw_error("cannot watch a named pipe");
  if (has_partner(machine, thread, wait)) return finish_pipe_open(thread, wait);
  if (!wait.is_own) note_outside_pipe(machine);
  thread.pipe_wait = std::move(wait);
  return await_change(machine, thread, {}, 0);
}

bool end_pipe_wait(Machine& machine, Thread& thread, bool is_interrupted) {
  BRUIT_CHECK(thread.pipe_wait && thread.wait == Wait::change);
  if (has_partner(machine, thread, *thread.pipe_wait)) {
    finish_pipe_open(thread, *thread.pipe_wait);
  } else if (is_interrupted) {
    injector_for(thread).try_call(SYS_close, {Word(thread.pipe_wait->descriptor)});
    thread.process->files.erase(thread.pipe_wait->descriptor);
    thread.tracee.reenter();  // After an injected call, arm64 could not restart the original one.
    thread.tracee.interrupt(restart_if_asked);
  } else {
    await_change(machine, thread, {}, 0);
    return false;
  }
  thread.pipe_wait.reset();
  ++machine.changes;
  return true;
}

bool is_at_end_of_pipe(const Tracee& tracee, int descriptor) {
  const Descriptor reader = open_pipe_end(tracee.link_of(descriptor), O_RDONLY);
  return reader.is_open() && state_of_pipe(reader) == PipeState::empty_without_writer;
}

}  // namespace bruit::sandbox
