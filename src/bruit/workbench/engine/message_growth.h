// MessageGrowth: explains a test that had to be stopped by the type of message that multiplied.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/engine/verdict.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class MessageGrowth final : public EventLog {
 public:
  void on_sent(const Packet& packet) override;

  // For a test that ended early without a failure, and had far more messages of one type than its
  // operations explain: a finding of the kind `runaway` if their rate grew, and else
  // `many-messages`.
  std::optional<Verdict::Finding> explain_stop(const Engine& engine) const;

 private:
  struct Series {
    std::uint64_t count = 0;
    std::vector<Time> samples;  // when its messages were sent, at even intervals of `count`
  };

  std::map<std::string, Series> by_type_;
};

}  // namespace bruit::workbench
