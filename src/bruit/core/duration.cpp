#include "bruit/core/duration.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <utility>

namespace bruit::core {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t factor;  // nanoseconds or bytes
};

// Longest first, so that format_duration() finds the largest that fits.
constexpr std::array time_units{Unit{"d", 86'400'000'000'000},
                                Unit{"h", 3'600'000'000'000},
                                Unit{"min", 60'000'000'000},
                                Unit{"s", 1'000'000'000},
                                Unit{"ms", 1'000'000},
                                Unit{"us", 1'000},
                                Unit{"ns", 1}};

constexpr auto time_unit_aliases =
    std::to_array<std::pair<std::string_view, std::string_view>>({{"\xC2\xB5s", "us"},
                                                                  {"\xCE\xBCs", "us"},
                                                                  {"msec", "ms"},
                                                                  {"millisecond", "ms"},
                                                                  {"milliseconds", "ms"},
                                                                  {"sec", "s"},
                                                                  {"secs", "s"},
                                                                  {"second", "s"},
                                                                  {"seconds", "s"},
                                                                  {"m", "min"},
                                                                  {"mins", "min"},
                                                                  {"minute", "min"},
                                                                  {"minutes", "min"},
                                                                  {"hr", "h"},
                                                                  {"hrs", "h"},
                                                                  {"hour", "h"},
                                                                  {"hours", "h"},
                                                                  {"day", "d"},
                                                                  {"days", "d"}});

// "K", "M" and "G" are missing, because programs disagree on their meaning.
constexpr std::array size_units{Unit{"", 1},
                                Unit{"b", 1},
                                Unit{"kb", 1'000},
                                Unit{"mb", 1'000'000},
                                Unit{"gb", 1'000'000'000},
                                Unit{"tb", 1'000'000'000'000},
                                Unit{"kib", std::int64_t{1} << 10},
                                Unit{"mib", std::int64_t{1} << 20},
                                Unit{"gib", std::int64_t{1} << 30},
                                Unit{"tib", std::int64_t{1} << 40}};

constexpr std::string_view number_characters = "0123456789.";
constexpr std::int64_t quantity_max = std::numeric_limits<std::int64_t>::max();

const Unit* find_unit(std::span<const Unit> units, std::string_view name) {
  const auto found = std::ranges::find(units, name, &Unit::name);
  return found == units.end() ? nullptr : &*found;
}

std::string lower_case_without_blanks(std::string_view text) {
  std::string result;
  for (const char letter : text) {
    if (std::string_view(" \t\r\n").find(letter) != std::string_view::npos) continue;
    result += letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  }
  return result;
}

// Removes and returns the text before `end`, which may be npos.
std::string_view take_until(std::string_view& text, std::size_t end) {
  const std::string_view taken = text.substr(0, end);
  text.remove_prefix(taken.size());
  return taken;
}

struct Decimal {
  std::string_view whole;
  std::string_view fraction;
};

// `number` has only digits and points. Returns nothing unless it has a digit and at most one point.
std::optional<Decimal> split_decimal(std::string_view number) {
  const std::string_view whole = take_until(number, number.find('.'));
  const std::string_view fraction = number.substr(number.empty() ? 0 : 1);
  const bool has_digit = !whole.empty() || !fraction.empty();
  if (!has_digit || fraction.find('.') != std::string_view::npos) return std::nullopt;
  return Decimal{whole, fraction};
}

struct Product {
  std::int64_t floor = 0;
  bool is_exact = true;
};

// Returns nothing if the product exceeds quantity_max.
std::optional<Product> multiply(const Decimal& number, std::int64_t factor) {
  Product product;
  for (auto digit = number.fraction.rbegin(); digit != number.fraction.rend(); ++digit) {
    const std::int64_t tenfold = (*digit - '0') * factor + product.floor;
    product = {tenfold / 10, product.is_exact && tenfold % 10 == 0};
  }
  std::int64_t whole = 0;
  for (const char digit : number.whole) {
    if (whole > (quantity_max - (digit - '0')) / 10) return std::nullopt;
    whole = whole * 10 + (digit - '0');
  }
  if (whole > (quantity_max - product.floor) / factor) return std::nullopt;
  product.floor += whole * factor;
  return product;
}

[[noreturn]] void bad_duration(std::string_view text, std::string_view why) {
  std::string message = "\"";
  message.append(text).append("\" is not a duration: ").append(why);
  throw std::invalid_argument(message +
                              "; expected a number and a unit, such as 200ms, 1.5s or 2min");
}

[[noreturn]] void bad_size(std::string_view text, std::string_view why) {
  std::string message = "\"";
  message.append(text).append("\" is not a valid size: ").append(why);
  throw std::invalid_argument(message + "; expected a size such as 4096, 64kB or 1.5MiB");
}

}  // namespace

std::string_view standard_time_unit(std::string_view word) {
  const std::string lower = lower_case_without_blanks(word);
  if (const Unit* unit = find_unit(time_units, lower)) return unit->name;
  for (const auto& [alias, name] : time_unit_aliases) {
    if (alias == lower) return name;
  }
  return {};
}

std::chrono::nanoseconds parse_duration(std::string_view text, std::string_view bare_unit) {
  const std::string plain = lower_case_without_blanks(text);
  std::string_view rest = plain;
  std::int64_t total = 0;
  const Unit* previous = nullptr;
  do {
    const std::string_view digits = take_until(rest, rest.find_first_not_of(number_characters));
    std::string_view word = take_until(rest, rest.find_first_of(number_characters));
    if (digits.empty()) bad_duration(text, "it does not begin with a number");
    const auto number = split_decimal(digits);
    if (!number || digits.ends_with('.')) {
      bad_duration(text, "it may have only one decimal point, between digits");
    }
    if (word.empty() && previous == nullptr) {
      if (digits.find_first_not_of("0.") == std::string_view::npos) return {};
      word = bare_unit;
    }
    if (word.empty()) bad_duration(text, "the unit is missing");
    const Unit* unit = find_unit(time_units, standard_time_unit(word));
    if (unit == nullptr) bad_duration(text, "the units are ns, us, ms, s, min, h and d");
    if (previous != nullptr && unit->factor >= previous->factor) {
      bad_duration(text, "each unit must be shorter than the one before it");
    }
    previous = unit;
    const auto part = multiply(*number, unit->factor);
    if (!part || part->floor > quantity_max - total) bad_duration(text, "it is too long");
    if (!part->is_exact) bad_duration(text, "it is finer than a nanosecond");
    total += part->floor;
  } while (!rest.empty());
  return std::chrono::nanoseconds(total);
}

std::string format_duration(std::chrono::nanoseconds duration) {
  const std::int64_t count = duration.count();
  if (count == 0) return "0s";
  // Hours and minutes only if they are whole: nobody reads 1.525h.
  // Days are left out, because stored reports and schedules have hours.
  const auto unit =
      std::find_if(time_units.begin() + 1, time_units.end(), [&](const Unit& candidate) {
        return count % candidate.factor == 0 ||
               (candidate.factor <= 1'000'000'000 && count / candidate.factor != 0);
      });
  std::string text = std::to_string(count / unit->factor);
  std::int64_t rest = count % unit->factor;
  if (rest != 0) text += '.';
  for (std::int64_t place = unit->factor / 10; rest != 0; place /= 10) {
    text += static_cast<char>('0' + rest / place);
    rest %= place;
  }
  return text.append(unit->name);
}

std::size_t parse_size(std::string_view text) {
  const std::string plain = lower_case_without_blanks(text);
  std::string_view rest = plain;
  const auto number = split_decimal(take_until(rest, rest.find_first_not_of(number_characters)));
  if (!number) bad_size(text, "it does not begin with a number");
  const Unit* unit = find_unit(size_units, rest);
  if (unit == nullptr) bad_size(text, "the units are B, kB, MB, GB, TB, KiB, MiB, GiB and TiB");
  const auto bytes = multiply(*number, unit->factor);
  if (!bytes || std::cmp_greater(bytes->floor, std::numeric_limits<std::size_t>::max() / 4 + 1)) {
    bad_size(text, "it is too large");
  }
  return static_cast<std::size_t>(bytes->floor);
}

}  // namespace bruit::core
