// LentTerminal: the terminal on stdin, while a shell or a debugger has it.
//
// Such a program takes the foreground, and may leave the terminal in any mode. A small process
// restores both if this one is killed.
#pragma once

#include <sys/types.h>
#include <termios.h>

#include "bruit/platform/descriptor.h"

namespace bruit::cli {

// Whether stdin is a terminal on which this process is in the foreground.
bool has_terminal();

class LentTerminal {
 public:
  // It needs has_terminal(). Throws std::system_error.
  LentTerminal();
  ~LentTerminal();
  LentTerminal(const LentTerminal&) = delete;
  LentTerminal& operator=(const LentTerminal&) = delete;

 private:
  void restore(bool takes_foreground) const;

  termios modes_{};
  pid_t keeper_ = 0;
  platform::Descriptor to_keeper_;  // The keeper acts when this closes.
};

}  // namespace bruit::cli
