#include "bruit/sandbox/linux/launch.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>
#include <system_error>

#include "bruit/platform/processes.h"
#include "bruit/sandbox/linux/filter/call_filter.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/processor/instructions.h"
#include "bruit/sandbox/linux/throw_error.h"
#include "bruit/sandbox/linux/tracee.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {
namespace {

constexpr unsigned long query_personality = 0xffffffff;
constexpr long trace_options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE |
                               PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC |
                               PTRACE_O_TRACEEXIT | PTRACE_O_EXITKILL;

struct PipeEnds {
  PipeEnds() {
    std::array<int, 2> ends{};
    if (!platform::open_pipe(ends)) throw_error("cannot create a pipe");
    read = Descriptor(ends[0]);
    write = Descriptor(ends[1]);
  }
  Descriptor read;
  Descriptor write;
};

// Why the child did not reach its program.
struct LaunchFailure {
  const char* step = "the child process ended early";  // a literal; null for execve()
  int error = ECHILD;
};

// Everything that the child needs, because it must not allocate memory.
struct ChildSetup {
  pid_t parent = ::getpid();
  const LaunchOptions& options;
  std::vector<char*> arguments{};
  std::vector<char*> environment{};
  std::vector<sock_filter> filter = make_call_filter(options);
  PipeEnds input{};
  PipeEnds output{};
  PipeEnds errors{};
  PipeEnds traced{};   // the parent closes it once it traces the child
  PipeEnds failure{};  // carries a LaunchFailure
};

// The JVM locks a file that is named after its process id, and prints a warning to stdout if that
// fails. Tests with the same seed have the same ids. .NET would wait for a debugger on a named
// pipe. BoringSSL, as in Chromium, would mix rdrand into its random bytes, so it is told that the
// processor has neither that instruction nor rdseed.
std::vector<std::string> child_environment(bool inherits) {
  constexpr std::string_view java_options = "JAVA_TOOL_OPTIONS=";
  std::vector<std::string> variables;
  for (const auto& [name, value] :
       {std::pair<const char*, const char*>{"DOTNET_EnableDiagnostics", "=0"},
        {"OPENSSL_ia32cap", "=~0x4000000000000000:~0x40000"}}) {
    if (!inherits || std::getenv(name) == nullptr) variables.push_back(std::string(name) + value);
  }
  std::string java(java_options);
  for (char** variable = environ; inherits && *variable != nullptr; ++variable) {
    if (std::string_view(*variable).starts_with(java_options)) {
      java = std::string(*variable) + " ";
    } else {
      variables.emplace_back(*variable);
    }
  }
  variables.push_back(java + "-XX:-UsePerfData");
  return variables;
}

// A proxy is not part of the virtual network, so a client that used one would reach no other host.
void adapt_environment(std::vector<std::string>& variables, LaunchOptions& options) {
  const auto name_of = [](std::string_view each) { return each.substr(0, each.find('=')); };
  if (options.namespaces != nullptr && !options.has_image) {
    options.environment.push_back(std::string("TMPDIR=") + Namespaces::temporary_directory);
  }
  std::erase_if(variables, [&](const std::string& variable) {
    const std::string_view name = name_of(variable);
    return (options.has_network && (name.ends_with("_proxy") || name.ends_with("_PROXY"))) ||
           std::ranges::contains(options.environment, name, name_of);
  });
  variables.append_range(options.environment);
}

std::vector<char*> pointers_to(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& string : strings) pointers.push_back(string.data());
  pointers.push_back(nullptr);
  return pointers;
}

// These are Docker's default capabilities, without those for raw sockets and devices, which only
// the machine's root could use.
void start_as_in_container() {
  constexpr std::array kept{CAP_CHOWN,   CAP_DAC_OVERRIDE, CAP_FOWNER,      CAP_FSETID,
                            CAP_KILL,    CAP_SETGID,       CAP_SETUID,      CAP_SETPCAP,
                            CAP_SETFCAP, CAP_SYS_CHROOT,   CAP_AUDIT_WRITE, CAP_NET_BIND_SERVICE};
  for (long each = 0; ::prctl(PR_CAPBSET_READ, each, 0L, 0L, 0L) >= 0; ++each) {
    if (!std::ranges::contains(kept, each)) ::prctl(PR_CAPBSET_DROP, each, 0L, 0L, 0L);
  }
  ::umask(S_IWGRP | S_IWOTH);
}

// exec keeps the signals that are ignored or blocked, as under `nohup` or in a background job. The
// C library's functions refuse its own two signals, which its posix_spawn() leaves ignored.
void reset_signals() {
  constexpr std::array<Word, 4> nothing{};  // the default action, and the empty mask
  for (int signal = 1; signal < NSIG; ++signal) {
    ::syscall(SYS_rt_sigaction, signal, nothing.data(), nullptr, sizeof(Word));
  }
  ::syscall(SYS_rt_sigprocmask, SIG_SETMASK, nothing.data(), nullptr, sizeof(Word));
}

void connect_streams(const ChildSetup& setup) {
  const LaunchOptions& options = setup.options;
  if (options.guest == Guest::in_foreground) {
    ::signal(SIGTTOU, SIG_IGN);
    ::tcsetpgrp(STDIN_FILENO, ::getpid());
    // The private /dev of an image lacks the terminal, which `tty` and pagers look for.
    if (options.has_image) {
      [[maybe_unused]] const int made = ::symlink("stderr", "/dev/tty");
    }
  } else if (options.guest == Guest::none || ::isatty(STDIN_FILENO) != 0) {
    ::dup2(setup.input.read.get(), STDIN_FILENO);
  }
  if (options.guest != Guest::none) return;
  ::dup2((options.joins_outputs ? setup.errors : setup.output).write.get(), STDOUT_FILENO);
  ::dup2(setup.errors.write.get(), STDERR_FILENO);
}

// Returns the step that failed.
const char* enter_program(ChildSetup& setup) {
  const LaunchOptions& options = setup.options;
  if (options.namespaces != nullptr && !options.namespaces->enter()) {
    return "cannot enter the namespaces of the host";
  }
  if (options.has_image) start_as_in_container();
  if (options.is_process_one) {
    ::prctl(PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L);
    ::setsid();
  } else {
    ::setpgid(0, 0);
  }
  platform::die_with_parent();
  if (::getppid() != setup.parent) return "the parent has ended";
  connect_streams(setup);
  reset_signals();
  platform::close_descriptors_on_exec_from(STDERR_FILENO + 1);
  if (::chdir(options.directory.c_str()) != 0) return "cannot enter the working directory";
  ::personality(::personality(query_personality) | ADDR_NO_RANDOMIZE);  // see can_fix_addresses()
  setup.traced.write.close();
  for (char byte = 0; ::read(setup.traced.read.get(), &byte, 1) < 0 && errno == EINTR;) {
  }
  const sock_fprog filter{static_cast<unsigned short>(setup.filter.size()), setup.filter.data()};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0 ||
      ::prctl(PR_SET_SECCOMP, long{SECCOMP_MODE_FILTER}, &filter) != 0) {
    return "the system refuses a seccomp filter";
  }
  if (!trap_counter_before_exec()) return "the system cannot trap the CPU's counter";
  if (options.has_image) {
    environ = setup.environment.data();  // It has the PATH that the next call searches.
    ::execvp(setup.arguments[0], setup.arguments.data());
  } else {
    ::execve(setup.arguments[0], setup.arguments.data(), setup.environment.data());
  }
  return nullptr;
}

// Returns false if the child ends instead.
bool await_exec(pid_t child) {
  while (true) {
    const std::optional<int> status = await_status(child);
    if (!status || !WIFSTOPPED(*status)) return false;
    if (event_of(*status) == PTRACE_EVENT_EXEC) return true;
    Tracee(child).resume(event_of(*status) == 0 ? WSTOPSIG(*status) : 0);
  }
}

Descriptor without_blocking(Descriptor end) {
  ::fcntl(end.get(), F_SETFL, O_NONBLOCK);
  return end;
}

}  // namespace

Launched launch(LaunchOptions options) {
  std::vector<std::string>& command = options.command;
  std::vector<std::string> environment = child_environment(/*inherits=*/!options.has_image);
  adapt_environment(environment, options);
  ChildSetup setup{.options = options,
                   .arguments = pointers_to(command),
                   .environment = pointers_to(environment)};
  // A program may open /dev/stdout or /dev/stderr after it has changed its user.
  for (const PipeEnds* const pipe : {&setup.output, &setup.errors}) {
    ::fchmod(pipe->write.get(), S_IRUSR | S_IWUSR | S_IWGRP | S_IWOTH);
  }
  const pid_t child = ::fork();
  if (child < 0) throw_error("cannot start a process");
  LaunchFailure failure;
  if (child == 0) {
    failure.step = enter_program(setup);
    failure.error = errno;
    [[maybe_unused]] const auto sent = ::write(setup.failure.write.get(), &failure, sizeof failure);
    ::_exit(127);
  }
  if (::ptrace(PTRACE_SEIZE, child, nullptr, trace_options) != 0) {
    const int error = errno;
    ::kill(child, SIGKILL);
    await_status(child);
    throw_error("the system refuses ptrace", error);
  }
  setup.traced.write.close();
  setup.failure.write.close();
  if (!await_exec(child)) {
    [[maybe_unused]] const auto got = ::read(setup.failure.read.get(), &failure, sizeof failure);
    if (failure.step != nullptr) throw_error(failure.step, failure.error);
    throw std::system_error(failure.error, std::generic_category(), "cannot execute " + command[0]);
  }
  return {.pid = child,
          .input = without_blocking(std::move(setup.input.write)),
          .output = without_blocking(std::move(setup.output.read)),
          .errors = without_blocking(std::move(setup.errors.read))};
}

// Docker's default seccomp profile refuses the flag.
bool can_fix_addresses() {
  const int before = ::personality(query_personality);
  if (before != -1 && ::personality(before | ADDR_NO_RANDOMIZE) != -1) {
    ::personality(before);
    return true;
  }
  return read_proc_file("/proc/sys/kernel/randomize_va_space") == "0\n";
}

}  // namespace bruit::sandbox
