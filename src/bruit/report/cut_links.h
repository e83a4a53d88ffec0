// Which links were cut at which time, by partitions and by cuts together, and which were stalled.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// A period in which the set of cut links does not change, and is not empty.
struct CutPeriod {
  // Each of the receivers gets nothing from exactly these senders. Both are ascending positions in
  // RunRecord::nodes.
  struct Group {
    std::vector<std::uint32_t> senders;
    std::vector<std::uint32_t> receivers;
    friend bool operator==(const Group&, const Group&) = default;
  };

  Duration from{};
  std::optional<Duration> to;  // nothing: until the end of the run
  std::vector<Group> groups;   // the group with the most senders is first
};

// The first `count_max` periods, in the order of time. Each costs time linear in its links. The
// partitions of Jepsen's nemesis are not among them.
std::vector<CutPeriod> cut_periods(const RunRecord& record, std::size_t count_max);

// The same for the first stalls that name their links. These periods may overlap.
std::vector<CutPeriod> stall_periods(const RunRecord& record, std::size_t count_max);

}  // namespace bruit::workbench::report
