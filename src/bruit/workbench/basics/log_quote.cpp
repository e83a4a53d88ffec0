#include "bruit/workbench/basics/log_quote.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "bruit/core/fnv.h"
#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/text_shapes.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view quote_indentation = "\n    ";
constexpr std::string_view end_of_time = " s  ";
constexpr std::string_view end_of_host = ": ";

std::string shown_log_text(std::string_view line) {
  constexpr std::size_t size_max = 200;
  return excerpt(line.substr(0, size_max)) + (line.size() > size_max ? "..." : "");
}

// Only the beginning counts, so a line has the same kind when it is quoted.
std::uint64_t kind_of_line(std::string_view host, std::string_view line) {
  constexpr std::size_t size_max = 150;
  return core::fnv1a(
      without_numbers(fmt::format("{} {}", host, excerpt(line.substr(0, size_max)))));
}

}  // namespace

bool LineKinds::add(std::string_view host, std::string_view line) {
  constexpr std::size_t kinds_max = 100'000;
  if (hashes_.size() >= kinds_max) return !contains(host, line);
  return hashes_.insert(kind_of_line(host, line)).second;
}

bool LineKinds::contains(std::string_view host, std::string_view line) const {
  return hashes_.contains(kind_of_line(host, line));
}

std::string describe_output(std::string_view quote) {
  return quote.empty() ? "Its output is empty." : fmt::format("Its output ends with:{}", quote);
}

std::string quoted_log_line(std::string_view time, std::string_view host, std::string_view line) {
  return fmt::format("{}{}  {}{}{}", quote_indentation, time, host, host.empty() ? "" : end_of_host,
                     shown_log_text(line));
}

std::string without_usual_lines(std::string_view verdict, const LineKinds& usual) {
  const std::size_t title = verdict.find(log_quote_title);
  if (title == std::string_view::npos) return std::string(verdict);
  std::string_view rest = verdict.substr(title + log_quote_title.size());
  std::string quote;
  bool has_service_line = false;
  while (rest.starts_with(quote_indentation)) {
    const std::string_view line = rest.substr(0, rest.find('\n', 1));
    rest.remove_prefix(line.size());
    const std::size_t time = line.find(end_of_time);
    if (time == std::string_view::npos) continue;  // a gap
    const std::string_view said = line.substr(time + end_of_time.size());
    if (const std::size_t host = said.find(end_of_host); host < said.size() && said[0] != '[') {
      if (usual.contains(said.substr(0, host), said.substr(host + end_of_host.size()))) continue;
      has_service_line = true;
    }
    quote += line;
  }
  if (!has_service_line)
    return fmt::format("{}{}", verdict.substr(0, verdict.rfind('\n', title)), rest);
  return fmt::format("{}The services logged this, which they do not log without faults:{}{}",
                     verdict.substr(0, title), quote, rest);
}

}  // namespace bruit::workbench
