// Link alone, by random schedules: two ends with two logs, and a network that is a bag of messages.
#include "bruit/core/strategies/rounds/link.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "core/rounds/link_end.h"

namespace bruit::core::link_schedules_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Hearing = Link::Hearing;

// Two owners, each with a clock of its own, and everything that can happen between them. The first
// is a parent: it leaves to the other, who asks again, what that one waits for. The owners do what
// Rounds does, without its rhythm.
class Schedule {
 public:
  explicit Schedule(std::uint64_t seed) : random_(seed) {}

  // Most messages that are sent after the faults end, to reach quiet: of those that were still
  // under way then each may have an answer.
  static constexpr std::size_t most_sent(std::size_t under_way) { return 20 + 3 * under_way; }

  void suffer(int steps) {
    for (int i = 0; i < steps; ++i) {
      fault();
      check();
      if (testing::Test::HasFatalFailure()) return;
    }
  }

  // Nothing is lost any more; what is under way may still arrive, in any order.
  void heal() {
    const std::size_t most = most_sent(network_.size());
    sent_ = 0;
    while (true) {
      while (!network_.empty()) {
        deliver(pick(), false);
        check();
        ASSERT_LE(sent_, most) << "no end";
      }
      for (Owner& owner : owners_) on_timer(owner);
      check();
      if (network_.empty()) break;
    }
    ASSERT_TRUE(equal(owners_[0].end, owners_[1].end))
        << "quiet, with " << owners_[0].end.log.size() << " and " << owners_[1].end.log.size();
  }

 private:
  struct Message {
    std::size_t to = 0;
    Letter letter;
    bool asks = false;
    bool hello = false;
    bool push = false;  // outside the link: only its envelope is heard
  };
  struct Owner {
    Owner(End own, bool parent) : end(std::move(own)), is_parent(parent) {}
    End end;
    bool is_parent;
    Duration clock{};
    Time asked = Time::min();
    bool asked_again = false;
    std::optional<Time> unanswered;  // stamp of the last message that asked
  };

  static bool contains(const std::vector<Incarnation>& lives, Incarnation life) {
    return std::find(lives.begin(), lives.end(), life) != lives.end();
  }
  std::uint64_t below(std::uint64_t end) { return random_() % end; }
  bool percent(std::uint64_t chance) { return below(100) < chance; }
  std::size_t pick() { return below(network_.size()); }
  Time now(const Owner& owner) const { return Time{} + elapsed_ + owner.clock; }
  std::size_t other(const Owner& owner) const { return owner.is_parent ? 1 : 0; }
  void pass() { elapsed_ += milliseconds(below(50)); }

  void send(Owner& owner, Link::Writing writing, bool asks, bool hello) {
    ++sent_;
    network_.push_back({other(owner), owner.end.write(now(owner), writing), asks, hello, false});
  }
  // As a gather or a scatter: with what is new.
  void write(Owner& owner, bool digest, bool asks) {
    Link& link = owner.end.link;
    const bool awaited = owner.is_parent && link.peer_waits();
    send(owner, {.digest = digest || !link.met(), .awaited = awaited}, asks, false);
    if (asks) owner.unanswered = network_.back().letter.envelope.times.sent_at;
  }
  void greet(Owner& owner) {
    send(owner, {.digest = percent(70), .entries = percent(50)}, true, true);
  }
  void ask_again(Owner& owner) {
    Link& link = owner.end.link;
    link.rewind();
    if (link.gap_since()) link.ask_for_gap();
    write(owner, false, !owner.is_parent);
  }
  void ask_for_gap(Owner& owner) {
    Link& link = owner.end.link;
    const bool names = link.misses_named(owner.end.log);
    link.ask_for_gap();
    write(owner, names, !owner.is_parent);
  }

  // When nothing has come for long.
  void on_timer(Owner& owner) {
    pass();
    Link& link = owner.end.link;
    if (!link.met()) {
      greet(owner);
    } else if (link.has_gap(owner.end.log) || link.unacknowledged_since() || owner.unanswered) {
      // Once more, and then the peer is taken to be silent: is it there, and what does it hold?
      owner.asked_again = !owner.asked_again;
      if (!owner.asked_again) {
        greet(owner);
      } else if (link.has_gap(owner.end.log)) {
        ask_for_gap(owner);
      } else {
        ask_again(owner);
      }
    } else if (owner.end.owes() || link.owes_since()) {
      write(owner, false, false);
    }
  }

  void deliver(std::size_t index, bool doubled) {
    pass();
    const Message message = network_[index];
    if (!doubled) {
      network_[index] = network_.back();
      network_.pop_back();
    }
    Owner& owner = owners_[message.to];
    Link& link = owner.end.link;
    const Envelope& envelope = message.letter.envelope;
    if (message.push) {
      const auto hearing =
          link.hear(envelope, owner.end.life, owner.end.log.size(), false, now(owner));
      owner.end.log.add(message.letter.sync.entries->front(), Log::nobody, true);
      challenge(owner);
      if (hearing == Hearing::for_another_life) {
        send(owner, {.digest = true, .entries = false}, false, true);
      }
      return;
    }
    const Incarnation before = link.peer_incarnation();
    const Hearing hearing = owner.end.read(message.letter, now(owner));
    if (link.peer_incarnation() != before) owner.asked = Time::min();
    challenge(owner);
    if (hearing == Hearing::for_another_life) {
      send(owner, {.digest = true, .entries = false}, false, true);
    }
    if (hearing == Hearing::counts) answer(owner, message);
  }

  void challenge(Owner& owner) {
    if (!owner.end.link.wants_challenge()) return;
    ++sent_;
    const Envelope envelope = owner.end.link.challenge(owner.end.life, now(owner));
    network_.push_back({other(owner), {envelope, {}}, true, true, false});
  }

  void answer(Owner& owner, const Message& message) {
    Link& link = owner.end.link;
    const Sync& sync = message.letter.sync;
    const auto& echo = message.letter.envelope.times.echo;
    const bool for_this_life = message.letter.envelope.receiver == owner.end.life;
    if (owner.unanswered && for_this_life && echo && *echo >= *owner.unanswered) {
      owner.unanswered.reset();
    }
    if (message.hello) {
      if (message.asks) {
        send(owner, {.digest = true, .entries = static_cast<bool>(sync.digest)}, false, true);
      } else if (link.lacks_something() || link.has_news(owner.end.log)) {
        write(owner, link.lacks_something(), !owner.is_parent && link.lacks_something());
      }
      return;
    }
    const Time sent_at = message.letter.envelope.times.sent_at;
    if (message.asks && sent_at > owner.asked) {
      owner.asked = sent_at;
      link.peer_asks();
    }
    if (message.asks && !sync.digest) link.rewind();
    const bool child_asks = !owner.is_parent && link.lacks_something();
    if (message.asks || sync.gap || link.lacks_something() || link.has_news(owner.end.log)) {
      write(owner, link.lacks_something(), child_asks);
    }
  }

  void fault() {
    pass();
    Owner& owner = owners_[below(2)];
    const std::uint64_t kind = below(100);
    if (kind < 15) {
      owner.end.add();
    } else if (kind < 22) {
      straight(owner);
    } else if (kind < 30) {
      owner.end.learn(below(20));
    } else if (kind < 34) {
      restart(owner);
    } else if (kind < 45) {
      on_timer(owner);
    } else if (kind < 52) {
      write(owner, percent(30), !owner.is_parent && percent(30));
    } else if (kind < 56) {
      greet(owner);
    } else if (!network_.empty()) {
      const std::size_t index = pick();
      if (kind < 68) {
        network_.erase(network_.begin() + static_cast<std::ptrdiff_t>(index));  // lost
      } else {
        deliver(index, kind < 76);
      }
    }
  }

  void straight(Owner& owner) {
    const Entry entry = owner.end.add(true);
    Message message;
    message.to = other(owner);
    message.push = true;
    message.letter.envelope = owner.end.link.address(owner.end.life, now(owner));
    message.letter.sync.entries = EntryList(std::vector<Entry>{entry});
    network_.push_back(message);
  }

  // Its clock begins somewhere, and its number is any that is new.
  void restart(Owner& owner) {
    Incarnation life = 0;
    while (life == 0 || contains(lives_, life)) {
      life = 1 + below(10'000);
    }
    lives_.push_back(life);
    owner.end.restart(life);
    owner.clock = seconds(below(100));
    owner.asked = Time::min();
    owner.unanswered.reset();
  }

  void check() {
    for (Owner& owner : owners_) {
      const End& end = owner.end;
      end.check();
      const End& peer = owners_[other(owner)].end;
      // Who has not heard of the present life of the peer cannot speak of it.
      if (end.link.peer_incarnation() != peer.life) continue;
      const auto acknowledged =
          end.log.names(0, end.link.acknowledged(), [](std::uint64_t) { return true; });
      ASSERT_TRUE(peer.log.holds(acknowledged)) << "acknowledged, and not held";
    }
  }

  std::mt19937_64 random_;
  std::array<Owner, 2> owners_{Owner({.id = NodeId{0}, .peer = NodeId{1}, .life = 10'001}, true),
                               Owner({.id = NodeId{1}, .peer = NodeId{0}, .life = 10'002}, false)};
  std::vector<Message> network_;
  std::vector<Incarnation> lives_;
  Duration elapsed_ = seconds(1);
  std::size_t sent_ = 0;
};

TEST(LinkSchedules, ReachQuietWithEqualLogsWheneverTheFaultsEnd) {
  for (std::uint64_t seed = 0; seed < 5'000; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Schedule schedule(seed);
    // Long enough for several lives, and often short enough to read.
    schedule.suffer(static_cast<int>(5 + seed % 120));
    if (HasFatalFailure()) return;
    schedule.heal();
    if (HasFatalFailure()) return;
  }
}

// What the first faults left behind must not matter after the next ones.
TEST(LinkSchedules, ReachQuietAgainAfterMoreFaults) {
  for (std::uint64_t seed = 0; seed < 1'000; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Schedule schedule(1'000'000 + seed);
    for (int i = 0; i < 4; ++i) {
      schedule.suffer(40);
      if (HasFatalFailure()) return;
      schedule.heal();
      if (HasFatalFailure()) return;
    }
  }
}

}  // namespace
}  // namespace bruit::core::link_schedules_test
