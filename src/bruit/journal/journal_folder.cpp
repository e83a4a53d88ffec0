#include "bruit/journal/journal_folder.h"

#include <fcntl.h>
#include <unistd.h>

#include <cctype>
#include <string_view>
#include <system_error>

#include "bruit/journal/journal_file.h"
#include "bruit/journal/journal_place.h"
#include "bruit/platform/durable_files.h"

namespace bruit::journal {
namespace {

using std::filesystem::perm_options;
using std::filesystem::perms;

bool allows(const std::filesystem::path& path, perms wanted) {
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  return !error && (status.permissions() & wanted) != perms::none;
}

void close_to_others(const std::filesystem::path& file) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error)) return;
  if (!allows(file, perms::group_all | perms::others_all)) return;
  std::filesystem::permissions(file, perms::group_all | perms::others_all, perm_options::remove,
                               error);
  const std::filesystem::path folder = std::filesystem::absolute(file).parent_path();
  if (!allows(file, perms::others_read) || !allows(folder, perms::others_exec)) return;
  throw JournalError("every user can read " + file.string() + ", and its mode cannot be changed" +
                     (error ? ": " + error.message() : "") +
                     ". Give the file to this user, or run: chmod o-rwx " + folder.string());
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
    platform::sync_parent_directory(parent);
  }
}

void make_private_journal(const std::filesystem::path& journal) {
  std::error_code ignored;
  const std::filesystem::path folder = journal.parent_path();
  const bool existed = std::filesystem::exists(folder, ignored);
  make_folder(folder);
  if (!existed) {
    std::filesystem::permissions(folder, perms::others_all, perm_options::remove, ignored);
  }
  // SQLite would create the file for all to read, and a descriptor outlasts a later change of the
  // mode. It gives the write-ahead log the mode of this file.
  const JournalPlace place(journal);
  const int file = ::open(place.file().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file != -1) ::close(file);
  for (const char* suffix : {"", "-wal", "-journal", "-count"}) {
    close_to_others(place.file().string() + suffix);
  }
}

}  // namespace bruit::journal
