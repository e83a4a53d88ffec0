#include "bruit/checkers/objects/mutex.h"

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/shape/calls.h"

namespace bruit::workbench::jepsen {
namespace {

constexpr std::uint32_t unlocked = 0;
constexpr std::uint32_t locked = 1;

std::string describe_conflict(const KeyResult& swaps, const Counterexample& found,
                              const History& history) {
  const RegisterOperation& failed = swaps.operations[found.operation];
  const bool acquires = failed.written == locked;
  std::string text =
      fmt::format("{} {} the mutex, but it was {} at that time", who(history.ops[failed.completed]),
                  acquires ? "acquired" : "released", acquires ? "held" : "free");
  for (const LinearizedPrefix& prefix : found.prefixes) {
    if (prefix.value != failed.written || prefix.last.empty()) continue;
    const RegisterOperation& last = swaps.operations[prefix.last.back()];
    const Op& entry =
        history.ops[last.completed == RegisterOperation::never ? last.invoked : last.completed];
    return fmt::format("{}: {} had {} it", text, who(entry), acquires ? "acquired" : "released");
  }
  return text;
}

}  // namespace

CheckResult check_mutex(const History& history) {
  CheckResult result;
  KeyResult& swaps = result.pictures.linearizations.keys.emplace_back();
  swaps.values = {Edn::keyword("unlocked"), Edn::keyword("locked")};
  for (const Call& call : calls_of(history, {"acquire", "release"})) {
    if (call.outcome == OpType::fail) continue;
    const bool acquires = history.ops[call.invoked].f == "acquire";
    swaps.operations.push_back({.kind = RegisterOperation::Kind::cas,
                                .expected = acquires ? unlocked : locked,
                                .written = acquires ? locked : unlocked,
                                .invoked = call.invoked,
                                .completed = call.outcome == OpType::ok && call.completed
                                                 ? *call.completed
                                                 : RegisterOperation::never});
  }
  swaps.result = check_register(swaps.operations);
  result.validity = swaps.result.validity;
  result.map = to_edn(swaps, history);
  if (swaps.result.counterexample) {
    const std::string why = describe_conflict(swaps, *swaps.result.counterexample, history);
    result.map.get_if<EdnMap>()->set("why", why);
    result.note_proof(rejected_reply(swaps, history).index);
    result.reasons = {
        "The mutex is not linearizable: no order of the operations explains the results.",
        capitalised(why) + "."};
  } else if (result.validity == Validity::unknown) {
    result.reasons = {fmt::format("It is unknown whether the mutex is linearizable. The search {}.",
                                  describe_limit(swaps.result.limit))};
  }
  return result;
}

}  // namespace bruit::workbench::jepsen
