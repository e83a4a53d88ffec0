// The writing half of contents.h.
#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "bruit/journal/contents.h"
#include "bruit/journal/key_rows.h"

namespace bruit::journal::schema {

void create(Database& database, const Identity& identity) {
  Rows::create(database);
  Rows rows(database);
  rows.begin();
  rows.put(Table::parts, part::identity, encode(identity));
  rows.put(Table::parts, part::head, encode(Head{}));
  rows.put(Table::parts, part::gaps, "");
  rows.put(Table::parts, part::runs, "");
  rows.put(Table::parts, part::roster, encode(RosterRow{}));
  const KeyLog empty_log;
  KeyLog::Writer key_log(empty_log, rows);
  if (identity.is_open()) put_keys(rows, key_log, {});
  rows.finish();
}

class Contents::Stager {
 public:
  Stager(Contents& contents, const std::map<core::Origin, std::int64_t>& starts, WallTime now)
      : contents_(contents),
        rows_(contents.rows_),
        starts_(starts),
        now_(now),
        change_{.head = contents.head_,
                .latest = contents.latest_,
                .next_chunk = contents.next_chunk_} {}

  Change run(const Transaction& transaction, Sweep sweep) {
    rows_.begin();
    if (transaction.checkpoint) take_checkpoint(*transaction.checkpoint);
    if (transaction.feed) change_.cuts.push_back({feed_stream, transaction.feed->first});
    // Deleting comes first, so that the new chunks take the freed pages.
    change_.dead_chunks = contents_.dead_chunks_;
    change_.dead_chunks.append_range(contents_.index_.dead_after(change_.cuts));
    if (sweep != Sweep::paced || !defers_deletes(transaction)) {
      for (const std::uint64_t chunk : std::exchange(change_.dead_chunks, {})) {
        rows_.erase(Table::chunks, chunk);
      }
    }
    put_entries(transaction);
    if (transaction.feed) put_feed(*transaction.feed);
    if (!transaction.gaps.empty()) put_gaps(transaction.gaps);
    for (const std::uint64_t id : change_.expired) rows_.erase(Table::origins, id);
    for (const auto& [id, row] : change_.origins) rows_.put(Table::origins, id, encode(row));
    if (transaction.roster) {
      rows_.put(Table::parts, part::roster, encode(RosterRow{*transaction.roster, now_}));
    }
    KeyLog::Writer key_log(contents_.key_log_, rows_);
    if (transaction.keys != nullptr) put_keys(rows_, key_log, *transaction.keys);
    change_.keys = key_log.finish(sweep);
    put_identity(transaction.member);
    ++change_.latest.transaction;
    rows_.put(Table::parts, part::latest, encode(change_.latest));
    rows_.put(Table::parts, part::head, encode(change_.head));
    rows_.finish();
    return std::move(change_);
  }

 private:
  // An age is measured before its transaction reads the clock, so an unchanged row yields a
  // slightly different time in every checkpoint. That alone must not rewrite the row.
  static constexpr core::Duration age_tolerance = std::chrono::seconds(1);

  WallTime time_of(core::Duration age) const { return time_before(now_, age); }

  // Deleting one small chunk rewrites more pages than the rest of a small transaction, so a series
  // of those deletes only in every 64th. The stored feed must have no hole, so its dead chunks stay
  // only before a live one.
  bool defers_deletes(const Transaction& transaction) const {
    constexpr std::uint64_t interval = 64;
    constexpr std::size_t small_bytes = 4096;
    const std::size_t count = transaction.records.size() + transaction.borrowed.size();
    std::size_t bytes = count;
    for (std::size_t i = 0; i < count && bytes <= small_bytes; ++i) {
      bytes += record_at(transaction, i).value.size();
    }
    return count > 0 && bytes <= small_bytes && change_.latest.transaction % interval != 0 &&
           transaction.feed && contents_.index_.outlasts({feed_stream, transaction.feed->first});
  }

  // Adds a row if the origin has none.
  std::uint64_t id_of(const core::Origin& origin) {
    const OriginKey key = contents_.key_of(origin);
    if (const auto known = contents_.ids_.find(key); known != contents_.ids_.end()) {
      return known->second;
    }
    const auto [added, is_new] = change_.new_ids.try_emplace(key, change_.head.next_origin);
    if (is_new) {
      OriginRow& row = change_.origins[change_.head.next_origin++] = {.key = key};
      if (const auto start = starts_.find(origin); start != starts_.end()) {
        row.began = start->second;
      }
    }
    return added->second;
  }

  const OriginRow& row_of(std::uint64_t id) const {
    const auto changed = change_.origins.find(id);
    return changed != change_.origins.end() ? changed->second : contents_.origins_.at(id);
  }

  void cut(std::uint64_t id, std::uint64_t first) {
    change_.cuts.push_back({id, first});
    change_.head.entries -= contents_.index_.count_below({id, first});
  }

  void take_log(std::uint64_t id, const core::Checkpoint::Log& log) {
    const OriginRow& stored = row_of(id);
    OriginRow row{.key = stored.key,
                  .began = stored.began,
                  .is_listed = true,
                  .first = std::max(stored.first, log.first),
                  .count = log.count,
                  .replicated = log.replicated,
                  .newest = stored.newest,
                  .published = log.published,
                  .checksum = log.checksum,
                  .link = log.link,
                  .anchors = log.anchors};
    const WallTime newest = time_of(log.age);
    const core::Duration drift = age_at(now_, newest) - age_at(now_, stored.newest);
    if (row == stored && std::chrono::abs(drift) < age_tolerance) return;
    row.newest = newest;
    if (row.first > stored.first) cut(id, row.first);
    change_.origins[id] = std::move(row);
  }

  void expire_all_but(std::vector<std::uint64_t> listed) {
    std::ranges::sort(listed);
    for (const auto& [id, row] : contents_.origins_) {
      // The strategy cannot list a member that has left the list. Its counts stay, so that its
      // values are not delivered again if it returns.
      if (!row.is_listed || std::ranges::binary_search(listed, id) ||
          !contents_.origin_of(row.key)) {
        continue;
      }
      change_.expired.push_back(id);
      cut(id, whole_stream);
    }
  }

  void take_checkpoint(const core::Checkpoint& checkpoint) {
    std::vector<std::uint64_t> listed;
    for (const core::Checkpoint::Log& log : checkpoint.logs) {
      listed.push_back(id_of(log.origin));
      take_log(listed.back(), log);
    }
    if (!checkpoint.is_partial) expire_all_but(std::move(listed));
    change_.latest.own = contents_.key_of(checkpoint.latest_own);
    change_.head.contacts.clear();
    for (const core::Contact& contact : checkpoint.contacts) {
      change_.head.contacts.push_back({contents_.nodes_.id_of(contact.member),
                                       time_of(contact.started), time_of(contact.heard)});
    }
  }

  void put_identity(std::optional<core::MemberId> member) {
    if (contents_.is_identity_stored_ && !member) return;
    Identity identity = contents_.identity_;
    if (member && !identity.is_open()) {
      throw std::invalid_argument("a member of a fixed list cannot take another id");
    }
    identity.self = member.value_or(identity.self);
    change_.member = member;
    rows_.put(Table::parts, part::identity, encode(identity));
  }

  static BorrowedRecord record_at(const Transaction& transaction, std::size_t index) {
    const std::size_t owned = transaction.records.size();
    if (index >= owned) return transaction.borrowed[index - owned];
    const Record& record = transaction.records[index];
    return {record.origin, record.sequence, record.value};
  }

  void put_entries(const Transaction& transaction) {
    ChunkIndex::Pieces pieces;
    Encoder& chunk = contents_.chunk_;
    chunk.clear();
    WallTime previous = 0;
    std::optional<core::Origin> origin;  // of the present run of entries
    std::uint64_t id = 0;
    std::uint64_t first_retained = 0;
    const auto end_chunk = [&] {
      rows_.put(Table::chunks, change_.next_chunk++, chunk.bytes());
      chunk.clear();
      previous = 0;
    };
    for (std::size_t i = 0; i < transaction.records.size() + transaction.borrowed.size(); ++i) {
      const BorrowedRecord record = record_at(transaction, i);
      if (origin != record.origin) {
        origin = record.origin;
        id = id_of(record.origin);
        first_retained =
            std::ranges::binary_search(change_.expired, id) ? whole_stream : row_of(id).first;
      }
      // The log may have dropped an entry while it waited for this transaction.
      if (record.sequence < first_retained) continue;
      const WallTime born = i < transaction.ages.size() ? time_of(transaction.ages[i]) : now_;
      if (chunk.bytes().empty()) chunk.number(chunk_of_entries);
      write(chunk, {id, record.sequence, born, record.value}, std::exchange(previous, born));
      pieces.add(id, record.sequence, change_.next_chunk);
      ++change_.head.entries;
      if (chunk.bytes().size() >= chunk_bytes) end_chunk();
    }
    if (!chunk.bytes().empty()) end_chunk();
    change_.pieces = pieces.all();
  }

  void put_feed(const FeedOrder& feed) {
    change_.head.feed_first = feed.first;
    const std::string runs = encode(feed.runs);
    if (runs != rows_.get(Table::parts, part::runs)) rows_.put(Table::parts, part::runs, runs);
    put_waiting(feed.waiting);
    if (feed.spans.empty()) return;
    Encoder chunk;
    chunk.number(chunk_of_feed).number(feed.spans_first);
    std::uint64_t end = feed.spans_first;
    for (const FeedOrder::Span& span : feed.spans) {
      FeedRow row{.range = {contents_.key_of(span.origin), span.first, span.end}};
      if (span.is_gap) row.reported = time_of(span.age);
      write(chunk, row);
      end += span.items();
    }
    change_.pieces.push_back({feed_stream, feed.spans_first, end, change_.next_chunk});
    rows_.put(Table::chunks, change_.next_chunk++, chunk.bytes());
  }

  void put_waiting(std::span<const core::Gap> ranges) {
    if (ranges.empty()) return rows_.erase(Table::parts, part::waiting);
    std::vector<GapRow> rows;
    for (const core::Gap& range : ranges) {
      rows.push_back({contents_.key_of(range.origin), range.first, range.end});
    }
    rows_.put(Table::parts, part::waiting, encode(rows));
  }

  void put_gaps(std::span<const core::Gap> gaps) {
    std::vector<GapRow>& all = change_.gaps.emplace(contents_.gaps_);
    for (const core::Gap& gap : gaps.last(std::min(gaps.size(), Stored::gaps_max))) {
      all.push_back({contents_.key_of(gap.origin), gap.first, gap.end});
    }
    const auto kept = static_cast<std::ptrdiff_t>(std::min(all.size(), Stored::gaps_max));
    all.erase(all.begin(), all.end() - kept);
    rows_.put(Table::parts, part::gaps, encode(all));
  }

  Contents& contents_;
  Rows& rows_;
  const std::map<core::Origin, std::int64_t>& starts_;
  WallTime now_;
  Change change_;
};

Contents::Change Contents::stage(const Transaction& transaction,
                                 const std::map<core::Origin, std::int64_t>& starts, WallTime now,
                                 Sweep sweep) {
  return Stager(*this, starts, now).run(transaction, sweep);
}

void Contents::apply(Change change) {
  head_ = std::move(change.head);
  latest_ = change.latest;
  identity_.self = change.member.value_or(identity_.self);
  for (const std::uint64_t id : change.expired) ids_.erase(origins_.extract(id).mapped().key);
  for (auto& [id, row] : change.origins) origins_[id] = std::move(row);
  ids_.merge(change.new_ids);
  for (const ChunkIndex::Cut& cut : change.cuts) index_.cut(cut);
  for (const ChunkIndex::Piece& piece : change.pieces) index_.add(piece);
  next_chunk_ = change.next_chunk;
  dead_chunks_ = std::move(change.dead_chunks);
  if (change.gaps) gaps_ = std::move(*change.gaps);
  key_log_.apply(change.keys);
  is_identity_stored_ = true;
}

}  // namespace bruit::journal::schema
