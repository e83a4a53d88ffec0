// What `--skip-waiting` achieved in one run: how much time it skipped, and what prevented more.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/core/time.h"
#include "bruit/workbench/nodes/processes/cluster_wait_state.h"

namespace bruit::workbench {

class SkipReport {
 public:
  // `node_names` are indexed by node. If `is_supported` is false, the run is in real time.
  SkipReport(std::vector<std::string> node_names, bool is_supported);

  // Records that the clock jumped over `time`.
  void add_skipped(core::Duration time);
  // Records that the clock ran in real time for `time`, because the nodes were in `state`.
  void add_real_time(core::Duration time, const ClusterWaitState& state);

  // Returns the real time in which the order of events may have depended on a node's timers.
  core::Duration waited_for_timers() const { return waited_for_timers_; }
  // Returns one line, without a line break, that states the skipped time and its main obstacle.
  std::string describe() const;
  // Sets :waited-for-timers, :skipped-waiting and :skipping-prevented-by. Times are in seconds.
  void add_to(EdnMap& results) const;

 private:
  struct Obstacle {
    ClusterWaitState::Holder holder;
    core::Duration time{};
  };
  // Longest first.
  std::vector<Obstacle> obstacles() const;
  std::string name_of(const ClusterWaitState::Holder& holder) const;

  std::vector<std::string> node_names_;
  bool is_supported_;
  core::Duration skipped_{};
  core::Duration real_time_{};
  core::Duration waited_for_timers_{};
  std::map<ClusterWaitState::Holder, core::Duration> prevented_;
};

}  // namespace bruit::workbench
