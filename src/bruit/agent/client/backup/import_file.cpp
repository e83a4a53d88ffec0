#include "bruit/agent/client/backup/import_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

// JSON needs up to six bytes for each byte of a value.
constexpr std::size_t line_bytes_max = 7 * value_bytes_max;

bool is_start_of_key_line(std::string_view line) {
  constexpr std::string_view start = R"({"db":)";
  return line.starts_with(start) || start.starts_with(line);
}

}  // namespace

ImportFile::ImportFile(const std::string& path)
    : title_(path.empty() ? "standard input" : path),
      file_(path.empty() ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY)) {
  struct stat status{};
  if (!file_.is_open() || ::fstat(file_.get(), &status) != 0) fail("read");
  if (::isatty(file_.get()) != 0) report("reading one key per line; Ctrl-D ends the input");
  if (S_ISREG(status.st_mode)) {
    start_ = ::lseek(file_.get(), 0, SEEK_CUR);
  } else {
    copy_to_temporary_file();
  }
}

bool ImportFile::is_export() {
  bool has_key = false;
  try {
    rewind();
    while (next()) has_key = true;
    return has_key;
  } catch (const std::runtime_error&) {
    return has_key && is_cut_off_;
  }
}

void ImportFile::copy_to_temporary_file() {
  const char* const named = std::getenv("TMPDIR");
  const bool is_named = named != nullptr && *named != '\0';
  const std::string directory = is_named ? named : "/tmp";
  const std::string action = fmt::format("use {} ($TMPDIR) for a copy of", directory);
  std::string name = directory + "/bruit-import-XXXXXX";
  Descriptor copy(::mkstemp(name.data()));
  if (copy.is_open()) {
    ::unlink(name.c_str());
  } else if (!is_named) {
    copy = open_memory_file();
  }
  if (!copy.is_open()) fail(action);
  while (read_more() > 0) {
    if (!write_whole(copy.get(), buffer_)) fail(action);
    buffer_.clear();
  }
  file_ = std::move(copy);
}

void ImportFile::rewind() {
  if (::lseek(file_.get(), start_, SEEK_SET) < 0) fail("read");
  buffer_.clear();
  consumed_ = line_ = 0;
}

std::size_t ImportFile::read_more() {
  constexpr std::size_t chunk_bytes = 256 * kibibyte;
  buffer_.erase(0, std::exchange(consumed_, 0));
  const std::size_t before = buffer_.size();
  buffer_.resize(before + chunk_bytes);
  const auto size = ::read(file_.get(), buffer_.data() + before, chunk_bytes);
  if (size < 0) fail("read");
  buffer_.resize(before + static_cast<std::size_t>(size));
  return static_cast<std::size_t>(size);
}

// A line ends with a line feed, a carriage return or both. JSON has neither inside a string.
std::optional<std::string_view> ImportFile::next_line() {
  std::size_t size = 0;
  const auto is_at = [&](std::size_t offset) {
    return consumed_ + offset < buffer_.size() || read_more() > 0;
  };
  while (is_at(size) && buffer_[consumed_ + size] != '\n' && buffer_[consumed_ + size] != '\r') {
    if (++size <= line_bytes_max) continue;
    throw std::runtime_error(
        fmt::format("{}: it is longer than any key with its value can be", place_of(line_ + 1)));
  }
  const bool has_end = is_at(size);
  if (!has_end && size == 0) return std::nullopt;
  const bool has_both = has_end && buffer_[consumed_ + size] == '\r' && is_at(size + 1) &&
                        buffer_[consumed_ + size + 1] == '\n';
  const std::string_view line = std::string_view(buffer_).substr(consumed_, size);
  consumed_ += size + (has_end ? 1 : 0) + (has_both ? 1 : 0);
  ++line_;
  is_cut_off_ = !has_end && is_start_of_key_line(line);
  return line;
}

std::optional<SavedKey> ImportFile::next() {
  while (const auto line = next_line()) {
    // Files that were joined can have a byte order mark on any line.
    const std::string_view text = trim(without_byte_order_mark(*line));
    try {
      if (!is_utf8(text)) throw std::invalid_argument("it is not UTF-8 text, as an export is");
      if (!text.empty()) return parse_key_line(text);
    } catch (const std::invalid_argument& error) {
      throw std::runtime_error(fmt::format("{}: {}", place_of(line_), error.what()));
    }
  }
  return std::nullopt;
}

std::string ImportFile::place_of(std::size_t line) const {
  return fmt::format("{}, line {}", title_, line);
}

void ImportFile::fail(std::string_view action) const {
  throw std::runtime_error(fmt::format("cannot {} {}: {}", action, title_, last_error()));
}

}  // namespace bruit::agent
