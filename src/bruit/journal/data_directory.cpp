#include "bruit/journal/data_directory.h"

#include <algorithm>
#include <map>
#include <random>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/journal/journal_folder.h"
#include "bruit/journal/wall_time.h"

namespace bruit::journal {
namespace {

std::uint64_t random_id() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>(1)(device);
}

// Finds the restored entries that the feed refers to.
class RestoredEntries {
 public:
  RestoredEntries(const std::vector<core::Entry>& entries, const core::JournalState& state,
                  core::Time now)
      : entries_(entries), state_(state), now_(now) {
    for (std::size_t i = 0; i < entries.size(); ++i) by_origin_[entries[i].origin].push_back(i);
  }

  // The entries of an origin are in ascending order, because only format 1 stored others.
  std::optional<core::Feed::Item> find(const core::Origin& origin, std::uint64_t sequence) const {
    const auto indexes = by_origin_.find(origin);
    if (indexes == by_origin_.end()) return std::nullopt;
    const auto sequence_of = [this](std::size_t index) { return entries_[index].sequence; };
    const auto found = std::ranges::lower_bound(indexes->second, sequence, {}, sequence_of);
    if (found == indexes->second.end() || sequence_of(*found) != sequence) return std::nullopt;
    return item(*found);
  }

  // Appends the member's own values that became durable in the last transaction. The strategy had
  // not delivered them when it began, so neither its checkpoint nor its feed counts them.
  void append_undelivered(core::Feed& feed) const {
    std::map<core::Origin, std::uint64_t> counts;
    for (const core::Checkpoint::Log& log : state_.checkpoint.logs) counts[log.origin] = log.count;
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      if (entries_[i].sequence >= counts[entries_[i].origin]) feed.append(item(i));
    }
  }

 private:
  core::Feed::Item item(std::size_t index) const {
    return {.content = entries_[index], .born = now_ - state_.ages[index]};
  }

  const std::vector<core::Entry>& entries_;
  const core::JournalState& state_;
  core::Time now_;
  std::map<core::Origin, std::vector<std::size_t>> by_origin_;
};

core::Feed::Stored restore_feed(const FeedOrder& order, const RestoredEntries& entries,
                                core::Time now) {
  core::Feed::Stored feed{
      .runs = order.runs, .first = order.first, .items = {}, .waiting = order.waiting};
  std::uint64_t position = order.spans_first;
  for (const FeedOrder::Span& span : order.spans) {
    for (std::uint64_t i = 0; i < span.items(); ++i) {
      if (position++ < feed.first) continue;
      if (span.is_gap) {
        feed.items.push_back({core::Gap{span.origin, span.first, span.end}, now - span.age});
      } else if (auto item = entries.find(span.origin, span.first + i)) {
        feed.items.push_back(std::move(*item));
      } else {
        feed.append_dropped(span.origin, span.first + i);
      }
    }
  }
  return feed;
}

// Describes the feed, with the items from position `from` on.
FeedOrder order_of(const core::Feed& feed, std::uint64_t from, core::Time now) {
  FeedOrder order{.runs = feed.runs(),
                  .first = feed.first(),
                  .spans_first = std::max(from, feed.first()),
                  .spans = {},
                  .waiting = feed.waiting()};
  for (std::uint64_t position = order.spans_first; position < feed.end(); ++position) {
    const core::Feed::Item& item = feed.at(position);
    if (const core::Gap* gap = item.gap()) {
      order.spans.push_back({gap->origin, gap->first, gap->end, true, now - item.born});
      continue;
    }
    const core::Entry& entry = *item.entry();
    if (order.spans.empty() || order.spans.back().is_gap ||
        order.spans.back().origin != entry.origin || order.spans.back().end != entry.sequence) {
      order.spans.push_back({entry.origin, entry.sequence, entry.sequence});
    }
    ++order.spans.back().end;
  }
  return order;
}

std::uint64_t next_run(const FeedOrder& order, const FileOptions& options) {
  // Runs only ascend, so one start in the far future would leave all later cursors too large for
  // clients that parse them as signed numbers.
  constexpr std::int64_t year_2200 = 7'258'118'400'000;
  const std::int64_t milliseconds =
      std::clamp<std::int64_t>(wall_time_of(options.wall_clock()) / 1000, 0, year_2200);
  return core::new_run(static_cast<std::uint64_t>(milliseconds), random_id(),
                       order.runs.empty() ? 0 : order.runs.back().number);
}

}  // namespace

DataDirectory::DataDirectory(Options options, core::Time now)
    : cluster_(std::move(options.cluster)) {
  make_private_journal(options.path / file_name);
  JournalFile file = JournalFile::of_cluster(
      options.path / file_name, cluster_,
      options.new_member != 0 ? options.new_member : random_id(), options.file);
  member_ = file.member();
  std::vector<core::Entry> entries = file.read();
  Stored stored = file.take_stored();

  const RestoredEntries lookup(entries, stored.state, now);
  core::Feed feed(options.retention, next_run(stored.feed, options.file), now,
                  restore_feed(stored.feed, lookup, now));
  // The run should be durable before a cursor names it, or that cursor's reader is told after a
  // crash that it has missed items. The undelivered values must wait for a checkpoint that counts
  // them, or another crash would append them twice.
  durable_ = progress(feed);
  try {
    const int old_format = file.format();
    file.commit({.feed = order_of(feed, feed.end(), now)});
    if (file.format() != old_format) {
      stored.warnings.push_back(
          "The journal was migrated from format " + std::to_string(old_format) + " to format " +
          std::to_string(file.format()) + ", which earlier releases cannot read.");
    }
  } catch (const JournalError& error) {
    durable_.has_run = false;
    stored.warnings.push_back(
        std::string("The member starts, but accepts no values until it can write its journal: ") +
        error.what() + ".");
  }
  submitted_ = durable_;
  lookup.append_undelivered(feed);
  feed.trim(now);

  restored_.emplace(Restored{std::move(entries), std::move(stored.state), std::move(feed),
                             std::move(stored.roster), stored.roster_age,
                             std::move(stored.warnings), std::move(stored.keys),
                             std::move(stored.gaps)});
  writer_ = std::make_unique<JournalWriter>(std::move(file), std::move(options.on_written));
}

DataDirectory::Restored DataDirectory::take_restored() {
  BRUIT_CHECK(restored_.has_value());
  return *std::exchange(restored_, std::nullopt);
}

void DataDirectory::set_roster(std::string roster) {
  roster_ = std::move(roster);
  ++roster_version_;
}

void DataDirectory::set_member(core::MemberId member) {
  member_ = member;
  ++member_version_;
}

void DataDirectory::set_keys(core::keys::Transaction keys) { keys_ = std::move(keys); }

void DataDirectory::write(const core::JournalQueue::Batch& batch, const core::Feed& feed,
                          core::Time now) {
  BRUIT_CHECK(batch.checkpoint.has_value());
  BRUIT_CHECK(lent_.empty());
  lent_ = batch.entries;
  Transaction transaction = borrowing_transaction_of(batch);
  transaction.feed = order_of(feed, durable_.feed_end, now);
  if (roster_version_ != durable_.roster_version) transaction.roster = roster_;
  if (member_version_ != durable_.member_version) transaction.member = member_;
  lent_keys_ = std::exchange(keys_, std::nullopt);
  if (lent_keys_) transaction.keys = &*lent_keys_;
  submitted_ = progress(feed);
  writer_->commit(std::move(transaction));
}

std::optional<JournalWriter::Written> DataDirectory::take_written(core::Duration timeout) {
  auto written = writer_->take_written(timeout);
  if (!written) return std::nullopt;
  lent_.clear();
  lent_keys_.reset();
  if (written->error.empty()) {
    durable_ = submitted_;
  } else {
    submitted_ = durable_;
  }
  return written;
}

bool DataDirectory::has_unwritten(const core::Feed& feed) const {
  return progress(feed) != submitted_;
}

DataDirectory::Progress DataDirectory::progress(const core::Feed& feed) const {
  return {.has_run = true,
          .feed_end = feed.end(),
          .roster_version = roster_version_,
          .member_version = member_version_};
}

}  // namespace bruit::journal
