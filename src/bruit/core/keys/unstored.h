// Unstored: the changes of rows and counts that the journal does not hold yet. Its size is bounded
// by the rows that are held or stored, however long the journal fails.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "bruit/core/keys/counts.h"
#include "bruit/core/keys/stored.h"

namespace bruit::core::keys {

class Unstored {
 public:
  void add(const RowRef& row) {
    waiting_.added.emplace_hint(waiting_.added.end(), row->serial, row);
  }
  void drop(const Row& row);
  void raise(std::uint64_t origin) { waiting_.origins.insert(origin); }
  bool empty() const;

  // Moves the changes into a transaction. One of the next two calls follows.
  void begin(const CountMap& counts, Transaction& transaction);
  void confirm() { writing_ = {}; }
  void retry();

 private:
  struct Changes {
    std::map<std::uint64_t, RowRef> added;  // by serial
    std::vector<std::uint64_t> dropped;
    std::set<std::uint64_t> origins;
  };
  Changes waiting_, writing_;
};

}  // namespace bruit::core::keys
