// Two replicas of the keys, whose messages are lost, repeated or damaged on the wire. See
// README.md.
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "core/keys/site.h"
#include "fuzz/require.h"
#include "fuzz/rounds_messages.h"

namespace {

using bruit::core::BinaryCodec;
using bruit::core::Duration;
using bruit::core::Send;
using bruit::core::fuzz::Bytes;
using bruit::core::keys::test_site::Site;

constexpr const char* cluster = "c";

enum class Action : std::uint8_t { write, erase, touch, wait, deliver, damage, repeat, lose, end };

struct Side {
  explicit Side(std::uint32_t number) : site(number) {}

  Site site;
  std::deque<std::string> outbox;
};

void introduce(Site& site, const Site& peer) {
  site.replica.set_members(site.id, {peer.id}, {peer.id}, false, site.now);
  site.link({peer.id});
}

// Whatever a replica has received, its peer must accept what it sends.
void collect(Side& side, const Site& peer) {
  if (side.site.replica.awaits_journal()) side.site.flush();
  for (const Send& send : side.site.sent()) {
    if (send.to != peer.id) continue;
    std::string bytes;
    std::string refusal;
    BinaryCodec(side.site.id, cluster).encode(peer.id, send.message, bytes);
    require(BinaryCodec(peer.id, cluster).decode(bytes, refusal).has_value());
    side.outbox.push_back(std::move(bytes));
  }
}

void pass_message(Action action, Side& from, Site& to, Bytes& input) {
  if (from.outbox.empty()) return;
  std::string bytes = from.outbox.front();
  if (action != Action::repeat) from.outbox.pop_front();
  if (action == Action::lose) return;
  if (action == Action::damage) {
    for (int changes = 1 + input.byte() % 4; changes > 0; --changes) {
      const std::size_t position = input.byte() % bytes.size();
      bytes[position] = static_cast<char>(input.byte());
    }
  }
  std::string refusal;
  const auto received = BinaryCodec(to.id, cluster).decode(bytes, refusal);
  require(received.has_value() == refusal.empty());
  if (received && received->from == from.site.id) to.receive(from.site, received->message);
}

void change_key(Action action, Site& site, Bytes& input) {
  const std::string key = std::to_string(input.byte() % 8);
  const Duration ttl = std::chrono::seconds(input.byte() % 4);
  if (action == Action::write) site.write(key, "value", ttl);
  if (action == Action::erase) site.write(key, std::nullopt);
  if (action == Action::touch) site.touch(key, ttl);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Bytes input(data, size);
  std::array<Side, 2> sides{Side(1), Side(2)};
  introduce(sides[0].site, sides[1].site);
  introduce(sides[1].site, sides[0].site);
  while (!input.empty()) {
    const std::uint8_t choice = input.byte();
    Side& side = sides[choice % 2];
    Side& other = sides[1 - choice % 2];
    const auto action = static_cast<Action>(choice / 2 % static_cast<int>(Action::end));
    if (action <= Action::touch) {
      change_key(action, side.site, input);
    } else if (action == Action::wait) {
      other.site.now = side.site.now += std::chrono::milliseconds(100) * input.byte();
    } else {
      pass_message(action, side, other.site, input);
    }
    collect(side, other.site);
    collect(other, side.site);
  }
  return 0;
}
