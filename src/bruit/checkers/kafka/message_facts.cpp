#include "bruit/checkers/kafka/message_facts.h"

#include <algorithm>

namespace bruit::workbench::kafka {

MessageFacts::MessageFacts(const MessageHistory& history)
    : writers(history.messages().size(), no_op),
      readers(writers),
      read(writers.size()),
      acknowledged(writers.size()),
      failed(writers.size()) {
  std::vector<bool> asked(writers.size());
  for (OpId op = 0; op < history.ops().size(); ++op) {
    const OpType type = history.ops()[op].type;
    if (type == OpType::invoke) {
      for (const Record& sent : history.sent(op)) {
        if (asked[sent.message] && !sent_twice) sent_twice = sent.message;
        asked[sent.message] = true;
      }
      continue;
    }
    for (const Record& sent : history.sent(op)) {
      writers[sent.message] = op;
      if (type == OpType::ok) acknowledged[sent.message] = true;
      if (type == OpType::fail) failed[sent.message] = true;
    }
    for (const Record& polled : history.polled(op)) {
      if (polled.message == no_message) continue;
      if (readers[polled.message] == no_op) readers[polled.message] = op;
      if (type == OpType::ok) read[polled.message] = true;
    }
  }
}

bool MessageFacts::has_happened(const MessageHistory& history, OpId op) const {
  const OpType type = history.ops()[op].type;
  if (type != OpType::info) return type == OpType::ok;
  const auto sent = history.sent(op);
  return std::any_of(sent.begin(), sent.end(),
                     [this](const Record& record) { return read[record.message]; });
}

std::vector<Sighting> find_sightings(const MessageHistory& history, const MessageFacts& facts,
                                     std::vector<KeyId>& keys) {
  std::vector<Sighting> all;
  // Of most messages one offset is seen again and again.
  std::vector<std::int64_t> usual(history.messages().size(), no_offset);
  std::vector<bool> known(history.key_count());
  const auto add = [&](const Record& record) {
    if (record.message == no_message || record.offset == no_offset) return;
    if (usual[record.message] == record.offset) return;
    if (usual[record.message] == no_offset) usual[record.message] = record.offset;
    if (!known[record.key]) keys.push_back(record.key);
    known[record.key] = true;
    all.push_back({record.message, record.offset});
  };
  for (OpId op = 0; op < history.ops().size(); ++op) {
    if (!history.sent(op).empty() && facts.has_happened(history, op)) {
      for (const Record& record : history.sent(op)) add(record);
    }
    for (const Record& record : history.polled(op)) add(record);
  }
  return all;
}

}  // namespace bruit::workbench::kafka
