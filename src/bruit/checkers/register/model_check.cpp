#include "bruit/checkers/register/model_check.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "bruit/checkers/register/register_depth_first.h"

namespace bruit::workbench {
namespace {

// Replays an order, and numbers the values after its last steps. Values may grow with each step, so
// to keep them all would take quadratic memory.
KeyResult::Order replay(const Model& model, const std::vector<std::size_t>& operations,
                        KeyResult& object) {
  constexpr std::size_t steps_max = 300;
  KeyResult::Order order{.steps_before =
                             operations.size() - std::min(operations.size(), steps_max)};
  Edn value = object.values.front();
  const auto number_value = [&] {
    if (value != object.values.back()) object.values.push_back(value);
    return static_cast<std::uint32_t>(object.values.size() - 1);
  };
  for (std::size_t i = 0; i < order.steps_before; ++i)
    model.apply(value, object.operations[operations[i]]);
  order.initial = order.found = number_value();
  for (std::size_t i = order.steps_before; i < operations.size(); ++i) {
    model.apply(value, object.operations[operations[i]]);
    order.found = number_value();
    order.steps.push_back({operations[i], order.found});
  }
  return order;
}

}  // namespace

CheckResult check_model(Model& model, KeyResult object, const History& history,
                        std::uint64_t work_max) {
  object.result = search_depth_first(object.operations, work_max, nullptr, &model);
  object.result.is_depth_first = true;
  CheckResult result{.validity = object.result.validity};
  if (auto& found = object.result.counterexample) {
    found->possible.clear();
    for (const std::vector<std::size_t>& operations : std::exchange(found->orders, {})) {
      KeyResult::Order order = replay(model, operations, object);
      const auto is_same = [&](std::uint32_t other) {
        return object.values[other] == object.values[order.found];
      };
      if (std::ranges::any_of(found->possible, is_same)) continue;
      found->possible.push_back(order.found);
      object.orders.push_back(std::move(order));
    }
    result.note_proof(rejected_reply(object, history).index);
  }
  result.map = to_edn(object, history);
  result.pictures.linearizations.keys.push_back(std::move(object));
  return result;
}

}  // namespace bruit::workbench
