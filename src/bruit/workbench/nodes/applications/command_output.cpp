#include "bruit/workbench/nodes/applications/command_output.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <set>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/core/fnv.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Only the wording of a verdict and the grouping of failures depend on this guess. The exit status
// alone decides whether a command has failed.
int rank_as_failure(std::string_view line) {
  constexpr std::array parts{"Error: ", "Exception: ", "AssertionError ["};
  const auto is_part = [&](const char* part) { return line.find(part) < line.size(); };
  if (line.starts_with("E   ") || line.starts_with("panic:")) return 2;
  return std::ranges::any_of(parts, is_part) ? 1 : 0;
}

constexpr std::size_t context_lines_max = 200;

// As make and just do. A recipe may echo nothing, and then only that number tells its lines apart.
bool names_line_of_recipe(std::string_view line) {
  return line.contains(": *** [") ||
         (line.starts_with("error: ") && line.contains("` failed on line "));
}

// "at main (file:///app/check.mjs:3:8)" gives "check.mjs:3:8)". It is empty for any other line,
// and for a frame of Node.js itself or of a library.
std::string_view place_in_frame(std::string_view line) {
  const bool is_own =
      line.starts_with("at ") && !line.contains("node:") && !line.contains("node_modules");
  return is_own ? line.substr(line.find_last_of("/( ") + 1) : "";
}

// A ruler, or the marks below a line of code or of a difference.
bool is_decoration(std::string_view line) {
  return line.find_first_not_of(" -=_~^?*") == std::string_view::npos;
}

// A runner colours its output also in a pipe if its configuration or FORCE_COLOR says so.
std::string without_colours(std::string_view line) {
  std::string plain;
  for (std::size_t at = 0; (at = line.find("\x1b[")) < line.size();) {
    const std::size_t end =
        std::min(line.find_first_not_of("0123456789;", at + 2), line.size() - 1);
    plain += line.substr(0, line[end] == 'm' ? at : end + 1);
    line.remove_prefix(end + 1);
  }
  return plain.append(line);
}

}  // namespace

// The exception that ends a traceback of Python may have any name.
void CommandOutput::add_line(std::string_view written) {
  const std::string line = without_colours(written);
  const bool is_exception = is_in_traceback_ && !line.starts_with(' ');
  is_in_traceback_ = is_in_traceback_ ? !is_exception : line.starts_with("Traceback (most recent");
  const std::string_view text = trim(line);
  if (text.empty()) return;
  const int rank = std::max(rank_as_failure(text), is_exception ? 1 : 0);
  const bool names_test = tests_.add_line(line, /*is_error=*/rank == 1);
  source_.add_line(line);
  if (context_lines_.size() == context_lines_max) context_lines_.pop_front();
  context_lines_.push_back(excerpt(text));
  add(line, names_test ? 2 : rank, /*replaces_equal=*/false);
}

// Java and Node.js print the causes of an error after it, and Python before it.
void CommandOutput::add_service_line(std::string_view line, core::Time now) {
  constexpr std::chrono::seconds shutdown_time(1);
  const std::string lower = ascii_lower(trim(line));
  if (lower.empty()) return;
  is_of_service_ = true;
  if (now - failure_time_ > shutdown_time) {
    failure_rank_ = 0;
    failure_lines_.clear();
    fatal_source_.clear();
  }
  source_.add_line(line);
  const bool is_fatal = lower.find("fatal") < lower.size() || trim(line).starts_with("FAIL");
  int rank = std::max(rank_as_failure(trim(line)), is_fatal ? 1 : 0);
  if (lower.starts_with("caused by") || lower.starts_with("[cause]")) rank = 0;
  add(line, rank, /*replaces_equal=*/rank > 0);
  if (failure_number_ == line_count_) {
    failure_time_ = now;
    fatal_source_ = std::exchange(source_, {}).text();
  }
  last_time_ = now;
}

std::string CommandOutput::last_words(core::Time now) const {
  constexpr std::chrono::seconds silence_max(10);
  return now - last_time_ > silence_max ? std::string() : message();
}

void CommandOutput::add(std::string_view line, int rank, bool replaces_equal) {
  if (trim(line).empty()) return;
  if (line.ends_with('\r')) line.remove_suffix(1);
  ++line_count_;
  if (last_lines_.size() == quoted_lines_max) last_lines_.pop_front();
  last_lines_.push_back(excerpt(line));
  if (rank > failure_rank_ || (replaces_equal && rank == failure_rank_)) {
    failure_rank_ = rank;
    failure_lines_.clear();
    failure_number_ = line_count_;
  }
  if (failure_rank_ > 0 && failure_lines_.size() < failure_lines_max) {
    failure_lines_.push_back(last_lines_.back());
  }
}

std::string CommandOutput::message() const {
  if (last_lines_.empty()) return {};
  if (const std::vector tests = tests_.failures(); !tests.empty()) return tests.front().message;
  std::string_view line =
      trim(failure_lines_.empty() ? last_lines_.back() : failure_lines_.front());
  if (line.starts_with("E   ")) line = trim(line.substr(1));
  return std::string(line);
}

// The order and the number of lines differ between the failures of one bug, so neither counts.
std::string CommandOutput::context(bool is_unplaced) const {
  std::set<std::string> signs;
  for (const std::string& line : context_lines_) {
    if (names_line_of_recipe(line)) {
      signs.insert(line);
    } else if (is_unplaced) {
      signs.insert(shape_of_message(line).append(place_in_frame(line)));
    }
  }
  // The message already stands for an output of one line.
  if (signs.empty() || (signs.size() == 1 && !names_line_of_recipe(*signs.begin()))) return {};
  const std::string text = fmt::to_string(fmt::join(signs, "\n"));
  return fmt::format("{:016x}", core::fnv1a(std::string_view(text)));
}

FailureOrigin CommandOutput::origin() const {
  const std::vector tests = tests_.failures();
  FailureOrigin origin{.source = is_of_service_ ? fatal_source_ : source_.text()};
  if (!tests.empty() && !tests.front().origin.test.empty()) origin = tests.front().origin;
  // Above a failed assertion, Node.js quotes its own code.
  const auto is_in_node = [](const std::string& line) { return line.starts_with("node:"); };
  const bool has_own_code =
      !origin.source.empty() && std::ranges::none_of(context_lines_, is_in_node);
  origin.context = context(/*is_unplaced=*/origin.test.empty() && !has_own_code);
  return origin;
}

std::vector<CommandFailure> CommandOutput::further_failures() const {
  std::vector tests = tests_.failures();
  if (!tests.empty()) tests.erase(tests.begin());
  for (CommandFailure& each : tests) each.origin.context = context(/*is_unplaced=*/false);
  return tests;
}

std::string CommandOutput::quote() const {
  constexpr std::string_view next_line = "\n    ";
  const std::uint64_t omitted = line_count_ - last_lines_.size();
  std::string text;
  const auto append = [&](std::string_view line) { text.append(next_line).append(line); };
  std::uint64_t number = failure_number_;
  for (const std::string& line : failure_lines_) {
    if (number++ <= omitted) append(line);
  }
  if (!failure_lines_.empty() && number <= omitted) append("...");
  std::ranges::for_each(last_lines_, append);
  return text;
}

std::string CommandOutput::short_quote() const {
  constexpr std::ptrdiff_t lines_before_error = 2;  // the place and the code
  constexpr auto most = static_cast<std::ptrdiff_t>(short_lines_max);
  const std::uint64_t omitted = line_count_ - last_lines_.size();
  std::vector<std::string> lines = failure_lines_;
  const std::uint64_t known = lines.empty() ? 0 : failure_number_ - 1 + lines.size();
  lines.insert(
      lines.end(),
      last_lines_.begin() + static_cast<std::ptrdiff_t>(std::max(known, omitted) - omitted),
      last_lines_.end());
  std::erase_if(lines, is_decoration);
  if (failure_lines_.empty() || (failure_number_ > omitted && lines.size() < short_lines_max)) {
    lines.assign(last_lines_.begin(), last_lines_.end());
    std::erase_if(lines, is_decoration);
    const bool is_cut = omitted > 0 || std::ssize(lines) > most;
    lines.erase(lines.begin(), lines.end() - std::min(most, std::ssize(lines)));
    if (is_cut && !lines.empty()) lines.insert(lines.begin(), "...");
  } else {
    const auto error = std::find_if(lines.begin() + 1, lines.end(), [](const std::string& line) {
      return rank_as_failure(trim(line)) == 1;
    });
    if (error != lines.end() && error - lines.begin() >= most - 1) {
      lines.insert(lines.erase(lines.begin() + 1, error - lines_before_error), "...");
    }
    lines.resize(std::min(lines.size(), short_lines_max));
  }
  std::string text;
  for (const std::string& line : lines) text.append("\n    ").append(line);
  return text;
}

}  // namespace bruit::workbench
