// DeliveryLog: what each node has delivered of each origin, and which gaps it has reported. It
// checks the invariants "order" and "gaps" of invariants.h, and tells a gap from a loss.
//
// Only fixed lists of strategies that number their values take part. None of their faults forks an
// origin, so every gap has a known size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/core/entry.h"
#include "bruit/core/retention.h"

namespace bruit::workbench {

class DeliveryLog {
 public:
  DeliveryLog(std::size_t node_count, const core::Retention& retention);

  // Whether the retention allows a node to drop anything.
  bool may_drop() const { return retention_ != core::Retention{}; }

  void on_broadcast(ElementId element, core::Time now);
  // `remembers` is true if the node has a journal of its earlier runs.
  void on_start(std::uint32_t node, bool remembers);
  // From now on ages on the nodes' clocks say nothing about the time of the simulation.
  void on_clock_drift() { clocks_drift_ = true; }

  // These return what is wrong, as a predicate whose subject is the node.
  std::optional<std::string> on_entry(std::uint32_t node, ElementId element,
                                      const core::Entry& entry, bool is_restored);
  std::optional<std::string> on_gap(std::uint32_t node, const core::Gap& gap, core::Time now);

  // Whether the node may lack the value: it has reported a gap that covers the value, or delivered
  // it before a restart with a trimmed journal.
  bool excuses(std::uint32_t node, ElementId element) const;

 private:
  struct Stream {
    std::map<std::uint64_t, ElementId> elements;  // by sequence number; only if may_drop()
    std::vector<std::uint64_t> next;              // by node: the lowest number it may deliver
  };

  Stream& stream_of(const core::Origin& origin);
  void excuse(std::uint32_t node, ElementId element);
  core::Time broadcast_at(ElementId element) const;
  bool is_older(core::Time born, core::Duration age, core::Time now) const;

  core::Retention retention_;
  std::map<core::Origin, Stream> streams_;
  std::vector<std::vector<bool>> excused_;  // by node and element
  std::vector<core::Time> broadcast_at_;    // by element
  std::size_t bytes_ = 0;                   // of all entries, counted as in Retention::bytes_max
  bool clocks_drift_ = false;
};

}  // namespace bruit::workbench
