#include "bruit/checkers/register/register_reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/text/shell_word.h"

namespace bruit::workbench {
namespace {

// The failed write whose value the reply shows, if the checker found one.
std::string blame_failed_write(const KeyResult& key, const History& history,
                               const Speakers& speakers) {
  if (!key.failed_write) return {};
  const Op& write = history.ops[*key.failed_write];
  speakers.cite(write);
  const std::string failure = fmt::format(
      "a failed {}, by {} (index {}{})", write.f, speakers.name(write.process), write.index,
      write.error.is_nil() ? "" : ", error " + excerpt(to_string(write.error)));
  if (key.may_be_stale) {
    return fmt::format(" Either that value is stale, or it belongs to {}.", failure);
  }
  return fmt::format(
      " That value belongs to {}. {}", failure,
      speakers.are_nodes()
          ? "If an operation may have taken effect, reply with an indefinite error, such as "
            "timeout (0) or crash (13)."
          : "Record an operation that may have taken effect as :info, not as :fail.");
}

bool has_crash_before(const Op& reply, const History& history) {
  return std::ranges::any_of(history.ops, [&](const Op& op) {
    if (!op.process.is_nemesis() || op.index > reply.index) return false;
    const auto* const fault = op.edn().get_if<std::string>();
    return fault != nullptr && (fault->starts_with("kill ") || fault->starts_with("power-cut "));
  });
}

// The source and the time of the reply that does not fit, and its likely cause.
std::string witness_of(const KeyResult& key, const History& history, const Speakers& speakers,
                       bool needs_advice) {
  const Op& reply = rejected_reply(key, history);
  const std::string source = speakers.name(reply.process);
  std::string text = fmt::format(" The reply came from {} {}.", source, speakers.when(reply));
  const auto previous = previous_success(key);
  const std::string before = previous ? speakers.name(history.ops[*previous].process) : source;
  if (previous) speakers.cite(history.ops[*previous]);
  if (const std::string blame = blame_failed_write(key, history, speakers); !blame.empty()) {
    text += blame;
  } else if (speakers.are_nodes() && before != source) {
    text += fmt::format(" The previous reply came from {}.", before);
    if (speakers.gives_advice()) {
      text +=
          " Check that writes are replicated before they are acknowledged, and that no node "
          "answers a read from outdated state.";
    }
  } else if (needs_advice && speakers.gives_advice()) {
    text += has_crash_before(reply, history)
                ? " A node had crashed before. Check that a write is synced before it is "
                  "acknowledged, and that each operation acts atomically on the latest value."
                : " Check that each operation acts atomically on the latest value.";
  }
  return text;
}

}  // namespace

Sentences register_reasons(const CheckResult& result, const History& history,
                           const Speakers& speakers) {
  const std::vector<KeyResult>& keys = result.pictures.linearizations.keys;
  const std::optional<InitialValue>& initial = result.pictures.linearizations.better_initial;
  std::vector<const KeyResult*> wrong;
  std::vector<const KeyResult*> unknown;
  for (const KeyResult& key : keys) {
    if (key.result.validity == Validity::valid) continue;
    (key.result.validity == Validity::invalid ? wrong : unknown).push_back(&key);
  }
  const auto are = [count = keys.size()](const std::vector<const KeyResult*>& some) {
    return count == 1 ? "the key is"
                      : fmt::format("{} of {} keys {}", some.size(), count,
                                    some.size() == 1 ? "is" : "are");
  };
  Sentences sentences;
  if (!wrong.empty()) {
    constexpr std::size_t examples_max = 2;
    sentences.push_back(capitalised(fmt::format(
        "{} not linearizable: no order of the operations explains the results.", are(wrong))));
    for (const KeyResult* const key :
         std::span(wrong).first(std::min(examples_max, wrong.size()))) {
      sentences.push_back(fmt::format("{}.{}", capitalised(describe_violation(*key)),
                                      witness_of(*key, history, speakers, !initial)));
    }
  }
  if (initial) {
    const std::string value = to_string(initial->value);
    sentences.push_back(fmt::format(
        "{} if the initial value is {}. If the test created {} with that value, pass "
        "--initial-value {}.",
        initial->makes_valid ? "The history is linearizable"
                             : "An operation above fits, though not the whole history,",
        value, keys.size() == 1 ? "the register" : "each register", word_for_shell(value)));
  }
  if (!unknown.empty()) {
    sentences.push_back(fmt::format("It is unknown whether {} linearizable. The search {}.",
                                    are(unknown), describe_limit(unknown.front()->result.limit)));
  }
  return sentences;
}

}  // namespace bruit::workbench
