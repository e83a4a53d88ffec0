// items_of: what an ordered collection holds, whichever it is. Jepsen prints some as lists and some
// as vectors.
#pragma once

#include <utility>
#include <vector>

#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

// Of a list or a vector; null for anything else.
inline const std::vector<Edn>* items_of(const Edn& edn) {
  if (const auto* vector = edn.get_if<EdnVector>()) return &vector->items;
  if (const auto* list = edn.get_if<EdnList>()) return &list->items;
  return nullptr;
}

// The same, and also of a set.
inline const std::vector<Edn>* members_of(const Edn& edn) {
  const auto* set = edn.get_if<EdnSet>();
  return set == nullptr ? items_of(edn) : &set->items;
}

// The value with a vector in place of each list, since Clojure considers the two equal.
// NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth.
inline Edn without_lists(Edn value) {
  if (auto* list = value.get_if<EdnList>()) value = Edn(EdnVector{std::move(list->items)});
  if (auto* vector = value.get_if<EdnVector>()) {
    for (Edn& item : vector->items) item = without_lists(std::move(item));
  } else if (auto* set = value.get_if<EdnSet>()) {
    for (Edn& item : set->items) item = without_lists(std::move(item));
  } else if (auto* map = value.get_if<EdnMap>()) {
    for (EdnEntry& entry : map->entries) entry.value = without_lists(std::move(entry.value));
  }
  return value;
}

}  // namespace bruit::workbench
