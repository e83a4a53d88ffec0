// MessageGrowth: names the type of message that multiplied in a test.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class MessageGrowth final : public EventLog {
 public:
  struct TypeCount {
    std::string type;
    std::uint64_t count = 0;
  };

  void on_sent(const Packet& packet) override;
  // The count is zero until a node has sent a message.
  TypeCount most_frequent() const;

  // A finding if the test had far more messages of one type than its operations explain. If it was
  // stopped, that is a doubt of the kind `runaway` if their rate grew, and else `many-messages`. If
  // it ran to its end, it is a note of the kind `runaway`, and only if they grew exponentially
  // and did not subside. It suggests causes unless another finding has the cause.
  std::optional<Verdict::Finding> finding(const Engine& engine, bool is_explained = false) const;

 private:
  struct Series {
    std::uint64_t count = 0;
    std::vector<Time> samples;  // when its messages were sent, at even intervals of `count`
  };

  std::map<std::string, Series> by_type_;
};

}  // namespace bruit::workbench
