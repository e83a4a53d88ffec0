#include "bruit/checkers/kafka/kafka.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/checkers/kafka/kafka_cycles.h"
#include "bruit/checkers/kafka/message_facts.h"
#include "bruit/checkers/txn/original_order.h"

namespace bruit::workbench::kafka {
namespace {

class Checker {
 public:
  Checker(const MessageHistory& history, const DenseLogs& logs, const MessageFacts& facts,
          std::vector<KeyId> keys, KafkaResult& result)
      : history_(history),
        logs_(logs),
        facts_(facts),
        keys_(in_map_order(std::move(keys))),
        result_(result) {}

  void run() {
    find_in_logs();
    find_lost_writes();
    find_in_operations();
    find_in_processes();
    find_unseen();
    result_.worst_lag = find_worst_lag(history_);
  }

 private:
  std::vector<KeyId> in_map_order(std::vector<KeyId> keys) const {
    if (keys.size() > txn::array_map_max) {
      std::vector<std::pair<std::uint64_t, KeyId>> places;
      for (const KeyId key : keys) places.emplace_back(position(history_.key(key)), key);
      std::sort(places.begin(), places.end());
      std::transform(places.begin(), places.end(), keys.begin(),
                     [](const auto& place) { return place.second; });
    }
    return keys;
  }
  std::uint64_t position(txn::Atom atom) const {
    return txn::clojure_position(history_.atoms(), atom);
  }

  void find_in_logs() {
    for (const KeyId key : keys_) {
      std::vector<MessageId> twice;
      std::set<MessageId> seen;
      std::size_t values = 0;
      const auto log = logs_.log(key);
      for (std::uint32_t index = 0; index < log.size(); ++index) {
        if (log[index].messages.size() > 1) result_.inconsistent_offsets.push_back({key, index});
        for (const MessageId message : log[index].messages) {
          if (logs_.first_index(message) == index) ++values;
          if (logs_.offset_count(message) > 1 && seen.insert(message).second) {
            twice.push_back(message);
          }
        }
      }
      if (values > txn::array_map_max) {
        sort_by(twice, [&](MessageId id) { return position(history_.messages()[id].value); });
      }
      result_.duplicates.insert(result_.duplicates.end(), twice.begin(), twice.end());
    }
  }

  void find_lost_writes() {
    // The highest index of each key that an ok poll saw.
    std::vector<std::uint32_t> bounds(history_.key_count(), no_index);
    std::vector<KeyId> polled_keys;
    std::vector<bool> is_polled(history_.key_count());
    for (OpId op = 0; op < history_.ops().size(); ++op) {
      if (history_.ops()[op].type != OpType::ok) continue;
      for (const Record& polled : history_.polled(op)) {
        if (!is_polled[polled.key]) polled_keys.push_back(polled.key);
        is_polled[polled.key] = true;
        if (polled.message == no_message) continue;
        const std::uint32_t index = logs_.first_index(polled.message);
        std::uint32_t& bound = bounds[polled.key];
        if (index != no_index && (bound == no_index || index > bound)) bound = index;
      }
    }
    for (const KeyId key : in_map_order(std::move(polled_keys))) {
      const std::uint32_t bound = bounds[key];
      if (bound == no_index) {
        if (!result_.always_empty) result_.always_empty = key;
        continue;
      }
      const auto log = logs_.log(key);
      OpId seen_by = no_op;
      for (const MessageId message : log[bound].messages) {
        if (logs_.last_index(message) != bound) continue;
        seen_by = facts_.readers[message];
        break;
      }
      for (std::uint32_t index = 0; index <= bound; ++index) {
        for (const MessageId message : log[index].messages) {
          if (logs_.last_index(message) != index || facts_.read[message]) continue;
          const OpId writer = facts_.writers[message];
          if (writer == no_op || !facts_.has_happened(history_, writer)) continue;
          result_.lost_writes.push_back({message, bound, writer, seen_by});
        }
      }
    }
  }

  // How far it is from one message of a key to another, 1 if that is not known.
  std::int64_t delta(MessageId before, MessageId after) const {
    if (before == no_message || after == no_message) return 1;
    const std::uint32_t from = logs_.index_of(before);
    const std::uint32_t to = logs_.index_of(after);
    if (from == no_index || to == no_index) return 1;
    return std::int64_t{to} - std::int64_t{from};
  }

  void find_within(OpId op, std::span<const Record> records, std::vector<Jump>& skips,
                   std::vector<Jump>& backwards) const {
    for (std::size_t i = 1; i < records.size(); ++i) {
      if (records[i].key != records[i - 1].key) continue;
      const std::int64_t apart = delta(records[i - 1].message, records[i].message);
      if (apart == 1) continue;
      (apart > 1 ? skips : backwards)
          .push_back({records[i - 1].message, records[i].message, apart, op, op});
    }
  }

  void find_in_operations() {
    std::set<Edn> causes;
    for (OpId op = 0; op < history_.ops().size(); ++op) {
      const auto polled = history_.polled(op);
      const auto sent = history_.sent(op);
      find_within(op, polled, result_.inner_poll_skips, result_.inner_nonmonotonic_polls);
      if (history_.ops()[op].type == OpType::invoke) continue;
      find_within(op, sent, result_.inner_send_skips, result_.inner_nonmonotonic_sends);
      for (const Record& record : polled) {
        if (record.message == no_message) continue;
        if (facts_.writers[record.message] == no_op && !result_.invented) {
          result_.invented = record.message;
        }
        if (history_.ops()[op].type == OpType::ok && facts_.failed[record.message]) {
          result_.aborted_reads.push_back({record.message, facts_.writers[record.message], op});
        }
      }
      if (sent.empty() || polled.empty()) continue;
      const auto own = std::find_if(sent.begin(), sent.end(), [&](const Record& mine) {
        return std::any_of(polled.begin(), polled.end(),
                           [&](const Record& seen) { return seen.message == mine.message; });
      });
      if (own != sent.end()) result_.precommitted_reads.push_back({op, own->message});
    }
  }

  // What a process did last with a key.
  struct Last {
    OpId op;
    MessageId message;  // the last one there
  };
  using LastOfKeys = std::unordered_map<KeyId, Last>;
  struct ProcessState {
    std::int64_t process;
    LastOfKeys polled;
    LastOfKeys sent;
    std::vector<Jump> skips;
    std::vector<Jump> backwards;
    std::vector<Jump> sends_backwards;
  };

  static void keep_only(LastOfKeys& last, std::span<const KeyId> keys) {
    LastOfKeys kept;
    for (const KeyId key : keys) {
      if (const auto found = last.find(key); found != last.end()) kept.insert(*found);
    }
    last = std::move(kept);
  }

  // Calls `each` with the first and the last message of each key.
  template <typename Each>
  static void for_each_key(std::span<const Record> records, Each each) {
    for (std::size_t begin = 0; begin < records.size();) {
      std::size_t end = begin + 1;
      while (end < records.size() && records[end].key == records[begin].key) ++end;
      each(records[begin].key, records[begin].message, records[end - 1].message);
      begin = end;
    }
  }

  void find_in_processes() {
    std::vector<ProcessState> states;
    std::unordered_map<std::int64_t, std::size_t> state_of;
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      const ClientOp& op = history_.ops()[id];
      const auto [found, is_new] = state_of.try_emplace(op.process, states.size());
      if (is_new) states.push_back({op.process, {}, {}, {}, {}, {}});
      ProcessState& state = states[found->second];
      if (op.function == Function::assign) {
        if (op.type != OpType::ok && op.type != OpType::info) continue;
        keep_only(state.polled, history_.assigned(id));
        keep_only(state.sent, history_.assigned(id));
        continue;
      }
      for_each_key(history_.polled(id), [&](KeyId key, MessageId first, MessageId last) {
        const auto before = state.polled.find(key);
        if (before != state.polled.end()) {
          const std::int64_t apart = delta(before->second.message, first);
          if (apart != 1) {
            (apart > 1 ? state.skips : state.backwards)
                .push_back({before->second.message, first, apart, before->second.op, id});
          }
        }
        if (op.type == OpType::ok) state.polled.insert_or_assign(key, Last{id, last});
      });
      if (op.type != OpType::ok && op.type != OpType::info) continue;
      for_each_key(history_.sent(id), [&](KeyId key, MessageId first, MessageId last) {
        const auto before = state.sent.find(key);
        if (before != state.sent.end()) {
          const std::int64_t apart = delta(before->second.message, first);
          if (apart < 1) {
            state.sends_backwards.push_back(
                {before->second.message, first, apart, before->second.op, id});
          }
        }
        state.sent.insert_or_assign(key, Last{id, last});
      });
    }
    if (states.size() > txn::array_map_max) {
      sort_by(states, [&](const auto& state) { return process_position(state.process); });
    }
    for (const ProcessState& state : states) {
      append(result_.poll_skips, state.skips);
      append(result_.nonmonotonic_polls, state.backwards);
      append(result_.nonmonotonic_sends, state.sends_backwards);
    }
  }

  std::uint64_t process_position(std::int64_t process) const {
    return txn::clojure_position(txn::clojure_hash(process));
  }

  static void append(std::vector<Jump>& all, const std::vector<Jump>& more) {
    all.insert(all.end(), more.begin(), more.end());
  }

  void find_unseen() {
    for (const ClientOp& op : history_.ops()) {
      if (op.type == OpType::ok && op.is_data) result_.unseen_time_ns = op.time_ns;
    }
    for (MessageId message = 0; message < history_.messages().size(); ++message) {
      if (facts_.acknowledged[message] && !facts_.read[message]) result_.unseen.push_back(message);
    }
  }

  const MessageHistory& history_;
  const DenseLogs& logs_;
  const MessageFacts& facts_;
  std::vector<KeyId> keys_;
  KafkaResult& result_;
};

std::vector<Edn> info_causes(const History& history) {
  std::set<Edn> seen;
  std::vector<Edn> causes;
  for (const Op& op : history.ops) {
    if (op.type != OpType::info || op.process.is_nemesis()) continue;
    if (op.f != "send" && op.f != "poll" && op.f != "txn") continue;
    if (seen.insert(op.error).second) causes.push_back(op.error);
  }
  return causes;
}

// Whether the history has a final phase that could not record messages, whatever the nodes did. In
// Maelstrom 0.2.3 that phase assigns integer keys, while messages are sent to string keys, and its
// successful polls have no result. An empty result for the right keys, [[:poll {}]], is a real one.
bool has_blind_final_polls(const MessageHistory& messages, const History& history) {
  const bool has_string_keys =
      !messages.messages().empty() &&
      messages.key_edn(messages.messages()[0].key).get_if<std::string>() != nullptr;
  const Edn poll_without_result = parse_edn("[[:poll]]");
  bool is_final = false;
  bool is_blind = false;
  for (OpId id = 0; id < messages.ops().size(); ++id) {
    const Op& op = history.ops[messages.ops()[id].place];
    if (op.more.at("seek-to-beginning?") != nullptr) {
      is_final = true;
      const auto keys = messages.assigned(id);
      is_blind =
          is_blind || (has_string_keys && !keys.empty() && messages.key(keys[0]).is_integer());
    }
    if (!is_final || op.type != OpType::ok) continue;
    const auto polled = messages.polled(id);
    if (std::any_of(polled.begin(), polled.end(),
                    [](const Record& record) { return record.message != no_message; })) {
      return false;
    }
    is_blind = is_blind || op.edn() == poll_without_result;
  }
  return is_blind;
}

// Calls `visit(cases, name)` for each type of error that is not a cycle.
template <typename Visit>
void visit_errors(const KafkaResult& result, const Visit& visit) {
  visit(result.duplicates, "duplicate");
  visit(result.inner_poll_skips, "int-poll-skip");
  visit(result.inner_nonmonotonic_polls, "int-nonmonotonic-poll");
  visit(result.inner_nonmonotonic_sends, "int-nonmonotonic-send");
  visit(result.inner_send_skips, "int-send-skip");
  visit(result.inconsistent_offsets, "inconsistent-offsets");
  visit(result.precommitted_reads, "precommitted-read");
  visit(result.aborted_reads, "G1a");
  visit(result.lost_writes, "lost-write");
  visit(result.nonmonotonic_polls, "nonmonotonic-poll");
  visit(result.nonmonotonic_sends, "nonmonotonic-send");
  visit(result.poll_skips, "poll-skip");
  visit(result.unseen, "unseen");
}

}  // namespace

std::vector<std::string> KafkaResult::names_of_errors() {
  std::vector<std::string> names;
  visit_errors(KafkaResult(),
               [&](const auto&, std::string_view name) { names.emplace_back(name); });
  return names;
}

std::vector<std::string> KafkaResult::error_types() const {
  std::vector<std::string> types;
  for (const EdnEntry& entry : cycles.entries)
    types.push_back(entry.key.get_if<EdnKeyword>()->name);
  visit_errors(*this, [&](const auto& found, std::string_view name) {
    if (!found.empty()) types.emplace_back(name);
  });
  std::sort(types.begin(), types.end());
  return types;
}

std::vector<std::string> KafkaResult::bad_error_types() const {
  std::vector<std::string> types = error_types();
  for (const std::string_view allowed : {"int-send-skip", "G0", "G0-process", "G0-realtime",
                                         "PL-1-cycle-exists", "strong-PL-1-cycle-exists"}) {
    std::erase(types, allowed);
  }
  if (anybody_subscribes) {
    std::erase(types, "poll-skip");
    std::erase(types, "nonmonotonic-poll");
  }
  return types;
}

KafkaCheck check_kafka(const History& history) {
  MessageHistory messages(history);
  const MessageFacts facts(messages);
  std::vector<KeyId> keys;
  DenseLogs logs(messages, find_sightings(messages, facts, keys));
  KafkaResult result;
  Checker(messages, logs, facts, std::move(keys), result).run();
  result.sent_twice = facts.sent_twice;
  if (!result.unseen.empty() && has_blind_final_polls(messages, history)) {
    result.unverifiable = std::exchange(result.unseen, {}).size();
  }
  result.anybody_subscribes = std::any_of(history.ops.begin(), history.ops.end(),
                                          [](const Op& op) { return op.f == "subscribe"; });
  if (result.invented || result.always_empty || result.sent_twice) {
    result.validity = Validity::unknown;
  } else {
    result.info_causes = info_causes(history);
    result.cycles = find_kafka_cycles(messages, facts.writers);
    result.validity = result.bad_error_types().empty() ? Validity::valid : Validity::invalid;
  }
  return {std::move(messages), std::move(logs), std::move(result)};
}

}  // namespace bruit::workbench::kafka
