// KeyDisk: the keys in the journal of a simulated member.
//
// It is only a header, and needs only the core, because the core's tests use it too.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "bruit/core/keys/packed_row.h"
#include "bruit/core/keys/stored.h"

namespace bruit::workbench {

class KeyDisk {
 public:
  void commit(const core::keys::Transaction& transaction) {
    for (const core::keys::PackedRef& row : rows_in(transaction.packed)) {
      Row& stored = rows_[row->serial()] = {record_of(*row, transaction.epoch), std::nullopt};
      if (row->expires()) stored.deadline = row->deadline() - transaction.epoch;
    }
    for (const std::uint64_t serial : transaction.dropped) rows_.erase(serial);
    for (const auto& [origin, count] : transaction.counts) counts_[origin] = {{0, count}};
    for (const auto& [origin, from, count] : transaction.steps) counts_.at(origin)[from] = count;
    running_time_ = transaction.running_time;
    is_complete_ = transaction.is_complete;
    synced_wall_ = transaction.synced_wall;
  }

  core::keys::Stored read() const {
    core::keys::Stored stored{
        .running_time = running_time_, .is_complete = is_complete_, .synced_wall = synced_wall_};
    for (const auto& [serial, row] : rows_) {
      core::keys::Record record = row.record;
      if (row.deadline) record.ttl = std::max(*row.deadline - running_time_, core::Duration(1));
      make_rows_in(stored.packed).push_back(pack(record, serial, {}));
    }
    for (const auto& [origin, steps] : counts_) {
      stored.counts.push_back({origin, steps.at(0)});
      for (const auto& [from, count] : steps) {
        if (from > 0) stored.steps.push_back({origin, from, count});
      }
    }
    return stored;
  }
  std::size_t rows() const { return rows_.size(); }

 private:
  struct Row {
    core::keys::Record record;
    std::optional<core::Duration> deadline;  // in running time
  };

  std::map<std::uint64_t, Row> rows_;                                       // by serial
  std::map<std::uint64_t, std::map<std::uint64_t, std::uint64_t>> counts_;  // by origin and hash
  core::Duration running_time_{}, synced_wall_{};
  bool is_complete_ = false;
};

}  // namespace bruit::workbench
