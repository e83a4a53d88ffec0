// The signals whose default action ends a process with a core dump. SIGQUIT is missing, because
// programs send it to stop each other.
#pragma once

#include <array>
#include <csignal>
#include <string_view>

namespace bruit::sandbox {

struct CrashSignal {
  int number = 0;
  std::string_view name;
};

inline constexpr auto crash_signals = std::to_array<CrashSignal>({{SIGSEGV, "SIGSEGV"},
                                                                  {SIGBUS, "SIGBUS"},
                                                                  {SIGILL, "SIGILL"},
                                                                  {SIGFPE, "SIGFPE"},
                                                                  {SIGABRT, "SIGABRT"},
                                                                  {SIGTRAP, "SIGTRAP"},
                                                                  {SIGSYS, "SIGSYS"},
                                                                  {SIGXCPU, "SIGXCPU"},
                                                                  {SIGXFSZ, "SIGXFSZ"}});

}  // namespace bruit::sandbox
