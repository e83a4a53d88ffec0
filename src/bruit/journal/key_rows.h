// The keys in a journal: a row of Table::keys for each of their rows, by its serial, a row of
// Table::key_counts for each origin, and the row part::keys.
//
// The two tables are created with the first count. A journal without part::keys is of release 0.3
// or of a fixed list. It counts as complete, so that keys never hold up an upgrade.
#pragma once

#include "bruit/core/keys/stored.h"
#include "bruit/journal/rows.h"

namespace bruit::journal::schema {

// Throws Damage.
core::keys::Stored load_keys(Rows& rows);
// Stands between Rows::begin() and Rows::finish().
void put_keys(Rows& rows, const core::keys::Transaction& transaction);

}  // namespace bruit::journal::schema
