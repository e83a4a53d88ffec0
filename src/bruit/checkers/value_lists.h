// Lists of values in the results and the sentences of a checker.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn.h"

namespace bruit::workbench::jepsen {

// "3, 5, 8 and 12 more"
inline std::string enumerate_values(const std::vector<Edn>& values) {
  std::vector<std::string> texts;
  texts.reserve(values.size());
  for (const Edn& value : values) texts.push_back(to_string(value));
  return enumerate(texts);
}

// Sets :NAME-count and :NAME.
inline void set_values(EdnMap& map, std::string_view name, const std::vector<Edn>& values) {
  map.set(std::string(name) + "-count", values.size());
  map.set(name, Edn::list(values));
}

}  // namespace bruit::workbench::jepsen
