// Starts a program as a traced child process, with pipes for its standard streams.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "bruit/sandbox/inspection.h"
#include "bruit/sandbox/linux/host/namespaces.h"
#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {

enum class TapeMode : std::uint8_t { none, recording, playing };  // warm/tape.h

struct LaunchOptions {
  std::vector<std::string> command;
  std::string directory;
  std::vector<std::string> environment{};  // NAME=value, beside those of this process
  bool has_disk = false;                   // These two select the rules of a host (calls.h).
  bool has_network = false;
  bool dates_files = false;
  bool has_append_only_files = false;
  TapeMode tape_mode = TapeMode::none;
  const Namespaces* namespaces = nullptr;
  bool joins_outputs = false;  // Its stdout leads to Launched::errors too.
  bool has_image = false;      // These two have the effects that image.h describes.
  bool is_process_one = false;
  Guest guest = Guest::none;
};

struct Launched {
  pid_t pid = 0;
  // The tracer's ends, which do not block.
  Descriptor input;
  Descriptor output;
  Descriptor errors;
};

// Returns when the child is stopped at its PTRACE_EVENT_EXEC. Throws std::system_error if execve()
// fails, and std::runtime_error if anything else does.
Launched launch(LaunchOptions options);

}  // namespace bruit::sandbox
