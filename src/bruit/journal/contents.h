// Contents: reads a journal of format 2 to 4, writes format 4, and knows which rows are still
// needed.
//
// A write has two steps. stage() changes the database within the caller's transaction, and apply()
// updates this object after the commit, so a failed transaction leaves both as they were.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "bruit/journal/chunk_index.h"
#include "bruit/journal/journal_file.h"
#include "bruit/journal/key_log.h"
#include "bruit/journal/row_encodings.h"
#include "bruit/journal/rows.h"

namespace bruit::journal::schema {

// A chunk ends with the entry that takes it beyond this size. The journal deletes whole chunks.
inline constexpr std::size_t chunk_bytes = std::size_t{64} << 10;

// Creates the tables in the current transaction.
void create(Database& database, const Identity& identity);
Identity read_identity(Database& database);
std::uint64_t read_size(Database& database);
// Returns the members that origins and gaps name, in ascending order.
std::vector<core::MemberId> read_members(Database& database);

class Contents {
 public:
  struct Change {
    Head head;
    Latest latest;
    std::optional<core::MemberId> member{};
    std::map<std::uint64_t, OriginRow> origins{};  // the new and the changed ones, by id
    std::map<OriginKey, std::uint64_t> new_ids{};
    std::vector<std::uint64_t> expired{};
    std::vector<ChunkIndex::Cut> cuts{};
    std::vector<ChunkIndex::Piece> pieces{};
    std::uint64_t next_chunk = 0;
    std::vector<std::uint64_t> dead_chunks{};
    std::optional<std::vector<GapRow>> gaps{};
    KeyLog::Change keys{};
  };

  // Checks the whole file, and throws Damage or UnlistedMember. It fills `stored`, and `entries`
  // unless that is null. The next write stores `identity`.
  Contents(Database& database, Identity identity, NodeMap nodes, WallTime now,
           std::vector<core::Entry>* entries, Stored& stored);

  // `starts` holds Life::began for origins that may be new. Unless the transaction has a full
  // checkpoint, the time is logarithmic in the number of stored origins.
  Change stage(const Transaction& transaction, const std::map<core::Origin, std::int64_t>& starts,
               WallTime now, Sweep sweep = Sweep::paced);
  void apply(Change change);

  std::uint64_t size() const { return head_.entries; }
  std::vector<Life> lives() const;
  const KeyLog& key_log() const { return key_log_; }
  std::uint64_t transactions() const { return latest_.transaction; }  // zero in format 2
  std::uint64_t salt() const { return salt_; }                        // differs between journals

 private:
  class Loader;
  class Stager;

  OriginKey key_of(const core::Origin& origin) const;
  std::optional<core::Origin> origin_of(const OriginKey& key) const;

  Rows rows_;
  Identity identity_;
  bool is_identity_stored_ = false;
  NodeMap nodes_;
  std::uint64_t salt_ = 0;
  Head head_;
  Latest latest_;
  std::map<std::uint64_t, OriginRow> origins_;
  std::map<OriginKey, std::uint64_t> ids_;
  std::vector<GapRow> gaps_;
  ChunkIndex index_;
  std::vector<std::uint64_t> dead_chunks_;  // exactly the stored chunks that `index_` lacks
  KeyLog key_log_;
  std::uint64_t next_chunk_ = 1;
  Encoder chunk_;  // a member only so that each write reuses its memory
};

// In the ChunkIndex, the stream of an origin is the id of its row.
inline constexpr std::uint64_t feed_stream = 0;
inline constexpr std::uint64_t whole_stream = ~std::uint64_t{0};  // as ChunkIndex::Cut::first

}  // namespace bruit::journal::schema
