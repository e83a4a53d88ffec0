// What root cannot do without some capabilities, as in a container, and how to grant them.
//
// Programs report these limits as "Permission denied" or "Invalid argument", in calls of every
// kind. Most applications never meet them, so bruit runs anyway, and names them if the command
// fails.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bruit::cli {

// No text has a full stop at its end.
struct MissingCapabilities {
  static constexpr std::string_view consequence =
      "A command may be unable to change its user, as PostgreSQL must, to give a file to another "
      "user, or to use the files of another user";

  std::string cause;  // It follows "because".
  std::string remedy;
};

std::optional<MissingCapabilities> missing_capabilities();

// The present command is about to start the hosts of an application or a server.
void note_start_of_hosts();
// Call this once the command has failed. It prints nothing unless hosts have lacked a capability.
void hint_at_missing_capabilities();

}  // namespace bruit::cli
