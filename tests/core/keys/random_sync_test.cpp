// Replicas with tiny pages, under random losses, delays, duplicates, crashes and failed writes.
//
// The rows of a replica are a function of its counts, so the test computes them after each step.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>

#include "bruit/core/keys/replica.h"
#include "bruit/simulator/members/key_disk.h"

namespace bruit::core::keys::random_sync_test {
namespace {

using namespace std::chrono_literals;

class World {
 public:
  explicit World(std::uint64_t seed)
      : random_(seed),
        keys_(std::uint64_t{4} << below(5)),
        options_{.message_bytes = 100,
                 .held_bytes_max = 200 + below(4000),
                 .range_rows = 1 + below(8),
                 .probed_counts_max = 1 + below(8),
                 .unconfirmed_bytes_max = 100 + below(1000),
                 .page_bytes_min = 1 + below(60),
                 .page_bytes_max = 60 + below(100),
                 .unstored_bytes_max = 50 + below(500)} {
    for (std::uint32_t node = 0; node < nodes; ++node) start(node);
  }

  void step_with_faults() {
    const auto node = static_cast<std::uint32_t>(below(nodes));
    const std::uint64_t action = below(100);
    if (action < 1) {
      start(node);
    } else if (action < 15) {
      write(node);
    } else if (action < 25) {
      store(node, below(4) != 0);
    } else if (action < 32) {
      now_ += std::chrono::milliseconds(below(400));
    } else if (!flying_.empty()) {
      deliver(below(flying_.size()), below(6) == 0, below(10) == 0);
    }
    tick();
  }

  // Returns whether the replicas become equal, without a step in any count.
  bool converges() {
    for (int round = 0; round < 400 && !are_equal(); ++round, now_ += 250ms) {
      for (std::uint32_t node = 0; node < nodes; ++node) store(node, true);
      for (tick(); !flying_.empty(); tick()) deliver(0, false, false);
    }
    const CountMap& counts = machines_[0].replica->state().counts().all();
    return are_equal() && std::ranges::all_of(counts, [](auto& c) { return c.second.is_level(); });
  }

 private:
  static constexpr std::uint32_t nodes = 3;

  struct Operation {
    std::uint64_t hash;
    bool is_delete;
    std::vector<WriteId> replaces;
  };
  struct Machine {
    workbench::KeyDisk disk;
    Effects effects;
    std::unique_ptr<Replica> replica;
    std::map<std::uint64_t, CountMap> counts_at;  // by revision
  };
  struct Flight {
    std::uint32_t from, to;
    Message message;
  };

  std::uint64_t below(std::uint64_t end) { return random_() % end; }

  // The nodes form a chain.
  void start(std::uint32_t node) {
    Machine& machine = machines_[node];
    machine.replica =
        std::make_unique<Replica>(options_, Replica::Timing{5s, 0ms, 0ms}, machine.disk.read(),
                                  random_(), now_, Duration(), machine.effects);
    std::vector<NodeId> others, neighbours;
    for (std::uint32_t other = 0; other < nodes; ++other) {
      if (other != node) others.push_back({other});
      if (other + 1 == node || other == node + 1) neighbours.push_back({other});
    }
    machine.replica->set_members({node}, others, others, false, now_);
    machine.replica->set_neighbours(neighbours);
  }

  void write(std::uint32_t node) {
    Replica& replica = *machines_[node].replica;
    const std::string key = std::to_string(below(keys_));
    const Name name = Name::of(0, key);
    Operation operation{name.hash, below(4) == 0, {}};
    for (const Table::Slot& slot : replica.state().table().rows_of(name)) {
      operation.replaces.push_back(slot.row->id());
    }
    replica.stage({{0, key, operation.is_delete ? std::nullopt : std::optional("v")}},
                  now_.time_since_epoch(), now_);
    if (replica.writer().staged() == 0) return;
    operations_[replica.writer().changes().latest(name)->id()] = operation;
    store(node, below(10) != 0);
  }

  void store(std::uint32_t node, bool succeeds) {
    Machine& machine = machines_[node];
    const Transaction transaction = machine.replica->begin_write(now_);
    if (!succeeds) return void(machine.replica->fail_write(now_));
    machine.disk.commit(transaction);
    machine.replica->confirm_write(now_);
    State stored(false, 1, 1);
    stored.restore(machine.disk.read(), now_);
    EXPECT_EQ(stored.digest(), machine.replica->state().digest());
  }

  void deliver(std::size_t index, bool is_lost, bool is_repeated) {
    const Flight flight = flying_[index];
    if (!is_repeated) flying_.erase(flying_.begin() + static_cast<std::ptrdiff_t>(index));
    if (is_lost) return;
    EXPECT_EQ(core::validate(flight.message, {flight.from}, Members::open({flight.to})),
              std::nullopt);
    machines_[flight.to].replica->receive({flight.from}, flight.message, now_);
    check_rows(*machines_[flight.to].replica);
    if (std::holds_alternative<Page>(flight.message)) check_claim(machines_[flight.to]);
  }

  void tick() {
    for (std::uint32_t node = 0; node < nodes; ++node) {
      Machine& machine = machines_[node];
      machine.replica->tick(now_);
      const Counts& counts = machine.replica->state().counts();
      machine.counts_at.try_emplace(counts.revision(), counts.all());
      for (Send& send : std::exchange(machine.effects, {}).sends) {
        flying_.push_back({node, send.to.index, std::move(send.message)});
      }
    }
  }

  // The receipt that follows a page reports the end of a lap.
  void check_claim(const Machine& machine) const {
    for (const Send& send : machine.effects.sends) {
      const std::uint64_t revision = std::get<Receipt>(send.message).covered;
      const CountMap& owed = machines_[send.to.index].counts_at.at(revision);
      EXPECT_TRUE(covers(machine.replica->state().counts().all(), owed));
    }
  }

  void check_rows(const Replica& replica) const {
    replica.check_invariants();
    std::set<WriteId> expected, replaced, held;
    for (const auto& [id, operation] : operations_) {
      if (!includes(replica.state().counts().all(), id, operation.hash)) continue;
      if (!operation.is_delete) expected.insert(id);
      replaced.insert(operation.replaces.begin(), operation.replaces.end());
    }
    std::erase_if(expected, [&](const WriteId& id) { return replaced.contains(id); });
    replica.state().table().for_each_from(
        0, [&](const Table::Slot& slot) { return held.insert(slot.row->id()).second; });
    EXPECT_TRUE(held == expected);
  }

  bool are_equal() const {
    return std::ranges::all_of(machines_, [this](const Machine& machine) {
      return machine.replica->state().digest() == machines_[0].replica->state().digest();
    });
  }

  std::mt19937_64 random_;
  std::uint64_t keys_;
  Options options_;
  Time now_{1h};
  std::array<Machine, nodes> machines_;
  std::vector<Flight> flying_;
  std::map<WriteId, Operation> operations_;
};

TEST(RandomKeySync, TheRowsFollowFromTheCountsAndAllEndEqual) {
  for (std::uint64_t seed = 0; seed < 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World world(seed);
    for (int step = 0; step < 800 && !HasFailure(); ++step) world.step_with_faults();
    EXPECT_TRUE(world.converges());
  }
}

}  // namespace
}  // namespace bruit::core::keys::random_sync_test
