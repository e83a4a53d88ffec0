#include "bruit/checkers/reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/client_error.h"
#include "bruit/checkers/objects/echo.h"
#include "bruit/checkers/objects/unique_ids.h"

namespace bruit::workbench {
namespace {

// What clients gave up on, or were told.
std::string outcome_of(const Op& completion) {
  if (completion.error.is_nil()) {
    return completion.type == OpType::fail ? "received a failure" : "did not learn the outcome";
  }
  if (is_timeout(completion.error)) return "received no reply";
  if (indeterminate_cause(completion.error)) {
    return "received the error " + describe_client_error(completion.error);
  }
  // [:malformed-reply "what is wrong"], [:not-supported "no such thing"]
  const auto* parts = completion.error.get_if<EdnVector>();
  if (parts == nullptr || parts->items.size() != 2)
    return "received " + to_string(completion.error);
  const auto* text = parts->items[1].get_if<std::string>();
  const std::string what = text == nullptr ? to_string(parts->items[1]) : *text;
  if (parts->items[0].is_keyword("malformed-reply")) {
    return "received a reply that violates the protocol: " + what;
  }
  const std::string error = "received the error " + to_string(parts->items[0]).substr(1);
  return what.empty() ? error : error + ": " + what;
}

// An error that correct nodes answer too, as the key or the value is not what the client guessed.
bool may_be_right(const Edn& error) {
  const auto* parts = error.get_if<EdnVector>();
  return parts != nullptr && !parts->items.empty() &&
         (parts->items[0].is_keyword("key-does-not-exist") ||
          parts->items[0].is_keyword("precondition-failed") ||
          parts->items[0].is_keyword("txn-conflict"));
}

}  // namespace

Sentences unique_ids_reasons(const CheckResult& checked, const History& history,
                             const Speakers& speakers) {
  if (checked.validity == Validity::valid) return {};
  const UniqueIdsResult result = check_unique_ids(history);
  const auto most =
      std::max_element(result.duplicated.begin(), result.duplicated.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  Sentences sentences{fmt::format("{} returned more than once in {} replies.",
                                  result.duplicated_count == 1
                                      ? "1 ID was"
                                      : fmt::format("{} IDs were", result.duplicated_count),
                                  result.acknowledged_count)};
  constexpr std::size_t givers_max = 4;
  std::vector<std::string> givers;
  std::map<std::int64_t, std::size_t> by_speaker;
  std::map<std::int64_t, std::size_t> answers;  // of each speaker, so far
  std::set<std::size_t> places;                 // of the id among the answers of who gave it
  std::set<std::int64_t> retired;               // processes that went on as others
  Duration first_given{};
  Duration last_given{};
  for (const Op& op : history.ops) {
    if (op.f != "generate" || op.process.is_nemesis()) continue;
    if (op.type == OpType::info) retired.insert(op.process.id);
    if (op.type != OpType::ok) continue;
    const std::size_t place = answers[speakers.number_of(op.process)]++;
    if (op.edn() != most->first) continue;
    places.insert(place);
    if (givers.empty()) first_given = op.time;
    last_given = op.time;
    ++by_speaker[speakers.number_of(op.process)];
    // The others are only counted.
    givers.push_back(givers.size() > givers_max
                         ? std::string()
                         : fmt::format("{} {}", speakers.name(op.process), speakers.when(op)));
  }
  sentences.push_back(fmt::format("ID {} was returned {} times: by {}.", to_string(most->first),
                                  most->second, enumerate(givers, givers_max)));
  if (by_speaker.size() == 1) {
    sentences.push_back(fmt::format("{} returned it each time, so that node repeats its own IDs.",
                                    speakers.name(by_speaker.begin()->first)));
    return sentences;
  }
  // Of processes two may have asked the same node.
  const bool each_once = std::all_of(by_speaker.begin(), by_speaker.end(), [&](const auto& entry) {
    return entry.second == 1 && (speakers.are_nodes() || !retired.contains(entry.first));
  });
  // How many answers are more than there are ids; a few of many are chance.
  const bool most_repeat = 4 * result.duplicated_count > result.acknowledged_count;
  const auto within = last_given - first_given;
  if (each_once && (most_repeat || places.size() == 1)) {
    sentences.emplace_back(
        "The nodes generate the same sequence. Include something unique to the node in each ID, "
        "such as its name.");
  } else if (within < std::chrono::milliseconds(most_repeat ? 1000 : 100)) {
    sentences.push_back(
        fmt::format("The duplicates occurred within {:.0f} ms. If IDs are timestamps, add the "
                    "node's name and a counter.",
                    milliseconds_of(within)));
  } else if (!most_repeat) {
    sentences.emplace_back("Only a few IDs repeat. If IDs are random, use more random bits.");
  }
  return sentences;
}

// Of echo: the request, and how it ended.
Sentences echo_reasons(const CheckResult& checked, const History& history,
                       const Speakers& speakers) {
  if (checked.validity == Validity::valid) return {};
  const auto missing =
      checked.has_only_proofs ? MissingEchoes::are_ignored : MissingEchoes::are_errors;
  const std::size_t wrong = check_echo(history, missing).errors.size();
  std::unordered_map<std::int64_t, const Op*> open;
  std::size_t requests = 0;
  std::string example;
  for (const Op& op : history.ops) {
    if (op.f != "echo" || op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      ++requests;
      open[op.process.id] = &op;
      continue;
    }
    const Op* const invoked = std::exchange(open[op.process.id], nullptr);
    if (invoked == nullptr || !example.empty()) continue;
    if (op.type != OpType::ok && missing == MissingEchoes::are_ignored) continue;
    const Edn& sent = invoked->edn();
    const Edn& received = op.edn();
    const Edn* const echoed = received.at("echo");
    if (echoed != nullptr && *echoed == sent) continue;
    const std::string answer = op.type != OpType::ok ? outcome_of(op)
                               : echoed == nullptr
                                   ? std::string("received a reply without \"echo\"")
                                   : "received " + to_string(*echoed);
    example =
        fmt::format("First example: {} was sent {} {} and the client {}.",
                    speakers.name(op.process), to_string(sent), speakers.when(*invoked), answer);
  }
  // If some ended and none succeeded, that and the first are told of already.
  const OutcomeCounts ended = check_stats(history).all;
  if (wrong == 0 || (ended.ok == 0 && ended.total() > 0)) return {};
  Sentences sentences{fmt::format("{} of {} did not return as {} sent.", wrong,
                                  count_of(requests, "message"),
                                  wrong == 1 ? "it was" : "they were")};
  if (!example.empty()) sentences.push_back(std::move(example));
  return sentences;
}

Sentences abridged_reasons(const CheckResult& checked, const History&, const Speakers&) {
  return checked.paragraphs.summary(reasons_max);
}

bool was_nothing_compared(Workload workload, const History& history) {
  if (workload != Workload::g_counter && workload != Workload::pn_counter) return false;
  return std::none_of(history.ops.begin(), history.ops.end(),
                      [](const Op& op) { return op.final && op.type == OpType::ok; });
}

std::vector<Futility> futile_operations(const StatsResult& result, const History& history,
                                        const Speakers& speakers) {
  std::vector<Futility> futile;
  if (result.validity() == Validity::valid) return futile;
  for (const auto& [f, counts] : result.by_f) {
    if (counts.ok > 0 || StatsResult::may_always_fail(f)) continue;
    const auto is_try = [&](const Op& op) {
      return op.type != OpType::invoke && !op.process.is_nemesis() && op.f == f;
    };
    const auto first = std::find_if(history.ops.begin(), history.ops.end(), is_try);
    // That a key does not exist yet explains no others.
    const auto wrong = std::find_if(first, history.ops.end(), [&](const Op& op) {
      return is_try(op) && !may_be_right(op.error);
    });
    const Op& shown = wrong == history.ops.end() ? *first : *wrong;
    std::string text = fmt::format(
        "No `{}` succeeded in {}. {}: {} {} {}.", f, count_of(counts.total(), "attempt"),
        &shown == &*first ? "First example" : "Example",
        speakers.name(shown.process) + speakers.place(shown),
        speakers.are_nodes() ? "was sent the request, and the client" : "sent the request, and",
        outcome_of(shown));
    const auto tries = std::count_if(history.ops.begin(), history.ops.end(), is_try);
    const auto right = std::count_if(history.ops.begin(), history.ops.end(), [&](const Op& op) {
      return is_try(op) && may_be_right(op.error);
    });
    // Guess: a workload like lin-kv has one success in ten swaps.
    constexpr std::uint64_t few = 30;
    const bool may_be_chance = counts.total() < few && 2 * right > tries;
    futile.push_back(
        {.f = f, .text = std::move(text), .example = shown.index, .may_be_chance = may_be_chance});
  }
  return futile;
}

Sentences reasons_of(const StatsResult& result, const History& history, const Speakers& speakers) {
  Sentences sentences;
  for (Futility& futility : futile_operations(result, history, speakers)) {
    sentences.push_back(std::move(futility.text));
    if (futility.may_be_chance) sentences.back() += fmt::format(" {}", advice_on_chance);
  }
  return sentences;
}

Sentences reasons_of(const AvailabilityResult& result, const AvailabilityGoal& goal) {
  if (result.validity == Validity::valid) return {};
  const auto* fraction = std::get_if<AvailabilityFraction>(&goal);
  // Maelstrom's fraction is in single precision, where 9 of 10 are a little less than 0.9.
  const auto ok = result.ok_fraction.value_or(1);
  if (fraction != nullptr && ok == static_cast<float>(fraction->at_least)) {
    return {
        fmt::format("{:g} % of the operations succeeded, exactly what --availability requires, but "
                    "Maelstrom's single-precision fraction is slightly lower. Use {:g}.",
                    ok * 100, std::floor(fraction->at_least * 1000 - 0.5) / 1000)};
  }
  // Rounded down: 99.99 % must not be read as all.
  const double percent = std::floor(static_cast<double>(ok) * 10000) / 100;
  return {fmt::format(
      "{:g} % of the operations succeeded; --availability requires {}.", percent,
      fraction == nullptr ? std::string("all") : fmt::format("{:g} %", fraction->at_least * 100))};
}

}  // namespace bruit::workbench
