// ExportFile: the target of an export. A regular file gets its name only when it is complete and
// durable, so a failed export neither leaves a part nor destroys the previous one. On any other
// target, such as a pipe, the output of a failed export ends within a line, which `import` refuses.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "bruit/agent/client/system_calls.h"

namespace bruit::agent {

// Every function throws std::runtime_error with a message for the user.
class ExportFile {
 public:
  // An empty path stands for standard output.
  explicit ExportFile(const std::string& path);
  ExportFile(const ExportFile&) = delete;
  ExportFile& operator=(const ExportFile&) = delete;
  ~ExportFile();

  void write(std::string_view line);
  void finish();

 private:
  void flush(std::size_t bytes);
  [[noreturn]] void fail() const;

  std::string title_;      // for messages
  std::string target_;     // which `temporary_` replaces
  std::string temporary_;  // empty if the lines go straight to the target
  Descriptor file_;
  std::string buffer_;
};

}  // namespace bruit::agent
