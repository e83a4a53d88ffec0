// Reads journals of format 1, which named members by their position in a list and never dropped an
// entry. All functions throw Damage or SqliteError.
//
//     members  the list, and which member owns the journal
//     lives    the origins
//     entries  one row with a checksum for each entry, in the order of writing
//     summary  the number of entries, and a checksum of `members`
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "bruit/journal/database/sqlite.h"
#include "bruit/journal/journal_file.h"

namespace bruit::journal::format1 {

using Visitor = std::function<void(const Life&, std::uint64_t sequence, std::string_view value)>;

Owner read_owner(const Database& database);
std::uint64_t read_size(const Database& database);
// Checks and visits every entry. NodeIds are those of read_owner(). Returns the origins.
std::vector<Life> scan(const Database& database, const Visitor& visit);
void drop_tables(Database& database);

}  // namespace bruit::journal::format1
