#include "bruit/checkers/validity.h"

#include <fmt/format.h>

#include <stdexcept>

namespace bruit::workbench {

Validity validity_of(const Edn& results) {
  const Edn* const valid = results.at("valid?");
  for (const Validity validity : {Validity::valid, Validity::unknown, Validity::invalid}) {
    if (valid != nullptr && *valid == to_edn(validity)) return validity;
  }
  throw std::invalid_argument(
      fmt::format("expected a map with :valid? true, false or :unknown, found {}",
                  valid == nullptr ? "no :valid?" : ":valid? " + to_string(*valid)));
}

}  // namespace bruit::workbench
