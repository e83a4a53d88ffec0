#include "bruit/simulator/members/member_disk.h"

#include <algorithm>

#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

// A journal clamps its ages, because the wall clock may have jumped.
core::Duration stored_age(WallTime time, WallTime wall) {
  return std::clamp(wall - time, core::Duration::zero(), core::Retention::longest);
}

}  // namespace

MemberDisk::Contents MemberDisk::read(WallTime wall, core::Time now) const {
  Contents contents{.roster = roster_, .feed = read_feed(wall, now)};
  for (core::roster::Record& record : contents.roster) {
    record.age = stored_age(roster_written_ - record.age, wall);
  }
  core::Checkpoint& checkpoint = contents.state.checkpoint;
  checkpoint.latest_own = latest_own_;
  for (const auto& [origin, stored] : logs_) {
    checkpoint.logs.push_back(stored.log);
    checkpoint.logs.back().age = stored_age(stored.newest, wall);
  }
  std::map<std::uint64_t, const decltype(entries_)::value_type*> in_order;
  for (const auto& stored : entries_) in_order.emplace(stored.second.number, &stored);
  for (const auto& [number, stored] : in_order) {
    const auto& [origin, sequence] = stored->first;
    const core::Duration age = stored_age(stored->second.born, wall);
    contents.entries.push_back({origin, sequence, stored->second.value});
    contents.state.ages.push_back(age);
    const auto log = logs_.find(origin);
    if (log == logs_.end() || sequence >= log->second.log.count) {
      contents.uncounted.push_back({.content = contents.entries.back(), .born = now - age});
    }
  }
  return contents;
}

core::Feed::Stored MemberDisk::read_feed(WallTime wall, core::Time now) const {
  core::Feed::Stored feed{.runs = runs_, .first = feed_first_, .items = {}, .waiting = waiting_};
  for (const FeedItem& item : feed_) {
    if (const auto* gap = std::get_if<core::Gap>(&item.content)) {
      feed.items.push_back({.content = *gap, .born = now - stored_age(item.born, wall)});
      continue;
    }
    const auto& id = std::get<EntryId>(item.content);
    if (const auto found = entries_.find(id); found != entries_.end()) {
      feed.items.push_back({.content = core::Entry{id.first, id.second, found->second.value},
                            .born = now - stored_age(found->second.born, wall)});
    } else {
      feed.append_dropped(id.first, id.second);
    }
  }
  return feed;
}

void MemberDisk::begin_run(core::NodeId member, const core::Feed& feed) {
  member_ = member;
  runs_ = feed.runs();
  drop_feed_before(feed.first());
}

MemberDisk::Transaction MemberDisk::prepare(const core::Member::Write& write,
                                            const core::Feed& feed, WallTime wall,
                                            core::Time now) const {
  Transaction transaction{.began = wall,
                          .batch = *write.batch,
                          .roster = write.roster,
                          .member = write.member,
                          .feed_first = feed.first(),
                          .items_first = std::max(feed.first(), feed_first_ + feed_.size()),
                          .items = {},
                          .keys = write.keys,
                          .waiting = feed.waiting()};
  for (std::uint64_t position = transaction.items_first; position < feed.end(); ++position) {
    const core::Feed::Item& item = feed.at(position);
    const WallTime born = wall - (now - item.born);
    if (const core::Entry* entry = item.entry()) {
      transaction.items.push_back({EntryId(entry->origin, entry->sequence), born});
    } else {
      transaction.items.push_back({*item.gap(), born});
    }
  }
  return transaction;
}

std::vector<MemberDisk::EntryId> MemberDisk::commit(const Transaction& transaction) {
  const core::JournalQueue::Batch& batch = transaction.batch;
  for (std::size_t i = 0; i < batch.entries.size(); ++i) {
    const core::Entry& entry = batch.entries[i];
    const core::Duration age = i < batch.ages.size() ? batch.ages[i] : core::Duration();
    const StoredEntry stored{entry.value, transaction.began - age, entries_written_++};
    // The real journal has one row for each number too.
    const bool is_new = entries_.emplace(EntryId(entry.origin, entry.sequence), stored).second;
    BRUIT_CHECK(is_new);
  }
  keys_.commit(transaction.keys);
  if (transaction.member) member_ = transaction.member;
  if (transaction.roster) {
    roster_ = *transaction.roster;
    roster_written_ = transaction.began;
    for (core::roster::Record& record : roster_) {
      record.rival = core::unknown_incarnation;
      record.seniority = 0;
    }
  }
  waiting_ = transaction.waiting;
  drop_feed_before(transaction.feed_first);
  BRUIT_CHECK(transaction.items_first == feed_first_ + feed_.size());
  feed_.append_range(transaction.items);
  BRUIT_CHECK(batch.checkpoint.has_value());
  return store_checkpoint(*batch.checkpoint, transaction.began);
}

std::vector<MemberDisk::EntryId> MemberDisk::store_checkpoint(const core::Checkpoint& checkpoint,
                                                              WallTime wall) {
  std::vector<EntryId> deleted;
  latest_own_ = checkpoint.latest_own;
  for (const core::Checkpoint::Log& log : checkpoint.logs) {
    logs_.insert_or_assign(log.origin, StoredLog{log, wall - log.age});
    const auto kept = entries_.lower_bound({log.origin, log.first});
    for (auto entry = entries_.lower_bound({log.origin, 0}); entry != kept;) {
      deleted.push_back(entry->first);
      entry = entries_.erase(entry);
    }
  }
  return deleted;
}

void MemberDisk::drop_feed_before(std::uint64_t position) {
  for (; feed_first_ < position && !feed_.empty(); ++feed_first_) feed_.pop_front();
  feed_first_ = std::max(feed_first_, position);
}

}  // namespace bruit::workbench
