#include "bruit/checkers/model_remark.h"

#include <fmt/format.h>

#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/txn/consistency_model.h"

namespace bruit::workbench {

std::string remark_on_models(std::string_view models) {
  std::vector<std::string> names;
  txn::parse_models(models).for_each([&](txn::Model model) {
    if (txn::prohibited_by({model}).empty()) names.emplace_back(to_string(model));
  });
  if (names.empty()) return {};
  const bool one = names.size() == 1;
  return fmt::format(
      "Nothing that {} {} is checked, as in Maelstrom, so no history violates {}. Use "
      "strict-serializable, which is stronger.",
      enumerate(names, names.size()), one ? "forbids" : "forbid", one ? "it" : "them");
}

}  // namespace bruit::workbench
