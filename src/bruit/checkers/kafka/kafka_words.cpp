#include "bruit/checkers/kafka/kafka_words.h"
#include "bruit/basics/phrases.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include <fmt/format.h>

namespace bruit::workbench::kafka {
namespace {

class Writer {
 public:
  Writer(const KafkaCheck& check, FirstExample& first)
      : history_(check.history), logs_(check.logs), result_(check.result), first_(first) {}

  Paragraphs run() {
    if (result_.invented) {
      const MessageId message = *result_.invented;
      add("A poll returned a message that was never sent.{}",
          result_.validity == Validity::unknown
              ? " Maelstrom throws an exception here, so the verdict is unknown."
              : "");
      text_.end_paragraph();
      add("  {} polled {}, but no operation in the history sent it.", op(first_reader(message)),
          named(message));
      return text_;
    }
    if (result_.sent_twice) {
      add("The history cannot be checked: {} was sent more than once, so polls do not identify its "
          "sender.",
          named(*result_.sent_twice));
      return text_;
    }
    const bool is_wrong = !result_.bad_error_types().empty();
    if (result_.always_empty) {
      add("Polls return key {}, but never with a message. Maelstrom throws an exception here, so "
          "the verdict is unknown. Omit keys without new messages from the reply.",
          key(*result_.always_empty));
      if (is_wrong) {
        text_.end_paragraph();
        add("The history also has these anomalies:");
      }
    }
    if (!is_wrong) return text_;
    write_inconsistent();
    write_duplicates();
    write_lost();
    write_unseen();
    write_aborted();
    write_jumps("int-poll-skip", result_.inner_poll_skips, "one poll skipped messages");
    write_jumps("int-nonmonotonic-poll", result_.inner_nonmonotonic_polls,
                "one poll returned messages out of order, or twice");
    write_jumps("poll-skip", result_.poll_skips,
                "from one poll to the next, a client skipped messages");
    write_jumps("nonmonotonic-poll", result_.nonmonotonic_polls,
                "a client received messages that it had already polled");
    write_jumps("nonmonotonic-send", result_.nonmonotonic_sends,
                "when a client sent two messages, the later one got the lower offset");
    write_jumps("int-nonmonotonic-send", result_.inner_nonmonotonic_sends,
                "when a transaction sent two messages, the later one got the lower offset");
    write_precommitted();
    write_cycles();
    return text_;
  }

 private:
  template <typename... Parts>
  void add(fmt::format_string<Parts...> format, Parts&&... parts) {
    text_.add(fmt::format(format, std::forward<Parts>(parts)...));
  }
  void head(std::string_view type, std::size_t count, std::string_view what) {
    first_.begin(type);
    text_.end_paragraph();
    text_.add(found_in_words(what, type, count));
  }

  std::string key(KeyId key) const { return history_.atoms().text(history_.key(key)); }
  std::string value(MessageId message) const {
    return history_.atoms().text(history_.messages()[message].value);
  }
  KeyId key_of(MessageId message) const { return history_.messages()[message].key; }
  std::string named(MessageId message) const {
    return fmt::format("message {} of key {}", value(message), key(key_of(message)));
  }
  std::int64_t offset_at(KeyId key, std::uint32_t index) const {
    return logs_.log(key)[index].offset;
  }
  // "The poll at index 40 (process 2, 6.94 s)".
  std::string op(OpId id) const {
    if (id == no_op) return "An operation";
    const ClientOp& op = history_.ops()[id];
    const std::string_view name = op.function == Function::send   ? "send"
                                  : op.function == Function::poll ? "poll"
                                                                  : "transaction";
    return fmt::format("The {} at index {} (process {}, {})", name, cite(id), op.process,
                       moment_text(std::chrono::nanoseconds(op.time_ns)));
  }
  // Returns the operation's index.
  std::uint64_t cite(OpId id) const {
    if (id == no_op) return 0;
    const Edn edn = history_.op_edn(id);
    const auto index = static_cast<std::uint64_t>(
        *edn.get_if<EdnTagged>()->form.front().at("index")->get_if<std::int64_t>());
    first_.cite(index);
    return index;
  }
  OpId first_reader(MessageId message) const {
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      for (const Record& record : history_.polled(id)) {
        if (record.message == message) return id;
      }
    }
    return no_op;
  }

  // The last poll that succeeded, preferably one whose reply names the key.
  OpId last_poll(KeyId key) const {
    OpId of_any_key = no_op;
    for (auto id = static_cast<OpId>(history_.ops().size()); id-- > 0;) {
      const ClientOp& op = history_.ops()[id];
      if (op.type != OpType::ok) continue;
      if (std::ranges::count(history_.polled(id), key, &Record::key) > 0) return id;
      if (of_any_key == no_op && op.function == Function::poll) of_any_key = id;
    }
    return of_any_key;
  }

  void write_lost() {
    if (result_.lost_writes.empty()) return;
    head("lost-write", result_.lost_writes.size(),
         "a message was acknowledged but never polled, although a later message was");
    const LostWrite& lost = result_.lost_writes.front();
    const KeyId key = key_of(lost.message);
    add("  {} put {} at offset {}.", op(lost.writer), named(lost.message),
        offset_at(key, logs_.first_index(lost.message)));
    add("  {} returned the later message at offset {}, but no poll returned this one.",
        op(lost.seen_by), offset_at(key, lost.seen_index));
  }

  void write_unseen() {
    if (result_.unseen.empty()) return;
    head("unseen", result_.unseen.size(),
         "a message was acknowledged, but no client had polled it by the end");
    const MessageId first = result_.unseen.front();
    cite(first_sighting(first, offset_at(key_of(first), logs_.first_index(first))));
    cite(last_poll(key_of(first)));
    std::map<KeyId, std::vector<std::string>> by_key;
    for (const MessageId message : result_.unseen)
      by_key[key_of(message)].push_back(value(message));
    constexpr std::size_t shown_max = 3;
    std::size_t shown = 0;
    for (const auto& [key_id, values] : by_key) {
      if (shown++ == shown_max) {
        add("  … and messages of {} more keys.", by_key.size() - shown_max);
        break;
      }
      constexpr std::size_t values_max = 8;
      std::string list;
      for (std::size_t i = 0; i < std::min(values.size(), values_max); ++i) {
        list += (i > 0 ? ", " : "") + values[i];
      }
      add("  Key {}: {} {}{}.", key(key_id), values.size() == 1 ? "message" : "messages", list,
          values.size() > values_max ? ", …" : "");
    }
  }

  void write_aborted() {
    if (result_.aborted_reads.empty()) return;
    head("G1a", result_.aborted_reads.size(), "a poll returned a message whose send had failed");
    const AbortedRead& read = result_.aborted_reads.front();
    add("  {} failed to send {}.", op(read.writer), named(read.message));
    add("  {} returned it.", op(read.reader));
  }

  void write_jumps(std::string_view type, const std::vector<Jump>& jumps, std::string_view what) {
    if (jumps.empty()) return;
    head(type, jumps.size(), what);
    // The one that is easiest to understand: where all agree on the log, and then the shortest way.
    const auto difficulty = [this](const Jump& jump) {
      return std::pair(is_disputed(jump), std::abs(jump.delta - 1));
    };
    const Jump& jump = *std::min_element(
        jumps.begin(), jumps.end(),
        [&](const Jump& a, const Jump& b) { return difficulty(a) < difficulty(b); });
    const KeyId key_id = key_of(jump.before);
    const bool sends = type.ends_with("send");
    const auto [before, after] = records_of(jump, sends);
    if (jump.first == jump.second) {
      add("  {} {} key {} message {}, immediately followed by {}.", op(jump.first),
          sends ? "sent to" : "returned from", key(key_id), placed(before), placed(after));
    } else {
      add("  {} {} {} of key {}.", op(jump.first), sends ? "sent" : "ended with", placed(before),
          key(key_id));
      add("  {}, the same client's next operation on this key, {} {}.", op(jump.second),
          sends ? "sent" : "began with", placed(after));
    }
    if (is_disputed(jump)) {
      add("  This may be a consequence of offsets with two messages, or messages at two "
          "offsets.");
    } else if (jump.delta > 1) {
      write_skipped(jump);
    }
  }

  // The two messages as the operations had them: side by side, or the last of a key in one and the
  // first in the other.
  std::pair<Record, Record> records_of(const Jump& jump, bool sends) const {
    const auto of = [&](OpId op) { return sends ? history_.sent(op) : history_.polled(op); };
    const auto first = of(jump.first);
    if (jump.first == jump.second) {
      const auto pair =
          std::adjacent_find(first.begin(), first.end(), [&](const Record& a, const Record& b) {
            return a.message == jump.before && b.message == jump.after;
          });
      return {*pair, *std::next(pair)};
    }
    const auto second = of(jump.second);
    const auto has_key = [&](const Record& record) { return record.key == key_of(jump.before); };
    return {*std::find_if(first.rbegin(), first.rend(), has_key),
            *std::find_if(second.begin(), second.end(), has_key)};
  }

  // "6 (offset 5)"; a send that was not acknowledged does not know its offset, but the log does.
  std::string placed(const Record& record) const {
    return fmt::format("{} (offset {})", value(record.message),
                       record.offset != no_offset
                           ? record.offset
                           : offset_at(record.key, logs_.index_of(record.message)));
  }

  void write_skipped(const Jump& jump) {
    const KeyId key = key_of(jump.before);
    std::string skipped;
    constexpr std::uint32_t shown_max = 8;
    const std::uint32_t first = logs_.index_of(jump.before) + 1;
    const std::uint32_t last = logs_.index_of(jump.after);
    for (std::uint32_t i = first; i < std::min(last, first + shown_max); ++i) {
      skipped += fmt::format("{}{} (offset {})", i > first ? ", " : "", value(logs_.at(key, i)),
                             offset_at(key, i));
    }
    add("  Between them the log has {}{}.", skipped, last > first + shown_max ? ", …" : "");
    for (OpId id = jump.first + 1; id < jump.second; ++id) {
      const ClientOp& between = history_.ops()[id];
      if (between.process != history_.ops()[jump.first].process ||
          between.function != Function::poll || between.type != OpType::fail) {
        continue;
      }
      add("  {} failed in between. If only its commit failed, that poll received the skipped "
          "messages.",
          op(id));
      return;
    }
  }

  // Whether the log has two messages at an offset there, or a message at two offsets.
  bool is_disputed(const Jump& jump) const {
    const auto [first, last] =
        std::minmax({logs_.index_of(jump.before), logs_.index_of(jump.after)});
    const auto slots = logs_.log(key_of(jump.before)).subspan(first, last - first + 1);
    return std::any_of(slots.begin(), slots.end(), [this](const Slot& slot) {
      return slot.messages.size() > 1 || logs_.offset_count(slot.messages.front()) > 1;
    });
  }

  void write_inconsistent() {
    if (result_.inconsistent_offsets.empty()) return;
    head("inconsistent-offsets", result_.inconsistent_offsets.size(),
         "two messages were seen at the same offset of the same key");
    const auto& [key_id, index] = result_.inconsistent_offsets.front();
    const Slot& slot = logs_.log(key_id)[index];
    add("  Key {}, offset {}:", key(key_id), slot.offset);
    for (const MessageId message : slot.messages) {
      add("    {} saw message {} there.", op(first_sighting(message, slot.offset)), value(message));
    }
  }
  OpId first_sighting(MessageId message, std::int64_t offset) const {
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      for (const auto& records : {history_.sent(id), history_.polled(id)}) {
        for (const Record& record : records) {
          if (record.message == message && record.offset == offset) return id;
        }
      }
    }
    return no_op;
  }

  void write_duplicates() {
    if (result_.duplicates.empty()) return;
    head("duplicate", result_.duplicates.size(), "a message appears in the log more than once");
    const MessageId message = result_.duplicates.front();
    std::string offsets;
    for (const Slot& slot : logs_.log(key_of(message))) {
      if (std::find(slot.messages.begin(), slot.messages.end(), message) == slot.messages.end()) {
        continue;
      }
      cite(first_sighting(message, slot.offset));
      offsets += fmt::format("{}{}", offsets.empty() ? "" : ", ", slot.offset);
    }
    add("  It was sent once, and {} is at offsets {}.", named(message), offsets);
  }

  void write_precommitted() {
    if (result_.precommitted_reads.empty()) return;
    head("precommitted-read", result_.precommitted_reads.size(),
         "a transaction polled its own message");
    const PrecommittedRead& read = result_.precommitted_reads.front();
    add("  {} sent and polled {}.", op(read.op), named(read.message));
  }

  void write_cycles() {
    // The earliest poll that was over before the send of its message began.
    std::vector<OpId> begun(history_.messages().size(), no_op);
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      if (history_.ops()[id].type != OpType::invoke) continue;
      for (const Record& sent : history_.sent(id)) begun[sent.message] = id;
    }
    for (const EdnEntry& entry : result_.cycles.entries) {
      const std::string& kind = entry.key.get_if<EdnKeyword>()->name;
      if (kind == "empty-transaction-graph") {
        text_.end_paragraph();
        add("{}: no send and no poll succeeded before another one began, so there is nothing to "
            "check.",
            kind);
        return;
      }
      if (kind.ends_with("-cycle-exists")) continue;  // one of them is shown
      const auto* const vector = entry.value.get_if<EdnVector>();
      head(kind, vector == nullptr ? 1 : vector->items.size(),
           "some operations depend on each other in a cycle");
    }
    if (result_.cycles.entries.empty()) return;
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      if (history_.ops()[id].type != OpType::ok) continue;
      for (const Record& polled : history_.polled(id)) {
        if (polled.message == no_message || begun[polled.message] == no_op) continue;
        if (id >= begun[polled.message]) continue;
        add("  {} returned {} before its send began {}.", op(id), named(polled.message),
            at_time(std::chrono::nanoseconds(history_.ops()[begun[polled.message]].time_ns)));
        return;
      }
    }
  }

  const MessageHistory& history_;
  const DenseLogs& logs_;
  const KafkaResult& result_;
  FirstExample& first_;
  Paragraphs text_;
};

}  // namespace

Paragraphs paragraphs_of(const KafkaCheck& check, FirstExample& example) {
  return Writer(check, example).run();
}

std::string in_words(const KafkaCheck& check) {
  FirstExample ignored;
  return paragraphs_of(check, ignored).text();
}

}  // namespace bruit::workbench::kafka
