// StormGuard: tells the user why a test crawls, and stops one whose messages never end.
//
// In real time, a storm ends with the test's time limit. In virtual time, the clock waits for each
// message, so values that circle between the nodes would keep a test running for hours.
#pragma once

#include <cstdint>
#include <functional>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/judge/message_growth.h"
#include "bruit/workbench/runs/early_retries.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class StormGuard final : public EventLog {
 public:
  using OnStorm = std::function<void(const MessageGrowth::TypeCount&, std::uint64_t operations)>;

  // `growth` and `retries` must see the same events. `on_storm` is called at most once, and before
  // any stop.
  StormGuard(Engine& engine, const MessageGrowth& growth, const EarlyRetries& retries,
             OnStorm on_storm);

  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;

 private:
  Engine& engine_;
  const MessageGrowth& growth_;
  const EarlyRetries& retries_;
  OnStorm on_storm_;  // empty once it has been called
  std::uint64_t sent_ = 0;
  // Only these can stop a test. A correct node may retry very often into a partition, which drops
  // those messages, and is quiet again after the heal.
  std::uint64_t received_ = 0;
};

}  // namespace bruit::workbench
