#include "bruit/workbench/workloads/g_set.h"

#include <string>

namespace bruit::workbench {

Turn GSetRules::next(Random& random, std::span<const std::uint32_t>) {
  return {.operation = listed({random.chance(0.5) ? Verb::read : Verb::add}), .worker = {}};
}

Operation GSetRules::listed(const Invocation& invocation) {
  if (invocation.verb == Verb::read) return final_read();
  const std::uint32_t value = next_value_++;
  return {.f = "add",
          .value = elements_.intern(std::to_string(value)),
          .members = {{"element", value}}};
}

std::variant<OpValue, BadReply> GSetRules::result(const Operation& operation,
                                                  const boost::json::object& body) const {
  if (is_read(operation)) return read_list(body, "value", elements_);
  if (auto bad = find_surplus(body, {})) return *std::move(bad);
  return operation.value;
}

}  // namespace bruit::workbench
