#include "bruit/application/images/image_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <stdexcept>

#include "bruit/application/images/image_limits.h"
#include "bruit/application/images/root_paths.h"
#include "bruit/basics/excerpt.h"
#include "bruit/text/read_number.h"

namespace bruit::application {
namespace {

using AccountRow = std::vector<std::string>;

// The columns of passwd(5) and group(5).
constexpr std::size_t name_column = 0, id_column = 2, group_column = 3, members_column = 3,
                      home_column = 5;

AccountRow split_at(const std::string& text, char separator) {
  AccountRow fields;
  std::istringstream stream(text);
  for (std::string field; std::getline(stream, field, separator);) fields.push_back(field);
  return fields;
}

// Each row has all columns, and a number as its id.
std::vector<AccountRow> read_accounts(const std::string& root, std::string_view path) {
  const std::string real = root + resolve_root_path(path, root);
  std::vector<AccountRow> rows;
  if (std::error_code ignored; !std::filesystem::is_regular_file(real, ignored)) return rows;
  if (std::filesystem::file_size(real) > image_text_bytes_max) {
    throw std::runtime_error(
        fmt::format("its {} exceeds the limit of {} MiB", path, image_text_bytes_max >> 20U));
  }
  std::ifstream lines(real);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    AccountRow row = split_at(line, ':');
    row.resize(home_column + 1);
    if (read_number<std::uint32_t>(row[id_column])) rows.push_back(std::move(row));
  }
  return rows;
}

// A number needs no entry.
AccountRow find_account(const std::vector<AccountRow>& rows, const std::string& wanted,
                        std::string_view kind) {
  const std::optional<std::uint32_t> number = read_number<std::uint32_t>(wanted);
  const auto row = std::ranges::find_if(rows, [&](const AccountRow& each) {
    return number ? read_number<std::uint32_t>(each[id_column]) == number
                  : each[name_column] == wanted;
  });
  if (row != rows.end()) return *row;
  if (number) return {"", "", wanted, "", "", ""};
  throw std::runtime_error(
      fmt::format("it has no {} {}. Give `user` a name of the image, or a number", kind,
                  workbench::excerpt(wanted)));
}

}  // namespace

ImageUser find_image_user(const std::string& root, const std::string& given) {
  AccountRow wanted = split_at(given, ':');
  wanted.resize(2);
  const AccountRow user =
      find_account(read_accounts(root, "/etc/passwd"), wanted[0].empty() ? "0" : wanted[0], "user");
  const std::vector<AccountRow> groups = read_accounts(root, "/etc/group");
  ImageUser result{.id = read_number<std::uint32_t>(user[id_column]).value(),
                   .groups = {read_number<std::uint32_t>(user[group_column]).value_or(0)},
                   .home = user[home_column].empty() ? "/" : user[home_column]};
  if (!wanted[1].empty()) {
    result.groups = {
        read_number<std::uint32_t>(find_account(groups, wanted[1], "group")[id_column]).value()};
    return result;
  }
  for (const AccountRow& group : groups) {
    const std::uint32_t id = read_number<std::uint32_t>(group[id_column]).value();
    const bool is_member =
        !user[name_column].empty() &&
        std::ranges::contains(split_at(group[members_column], ','), user[name_column]);
    if (is_member && id != result.groups.front()) result.groups.push_back(id);
  }
  return result;
}

}  // namespace bruit::application
