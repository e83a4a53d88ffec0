// What happened to each message, over all operations: who sent it, who saw it, where it was seen.
#pragma once

#include <optional>
#include <vector>

#include "bruit/checkers/kafka/dense_logs.h"
#include "bruit/checkers/kafka/message_history.h"

namespace bruit::workbench::kafka {

// By message.
struct MessageFacts {
  std::vector<OpId> writers;            // the last completion that sent it
  std::vector<OpId> readers;            // the first completion that polled it
  std::vector<bool> read;               // an ok poll saw it
  std::vector<bool> acknowledged;       // an ok send had it
  std::vector<bool> failed;             // a send that failed had it
  std::optional<MessageId> sent_twice;  // the first that was to be sent again

  explicit MessageFacts(const MessageHistory& history);

  // Whether the sends of an operation took place: it says so, or somebody saw one of them.
  bool has_happened(const MessageHistory& history, OpId op) const;
};

// Everything that is known of offsets. `keys`: gets the keys in the order in which their logs
// begin.
std::vector<Sighting> find_sightings(const MessageHistory& history, const MessageFacts& facts,
                                     std::vector<KeyId>& keys);

}  // namespace bruit::workbench::kafka
