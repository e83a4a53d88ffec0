// The value type: construction, look-up and the total order.
#include "bruit/checkers/history/edn.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace bruit::workbench {
namespace {

// Where a kind of value stands in the order. Numbers of all three kinds share a place.
int rank(const Edn::Data& data) {
  constexpr std::array<int, std::variant_size_v<Edn::Data>> ranks = {0, 1, 2, 2, 2, 3,  4,
                                                                     5, 6, 7, 8, 9, 10, 11};
  return ranks[data.index()];
}

std::strong_ordering compare_integer_with_double(std::int64_t integer, double real) {
  constexpr double two_to_63 = 9223372036854775808.0;
  if (std::isnan(real) || real >= two_to_63) return std::strong_ordering::less;
  if (real < -two_to_63) return std::strong_ordering::greater;
  const double whole = std::trunc(real);
  const auto by_whole = integer <=> static_cast<std::int64_t>(whole);
  if (by_whole != 0) return by_whole;
  return real < whole ? std::strong_ordering::greater : std::strong_ordering::less;
}

std::strong_ordering compare_numbers(const Edn::Data& a, const Edn::Data& b) {
  const auto* const exact_a = std::get_if<EdnExactNumber>(&a);
  const auto* const exact_b = std::get_if<EdnExactNumber>(&b);
  if (exact_a != nullptr && exact_b != nullptr) return exact_a->text <=> exact_b->text;
  if (exact_a != nullptr) return std::strong_ordering::greater;
  if (exact_b != nullptr) return std::strong_ordering::less;
  const auto* const integer_a = std::get_if<std::int64_t>(&a);
  const auto* const integer_b = std::get_if<std::int64_t>(&b);
  if (integer_a != nullptr && integer_b != nullptr) return *integer_a <=> *integer_b;
  if (integer_a != nullptr) return compare_integer_with_double(*integer_a, std::get<double>(b));
  if (integer_b != nullptr) {
    return 0 <=> compare_integer_with_double(*integer_b, std::get<double>(a));
  }
  return std::strong_order(std::get<double>(a), std::get<double>(b));
}

std::strong_ordering compare_sequences(std::span<const Edn> a, std::span<const Edn> b) {
  // LLVM's library has std::lexicographical_compare_three_way since version 17.
  // Each pair is compared once: twice would double the work at every level of nesting.
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
    if (const auto order = a[i] <=> b[i]; order != 0) return order;
  }
  return a.size() <=> b.size();
}

}  // namespace

const Edn* EdnMap::find_key(const Edn& key) const {
  const auto found = std::find_if(entries.begin(), entries.end(),
                                  [&](const EdnEntry& entry) { return entry.key == key; });
  return found == entries.end() ? nullptr : &found->value;
}

const Edn* EdnMap::find(std::string_view name) const {
  const auto found = std::find_if(entries.begin(), entries.end(), [&](const EdnEntry& entry) {
    return entry.key.is_keyword(name);
  });
  return found == entries.end() ? nullptr : &found->value;
}

void EdnMap::set(std::string_view name, Edn value) {
  const auto found = std::find_if(entries.begin(), entries.end(), [&](const EdnEntry& entry) {
    return entry.key.is_keyword(name);
  });
  if (found != entries.end()) {
    found->value = std::move(value);
  } else {
    entries.push_back({.key = Edn::keyword(name), .value = std::move(value)});
  }
}

Edn::Edn(double value)
    : data_(std::isnan(value) ? std::numeric_limits<double>::quiet_NaN() : value) {}

Edn::Edn(float value) : Edn(static_cast<double>(value)) {
  if (!std::isfinite(value)) return;
  std::array<char, 32> text{};
  const auto [end, error] = std::to_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc()) return;
  double shortest = 0;
  std::from_chars(text.data(), end, shortest);
  data_ = shortest;
}

void Edn::assign_unsigned(std::uint64_t value) {
  if (value > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) {
    data_ = EdnExactNumber{fmt::format("{}N", value)};
  } else {
    data_ = static_cast<std::int64_t>(value);
  }
}

Edn Edn::keyword(std::string_view name) { return EdnKeyword{std::string(name)}; }

Edn Edn::map(std::initializer_list<std::pair<std::string_view, Edn>> entries) {
  EdnMap map;
  map.entries.reserve(entries.size());
  for (const auto& [name, value] : entries) {
    map.entries.push_back({.key = Edn::keyword(name), .value = value});
  }
  return map;
}

Edn Edn::list(std::vector<Edn> items) { return EdnList{std::move(items)}; }

Edn Edn::tagged(std::string_view tag, Edn form) {
  EdnTagged tagged{.tag = std::string(tag), .form = {}};
  tagged.form.push_back(std::move(form));
  return tagged;
}

bool Edn::is_keyword(std::string_view name) const {
  const auto* const keyword = get_if<EdnKeyword>();
  return keyword != nullptr && keyword->name == name;
}

std::string canonical_text(const Edn& value) {
  std::vector<std::string> parts;
  const auto joined = [&](std::string_view open, std::string_view between, char close) {
    return fmt::format("{}{}{}", open, fmt::join(parts, between), close);
  };
  const auto add_items = [&](const std::vector<Edn>& items) {
    for (const Edn& item : items) parts.push_back(canonical_text(item));
  };
  if (const auto* const list = value.get_if<EdnList>()) {
    add_items(list->items);
    return joined("(", " ", ')');
  }
  if (const auto* const vector = value.get_if<EdnVector>()) {
    add_items(vector->items);
    return joined("[", " ", ']');
  }
  if (const auto* const set = value.get_if<EdnSet>()) {
    add_items(set->items);
    std::sort(parts.begin(), parts.end());
    return joined("#{", " ", '}');
  }
  if (const auto* const map = value.get_if<EdnMap>()) {
    for (const EdnEntry& entry : map->entries) {
      parts.push_back(canonical_text(entry.key) + ' ' + canonical_text(entry.value));
    }
    std::sort(parts.begin(), parts.end());
    return joined("{", ", ", '}');
  }
  if (const auto* const tagged = value.get_if<EdnTagged>()) {
    return fmt::format("#{} {}", tagged->tag, canonical_text(tagged->form.front()));
  }
  return to_string(value);
}

std::strong_ordering operator<=>(const Edn& a, const Edn& b) {
  if (const auto order = rank(a.data_) <=> rank(b.data_); order != 0) return order;
  if (rank(a.data_) == 2) return compare_numbers(a.data_, b.data_);
  // Same rank and no number: the same alternative on both sides.
  return std::visit(
      [&]<typename T>(const T& x) -> std::strong_ordering {
        const T& y = *b.get_if<T>();
        if constexpr (std::is_same_v<T, bool> || std::is_same_v<T, std::string>) {
          return x <=> y;
        } else if constexpr (std::is_same_v<T, EdnCharacter>) {
          return x.text <=> y.text;
        } else if constexpr (std::is_same_v<T, EdnSymbol> || std::is_same_v<T, EdnKeyword>) {
          return x.name <=> y.name;
        } else if constexpr (std::is_same_v<T, EdnList> || std::is_same_v<T, EdnVector>) {
          return compare_sequences(x.items, y.items);
        } else if constexpr (std::is_same_v<T, EdnSet>) {
          // Item by item they would have to be sorted, and for that compared: twice the work at
          // each level.
          if (x.items.size() != y.items.size()) return x.items.size() <=> y.items.size();
          return canonical_text(a) <=> canonical_text(b);
        } else if constexpr (std::is_same_v<T, EdnMap>) {
          if (x.entries.size() != y.entries.size()) return x.entries.size() <=> y.entries.size();
          return canonical_text(a) <=> canonical_text(b);
        } else if constexpr (std::is_same_v<T, EdnTagged>) {
          if (const auto order = x.tag <=> y.tag; order != 0) return order;
          return compare_sequences(x.form, y.form);
        } else {
          return std::strong_ordering::equal;  // nil; numbers were compared above
        }
      },
      a.data_);
}

}  // namespace bruit::workbench
