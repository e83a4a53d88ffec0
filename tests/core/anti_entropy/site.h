// Site: one replica with a journal in memory, whose messages a test passes by hand.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bruit/core/anti_entropy/replica.h"

namespace bruit::core::anti_entropy::test_site {

using namespace std::chrono_literals;

inline constexpr Time start{1000s};

struct Config {
  Retention retention{};
  std::size_t message_size_max = 1 << 20;
  bool has_journal = false;
  std::uint32_t count = 2;  // with more members, a skip waits for a survey
  std::size_t listed_max = 128;
  Incarnation incarnation = 0;  // zero selects 10 plus the index
};

struct Disk {
  std::vector<Entry> entries;
  JournalState state;
};

struct Site {
  explicit Site(std::uint32_t index, const Config& setup = {})
      : id{index},
        members(Members(NodeId{index % setup.count}, setup.count)),
        replica({setup.retention, 24h, setup.message_size_max, setup.has_journal, setup.listed_max},
                ranking(index, setup.count),
                setup.incarnation != 0 ? setup.incarnation : 10 + index, start, effects) {}
  // Starts from a journal.
  Site(std::uint32_t index, Config setup, const Disk& disk)
      : Site(index, (setup.has_journal = true, setup)) {
    replica.restore(disk.entries, disk.state, start);
    stored = disk;
  }

  // Any index can be a member of a list of two.
  const Ranking& ranking(std::uint32_t index, std::uint32_t count) {
    if (index < count) return members;
    members = Ranking(Members::open(id));
    members.assign(std::vector{NodeId{0}, id});
    return members;
  }

  void publish(const std::string& text, Time now = start) {
    stored.entries.push_back(replica.publisher().prepare(Value(text)));
    replica.publisher().commit(Item::Source::client, now);
    replica.tick(now);
  }
  // Makes everything durable, with a partial checkpoint.
  void sync(Time now = start) {
    for (; synced < effects.accepted.size(); ++synced) {
      const Item& item = effects.accepted[synced];
      if (item.source == Item::Source::peer) stored.entries.push_back(item.entry);
    }
    Checkpoint checkpoint = replica.begin_checkpoint(true, now);
    std::map<Origin, Checkpoint::Log> logs;
    for (const auto* list : {&stored.state.checkpoint.logs, &checkpoint.logs}) {
      for (const Checkpoint::Log& log : *list) logs[log.origin] = log;
    }
    checkpoint.logs.clear();
    for (const auto& [origin, log] : logs) checkpoint.logs.push_back(log);
    stored.state.checkpoint = checkpoint;
    replica.confirm_checkpoint();
  }

  std::vector<std::string> accepted() const {
    std::vector<std::string> texts;
    texts.reserve(effects.accepted.size());
    for (const Item& item : effects.accepted) texts.emplace_back(item.entry.value.bytes());
    return texts;
  }
  std::size_t unknown_gaps() const {
    return effects.gaps.size() - std::ranges::count(effects.gaps, true, &Gap::has_known_size);
  }
  // Returns the one message that the replica has sent.
  Exchange sent() {
    EXPECT_EQ(effects.sends.size(), 1U);
    return std::exchange(effects.sends, {}).at(0).second;
  }
  Exchange request_to(const Site& peer, Time now = start) {
    replica.request(peer.id, now);
    return sent();
  }
  void receive(const Site& from, const Exchange& message, Time now = start) {
    replica.receive(from.id, message, now);
    replica.tick(now);
  }
  const Store& store() const { return replica.store(); }
  Origin origin() const { return replica.publisher().current(); }

  NodeId id;
  Ranking members;
  Effects effects;
  Replica replica;
  Disk stored;
  std::size_t synced = 0;  // of `effects.accepted`
};

// Passes the messages between two sites until there is none, and returns them.
inline std::vector<Exchange> settle(Site& one, Site& other, Time now = start) {
  std::vector<Exchange> messages;
  while (!(one.effects.sends.empty() && other.effects.sends.empty()) && messages.size() < 100'000) {
    for (const auto& [from, to] : {std::pair(&one, &other), std::pair(&other, &one)}) {
      for (const auto& [receiver, message] : std::exchange(from->effects.sends, {})) {
        if (receiver != to->id) continue;
        to->receive(*from, message, now);
        messages.push_back(message);
      }
    }
  }
  EXPECT_LT(messages.size(), 100'000U) << "the exchange does not end";
  for (const Site* site : {&one, &other}) site->store().check_invariants();
  return messages;
}

// Runs one exchange to its end.
inline std::vector<Exchange> exchange(Site& requester, Site& replier, Time now = start) {
  requester.replica.tick(now);
  replier.replica.tick(now);
  requester.replica.request(replier.id, now);
  return settle(requester, replier, now);
}

inline constexpr Origin remote{NodeId{2}, 12};

inline AgedEntry entry(std::uint64_t sequence, Duration age = {}) {
  return {{remote, sequence, Value(std::to_string(sequence))}, age};
}

}  // namespace bruit::core::anti_entropy::test_site
