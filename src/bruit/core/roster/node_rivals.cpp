// The part of node.h that deals with other records of the node's own id: rules V1 and V9.
//
// Such a record is usually one of an earlier run. No age can prove that its process is running,
// because a wrong clock falsifies ages. A record that answers one of this run can.
#include <algorithm>

#include "bruit/core/coverage_mark.h"
#include "bruit/core/fnv.h"
#include "bruit/core/mix.h"
#include "bruit/core/roster/node.h"

namespace bruit::core::roster {
namespace {

// Any process that has been connected is senior to one that has only been running.
constexpr std::uint64_t seniority_of_connection = std::uint64_t{1} << 48;
// Set in the seniority of a run that has seen its rival's claim, and has kept the id.
constexpr std::uint64_t has_stayed = std::uint64_t{1} << 49;
// Two runs that are closer than the time in transit both look senior to themselves. This bounds
// how much earlier a run may have connected when it gives way to one that has stayed.
constexpr std::uint64_t seniority_tolerance_ms = 2000;

std::uint64_t whole_milliseconds(Duration duration) {
  return static_cast<std::uint64_t>(duration / std::chrono::milliseconds(1));
}

}  // namespace

// Two copies of a data directory may know only a third member. All its messages for their id reach
// one of them, so the other would wait for its next sweep, and seem ready meanwhile. The third
// member does not know which one it reaches, so it sends both records.
void Node::merge_other(const Record& record, Time now, Outbox& outbox) {
  const Record* known = roster_.find(record.member);
  std::optional<Record> displaced;
  if (known != nullptr && !known->is_gone() && known->run != record.run &&
      known->address != record.address) {
    displaced = roster_.record_of(record.member, now);
  }
  const bool is_at_new_address = known == nullptr || known->is_gone() || known->run != record.run ||
                                 known->address != record.address;
  if (!roster_.merge(record, now) || !roster_.is_present(record.member)) return;
  if (is_at_new_address) report_shared_address(record, outbox);
  if (!displaced) return;
  BRUIT_MARK("roster.V9.reports-a-displaced-run");
  send(record.member, {.records = {*displaced, record}}, outbox);
}

// `is_direct`: the record came from a process with this id.
void Node::check_own_record(const Record& seen, bool is_direct, Time now) {
  const bool wins = Roster::wins(seen, *roster_.find(own_.member));
  if (seen.run == own_.run && seen.version == own_.version && seen.is_gone() && own_.is_gone()) {
    has_left_ = true;
  }
  if (!own_.is_gone() && !withstand_rival(seen, wins, is_direct, now)) {
    take_new_id(seen, now);
  } else if (wins) {
    outbid(seen, now);
  }
}

// Returns false if the record proves that a senior process is running with this id.
bool Node::withstand_rival(const Record& seen, bool wins, bool is_direct, Time now) {
  if (seen.run == own_.run) {
    // Only a copy of this process's memory writes under its run. From here on the two differ.
    const bool is_of_copy = seen.version > own_.version ||
                            (seen.version == own_.version && seen.address != own_.address);
    if (!is_of_copy) return true;
    own_.run = mix_to_id(entropy(now));
  }
  const bool names_this_run = seen.rival == own_.run && seen.state != State::left;
  const bool is_running = is_direct || names_this_run;
  if (wins || is_running) {
    meet_rival(seen, now);
  } else if (!seen.is_gone() && std::exchange(suspected_rival_, seen.run) != seen.run) {
    dial_rival(seen, now);
  }
  if (is_running && std::exchange(proven_rival_, seen.run) != seen.run) ++duplicate_ids_;
  if (!names_this_run) return true;
  // After a revert, the undone future of this process may name this run, but has not stayed.
  if (gives_way_to(seen, now)) return !is_direct && (seen.seniority & has_stayed) == 0;
  if (std::exchange(withstood_rival_, seen.run) != seen.run) outbid(seen, now);
  return true;
}

// V1. Two processes with one id would outbid each other without a pause.
void Node::outbid(const Record& seen, Time now) {
  own_.version = std::max(own_.version, seen.version);
  renew_at_ = std::min(renew_at_, std::max(now, renewed_ + repeat_interval));
}

std::uint64_t Node::seniority(Time now) const {
  return (connected_at_ ? seniority_of_connection : 0) +
         whole_milliseconds(now - connected_at_.value_or(started_));
}

// Precedes every copy of `own_` whose age is zero.
void Node::update_seniority(Time now) {
  if (own_.rival == unknown_incarnation) return;
  own_.seniority = seniority(now) | (own_.rival == withstood_rival_ ? has_stayed : 0);
}

// A record's age omits the time in transit, so the rival is at least as senior as it looks.
bool Node::gives_way_to(const Record& rival, Time now) const {
  const std::uint64_t theirs = (rival.seniority & ~has_stayed) + whole_milliseconds(rival.age);
  if (theirs > seniority(now)) return true;
  const bool wins_tie = withstood_rival_ == rival.run && own_.run > rival.run;  // both have stayed
  return (rival.seniority & has_stayed) != 0 && !wins_tie &&
         theirs + seniority_tolerance_ms > seniority(now);
}

void Node::meet_rival(const Record& seen, Time now) {
  if (std::exchange(own_.rival, seen.run) == seen.run) return;
  outbid(seen, now);
  dial_rival(seen, now);
}

void Node::dial_rival(const Record& seen, Time now) {
  if (seen.address == own_.address) return;
  rival_address_ = seen.address;
  rival_dials_left_ = rival_dials;
  dial_at_ = std::min(dial_at_, now);
}

// The two exchange their records until one has taken a new id: a request, a reply, and a last one.
void Node::receive_from_rival(const Update& update, Time now, Outbox& outbox) {
  const NodeId shared = own_.member;
  if (has_left_ || update.records.size() != 1 || update.records[0].member != shared) return;
  check_own_record(update.records[0], true, now);
  if (own_.member == shared && (update.is_request || update.is_reply)) {
    update_seniority(now);
    send(shared, {.is_reply = update.is_request, .records = {own_}}, outbox);
  }
  if (now >= renew_at_) renew(now, outbox);
  apply_roster(now, outbox);
}

// Members may hold this run's record of the id, with this node's address. They get the winner's
// record back at a higher version, or they would not reach the winner until it notices.
void Node::take_new_id(Record winner, Time now) {
  winner.version = std::max(winner.version, own_.version) + 1;
  winner.rival = unknown_incarnation;
  winner.age = Duration::zero();
  former_id_ = winner.member;
  roster_.merge(std::move(winner), now);
  const std::uint64_t random = entropy(now);
  own_ = {.member = NodeId::from_bits(mix(random) | 1),
          .state = own_.state,
          .run = anti_entropy::incarnation_after(unknown_incarnation, random + 1),
          .joined = joined_,
          .name = own_.name,
          .address = own_.address,
          .is_in_memory = own_.is_in_memory};
  roster_.merge(own_, now);
  rounds_.rename({own_.member, own_.run});
  members_ = {own_.member};
  requested_.clear();
  rival_dials_left_ = 0;
  renew_at_ = now;
}

// Copies of one process share all their randomness, but hardly their time and address too.
std::uint64_t Node::entropy(Time now) const {
  return mix(own_.run ^ fnv1a(own_.address)) + mix(now.time_since_epoch().count());
}

}  // namespace bruit::core::roster
