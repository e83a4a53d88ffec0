#include "bruit/journal/journal_folder.h"

#include <fcntl.h>
#include <unistd.h>

#include <cctype>
#include <string_view>
#include <system_error>

#include "bruit/journal/journal_file.h"

namespace bruit::journal {
namespace {

void sync_folder(const std::filesystem::path& folder) {
  const int descriptor = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor == -1) return;
  ::fsync(descriptor);
  ::close(descriptor);
}

}  // namespace

std::filesystem::path journal_path(const std::filesystem::path& folder, const std::string& node) {
  // Names of nodes are anybody's.
  std::string name;
  for (const char character : node) {
    const auto byte = static_cast<unsigned char>(character);
    const bool plain = std::isalnum(byte) != 0 || character == '-' || character == '_';
    constexpr std::string_view digits = "0123456789abcdef";
    if (plain) {
      name += character;
    } else {
      name += {'%', digits[byte >> 4], digits[byte & 15]};
    }
  }
  return folder / (name + ".journal");
}

void make_folder(const std::filesystem::path& folder) {
  std::error_code error;
  const bool created = std::filesystem::create_directories(folder, error);
  if (error) {
    throw JournalError("cannot create the directory " + folder.string() + ": " + error.message());
  }
  if (!created) return;
  const auto whole = std::filesystem::absolute(folder);
  for (auto parent = whole; parent != parent.root_path(); parent = parent.parent_path()) {
    sync_folder(parent.parent_path());
  }
}

}  // namespace bruit::journal
