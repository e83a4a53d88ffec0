// Rows: the tables of a journal. Each maps an id to bytes.
//
// Every row has an XXH3 checksum of its table, id and bytes, and row 0 of `parts` holds the sum of
// all other checksums. A changed, missing, stale or foreign row is therefore detected.
//
// `salt` has one random row that is never written again. It is in the sum, so the write-ahead log
// of another journal is detected even if it replaces all other rows.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/journal/database/sqlite.h"

namespace bruit::journal {

enum class Table : std::uint8_t { parts, origins, chunks, salt, keys, key_counts };

class Rows {
 public:
  using Visitor = std::function<void(std::uint64_t id, std::string_view bytes)>;

  // Creates the tables but those of the keys, in the current transaction.
  static void create(Database& database);
  explicit Rows(Database& database) : database_(database) {}
  bool has_key_tables() const;
  void create_key_tables();

  // These throw Damage. verify() checks the sum, and relies on scan() for the rows themselves.
  std::string get(Table table, std::uint64_t id);
  std::optional<std::string> find(Table table, std::uint64_t id);  // the row may be absent
  void scan(Table table, const Visitor& visit);                    // in the order of the ids
  // Returns the id and the bytes of the first row from `id` on, which must exist.
  std::pair<std::uint64_t, std::string> first_from(Table table, std::uint64_t id);
  void verify();

  // Changes stand between begin() and finish(), within one transaction of the database.
  void begin();
  void put(Table table, std::uint64_t id, std::string_view bytes);
  void erase(Table table, std::uint64_t id);
  void finish();

 private:
  struct Statements {
    Statement get, find, next, put, erase;
  };

  Statements& statements(Table table);
  std::uint64_t stored_checksum(Table table, std::uint64_t id);  // zero if there is no such row
  void store(Table table, std::uint64_t id, std::string_view bytes, std::uint64_t checksum);

  Database& database_;
  std::array<std::optional<Statements>, 6> statements_;
  std::uint64_t sum_ = 0;
};

}  // namespace bruit::journal
