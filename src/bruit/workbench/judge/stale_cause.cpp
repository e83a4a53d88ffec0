#include "bruit/workbench/judge/stale_cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/counter/counter.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/workbench/warnings/programs/client_calls.h"

namespace bruit::workbench {
namespace {

// The format of a node's values is unknown, so they are compared by the integers in their text.
// Numbers beyond 32 bits are timestamps or IDs.
std::multiset<std::int64_t> integers_in(std::string_view text) {
  std::multiset<std::int64_t> numbers;
  for (const char* next = text.data(); next != text.data() + text.size();) {
    std::int32_t number = 0;
    const auto [end, error] = std::from_chars(next, text.data() + text.size(), number);
    if (error == std::errc{}) numbers.insert(number);
    next = std::max(end, next + 1);
  }
  return numbers;
}

std::int64_t sum_of_integers(std::string_view text) {
  std::int64_t sum = 0;
  for (const std::int64_t number : integers_in(text)) sum += number;
  return sum;
}

// How much more the node would have counted with the latest value.
std::int64_t hidden_amount(const ReceivedStaleReply& reply) {
  return sum_of_integers(reply.staleness.latest) - sum_of_integers(reply.staleness.seen);
}

// The integers that the latest value has more often than the stale one.
std::set<std::int64_t> hidden_integers(const ReceivedStaleReply& reply) {
  const auto& stale = reply.staleness;
  const auto latest = integers_in(stale.seen.empty() ? reply.key + stale.latest : stale.latest);
  const auto seen = integers_in(stale.seen);
  std::set<std::int64_t> hidden;
  std::set_difference(latest.begin(), latest.end(), seen.begin(), seen.end(),
                      std::inserter(hidden, hidden.end()));
  return hidden;
}

// Adds the :index of every operation that an anomaly quotes.
void collect_quoted_indices(const Edn& anomaly, std::set<std::int64_t>& indices) {
  const Edn* const index = anomaly.at("index");
  if (index != nullptr && index->get_if<std::int64_t>() && anomaly.at("process") != nullptr) {
    indices.insert(*index->get_if<std::int64_t>());
  } else if (const auto* const tagged = anomaly.get_if<EdnTagged>()) {
    collect_quoted_indices(tagged->form.front(), indices);
  } else if (const auto* const map = anomaly.get_if<EdnMap>()) {
    for (const EdnEntry& entry : map->entries) collect_quoted_indices(entry.value, indices);
  }
  for (const Edn& item : parts_of(anomaly)) collect_quoted_indices(item, indices);
}

// An old state cannot contain an aborted, intermediate or repeated write.
bool may_follow_from_old_state(std::string_view anomaly) {
  return anomaly != "G1a" && anomaly != "G1b" && anomaly != "internal" &&
         anomaly != "dirty-update" && anomaly != "precommitted-read" &&
         !anomaly.starts_with("duplicate");
}

struct StaleBlame {
  const ReceivedStaleReply* reply = nullptr;
  std::string use;  // follows the node's name
};

class StaleCauseFinder {
 public:
  StaleCauseFinder(const Engine& engine, std::span<const ReceivedStaleReply> replies)
      : history_(engine.history()),
        workload_(engine.options().load.workload),
        calls_(client_calls_of(history_, cluster_of(engine.options().load))),
        replies_(replies) {}

  std::optional<StaleBlame> of_history(const CheckResult& result) const {
    switch (workload_) {
      case Workload::g_counter:
      case Workload::pn_counter:
        return of_counter();
      case Workload::broadcast:
      case Workload::g_set:
        return of_set(result.set_full->lost);
      case Workload::unique_ids:
      case Workload::application:
        return of_most(repeated_ids());
      case Workload::lin_kv:
        return of_registers(result.pictures.linearizations);
      case Workload::kafka:
      case Workload::txn_list_append:
      case Workload::txn_rw_register:
        return of_anomalies(result);
      case Workload::echo:
        break;
    }
    return std::nullopt;
  }

  std::optional<StaleBlame> of_final_reads() const {
    std::vector<ElementId> lost;
    for (const IncompleteRead& read : find_incomplete_final_reads(history_)) {
      lost.push_back(read.element);
    }
    return lost.empty() ? std::nullopt : of_set(lost);
  }

  // The node passed a stale error on to its client.
  std::optional<StaleBlame> of_failed_calls() const {
    std::vector<Suspects> failures;
    for (const ClientCall& call : calls_) {
      if (!call.is_ok()) failures.push_back({&call});
    }
    return of_most(failures);
  }

 private:
  // The operations of one example of an anomaly.
  using Suspects = std::vector<const ClientCall*>;

  static bool is_current_at_end(const ReceivedStaleReply& reply, const ClientCall& call) {
    return reply.node == call.node && reply.position <= call.completion->index &&
           reply.superseded_at > call.completion->index;
  }

  // A stale reply that arrived during the call, and that no later reply had corrected at its end.
  const ReceivedStaleReply* relied_on_by(const ClientCall& call) const {
    auto next = std::ranges::partition_point(
        replies_, [&](const auto& reply) { return reply.position <= call.invocation->index; });
    for (; next != replies_.end() && next->position <= call.completion->index; ++next) {
      if (is_current_at_end(*next, call)) return &*next;
    }
    return nullptr;
  }

  static StaleBlame blame_call(const ReceivedStaleReply& reply, const ClientCall& call) {
    const std::string operation =
        call.invocation->final
            ? "its final read"
            : fmt::format("a `{}` {}", call.invocation->f, at_time(call.completion->time));
    return {&reply, "relied on it for " + operation};
  }
  static StaleBlame blame_overwrite(const ReceivedStaleReply& reply) {
    return {&reply, "relied on it and overwrote the newer value"};
  }

  // The node acknowledged the call, although its swap failed because of a stale reply.
  std::optional<StaleBlame> of_abandoned(const ClientCall& call) const {
    const ReceivedStaleReply* const reply = call.is_ok() ? relied_on_by(call) : nullptr;
    if (reply == nullptr || !reply->has_failed_swap || reply->is_overwritten) return std::nullopt;
    return StaleBlame{reply,
                      fmt::format("relied on it, and acknowledged a `{}` {} whose cas failed",
                                  call.invocation->f, at_time(call.completion->time))};
  }

  // Another bug may hit an operation that has a stale reply by chance, but not most of the time.
  std::optional<StaleBlame> of_most(std::span<const Suspects> examples) const {
    std::optional<StaleBlame> first;
    std::size_t explained = 0;
    for (const Suspects& suspects : examples) {
      for (const ClientCall* const call : suspects) {
        const ReceivedStaleReply* const reply = relied_on_by(*call);
        if (reply == nullptr) continue;
        if (explained++ == 0) first = blame_call(*reply, *call);
        break;
      }
    }
    return 2 * explained > examples.size() ? first : std::nullopt;
  }

  const ClientCall* call_completed_at(std::int64_t index) const {
    const auto found = std::ranges::partition_point(
        calls_, [&](const auto& call) { return std::cmp_less(call.completion->index, index); });
    return found != calls_.end() && std::cmp_equal(found->completion->index, index) ? &*found
                                                                                    : nullptr;
  }

  std::optional<StaleBlame> of_counter() const {
    const CounterResult result = check_counter(history_);
    std::optional<StaleBlame> first;
    bool are_all_explained = true;
    bool are_all_low = true;
    for (const std::size_t position : result.errors) {
      const ClientCall& read = *call_completed_at(static_cast<std::int64_t>(position));
      const std::int64_t sum = *read.completion->edn().get_if<std::int64_t>();
      const ReceivedStaleReply* const reply = explain_sum(read, sum, result.acceptable);
      if (reply != nullptr && !first) first = blame_call(*reply, read);
      are_all_explained = are_all_explained && reply != nullptr;
      are_all_low = are_all_low && sum < result.acceptable.intervals().back().upper;
    }
    if (are_all_explained) return first;
    // Lost additions cannot raise a counter that only grows.
    return are_all_low || workload_ == Workload::pn_counter ? of_lost_addition() : std::nullopt;
  }

  // Returns one of the stale replies without which the read would have been correct.
  const ReceivedStaleReply* explain_sum(const ClientCall& read, std::int64_t sum,
                                        const IntegerSet& acceptable) const {
    const ReceivedStaleReply* last = nullptr;
    std::int64_t corrected = sum;
    bool is_verbatim = false;
    for (const ReceivedStaleReply& reply : replies_) {
      if (!is_current_at_end(reply, read) || reply.is_overwritten) continue;
      const std::int64_t hidden = hidden_amount(reply);
      if (acceptable.contains(sum + hidden)) return &reply;
      if (hidden != 0) last = &reply;
      corrected += hidden;
      is_verbatim = is_verbatim || reply.staleness.seen == std::to_string(sum);
    }
    if (is_verbatim) return acceptable.contains(corrected) ? last : nullptr;
    // The node may have known a part of the hidden amount, or its values may hold other numbers.
    const bool passes_sum = std::ranges::any_of(acceptable.intervals(), [&](const auto& interval) {
      return std::min(sum, corrected) <= interval.upper &&
             interval.lower <= std::max(sum, corrected);
    });
    return passes_sum ? last : nullptr;
  }

  std::optional<StaleBlame> of_lost_addition() const {
    for (const ReceivedStaleReply& reply : replies_) {
      if (reply.is_overwritten && hidden_amount(reply) != 0) return blame_overwrite(reply);
    }
    for (const ClientCall& call : calls_) {
      if (call.invocation->f != "add" || call.invocation->edn() == Edn(0)) continue;
      if (auto blame = of_abandoned(call)) return blame;
    }
    return std::nullopt;
  }

  std::optional<StaleBlame> of_set(std::span<const ElementId> lost) const {
    std::set<std::int64_t> numbers;
    for (const ElementId element : lost) {
      numbers.insert(sum_of_integers(history_.elements.text(element)));
    }
    const auto hides_lost = [&](const ReceivedStaleReply& reply) {
      return std::ranges::any_of(hidden_integers(reply),
                                 [&](std::int64_t number) { return numbers.contains(number); });
    };
    for (const ReceivedStaleReply& reply : replies_) {
      if (reply.is_overwritten && hides_lost(reply)) return blame_overwrite(reply);
    }
    const std::set<ElementId> elements(lost.begin(), lost.end());
    std::map<std::uint32_t, const ClientCall*> last_reads;  // by node
    for (const ClientCall& call : calls_) {
      const auto* const element = std::get_if<ElementId>(&call.invocation->value);
      if (element != nullptr && elements.contains(*element)) {
        if (auto blame = of_abandoned(call)) return blame;
      }
      if (std::holds_alternative<ElementList>(call.completion->value))
        last_reads[call.node] = &call;
    }
    for (const auto& [node, read] : last_reads) {
      const auto& list = std::get<ElementList>(read->completion->value);
      const auto is_lost = [&](ElementId each) { return elements.contains(each); };
      if (std::cmp_equal(std::ranges::count_if(list, is_lost), lost.size())) continue;
      for (const ReceivedStaleReply& reply : replies_) {
        if (is_current_at_end(reply, *read) && hides_lost(reply)) return blame_call(reply, *read);
      }
    }
    return std::nullopt;
  }

  std::vector<Suspects> repeated_ids() const {
    std::map<Edn, Suspects> by_id;
    for (const ClientCall& call : calls_) {
      if (call.is_ok()) by_id[call.completion->edn()].push_back(&call);
    }
    std::vector<Suspects> examples;
    for (auto& [id, calls] : by_id) {
      if (calls.size() > 1) examples.push_back(std::move(calls));
    }
    return examples;
  }

  // The rejected operation itself used an old state, or the update before it did not take effect.
  std::optional<StaleBlame> of_registers(const LinKvResult& result) const {
    for (const KeyResult& key : result.keys) {
      if (!key.result.counterexample) continue;
      const std::size_t rejected = key.operations[key.result.counterexample->operation].completed;
      const ClientCall& call = *call_completed_at(static_cast<std::int64_t>(rejected));
      if (const ReceivedStaleReply* const reply = relied_on_by(call)) {
        return blame_call(*reply, call);
      }
      for (const ClientCall* update = &call; update-- != calls_.data();) {
        if (!update->is_ok() || update->invocation->f == "read") continue;
        if (parts_of(update->invocation->edn())[0] != key.key) continue;
        if (auto blame = of_abandoned(*update)) return blame;
        break;
      }
    }
    return std::nullopt;
  }

  Suspects calls_quoted_in(const Edn& anomaly) const {
    std::set<std::int64_t> indices;
    collect_quoted_indices(anomaly, indices);
    Suspects calls;
    for (const std::int64_t index : indices) {
      if (const ClientCall* const call = call_completed_at(index)) calls.push_back(call);
    }
    return calls;
  }

  // The acknowledged writers of the :values of a :key, for an anomaly that quotes no operation.
  Suspects writers_named_in(const Edn& anomaly) const {
    const Edn* const key = anomaly.at("key");
    const Edn* const values = anomaly.at("values");
    if (key == nullptr || values == nullptr) return {};
    const auto numbers = integers_in(to_string(*values));
    const auto is_named = [&](const Edn& step) {
      const auto parts = parts_of(step);
      const auto* const value = parts.size() == 3 ? parts[2].get_if<std::int64_t>() : nullptr;
      return value != nullptr && parts[1] == *key && numbers.contains(*value);
    };
    Suspects calls;
    for (const ClientCall& call : calls_) {
      if (call.is_ok() && std::ranges::any_of(parts_of(call.invocation->edn()), is_named)) {
        calls.push_back(&call);
      }
    }
    return calls;
  }

  // Messages that no poll returned: {:messages {key (value ..)}}.
  std::vector<Edn> examples_of_unseen(const Edn& unseen) const {
    std::vector<Edn> examples;
    for (const EdnEntry& log : unseen.at("messages")->get_if<EdnMap>()->entries) {
      for (const Edn& value : parts_of(log.value)) {
        examples.push_back(Edn::map({{"key", log.key}, {"values", value}}));
      }
    }
    return examples;
  }

  std::optional<StaleBlame> of_anomalies(const CheckResult& checked) const {
    const Edn& result = checked.map;
    constexpr std::size_t examples_max = 50;
    for (const std::string& name : checked.anomalies) {
      if (!may_follow_from_old_state(name)) continue;
      const Edn* const found = workload_ != Workload::kafka ? result.at("anomalies", name)
                               : name == "unseen"           ? result.at(name)
                                                            : result.at(name, "errs");
      if (found == nullptr) continue;
      const std::vector<Edn> unseen =
          name == "unseen" ? examples_of_unseen(*found) : std::vector<Edn>();
      const std::span<const Edn> listed = name == "unseen" ? unseen : parts_of(*found);
      std::vector<Suspects> examples;
      for (const Edn& anomaly : listed.first(std::min(listed.size(), examples_max))) {
        const Suspects quoted = calls_quoted_in(anomaly);
        examples.push_back(quoted.empty() ? writers_named_in(anomaly) : quoted);
      }
      if (auto blame = of_most(examples)) return blame;
    }
    return std::nullopt;
  }

  const History& history_;
  Workload workload_;
  std::vector<ClientCall> calls_;
  std::span<const ReceivedStaleReply> replies_;
};

std::optional<StaleBlame> stale_cause_of_crash(const EarlyEnd& crash,
                                               std::span<const ReceivedStaleReply> replies) {
  if (!crash.handled_packet) return std::nullopt;
  const auto found = std::ranges::find(replies, *crash.handled_packet, &ReceivedStaleReply::packet);
  if (found == replies.end()) return std::nullopt;
  return StaleBlame{&*found, "crashed while handling it"};
}

std::string stale_remedy(const ReceivedStaleReply& reply) {
  if (reply.is_overwritten) return "Update the key with cas instead of write, or use lin-kv.";
  if (reply.has_failed_swap) return "Read the key again and retry the cas, or use lin-kv.";
  return "Write a unique value to seq-kv before reading, or use lin-kv. A cas or a write that "
         "changes nothing is not enough.";
}

std::string stale_value_excerpt(const std::string& text) {
  constexpr std::size_t size_max = 120;
  return text.size() <= size_max ? excerpt(text) : excerpt(text.substr(0, size_max)) + "...";
}

}  // namespace

std::vector<std::string> stale_cause_of(const Engine& engine, const CheckerResults& checked,
                                        std::span<const ReceivedStaleReply> replies) {
  if (replies.empty()) return {};
  std::optional<StaleBlame> blame;
  if (const auto& early_end = engine.early_end()) {
    blame = stale_cause_of_crash(*early_end, replies);
  } else if (checked.workload.validity == Validity::invalid) {
    blame = StaleCauseFinder(engine, replies).of_history(checked.workload);
  } else if (checked.availability.validity == Validity::invalid) {
    blame = StaleCauseFinder(engine, replies).of_failed_calls();
  } else if (checked.workload.set_full) {
    blame = StaleCauseFinder(engine, replies).of_final_reads();
  }
  if (!blame) return {};
  const ReceivedStaleReply& reply = *blame->reply;
  const SeqKvReply::Staleness& stale = reply.staleness;
  const auto& names = engine.options().load.nodes;
  return {fmt::format("A stale reply of seq-kv caused the failure: {} {}.", names[reply.node],
                      blame->use),
          fmt::format("For key {}, seq-kv returned {} {}, although it had acknowledged {}'s write "
                      "of {} {}.",
                      stale_value_excerpt(reply.key), stale_value_excerpt(stale.returned),
                      at_time(reply.sent_at - engine.started_at()), names[stale.writer],
                      stale_value_excerpt(stale.latest),
                      at_time(stale.written_at - engine.started_at())),
          "Sequential consistency allows this. " + stale_remedy(reply)};
}

}  // namespace bruit::workbench
