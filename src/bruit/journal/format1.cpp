#include "bruit/journal/format1.h"

#include <limits>
#include <optional>
#include <string>

#include "bruit/journal/checksum.h"
#include "bruit/journal/chunk_index.h"
#include "bruit/journal/damage.h"

namespace bruit::journal::format1 {
namespace {

std::int64_t summary_of(const Database& database, const std::string& column) {
  Statement summary(database.get(), "SELECT " + column + " FROM summary");
  if (!summary.step()) throw Damage("its summary is missing");
  return summary.integer(0);
}

std::vector<Life> read_lives(const Database& database) {
  const auto members = std::ssize(read_owner(database).members);
  std::vector<Life> lives;
  Statement rows(database.get(), "SELECT id, node, incarnation, began FROM lives ORDER BY id");
  while (rows.step()) {
    const std::int64_t node = rows.integer(1);
    const std::int64_t incarnation = rows.integer(2);
    if (rows.integer(0) != std::ssize(lives) + 1 || node < 0 || node >= members ||
        incarnation == 0) {
      throw Damage("origin " + std::to_string(lives.size() + 1) + " fails its checksum");
    }
    Life life{.origin = {core::NodeId{static_cast<std::uint32_t>(node)},
                         static_cast<core::Incarnation>(incarnation)},
              .began = {}};
    if (rows.type(3) == SQLITE_INTEGER) life.began = rows.integer(3);
    lives.push_back(life);
  }
  return lives;
}

}  // namespace

Owner read_owner(const Database& database) {
  Owner owner;
  std::optional<core::NodeId> node;
  Statement members(database.get(), "SELECT id, name, owner FROM members ORDER BY id");
  while (members.step()) {
    const auto index = static_cast<std::uint32_t>(owner.members.size());
    if (members.integer(0) != index) throw Damage("a member of the cluster is missing");
    owner.members.emplace_back(members.bytes(1));
    if (members.integer(2) == 0) continue;
    if (node) throw Damage("it names two owners");
    node = core::NodeId{index};
  }
  if (!node) throw Damage("it names no owner");
  owner.node = *node;
  if (summary_of(database, "members_checksum") != checksum(owner)) {
    throw Damage("the member list fails its checksum");
  }
  return owner;
}

std::uint64_t read_size(const Database& database) {
  return static_cast<std::uint64_t>(summary_of(database, "entries"));
}

std::vector<Life> scan(const Database& database, const Visitor& visit) {
  std::vector<Life> lives = read_lives(database);
  ChunkIndex::Pieces pieces;
  std::int64_t position = 0;
  Statement rows(database.get(),
                 "SELECT position, life, sequence, value, checksum FROM entries ORDER BY position");
  while (rows.step()) {
    if (rows.integer(0) != ++position) {
      throw Damage("entry " + std::to_string(position) + " is missing");
    }
    const std::size_t life = static_cast<std::size_t>(rows.integer(1)) - 1;
    const std::int64_t sequence = rows.integer(2);
    const std::string_view value = rows.bytes(3);
    if (life >= lives.size() || sequence < 0 ||
        sequence == std::numeric_limits<std::int64_t>::max() ||
        checksum(position, lives[life].origin, sequence, value) != rows.integer(4)) {
      throw Damage("entry " + std::to_string(position) + " fails its checksum");
    }
    ++lives[life].values;
    pieces.add(life, static_cast<std::uint64_t>(sequence), 0);
    visit(lives[life], static_cast<std::uint64_t>(sequence), value);
  }
  if (const std::uint64_t size = read_size(database);
      size != static_cast<std::uint64_t>(position)) {
    throw Damage("there are " + std::to_string(position) + " entries instead of " +
                 std::to_string(size));
  }
  ChunkIndex index;
  for (const ChunkIndex::Piece& piece : pieces.all()) index.add(piece);
  if (index.has_overlap()) throw Damage("it holds an entry twice");
  return lives;
}

void drop_tables(Database& database) {
  database.execute("DROP TABLE members; DROP TABLE lives; DROP TABLE entries; DROP TABLE summary");
}

}  // namespace bruit::journal::format1
