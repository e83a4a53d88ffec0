#include "bruit/agent/client/watch_state.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "bruit/agent/client/key_text.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/core/fnv.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

constexpr std::string_view state_format = "bruit-agent watch 1 ";
// The file is rewritten when it has this many lines more than four for each key.
constexpr std::size_t spare_lines_max = 1000;

std::string line_of(std::string_view key, const std::optional<std::uint64_t>& hash) {
  return hash ? fmt::format("= {} {}\n", *hash, escaped(key)) : fmt::format("? {}\n", escaped(key));
}

// An editor may have changed the line endings. No escaped text has a carriage return.
std::string_view without_return(std::string_view line) {
  return line.ends_with('\r') ? line.substr(0, line.size() - 1) : line;
}

}  // namespace

WatchState::WatchState(const WatchOptions& options)
    : path_(options.state_file),
      header_(fmt::format("{}{} {}", state_format, options.database, escaped(options.pattern))) {
  if (path_.empty()) return;
  std::error_code ignored;
  if (std::filesystem::is_directory(path_, ignored)) {
    throw std::runtime_error(fmt::format("the state {} is a directory. Name a file", path_));
  }
  lock_.emplace(path_ + ".lock", "the state " + path_, "watcher");
  load();
  rewrite();
}

void WatchState::fail(std::string_view action) const {
  throw std::runtime_error(fmt::format("cannot {} the state {}: {}", action, path_, last_error()));
}

void WatchState::load() {
  std::ifstream file(path_, std::ios::binary);
  if (!file.is_open() && errno != ENOENT) fail("read");
  std::string line;
  if (!std::getline(file, line)) return;
  const std::string_view header = without_return(without_byte_order_mark(line));
  if (!header.starts_with(state_format)) {
    throw std::runtime_error(fmt::format(
        "{} is not the state of a watcher: it does not start with \"{}\". Name a new file", path_,
        trim(state_format)));
  }
  if (header.contains('\r')) {
    throw std::runtime_error(
        fmt::format("the lines of the state {} end in CR. Convert them to LF", path_));
  }
  if (header != header_) {
    throw std::runtime_error(fmt::format(
        "the state {} belongs to the database and pattern \"{}\". Give each watcher its own file",
        path_, header.substr(state_format.size())));
  }
  // A last line without its end is from a write that was cut short.
  for (std::size_t number = 2; std::getline(file, line) && !file.eof(); ++number) {
    if (load_line(without_return(line))) continue;
    throw std::runtime_error(fmt::format(
        "line {} of the state {} is damaged. Remove that line, or the file if its keys need no "
        "delete",
        number, path_));
  }
  if (file.bad()) fail("read");
}

bool WatchState::load_line(std::string_view line) {
  if (trim(line).empty()) return true;
  if (line.size() < 2 || line[1] != ' ') return false;
  std::string_view rest = line.substr(2);
  std::optional<std::uint64_t> hash;
  if (line[0] == '=') {
    const std::size_t space = rest.find(' ');
    hash = read_number<std::uint64_t>(rest.substr(0, space));
    if (!hash || space == std::string_view::npos) return false;
    rest.remove_prefix(space + 1);
  }
  const std::optional<std::string> key = unescaped(rest);
  if (!key || (!hash && line[0] != '?' && line[0] != '-')) return false;
  if (line[0] == '-') {
    applied_.erase(*key);
  } else {
    applied_[*key] = hash;
  }
  return true;
}

void WatchState::rewrite() {
  std::string text = header_ + '\n';
  for (const auto& [key, hash] : applied_) text += line_of(key, hash);
  file_ = platform::replace_durably(path_, text, 0600);  // Keys can be secrets, such as tokens.
  if (!file_.is_open()) fail("write");
  lines_ = applied_.size();
}

void WatchState::append(const std::string& line) {
  if (path_.empty()) return;
  if (++lines_ > 4 * applied_.size() + spare_lines_max) return rewrite();
  if (!write_whole(file_.get(), line)) fail("write");
}

bool WatchState::has_applied(std::string_view key, const std::string* value) const {
  const auto found = applied_.find(key);
  if (value == nullptr) return found == applied_.end();
  return found != applied_.end() && found->second == core::fnv1a(*value);
}

void WatchState::mark(const std::string& key) {
  applied_[key].reset();
  append(line_of(key, std::nullopt));
  if (file_.is_open() && ::fsync(file_.get()) != 0) fail("write");
}

void WatchState::record(const std::string& key, const std::string* value) {
  if (value == nullptr) {
    applied_.erase(key);
    append(fmt::format("- {}\n", escaped(key)));
  } else {
    append(line_of(key, applied_[key] = core::fnv1a(*value)));
  }
}

}  // namespace bruit::agent
