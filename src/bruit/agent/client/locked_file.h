// LockedFile: a file that one process uses at a time, and that shows whether its command runs.
#pragma once

#include <string>
#include <string_view>

#include "bruit/agent/client/system_calls.h"

namespace bruit::agent {

class LockedFile {
 public:
  // Opens or creates the file, locks it against other processes, and waits for a command that an
  // earlier one has left running. Messages call the file `title` and the process `role`. Throws
  // std::runtime_error with a message for the user.
  LockedFile(const std::string& path, std::string_view title, std::string_view role);

  int get() const { return file_.get(); }
  // Marks the calling process as this one's command. It is called between fork and exec.
  void lock_as_command() const;

 private:
  bool try_lock() const;
  void await_command(std::string_view role) const;

  Descriptor file_;
};

}  // namespace bruit::agent
