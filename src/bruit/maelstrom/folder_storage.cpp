#include "bruit/maelstrom/folder_storage.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <system_error>
#include <thread>

#include "bruit/platform/durable_files.h"

namespace bruit::maelstrom {
namespace {

// A former life of this node may take a moment to die.
constexpr std::chrono::seconds patience{2};
constexpr std::chrono::milliseconds pause{5};

[[noreturn]] void fail(const std::string& what, const std::filesystem::path& path, int error) {
  throw std::runtime_error("cannot " + what + " " + path.string() + ": " +
                           std::generic_category().message(error));
}

}  // namespace

FolderStorage::FolderStorage(const std::filesystem::path& folder)
    : folder_(std::filesystem::absolute(folder)) {
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (error) fail("create the directory", folder_, error.value());
  descriptor_ = ::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor_ == -1) fail("open the directory", folder_, errno);
  const auto end = std::chrono::steady_clock::now() + patience;
  while (::flock(descriptor_, LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK && std::chrono::steady_clock::now() < end) {
      std::this_thread::sleep_for(pause);
      continue;
    }
    const int reason = errno;
    ::close(descriptor_);
    if (reason != EWOULDBLOCK) fail("lock the directory", folder_, reason);
    throw std::runtime_error("another process uses the directory " + folder_.string() +
                             "; give each node its own");
  }
}

FolderStorage::~FolderStorage() { ::close(descriptor_); }

std::optional<std::string> FolderStorage::read(const std::string& name) {
  const auto path = folder_ / name;
  if (!std::filesystem::exists(path)) return std::nullopt;
  std::ifstream file(path, std::ios::binary);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  if (!file) fail("read", path, errno);
  return text;
}

void FolderStorage::write(const std::string& name, std::string_view text) {
  const auto path = folder_ / name;
  if (!platform::replace_durably(path, text, 0666).is_open()) fail("replace", path, errno);
}

}  // namespace bruit::maelstrom
