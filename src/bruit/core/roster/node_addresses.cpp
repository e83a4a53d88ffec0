// The part of node.h that deals with other members at the node's own address: rule V10.
#include <algorithm>
#include <vector>

#include "bruit/core/roster/node.h"

namespace bruit::core::roster {
namespace {

// In a crash loop no process may live to see the end of the wait, so each removes the oldest ones
// beyond this number at once. It exceeds the size of a cluster.
constexpr std::size_t predecessors_max = 64;

}  // namespace

void Node::set_address(std::string address, Time now, Outbox& outbox) {
  BRUIT_CHECK(address.size() <= text_size_max);
  if (address == own_.address || has_left_) return;
  own_.address = std::move(address);
  address_since_ = now;
  renew(now, outbox);
  apply_roster(now, outbox);
}

void Node::check_address(Time now, Outbox& outbox) {
  check_address_at_ = Time::max();
  const std::map<NodeId, Time> predecessors = std::exchange(predecessors_, {});
  const std::set<NodeId> sharers = std::exchange(address_sharers_, {});
  if (own_.address.empty() || own_.is_gone()) return;
  std::vector<Record> others = roster_.records(now);
  std::erase_if(others, [this](const Record& record) {
    return record.member == own_.member || record.is_gone() || record.address != own_.address;
  });
  std::ranges::stable_sort(others, {}, &Record::age);
  for (Record& record : others) {
    if (record.age <= now - address_since_) {
      address_sharers_.insert(record.member);
      if (!sharers.contains(record.member)) renew_at_ = std::min(renew_at_, now);
      continue;
    }
    const auto known = predecessors.find(record.member);
    const Time due = known != predecessors.end() ? known->second : now + predecessor_wait;
    if (now < due && predecessors_.size() < predecessors_max) {
      predecessors_[record.member] = due;
      check_address_at_ = std::min(check_address_at_, due);
      continue;
    }
    record.state = State::removed;
    roster_.merge(record, now);
    announce(record.member, now, outbox);
  }
}

// The member of `record` cannot reach the others at its address, because a dial leads to itself.
void Node::report_shared_address(const Record& record, Outbox& outbox) {
  if (record.address.empty() || record.is_gone()) return;
  for (const NodeId member : members_) {
    const Record* other = roster_.find(member);
    if (member == own_.member || member == record.member || other == nullptr) continue;
    if (!other->is_gone() && other->address == record.address) {
      send(member, {.records = {record}}, outbox);
    }
  }
}

}  // namespace bruit::core::roster
