// A node of `rounds` that hears whatever the bytes say: messages that are right, nearly right and
// wrong, from peers that contradict themselves and each other; time, its own timers, clients. It
// must deliver in order and send valid messages, and never want to be called again at once for
// ever.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "bruit/core/make_strategy.h"
#include "fuzz/require.h"
#include "fuzz/rounds_messages.h"

namespace {

using namespace bruit::core;
using bruit::core::fuzz::any_message;
using bruit::core::fuzz::Bytes;
using bruit::core::fuzz::own_life;
using std::chrono::milliseconds;

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Bytes bytes(data, size);
  const std::uint32_t count = 1 + bytes.byte() % 6;
  const Members members(NodeId{bytes.byte() % count}, count);
  RoundsOptions options;
  const std::uint8_t budget = bytes.byte();
  options.budget = {.worst = milliseconds(20) * (1 + budget % 64),
                    .median = milliseconds(10) * (1 + budget % 64)};
  options.fan_out = 1 + bytes.byte() % count;
  Time now{std::chrono::seconds(100)};
  options.log_limit = 1000;
  options.equal_values_are_one = true;  // The set has more code than the default.
  options.message_size_max = 2 + budget % 32;  // so that much comes in parts
  const std::uint8_t limits = bytes.byte();
  options.sweep_interval = std::chrono::seconds(1 + limits % 8);
  if ((limits & 0x10) != 0) options.retention.age_max = milliseconds(300);
  if ((limits & 0x20) != 0) options.retention.bytes_max = 200;
  if ((limits & 0x40) != 0) options.retention.horizon = std::chrono::seconds(2);
  if ((limits & 0x80) != 0) options.listed_origins_max = 1 + budget % 4;
  if ((limits & 0x08) != 0) options.message_allowance = 1U + 16U * budget;
  const auto strategy = make_strategy({.rounds = options, .incarnation = own_life}, members, now);
  Strategy& rounds = *strategy;
  Outbox outbox;
  std::map<Origin, std::uint64_t> next;
  const auto check = [&] {
    for (const auto& send : outbox.sends) {
      require(send.to.index < count && send.to != members.self());
      require(!validate(send.message, members.self(), Members(send.to, count)));
    }
    for (const Entry& entry : outbox.delivered) {
      require(entry.sequence >= next[entry.origin]);
      next[entry.origin] = entry.sequence + 1;
    }
    outbox.clear();
  };
  while (!bytes.empty()) {
    const std::uint8_t what = bytes.byte();
    if (what < 0x40) {
      now += milliseconds(10) * (what % 16);
    } else if (what < 0x50) {
      rounds.publish(Value(std::to_string(what % 8)), now, outbox);
    } else if (const NodeId from{what % count}; what < 0xd0) {
      if (from != members.self())
        rounds.receive(from, any_message(bytes, members, now), now, outbox);
    } else {
      // Its own timers, as far as they come within a while.
      const Time until = now + milliseconds(50) * (what % 16);
      for (int ticks = 0; rounds.next_tick() && *rounds.next_tick() <= until; ++ticks) {
        require(ticks < 10'000);
        now = std::max(now, *rounds.next_tick());
        rounds.tick(now, outbox);
        check();
      }
      now = std::max(now, until);
    }
    check();
  }
  return 0;
}
