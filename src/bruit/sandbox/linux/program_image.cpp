#include "bruit/sandbox/linux/program_image.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>

#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/injector.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/processor/instructions.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// The stack starts at a multiple of this, so that its addresses, which some runtimes use as a seed,
// do not depend on the size of the environment. Exec maps 128 KiB of stack beyond its strings.
constexpr Word stack_alignment = 64 * 1024;

// A message with one byte and one descriptor. Its pointers are valid at the address `self`.
struct DescriptorMessage {
  explicit DescriptorMessage(Word self)
      : header{.buffers = self + offsetof(DescriptorMessage, buffer),
               .buffer_count = 1,
               .control = self + offsetof(DescriptorMessage, control),
               .control_size = CMSG_SPACE(sizeof descriptor)},
        buffer{self + offsetof(DescriptorMessage, byte), sizeof byte} {}

  MessageHeader header;
  Buffer buffer;
  struct {
    std::size_t size = CMSG_LEN(sizeof(int));
    int level = SOL_SOCKET;
    int type = SCM_RIGHTS;
  } control;
  int descriptor = -1;
  char byte = 0;
};

void send_descriptor(const Descriptor& socket, const Descriptor& file) {
  DescriptorMessage message(reinterpret_cast<Word>(&message));
  message.descriptor = file.get();
  if (::syscall(SYS_sendmsg, socket.get(), &message.header, MSG_NOSIGNAL) < 0) {
    throw_error("cannot pass the clock to a traced process");
  }
}

// Returns the program's descriptor of the clock. `buffer` is free memory of the program.
Word receive_clock_file(const Machine& machine, const Tracee& tracee, Injector& injector,
                        Word buffer) {
  const Door& door = machine.neighbourhood.door;
  tracee.put(buffer, door.name().address);
  const Word socket = injector.call(SYS_socket, {AF_UNIX, SOCK_STREAM, 0});
  const long connected = injector.try_call(SYS_connect, {socket, buffer, door.name().size});
  if (connected == -ECONNREFUSED) {
    throw std::runtime_error(
        "started a program in a network namespace of its own, as Chromium does without "
        "--no-sandbox");
  }
  if (connected < 0) throw_error("cannot prepare a traced process", static_cast<int>(-connected));
  send_descriptor(door.admit(tracee.tid()), machine.clock.file());
  tracee.put(buffer, DescriptorMessage(buffer));
  injector.call(SYS_recvmsg, {socket, buffer, MSG_DONTWAIT});
  injector.call(SYS_close, {socket});
  return static_cast<Word>(tracee.get<int>(buffer + offsetof(DescriptorMessage, descriptor)));
}

// The tracer's descriptors in /proc are out of reach once the program has another user, user
// namespace or root directory. The door is out of reach from another network namespace.
Word open_clock_file(const Machine& machine, const Tracee& tracee, Injector& injector, Word stack) {
  const std::string path =
      proc_directory(::getpid()) + "/fd/" + std::to_string(machine.clock.file().get());
  const std::string zeros(std::max(sizeof(sockaddr_un), sizeof(DescriptorMessage)), '\0');
  const Word buffer = stack - zeros.size();
  if (!tracee.write(buffer, path.c_str(), path.size() + 1)) {
    throw_error("cannot write to the memory of a traced process");
  }
  const long opened = injector.try_call(SYS_openat, {Word(AT_FDCWD), buffer, O_RDWR});
  const Word file = opened >= 0 ? opened : receive_clock_file(machine, tracee, injector, buffer);
  tracee.write(buffer, zeros.data(), zeros.size());  // Both names differ between runs.
  return file;
}

Word map_clock_pages(const Machine& machine, const Tracee& tracee) {
  const Registers start = tracee.registers();
  const Word entry = program_counter(start);
  const Word code = tracee.patch(entry, syscall_then_breakpoint);
  Injector injector(tracee, entry);
  const Word file = open_clock_file(machine, tracee, injector, stack_pointer(start));
  const Word address =
      injector.call(SYS_mmap, {0, ClockPages::size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0});
  injector.call(SYS_mprotect, {address, ClockPages::page_size, PROT_READ | PROT_EXEC});
  injector.call(SYS_close, {file});
  tracee.patch(entry, code);
  return address;
}

// What exec leaves at the stack pointer: argc, then the arguments and the environment, each ended
// by a null pointer, then the auxiliary vector.
class StartVector {
 public:
  StartVector(const Tracee& tracee, Word address) {
    const auto read_next = [&] {
      return words_.emplace_back(tracee.get<Word>(address + sizeof(Word) * words_.size()));
    };
    read_next();
    for (int ends = 0; ends < 2;) ends += read_next() == 0 ? 1 : 0;
    auxiliary_ = words_.size();
    while (read_next() != AT_NULL) read_next();
    read_next();
  }

  // The value of an AT_* entry; a spare word if there is none.
  Word& operator[](Word type) {
    for (std::size_t index = auxiliary_; index < words_.size(); index += 2) {
      if (words_[index] == type) return words_[index + 1];
    }
    return spare_ = 0;
  }
  std::size_t size() const { return sizeof(Word) * words_.size(); }
  bool write(const Tracee& tracee, Word address) const {
    return tracee.write(address, words_.data(), size());
  }

 private:
  std::vector<Word> words_;
  std::size_t auxiliary_ = 0;  // its index
  Word spare_ = 0;
};

// A static program contains its own copy of libstdc++.
void trap_instructions_of_executable(Machine& machine, const Tracee& tracee, StartVector& start) {
  std::vector<Elf64_Phdr> segments(start[AT_PHNUM]);
  tracee.read(start[AT_PHDR], segments.data(), segments.size() * sizeof(Elf64_Phdr));
  const std::string path = tracee.proc_path("exe");
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  Elf64_Ehdr header{};
  if (::read(file.get(), &header, sizeof header) != sizeof header) return;
  const Word load_bias = start[AT_ENTRY] - header.e_entry;
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    trap_random_instructions(machine, tracee, path,
                             {.address = load_bias + segment.p_vaddr,
                              .offset = segment.p_offset,
                              .size = segment.p_filesz});
  }
}

void forget_previous_image(Machine& machine, Process& process) {
  process.files.clear();
  const auto is_closed = [&](const auto& entry) {
    const std::string path = Tracee(process.pid).link_of(entry.first);
    return ::access(path.c_str(), F_OK) != 0;
  };
  std::erase_if(process.timer_files, is_closed);
  std::erase_if(process.watchers, is_closed);
  process.fault_action = {};
  process.is_taped = false;
  process.user.keeps_capabilities = false;
  std::erase_if(process.timers, [](const auto& timer) { return timer.first >= 0; });
  for (Thread& thread : machine.threads) {
    if (thread.vfork_child == process.pid) thread.vfork_child = 0;
  }
  ++machine.changes;  // exec closes descriptors
}

}  // namespace

void map_clock(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  tracee.resume_until_return();
  await_status(tracee.tid());
  if (!is_64_bit(tracee.tid())) throw std::runtime_error("is not a 64-bit program");
  thread.process->clock_pages = map_clock_pages(machine, tracee);
}

void prepare_image(Machine& machine, Thread& thread) {
  constexpr std::size_t random_bytes = 16;
  forget_previous_image(machine, *thread.process);
  map_clock(machine, thread);
  install_fault_action(machine, thread);
  const Tracee& tracee = thread.tracee;
  Registers registers = tracee.registers();
  StartVector start(tracee, stack_pointer(registers));
  start[AT_SYSINFO_EHDR] = thread.process->clock_pages;
  machine.write_random(tracee, start[AT_RANDOM], random_bytes);
  prepare_instructions(thread, start[AT_HWCAP2]);
  trap_instructions_of_executable(machine, tracee, start);

  const Word aligned =
      (stack_pointer(registers) - start.size()) / stack_alignment * stack_alignment;
  if (start.write(tracee, aligned)) {
    stack_pointer(registers) = aligned;
    tracee.set_registers(registers);
  } else {
    start.write(tracee, stack_pointer(registers));
  }
}

}  // namespace bruit::sandbox
