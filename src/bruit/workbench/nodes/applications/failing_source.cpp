#include "bruit/workbench/nodes/applications/failing_source.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

bool is_in_library(std::string_view place) {
  constexpr std::array parts{"/lib/python", "site-packages", "dist-packages", "<frozen "};
  return std::ranges::any_of(parts,
                             [&](const char* part) { return place.find(part) < place.size(); });
}

}  // namespace

void FailingSource::add_line(std::string_view line) {
  const std::string_view text = trim(line);
  const bool is_code = std::exchange(awaits_code_, false) && line.starts_with("    ");
  if (text.starts_with("Traceback (most recent")) {
    text_.clear();
  } else if (text.starts_with("File \"")) {
    awaits_code_ = !is_in_library(text);
  } else if (is_code || text.starts_with("#   `") || previous_.ends_with("a falsy value:")) {
    take(text);
  } else if (line.starts_with(">   ")) {
    marked_ = text.substr(1);
  } else if (text.find(".py:") < text.find(' ')) {
    // With --tb=short, the code follows its place.
    awaits_code_ = text.find(": in ") < text.size() && !is_in_library(text);
    if (!marked_.empty() && !is_in_library(text)) take(marked_);
    marked_.clear();
  } else if (const std::size_t bar = text.find(" | ");
             text.starts_with("> ") && text.find_first_not_of("> 0123456789") == bar + 1) {
    take(text.substr(bar + 2));
  } else if (text == "^" && !previous_.empty() && text_.empty()) {
    take(previous_);
  }
  previous_ = text;
}

void FailingSource::take(std::string_view code) {
  constexpr std::size_t size_max = 4096;  // An endless recursion has a thousand frames.
  if (text_.size() < size_max) text_ += excerpt(trim(code)) + "\n";
}

}  // namespace bruit::workbench
