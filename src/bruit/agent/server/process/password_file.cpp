#include "bruit/agent/server/process/password_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

constexpr std::size_t password_bytes_max = kibibyte;
constexpr std::size_t password_file_bytes_max = 16 * kibibyte;

[[noreturn]] void refuse_password_file(const std::string& path, std::string_view problem) {
  throw std::runtime_error(fmt::format("the password file {} {}", path, problem));
}

std::string read_password_text(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text(password_file_bytes_max + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.is_open() || file.bad()) {
    throw std::runtime_error(fmt::format("cannot read the password file {}: {}", path,
                                         std::generic_category().message(errno)));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.size() > password_file_bytes_max) {
    refuse_password_file(path,
                         fmt::format("has more than {} bytes. Check that it is the right file",
                                     password_file_bytes_max));
  }
  return text;
}

// Removes the first line and its end from `text`, and returns that line.
std::string_view take_password_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(line.size());
  text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(text.size(), 1));
  return line;
}

// A line that only looks empty would otherwise be a password that is easy to guess.
bool looks_blank(std::string_view line) {
  constexpr auto spaces = std::to_array<std::string_view>(
      {" ", "\t", "\u00a0", "\u200b", "\u202f", "\u3000", "\ufeff"});
  while (!line.empty()) {
    const auto space =
        std::ranges::find_if(spaces, [&](std::string_view each) { return line.starts_with(each); });
    if (space == spaces.end()) return false;
    line.remove_prefix(space->size());
  }
  return true;
}

struct PasswordLine {
  std::size_t number;
  std::string_view text;
};

// The only line of a file may be a generated password that begins with #. If a space follows, it is
// the comment of a password that was deleted.
std::vector<PasswordLine> password_lines(std::string_view text) {
  std::vector<PasswordLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    // Files that were joined can have a byte order mark on any line.
    const std::string_view line = trim(without_byte_order_mark(take_password_line(text)));
    if (!looks_blank(line)) lines.push_back({number, line});
  }
  const std::string_view comment = lines.size() > 1 ? "#" : "# ";
  std::erase_if(lines, [&](const PasswordLine& line) { return line.text.starts_with(comment); });
  return lines;
}

}  // namespace

std::vector<std::string> read_passwords(const std::string& path) {
  const std::string text = read_password_text(path);
  std::vector<std::string> passwords;
  for (const auto& [number, password] : password_lines(text)) {
    if (password.size() > password_bytes_max || !is_utf8(password) ||
        one_line(password) != password) {
      refuse_password_file(
          path, fmt::format("has an invalid line {}. A password is UTF-8 without control "
                            "characters, of at most {} bytes",
                            number, password_bytes_max));
    }
    passwords.emplace_back(password);
  }
  if (passwords.empty()) {
    refuse_password_file(path, "has no password. Write one on a line that does not begin with #");
  }
  return passwords;
}

}  // namespace bruit::agent
