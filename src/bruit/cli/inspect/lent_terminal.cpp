#include "bruit/cli/inspect/lent_terminal.h"

#include <signal.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "bruit/platform/processes.h"
#include "bruit/workbench/nodes/processes/descendants.h"

namespace bruit::cli {

bool has_terminal() { return ::tcgetpgrp(STDIN_FILENO) == ::getpgrp(); }

LentTerminal::LentTerminal() {
  // A shell with job control takes the foreground as soon as bruit has ended, and must keep it.
  const bool is_own_job = ::getpgid(::getppid()) != ::getpgrp();
  ::tcgetattr(STDIN_FILENO, &modes_);
  std::array<int, 2> ends{};
  keeper_ = platform::open_pipe(ends) ? ::fork() : -1;
  if (keeper_ < 0) throw std::system_error(errno, std::generic_category(), "cannot fork");
  const platform::Descriptor from_parent(ends[0]);
  to_keeper_ = platform::Descriptor(ends[1]);
  if (keeper_ > 0) return;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) ::signal(signal, SIG_IGN);
  // Its copies of other descriptors would keep the sockets and pipes of the test open.
  ::dup2(from_parent.get(), STDOUT_FILENO);
  platform::close_descriptors_from(STDERR_FILENO);
  for (char byte = 0; ::read(STDOUT_FILENO, &byte, 1) < 0 && errno == EINTR;) {
  }
  restore(/*takes_foreground=*/!is_own_job);
  ::_exit(0);
}

LentTerminal::~LentTerminal() {
  restore(/*takes_foreground=*/true);
  ::kill(keeper_, SIGKILL);
  workbench::wait_for_end(keeper_);
}

void LentTerminal::restore(bool takes_foreground) const {
  const auto previous = ::signal(SIGTTOU, SIG_IGN);
  if (takes_foreground) ::tcsetpgrp(STDIN_FILENO, ::getpgrp());
  ::tcsetattr(STDIN_FILENO, TCSANOW, &modes_);
  ::signal(SIGTTOU, previous);
}

}  // namespace bruit::cli
