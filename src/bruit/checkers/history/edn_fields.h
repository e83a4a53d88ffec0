// Reads the fields of stored results. A field that is missing (null) or has another type is empty.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/edn_items.h"

namespace bruit::workbench {

inline bool edn_is_true(const Edn* field) { return field != nullptr && *field == Edn(true); }

inline std::int64_t edn_integer(const Edn* field) {
  const auto* const number = field == nullptr ? nullptr : field->get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

// A string, or the name of a keyword.
inline std::string edn_text(const Edn* field) {
  if (field == nullptr) return {};
  if (const auto* const keyword = field->get_if<EdnKeyword>()) return keyword->name;
  const auto* const text = field->get_if<std::string>();
  return text == nullptr ? std::string() : *text;
}

inline std::span<const Edn> edn_items(const Edn* field) {
  const auto* const items = field == nullptr ? nullptr : items_of(*field);
  return items == nullptr ? std::span<const Edn>() : *items;
}

inline std::vector<std::string> edn_texts(const Edn* field) {
  std::vector<std::string> texts;
  for (const Edn& item : edn_items(field)) {
    if (const auto* const text = item.get_if<std::string>()) texts.push_back(*text);
  }
  return texts;
}

}  // namespace bruit::workbench
