// Copies: a census of the members that hold what this member has written.
//
// A question lists all values and key writes that this process has completed. A peer answers as
// soon as it has them, and again when they are on its disk. Each question includes the earlier
// ones, so the calls of a batch share one, and an answer counts for all calls before it. A census
// only confirms: it neither sends the writes nor undoes them.
//
// A delete that finds nothing writes nothing, and rests on the delete of an earlier process or of
// another member. After one, and after a start, each peer must once confirm all counts of the keys.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "bruit/core/keys/replica.h"
#include "bruit/core/roster/node.h"

namespace bruit::core {

class Copies {
 public:
  struct Wanted {
    std::size_t members = 1;  // other than this one
    bool is_durable = false;
    Time deadline{};
  };
  struct Result {
    std::uint64_t number = 0;  // as begin() returned it
    std::size_t members = 0;
  };

  // `node` and `keys` outlive it. `random` keeps the answers to an earlier run from being counted.
  Copies(const roster::Node& node, const keys::Replica& keys, bool has_journal,
         std::uint64_t random);

  // This process has completed a value of `origin`.
  void note_published(const Origin& origin) { origins_.insert(origin); }
  // Returns the number of the call. It ends when enough members have answered, or at its deadline.
  std::uint64_t begin(const Wanted& wanted);
  void receive(NodeId from, const roster::Update& update, Time now);
  // Asks again if `peer` owes an answer.
  void repeat(NodeId peer, Outbox& outbox) const;
  // Asks, answers and ends calls. It follows every batch of inputs.
  void settle(Time now, Outbox& outbox, std::vector<Result>& results);
  // Ends the calls that have enough answers, or whose deadline is at most `now`.
  void end_due(Time now, std::vector<Result>& results);
  Time next_settle() const { return std::min(deadline_, repeat_at_); }
  // Whether an answer waits for the next write of the journal.
  bool awaits_journal() const;

 private:
  // The latest questions that a peer has answered.
  struct Answered {
    std::uint64_t held = 0, durable = 0;
  };
  struct Owed {
    roster::Update question;
    Time asked_at;
    std::optional<std::uint64_t> keys_revision{};  // of the journal; set once the member holds all
    bool is_answered = false;                      // apart from the disk
  };

  void ask(Time now, Outbox& outbox);
  void note_all_counts();
  std::size_t count(std::uint64_t number, bool is_durable) const;
  void answer(NodeId peer, std::deque<Owed>& owed, Outbox& outbox) const;
  bool holds(const roster::Update& question) const;
  bool has_stored(const Owed& owed) const;

  const roster::Node& node_;
  const keys::Replica& keys_;
  bool has_journal_;

  std::set<Origin> origins_;
  std::uint64_t first_number_, last_number_;
  std::map<std::uint64_t, Wanted> open_;  // by number
  roster::Update question_;               // the latest
  std::map<NodeId, Answered> answered_;
  // These counts belong to every question from this number on.
  std::vector<keys::Count> all_counts_;
  std::uint64_t all_counts_from_ = 0;
  std::optional<std::uint64_t> idle_writes_;  // of the keys, at that time
  Time deadline_ = Time::max(), repeat_at_ = Time::max();

  std::map<NodeId, std::deque<Owed>> owed_;  // by asker, oldest first
};

}  // namespace bruit::core
