#include "bruit/workbench/record/log_quote.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/text_shapes.h"
#include "bruit/core/fnv.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t shown_log_size_max = 200;
// A word with more values than this is a measurement, even if each looks like a status.
constexpr std::size_t statuses_of_word_max = 5;
constexpr std::size_t status_digits = 3;

// Only the beginning counts, so a line has the same kind when it is quoted.
std::string compared_log_text(std::string_view line) {
  return shown_log_text(line).substr(0, shown_log_size_max);
}

// A long hexadecimal identifier may follow its prefix without a sign between them.
// without_numbers() keeps such words, because it also tells the paths of files apart.
std::uint64_t shape_of_line(std::string_view host, std::string_view text) {
  constexpr std::string_view digits = "0123456789";
  constexpr std::string_view hexadecimal = "0123456789abcdef";
  constexpr std::size_t identifier_size_min = 6;
  std::string line = fmt::format("{} {}", host, text);
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    end = std::min(line.find_first_not_of(hexadecimal, begin), line.size());
    const std::size_t size = end - begin;
    if (size >= identifier_size_min && line.find_first_of(digits, begin) < end) {
      line.replace(begin, size, size, '0');
    }
  }
  return core::fnv1a(without_numbers(line));
}

// By the place of the word. A part of a time, an address or a fraction is no such number.
std::map<std::size_t, std::string> plain_numbers_in(std::string_view text) {
  const auto is_digit = [&](std::size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  const auto joins = [&](std::size_t sign, std::size_t beyond) {
    return is_digit(beyond) && std::string_view(".,:-/").contains(text[sign]);
  };
  std::map<std::size_t, std::string> numbers;
  for (std::size_t begin = 0, end = 0, place = 0; begin < text.size(); begin = ++end, ++place) {
    bool is_number = is_digit(begin);
    for (; end < text.size() && std::isalnum(static_cast<unsigned char>(text[end])) != 0; ++end) {
      is_number = is_number && is_digit(end);
    }
    if (is_number && !joins(begin - 1, begin - 2) && !joins(end, end + 1)) {
      numbers.emplace(place, text.substr(begin, end - begin));
    }
  }
  return numbers;
}

bool is_like_status(const std::string& number) {
  return number.size() == status_digits && number >= "100" && number < "600";
}

}  // namespace

// A long number that was logged only once, as in the banner of a start, is taken for an identifier.
bool LineKinds::has_new_number(const Shape& shape, std::string_view text) {
  return std::ranges::any_of(plain_numbers_in(text), [&](const auto& each) {
    const auto& [place, number] = each;
    const auto known = shape.numbers.find(place);
    if (known == shape.numbers.end() || known->second.contains(number)) return false;
    const std::set<std::string>& values = known->second;
    if (values.size() == 1) return shape.has_repeated || number.size() <= status_digits;
    return values.size() <= statuses_of_word_max && is_like_status(number) &&
           std::ranges::all_of(values, is_like_status);
  });
}

LineKinds::Novelty LineKinds::add(std::string_view host, std::string_view line, Origin origin) {
  constexpr std::size_t shapes_max = 20'000;
  const std::string text = compared_log_text(line);
  const std::uint64_t hash = shape_of_line(host, text);
  const bool is_known = shapes_.contains(hash);
  if (!is_known && shapes_.size() >= shapes_max) return Novelty::unknown;
  Shape& shape = shapes_[hash];
  const bool is_new = !is_known || has_new_number(shape, text);
  shape.has_repeated = is_known;
  for (auto& [place, number] : plain_numbers_in(text)) {
    std::set<std::string>& values = shape.numbers[place];
    if (values.size() <= statuses_of_word_max) values.insert(std::move(number));
  }
  const bool is_again = shape.is_rare && !shape.runs.insert(origin.run).second;
  if (is_again && !origin.precedes_load) shape.is_rare = false;
  if (is_new) return Novelty::unknown;
  return is_again ? Novelty::again : Novelty::known;
}

bool LineKinds::is_rare(std::string_view host, std::string_view line) const {
  const auto shape = shapes_.find(shape_of_line(host, compared_log_text(line)));
  return shape == shapes_.end() || shape->second.is_rare;
}

bool LineKinds::contains(std::string_view host, std::string_view line) const {
  const std::string text = compared_log_text(line);
  const auto shape = shapes_.find(shape_of_line(host, text));
  return shape != shapes_.end() && !has_new_number(shape->second, text);
}

std::string describe_output(std::string_view quote) {
  return quote.empty() ? "Its output is empty." : fmt::format("Its output ends with:{}", quote);
}

std::string shown_log_text(std::string_view line) {
  return excerpt(line.substr(0, shown_log_size_max)) +
         (line.size() > shown_log_size_max ? "..." : "");
}

std::string describe_log(std::span<const QuotedLine> lines, const LineKinds* usual) {
  std::string quote = usual != nullptr
                          ? "The services logged this, which they do not log without faults:"
                          : "The services logged this around the fault:";
  bool has_service_line = false;
  bool is_shown = false;  // the latest line
  for (const auto& [time, host, text, is_again] : lines) {
    if (time.empty() && !host.empty()) {
      if (is_shown) quote += "  [repeated later]";
      continue;
    }
    is_shown =
        usual == nullptr || (!time.empty() && (host.empty() || !usual->contains(host, text) ||
                                               (is_again && usual->is_rare(host, text))));
    if (!is_shown) continue;
    has_service_line = has_service_line || !host.empty();
    const bool is_repeated = usual != nullptr && !host.empty() && usual->contains(host, text);
    quote += time.empty()
                 ? "\n    ..."
                 : fmt::format("\n    {}  {}{}{}", time, host, host.empty() ? "" : ": ", text);
    if (is_repeated) quote += "  [once more]";
  }
  return has_service_line ? quote : std::string();
}

}  // namespace bruit::workbench
