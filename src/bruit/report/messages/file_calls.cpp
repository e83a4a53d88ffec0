#include "bruit/report/messages/file_calls.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/report/fault_bands.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench::report {
namespace {

std::optional<std::uint32_t> host_struck_at(const RunRecord& record, Duration time) {
  const std::vector<std::optional<Fault>> faults = faults_of_nodes(record);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::optional<Fault>& fault = faults[i];
    if (fault && record.faults[i].at == time && node_of(*fault)) return node_of(*fault);
  }
  return std::nullopt;
}

}  // namespace

std::vector<FileCall> file_calls_of(const DiskObservations& disks, const RunRecord& record) {
  std::vector<FileCall> all;
  const auto add = [&](Duration at, const auto& each) {
    if (each.node >= record.nodes.size()) return;
    std::string text = each.path.empty() ? each.call : each.call + " of " + each.path;
    if (all.empty() || all.back().at != at || all.back().node != each.node ||
        all.back().text != text) {
      all.push_back({at, each.node, std::move(text)});
    } else {
      ++all.back().count;
    }
  };
  for (const ChangeRecord& change : disks.changes) add(change.at, change);
  for (const SyncRecord& sync : disks.syncs) add(sync.took_effect, sync);
  sort_by(all, [](const FileCall& each) { return each.at; });
  return all;
}

std::vector<std::size_t> file_calls_near_fault(const RunRecord& record, Duration from,
                                               Duration to) {
  constexpr std::size_t calls_before = 10;
  constexpr std::size_t calls_after = 6;
  constexpr std::chrono::microseconds rounding(1);  // of the fault's time in the trace
  const std::optional<Duration> fault = time_of_first_fault(record);
  if (!fault) return {};
  const std::optional<std::uint32_t> host = host_struck_at(record, *fault);
  std::vector<std::size_t> positions;
  std::size_t before = 0;
  for (std::size_t i = 0; i < record.file_calls.size(); ++i) {
    const FileCall& call = record.file_calls[i];
    const bool is_near = call.node != step_host && from <= call.at && call.at <= to;
    if (host ? call.node != host : !is_near) continue;
    positions.push_back(i);
    if (call.at < *fault + rounding) ++before;
  }
  positions.resize(std::min(positions.size(), before + calls_after));
  const std::size_t too_early = before - std::min(before, calls_before);
  positions.erase(positions.begin(), positions.begin() + static_cast<std::ptrdiff_t>(too_early));
  return positions;
}

}  // namespace bruit::workbench::report
