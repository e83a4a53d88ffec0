// How far behind a poll was: how long it had been known, when it began, that a log goes on behind
// the last message that its client had seen. Nobody demands anything of it; it is only told.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/checkers/kafka/message_history.h"

namespace bruit::workbench::kafka {

struct Lag {
  std::int64_t time_ns = 0;  // when the poll began
  std::int64_t process = 0;
  KeyId key = 0;
  std::int64_t lag_ns = 0;
};

// The worst one, the first of several; nothing without a poll of a key. Linear in the history.
std::optional<Lag> find_worst_lag(const MessageHistory& history);

}  // namespace bruit::workbench::kafka
