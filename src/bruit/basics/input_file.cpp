#include "bruit/basics/input_file.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <vector>

namespace bruit::workbench {
namespace {

[[noreturn]] void fail(const std::string& path, int error) {
  throw std::invalid_argument(
      fmt::format("{}: cannot be read: {}", path, std::generic_category().message(error)));
}

void check_input_size(const std::string& name, std::uintmax_t size, const InputLimit& limit) {
  if (size <= limit.mebibytes << 20U) return;
  throw std::invalid_argument(fmt::format(
      "{}: the file exceeds the limit of {} MiB for {}; check that it is the right file", name,
      limit.mebibytes, limit.kind));
}

std::string read_limited(std::FILE* file, const std::string& name, const InputLimit& limit) {
  std::string text;
  std::vector<char> buffer(std::size_t{1} << 16U);
  errno = 0;
  while (const std::size_t size = std::fread(buffer.data(), 1, buffer.size(), file)) {
    check_input_size(name, text.size() + size, limit);
    text.append(buffer.data(), size);
  }
  if (std::ferror(file) != 0) fail(name, errno);
  return text;
}

struct InputCloser {
  void operator()(std::FILE* file) const { static_cast<void>(std::fclose(file)); }
};

}  // namespace

std::string read_text(const std::string& path, const InputLimit& limit) {
  if (path == "-") return read_limited(stdin, "stdin", limit);
  const std::unique_ptr<std::FILE, InputCloser> file(std::fopen(path.c_str(), "rb"));
  if (file == nullptr) fail(path, errno);
  std::error_code size_is_unknown;
  const std::uintmax_t size = std::filesystem::file_size(path, size_is_unknown);
  if (!size_is_unknown) check_input_size(path, size, limit);
  return read_limited(file.get(), path, limit);
}

}  // namespace bruit::workbench
