#include "bruit/workbench/verdict/register_reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/shell_word.h"
#include "bruit/workbench/engine/results.h"

namespace bruit::workbench {
namespace {

// The failed write whose value the reply shows, if the checker found one.
std::string blame_failed_write(const Edn& linearizable, const Speakers& speakers) {
  const Edn* const write = linearizable.at("failed-write");
  if (write == nullptr) return {};
  const Edn* const error = write->at("error");
  const std::string failure =
      fmt::format("a failed {}, by {} (index {}{})", write->at("f")->get_if<EdnKeyword>()->name,
                  speakers.name(Process{*write->at("process")->get_if<std::int64_t>()}),
                  to_string(*write->at("index")),
                  error == nullptr ? "" : ", error " + excerpt(to_string(*error)));
  if (linearizable.at("may-be-stale?") != nullptr) {
    return fmt::format(" Either that value is stale, or it belongs to {}.", failure);
  }
  return fmt::format(
      " That value belongs to {}. {}", failure,
      speakers.are_nodes()
          ? "If an operation may have taken effect, reply with an indefinite error, such as "
            "timeout (0) or crash (13)."
          : "Record an operation that may have taken effect as :info, not as :fail.");
}

// Who gave the answer that does not fit, and when; and whether it was another node than before.
std::string witness_of(const Edn& linearizable, const Speakers& speakers, bool needs_advice) {
  const auto number = [&](const char* op, const char* field) {
    const Edn* const found = linearizable.at(op, field);
    const auto* value = found == nullptr ? nullptr : found->get_if<std::int64_t>();
    return value == nullptr ? std::nullopt : std::optional(*value);
  };
  const auto process = number("op", "process");
  const auto time = number("op", "time");
  if (!process || !time) return {};
  const std::string who = speakers.name(Process{*process});
  std::string text = fmt::format(" The reply came from {} {}.", who, at_time(Duration(*time)));
  const auto before = number("previous-ok", "process");
  if (const std::string blame = blame_failed_write(linearizable, speakers); !blame.empty()) {
    text += blame;
  } else if (before && speakers.are_nodes() && speakers.name(Process{*before}) != who) {
    text += fmt::format(
        " The previous reply came from {}. Check that writes are replicated before they are "
        "acknowledged.",
        speakers.name(Process{*before}));
  } else if (needs_advice) {
    text += " Check that each operation acts atomically on the latest value.";
  }
  return text;
}

}  // namespace

Sentences register_reasons(const Edn& result, const Speakers& speakers) {
  const Edn* const results = result.at("results");
  const auto* keys = results == nullptr ? nullptr : results->get_if<EdnMap>();
  if (keys == nullptr) return {};
  std::vector<const Edn*> wrong;
  std::vector<const Edn*> unknown;
  for (const EdnEntry& key : keys->entries) {
    const Validity validity = validity_of(key.value);
    if (validity == Validity::valid) continue;
    (validity == Validity::invalid ? wrong : unknown).push_back(key.value.at("linearizable"));
  }
  const auto are = [&](const std::vector<const Edn*>& some) {
    return keys->entries.size() == 1
               ? "the key is"
               : fmt::format("{} of {} keys {}", some.size(), keys->entries.size(),
                             some.size() == 1 ? "is" : "are");
  };
  const auto text_of = [](const Edn& linearizable, const char* field) {
    return *linearizable.at(field)->get_if<std::string>();
  };
  const Edn* const initial = result.at("valid-with-initial-value");
  Sentences sentences;
  if (!wrong.empty()) {
    constexpr std::size_t examples_max = 2;
    sentences.push_back(capitalised(fmt::format(
        "{} not linearizable: no order of the operations explains the results.", are(wrong))));
    for (const Edn* const key : std::span(wrong).first(std::min(examples_max, wrong.size()))) {
      sentences.push_back(fmt::format("{}.{}", capitalised(text_of(*key, "why")),
                                      witness_of(*key, speakers, initial == nullptr)));
    }
  }
  if (initial != nullptr) {
    const std::string value = to_string(*initial);
    sentences.push_back(fmt::format(
        "The history is linearizable if the initial value is {}. If the test created {} with that "
        "value, pass --initial-value {}.",
        value, keys->entries.size() == 1 ? "the register" : "each register",
        word_for_shell(value)));
  }
  if (!unknown.empty()) {
    sentences.push_back(fmt::format("It is unknown whether {} linearizable. The search {}.",
                                    are(unknown), text_of(*unknown.front(), "error")));
  }
  return sentences;
}

}  // namespace bruit::workbench
