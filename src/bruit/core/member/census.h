// Census: sums over all members of numbers that each keeps by name, such as its subscribers.
//
// The numbers are not replicated. A member that wants a sum asks every peer directly, so the sum
// includes each change that ended before the census began, and an idle cluster sends nothing.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "bruit/core/mix.h"
#include "bruit/core/strategy.h"

namespace bruit::core {

class Census {
 public:
  struct Result {
    std::uint64_t number = 0;           // as begin() returned it
    std::vector<std::uint64_t> sums{};  // in the order of the names
    bool is_complete = true;            // every peer that was asked has answered
  };

  // `random` keeps the answers to an earlier run of this member from being counted.
  explicit Census(std::uint64_t random) : last_number_(counter_start(random)) {}

  // A name that was never set has the count zero.
  void set_tally(std::string name, std::uint32_t count);

  // Asks `peers`, and returns the number of the census. Without peers it ends at once. The
  // deadlines of successive calls do not decrease.
  std::uint64_t begin(std::span<const std::string> names, std::span<const NodeId> peers,
                      Time deadline, Outbox& outbox, std::vector<Result>& results);
  // `update` is of a census. An answer that is late, repeated or of another size is ignored.
  void receive(NodeId from, const roster::Update& update, Outbox& outbox,
               std::vector<Result>& results);
  // Asks again for the answers that `peer` owes.
  void repeat(NodeId peer, Outbox& outbox) const;
  // Ends each census whose deadline is at most `now`.
  void end_due(Time now, std::vector<Result>& results);
  Time next_deadline() const {
    return open_.empty() ? Time::max() : open_.begin()->second.deadline;
  }

 private:
  struct Open {
    std::vector<roster::Tally> question;
    std::vector<std::uint64_t> sums;
    std::set<NodeId> awaited;
    Time deadline;
  };
  using OpenByNumber = std::map<std::uint64_t, Open>;

  std::uint32_t tally_of(const std::string& name) const;
  void end(OpenByNumber::iterator census, std::vector<Result>& results);

  std::unordered_map<std::string, std::uint32_t> tallies_;  // none is zero
  OpenByNumber open_;
  std::uint64_t last_number_;
};

}  // namespace bruit::core
