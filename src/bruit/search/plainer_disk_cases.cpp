#include "bruit/search/plainer_disk_cases.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "bruit/basics/sort_by.h"
#include "bruit/search/smaller_cases.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

// `new_end` gets the times at which a state of a disk begins and ends.
template <typename NewEnd>
HuntCase with_ends_of_disk_states(HuntCase test, const NewEnd& new_end) {
  auto& faults = test.scenario.faults;
  for (auto begin = faults.begin(); begin != faults.end(); ++begin) {
    if (!is_one_of<SetDisk>(begin->fault)) continue;
    const auto end = std::find_if(begin, faults.end(), [&](const TimedFault& timed) {
      return ends(timed.fault, begin->fault);
    });
    if (end != faults.end()) end->at = new_end(begin->at, end->at);
  }
  sort_by(faults, &TimedFault::at);
  return test;
}

class PlainerDiskFaults {
 public:
  explicit PlainerDiskFaults(const HuntCase& from) : from_(from) {}

  std::vector<HuntCase> run(std::span<const DamagedFile> damaged) && {
    change_cuts([](Kill& cut) { cut.loss.tear.reset(); });
    for (const std::uint32_t most : {0U, 1U, 2U, 3U, 8U}) {
      change_cuts([most](Kill& cut) { cut.loss.undo = std::min(cut.loss.undo, most); });
    }
    spare_files(damaged);
    for (const int parts : {16, 2}) shorten_disk_states(parts);
    return std::move(cases_);
  }

 private:
  void add(HuntCase test) {
    if (test != from_ && !std::ranges::contains(cases_, test)) cases_.push_back(std::move(test));
  }

  template <typename Change>
  void change_cuts(const Change& change) {
    HuntCase test = from_;
    for (TimedFault& timed : test.scenario.faults) {
      if (is_power_cut(timed.fault)) change(std::get<Kill>(timed.fault));
    }
    add(std::move(test));
  }

  // As in delta debugging: all files, then all but one part of them, and then each part.
  void spare_files(std::span<const DamagedFile> damaged) {
    constexpr std::size_t parts_max = 4;
    const std::size_t parts = std::min(damaged.size(), parts_max);
    const auto spare = [&](const auto& has_part) {
      change_cuts([&](Kill& cut) {
        std::set spared(cut.loss.spared.begin(), cut.loss.spared.end());
        for (std::size_t index = 0; index < damaged.size(); ++index) {
          if (damaged[index].node != cut.node) continue;
          if (has_part(index * parts / damaged.size())) spared.insert(damaged[index].path);
        }
        cut.loss.spared.assign(spared.begin(), spared.end());
      });
    };
    spare([](std::size_t) { return true; });
    for (std::size_t one = 0; one < parts; ++one) {
      spare([one](std::size_t part) { return part != one; });
    }
    for (std::size_t one = 0; one < parts; ++one) {
      spare([one](std::size_t part) { return part == one; });
    }
  }

  void shorten_disk_states(int parts) {
    add(with_ends_of_disk_states(from_, [parts](Duration begin, Duration end) {
      return std::min<Duration>(
          end, begin + std::chrono::ceil<std::chrono::milliseconds>((end - begin) / parts));
    }));
  }

  const HuntCase& from_;
  std::vector<HuntCase> cases_;
};

}  // namespace

std::vector<HuntCase> with_earlier_crash(const HuntCase& from, std::span<const SyncRecord> syncs) {
  constexpr std::size_t cases_max = 12;
  constexpr std::size_t consecutive = 4;  // Later syncs are tried at growing distances.
  std::vector<HuntCase> cases;
  const auto& faults = from.scenario.faults;
  const bool is_at_sync =
      !from.aims.empty() && (from.aims.front().site.place == StrikePlace::sync ||
                             from.aims.front().site.place == StrikePlace::killed_sync);
  if (!is_at_sync || size_of(from).operations <= few_operations || faults.empty() ||
      !is_one_of<Kill>(faults.front().fault)) {
    return cases;
  }
  const Duration crash = faults.front().at;
  std::size_t seen = 0;
  std::size_t wanted = 0;
  for (const SyncRecord& sync : syncs) {
    const Duration at = sync.took_effect - strike_margin;
    if (at >= crash || cases.size() == cases_max) break;
    if (at <= from.scenario.operations->front().at || seen++ < wanted) continue;
    wanted += 1 + wanted / consecutive;
    HuntCase& test = cases.emplace_back(from);
    for (TimedFault& timed : test.scenario.faults) {
      if (timed.at == crash) timed.at = at;
    }
    std::erase_if(*test.scenario.operations,
                  [&](const TimedOperation& each) { return at <= each.at && each.at < crash; });
  }
  return cases;
}

std::vector<HuntCase> with_plainer_disk_faults(const HuntCase& from,
                                               std::span<const DamagedFile> damaged) {
  return PlainerDiskFaults(from).run(damaged);
}

std::vector<HuntCase> with_longer_disk_faults(const HuntCase& from) {
  using std::chrono::milliseconds;
  std::vector<HuntCase> cases;
  if (size_of(from).operations <= few_operations) return cases;
  for (const Duration length : {milliseconds(100), milliseconds(10), milliseconds(1)}) {
    HuntCase test = with_ends_of_disk_states(from, [&](Duration begin, Duration end) {
      return end - begin < milliseconds(1) && begin + length < from.time_limit ? begin + length
                                                                               : end;
    });
    if (test != from) cases.push_back(std::move(test));
  }
  return cases;
}

// A search wipes disks only to repeat the first start of the whole cluster. A correct node may
// refuse to run if it loses its directory while it runs, or while its peers keep theirs.
bool is_fair(const HuntCase& test) {
  std::set<std::uint32_t> killed;
  std::set<std::uint32_t> wiped;
  for (const auto& [at, fault] : test.scenario.faults) {
    if (const auto* const kill = std::get_if<Kill>(&fault)) killed.insert(kill->node);
    if (const auto* const wipe = std::get_if<WipeDisk>(&fault)) {
      if (!killed.contains(wipe->node)) return false;
      wiped.insert(wipe->node);
    }
  }
  return wiped.empty() || wiped.size() == test.nodes;
}

void drop_unfair_expectations(HuntCase& test) {
  if (are_disk_errors_cleared(test.scenario)) return;
  test.expected_recovery.reset();
  test.expected_reads.reset();
}

}  // namespace bruit::workbench
