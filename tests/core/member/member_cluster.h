// MemberCluster: Members at addresses, with disks in memory, on a network in virtual time.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "bruit/core/member/member.h"
#include "bruit/simulator/members/key_disk.h"

namespace bruit::core::member_cluster {

using namespace std::chrono_literals;

struct Disk {
  NodeId member;
  std::vector<Entry> entries{};
  JournalState state{};
  std::vector<roster::Record> roster{};
  workbench::KeyDisk keys{};
  std::vector<Gap> gaps{};
  std::vector<Gap> waiting{};  // the only part of the feed that it stores
};

struct Process {
  std::unique_ptr<Member> member;
  std::optional<Disk> disk{};
  // Writes end with this result after 2 ms. Without one they hang.
  std::optional<Member::WriteResult> disk_result = Member::WriteResult::durable;
  std::optional<Member::Write> write{};
  std::vector<Gap> written_waiting{};
  Time write_ends{};
  std::size_t writes = 0;
  std::map<NodeId, std::string> routes{};  // the address from which each id was last heard

  std::vector<std::string> delivered{};  // without the fences
  std::size_t fences = 0;
  std::vector<Stall> stalls{};
  std::vector<Gap> gaps{};
  std::vector<Completion> completions{};
  std::vector<Member::Event> events{};
  std::vector<Census::Result> censuses{};
  std::vector<Copies::Result> copies{};
  std::vector<Completion::Outcome> key_outcomes{};

  std::vector<Completion::Outcome> outcomes() const {
    std::vector<Completion::Outcome> all;
    all.reserve(completions.size());
    for (const Completion& completion : completions) all.push_back(completion.outcome);
    return all;
  }
};

// For MemberCluster::loses.
inline bool carries_keys(const std::string& /*from*/, const Send& send) {
  return std::holds_alternative<keys::Updates>(send.message) ||
         std::holds_alternative<keys::Page>(send.message);
}
inline bool carries_values(const std::string& /*from*/, const Send& send) {
  const auto* exchange = std::get_if<rounds::Exchange>(&send.message);
  if (exchange != nullptr) return !exchange->body.entries.empty();
  return std::holds_alternative<rounds::Gather>(send.message) ||
         std::holds_alternative<rounds::Scatter>(send.message) ||
         std::holds_alternative<rounds::Push>(send.message);
}
inline bool loses_nothing(const std::string& /*from*/, const Send& /*send*/) { return false; }

class MemberCluster {
 public:
  Member::Options options{.roster = {.self = {}, .remove_after = 1min, .forget_after = 1h},
                          .rounds = {.budget = {100ms, 100ms}, .latency_hint = 5ms}};
  std::function<bool(const std::string&, const std::string&)> is_cut = [](auto&, auto&) {
    return false;
  };
  // Sees every message that is sent, and returns whether it is lost.
  std::function<bool(const std::string& from, const Send&)> loses = loses_nothing;
  // Returns when a message that is sent now enters its link. TCP holds messages during an outage.
  std::function<Time(const std::string& from, const std::string& to)> held_until =
      [](auto&, auto&) { return Time(); };
  Duration latency = 5ms;
  std::map<std::string, std::vector<std::string>> names;  // with their addresses
  Time now{1000h};
  bool has_wall_clocks = true;  // otherwise a member starts in 1970
  std::size_t messages = 0;

  Process& operator[](const std::string& address) { return processes_.at(address); }
  Member& member(const std::string& address) { return *processes_.at(address).member; }
  NodeId new_id() { return NodeId{++ids_}; }
  void isolate(const std::string& address) {
    is_cut = [address](auto& from, auto& to) { return from == address || to == address; };
  }
  void heal() {
    is_cut = [](auto&, auto&) { return false; };
  }
  void kill(const std::string& address) { processes_.erase(address); }

  // Starts a process, in place of any other at that address. Without a disk it runs in memory.
  void start(const std::string& address, std::vector<std::string> seeds,
             std::optional<Disk> disk = {}) {
    Member::Options own = options;
    own.random = own.roster.joined = ++starts_;
    own.roster.self = disk ? disk->member : new_id();
    own.roster.name = own.roster.address = address;
    own.roster.seeds = std::move(seeds);
    if (has_wall_clocks) own.wall = now.time_since_epoch();
    std::optional<Member::Stored> stored;
    keys::Stored keys;
    Feed::Stored feed;
    if (disk) {
      feed.waiting = disk->waiting;
      keys = disk->keys.read();
      own.roster.stored = disk->roster;
      stored = {disk->entries, &disk->state, &keys, disk->gaps};
    }
    auto member =
        std::make_unique<Member>(own, stored, Feed({}, starts_, now, std::move(feed)), now);
    processes_[address] = {.member = std::move(member), .disk = std::move(disk)};
  }
  void start_durable(const std::string& address, std::vector<std::string> seeds = {}) {
    start(address, std::move(seeds), Disk{new_id()});
  }

  // Starts the first member of a new cluster, which does not wait to be dialled.
  void found(const std::string& address, std::vector<std::string> seeds,
             std::optional<Disk> disk = {}) {
    const bool accepted = std::exchange(options.keys.accepts_incomplete, true);
    start(address, std::move(seeds), std::move(disk));
    options.keys.accepts_incomplete = accepted;
  }

  void call(const std::string& address,
            const std::function<void(Member&, Member::Output&)>& input) {
    Process& process = processes_.at(address);
    Member::Output output;
    input(*process.member, output);
    process.member->settle(now, output);
    carry_out(address, process, output);
    process.member->trim_feed(now);
    process.member->check_invariants();
  }
  // The seniority that the process claims when a clone of it asks.
  std::uint64_t seniority(const std::string& address) {
    std::uint64_t claimed = 0;
    call(address, [&](Member& at, Member::Output& output) {
      roster::Update request{.is_request = true, .records = {*at.node().roster().find(at.self())}};
      ++request.records[0].run;
      at.receive(at.self(), request, now, output);
      const Message& reply = output.outbox.sends.at(output.outbox.sends.size() - 1).message;
      claimed = std::get<roster::Update>(reply).records.at(0).seniority;
    });
    return claimed;
  }
  bool publish(const std::string& address, const std::string& value) {
    bool is_queued = false;
    call(address, [&](Member& at, auto&) { is_queued = at.publish(Value(value), now); });
    return is_queued;
  }
  // Without a value, it deletes the key.
  std::optional<Completion::Outcome> set(const std::string& address, const std::string& key,
                                         const std::optional<std::string>& value,
                                         Duration ttl = {}) {
    std::optional<Completion::Outcome> refusal;
    call(address, [&](Member& at, auto& output) {
      refusal = at.commit({{0, key, value, ttl}}, {}, now.time_since_epoch(), now, output);
    });
    return refusal;
  }
  // Returns "-" if the key is absent.
  std::string get(const std::string& address, const std::string& key) {
    const keys::PackedRow* row = member(address).view_keys(false, now).find(0, key);
    return row != nullptr ? std::string(row->value()) : "-";
  }
  void restart(const std::string& address, std::vector<std::string> seeds = {"a"}) {
    start(address, std::move(seeds), Disk(processes_.at(address).disk.value()));
  }
  void leave(const std::string& address) {
    call(address, [&](Member& at, auto& output) { at.leave(now, output); });
  }
  bool remove(const std::string& address, NodeId id) {
    bool is_removed = false;
    call(address, [&](Member& at, auto& output) { is_removed = at.remove(id, now, output); });
    return is_removed;
  }

  void run(Duration duration) {
    const Time end = now + duration;
    for (std::size_t steps = 0; step(end); ++steps) ASSERT_LT(steps, 2'000'000U) << "it spins";
    now = end;
  }

 private:
  bool step(Time end) {
    Time next = events_.empty() ? Time::max() : events_.begin()->first;
    const std::string* due = nullptr;
    for (const auto& [address, process] : processes_) {
      const bool ends = process.write && process.disk_result;
      const Time at = std::min(process.member->next_settle(), ends ? process.write_ends : next);
      if (at < next) next = at, due = &address;
    }
    if (next > end) return false;
    now = std::max(now, next);
    if (due == nullptr) {
      events_.extract(events_.begin()).mapped()();
    } else {
      call(*due, [&](Member&, Member::Output& output) { end_write(processes_.at(*due), output); });
    }
    return true;
  }

  void end_write(Process& process, Member::Output& output) const {
    if (!process.write || !process.disk_result || now < process.write_ends) return;
    if (process.disk_result == Member::WriteResult::durable ||
        process.disk_result == Member::WriteResult::durable_without_room) {
      store(*process.write, *process.disk);
      process.disk->waiting = process.written_waiting;
    }
    process.write.reset();
    process.member->end_write(*process.disk_result, now, output);
  }

  static void store(const Member::Write& write, Disk& disk) {
    disk.member = write.member.value_or(disk.member);
    disk.keys.commit(write.keys);
    disk.roster = write.roster.value_or(disk.roster);
    disk.entries.insert(disk.entries.end(), write.batch->entries.begin(),
                        write.batch->entries.end());
    disk.gaps.append_range(write.batch->gaps);
    std::map<Origin, Checkpoint::Log> logs;
    for (const Checkpoint::Log& log : disk.state.checkpoint.logs) logs[log.origin] = log;
    for (const Checkpoint::Log& log : write.batch->checkpoint->logs) logs[log.origin] = log;
    disk.state.checkpoint = {
        .logs = {}, .contacts = {}, .latest_own = write.batch->checkpoint->latest_own};
    for (const auto& [origin, log] : logs) disk.state.checkpoint.logs.push_back(log);
  }

  void carry_out(const std::string& address, Process& process, const Member::Output& output) {
    for (const Entry& entry : output.outbox.delivered) {
      if (is_fence(entry.value)) {
        ++process.fences;
      } else {
        process.delivered.emplace_back(entry.value.bytes());
      }
    }
    const auto append = [](auto& to, const auto& from) {
      to.insert(to.end(), from.begin(), from.end());
    };
    append(process.stalls, output.stalls);
    append(process.gaps, output.outbox.gaps);
    append(process.completions, output.completions);
    append(process.events, output.events);
    append(process.key_outcomes, output.key_completions);
    append(process.censuses, output.censuses);
    append(process.copies, output.copies);
    if (output.write) {
      ASSERT_FALSE(process.write) << "one write at a time";
      process.write = output.write;
      process.written_waiting = process.member->feed().waiting();
      process.write_ends = now + 2ms;
      ++process.writes;
    }
    for (const Send& send : output.outbox.sends) transmit(address, process, send);
    for (const std::string& target : output.dials) dial(address, target);
  }

  bool connects(const std::string& from, const std::string& to) const {
    return processes_.contains(from) && processes_.contains(to) && !is_cut(from, to) &&
           !is_cut(to, from);
  }

  // The dial of a name goes to its last address.
  void dial(const std::string& from, const std::string& dialled) {
    events_.emplace(now + latency, [this, from, dialled] {
      std::string to = dialled;
      if (const auto name = names.find(dialled); name != names.end() && processes_.contains(from)) {
        call(from, [&](Member& at, auto& out) { at.resolved(dialled, name->second, now, out); });
        to = name->second.back();
      }
      if (!connects(from, to)) return;
      const Member& peer = member(to);
      if (from != to) processes_.at(from).routes[peer.self()] = to;
      call(from,
           [&](Member& at, auto& out) { at.reached(dialled, peer.self(), peer.run(), now, out); });
    });
  }

  void transmit(const std::string& from, const Process& sender, const Send& send) {
    ++messages;
    if (loses(from, send)) return;
    const auto route = sender.routes.find(send.to);
    const bool is_open = route != sender.routes.end() && processes_.contains(route->second) &&
                         member(route->second).self() == send.to;
    const std::string to(is_open ? route->second : sender.member->address_of(send.to));
    const Time arrives = std::max(now, held_until(from, to)) + latency;
    events_.emplace(arrives, [this, from, to, send, id = sender.member->self()] {
      if (from == to || !connects(from, to) || member(to).self() != send.to) return;
      processes_.at(to).routes[id] = from;
      call(to, [&](Member& at, auto& out) { at.receive(id, send.message, now, out); });
    });
  }

  std::uint32_t ids_ = 0;
  std::uint64_t starts_ = 0;
  std::map<std::string, Process> processes_;
  std::multimap<Time, std::function<void()>> events_;
};

// Three durable members with the seed "a", which rank in the order of their addresses.
inline void start_three(MemberCluster& cluster) {
  cluster.found("a", {"a"}, Disk{cluster.new_id()});
  cluster.run(100ms);
  for (const char* address : {"b", "c"}) {
    cluster.start_durable(address, {"a"});
    cluster.run(100ms);
  }
  cluster.run(2s);
}

}  // namespace bruit::core::member_cluster
