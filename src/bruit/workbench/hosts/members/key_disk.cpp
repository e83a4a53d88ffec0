#include "bruit/workbench/hosts/members/key_disk.h"

#include <algorithm>

#include "bruit/workbench/hosts/members/key_workload.h"

namespace bruit::workbench {

void KeyDisk::commit(const core::keys::Transaction& transaction) {
  for (const core::keys::RowRef& row : transaction.added) {
    Row& stored = rows_[row->serial] = {record_of(*row, transaction.epoch), std::nullopt};
    if (row->expires()) stored.deadline = row->deadline - transaction.epoch;
  }
  for (const std::uint64_t serial : transaction.dropped) rows_.erase(serial);
  for (const auto& [origin, count] : transaction.counts) counts_[origin] = count;
  running_time_ = transaction.running_time;
  is_complete_ = transaction.is_complete;
}

core::keys::Stored KeyDisk::read() const {
  core::keys::Stored stored{.running_time = running_time_, .is_complete = is_complete_};
  for (const auto& [serial, row] : rows_) {
    stored.rows.push_back({serial, row.record});
    if (!row.deadline) continue;
    stored.rows.back().record.ttl = std::max(*row.deadline - running_time_, core::Duration(1));
  }
  for (const auto& [origin, count] : counts_) stored.counts.push_back({origin, count});
  return stored;
}

member_event::KeyCopy KeyDisk::copy() const {
  member_event::KeyCopy copy{.counts = counts_};
  for (const auto& [serial, row] : rows_)
    copy.rows.insert(KeyWorkload::number_in(row.record.value));
  return copy;
}

}  // namespace bruit::workbench
