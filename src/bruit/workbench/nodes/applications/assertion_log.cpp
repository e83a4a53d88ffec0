#include "bruit/workbench/nodes/applications/assertion_log.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <optional>
#include <system_error>
#include <variant>

#include "bruit/basics/excerpt.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view assertion_key = "antithesis_assert";
constexpr std::string_view setup_key = "antithesis_setup";

std::string_view text_field(const boost::json::object& fields, std::string_view key) {
  const boost::json::value* const value = fields.if_contains(key);
  return value == nullptr ? std::string_view() : maelstrom::string_in(*value).value_or("");
}

std::optional<bool> flag_field(const boost::json::object& fields, std::string_view key) {
  const boost::json::value* const value = fields.if_contains(key);
  return value != nullptr && value->is_bool() ? std::optional(value->get_bool()) : std::nullopt;
}

std::optional<AssertionRecord::Kind> kind_of_assertion(const boost::json::object& fields) {
  using Kind = AssertionRecord::Kind;
  const std::string_view type = text_field(fields, "assert_type");
  if (type == "always") return Kind::always;
  if (type == "sometimes") return Kind::sometimes;
  const std::optional<bool> must_hit = flag_field(fields, "must_hit");
  if (type != "reachability" || !must_hit) return std::nullopt;
  return *must_hit ? Kind::reachable : Kind::unreachable;
}

std::string location_of_assertion(const boost::json::object& fields) {
  const boost::json::value* const location = fields.if_contains("location");
  if (location == nullptr || !location->is_object()) return {};
  const std::string_view file = text_field(location->get_object(), "file");
  const boost::json::value* const line = location->get_object().if_contains("begin_line");
  if (file.empty() || line == nullptr || !line->is_int64()) return excerpt(file);
  return fmt::format("{}:{}", excerpt(file), line->get_int64());
}

std::string details_of_assertion(const boost::json::object& fields, const Secrets& secrets) {
  const boost::json::value* const details = fields.if_contains("details");
  const bool is_empty = details == nullptr || details->is_null() ||
                        (details->is_object() && details->get_object().empty());
  return is_empty ? std::string() : excerpt(secrets.hide(maelstrom::json_text(*details)));
}

// Python writes NaN and Infinity, which JSON lacks. They occur only in the details.
std::string with_finite_numbers(std::string_view line) {
  std::string text;
  bool is_in_string = false;
  while (!line.empty()) {
    std::size_t size = is_in_string && line.front() == '\\' ? 2 : 1;
    if (line.front() == '"') is_in_string = !is_in_string;
    bool is_replaced = false;
    for (const std::string_view word : {"NaN", "Infinity", "-Infinity"}) {
      if (is_in_string || !line.starts_with(word)) continue;
      text += fmt::format("\"{}\"", word);
      size = word.size();
      is_replaced = true;
    }
    if (!is_replaced) text += line.substr(0, size);
    line.remove_prefix(std::min(size, line.size()));
  }
  return text;
}

}  // namespace

AssertionLog::AssertionLog(const std::filesystem::path& folder,
                           const std::vector<std::string>& hosts, const Secrets& secrets)
    : secrets_(secrets) {
  constexpr mode_t for_owner = 0600;  // The sandbox lets every user write it.
  for (const std::string& host : hosts) {
    std::filesystem::create_directories(folder / host);
    const std::filesystem::path directory = std::filesystem::canonical(folder / host);
    // A service may run as another user, whatever the umask is.
    std::filesystem::permissions(
        directory, std::filesystem::perms::group_exec | std::filesystem::perms::others_exec,
        std::filesystem::perm_options::add);
    const std::filesystem::path path = directory / file_name;
    platform::Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, for_owner));
    if (!file.is_open()) {
      throw std::system_error(errno, std::generic_category(), "cannot create " + path.string());
    }
    files_.push_back({directory, std::move(file)});
  }
}

void AssertionLog::drain(std::uint32_t host, core::Time now) {
  constexpr std::size_t buffer_size = std::size_t{16} << 10U;
  const int file = files_[host].descriptor.get();
  std::array<char, buffer_size> buffer;  // NOLINT(*-member-init): pread() fills it.
  off_t offset = 0;
  for (ssize_t size = 0; (size = ::pread(file, buffer.data(), buffer.size(), offset)) > 0;) {
    offset += size;
    take_bytes(host, {buffer.data(), static_cast<std::size_t>(size)}, now);
  }
  if (offset > 0 && ::ftruncate(file, 0) != 0) {
    throw std::system_error(errno, std::generic_category(), "cannot empty a file of assertions");
  }
}

// Of a line beyond the limit, one byte too many is kept, so that its end can tell.
void AssertionLog::take_bytes(std::uint32_t host, std::string_view bytes, core::Time now) {
  std::string& line = files_[host].begun_line;
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    line += bytes.substr(0, std::min(end, line_bytes_max + 1 - line.size()));
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    if (!take_line(host, std::exchange(line, {}), now)) ++unreadable_;
  }
}

// A buffer that has overflowed usually ends within a line, and has kept the rest. That is no reason
// for a doubt, because a kill can also cut the line of a correct program short.
void AssertionLog::end_line(std::uint32_t host, core::Time now) {
  if (!files_[host].begun_line.empty()) files_[host].may_be_buffered = true;
  take_line(host, std::exchange(files_[host].begun_line, {}), now);
}

bool AssertionLog::take_line(std::uint32_t host, std::string_view line, core::Time now) {
  const bool is_assertion = line.contains(assertion_key);
  if (!is_assertion && !line.contains(setup_key)) return true;
  if (line.size() > line_bytes_max) return !is_assertion;
  const auto parsed =
      maelstrom::read_json(with_finite_numbers(line), maelstrom::InexactNumbers::kept_as_written);
  const auto* const value = std::get_if<boost::json::value>(&parsed);
  if (value == nullptr) return !is_assertion;
  if (!value->is_object()) return true;
  const boost::json::value* const setup = value->get_object().if_contains(setup_key);
  if (setup != nullptr && setup->is_object() &&
      text_field(setup->get_object(), "status") == "complete") {
    files_[host].has_reported_setup = true;
  }
  const boost::json::value* const fields = value->get_object().if_contains(assertion_key);
  if (fields == nullptr) return true;
  return fields->is_object() && take_assertion(host, fields->get_object(), now);
}

bool AssertionLog::take_assertion(std::uint32_t host, const boost::json::object& fields,
                                  core::Time now) {
  using Kind = AssertionRecord::Kind;
  const std::optional<Kind> kind = kind_of_assertion(fields);
  const std::optional<bool> is_hit = flag_field(fields, "hit");
  const std::optional<bool> condition = flag_field(fields, "condition");
  if (!kind || !is_hit) return false;
  const bool has_condition = kind == Kind::always || kind == Kind::sometimes;
  if (has_condition && *is_hit && !condition) return false;
  const bool is_true = !has_condition || condition == true;
  const bool is_violated =
      *is_hit && (kind == Kind::unreachable || (kind == Kind::always && !is_true));
  std::pair key(*kind, excerpt(secrets_.hide(text_field(fields, "message"))));
  if (assertions_.size() >= (is_violated ? 2 : 1) * assertions_max && !assertions_.contains(key)) {
    ++uncounted_;
    return true;
  }
  AssertionRecord& record = assertions_[key];
  record.kind = *kind;
  record.message = std::move(key.second);
  record.must_be_reached = flag_field(fields, "must_hit").value_or(true);
  record.has_held = record.has_held || (*is_hit && is_true && !is_violated);
  if (is_violated && !record.violation) {
    record.violation = {host, now, location_of_assertion(fields),
                        details_of_assertion(fields, secrets_)};
  }
  return true;
}

void AssertionLog::add_to(ApplicationRecord& record) const {
  for (const auto& entry : assertions_) record.assertions.push_back(entry.second);
  record.uncounted_assertions = uncounted_;
  record.unreadable_assertions = unreadable_;
  for (std::uint32_t host = 0; host < files_.size(); ++host) {
    if (files_[host].may_be_buffered) record.hosts_with_buffered_assertions.push_back(host);
  }
}

}  // namespace bruit::workbench
