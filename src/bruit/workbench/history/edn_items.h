// items_of: what an ordered collection holds, whichever it is. Jepsen prints some as lists and some
// as vectors.
#pragma once

#include <vector>

#include "bruit/workbench/history/edn.h"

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

}  // namespace bruit::workbench
