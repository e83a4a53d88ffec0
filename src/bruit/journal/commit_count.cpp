#include "bruit/journal/commit_count.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstddef>
#include <fstream>
#include <string>

#include "bruit/core/fnv.h"
#include "bruit/journal/bytes.h"

namespace bruit::journal {
namespace {

constexpr std::size_t count_file_size = 20;  // two numbers of the largest size

std::string encode_count(std::uint64_t salt, std::uint64_t count) {
  Encoder out;
  out.number(count);
  std::string bytes = out.number(core::fnv1a(out.bytes(), salt)).bytes();
  bytes.resize(count_file_size);
  return bytes;
}

}  // namespace

// The path is absolute because the process may change its directory.
CommitCount::CommitCount(const std::filesystem::path& journal)
    : file_(std::filesystem::absolute(journal).string() + "-count") {}

CommitCount::~CommitCount() {
  if (descriptor_ == -1) return;
  ::unlink(file_.c_str());
  ::close(descriptor_);
}

std::uint64_t CommitCount::load(std::uint64_t salt) const {
  std::string bytes(count_file_size, '\0');
  if (!std::ifstream(file_, std::ios::binary).read(bytes.data(), std::ssize(bytes))) return 0;
  try {
    const std::uint64_t count = Decoder(bytes).number();
    return bytes == encode_count(salt, count) ? count : 0;
  } catch (const Damage&) {
    return 0;
  }
}

void CommitCount::store(std::uint64_t salt, std::uint64_t count) {
  if (descriptor_ == -1) {
    descriptor_ = ::open(file_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
  }
  const std::string bytes = encode_count(salt, count);
  [[maybe_unused]] const auto written = ::pwrite(descriptor_, bytes.data(), bytes.size(), 0);
}

}  // namespace bruit::journal
