#include "bruit/workbench/runs/test_outcome.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/check/reasons.h"
#include "bruit/workbench/history/edn_items.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/nodes/processes/log_traceback.h"
#include "bruit/workbench/trace/load_log.h"
#include "bruit/workbench/workloads/workloads.h"

namespace bruit::workbench {
namespace {

namespace fs = std::filesystem;

// results.edn of the run in `folder`; nil if there is none.
Edn results_in(const fs::path& folder) {
  std::ifstream in(folder / "results.edn", std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(in), {}};
  try {
    return parse_edn(text);
  } catch (const EdnError&) {
    return {};
  }
}

// Empty if the history cannot be read, as on a full disk. The test has failed all the same.
History history_in(const fs::path& folder) {
  try {
    return read_history_file(folder / "history.edn");
  } catch (const HistoryError&) {
    return {};
  }
}

std::optional<Duration> first_success_in(const History& history) {
  const auto found = std::ranges::find(history.ops, OpType::ok, &Op::type);
  return found == history.ops.end() ? std::nullopt : std::optional(found->time);
}

// What a client never got may only look lost. Returns a further line for the reason, or nothing.
std::string describe_timeouts(const History& history) {
  std::uint64_t count = 0;
  const Op* last = nullptr;
  for (const Op& op : history.ops) {
    const auto* const text = op.error.get_if<std::string>();
    if (op.error == Edn::keyword("net-timeout") ||
        (text != nullptr && text->ends_with("timeout"))) {
      ++count;
      last = &op;
    }
  }
  if (last == nullptr) return {};
  return fmt::format("\n{} timed out without a reply; the last was a `{}` {}",
                     count_of(count, "operation"), last->f, at_time(last->time));
}

bool is_invalid(const Edn& results, std::string_view part) {
  const Edn* const valid = results.at(part, "valid?");
  return valid != nullptr && *valid == Edn(false);
}

// 0 if it is not there.
std::int64_t count_at(const Edn* count) {
  const auto* const number = count == nullptr ? nullptr : count->get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

// Empty if it is not there.
std::span<const Edn> items_at(const Edn& results, std::string_view part, std::string_view list) {
  const Edn* const found = results.at(part, list);
  const auto* const items = found == nullptr ? nullptr : items_of(*found);
  return items == nullptr ? std::span<const Edn>() : *items;
}

bool judged_nothing_in(const Edn& results) {
  const Edn* const workload = results.at("workload");
  return workload != nullptr && judged_nothing(*workload);
}

// The checker of echo counts who got no answer as one who got a wrong one. A node that the test
// froze or killed could not answer.
bool only_lacks_answers(const Edn& results) {
  const auto errors = items_at(results, "workload", "errors");
  return !errors.empty() &&
         std::cmp_less_equal(errors.size(), count_at(results.at("stats", "info-count")));
}

// Nothing is against it but that no operation of some kind succeeded, of so few that it may be
// chance: the others were judged. A swap in lin-kv mostly fails, for example.
bool only_lacks_luck(const Edn& results) {
  const auto reasons = items_at(results, "verdict", "why");
  return !reasons.empty() && count_at(results.at("stats", "ok-count")) > 0 &&
         std::all_of(reasons.begin(), reasons.end(), [](const Edn& reason) {
           const auto* const text = reason.get_if<std::string>();
           return text != nullptr && may_be_chance(*text);
         });
}

// Under faults, a correct node may fail every operation of one kind, such as cas.
bool only_lacks_successes(const Edn& results, const HuntCase& test) {
  const Edn* const valid = results.at("workload", "valid?");
  return !test.scenario.faults.empty() && valid != nullptr && *valid == Edn(true) &&
         count_at(results.at("stats", "ok-count")) > 0 && results.at("early-end") == nullptr;
}

// What is wrong with a history, as far as its checker tells kinds apart. A cycle of transactions is
// one whatever it is made of, since that hangs on who else was there. `is_wrong`: by its workload.
std::set<std::string> all_mistakes_in(const Edn& results, bool is_wrong) {
  if (is_invalid(results, "early-end")) return {"early end"};
  std::set<std::string> mistakes;
  if (is_wrong) {
    for (const std::string& name : mistakes_in(*results.at("workload"))) {
      const bool is_cycle = name.starts_with("G0") || name.starts_with("G1c") ||
                            name.starts_with("G2") || name.starts_with("G-");
      mistakes.insert(is_cycle ? "cycle" : name);
    }
    if (mistakes.empty()) mistakes.insert("wrong history");
  }
  if (is_invalid(results, "availability")) mistakes.insert("unavailable");
  if (!is_invalid(results, "warnings")) return mistakes;
  for (const Edn& warning : items_at(results, "warnings", "list")) {
    const Edn* const kind = warning.at("kind");
    const auto* const name = kind == nullptr ? nullptr : kind->get_if<EdnKeyword>();
    if (name != nullptr) mistakes.insert(name->name);
  }
  return mistakes;
}

std::map<std::string, std::string> warnings_in(const Edn& results) {
  std::map<std::string, std::string> warnings;
  for (const Edn& warning : items_at(results, "warnings", "list")) {
    const Edn* const kind = warning.at("kind");
    const Edn* const what = warning.at("what");
    const Edn* const is_breach = warning.at("breach?");
    if (kind == nullptr || what == nullptr || is_breach == nullptr) continue;
    const auto* const name = kind->get_if<EdnKeyword>();
    const auto* const text = what->get_if<std::string>();
    if (name != nullptr && text != nullptr && *is_breach == Edn(true)) {
      warnings.emplace(name->name, *text);
    }
  }
  return warnings;
}

// {"gossip" {:sent 24, :cut 2}, ..}
MessageFates fates_in(const Edn& results) {
  MessageFates fates;
  const Edn* const types = results.at("message-types");
  const auto* const map = types == nullptr ? nullptr : types->get_if<EdnMap>();
  if (map == nullptr) return fates;
  for (const auto& [type, counts] : map->entries) {
    const auto* const name = type.get_if<std::string>();
    if (name == nullptr) continue;
    FateCount& found = fates[*name];
    found.sent = static_cast<std::uint64_t>(count_at(counts.at("sent")));
    for (const Fate fate : all_fates) {
      found.met[static_cast<std::size_t>(fate)] =
          static_cast<std::uint64_t>(count_at(counts.at(to_string(fate))));
    }
  }
  return fates;
}

// Of results that are not valid: what is wrong, and then who and when.
constexpr std::size_t most_sentences = 4;
std::string reason_in(const Edn& results, const std::string& otherwise) {
  std::string reason;
  const auto add = [&](std::string_view list) {
    const auto sentences = items_at(results, "verdict", list);
    for (const Edn& sentence : sentences.first(std::min(sentences.size(), most_sentences))) {
      if (const auto* const text = sentence.get_if<std::string>()) {
        reason += (reason.empty() ? "" : "\n") + *text;
      }
    }
  };
  add("why");
  // With --strict the warnings are what is wrong.
  if (is_invalid(results, "warnings")) add("warnings");
  for (const Edn& note : items_at(results, "verdict", "notes")) {
    const auto* const text = note.get_if<std::string>();
    if (text != nullptr && text->starts_with(traceback_note_start) && !reason.empty()) {
      reason += "\n" + *text;
    }
  }
  if (!reason.empty()) return reason;
  const Edn* const broke = results.at("early-end", "reason");
  const auto* const text = broke == nullptr ? nullptr : broke->get_if<std::string>();
  return text == nullptr ? otherwise : *text;
}

std::string text_at(const Edn* found) {
  const auto* const text = found == nullptr ? nullptr : found->get_if<std::string>();
  return text == nullptr ? std::string() : *text;
}

double seconds_at(const Edn* found) {
  const auto* const number = found == nullptr ? nullptr : found->get_if<double>();
  return number == nullptr ? 0 : *number;
}

// A counter that only grows cannot return to a lower sum.
bool is_sum_too_high(const Edn& results) {
  const auto intervals = items_at(results, "workload", "acceptable");
  const auto* const last = intervals.empty() ? nullptr : items_of(intervals.back());
  if (last == nullptr || last->empty()) return false;
  const auto reads = items_at(results, "workload", "final-reads");
  return std::any_of(reads.begin(), reads.end(),
                     [&](const Edn& sum) { return count_at(&sum) > count_at(&last->back()); });
}

// Slow nodes only lack something at the final reads.
bool rules_out_slowness(const Edn& results, Workload workload,
                        const std::set<std::string>& mistakes) {
  if (workload == Workload::g_counter && is_sum_too_high(results)) return true;
  const std::set<std::string> of_slow_nodes{"wrong history", "unseen", "lost-write", "unavailable"};
  return !std::includes(of_slow_nodes.begin(), of_slow_nodes.end(), mistakes.begin(),
                        mistakes.end());
}

void read_virtual_time(const Edn& results, TestOutcome& outcome) {
  constexpr double wait_worth_leaving = 0.2;  // seconds
  const Edn* const repeatable = results.at("repeatable?");
  outcome.is_repeatable = repeatable != nullptr && *repeatable == Edn(true);
  if (const Edn* const because = results.at("not-repeatable-because")) {
    const auto* const reasons = items_of(*because);
    if (reasons != nullptr && !reasons->empty())
      outcome.why_not_repeatable = text_at(&reasons->back());
  }
  if (const Edn* const shared = results.at("shared-files");
      shared != nullptr && items_of(*shared)) {
    for (const Edn& path : *items_of(*shared)) outcome.shared_files.push_back(text_at(&path));
  }
  if (results.at("needs-real-time?") != nullptr) {
    outcome.why = text_at(results.at("early-end", "reason"));
    outcome.why_real_time = outcome.why.substr(0, outcome.why.find(". "));
  } else if (seconds_at(results.at("waited-in-real-time")) > wait_worth_leaving) {
    outcome.why_real_time = outcome.why_not_repeatable;
  }
}

// Names the first read of lin-kv that missed a key, in a further line for the reason.
std::string describe_empty_read(const History& history) {
  std::map<std::string, Duration> written;   // by key: the first acknowledgement
  std::map<std::int64_t, Duration> invoked;  // by process
  for (const Op& op : history.ops) {
    const Edn value = value_edn(op, history.elements);
    const auto* const pair = items_of(value);
    if (op.process.is_nemesis() || pair == nullptr || pair->size() != 2) continue;
    const std::string key = to_string(pair->front());
    if (op.type == OpType::invoke) invoked[op.process.id] = op.time;
    if (op.type == OpType::ok && op.f != "read") written.emplace(key, op.time);
    const bool is_empty = op.type == OpType::ok
                              ? pair->back().is_nil()
                              : to_string(op.error).starts_with("[:key-does-not-exist");
    if (op.f == "read" && is_empty && written.contains(key) &&
        written[key] <= invoked[op.process.id]) {
      return fmt::format(
          "\nKey {}: the read that ended {} missed a write that was acknowledged {}.", key,
          at_time(op.time), at_time(written[key]));
    }
  }
  return {};
}

// A read that finds no value is a failed operation, which linearizability ignores. So a key that
// has lost all its writes is only a warning in `bruit test`.
void fail_if_key_is_lost(const fs::path& run, const HuntCase& test, TestOutcome& outcome) {
  const auto warning = outcome.warnings.find("empty-read");
  if (warning == outcome.warnings.end()) return;
  outcome.kind = TestOutcome::Kind::failed;
  const History history = history_in(run);
  outcome.why = "a key lost its acknowledged writes, or a read was stale: " + warning->second +
                describe_empty_read(history);
  outcome.mistakes = {"wrong history"};
  outcome.folder = run;
  outcome.needs_strict = outcome.rules_out_slowness = true;
  if (!test.scenario.operations) outcome.load = load_of(history, options_of(test));
}

}  // namespace

TestOutcome outcome_in(const fs::path& run, const HuntCase& test) {
  const Edn results = results_in(run);
  // A test may also be invalid for want of any success. That says nothing about the program.
  const bool broke_off = is_invalid(results, "early-end");
  const bool breached = is_invalid(results, "warnings");  // with --strict
  const bool excused =
      judged_nothing_in(results) || (test.workload == Workload::echo &&
                                     !test.scenario.faults.empty() && only_lacks_answers(results));
  const bool is_wrong = is_invalid(results, "workload") && !excused;
  // Only a hunt within a challenge asks for availability.
  const bool unavailable =
      is_invalid(results, "availability") && count_at(results.at("stats", "count")) > 0;
  // The history of an abandoned test lacks its end, so its checkers prove nothing.
  const bool is_abandoned = results.at("needs-real-time?") != nullptr;
  const bool failed = !is_abandoned && (is_wrong || broke_off || breached || unavailable);
  const Edn* const valid = results.at("valid?");
  const bool is_valid = (valid != nullptr && *valid == Edn(true)) ||
                        (!failed && results.at("doubts") == nullptr &&
                         (only_lacks_luck(results) || only_lacks_successes(results, test)));
  TestOutcome outcome{.kind = is_valid ? TestOutcome::Kind::passed : TestOutcome::Kind::undecided,
                      .why = failed     ? reason_in(results, "the history is invalid")
                             : is_valid ? std::string()
                                        : reason_in(results, "too few operations completed"),
                      .folder = {},
                      .fates = fates_in(results),
                      .warnings = warnings_in(results)};
  // Nodes that did not get as far as the first operation may just be slow to start, so many at
  // once.
  outcome.never_began = broke_off && count_at(results.at("stats", "count")) == 0;
  outcome.waited_for_timers =
      std::chrono::duration<double>(seconds_at(results.at("waited-for-timers")));
  read_virtual_time(results, outcome);
  const bool timed_out = outcome.why.find("did not reply to `") != std::string::npos;
  outcome.broke_at_start = outcome.never_began && (!timed_out || outcome.is_repeatable);
  if (test.is_probe) {
    outcome.first_success = first_success_in(history_in(run));
    return outcome;
  }
  if (!failed && !is_abandoned) fail_if_key_is_lost(run, test, outcome);
  if (!failed || (outcome.never_began && !outcome.broke_at_start)) return outcome;
  if (!outcome.never_began) outcome.kind = TestOutcome::Kind::failed;
  outcome.folder = run;
  outcome.mistakes = all_mistakes_in(results, is_wrong);
  outcome.rules_out_slowness = rules_out_slowness(results, test.workload, outcome.mistakes);
  const History history = history_in(run);
  if (!outcome.rules_out_slowness && has_final_reads(test.workload)) {
    outcome.why += describe_timeouts(history);
  }
  if (!test.scenario.operations) outcome.load = load_of(history, options_of(test));
  return outcome;
}

}  // namespace bruit::workbench
