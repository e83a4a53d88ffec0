// The reading half of contents.h.
#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "bruit/core/fnv.h"
#include "bruit/journal/contents.h"
#include "bruit/journal/key_rows.h"

namespace bruit::journal::schema {

Identity read_identity(Database& database) {
  return decode<Identity>(Rows(database).get(Table::parts, part::identity));
}

std::uint64_t read_size(Database& database) {
  return decode<Head>(Rows(database).get(Table::parts, part::head)).entries;
}

std::vector<core::MemberId> read_members(Database& database) {
  Rows rows(database);
  std::set<core::MemberId> members;
  rows.scan(Table::origins, [&](std::uint64_t /*id*/, std::string_view bytes) {
    members.insert(decode<OriginRow>(bytes).key.member);
  });
  for (const GapRow& gap : decode<std::vector<GapRow>>(rows.get(Table::parts, part::gaps))) {
    if (gap.key != OriginKey{}) members.insert(gap.key.member);
  }
  return {members.begin(), members.end()};
}

class Contents::Loader {
 public:
  Loader(Contents& contents, WallTime now, std::vector<core::Entry>* entries, Stored& stored)
      : contents_(contents), now_(now), entries_(entries), stored_(stored) {}

  void run() {
    load_parts();
    contents_.rows_.scan(Table::origins, [this](std::uint64_t id, std::string_view bytes) {
      load_origin(id, decode<OriginRow>(bytes));
    });
    std::ranges::sort(stored_.state.checkpoint.logs, {}, &core::Checkpoint::Log::origin);
    contents_.rows_.scan(
        Table::chunks, [this](std::uint64_t id, std::string_view bytes) { load_chunk(id, bytes); });
    stored_.keys = load_keys(contents_.rows_, contents_.key_log_, std::move(stored_.keys.packed));
    contents_.salt_ = core::fnv1a(contents_.rows_.get(Table::salt, 1));
    contents_.rows_.verify();
    for (const ChunkIndex::Piece& piece : pieces_.all()) contents_.index_.add(piece);
    std::erase_if(contents_.dead_chunks_,
                  [this](std::uint64_t id) { return contents_.index_.is_live(id); });
    if (contents_.index_.has_overlap()) throw Damage("it holds an entry twice");
    if (count_ != contents_.head_.entries) {
      throw Damage("there are " + std::to_string(count_) + " entries instead of " +
                   std::to_string(contents_.head_.entries));
    }
  }

 private:
  core::Duration age_of(WallTime time) const { return age_at(now_, time); }

  template <typename Row>
  Row get(std::uint64_t part) {
    return decode<Row>(contents_.rows_.get(Table::parts, part));
  }

  void load_parts() {
    contents_.is_identity_stored_ = get<Identity>(part::identity) == contents_.identity_;
    contents_.head_ = get<Head>(part::head);
    for (const ContactRow& contact : contents_.head_.contacts) {
      const auto node = contents_.nodes_.node_of(contact.member);
      if (!node) continue;
      stored_.state.checkpoint.contacts.push_back(
          {*node, age_of(contact.started), age_of(contact.heard)});
    }
    if (const auto latest = contents_.rows_.find(Table::parts, part::latest)) {
      contents_.latest_ = decode<Latest>(*latest);
    }
    stored_.state.checkpoint.latest_own =
        contents_.origin_of(contents_.latest_.own).value_or(core::Origin{});
    contents_.gaps_ = get<std::vector<GapRow>>(part::gaps);
    for (const GapRow& gap : contents_.gaps_) {
      const auto origin = contents_.origin_of(gap.key);
      if (origin) stored_.gaps.push_back({*origin, gap.first, gap.end});
    }
    stored_.feed.runs = get<std::vector<core::Feed::Run>>(part::runs);
    stored_.feed.first = stored_.feed.spans_first = contents_.head_.feed_first;
    const auto waiting = contents_.rows_.find(Table::parts, part::waiting);
    for (const GapRow& range : decode<std::vector<GapRow>>(waiting.value_or(""))) {
      const auto origin = contents_.origin_of(range.key);
      if (origin) stored_.feed.waiting.push_back({*origin, range.first, range.end});
    }
    auto roster = get<RosterRow>(part::roster);
    stored_.roster_age = roster.bytes.empty() ? core::Duration::zero() : age_of(roster.stored);
    stored_.roster = std::move(roster.bytes);
  }

  void load_origin(std::uint64_t id, const OriginRow& row) {
    contents_.origins_.emplace_hint(contents_.origins_.end(), id, row);
    contents_.ids_.emplace(row.key, id);
    const auto origin = contents_.origin_of(row.key);
    if (!origin || !row.is_listed) return;
    stored_.state.checkpoint.logs.push_back({.origin = *origin,
                                             .first = row.first,
                                             .count = row.count,
                                             .replicated = row.replicated,
                                             .age = age_of(row.newest),
                                             .published = row.published,
                                             .checksum = row.checksum,
                                             .link = row.link,
                                             .anchors = row.anchors});
  }

  void load_chunk(std::uint64_t id, std::string_view bytes) {
    contents_.next_chunk_ = id + 1;
    Decoder in(bytes);
    if (in.number() == chunk_of_feed) {
      load_feed(id, in);
      return;
    }
    contents_.dead_chunks_.push_back(id);  // until it turns out to have a piece
    for (ChunkEntry entry; !in.at_end();) {
      read(in, entry);
      load_entry(id, entry);
    }
  }

  void load_entry(std::uint64_t chunk, const ChunkEntry& entry) {
    const auto row = contents_.origins_.find(entry.origin);
    if (row == contents_.origins_.end() || entry.sequence < row->second.first) return;
    const auto origin = contents_.origin_of(row->second.key);
    if (!origin) throw UnlistedMember(row->second.key.member);
    pieces_.add(entry.origin, entry.sequence, chunk);
    ++count_;
    if (entries_ == nullptr) return;
    entries_->push_back({*origin, entry.sequence, core::Value(entry.value)});
    stored_.state.ages.push_back(age_of(entry.born));
  }

  void load_feed(std::uint64_t chunk, Decoder& in) {
    FeedOrder& feed = stored_.feed;
    const std::uint64_t first = in.number();
    if (feed.spans.empty()) feed.spans_first = feed_end_ = std::min(first, feed.first);
    if (first != feed_end_) throw Damage("a part of its feed is missing");
    while (!in.at_end()) {
      FeedRow row;
      read(in, row);
      feed.spans.push_back({.origin = contents_.origin_of(row.range.key).value_or(core::Origin{}),
                            .first = row.range.first,
                            .end = row.range.end,
                            .is_gap = row.reported.has_value(),
                            .age = age_of(row.reported.value_or(now_))});
      feed_end_ += feed.spans.back().items();
    }
    contents_.index_.add({feed_stream, first, feed_end_, chunk});
  }

  Contents& contents_;
  WallTime now_;
  std::vector<core::Entry>* entries_;
  Stored& stored_;
  ChunkIndex::Pieces pieces_;
  std::uint64_t count_ = 0;
  std::uint64_t feed_end_ = 0;
};

Contents::Contents(Database& database, Identity identity, NodeMap nodes, WallTime now,
                   std::vector<core::Entry>* entries, Stored& stored)
    : rows_(database), identity_(std::move(identity)), nodes_(std::move(nodes)) {
  Loader(*this, now, entries, stored).run();
}

OriginKey Contents::key_of(const core::Origin& origin) const {
  if (origin == core::Origin{}) return {};
  return {nodes_.id_of(origin.node), origin.incarnation};
}

std::optional<core::Origin> Contents::origin_of(const OriginKey& key) const {
  if (key == OriginKey{}) return core::Origin{};
  const auto node = nodes_.node_of(key.member);
  if (!node) return std::nullopt;
  return core::Origin{*node, key.incarnation};
}

std::vector<Life> Contents::lives() const {
  std::vector<Life> lives;
  for (const auto& [id, row] : origins_) {
    const std::uint64_t values = index_.count_below({id, whole_stream});
    if (values > 0) lives.push_back({origin_of(row.key).value(), values, row.began});
  }
  return lives;
}

}  // namespace bruit::journal::schema
