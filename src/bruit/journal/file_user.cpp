#include "bruit/journal/file_user.h"

#include "bruit/platform/files.h"

namespace bruit::journal {

std::string user_of(const std::filesystem::path& file) {
  const auto holder = platform::lock_holder(file);
  if (!holder) return "another process";
  return "process " + std::to_string(holder->pid) +
         (holder->name.empty() ? "" : " (" + holder->name + ")");
}

}  // namespace bruit::journal
